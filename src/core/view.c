#include "shikiri/core/view.h"

#include <stdio.h>
#include <string.h>

#include "shikiri/base/sort.h"
#include "shikiri/base/units.h"
#include "shikiri/core/classes.h"
#include "shikiri/core/decide.h"
#include "shikiri/core/given.h"
#include "shikiri/core/leaving.h"
#include "shikiri/core/shared_claims.h"

const struct shk_node *shk_view_node(const struct shk_view *view, const char *name)
{
	uint32_t index = 0;

	return shk_map_find(view->node_index, name, &index) ? view->nodes[index] : NULL;
}

#define CLAIM_KEY_SIZE 384 /* no namespace and name are longer */

/* Some claims in front of others. */
struct claim_list {
	const struct shk_resource_claim *items;
	size_t n;
	struct shk_map index; /* by key */
	struct shk_claims rest;
};

static const char *claim_key(char *key, const char *namespace_, const char *name)
{
	(void)snprintf(key, CLAIM_KEY_SIZE, "%s/%s", namespace_, name);
	return key;
}

static const struct shk_resource_claim *find_listed(const void *context, const char *namespace_,
						    const char *name)
{
	const struct claim_list *list = context;
	char key[CLAIM_KEY_SIZE];
	uint32_t at;

	const struct shk_resource_claim *existing =
	    list->rest.find ? list->rest.find(list->rest.context, namespace_, name) : NULL;

	/* Applying a ResourceClaim again keeps its UID and its devices. */
	if (existing && existing->is_allocated)
		return existing;
	return shk_map_find(&list->index, claim_key(key, namespace_, name), &at) ? &list->items[at]
										 : existing;
}

static void visit_listed(const void *context, shk_claim_visitor *visit, void *visitor)
{
	const struct claim_list *list = context;

	for (size_t i = 0; i < list->n; i++)
		visit(visitor, &list->items[i]);
	if (list->rest.each)
		list->rest.each(list->rest.context, visit, visitor);
}

void shk_view_add_claims(struct shk_view *view, const struct shk_resource_claim *claims, size_t n,
			 struct shk_arena *arena)
{
	struct claim_list *list = SHK_NEW(arena, struct claim_list);

	*list = (struct claim_list){.items = claims, .n = n, .rest = view->claims};
	shk_map_init(&list->index, arena, n);
	for (size_t i = 0; i < n; i++) {
		char key[CLAIM_KEY_SIZE];

		(void)shk_map_add(
		    &list->index,
		    shk_arena_strdup(arena, claim_key(key, claims[i].namespace_, claims[i].name)),
		    (uint32_t)i); /* of two the first */
	}
	view->claims =
	    (struct shk_claims){.find = find_listed, .each = visit_listed, .context = list};
}

const struct shk_resource_claim *shk_view_claim(const struct shk_view *view, const char *namespace_,
						const char *name)
{
	return view->claims.find ? view->claims.find(view->claims.context, namespace_, name) : NULL;
}

struct shk_alarms shk_view_alarms(const struct shk_view *view)
{
	struct shk_alarms alarms = {0};

	for (size_t i = 0; i < view->n_nodes; i++) {
		const struct shk_node *node = view->nodes[i];

		for (size_t pool = 0; pool < node->base->n_pools; pool++) {
			alarms.conflicts += node->pools[pool].mixed &&
					    shk_pool_is_soft(node->base->pools[pool].kind);
			alarms.deficit_units += shk_node_deficit(node, pool);
		}
		alarms.conflicts += shk_node_device_conflicts(node);
		for (size_t k = 0; k < node->n_residents; k++) {
			/* While a DRA kind is refused, the devices may only be unseen. */
			if (!view->dra_refusal || node->residents[k].alloc->n_devices == 0)
				alarms.stranded += node->residents[k].strands != 0;
		}
	}
	return alarms;
}

const struct shk_node *shk_view_imagine(const struct shk_view *view,
					const struct shk_node_facts *facts,
					const struct shk_slice *const *slices, size_t n_slices,
					struct shk_arena *arena)
{
	const struct shk_node_context context = {
	    .policy = view->policy,
	    .documents = view->tenancy->documents,
	    .slices = slices,
	    .n_slices = n_slices,
	};
	struct shk_node_base *base = SHK_NEW(arena, struct shk_node_base);
	struct shk_node *node = SHK_NEW(arena, struct shk_node);

	shk_node_base_build(arena, facts, &context, base);
	shk_node_build(arena, base, view->tenancy, NULL, 0, node);
	return node;
}

/* --- drafts ---------------------------------------------------------------------------------- */

void shk_draft_begin(struct shk_draft *draft, const struct shk_view *view, struct shk_arena *arena)
{
	*draft = (struct shk_draft){.view = *view, .arena = arena};
	draft->nodes = SHK_NEW_ARRAY(arena, view->n_nodes, const struct shk_node *);
	if (view->n_nodes > 0)
		memcpy(draft->nodes, view->nodes, view->n_nodes * sizeof(const struct shk_node *));
	shk_books_copy(&draft->books, arena, view->books);
	draft->view.nodes = draft->nodes;
	draft->view.books = &draft->books;
	draft->view.closures = NULL;
}

static int by_name(const void *a, const void *b)
{
	const struct shk_node *x = *(const struct shk_node *const *)a;
	const struct shk_node *y = *(const struct shk_node *const *)b;

	return strcmp(x->base->facts->name, y->base->facts->name);
}

void shk_draft_nodes(struct shk_draft *draft, const struct shk_node *const *nodes, size_t n)
{
	size_t n_old = draft->view.n_nodes;
	size_t total = n_old + n;
	const struct shk_node **all = SHK_NEW_ARRAY(draft->arena, total, const struct shk_node *);

	for (size_t i = 0; i < total; i++)
		all[i] = i < n_old ? draft->nodes[i] : nodes[i - n_old];
	for (size_t i = 0; i < n; i++)
		shk_books_node(&draft->books, nodes[i]->base, +1);
	shk_sort(all, total, total, sizeof(const struct shk_node *), by_name);
	shk_map_init(&draft->index, draft->arena, total);
	for (size_t i = 0; i < total; i++)
		(void)shk_map_add(&draft->index, all[i]->base->facts->name, (uint32_t)i);
	draft->nodes = all;
	draft->view.nodes = all;
	draft->view.n_nodes = total;
	draft->view.node_index = &draft->index;
}

/* A copy of its own of the node, in the place of the old one; NULL when the draft has none. */
static struct shk_node *renew(struct shk_draft *draft, const char *name)
{
	uint32_t at = 0;
	struct shk_node *node;

	if (!shk_map_find(draft->view.node_index, name, &at))
		return NULL;
	node = SHK_NEW(draft->arena, struct shk_node);
	*node = *draft->nodes[at];
	draft->nodes[at] = node;
	return node;
}

void shk_draft_alloc(struct shk_draft *draft, const struct shk_alloc *alloc,
		     const struct shk_load *load)
{
	struct shk_node *node = renew(draft, alloc->node);
	struct shk_resident *residents;
	struct shk_load total;
	size_t n;

	shk_books_alloc(&draft->books, alloc, +1);
	shk_books_resident(&draft->books, node ? node->base : NULL, alloc, +1);
	if (!node)
		return;
	n = node->n_residents;
	residents = SHK_NEW_ARRAY(draft->arena, n + 1, struct shk_resident);
	for (size_t i = 0; i < n; i++)
		residents[i].alloc = node->residents[i].alloc;
	residents[n].alloc = alloc;
	total = node->load;
	if (load)
		shk_load_add(&total, load, +1);
	shk_node_build(draft->arena, node->base, draft->view.tenancy, residents, n + 1, node);
	node->load = total;
}

static void remove_alloc(struct shk_draft *draft, const struct shk_alloc *alloc)
{
	struct shk_node *node = renew(draft, alloc->node);
	struct shk_resident *residents;
	struct shk_load load;
	size_t n = 0;

	shk_books_alloc(&draft->books, alloc, -1);
	shk_books_resident(&draft->books, node ? node->base : NULL, alloc, -1);
	if (!node)
		return;
	residents = SHK_NEW_ARRAY(draft->arena, node->n_residents, struct shk_resident);
	for (size_t i = 0; i < node->n_residents; i++) {
		if (node->residents[i].alloc != alloc)
			residents[n++].alloc = node->residents[i].alloc;
	}
	load = node->load;
	shk_node_build(draft->arena, node->base, draft->view.tenancy, residents, n, node);
	node->load = load;
}

void shk_draft_assign_payers(struct shk_draft *draft, const struct shk_alloc *changed)
{
	const struct shk_node *node =
	    changed->claims.n > 0 ? shk_view_node(&draft->view, changed->node) : NULL;
	size_t n = node ? node->n_residents : 0;
	const struct shk_alloc **allocs = SHK_NEW_ARRAY(draft->arena, n, const struct shk_alloc *);
	const struct shk_claims_payment *payments;

	for (size_t i = 0; i < n; i++)
		allocs[i] = node->residents[i].alloc;
	payments = shk_claims_assign_oldest(allocs, n, draft->arena);
	for (size_t i = 0; i < n; i++) {
		if (payments[i].alloc == allocs[i])
			continue;
		remove_alloc(draft, allocs[i]);
		shk_draft_alloc(draft, payments[i].alloc, NULL);
	}
}

void shk_draft_release(struct shk_draft *draft, const struct shk_alloc *alloc)
{
	const struct shk_node *node = shk_view_node(&draft->view, alloc->node);

	for (size_t i = 0; node && alloc->claims.n > 0 && i < node->n_residents; i++) {
		if (strcmp(node->residents[i].alloc->uid, alloc->uid) == 0)
			alloc = node->residents[i].alloc; /* a charge may have moved to it */
	}
	remove_alloc(draft, alloc);
	shk_draft_assign_payers(draft, alloc);
}

static int by_age(const void *a, const void *b)
{
	return shk_pod_compare_age(*(const struct shk_pod *const *)a,
				   *(const struct shk_pod *const *)b);
}

/* What its tenant can't be charged with counts for nobody: kubelet admits no such pod. NULL then.
 */
static struct shk_alloc *adopt(struct shk_draft *draft, const struct shk_pod *pod, int64_t now_s)
{
	struct shk_alloc *alloc = SHK_NEW(draft->arena, struct shk_alloc);

	shk_alloc_adopt(&draft->view, pod, false, now_s, draft->arena, alloc);
	if (shk_books_overflow(&draft->books, alloc))
		return NULL;

	const struct shk_node *node = shk_view_node(&draft->view, alloc->node);
	int64_t lost_s = shk_alloc_lost_at_s(alloc, node ? node->base->facts : NULL);

	alloc->is_lost = lost_s > 0 && lost_s <= now_s;
	shk_draft_alloc(draft, alloc, NULL);
	return alloc;
}

static int by_tenant(const void *a, const void *b)
{
	const struct shk_alloc *x = *(const struct shk_alloc *const *)a;
	const struct shk_alloc *y = *(const struct shk_alloc *const *)b;

	return strcmp(x->tenant, y->tenant);
}

static void set_class(struct shk_draft *draft, struct shk_alloc *alloc, enum shk_quota_class class_)
{
	struct shk_node *node = renew(draft, alloc->node);

	shk_books_alloc(&draft->books, alloc, -1);
	shk_books_resident(&draft->books, node ? node->base : NULL, alloc, -1);
	alloc->quota_class = class_;
	shk_books_alloc(&draft->books, alloc, +1);
	shk_books_resident(&draft->books, node ? node->base : NULL, alloc, +1);
	if (node)
		shk_node_count_standings(node);
}

/* Of one tenant. */
static void class_group(struct shk_draft *draft, struct shk_alloc **allocs, size_t n, int64_t now_s)
{
	const struct shk_alloc **order = SHK_NEW_ARRAY(draft->arena, n, const struct shk_alloc *);
	const enum shk_quota_class *classes;
	struct shk_map numbers;
	uint32_t at = 0;

	shk_map_init(&numbers, draft->arena, n);
	for (size_t i = 0; i < n; i++) {
		order[i] = allocs[i];
		(void)shk_map_add(&numbers, allocs[i]->uid, (uint32_t)i); /* each has its own */
	}
	classes = shk_classes_find(&draft->view,
				   shk_tenancy_tenant(draft->view.tenancy, allocs[0]->tenant),
				   now_s, order, n, draft->arena);
	for (size_t i = 0; i < n; i++) {
		(void)shk_map_find(&numbers, order[i]->uid, &at); /* just added */
		if (allocs[at]->quota_class != classes[i])
			set_class(draft, allocs[at], classes[i]);
	}
}

static void class_all(struct shk_draft *draft, struct shk_alloc **allocs, size_t n, int64_t now_s)
{
	size_t from = 0;

	shk_sort(allocs, n, n, sizeof(void *), by_tenant);
	for (size_t to = 1; to <= n; to++) {
		if (to < n && strcmp(allocs[from]->tenant, allocs[to]->tenant) == 0)
			continue;
		class_group(draft, &allocs[from], to - from, now_s);
		from = to;
	}
}

void shk_draft_pods(struct shk_draft *draft, const struct shk_pod *pods, size_t n, int64_t now_s)
{
	const struct shk_pod **holders = SHK_NEW_ARRAY(draft->arena, n, const struct shk_pod *);
	struct shk_alloc **allocs = SHK_NEW_ARRAY(draft->arena, n, struct shk_alloc *);
	size_t n_holders = 0;
	size_t n_allocs = 0;

	for (size_t i = 0; i < n; i++) {
		struct shk_node *node;

		if (!shk_pod_is_placed(&pods[i]))
			continue;
		node = renew(draft, pods[i].node_name);
		if (node)
			shk_load_add(&node->load, &pods[i].load, +1);
		if (shk_pod_is_holder(&pods[i], &draft->view))
			holders[n_holders++] = &pods[i];
	}
	shk_sort(holders, n_holders, n_holders, sizeof(const struct shk_pod *), by_age);
	for (size_t i = 0; i < n_holders; i++) {
		allocs[n_allocs] = adopt(draft, holders[i], now_s);
		n_allocs += allocs[n_allocs] != NULL;
	}
	class_all(draft, allocs, n_allocs, now_s);
}
