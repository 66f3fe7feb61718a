/* test_warnings.c - which documents each warning is about. */
#include "shikiri/core/warnings.h"

#include <string.h>

#include "town.h"

static const char *about(struct town *town, const char *subject)
{
	const struct shk_warning_scope scope = {
	    .guarantees = {.view = &town->draft.view, .now_s = town->now_s},
	    .knows_cluster = true,
	    .lenders_wait = true};
	const struct shk_warnings found = shk_warnings_find(&scope, &town->arena);
	const struct shk_warning_index index =
	    shk_warnings_index(&found, &town->tenancy, town->now_s, &town->arena);

	return shk_warning_index_find(&index, subject);
}

static void a_sum_concerns_all_that_add_to_it(void **state)
{
	static const char sum[] = "the guarantees in " GPU " add up to 10, and the cluster has 8";
	struct town town;

	(void)state;
	town_open(&town);
	town_cards(&town, "n", 8);
	town_quota(town_tenant(&town, "a", NULL, "a"), GPU, 5, 9, 0);
	town_quota(town_tenant(&town, "b", NULL, "b"), GPU, 4, 9, 1);
	town_quota(town_tenant(&town, "c", NULL, "c"), GPU, 0, 9, 0);
	town.grants[town.n_grants++] = (struct shk_grant){.name = "now",
							  .tenant = "a",
							  .unit = GPU,
							  .has_guaranteed = true,
							  .guaranteed = UNITS(1),
							  .until_s = INT64_MAX};
	town.grants[town.n_grants++] = (struct shk_grant){.name = "past",
							  .tenant = "a",
							  .unit = GPU,
							  .has_guaranteed = true,
							  .guaranteed = UNITS(1)};
	town_settle(&town);
	assert_string_equal(about(&town, "Tenant/a"), sum);
	assert_string_equal(about(&town, "Grant/now"), sum);
	assert_non_null(strstr(about(&town, "Tenant/b"), "what it lends: b\nthe guarantees"));
	assert_null(about(&town, "Tenant/c"));
	assert_null(about(&town, "Grant/past"));
	town_close(&town);
}

static void an_overlap_concerns_both_pools(void **state)
{
	static const struct shk_requirement all = {.key = "x", .op = SHK_SELECTOR_NOT_EXISTS};
	struct town town;

	(void)state;
	town_open(&town);
	town_cards(&town, "n", 8);
	town.node_pools[town.n_node_pools++] =
	    (struct shk_node_pool){.name = "a", .node_selector = {&all, 1}};
	town.node_pools[town.n_node_pools++] =
	    (struct shk_node_pool){.name = "b", .node_selector = {&all, 1}};
	town_settle(&town);
	assert_non_null(strstr(about(&town, "NodePool/a"), "a and b both select node n"));
	assert_string_equal(about(&town, "NodePool/a"), about(&town, "NodePool/b"));
	town_close(&town);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_sum_concerns_all_that_add_to_it),
	    cmocka_unit_test(an_overlap_concerns_both_pools),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
