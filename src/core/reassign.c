#include "shikiri/core/reassign.h"

#include <string.h>

#include "shikiri/core/subtenants.h"

bool shk_tenant_is_retired(const struct shk_tenant *tenant)
{
	return !tenant || (tenant->n_namespaces == 0 && !tenant->has_selector);
}

/* The others have the domain "", "namespace:NAME" or "pod:UID". */
static bool had_tenant(const struct shk_alloc *alloc)
{
	return *alloc->domain && !strchr(alloc->domain, ':');
}

struct shk_identity shk_alloc_successor(const struct shk_tenancy *tenancy,
					const struct shk_policy *policy,
					const struct shk_alloc *alloc, struct shk_arena *arena)
{
	if (!had_tenant(alloc) ||
	    !shk_tenant_is_retired(shk_tenancy_tenant(tenancy, alloc->tenant)))
		return (struct shk_identity){.tenant = NULL};
	return shk_tenancy_identify(tenancy, policy, alloc->namespace_, alloc->uid, arena);
}

const char *shk_alloc_domain(const struct shk_tenancy *tenancy, const struct shk_alloc *alloc)
{
	const struct shk_tenant *tenant = shk_tenancy_tenant(tenancy, alloc->tenant);

	return tenant && had_tenant(alloc) && !shk_domain_is_isolated(alloc->domain)
		   ? tenant->domain
		   : alloc->domain;
}

static const char *division_of(const struct shk_tenant *tenant)
{
	if (!tenant || tenant->subtenants.by == SHK_SUBTENANTS_NONE)
		return "";
	return tenant->subtenants.label ? tenant->subtenants.label : "/"; /* which is no key */
}

bool shk_tenant_is_redivided(const struct shk_tenant *before, const struct shk_tenant *after)
{
	return strcmp(division_of(before), division_of(after)) != 0;
}

static const char *subtenant_of(const struct shk_view *view, const struct shk_pod *pod,
				const struct shk_alloc *alloc, struct shk_arena *arena)
{
	const struct shk_tenant *tenant = shk_tenancy_tenant(view->tenancy, alloc->tenant);
	const struct shk_pod gone = {.namespace_ = alloc->namespace_};
	const struct shk_tenant *subtenant;

	if (alloc->subtenant && tenant && tenant->subtenants.label)
		return alloc->subtenant;
	subtenant = shk_subtenant_of(view, tenant, pod ? pod : &gone, arena);
	return subtenant ? subtenant->name : NULL;
}

bool shk_alloc_reassign(const struct shk_view *view, const struct shk_pod *pod,
			struct shk_arena *arena, struct shk_alloc *alloc)
{
	const struct shk_identity successor =
	    shk_alloc_successor(view->tenancy, view->policy, alloc, arena);
	const char *before = alloc->subtenant;
	const char *domain = alloc->domain;

	alloc->domain = shk_alloc_domain(view->tenancy, alloc);
	if (successor.tenant) {
		alloc->tenant = successor.tenant_name;
		alloc->domain = successor.domain;
		alloc->subtenant = NULL;
	}
	alloc->subtenant = subtenant_of(view, pod, alloc, arena);
	return successor.tenant || strcmp(domain, alloc->domain) != 0 ||
	       !shk_str_equals(before, alloc->subtenant);
}
