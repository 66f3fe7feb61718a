package suite

import (
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kubelet"
)

// extendDefaultScheduler starts kube-scheduler with the configuration that is printed while the only node has this shape.
// The namespaces are not guarded, because the bed's admission policy accepts only the second scheduler.
func extendDefaultScheduler(t *testing.T, shape gpu.Shape, tenants []bed.Tenant) *bed.Bed {
	b := bed.Make(t, bed.Setup{Idle: true, Open: true, Tenants: tenants, Nodes: nodes("n", 1, shape)})
	b.Must(b.Daemon.Start())
	b.StartScheduler("scheduler", "default", defaultScheduler)
	return b
}

func TestDefaultSchedulerKeepsIsolationAfterRenaming(t *testing.T) {
	b := extendDefaultScheduler(t, gpu.Disguised(2, 4), strangers())
	report, relabel, err := b.Fleet.ChangeSharing("n-0", "renamed", gpu.Shared(2, 4, gpu.TimeSliced))
	b.Must(err)
	b.Must(report())
	b.Must(relabel())

	b.Running(b.Pod("red", "first", gpu.CardShared, 1, bed.By(defaultScheduler)))
	other := b.Pod("blue", "other", gpu.CardShared, 1, bed.By(defaultScheduler))
	b.WaitingFor(other, "TrustBoundary")
	b.AddNodes(node("spare", gpu.Shared(2, 4, gpu.TimeSliced)))
	if where := b.Running(other); where != "spare" {
		t.Errorf("the second trust domain runs on %s", where)
	}
}

func TestDefaultSchedulerKeepsQuotaAfterALayoutChange(t *testing.T) {
	b := extendDefaultScheduler(t, gpu.Mixed(4, "all-1g.10gb"),
		[]bed.Tenant{{Name: "red", Quota: map[string]bed.Limit{bed.Equivalents: {Ceiling: "1"}}}})
	b.Must(b.Fleet.Reconfigure("n-0", "all-2g.20gb", kubelet.ResourcesFirst, nil))

	// Each slice is 2/7 of a GPU, so three of the node's twelve fit under the ceiling.
	slice := request{gpu.Slice("2g.20gb"), 1, []bed.Option{bed.By(defaultScheduler)}}
	runPods(b, "red", "within", 3, slice)
	beyond := submitPods(b, "red", "beyond", 5, slice)
	beyond.awaitRejection("QuotaCeiling")
	beyond.expectBound(0)
}
