package suite

import (
	"slices"
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
)

// Each team has a node of its own, which its pod of eight GPUs has reserved. A job then requests the six free GPUs.
func TestDryRunsPredictPrioritiesBesideReservations(t *testing.T) {
	const reserving = 3
	quota := map[string]bed.Limit{bed.Equivalents: {Guaranteed: "8", Lendable: "8"}}
	cases := []struct {
		team     string
		priority int
		starts   bool
	}{
		{"lower", reserving - 1, false},
		{"higher", reserving + 1, true},
		{"equal", reserving, false},
		{"highest", bed.TopPriority, true},
	}
	setup := bed.Setup{Direct: true, Tenants: []bed.Tenant{{Name: "red"}}, Policy: map[string]map[string]any{"queue": {"maxReserved": "1"}}}
	for _, c := range cases {
		setup.Nodes = append(setup.Nodes, node(c.team, gpu.Whole(8)))
		setup.Tenants = append(setup.Tenants, bed.Tenant{Name: c.team, Quota: quota})
	}
	b := bed.Make(t, setup)
	for _, c := range cases {
		resident(b, "red", c.team, gpu.Card, 2, bed.TopPriority, pinnedTo(c.team))
	}
	for _, c := range cases {
		b.Waiting(b.Pod(c.team, "large", gpu.Card, 8, ofItsOwnJob, bed.WithPriority(reserving), pinnedTo(c.team)))
	}

	var waiting []*kube.Pod
	for _, c := range cases {
		bed.Await(t, c.team+" has its reservation", bed.Patience, func() bool {
			return dryRun(b, bed.NewPod("red", "probe", gpu.Card, 1, pinnedTo(c.team))).Pods[0].Code == "Queued"
		})
		// Pods of one priority that were created in the same second are in the order of their names.
		job := bed.NewPod(c.team, "smaller", gpu.Card, 6, ofItsOwnJob, bed.WithPriority(c.priority), pinnedTo(c.team))
		got, want := dryRun(b, job).Pods[0], prediction{Verdict: "NoFit", Code: "Queued"}
		if job = b.Create(job); c.starts {
			want = prediction{Verdict: "Fits", Node: b.Running(job)}
		} else {
			b.WaitingFor(job, "Queued")
			waiting = append(waiting, job)
		}
		if got.Detail = ""; got != want {
			t.Errorf("%s: the dry run said %+v, not %+v", c.team, got, want)
		}
	}
	bed.Never(t, "a queued job starts", quiet, func() bool {
		return slices.ContainsFunc(waiting, func(job *kube.Pod) bool { return b.Now(job).Spec.NodeName != "" })
	})
}
