package suite

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
	"shikiri.dev/e2e/proxy"
)

// lending is a tenant that lends its whole guarantee, and may borrow.
func lending(name string, guaranteed int) bed.Tenant {
	amount := fmt.Sprint(guaranteed)
	return bed.Tenant{Name: name, Quota: map[string]bed.Limit{gpu.Card: {Guaranteed: amount, Lendable: amount, Ceiling: "32"}}}
}

// evictionBed has n nodes of eight GPUs. Only kube-scheduler goes through its proxy.
func evictionBed(t *testing.T, reclaim string, n int, tenants ...bed.Tenant) *bed.Bed {
	b := bed.Make(t, bed.Setup{Nodes: nodes("n", n, gpu.Whole(8)), Tenants: append(tenants, lending("guest", 0)),
		Args: []string{"--reclaim", reclaim}, Direct: true, Proxied: true})
	if reclaim == "evict" {
		b.GrantAlso("deploy/manifests/reclaim")
	}
	return b
}

func pinnedTo(node string) bed.Option { return bed.Selecting("kubernetes.io/hostname", node) }

// runGuests returns when shikirid sees that n pods of a tenant without a guarantee are running.
func runGuests(b *bed.Bed, n int, r request) (pods []*kube.Pod) {
	b.T.Helper()
	for _, pod := range submitPods(b, "guest", "job", n, r).all() {
		b.Running(&pod)
		awaitExplanation(b, &pod, "state:Running")
		pods = append(pods, &pod)
	}
	return pods
}

func anyEvicted(b *bed.Bed, pods ...*kube.Pod) func() bool {
	return func() bool { return slices.ContainsFunc(pods, func(pod *kube.Pod) bool { return evicted(b, pod) }) }
}

func awaitExplanation(b *bed.Bed, pod *kube.Pod, words string) {
	b.T.Helper()
	bed.Await(b.T, fmt.Sprintf("the explanation of %s has %q", pod.Key(), words), bed.Patience, func() bool {
		var explanation object
		return b.Daemon.Get("/pods/"+pod.Key()+"/explanation", &explanation) == nil && strings.Contains(fmt.Sprint(explanation), words)
	})
}

// setAllocatable reports an idle node's GPUs, which are 0 while its device plugin restarts.
func setAllocatable(b *bed.Bed, node string, n int) {
	b.T.Helper()
	b.Must(b.Admin.MergeStatus("/api/v1/nodes/"+node, object{"status": object{"allocatable": kube.Amounts{gpu.Card: fmt.Sprint(n)}}}))
}

// stopDevicePlugin returns when shikirid sees that the idle node is closed.
func stopDevicePlugin(b *bed.Bed, node string) {
	b.T.Helper()
	setAllocatable(b, node, 0)
	bed.Await(b.T, "shikirid sees that "+node+" is closed", bed.Patience, func() bool {
		var answer object
		b.Must(b.Daemon.DryRun(bed.NewPod("lab", "probe", gpu.Card, 1, pinnedTo(node)), &answer))
		return !strings.Contains(fmt.Sprint(answer), "verdict:Fits")
	})
}

// If the normal pod evicted the low one, it would borrow. The service would preempt it, and the low pod reclaim again.
func TestEvictionsDoNotGoInACircle(t *testing.T) {
	b := evictionBed(t, "evict", 1, lending("lab", 7))
	base := resident(b, "lab", "base", gpu.Card, 6, dear)
	service := resident(b, "guest", "service", gpu.Card, 2, urgent)
	normal := b.Pod("lab", "normal", gpu.Card, 2, bed.WithPriority(dear))
	b.Waiting(normal)
	low := b.Pod("lab", "low", gpu.Card, 1, bed.WithPriority(cheap))
	bed.Await(t, "the service is evicted", bed.Patience, anyEvicted(b, service))
	replacement := b.Pod("guest", "replacement", gpu.Card, 2, bed.WithPriority(urgent))
	b.Running(low)
	b.Waiting(replacement)
	// In its first ten seconds, the low pod is safe for another reason: it has just passed the normal one.
	bed.Never(t, "a second pod is evicted", 10*time.Second+oneReclaimRound, anyEvicted(b, base, low))
	awaitExplanation(b, normal, "does not evict its tenant's guaranteed pods")
}

func TestEvictionsInProgressLeaveFreeGPUsUsable(t *testing.T) {
	b := evictionBed(t, "evict", 3, lending("lab", 8), lending("serve", 4))
	own := resident(b, "serve", "base", gpu.Card, 4, urgent)
	jobs := runGuests(b, 2, gpus(8, bed.StoppingFor(5*time.Second)))
	large := b.Pod("lab", "large", gpu.Card, 8)
	bed.Await(t, "a job is evicted", bed.Patience, anyEvicted(b, jobs...))
	if node := b.Running(b.Pod("serve", "small", gpu.Card, 1, bed.WithPriority(urgent))); node != b.Running(own) {
		t.Errorf("the small pod runs on %s, and not on a GPU that was free", node)
	}
	b.Running(large)
	expectEvictions(b, jobs, 1)
}

// kube-scheduler alone prefers the youngest victim, which is the team's own job.
func TestEvictionsTakeBorrowersFirst(t *testing.T) {
	for _, reclaim := range []string{"evict", "report"} {
		t.Run(reclaim, func(t *testing.T) {
			b := evictionBed(t, reclaim, 2, lending("serve", 8), lending("lab", 2))
			borrowers := runGuests(b, 8, gpus(1, pinnedTo("n-0"), bed.Aged(time.Hour), stoppingOnCue))
			for _, borrower := range borrowers {
				defer b.Fleet.StopContainers(borrower)
			}
			guaranteed := []*kube.Pod{resident(b, "lab", "service", gpu.Card, 2, urgent),
				resident(b, "serve", "service", gpu.Card, 2, urgent), resident(b, "serve", "job", gpu.Card, 4, 0)}
			replica := b.Pod("serve", "replica", gpu.Card, 1, bed.WithPriority(urgent))
			stopVictims(b, replica, borrowers...)
			b.Running(replica)
			onlyEvicted(b, guaranteed)
			expectEvictions(b, borrowers, 1)
		})
	}
}

// waitForAClosedNode returns a pod that waits for n-1, and the borrowers on n-0 that it could evict.
func waitForAClosedNode(b *bed.Bed, priority int) (pod *kube.Pod, borrowers []*kube.Pod) {
	b.T.Helper()
	borrowers = runGuests(b, 8, gpus(1, pinnedTo("n-0")))
	stopDevicePlugin(b, "n-1")
	pod = b.Pod("lab", "large", gpu.Card, 8, bed.WithPriority(priority))
	b.Waiting(pod)
	bed.Never(b.T, "a borrower is evicted", quiet, anyEvicted(b, borrowers...))
	awaitExplanation(b, pod, "a node that has just closed")
	awaitExplanation(b, pod, "the node n-1")
	return pod, borrowers
}

func TestEvictionsWaitForADevicePlugin(t *testing.T) {
	for evictor, priority := range map[string]int{"reclaim": 0, "preemption": urgent} {
		t.Run(evictor, func(t *testing.T) {
			b := evictionBed(t, "evict", 2, lending("lab", 8))
			pod, borrowers := waitForAClosedNode(b, priority)
			setAllocatable(b, "n-1", 8)
			b.Running(pod)
			onlyEvicted(b, borrowers)
		})
	}
}

// A cordon is no reason for kube-scheduler to retry the pod. Unless shikirid wakes it, it waits five minutes.
func TestEvictionsBeginOnceAClosedNodeIsCordoned(t *testing.T) {
	b := evictionBed(t, "report", 2, lending("lab", 8))
	pod, borrowers := waitForAClosedNode(b, urgent)
	b.Must(b.Admin.Merge("/api/v1/nodes/n-1", fieldPatch("spec", "unschedulable", true)))
	took := bed.Await(t, "the pod preempts", bed.Patience, anyEvicted(b, borrowers...))
	t.Logf("it preempted %s after the cordon", took.Round(time.Millisecond))
	b.Running(pod)
}

// kube-scheduler has chosen its victim, but its requests are held until reclaim has evicted for another pod.
func TestEvictionsOfOneVictimForTwoPods(t *testing.T) {
	b := evictionBed(t, "evict", 1, lending("lab", 0), lending("serve", 0))
	first := resident(b, "guest", "first", gpu.Card, 4, cheapest, bed.StoppingFor(2*time.Second))
	resident(b, "guest", "second", gpu.Card, 4, cheap)
	owed := b.Pod("lab", "owed", gpu.Card, 4)
	b.Waiting(owed)

	held := make(chan struct{})
	release := sync.OnceFunc(func() { close(held) })
	defer release()
	b.Proxy.Inject(proxy.Fault{Method: http.MethodPatch, Path: "/pods/", Until: held})
	preemptor := b.Pod("serve", "urgent", gpu.Card, 4, bed.WithPriority(urgent))
	bed.Await(t, "kube-scheduler chooses the victim", bed.Patience, func() bool { return asked(b, http.MethodPatch, "/pods/first/") > 0 })
	b.Change(lending("lab", 4))
	bed.Await(t, "reclaim evicts the same victim", bed.Patience, anyEvicted(b, first))
	release()
	b.Running(preemptor)
	b.Running(owed)
}

// The default reclaim.perMinute is 6. A replica that waited for that limit would take a minute.
func TestEvictionsForABurstOfReplicas(t *testing.T) {
	const replicas = 10
	for name, guaranteed := range map[string]int{"guaranteed": replicas, "borrowing": 0} {
		t.Run(name, func(t *testing.T) {
			b := evictionBed(t, "evict", 2, lending("serve", guaranteed))
			borrowers := runGuests(b, 16, gpus(1, bed.StoppingFor(2*time.Second)))
			service := submitPods(b, "serve", "replica", replicas, gpus(1, bed.WithPriority(urgent)))
			took := bed.Await(t, "all replicas are bound", bed.Patience, func() bool { return len(service.bound()) == replicas })
			t.Logf("they were bound after %s", took.Round(time.Millisecond))
			// If the watch is slow, the two evictors can overlap, which costs a spare victim.
			left := slices.DeleteFunc(borrowers, func(pod *kube.Pod) bool { return evicted(b, pod) })
			if n := len(borrowers) - len(left); n > replicas+1 {
				t.Errorf("%d pods were evicted for %d replicas", n, replicas)
			}
		})
	}
}
