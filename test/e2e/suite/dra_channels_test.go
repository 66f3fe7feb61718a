package suite

import (
	"fmt"
	"strings"
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
	"shikiri.dev/e2e/kubelet"
)

const cliqueLabel = "nvidia.com/gpu.clique"

// Each clique has two nodes. The first clique would cost fewer victims, but one of its nodes has no channel.
func TestALendersGroupWithChannelsGetsOneClique(t *testing.T) {
	var nodes []kubelet.Node
	for _, name := range []string{"a-0", "a-1", "b-0", "b-1"} {
		nodes = append(nodes, kubelet.Node{Name: name, Shape: gpu.Whole(2), Labels: map[string]string{cliqueLabel: name[:1]}})
	}
	b := bed.Make(t, bed.Setup{Nodes: nodes, Args: []string{"--reclaim", "evict"}, Tenants: []bed.Tenant{
		{Name: "red", Quota: map[string]bed.Limit{gpu.Card: {Guaranteed: "8", Lendable: "8", Ceiling: "8"}}},
		{Name: "blue", Quota: map[string]bed.Limit{gpu.Card: {Ceiling: "8"}}}}})
	b.GrantAlso("deploy/manifests/reclaim")
	b.ServeChannels("a-0", "b-0", "b-1")
	for _, tenant := range []string{"red", "blue"} {
		b.Template(tenant, "channel", bed.Devices(gpu.ClassChannel, 1))
	}
	spared := []*kube.Pod{b.Pod("blue", "on-a-0", gpu.Card, 2, on("a-0")), b.Pod("blue", "on-a-1", gpu.Card, 2, on("a-1"))}
	victims := []*kube.Pod{b.Pod("blue", "with-channel", gpu.Card, 1, on("b-0"), bed.ClaimingLike("channel")),
		b.Pod("blue", "on-b-0", gpu.Card, 1, on("b-0")), b.Pod("blue", "on-b-1", gpu.Card, 2, on("b-1"))}
	for _, pod := range append(victims, spared...) {
		b.Running(pod)
	}
	var members []*kube.Pod
	for i := range 2 {
		members = append(members, b.Pod("red", fmt.Sprintf("worker-%d", i), gpu.Card, 2, bed.ClaimingLike("channel"),
			bed.Labelled("shikiri.dev/pod-group", "job"), bed.Annotated("shikiri.dev/pod-group-size", "2"),
			bed.Annotated("shikiri.dev/pod-group-topology", cliqueLabel)))
	}
	for _, pod := range members {
		if node := b.Running(pod); !strings.HasPrefix(node, "b-") || len(b.Holds(pod)) != 1 {
			t.Errorf("%s runs on %s, and holds %v", pod.Metadata.Name, node, b.Holds(pod))
		}
	}
	for _, pod := range spared {
		if now := b.Now(pod); now == nil || now.Metadata.DeletionTimestamp != nil {
			t.Errorf("%s was evicted", pod.Metadata.Name)
		}
	}
}
