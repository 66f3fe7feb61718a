/* test_repartition_guarantee.c - what guarantees do to the plans for MIG layouts. */
#include "mig_sim.h"
#include "town.h"

static const struct sim_class small = {SIM_SMALL, .count = 1, .mean_life_s = SIM_DAY_S};
static const struct sim_class large = {SIM_LARGE, .count = 1, .mean_life_s = SIM_DAY_S};
static const struct sim_class urgent_small = {SIM_SMALL, .count = 1, .priority = 9};
static const struct sim_class urgent_whole = {SIM_WHOLE, .count = 1, .priority = 9};

static struct shk_pod *submit(struct sim *sim, const char *namespace_,
			      const struct sim_class *class_)
{
	struct shk_pod *pod = &sim_create_pod(sim, class_)->pod;

	pod->namespace_ = namespace_;
	return pod;
}

/* Starts n pods, with no layout change. */
static void run(struct sim *sim, const char *namespace_, const struct sim_class *class_, size_t n)
{
	size_t n_running = sim->running.n + n;

	for (size_t i = 0; i < n; i++)
		(void)submit(sim, namespace_, class_);
	sim->documents.n_mig_pools = 0;
	sim_tick(sim);
	sim->documents.n_mig_pools = 1;
	assert_int_equal(sim->running.n, n_running);
}

static struct shk_repartitions plan(struct sim *sim)
{
	struct shk_repartition_input input = sim_input(sim);

	input.may_evict = true;
	return shk_repartition_plan(&input, &sim->tick);
}

static void a_borrower_changes_only_what_is_not_kept(void **state)
{
	static const struct {
		const char *unit;
		int64_t guaranteed;
		int64_t lendable;
		size_t n_changes;
	} rows[] = {
	    {MIG3, 6, 0, 0}, {MIG3, 5, 0, 0}, {MIG3 "/H100", 3, 0, 1}, {MIG3, 6, 2, 1},
	    {MIG3, 6, 4, 2}, {MIG3, 9, 0, 0}, {MIG3 "/A100", 6, 0, 3}, {MIG2, 6, 0, 3},
	};

	(void)state;
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct sim sim;

		sim_init(&sim, (size_t[SIM_LAYOUTS]){0, 3}, 1);
		sim_guarantee(&sim, rows[i].unit, rows[i].guaranteed, rows[i].lendable);
		for (int k = 0; k < 21; k++)
			(void)submit(&sim, "lab", &urgent_small);
		assert_int_equal(plan(&sim).n, rows[i].n_changes);
		sim.policy.protects_same_unit = true;
		assert_int_equal(plan(&sim).n, 3);
		sim_fini(&sim);
	}
}

static void the_slices_of_guaranteed_pods_are_kept_once_they_end(void **state)
{
	struct sim sim;

	(void)state;
	sim_init(&sim, (size_t[SIM_LAYOUTS]){0, 1}, 1);
	sim_guarantee(&sim, MIG3, 2, 0);
	run(&sim, "owner", &large, 2);
	(void)submit(&sim, "lab", &urgent_small);
	(void)submit(&sim, "owner", &urgent_small);
	assert_int_equal(plan(&sim).n, 0);
	sim_fini(&sim);
}

static void a_busy_node_changes_if_the_empty_one_is_kept(void **state)
{
	struct shk_repartitions plans;
	struct sim sim;

	(void)state;
	sim_init(&sim, (size_t[SIM_LAYOUTS]){0, 2}, 1);
	sim_guarantee(&sim, MIG3, 2, 0);
	run(&sim, "lab", &large, 2);
	(void)submit(&sim, "lab", &small);
	plans = plan(&sim);
	assert_int_equal(plans.n, 1);
	assert_int_equal(plans.items[0].blockers.n, 2);
	sim_fini(&sim);
}

/* The two busy nodes would each get a large slice, but their drains may never end. */
static void no_change_relies_on_another_that_is_only_planned(void **state)
{
	static const struct shk_amount both[] = {{MIG2, 1, SHK_POOL_MIG}, {MIG3, 1, SHK_POOL_MIG}};
	struct shk_repartitions plans;
	struct sim sim;

	(void)state;
	sim_init(&sim, (size_t[SIM_LAYOUTS]){2, 1}, 1);
	sim.layouts[SIM_WHOLE] = (struct shk_mig_layout){"both", {both, 2}};
	sim_guarantee(&sim, MIG3, 2, 0);
	run(&sim, "lab", &small, 14);
	for (size_t i = 0; i < 2; i++) {
		(void)submit(&sim, "lab", &urgent_small);
		sim.pending.items[i]->need.resource = MIG2;
	}
	(void)submit(&sim, "lab", &small);
	plans = plan(&sim);
	assert_int_equal(plans.n, 2);
	assert_null(shk_repartition_find(&plans, "0002"));
	sim_fini(&sim);
}

/* Two large slices have six of the GPU's seven compute slices. */
static void a_tenant_may_change_the_gpus_of_its_general_guarantee(void **state)
{
	struct sim sim;

	(void)state;
	sim_init(&sim, (size_t[SIM_LAYOUTS]){1}, 1);
	sim_guarantee(&sim, "computeSlices", 7, 0);
	(void)submit(&sim, "owner", &large);
	assert_int_equal(plan(&sim).n, 1);
	sim_fini(&sim);
}

static void a_pod_within_its_guarantee_goes_first(void **state)
{
	struct shk_repartitions plans;
	const struct shk_pod *pod;
	struct sim sim;

	(void)state;
	sim_init(&sim, (size_t[SIM_LAYOUTS]){1}, 1);
	sim_guarantee(&sim, MIG3, 1, 1);
	run(&sim, "lab", &small, 7);
	(void)submit(&sim, "lab", &urgent_small);
	sim.pool.allows_mode_change = true;
	(void)submit(&sim, "lab", &urgent_whole);
	pod = submit(&sim, "owner", &large);
	plans = plan(&sim);
	assert_int_equal(plans.n, 1);
	assert_true(plans.items[0].is_entitled);
	assert_string_equal(plans.items[0].pods.items[0].uid, pod->uid);
	sim_fini(&sim);
}

static void pods_beyond_the_guarantee_do_not(void **state)
{
	struct shk_repartitions plans;
	struct sim sim;

	(void)state;
	sim_init(&sim, (size_t[SIM_LAYOUTS]){2}, 1);
	sim_guarantee(&sim, "gpuEquivalents", 1, 1);
	run(&sim, "lab", &small, 14);
	for (int i = 0; i < 4; i++)
		(void)submit(&sim, "owner", &large);
	plans = plan(&sim);
	assert_int_equal(plans.n, 2);
	assert_true(plans.items[0].is_entitled);
	assert_false(plans.items[1].is_entitled);
	sim_fini(&sim);
}

static void a_group_is_entitled_only_as_a_whole(void **state)
{
	static const struct shk_pod_group group = {.name = "job"};

	(void)state;
	for (int64_t guaranteed = 1; guaranteed <= 2; guaranteed++) {
		struct shk_repartition_input input;
		struct shk_pending_pod members[2];
		struct shk_repartitions plans;
		struct sim sim;

		sim_init(&sim, (size_t[SIM_LAYOUTS]){1}, 1);
		sim_guarantee(&sim, MIG3, guaranteed, guaranteed);
		for (size_t i = 0; i < 2; i++) {
			struct shk_pod *pod = submit(&sim, "owner", &large);

			pod->group = &group;
			members[i] = (struct shk_pending_pod){.pod = pod, .n_together = 2};
		}
		input = sim_input(&sim);
		input.pods = members;
		plans = shk_repartition_plan(&input, &sim.tick);
		assert_int_equal(plans.n, 1);
		assert_int_equal(plans.items[0].is_entitled, guaranteed == 2);
		sim_fini(&sim);
	}
}

static void no_drain_evicts_for_a_pod_that_reclaim_can_serve(void **state)
{
	struct shk_repartitions plans;
	struct sim sim;

	(void)state;
	sim_init(&sim, (size_t[SIM_LAYOUTS]){1, 1}, 1);
	sim_guarantee(&sim, "gpuEquivalents", 1, 1);
	run(&sim, "lab", &small, 1);
	run(&sim, "lab", &large, 2);
	(void)submit(&sim, "owner", &large);
	plans = plan(&sim);
	assert_int_equal(plans.n, 1);
	assert_false(plans.items[0].is_entitled);
	sim_fini(&sim);
}

/* The draining node has the owner's own pod, which it cannot evict. */
static void a_lender_drains_a_node_that_it_can_clear_and_ends_the_other_drain(void **state)
{
	struct shk_repartitions plans;
	struct shk_pod_ref served = {0};
	struct sim sim;

	(void)state;
	sim_init(&sim, (size_t[SIM_LAYOUTS]){2}, 1);
	sim_guarantee(&sim, "gpuEquivalents", 1, 1);
	run(&sim, "owner", &small, 1);
	run(&sim, "lab", &small, 13);
	sim.pool.allows_mode_change = true;
	served.uid = submit(&sim, "lab", &urgent_whole)->uid;
	sim.records.items[sim.records.n++] =
	    (struct shk_repartition){.node = sim.nodes[sim.running.items[0]->node].facts.name,
				     .to = sim.layouts[SIM_WHOLE].name,
				     .pods = {&served, 1},
				     .step = SHK_STEP_DRAINING};
	assert_string_equal(plan(&sim).items[0].node, sim.records.items[0].node);
	(void)submit(&sim, "owner", &large);
	plans = plan(&sim);
	assert_int_equal(plans.n, 1);
	assert_true(plans.items[0].is_entitled);
	assert_string_not_equal(plans.items[0].node, sim.records.items[0].node);
	sim_fini(&sim);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_borrower_changes_only_what_is_not_kept),
	    cmocka_unit_test(the_slices_of_guaranteed_pods_are_kept_once_they_end),
	    cmocka_unit_test(a_busy_node_changes_if_the_empty_one_is_kept),
	    cmocka_unit_test(no_change_relies_on_another_that_is_only_planned),
	    cmocka_unit_test(a_tenant_may_change_the_gpus_of_its_general_guarantee),
	    cmocka_unit_test(a_pod_within_its_guarantee_goes_first),
	    cmocka_unit_test(pods_beyond_the_guarantee_do_not),
	    cmocka_unit_test(a_group_is_entitled_only_as_a_whole),
	    cmocka_unit_test(no_drain_evicts_for_a_pod_that_reclaim_can_serve),
	    cmocka_unit_test(a_lender_drains_a_node_that_it_can_clear_and_ends_the_other_drain),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
