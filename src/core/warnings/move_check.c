#include "shikiri/core/move_check.h"

#include <string.h>

#include "inventory.h"
#include "shikiri/base/sort.h"
#include "shikiri/base/units.h"
#include "shikiri/core/classes.h"
#include "shikiri/core/quota.h"
#include "shikiri/core/toll.h"

#define MOST_NAMES ((size_t)10) /* in one text */

struct check {
	struct shk_warnings *found;
	const struct shk_view *view;
	int64_t now_s;
	struct shk_arena *arena;
	const struct shk_tenancy *before; /* these two are NULL unless an edit is checked */
	const struct shk_map *edited;
};

static int by_name(const void *a, const void *b)
{
	const struct shk_alloc *x = *(const struct shk_alloc *const *)a;
	const struct shk_alloc *y = *(const struct shk_alloc *const *)b;
	int order = strcmp(x->namespace_, y->namespace_);

	return order != 0 ? order : strcmp(x->name, y->name);
}

/* "" for an empty list. */
static const char *tenant_of(const struct shk_alloc_list *list)
{
	return list->n > 0 ? list->items[0]->tenant : "";
}

/* The books list the tenants as they came, which a restart changes. */
static int by_tenant(const void *a, const void *b)
{
	return strcmp(tenant_of(a), tenant_of(b));
}

/* Ends the text with the pods. Without any, there is no warning. */
static void warn(const struct check *check, const char *text, struct shk_alloc_list pods)
{
	if (pods.n == 0)
		return;
	shk_sort(pods.items, pods.n, pods.n, sizeof(void *), by_name);
	for (size_t i = 0; i < pods.n && i < MOST_NAMES; i++)
		text = shk_arena_printf(check->arena, "%s%s %s/%s", text, i > 0 ? "," : ":",
					pods.items[i]->namespace_, pods.items[i]->name);
	if (pods.n > MOST_NAMES)
		text = shk_arena_printf(check->arena, "%s and %zu more", text, pods.n - MOST_NAMES);
	shk_warnings_add(
	    check->found,
	    (struct shk_warning){.topic = SHK_WARNING_PODS, .text = text, .needs_cluster = true},
	    check->arena);
}

/* Whether an edit of other documents leaves the tenant no further above this ceiling than it was.
 * The books still have the usage from before the edit. */
static bool is_older_excess(const struct check *check, const struct shk_tenant *tenant,
			    const struct shk_quota_entry *entry, int64_t excess)
{
	struct shk_view before = *check->view;

	if (!check->before || shk_map_find(check->edited, tenant->name, NULL))
		return false;
	before.tenancy = check->before;
	return excess <= shk_books_get(before.books, tenant->name, entry->unit).used -
			     shk_limit_stated(&before, tenant, entry, check->now_s).ceiling;
}

static void check_ceilings(const struct check *check, const char *name,
			   struct shk_alloc_list allocs)
{
	const struct shk_tenant *tenant = shk_tenancy_tenant(check->view->tenancy, name);

	for (size_t i = 0; tenant && i < tenant->n_quota; i++) {
		const struct shk_limit limit =
		    shk_limit_stated(check->view, tenant, &tenant->quota[i], check->now_s);
		struct shk_alloc_list counted = {0};
		int64_t used = 0;

		for (size_t k = 0; k < allocs.n && !limit.unlimited; k++) {
			int64_t amount = shk_measure_take(&limit.measure, allocs.items[k]);

			if (amount <= 0)
				continue;
			used = shk_add_saturated(used, amount);
			shk_alloc_list_add(&counted, allocs.items[k], check->arena);
		}
		if (used > limit.ceiling &&
		    !is_older_excess(check, tenant, &tenant->quota[i], used - limit.ceiling))
			warn(check,
			     shk_arena_printf(check->arena,
					      "Tenant/%s: running pods use %s %s, which is above "
					      "its ceiling of %s",
					      name, shk_parts_text(used, check->arena), limit.unit,
					      shk_parts_text(limit.ceiling, check->arena)),
			     counted);
	}
}

/* --- before an edit --------------------------------------------------------------------------- */

static void check_pool(const struct check *check, const struct shk_moves *moves,
		       const struct shk_node *node, const char *resource)
{
	struct shk_alloc_list pods = {0};
	bool is_mixed = false;

	for (size_t i = 0; i < node->n_residents; i++) {
		const struct shk_alloc *alloc = shk_moves_after(moves, node->residents[i].alloc);

		if (!*alloc->domain || shk_vector_get(&alloc->resources, resource) <= 0)
			continue;
		shk_alloc_list_add(&pods, alloc, check->arena);
		is_mixed |= strcmp(pods.items[0]->domain, alloc->domain) != 0;
	}
	if (is_mixed)
		warn(check,
		     shk_arena_printf(check->arena,
				      "the shared pool %s on %s now holds pods of several trust "
				      "domains, and accepts no new pod until only one is left",
				      resource, node->base->facts->name),
		     pods);
}

static void check_classes(const struct check *check, struct shk_alloc_list allocs)
{
	const char *name = tenant_of(&allocs);
	const enum shk_quota_class *classes =
	    shk_classes_find(check->view, shk_tenancy_tenant(check->view->tenancy, name),
			     check->now_s, allocs.items, allocs.n, check->arena);
	bool is_paused = shk_eviction_pause_end_s(check->view->books, name, check->now_s) > 0;
	struct shk_alloc_list borrowed = {0};

	for (size_t i = 0; i < allocs.n; i++) {
		if (classes[i] == SHK_CLASS_BORROWED &&
		    allocs.items[i]->quota_class != SHK_CLASS_BORROWED)
			shk_alloc_list_add(&borrowed, allocs.items[i], check->arena);
	}
	warn(
	    check,
	    shk_arena_printf(check->arena,
			     "Tenant/%s: these running pods become borrowed, and may be evicted %s",
			     name, is_paused ? "when its eviction pause ends" : "at once"),
	    borrowed);
}

/* The tenants for which the edit begins no pause. */
static void check_unmoved(const struct check *check, const struct shk_moves_scope *scope,
			  const struct shk_moves *moves, bool affects_all)
{
	const struct shk_books *books = check->view->books;
	struct shk_alloc_list *lists =
	    SHK_NEW_ARRAY(check->arena, books->n_tenants, struct shk_alloc_list);
	uint32_t at = 0;

	for (size_t i = 0; i < scope->n_allocs; i++) {
		const struct shk_alloc *alloc = scope->allocs[i];

		if (!alloc->is_lost &&
		    (affects_all || shk_map_find(check->edited, alloc->tenant, NULL)) &&
		    shk_map_find(&books->tenant_index, alloc->tenant, &at))
			shk_alloc_list_add(&lists[at], alloc, check->arena);
	}
	for (size_t i = 0; i < moves->n_tenants; i++) {
		if (shk_map_find(&books->tenant_index, moves->tenants[i].name, &at))
			lists[at].n = 0;
	}
	shk_sort(lists, books->n_tenants, books->n_tenants, sizeof *lists, by_tenant);
	for (size_t i = 0; i < books->n_tenants; i++) {
		if (lists[i].n == 0)
			continue;
		check_classes(check, lists[i]);
		check_ceilings(check, tenant_of(&lists[i]), lists[i]);
	}
}

struct shk_warnings shk_move_check_edit(const struct shk_moves_scope *scope,
					const struct shk_map *edited, bool affects_all,
					struct shk_arena *arena)
{
	struct shk_warnings found = {0};
	const struct check check = {&found, scope->view,   scope->now_s,
				    arena,  scope->before, edited};
	const struct shk_moves moves = shk_moves_find(scope, arena);

	for (size_t i = 0; i < moves.n_tenants; i++) {
		const struct shk_moved_tenant *tenant = &moves.tenants[i];

		warn(&check,
		     shk_arena_printf(arena,
				      "Tenant/%s: these running pods become borrowed, and may be "
				      "evicted after five minutes",
				      tenant->name),
		     tenant->borrowed);
		check_ceilings(&check, tenant->name, tenant->allocs);
	}
	check_unmoved(&check, scope, &moves, affects_all);
	for (size_t i = 0; moves.by_uid.n > 0 && i < scope->view->n_nodes; i++) {
		const struct shk_node *node = scope->view->nodes[i];

		for (size_t k = 0; k < node->base->n_pools; k++) {
			if (shk_pool_is_soft(node->base->pools[k].kind) && !node->pools[k].mixed)
				check_pool(&check, &moves, node, node->base->pools[k].resource);
		}
	}
	return found;
}

/* --- afterwards ------------------------------------------------------------------------------- */

static void check_pause(const struct check *check, const char *name, struct shk_alloc_list allocs)
{
	int64_t end_s = shk_eviction_pause_end_s(check->view->books, name, check->now_s);
	struct shk_alloc_list borrowed = {0};
	char end[32];

	if (end_s == 0)
		return;
	for (size_t i = 0; i < allocs.n; i++) {
		if (allocs.items[i]->quota_class == SHK_CLASS_BORROWED)
			shk_alloc_list_add(&borrowed, allocs.items[i], check->arena);
	}
	warn(check,
	     shk_arena_printf(check->arena,
			      "Tenant/%s: after a change of configuration, these pods are "
			      "borrowed, and may be evicted from %s",
			      name, shk_time_print(end_s, end, sizeof end)),
	     borrowed);
}

void shk_move_check_tenants(struct shk_warnings *found, const struct shk_view *view, int64_t now_s,
			    struct shk_arena *arena)
{
	const struct check check = {found, view, now_s, arena, NULL, NULL};
	const struct shk_books *books = view->books;
	struct shk_alloc_list *lists =
	    SHK_NEW_ARRAY(arena, books->n_tenants, struct shk_alloc_list);

	for (size_t i = 0; i < view->n_nodes; i++) {
		for (size_t k = 0; k < view->nodes[i]->n_residents; k++) {
			const struct shk_alloc *alloc = view->nodes[i]->residents[k].alloc;
			uint32_t at = 0;

			if (shk_map_find(&books->tenant_index, alloc->tenant, &at))
				shk_alloc_list_add(&lists[at], alloc, arena);
		}
	}
	shk_sort(lists, books->n_tenants, books->n_tenants, sizeof *lists, by_tenant);
	for (size_t i = 0; i < books->n_tenants; i++) {
		check_pause(&check, tenant_of(&lists[i]), lists[i]);
		check_ceilings(&check, tenant_of(&lists[i]), lists[i]);
	}
}
