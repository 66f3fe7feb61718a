package suite

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
)

// fillFirstNode runs n low-priority pods that use all eight GPUs of n-0.
func fillFirstNode(b *bed.Bed, n int, options ...bed.Option) (pods []*kube.Pod) {
	options = append(options, bed.Selecting("kubernetes.io/hostname", "n-0"))
	for i := range n {
		pods = append(pods, resident(b, "red", fmt.Sprint("low-", i), gpu.Card, 8/n, cheap, options...))
	}
	return pods
}

func expectEvictions(b *bed.Bed, pods []*kube.Pod, n int) {
	b.T.Helper()
	if gone := slices.DeleteFunc(slices.Clone(pods), func(pod *kube.Pod) bool { return !evicted(b, pod) }); len(gone) != n {
		b.T.Errorf("%d pods were evicted, and not %d", len(gone), n)
	}
}

func TestEvictionsAtACeiling(t *testing.T) {
	b := bed.Make(t, bed.Setup{Tenants: []bed.Tenant{limited(11)}, Nodes: nodes("n", 2, gpu.Whole(8)), Args: []string{"--reclaim", "evict"}})
	b.GrantAlso("deploy/manifests/reclaim")
	scenario(b, "a pod that lacks one GPU of quota evicts one pod", func() {
		low := fillFirstNode(b, 8)
		b.Running(b.Pod("red", "urgent", gpu.Card, 4, bed.WithPriority(urgent)))
		expectEvictions(b, low, 1)
	})
	b.Change(limited(8))
	scenario(b, "urgent pods arrive while the first victims stop", func() {
		low := fillFirstNode(b, 4, bed.StoppingFor(2*time.Second), bed.WithGrace(30))
		var pods []*kube.Pod
		for i := range 3 {
			pods = append(pods, b.Pod("red", fmt.Sprint("urgent-", i), gpu.Card, 2, bed.WithPriority(urgent)))
			time.Sleep(700 * time.Millisecond)
		}
		for _, pod := range pods {
			b.Running(pod)
		}
		expectEvictions(b, low, 3)
	})
}

// shikirid's watch shows the pod after kube-scheduler's filter call, but before its preempt call.
func TestEvictionsForAPodThatIsSeenLate(t *testing.T) {
	b := bed.Make(t, bed.Setup{Tenants: []bed.Tenant{limited(11)}, Nodes: nodes("n", 2, gpu.Whole(8)), Args: []string{"--reclaim", "evict"}, Idle: true})
	b.GrantAlso("deploy/manifests/reclaim")
	b.Must(b.Daemon.Start())
	extender, err := url.Parse(b.Daemon.Extender)
	b.Must(err)
	forward := httputil.NewSingleHostReverseProxy(extender)
	resumeWatch := sync.OnceFunc(func() { b.Proxy.Hold(false) })
	seen := make(chan struct{})
	release := sync.OnceFunc(func() { close(seen) })
	relay := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, "/preempt") {
			resumeWatch()
			<-seen
		}
		forward.ServeHTTP(w, r)
	}))
	defer relay.Close()
	defer release()
	config := b.SchedulerConfig("second")
	config["extenders"].([]any)[0].(object)["urlPrefix"] = relay.URL + "/scheduler/v1"
	b.Scheduler = b.Schedule("scheduler", config)
	low := fillFirstNode(b, 8)

	b.Proxy.Hold(true)
	defer resumeWatch()
	pod := b.Pod("red", "urgent", gpu.Card, 4, bed.WithPriority(urgent))
	awaitExplanation(b, pod, "ceiling")
	release()
	b.Running(pod)
	expectEvictions(b, low, 1)
}
