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

static void a_sum_concerns_all_that_add_to_it(void **)
{
	static const char sum[] = "the guarantees in " GPU " add up to 10, and the cluster has 8";
	struct town town;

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

static void an_overlap_concerns_both_pools(void **)
{
	static const struct shk_requirement all = {.key = "x", .op = SHK_SELECTOR_NOT_EXISTS};
	struct town town;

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

/* text NULL: there is no warning. */
static void expect(struct town *town, const char *subject, const char *text)
{
	const char *told = about(town, subject);

	if (text ? !told || !strstr(told, text) : told != NULL)
		fail_msg("expected %s, got %s", text ? text : "nothing", told ? told : "nothing");
}

static void a_plain_resource_counts_replicas_like_gpus(void **)
{
	struct town town;

	town_open(&town);
	town_label(&town, town_cards(&town, "whole", 8), GPU ".product", "A10");
	town_label(&town, town_disguised(&town, "shared", 4, 4), GPU ".product", "L4-SHARED");
	town_quota(town_tenant(&town, "a", NULL, "a"), GPU, 2, 3, 0);
	town_quota(town_tenant(&town, "b", NULL, "b"), GPU, -1, 0, 0);
	town_quota(town_tenant(&town, "c", NULL, "c"), GPU "/L4", -1, 3, 0);
	town_settle(&town);
	expect(&town, "Tenant/a", "covers " GPU "/A10, " GPU "/L4 (see");
	expect(&town, "Tenant/b", NULL);
	expect(&town, "Tenant/c", NULL);
	town_close(&town);
}

/* The tenant is guaranteed 4 whole GPUs, with a ceiling of 6. */
static void another_unit_caps_a_grant(void **)
{
	static const struct {
		int64_t guaranteed; /* in gpuEquivalents, with a ceiling of 6 too */
		const char *unit;
		int64_t granted; /* 0: only the ceiling is raised */
		const char *text;
	} rows[] = {
	    {4, "gpuEquivalents", 1,
	     "5 gpuEquivalents is capped for whole GPUs by the tenant's guarantee of 4"},
	    {4, GPU, 1, "is capped by the tenant's guarantee of 4 gpuEquivalents"},
	    {5, GPU, 1, NULL},
	    {-1, GPU, 2, NULL},
	    {-1, GPU, 3, "guarantee of 7 " GPU " is capped by the tenant's ceiling of 6"},
	    {-1, GPU, 0, "ceiling of 9 " GPU " is capped by the tenant's ceiling of 6"},
	};

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct town town;
		struct town_tenant *tenant;

		town_open(&town);
		town_cards(&town, "whole", 8);
		town_shared(&town, "shared", 4, 4);
		tenant = town_tenant(&town, "a", NULL, "a");
		town_quota(tenant, "gpuEquivalents", rows[i].guaranteed, 6, 0);
		town_quota(tenant, GPU, 4, 6, 0);
		town.grants[town.n_grants++] =
		    (struct shk_grant){.name = "g",
				       .tenant = "a",
				       .unit = rows[i].unit,
				       .has_guaranteed = rows[i].granted > 0,
				       .guaranteed = UNITS(rows[i].granted),
				       .ceiling = UNITS(3),
				       .until_s = town.now_s + 1};
		town_settle(&town);
		expect(&town, "Grant/g", rows[i].text);
		expect(&town, "Tenant/a", NULL);
		town.now_s++;
		expect(&town, "Grant/g", NULL);
		town_close(&town);
	}
}

static void a_protected_band_holds_several_classes(void **)
{
	static const struct shk_priority_class classes[] = {
	    {.name = "high", .value = 9},
	    {.name = "low", .value = 1},
	    {.name = "peer", .value = 9},
	    {.name = "system-node-critical", .value = 2000001000}};
	static const struct {
		int64_t min_priority;
		bool reclaimable;
		const char *text;
	} rows[] = {{1, false, "from low to high"}, {1, true, NULL}, {2, false, NULL}};

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct town town;

		town_open(&town);
		town.bands[town.n_bands++] = (struct shk_band){.name = "b",
							       .min_priority = rows[i].min_priority,
							       .max_priority = INT64_MAX,
							       .reclaimable = rows[i].reclaimable};
		town_settle(&town);
		town.draft.view.priority_classes = classes;
		town.draft.view.n_priority_classes = sizeof classes / sizeof classes[0];
		expect(&town, "PriorityBand/b", rows[i].text);
		town_close(&town);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_sum_concerns_all_that_add_to_it),
	    cmocka_unit_test(an_overlap_concerns_both_pools),
	    cmocka_unit_test(a_plain_resource_counts_replicas_like_gpus),
	    cmocka_unit_test(another_unit_caps_a_grant),
	    cmocka_unit_test(a_protected_band_holds_several_classes),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
