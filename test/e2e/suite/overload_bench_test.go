//go:build bench

package suite

import (
	"fmt"
	"testing"
	"time"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
)

// deepQueue is a full cluster with a backlog of one-GPU pods. The tenant "lender" has lent all that it is guaranteed.
type deepQueue struct {
	*bed.Bed
	watch *bindWatch
	large []kube.Pod // each fills a node
	small []kube.Pod // each has one GPU
}

// makeDeepQueue has a control plane of its own, so that no row inherits another's objects. n large pods run.
func makeDeepQueue(t *testing.T, row waitRow, shape gpu.Shape, n int, sweep ...bed.Option) deepQueue {
	owner := fmt.Sprint(8 * n)
	setup := bed.Setup{Idle: true, Direct: true, APIServer: []string{}, Nodes: nodes("n", n+1, shape), Tenants: append(strangers(),
		bed.Tenant{Name: "gated"}, bed.Tenant{Name: "lender", Quota: map[string]bed.Limit{bed.Equivalents: {Guaranteed: owner, Lendable: owner}}})}
	policy := object{}
	if row.depth > 0 {
		setup.Args, policy = []string{"--quota-gate"}, object{"queue": object{"gateDepth": row.depth}}
	}
	b := bed.Make(t, setup)
	if row.depth > 0 {
		installQuotaGate(t, b)
	}
	row.start(b, policy)
	b.Scheduler = b.StartScheduler("scheduler", "second", bed.SchedulerName)
	q := deepQueue{Bed: b, large: runPods(b, "red", "large", n, gpus(8, sweep...)).bound()}
	q.small = runPods(b, "blue", "small", 8, gpus(1, sweep...)).bound()
	q.watch = watchBinds(b)
	submitPods(b, "red", "sweep", row.backlog/2, gpus(1, sweep...))
	submitPods(b, "blue", "sweep", row.backlog/2, gpus(1, sweep...))
	// Otherwise the backlog would be bound as the running pods are deleted.
	t.Cleanup(func() { b.Scheduler.Stop() })
	return q
}

// freeNode lets the lender submit an entry, and then ends a pod that fills a node. No other pod may get that node.
func (q *deepQueue) freeNode(d *delays, members int, r request) {
	name := fmt.Sprint("own-", len(q.large))
	if members > 1 {
		r.options = append(r.options, inGroup(name, members))
	}
	submitPods(q.Bed, "lender", name, members, r)
	q.watch.awaitQuiet()
	// Once the backlog's backoff is over, kube-scheduler tries all of it before the entry.
	time.Sleep(11 * time.Second)
	q.watch.sample(d, members, name, func() { q.AskDelete(&q.large[0]) })
	q.large = q.large[1:]
}

// TestDeepQueueDelay measures from the deletion of a running pod to the bind that follows.
func TestDeepQueueDelay(t *testing.T) {
	program, backlog := bed.Program("shikirid"), positiveSetting("SHIKIRI_E2E_PODS", "2000")
	rounds := min(positiveSetting("SHIKIRI_E2E_ROUNDS", "8"), 8)
	runWaitRows(t, []waitRow{
		{name: "backlog", shikirid: program, backlog: backlog},
		{name: "no backlog", shikirid: program},
		{name: "gate depth", shikirid: program, backlog: backlog, depth: 4},
	}, func(t *testing.T, row waitRow) {
		q := makeDeepQueue(t, row, gpu.Whole(8), rounds)
		var freedGPU, freedNode delays
		for i := range rounds {
			q.Pod("blue", fmt.Sprint("sweep-next-", i), gpu.Card, 1)
			q.watch.sample(&freedGPU, 1, "sweep", func() { q.AskDelete(&q.small[i]) })
		}
		freedGPU.log(t, "a freed GPU")
		for range rounds {
			q.freeNode(&freedNode, 2, gpus(4))
		}
		freedNode.log(t, "a freed node for a group")
	})
}

// TestDeepQueueOrder fails if the backlog takes a node from an entry that no nomination can protect.
func TestDeepQueueOrder(t *testing.T) {
	rows := []waitRow{{name: "backlog", shikirid: bed.Program("shikirid"), backlog: positiveSetting("SHIKIRI_E2E_PODS", "10000")}}
	runWaitRows(t, rows, func(t *testing.T, row waitRow) {
		t.Run("a sweep of a higher priority", func(t *testing.T) {
			q := makeDeepQueue(t, row, gpu.Whole(8), 1, bed.WithPriority(1))
			q.freeNode(&delays{}, 2, gpus(4))
		})
		t.Run("preemptionPolicy Never", func(t *testing.T) {
			q := makeDeepQueue(t, row, gpu.Whole(8), 1)
			q.freeNode(&delays{}, 1, gpus(8, neverPreempting(q.Bed, "lender", 0)))
		})
		t.Run("a claim", func(t *testing.T) {
			q := makeDeepQueue(t, row, gpu.Claimed(gpu.Whole(8)), 1)
			q.Template("lender", "node", bed.Devices(gpu.ClassCard, 8))
			q.freeNode(&delays{}, 1, request{options: []bed.Option{bed.ClaimingLike("node")}})
		})
	})
}

// TestSlowAPIServer binds 300 pods that all fit, while the API server runs for a twentieth of the time.
func TestSlowAPIServer(t *testing.T) {
	const pods, limit = 300, 3 * time.Minute
	runWaitRows(t, []waitRow{{name: "shikiri", shikirid: bed.Program("shikirid")}, {name: "alone"}}, func(t *testing.T, row waitRow) {
		b := bed.Make(t, bed.Setup{Idle: true, Direct: true, APIServer: []string{}, Open: true, Nodes: nodes("n", 40, gpu.Whole(8)), Tenants: strangers()})
		if row.shikirid == "" {
			b.Scheduler = b.StockScheduler("scheduler", bed.SchedulerName)
		} else {
			row.start(b, object{})
			b.Scheduler = b.StartScheduler("scheduler", "second", bed.SchedulerName)
		}
		b.Scheduler.Freeze(func() {
			submitPods(b, "red", "pod", pods, gpus(1))
			w := watchBinds(b)
			b.SlowAPIServer(0.05, func() {
				b.Scheduler.Thaw()
				began, n := time.Now(), 0
				for end := time.After(limit); n < pods; n++ {
					select {
					case <-w.binds:
						continue
					case <-end:
					}
					break
				}
				took := time.Since(began).Seconds()
				t.Logf("%d binds in %.0f s, or %.1f a second", n, took, float64(n)/took)
			})
		})
	})
}
