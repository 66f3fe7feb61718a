/* test_gpu_health.c - how long GPU faults last, and which nodes they cordon. */
#include "fixture.h"

#include "shikiri/core/gpu_health.h"
#include "shikiri/core/node_health.h"

#define FAULT     SHK_FAULT_PREFIX "0: XID 79\n"
#define CONDITION "condition GpuUnhealthy\n"

static void faults_last_until_a_reboot(void **state)
{
	static const struct {
		struct shk_gpu_health before;
		struct shk_gpu_findings seen;
		struct shk_gpu_health after;
	} rows[] = {
	    {{"n", "", "", "", false}, {"1", FAULT, true}, {"n", "1", FAULT, "", false}},
	    {{"n", "1", FAULT, "", true}, {"1", "", true}, {"n", "1", FAULT, "", true}},
	    {{"n", "1", FAULT, "", true}, {"2", "", true}, {"n", "", "", "", false}},
	    {{"n", "1", CONDITION, "", true}, {"1", "", true}, {"n", "", "", "", false}},
	    {{"n", "1", "", FAULT, false}, {"2", FAULT, true}, {"n", "2", FAULT, "", false}},
	    {{"n", "1", "", FAULT CONDITION, false},
	     {"1", "", false},
	     {"n", "1", "", FAULT, false}},
	};

	(void)state;
	for (size_t i = 0; i < N(rows); i++) {
		struct shk_gpu_health next =
		    shk_gpu_health_next(&rows[i].before, &rows[i].seen, &town.arena);

		assert_true(shk_gpu_health_equals(&next, &rows[i].after));
		next.is_cordoned = !next.is_cordoned;
		assert_false(shk_gpu_health_equals(&next, &rows[i].after));
		next = rows[i].after;
		next.boot_id = "3";
		assert_false(shk_gpu_health_equals(&next, &rows[i].after));
	}
}

static void evidence_is_cut_between_lines(void **state)
{
	const struct shk_gpu_health none = shk_gpu_health_none("n");
	const struct shk_gpu_findings seen = {
	    .lines = shk_arena_printf(&town.arena, FAULT "%0100000d\n", 0)};

	(void)state;
	assert_string_equal(shk_gpu_health_next(&none, &seen, &town.arena).evidence, FAULT);
}

static void a_page_fault_is_an_application_error(void **state)
{
	(void)state;
	assert_true(shk_xid_is_from_application(31));
	assert_false(shk_xid_is_from_application(79));
}

static void conditions_cordon_a_limited_share_of_gpu_nodes(void **state)
{
	const char *conditions[] = {NULL, "", CONDITION, CONDITION, CONDITION};
	static const struct {
		enum shk_health_action action;
		int64_t max_micro;
		size_t n_feasible;
	} rows[] = {
	    {SHK_HEALTH_REPORT, 1000000, 5},
	    {SHK_HEALTH_CORDON, 1000000, 2},
	    {SHK_HEALTH_CORDON, 500000, 3},
	    {SHK_HEALTH_CORDON, 10000, 4},
	};

	for (size_t i = 0; i < N(rows); i++) {
		reset(state);
		town.policy.health.action = rows[i].action;
		town.policy.health.max_cordoned_micro = rows[i].max_micro;
		town_node(&town, "cpu")->facts.gpu_conditions = CONDITION;
		for (size_t k = 0; k < N(conditions); k++)
			town_cards(&town, shk_arena_printf(&town.arena, "n%zu", k), 1)
			    ->facts.gpu_conditions = conditions[k];
		town_settle(&town);
		shk_draft_gpu_conditions(&town.draft);
		town_decide(&town, gpu_pod("p", "a", 1));
		assert_int_equal(town.decision.n_feasible, rows[i].n_feasible);
	}
}

static void a_healthy_copy_keeps_the_taints_of_its_pool(void **state)
{
	const struct shk_taint taints[] = {{"node.kubernetes.io/unreachable", "", "NoExecute"},
					   {"ToBeDeletedByClusterAutoscaler", "1", "NoSchedule"},
					   {"karpenter.sh/disrupted", "", "NoSchedule"},
					   {GPU, "", "NoSchedule"}};
	struct shk_node_facts facts = {.taints = taints, .n_taints = 4, .unschedulable = true};

	(void)state;
	shk_node_make_healthy(&facts, &town.arena);
	assert_true(facts.ready && !facts.unschedulable);
	assert_int_equal(facts.n_taints, 1);
	assert_string_equal(facts.taints[0].key, GPU);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(faults_last_until_a_reboot),
	    TEST(evidence_is_cut_between_lines),
	    TEST(a_page_fault_is_an_application_error),
	    TEST(conditions_cordon_a_limited_share_of_gpu_nodes),
	    TEST(a_healthy_copy_keeps_the_taints_of_its_pool),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
