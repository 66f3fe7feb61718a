package suite

import (
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
)

// A freeService has eight replicas and the default strategy. Jobs of a lower priority leave two GPUs of its two nodes free.
type freeService struct {
	name  string
	jobs  []*kube.Pod
	nJobs int
}

func (s *freeService) manifest(revision int) object {
	pod := bed.NewPod("", "", gpu.Card, 1, bed.WithPriority(dear), bed.Selecting("service", s.name), bed.Labelled(bed.App, s.name),
		bed.Labelled("revision", strconv.Itoa(revision)), bed.WithGrace(30), bed.StoppingFor(12*time.Second))
	return object{"apiVersion": "apps/v1", "kind": "Deployment", "metadata": object{"name": s.name, "namespace": "lab"},
		"spec": object{"replicas": 8, "minReadySeconds": 3, "selector": object{"matchLabels": object{bed.App: s.name}},
			"template": object{"metadata": pod.Metadata, "spec": pod.Spec}}}
}

// refill waits until only the new pods are left, and replaces the evicted jobs. It returns whether there were any.
func (s *freeService) refill(b *bed.Bed) bool {
	bed.Await(b.T, "the rollout of "+s.name+" is complete", 10*bed.Patience, func() bool {
		return rolloutCase{name: s.name}.isComplete(b) && len(podSet{b, "lab", s.name}.all()) == 8
	})
	before := len(s.jobs)
	s.jobs = slices.DeleteFunc(s.jobs, func(job *kube.Pod) bool { return evicted(b, job) })
	hasEvicted := len(s.jobs) < before
	for ; len(s.jobs) < 6; s.nJobs++ {
		s.jobs = append(s.jobs, resident(b, "lab", fmt.Sprintf("job-%s-%d", s.name, s.nJobs), gpu.Card, 1, 0, bed.Selecting("service", s.name)))
	}
	return hasEvicted
}

// Nothing orders the controllers, kube-scheduler and shikirid here. Four services roll out at once.
func TestRolloutsWithRoomEvictNobody(t *testing.T) {
	setup := bed.Setup{Direct: true, APIServer: []string{}, Tenants: []bed.Tenant{{Name: "lab"}}}
	services := []*freeService{{name: "a"}, {name: "b"}, {name: "c"}, {name: "d"}}
	for _, s := range services {
		for _, one := range nodes(s.name, 2, gpu.Whole(8)) {
			one.Labels = map[string]string{"service": s.name}
			setup.Nodes = append(setup.Nodes, one)
		}
	}
	b := bed.Make(t, setup)
	startDeploymentControllers(b)
	defer b.StopControllers()
	for _, s := range services {
		b.Must(b.Admin.Create(labDeployments, s.manifest(0), nil))
	}
	for _, s := range services {
		s.refill(b)
	}
	rounds, nEvicting := positiveSetting("SHIKIRI_E2E_ROUNDS", "1"), 0
	for round := range rounds {
		for _, s := range services {
			b.Must(b.Admin.Merge(labDeployments+"/"+s.name, s.manifest(round+1)))
		}
		for _, s := range services {
			if s.refill(b) {
				nEvicting++
			}
		}
	}
	t.Logf("%d of %d rollouts have evicted a job", nEvicting, rounds*len(services))
	if nEvicting > 0 {
		t.Fail()
	}
}
