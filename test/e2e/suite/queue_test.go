package suite

import (
	"slices"
	"sync"
	"testing"
	"time"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
	"shikiri.dev/e2e/kubelet"
)

// The lender lends all of its guarantee, which is half of the 16 GPUs.
var lender = bed.Tenant{Name: "lender", Quota: map[string]bed.Limit{bed.Equivalents: {Guaranteed: "8", Lendable: "8"}}}

// scenario is a subtest that leaves the bed empty. Pending pods go first, so that none is bound on the way out.
func scenario(b *bed.Bed, name string, run func()) {
	b.Run(name, func(t *testing.T) {
		defer func() {
			endPods(b, slices.DeleteFunc(b.Pods(), func(pod kube.Pod) bool { return pod.Spec.NodeName != "" })...)
			b.Clear()
			b.JudgeLedger()
		}()
		run()
	})
}

func (r request) with(options ...bed.Option) request {
	return request{r.resource, r.count, slices.Concat(r.options, options)}
}

func TestQueueOrder(t *testing.T) {
	b := bed.Make(t, bed.Setup{Direct: true, Nodes: nodes("n", 2, gpu.Whole(8)),
		Tenants: append(strangers(), lender, bed.Tenant{Name: "filler"}, bed.Tenant{Name: "heavy", Weight: "3"})})
	contend := func(rival string, share int) {
		filler := runPods(b, "filler", "filler", 2, gpus(8))
		c := contest{submitPods(b, "red", "many", 48, gpus(1)), submitPods(b, rival, "few", 20, gpus(1)), 16, share}
		endPods(b, filler.bound()...)
		c.expectSplit()
		for _, set := range []podSet{c.late, c.early, c.late} {
			endPods(b, set.bound()[:3]...)
			c.expectSplit()
		}
	}
	scenario(b, "equal tenants get 8 and 8", func() { contend("blue", 8) })
	scenario(b, "weights 3 and 1 get 12 and 4", func() { contend("heavy", 12) })
	scenario(b, "a borrower gets no GPU that the lender waits for", func() { lenderComesFirst(b) })
	scenario(b, "pods that kube-scheduler will not place", func() { unplaceablePodsLapse(b) })
}

// contest is two tenants with deep queues. The early one has more pods, and submitted them first.
type contest struct {
	early, late         podSet
	capacity, lateShare int
}

// expectSplit waits until no device is idle, and allows the split to be off by one.
func (c contest) expectSplit() {
	t := c.late.b.T
	t.Helper()
	awaitBound(c.capacity, c.early, c.late)
	got := len(c.late.bound())
	t.Logf("%s has %d, %s has %d", c.early.tenant, c.capacity-got, c.late.tenant, got)
	if got < c.lateShare-1 || got > c.lateShare+1 {
		t.Fatalf("%s should have %d", c.late.tenant, c.lateShare)
	}
}

// 32 GPUs are freed while the lender waits: eight by the borrower, and then 24 by the lender itself.
func lenderComesFirst(b *bed.Bed) {
	borrowed := runPods(b, "red", "borrowed", 16, gpus(1))
	waiting := submitPods(b, "red", "waiting", 32, gpus(1))
	own := submitPods(b, lender.Name, "own", 32, gpus(1))
	for freed := 4; freed <= 32; freed += 4 {
		ending := borrowed
		if freed > 8 {
			ending = own
		}
		endPods(b, ending.bound()[:4]...)
		awaitBound(16, borrowed, waiting, own)
		if taken := len(waiting.bound()); taken > 0 {
			b.T.Fatalf("the borrower got %d of %d freed GPUs", taken, freed)
		}
	}
}

// The stuck pods have a higher priority, so all 100 are ahead. shikirid nudges a pod when it gets a turn, so the
// API server shows how many rounds of 16 turns passed. Serving every stuck pod would take seven.
func unplaceablePodsLapse(b *bed.Bed) {
	const capacity, mostRounds = 16, 3
	bed.FullOnly(b.T)
	createUnmatchedClaim(b, "red", "unmatched")
	filler := runPods(b, "filler", "filler", 2, gpus(8, bed.WithPriority(dear)))
	stuck := submitPods(b, "red", "stuck", 100, gpus(1, bed.WithPriority(cheap), mounting("unmatched")))
	other := submitPods(b, "blue", "other", capacity, gpus(1))
	stuck.awaitRejection("")
	other.awaitRejection("")
	endPods(b, filler.bound()...)
	began := time.Now()
	bed.Await(b.T, "the other tenant has every GPU", 2*bed.Patience, func() bool {
		return len(other.bound()) == capacity
	})
	took := time.Since(began)
	turns := len(slices.DeleteFunc(stuck.all(), func(pod kube.Pod) bool { return pod.Condition("shikiri.dev/Nudged") == nil }))
	b.T.Logf("the other tenant waited %.1f s, while %d stuck pods had a turn", took.Seconds(), turns)
	if turns == 0 || turns > mostRounds*capacity {
		b.T.Errorf("want 1 to %d rounds", mostRounds)
	}
}

// A guaranteed pod runs on each node, so no eviction frees one. Small pods wait for every GPU that is freed.
func TestALargePodReservesANode(t *testing.T) {
	for _, mode := range []string{"evict", "report"} {
		t.Run("reclaim "+mode, func(t *testing.T) {
			if mode != "evict" {
				bed.FullOnly(t)
			}
			b := bed.Make(t, bed.Setup{Direct: true, Args: []string{"--reclaim", mode}, Nodes: nodes("n", 2, gpu.Whole(8)),
				Tenants: []bed.Tenant{lender, {Name: "red"},
					{Name: "blue", Quota: map[string]bed.Limit{bed.Equivalents: {Guaranteed: "2", Lendable: "2"}}}}})
			b.GrantAlso("deploy/manifests/reclaim")
			drainForLargePod(b)
		})
	}
}

func drainForLargePod(b *bed.Bed) {
	guaranteed, borrowed := map[string]podSet{}, map[string][]kube.Pod{}
	for _, name := range b.Fleet.Names() {
		guaranteed[name] = runPods(b, "blue", name, 1, gpus(1, on(name)))
		borrowed[name] = runPods(b, "red", name, 7, gpus(1, on(name))).bound()
	}
	small := submitPods(b, "red", "small", 24, gpus(1))
	large := submitPods(b, lender.Name, "large", 1, gpus(8))
	large.awaitRejection("")
	// One pod ends on each node. One of the two GPUs is reserved, and the other must not stay idle.
	for i := range 7 {
		endPods(b, borrowed["n-0"][i], borrowed["n-1"][i])
		awaitBound(i+1, small)
	}
	small.expectBound(7)
	reserved := "n-0"
	if small.bound()[0].Spec.NodeName == reserved {
		reserved = "n-1"
	}
	endPods(b, guaranteed[reserved].bound()...)
	awaitBound(1, large)
	if left := len(small.all()); left != 24 {
		b.T.Errorf("%d small pods were evicted", 24-left)
	}
}

// Neither tenant uses anything when a pod has ended, so only their recent use tells them apart.
func TestClusterSizedPodsAlternate(t *testing.T) {
	each := 2
	if bed.IsFull() {
		each = 5
	}
	starts := &startOrder{}
	b := bed.Make(t, bed.Setup{Direct: true, Watcher: starts, Nodes: nodes("n", 1, gpu.Whole(8)),
		Tenants: append(strangers(), bed.Tenant{Name: "filler"}), Policy: map[string]map[string]any{"queue": {"halfLife": "2s"}}})
	filler := runPods(b, "filler", "filler", 1, gpus(8))
	for _, tenant := range strangers() {
		submitPods(b, tenant.Name, "whole", each, gpus(8, bed.RunningFor(2*time.Second))).awaitRejection("")
	}
	endPods(b, filler.bound()...)
	bed.Await(t, "every pod has started", 3*bed.Patience, func() bool { return len(starts.tenants()) == 1+2*each })
	if order := starts.tenants(); len(slices.Compact(slices.Clone(order))) != len(order) {
		t.Errorf("the pods started in this order: %v", order)
	}
}

// startOrder records the namespace of each pod that a kubelet starts.
type startOrder struct {
	mu    sync.Mutex
	order []string
}

func (s *startOrder) Given(holding *kubelet.Holding) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.order = append(s.order, holding.Namespace)
}

func (s *startOrder) Returned(*kubelet.Holding) {}

func (s *startOrder) tenants() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.order)
}

// The tenants do not trust each other, so each must get one of the two shared pools.
func TestQueueAndGroupsOnEveryKindOfDevice(t *testing.T) {
	bed.FullOnly(t)
	tenants := append(strangers(), bed.Tenant{Name: "filler"})
	b := bed.Make(t, bed.Setup{Direct: true, Tenants: tenants, Nodes: slices.Concat(
		nodes("mig", 2, gpu.Mixed(1, "all-2g.20gb")), nodes("shared", 2, gpu.Shared(1, 3, gpu.TimeSliced)),
		nodes("dra", 2, gpu.Claimed(gpu.Whole(3))))})
	for _, tenant := range tenants {
		b.Template(tenant.Name, "card", bed.Devices(gpu.ClassCard, 1))
	}
	for _, kind := range []struct {
		name string
		request
	}{
		{"MIG", request{resource: gpu.Slice("2g.20gb"), count: 1}},
		{"shared pools", request{resource: gpu.CardShared, count: 1}},
		{"DRA", request{}.with(bed.ClaimingLike("card"))},
	} {
		scenario(b, "equal shares of "+kind.name, func() { splitEvenly(b, "filler", 6, kind.request, func() {}) })
		scenario(b, "a group on "+kind.name, func() {
			filler := runPods(b, "filler", "filler", 1, kind.request)
			group := submitPods(b, "red", "group", 6, kind.with(inGroup("group", 6)))
			group.awaitRejection("Group") // an early member may still show GroupIncomplete
			group.expectBound(0)
			endPods(b, filler.bound()...)
			awaitBound(6, group)
		})
	}
}

// splitEvenly lets red and blue wait for devices that another tenant fills, calls meanwhile, and frees the devices.
func splitEvenly(b *bed.Bed, fillingTenant string, capacity int, r request, meanwhile func()) {
	filler := runPods(b, fillingTenant, "filler", capacity, r)
	early := submitPods(b, "red", "many", 3*capacity, r)
	early.awaitRejection("")
	late := submitPods(b, "blue", "few", capacity, r)
	late.awaitRejection("")
	meanwhile()
	endPods(b, filler.bound()...)
	contest{early, late, capacity, capacity / 2}.expectSplit()
}

// The pods wait under one leader, and its successor hands out the GPUs.
func (c *haCluster) keepQueueOrder() {
	splitEvenly(c.Bed, "free", 8, gpus(1, on("card-0")), func() {
		leader := c.leader()
		c.removeReplica(leader)
		c.addReplica()
		c.leader(leader)
	})
	c.Clear()
	c.JudgeLedgerWithin(failoverPatience)
}
