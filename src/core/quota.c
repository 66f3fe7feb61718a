#include "shikiri/core/quota.h"

#include <string.h>

#include "room.h"
#include "shikiri/base/units.h"
#include "shikiri/core/request.h"
#include "shikiri/core/shared_claims.h"

/* --- limits ----------------------------------------------------------------------------------- */

/* The holds of others, added up like allocations. */
static void book_holds(struct shk_books *books, const struct shk_moment *moment,
		       const char *own_uid)
{
	for (size_t i = 0; i < moment->n_holds; i++) {
		const struct shk_hold *hold = &moment->holds[i];
		struct shk_alloc alloc = {.tenant = hold->tenant,
					  .priority = hold->priority,
					  .resources = hold->resources,
					  .charge = hold->charge,
					  .claims = hold->claims,
					  .model = hold->model,
					  .node_pool = hold->node_pool};

		if (!own_uid || strcmp(hold->uid, own_uid) != 0)
			shk_books_alloc(books, &alloc, +1);
	}
}

/* Grants raise a limit that is there; they never make one. */
static void add_grants(struct shk_limit *limit, const struct shk_tenancy *tenancy,
		       const char *tenant, int64_t now_s)
{
	const struct shk_grant *grant = shk_tenancy_grant(tenancy, tenant, NULL);

	for (; grant; grant = shk_tenancy_grant(tenancy, tenant, grant)) {
		if (grant->until_s <= now_s || !shk_unit_equals(grant->unit, limit->unit))
			continue;
		limit->ceiling = shk_add_saturated(limit->ceiling, grant->ceiling);
		if (limit->has_guaranteed && grant->has_guaranteed)
			limit->guaranteed = shk_add_saturated(limit->guaranteed, grant->guaranteed);
	}
}

struct shk_limit shk_limit_stated(const struct shk_view *view, const struct shk_tenant *tenant,
				  const struct shk_quota_entry *entry, int64_t now_s)
{
	struct shk_limit limit = {
	    .unit = entry->unit,
	    .measure = shk_measure_read(entry->unit),
	    .has_guaranteed = entry->has_guaranteed,
	    .unlimited = entry->unlimited,
	    .guaranteed = entry->guaranteed,
	    .ceiling = entry->ceiling,
	    .lendable = entry->lendable,
	};

	add_grants(&limit, view->tenancy, tenant->name, now_s);
	return limit;
}

/* --- who uses what ---------------------------------------------------------------------------- */

static struct shk_account account_of(const struct shk_books *books, const char *tenant,
				     const struct shk_limit *limit)
{
	return shk_books_sum(books, shk_books_tenant(books, tenant), &limit->measure);
}

static int64_t used_by(const struct shk_limits *limits, const char *tenant,
		       const struct shk_limit *limit)
{
	return shk_add_saturated(account_of(limits->view->books, tenant, limit).used,
				 account_of(&limits->others, tenant, limit).used);
}

/* A pod stands on the guarantee before its tenant's cheaper ones, whoever came first, and one that
 * may not borrow before all that may. */
static bool is_ahead(const struct shk_limits *limits, int64_t priority)
{
	const struct shk_band *band = shk_tenancy_band(limits->view->tenancy, priority);

	return priority >= limits->asker.priority || (band && !band->may_borrow);
}

static int64_t ahead_in(const struct shk_limits *limits, const struct shk_books *books,
			const struct shk_measure *measure)
{
	size_t n;
	const struct shk_account *accounts = shk_books_accounts(
	    books, shk_books_tenant(books, limits->asker.tenant->name), measure, &n);
	int64_t sum = 0;

	for (size_t i = 0; i < n; i++) {
		if (is_ahead(limits, accounts[i].priority) &&
		    shk_books_covers(books, measure, &accounts[i]))
			sum = shk_add_saturated(sum, accounts[i].used);
	}
	return sum;
}

/* What a tenant keeps others from: what it uses, or the part of its guarantee that it doesn't
 * lend, whichever is more. tenant NULL: it has no document (unattributed, infrastructure, deleted).
 */
static int64_t kept_by(const struct shk_limits *limits, const struct shk_tenant *tenant,
		       const char *name, const struct shk_limit *of)
{
	const struct shk_quota_entry *entry = tenant ? shk_tenant_quota(tenant, of->unit) : NULL;
	int64_t used = used_by(limits, name, of);

	if (!entry || !entry->has_guaranteed)
		return used;
	struct shk_limit limit = shk_limit_stated(limits->view, tenant, entry, limits->now_s);
	int64_t promised = limit.guaranteed - limit.lendable;
	return used > promised ? used : promised;
}

/* Use of those who have no Tenant document. */
static int64_t kept_by_others(const struct shk_limits *limits, const struct shk_books *books,
			      const struct shk_measure *measure)
{
	int64_t sum = 0;

	for (size_t i = 0; i < books->n_tenants; i++) {
		const struct shk_books_tenant *tenant = &books->tenants[i];

		if (!shk_tenancy_tenant(limits->view->tenancy, tenant->name))
			sum = shk_add_saturated(sum, shk_books_sum(books, tenant, measure).used);
	}
	return sum;
}

/* By name: the asker's document may be a copy. */
static bool is_asker(const struct shk_limits *limits, const char *tenant)
{
	return limits->asker.tenant && strcmp(tenant, limits->asker.tenant->name) == 0;
}

/* By all tenants but the asker. */
static int64_t kept_in_all(const struct shk_limits *limits, const struct shk_limit *limit)
{
	const struct shk_documents *documents = limits->view->tenancy->documents;
	int64_t kept = kept_by_others(limits, limits->view->books, &limit->measure);

	kept = shk_add_saturated(kept, kept_by_others(limits, &limits->others, &limit->measure));
	for (size_t i = 0; i < documents->n_tenants; i++) {
		const struct shk_tenant *tenant = &documents->tenants[i];

		if (!is_asker(limits, tenant->name))
			kept =
			    shk_add_saturated(kept, kept_by(limits, tenant, tenant->name, limit));
	}
	return kept;
}

static int64_t room_of(const struct shk_limits *limits, const struct shk_limit *limit, int64_t kept)
{
	return shk_books_capacity(limits->view->books, limit->unit) -
	       shk_add_saturated(kept, limit->used);
}

static void count_own(const struct shk_limits *limits, struct shk_limit *limit)
{
	limit->used = used_by(limits, limits->asker.tenant->name, limit);
	limit->ahead = shk_add_saturated(ahead_in(limits, limits->view->books, &limit->measure),
					 ahead_in(limits, &limits->others, &limit->measure));
}

static void add_limits(struct shk_limits *limits, struct shk_arena *arena)
{
	const struct shk_tenant *tenant = limits->asker.tenant;
	const struct shk_view *view = limits->view;

	limits->n = tenant ? tenant->n_quota : 0;
	limits->items = SHK_NEW_ARRAY(arena, limits->n, struct shk_limit);
	for (size_t i = 0; i < limits->n; i++) {
		struct shk_limit *limit = &limits->items[i];

		*limit = shk_limit_stated(view, tenant, &tenant->quota[i], limits->now_s);
		count_own(limits, limit);
		if (!limit->has_guaranteed)
			continue; /* a cap takes no part in borrowing */
		limit->borrowed = account_of(view->books, tenant->name, limit).borrowed;
	}
}

void shk_limits_build_own(const struct shk_view *view, const struct shk_moment *moment,
			  const struct shk_asker *asker, struct shk_arena *arena,
			  struct shk_limits *ret_limits)
{
	const struct shk_band *band = shk_tenancy_band(view->tenancy, asker->priority);
	struct shk_limits *limits = ret_limits;

	*limits = (struct shk_limits){.may_borrow = !band || band->may_borrow,
				      .view = view,
				      .asker = *asker,
				      .now_s = moment->now_s};
	shk_books_init(&limits->others, arena);
	book_holds(&limits->others, shk_claims_waive_holds(view, moment, NULL, arena), asker->uid);
	add_limits(limits, arena);
}

void shk_limits_build(const struct shk_view *view, const struct shk_moment *moment,
		      const struct shk_asker *asker, struct shk_arena *arena,
		      struct shk_limits *ret_limits)
{
	shk_limits_build_own(view, moment, asker, arena, ret_limits);
	for (size_t i = 0; i < ret_limits->n; i++) {
		struct shk_limit *limit = &ret_limits->items[i];

		if (!limit->has_guaranteed)
			continue;
		limit->pools = shk_pool_room_new(ret_limits, &limit->measure, arena);
		limit->room = limit->pools
				  ? shk_pool_room_of(limit->pools, &limit->measure)
				  : room_of(ret_limits, limit, kept_in_all(ret_limits, limit));
	}
}

int64_t shk_limit_room(const struct shk_limit *limit, const struct shk_alloc *alloc)
{
	return limit->pools ? shk_pool_room_in(limit->pools, alloc->node_pool) : limit->room;
}

/* What the tenant of the allocation keeps from the asker's room. */
static void give_room(struct shk_limits *limits, const char *tenant, int sign)
{
	const struct shk_tenant *document = shk_tenancy_tenant(limits->view->tenancy, tenant);

	for (size_t i = 0; i < limits->n; i++) {
		struct shk_limit *limit = &limits->items[i];
		bool is_own = is_asker(limits, tenant);

		if (!limit->has_guaranteed || limit->pools)
			continue;
		limit->room += sign * (is_own ? used_by(limits, tenant, limit)
					      : kept_by(limits, document, tenant, limit));
	}
}

/* On a node out of service, capacity comes and goes with the allocation. */
static void shift_capacity(struct shk_limits *limits, const struct shk_alloc *alloc, int sign)
{
	const struct shk_node *node = shk_view_node(limits->view, alloc->node);

	if (node && shk_node_in_service(node->base))
		return;
	for (size_t i = 0; i < limits->n; i++) {
		struct shk_limit *limit = &limits->items[i];
		int64_t parts = shk_measure_take(&limit->measure, alloc);

		if (limit->has_guaranteed && !limit->pools && parts > 0)
			limit->room += sign * parts;
	}
}

void shk_limits_shift(struct shk_limits *limits, const struct shk_alloc *alloc, int sign)
{
	if (limits->n == 0)
		return;
	give_room(limits, alloc->tenant, +1);
	shk_books_alloc(&limits->others, alloc, sign);
	give_room(limits, alloc->tenant, -1);
	shift_capacity(limits, alloc, sign);
	for (size_t i = 0; i < limits->n; i++) {
		count_own(limits, &limits->items[i]);
		if (limits->items[i].pools)
			shk_pool_room_shift(limits->items[i].pools, alloc, sign);
	}
}

/* --- all tenants ------------------------------------------------------------------------------ */

struct shk_unit_total {
	int64_t used;
	int64_t kept;
	struct shk_pool_room *pools;
};

struct shk_quota_totals *shk_quota_totals_new(const struct shk_view *view,
					      const struct shk_moment *moment,
					      struct shk_arena *arena)
{
	struct shk_quota_totals *totals = SHK_NEW(arena, struct shk_quota_totals);

	totals->arena = arena;
	totals->moment = memcpy(SHK_NEW(arena, struct shk_moment), moment, sizeof *moment);
	shk_map_init(&totals->units, arena, 0);
	shk_limits_build_own(view, moment, &(struct shk_asker){0}, arena, &totals->common);
	return totals;
}

static struct shk_unit_total total_of(struct shk_quota_totals *totals,
				      const struct shk_limit *limit)
{
	const struct shk_books *books = totals->common.view->books;
	uint32_t at = (uint32_t)totals->units.n;
	int64_t used = 0;

	if (shk_map_find(&totals->units, limit->unit, &at))
		return totals->items[at];
	for (size_t i = 0; i < books->n_tenants; i++)
		used = shk_add_saturated(
		    used, shk_books_sum(books, &books->tenants[i], &limit->measure).used);
	(void)shk_map_add(&totals->units, limit->unit, at);
	totals->items =
	    shk_arena_grow(totals->arena, totals->items, at, &totals->cap, sizeof *totals->items);
	totals->items[at] = (struct shk_unit_total){
	    used, kept_in_all(&totals->common, limit),
	    shk_pool_room_new(&totals->common, &limit->measure, totals->arena)};
	return totals->items[at];
}

/* A saturated sum stays saturated. */
static int64_t without(int64_t sum, int64_t part)
{
	return sum == INT64_MAX ? sum : sum - part;
}

const struct shk_limit *shk_quota_totals_limits(struct shk_quota_totals *totals,
						const struct shk_tenant *tenant)
{
	struct shk_limits limits = totals->common;
	const struct shk_tenant *stored = shk_tenancy_tenant(limits.view->tenancy, tenant->name);

	limits.asker.tenant = tenant;
	add_limits(&limits, totals->arena);
	for (size_t i = 0; i < limits.n; i++) {
		struct shk_limit *limit = &limits.items[i];
		struct shk_unit_total total;

		if (!limit->has_guaranteed)
			continue;
		total = total_of(totals, limit);
		if (total.pools) {
			shk_pool_room_ask(total.pools, tenant->name);
			limit->room = shk_pool_room_of(total.pools, &limit->measure);
			continue;
		}
		limit->room =
		    room_of(&limits, limit,
			    without(total.kept, kept_by(&limits, stored, tenant->name, limit)));
	}
	return limits.items;
}

int64_t shk_quota_totals_others(struct shk_quota_totals *totals, const char *tenant,
				const struct shk_limit *limit)
{
	return without(total_of(totals, limit).used,
		       account_of(totals->common.view->books, tenant, limit).used);
}

/* --- the check -------------------------------------------------------------------------------- */

static struct shk_quota_verdict refuse(enum shk_reason reason, const struct shk_limit *limit,
				       int64_t asked, int64_t available)
{
	return (struct shk_quota_verdict){
	    .reason = reason,
	    .binding = limit,
	    .asked = asked,
	    .available = available > 0 ? available : 0,
	};
}

/* used + asked, where the sum that doesn't fit is more than any limit. */
static bool is_within(int64_t used, int64_t asked, int64_t limit)
{
	int64_t sum = 0;

	return shk_add(used, asked, &sum) && sum <= limit;
}

static bool check_ceilings(const struct shk_limits *limits, const struct shk_alloc *alloc,
			   struct shk_quota_verdict *ret_refusal)
{
	for (size_t i = 0; i < limits->n; i++) {
		const struct shk_limit *limit = &limits->items[i];
		int64_t asked = shk_measure_take(&limit->measure, alloc);

		if (asked < 0) {
			*ret_refusal = refuse(SHK_REASON_QUOTA_CEILING, limit, asked, 0);
			return false;
		}
		/* One unit being over says nothing about a pod that doesn't charge it. */
		if (asked == 0 || limit->unlimited || is_within(limit->used, asked, limit->ceiling))
			continue;
		*ret_refusal =
		    refuse(SHK_REASON_QUOTA_CEILING, limit, asked, limit->ceiling - limit->used);
		return false;
	}
	return true;
}

/* Rules 1 to 3 for one unit that has a guarantee; SHK_FITS with class borrowed or guaranteed. Whom
 * the pod pushes out of the guarantee borrows from then on, so there has to be room for that. */
static struct shk_quota_verdict check_guarantee(const struct shk_limits *limits,
						const struct shk_limit *limit,
						const struct shk_alloc *alloc, int64_t asked)
{
	bool is_inside = is_within(limit->ahead, asked, limit->guaranteed);

	if (!is_inside && !limits->may_borrow)
		return refuse(SHK_REASON_BAND_MAY_NOT_BORROW, limit, asked,
			      limit->guaranteed - limit->ahead);
	if (!is_within(limit->used, asked, limit->guaranteed) &&
	    asked > shk_limit_room(limit, alloc))
		return refuse(SHK_REASON_QUOTA_BORROW_UNAVAILABLE, limit, asked,
			      shk_limit_room(limit, alloc));
	return (struct shk_quota_verdict){.reason = SHK_FITS,
					  .quota_class = is_inside ? SHK_CLASS_GUARANTEED
								   : SHK_CLASS_BORROWED};
}

struct shk_quota_verdict shk_quota_check(const struct shk_limits *limits,
					 const struct shk_alloc *alloc)
{
	struct shk_quota_verdict verdict = {.reason = SHK_FITS,
					    .quota_class = SHK_CLASS_GUARANTEED};

	if (!check_ceilings(limits, alloc, &verdict))
		return verdict;
	for (size_t i = 0; i < limits->n; i++) {
		const struct shk_limit *limit = &limits->items[i];
		int64_t asked =
		    limit->has_guaranteed ? shk_measure_take(&limit->measure, alloc) : 0;

		if (asked == 0)
			continue;
		struct shk_quota_verdict one = check_guarantee(limits, limit, alloc, asked);
		if (one.reason != SHK_FITS)
			return one;
		if (one.quota_class == SHK_CLASS_BORROWED)
			verdict.quota_class = SHK_CLASS_BORROWED;
	}
	return verdict;
}

/* How many units with a guarantee are charged, and how many of them are passed: with those who
 * stand on it first, or with all. */
static size_t count_passed(const struct shk_limits *limits, const struct shk_alloc *alloc,
			   bool with_all, size_t *ret_charged)
{
	size_t passed = 0;

	*ret_charged = 0;
	for (size_t i = 0; i < limits->n; i++) {
		const struct shk_limit *limit = &limits->items[i];
		int64_t asked =
		    limit->has_guaranteed ? shk_measure_take(&limit->measure, alloc) : 0;

		if (asked <= 0)
			continue;
		++*ret_charged;
		passed +=
		    !is_within(with_all ? limit->used : limit->ahead, asked, limit->guaranteed);
	}
	return passed;
}

bool shk_quota_is_inside(const struct shk_limits *limits, const struct shk_alloc *alloc)
{
	size_t charged;

	return count_passed(limits, alloc, true, &charged) == 0 && charged > 0;
}

enum shk_quota_class shk_quota_class(const struct shk_limits *limits, const struct shk_alloc *alloc)
{
	size_t charged;

	return count_passed(limits, alloc, false, &charged) > 0 ? SHK_CLASS_BORROWED
								: SHK_CLASS_GUARANTEED;
}
