package suite

import (
	"fmt"
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
	"shikiri.dev/e2e/kubelet"
)

const (
	zoneLabel    = "topology.kubernetes.io/zone"
	preferredKey = "preferredDuringSchedulingIgnoredDuringExecution"
)

// zoned is a cluster with 15 nodes per resource, in zones 0 to 2.
type zoned struct {
	*bed.Bed
	zones map[string]string // by node
}

func newZoned(t *testing.T) zoned {
	var all []kubelet.Node
	zones := map[string]string{}
	for i, n := range append(nodes("whole", 15, gpu.Whole(8)), nodes("shared", 15, gpu.Shared(2, 4, gpu.TimeSliced))...) {
		zones[n.Name] = fmt.Sprint(i % 3)
		n.Labels = map[string]string{zoneLabel: zones[n.Name]}
		all = append(all, n)
	}
	return zoned{bed.Make(t, bed.Setup{Tenants: strangers(), Nodes: all}), zones}
}

// expect creates three replicas in each of two trust domains at once, and checks where each three run.
func (z zoned) expect(resource string, option bed.Option, good func(hosts, zones map[string]int) bool) {
	var pods []*kube.Pod
	for i := range 6 {
		pods = append(pods, bed.NewPod(strangers()[i%2].Name, fmt.Sprint("replica-", i), resource, 1,
			bed.Labelled(bed.App, "web"), option))
	}
	// A pod that shikirid has not seen gets no hold, so later pods could not be packed beside it.
	z.Scheduler.Freeze(func() {
		z.CreateAll(pods)
		bed.Await(z.T, "shikirid sees the pods", bed.Patience, func() bool {
			var waiting struct{ Items []object }
			z.Must(z.Daemon.Get("/waiting", &waiting))
			return len(waiting.Items) == len(pods)
		})
	})
	created := z.Pods()
	for _, tenant := range strangers() {
		hosts, zones := map[string]int{}, map[string]int{}
		for _, pod := range created {
			if pod.Metadata.Namespace == tenant.Name {
				host := z.Running(&pod)
				hosts[host]++
				zones[z.zones[host]]++
			}
		}
		if !good(hosts, zones) {
			z.T.Errorf("%s runs on nodes %v in zones %v", tenant.Name, hosts, zones)
		}
	}
	for _, pod := range created {
		z.Delete(&pod)
	}
	z.JudgeLedger()
}

// avoidAllBut leaves one zone without a PreferNoSchedule taint.
func (z zoned) avoidAllBut(zone string) {
	for name, its := range z.zones {
		taints := []kube.Taint{}
		if its != zone {
			taints = append(taints, kube.Taint{Key: "spot", Effect: "PreferNoSchedule"})
		}
		z.Must(z.Admin.Merge("/api/v1/nodes/"+name, object{"spec": object{"taints": taints}}))
	}
	// A watch keeps its order: a pod runs on the new node only after the taints were seen.
	last := "last-" + zone
	z.AddNodes(node(last, gpu.Whole(1)))
	probe := z.Pod("red", "probe", gpu.Card, 1, on(last))
	z.Running(probe)
	z.Delete(probe)
	z.zones[last] = zone
}

func TestPodPreferencesAreHonored(t *testing.T) {
	web := object{"matchLabels": object{bed.App: "web"}}
	none := func(*kube.Pod) {}
	z := newZoned(t)
	check := func(name string, option bed.Option, good func(hosts, zones map[string]int) bool) {
		z.Run(name+" on whole GPUs", func(*testing.T) { z.expect(gpu.Card, option, good) })
		z.Run(name+" on shared pools", func(*testing.T) { z.expect(gpu.CardShared, option, good) })
	}
	check("no preference", none, func(hosts, _ map[string]int) bool { return len(hosts) == 1 })
	check("anti-affinity", func(p *kube.Pod) {
		p.Spec.Affinity = object{"podAntiAffinity": object{preferredKey: []object{{"weight": 100,
			"podAffinityTerm": object{"labelSelector": web, "topologyKey": "kubernetes.io/hostname"}}}}}
	}, func(hosts, _ map[string]int) bool { return len(hosts) == 3 })
	check("zone spreading", func(p *kube.Pod) {
		p.Spec.TopologySpreadConstraints = []any{object{"maxSkew": 1, "topologyKey": zoneLabel,
			"whenUnsatisfiable": "ScheduleAnyway", "labelSelector": web}}
	}, func(_, zones map[string]int) bool { return len(zones) == 3 })
	// Two zones in turn, because packing alone picks one of them by chance.
	for _, zone := range []string{"0", "1"} {
		check("node affinity for zone "+zone, func(p *kube.Pod) {
			p.Spec.Affinity = object{"nodeAffinity": object{preferredKey: []object{{"weight": 1, "preference": object{
				"matchExpressions": []object{{"key": zoneLabel, "operator": "In", "values": []string{zone}}}}}}}}
		}, func(hosts, zones map[string]int) bool { return zones[zone] == 3 && len(hosts) == 1 })
	}
	for _, zone := range []string{"0", "1"} {
		z.avoidAllBut(zone)
		check("PreferNoSchedule outside zone "+zone, none, func(_, zones map[string]int) bool { return zones[zone] == 3 })
	}
}
