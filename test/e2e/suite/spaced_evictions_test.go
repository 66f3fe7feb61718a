package suite

import (
	"net/http"
	"sync"
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
	"shikiri.dev/e2e/proxy"
)

// Under a PodDisruptionBudget, the API server accepts a plan's evictions one after another. Here the proxy holds the second
// eviction until kube-scheduler has tried the first victim's replacement.
func TestEvictionsApartLeaveKeptGPUsAlone(t *testing.T) {
	keeper := bed.Tenant{Name: "serve", Quota: map[string]bed.Limit{gpu.Card: {Guaranteed: "8"}}}
	b := bed.Make(t, bed.Setup{Nodes: nodes("n", 2, gpu.Whole(8)), Tenants: []bed.Tenant{keeper, lending("lab", 4), lending("guest", 0)},
		Args: []string{"--reclaim", "evict"}})
	b.GrantAlso("deploy/manifests/reclaim")
	// The lender will need the two free GPUs of n-0. The four free GPUs of n-1 are then all that serve can keep.
	base := resident(b, "serve", "base", gpu.Card, 4, 0, pinnedTo("n-0"))
	first := resident(b, "guest", "first", gpu.Card, 1, 0, pinnedTo("n-0"))
	second := resident(b, "guest", "second", gpu.Card, 1, 0, pinnedTo("n-0"))
	bystander := resident(b, "guest", "bystander", gpu.Card, 4, 0, pinnedTo("n-1"))

	held := make(chan struct{})
	release := sync.OnceFunc(func() { close(held) })
	defer release()
	b.Proxy.Inject(proxy.Fault{Method: http.MethodPost, Path: "/pods/second/eviction", Times: 1}) // The dry run passes.
	b.Proxy.Inject(proxy.Fault{Method: http.MethodPost, Path: "/pods/second/eviction", Until: held})
	owed := b.Pod("lab", "owed", gpu.Card, 4, pinnedTo("n-0"))
	bed.Await(t, "the first victim is evicted", bed.Patience, anyEvicted(b, first))

	replacement := b.Pod("guest", "replacement", gpu.Card, 1)
	bed.Await(t, "kube-scheduler tries the replacement", bed.Patience, func() bool {
		return b.Now(replacement).Condition("PodScheduled") != nil
	})
	if node := b.Now(replacement).Spec.NodeName; node != "" {
		t.Fatalf("the replacement took a kept GPU on %s", node)
	}
	b.WaitingFor(replacement, "QuotaBorrowUnavailable")
	b.Running(b.Pod("serve", "kept", gpu.Card, 4))
	onlyEvicted(b, []*kube.Pod{first, second}, first)

	release()
	b.Running(owed)
	onlyEvicted(b, []*kube.Pod{base, first, second, bystander}, first, second)
}
