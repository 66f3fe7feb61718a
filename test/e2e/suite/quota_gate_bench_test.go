//go:build bench

package suite

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"shikiri.dev/e2e/gpu"
)

// The time from a pod's creation until the scheduler has marked it Unschedulable, without GPU nodes.
func TestQuotaGateDelay(t *testing.T) {
	b := makeGatedBed(t, "40")
	var delays []time.Duration
	for i := range 40 {
		began := time.Now()
		awaitUnschedulable(b, b.Pod("gated", fmt.Sprint("p", i), gpu.Card, 1))
		delays = append(delays, time.Since(began))
	}
	slices.Sort(delays)
	t.Logf("median %v, maximum %v", delays[len(delays)/2], delays[len(delays)-1])
}
