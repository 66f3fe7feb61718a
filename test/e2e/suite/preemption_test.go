package suite

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
)

// Priorities of pods that were there first, and of the one that comes late and can't wait.
const (
	cheapest = 1
	cheap    = 2
	dear     = 5
	urgent   = bed.TopPriority
)

// resident returns a pod that shikirid has seen running, so that it can be a victim.
func resident(b *bed.Bed, tenant, name, resource string, n, priority int, options ...bed.Option) *kube.Pod {
	b.T.Helper()
	options = append(options, bed.WithPriority(priority), bed.Labelled(bed.App, name))
	pod := b.Pod(tenant, name, resource, n, options...)
	b.Running(pod)
	awaitExplanation(b, pod, "state:Running")
	return pod
}

// evicted says whether the pod has to go, or is gone.
func evicted(b *bed.Bed, pod *kube.Pod) bool {
	now := b.Now(pod)
	return now == nil || now.Metadata.DeletionTimestamp != nil
}

// onlyEvicted checks who of the pods had to go.
func onlyEvicted(b *bed.Bed, pods []*kube.Pod, victims ...*kube.Pod) {
	b.T.Helper()
	due := map[*kube.Pod]bool{}
	for _, victim := range victims {
		due[victim] = true
	}
	for _, pod := range pods {
		if got := evicted(b, pod); got != due[pod] {
			b.T.Errorf("%s: evicted is %t", pod.Key(), got)
		}
	}
}

// The scheduler knows no quotas: it names the cheapest pod, whose going wouldn't help.
func TestPreemptAtTheCeiling(t *testing.T) {
	b := bed.Make(t, bed.Setup{Tenants: []bed.Tenant{limited(1), {Name: "blue"}}, Nodes: nodes("n", 1, gpu.Whole(2))})
	other := resident(b, "blue", "other", gpu.Card, 1, cheapest)
	own := resident(b, "red", "own", gpu.Card, 1, cheap)
	b.Running(b.Pod("red", "urgent", gpu.Card, 1, bed.WithPriority(urgent)))
	onlyEvicted(b, []*kube.Pod{other, own}, own)
	var explanation struct{ Ended struct{ Reason string } }
	b.Must(b.Daemon.Get("/pods/"+own.Key()+"/explanation", &explanation))
	if explanation.Ended.Reason != "Preempted" {
		t.Errorf("the victim's end reason is %q", explanation.Ended.Reason)
	}
}

// The node has a free GPU, so kube-scheduler sends it without victims.
func TestPreemptWhereOnlyTheExtenderRejects(t *testing.T) {
	bed.Since(t, 38, "it sends no candidate without victims")
	b := bed.Make(t, bed.Setup{Tenants: []bed.Tenant{limited(1), {Name: "blue"}}, Nodes: nodes("n", 1, gpu.Whole(3)),
		Policy: map[string]map[string]any{"preemption": {"askedForOurRefusals": true}}})
	other := resident(b, "blue", "other", gpu.Card, 1, cheapest)
	own := resident(b, "red", "own", gpu.Card, 1, cheap)
	b.Running(b.Pod("red", "urgent", gpu.Card, 1, bed.WithPriority(urgent)))
	onlyEvicted(b, []*kube.Pod{other, own}, own)
}

// By default, kube-scheduler 1.38 preempts for a deferred resize, and calls no extender.
func TestPreemptNothingForAResize(t *testing.T) {
	bed.Since(t, 38, "it does not preempt for a resize")
	b := bed.Make(t, bed.Setup{Nodes: nodes("n", 1, gpu.Whole(2)), Tenants: []bed.Tenant{{Name: "red"},
		{Name: "blue", Quota: map[string]bed.Limit{gpu.Card: {Guaranteed: "1"}}}}})
	oneCPU := func(pod *kube.Pod) { pod.Spec.Containers[0].Resources.Requests = kube.Amounts{"cpu": "1"} }
	guaranteed := resident(b, "blue", "guaranteed", gpu.Card, 1, cheap, oneCPU)
	growing := b.Now(resident(b, "red", "growing", gpu.Card, 1, urgent, oneCPU))
	var host kube.Node
	b.Must(b.Admin.Get("/api/v1/nodes/"+growing.Spec.NodeName, &host))
	const strategic = "application/strategic-merge-patch+json"
	path := "/api/v1/namespaces/" + growing.Metadata.Namespace + "/pods/growing"
	allCPUs := object{"name": "main", "resources": object{"requests": object{"cpu": host.Status.Allocatable["cpu"]}}}
	b.Must(b.Admin.Try(patch, path+"/resize", strategic, object{"spec": object{"containers": []object{allCPUs}}}))
	deferred := kube.Condition{Type: "PodResizePending", Status: "True", Reason: "Deferred"}
	b.Must(b.Admin.Try(patch, path+"/status", strategic, object{"status": object{"conditions": []kube.Condition{deferred}}}))
	bed.Never(t, "the guaranteed pod is evicted", quiet, func() bool { return evicted(b, guaranteed) })
}

func TestPreemptSparesWhomABudgetProtects(t *testing.T) {
	b := bed.Make(t, bed.Setup{Tenants: []bed.Tenant{limited(2), {Name: "blue"}}, Nodes: nodes("n", 1, gpu.Whole(3))})
	// First, so that they are known when it matters.
	b.Budget("red", "spared", 0)
	b.Budget("red", "own", 1)
	other := resident(b, "blue", "other", gpu.Card, 1, cheapest)
	spared := resident(b, "red", "spared", gpu.Card, 1, cheap)
	own := resident(b, "red", "own", gpu.Card, 1, dear)
	b.Running(b.Pod("red", "urgent", gpu.Card, 1, bed.WithPriority(urgent)))
	onlyEvicted(b, []*kube.Pod{other, spared, own}, own)
}

// What a tenant has borrowed has to go for a dearer pod of another; what it was promised doesn't.
func TestPreemptStopsAtAGuarantee(t *testing.T) {
	b := bed.Make(t, bed.Setup{Nodes: nodes("n", 1, gpu.Whole(2)), Tenants: []bed.Tenant{{Name: "red"},
		{Name: "blue", Quota: map[string]bed.Limit{gpu.Card: {Guaranteed: "1", Ceiling: "2"}}}}})
	promised := resident(b, "blue", "promised", gpu.Card, 1, cheap)
	borrowed := resident(b, "blue", "borrowed", gpu.Card, 1, cheapest)
	first := b.Pod("red", "first", gpu.Card, 1, bed.WithPriority(urgent))
	b.Running(first)
	onlyEvicted(b, []*kube.Pod{promised, borrowed}, borrowed)

	second := b.Pod("red", "second", gpu.Card, 1, bed.WithPriority(urgent))
	b.Waiting(second)
	bed.Never(t, "somebody goes for the second", quiet, func() bool { return evicted(b, promised) || evicted(b, first) })
	if now := b.Now(second); now.Spec.NodeName != "" {
		t.Errorf("it is on %s", now.Spec.NodeName)
	}
}

// One share may be on any card of the pool, so strangers go together or not at all.
func TestPreemptASharedPool(t *testing.T) {
	const shares = 4
	for _, c := range []struct {
		name          string
		holder        string
		acrossDomains bool
		victims       int
	}{
		{"of its own domain", "red", false, 1},
		{"of another domain", "blue", true, shares},
		{"of another domain against the policy", "blue", false, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			b := bed.Make(t, bed.Setup{Tenants: strangers(), Nodes: nodes("n", 1, gpu.Shared(2, shares/2, gpu.TimeSliced)),
				Policy: map[string]map[string]any{"preemption": {"acrossDomains": c.acrossDomains}}})
			var holders []*kube.Pod
			for i := range shares {
				holders = append(holders, resident(b, c.holder, fmt.Sprintf("holder-%d", i), gpu.CardShared, 1, dear-i))
			}
			pod := b.Pod("red", "urgent", gpu.CardShared, 1, bed.WithPriority(urgent))
			if c.victims == 0 {
				b.Waiting(pod)
				time.Sleep(quiet)
			} else {
				b.Running(pod)
			}
			onlyEvicted(b, holders, holders[shares-c.victims:]...)
		})
	}
}

// How victims go. One that is out of the API at once may still run, and keeps its place for half a minute.
var departures = []departure{
	{name: "slowly", options: []bed.Option{bed.StoppingFor(4 * time.Second)}},
	{name: "unseen", options: []bed.Option{bed.StoppingFor(time.Second)}, late: 3 * time.Second},
	{name: "at once", options: []bed.Option{bed.WithGrace(0)}},
}

type departure struct {
	name    string
	options []bed.Option
	late    time.Duration // how long shikirid hears nothing of it, while the scheduler does
}

// begin returns when shikirid hears again what happens.
func (d departure) begin(b *bed.Bed, residents ...*kube.Pod) {
	b.T.Helper()
	if d.late == 0 {
		return
	}
	bed.Await(b.T, "somebody is evicted", bed.Patience, func() bool {
		return slices.ContainsFunc(residents, func(pod *kube.Pod) bool { return evicted(b, pod) })
	})
	b.Proxy.Hold(true)
	time.Sleep(d.late)
	b.Proxy.Hold(false)
}

// Small pods that wait all the while would each fit into what becomes free for the big one.
func TestPreemptKeepsThePlaceForTheBigPod(t *testing.T) {
	const cards, waiting = 4, 10
	for _, departure := range departures {
		t.Run(departure.name, func(t *testing.T) {
			b := bed.Make(t, bed.Setup{Tenants: strangers(), Nodes: nodes("n", 1, gpu.Whole(cards))})
			victim := resident(b, "red", "victim", gpu.Card, cards, cheap, departure.options...)
			var small []*kube.Pod
			for i := range waiting {
				small = append(small, b.Pod([]string{"red", "blue"}[i%2], fmt.Sprintf("small-%d", i), gpu.Card, 1, bed.WithPriority(cheap)))
			}
			for _, pod := range small {
				b.Waiting(pod)
			}
			big := b.Pod("red", "big", gpu.Card, cards, bed.WithPriority(urgent))
			departure.begin(b, victim)
			_, took := b.RunningWithin(big, 3*bed.Patience)
			t.Logf("it ran after %s", took.Round(time.Millisecond))
			for _, pod := range small {
				if now := b.Now(pod); now == nil || now.Spec.NodeName != "" {
					t.Errorf("%s had slipped in", pod.Key())
				}
			}
		})
	}
}

// While their victims leave, nobody else has to.
func TestPreemptNoMoreThanIsNeeded(t *testing.T) {
	const cards, manyNodes, urgentPods = 4, 8, 3
	for _, departure := range departures {
		t.Run(departure.name, func(t *testing.T) {
			if departure.name != "slowly" {
				bed.FullOnly(t) // TestPreemptKeepsThePlaceForTheBigPod has every departure
			}
			b := bed.Make(t, bed.Setup{Tenants: strangers(), Nodes: nodes("n", manyNodes, gpu.Whole(cards))})
			var residents []*kube.Pod
			for i := range manyNodes * cards {
				residents = append(residents, resident(b, "red", fmt.Sprintf("pod-%d", i), gpu.Card, 1, cheap, departure.options...))
			}
			var pods []*kube.Pod
			for i := range urgentPods {
				pods = append(pods, b.Pod("red", fmt.Sprintf("urgent-%d", i), gpu.Card, cards, bed.WithPriority(urgent)))
			}
			departure.begin(b, residents...)
			for _, pod := range pods {
				b.RunningWithin(pod, 3*bed.Patience)
			}
			victims := 0
			for _, pod := range residents {
				if evicted(b, pod) {
					victims++
				}
			}
			if victims != urgentPods*cards {
				t.Errorf("%d pods had to go for %d cards", victims, urgentPods*cards)
			}
		})
	}
}

// What is kept for a preemptor ends with it, whatever happens to us or to the pod meanwhile.
func TestPreemptAndFail(t *testing.T) {
	const leaving, grace = 3 * time.Second, 5
	restart := func(b *bed.Bed) { b.Daemon.Kill(); b.Must(b.Daemon.Start()) }
	for _, c := range []struct {
		name    string
		fault   func(b *bed.Bed, victim, pod *kube.Pod)
		deleted bool
	}{
		{name: "shikirid killed", fault: func(b *bed.Bed, _, _ *kube.Pod) { restart(b) }},
		{name: "shikirid away until the victim is gone", fault: func(b *bed.Bed, victim, _ *kube.Pod) {
			b.Daemon.Kill()
			bed.Await(t, "the victim is gone", bed.Patience, func() bool { return b.Now(victim) == nil })
			b.Must(b.Daemon.Start())
		}},
		{name: "preemptor deleted", deleted: true, fault: func(b *bed.Bed, _, pod *kube.Pod) { b.Delete(pod) }},
		{name: "preemptor deleted and shikirid killed", deleted: true, fault: func(b *bed.Bed, _, pod *kube.Pod) { b.Delete(pod); restart(b) }},
	} {
		t.Run(c.name, func(t *testing.T) {
			b := bed.Make(t, bed.Setup{Tenants: strangers(), Nodes: nodes("n", 1, gpu.Whole(2))})
			victim := resident(b, "blue", "victim", gpu.Card, 2, cheap, bed.StoppingFor(leaving), bed.WithGrace(grace))
			rival := b.Pod("blue", "rival", gpu.Card, 2, bed.WithPriority(cheap))
			b.Waiting(rival)
			pod := b.Pod("red", "urgent", gpu.Card, 2, bed.WithPriority(urgent))
			bed.Await(t, "the victim is evicted", bed.Patience, func() bool { return evicted(b, victim) })
			c.fault(b, victim, pod)
			if !c.deleted {
				b.RunningWithin(pod, afterOutage)
				b.Delete(pod)
			}
			_, took := b.RunningWithin(rival, bed.Patience)
			t.Logf("its rival ran after %s", took.Round(time.Millisecond))
		})
	}
}
