#include "shikiri/core/pod_index.h"

#include <string.h>

static void append(struct shk_pod_log *log, struct shk_pod_change change, struct shk_arena *arena)
{
	log->items = shk_arena_grow(arena, log->items, log->n, &log->cap, sizeof change);
	log->items[log->n++] = change;
}

static bool take_out(struct shk_pod_list *list, const struct shk_pod *pod)
{
	for (size_t i = 0; i < list->n; i++) {
		if (list->items[i] == pod) {
			list->items[i] = list->items[--list->n];
			return true;
		}
	}
	return false;
}

void shk_pod_list_add(struct shk_pod_list *list, const struct shk_pod *pod, struct shk_arena *arena)
{
	list->items = shk_arena_grow(arena, list->items, list->n, &list->cap, sizeof(void *));
	list->items[list->n++] = pod;
}

void shk_pod_index_update(struct shk_pod_index *index, const struct shk_pod *pod, const char *node,
			  int sign)
{
	struct shk_pod_change change = {.pod = pod, .sign = sign};
	struct shk_pod_list *list;

	if (!shk_map_find(index->view->node_index, node, &change.node))
		return;
	list = &index->by_node[change.node];
	if (sign > 0)
		shk_pod_list_add(list, pod, index->arena);
	else if (!take_out(list, pod))
		return;
	append(&index->log, change, index->arena);
	if (pod->rules && pod->rules->anti_affinity.n > 0)
		append(&index->anti_affinity_log, change, index->arena);
}

struct shk_pod_index *shk_pod_index_new(const struct shk_view *view,
					const struct shk_pod *const *pods, size_t n,
					struct shk_arena *arena)
{
	struct shk_pod_index *index = SHK_NEW(arena, struct shk_pod_index);

	*index = (struct shk_pod_index){
	    .view = view,
	    .arena = arena,
	    .by_node = SHK_NEW_ARRAY(arena, view->n_nodes, struct shk_pod_list),
	    .log = {.items = SHK_NEW_ARRAY(arena, n, struct shk_pod_change), .cap = n},
	};
	shk_map_init(&index->topology_keys, arena, 0);
	for (size_t i = 0; i < n; i++) {
		if (shk_pod_is_placed(pods[i]))
			shk_pod_index_update(index, pods[i], pods[i]->node_name, +1);
	}
	return index;
}

const struct shk_pod *shk_pod_index_find(const struct shk_pod_index *index,
					 const struct shk_alloc *alloc)
{
	uint32_t node;

	if (!shk_map_find(index->view->node_index, alloc->node, &node))
		return NULL;
	for (size_t i = 0; i < index->by_node[node].n; i++) {
		if (strcmp(index->by_node[node].items[i]->uid, alloc->uid) == 0)
			return index->by_node[node].items[i];
	}
	return NULL;
}

static struct shk_topology build_topology(const struct shk_pod_index *index, const char *key)
{
	const struct shk_view *view = index->view;
	uint32_t *domains = NULL;
	struct shk_map values;

	shk_map_init(&values, index->arena, 0);
	for (size_t i = 0; i < view->n_nodes; i++) {
		const char *value = shk_node_label(view->nodes[i], key);

		if (!value)
			continue;
		if (!domains) {
			domains = SHK_NEW_ARRAY(index->arena, view->n_nodes, uint32_t);
			memset(domains, 0xff, view->n_nodes * sizeof *domains); /* SHK_NO_DOMAIN */
		}
		domains[i] = shk_map_number(&values, value);
	}
	return (struct shk_topology){key, domains, values.n};
}

struct shk_topology shk_pod_index_topology(struct shk_pod_index *index, const char *key)
{
	uint32_t at = (uint32_t)index->topology_keys.n;

	if (!shk_map_find(&index->topology_keys, key, &at)) {
		index->topologies =
		    shk_arena_grow(index->arena, index->topologies, at, &index->cap_topologies,
				   sizeof *index->topologies);
		index->topologies[at] = build_topology(index, key);
		(void)shk_map_add(&index->topology_keys, key, at);
	}
	return index->topologies[at];
}
