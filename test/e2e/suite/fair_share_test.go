package suite

import (
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
)

// No pod ends by itself. The rate limit is high, so that only the shares end the evictions.
func TestFairShareByEviction(t *testing.T) {
	b := bed.Make(t, bed.Setup{Idle: true, Direct: true, Args: []string{"--reclaim", "evict"},
		Nodes: nodes("n", 2, gpu.Whole(8)), Tenants: strangers(),
		Policy: map[string]map[string]any{"reclaim": {"fairShare": true, "perMinute": 60}}})
	b.GrantAlso("deploy/manifests/reclaim")
	b.Must(b.Daemon.Start())
	b.StartScheduler("scheduler", "second", bed.SchedulerName)
	scenario(b, "14 and 2 become 8 and 8", func() {
		early := runPods(b, "red", "early", 14, gpus(1))
		first := runPods(b, "blue", "first", 2, gpus(1))
		replacements := submitPods(b, "red", "replacement", 6, gpus(1))
		late := submitPods(b, "blue", "late", 10, gpus(1))
		awaitBound(6, late)
		late.awaitRejection("")
		early.expectUntouched(8)
		first.expectUntouched(2)
		late.expectUntouched(6)
		replacements.expectBound(0)
	})
}
