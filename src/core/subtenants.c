#include "shikiri/core/subtenants.h"

#include <stdlib.h>
#include <string.h>

#include "shikiri/base/names.h"

static int by_name(const void *name, const void *rule)
{
	return strcmp(name, ((const struct shk_subtenant_rule *)rule)->limits.name);
}

const struct shk_subtenant_rule *shk_subtenant_override(const struct shk_tenant *tenant,
							const char *name)
{
	const struct shk_subtenancy *all = &tenant->subtenants;

	if (all->n_overrides == 0)
		return NULL;
	return bsearch(name, all->overrides, all->n_overrides, sizeof *all->overrides, by_name);
}

const struct shk_subtenant_rule *shk_subtenant_rule_at(const struct shk_tenant *tenant, size_t i)
{
	return i == 0 ? tenant->subtenants.defaults : &tenant->subtenants.overrides[i - 1];
}

static void apply_rule(struct shk_tenant *subtenant, const struct shk_subtenant_rule *rule)
{
	if (!rule)
		return;
	if (rule->has_quota) {
		subtenant->quota = rule->limits.quota;
		subtenant->n_quota = rule->limits.n_quota;
	}
	if (rule->has_budget)
		subtenant->budget = rule->limits.budget;
	if (rule->limits.weight_micro > 0)
		subtenant->weight_micro = rule->limits.weight_micro;
}

struct shk_tenant *shk_subtenant_named(const struct shk_tenant *tenant, const char *name,
				       struct shk_arena *arena)
{
	struct shk_tenant *subtenant = SHK_NEW(arena, struct shk_tenant);

	subtenant->name = shk_arena_printf(arena, "%s/%s", tenant->name, name);
	apply_rule(subtenant, tenant->subtenants.defaults);
	apply_rule(subtenant, shk_subtenant_override(tenant, name));
	return subtenant;
}

static bool is_full(const struct shk_books *books, const struct shk_tenant *tenant)
{
	const struct shk_books_tenant *found = shk_books_tenant(books, tenant->name);

	return found && found->spent.n_subtenants >= SHK_SUBTENANTS_MAX;
}

const struct shk_tenant *shk_subtenant_of(const struct shk_view *view,
					  const struct shk_tenant *tenant,
					  const struct shk_pod *pod, struct shk_arena *arena)
{
	const struct shk_tenant *subtenant;
	const char *value;

	if (!tenant || tenant->subtenants.by == SHK_SUBTENANTS_NONE)
		return NULL;
	if (tenant->subtenants.by == SHK_SUBTENANTS_NAMESPACE)
		return shk_subtenant_named(tenant, pod->namespace_, arena);
	value = shk_labels_get(&pod->labels, tenant->subtenants.label);
	if (!value || !*value || !shk_name_is_label_value(shk_sv(value)))
		return shk_subtenant_named(tenant, SHK_SUBTENANT_UNLABELED, arena);
	subtenant = shk_subtenant_named(tenant, value, arena);
	if (is_full(view->books, tenant) && !shk_subtenant_override(tenant, value) &&
	    shk_books_of(view->books, subtenant->name) == view->books)
		return shk_subtenant_named(tenant, SHK_SUBTENANT_OVERFLOW, arena);
	return subtenant;
}

struct shk_identity shk_pod_identify(const struct shk_view *view, const struct shk_pod *pod,
				     struct shk_arena *arena)
{
	struct shk_identity identity =
	    shk_tenancy_identify(view->tenancy, view->policy, pod->namespace_, pod->uid, arena);

	identity.subtenant = shk_subtenant_of(view, identity.tenant, pod, arena);
	return identity;
}

bool shk_subtenant_has_limits(const struct shk_tenant *subtenant)
{
	return subtenant->n_quota > 0 || subtenant->budget.period != SHK_CALENDAR_NONE;
}

const char *shk_subtenant_short_name(const char *name)
{
	const char *slash = name ? strchr(name, '/') : NULL;

	return slash ? slash + 1 : "";
}
