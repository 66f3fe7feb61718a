/* test_inference.c - the pods that are inferred from the structure of an unknown kind. */
#include "wire.h"

#include "shikiri/dryrun/workload.h"

/* clang-format off */
#define GPUS(n) "resources: {limits: {nvidia.com/gpu: " #n "}}"
#define TEMPLATE(n) "{spec: {containers: [{name: c, " GPUS(n) "}]}}"
#define POD(n)  "template: " TEMPLATE(n)
#define NO_GPUS "{spec: {containers: [{name: c, command: [lead]}]}}"
#define RUNTIME(spec) \
	"\n---\n{apiVersion: example.com/v1, kind: ClusterServingRuntime, metadata: {name: big}, spec: {" spec "}}"
#define OBJECT(version, kind, fields) \
	"{apiVersion: " version ", kind: " kind ", metadata: {name: w}, " fields "}"
#define KIND(kind, spec) OBJECT("example.com/v1", kind, "spec: {" spec "}")
#define SPEC(spec)       KIND("Model", spec)
#define NIM(kind, spec)  OBJECT("apps.nvidia.com/v1alpha1", kind, "spec: {" spec "}")
#define KAITO(fields)    OBJECT("kaito.sh/v1beta1", "Workspace", fields)
#define TWO_GPU_VM       "instanceType: Standard_NC48ads_A100_v4"
#define DEVICES(device)  NIM("NIMService", "draResources: [{claimCreationSpec: {devices: [" device "]}}]")
#define ROLE(name, replicas, size) \
	"{name: " #name ", spec: {replicas: " #replicas ", leaderWorkerTemplate: {size: " #size ", workerTemplate: " TEMPLATE(4) "}}}"

struct example {
	const char *text;
	const char *expected;
};

/* Each pod is "name=GPUs", with "@" for node constraints and "+" for a claim. */
static const struct example inferred[] = {
	{SPEC(POD(1)), "w-0=1"},
	{SPEC("replicas: 2, template: {spec: {roles: [{name: a, " POD(0) "}, {name: B, replicas: 2, " POD(4) "}]}}"),
	 "w-a-0=0 w-a-1=0 w-b-0=4 w-b-1=4 w-b-2=4 w-b-3=4"},
	{SPEC("roles: [{name: a, podGroupSize: 2, " POD(1) "}]"), "w-a-0=1 w-a-1=1"},
	{SPEC("headGroupSpec: {" POD(1) "}, workerGroupSpecs: [{groupName: a, " POD(2) "}, "
	      "{groupName: b, replicas: 0, minReplicas: 1, numOfHosts: 2, " POD(3) "}]"),
	 "w-0=1 w-b-0=3 w-b-1=3"},
	{SPEC("job: {kind: Job, spec: {parallelism: 3, completions: 2, " POD(1) "}}"), "w-job-0=1 w-job-1=1"},
	{SPEC("replicas: 2, nodeSelector: {a: b}, " GPUS(2)), "w-0=2@ w-1=2@"},
	{SPEC("nodeSelector: {a: b}, server: {" POD(1) "}"), "w-server-0=1@"},
	{SPEC("services: {web: {replicas: 1, resources: {limits: {cpu: 1}}}, ui: {replicas: 3}, "
	      "llm: {replicas: 1, resources: {requests: {gpu: '2'}}, extraPodSpec: {nodeSelector: {a: b}}}}"),
	 "w-llm-0=2@ w-web-0=0"},
	{SPEC("gpuMemoryUtilization: 0.9, tensorParallelSize: 2, storage: {size: 10}, maxReplicas: 9, "
	      "replicas: 1, resources: {gpu: 2}, sidecar: {resources: {cpu: 1}}, nodeSelectorTerms: [{}]"), "w-0=2@"},
	{SPEC("replicas: 2, scale: {hpa: {minReplicas: 2, maxReplicas: 5}}, " GPUS(1)), "w-0=1 w-1=1"},
	{SPEC("multiNode: false, scale: {enabled: false, minReplicas: 2}, " GPUS(1)), "w-0=1"},
	{SPEC("a: {enabled: false, " GPUS(1) "}, b: {" GPUS(2) "}"), "w-b-0=2"},
	{SPEC("replicas: 0, " GPUS(1)), ""},
	{SPEC("replicas: 1, daemon: {" GPUS(1) "}, template: {spec: {nodeSelector: {a: b}}}"), "w-daemon-0=1@"},
	{SPEC("resources: {claims: [{name: a}]}, podSpec: {resourceClaims: [{resourceClaimName: a}]}"), "w-0=0+"},
	{KIND("DeploymentConfig", "replicas: 1, " POD(1)), "w-0=1"},
	{NIM("NIMPipeline", "services: [{name: a, enabled: true, spec: {" GPUS(1) "}}, {name: b, spec: {" GPUS(1) "}}]"),
	 "w-a-0=1"},
	{NIM("NIMService", "draResources: [{resourceClaimTemplateName: t}]"), "w-0=0+"},
	{DEVICES("{name: a, capacitySelectors: [{key: memory}]}"), "w-0=0+"},
	{KAITO("resource: {count: 2, labelSelector: {matchLabels: {a: b}}, " TWO_GPU_VM "}"), "w-0=2 w-1=2"},
	{KAITO("resource: {count: 2, " TWO_GPU_VM "}, inference: {" POD(1) "}"), "w-inference-0=1 w-inference-1=1"},
	{KAITO("resource: {labelSelector: {matchLabels: {a: b}}}, inference: {" POD(1) "}"), "w-inference-0=1@"},
	{SPEC("roles: [{type: a, replicas: 2, instanceType: ml.g5.12xlarge}]"), "w-a-0=4 w-a-1=4"},

	/* Leaders and workers. */
	{SPEC("roles: [{name: a, replicas: 2, leaderWorkerPattern: {size: 2, " POD(4) "}}]"),
	 "w-a-0=4 w-a-1=4 w-a-2=4 w-a-3=4"},
	{SPEC("roles: [{name: a, leaderWorkerSet: {size: 2, patchLeaderTemplate: " NO_GPUS "}, " POD(4) "}]"),
	 "w-a-0=4 w-a-1=4"},
	{SPEC("leaderWorkerTemplate: {size: 3, leaderTemplate: " TEMPLATE(1) ", workerTemplate: " TEMPLATE(2) "}"),
	 "w-leader-0=1 w-worker-0=2 w-worker-1=2"},
	{SPEC("leaderWorkerTemplate: {size: 2, workerTemplate: " TEMPLATE(2) "}"), "w-0=2 w-1=2"},
	{SPEC("leaderWorkerTemplate: {leaderTemplate: " TEMPLATE(1) ", workerTemplate: " TEMPLATE(2) "}"),
	 "w-leader-0=1"},
	{SPEC("roles: [{name: a, entryTemplate: " TEMPLATE(1) ", workerReplicas: 2, workerTemplate: " TEMPLATE(2) "}]"),
	 "w-a-0=1 w-a-worker-0=2 w-a-worker-1=2"},
	{SPEC("entryTemplate: " TEMPLATE(1) ", workerReplicas: 0, workerTemplate: " TEMPLATE(2)), "w-0=1"},

	/* A DisaggregatedSet has a copy of every role in each slice. */
	{SPEC("slices: 2, roles: [" ROLE(a, 1, 1) ", " ROLE(b, 1, 1) "]"), "w-a-0=4 w-a-1=4 w-b-0=4 w-b-1=4"},
	{SPEC("slices: 2, roles: [" ROLE(a, 2, 1) ", " ROLE(b, 1, 2) "]"),
	 "w-a-0=4 w-a-1=4 w-a-2=4 w-a-3=4 w-b-0=4 w-b-1=4 w-b-2=4 w-b-3=4"},
	{SPEC("slices: 1, roles: [" ROLE(a, 2, 1) "]"), "w-a-0=4 w-a-1=4"},
	{SPEC("slices: null, roles: [" ROLE(a, 2, 1) "]"), "w-a-0=4 w-a-1=4"},
	{SPEC("migSlices: 7, " POD(1)), "w-0=1"},

	/* An embedded object of a known kind. */
	{SPEC("components: [{podSets: [{replicas: 2}], template: {apiVersion: kubeflow.org/v1, kind: PyTorchJob, "
	      "metadata: {name: e, labels: {a: b}}, spec: {pytorchReplicaSpecs: {Worker: {replicas: 2, " POD(1) "}}}}}]"),
	 "e-worker-0=1 e-worker-1=1"},
	{SPEC("components: [{template: {apiVersion: leaderworkerset.x-k8s.io/v1, kind: LeaderWorkerSet, "
	      "spec: {leaderWorkerTemplate: {size: 2, workerTemplate: " TEMPLATE(2) "}}}}]"),
	 "w-leader-0=2 w-worker-0=2"},
	{SPEC("replicas: 2, job: {apiVersion: batch/v1, kind: Job, spec: {" POD(1) "}}"), "w-job-0=1 w-job-1=1"},

	/* What is no pod, no field of a pod or no request. */
	{SPEC("roles: [{name: a, replicas: 1, extras: [{containers: [{name: c}]}], " POD(4) "}]"), "w-a-0=4"},
	{SPEC("labels: [cuda], annotations: none, " GPUS(1)), "w-0=1"},
	{SPEC("labels: [cuda], ephemeral: true, containers: [{name: c, " GPUS(1) "}]"), "w-0=1"},
	{SPEC("options: {gpu-memory-utilization: 0.5}, resources: {limits: {cpu: 2}}"), ""},
	{SPEC("model: {name: big}") RUNTIME(GPUS(8)), ""},
	{SPEC("runtime: {name: big}") RUNTIME("image: i"), ""},
};

/* Part of the detail. */
static const struct example refused[] = {
	{SPEC("multiNode: {parallelism: {pipeline: 2}}, " GPUS(8)), "but spec.multiNode makes"},
	{SPEC("services: {a: {multinode: {nodeCount: 2}, resources: {gpu: 1}}}"), "but spec.services.a.multinode"},
	{SPEC("group: {size: 2, " POD(1) "}"), "but spec.group.size"},
	{SPEC("num_nodes: '2', " POD(1)), "but spec.num_nodes"},
	{SPEC("executor: {instances: 4, " POD(1) "}"), "but spec.executor.instances"},
	{SPEC("autoscaling: {minReplicas: 2}, server: {" GPUS(1) "}"), "but spec.autoscaling"},
	{SPEC("cliques: [{" POD(1) "}], scalingGroups: [{replicas: 2}]"), "but spec.scalingGroups"},
	{SPEC("job: {parallelism: 4}, manager: {" POD(1) "}"), "but spec.job"},
	{SPEC("count: 2, labelSelector: {}, " POD(1)), "but spec.count"},
	{SPEC("slices: 2, " POD(1)), "but spec.slices"},
	{SPEC("numSlices: 2, roles: [" ROLE(a, 1, 1) "]"), "but spec.numSlices"},
	{SPEC("slices: 0, roles: [" ROLE(a, 1, 1) "]"), "but spec.slices"},
	{SPEC("slices: '2', roles: [" ROLE(a, 1, 1) "]"), "but spec.slices"},
	{SPEC("slices: 2, replicas: 2, roles: [" ROLE(a, 1, 1) "]"), "but spec.slices"},
	{SPEC("slices: 2, roles: [{replicas: 2, base: {replicas: 2, " POD(1) "}}]"), "but spec.roles[0].base.replicas"},
	{SPEC("minRunners: 4, " POD(1)), "but spec.minRunners"},
	{SPEC("replicas: 6, base: {replicas: 2, " POD(1) "}"), "but spec.base.replicas"},
	{SPEC("replicas: 3, componentSpecs: [{replicas: 3, " POD(1) "}]"), "but spec.componentSpecs[0].replicas"},
	{SPEC("replicas: many, " POD(1)), "but spec.replicas"},
	{SPEC("replicas: -1, " POD(1)), "but spec.replicas"},
	{SPEC("steps: [{" POD(1) "}]"), "but spec.steps"},
	{SPEC("roles: [{" POD(1) "}, {numGpus: 1}]"), "but spec.roles[1]"},
	{SPEC("sidecars: [{" GPUS(1) "}], " GPUS(1)), "but spec.sidecars"},
	{SPEC("extraPodSpec: {mainContainer: {" GPUS(2) "}}, " GPUS(1)), "but spec.extraPodSpec.mainContainer"},
	{SPEC("resources: {gpu: 1, gpuType: H100}"), "but spec.resources"},
	{SPEC("resources: {gpu: {count: 1}}"), "but spec.resources"},
	{SPEC("part: {metadata: {namespace: other}, " POD(1) "}"), "but spec.part.metadata.namespace"},
	{SPEC("instanceType: g6f.large"), "but spec.instanceType"},
	{KIND("MachineSet", "replicas: 2, " TWO_GPU_VM), "but spec.instanceType"},
	{KIND("AdvancedDaemonSet", POD(1)), "but kind"},
	{KIND("ModelProfile", GPUS(1)), "but kind"},
	{OBJECT("apps/v1", "Deploymnet", "spec: {" POD(1) "}"), "check apiVersion, kind"},
	{SPEC("nodeSelector: {a: 1}, " GPUS(1)), "spec.nodeSelector.a must be a string"},
	{SPEC("schedulerName: [], " POD(1)), "schedulerName must be a string"},
	{NIM("NIMService", "replicas: 1"), "leaves its GPUs to the operator"},
	{NIM("NIMService", "resources: {limits: {example.com/rdma: 1}}"), "but spec.resources"},
	{NIM("NIMPipeline", "services: [{enabled: true, spec: {" GPUS(1) "}}, {enabled: true}]"),
	 "but spec.services[1]"},
	{DEVICES("{name: a, attributeSelectors: [{key: profile}]}"), "but spec.draResources"},
	{KAITO("resource: {count: 3, labelSelector: {}}"), "leaves its GPUs to the operator"},
	{KAITO("resource: {partition: {mode: mig}, " TWO_GPU_VM "}"), "but resource.partition"},
	{SPEC("roles: [{templateRef: {name: a, patch: " TEMPLATE(1) "}}]"), "but spec.roles[0].templateRef makes"},
	{SPEC("roles: [{" POD(1) "}, {templateRef: {name: a}}]"), "but spec.roles[1].templateRef makes"},
	{SPEC("workerTemplatePatch: " TEMPLATE(2) ", " POD(1)), "but spec.workerTemplatePatch"},
	{SPEC("patch: {spec: {nodeSelector: {a: b}}}, " POD(1)), "but spec.patch"},
	{SPEC("replicas: 1, extras: [{containers: [{name: c, " GPUS(1) "}]}], " POD(1)), "but spec.extras"},
	{SPEC("workerReplicas: 2, " POD(1)), "but spec.workerReplicas"},
	{SPEC("leaderWorkerSet: {size: 2}, router: {" POD(1) "}"), "but spec.leaderWorkerSet"},
	{SPEC("leaderWorkerPattern: {size: many, " POD(1) "}"), "but spec.leaderWorkerPattern.size"},
	{SPEC("steps: [{apiVersion: batch/v1, kind: Job, spec: {" POD(1) "}}]"), "but spec.steps"},
	{SPEC("runtime: {name: big}") RUNTIME(GPUS(8)), "spec.runtime.name names ClusterServingRuntime/big"},
	{SPEC("parts: [{runtimeName: big}], " POD(1)) RUNTIME(GPUS(8)), "names ClusterServingRuntime/big"},
};
/* clang-format on */

static struct shk_dry_run_request decode(const char *text, struct shk_arena *arena)
{
	struct shk_dry_run_request request = {.n_hypothetical = 0};
	struct shk_error err;

	expect_ok(shk_dry_run_decode(shk_sv(text), true, NULL, arena, &request, &err), &err, text);
	return request;
}

static const char *describe(const struct shk_pod *pod, struct shk_arena *arena)
{
	const struct shk_placement *placement = pod->placement;

	if (pod->n_needs > 0 && pod->needs[0].fault)
		return pod->needs[0].fault;
	return shk_arena_printf(
	    arena, "%s=%d%s%s", pod->name, pod->n_needs > 0 ? (int)pod->needs[0].count : 0,
	    placement && (placement->selector.n > 0 || placement->has_terms) ? "@" : "",
	    pod->n_claims > 0 ? "+" : "");
}

static const char *expand(const char *text, struct shk_arena *arena)
{
	const struct shk_dry_run_request request = decode(text, arena);
	const char *pods = "";

	for (size_t i = 0; i < request.order.n_pods; i++)
		pods = shk_arena_printf(arena, "%s%s%s", pods, i > 0 ? " " : "",
					describe(request.order.pods[i], arena));
	return pods;
}

static void test_inferred(void **)
{
	struct shk_arena arena = {0};

	for (size_t i = 0; i < N(inferred); i++) {
		const char *pods = expand(inferred[i].text, &arena);

		if (strcmp(pods, inferred[i].expected) != 0)
			fail_msg("%s: %s", inferred[i].text, pods);
	}
	shk_arena_fini(&arena);
}

static void test_refused(void **)
{
	struct shk_arena arena = {0};

	for (size_t i = 0; i < N(refused); i++) {
		const char *pods = expand(refused[i].text, &arena);

		if (!strstr(pods, refused[i].expected))
			fail_msg("%s: %s", refused[i].text, pods);
	}
	shk_arena_fini(&arena);
}

static void test_details(void **)
{
	struct shk_arena arena = {0};
	struct shk_dry_run_request request =
	    decode(SPEC("resources: {gpu: 1, gpuType: nvidia.com/mig-1g.10gb}"), &arena);

	assert_string_equal(request.order.pods[0]->needs[0].resource, "nvidia.com/mig-1g.10gb");
	assert_string_equal(request.manifest.caveats[0],
			    "Model/w: inferred 1 pod from spec and the counts on its path");
	request =
	    decode(DEVICES("{name: a, count: 3, attributeSelectors: [{key: brand}]}"), &arena);
	assert_string_equal(request.order.claims[0].name, request.order.pods[0]->claims[0]);
	assert_int_equal(request.order.claims[0].asks[0].count, 3);
	assert_string_equal(request.order.claims[0].asks[0].selectors, "brand");
	request =
	    decode(SPEC("activeDeadlineSeconds: 60, containers: [{name: c, " GPUS(1) "}]"), &arena);
	assert_int_equal(request.order.pods[0]->deadline_s, 60);
	request = decode(SPEC(TWO_GPU_VM), &arena);
	assert_true(
	    shk_str_starts(request.manifest.caveats[0], "warning: Model/w: one pod is assumed"));
	request = decode(SPEC("enabled: false, " GPUS(1)), &arena);
	assert_true(
	    shk_str_starts(request.manifest.caveats[0], "warning: Model/w: spec is not enabled"));
	shk_arena_fini(&arena);
}

static void expect_limit(struct shk_buf *text, const char *words)
{
	struct shk_arena arena = {0};
	struct shk_dry_run_request request;
	struct shk_error err;

	expect_error(shk_dry_run_decode(buf_sv(text), true, NULL, &arena, &request, &err), &err,
		     SHK_E_LIMIT, "", words, words);
	shk_buf_fini(text);
	shk_arena_fini(&arena);
}

#define OPEN "{apiVersion: example.com/v1, kind: Model, metadata: {name: w}, "

static void test_nested_replicas_do_not_overflow(void **)
{
	struct shk_buf text = {0};

	shk_buf_puts(&text, OPEN);
	repeat(&text, "replicas: 65536, roles: {", 50);
	shk_buf_puts(&text, GPUS(1));
	repeat(&text, "}", 51);
	expect_limit(&text, "more than 1000 pods");
}

static void test_inherited_fields_are_bounded(void **)
{
	struct shk_buf text = {0};

	shk_buf_puts(&text, OPEN "annotations: {a: ");
	repeat(&text, "x", 100000);
	shk_buf_puts(&text, "}, roles: [");
	repeat(&text, "{replicas: 0, " GPUS(1) "}, ", 100);
	shk_buf_puts(&text, "]}");
	expect_limit(&text, "inherited fields expand past the limit");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_inferred),
	    cmocka_unit_test(test_refused),
	    cmocka_unit_test(test_details),
	    cmocka_unit_test(test_nested_replicas_do_not_overflow),
	    cmocka_unit_test(test_inherited_fields_are_bounded),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
