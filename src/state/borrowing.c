#include "borrowing.h"

#include <string.h>

#include "shikiri/core/fair_share.h"
#include "shikiri/ledger/uses.h"
#include "shikiri/wire/tenant_quota.h"

/* A tenant without a guarantee borrows all that it uses, but the ledger classes that as guaranteed.
 * The audit log tells when a tenant gained or lost its guarantee. */
struct era {
	int64_t from_s; /* it lasts until the later one */
	bool has_guarantee;
	struct era *later;
};

struct rebuild {
	struct shk_ledger *ledger;
	struct shk_books *books;
	const struct shk_view *view;
	struct shk_period period; /* that still counts */
	struct shk_arena arena;
	struct shk_map index; /* tenant -> position in first_eras */
	struct era **first_eras;
	size_t cap;
};

/* The tenant's earliest known era. Valid until the next call. */
static struct era **first_era(struct rebuild *rebuild, const char *tenant)
{
	uint32_t at = (uint32_t)rebuild->index.n;
	struct era *era;

	if (shk_map_find(&rebuild->index, tenant, &at))
		return &rebuild->first_eras[at];
	era = SHK_NEW(&rebuild->arena, struct era);
	era->from_s = rebuild->period.from_s;
	era->has_guarantee =
	    shk_fair_share_has_guarantee(shk_tenancy_tenant(rebuild->view->tenancy, tenant));
	rebuild->first_eras = shk_arena_grow(&rebuild->arena, rebuild->first_eras, at,
					     &rebuild->cap, sizeof(struct era *));
	rebuild->first_eras[at] = era;
	(void)shk_map_add(&rebuild->index, shk_arena_strdup(&rebuild->arena, tenant), at); /* new */
	return &rebuild->first_eras[at];
}

static enum shk_status had_guarantee(struct shk_ledger *ledger, uint64_t seq, bool *ret_had,
				     struct shk_error *err)
{
	struct shk_arena scratch = {0};
	const char *before = NULL; /* stays so if the tenant did not exist */
	struct shk_tenant tenant;
	enum shk_status status = shk_ledger_audit_before(ledger, seq, &scratch, &before, err);

	*ret_had = before && shk_tenant_decode_quota(shk_sv(before), &scratch, &tenant) &&
		   shk_fair_share_has_guarantee(&tenant);
	shk_arena_fini(&scratch);
	return status;
}

/* Rows come newest first. */
static enum shk_status undo_row(void *context, const struct shk_ledger_audit_head *row,
				bool *ret_is_done, struct shk_error *err)
{
	static const char prefix[] = "Tenant/";
	struct rebuild *rebuild = context;
	struct era **first;
	struct era *earlier;
	bool has_guarantee;

	*ret_is_done = row->ts <= rebuild->period.from_s;
	if (*ret_is_done || !shk_str_starts(row->object, prefix) ||
	    (strcmp(row->verb, "apply") != 0 && strcmp(row->verb, "delete") != 0))
		return SHK_OK;
	if (had_guarantee(rebuild->ledger, row->seq, &has_guarantee, err))
		return err->status;
	first = first_era(rebuild, row->object + strlen(prefix));
	if (has_guarantee == (*first)->has_guarantee)
		return SHK_OK;
	earlier = SHK_NEW(&rebuild->arena, struct era);
	*earlier = (struct era){rebuild->period.from_s, has_guarantee, *first};
	(*first)->from_s = row->ts;
	*first = earlier;
	return SHK_OK;
}

static void add_subtenant_use(struct rebuild *rebuild, const struct shk_ledger_use *use)
{
	struct shk_period period = use->period;

	if (period.from_s < rebuild->period.from_s)
		period.from_s = rebuild->period.from_s;
	if (period.from_s < period.to_s)
		shk_borrowing_add(&shk_books_spending(rebuild->books, use->subtenant)->borrowing,
				  rebuild->view->policy, use->parts, period, rebuild->period.to_s);
}

static void add_use(void *context, const struct shk_ledger_use *use)
{
	struct rebuild *rebuild = context;

	if (use->subtenant)
		add_subtenant_use(rebuild, use);
	for (const struct era *era = *first_era(rebuild, use->tenant); era; era = era->later) {
		int64_t end_s = era->later ? era->later->from_s : rebuild->period.to_s;
		const struct shk_period overlap = {
		    use->period.from_s > era->from_s ? use->period.from_s : era->from_s,
		    use->period.to_s < end_s ? use->period.to_s : end_s};

		if (overlap.from_s < overlap.to_s && (use->is_borrowed || !era->has_guarantee))
			shk_borrowing_add(
			    &shk_books_spending(rebuild->books, use->tenant)->borrowing,
			    rebuild->view->policy, use->parts, overlap, rebuild->period.to_s);
	}
}

static void add_live_uses(struct rebuild *rebuild, const struct shk_edition *edition)
{
	struct shk_object **all = shk_index_all(&edition->allocs, &rebuild->arena);

	for (size_t i = 0; i < edition->allocs.n; i++) {
		const struct shk_alloc *alloc = &((struct shk_alloc_object *)all[i])->alloc;
		const struct shk_ledger_use use = {
		    .tenant = alloc->tenant,
		    .subtenant = alloc->subtenant,
		    .is_borrowed = alloc->quota_class == SHK_CLASS_BORROWED,
		    .period = {alloc->counted_s,
			       shk_alloc_charged_until_s(alloc, rebuild->period.to_s)},
		    .parts = alloc->charge.parts[SHK_UNIT_GPU_EQUIVALENTS],
		};

		if (alloc->charge.known[SHK_UNIT_GPU_EQUIVALENTS])
			add_use(rebuild, &use);
	}
}

static void forget_history(struct shk_books *books)
{
	for (size_t i = 0; i < books->n_tenants; i++)
		books->tenants[i].spent.borrowing = (struct shk_borrowing){.at_s = 0};
}

enum shk_status shk_borrowing_load(struct shk_world *world, const struct shk_env *env,
				   struct shk_error *err)
{
	const struct shk_view *view = shk_world_settle(world);
	struct rebuild rebuild = {
	    .ledger = env->ledger,
	    .books = &world->next->books,
	    .view = view,
	    .period = {env->now_s - shk_borrowing_horizon_s(view->policy), env->now_s},
	};
	enum shk_status status;

	forget_history(rebuild.books);
	forget_history(shk_books_open_subtenants(rebuild.books));
	if (view->policy->queue.half_life_ms == 0)
		return SHK_OK;
	shk_map_init(&rebuild.index, &rebuild.arena, 0);
	status = shk_ledger_audit_visit(env->ledger, undo_row, &rebuild, err);
	if (!status)
		status = shk_ledger_uses_visit(env->ledger, rebuild.period.from_s, add_use,
					       &rebuild, err);
	if (!status)
		add_live_uses(&rebuild, world->next);
	shk_arena_fini(&rebuild.arena);
	return status;
}
