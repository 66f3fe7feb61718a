/* The quota gate's decision. All pods are of the tenant vision. A pod's name is one letter, and
 * pods of the same age go in alphabetical order. */
#include "../state/live.h"

#include <string.h>

#include "shikiri/mirror/world.h"
#include "shikiri/pending/gate.h"

#define VISION(spec)                                                                               \
	"apiVersion: shikiri.dev/v1\nkind: Tenant\nmetadata: {name: vision}\n"                     \
	"spec: {namespaces: [v], " spec "}\n"
#define CEILING(unit, amount) VISION("quota: {" unit ": {ceiling: \"" amount "\"}}")
#define GPUS(amount)          CEILING("gpuEquivalents", amount)
#define OWNER(quota)                                                                               \
	"---\napiVersion: shikiri.dev/v1\nkind: Tenant\nmetadata: {name: owner}\n"                 \
	"spec: {namespaces: [o], quota: {" quota "}}\n"
#define GROUP(size)                                                                                \
	",\"labels\":{\"shikiri.dev/pod-group\":\"g\"},"                                           \
	"\"annotations\":{\"shikiri.dev/pod-group-size\":\"" size "\"}"
#define JOB(size)                                                                                  \
	",\"ownerReferences\":[{\"apiVersion\":\"batch/v1\",\"kind\":\"Job\",\"name\":\"j\","      \
	"\"uid\":\"j\",\"controller\":true}],"                                                     \
	"\"annotations\":{\"shikiri.dev/pod-group-size\":\"" size "\"}"
#define IN_LAB "\"nodeSelector\":{\"owner\":\"lab\"},"
#define LAB_TERM(values)                                                                           \
	"\"affinity\":{\"nodeAffinity\":{\"requiredDuringSchedulingIgnoredDuringExecution\":{"     \
	"\"nodeSelectorTerms\":[{\"matchExpressions\":[{\"key\":\"owner\",\"operator\":\"In\","    \
	"\"values\":[" values "]}]}]}}},"
#define PUT(...) put((struct sketch){.name = __VA_ARGS__})

/* By default a gated Pending pod that requests one GPU. */
struct sketch {
	char name;
	const char *resource;
	int count;
	int priority;
	bool is_ungated;
	const char *node;
	const char *phase;
	const char *meta;
	const char *spec;
};

static struct live *live;
static struct shk_arena arena;
static struct shk_gate_verdicts verdicts;

static int set_up(void **state)
{
	int status = live_set_up(state);

	live = *state;
	shk_arena_init(&arena, 0);
	return status;
}

static int tear_down(void **state)
{
	shk_arena_fini(&arena);
	return live_tear_down(state);
}

static void apply(const char *documents)
{
	fixture_apply(&live->f, documents, false, false);
	assert_int_equal(live->f.status, SHK_OK);
}

/* The uids are in the opposite order of the names. */
static const char *uid_of(char name)
{
	return shk_arena_printf(&arena, "uid-%d", 999 - name);
}

static void put(struct sketch pod)
{
	const char *gate = "\"schedulingGates\":[{\"name\":\"" SHK_QUOTA_GATE "\"}],";
	const char *phase = pod.node ? "Running" : "Pending";

	live_raw(live, SHK_KUBE_PODS, SHK_FACT_PUT,
		 shk_arena_printf(
		     &arena,
		     "{\"metadata\":{\"name\":\"%c\",\"namespace\":\"v\",\"uid\":\"%s\"%s},"
		     "\"spec\":{%s%s\"priority\":%d,\"nodeName\":\"%s\",\"containers\":[{"
		     "\"resources\":{\"limits\":{\"%s\":\"%d\"}}}]},\"status\":{\"phase\":\"%s\"}}",
		     pod.name, uid_of(pod.name), pod.meta ? pod.meta : "", pod.spec ? pod.spec : "",
		     pod.node || pod.is_ungated ? "" : gate, pod.priority, pod.node ? pod.node : "",
		     pod.resource ? pod.resource : GPU, pod.count ? pod.count : 1,
		     pod.phase ? pod.phase : phase));
	live_deliver(live);
}

/* The names of the pods whose gate is to be removed, in order. */
static const char *allowed(void)
{
	verdicts = shk_gate_decide(live->f.boot.state->current, live->f.env.now_s, NULL, &arena);

	char *names = SHK_NEW_ARRAY(&arena, verdicts.n + 1, char);

	for (size_t i = 0, n = 0; i < verdicts.n; i++) {
		if (verdicts.items[i].by == SHK_GATED_BY_NOTHING)
			names[n++] = verdicts.items[i].pod->name[0];
	}
	return names;
}

/* As of the last call of allowed(). */
static void assert_gated(char name, const char *cause)
{
	const char *text = shk_gate_explain(&verdicts, uid_of(name), true, &arena);

	if (!text || !strstr(text, cause))
		fail_msg("\"%s\" lacks \"%s\"", text ? text : "", cause);
}

static void the_ceiling_is_filled_in_queue_order(void **)
{
	apply(GPUS("4"));
	PUT('r', .node = "n1");
	PUT('a', .count = 3);
	PUT('b');
	PUT('c');
	PUT('d');
	PUT('e', .priority = 1, .spec = "\"preemptionPolicy\":\"Never\",");
	assert_string_equal(allowed(), "ebc");
	assert_gated('a', "ceiling of 4 gpuEquivalents. Its running and ungated pods use 2, and "
			  "the pod needs 3");
}

static void free_gpus_play_no_part(void **)
{
	apply(GPUS("100"));
	PUT('a', .count = 64);
	assert_string_equal(allowed(), "a");
}

static void ungated_pending_pods_count(void **)
{
	apply(GPUS("2"));
	PUT('u', .count = 2, .is_ungated = true);
	PUT('a', .priority = 9);
	assert_string_equal(allowed(), "");
	PUT('u', .count = 2, .is_ungated = true, .phase = "Failed");
	assert_string_equal(allowed(), "a");
}

static void set_depth(int64_t depth)
{
	struct shk_state *state = live->f.boot.state;
	struct shk_edition *old = state->current;
	struct shk_policy policy = old->policy->policy;
	struct shk_policy_object *object;
	struct shk_world world;

	policy.queue.gate_depth = depth;
	object = shk_policy_object_new(&policy);
	shk_world_begin(&world, state->current);
	shk_world_policy(&world, object);
	shk_object_unref(&object->head);
	state->current = shk_world_publish(&world, old->view.ledger_seq);
	shk_edition_unref(old);
}

static void the_depth_holds_only_pods_behind_others_like_them(void **)
{
	apply(GPUS("100"));
	set_depth(2);
	PUT('r', .count = 4, .node = "n1");
	PUT('s', .count = 4, .node = "n2");
	PUT('u', .is_ungated = true);
	PUT('a');
	PUT('b');
	PUT('c', .count = 2);
	PUT('d', .priority = 1);
	PUT('e', .meta = GROUP("2"));
	PUT('f', .meta = GROUP("2"));
	assert_string_equal(allowed(), "dacef");
	assert_gated('b', "queue.gateDepth");
}

static void the_depth_holds_no_pod_that_could_start(void **)
{
	apply(GPUS("100"));
	set_depth(1);
	PUT('r', .count = 4, .node = "n1");
	PUT('s', .count = 1, .node = "n2");
	for (const char *name = "abcde"; *name; name++)
		PUT(*name);
	assert_string_equal(allowed(), "abc");
}

static void the_depth_holds_no_pod_within_its_guarantee(void **)
{
	apply(VISION("quota: {gpuEquivalents: {guaranteed: \"11\", ceiling: \"20\"}}"));
	set_depth(1);
	PUT('r', .count = 4, .node = "n1");
	PUT('s', .count = 4, .node = "n2");
	for (const char *name = "abcde"; *name; name++)
		PUT(*name);
	assert_string_equal(allowed(), "abc");
}

static void a_pod_that_cannot_run_holds_back_none_that_could_start(void **)
{
	apply(GPUS("2"));
	PUT('u', .count = 2, .is_ungated = true, .spec = IN_LAB);
	PUT('a', .spec = IN_LAB);
	PUT('b');
	PUT('c');
	PUT('d');
	assert_string_equal(allowed(), "bc");
	assert_gated('a', "The largest ungated Pending pod is v/u");
}

static void a_group_that_cannot_run_whole_holds_back_no_pod(void **)
{
	apply(GPUS("9"));
	PUT('u', .count = 3, .meta = GROUP("3"), .is_ungated = true);
	PUT('v', .count = 3, .meta = GROUP("3"), .is_ungated = true);
	PUT('w', .count = 3, .meta = GROUP("3"), .is_ungated = true);
	PUT('a', .count = 4);
	assert_string_equal(allowed(), "a");
	PUT('w', .count = 1, .meta = GROUP("3"), .is_ungated = true);
	assert_string_equal(allowed(), "");
	PUT('w', .count = 1, .meta = GROUP("3"), .is_ungated = true, .spec = IN_LAB);
	assert_string_equal(allowed(), "a");
}

static void unlike_members_that_never_fit_together_hold_back_no_pod(void **)
{
	apply(GPUS("9"));
	PUT('u', .count = 3, .meta = GROUP("3"), .is_ungated = true);
	PUT('v', .count = 3, .meta = GROUP("3"), .is_ungated = true);
	PUT('w', .count = 2, .meta = GROUP("3"), .is_ungated = true);
	PUT('a', .count = 4);
	assert_string_equal(allowed(), "a");
}

static void pods_that_pass_one_that_cannot_run_need_gpus_of_their_own(void **)
{
	apply(GPUS("100"));
	PUT('r', .count = 2, .node = "n1");
	PUT('s', .count = 4, .node = "n2");
	PUT('u', .count = 86, .is_ungated = true);
	PUT('w', .is_ungated = true);
	PUT('x', .count = 7, .is_ungated = true, .spec = IN_LAB);
	PUT('a', .meta = GROUP("2"));
	PUT('b', .meta = GROUP("2"));
	PUT('c');
	PUT('d');
	assert_string_equal(allowed(), "c");
}

/* The cluster has two nodes of four GPUs, and one time-sliced GPU. */
static void a_borrower_stays_gated_for_kept_gpus(void **)
{
	static const struct {
		const char *guarantee;
		int count;
		const char *allowed;
	} cases[] = {
	    {"gpuEquivalents: {guaranteed: 9}", 1, ""}, /* it fits on the free node */
	    {"gpuEquivalents: {guaranteed: 9, lendable: 1}", 1, "a"},
	    {"gpuEquivalents: {guaranteed: 9}", 16, "a"}, /* a new node would be its own */
	    {"gpuEquivalents: {guaranteed: 10}", 16, ""},
	    {"gpuEquivalents: {guaranteed: 10}", 15, "a"}, /* new nodes have a GPU to spare */
	    {"memoryGiB: {guaranteed: 1000}", 16, ""},
	    {GPU ": {guaranteed: 16}", 16, ""},
	    {"nvidia.com/mig-1g.10gb: {guaranteed: 7}", 16, "a"},
	};

	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		print_message("case %zu\n", i);
		apply(shk_arena_printf(&arena, GPUS("100") OWNER("%s"), cases[i].guarantee));
		PUT('a', .count = cases[i].count);
		assert_string_equal(allowed(), cases[i].allowed);
		if (*cases[i].allowed == '\0')
			assert_gated('a', "kept for guarantees that other tenants do not lend");
	}
}

static void kept_gpus_hold_no_pod_within_its_guarantee(void **)
{
	apply(VISION("quota: {gpuEquivalents: {guaranteed: 2, ceiling: 8}}")
		  OWNER("gpuEquivalents: {guaranteed: 100}"));
	PUT('a', .count = 2);
	PUT('b');
	assert_string_equal(allowed(), "a");
}

static void kept_gpus_hold_no_pod_that_could_preempt(void **)
{
	apply(GPUS("100") OWNER("gpuEquivalents: {guaranteed: 8}"));
	PUT('r', .node = "n1");
	PUT('a');
	PUT('b', .priority = 1);
	assert_string_equal(allowed(), "b");
}

static void a_spent_budget_keeps_the_gate(void **)
{
	apply(VISION("budget: {gpuHours: \"1\", period: month}"));
	PUT('r', .count = 4, .node = "n1");
	PUT('a');
	assert_string_equal(allowed(), "a");
	live->f.env.now_s += 1800;
	assert_string_equal(allowed(), "");
	assert_gated('a', "has spent its gpuHours budget");
}

static void a_suspension_keeps_the_gate_on_gpu_pods(void **)
{
	apply(VISION("suspended: true"));
	PUT('a');
	PUT('b', .resource = "cpu");
	assert_string_equal(allowed(), "b");
	assert_gated('a', "tenant vision is suspended");
}

static void a_mig_slice_counts_as_its_fraction(void **)
{
	apply(GPUS("1"));
	PUT('a', .resource = "nvidia.com/mig-3g.40gb", .count = 2);
	PUT('b', .resource = "nvidia.com/mig-2g.20gb");
	PUT('c', .resource = MIG1);
	PUT('d', .resource = MIG1);
	assert_string_equal(allowed(), "ac");
}

static void a_replica_counts_as_on_the_node_that_offers_it(void **)
{
	apply(GPUS("1"));
	PUT('a', .resource = SHARED, .count = 3);
	PUT('b', .resource = SHARED);
	PUT('c', .resource = SHARED);
	assert_string_equal(allowed(), "ab");
}

static void each_victim_lets_one_preemptor_pass(void **)
{
	apply(GPUS("2"));
	PUT('r', .node = "n1", .priority = 1);
	PUT('s', .node = "n1", .priority = 5);
	PUT('a', .priority = 5, .count = 2);
	PUT('b', .priority = 5, .spec = "\"preemptionPolicy\":\"Never\",");
	PUT('c', .priority = 5);
	PUT('d', .priority = 5);
	assert_string_equal(allowed(), "c");
}

static void a_pool_ceiling_holds_pods_that_can_only_run_there(void **)
{
	apply("apiVersion: shikiri.dev/v1\nkind: NodePool\nmetadata: {name: lab}\n"
	      "spec: {nodeSelector: {matchLabels: {owner: lab}}}\n---\n" CEILING(
		  "gpuEquivalents@lab", "1"));
	PUT('a', .spec = IN_LAB);
	PUT('b', .spec = IN_LAB);
	PUT('c', .spec = LAB_TERM("\"lab\""));
	PUT('d', .spec = LAB_TERM("\"lab\",\"other\""));
	PUT('e');
	assert_string_equal(allowed(), "ade");
	assert_gated('c', "ceiling of 1 gpuEquivalents@lab");
}

static void a_group_is_ungated_whole(void **)
{
	apply(GPUS("2"));
	PUT('a', .meta = GROUP("3"));
	PUT('b', .meta = GROUP("3"));
	assert_string_equal(allowed(), "");
	assert_gated('a', "incomplete");
	PUT('c', .meta = GROUP("3"));
	PUT('d', .meta = GROUP("3"));
	assert_string_equal(allowed(), "");
	assert_gated('d', "the pod or its group needs 3");
	apply(GPUS("3"));
	assert_string_equal(allowed(), "abc");
	apply(GPUS("4"));
	assert_string_equal(allowed(), "abcd");
}

static void groups_of_one_are_single_pods(void **)
{
	apply(GPUS("2"));
	PUT('a', .meta = GROUP("1"), .count = 3);
	PUT('b', .meta = GROUP("1"));
	assert_string_equal(allowed(), "b");
}

static void a_partly_ungated_group_goes_first(void **)
{
	apply(GPUS("2"));
	PUT('a', .priority = 9);
	PUT('b', .meta = GROUP("2"), .is_ungated = true);
	PUT('c', .meta = GROUP("2"));
	assert_string_equal(allowed(), "c");
}

static void a_group_has_the_priority_of_its_lowest_member(void **)
{
	apply(GPUS("2"));
	PUT('a', .meta = GROUP("2"), .priority = 9);
	PUT('b', .meta = GROUP("2"));
	PUT('c', .priority = 5);
	assert_string_equal(allowed(), "c");
}

static void a_succeeded_member_counts_while_another_runs(void **)
{
	PUT('s', .meta = GROUP("3"), .node = "n1", .phase = "Succeeded");
	PUT('a', .meta = GROUP("3"));
	PUT('b', .meta = GROUP("3"));
	assert_string_equal(allowed(), "");
	PUT('b', .meta = GROUP("3"), .node = "n1");
	assert_string_equal(allowed(), "a");
}

static void a_succeeded_member_of_a_job_always_counts(void **)
{
	PUT('s', .meta = JOB("2"), .node = "n1", .phase = "Succeeded");
	PUT('a', .meta = JOB("2"));
	assert_string_equal(allowed(), "a");
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(the_ceiling_is_filled_in_queue_order),
	    TEST(free_gpus_play_no_part),
	    TEST(ungated_pending_pods_count),
	    TEST(the_depth_holds_only_pods_behind_others_like_them),
	    TEST(the_depth_holds_no_pod_that_could_start),
	    TEST(the_depth_holds_no_pod_within_its_guarantee),
	    TEST(a_pod_that_cannot_run_holds_back_none_that_could_start),
	    TEST(a_group_that_cannot_run_whole_holds_back_no_pod),
	    TEST(unlike_members_that_never_fit_together_hold_back_no_pod),
	    TEST(pods_that_pass_one_that_cannot_run_need_gpus_of_their_own),
	    TEST(a_borrower_stays_gated_for_kept_gpus),
	    TEST(kept_gpus_hold_no_pod_within_its_guarantee),
	    TEST(kept_gpus_hold_no_pod_that_could_preempt),
	    TEST(a_spent_budget_keeps_the_gate),
	    TEST(a_suspension_keeps_the_gate_on_gpu_pods),
	    TEST(a_mig_slice_counts_as_its_fraction),
	    TEST(a_replica_counts_as_on_the_node_that_offers_it),
	    TEST(each_victim_lets_one_preemptor_pass),
	    TEST(a_pool_ceiling_holds_pods_that_can_only_run_there),
	    TEST(a_group_is_ungated_whole),
	    TEST(groups_of_one_are_single_pods),
	    TEST(a_partly_ungated_group_goes_first),
	    TEST(a_group_has_the_priority_of_its_lowest_member),
	    TEST(a_succeeded_member_counts_while_another_runs),
	    TEST(a_succeeded_member_of_a_job_always_counts),
	};

	return cmocka_run_group_tests_name("quota gate", tests, NULL, NULL);
}
