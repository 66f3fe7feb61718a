#include "kept.h"

#include "shikiri/base/units.h"

#define N_RANKS 16

/* One that is not all lendable. */
struct shk_guarantee {
	uint32_t scope;
	uint32_t amount;
	int64_t unused; /* and not lendable; negative beyond that */
};

static uint32_t tenant_index(const struct shk_kept *kept, const char *tenant)
{
	uint32_t at = SHK_KEPT_NONE;

	(void)shk_map_find(&kept->tenancy->tenant_by_name, tenant, &at);
	return at;
}

/* Adds the guarantee to its amount (+1), or takes it out (-1). A saturated amount stays so. */
static void count(struct shk_kept *kept, const struct shk_guarantee *guarantee, int sign)
{
	int64_t *parts = &kept->amounts[guarantee->amount].parts;

	if (guarantee->unused > 0 && *parts < INT64_MAX)
		*parts = shk_add_saturated(*parts, sign * guarantee->unused);
}

static uint32_t open_scope(struct shk_kept *kept, const char *unit)
{
	uint32_t at = (uint32_t)kept->n_scopes;

	if (shk_map_find(&kept->scope_by_unit, unit, &at))
		return at;
	(void)shk_map_add(&kept->scope_by_unit, unit, at);
	kept->scopes =
	    shk_arena_grow(kept->arena, kept->scopes, at, &kept->cap_scopes, sizeof *kept->scopes);
	kept->scopes[kept->n_scopes++] =
	    (struct shk_kept_scope){shk_measure_read(unit), SHK_KEPT_NONE};
	return at;
}

static uint32_t add_amount(struct shk_kept *kept, uint32_t scope, uint32_t tenant, uint32_t eldest)
{
	kept->amounts = shk_arena_grow(kept->arena, kept->amounts, kept->n_amounts,
				       &kept->cap_amounts, sizeof *kept->amounts);
	kept->amounts[kept->n_amounts] = (struct shk_kept_amount){
	    .scope = scope, .tenant = tenant, .eldest = eldest, .party.level = SHK_LEVEL_MIG};
	return (uint32_t)kept->n_amounts++;
}

/* What fills the tenant's guarantee. books may be NULL. */
static int64_t used_in(const struct shk_limits *limits, const struct shk_books *books,
		       const char *tenant, const struct shk_measure *measure)
{
	struct shk_account sum;

	if (!books || books->n_tenants == 0)
		return 0;
	sum = shk_books_sum(books, shk_books_tenant(books, tenant), measure);
	return sum.used - (limits->ignores_lendable ? sum.borrowed : sum.deferred);
}

static bool can_use(const struct shk_kept *kept, const char *tenant, const char *name)
{
	const struct shk_node_pool *pool = shk_node_pool_find(kept->tenancy->documents, name);

	return pool && shk_node_pool_admits(pool, tenant);
}

static void add_guarantee(struct shk_kept *kept, const struct shk_limits *limits,
			  const struct shk_tenant *tenant, const struct shk_quota_entry *entry)
{
	int64_t unused = shk_quota_guaranteed(kept->tenancy, tenant, entry, limits->now_s) -
			 (limits->ignores_lendable ? 0 : entry->lendable);
	const struct shk_books *all[] = {limits->view->books, &limits->others,
					 limits->view->reserved};
	const struct shk_measure *measure;
	uint32_t scope;

	if (unused <= 0)
		return;
	scope = open_scope(kept, entry->unit);
	measure = &kept->scopes[scope].measure;
	if (measure->pool && !can_use(kept, tenant->name, measure->pool))
		return;
	for (size_t i = 0; i < sizeof all / sizeof all[0]; i++)
		unused = shk_add_saturated(unused, -used_in(limits, all[i], tenant->name, measure));
	kept->guarantees = shk_arena_grow(kept->arena, kept->guarantees, kept->n_guarantees,
					  &kept->cap_guarantees, sizeof *kept->guarantees);
	kept->guarantees[kept->n_guarantees++] = (struct shk_guarantee){scope, 0, unused};
}

static struct shk_party party_of(const struct shk_kept *kept, const struct shk_limits *limits,
				 const struct shk_tenant *tenant)
{
	struct shk_party party = {.level = SHK_LEVEL_MIG};
	bool is_holder = shk_str_equals(tenant->domain, limits->asker.party.domain);

	if (!kept->closures->can_exist)
		return party;
	for (size_t i = 0; i < kept->closures->n && !is_holder; i++)
		is_holder = shk_str_equals(tenant->domain, kept->closures->items[i].barrier.holder);
	party.level = shk_tenancy_tenant_level(kept->tenancy, limits->view->policy, tenant);
	party.domain = is_holder ? tenant->domain : NULL;
	return party;
}

/* Gives an amount to each guarantee of the tenant. */
static void add_amounts(struct shk_kept *kept, const struct shk_limits *limits, uint32_t tenant)
{
	size_t first = kept->first_guarantee[tenant];
	size_t end = kept->first_guarantee[tenant + 1];
	uint32_t eldest = (uint32_t)kept->n_amounts;
	struct shk_party party;

	if (first == end)
		return;
	party = party_of(kept, limits, &kept->tenancy->documents->tenants[tenant]);
	for (size_t i = first; i < end; i++) {
		struct shk_guarantee *guarantee = &kept->guarantees[i];
		struct shk_kept_scope *scope = &kept->scopes[guarantee->scope];
		bool is_shared = end == first + 1 && !party.domain &&
				 party.level <= SHK_LEVEL_MIG &&
				 (scope->measure.pool || kept->tenancy->first_listing[tenant] == 0);

		if (is_shared && scope->shared == SHK_KEPT_NONE)
			scope->shared = add_amount(kept, guarantee->scope, SHK_KEPT_NONE, eldest);
		guarantee->amount =
		    is_shared ? scope->shared : add_amount(kept, guarantee->scope, tenant, eldest);
		kept->amounts[guarantee->amount].party = party;
		count(kept, guarantee, +1);
	}
}

static void add_own_amounts(struct shk_kept *kept, const struct shk_limits *limits, uint32_t asker)
{
	const struct shk_tenant *tenant = limits->asker.tenant;
	uint32_t eldest = (uint32_t)kept->n_amounts;

	kept->own_amounts = SHK_NEW_ARRAY(kept->arena, limits->n, uint32_t);
	for (size_t i = 0; i < limits->n; i++) {
		const struct shk_limit *limit = &limits->items[i];

		kept->own_amounts[i] = SHK_KEPT_NONE;
		if (kept->n_of_others == 0 || asker == SHK_KEPT_NONE || !limit->has_guaranteed ||
		    limit->guaranteed <= limit->lendable ||
		    (limit->measure.pool && !can_use(kept, tenant->name, limit->measure.pool)))
			continue;
		kept->own_amounts[i] =
		    add_amount(kept, open_scope(kept, limit->unit), asker, eldest);
		kept->amounts[kept->own_amounts[i]].party = party_of(kept, limits, tenant);
	}
}

bool shk_kept_set_own(struct shk_kept *kept, const struct shk_limits *limits,
		      const struct shk_alloc *alloc)
{
	bool has_changed = false;

	for (size_t i = 0; i < limits->n; i++) {
		const struct shk_limit *limit = &limits->items[i];
		int64_t *parts;
		int64_t used;
		int64_t left;

		if (kept->own_amounts[i] == SHK_KEPT_NONE)
			continue;
		parts = &kept->amounts[kept->own_amounts[i]].parts;
		used = shk_add_saturated(limit->used - limit->deferred,
					 used_in(limits, limits->view->reserved,
						 limits->asker.tenant->name, &limit->measure));
		if (!alloc->is_deferred)
			used = shk_add_saturated(used, shk_measure_take(&limit->measure, alloc));
		left = limit->guaranteed - limit->lendable;
		left = used < left ? left - used : 0;
		has_changed |= left != *parts;
		*parts = left;
	}
	return has_changed;
}

/* Narrow scopes come first. A shared amount precedes the others, which may have a wider guarantee
 * to fall back on. */
static int rank_of(const struct shk_kept *kept, const struct shk_kept_amount *amount)
{
	const struct shk_measure *measure = &kept->scopes[amount->scope].measure;

	return 8 * !measure->pool + 4 * (measure->model.len == 0) +
	       2 * (measure->unit < SHK_UNIT_COUNT) + (amount->tenant != SHK_KEPT_NONE);
}

static void sort_amounts(struct shk_kept *kept)
{
	size_t starts[N_RANKS + 1] = {0};

	kept->order = SHK_NEW_ARRAY(kept->arena, kept->n_amounts, uint32_t);
	for (size_t i = 0; i < kept->n_amounts; i++)
		starts[rank_of(kept, &kept->amounts[i]) + 1]++;
	for (int rank = 1; rank < N_RANKS; rank++)
		starts[rank] += starts[rank - 1];
	for (uint32_t i = 0; i < kept->n_amounts; i++)
		kept->order[starts[rank_of(kept, &kept->amounts[i])]++] = i;
}

void shk_kept_init(struct shk_kept *kept, const struct shk_limits *limits,
		   struct shk_closures *closures, struct shk_arena *arena)
{
	const struct shk_documents *documents = limits->view->tenancy->documents;
	uint32_t asker;

	*kept = (struct shk_kept){
	    .tenancy = limits->view->tenancy,
	    .arena = arena,
	    .closures = closures,
	    .first_guarantee = SHK_NEW_ARRAY(arena, documents->n_tenants + 1, uint32_t),
	    .excluded = SHK_KEPT_NONE,
	};
	shk_map_init(&kept->scope_by_unit, arena, 0);
	/* By name, because the asker's document may be a copy. */
	asker = limits->asker.tenant && !limits->ignores_lendable
		    ? tenant_index(kept, limits->asker.tenant->name)
		    : SHK_KEPT_NONE;
	for (uint32_t i = 0; i < documents->n_tenants; i++) {
		const struct shk_tenant *tenant = &documents->tenants[i];

		for (size_t k = 0; i != asker && k < tenant->n_quota; k++)
			add_guarantee(kept, limits, tenant, &tenant->quota[k]);
		kept->first_guarantee[i + 1] = (uint32_t)kept->n_guarantees;
	}
	if (kept->n_guarantees > 0 && limits->asker.party.domain && !limits->ignores_lendable) {
		*closures = shk_closures_find(limits->view, arena);
		closures->can_exist |= limits->asker.party.level > SHK_LEVEL_MIG;
	}
	for (uint32_t i = 0; i < documents->n_tenants; i++)
		add_amounts(kept, limits, i);
	kept->n_of_others = kept->n_amounts;
	add_own_amounts(kept, limits, asker);
	sort_amounts(kept);
}

static bool count_tenant(struct shk_kept *kept, uint32_t tenant, int sign)
{
	bool keeps = false;

	if (tenant == SHK_KEPT_NONE)
		return false;
	for (size_t i = kept->first_guarantee[tenant]; i < kept->first_guarantee[tenant + 1]; i++) {
		count(kept, &kept->guarantees[i], sign);
		keeps = keeps || kept->guarantees[i].unused > 0;
	}
	return keeps;
}

bool shk_kept_exclude(struct shk_kept *kept, const char *tenant)
{
	bool has_changed = count_tenant(kept, kept->excluded, +1);

	kept->excluded = tenant_index(kept, tenant);
	return count_tenant(kept, kept->excluded, -1) || has_changed;
}

bool shk_kept_has(const struct shk_kept *kept, const char *tenant)
{
	uint32_t at = tenant_index(kept, tenant);

	return at != SHK_KEPT_NONE && kept->first_guarantee[at] < kept->first_guarantee[at + 1];
}

void shk_kept_shift(struct shk_kept *kept, const struct shk_alloc *alloc, int sign)
{
	uint32_t tenant = tenant_index(kept, alloc->tenant);

	if (tenant == SHK_KEPT_NONE || tenant == kept->excluded || alloc->is_deferred)
		return;
	for (size_t i = kept->first_guarantee[tenant]; i < kept->first_guarantee[tenant + 1]; i++) {
		struct shk_guarantee *guarantee = &kept->guarantees[i];
		int64_t parts = shk_measure_take(&kept->scopes[guarantee->scope].measure, alloc);

		if (parts <= 0)
			continue;
		count(kept, guarantee, -1);
		guarantee->unused = shk_add_saturated(guarantee->unused, -sign * parts);
		count(kept, guarantee, +1);
	}
}
