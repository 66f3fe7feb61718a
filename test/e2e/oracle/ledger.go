package oracle

import (
	"fmt"
	"maps"
	"slices"

	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
)

// Row is one allocation as GET /allocations tells it.
type Row struct {
	UID       string         `json:"uid"`
	Namespace string         `json:"namespace"`
	Name      string         `json:"name"`
	Tenant    string         `json:"tenant"`
	Node      string         `json:"node"`
	State     string         `json:"state"`
	Resources map[string]int `json:"resources"`
	Devices   []gpu.Record   `json:"devices"` // that the scheduler allocated
	Until     string         `json:"until"`   // of a force-deleted pod
}

// Compare says what the ledger and the API server disagree about: every pod that runs or may run on a
// GPU has exactly one row, and every row such a pod.
func Compare(rows []Row, pods []kube.Pod, claims []kube.ResourceClaim) []string {
	var differences []string
	live, claimed := map[string]*kube.Pod{}, allocated(claims)
	for i := range pods {
		pod := &pods[i]
		if pod.Spec.NodeName != "" && !pod.Ended() && len(pod.GPUs())+len(claimed[pod.Metadata.UID]) > 0 {
			live[pod.Metadata.UID] = pod
		}
	}
	for _, row := range rows {
		pod := live[row.UID]
		delete(live, row.UID)
		if difference := compare(row, pod, claimed[row.UID]); difference != "" {
			differences = append(differences, difference)
		}
	}
	for _, pod := range live {
		differences = append(differences, fmt.Sprintf("%s on %s has no row", pod.Key(), pod.Spec.NodeName))
	}
	slices.Sort(differences)
	return differences
}

// allocated lists the GPUs of each pod's claims, as "pool/device", by the pod's UID.
func allocated(claims []kube.ResourceClaim) map[string][]string {
	all := map[string][]string{}
	for _, claim := range claims {
		for _, user := range claim.Status.ReservedFor {
			for _, device := range claim.Allocated() {
				if device.Driver != gpu.ChannelDriver {
					all[user.UID] = append(all[user.UID], device.Pool+"/"+device.Device)
				}
			}
		}
	}
	return all
}

func compare(row Row, pod *kube.Pod, claimed []string) string {
	name := row.Namespace + "/" + row.Name
	switch {
	case pod == nil:
		return fmt.Sprintf("%s has a %s row on %s (uid %s) and doesn't run", name, row.State, row.Node, row.UID)
	case pod.Spec.NodeName != row.Node:
		return fmt.Sprintf("%s is on %s, its row on %s", name, pod.Spec.NodeName, row.Node)
	case !sameDevices(row.Devices, claimed):
		return fmt.Sprintf("%s has the devices %v, its row %v", name, claimed, row.Devices)
	case len(claimed) == 0 && !maps.Equal(row.Resources, pod.GPUs()):
		return fmt.Sprintf("%s has %v, its row %v", name, pod.GPUs(), row.Resources)
	case row.State != "bound" && row.State != "foreign":
		return fmt.Sprintf("%s runs, its row is %s", name, row.State)
	}
	return ""
}

func sameDevices(records []gpu.Record, claimed []string) bool {
	booked := make([]string, 0, len(records))
	for _, record := range records {
		booked = append(booked, record.Pool+"/"+record.Name)
	}
	slices.Sort(booked)
	slices.Sort(claimed)
	return slices.Equal(booked, claimed)
}
