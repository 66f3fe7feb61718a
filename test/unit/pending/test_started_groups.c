/* A nomination counts before its victims have gone. It must leave no group partly bound. */
#include "fixture.h"

static bool is_never_idle(void *, const struct shk_alloc *)
{
	return false;
}

static void reclaim_waits_until_the_group_is_bound(void **)
{
	static const struct shk_reclaim_input input = {.is_idle = is_never_idle};

	reclaim = &input;
	run("a-1", 3, "n1");
	put("a1", 4, "n2", "Running", GROUP("2"));
	put("a2", 1, "", "Pending", GROUP("2"));
	pend("v1", 3);
	replan(0);
	assert_string_equal(shk_pending_member(plan, "a2")->turn->node, "n1");
	assert_int_equal(plan->n_reclaims, 0);
	put("a2", 1, "n1", "Running", GROUP("2"));
	replan(1);
	replan(1);
	assert_int_equal(plan->n_reclaims, 1);
	assert_string_equal(plan->reclaims->victims->name, "a-1");
}

static void a_started_group_takes_quota_before_a_nomination(void **)
{
	fixture_apply(
	    &live->f,
	    TENANT("vision", "{namespaces: [v], quota: {gpuEquivalents: {ceiling: \"5\"}}}"), false,
	    false);
	put("v1", 1, "n1", "Running", GROUP("2"));
	run("a-victim", 4, "n2");
	live_raw(live, SHK_KUBE_PODS, SHK_FACT_PUT,
		 "{\"metadata\":{\"name\":\"v0\",\"namespace\":\"v\",\"uid\":\"v0\"},\"spec\":{"
		 "\"schedulerName\":\"s\",\"containers\":[{\"resources\":{\"limits\":{"
		 "\"nvidia.com/gpu\":\"4\"}}}]},\"status\":{\"nominatedNodeName\":\"n2\"}}");
	put("v2", 1, "", "Pending", GROUP("2"));
	pend("v3", 1);
	replan(0);
	assert_string_equal(filter("v3", "n1"), "QuotaCeiling");
	assert_string_equal(filter("v2", "n1"), "");
}

/* Both tenants are within their guarantee, and v1 is idle until v2 runs. */
static void a_started_group_reserves_before_other_guarantees_start(void **)
{
	fixture_apply(&live->f, AUDIO("{guaranteed: 4, lendable: 4}"), false, false);
	put("v1", 1, "n1", "Running", GROUP("2"));
	live_node(live, "n1", "", 1);
	run("a-1", 3, "n2");
	put("v2", 3, "", "Pending", GROUP("2"));
	pend("a1", 1);
	replan(0);
	assert_string_equal(filter("a1", "n2"), "Queued");
	assert_true(entry("v2")->is_entitled);
	assert_string_equal(entry("v2")->reservation.nodes[0], "n2");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(reclaim_waits_until_the_group_is_bound),
	    TEST(a_started_group_takes_quota_before_a_nomination),
	    TEST(a_started_group_reserves_before_other_guarantees_start),
	};

	return cmocka_run_group_tests_name("pending started groups", tests, NULL, NULL);
}
