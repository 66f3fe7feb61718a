package suite

import (
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
	"shikiri.dev/e2e/kubelet"
)

const lwsExample = "docs/examples/sglang/lws.yaml"

// TestOperators submits each project's own example, which declares no group.
// Each group has two pods of one GPU, and the cluster has three GPUs.
func TestOperators(t *testing.T) {
	bed.FullOnly(t)
	b := bed.Make(t, bed.Setup{APIServer: []string{}, Nodes: nodes("n", 3, gpu.Whole(1)), Tenants: strangers()})
	skipWithoutMutation(t, b.Admin)
	installSchedulerName(b, "red")
	for _, o := range []operator{lwsOperator, jobSetOperator, mpiOperator, pytorchOperator} {
		o.installCRDs(b)
	}
	b.Must(b.StartControllers("job-controller,statefulset-controller,garbage-collector-controller"))
	scenario(b, "LeaderWorkerSet", func() {
		competingJobs(b, lwsOperator, lwsOperator.read(b, lwsExample)[0])
	})
	scenario(b, "JobSet", func() {
		competingJobs(b, jobSetOperator, jobSetOperator.read(b, "keps/463-ElasticJobsets/README.md")[0])
	})
	scenario(b, "MPIJob", func() {
		competingJobs(b, mpiOperator, mpiOperator.read(b, "examples/v2beta1/tensorflow-benchmarks/tensorflow-benchmarks.yaml")[0])
	})
	scenario(b, "PyTorchJob", func() {
		competingJobs(b, pytorchOperator, pytorchOperator.read(b, "examples/pytorch/mnist/v1/pytorch_job_mnist_nccl.yaml")[0])
	})
	scenario(b, "LeaderReady", func() { leaderStartsAlone(b) })
}

// submitJob returns the path of the job in that namespace.
func submitJob(b *bed.Bed, job object, namespace string) string {
	within(job, "metadata")["namespace"] = namespace
	createOnceAccepted(b, kueuePath(job), job)
	return objectPath(job)
}

func deleteJob(b *bed.Bed, path string) {
	if err := b.Admin.Delete(path); !kube.Refused(err, http.StatusNotFound) {
		b.Must(err)
	}
}

// members lists the jobs' GPU pods that are not on their way out.
func members(b *bed.Bed) []kube.Pod {
	return slices.DeleteFunc(b.Pods(), func(pod kube.Pod) bool {
		return pod.Spec.SchedulerName != bed.SchedulerName || strings.HasPrefix(pod.Metadata.Name, "filler-") ||
			pod.Metadata.DeletionTimestamp != nil || pod.Ended()
	})
}

func boundMembers(b *bed.Bed) []kube.Pod {
	return slices.DeleteFunc(members(b), func(pod kube.Pod) bool { return pod.Spec.NodeName == "" })
}

// awaitOneGroup returns the two bound members, which must be of one group and remain the only ones.
func awaitOneGroup(b *bed.Bed, what string, isOld func(kube.Pod) bool) (bound []kube.Pod) {
	bed.Await(b.T, what, 4*bed.Patience, func() bool {
		bound = boundMembers(b)
		return len(bound) >= 2 && !slices.ContainsFunc(bound, isOld)
	})
	bed.Never(b.T, "a further group starts in part", quiet, func() bool { return len(boundMembers(b)) > 2 })
	groups := map[string]bool{}
	for _, pod := range bound {
		groups[pod.Metadata.Namespace+"/"+pod.Metadata.Labels["leaderworkerset.sigs.k8s.io/group-key"]] = true
	}
	if len(groups) != 1 {
		b.T.Fatalf("the groups %v have started in part", slices.Sorted(maps.Keys(groups)))
	}
	return bound
}

// The GPUs come free one by one while both jobs wait, so that single pods would take them.
func competingJobs(b *bed.Bed, o operator, job object) {
	fillers := runPods(b, "red", "filler", 3, gpus(1)).bound()
	o.start(b)
	paths := map[string]string{}
	for _, namespace := range []string{"red", "blue"} {
		paths[namespace] = submitJob(b, job, namespace)
		defer deleteJob(b, paths[namespace])
		bed.Await(b.T, "the job has its pods", 2*bed.Patience, func() bool {
			return len(slices.DeleteFunc(members(b), func(pod kube.Pod) bool { return pod.Metadata.Namespace != namespace })) >= 2
		})
	}
	endPods(b, fillers[0])
	bed.Never(b.T, "a member starts on the only free GPU", 2*quiet, func() bool { return len(boundMembers(b)) > 0 })
	endPods(b, fillers[1:]...)
	first := awaitOneGroup(b, "one job starts", func(kube.Pod) bool { return false })[0].Metadata.Namespace

	deleteJob(b, paths[first])
	lost := awaitOneGroup(b, "the other job starts", func(pod kube.Pod) bool { return pod.Metadata.Namespace == first })[1]
	// The simulated kubelet reports a stopped pod as Succeeded. To replace it, the Job controller must see it terminating first.
	b.Must(b.Admin.Merge(pathOfPod(&lost), object{"metadata": object{"annotations": object{kubelet.StopTime: "5s"}}}))
	b.AskDelete(&lost)
	evictJob(b, awaitOneGroup(b, "a lost member is replaced", func(pod kube.Pod) bool { return pod.Metadata.UID == lost.Metadata.UID }))
}

// One member stops much later than the other. Some operators replace each pod only once it is gone.
func evictJob(b *bed.Bed, old []kube.Pod) {
	for i, after := range []string{"1s", "12s"} {
		b.Must(b.Admin.Merge(pathOfPod(&old[i]), object{"metadata": object{"annotations": object{kubelet.KillTime: after}}}))
	}
	for _, pod := range old {
		b.Must(b.Admin.Create(pathOfPod(&pod)+"/eviction",
			object{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": object{"name": pod.Metadata.Name}}, nil))
	}
	noneBound := time.Now()
	bed.Await(b.T, "the evicted job comes back", 8*bed.Patience, func() bool {
		n := len(boundMembers(b))
		if n == 0 {
			noneBound = time.Now()
		}
		if n == 1 && time.Since(noneBound) > 5*time.Second {
			b.T.Fatal("the evicted job has started in part")
		}
		return n >= 2
	})
	awaitOneGroup(b, "it is whole", func(kube.Pod) bool { return false })
}

// The operator creates the worker only once the leader is Ready. The project has no example with this policy.
func leaderStartsAlone(b *bed.Bed) {
	job := lwsOperator.read(b, lwsExample)[0]
	maps.Copy(within(job, "spec"), object{"startupPolicy": "LeaderReady", "replicas": 1})
	lwsOperator.start(b)
	defer deleteJob(b, submitJob(b, job, "red"))
	bound := awaitOneGroup(b, "the leader and its worker start", func(kube.Pod) bool { return false })
	bed.Await(b.T, "the leader has an event", bed.Patience, func() bool {
		return strings.Contains(strings.Join(b.Events(&bound[0]), "\n"), "PodGroupSplit")
	})
}
