package suite

import (
	"fmt"
	"strconv"
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
	"shikiri.dev/e2e/kubelet"
)

// Each tenant is guaranteed all devices of one kind and lends one. The borrower selects no node.
func TestGuaranteesByKindUnderMIGSingle(t *testing.T) {
	const product = "nvidia.com/gpu.product"
	owners := []struct {
		name, kind string
		shape      gpu.Shape
		devices    int
	}{
		{"red", "whole", gpu.Whole(2), 2},
		{"blue", "1g.10gb", gpu.Single(1, "all-1g.10gb"), 7},
		{"green", "3g.40gb", gpu.Single(1, "all-3g.40gb"), 2},
	}
	setup := bed.Setup{Direct: true, Args: []string{"--reclaim", "evict"}, Tenants: []bed.Tenant{{Name: "guest"}}}
	devices := 0
	for _, owner := range owners {
		devices += owner.devices
		setup.Nodes = append(setup.Nodes, node(owner.name, owner.shape))
		setup.Tenants = append(setup.Tenants, bed.Tenant{Name: owner.name, Quota: map[string]bed.Limit{
			"nvidia.com/gpu/H100/" + owner.kind: {Guaranteed: strconv.Itoa(owner.devices), Lendable: "1", Ceiling: "unlimited"}}})
	}
	b := bed.Make(t, setup)
	b.GrantAlso("deploy/manifests/reclaim")

	borrowers := map[string]*kube.Pod{}
	for i := range devices {
		pod := b.Pod("guest", fmt.Sprint("borrower-", i), gpu.Card, 1)
		if i < len(owners) {
			borrowers[b.Running(pod)] = pod
		} else {
			b.WaitingFor(pod, "QuotaBorrowUnavailable")
		}
	}
	if len(borrowers) != len(owners) {
		t.Fatalf("the borrower has %d kinds of device, not one device of each", len(borrowers))
	}
	for _, owner := range owners {
		b.Running(borrowers[owner.name]) // the owners of other kinds have not evicted it
		pod := b.Pod(owner.name, "all", gpu.Card, owner.devices, bed.Selecting(product, owner.shape.Labels()[product]))
		if where := b.Running(pod); where != owner.name {
			t.Errorf("the pod of %s runs on %s", owner.name, where)
		}
	}
}

// The slices are free throughout, so kube-scheduler offers them for every pod.
func TestSeveralGPUsAreWholeGPUs(t *testing.T) {
	const product = "nvidia.com/gpu.product"
	sliced := gpu.Single(2, "all-1g.10gb")
	b := bed.Make(t, bed.Setup{Direct: true, Args: []string{"--reclaim", "evict"},
		Nodes: []kubelet.Node{node("whole", gpu.Whole(4)), node("slices", sliced)},
		Tenants: []bed.Tenant{{Name: "guest"}, {Name: "lender", Quota: map[string]bed.Limit{
			"nvidia.com/gpu/H100/whole": {Guaranteed: "4", Lendable: "4", Ceiling: "unlimited"}}}}})
	b.GrantAlso("deploy/manifests/reclaim")
	expectOn := func(want string, pods ...kube.Pod) {
		b.T.Helper()
		for i := range pods {
			if where := b.Running(&pods[i]); where != want {
				b.T.Fatalf("%s runs on %s, not on %s", pods[i].Key(), where, want)
			}
		}
	}

	scenario(b, "pods and groups wait, unless they select the slices", func() {
		first := b.Pod("guest", "first", gpu.Card, 4)
		expectOn("whole", *first)
		second := b.Pod("guest", "second", gpu.Card, 2)
		b.WaitingFor(second, "NotWholeGpus")
		group := submitPods(b, "guest", "group", 2, gpus(1, inGroup("group", 2)))
		group.awaitRejection("NotWholeGpus")
		awaitExplanation(b, second, product+": "+sliced.Labels()[product])
		expectOn("slices", *b.Pod("guest", "notebook", gpu.Card, 1),
			*b.Pod("guest", "selective", gpu.Card, 8, bed.Selecting(product, sliced.Labels()[product])))
		b.Delete(first)
		expectOn("whole", append(group.all(), *second)...)
	})
	scenario(b, "a group reclaims whole GPUs", func() {
		expectOn("whole", *b.Pod("guest", "borrower", gpu.Card, 4))
		expectOn("whole", submitPods(b, "lender", "group", 4, gpus(1, inGroup("group", 4))).all()...)
	})
	scenario(b, "a pod preempts on whole GPUs", func() {
		expectOn("whole", *b.Pod("guest", "low", gpu.Card, 4))
		expectOn("whole", *b.Pod("guest", "high", gpu.Card, 4, bed.WithPriority(1)))
	})
}
