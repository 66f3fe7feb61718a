/* reassign.h - the tenant and subtenant of a running pod after the documents have changed. Pure.
 *
 * A pod keeps its tenant for as long as that tenant exists and owns any namespace. After that it
 * belongs to its *successor*, the tenant that owns the pod's namespace. */
#ifndef SHIKIRI_CORE_REASSIGN_H
#define SHIKIRI_CORE_REASSIGN_H

#include "shikiri/core/view.h"

/* Whether the tenant is NULL, or has neither namespaces nor a selector. */
bool shk_tenant_is_retired(const struct shk_tenant *tenant);

/* The result's tenant is NULL if the allocation stays with its tenant. */
struct shk_identity shk_alloc_successor(const struct shk_tenancy *tenancy,
					const struct shk_policy *policy,
					const struct shk_alloc *alloc, struct shk_arena *arena);

/* Whether `by` or `byLabel` differs. Either tenant may be NULL. */
bool shk_tenant_is_redivided(const struct shk_tenant *before, const struct shk_tenant *after);

/* Corrects the tenant, trust domain and subtenant, and returns whether it changed any. The pod's
 * label is read only if the allocation has no subtenant in its tenant. pod NULL: it is gone. */
bool shk_alloc_reassign(const struct shk_view *view, const struct shk_pod *pod,
			struct shk_arena *arena, struct shk_alloc *alloc);

/* The trust domain of a running pod follows its tenant's. An isolated subtenant keeps its own. */
const char *shk_alloc_domain(const struct shk_tenancy *tenancy, const struct shk_alloc *alloc);

#endif
