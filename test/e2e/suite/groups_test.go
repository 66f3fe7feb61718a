package suite

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
	"shikiri.dev/e2e/proxy"
)

func inGroup(name string, size int) bed.Option {
	return func(pod *kube.Pod) {
		pod.Metadata.Labels["shikiri.dev/pod-group"] = name
		pod.Metadata.Annotations["shikiri.dev/pod-group-size"] = fmt.Sprint(size)
	}
}

func TestPodGroups(t *testing.T) {
	b := bed.Make(t, bed.Setup{Nodes: nodes("n", 2, gpu.Whole(8)), Tenants: append(strangers(), atMost("capped", 6, gpu.Card))})
	scenario(b, "two jobs that the cluster holds one at a time", func() { oneJobAtATime(b, "red", "blue", 3) })
	scenario(b, "two jobs that the quota holds one at a time", func() { oneJobAtATime(b, "capped", "capped", 1) })
	scenario(b, "a Job", func() { jobStartsWhole(b) })
	scenario(b, "killed with one member unbound", func() { killWithMemberUnbound(b) })
	for _, step := range steps {
		if step.held {
			continue // it needs a held watch, which would hide the members from shikirid
		}
		scenario(b, "killed at "+step.name, func() {
			if step.name != "bind-sent" {
				bed.FullOnly(b.T)
			}
			failpoint := step.name + ":2"
			if step.batched {
				failpoint = step.name // The whole group can be in one batch.
			}
			killBetweenBinds(b, failpoint)
		})
	}
}

// The members of two groups of four arrive interleaved.
func oneJobAtATime(b *bed.Bed, firstTenant, secondTenant string, gpusPerPod int) {
	const size = 4
	jobs := []podSet{{b, firstTenant, "first"}, {b, secondTenant, "second"}}
	for i := range size {
		for _, job := range jobs {
			pod := b.Create(gpus(gpusPerPod, inGroup(job.name, size)).pod(job.tenant, fmt.Sprint(job.name, "-", i)))
			if i < size-1 {
				b.WaitingFor(pod, "GroupIncomplete")
			}
		}
	}
	awaitBound(size, jobs...)
	if len(jobs[0].bound()) == 0 {
		slices.Reverse(jobs)
	}
	jobs[0].expectBound(size)
	jobs[1].awaitRejection("")
	jobs[1].expectBound(0)
	endPods(b, jobs[0].bound()...)
	awaitBound(size, jobs[1])
}

// One annotation declares the group. Three of its four pods would fit beside the filler.
func jobStartsWhole(b *bed.Bed) {
	const jobs = "/apis/batch/v1/namespaces/red/jobs"
	b.Must(b.StartControllers("job-controller"))
	defer b.StopControllers()
	filler := runPods(b, "blue", "filler", 1, gpus(4))
	createFromYAML(b, jobs, `metadata: {name: train}
spec:
  parallelism: 4
  completions: 4
  template:
    metadata: {annotations: {shikiri.dev/pod-group-size: "4"}}
    spec:
      schedulerName: %s
      restartPolicy: Never
      containers: [{name: main, image: train, resources: {limits: {%s: 4}}}]`, bed.SchedulerName, gpu.Card)
	defer deleteJobs(b, jobs)
	job := podSet{b, "red", "train"}
	bed.Await(b.T, "the Job has its pods", bed.Patience, func() bool { return len(job.all()) == 4 })
	job.awaitRejection("Group") // an early member may still show GroupIncomplete
	job.expectBound(0)
	endPods(b, filler.bound()...)
	awaitBound(4, job)
}

// The API server rejects the last member's Binding until the crash, so the group is certain to be partial.
func killWithMemberUnbound(b *bed.Bed) {
	undo := b.Proxy.Inject(proxy.Fault{Method: http.MethodPost, Path: "/pods/group-3/binding", Status: http.StatusBadRequest})
	defer undo()
	group := submitPods(b, "red", "group", 4, gpus(4, inGroup("group", 4)))
	awaitBound(3, group)
	b.Daemon.Kill()
	undo()
	rival := restartBesideRival(b)
	awaitBound(4, group, rival)
	group.expectBound(4)
}

// Whether a member was bound before the crash is a matter of timing. Only if none was may the rival start first.
func killBetweenBinds(b *bed.Bed, failpoint string) {
	b.Must(b.Daemon.Stop())
	b.Daemon.Failpoint = failpoint
	b.Must(b.Daemon.Start())
	b.Daemon.Failpoint = ""
	group := submitPods(b, "red", "group", 4, gpus(4, inGroup("group", 4)))
	if !diesWithin(b, bed.Patience) {
		b.T.Fatal("shikirid did not die")
	}
	b.T.Logf("%d of 4 members were bound at the crash", len(group.bound()))
	rival := restartBesideRival(b)
	awaitBound(4, group, rival)
	if len(group.bound()) > 0 {
		group.expectBound(4)
	}
}

// neverPreempting returns once pods of the namespace can have that priority with preemptionPolicy Never.
func neverPreempting(b *bed.Bed, namespace string, priority int) bed.Option {
	b.Must(b.Apply(object{"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass",
		"metadata": object{"name": patientClass}, "value": priority, "preemptionPolicy": "Never"}, false))
	option := func(pod *kube.Pod) { pod.Spec.PriorityClassName = patientClass }
	bed.Await(b.T, "admission knows the PriorityClass", bed.Patience, func() bool {
		return b.Admin.Create("/api/v1/namespaces/"+namespace+"/pods?dryRun=All", gpus(1, option).pod(namespace, "probe"), nil) == nil
	})
	return option
}

// The rival has a higher priority but never preempts, so it is first in line for any GPU that is not kept.
func restartBesideRival(b *bed.Bed) podSet {
	rival := submitPods(b, "blue", "rival", 4, gpus(4, neverPreempting(b, "blue", 5)))
	b.Must(b.Daemon.Start())
	return rival
}

// gangBed has an API server and a scheduler with Kubernetes' own gang scheduling.
type gangBed struct {
	*bed.Bed
	apiVersion string
}

func newGangBed(t *testing.T) gangBed {
	bed.Since(t, 36, "there is no PodGroup API")
	gates, apiVersion := "--feature-gates=GenericWorkload=true", "scheduling.k8s.io/v1beta1"
	if bed.Minor(t) == 36 {
		gates, apiVersion = gates+",GangScheduling=true", "scheduling.k8s.io/v1alpha2"
	}
	// A hold counts against what a tenant with a guarantee can borrow.
	borrower := bed.Tenant{Name: "blue", Quota: map[string]bed.Limit{bed.Equivalents: {Guaranteed: "1", Lendable: "1", Ceiling: "16"}}}
	// Holds expire quickly, because a member whose hold has expired must not start alone either.
	b := bed.Make(t, bed.Setup{Idle: true, Direct: true, APIServer: []string{gates, "--runtime-config=" + apiVersion + "=true"},
		Nodes: nodes("n", 2, gpu.Whole(8)), Tenants: []bed.Tenant{{Name: "red"}, borrower, atMost("capped", 2, gpu.Card)},
		Policy: map[string]map[string]any{"holds": {"ttl": "2s"}}})
	b.Must(b.Daemon.Start())
	b.Schedule("scheduler", b.SchedulerConfig("second", "--scheduler-name", bed.SchedulerName), gates)
	return gangBed{b, apiVersion}
}

func (b gangBed) submitGang(tenant, name string, size, gpusPerPod int) podSet {
	b.Must(b.Admin.Create("/apis/"+b.apiVersion+"/namespaces/"+tenant+"/podgroups", object{
		"apiVersion": b.apiVersion, "kind": "PodGroup", "metadata": object{"name": name},
		"spec": object{"schedulingPolicy": object{"gang": object{"minCount": size}}}}, nil))
	return submitPods(b.Bed, tenant, name, size, gpus(gpusPerPod, func(pod *kube.Pod) {
		pod.Spec.SchedulingGroup = object{"podGroupName": name}
	}))
}

func TestNativeGangs(t *testing.T) {
	b := newGangBed(t)
	scenario(b.Bed, "at a quota ceiling", func() {
		gang := b.submitGang("capped", "gang", 4, 1)
		gang.awaitRejection("")
		// By then kube-scheduler's backoff is longer than a turn, so the gang's first turn lapses.
		bed.Never(b.T, "a part of the gang is bound", 4*quiet, func() bool { return len(gang.bound()) > 0 })
		b.Change(atMost("capped", 4, gpu.Card))
		awaitBound(4, gang)
	})
	scenario(b.Bed, "that can never fit", func() {
		gang := b.submitGang("red", "huge", 3, 8)
		gang.awaitRejection("")
		for _, pod := range runPods(b.Bed, "blue", "other", 2, gpus(8)).all() {
			bed.Await(b.T, "the scheduler's events are written", bed.Patience, func() bool {
				return strings.Contains(strings.Join(b.Events(&pod), "\n"), "Scheduled: ")
			})
			if events := strings.Join(b.Events(&pod), "\n"); strings.Contains(events, "FailedScheduling") {
				b.T.Errorf("%s was not bound at its first attempt:\n%s", pod.Key(), events)
			}
		}
		gang.expectBound(0)
	})
	scenario(b.Bed, "that waits for room", func() {
		filler := runPods(b.Bed, "blue", "filler", 1, gpus(4))
		gang := b.submitGang("red", "waits", 4, 4)
		gang.awaitRejection("")
		gang.expectBound(0)
		endPods(b.Bed, filler.bound()...)
		awaitBound(4, gang)
	})
}
