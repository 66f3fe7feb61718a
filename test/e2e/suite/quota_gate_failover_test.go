package suite

import (
	"fmt"
	"sync"
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
	"shikiri.dev/e2e/proxy"
)

// ungatedPods follows a watch, so that it also sees an excess that lasts only a moment.
type ungatedPods struct {
	mu    sync.Mutex
	names map[string]bool
	most  int
}

func followUngated(t *testing.T, client *kube.Client, path string) *ungatedPods {
	u := &ungatedPods{names: map[string]bool{}}
	go kube.Follow(t.Context(), client, path, nil, func(pod kube.Pod, gone bool) {
		u.mu.Lock()
		defer u.mu.Unlock()
		if gone {
			delete(u.names, pod.Metadata.Name)
		} else if len(pod.Spec.SchedulingGates) == 0 {
			u.names[pod.Metadata.Name] = true
			u.most = max(u.most, len(u.names))
		}
	})
	return u
}

// await returns when n pods are ungated, the named one among them. It fails if there ever were more.
func (u *ungatedPods) await(t *testing.T, n int, name string) {
	t.Helper()
	bed.Await(t, fmt.Sprintf("%d pods are ungated, with %s", n, name), failoverPatience, func() bool {
		u.mu.Lock()
		defer u.mu.Unlock()
		if u.most > n {
			t.Fatalf("%d pods were ungated at once; now: %v", u.most, u.names)
		}
		return len(u.names) == n && u.names[name]
	})
}

func TestQuotaGateAcrossFailovers(t *testing.T) {
	bed.FullOnly(t)
	c := newHACluster(t, gatedSetup("8"))
	installQuotaGate(t, c.Bed)
	ungated := followUngated(t, c.Admin, "/api/v1/namespaces/gated/pods")
	var pods []*kube.Pod
	submitUpTo := func(n int, options ...bed.Option) {
		for len(pods) < n {
			pods = append(pods, c.Pod("gated", fmt.Sprintf("p%02d", len(pods)), gpu.Card, 1, options...))
		}
	}
	submitUpTo(7)
	ungated.await(t, 7, "p06")

	// The leader dies with the eighth patch in flight. The first matching fault applies, so status patches pass.
	const eighth = "/namespaces/gated/pods/p07"
	held := make(chan struct{})
	release := sync.OnceFunc(func() { close(held) })
	t.Cleanup(release)
	c.Proxy.Inject(proxy.Fault{Method: "PATCH", Path: eighth + "/status"})
	undo := c.Proxy.Inject(proxy.Fault{Method: "PATCH", Path: eighth, Until: held, Lose: true})
	patches := func() int { return asked(c.Bed, "PATCH", eighth) - asked(c.Bed, "PATCH", eighth+"/status") }
	submitUpTo(8)
	c.await("the patch is sent", func() bool { return patches() > 0 })
	killed := c.leader()
	killed.Kill()

	// The successor must count that pod, although 42 pods of a higher priority now wait.
	submitUpTo(50, bed.WithPriority(1))
	before := patches()
	successor := c.leader(killed)
	c.await("the successor repeats the patch", func() bool { return patches() > before })
	undo()
	release()
	ungated.await(t, 8, "p07")

	// After an orderly handover, a deleted pod's quota goes to the next in the queue.
	c.addReplica()
	c.removeReplica(successor)
	c.Delete(pods[0])
	ungated.await(t, 8, "p08")
	awaitUnschedulable(c.Bed, pods[8])
	ungated.await(t, 8, "p08")
	if reason := c.Now(pods[9]).Condition("PodScheduled").Reason; reason != "SchedulingGated" {
		t.Errorf("a pod beyond the ceiling is %s", reason)
	}
}
