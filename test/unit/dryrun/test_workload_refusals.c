/* test_workload_refusals.c - manifests that a dry run must not pass without a word. */
#include "wire.h"

#include "shikiri/dryrun/workload.h"

/* clang-format off */
#define OBJECT(version, kind, spec) \
	"---\n{apiVersion: " version ", kind: " kind ", metadata: {name: w}, spec: {" spec "}}\n"
#define CONTAINER(fields) "containers: [{name: c, resources: {limits: {nvidia.com/gpu: 1}}, " fields "}]"
#define POD(fields)       OBJECT("v1", "Pod", CONTAINER("") ", " fields)
#define TEMPLATE(fields)  "template: {spec: {" CONTAINER(fields) "}}"
#define DEPLOYMENT(fields, container) OBJECT("apps/v1", "Deployment", TEMPLATE(container) ", " fields)
#define NODE_TERMS(requirement) \
	POD("affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: " \
	    "{nodeSelectorTerms: [{matchExpressions: [" requirement "]}]}}}")
#define CLAIM(version, request) \
	OBJECT("resource.k8s.io/" version, "ResourceClaimTemplate", \
	       "spec: {devices: {requests: [{name: g, " request "}]}}")

struct example {
	const char *text;
	const char *words; /* NULL: none of this sort */
};

static const struct example invalid[] = {
	{OBJECT("helm.toolkit.fluxcd.io/v2", "HelmRelease", "chart: {spec: {chart: a, version: 1.*}}"),
	 "helm template -f VALUES w a --repo URL --version '1.*' | shikirictl dry-run -f -"},
	{OBJECT("helm.cattle.io/v1", "HelmChart", "chart: 'a; id', repo: --post-renderer=x"),
	 "w 'a; id' |"},
	{OBJECT("kustomize.toolkit.fluxcd.io/v1", "Kustomization", "path: ./prod"),
	 "flux build kustomization w --path ./prod |"},
	{OBJECT("argoproj.io/v1alpha1", "Application", "source: {path: prod}"),
	 "argocd app manifests w |"},
	{OBJECT("argoproj.io/v1alpha1", "Application", "source: {chart: a, repoURL: 'https://r'}"),
	 "w a --repo https://r |"},
	{OBJECT("fleet.cattle.io/v1alpha1", "GitRepo", ""), "from its source"},
	{OBJECT("source.toolkit.fluxcd.io/v1", "HelmChart", "chart: a"), NULL},
	{OBJECT("app.k8s.io/v1beta1", "Application", ""), NULL},

	{POD("nodeSelector: {a/b.c: 8}"), "spec.nodeSelector.a/b.c must be a string; put the value in quotes"},
	{POD("nodeSelector: [a]"), "spec.nodeSelector must be an object"},
	{POD("tolerations: [{key: a, value: true}]"), "spec.tolerations[0].value must be a string"},
	{POD("tolerations: [{key: a, operator: exists}]"), "spec.tolerations[0] needs the operator"},
	{POD("tolerations: {key: a}"), "spec.tolerations must be a list"},
	{POD("volumes: [{emptyDir: {sizeLimit: true}}]"), "sizeLimit must be a quantity"},
	{POD("hostIPC: 'true'"), "spec.hostIPC must be true or false"},
	{POD("imagePullSecrets: [a]"), "spec.imagePullSecrets[0] must be an object"},
	{POD("resourceClaims: [{name: a, source: {}}]"), "spec.resourceClaims[0].source no longer"},
	{POD("resourceClaims: [{name: a}]"), "spec.resourceClaims[0] needs exactly one of"},
	{NODE_TERMS("{key: a, operator: Gt, values: [4]}"), "matchExpressions[0].values[0] must be a string"},
	{NODE_TERMS("{key: a, operator: In}"), "matchExpressions[0] needs values"},
	{NODE_TERMS("{key: a, operator: Exists, values: [b]}"), "may not have values"},
	{NODE_TERMS("{key: a, operator: Lt}"), "exactly one value"},
	{NODE_TERMS("{key: a, operator: Equal}"), "needs the operator In"},
	{NODE_TERMS("{operator: Exists}"), "has no key"},
	{DEPLOYMENT("", "env: [{name: a, value: 1}]"), "spec.template.spec.containers[0].env[0].value"},
	{DEPLOYMENT("", "args: [--port, 80]"), "args[1] must be a string"},
	{DEPLOYMENT("", "command: run"), "command must be a list"},
	{DEPLOYMENT("replicas: 0", "ports: [{containerPort: '80'}]"), "containerPort must be a whole"},
	{DEPLOYMENT("selector: {matchLabels: {v: 1}}", ""), "spec.selector.matchLabels.v must be"},
	{DEPLOYMENT("", "livenessProbe: {httpGet: {port: '80'}}"), "httpGet.port is a number, so"},
	{DEPLOYMENT("rollbackTo: {}", ""), "spec.rollbackTo no longer exists"},
	{OBJECT("ray.io/v1", "RayCluster", "headGroupSpec: {template: {metadata: {labels: {a: 1}}}}"),
	 "spec.headGroupSpec.template.metadata.labels.a must be a string"},
	{OBJECT("extensions/v1beta1", "Deployment", "template: {}"), "use apps/v1"},
	{OBJECT("batch/v1beta1", "CronJob", ""), "apiVersion batch/v1beta1 is not served"},
	{CLAIM("v1", "deviceClassName: a"), "spec.spec.devices.requests[0].deviceClassName does not exist"},
	{CLAIM("v1beta1", "exactly: {deviceClassName: a}"), "exactly does not exist"},
	{CLAIM("v1alpha3", "deviceClassName: a"), "use resource.k8s.io/v1"},
	{OBJECT("resource.k8s.io/v1", "ResourceClaim", "resourceClassName: a"), "spec.resourceClassName"},
	{CLAIM("v1beta1", "deviceClassName: a") CLAIM("v1", "exactly: {deviceClassName: a}"), NULL},
	{OBJECT("v1", "ReplicationController", "selector: {os: linux}, " TEMPLATE("")), NULL},
	{POD("newField: {name: 1}, volumes: [{name: a, image: {reference: b}}], affinity: null"), NULL},
	{DEPLOYMENT("", "env: [{name: a, value: null}], livenessProbe: {httpGet: {port: web}}"), NULL},
};

static const struct example warned[] = {
	{DEPLOYMENT("replicas: 0", ""), "Deployment/w: w starts with 0 replicas"},
	{OBJECT("batch/v1", "Job", "parallelism: 0, " TEMPLATE("")), "starts with 0 replicas"},
	{OBJECT("leaderworkerset.x-k8s.io/v1", "LeaderWorkerSet", "replicas: 0, leaderWorkerTemplate: "
		"{size: 2, leaderTemplate: {}, workerTemplate: {spec: {" CONTAINER("") "}}}"),
	 "w-worker starts with 0 replicas"},
	{OBJECT("leaderworkerset.x-k8s.io/v1", "LeaderWorkerSet",
		"leaderWorkerTemplate: {workerTemplate: {spec: {" CONTAINER("") "}}}"), NULL},
	{OBJECT("apps/v1", "Deployment", "replicas: 0, template: {}"), NULL},
	{OBJECT("example.com/v1", "Model", "preset: large"), "unknown kind: Model/w"},
	{OBJECT("example.com/v1", "Model", "") OBJECT("v1", "Pod", ""), "unknown kind: Model/w"},
	{OBJECT("example.com/v1", "Model", "") POD(""), NULL},
	{OBJECT("networking.k8s.io/v1", "Ingress", ""), NULL},
};

static const struct example unreadable[] = {
	{"{apiVersion: kustomize.config.k8s.io/v1beta1, kind: Kustomization}", "kubectl kustomize DIR |"},
	{"{apiVersion: kustomize.config.k8s.io/v1alpha1, kind: Component}", "kubectl kustomize DIR |"},
	{"{kind: Kustomization, resources: [a]}", "kubectl kustomize DIR |"},
	{"resources: [../base]", "kubectl kustomize DIR |"},
	{"{apiVersion: v2, name: a, version: 1.0.0}", "helm template DIR |"},
};
/* clang-format on */

static const char *first_fault(const struct shk_dry_run_request *request)
{
	for (size_t i = 0; i < request->order.n_pods; i++) {
		const struct shk_pod *pod = request->order.pods[i];

		if (pod->n_needs > 0 && pod->needs[0].fault)
			return pod->needs[0].fault;
	}
	return NULL;
}

static const char *first_warning(const struct shk_dry_run_request *request)
{
	for (size_t i = 0; i < request->manifest.n_caveats; i++) {
		if (shk_str_starts(request->manifest.caveats[i], SHK_CAVEAT_WARNING))
			return request->manifest.caveats[i];
	}
	return NULL;
}

static void check(const struct example *example,
		  const char *(*first)(const struct shk_dry_run_request *))
{
	struct shk_arena arena = {0};
	struct shk_dry_run_request request = {.n_hypothetical = 0};
	struct shk_error err;

	expect_ok(shk_dry_run_decode(shk_sv(example->text), true, NULL, &arena, &request, &err),
		  &err, example->text);

	const char *said = first(&request);

	if (example->words ? !said || !strstr(said, example->words) : said != NULL)
		fail_msg("%s: %s", example->text, said ? said : "nothing");
	shk_arena_fini(&arena);
}

static void test_invalid(void **)
{
	for (size_t i = 0; i < N(invalid); i++)
		check(&invalid[i], first_fault);
}

static void test_warned(void **)
{
	for (size_t i = 0; i < N(warned); i++)
		check(&warned[i], first_warning);
}

static void test_unreadable(void **)
{
	struct shk_arena arena = {0};
	struct shk_dry_run_request request;
	struct shk_error err;

	for (size_t i = 0; i < N(unreadable); i++) {
		const char *text = unreadable[i].text;

		expect_error(shk_dry_run_decode(shk_sv(text), true, NULL, &arena, &request, &err),
			     &err, SHK_E_INPUT, "", unreadable[i].words, text);
	}
	shk_arena_fini(&arena);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_invalid),
	    cmocka_unit_test(test_warned),
	    cmocka_unit_test(test_unreadable),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
