package suite

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
)

// ofItsOwnJob makes a pod that shikirid expects to end.
func ofItsOwnJob(pod *kube.Pod) {
	name := pod.Metadata.Name
	pod.Spec.RestartPolicy = "Never"
	pod.Metadata.OwnerReferences = []object{{"apiVersion": "batch/v1", "kind": "Job", "name": name, "uid": name, "controller": true}}
}

// sweeps are backlogs of one-GPU pods that never run out.
type sweeps struct {
	b       *bed.Bed
	created int
	ended   int
	pending []*kube.Pod
	running []*kube.Pod // They end in this order.
}

func (s *sweeps) submit(team string, options ...bed.Option) *kube.Pod {
	s.created++
	return s.b.Pod(team, fmt.Sprint("sweep-", s.created), gpu.Card, 1, append(options, ofItsOwnJob)...)
}

// refill submits a pod for each that has started.
func (s *sweeps) refill() {
	var waiting kube.List[kube.Pod]
	s.b.Must(s.b.Admin.Get("/api/v1/pods?fieldSelector=spec.nodeName=", &waiting))
	for i, pod := range s.pending {
		if !slices.ContainsFunc(waiting.Items, func(other kube.Pod) bool { return other.Key() == pod.Key() }) {
			s.running = append(s.running, pod)
			s.pending[i] = s.submit(pod.Metadata.Namespace)
		}
	}
}

// endUpTo ends the oldest pods until so many have ended in all. It waits for their successors
// only if two nodes' GPUs are idle, because any job would start on a site that drains.
func (s *sweeps) endUpTo(total int) {
	const fewestRunning = 48
	for ; s.ended < total; s.ended++ {
		bed.Await(s.b.T, "the sweeps go on", bed.Patience, func() bool {
			s.refill()
			return len(s.running) > fewestRunning
		})
		s.b.AskDelete(s.running[0])
		s.running = s.running[1:]
	}
}

// sweepingTeam is guaranteed 16 of the 64 GPUs, and lends eight.
type sweepingTeam struct {
	name             string
	running, ceiling int
}

// The job's team uses half of its guarantee, with one pod on each node, so no eviction frees a node.
func TestAGuaranteedJobStartsOnAFullSite(t *testing.T) {
	bed.FullOnly(t)
	for name, teams := range map[string][]sweepingTeam{
		"all teams borrow": {{"lab", 8, 32}, {"red", 19, 32}, {"green", 19, 32}, {"blue", 18, 32}},
		// Whenever a pod of red or green ends, its successor is within the guarantee and may enter the reserved node.
		"two teams borrow": {{"lab", 8, 32}, {"red", 16, 16}, {"green", 16, 16}, {"blue", 24, 32}},
	} {
		t.Run(name, func(t *testing.T) { startBesideSweeps(t, teams) })
	}
}

func startBesideSweeps(t *testing.T, teams []sweepingTeam) {
	const capacity, backlog, mostEnded, reserveAfter = 64, 2, 192, time.Minute
	setup := bed.Setup{Direct: true, Args: []string{"--reclaim", "evict"}, Nodes: nodes("n", 8, gpu.Whole(8)),
		Policy: map[string]map[string]any{"queue": {"reserveAfter": reserveAfter.String()}}}
	for _, team := range teams {
		setup.Tenants = append(setup.Tenants, bed.Tenant{Name: team.name,
			Quota: map[string]bed.Limit{bed.Equivalents: {Guaranteed: "16", Lendable: "8", Ceiling: fmt.Sprint(team.ceiling)}}})
	}
	b := bed.Make(t, setup)
	b.GrantAlso("deploy/manifests/reclaim")

	s := sweeps{b: b}
	for _, team := range teams {
		for range team.running {
			s.running = append(s.running, s.submit(team.name, pinnedTo(fmt.Sprint("n-", len(s.running)%8))))
		}
		awaitBound(team.running, podSet{b, team.name, "sweep"})
	}
	rand.New(rand.NewPCG(1, 1)).Shuffle(capacity, func(i, k int) { s.running[i], s.running[k] = s.running[k], s.running[i] })
	job := b.Pod("lab", "job", gpu.Card, 8, ofItsOwnJob)
	b.Waiting(job)
	for _, team := range slices.Repeat(teams, backlog) {
		s.pending = append(s.pending, s.submit(team.name))
	}

	// Pods end by the clock, so each runs for about queue.reserveAfter on a slow machine too.
	// A reservation need not fill beside pods that run several times as long.
	const interval = reserveAfter / capacity
	for began := time.Now(); s.ended < mostEnded && b.Now(job).Spec.NodeName == ""; {
		time.Sleep(interval / 4)
		s.refill()
		s.endUpTo(min(int(time.Since(began)/interval), mostEnded))
	}
	t.Logf("%d pods have ended, and %d run:\n%s", s.ended, len(s.running), b.Ctl("get", "waiting"))
	b.Running(job)
}
