/* test_workload_kinds.c - the pods that each kind of workload expands to. */
#include "wire.h"

#include "shikiri/dryrun/workload.h"

/* clang-format off */
#define GPUS(n)     "{limits: {nvidia.com/gpu: " #n "}}"
#define POD_SPEC(n) "{containers: [{name: node, resources: " GPUS(n) "}]}"
#define POD(n)      "{spec: " POD_SPEC(n) "}"
#define OBJECT(version, kind, spec) \
	"---\n{apiVersion: " version ", kind: " kind ", metadata: {name: w}, spec: {" spec "}}\n"
#define KUBEFLOW(kind, key) \
	{OBJECT("kubeflow.org/v1", kind, key ": {Worker: {replicas: 2, template: " POD(2) "}, " \
		"Master: {template: " POD(1) "}}"), "w-master-0=1 w-worker-0=2 w-worker-1=2"}
#define RAY(worker) \
	"headGroupSpec: {template: " POD(0) "}, " \
	"workerGroupSpecs: [{groupName: g, template: " POD(1) ", " worker "}]"
#define KSERVE(kind, spec)  OBJECT("serving.kserve.io/v1beta1", kind, spec)
#define TRAINER(kind, spec) OBJECT("trainer.kubeflow.org/v1alpha1", kind, spec)
#define RUNTIME \
	TRAINER("ClusterTrainingRuntime", "mlPolicy: {numNodes: 2}, template: {spec: " \
		"{replicatedJobs: [{name: node, template: {spec: {template: " POD(4) "}}}]}}")
#define JOB(name, labels, spec) \
	"{name: " name ", template: {metadata: {labels: {" labels "}}, spec: {" spec "}}}, "
#define TRAINS "trainer.kubeflow.org/trainjob-ancestor-step: trainer"
#define TRAIN_JOB(trainer, policy, jobs) \
	TRAINER("TrainJob", "runtimeRef: {name: w}, " trainer) \
	TRAINER("TrainingRuntime", "mlPolicy: {" policy "}, template: {spec: {replicatedJobs: [" jobs "]}}")
#define MPI_JOBS JOB("launcher", TRAINS, "template: " POD(0)) JOB("node", "", "template: " POD(1))
#define ARGO(kind, spec) OBJECT("argoproj.io/v1alpha1", kind, spec)
#define KNATIVE(annotations) \
	OBJECT("serving.knative.dev/v1", "Service", \
	       "template: {metadata: {annotations: {" annotations "}}, spec: " POD_SPEC(1) "}")
#define UNKNOWN(spec) OBJECT("example.com/v1", "Job", spec)

/* Each pod is "name=GPUs", with "?" for a placeholder and "@" for a node selector. */
static const struct {
	const char *text;
	const char *pods;
} cases[] = {
	{OBJECT("v1", "ReplicationController", "replicas: 2, template: " POD(1)), "w-0=1 w-1=1"},
	{OBJECT("apps/v1", "DaemonSet", "template: " POD(1)), "w=1"},
	{OBJECT("batch/v1", "Job", "template: {metadata: {name: A_B}, spec: " POD_SPEC(1) "}"),
	 "w-0=1"},
	{"{\"kind\": \"Job\", \"metadata\": {\"name\": \"w\"}, "
	 "\"spec\": {\"parallelism\": 2.0, \"template\": {}}}", "w-0=0 w-1=0"},
	KUBEFLOW("PyTorchJob", "pytorchReplicaSpecs"),
	KUBEFLOW("MPIJob", "mpiReplicaSpecs"),
	KUBEFLOW("TFJob", "tfReplicaSpecs"),
	KUBEFLOW("JAXJob", "jaxReplicaSpecs"),
	KUBEFLOW("XGBoostJob", "xgbReplicaSpecs"),
	{OBJECT("kubeflow.org/v1", "Notebook", "template: " POD(1)), "w-0=1"},
	{TRAINER("TrainJob", "runtimeRef: {name: w}") RUNTIME, "w-node-0=4 w-node-1=4"},
	{RUNTIME TRAINER("TrainJob", "runtimeRef: {name: w}, "
			 "trainer: {numNodes: 1, resourcesPerNode: " GPUS(2) "}"), "w-node-0=2"},
	{TRAINER("TrainJob", "trainer: {resourcesPerNode: " GPUS(2) "}, podTemplateOverrides: "
		 "[{targetJobs: [{name: node}], spec: {nodeSelector: {a: b}}}]"), "w-node-0=2@"},
	{TRAIN_JOB("", "", JOB("a", "", "template: " POD(4)) JOB("b", "", "parallelism: 2, template: " POD(3))),
	 "w-a-0=4 w-b-0=3 w-b-1=3"},
	{TRAIN_JOB("trainer: {numNodes: 2, resourcesPerNode: {limits: {cpu: 1}}}, podTemplateOverrides: "
		   "[{targetJobs: [{name: a}], spec: {nodeSelector: {a: b}}}]", "",
		   JOB("a", "", "template: " POD(0)) JOB("b", TRAINS, "completions: 1, template: " POD(3))),
	 "w-a-0=0@ w-b-0=3 w-b-1=3"},
	{TRAIN_JOB("trainer: {numNodes: 3, resourcesPerNode: " GPUS(2) "}", "mpi: {runLauncherAsNode: true}",
		   MPI_JOBS), "w-launcher-0=2 w-node-0=2 w-node-1=2"},
	{TRAIN_JOB("trainer: {numNodes: 2}", "mpi: {}", MPI_JOBS), "w-launcher-0=0 w-node-0=1 w-node-1=1"},
	{OBJECT("ray.io/v1", "RayCluster", RAY("replicas: 1, numOfHosts: 2")),
	 "w-head-0=0 w-g-0=1 w-g-1=1"},
	{OBJECT("ray.io/v1", "RayCluster", RAY("maxReplicas: 5")), "w-head-0=0"},
	{OBJECT("ray.io/v1", "RayJob", "rayClusterSpec: {" RAY("replicas: 0, minReplicas: 1") "}"),
	 "w-head-0=0 w-g-0=1"},
	{OBJECT("ray.io/v1", "RayJob", "clusterSelector: {a: b}"), ""},
	{OBJECT("ray.io/v1", "RayService",
		"rayClusterConfig: {" RAY("replicas: 3, maxReplicas: 1") "}"),
	 "w-head-0=0 w-g-0=1"},
	{OBJECT("leaderworkerset.x-k8s.io/v1", "LeaderWorkerSet",
		"replicas: 2, leaderWorkerTemplate: {size: 2, workerTemplate: " POD(1) "}"),
	 "w-leader-0=1 w-leader-1=1 w-worker-0=1 w-worker-1=1"},
	{OBJECT("leaderworkerset.x-k8s.io/v1", "LeaderWorkerSet",
		"leaderWorkerTemplate: {leaderTemplate: " POD(2) ", workerTemplate: " POD(1) "}"),
	 "w-leader-0=2"},
	{OBJECT("jobset.x-k8s.io/v1alpha2", "JobSet", "replicatedJobs: [{name: a, replicas: 2, "
		"template: {spec: {parallelism: 3, completions: 2, template: " POD(1) "}}}]"),
	 "w-a-0=1 w-a-1=1 w-a-2=1 w-a-3=1"},
	{OBJECT("batch.volcano.sh/v1alpha1", "Job",
		"tasks: [{name: a, replicas: 2, template: " POD(1) "}]"), "w-a-0=1 w-a-1=1"},
	{KSERVE("InferenceService", "predictor: {minReplicas: 0, nodeSelector: {a: b}, "
		"triton: {resources: " GPUS(2) "}}, transformer: " POD_SPEC(1)),
	 "w-predictor-0=2@ w-transformer-0=1"},
	{KSERVE("InferenceService", "predictor: {model: {modelFormat: {name: f}, resources: {}}}")
	 KSERVE("ServingRuntime", "supportedModelFormats: [{name: f, autoSelect: true}], "
		"containers: [{name: kserve-container, resources: " GPUS(3) "}]"),
	 "w-predictor-0=3"},
	{KSERVE("InferenceService", "predictor: {workerSpec: {}}"), "w=0?"},
	{KSERVE("LLMInferenceService", "parallelism: {data: 8, dataLocal: 4}, "
		"template: " POD_SPEC(4) ", worker: " POD_SPEC(3) ", baseRefs: [{name: w}]")
	 KSERVE("LLMInferenceServiceConfig", "prefill: {template: " POD_SPEC(1) "}"),
	 "w-main-0=4 w-main-worker-0=3 w-prefill-0=1"},
	{OBJECT("serving.kubeflow.org/v1beta1", "InferenceService", "predictor: " POD_SPEC(1)),
	 "w-predictor-0=1"},
	{ARGO("Rollout", "replicas: 2, template: " POD(1)), "w-0=1 w-1=1"},
	{ARGO("Rollout", "workloadRef: {name: d}"), "w=0?"},
	{KNATIVE(""), "w-0=1"},
	{KNATIVE("autoscaling.knative.dev/minScale: '0'"), "w-0=1"},
	{KNATIVE("autoscaling.knative.dev/min-scale: '2', autoscaling.knative.dev/initial-scale: '1'"),
	 "w-0=1 w-1=1"},
	{"{kind: Service, metadata: {name: w}}", ""},

	/* One name for two objects, and two definitions of one. */
	{OBJECT("apps/v1", "Deployment", "template: " POD(1))
	 OBJECT("batch/v1", "Job", "template: " POD(2))
	 OBJECT("apps/v1", "Deployment", "template: " POD(3)), "w-0=2 w-0=3"},

	/* GPU requests that cannot be expanded. */
	{UNKNOWN("steps: [" POD(1) "]"), "w=0?"},
	{UNKNOWN("needs: {nvidia.com/mig-1g.10gb: '1'}"), "w=0?"},
	{UNKNOWN("limits: {example.com/accelerator: 1}"), "w=0?"},
	{UNKNOWN("executor: {gpu: {quantity: 1}}"), "w=0?"},
	{"{kind: LLMInferenceService, spec: {}, metadata: {name: w, "
	 "annotations: {serving.kserve.io/exp-dra-device-class: gpu.nvidia.com}}}", "w=0?"},
	{UNKNOWN("numGPUs: 2"), "w=0?"},
	{UNKNOWN("gpus_per_worker: 0.5"), "w=0?"},
	{UNKNOWN("sparkConf: {spark.executor.resource.gpu.amount: '1'}"), "w=0?"},
	{UNKNOWN("resourceProfile: 'nvidia-gpu-h100:8'"), "w=0?"},
	{ARGO("WorkflowTemplate", "templates: [" POD(1) "]")
	 ARGO("Workflow", "workflowTemplateRef: {name: w}"), "w=0?"},
	{UNKNOWN("patch: '" GPUS(1) "'"), "w=0?"},
	{UNKNOWN("flags: '--limits=nvidia.com/mig-1g.10gb=2'"), "w=0?"},
	{UNKNOWN("device: {resourceName: nvidia.com/gpu, count: 2}"), "w=0?"},
	{UNKNOWN("resourceClaims: [{resourceClaimTemplateName: t}]"), "w=0?"},
	{OBJECT("ray.io/v1", "RayJob", RAY("replicas: 1")), "w=0?"},
	{OBJECT("v1", "Pod", "containers: [{resources: {nvidia.com/gpu: 1}}]"), "w=0?"},

	/* GPUs that are named but not requested. */
	{UNKNOWN("template: " POD(0)), ""},
	{UNKNOWN("identifiers: [{identifier: nvidia.com/gpu, defaultCount: 1}]"), ""},
	{UNKNOWN("gpu: {resourceName: nvidia.com/gpu}, taint: 'nvidia.com/gpu=present'"), ""},
	{UNKNOWN("expr: 'requests{resource=\"nvidia.com/gpu\"} > 4', a: 'nvidia.com/gpu: 0'"), ""},
	{UNKNOWN("pattern: {limits: {nvidia.com/gpu: '?*', nvidia.com/gpu.shared: '<=4'}}"), ""},
	{UNKNOWN("instanceType: m5.large, resourceProfile: 'cpu:1', gpus_per_worker: 0"), ""},
	{UNKNOWN("gpuDashboard: main, nodeLabels: {nvidia.com/gpu.count: '8'}"), ""},
	{ARGO("WorkflowTemplate", "templates: [" POD(1) "]"), ""},
	{UNKNOWN("tolerations: [{key: nvidia.com/gpu}], key: nvidia.com/gpu.product"), ""},
	{OBJECT("karpenter.sh/v1", "NodePool", "limits: {nvidia.com/gpu: 8}"), ""},
	{"{kind: RoleList, items: [{metadata: {name: 'system:A'}}]}", ""},
};
/* clang-format on */

static const char *describe(const struct shk_pod *pod, const struct shk_pod_origin *origin,
			    struct shk_arena *arena)
{
	return shk_arena_printf(arena, "%s=%d%s%s", pod->name,
				pod->n_needs > 0 ? (int)pod->needs[0].count : 0,
				origin->is_placeholder ? "?" : "",
				pod->placement && pod->placement->selector.n > 0 ? "@" : "");
}

static void test_kinds(void **)
{
	for (size_t i = 0; i < N(cases); i++) {
		struct shk_arena arena = {0};
		struct shk_dry_run_request request = {.n_hypothetical = 0};
		struct shk_error err;
		const char *pods = "";

		expect_ok(
		    shk_dry_run_decode(shk_sv(cases[i].text), true, NULL, &arena, &request, &err),
		    &err, cases[i].text);
		for (size_t k = 0; k < request.order.n_pods; k++) {
			const struct shk_pod *pod = request.order.pods[k];

			pods =
			    shk_arena_printf(&arena, "%s%s%s", pods, k > 0 ? " " : "",
					     describe(pod, &request.manifest.origins[k], &arena));
			if (k > 0)
				assert_string_not_equal(pod->uid, request.order.pods[k - 1]->uid);
		}
		if (strcmp(pods, cases[i].pods) != 0)
			fail_msg("%s: %s", cases[i].text, pods);
		shk_arena_fini(&arena);
	}
}

static void test_runtime_references_are_bounded(void **)
{
	struct shk_arena arena = {0};
	struct shk_dry_run_request request;
	struct shk_error err;
	struct shk_buf text = {0};

	shk_buf_puts(&text, "{kind: LLMInferenceServiceConfig, metadata: {name: c}, spec: {a: ");
	repeat(&text, "x", 100000);
	shk_buf_puts(
	    &text, "}}\n---\n{kind: LLMInferenceService, metadata: {name: s}, spec: {baseRefs: [");
	repeat(&text, "{name: c}, ", 100);
	shk_buf_puts(&text, "]}}");
	expect_error(shk_dry_run_decode(buf_sv(&text), true, NULL, &arena, &request, &err), &err,
		     SHK_E_LIMIT, "", "limit of 4194304 bytes", "baseRefs");
	shk_buf_fini(&text);
	shk_arena_fini(&arena);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_kinds),
	    cmocka_unit_test(test_runtime_references_are_bounded),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
