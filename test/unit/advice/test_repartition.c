/* test_repartition.c - the steps of a layout change, and what failures do to later plans. */
#include "mig_sim.h"
#include "town.h"
#include "shikiri/core/gpu_fault.h"
#include "shikiri/core/layout.h"

enum condition {
	UNCORDONED = 1 << 0,
	HAS_PODS = 1 << 1,
	UNPLANNED = 1 << 2,
	BUSY = 1 << 3,
	DENIED = 1 << 4,
	LATE = 1 << 5,
	AT_ONCE = 1 << 6,
	OFFERS_NEW = 1 << 7,
	OFFERS_OTHER = 1 << 8,
	REPORTS_FAILED = 1 << 9,
	REPLACED = 1 << 10,
	THEIR_CORDON = 1 << 11,
	PAUSED = 1 << 12,
};

#define ACTS(step, label, conditions, action)                                                      \
	{label, conditions, SHK_STEP_##step, SHK_ACTION_##action, SHK_STEP_##step, SHK_RESULT_NONE}
#define GOES(step, label, conditions, next, result)                                                \
	{label, conditions, SHK_STEP_##step, SHK_ACTION_STORE, SHK_STEP_##next, SHK_RESULT_##result}

static const struct row {
	const char *label;
	unsigned conditions;
	enum shk_repartition_step step;
	enum shk_repartition_action action;
	enum shk_repartition_step next;
	enum shk_repartition_result result;
} rows[] = {
    ACTS(DRAINING, "old", HAS_PODS, WAIT),
    ACTS(DRAINING, "old", BUSY | LATE, WAIT),
    GOES(DRAINING, "old", HAS_PODS | LATE, FINISHED, ABORTED),
    GOES(DRAINING, "old", UNPLANNED, FINISHED, CANCELED),
    GOES(DRAINING, "theirs", 0, FINISHED, ABORTED),
    ACTS(CORDONING, "old", UNCORDONED, CORDON),
    GOES(CORDONING, "old", UNCORDONED | DENIED, UNCORDONING, ABORTED),
    GOES(CORDONING, "old", UNCORDONED | LATE, UNCORDONING, ABORTED),
    GOES(CORDONING, "old", THEIR_CORDON, UNCORDONING, ABORTED),
    GOES(UNCORDONING, "old", THEIR_CORDON, FINISHED, NONE),
    ACTS(RELABELING, "old", AT_ONCE, WAIT),
    ACTS(RELABELING, "old", 0, RELABEL),
    GOES(RELABELING, "old", HAS_PODS, UNCORDONING, ABORTED),
    GOES(RELABELING, "old", UNCORDONED, UNCORDONING, ABORTED),
    GOES(RELABELING, "old", UNPLANNED, UNCORDONING, CANCELED),
    GOES(RELABELING, "new", UNPLANNED | LATE, VERIFYING, NONE),
    ACTS(VERIFYING, "new", 0, WAIT),
    ACTS(VERIFYING, "new", OFFERS_OTHER, WAIT),
    GOES(VERIFYING, "new", OFFERS_NEW | LATE | UNPLANNED, UNCORDONING, DONE),
    GOES(VERIFYING, "new", LATE, REVERTING, FAILED),
    GOES(VERIFYING, "new", OFFERS_OTHER | LATE, REVERTING, FAILED),
    GOES(VERIFYING, "new", OFFERS_NEW | REPORTS_FAILED, REVERTING, FAILED),
    GOES(VERIFYING, "theirs", REPORTS_FAILED, UNCORDONING, ABORTED),
    GOES(VERIFYING, "new", REPLACED, FINISHED, CANCELED),
    ACTS(REVERTING, "new", 0, REVERT),
    GOES(REVERTING, "new", HAS_PODS, UNCORDONING, FAILED),
    GOES(REVERTING, "old", 0, VERIFYING_REVERT, NONE),
    ACTS(VERIFYING_REVERT, "old", REPORTS_FAILED, WAIT),
    GOES(VERIFYING_REVERT, "old", REPORTS_FAILED | LATE, UNCORDONING, FAILED),
    ACTS(VERIFYING_REVERT, "old", REPORTS_FAILED | PAUSED, WAIT),
    GOES(VERIFYING_REVERT, "old", PAUSED, UNCORDONING, FAILED),
    GOES(VERIFYING_REVERT, "old", 0, UNCORDONING, NONE),
    ACTS(UNCORDONING, "new", DENIED | LATE, UNCORDON),
    GOES(UNCORDONING, "new", UNCORDONED, FINISHED, NONE),
};

static const struct shk_node_base *build_node(struct town *town, const struct row *row)
{
	struct town_node *node =
	    row->conditions & (OFFERS_NEW | OFFERS_OTHER)
		? town_mig(town, "n", "3g.40gb", row->conditions & OFFERS_NEW ? 2 : 1)
		: town_mig(town, "n", "1g.10gb", 7);

	town_label(town, node, SHK_LABEL_MIG_CONFIG, row->label);
	town_label(town, node, SHK_LABEL_MIG_CONFIG ".state",
		   row->conditions & REPORTS_FAILED ? "failed" : "success");
	if (row->conditions & PAUSED)
		town_label(town, node, "nvidia.com/gpu.deploy.device-plugin",
			   "paused-for-mig-change");
	node->facts.unschedulable = !(row->conditions & UNCORDONED);
	node->facts.uid = row->conditions & REPLACED ? "other" : "uid";
	town_settle(town);
	return town_find(town, "n")->base;
}

static void each_step_reacts_to_what_it_sees(void **)
{
	static const struct shk_repartition plan = {.node = "n",
						    .node_uid = "uid",
						    .from = "old",
						    .to = "new",
						    .from_resources = {&sim_offers[SIM_SMALL], 1},
						    .to_resources = {&sim_offers[SIM_LARGE], 1},
						    .drain_timeout_ms = 60000,
						    .apply_timeout_ms = 60000};

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		unsigned is = rows[i].conditions;
		struct shk_repartition record = plan;
		struct shk_repartition_observation seen = {
		    .now_s = (is & LATE ? SIM_DAY_S : 0) + (is & AT_ONCE ? 0 : 10),
		    .plan = is & UNPLANNED ? NULL : &plan,
		    .has_gpu_pods = is & HAS_PODS,
		    .is_busy = is & BUSY,
		    .is_denied = is & DENIED,
		    .has_foreign_cordon = is & THEIR_CORDON,
		};
		struct town town;

		town_open(&town);
		seen.node = build_node(&town, &rows[i]);
		record.step = rows[i].step;
		if (shk_repartition_advance(&record, &seen) != rows[i].action ||
		    record.step != rows[i].next || record.result != rows[i].result)
			fail_msg("row %zu: step %u, result %u", i, record.step, record.result);
		town_close(&town);
	}
}

static const char *planned_node(struct sim *sim)
{
	const struct shk_repartition_input input = sim_input(sim);
	const struct shk_repartitions plans = shk_repartition_plan(&input, &sim->tick);

	return plans.n > 0 ? plans.items[0].node : "";
}

static void a_layout_that_failed_twice_waits_for_an_edit(void **)
{
	static const struct sim_class large = {SIM_LARGE, .count = 1};
	struct sim sim;

	sim_init(&sim, (size_t[SIM_LAYOUTS]){3}, 1);
	(void)sim_create_pod(&sim, &large);
	sim.now_s = SIM_DAY_S;
	for (size_t i = 0; i < 2; i++) {
		assert_string_equal(planned_node(&sim), sim.nodes[i].facts.name);
		sim.records.items[sim.records.n++] =
		    (struct shk_repartition){.node = sim.nodes[i].facts.name,
					     .to = sim.layouts[SIM_LARGE].name,
					     .step = SHK_STEP_FINISHED,
					     .result = SHK_RESULT_FAILED};
	}
	assert_string_equal(planned_node(&sim), "");
	sim.pool.meta.resource_version++;
	assert_string_equal(planned_node(&sim), sim.nodes[0].facts.name);
	sim_fini(&sim);
}

static void a_node_with_a_faulty_gpu_keeps_its_layout(void **)
{
	static const struct sim_class large = {SIM_LARGE, .count = 1};
	struct sim sim;

	sim_init(&sim, (size_t[SIM_LAYOUTS]){2}, 1);
	(void)sim_create_pod(&sim, &large);
	const struct shk_repartition_input input = sim_input(&sim);
	struct shk_node node = *sim.draft.nodes[0];
	struct shk_node_base base = *node.base;

	base.gpu_faults = (const struct shk_gpu_fault[2]){{.kind = SHK_GPU_FAULT_XID, .code = 79}};
	node.base = &base;
	sim.draft.nodes[0] = &node;
	assert_string_equal(shk_repartition_plan(&input, &sim.tick).items[0].node,
			    sim.nodes[1].facts.name);
	sim_fini(&sim);
}

/* The first node has the label of the large layout, which MIG Manager has not applied yet. */
static void a_manual_change_serves_a_pod_until_the_apply_timeout(void **)
{
	static const struct sim_class large = {SIM_LARGE, .count = 1};
	static const struct {
		enum shk_repartition_step
		    step; /* These three describe shikiri's own last change. */
		int from;
		int to;
		int64_t left_s;
		const char *planned;
	} cases[] = {
	    {SHK_STEP_FINISHED, SIM_LARGE, SIM_SMALL, 1, ""},
	    {SHK_STEP_FINISHED, SIM_LARGE, SIM_SMALL, 0, "0001"},
	    {SHK_STEP_VERIFYING, SIM_SMALL, SIM_WHOLE, 1, ""},
	    {SHK_STEP_VERIFYING, SIM_SMALL, SIM_LARGE, 1, "0000"},
	    {SHK_STEP_CORDONING, SIM_LARGE, SIM_SMALL, 1, "0001"},
	};

	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		struct sim sim;

		sim_init(&sim, (size_t[SIM_LAYOUTS]){2}, 1);
		(void)sim_create_pod(&sim, &large);
		sim.records.items[sim.records.n++] =
		    (struct shk_repartition){.node = "0000",
					     .from = sim.layouts[cases[i].from].name,
					     .to = sim.layouts[cases[i].to].name,
					     .step = cases[i].step};
		sim.now_s = sim.pool.apply_timeout_ms / 1000 - cases[i].left_s;
		struct shk_repartition_input input = sim_input(&sim);
		struct shk_node node = *sim.draft.nodes[0];
		struct shk_node_base base = *node.base;

		input.starts = &(struct shk_mig_start){.before = base.facts};
		input.n_starts = 1;
		base.facts = shk_layout_apply(base.facts, &sim.layouts[SIM_LARGE], &sim.tick);
		base.fence = SHK_REASON_MIG_RECONFIGURING;
		node.base = &base;
		sim.draft.nodes[0] = &node;
		const struct shk_repartitions plans = shk_repartition_plan(&input, &sim.tick);

		assert_string_equal(plans.n > 0 ? plans.items[0].node : "", cases[i].planned);
		sim_fini(&sim);
	}
}

/* One node drains for a large pod, towards a layout with three small slices beside the large one.
 * Its pods are gone, and n of their replacements are Pending. */
static void assert_drain_target(size_t n, const char *expected)
{
	static const struct sim_class large = {SIM_LARGE, .count = 1};
	static const struct sim_class small = {SIM_SMALL, .count = 1};
	static const struct shk_amount both[] = {{"nvidia.com/mig-1g.10gb", 3, SHK_POOL_MIG},
						 {"nvidia.com/mig-3g.40gb", 1, SHK_POOL_MIG}};
	struct sim sim;

	sim_init(&sim, (size_t[SIM_LAYOUTS]){1}, 1);
	sim.layouts[SIM_WHOLE] = (struct shk_mig_layout){"both", {both, 2}};
	const struct shk_pod_ref served = {.uid = sim_create_pod(&sim, &large)->pod.uid};

	sim.records.items[sim.records.n++] =
	    (struct shk_repartition){.node = "0000",
				     .from = sim.layouts[SIM_SMALL].name,
				     .to = "both",
				     .pods = {&served, 1},
				     .step = SHK_STEP_DRAINING};
	sim.now_s = SIM_TICK_S;
	for (size_t i = 0; i < n; i++)
		(void)sim_create_pod(&sim, &small);
	const struct shk_repartition_input input = sim_input(&sim);
	const struct shk_repartitions plans = shk_repartition_plan(&input, &sim.tick);

	assert_string_equal(plans.n > 0 ? plans.items[0].to : "", expected);
	assert_int_equal(plans.n > 0 ? plans.items[0].pods.n : 0, *expected ? n + 1 : 0);
	sim_fini(&sim);
}

static void a_drain_goes_on_while_its_target_holds_the_replacements(void **)
{
	assert_drain_target(0, "both");
	assert_drain_target(3, "both");
	assert_drain_target(4, "");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(each_step_reacts_to_what_it_sees),
	    cmocka_unit_test(a_layout_that_failed_twice_waits_for_an_edit),
	    cmocka_unit_test(a_node_with_a_faulty_gpu_keeps_its_layout),
	    cmocka_unit_test(a_manual_change_serves_a_pod_until_the_apply_timeout),
	    cmocka_unit_test(a_drain_goes_on_while_its_target_holds_the_replacements),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
