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
	quota := map[string]bed.Limit{bed.Equivalents: {Guaranteed: "8", Lendable: "8", Ceiling: "16"}}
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
	job := b.Pod("lab", "job", gpu.Card, 8, ofItsOwnJob, bed.WithPriority(5), pinnedTo("n-0"))
	next := b.Pod("lab", "next", gpu.Card, 1, ofItsOwnJob)
	for range 16 {
		s.submit("lab")
	}
	awaitExplanation(b, next, "kept for its waiting job of a higher priority")

	// The sweep's backlog could refill every GPU that these pods leave.
	for _, pod := range s.running {
		b.AskDelete(pod)
	}
	b.Running(next)
	awaitExplanation(b, next, "The pod is bound to")
	if answer := string(b.Ctl("explain", "pod", next.Key())); !strings.Contains(answer, "borrowed") {
		t.Fatalf("the sweep has taken the job's guarantee:\n%s", answer)
	}
	// Each of the other team's pods on the job's node has a successor on the other node.
	for i := 0; i < len(others); i += 2 {
		b.AskDelete(others[i])
		others[i] = s.submit("red", pinnedTo("n-1"))
	}
	b.Running(job)
	for _, pod := range others {
		b.Running(pod)
	}
}
