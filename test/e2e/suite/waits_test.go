package suite

import (
	"testing"
	"time"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
	"shikiri.dev/e2e/kubelet"
)

func TestWaitsNotForAYoungJobOfTheSameTeam(t *testing.T) {
	b := evictionBed(t, "report", 1, lending("lab", 4))
	job := resident(b, "lab", "job", gpu.Card, 1, cheap)
	large := b.Pod("lab", "large", gpu.Card, 8, bed.WithPriority(urgent))
	bed.Await(t, "the job is preempted", bed.Patience, anyEvicted(b, job))
	b.Running(large)
}

// hanging makes a pod that is overdue 61 s after its deletion.
func hanging(pod *kube.Pod) {
	bed.WithGrace(1)(pod)
	bed.Annotated(kubelet.HangTime, "1h")(pod)
}

func TestWaitsNotForAnotherTenantsStuckPod(t *testing.T) {
	bed.FullOnly(t)
	b := evictionBed(t, "evict", 2, lending("lab", 8), lending("serve", 8))
	old := resident(b, "lab", "old", gpu.Card, 8, cheap, hanging)
	defer b.Fleet.StopContainers(old)
	b.AskDelete(old)
	replacement := resident(b, "lab", "new", gpu.Card, 8, cheap)
	_, took := b.RunningWithin(b.Pod("serve", "lender", gpu.Card, 8, bed.WithPriority(cheap)), time.Minute+2*bed.Patience)
	t.Logf("the lender ran after %s", took.Round(time.Second))
	expectEvictions(b, []*kube.Pod{replacement}, 1)
}
