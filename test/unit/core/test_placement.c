#include "town.h"

#include "shikiri/core/placement.h"

static const struct shk_pair pairs[] = {{"cards", "8"}, {"pool", "a100"}};
static const char *const a100[] = {"a100"};
static const char *const h100[] = {"h100"};
static const char *const four[] = {"4"};
static const char *const eight[] = {"8"};
static const char *const word[] = {"many"};
static const char *const n1[] = {"n1"};

static struct shk_node_facts node(void)
{
	return (struct shk_node_facts){.name = "n1", .labels = {pairs, 2}};
}

static void labels_decide_what_a_node_selector_takes(void **)
{
	const struct shk_requirement wanted = {"pool", SHK_SELECTOR_IN, a100, 1};
	const struct shk_requirement other = {"pool", SHK_SELECTOR_IN, h100, 1};
	struct shk_placement placement = {.selector = {&wanted, 1}};
	struct shk_node_facts facts = node();

	assert_true(town_suits(NULL, &facts));
	assert_true(town_suits(&placement, &facts));
	placement.selector.items = &other;
	assert_false(town_suits(&placement, &facts));
}

static void one_term_of_an_affinity_is_enough(void **)
{
	const struct shk_requirement more = {"cards", SHK_SELECTOR_ABOVE, four, 1};
	const struct shk_requirement less = {"cards", SHK_SELECTOR_BELOW, eight, 1};
	const struct shk_requirement odd = {"cards", SHK_SELECTOR_ABOVE, word, 1};
	const struct shk_requirement absent = {"rack", SHK_SELECTOR_ABOVE, four, 1};
	const struct shk_requirement name = {"metadata.name", SHK_SELECTOR_IN, n1, 1};
	const struct {
		struct shk_node_term terms[2];
		size_t n;
		bool suits;
	} cases[] = {
	    {{{.labels = {&more, 1}}}, 1, true},
	    {{{.labels = {&less, 1}}}, 1, false},
	    {{{.labels = {&less, 1}}, {.labels = {&more, 1}}}, 2, true},
	    {{{.labels = {&odd, 1}}}, 1, false},
	    {{{.labels = {&absent, 1}}}, 1, false},
	    {{{.fields = {&name, 1}}}, 1, true},
	    {{{.fields = {&name, 1}, .labels = {&less, 1}}}, 1, false},
	    {{{.labels = {NULL, 0}}}, 1, false}, /* says nothing, takes nothing */
	    {{{.labels = {NULL, 0}}}, 0, false},
	};
	struct shk_node_facts facts = node();

	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		const struct shk_placement placement = {
		    .has_terms = true, .terms = cases[i].terms, .n_terms = cases[i].n};

		if (town_suits(&placement, &facts) != cases[i].suits)
			fail_msg("case %zu", i);
	}
}

static void taints_keep_off_who_does_not_tolerate_them(void **)
{
	const struct shk_taint taints[] = {{"gpu", "yes", "NoSchedule"},
					   {"soft", "", "PreferNoSchedule"}};
	const struct {
		struct shk_toleration toleration;
		bool suits;
	} cases[] = {
	    {{.key = "gpu", .value = "yes"}, true},
	    {{.key = "gpu", .value = "no"}, false},
	    {{.key = "gpu", .any_value = true}, true},
	    {{.key = "gpu", .value = "yes", .effect = "NoSchedule"}, true},
	    {{.key = "gpu", .value = "yes", .effect = "NoExecute"}, false},
	    {{.any_value = true}, true},
	    {{.key = "node.kubernetes.io/unschedulable", .any_value = true}, false},
	};
	struct shk_node_facts facts = node();

	facts.taints = taints;
	facts.n_taints = 2;
	assert_false(town_suits(NULL, &facts));
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		const struct shk_placement placement = {.tolerations = &cases[i].toleration,
							.n_tolerations = 1};

		if (town_suits(&placement, &facts) != cases[i].suits)
			fail_msg("case %zu", i);
	}
	facts.n_taints = 0;
	facts.unschedulable = true;
	assert_false(town_suits(NULL, &facts));
	assert_true(town_suits(
	    &(struct shk_placement){.tolerations = &cases[6].toleration, .n_tolerations = 1},
	    &facts));
}

static void what_we_cannot_read_suits_nowhere(void **)
{
	const struct shk_placement placement = {.is_unclear = true};
	struct shk_node_facts facts = node();

	assert_false(town_suits(&placement, &facts));
}

static void taints_are_compared_whole(void **)
{
	const struct shk_taint one[] = {{"gpu", "yes", "NoSchedule"}};
	const struct shk_taint other[] = {{"gpu", "yes", "NoExecute"}};
	struct shk_node_facts a = node();
	struct shk_node_facts b = node();

	assert_true(shk_taints_are_same(&a, &b));
	a.taints = one;
	a.n_taints = 1;
	assert_false(shk_taints_are_same(&a, &b));
	b.taints = other;
	b.n_taints = 1;
	assert_false(shk_taints_are_same(&a, &b));
	b.taints = one;
	assert_true(shk_taints_are_same(&a, &b));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(labels_decide_what_a_node_selector_takes),
	    cmocka_unit_test(one_term_of_an_affinity_is_enough),
	    cmocka_unit_test(taints_keep_off_who_does_not_tolerate_them),
	    cmocka_unit_test(what_we_cannot_read_suits_nowhere),
	    cmocka_unit_test(taints_are_compared_whole),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
