package suite

import (
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
)

const (
	randomPods   = 240
	patientClass = "never-preempts"
)

type prediction struct{ Verdict, Node, Code, Detail string }

func (want prediction) matches(got prediction) bool {
	if got.Verdict != "Pending" {
		return got.Verdict == want.Verdict && (got.Node == "" || got.Node == want.Node)
	}
	if strings.Contains(got.Detail, "Quota") {
		return want.Verdict == "QuotaExceeded" && strings.Contains(got.Detail, want.Code)
	}
	// kube-scheduler does not ask shikiri about nodes without free GPUs, so it may not hear of the quota.
	return want.Verdict == "NoFit" || want.Verdict == "QuotaExceeded" && strings.Contains(got.Detail, "Insufficient nvidia.com/")
}

// Each random pod is dry-run and then submitted. The verdict must be what kube-scheduler does, and so must
// the node unless the pod preempts.
func TestDryRunsPredictTheScheduler(t *testing.T) {
	seeds := uint64(1)
	if os.Getenv("SHIKIRI_TEST_FULL") == "1" {
		seeds = 5
	}
	for seed := range seeds {
		t.Run(fmt.Sprintf("seed-%d", seed), func(t *testing.T) { compareDryRuns(t, seed) })
	}
}

func compareDryRuns(t *testing.T, seed uint64) {
	b := mixedCluster(t)
	chance := rand.New(rand.NewPCG(seed, seed))
	seen := map[string]int{}
	for i := range randomPods {
		if running := b.Pods(); len(running) > 12 && chance.IntN(3) == 0 {
			b.Delete(&running[chance.IntN(len(running))])
		}
		awaitDaemon(b)
		pod := randomPod(chance, fmt.Sprintf("pod-%03d", i))
		constrain(chance, pod)
		var report struct{ Pods []prediction }
		b.Must(b.Daemon.DryRun(pod, &report))
		want, got := report.Pods[0], submit(b, pod)
		if !want.matches(got) {
			t.Errorf("%s: %+v\ndry run:   %+v\nscheduler: %+v", pod.Key(), pod.Spec, want, got)
		}
		seen[want.Verdict]++
		seen[want.Code]++
		if strings.Contains(got.Detail, "Too many pods") {
			seen["Too many pods"]++
		}
	}
	t.Log(seen)
	for _, verdict := range []string{"Fits", "FitsByBorrowing", "FitsWithPreemption", "QuotaExceeded", "NoFit",
		"PodAffinity", "PodAntiAffinity", "TopologySpread", "HostPortInUse", "Too many pods"} {
		if seen[verdict] == 0 {
			t.Errorf("no pod was %s, so that verdict is untested", verdict)
		}
	}
}

func mixedCluster(t *testing.T) *bed.Bed {
	tenant := func(name string, limit bed.Limit) bed.Tenant {
		return bed.Tenant{Name: name, Quota: map[string]bed.Limit{bed.Equivalents: limit}}
	}
	setup := bed.Setup{Direct: true, Tenants: []bed.Tenant{{Name: "green"},
		tenant("red", bed.Limit{Guaranteed: "4", Ceiling: "10", Lendable: "4"}), tenant("blue", bed.Limit{Ceiling: "6"})}}
	for i, shape := range []gpu.Shape{gpu.Whole(8), gpu.Whole(4), gpu.Whole(4), gpu.Whole(4), gpu.Whole(2), gpu.Whole(4),
		gpu.Mixed(1, "all-1g.10gb")} {
		shape.CPUs = 32 + 16*(i%3)
		shape.MaxPods = []int{0, 3}[i%2]
		one := node(fmt.Sprintf("n-%d", i), shape)
		one.Labels = map[string]string{"pool": fmt.Sprint(i % 2), "rack": fmt.Sprint(i % 3)}
		if i != 4 {
			one.Labels["zone"] = fmt.Sprint(i / 3)
		}
		setup.Nodes = append(setup.Nodes, one)
	}
	setup.Idle = true // both start after the taints are set
	b := bed.Make(t, setup)
	for name, spec := range map[string]kube.NodeSpec{
		"n-1": {Taints: []kube.Taint{{Key: "dedicated", Value: "train", Effect: "NoSchedule"}}},
		"n-2": {Taints: []kube.Taint{{Key: "dedicated", Value: "serve", Effect: "NoExecute"}}},
		"n-5": {Unschedulable: true},
	} {
		b.Must(b.Admin.Merge("/api/v1/nodes/"+name, map[string]any{"spec": spec}))
	}
	b.Must(b.Apply(map[string]any{"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass",
		"metadata": map[string]any{"name": patientClass}, "value": 5, "preemptionPolicy": "Never"}, false))
	b.Must(b.Daemon.Start())
	// The simulated victims vanish at once. While kube-scheduler is still deleting another one, it drops that event,
	// and a preemptor that needed only the first victim's host port would wait for five minutes.
	b.Schedule("scheduler", b.SchedulerConfig("second", "--scheduler-name", bed.SchedulerName),
		"--feature-gates=SchedulerAsyncPreemption=false")
	return b
}

func oneOf[T any](chance *rand.Rand, choices ...T) T { return choices[chance.IntN(len(choices))] }

func randomPod(chance *rand.Rand, name string) *kube.Pod {
	pod := bed.NewPod(oneOf(chance, "red", "blue", "green"), name,
		oneOf(chance, gpu.Card, gpu.Card, gpu.Card, "nvidia.com/mig-1g.10gb"), oneOf(chance, 0, 1, 1, 1, 1, 2, 2, 4),
		bed.WithCPU(oneOf(chance, 0, 1, 2, 4, 8, 16, 40)), bed.WithPriority(oneOf(chance, 0, 0, 0, 1, 3, 6)))
	spec := &pod.Spec
	spec.Containers[0].Resources.Requests["memory"] = oneOf(chance, "0", "1Gi", "16Gi", "64Gi", "600Gi")
	if chance.IntN(10) == 0 {
		spec.PriorityClassName = patientClass
	}
	if chance.IntN(3) == 0 {
		spec.NodeSelector = map[string]string{"pool": oneOf(chance, "0", "0", "1", "1", "none")}
	}
	if chance.IntN(4) == 0 {
		rack := map[string]any{"key": "rack", "operator": oneOf(chance, "In", "NotIn", "Gt", "Lt"), "values": []string{"1"}}
		spec.Affinity = map[string]any{"nodeAffinity": map[string]any{"requiredDuringSchedulingIgnoredDuringExecution": map[string]any{
			"nodeSelectorTerms": []any{map[string]any{"matchExpressions": []any{rack}}}}}}
	}
	for range chance.IntN(3) {
		spec.Tolerations = append(spec.Tolerations, oneOf(chance,
			kube.Toleration{Key: "dedicated", Value: "train"},
			kube.Toleration{Key: "dedicated", Value: "serve", Effect: "NoSchedule"},
			kube.Toleration{Key: "dedicated", Operator: "Exists"},
			kube.Toleration{Key: "node.kubernetes.io/unschedulable", Operator: "Exists"}))
	}
	return pod
}

// constrain gives the pod labels, and often constraints on the pods around it.
func constrain(chance *rand.Rand, pod *kube.Pod) {
	spec := &pod.Spec
	pod.Metadata.Labels["app"], pod.Metadata.Labels["revision"] = oneOf(chance, "web", "web", "db"), oneOf(chance, "1", "2")
	if requests := spec.Containers[0].Resources.Requests; requests["cpu"] == "0" {
		requests["cpu"] = "1" // awaitDaemon recognizes pods by their CPU
	}
	if spec.Affinity == nil {
		spec.Affinity = object{}
	}
	for _, kind := range []string{"podAffinity", "podAntiAffinity"} {
		if chance.IntN(5) == 0 {
			spec.Affinity[kind] = object{"requiredDuringSchedulingIgnoredDuringExecution": []any{randomTerm(chance,
				object{}, object{"namespaces": []string{"red", "blue"}}, object{"namespaceSelector": object{}},
				object{"namespaceSelector": object{"matchLabels": object{"kubernetes.io/metadata.name": "green"}}},
				object{"matchLabelKeys": []string{"revision"}}, object{"mismatchLabelKeys": []string{"revision"}})}}
		}
	}
	if chance.IntN(3) == 0 {
		spread := randomTerm(chance, object{}, object{"minDomains": 4}, object{"nodeTaintsPolicy": "Honor"},
			object{"nodeAffinityPolicy": "Ignore"}, object{"matchLabelKeys": []string{"revision"}})
		spread["maxSkew"], spread["whenUnsatisfiable"] = 1, "DoNotSchedule"
		spec.TopologySpreadConstraints = []any{spread}
	}
	if chance.IntN(4) == 0 {
		spec.Containers[0].Ports = []any{object{"containerPort": 80, "hostPort": 8080, "protocol": oneOf(chance, "TCP", "TCP", "UDP")}}
	}
}

// randomTerm adds a selector and a topology key to one of the variants.
func randomTerm(chance *rand.Rand, variants ...object) object {
	term := oneOf(chance, variants...)
	term["labelSelector"] = object{"matchLabels": object{"app": oneOf(chance, "web", "web", "db")}}
	term["topologyKey"] = oneOf(chance, "kubernetes.io/hostname", "kubernetes.io/hostname", "zone", "rack")
	return term
}

// awaitDaemon waits until shikirid counts the allocations and the CPU of exactly the pods that exist.
func awaitDaemon(b *bed.Bed) {
	b.JudgeLedger()
	bed.Await(b.T, "shikirid has seen all pods", bed.Patience, func() bool {
		var nodes kube.List[struct {
			Status struct{ CPU struct{ UsedMilli int } }
		}]
		b.Must(b.Daemon.Get("/nodes", &nodes))
		milli := 0
		for _, one := range nodes.Items {
			milli += one.Status.CPU.UsedMilli
		}
		for _, pod := range b.Pods() {
			var cores int
			_, err := fmt.Sscan(pod.Spec.Containers[0].Resources.Requests["cpu"], &cores)
			b.Must(err)
			milli -= 1000 * cores
		}
		return milli == 0
	})
}

// submit creates the pod and reports what happened in a dry run's terms. It deletes a pod that stays Pending.
func submit(b *bed.Bed, manifest *kube.Pod) prediction {
	before := len(b.Pods())
	pod := b.Create(manifest)
	bed.Await(b.T, pod.Key()+" is tried", bed.Patience, func() bool {
		pod = b.Now(pod)
		return pod.Condition("PodScheduled") != nil
	})
	hasVictims := func() bool {
		pods := b.Pods()
		return len(pods) <= before || slices.ContainsFunc(pods, func(p kube.Pod) bool { return p.Metadata.DeletionTimestamp != nil })
	}
	if pod.Spec.NodeName == "" && pod.Status.NominatedNodeName == "" && !hasVictims() {
		b.Delete(pod)
		return prediction{Verdict: "Pending", Detail: pod.Condition("PodScheduled").Message}
	}
	where := b.Running(pod)
	switch row := rowOf(b, pod); {
	case hasVictims():
		bed.Await(b.T, "the victims are gone", bed.Patience, func() bool {
			return !slices.ContainsFunc(b.Pods(), func(p kube.Pod) bool { return p.Metadata.DeletionTimestamp != nil })
		})
		return prediction{Verdict: "FitsWithPreemption"}
	case row == nil:
		return prediction{Verdict: "Fits"} // without GPUs, a dry run names no node
	case b.Now(pod).Metadata.Annotations["shikiri.dev/quota-class"] == "borrowed":
		return prediction{Verdict: "FitsByBorrowing", Node: where}
	}
	return prediction{Verdict: "Fits", Node: where}
}
