/* test_gpu_health.c - how long GPU faults last, and which nodes they cordon. */
#include "fixture.h"

#include "shikiri/core/gpu_health.h"
#include "shikiri/core/node_health.h"

static const struct shk_gpu_fault xid[2] = {{SHK_GPU_FAULT_XID, 0, 79, 0, "GPU-0"}};
static const struct shk_gpu_fault moved[2] = {{SHK_GPU_FAULT_XID, 1, 79, 0, "GPU-0"}};
static const struct shk_gpu_fault heat[2] = {{SHK_GPU_FAULT_HEAT, 1, 90, 0, "GPU-1"}};
static const struct shk_gpu_fault hotter[2] = {{SHK_GPU_FAULT_HEAT, 1, 95, 0, "GPU-1"}};
static const struct shk_gpu_fault condition[2] = {
    {SHK_GPU_FAULT_CONDITION, -1, 0, 0, "GPUMissing=True"}};

static void faults_last_until_a_reboot(void **)
{
	static const struct {
		struct shk_gpu_health before;
		struct shk_gpu_findings seen;
		struct shk_gpu_health after;
	} rows[] = {
	    {{"n", "", NULL, NULL, false}, {"1", xid, true, 0}, {"n", "1", xid, NULL, false}},
	    {{"n", "1", xid, NULL, true}, {"1", NULL, true, 0}, {"n", "1", xid, NULL, true}},
	    {{"n", "1", xid, NULL, true}, {"2", NULL, true, 0}, {"n", "", NULL, NULL, false}},
	    {{"n", "1", condition, NULL, true}, {"1", NULL, true, 0}, {"n", "", NULL, NULL, false}},
	    {{"n", "1", NULL, xid, false}, {"2", xid, true, 0}, {"n", "2", xid, NULL, false}},
	    {{"n", "1", NULL, xid, false}, {"1", NULL, false, 0}, {"n", "1", NULL, xid, false}},
	    {{"n", "1", NULL, xid, false}, {"1", moved, true, 0}, {"n", "1", NULL, xid, false}},
	    {{"n", "1", NULL, condition, false},
	     {"1", NULL, false, 0},
	     {"n", "", NULL, NULL, false}},
	    {{"n", "1", heat, NULL, true}, {"1", NULL, true, 1}, {"n", "1", heat, NULL, true}},
	    {{"n", "1", heat, NULL, true}, {"1", NULL, true, 2}, {"n", "", NULL, NULL, false}},
	    {{"n", "1", heat, NULL, true}, {"2", NULL, false, 0}, {"n", "", NULL, NULL, false}},
	    {{"n", "1", NULL, heat, false}, {"1", NULL, true, 0}, {"n", "1", NULL, heat, false}},
	    {{"n", "1", NULL, heat, false}, {"1", hotter, true, 0}, {"n", "1", NULL, heat, false}},
	};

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

static void a_list_is_limited(void **)
{
	struct shk_gpu_faults faults = {0};
	struct shk_gpu_fault fault = *xid;

	for (fault.code = 0; fault.code <= SHK_GPU_FAULTS_MAX; fault.code++)
		shk_gpu_faults_add(&faults, &fault, &town.arena);
	assert_int_equal(shk_gpu_faults_size(faults.list), (SHK_GPU_FAULTS_MAX + 1) * sizeof fault);
}

static void a_page_fault_is_an_application_error(void **)
{
	assert_true(shk_xid_is_from_application(31));
	assert_false(shk_xid_is_from_application(79));
}

static void conditions_cordon_a_limited_share_of_gpu_nodes(void **state)
{
	const struct shk_gpu_fault *conditions[] = {NULL, NULL, condition, condition, condition};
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
		town_node(&town, "cpu")->facts.gpu_conditions = condition;
		for (size_t k = 0; k < N(conditions); k++)
			town_cards(&town, shk_arena_printf(&town.arena, "n%zu", k), 1)
			    ->facts.gpu_conditions = conditions[k];
		town_settle(&town);
		shk_draft_gpu_conditions(&town.draft);
		town_decide(&town, gpu_pod("p", "a", 1));
		assert_int_equal(town.decision.n_feasible, rows[i].n_feasible);
	}
}

static void a_healthy_copy_keeps_the_taints_of_its_pool(void **)
{
	const struct shk_taint taints[] = {{"node.kubernetes.io/unreachable", "", "NoExecute"},
					   {"ToBeDeletedByClusterAutoscaler", "1", "NoSchedule"},
					   {"karpenter.sh/disrupted", "", "NoSchedule"},
					   {GPU, "", "NoSchedule"}};
	struct shk_node_facts facts = {.taints = taints, .n_taints = 4, .unschedulable = true};

	shk_node_make_healthy(&facts, &town.arena);
	assert_true(facts.ready && !facts.unschedulable);
	assert_int_equal(facts.n_taints, 1);
	assert_string_equal(facts.taints[0].key, GPU);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(faults_last_until_a_reboot),
	    TEST(a_list_is_limited),
	    TEST(a_page_fault_is_an_application_error),
	    TEST(conditions_cordon_a_limited_share_of_gpu_nodes),
	    TEST(a_healthy_copy_keeps_the_taints_of_its_pool),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
