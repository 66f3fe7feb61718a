/* test_plan_preempt.c - preemption and reclaim in dry runs. */
#include "fixture.h"

static struct shk_pod *ranked(const char *name, int64_t priority, int64_t gpus)
{
	struct shk_pod *pod = gpu_pod(name, "a", gpus);

	pod->priority = priority;
	return pod;
}

static void victims_have_the_lowest_priority_then_the_latest_start(void **)
{
	struct shk_pod *pod = ranked("new", 9, 1);

	town_cards(&town, "n", 3);
	town_settle(&town);
	add_pod(ranked("early", 1, 1), "n")->started_s = 100;
	add_pod(ranked("late", 1, 1), "n")->started_s = 200;
	add_pod(ranked("high", 2, 1), "n")->started_s = 300;
	add_pod(ranked("cpu", 0, 0), "n");
	expect_detail(pod, "preempting 1 pod: late");
	assert_int_equal(dry_run(ranked("new", 2, 3)).outcome, SHK_OUTCOME_NO_FIT);
	pod->node_name = "n";
	assert_int_equal(dry_run(pod).outcome, SHK_OUTCOME_NO_FIT);
	pod->node_name = NULL;
	pod->never_preempts = true;
	assert_int_equal(dry_run(pod).outcome, SHK_OUTCOME_NO_FIT);
}

static void the_node_with_the_lowest_victim_wins(void **)
{
	const char *nodes[] = {"n1", "n2", "n3"};
	const int64_t priorities[] = {2, 1, 3};

	for (size_t i = 0; i < N(nodes); i++)
		town_cards(&town, nodes[i], 1);
	town_settle(&town);
	for (size_t i = 0; i < N(nodes); i++)
		add_pod(ranked(nodes[i], priorities[i], 1), nodes[i]);
	assert_string_equal(dry_run(ranked("new", 9, 1)).pods[0].node, "n2");
}

static void long_lists_of_victims_are_cut(void **)
{
	town_cards(&town, "n", 10);
	town_settle(&town);
	for (int i = 0; i < 10; i++)
		add_pod(ranked(shk_arena_printf(&town.arena, "p%d", i), 0, 1), "n");
	expect_detail(ranked("new", 9, 10), " and 2 more");
}

static void pods_without_gpus_preempt_for_cpu(void **)
{
	struct shk_pod *pod = ranked("new", 9, 0);

	town_node(&town, "down")->facts.ready = false;
	town_node(&town, "n");
	town_node(&town, "small")->facts.load.cpu_milli = 1000;
	town_node(&town, "unready")->facts.ready = false;
	town_settle(&town);
	add_pod(ranked("old", 0, 0), "n");
	pod->load.cpu_milli = 64000;
	expect_detail(pod, "fits on n after preempting 1 pod: old");
	pod->priority = 0;
	expect_detail(pod, "requests 64 of cpu, 63 free");
}

static void a_pdb_protects_a_pod_while_there_is_another_victim(void **)
{
	static const struct shk_pair label = {"app", "db"};
	static const struct shk_requirement has_app = {.key = "app", .op = SHK_SELECTOR_EXISTS};
	static const struct shk_budget pdb = {"a", "db", .selector = {&has_app, 1}};
	static const struct shk_budget *const pdbs[] = {&pdb};

	town_cards(&town, "n", 2);
	town_settle(&town);
	add_pod(ranked("db", 1, 1), "n")->labels = (struct shk_labels){&label, 1};
	add_pod(ranked("web", 2, 1), "n");
	order.cluster.pdbs = pdbs;
	order.cluster.n_pdbs = 1;
	expect_detail(ranked("new", 9, 1), "preempting 1 pod: web");
	expect_detail(ranked("new", 2, 1), "preempting 1 pod: db");
}

static void preemption_for_quota_needs_the_policy_setting(void **)
{
	town_quota(town.tenants[0], "gpuEquivalents", 1, 1, -1);
	town_cards(&town, "n", 8);
	town_settle(&town);
	add_pod(ranked("old", 0, 1), "n");
	assert_int_equal(dry_run(ranked("new", 9, 1)).outcome, SHK_OUTCOME_QUOTA_EXCEEDED);
	town.policy.preempt_for_our_refusals = true;
	expect_detail(ranked("new", 9, 1), "preempting 1 pod: old");
	assert_int_equal(dry_run(ranked("new", 0, 1)).outcome, SHK_OUTCOME_QUOTA_EXCEEDED);
	assert_true(shk_reason_invites_preemption(SHK_REASON_QUOTA_BORROW_UNAVAILABLE));
	assert_true(shk_reason_invites_preemption(SHK_REASON_TRUST_BOUNDARY));
	assert_false(shk_reason_invites_preemption(SHK_REASON_BUDGET_SPENT));
}

static void reclaim_evicts_unprotected_borrowers_without_naming_them(void **)
{
	static const struct shk_budget pdb = {"b", "all", .selects_all = true};
	static const struct shk_budget *const pdbs[] = {&pdb};
	struct shk_pod *pod = ranked("new", 0, 1);

	town_quota(town.tenants[0], "gpuEquivalents", 1, 1, 1);
	town_quota(town.tenants[1], "gpuEquivalents", 0, 2, -1);
	town_cards(&town, "n", 1);
	town_settle(&town);
	add_pod(gpu_pod("borrower", "b", 1), "n")->phase = SHK_PHASE_RUNNING;
	add_pod(gpu_pod("cpu", "b", 0), "n");
	assert_string_equal(dry_run(pod).pods[0].node, "");
	order.cluster.reclaim_evicts = true;
	assert_string_equal(dry_run(pod).pods[0].detail, "fits on n after reclaim evicts 1 pod");
	assert_string_equal(dry_run(gpu_pod("second", "b", 1)).pods[0].node, "");
	order.cluster.pdbs = pdbs;
	order.cluster.n_pdbs = 1;
	assert_string_equal(dry_run(pod).pods[0].node, "");
	pod = ranked("no-gpus", 0, 0);
	pod->load.cpu_milli = 64000;
	assert_int_equal(dry_run(pod).outcome, SHK_OUTCOME_NO_FIT);
}

static void a_cluster_without_nodes_has_no_victims(void **)
{
	town_settle(&town);
	order.cluster.reclaim_evicts = true;
	assert_int_equal(dry_run(ranked("new", 9, 1)).outcome, SHK_OUTCOME_NO_FIT);
}

static void a_band_that_preempts_nothing_gets_no_victims(void **)
{
	town.bands[town.n_bands++] = (struct shk_band){
	    .name = "batch", .min_priority = 5, .max_priority = 5, .lists_preempts = true};
	town_cards(&town, "n", 1);
	town_settle(&town);
	add_pod(ranked("old", 0, 1), "n");
	order.cluster.reclaim_evicts = true;
	assert_int_equal(dry_run(ranked("new", 4, 1)).outcome, SHK_OUTCOME_FITS_WITH_PREEMPTION);
	assert_int_equal(dry_run(ranked("new", 5, 1)).outcome, SHK_OUTCOME_NO_FIT);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(victims_have_the_lowest_priority_then_the_latest_start),
	    TEST(the_node_with_the_lowest_victim_wins),
	    TEST(long_lists_of_victims_are_cut),
	    TEST(pods_without_gpus_preempt_for_cpu),
	    TEST(a_pdb_protects_a_pod_while_there_is_another_victim),
	    TEST(preemption_for_quota_needs_the_policy_setting),
	    TEST(reclaim_evicts_unprotected_borrowers_without_naming_them),
	    TEST(a_cluster_without_nodes_has_no_victims),
	    TEST(a_band_that_preempts_nothing_gets_no_victims),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
