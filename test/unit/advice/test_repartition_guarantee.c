/* test_repartition_guarantee.c - what guarantees do to the plans for MIG layouts. */
#include <string.h>

#include "mig_sim.h"
#include "shikiri/wire/documents.h"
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

static void a_borrower_changes_only_what_is_not_kept(void **)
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

static void the_slices_of_guaranteed_pods_are_kept_once_they_end(void **)
{
	struct sim sim;

	sim_init(&sim, (size_t[SIM_LAYOUTS]){0, 1}, 1);
	sim_guarantee(&sim, MIG3, 2, 0);
	run(&sim, "owner", &large, 2);
	(void)submit(&sim, "lab", &urgent_small);
	(void)submit(&sim, "owner", &urgent_small);
	assert_int_equal(plan(&sim).n, 0);
	sim_fini(&sim);
}

static void a_busy_node_changes_if_the_empty_one_is_kept(void **)
{
	struct shk_repartitions plans;
	struct sim sim;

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
static void no_change_relies_on_another_that_is_only_planned(void **)
{
	static const struct shk_amount both[] = {{MIG2, 1, SHK_POOL_MIG}, {MIG3, 1, SHK_POOL_MIG}};
	struct shk_repartitions plans;
	struct sim sim;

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
static void a_tenant_may_change_the_gpus_of_its_general_guarantee(void **)
{
	struct sim sim;

	sim_init(&sim, (size_t[SIM_LAYOUTS]){1}, 1);
	sim_guarantee(&sim, "computeSlices", 7, 0);
	(void)submit(&sim, "owner", &large);
	assert_int_equal(plan(&sim).n, 1);
	sim_fini(&sim);
}

static void a_pod_within_its_guarantee_goes_first(void **)
{
	struct shk_repartitions plans;
	const struct shk_pod *pod;
	struct sim sim;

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

static void pods_beyond_the_guarantee_do_not(void **)
{
	struct shk_repartitions plans;
	struct sim sim;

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

static void a_group_is_entitled_only_as_a_whole(void **)
{
	static const struct shk_pod_group group = {.name = "job"};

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

static void no_drain_evicts_for_a_pod_that_reclaim_can_serve(void **)
{
	struct shk_repartitions plans;
	struct sim sim;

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
static void a_lender_drains_a_node_that_it_can_clear_and_ends_the_other_drain(void **)
{
	struct shk_repartitions plans;
	struct shk_pod_ref served = {0};
	struct sim sim;

	sim_init(&sim, (size_t[SIM_LAYOUTS]){2}, 1);
	sim_guarantee(&sim, "gpuEquivalents", 1, 1);
	run(&sim, "owner", &small, 1);
	run(&sim, "lab", &small, 13);
	sim.pool.allows_mode_change = true;
	served.uid = submit(&sim, "lab", &urgent_whole)->uid;
	sim.records.items[sim.records.n++] =
	    (struct shk_repartition){.node = sim.nodes[sim.running.items[0]->node].facts.name,
				     .from = sim.layouts[SIM_SMALL].name,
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

/* Takes effect with apply_edits or sim_guarantee. */
static struct shk_tenant *edit_tenant(struct sim *sim, const char *name)
{
	size_t n = sim->documents.n_tenants;
	struct shk_tenant *tenant = SHK_NEW_ARRAY(&sim->arena, n, struct shk_tenant);

	sim->documents.tenants = memcpy(tenant, sim->documents.tenants, n * sizeof *tenant);
	while (strcmp(tenant->name, name) != 0)
		tenant++;
	return tenant;
}

static void apply_edits(struct sim *sim)
{
	shk_tenancy_build(&sim->arena, &sim->documents, NULL, 0, &sim->tenancy);
}

static void assert_changes(struct sim *sim, const char *node)
{
	const struct shk_repartitions plans = plan(sim);

	assert_int_equal(plans.n, 1);
	assert_string_equal(plans.items[0].node, node);
}

/* Node 0000 has a pod of lab and three free slices. Node 0001 is empty. */
static void closed_slices_do_not_replace_kept_ones(void **)
{
	static const struct {
		const char *strict;
		enum shk_level level;
		bool isolates;
		const char *domain;
		int64_t lendable;
		const char *changed;
	} rows[] = {
	    {"owner", SHK_LEVEL_MIG, false, "owner", 0, "0001"},
	    {"owner", SHK_LEVEL_CARD, false, "owner", 0, "0000"},
	    {"owner", SHK_LEVEL_NODE, false, "owner", 0, "0000"},
	    {"owner", SHK_LEVEL_NODE, false, "owner", 2, "0001"},
	    {"owner", SHK_LEVEL_NODE, false, "lab", 0, "0001"},
	    {"owner", SHK_LEVEL_NODE, true, "lab", 0, "0000"},
	    {"lab", SHK_LEVEL_NODE, false, "owner", 0, "0000"},
	    {"broke", SHK_LEVEL_NODE, false, "owner", 0, "0001"},
	};

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct sim sim;

		sim_init(&sim, (size_t[SIM_LAYOUTS]){0, 2}, 2);
		run(&sim, "lab", &large, 1);
		sim_guarantee(&sim, MIG3, 2, rows[i].lendable);
		edit_tenant(&sim, rows[i].strict)->isolation = rows[i].level;
		edit_tenant(&sim, "owner")->domain = rows[i].domain;
		edit_tenant(&sim, "owner")->subtenants.isolates = rows[i].isolates;
		apply_edits(&sim);
		(void)submit(&sim, "lab", &small);
		assert_changes(&sim, rows[i].changed);
		for (int minute = 0; minute < 3; minute++) {
			sim_tick(&sim);
			assert_int_equal(sim.records.n, 1);
			assert_int_not_equal(sim.records.items[0].result, SHK_RESULT_CANCELED);
		}
		sim_fini(&sim);
	}
}

/* The NodePool has the busy node, which leaves the owner two empty ones. */
static void what_is_closed_twice_is_subtracted_once(void **)
{
	static const char pool[] =
	    "apiVersion: shikiri.dev/v1\nkind: NodePool\nmetadata: {name: lab}\n"
	    "spec: {tenants: [lab], nodeSelector: {matchLabels: {team: lab}}}\n";
	const struct shk_document *document;
	struct shk_documents documents;
	struct shk_labels *labels;
	struct shk_pair *pairs;
	struct shk_error err;
	struct sim sim;
	size_t n;

	sim_init(&sim, (size_t[SIM_LAYOUTS]){0, 3}, 1);
	assert_false(shk_documents_decode(shk_sv(pool), &sim.arena, &document, &n, &err));
	shk_documents_collect(document, n, &sim.arena, &documents);
	sim.documents.node_pools = documents.node_pools;
	sim.documents.n_node_pools = 1;
	sim.documents.pool_selectors = documents.pool_selectors;
	labels = &sim.nodes[0].facts.labels;
	pairs = SHK_NEW_ARRAY(&sim.arena, labels->n + 1, struct shk_pair);
	labels->items = memcpy(pairs, labels->items, labels->n * sizeof *pairs);
	pairs[labels->n++] = (struct shk_pair){"team", "lab"};
	edit_tenant(&sim, "owner")->isolation = SHK_LEVEL_NODE;
	sim_guarantee(&sim, MIG3, 2, 0);
	run(&sim, "lab", &large, 1);
	(void)submit(&sim, "lab", &small);
	assert_changes(&sim, "0001");
	sim_fini(&sim);
}

static void two_tenants_do_not_keep_the_same_slices(void **)
{
	struct sim sim;

	sim_init(&sim, (size_t[SIM_LAYOUTS]){0, 2}, 1);
	sim_guarantee(&sim, MIG3, 2, 0);
	edit_tenant(&sim, "broke")->quota = shk_tenancy_tenant(&sim.tenancy, "owner")->quota;
	apply_edits(&sim);
	(void)submit(&sim, "lab", &small);
	assert_int_equal(plan(&sim).n, 0);
	sim_fini(&sim);
}

static void closed_replicas_do_not_stop_the_change_of_an_owner(void **)
{
	static const struct sim_class replica = {SIM_SHARED, .count = 1, .mean_life_s = SIM_DAY_S};
	struct sim sim;

	sim_init(&sim, (size_t[SIM_LAYOUTS]){[SIM_SMALL] = 1, [SIM_SHARED] = 1}, 1);
	run(&sim, "lab", &replica, 1);
	sim_guarantee(&sim, "computeSlices", 7, 0);
	(void)submit(&sim, "owner", &large);
	assert_changes(&sim, "0000");
	sim_fini(&sim);
}

/* Each node has one pod of the same class, but only 0000 is open to the owner. */
static void a_refusal_for_an_open_node_does_not_cover_a_closed_one(void **)
{
	struct sim sim;

	sim_init(&sim, (size_t[SIM_LAYOUTS]){0, 2}, 2);
	edit_tenant(&sim, "broke")->n_quota = 0;
	edit_tenant(&sim, "broke")->domain = "owner";
	edit_tenant(&sim, "lab")->isolation = SHK_LEVEL_NODE;
	sim_guarantee(&sim, MIG3, 2, 0);
	run(&sim, "broke", &large, 1);
	run(&sim, "lab", &large, 1);
	(void)submit(&sim, "lab", &small);
	assert_changes(&sim, "0001");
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
	    cmocka_unit_test(closed_slices_do_not_replace_kept_ones),
	    cmocka_unit_test(what_is_closed_twice_is_subtracted_once),
	    cmocka_unit_test(two_tenants_do_not_keep_the_same_slices),
	    cmocka_unit_test(closed_replicas_do_not_stop_the_change_of_an_owner),
	    cmocka_unit_test(a_refusal_for_an_open_node_does_not_cover_a_closed_one),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
