#include "shikiri/core/node_check.h"

#include <stdio.h>
#include <string.h>

#include "gpu_labels.h"
#include "shikiri/core/selector_index.h"

#define MOST_NAMES ((size_t)10) /* in one text */

struct node_list {
	const struct shk_node_base *first;
	const char *names;
	size_t n;
};

static void add_node(struct node_list *list, const struct shk_node_base *base,
		     struct shk_arena *arena)
{
	if (list->n == 0)
		*list = (struct node_list){.first = base, .names = base->facts->name};
	else if (list->n < MOST_NAMES)
		list->names = shk_arena_printf(arena, "%s, %s", list->names, base->facts->name);
	list->n++;
}

static const char *print_nodes(const struct node_list *list, struct shk_arena *arena)
{
	if (list->n > MOST_NAMES)
		return shk_arena_printf(arena, "nodes %s and %zu more", list->names,
					list->n - MOST_NAMES);
	return shk_arena_printf(arena, "node%s %s", list->n == 1 ? "" : "s", list->names);
}

/* --- NodePools -------------------------------------------------------------------------------- */

struct overlap {
	struct shk_node_pool_match pools;
	struct node_list nodes;
};

/* A mistyped selector leaves the intended nodes open to every tenant. */
static void add_empty_pools(struct shk_warnings *found, const struct shk_documents *documents,
			    const struct shk_map *selecting, struct shk_arena *arena)
{
	for (size_t i = 0; i < documents->n_node_pools; i++) {
		const char *name = documents->node_pools[i].name;

		if (shk_map_find(selecting, name, NULL))
			continue;
		const char *text = shk_arena_printf(
		    arena, "NodePool/%s: its nodeSelector selects no GPU node now", name);

		shk_warnings_add(found, (struct shk_warning){.text = text, .needs_cluster = true},
				 arena);
	}
}

static void add_overlap(struct shk_warnings *found, const struct overlap *overlap,
			struct shk_arena *arena)
{
	const char *first = overlap->pools.first->name;
	const char *second = overlap->pools.second->name;
	const struct shk_warning warning = {
	    .text = shk_arena_printf(arena,
				     "NodePools %s and %s both select %s; overlapping pools close "
				     "%zu node%s as NodeInconsistent",
				     first, second, print_nodes(&overlap->nodes, arena),
				     overlap->nodes.n, overlap->nodes.n == 1 ? "" : "s"),
	    .subjects = {shk_arena_printf(arena, "NodePool/%s", first),
			 shk_arena_printf(arena, "NodePool/%s", second)},
	    .needs_cluster = true};

	shk_warnings_add(found, warning, arena);
}

static void check_pools(struct shk_warnings *found, const struct shk_warning_scope *scope,
			struct shk_arena *arena)
{
	const struct shk_view *view = scope->guarantees.view;
	struct overlap *overlaps = SHK_NEW_ARRAY(arena, view->n_nodes, struct overlap);
	struct shk_map pairs;     /* the names of two pools -> index into overlaps */
	struct shk_map selecting; /* the pools that have a GPU node */

	shk_map_init(&pairs, arena, 0);
	shk_map_init(&selecting, arena, 0);
	for (size_t i = 0; i < view->n_nodes; i++) {
		const struct shk_node_base *base = view->nodes[i]->base;
		const struct shk_node_pool_match match =
		    shk_node_pool_match(view->tenancy->documents, &base->facts->labels, arena);

		if (!match.first || base->n_pools == 0)
			continue;
		(void)shk_map_number(&selecting, match.first->name);
		if (!match.second)
			continue;
		uint32_t at =
		    shk_map_number(&pairs, shk_arena_printf(arena, "%s %s", match.first->name,
							    match.second->name));

		overlaps[at].pools = match;
		add_node(&overlaps[at].nodes, base, arena);
	}
	for (size_t i = 0; i < pairs.n; i++)
		add_overlap(found, &overlaps[i], arena);
	if (pairs.n == 0 && scope->knows_cluster)
		add_empty_pools(found, view->tenancy->documents, &selecting, arena);
}

/* --- NodeFacts -------------------------------------------------------------------------------- */

static bool has_inconsistent_gpus(const struct shk_node_base *base)
{
	return base->contradiction && strcmp(base->contradiction, SHK_NODE_POOLS_OVERLAP) != 0;
}

/* Returns the NodeFacts that select an inconsistent node. If one of them contradicts the node's
 * labels, the others are not at fault. */
static struct shk_selector_hits find_suspects(const struct shk_documents *documents,
					      const struct shk_node_base *base,
					      struct shk_arena *arena)
{
	const struct shk_selector_hits hits =
	    shk_selector_index_find(documents->node_selectors, &base->facts->labels, arena);

	for (size_t i = 0; i < hits.n; i++) {
		char dispute[320];

		(void)snprintf(dispute, sizeof dispute, SHK_FACTS_DISPUTE,
			       documents->node_facts[hits.positions[i]].name);
		if (shk_str_starts(base->contradiction, dispute))
			return (struct shk_selector_hits){.positions = &hits.positions[i], .n = 1};
	}
	return hits;
}

static void add_closed(struct shk_warnings *found, const char *prefix,
		       const struct node_list *nodes, struct shk_arena *arena)
{
	const char *text = shk_arena_printf(
	    arena, "%s no GPU pod can start on %s (NodeInconsistent)%s%s: %s", prefix,
	    print_nodes(nodes, arena), nodes->n > 1 ? "; on " : "",
	    nodes->n > 1 ? nodes->first->facts->name : "", nodes->first->contradiction);

	shk_warnings_add(found, (struct shk_warning){.text = text, .needs_cluster = true}, arena);
}

static void check_facts(struct shk_warnings *found, const struct shk_view *view,
			struct shk_arena *arena)
{
	const struct shk_documents *documents = view->tenancy->documents;
	struct node_list *closed = SHK_NEW_ARRAY(arena, documents->n_node_facts, struct node_list);

	for (size_t i = 0; i < view->n_nodes; i++) {
		const struct shk_node_base *base = view->nodes[i]->base;

		if (!has_inconsistent_gpus(base))
			continue;
		const struct shk_selector_hits suspects = find_suspects(documents, base, arena);

		for (size_t k = 0; k < suspects.n; k++)
			add_node(&closed[suspects.positions[k]], base, arena);
	}
	for (size_t i = 0; i < documents->n_node_facts; i++) {
		if (closed[i].n > 0)
			add_closed(
			    found,
			    shk_arena_printf(arena, "NodeFacts/%s:", documents->node_facts[i].name),
			    &closed[i], arena);
	}
}

void shk_node_check(struct shk_warnings *found, const struct shk_warning_scope *scope,
		    struct shk_arena *arena)
{
	const struct shk_view *view = scope->guarantees.view;

	if (view->tenancy->documents->n_node_pools > 0)
		check_pools(found, scope, arena);
	if (view->tenancy->documents->n_node_facts > 0)
		check_facts(found, view, arena);
}

void shk_node_check_edit(struct shk_warnings *found, const struct shk_view *before,
			 const struct shk_view *after, struct shk_arena *arena)
{
	struct node_list closed = {0};

	for (size_t i = 0; i < after->n_nodes; i++) {
		const struct shk_node_base *base = after->nodes[i]->base;

		if (has_inconsistent_gpus(base) && !has_inconsistent_gpus(before->nodes[i]->base) &&
		    find_suspects(after->tenancy->documents, base, arena).n == 0)
			add_node(&closed, base, arena);
	}
	if (closed.n > 0)
		add_closed(found, "after this edit,", &closed, arena);
}
