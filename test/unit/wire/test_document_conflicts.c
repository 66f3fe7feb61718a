#include "town.h"

#include <string.h>

#include "shikiri/core/document_check.h"
#include "shikiri/wire/documents.h"

static const char *conflict(struct town *town)
{
	const char *object = "";
	const char *detail = "";

	town_settle(town);
	if (!shk_documents_conflict(&town->documents, &town->arena, &object, &detail))
		return "";
	return shk_arena_printf(&town->arena, "%s: %s", object, detail);
}

static void conflicts_are_named(void **)
{
	struct town town;

	town_open(&town);
	town_tenant(&town, "one", NULL, "ns");
	assert_string_equal(conflict(&town), "");
	town_tenant(&town, "two", NULL, "ns");
	assert_string_equal(conflict(&town),
			    "Tenant/two: namespace ns is also claimed by tenant one");
	town.tenants[1]->tenant.n_namespaces = 0;
	town.bands[town.n_bands++] =
	    (struct shk_band){.name = "a", .min_priority = 0, .max_priority = 10};
	town.bands[town.n_bands++] =
	    (struct shk_band){.name = "b", .min_priority = 10, .max_priority = 20};
	assert_string_equal(conflict(&town), "PriorityBand/b: overlaps the priorities of band a");
	town.bands[1].min_priority = 11;
	assert_string_equal(conflict(&town), "");
	town_tenant(&town, "three", "one", NULL);
	assert_string_equal(conflict(&town),
			    "Tenant/one: has no trustDomain, but tenant three uses the domain one; "
			    "set trustDomain to share GPUs with that tenant, or rename one");
	town.tenants[0]->tenant.domain_stated = true;
	assert_string_equal(conflict(&town), "");
	town_close(&town);
}

static void selectors_go_by_protected_labels(void **)
{
	static const struct shk_requirement ours = {.key = "shikiri.dev/team",
						    .op = SHK_SELECTOR_EXISTS};
	static const struct shk_requirement theirs[] = {
	    {.key = "shikiri.dev/team", .op = SHK_SELECTOR_EXISTS},
	    {.key = "team", .op = SHK_SELECTOR_EXISTS}};
	struct shk_warnings warnings;
	struct town town;
	struct town_tenant *tenant;

	town_open(&town);
	tenant = town_tenant(&town, "vision", NULL, NULL);
	tenant->tenant.has_selector = true;
	tenant->tenant.namespace_selector = (struct shk_selector){&ours, 1};
	town_settle(&town);
	warnings = shk_documents_warnings(&town.documents, &town.arena);
	assert_int_equal(warnings.n, 0);
	tenant->tenant.namespace_selector = (struct shk_selector){theirs, 2};
	town_settle(&town);
	warnings = shk_documents_warnings(&town.documents, &town.arena);
	assert_int_equal(warnings.n, 1);
	assert_non_null(
	    strstr(warnings.items[0].text, "Tenant/vision: selects namespaces by team: any user"));
	town_close(&town);
}

static void oddities_are_worth_a_warning(void **)
{
	struct shk_warnings warnings;
	struct town town;
	struct town_tenant *tenant;

	town_open(&town);
	tenant = town_tenant(&town, "vision", "research", NULL);
	tenant->tenant.isolation = SHK_LEVEL_MIG;
	town_quota(tenant, "memoryGiB", -1, 100, -1);
	town_tenant(&town, "wild", "nowhere", "ns");
	town_tenant(&town, "x", "common", "ns-x");
	town_tenant(&town, "y", "common", "ns-y");
	town.domains[town.n_domains++] =
	    (struct shk_trust_domain){.name = "research", .isolation = SHK_LEVEL_CARD};
	town.grants[town.n_grants++] =
	    (struct shk_grant){.name = "g1", .tenant = "vision", .unit = "memoryGiB"};
	town.grants[town.n_grants++] =
	    (struct shk_grant){.name = "g2", .tenant = "vision", .unit = "gpuEquivalents"};
	town.grants[town.n_grants++] =
	    (struct shk_grant){.name = "g3", .tenant = "ghost", .unit = "memoryGiB"};
	town.node_facts[town.n_node_facts++] = (struct shk_node_facts_doc){
	    .name = "known", .product = "NVIDIA-A100-SXM4-80GB", .memory_gib = 40};
	town.node_facts[town.n_node_facts++] =
	    (struct shk_node_facts_doc){.name = "new", .product = "NVIDIA-NEXT", .memory_gib = 40};
	town_settle(&town);
	warnings = shk_documents_warnings(&town.documents, &town.arena);
	assert_int_equal(warnings.n, 6);
	assert_string_equal(warnings.items[0].text,
			    "Tenant/vision: isolation mig is looser than domain "
			    "research's card, which still applies");
	assert_string_equal(warnings.items[1].text,
			    "Tenant/vision: no namespaces and no selector, so no pod "
			    "belongs to it");
	assert_string_equal(warnings.items[2].text,
			    "Tenant/wild: trust domain nowhere has no TrustDomain "
			    "document; the policy's defaults apply");
	assert_string_equal(warnings.items[3].text,
			    "Grant/g2: tenant vision has no limit in that unit, so "
			    "the grant adds nothing");
	assert_string_equal(warnings.items[4].text,
			    "Grant/g3: tenant ghost does not exist, so the grant adds nothing");
	assert_string_equal(warnings.items[5].text,
			    "NodeFacts/known: the geometry table knows NVIDIA-A100-SXM4-80GB, so "
			    "its memory and slices are taken from there");
	town_close(&town);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(conflicts_are_named),
	    cmocka_unit_test(selectors_go_by_protected_labels),
	    cmocka_unit_test(oddities_are_worth_a_warning),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
