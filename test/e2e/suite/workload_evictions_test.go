package suite

import (
	"encoding/json"
	"net/http"
	"slices"
	"testing"
	"time"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
)

func countTerminating(pods podSet) int {
	return len(slices.DeleteFunc(pods.all(), func(pod kube.Pod) bool { return pod.Metadata.DeletionTimestamp == nil }))
}

// The service and the job fill a node and their guarantee. The other node's free GPUs are kept, so kube-scheduler proposes only the job.
func TestARestartSparesAGuaranteedJob(t *testing.T) {
	const deployments = "/apis/apps/v1/namespaces/lab/deployments"
	keeping := func(name, amount string) bed.Tenant {
		return bed.Tenant{Name: name, Quota: map[string]bed.Limit{gpu.Card: {Guaranteed: amount, Lendable: "0", Ceiling: "32"}}}
	}
	b := bed.Make(t, bed.Setup{Nodes: nodes("n", 2, gpu.Whole(8)), Tenants: []bed.Tenant{keeping("lab", "8"), keeping("keeper", "6")},
		Args: []string{"--reclaim", "evict"}, Direct: true, APIServer: []string{}})
	b.GrantAlso("deploy/manifests/reclaim")
	// shikiri runs as local processes, so its own Deployments must get no pods. No other test shares this API server.
	b.Must(b.Admin.Delete("/apis/apps/v1/namespaces/shikiri-system/deployments"))
	b.Must(b.StartControllers("deployment-controller,replicaset-controller"))
	defer b.StopControllers()
	createFromYAML(b, deployments, `metadata: {name: serve}
spec:
  strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}
  selector: {matchLabels: {app: serve}}
  template:
    metadata: {labels: {app: serve}}
    spec:
      schedulerName: %s
      priorityClassName: priority-%d
      containers: [{name: main, image: serve, resources: {limits: {%s: 1}}}]`, bed.SchedulerName, dear, gpu.Card)
	service := podSet{b, "lab", "serve"}
	awaitBound(1, service)
	old := &service.bound()[0]
	job := resident(b, "lab", "job", gpu.Card, 7, 0, pinnedTo(b.Running(old)))
	sweep := runPods(b, "lab", "sweep", 2, gpus(1))

	b.Must(b.Admin.Merge(deployments+"/serve", json.RawMessage(
		`{"spec":{"template":{"metadata":{"annotations":{"kubectl.kubernetes.io/restartedAt":"now"}}}}}`)))
	bed.Await(t, "the restart is complete", 2*bed.Patience, func() bool { return b.Now(old) == nil })
	onlyEvicted(b, []*kube.Pod{job})
	service.expectUntouched(1)
	sweep.expectUntouched(1)
}

func TestACanceledJobDoesNotStopReclaim(t *testing.T) {
	const jobs, size = "/apis/batch/v1/namespaces/lab/jobs", 24
	b := eightGPUs.bed(t, "evict", size/8, map[string]int{"lab": size})
	b.Must(b.StartControllers("job-controller,garbage-collector-controller"))
	defer b.StopControllers()
	victims := runGuests(b, size, gpus(1, bed.WithGrace(600), bed.StoppingFor(10*time.Minute)))
	createFromYAML(b, jobs, `metadata: {name: typo}
spec:
  parallelism: %d
  template:
    spec:
      schedulerName: %s
      restartPolicy: Never
      containers: [{name: main, image: train, resources: {limits: {%s: 1}}}]`, size, bed.SchedulerName, gpu.Card)
	bed.Await(t, "each pod has its victim", 2*bed.Patience, func() bool { return countTerminating(podSet{b, "guest", "job"}) == size })

	b.Must(b.Admin.Try(http.MethodDelete, jobs+"/typo", "application/json", object{"propagationPolicy": "Background"}))
	bed.Await(t, "the Job's pods are gone", 2*bed.Patience, func() bool { return len(podSet{b, "lab", "typo"}.all()) == 0 })
	for _, victim := range victims {
		b.Fleet.StopContainers(victim)
	}
	borrowers := runPods(b, "guest", "again", size, gpus(1))

	_, took := b.RunningWithin(b.Pod("lab", "next", gpu.Card, 1), 2*time.Minute)
	t.Logf("the lender's next pod ran after %s", took.Round(100*time.Millisecond))
	borrowers.expectUntouched(size - 1)
}
