/* test_guarantee_check.c - guarantees that the nodes may fail to deliver. */
#include "shikiri/core/guarantee_check.h"

#include <string.h>

#include "town.h"

#define GENERAL "gpuEquivalents"

static struct town_tenant *guarantee(struct town *town, const char *name, const char *domain,
				     const char *unit, int64_t guaranteed)
{
	struct town_tenant *tenant = town_tenant(town, name, domain, name);

	town_quota(tenant, unit, guaranteed, 99, 0);
	return tenant;
}

static struct shk_guarantee_warnings check(struct town *town, const char *only, const char *waiting)
{
	struct shk_guarantee_scope scope = {.view = &town->draft.view, .now_s = town->now_s};
	struct shk_map maps[2];

	town_settle(town);
	shk_map_init(&maps[0], &town->arena, 0);
	shk_map_init(&maps[1], &town->arena, 0);
	if (only && shk_map_add(&maps[0], only, 0))
		scope.tenants = &maps[0];
	if (waiting && shk_map_add(&maps[1], waiting, 0))
		scope.waiting = &maps[1];
	return shk_guarantee_check(&scope, &town->arena);
}

/* text NULL: there is no warning of that risk. */
static void expect(struct town *town, enum shk_guarantee_risk risk, const char *text)
{
	const struct shk_guarantee_warnings found = check(town, NULL, NULL);
	const char *told = NULL;

	for (size_t i = 0; i < found.n && !told; i++)
		told = found.items[i].risk == risk ? found.items[i].text : NULL;
	if (text ? !told || !strstr(told, text) : told != NULL)
		fail_msg("expected %s, got %s", text ? text : "nothing", told ? told : "nothing");
}

static void guarantees_exceed_the_nodes_in_service(void **)
{
	struct town town;
	struct town_node *lost;

	town_open(&town);
	town_cards(&town, "n1", 8);
	lost = town_cards(&town, "n2", 8);
	guarantee(&town, "a", "a", GENERAL, 8);
	guarantee(&town, "b", "b", GENERAL, 4);
	town_tenant(&town, "c", "c", "c");
	assert_int_equal(check(&town, NULL, "a").n, 0);
	lost->facts.ready = false;
	expect(&town, SHK_RISK_OVERCOMMIT, "add up to 12, and the cluster has 8");
	assert_int_equal(check(&town, "b", NULL).n, 1);
	assert_int_equal(check(&town, "c", NULL).n, 0);
	assert_true(check(&town, NULL, "b").items[0].is_blocking);
	assert_false(check(&town, NULL, "c").items[0].is_blocking);
	town.tenants[1]->quota[0].lendable = UNITS(4);
	assert_false(check(&town, NULL, "b").items[0].is_blocking);
	town_close(&town);
}

static void guarantees_in_different_units_exceed_them_together(void **)
{
	struct town town;

	town_open(&town);
	town_cards(&town, "n1", 8);
	guarantee(&town, "a", "a", GENERAL, 6);
	guarantee(&town, "b", "b", GPU, 4);
	expect(&town, SHK_RISK_OVERCOMMIT, NULL);
	expect(&town, SHK_RISK_CROWDED,
	       "Tenant/a: 6 gpuEquivalents are guaranteed, but the nodes "
	       "that it may use have only 4");
	town_close(&town);
}

/* Each shared pool has 4 GPUs. */
static void trust_domains_need_shared_pools_of_their_own(void **)
{
	static const struct {
		int n_pools;
		int64_t n_whole;
		int64_t a;
		int64_t b;
		const char *b_domain;
		const char *text;
	} rows[] = {
	    {1, 0, 3, 1, "b", "need at least 2 shared pools, and the cluster has 1"},
	    {1, 0, 3, 1, "a", NULL},
	    {1, 1, 3, 1, "b", NULL},
	    {1, 1, 3, 2, "b", "at least 2 shared pools"},
	    {2, 0, 4, 4, "b", NULL},
	    {2, 0, 5, 1, "b", "at least 3 shared pools"},
	    {2, 1, 6, 3, "b", "at least 3 shared pools"},
	    {1, 8, 9, 3, "b", NULL},
	};

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct town town;

		town_open(&town);
		for (int k = 0; k < rows[i].n_pools; k++)
			town_shared(&town, k ? "s1" : "s0", 4, 4);
		if (rows[i].n_whole > 0)
			town_cards(&town, "whole", rows[i].n_whole);
		guarantee(&town, "a", "a", GENERAL, rows[i].a);
		guarantee(&town, "b", rows[i].b_domain, GENERAL, rows[i].b);
		expect(&town, SHK_RISK_ISOLATION, rows[i].text);
		town_close(&town);
	}
}

static void an_isolated_tenant_needs_nodes_of_its_own(void **)
{
	struct town town;
	struct town_tenant *isolated;

	town_open(&town);
	town_cards(&town, "n1", 8);
	guarantee(&town, "a", "a", GENERAL, 6);
	isolated = guarantee(&town, "b", "b", GENERAL, 1);
	expect(&town, SHK_RISK_ISOLATION, NULL);
	isolated->tenant.isolation = SHK_LEVEL_NODE;
	expect(&town, SHK_RISK_ISOLATION, "at least 2 nodes, and the cluster has 1");
	town_cards(&town, "n2", 8);
	expect(&town, SHK_RISK_ISOLATION, NULL);
	town_close(&town);
}

static void a_general_guarantee_may_be_kept_on_replicas(void **)
{
	struct town town;
	struct town_tenant *tenant;

	town_open(&town);
	town_cards(&town, "whole", 16);
	tenant = guarantee(&town, "a", "a", GENERAL, 12);
	tenant->quota[0].lendable = UNITS(4);
	expect(&town, SHK_RISK_NO_WHOLE_GPU, NULL);
	town_shared(&town, "s0", 7, 4);
	expect(&town, SHK_RISK_NO_WHOLE_GPU,
	       "that it needs, and an idle shared pool may stay closed");
	town_shared(&town, "s1", 1, 4);
	expect(&town, SHK_RISK_NO_WHOLE_GPU, "covers " GPU "/NVIDIA-H100-80GB-HBM3, ");
	expect(&town, SHK_RISK_NO_WHOLE_GPU, "can take every whole GPU");
	tenant->quota[0].lendable = UNITS(12);
	expect(&town, SHK_RISK_NO_WHOLE_GPU, NULL);
	tenant->quota[0].lendable = UNITS(4);
	town_quota(tenant, GPU, 12, 99, 4);
	assert_int_equal(check(&town, NULL, NULL).n, 0);
	tenant->quota[1] = (struct shk_quota_entry){.unit = GPU};
	assert_int_equal(check(&town, NULL, NULL).n, 0);
	town_close(&town);
}

static void the_advice_tells_whole_gpus_from_slices_of_the_same_name(void **)
{
	struct town town;
	struct town_node *whole;

	town_open(&town);
	whole = town_cards(&town, "whole", 8);
	town_single(&town, "slices", 8);
	guarantee(&town, "a", "a", GENERAL, 4);
	town_label(&town, whole, GPU ".product", "NVIDIA-L40S");
	expect(&town, SHK_RISK_NO_WHOLE_GPU, "nvidia.com/gpu/NVIDIA-L40S");
	town_label(&town, whole, GPU ".product", town_find(&town, "slices")->base->product);
	expect(&town, SHK_RISK_NO_WHOLE_GPU, "/whole");
	town_close(&town);
}

static void a_general_guarantee_overlaps_a_lent_model(void **)
{
	struct town town;
	struct town_tenant *lab;
	struct town_tenant *any;

	town_open(&town);
	town_cards(&town, "n1", 8);
	town_label(&town, town_cards(&town, "n2", 8), "gpu.product", "NVIDIA-A100");
	lab = guarantee(&town, "lab", "lab", GPU "/H100", 6);
	any = guarantee(&town, "any", "any", GENERAL, 8);
	expect(&town, SHK_RISK_OVERLAP, NULL);
	lab->quota->lendable = UNITS(6);
	expect(&town, SHK_RISK_OVERLAP, "covers " GPU "/NVIDIA-A100, " GPU "/NVIDIA-H100");
	any->quota->guaranteed = UNITS(2);
	expect(&town, SHK_RISK_OVERLAP, NULL);
	any->quota->guaranteed = UNITS(8);
	any->quota->unit = GPU "/NVIDIA-A100";
	expect(&town, SHK_RISK_OVERLAP, NULL);
	town_close(&town);
}

static void a_general_guarantee_overlaps_the_nodes_outside_its_pool(void **)
{
	static const char *const lab = "lab";
	static const struct shk_requirement label = {
	    .key = "example.com/pool", .op = SHK_SELECTOR_IN, .values = &lab, .n_values = 1};
	struct town town;

	town_open(&town);
	town.node_pools[town.n_node_pools++] =
	    (struct shk_node_pool){.name = lab,
				   .node_selector = {.items = &label, .n = 1},
				   .tenants = &lab,
				   .n_tenants = 1};
	town_cards(&town, "n1", 8);
	town_label(&town, town_cards(&town, "n2", 8), label.key, lab);
	guarantee(&town, lab, lab, GENERAL, 8);
	guarantee(&town, "other", "other", GENERAL, 8);
	expect(&town, SHK_RISK_OVERLAP, "both inside and outside a NodePool (see");
	town_close(&town);
}

static void pods_can_close_a_pool_or_node_that_a_guarantee_needs(void **)
{
	struct town town;
	struct town_tenant *a;
	struct town_tenant *b;

	town_open(&town);
	town_shared(&town, "s1", 2, 4);
	town_shared(&town, "s2", 2, 4);
	town_cards(&town, "n1", 8);
	town_cards(&town, "n2", 8);
	a = guarantee(&town, "a", "a", SHARED, 8);
	b = guarantee(&town, "b", "b", SHARED, 4);
	expect(&town, SHK_RISK_CLOSURE, NULL);
	a->quota->lendable = UNITS(8);
	expect(&town, SHK_RISK_CLOSURE, "may not come back");
	b->quota->guaranteed = 0;
	expect(&town, SHK_RISK_CLOSURE, "preemption.acrossDomains");
	b->quota->guaranteed = UNITS(4);
	a->quota->lendable = UNITS(4);
	expect(&town, SHK_RISK_CLOSURE, "guarantee and lend multiples of 8");
	a->quota->unit = b->quota->unit = GPU;
	expect(&town, SHK_RISK_CLOSURE, NULL);
	a->tenant.isolation = SHK_LEVEL_NODE;
	expect(&town, SHK_RISK_CLOSURE, "keep parts of a node");
	a->quota->lendable = UNITS(8);
	expect(&town, SHK_RISK_CLOSURE, "no empty node");
	town_close(&town);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_general_guarantee_overlaps_a_lent_model),
	    cmocka_unit_test(a_general_guarantee_overlaps_the_nodes_outside_its_pool),
	    cmocka_unit_test(pods_can_close_a_pool_or_node_that_a_guarantee_needs),
	    cmocka_unit_test(guarantees_exceed_the_nodes_in_service),
	    cmocka_unit_test(guarantees_in_different_units_exceed_them_together),
	    cmocka_unit_test(trust_domains_need_shared_pools_of_their_own),
	    cmocka_unit_test(an_isolated_tenant_needs_nodes_of_its_own),
	    cmocka_unit_test(a_general_guarantee_may_be_kept_on_replicas),
	    cmocka_unit_test(the_advice_tells_whole_gpus_from_slices_of_the_same_name),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
