package suite

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kubelet"
)

var plannedDomain = regexp.MustCompile(`are planned in (\S+)=(\w+)`)

// expectPlannedDomain lets shikirid plan the group before kube-scheduler tries it, because packing.narrow
// applies only to a pod's first attempt.
func expectPlannedDomain(b *bed.Bed, name string, size int, level string) {
	var group podSet
	var planned []string
	b.Scheduler.Freeze(func() {
		group = submitPods(b, "red", name, size, gpus(8, inGroup(name, size)))
		bed.Await(b.T, "the group is planned in one domain", bed.Patience, func() bool {
			var explanation struct{ Elsewhere []string }
			err := b.Daemon.Get("/pods/red/"+name+"-0/explanation", &explanation)
			planned = plannedDomain.FindStringSubmatch(strings.Join(explanation.Elsewhere, "\n"))
			return err == nil && planned != nil
		})
	})
	awaitBound(size, group)
	for _, pod := range group.bound() {
		if got := topologyOf(pod.Spec.NodeName)[level]; planned[1] != level || got != planned[2] {
			b.T.Errorf("%s runs in %s=%s, but the pods %s", pod.Key(), level, got, planned[0])
		}
	}
}

// topologyOf reads a node's name, which is a number, a clique and a zone.
func topologyOf(node string) map[string]string {
	return map[string]string{zoneLabel: node[2:], cliqueLabel: node[1:]}
}

func TestGroupsRunCloseTogether(t *testing.T) {
	var all []kubelet.Node
	for i := range 12 {
		name := fmt.Sprintf("%d%c%c", i/6, 'p'+i%2, 'a'+i%3)
		all = append(all, kubelet.Node{Name: name, Shape: gpu.Whole(8), Labels: topologyOf(name)})
	}
	for _, narrow := range []bool{false, true} {
		t.Run(fmt.Sprint("narrow=", narrow), func(t *testing.T) {
			b := bed.Make(t, bed.Setup{Nodes: all, Tenants: strangers(), Direct: true,
				Policy: map[string]map[string]any{"packing": {"narrow": narrow}}})
			expectPlannedDomain(b, "four", 4, zoneLabel)
			expectPlannedDomain(b, "two", 2, cliqueLabel)
			expectPlannedDomain(b, "three", 3, zoneLabel)
		})
	}
}
