package suite

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
)

// request is what each of several pods asks for.
type request struct {
	resource string
	count    int
	options  []bed.Option
}

func gpus(count int, options ...bed.Option) request { return request{gpu.Card, count, options} }

func (r request) pod(tenant, name string) *kube.Pod {
	return bed.NewPod(tenant, name, r.resource, r.count, r.options...)
}

// podSet is the pods of one namespace that are named "NAME-…". Its methods ask only the API server.
type podSet struct {
	b            *bed.Bed
	tenant, name string
}

// submitPods creates n pods.
func submitPods(b *bed.Bed, tenant, name string, n int, r request) podSet {
	b.T.Helper()
	var pods []*kube.Pod
	for i := range n {
		pods = append(pods, r.pod(tenant, fmt.Sprint(name, "-", i)))
	}
	b.CreateAll(pods)
	return podSet{b, tenant, name}
}

// runPods returns when all n pods are bound.
func runPods(b *bed.Bed, tenant, name string, n int, r request) podSet {
	b.T.Helper()
	set := submitPods(b, tenant, name, n, r)
	awaitBound(n, set)
	return set
}

func (s podSet) String() string { return s.tenant + "/" + s.name }

func (s podSet) all() []kube.Pod {
	var list kube.List[kube.Pod]
	s.b.Must(s.b.Admin.Get("/api/v1/namespaces/"+s.tenant+"/pods", &list))
	return slices.DeleteFunc(list.Items, func(pod kube.Pod) bool { return !strings.HasPrefix(pod.Metadata.Name, s.name+"-") })
}

// bound lists the pods that have a node and have not ended.
func (s podSet) bound() []kube.Pod {
	return slices.DeleteFunc(s.all(), func(pod kube.Pod) bool { return pod.Spec.NodeName == "" || pod.Ended() })
}

func (s podSet) expectBound(n int) {
	s.b.T.Helper()
	if got := len(s.bound()); got != n {
		s.b.T.Fatalf("%s has %d bound pods, want %d", s, got, n)
	}
}

// expectUntouched checks that n pods are bound and not terminating.
func (s podSet) expectUntouched(n int) {
	s.b.T.Helper()
	left := slices.DeleteFunc(s.bound(), func(pod kube.Pod) bool { return pod.Metadata.DeletionTimestamp != nil })
	if len(left) != n {
		s.b.T.Fatalf("%s has %d pods that were not evicted, want %d", s, len(left), n)
	}
}

// awaitRejection waits until kube-scheduler has rejected every Pending pod, with these words in the reason.
func (s podSet) awaitRejection(words string) {
	s.b.T.Helper()
	for _, pod := range s.all() {
		if pod.Spec.NodeName == "" {
			s.b.WaitingFor(&pod, words)
		}
	}
}

// awaitBound waits until the sets have at least that many bound pods together.
func awaitBound(n int, sets ...podSet) {
	t := sets[0].b.T
	t.Helper()
	var last []int
	defer func() {
		if t.Failed() {
			t.Logf("bound pods of %v: %v", sets, last)
		}
	}()
	bed.Await(t, fmt.Sprintf("%d pods of %v are bound", n, sets), 2*bed.Patience, func() bool {
		sum := 0
		last = nil
		for _, set := range sets {
			last = append(last, len(set.bound()))
			sum += last[len(last)-1]
		}
		return sum >= n
	})
}

// endPods deletes the pods together, and returns when they are gone.
func endPods(b *bed.Bed, pods ...kube.Pod) {
	b.T.Helper()
	for i := range pods {
		b.AskDelete(&pods[i])
	}
	for i := range pods {
		b.Delete(&pods[i])
	}
}

// deleteJobs needs the Job controller, which removes its finalizer from the pods. No garbage collector runs.
func deleteJobs(b *bed.Bed, collection string) {
	b.Must(b.Admin.Try(http.MethodDelete, collection, "application/json", object{"propagationPolicy": "Background"}))
	b.Clear()
}
