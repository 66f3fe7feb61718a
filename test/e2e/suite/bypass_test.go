package suite

import (
	"regexp"
	"strings"
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
)

// waitForOneGPU leaves one GPU free, and nominates a pod that needs two and could preempt.
// The function that it returns waits until only the small pod has started.
func (r *helmRelease) waitForOneGPU(namespace, scheduler string) (expectStart func()) {
	pods := "/api/v1/namespaces/" + namespace + "/pods"
	high := func(pod *kube.Pod) { pod.Spec.PriorityClassName = "high" }
	bed.Await(r.t, "admission knows the class", bed.Patience, func() bool {
		return r.Admin.Create(pods, bed.NewPod(namespace, "a-small", gpu.Card, 1, bed.By(scheduler), high), nil) == nil
	})
	noError(r.t, r.Admin.Create(pods, bed.NewPod(namespace, "b-large", gpu.Card, 2, bed.By(scheduler), high), nil))
	noError(r.t, r.Admin.Try(patch, pods+"/b-large/status", "application/strategic-merge-patch+json", turnNomination("gpu")))
	get := func(path string) (pod kube.Pod) {
		noError(r.t, r.Admin.Get(path, &pod))
		return pod
	}
	return func() {
		var version struct{ Minor string }
		if noError(r.t, r.Admin.Get("/version", &version)); version.Minor == "34" { // the manual's extra step
			noError(r.t, r.Admin.Merge(pods+"/b-large/status", object{"status": object{"nominatedNodeName": nil}}))
		}
		took := bed.Await(r.t, "the small pod is bound", 2*bed.Patience, func() bool { return get(pods+"/a-small").Spec.NodeName != "" })
		r.t.Logf("bound after %v", took)
		if get(researchPods+"/running").Metadata.DeletionTimestamp != nil || get(pods+"/b-large").Spec.NodeName != "" {
			r.t.Error("the large pod preempted the running one")
		}
		noError(r.t, r.Admin.Delete(pods+"/b-large"))
		noError(r.t, r.Admin.Delete(pods+"/a-small"))
		bed.Await(r.t, "the small pod is gone", bed.Patience, func() bool { return r.Admin.Get(pods+"/a-small", nil) != nil })
	}
}

// bypassedDefaultConfig is the default scheduler's configuration after the steps in the manual.
func (r *helmRelease) bypassedDefaultConfig() object {
	manual := contentOf(r.t, inSource("docs/operations/emergencies.md"))
	block := regexp.MustCompile("(?s)```yaml\n(.*?)```").FindStringSubmatch(manual)[1]
	added, err := r.Documents([]byte(strings.ReplaceAll("apiVersion: v1\nkind: Profile\n"+block, "\n   ", "\n")))
	noError(r.t, err)
	generated, err := r.Documents(bed.Ctl(r.t, "scheduler-config", "--snapshot", inSource("deploy/example/cluster.json"),
		"--topology", "default", "--url-prefix", "http://127.0.0.1:8443/scheduler/v1"))
	noError(r.t, err)
	delete(generated[0], "extenders")
	generated[0]["profiles"].([]any)[0].(object)["plugins"] = added[0]["plugins"]
	return generated[0]
}

// test/nodes has the whole procedure. This test covers the schedulers of other Kubernetes versions.
func TestBypass(t *testing.T) {
	r := newHelmRelease(t)
	noError(t, r.Admin.Create("/apis/scheduling.k8s.io/v1/priorityclasses", object{"metadata": object{"name": "high"}, "value": 1000}, nil))
	noError(t, r.Admin.Create(researchPods, bed.NewPod("research", "running", gpu.Card, 7, bed.OnNode("gpu")), nil))
	expectStart := r.waitForOneGPU("research", bed.SchedulerName)
	expectText(t, r.deploy("install", "--create-namespace", "--set=bypass=true"), "kubectl cordon")
	r.roll("shikiri-scheduler", r.schedulerImage, "10259", "--bind-address", r.podIP)
	expectStart()

	expectStart = r.waitForOneGPU("default", defaultScheduler)
	scheduler, err := r.StartScheduler("default", r.bypassedDefaultConfig(), r.AdminToken)
	noError(t, err)
	t.Cleanup(scheduler.Kill)
	expectStart()
}
