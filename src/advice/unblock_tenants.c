/* unblock_tenants.c - what an administrator can change of a pod's tenant: whose its namespace is,
 * whether anything of it may start, and its budget. */
#include "unblock_priv.h"

#include <string.h>

#include "quantity.h"
#include "shikiri/base/units.h"
#include "shikiri/core/subtenants.h"

#define MAY_EVICT ". Reclaim can then evict the namespace's running pods"

static const struct shk_pod *pod_of(const struct search *search)
{
	return search->plight->claim->pod;
}

/* With this document in place of the tenant's own, if there is one. */
static struct shk_trial try_with(struct search *search, const struct shk_tenant *tenant)
{
	struct shk_documents documents = *search->plight->view->tenancy->documents;
	size_t n = documents.n_tenants;
	struct shk_tenant *tenants = SHK_NEW_ARRAY(search->arena, n + 1, struct shk_tenant);
	size_t at = 0;
	bool is_there;

	while (at < n && strcmp(documents.tenants[at].name, tenant->name) < 0)
		at++;
	is_there = at < n && strcmp(documents.tenants[at].name, tenant->name) == 0;
	for (size_t i = 0; i < n; i++)
		tenants[i + (i >= at && !is_there)] = documents.tenants[i];
	tenants[at] = *tenant;
	documents.tenants = tenants;
	documents.n_tenants += !is_there;
	return search_try_under(search, &documents);
}

/* shikirid refuses the command if a custom resource owns the tenant. The fix then opens that
 * resource in an editor, and names the field. */
static void add_change(struct search *search, const struct shk_tenant *tenant, const char *field,
		       struct shk_unblocker fix)
{
	const struct shk_plight *plight = search->plight;

	if (plight->is_owned(plight->context, tenant->name)) {
		fix.text =
		    shk_arena_printf(search->arena,
				     "%s. A custom resource owns the tenant, so change spec.%s "
				     "in its manifest, or with kubectl",
				     fix.text, field);
		fix.command = shk_arena_printf(search->arena, "kubectl edit tenants.shikiri.dev %s",
					       tenant->name);
	}
	shk_unblockers_add(search->found, try_with(search, tenant), fix);
}

/* --- a budget that is used up ------------------------------------------------------------------
 */

/* By a day of one GPU, or by as many more as it takes. false: it isn't used up. */
static bool raise_limit(const struct search *search, struct shk_tenant *tenant,
			enum shk_spending what)
{
	const struct shk_plight *plight = search->plight;
	int64_t step = 24 * SHK_PARTS;
	bool is_raised = false;

	while (shk_books_spent(plight->view->books, tenant, what, plight->moment->now_s) >= 100 &&
	       tenant->budget.limit[what] < INT64_MAX) {
		tenant->budget.limit[what] = shk_add_saturated(tenant->budget.limit[what], step);
		step = shk_add_saturated(step, step);
		is_raised = true;
	}
	return is_raised;
}

/* What was raised, in words and as options of set. */
struct raise {
	const char *text;
	const char *options;
};

static struct raise raise_budget(const struct search *search, struct shk_tenant *tenant)
{
	static const char *const options[SHK_SPENDING_COUNT] = {"gpu-hours", "cost"};
	struct shk_arena *arena = search->arena;
	struct raise raise = {"", ""};

	for (enum shk_spending i = 0; i < SHK_SPENDING_COUNT; i++) {
		int64_t *limit = &tenant->budget.limit[i];
		char amount[32];

		if (!raise_limit(search, tenant, i))
			continue;
		raise.text =
		    shk_arena_printf(arena, "%s%s%s", raise.text, *raise.text ? " and " : "",
				     shk_quantity_spent(i, *limit, arena));
		raise.options = shk_arena_printf(arena, "%s --%s %s", raise.options, options[i],
						 shk_parts_print(*limit, amount, sizeof amount));
	}
	raise.text = shk_arena_printf(arena, "%s a %s", raise.text,
				      shk_calendar_name(tenant->budget.period));
	return raise;
}

void search_budgets(struct search *search)
{
	struct shk_arena *arena = search->arena;
	struct shk_tenant tenant;
	struct raise raise;

	if (search->refusal->reason != SHK_REASON_BUDGET_SPENT)
		return;
	tenant = *search->plight->decision->identity.tenant;
	raise = raise_budget(search, &tenant);
	add_change(
	    search, &tenant, "budget",
	    (struct shk_unblocker){
		SHK_HELP_GRANT,
		shk_arena_printf(arena, "raise the budget of tenant %s to %s", tenant.name,
				 raise.text),
		shk_arena_printf(arena, "shikirictl set budget %s%s", tenant.name, raise.options)});
}

/* --- a subtenant's limits --------------------------------------------------------------------- */

/* To the next whole amount. */
static struct raise raise_ceiling(const struct search *search, struct shk_tenant *subtenant)
{
	const struct shk_verdict *refusal = search->refusal;
	struct shk_quota_entry *quota =
	    SHK_NEW_ARRAY(search->arena, subtenant->n_quota, struct shk_quota_entry);
	int64_t used =
	    shk_books_get(search->plight->view->books, subtenant->name, refusal->subject).used;
	int64_t whole =
	    shk_add_saturated(shk_add_saturated(used, refusal->asked), SHK_PARTS - 1) / SHK_PARTS;

	for (size_t i = 0; i < subtenant->n_quota; i++) {
		quota[i] = subtenant->quota[i];
		if (strcmp(quota[i].unit, refusal->subject) == 0)
			quota[i].ceiling = whole * SHK_PARTS;
	}
	subtenant->quota = quota;
	return (struct raise){shk_quantity(refusal->subject, whole * SHK_PARTS, search->arena),
			      shk_arena_printf(search->arena, " --unit %s --ceiling %lld",
					       refusal->subject, (long long)whole)};
}

void search_subtenant(struct search *search)
{
	const struct shk_identity *identity = &search->plight->decision->identity;
	bool is_budget = search->refusal->reason == SHK_REASON_SUBTENANT_BUDGET;
	struct shk_subtenant_rule override = {.has_quota = true, .has_budget = true};
	struct shk_tenant tenant;
	struct raise raise;

	if (!is_budget && (search->refusal->reason != SHK_REASON_SUBTENANT_CEILING ||
			   !is_plain(search->refusal->subject)))
		return;
	override.limits = *identity->subtenant;
	raise = is_budget ? raise_budget(search, &override.limits)
			  : raise_ceiling(search, &override.limits);
	override.limits.name = shk_subtenant_short_name(identity->subtenant->name);
	tenant = *identity->tenant;
	tenant.subtenants.overrides = &override;
	tenant.subtenants.n_overrides = 1;
	add_change(
	    search, &tenant,
	    "subtenants.overrides (an override replaces the whole default quota or budget)",
	    (struct shk_unblocker){
		SHK_HELP_GRANT,
		shk_arena_printf(search->arena, "raise the %s of subtenant %s to %s",
				 is_budget ? "budget" : "ceiling", identity->subtenant->name,
				 raise.text),
		shk_arena_printf(search->arena, "shikirictl set subtenants %s --override %s%s",
				 tenant.name, override.limits.name, raise.options)});
}

/* --- whose the namespace is --------------------------------------------------------------------
 */

static void search_new(struct search *search)
{
	const char *namespace_ = pod_of(search)->namespace_;
	const struct shk_tenant tenant = {
	    .name = namespace_, .domain = namespace_, .namespaces = &namespace_, .n_namespaces = 1};

	if (shk_tenancy_tenant(search->plight->view->tenancy, namespace_))
		return;
	search_add(search, try_with(search, &tenant), SHK_HELP_ADMIN,
		   shk_arena_printf(search->arena,
				    "create a tenant without limits for namespace %s" MAY_EVICT,
				    namespace_),
		   shk_unblock_apply(
		       shk_arena_printf(search->arena,
					"{\"apiVersion\":\"shikiri.dev/v1\",\"kind\":\"Tenant\","
					"\"metadata\":{\"name\":\"%s\"},"
					"\"spec\":{\"namespaces\":[\"%s\"]}}",
					namespace_, namespace_),
		       search->arena));
}

/* Who sees such a pod at all sees every tenant. */
static void search_claimants(struct search *search)
{
	const struct shk_tenancy *tenancy = search->plight->view->tenancy;
	const struct shk_documents *documents = tenancy->documents;
	const char *namespace_ = pod_of(search)->namespace_;
	uint32_t index;

	if (!shk_map_find(&tenancy->namespace_by_name, namespace_, &index))
		return;
	for (size_t i = 0; i < documents->n_tenants; i++) {
		struct shk_tenant tenant = documents->tenants[i];

		if (!tenant.has_selector ||
		    !shk_selector_matches(&tenant.namespace_selector,
					  &tenancy->namespaces[index].labels))
			continue;
		tenant.namespaces = &namespace_; /* no other one matters here */
		tenant.n_namespaces = 1;
		add_change(
		    search, &tenant, "namespaces",
		    (struct shk_unblocker){
			SHK_HELP_ADMIN,
			shk_arena_printf(search->arena,
					 "assign namespace %s to tenant %s" MAY_EVICT, namespace_,
					 tenant.name),
			shk_arena_printf(search->arena, "shikirictl move namespace %s --to %s",
					 namespace_, tenant.name)});
	}
}

static void search_suspended(struct search *search)
{
	struct shk_tenant tenant = *search->plight->decision->identity.tenant;

	if (search->plight->is_tenant_deleted)
		return;
	tenant.suspended = false;
	add_change(
	    search, &tenant, "suspended",
	    (struct shk_unblocker){
		SHK_HELP_ADMIN, shk_arena_printf(search->arena, "resume tenant %s", tenant.name),
		shk_arena_printf(search->arena, "shikirictl resume tenant %s", tenant.name)});
}

void search_tenants(struct search *search)
{
	static void (*const ways[SHK_REASON_COUNT])(struct search *search) = {
	    [SHK_REASON_TENANT_UNKNOWN] = search_new,
	    [SHK_REASON_MISCONFIGURED] = search_claimants,
	    [SHK_REASON_TENANT_SUSPENDED] = search_suspended,
	};

	if (ways[search->refusal->reason])
		ways[search->refusal->reason](search);
}
