package suite

import (
	"fmt"
	"slices"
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

func stoppingSlowly(pod *kube.Pod) {
	bed.WithGrace(600)(pod)
	bed.StoppingFor(10 * time.Minute)(pod)
}

// stoppingOnCue makes a victim that counts as quick, but outlasts bed.Patience unless stopVictims ends it.
func stoppingOnCue(pod *kube.Pod) {
	bed.WithGrace(90)(pod)
	bed.StoppingFor(90 * time.Second)(pod)
}

// stopVictims ends the evicted pods among those, once shikirid has seen that the preemptor waits for them.
// If they were gone before its watch showed the preemptor, that pod could preempt on a second node.
func stopVictims(b *bed.Bed, preemptor *kube.Pod, pods ...*kube.Pod) {
	b.T.Helper()
	awaitExplanation(b, preemptor, "whose grace period ends by")
	for _, pod := range pods {
		if evicted(b, pod) {
			b.Fleet.StopContainers(pod)
		}
	}
}

// With equal priorities, kube-scheduler itself prefers the node of the slow pod, which is the youngest.
func TestWaitsNotForASlowPod(t *testing.T) {
	for name, priority := range map[string]int{"of a higher priority": dear, "of the same priority": cheap} {
		t.Run(name, func(t *testing.T) {
			b := evictionBed(t, "evict", 2, lending("serve", 8))
			jobs := runGuests(b, 4, gpus(2, pinnedTo("n-0"), bed.WithPriority(cheap), bed.Aged(time.Hour), bed.StoppingFor(2*time.Second)))
			slow := resident(b, "guest", "slow", gpu.Card, 8, priority, stoppingSlowly)
			defer b.Fleet.StopContainers(slow)
			b.AskDelete(slow)
			// The watch shows this pod after the deletion.
			awaitExplanation(b, b.Pod("guest", "marker", gpu.Card, 9), "Pending")
			service := submitPods(b, "serve", "replica", 4, gpus(2, bed.WithPriority(urgent)))
			took := bed.Await(t, "all replicas are bound", 2*bed.Patience, func() bool { return len(service.bound()) == 4 })
			t.Logf("they were bound after %s", took.Round(time.Millisecond))
			expectEvictions(b, jobs, 4)
		})
	}
}

// kube-scheduler is frozen, so that it tries the second replica during the first one's turn.
func TestWaitsNotForASlowPodDuringATurn(t *testing.T) {
	b := evictionBed(t, "evict", 2, lending("serve", 8))
	jobs := runGuests(b, 4, gpus(2, pinnedTo("n-0"), bed.WithPriority(cheap), bed.StoppingFor(2*time.Second)))
	slow := resident(b, "guest", "slow", gpu.Card, 8, cheap, stoppingSlowly)
	defer b.Fleet.StopContainers(slow)
	b.AskDelete(slow)
	// The watch shows this pod after the deletion.
	awaitExplanation(b, b.Pod("guest", "marker", gpu.Card, 9), "Pending")
	first := b.Pod("serve", "first", gpu.Card, 2, bed.WithPriority(urgent))
	bed.Await(t, "a job is preempted", bed.Patience, anyEvicted(b, jobs...))
	bed.Await(t, "the pod is nominated or bound", bed.Patience, func() bool {
		now := b.Now(first)
		return now.Status.NominatedNodeName != "" || now.Spec.NodeName != ""
	})
	var second *kube.Pod
	b.Scheduler.Freeze(func() {
		second = b.Pod("serve", "second", gpu.Card, 2, bed.WithPriority(urgent))
		// The victim ends meanwhile. Any other order of events must give the same result.
		time.Sleep(2500 * time.Millisecond)
	})
	b.Running(first)
	b.RunningWithin(second, 2*bed.Patience)
	expectEvictions(b, jobs, 2)
}

func TestWaitsNotForAVictimThatHangs(t *testing.T) {
	bed.FullOnly(t)
	for _, reclaim := range []string{"evict", "report"} {
		t.Run(reclaim, func(t *testing.T) {
			b := evictionBed(t, reclaim, 3, lending("serve", 4))
			first := resident(b, "guest", "first", gpu.Card, 8, cheapest, hanging)
			defer b.Fleet.StopContainers(first)
			others := runGuests(b, 2, gpus(8, bed.WithPriority(cheap)))
			pod := b.Pod("serve", "urgent", gpu.Card, 4, bed.WithPriority(urgent))
			bed.Await(t, "the first victim is preempted", bed.Patience, anyEvicted(b, first))
			awaitExplanation(b, pod, "whose grace period ends by")
			_, took := b.RunningWithin(pod, time.Minute+2*bed.Patience)
			t.Logf("the pod ran after %s", took.Round(time.Second))
			expectEvictions(b, others, 1)
		})
	}
}

func ofOneService(pod *kube.Pod) {
	pod.Metadata.OwnerReferences = []object{{"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": "web", "uid": "web", "controller": true}}
}

func TestWaitsForTheSlowVictimOfAnotherReplica(t *testing.T) {
	for _, reclaim := range []string{"evict", "report"} {
		t.Run(reclaim, func(t *testing.T) {
			b := evictionBed(t, reclaim, 2, lending("serve", 8))
			slow := resident(b, "guest", "slow", gpu.Card, 8, cheapest, stoppingSlowly, pinnedTo("n-0"))
			quick := resident(b, "guest", "quick", gpu.Card, 8, cheap)
			first := b.Pod("serve", "web-0", gpu.Card, 1, bed.WithPriority(urgent), ofOneService)
			awaitExplanation(b, first, "whose grace period ends by")
			second := b.Pod("serve", "web-1", gpu.Card, 1, bed.WithPriority(urgent), ofOneService)
			b.Waiting(second)
			bed.Never(t, "a second job is evicted", oneReclaimRound, anyEvicted(b, quick))
			b.Fleet.StopContainers(slow)
			b.Running(first)
			b.Running(second)
			onlyEvicted(b, []*kube.Pod{slow, quick}, slow)
		})
	}
}

// The slow victim makes room for only one replica. kube-scheduler prefers its node for the others too, but would start
// none of the nominated pods there until all fit.
func TestWaitsNotForASlowVictimThatFreesTooLittle(t *testing.T) {
	for _, reclaim := range []string{"evict", "report"} {
		t.Run(reclaim, func(t *testing.T) {
			b := evictionBed(t, reclaim, 2, lending("serve", 8))
			jobs := runGuests(b, 3, gpus(2, pinnedTo("n-0"), bed.WithPriority(cheap)))
			slow := resident(b, "guest", "slow", gpu.Card, 2, cheapest, stoppingSlowly, pinnedTo("n-0"))
			defer b.Fleet.StopContainers(slow)
			var quick []*kube.Pod
			for i := range 4 {
				quick = append(quick, resident(b, "guest", fmt.Sprint("dear-", i), gpu.Card, 2, dear, stoppingOnCue))
				defer b.Fleet.StopContainers(quick[i])
			}
			replica := gpus(2, bed.WithPriority(urgent), ofOneService)
			// The replicas come one by one, because a slow watch can cost a burst a spare victim.
			awaitExplanation(b, b.Create(replica.pod("serve", "web-first")), "whose grace period ends by")
			service := podSet{b, "serve", "web"}
			for i := range 3 {
				stopVictims(b, b.Create(replica.pod("serve", fmt.Sprint("web-", i))), quick...)
				awaitBound(i+1, service)
			}
			b.Fleet.StopContainers(slow)
			awaitBound(4, service)
			expectEvictions(b, slices.Concat(jobs, quick, []*kube.Pod{slow}), 4)
		})
	}
}
