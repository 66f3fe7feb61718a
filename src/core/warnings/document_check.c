#include "shikiri/core/document_check.h"

#include <stdlib.h>
#include <string.h>

#include "shikiri/base/map.h"
#include "shikiri/core/geometry.h"
#include "shikiri/core/limit_check.h"

#define MOST_OVERRIDE_WARNINGS 10 /* of one tenant */

struct warnings {
	struct shk_arena *arena;
	struct shk_warnings found;
	struct shk_map shared_domains; /* several tenants are in each, so its name is no typo */
};

static void warn(struct warnings *warnings, const char *text)
{
	shk_warnings_add(&warnings->found, (struct shk_warning){.text = text}, warnings->arena);
}

/* Lists are sorted, and each item begins with its name. */
static int compare_name(const void *name, const void *item)
{
	return strcmp(name, *(const char *const *)item);
}

static const struct shk_trust_domain *find_domain(const struct shk_documents *documents,
						  const char *name)
{
	return documents->n_domains == 0 ? NULL
					 : bsearch(name, documents->domains, documents->n_domains,
						   sizeof documents->domains[0], compare_name);
}

static const struct shk_tenant *find_tenant(const struct shk_documents *documents, const char *name)
{
	return documents->n_tenants == 0 ? NULL
					 : bsearch(name, documents->tenants, documents->n_tenants,
						   sizeof documents->tenants[0], compare_name);
}

/* The first label that the selector goes by and that isn't ours, or NULL. */
static const char *foreign_label(const struct shk_tenant *tenant)
{
	for (size_t i = 0; i < tenant->namespace_selector.n; i++) {
		if (!shk_str_starts(tenant->namespace_selector.items[i].key, "shikiri.dev/"))
			return tenant->namespace_selector.items[i].key;
	}
	return NULL;
}

static void find_shared_domains(struct warnings *warnings, const struct shk_documents *documents)
{
	struct shk_map seen;

	shk_map_init(&seen, warnings->arena, documents->n_tenants);
	shk_map_init(&warnings->shared_domains, warnings->arena, 0);
	for (size_t i = 0; i < documents->n_tenants; i++) {
		const char *domain = documents->tenants[i].domain;

		if (!shk_map_add(&seen, domain, 0))
			(void)shk_map_add(&warnings->shared_domains, domain, 0);
	}
}

static void warn_about_tenant(struct warnings *warnings, const struct shk_documents *documents,
			      const struct shk_tenant *tenant)
{
	const struct shk_trust_domain *domain = find_domain(documents, tenant->domain);

	if (tenant->domain_stated && !domain &&
	    !shk_map_find(&warnings->shared_domains, tenant->domain, &(uint32_t){0}))
		warn(warnings, shk_arena_printf(warnings->arena,
						"Tenant/%s: trust domain %s has no TrustDomain "
						"document; the policy's defaults apply",
						tenant->name, tenant->domain));
	if (domain && tenant->isolation != SHK_LEVEL_NONE && tenant->isolation < domain->isolation)
		warn(warnings, shk_arena_printf(warnings->arena,
						"Tenant/%s: isolation %s is looser than domain "
						"%s's %s, which still applies",
						tenant->name, shk_level_name(tenant->isolation),
						domain->name, shk_level_name(domain->isolation)));
	if (foreign_label(tenant))
		warn(warnings,
		     shk_arena_printf(
			 warnings->arena,
			 "Tenant/%s: selects namespaces by %s: any user who can label a namespace "
			 "can add it to the tenant; only labels under shikiri.dev/ are protected",
			 tenant->name, foreign_label(tenant)));
	if (tenant->n_namespaces == 0 && !tenant->has_selector)
		warn(warnings, shk_arena_printf(warnings->arena,
						"Tenant/%s: no namespaces and no selector, so no "
						"pod belongs to it",
						tenant->name));
}

static void warn_about_pool_units(struct warnings *warnings, const struct shk_documents *documents,
				  const struct shk_tenant *tenant)
{
	for (size_t i = 0; i < tenant->n_quota; i++) {
		const char *unit = tenant->quota[i].unit;
		const char *name = shk_measure_read(unit).pool;
		const struct shk_node_pool *pool = shk_node_pool_find(documents, name);

		if (name && (!pool || !shk_node_pool_admits(pool, tenant->name)))
			warn(warnings,
			     shk_arena_printf(warnings->arena, "Tenant/%s: %s limits nothing: %s",
					      tenant->name, unit,
					      pool ? "the NodePool does not list the tenant"
						   : "there is no such NodePool"));
	}
}

/* A unit that the default limits and the override does not, or NULL. An empty quota is meant to
 * lift all limits. */
static const char *find_lifted_unit(const struct shk_tenant *defaults,
				    const struct shk_tenant *override)
{
	for (size_t i = 0; i < defaults->n_quota && override->n_quota > 0; i++) {
		const struct shk_quota_entry *entry = &defaults->quota[i];

		if (!entry->unlimited && !shk_tenant_quota(override, entry->unit))
			return entry->unit;
	}
	return NULL;
}

static void warn_about_overrides(struct warnings *warnings, const struct shk_tenant *tenant)
{
	const struct shk_subtenancy *all = &tenant->subtenants;
	size_t most = warnings->found.n + MOST_OVERRIDE_WARNINGS;

	for (size_t i = 0; all->defaults && i < all->n_overrides && warnings->found.n < most; i++) {
		const struct shk_tenant *override = &all->overrides[i].limits;
		const char *unit = find_lifted_unit(&all->defaults->limits, override);

		if (unit)
			warn(warnings,
			     shk_arena_printf(
				 warnings->arena,
				 "Tenant/%s: subtenant %s has no ceiling in %s, because its "
				 "override replaces the default's whole quota; repeat that unit "
				 "in the override, with a ceiling or as unlimited",
				 tenant->name, override->name, unit));
	}
}

/* A pod outside every band may borrow, but most pods have the priority 0. */
static bool forbids_borrowing(const struct shk_documents *documents)
{
	bool covers_zero = false;

	for (size_t i = 0; i < documents->n_bands; i++) {
		const struct shk_band *band = &documents->bands[i];

		if (band->may_borrow)
			return false;
		covers_zero |= band->min_priority <= 0 && band->max_priority >= 0;
	}
	return covers_zero;
}

bool shk_tenant_lends(const struct shk_tenant *tenant)
{
	for (size_t i = 0; i < tenant->n_quota; i++) {
		if (tenant->quota[i].lendable > 0)
			return true;
	}
	return false;
}

static void warn_about_lenders(struct warnings *warnings, const struct shk_documents *documents)
{
	for (size_t i = 0; i < documents->n_tenants; i++) {
		if (shk_tenant_lends(&documents->tenants[i]))
			warn(warnings,
			     shk_arena_printf(
				 warnings->arena,
				 "Tenant/%s: it lends GPUs, but every PriorityBand has mayBorrow: "
				 "false, so no pod can exceed its tenant's guarantee to use them; "
				 "allow borrowing in a band, or choose another preset",
				 documents->tenants[i].name));
	}
}

static void warn_about_pool(struct warnings *warnings, const struct shk_documents *documents,
			    const struct shk_node_pool *pool)
{
	for (size_t i = 0; i < pool->n_tenants; i++) {
		if (!find_tenant(documents, pool->tenants[i]))
			warn(warnings, shk_arena_printf(warnings->arena,
							"NodePool/%s: tenant %s does not exist",
							pool->name, pool->tenants[i]));
	}
}

static void warn_about_grant(struct warnings *warnings, const struct shk_documents *documents,
			     const struct shk_grant *grant)
{
	const char *text =
	    shk_grant_warning(grant, find_tenant(documents, grant->tenant), warnings->arena);

	if (text)
		warn(warnings, text);
}

/* Drivers report a little less than the nominal memory, so an eighth either way is the same. */
static bool differs_from_table(const struct shk_node_facts_doc *facts)
{
	const struct shk_product_row *row =
	    facts->product ? shk_product_find(facts->product) : NULL;

	if (!row)
		return false;
	return (facts->memory_gib && (8 * facts->memory_gib < INT64_C(7) * row->gib ||
				      8 * facts->memory_gib > INT64_C(9) * row->gib)) ||
	       (facts->compute_slices && facts->compute_slices != row->compute) ||
	       (facts->memory_slices && facts->memory_slices != row->memory_units);
}

static void warn_about_facts(struct warnings *warnings, const struct shk_node_facts_doc *facts)
{
	if (differs_from_table(facts))
		warn(warnings, shk_arena_printf(warnings->arena,
						"NodeFacts/%s: the geometry table knows %s, so its "
						"memory and slices are taken from there",
						facts->name, facts->product));
}

struct shk_warnings shk_documents_warnings(const struct shk_documents *documents,
					   struct shk_arena *arena)
{
	struct warnings warnings = {.arena = arena};

	find_shared_domains(&warnings, documents);
	for (size_t i = 0; i < documents->n_tenants; i++) {
		warn_about_tenant(&warnings, documents, &documents->tenants[i]);
		warn_about_pool_units(&warnings, documents, &documents->tenants[i]);
		warn_about_overrides(&warnings, &documents->tenants[i]);
	}
	if (forbids_borrowing(documents))
		warn_about_lenders(&warnings, documents);
	for (size_t i = 0; i < documents->n_node_pools; i++)
		warn_about_pool(&warnings, documents, &documents->node_pools[i]);
	for (size_t i = 0; i < documents->n_grants; i++)
		warn_about_grant(&warnings, documents, &documents->grants[i]);
	for (size_t i = 0; i < documents->n_node_facts; i++)
		warn_about_facts(&warnings, &documents->node_facts[i]);
	return warnings.found;
}
