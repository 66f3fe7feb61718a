package suite

import (
	"fmt"
	"strings"
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
)

// Another team has a guaranteed pod on each node, so no eviction frees one for the job.
func TestAHigherPriorityStartsBesideItsTeamsSweep(t *testing.T) {
	quota := map[string]bed.Limit{bed.Equivalents: {Guaranteed: "8", Lendable: "4", Ceiling: "16"}}
	b := bed.Make(t, bed.Setup{Direct: true, Args: []string{"--reclaim", "evict"}, Nodes: nodes("n", 2, gpu.Whole(8)),
		Policy:  map[string]map[string]any{"queue": {"reserveAfter": "5s"}},
		Tenants: []bed.Tenant{{Name: "lab", Quota: quota}, {Name: "red", Quota: quota}}})
	b.GrantAlso("deploy/manifests/reclaim")

	s := sweeps{b: b}
	var others []*kube.Pod
	for i := range 8 {
		s.running = append(s.running, s.submit("lab", pinnedTo(fmt.Sprint("n-", i%2))))
		others = append(others, s.submit("red", pinnedTo(fmt.Sprint("n-", i%2))))
	}
	awaitBound(8, podSet{b, "lab", "sweep"})
	awaitBound(8, podSet{b, "red", "sweep"})
	job := b.Pod("lab", "job", gpu.Card, 8, ofItsOwnJob, bed.WithPriority(5))
	next := s.submit("lab")
	for range 16 {
		s.submit("lab")
	}
	bed.Await(t, "the job holds back the sweep", bed.Patience, func() bool {
		return strings.Contains(string(b.Ctl("explain", "pod", next.Key())), "kept for its waiting job of a higher priority")
	})

	// The sweep's backlog could refill every GPU that these pods leave.
	for _, pod := range s.running {
		b.AskDelete(pod)
	}
	for i := 0; i < len(others); i += 2 {
		b.AskDelete(others[i])
		b.Running(s.submit("red"))
	}
	b.Running(job)
}
