package suite

import (
	"testing"
	"time"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
)

// Reclaim looks for victims at least every 10 s.
const oneReclaimRound = 12 * time.Second

// The lender is at its ceiling, and its pod stays Terminating on a node that has failed. Borrowers fill the others.
func TestALostNode(t *testing.T) {
	b := bed.Make(t, bed.Setup{Direct: true, Args: []string{"--reclaim", "evict"}, Nodes: nodes("n", 3, gpu.Whole(8)),
		Tenants: []bed.Tenant{lender, borrower}})
	b.GrantAlso("deploy/manifests/reclaim")
	old := b.Pod(lender.Name, "old", gpu.Card, 8)
	lost := b.Running(old)
	borrowed := runPods(b, borrower.Name, "borrowed", 2, gpus(8))

	b.Must(b.Fleet.PowerOff(lost))
	defer func() { b.Must(b.Fleet.Return(lost)) }()
	b.AskDelete(old)
	b.Must(b.BackdateDeletion(b.Now(old), time.Hour))
	replacement := submitPods(b, lender.Name, "replacement", 1, gpus(8))
	replacement.awaitRejection("")
	// The old pod still counts against the quota, so an eviction would be for nothing.
	bed.Never(t, "a borrower is evicted in the first minutes of the outage", oneReclaimRound, func() bool {
		return len(borrowed.bound()) < 2
	})

	b.Must(b.Fleet.BackdateOutage(lost, time.Hour))
	awaitBound(1, replacement)
	borrowed.expectUntouched(1)
	if b.Now(old) == nil || rowOf(b, old) == nil {
		t.Error("the old pod has lost its devices")
	}
}
