#include "shikiri/core/surplus.h"

#include <string.h>

#include "shikiri/core/classes.h"
#include "shikiri/core/quota.h"

struct allocs {
	const struct shk_alloc **items;
	size_t n;
	size_t cap;
};

/* A tenant's allocations, in the order of their classes. */
struct classed {
	struct allocs allocs;
	const enum shk_quota_class *classes;
};

static bool borrows_at(const struct shk_books *books, const char *tenant, int64_t priority)
{
	const struct shk_books_tenant *found = shk_books_tenant(books, tenant);

	for (size_t i = 0; found && i < found->n_accounts; i++) {
		if (found->accounts[i].priority == priority && found->accounts[i].borrowed > 0)
			return true;
	}
	return false;
}

bool shk_surplus_may_cover(const struct shk_payee *payee, const struct shk_alloc *alloc)
{
	const struct shk_band *band = shk_tenancy_band(payee->view->tenancy, alloc->priority);
	struct shk_alloc borrowed = *alloc;

	borrowed.quota_class = SHK_CLASS_BORROWED;
	return payee->tenant && strcmp(payee->tenant->name, alloc->tenant) != 0 &&
	       (!band || band->may_borrow) && shk_toll_of(payee, &borrowed) == SHK_TOLL_BORROWED &&
	       shk_quota_covers(shk_tenancy_tenant(payee->view->tenancy, alloc->tenant), alloc) &&
	       borrows_at(payee->view->books, alloc->tenant, alloc->priority);
}

static void add(struct allocs *allocs, const struct shk_alloc *alloc, struct shk_arena *arena)
{
	allocs->items =
	    shk_arena_grow(arena, allocs->items, allocs->n, &allocs->cap, sizeof(void *));
	allocs->items[allocs->n++] = alloc;
}

/* The tenant's running pods that stay. */
static struct allocs list_survivors(const struct shk_view *view, const char *tenant,
				    const struct shk_map *victims, struct shk_arena *arena)
{
	struct allocs found = {.n = 0};

	for (size_t i = 0; i < view->n_nodes; i++) {
		for (size_t k = 0; k < view->nodes[i]->n_residents; k++) {
			const struct shk_alloc *alloc = view->nodes[i]->residents[k].alloc;

			if (shk_alloc_is_confirmed(alloc) && strcmp(alloc->tenant, tenant) == 0 &&
			    !shk_map_find(victims, alloc->uid, NULL))
				add(&found, alloc, arena);
		}
	}
	return found;
}

/* Of the pods with the priority and subtenant of `like`. */
static int64_t guaranteed_usage(const struct classed *classed, const struct shk_alloc *like,
				const struct shk_measure *measure)
{
	int64_t sum = 0;

	for (size_t i = 0; i < classed->allocs.n; i++) {
		const struct shk_alloc *alloc = classed->allocs.items[i];
		int64_t parts = shk_measure_take(measure, alloc);

		if (parts > 0 && classed->classes[i] == SHK_CLASS_GUARANTEED &&
		    alloc->priority == like->priority &&
		    (!like->subtenant || shk_str_equals(alloc->subtenant, like->subtenant)))
			sum += parts;
	}
	return sum;
}

static bool keeps_usage(const struct shk_tenant *tenant, const struct classed *before,
			const struct classed *after, const struct shk_alloc *victim)
{
	for (size_t i = 0; i < tenant->n_quota; i++) {
		const struct shk_measure measure = shk_measure_read(tenant->quota[i].unit);

		if (tenant->quota[i].has_guaranteed &&
		    guaranteed_usage(after, victim, &measure) <
			guaranteed_usage(before, victim, &measure))
			return false;
	}
	return true;
}

static bool covers_tenant(const struct shk_view *view, int64_t now_s,
			  const struct shk_tenant *tenant, const struct allocs *victims,
			  struct shk_arena *arena)
{
	struct classed before = {.classes = NULL};
	struct classed after;
	struct shk_map uids;
	bool covers = true;

	shk_map_init(&uids, arena, victims->n);
	for (size_t i = 0; i < victims->n; i++) {
		(void)shk_map_add(&uids, victims->items[i]->uid, 0);
		add(&before.allocs, victims->items[i], arena);
	}
	after.allocs = list_survivors(view, tenant->name, &uids, arena);
	if (after.allocs.n == 0)
		after.allocs.items = before.allocs.items;
	for (size_t i = 0; i < after.allocs.n; i++)
		add(&before.allocs, after.allocs.items[i], arena);
	before.classes =
	    shk_classes_find(view, tenant, now_s, before.allocs.items, before.allocs.n, arena);
	after.classes =
	    shk_classes_find(view, tenant, now_s, after.allocs.items, after.allocs.n, arena);
	for (size_t i = 0; i < victims->n && covers; i++)
		covers = keeps_usage(tenant, &before, &after, victims->items[i]);
	return covers;
}

bool shk_surplus_covers(const struct shk_view *view, int64_t now_s,
			const struct shk_alloc *const *victims, size_t n, struct shk_arena *arena)
{
	struct shk_map seen;

	shk_map_init(&seen, arena, 0);
	for (size_t i = 0; i < n; i++) {
		const struct shk_tenant *tenant =
		    shk_tenancy_tenant(view->tenancy, victims[i]->tenant);
		struct allocs own = {.n = 0};

		if (!tenant || !shk_map_add(&seen, tenant->name, 0))
			continue;
		for (size_t k = i; k < n; k++) {
			if (strcmp(victims[k]->tenant, tenant->name) == 0)
				add(&own, victims[k], arena);
		}
		if (!covers_tenant(view, now_s, tenant, &own, arena))
			return false;
	}
	return true;
}
