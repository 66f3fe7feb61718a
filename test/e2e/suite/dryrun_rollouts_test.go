package suite

import (
	"slices"
	"testing"
	"time"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
)

const labDeployments = "/apis/apps/v1/namespaces/lab/deployments"

// A new pod waits so long beside an old one that hangs.
const oldPodsAwaited = 2 * time.Minute

type serviceSize struct{ replicas, gpus int }

// A rolloutCase has a node of its own, which the service, two jobs of a lower priority and the spare GPUs fill.
type rolloutCase struct {
	name                      string
	old, next                 serviceSize
	surge, unavailable, spare int
	grace                     int64 // If it is not 0, the old pods use all of it.
	omitsReplicas, evicts     bool
}

var rolloutCases = []rolloutCase{
	{name: "autoscaled", old: serviceSize{4, 1}, next: serviceSize{4, 1}, surge: 1, omitsReplicas: true, evicts: true},
	{name: "roomy", old: serviceSize{4, 1}, next: serviceSize{4, 1}, surge: 1, omitsReplicas: true, spare: 1},
	{name: "fewer", old: serviceSize{4, 1}, next: serviceSize{3, 1}, surge: 1},
	{name: "surging", old: serviceSize{4, 1}, next: serviceSize{3, 1}, surge: 2, evicts: true},
	{name: "larger", old: serviceSize{2, 1}, next: serviceSize{2, 2}, surge: 1, spare: 2, evicts: true},
	{name: "growing", old: serviceSize{2, 1}, next: serviceSize{2, 2}, surge: 1, spare: 3},
	{name: "smaller", old: serviceSize{1, 2}, next: serviceSize{2, 1}, surge: 1, spare: 1, evicts: true},
	{name: "slow", old: serviceSize{2, 1}, next: serviceSize{2, 1}, surge: 1, spare: 1, grace: 600, evicts: true},
	{name: "doubled", old: serviceSize{2, 1}, next: serviceSize{2, 1}, surge: 1, spare: 2, grace: 600},
	{name: "surgeless", old: serviceSize{1, 1}, next: serviceSize{1, 1}, unavailable: 1, grace: 600, evicts: true},
}

func (c rolloutCase) manifest(size serviceSize, options ...bed.Option) object {
	pod := bed.NewPod("", "", gpu.Card, size.gpus, append(options, bed.WithPriority(dear), pinnedTo(c.name), bed.Labelled(bed.App, c.name))...)
	return object{"apiVersion": "apps/v1", "kind": "Deployment", "metadata": object{"name": c.name, "namespace": "lab"},
		"spec": object{"replicas": size.replicas, "selector": object{"matchLabels": object{bed.App: c.name}},
			"strategy": object{"rollingUpdate": object{"maxSurge": c.surge, "maxUnavailable": c.unavailable}},
			"template": object{"metadata": pod.Metadata, "spec": pod.Spec}}}
}

func (c rolloutCase) isComplete(b *bed.Bed) bool {
	var now struct {
		Metadata struct{ Generation int }
		Spec     struct{ Replicas int }
		Status   struct{ ObservedGeneration, Replicas, UpdatedReplicas, AvailableReplicas int }
	}
	b.Must(b.Admin.Get(labDeployments+"/"+c.name, &now))
	n, status := now.Spec.Replicas, now.Status
	return status.ObservedGeneration == now.Metadata.Generation && status.Replicas == n && status.UpdatedReplicas == n && status.AvailableReplicas == n
}

// The controller deletes an old pod and creates a new one at the same time. So the new pods have a gate, which
// this lifts for one pod once the deletions have arrived and the other pods have their nodes.
func (c rolloutCase) releaseNewPod(b *bed.Bed) {
	pods := podSet{b, "lab", c.name}.all()
	if c.grace > 0 {
		pods = slices.DeleteFunc(pods, func(pod kube.Pod) bool { return pod.Metadata.DeletionTimestamp != nil })
	}
	if len(pods) > c.next.replicas+c.surge || slices.ContainsFunc(pods, func(pod kube.Pod) bool {
		return pod.Metadata.DeletionTimestamp != nil || pod.Spec.NodeName == "" && len(pod.Spec.SchedulingGates) == 0
	}) {
		return
	}
	if i := slices.IndexFunc(pods, func(pod kube.Pod) bool { return len(pod.Spec.SchedulingGates) > 0 }); i >= 0 {
		b.JudgeLedger()
		b.Must(b.Admin.Merge("/api/v1/namespaces/lab/pods/"+pods[i].Metadata.Name, object{"spec": object{"schedulingGates": nil}}))
	}
}

func (c rolloutCase) run(b *bed.Bed) {
	var slow []bed.Option
	if c.grace > 0 {
		slow = []bed.Option{bed.WithGrace(c.grace), bed.StoppingFor(time.Duration(c.grace) * time.Second)}
	}
	jobs := []*kube.Pod{resident(b, "lab", "job-a-"+c.name, gpu.Card, 1, 0, pinnedTo(c.name)), resident(b, "lab", "job-b-"+c.name, gpu.Card, 1, 0, pinnedTo(c.name))}
	b.Must(b.Admin.Create(labDeployments, c.manifest(c.old, slow...), nil))
	bed.Await(b.T, "the service runs", bed.Patience, func() bool { return c.isComplete(b) })
	for _, pod := range (podSet{b, "lab", c.name}).all() {
		awaitExplanation(b, &pod, "state:Running")
		defer b.Fleet.StopContainers(&pod)
	}

	next := c.manifest(c.next, bed.StoppingFor(0), bed.Labelled("revision", "next"), func(pod *kube.Pod) { pod.Spec.SchedulingGates = []any{object{"name": "example.com/test"}} })
	if c.omitsReplicas {
		delete(next["spec"].(object), "replicas")
	}
	// No new pod is available until all those of the first step have a node.
	next["spec"].(object)["minReadySeconds"] = 300
	report := dryRun(b, next)
	b.Must(b.Admin.Merge(labDeployments+"/"+c.name, next))
	bed.Await(b.T, "the first step is complete", oldPodsAwaited+2*bed.Patience, func() bool {
		c.releaseNewPod(b)
		isOld := func(pod kube.Pod) bool { return pod.Metadata.Labels["revision"] == "" }
		return len(slices.DeleteFunc(podSet{b, "lab", c.name}.bound(), isOld)) == c.surge+c.unavailable
	})
	b.Must(b.Admin.Merge(labDeployments+"/"+c.name, object{"spec": object{"minReadySeconds": 0}}))
	bed.Await(b.T, "the rollout is complete", oldPodsAwaited+2*bed.Patience, func() bool {
		c.releaseNewPod(b)
		return c.isComplete(b)
	})
	if hasEvicted := anyEvicted(b, jobs...)(); hasEvicted != c.evicts || len(report.Pods) != c.next.replicas ||
		report.Verdict != map[bool]string{true: "FitsWithPreemption", false: "Fits"}[hasEvicted] {
		b.T.Errorf("evicted: %t, expected: %t, dry run: %+v", hasEvicted, c.evicts, report)
	}
}

// shikiri runs as local processes, so its own Deployments must get no pods. No other test may share the API server.
func startDeploymentControllers(b *bed.Bed) {
	b.Must(b.Admin.Delete("/apis/apps/v1/namespaces/shikiri-system/deployments"))
	b.Must(b.StartControllers("deployment-controller,replicaset-controller"))
}

func TestDryRunsPredictRollouts(t *testing.T) {
	setup := bed.Setup{Direct: true, APIServer: []string{}, Tenants: []bed.Tenant{{Name: "lab"}}}
	for _, c := range rolloutCases {
		setup.Nodes = append(setup.Nodes, node(c.name, gpu.Whole(c.old.replicas*c.old.gpus+2+c.spare)))
	}
	b := bed.Make(t, setup)
	startDeploymentControllers(b)
	defer b.StopControllers()
	for _, c := range rolloutCases {
		b.Run(c.name, func(*testing.T) { c.run(b) })
	}
}
