#include "shikiri/core/tenancy.h"

#include <string.h>

#include "shikiri/base/sort.h"
#include "shikiri/base/str.h"
#include "shikiri/core/charge.h"

/* Map value of a namespace that several tenants name: apply refuses it, we don't guess. */
#define NAMED_TWICE UINT32_MAX

static const char *const sharing_names[] = {"", "none", "time-slicing", "mps"};

const char *shk_sharing_name(enum shk_sharing sharing)
{
	return sharing_names[sharing];
}

enum shk_sharing shk_sharing_parse(const char *text)
{
	for (unsigned i = SHK_SHARING_NONE; i <= SHK_SHARING_MPS; i++) {
		if (shk_str_equals(sharing_names[i], text))
			return (enum shk_sharing)i;
	}
	return SHK_SHARING_UNKNOWN;
}

/* --- look-ups ----------------------------------------------------------------------------- */

const struct shk_quota_entry *shk_tenant_quota(const struct shk_tenant *tenant, const char *unit)
{
	const struct shk_quota_entry *other_case = NULL;

	for (size_t i = 0; i < tenant->n_quota; i++) {
		if (strcmp(tenant->quota[i].unit, unit) == 0)
			return &tenant->quota[i];
		if (shk_unit_equals(tenant->quota[i].unit, unit))
			other_case = &tenant->quota[i];
	}
	return other_case;
}

static void map_namespaces(struct shk_map *map, const struct shk_tenant *tenant, uint32_t index)
{
	for (size_t i = 0; i < tenant->n_namespaces; i++) {
		if (shk_map_add(map, tenant->namespaces[i], index))
			continue;
		for (size_t slot = 0; slot < map->n_slots; slot++) {
			if (shk_str_equals(map->slots[slot].key, tenant->namespaces[i]))
				map->slots[slot].value = NAMED_TWICE;
		}
	}
}

static void chain_listings(struct shk_tenancy *tenancy, struct shk_arena *arena)
{
	const struct shk_documents *documents = tenancy->documents;
	size_t cap = 0;
	uint32_t n = 0;

	tenancy->first_listing = SHK_NEW_ARRAY(arena, documents->n_tenants, uint32_t);
	for (uint32_t pool = 0; pool < documents->n_node_pools; pool++) {
		for (size_t i = 0; i < documents->node_pools[pool].n_tenants; i++) {
			uint32_t tenant = 0;

			if (!shk_map_find(&tenancy->tenant_by_name,
					  documents->node_pools[pool].tenants[i], &tenant))
				continue;
			tenancy->listings = shk_arena_grow(arena, tenancy->listings, n, &cap,
							   sizeof *tenancy->listings);
			tenancy->listings[n] =
			    (struct shk_listing){pool, tenancy->first_listing[tenant]};
			tenancy->first_listing[tenant] = ++n;
		}
	}
}

static int64_t find_guarantees_end(const struct shk_tenancy *tenancy)
{
	const struct shk_documents *documents = tenancy->documents;
	int64_t end_s = INT64_MIN;

	for (size_t i = 0; i < documents->n_tenants; i++) {
		for (size_t k = 0; k < documents->tenants[i].n_quota; k++) {
			if (documents->tenants[i].quota[k].guaranteed > 0)
				return INT64_MAX;
		}
	}
	for (size_t i = 0; i < documents->n_grants; i++) {
		const struct shk_grant *grant = &documents->grants[i];
		const struct shk_tenant *tenant = shk_tenancy_tenant(tenancy, grant->tenant);
		const struct shk_quota_entry *entry =
		    tenant ? shk_tenant_quota(tenant, grant->unit) : NULL;

		if (entry && entry->has_guaranteed && grant->guaranteed > 0 &&
		    grant->until_s > end_s)
			end_s = grant->until_s;
	}
	return end_s;
}

static enum shk_level stricter(enum shk_level a, enum shk_level b)
{
	return a > b ? a : b;
}

static enum shk_level find_strictest(const struct shk_documents *documents)
{
	enum shk_level level = SHK_LEVEL_MIG;

	for (size_t i = 0; i < documents->n_tenants; i++)
		level = stricter(level, documents->tenants[i].isolation);
	for (size_t i = 0; i < documents->n_domains; i++)
		level = stricter(level, documents->domains[i].isolation);
	return level;
}

void shk_tenancy_build(struct shk_arena *arena, const struct shk_documents *documents,
		       const struct shk_namespace *namespaces, size_t n_namespaces,
		       struct shk_tenancy *ret_tenancy)
{
	struct shk_tenancy *tenancy = ret_tenancy;

	*tenancy = (struct shk_tenancy){
	    .documents = documents, .namespaces = namespaces, .n_namespaces = n_namespaces};
	shk_map_init(&tenancy->tenant_by_name, arena, documents->n_tenants);
	shk_map_init(&tenancy->tenant_by_namespace, arena, documents->n_tenants * 4);
	shk_map_init(&tenancy->domain_by_name, arena, documents->n_domains);
	shk_map_init(&tenancy->namespace_by_name, arena, n_namespaces);
	for (size_t i = 0; i < documents->n_tenants; i++) {
		(void)shk_map_add(&tenancy->tenant_by_name, documents->tenants[i].name,
				  (uint32_t)i);
		map_namespaces(&tenancy->tenant_by_namespace, &documents->tenants[i], (uint32_t)i);
	}
	for (size_t i = 0; i < documents->n_domains; i++)
		(void)shk_map_add(&tenancy->domain_by_name, documents->domains[i].name,
				  (uint32_t)i);
	for (size_t i = 0; i < n_namespaces; i++)
		(void)shk_map_add(&tenancy->namespace_by_name, namespaces[i].name, (uint32_t)i);
	chain_listings(tenancy, arena);
	tenancy->guarantees_end_s = find_guarantees_end(tenancy);
	tenancy->strictest = find_strictest(documents);
	/* Chains of numbers from 1 on, so that 0 ends them; the last is nobody's. */
	tenancy->first_grant = SHK_NEW_ARRAY(arena, documents->n_tenants + 1, uint32_t);
	tenancy->next_grant = SHK_NEW_ARRAY(arena, documents->n_grants, uint32_t);
	for (size_t i = documents->n_grants; i-- > 0;) {
		uint32_t tenant = (uint32_t)documents->n_tenants;

		(void)shk_map_find(&tenancy->tenant_by_name, documents->grants[i].tenant, &tenant);
		tenancy->next_grant[i] = tenancy->first_grant[tenant];
		tenancy->first_grant[tenant] = (uint32_t)i + 1;
	}
}

const struct shk_tenant *shk_tenancy_tenant(const struct shk_tenancy *tenancy, const char *name)
{
	uint32_t index = 0;

	if (!shk_map_find(&tenancy->tenant_by_name, name, &index))
		return NULL;
	return &tenancy->documents->tenants[index];
}

const struct shk_grant *shk_tenancy_grant(const struct shk_tenancy *tenancy, const char *tenant,
					  const struct shk_grant *last)
{
	const struct shk_documents *documents = tenancy->documents;
	uint32_t at = 0;

	if (last)
		at = tenancy->next_grant[last - documents->grants];
	else if (documents->n_grants > 0 && shk_map_find(&tenancy->tenant_by_name, tenant, &at))
		at = tenancy->first_grant[at];
	return at > 0 ? &documents->grants[at - 1] : NULL;
}

const struct shk_trust_domain *shk_tenancy_domain(const struct shk_tenancy *tenancy,
						  const char *name)
{
	uint32_t index = 0;

	if (!shk_map_find(&tenancy->domain_by_name, name, &index))
		return NULL;
	return &tenancy->documents->domains[index];
}

const struct shk_band *shk_tenancy_band(const struct shk_tenancy *tenancy, int64_t priority)
{
	const struct shk_documents *documents = tenancy->documents;

	for (size_t i = 0; i < documents->n_bands; i++) {
		const struct shk_band *band = &documents->bands[i];

		if (band->min_priority <= priority && priority <= band->max_priority)
			return band;
	}
	return NULL;
}

/* --- identity ----------------------------------------------------------------------------- */

/* How a namespace came to its tenant. */
struct mapping {
	const struct shk_tenant *tenant;
	const struct shk_tenant *second; /* another one that matches as well: misconfigured */
	bool by_name;
	bool ambiguous;
};

static void match_selectors(const struct shk_tenancy *tenancy, const struct shk_labels *labels,
			    struct mapping *mapping)
{
	const struct shk_documents *documents = tenancy->documents;

	for (size_t i = 0; i < documents->n_tenants; i++) {
		const struct shk_tenant *tenant = &documents->tenants[i];

		if (!tenant->has_selector ||
		    !shk_selector_matches(&tenant->namespace_selector, labels))
			continue;
		if (!mapping->tenant)
			mapping->tenant = tenant;
		else if (!mapping->second)
			mapping->second = tenant;
	}
	mapping->ambiguous = mapping->second;
}

static struct mapping map_namespace(const struct shk_tenancy *tenancy, const char *namespace_)
{
	struct mapping mapping = {.by_name = false};
	uint32_t index = 0;

	if (shk_map_find(&tenancy->tenant_by_namespace, namespace_, &index)) {
		mapping.by_name = true;
		mapping.ambiguous = index == NAMED_TWICE;
		if (!mapping.ambiguous)
			mapping.tenant = &tenancy->documents->tenants[index];
		return mapping;
	}
	/* Selectors need the namespace's labels; one that isn't listed has none to go by. */
	if (shk_map_find(&tenancy->namespace_by_name, namespace_, &index))
		match_selectors(tenancy, &tenancy->namespaces[index].labels, &mapping);
	return mapping;
}

static enum shk_level domain_level(const struct shk_tenancy *tenancy,
				   const struct shk_policy *policy, const char *domain)
{
	const struct shk_trust_domain *row = shk_tenancy_domain(tenancy, domain);

	return row ? stricter(policy->across_domains, row->isolation) : policy->across_domains;
}

static struct shk_identity nobody(const struct shk_policy *policy, enum shk_reason reason,
				  const char *tenant, const char *domain)
{
	return (struct shk_identity){
	    .reason = reason,
	    .tenant_name = tenant,
	    .domain = domain,
	    .level = policy->across_domains,
	    .may_state = SHK_LEVEL_MIG,
	};
}

static struct shk_identity somebody(const struct shk_tenancy *tenancy,
				    const struct shk_policy *policy,
				    const struct shk_tenant *tenant)
{
	enum shk_level stated = tenant->pod_isolation ? tenant->pod_isolation : SHK_LEVEL_MIG;

	return (struct shk_identity){
	    .reason = tenant->suspended ? SHK_REASON_TENANT_SUSPENDED : SHK_FITS,
	    .tenant = tenant,
	    .tenant_name = tenant->name,
	    .domain = tenant->domain,
	    .level = stricter(domain_level(tenancy, policy, tenant->domain), tenant->isolation),
	    .may_state = stricter(stated, tenant->isolation),
	};
}

/* Namespaces without a tenant must not use the quota of a Tenant that has their usual name. */
static const char *unmapped_tenant(const struct shk_tenancy *tenancy)
{
	return shk_tenancy_tenant(tenancy, SHK_TENANT_DEFAULT) ? "_" SHK_TENANT_DEFAULT
							       : SHK_TENANT_DEFAULT;
}

struct shk_identity shk_tenancy_identify(const struct shk_tenancy *tenancy,
					 const struct shk_policy *policy, const char *namespace_,
					 const char *pod_uid, struct shk_arena *arena)
{
	if (shk_policy_is_infrastructure(policy, namespace_)) {
		struct shk_identity identity =
		    nobody(policy, SHK_FITS, SHK_TENANT_INFRASTRUCTURE, "");

		identity.infrastructure = true;
		identity.may_state = SHK_LEVEL_NODE;
		return identity;
	}
	struct mapping mapping = map_namespace(tenancy, namespace_);
	if (mapping.tenant && !mapping.ambiguous) {
		struct shk_identity identity = somebody(tenancy, policy, mapping.tenant);

		if (mapping.tenant->subtenants.isolates)
			identity.domain =
			    shk_arena_printf(arena, "%s/%s", mapping.tenant->name, namespace_);
		return identity;
	}
	if (!mapping.ambiguous && policy->allow_unmapped)
		return nobody(policy, SHK_FITS, unmapped_tenant(tenancy),
			      shk_arena_printf(arena, "namespace:%s", namespace_));
	return nobody(policy,
		      mapping.ambiguous ? SHK_REASON_MISCONFIGURED : SHK_REASON_TENANT_UNKNOWN,
		      SHK_TENANT_UNKNOWN, shk_arena_printf(arena, "pod:%s", pod_uid));
}

const char *shk_tenancy_why(const struct shk_tenancy *tenancy, const struct shk_policy *policy,
			    const char *namespace_, struct shk_arena *arena)
{
	if (shk_policy_is_infrastructure(policy, namespace_))
		return "listed in the policy's infrastructureNamespaces";
	struct mapping mapping = map_namespace(tenancy, namespace_);
	if (mapping.ambiguous && mapping.by_name)
		return "named by more than one tenant";
	if (mapping.ambiguous)
		return shk_arena_printf(arena, "matches the selectors of tenants %s and %s",
					mapping.tenant->name, mapping.second->name);
	if (mapping.tenant && mapping.by_name)
		return shk_arena_printf(arena, "named by tenant %s", mapping.tenant->name);
	if (mapping.tenant)
		return shk_arena_printf(arena, "matches the selector of tenant %s",
					mapping.tenant->name);
	if (policy->allow_unmapped)
		return "mapped by no tenant; the policy allows it as a domain of its own";
	return "mapped by no tenant";
}

const char **shk_tenancy_namespaces(const struct shk_tenancy *tenancy,
				    const struct shk_policy *policy,
				    const struct shk_tenant *tenant, struct shk_arena *arena,
				    size_t *ret_n)
{
	const char **names =
	    SHK_NEW_ARRAY(arena, tenant->n_namespaces + tenancy->n_namespaces, const char *);
	size_t n = 0;
	size_t kept = 0;

	for (size_t i = 0; i < tenant->n_namespaces; i++)
		names[n++] = tenant->namespaces[i];
	for (size_t i = 0; i < tenancy->n_namespaces; i++) {
		const struct shk_namespace *namespace_ = &tenancy->namespaces[i];

		if (tenant->has_selector &&
		    shk_selector_matches(&tenant->namespace_selector, &namespace_->labels) &&
		    strcmp(shk_tenancy_identify(tenancy, policy, namespace_->name, "", arena)
			       .tenant_name,
			   tenant->name) == 0)
			names[n++] = namespace_->name;
	}
	shk_sort(names, n, n, sizeof *names, shk_str_compare);
	for (size_t i = 0; i < n; i++) {
		if (kept == 0 || strcmp(names[kept - 1], names[i]) != 0)
			names[kept++] = names[i];
	}
	*ret_n = kept;
	return names;
}

bool shk_domain_is_isolated(const char *domain)
{
	return strchr(domain, '/') != NULL;
}

enum shk_level shk_tenancy_tenant_level(const struct shk_tenancy *tenancy,
					const struct shk_policy *policy,
					const struct shk_tenant *tenant)
{
	return stricter(domain_level(tenancy, policy, tenant->domain), tenant->isolation);
}

enum shk_level shk_tenancy_alloc_level(const struct shk_tenancy *tenancy,
				       const struct shk_policy *policy,
				       const struct shk_alloc *alloc)
{
	const struct shk_tenant *tenant = shk_tenancy_tenant(tenancy, alloc->tenant);
	bool inherits = tenant && shk_domain_is_isolated(alloc->domain);
	enum shk_level level =
	    domain_level(tenancy, policy, inherits ? tenant->domain : alloc->domain);

	if (tenant)
		level = stricter(level, tenant->isolation);
	return stricter(level, alloc->annotation);
}
