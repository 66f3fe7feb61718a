package suite

import (
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
)

func TestWaitsNotForAYoungJobOfTheSameTeam(t *testing.T) {
	b := evictionBed(t, "report", 1, lending("lab", 4))
	job := resident(b, "lab", "job", gpu.Card, 1, cheap)
	large := b.Pod("lab", "large", gpu.Card, 8, bed.WithPriority(urgent))
	bed.Await(t, "the job is preempted", bed.Patience, anyEvicted(b, job))
	b.Running(large)
}
