/* test_layout.c - which MIG layouts a node has, can have, and belongs to. */
#include "fixture.h"

#include "shikiri/core/layout.h"

#define SMALL "nvidia.com/mig-1g.10gb"
#define LARGE "nvidia.com/mig-3g.40gb"

static struct shk_vector vector_of(const struct shk_amount items[2])
{
	return (struct shk_vector){items, items[1].resource ? 2 : 1};
}

static void a_layout_must_fit_the_geometry_of_the_gpus(void **)
{
	static const struct {
		const char *product;
		const char *count;
		struct shk_amount layout[2];
		bool is_plausible;
	} rows[] = {
	    {H100, "2", {{SMALL, 14, 0}}, true},
	    {H100, "2", {{SMALL, 15, 0}}, false},
	    {H100, "2", {{GPU, 1, 0}, {SMALL, 7, 0}}, true},
	    {H100, "2", {{GPU, 1, 0}, {SMALL, 8, 0}}, false},
	    {H100, "2", {{GPU, 3, 0}}, false},
	    {H100, "1", {{"nvidia.com/mig-1g.5gb", 1, 0}}, false},
	    {H100, "1", {{SMALL, 5, 0}, {LARGE, 1, 0}}, false}, /* by compute */
	    {H100, "1", {{SMALL, 1, 0}, {LARGE, 2, 0}}, false}, /* by memory */
	    {H100, "many", {{SMALL, 700, 0}}, true},
	    {H100, "99999999999999999999", {{SMALL, 700, 0}}, true},
	    {H100, NULL, {{SMALL, 700, 0}}, true},
	    {"NVIDIA-X9", "1", {{SMALL, 700, 0}}, true},
	    {"NVIDIA-X9", "1", {{GPU, 2, 0}}, false},
	};

	for (size_t i = 0; i < N(rows); i++) {
		const struct shk_pair label = {GPU ".count", rows[i].count};
		const struct shk_node_facts facts = {.labels = {&label, rows[i].count != NULL}};
		const struct shk_node_base base = {.facts = &facts, .product = rows[i].product};
		const struct shk_vector layout = vector_of(rows[i].layout);

		assert_int_equal(shk_layout_is_plausible(&base, &layout), rows[i].is_plausible);
		assert_string_equal(shk_layout_name(&facts), "");
	}
}

static void a_layout_is_active_only_on_a_settled_node_with_exactly_its_slices(void **)
{
	const struct shk_pool pools[] = {{.resource = GPU}, {.resource = SMALL, .allocatable = 7}};
	const struct shk_amount both[] = {{SMALL, 7, 0}, {LARGE, 1, 0}};
	struct shk_node_base base = {.pools = pools, .n_pools = N(pools), .fence = SHK_FITS};
	const struct shk_vector offered = shk_layout_resources(&base, &town.arena);

	assert_int_equal(offered.n, 1);
	assert_true(shk_layout_is_active(&base, &offered));
	assert_false(shk_layout_is_active(&base, &(struct shk_vector){both, 2}));
	base.contradiction = "the labels differ";
	assert_false(shk_layout_is_active(&base, &offered));
}

static void a_node_in_two_pools_is_in_none(void **)
{
	const struct shk_requirement any = {.key = "k", .op = SHK_SELECTOR_NOT_EXISTS};
	const struct shk_mig_pool pools[] = {{.name = "a", .node_selector = {&any, 1}},
					     {.name = "b", .node_selector = {&any, 1}}};
	struct shk_documents documents = {.mig_pools = pools, .n_mig_pools = 1};
	const struct shk_view view = {.tenancy = &(struct shk_tenancy){.documents = &documents}};
	const struct shk_node_facts facts = {.name = "n"};

	assert_ptr_equal(shk_layout_pool(&view, &facts), &pools[0]);
	documents.n_mig_pools = 2;
	assert_null(shk_layout_pool(&view, &facts));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(a_layout_must_fit_the_geometry_of_the_gpus),
	    TEST(a_layout_is_active_only_on_a_settled_node_with_exactly_its_slices),
	    TEST(a_node_in_two_pools_is_in_none),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
