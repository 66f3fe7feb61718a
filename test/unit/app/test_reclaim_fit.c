/* test_reclaim_fit.c - reclaim evicts only the pods whose eviction lets the Pending pod run. */
#include "../state/fixture.h"

#include "reclaim_round.h"
#include "pod_text.h"

#define N(array) (sizeof(array) / sizeof(array)[0])
#define ONE      "'nvidia.com/gpu':1"
#define RDMA     ONE ",'rdma/ib':1"
#define GOING    "'deletionTimestamp':'2099-01-01T00:00:00Z',"
#define STUCK    "'deletionTimestamp':'2020-01-01T00:00:00Z',"
#define ALL      "'namespaceSelector':{},"
#define PVC      "'volumes':[{'persistentVolumeClaim':{'claimName':'c'}}],"

/* Names that start with v are of the tenant with the guarantee. The label app is the name without
 * its digit. */
struct sketch {
	const char *name;
	const char *node; /* "": Pending */
	const char *limits;
	const char *spec;
	const char *metadata;
	const char *status;
};

#define POD(...)             {.name = __VA_ARGS__}
#define ON(where, resources) .node = (where), .limits = (resources)
#define BORROWERS POD("a1", ON("n1", ONE)), POD("b1", ON("n1", ONE), .spec = "'priority':1,")

static const struct {
	const char *expected;
	struct sketch pods[6];
} rows[] = {
    {"v1<-a1", {BORROWERS, POD("v1", ON("", ONE))}},
    /* A terminating pod frees all that it has, with or without GPUs. */
    {"",
     {POD("a1", ON("n1", ONE ",'cpu':8")), POD("b1", ON("n1", ONE ",'cpu':6"), .metadata = GOING),
      POD("v1", ON("", ONE ",'cpu':8"))}},
    {"",
     {POD("a1", ON("n1", ONE ",'cpu':8")), POD("c1", ON("n1", "'cpu':6"), .metadata = GOING),
      POD("v1", ON("", ONE ",'cpu':8"))}},
    /* One that terminates slowly is awaited too. */
    {"",
     {POD("a1", ON("n1", ONE)),
      POD("b1", ON("n1", ONE), .spec = "'priority':1,'terminationGracePeriodSeconds':600,",
	  .metadata = GOING),
      POD("v1", ON("", ONE))}},
    /* One that should have been gone long ago is neither awaited nor a victim. */
    {"v1<-a1",
     {POD("a1", ON("n1", ONE), .spec = "'priority':1,"),
      POD("b1", ON("n1", ONE), .metadata = STUCK), POD("v1", ON("", ONE))}},
    /* CPU that is promised to a nominated pod, or not yet freed by a resize. */
    {"",
     {BORROWERS, POD("c1", ON("", "'cpu':12"), .status = "'nominatedNodeName':'n1'"),
      POD("v1", ON("", ONE ",'cpu':8"))}},
    {"",
     {BORROWERS,
      POD("c1", ON("n1", "'cpu':1"),
	  .status = "'containerStatuses':[{'name':'c','resources':{'requests':{'cpu':'12'}}}]"),
      POD("v1", ON("", ONE ",'cpu':8"))}},
    /* The node allows four pods. */
    {"v1<-a1",
     {POD("a1", ON("n1", ONE)), POD("c1", ON("n1", "")), POD("c2", ON("n1", "")),
      POD("c3", ON("n1", "")), POD("v1", ON("", ONE))}},
    {"",
     {POD("a1", ON("n1", ONE)), POD("c1", ON("n1", "")), POD("c2", ON("n1", "")),
      POD("c3", ON("n1", "")), POD("c4", ON("n1", "")), POD("v1", ON("", ONE))}},
    {"", {BORROWERS, POD("v1", ON("", ONE ",'ephemeral-storage':'11Gi'"))}},
    /* Anti-affinity, in both directions. */
    {"",
     {POD("v0", ON("n1", ONE)), POD("a1", ON("n1", ONE)),
      POD("v1", ON("", ONE), .spec = APART("host", APP("v")))}},
    {"",
     {BORROWERS, POD("c1", ON("n2", ""), .spec = APART("zone", ALL APP("v"))),
      POD("v1", ON("", ONE))}},
    {"v1<-b1", {BORROWERS, POD("v1", ON("", ONE), .spec = APART("host", ALL APP("b")))}},
    {"v1<-a1",
     {POD("a1", ON("n1", ONE), .spec = APART("host", ALL APP("v"))), POD("v1", ON("", ONE))}},
    {"v1<-a1",
     {BORROWERS, POD("v1", ON("", ONE), .spec = APART("host", APP("v"))),
      POD("v2", ON("", ONE), .spec = APART("host", APP("v")))}},
    {"",
     {BORROWERS, POD("v1", ON("", ONE), .status = "'nominatedNodeName':'n1'"),
      POD("v2", ON("", ONE), .spec = APART("host", APP("v")))}},
    /* The target of an affinity stays, also during later plans. */
    {"v1<-b1", {BORROWERS, POD("v1", ON("", ONE), .spec = NEAR("host", ALL APP("a")))}},
    {"v1<-b1",
     {BORROWERS, POD("v1", ON("", ONE), .spec = NEAR("host", ALL APP("a"))),
      POD("v2", ON("", ONE))}},
    {"", {BORROWERS, POD("v1", ON("", ONE), .spec = NEAR("host", APP("absent")))}},
    {"v1<-a1", {BORROWERS, POD("v1", ON("", ONE), .spec = NEAR("host", APP("v")))}},
    {"",
     {BORROWERS, POD("v0", ON("n1", "")),
      POD("v1", ON("", ONE), .spec = SPREAD("host", APP("v")))}},
    {"",
     {BORROWERS, POD("c1", ON("n1", ""), .spec = PORT("'hostPort':80")),
      POD("v1", ON("", ONE), .spec = PORT("'hostPort':80"))}},
    /* Other extended resources. */
    {"v1<-b1",
     {POD("a1", ON("n1", ONE)), POD("b1", ON("n1", RDMA), .spec = "'priority':1,"),
      POD("v1", ON("", RDMA))}},
    {"", {BORROWERS, POD("v1", ON("", ONE ",'example.com/nic':1"))}},
    /* What cannot be evaluated. */
    {"", {BORROWERS, POD("v1", ON("", ONE), .spec = PVC)}},
    {"", {BORROWERS, POD("v1", ON("", ONE ",'hugepages-1Gi':'2Gi'"))}},
    {"", {BORROWERS, POD("v1", ON("", ONE), .spec = APART("host", "'labelSelector':7"))}},
};

static const char *or_empty(const char *text)
{
	return text ? text : "";
}

static void add_pod(struct fixture *f, const struct sketch *pod, struct shk_arena *arena)
{
	fixture_raw(
	    f, double_quoted(shk_arena_printf(
		   arena,
		   "{'kind':'Pod','apiVersion':'v1','metadata':{%s'name':'%s','uid':'%s','"
		   "namespace':'%c','labels':{'app':'%.1s'}},'spec':{%s'nodeName':'%s','containers'"
		   ":[{'name':'c','resources':{'limits':{%s}}}]},'status':{%s}}",
		   or_empty(pod->metadata), pod->name, pod->name, *pod->name == 'v' ? 'v' : 'a',
		   pod->name, or_empty(pod->spec), pod->node, pod->limits, or_empty(pod->status))));
}

static void boot(struct fixture *f, const struct sketch *pods, size_t n, struct shk_arena *arena)
{
	fixture_init(f);
	fixture_raw(
	    f,
	    double_quoted(shk_arena_strdup(
		arena,
		"{'kind':'Node','apiVersion':'v1','metadata':{'name':'n1','labels':{'host':'n1','"
		"zone':'1','nvidia.com/gpu.product':'NVIDIA-L40S','nvidia.com/"
		"gpu.count':'2','nvidia.com/gpu.replicas':'1'}},'status':{'capacity':{'nvidia.com/"
		"gpu':'2'},'allocatable':{'cpu':'16','pods':'4','ephemeral-storage':'10Gi','rdma/"
		"ib':'1','nvidia.com/gpu':'2'},'conditions':[{'type':'Ready','status':'True'}]}},"
		"{'kind':'Node','apiVersion':'v1','metadata':{'name':'n2','labels':{'host':'n2','"
		"zone':'1'}}}")));
	for (size_t i = 0; i < n && pods[i].name; i++)
		add_pod(f, &pods[i], arena);
	fixture_apply_file(
	    f, "d.yaml",
	    "apiVersion: shikiri.dev/v1\nkind: Tenant\nmetadata: {name: vision}\n"
	    "spec: {namespaces: [v], quota: {gpuEquivalents: {guaranteed: 2}}}\n---\n"
	    "apiVersion: shikiri.dev/v1\nkind: Tenant\nmetadata: {name: audio}\n"
	    "spec: {namespaces: [a], quota: {gpuEquivalents: {guaranteed: 0}}}\n");
	fixture_boot(f);
}

/* "pod<-victim" for each victim of each plan. With is_offered, filter was asked about v1 on n1. */
static const char *plan(const struct sketch *pods, size_t n_pods, bool is_offered,
			struct shk_arena *arena)
{
	static struct fixture f;
	struct shk_waitlist *waitlist = shk_waitlist_new();
	const struct shk_reclaim_env env = {
	    .reclaims = shk_reclaims_new(), .round = 1, .now_ms = 1000000};
	struct shk_node_set offered = shk_node_set_new(arena, 2);
	const struct shk_edition *edition;
	const struct shk_reclaim_plan *plans;
	const char *text = "";
	size_t n;

	boot(&f, pods, n_pods, arena);
	edition = f.boot.state->current;
	shk_node_set_add(&offered, edition->directory->slots[0]);
	if (is_offered)
		shk_waitlist_asked(waitlist, "v1", "vision", &offered, SHK_REASON_CARDS_BUSY, 1);
	reclaim_round(edition, f.env.now_s + 3600, waitlist, env);
	plans = shk_reclaims_list(env.reclaims, arena, &n);
	for (size_t i = 0; i < n; i++) {
		for (size_t k = 0; k < plans[i].n_victims; k++)
			text = shk_arena_printf(arena, "%s%s<-%s", text, plans[i].name,
						plans[i].victims[k].name);
	}
	shk_reclaims_free(env.reclaims);
	shk_waitlist_free(waitlist);
	fixture_fini(&f);
	return text;
}

static void an_eviction_lets_the_pod_run(void **)
{
	struct shk_arena arena = {0};

	for (size_t i = 0; i < N(rows); i++) {
		const char *got = plan(rows[i].pods, N(rows[i].pods), false, &arena);

		if (strcmp(got, rows[i].expected) != 0)
			fail_msg("row %zu: \"%s\", not \"%s\"", i, got, rows[i].expected);
	}
	shk_arena_fini(&arena);
}

static void volumes_suit_a_node_that_the_scheduler_offered(void **)
{
	static const struct sketch pods[] = {BORROWERS, POD("v1", ON("", ONE), .spec = PVC)};
	struct shk_arena arena = {0};

	assert_string_equal(plan(pods, N(pods), true, &arena), "v1<-a1");
	shk_arena_fini(&arena);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(an_eviction_lets_the_pod_run),
	    cmocka_unit_test(volumes_suit_a_node_that_the_scheduler_offered),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
