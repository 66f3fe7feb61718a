/* test_fit.c - kube-scheduler's filters and their explanations. */
#include "fixture.h"

#include "shikiri/core/fit.h"

static const char *const eight[] = {"8"};
static const struct shk_requirement requirements[] = {
    {"nvidia.com/gpu.count", SHK_SELECTOR_IN, eight, 1}, {"rack", SHK_SELECTOR_IN, eight, 1}};
static const struct shk_node_term terms[] = {{.labels = {requirements, 2}},
					     {.labels = {&requirements[1], 1}}};

static void explains_the_first_failing_filter(void **)
{
	static const struct {
		const char *words;
		struct shk_placement placement;
		struct shk_load load;
		const char *node_name;
	} rows[] = {
	    {"nodeName is other", .node_name = "other"},
	    {"invalid or too long", .placement = {.is_unclear = true}},
	    {"nodeSelector rack=8", .placement = {.selector = {requirements, 2}}},
	    {"affinity on label rack",
	     .placement = {.has_terms = true, .terms = terms, .n_terms = 1}},
	    {"required node affinity",
	     .placement = {.has_terms = true, .terms = terms, .n_terms = 2}},
	    {"64.5 of cpu, 64 free", .load = {64500, 0, 0, 0}},
	    {"17 GiB of memory, 16 GiB free", .load = {64000, GIB(17), 0, 0}},
	};

	town_cards(&town, "n", 8)->facts.load.memory_bytes = GIB(16);
	town_settle(&town);
	for (size_t i = 0; i < N(rows); i++) {
		const struct shk_pod pod = {.placement = &rows[i].placement,
					    .load = rows[i].load,
					    .node_name = rows[i].node_name};
		const struct shk_claim claim = {.pod = &pod};
		const char *text = shk_fit_explain(&claim, town_find(&town, "n"), &town.arena);

		expect_text(&text, 1, rows[i].words);
	}
}

static void node_name_skips_all_but_no_execute_taints(void **state)
{
	static const struct {
		struct shk_taint taint;
		const char *node_name;
		bool is_cordoned;
		bool is_ready;
		enum shk_reason reason;
	} rows[] = {
	    {{"k", "v", "NoSchedule"}, NULL, false, true, SHK_REASON_NODE_TAINTED},
	    {{"k", "", "NoSchedule"}, "n", true, false, SHK_FITS},
	    {{"k", "", "NoExecute"}, "n", false, true, SHK_REASON_NODE_TAINTED},
	    {{"k", "", "PreferNoSchedule"}, NULL, false, true, SHK_FITS},
	    {{"k", "", "PreferNoSchedule"}, NULL, false, false, SHK_REASON_NODE_TAINTED},
	    {{"node.kubernetes.io/unschedulable", "", "NoSchedule"},
	     NULL,
	     true,
	     true,
	     SHK_REASON_NODE_UNSCHEDULABLE},
	};

	for (size_t i = 0; i < N(rows); i++) {
		reset(state);
		const struct shk_pod pod = {.node_name = rows[i].node_name};
		const struct shk_claim claim = {.pod = &pod};
		struct shk_node_facts *facts = &town_cards(&town, "n", 8)->facts;

		facts->taints = &rows[i].taint;
		facts->n_taints = 1;
		facts->unschedulable = rows[i].is_cordoned;
		facts->ready = rows[i].is_ready;
		town_settle(&town);
		assert_int_equal(shk_fit_check(&claim, town_find(&town, "n"), NULL),
				 rows[i].reason);
		assert_int_equal(*shk_fit_explain(&claim, town_find(&town, "n"), &town.arena) ==
				     '\0',
				 rows[i].reason == SHK_FITS);
	}
}

static void reports_every_failing_filter(void **)
{
	const struct shk_pod pod = {.node_name = "other", .load.cpu_milli = 65000};
	const struct shk_claim claim = {.pod = &pod};
	uint64_t reasons = 0;

	town_cards(&town, "n", 8);
	town_settle(&town);
	assert_int_equal(shk_fit_check(&claim, town_find(&town, "n"), &reasons),
			 SHK_REASON_NODE_NOT_SELECTED);
	assert_int_equal(reasons, UINT64_C(1) << SHK_REASON_NODE_NOT_SELECTED |
				      UINT64_C(1) << SHK_REASON_INSUFFICIENT_RESOURCES);
}

static void gt_and_lt_compare_with_exactly_one_integer(void **)
{
	static const struct {
		const char *label;
		size_t n_values;
		bool is_above;
		bool is_below;
	} rows[] = {
	    {"10", 1, true, false}, {"8", 1, false, false}, {"7", 1, false, true},
	    {"x", 1, false, false}, {"7", 0, false, false},
	};

	for (size_t i = 0; i < N(rows); i++) {
		const struct shk_labels labels = {&(struct shk_pair){"k", rows[i].label}, 1};
		struct shk_requirement requirement = {"k", SHK_SELECTOR_ABOVE, eight,
						      rows[i].n_values};
		const struct shk_selector selector = {&requirement, 1};

		assert_int_equal(shk_selector_matches(&selector, &labels), rows[i].is_above);
		requirement.op = SHK_SELECTOR_BELOW;
		assert_int_equal(shk_selector_matches(&selector, &labels), rows[i].is_below);
	}
}

static void a_dry_run_names_the_excluded_gpu_node(void **)
{
	town_node(&town, "cpu");
	town_cards(&town, "empty", 0);
	town_cards(&town, "n1", 8)->facts.ready = false;
	town_cards(&town, "n2", 8)->facts.ready = false;
	town_settle(&town);
	expect_detail(
	    gpu_pod("p", "a", 1),
	    "n1: the pod does not tolerate the taint node.kubernetes.io/not-ready:NoSchedule");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(explains_the_first_failing_filter),
	    TEST(node_name_skips_all_but_no_execute_taints),
	    TEST(reports_every_failing_filter),
	    TEST(gt_and_lt_compare_with_exactly_one_integer),
	    TEST(a_dry_run_names_the_excluded_gpu_node),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
