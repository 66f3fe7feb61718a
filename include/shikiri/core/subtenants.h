/* subtenants.h - the namespaces or users within a tenant, each with its own limits. Pure.
 *
 * A subtenant is a struct shk_tenant with the name "TENANT/NAME", a quota of ceilings, a budget and
 * a weight. The code for tenants' quota, budgets and shares therefore serves it too. */
#ifndef SHIKIRI_CORE_SUBTENANTS_H
#define SHIKIRI_CORE_SUBTENANTS_H

#include "shikiri/core/view.h"

/* Of one tenant: the overrides, and the label values that its books keep apart. */
#define SHK_SUBTENANTS_MAX 10000

/* No label value can be spelled like these. */
#define SHK_SUBTENANT_UNLABELED "_unlabeled" /* the pods without a valid label */
#define SHK_SUBTENANT_OVERFLOW  "_overflow"  /* those with a new value beyond the bound */

/* shk_tenancy_identify, with the pod's subtenant. */
struct shk_identity shk_pod_identify(const struct shk_view *view, const struct shk_pod *pod,
				     struct shk_arena *arena);

/* NULL if the tenant is NULL or has no subtenants. */
const struct shk_tenant *shk_subtenant_of(const struct shk_view *view,
					  const struct shk_tenant *tenant,
					  const struct shk_pod *pod, struct shk_arena *arena);
/* With the default and its override applied. name is without the tenant's. */
struct shk_tenant *shk_subtenant_named(const struct shk_tenant *tenant, const char *name,
				       struct shk_arena *arena);
/* Or NULL. */
const struct shk_subtenant_rule *shk_subtenant_override(const struct shk_tenant *tenant,
							const char *name);
/* For i below 1 + n_overrides: the default, which may be NULL, and then each override. */
const struct shk_subtenant_rule *shk_subtenant_rule_at(const struct shk_tenant *tenant, size_t i);

bool shk_subtenant_has_limits(const struct shk_tenant *subtenant);
/* NAME of "TENANT/NAME"; "" of NULL. */
const char *shk_subtenant_short_name(const char *name);

#endif
