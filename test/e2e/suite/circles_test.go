package suite

import (
	"fmt"
	"testing"
	"time"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
)

// eightDevices is a node of eight devices, and the resource in which quota counts them.
type eightDevices struct {
	shape     gpu.Shape
	resource  string
	isClaimed bool
}

var (
	eightGPUs    = eightDevices{gpu.Whole(8), gpu.Card, false}
	eightSlices  = eightDevices{gpu.Mixed(4, "all-3g.40gb"), gpu.Slice("3g.40gb"), false}
	eightClaimed = eightDevices{gpu.Claimed(gpu.Whole(8)), gpu.Card, true}
)

// bed has n such nodes, and tenants that lend their whole guarantees.
func (d eightDevices) bed(t *testing.T, reclaim string, n int, guarantees map[string]int) *bed.Bed {
	setup := bed.Setup{Nodes: nodes("n", n, d.shape), Tenants: []bed.Tenant{{Name: "guest"}}, Args: []string{"--reclaim", reclaim},
		Direct: true, Policy: map[string]map[string]any{"reclaim": {"perMinute": 60}}}
	for name, guaranteed := range guarantees {
		limit := lending(name, guaranteed).Quota[gpu.Card]
		setup.Tenants = append(setup.Tenants, bed.Tenant{Name: name, Quota: map[string]bed.Limit{d.resource: limit}})
	}
	b := bed.Make(t, setup)
	b.GrantAlso("deploy/manifests/reclaim")
	return b
}

// workload returns a function that creates the pod under the same name each time, once the last one is gone.
func (d eightDevices) workload(b *bed.Bed, tenant, name string, n, priority int) func() *kube.Pod {
	var last *kube.Pod
	options := []bed.Option{bed.WithPriority(priority), bed.StoppingFor(time.Second)}
	if d.isClaimed {
		b.Template(tenant, name, bed.Devices(gpu.ClassCard, n))
		n, options = 0, append(options, bed.ClaimingLike(name))
	}
	return func() *kube.Pod {
		bed.Await(b.T, name+" is gone", bed.Patience, func() bool { return last == nil || b.Now(last) == nil })
		last = b.Pod(tenant, name, d.resource, n, options...)
		return last
	}
}

func awaitNomination(b *bed.Bed, pod *kube.Pod, node string) {
	b.T.Helper()
	bed.Await(b.T, pod.Key()+" is nominated for "+node, bed.Patience, func() bool { return b.Now(pod).Status.NominatedNodeName == node })
}

// An urgent pod takes one device of the node that larger pods have emptied. kube-scheduler keeps their nominations,
// because it finds a victim on the other node.
func TestADeadNominationIsWithdrawn(t *testing.T) {
	for _, scene := range []struct {
		name, reclaim string
		devices       eightDevices
		nominated     int
		isLong        bool
	}{{"one pod", "report", eightGPUs, 1, false}, {"two pods", "evict", eightGPUs, 2, false}, {"MIG", "report", eightSlices, 2, true}} {
		t.Run(scene.name, func(t *testing.T) {
			if scene.isLong {
				bed.FullOnly(t)
			}
			resource := scene.devices.resource
			b := scene.devices.bed(t, scene.reclaim, 2, map[string]int{"keeper": 8, "serve": 4, "lab": 4})
			spared := []*kube.Pod{resident(b, "keeper", "job", resource, 8, 0, pinnedTo("n-1"))}
			victim := resident(b, "guest", "victim", resource, 6, 0, bed.WithGrace(600), bed.StoppingFor(10*time.Minute))
			var large []*kube.Pod
			for i := range scene.nominated {
				large = append(large, b.Pod("guest", fmt.Sprint("large-", i), resource, 8/scene.nominated, bed.WithPriority(dear)))
				awaitNomination(b, large[i], "n-0")
			}
			spared = append(spared, resident(b, "serve", "urgent", resource, 1, urgent))
			b.Fleet.StopContainers(victim)
			bed.Await(t, "the victim is gone", bed.Patience, func() bool { return b.Now(victim) == nil })
			_, took := b.RunningWithin(b.Pod("lab", "lender", resource, 2), 10*time.Second+bed.Patience)
			t.Logf("the lender ran after %s", took.Round(time.Second))
			if scene.nominated == 2 {
				bed.Await(t, "one large pod is bound", bed.Patience, func() bool {
					return b.Now(large[0]).Spec.NodeName+b.Now(large[1]).Spec.NodeName == "n-0"
				})
			}
			onlyEvicted(b, append(spared, large...))
		})
	}
}

// The large job could take the room that is being reclaimed, if it also evicted one of its team's small pods.
func TestCirclesDoNotBeginDuringAReclaim(t *testing.T) {
	b := evictionBed(t, "evict", 1, lending("lab", 4))
	small := []*kube.Pod{resident(b, "lab", "small-0", gpu.Card, 1, cheap), resident(b, "lab", "small-1", gpu.Card, 1, cheap)}
	web := resident(b, "guest", "web", gpu.Card, 5, urgent, bed.StoppingFor(4*time.Second))
	train := b.Pod("lab", "train", gpu.Card, 5, bed.WithPriority(dear))
	b.Waiting(train)
	low := b.Pod("lab", "low", gpu.Card, 2, bed.WithPriority(cheapest))
	b.Running(low)
	bed.Never(t, "a second pod is evicted", oneReclaimRound, anyEvicted(b, append(small, low)...))
	onlyEvicted(b, []*kube.Pod{web}, web)
}

// The small pod reclaims from the service. The large one starts beside it and makes it borrowed, so the service evicts both.
func TestCirclesEndWithABackoff(t *testing.T) {
	for name, devices := range map[string]eightDevices{"whole GPUs": eightGPUs, "MIG": eightSlices, "DRA": eightClaimed} {
		t.Run(name, func(t *testing.T) {
			if name != "whole GPUs" {
				bed.FullOnly(t)
			}
			b := devices.bed(t, "evict", 1, map[string]int{"lab": 3})
			service := devices.workload(b, "guest", "service", 8, urgent)
			small, large := devices.workload(b, "lab", "small", 1, cheap), devices.workload(b, "lab", "large", 4, dear)
			jobs := make([]*kube.Pod, 2)
			for range 3 {
				b.Running(service())
				for i, create := range []func() *kube.Pod{small, large} {
					jobs[i] = create()
					b.Running(jobs[i])
				}
			}
			waiting := service()
			b.Waiting(waiting)
			awaitExplanation(b, waiting, "The backoff ends at")
			b.Daemon.Kill()
			b.Must(b.Daemon.Start())
			awaitExplanation(b, waiting, "The backoff ends at")
			bed.Never(t, "a job is evicted", oneReclaimRound, anyEvicted(b, jobs...))
			b.Delete(jobs[0])
			b.Delete(jobs[1])
			b.Running(waiting)
		})
	}
}
