#include "flow.h"

#include <string.h>

/* --- the graph -------------------------------------------------------------------------------- */

static void add_edge(struct shk_pool_graph *graph, uint32_t from, uint32_t to)
{
	const uint32_t ends[] = {from, to};

	for (int i = 0; i < 2; i++) {
		uint32_t edge = graph->n_edges++;

		graph->to[edge] = ends[1 - i];
		graph->next[edge] = graph->first[ends[i]];
		graph->first[ends[i]] = edge;
	}
}

static void add_tenants(struct shk_pool_graph *graph, const struct shk_tenancy *tenancy,
			uint32_t vertex)
{
	const struct shk_node_pool *pool = &tenancy->documents->node_pools[vertex];

	for (size_t i = 0; i < pool->n_tenants; i++) {
		uint32_t at = 0;

		if (!shk_map_find(&tenancy->tenant_by_name, pool->tenants[i], &at))
			continue;
		if (graph->tenant_vertex[at] == graph->anybody) {
			graph->tenant_vertex[at] = graph->n_vertices++;
			add_edge(graph, graph->tenant_vertex[at], graph->anybody);
		}
		add_edge(graph, graph->tenant_vertex[at], vertex);
	}
}

const struct shk_pool_graph *shk_pool_graph_build(const struct shk_tenancy *tenancy,
						  struct shk_arena *arena)
{
	const struct shk_documents *documents = tenancy->documents;
	uint32_t n_pools = (uint32_t)documents->n_node_pools;
	size_t most = n_pools + 2; /* vertices, and half the edges */
	struct shk_pool_graph *graph;

	if (n_pools == 0)
		return NULL;
	for (size_t i = 0; i < n_pools; i++)
		most += 2 * documents->node_pools[i].n_tenants;
	graph = SHK_NEW(arena, struct shk_pool_graph);
	*graph = (struct shk_pool_graph){
	    .outside = n_pools,
	    .anybody = n_pools + 1,
	    .tenant_vertex = SHK_NEW_ARRAY(arena, documents->n_tenants, uint32_t),
	    .n_vertices = n_pools + 2,
	    .n_edges = 2,
	    .first = SHK_NEW_ARRAY(arena, most, uint32_t),
	    .next = SHK_NEW_ARRAY(arena, 2 * most, uint32_t),
	    .to = SHK_NEW_ARRAY(arena, 2 * most, uint32_t),
	};
	for (size_t i = 0; i < documents->n_tenants; i++)
		graph->tenant_vertex[i] = graph->anybody;
	for (uint32_t pool = 0; pool < n_pools; pool++)
		add_tenants(graph, tenancy, pool);
	/* These come last, so that a search meets them before the tenants. */
	for (uint32_t pool = 0; pool <= n_pools; pool++) {
		if (pool == n_pools || documents->node_pools[pool].n_tenants == 0)
			add_edge(graph, graph->anybody, pool);
	}
	return graph;
}

/* --- the flow --------------------------------------------------------------------------------- */

struct shk_pool_flow shk_pool_flow_new(const struct shk_pool_graph *graph, struct shk_arena *arena)
{
	return (struct shk_pool_flow){
	    .graph = graph,
	    .spare = SHK_NEW_ARRAY(arena, graph->n_vertices, int64_t),
	    .carried = SHK_NEW_ARRAY(arena, graph->n_edges / 2, int64_t),
	    .is_spent = SHK_NEW_ARRAY(arena, graph->n_vertices, bool),
	    .is_seen = SHK_NEW_ARRAY(arena, graph->n_vertices, bool),
	    .via = SHK_NEW_ARRAY(arena, graph->n_vertices, uint32_t),
	    .queue = SHK_NEW_ARRAY(arena, graph->n_vertices, uint32_t),
	};
}

void shk_pool_flow_reset(struct shk_pool_flow *flow, const int64_t *vacant)
{
	const struct shk_pool_graph *graph = flow->graph;
	int64_t most = INT64_MAX / graph->anybody; /* so that no sum overflows */

	for (uint32_t pool = 0; pool <= graph->outside; pool++) {
		flow->spare[pool] = vacant[pool] < most ? vacant[pool] : most;
		if (vacant[pool] < 0)
			flow->spare[pool] = 0;
	}
	memset(flow->carried, 0, graph->n_edges / 2 * sizeof *flow->carried);
	memset(flow->is_spent, 0, graph->n_vertices * sizeof *flow->is_spent);
}

void shk_pool_flow_copy(struct shk_pool_flow *to, const struct shk_pool_flow *from)
{
	const struct shk_pool_graph *graph = from->graph;

	memcpy(to->spare, from->spare, graph->n_vertices * sizeof *to->spare);
	memcpy(to->carried, from->carried, graph->n_edges / 2 * sizeof *to->carried);
	memcpy(to->is_spent, from->is_spent, graph->n_vertices * sizeof *to->is_spent);
}

static bool can_follow(const struct shk_pool_flow *flow, uint32_t edge)
{
	uint32_t to = flow->graph->to[edge];

	return !flow->is_seen[to] && !flow->is_spent[to] &&
	       (edge % 2 == 0 || flow->carried[edge / 2] > 0);
}

/* Finds the nearest vertex with spare capacity, and leaves the path in via. What a failed search
 * has seen stays without any, so later searches skip it. */
static bool find_spare(struct shk_pool_flow *flow, uint32_t start, uint32_t *ret_end)
{
	const struct shk_pool_graph *graph = flow->graph;
	bool is_found = flow->spare[start] > 0;
	size_t n = 1;

	flow->queue[0] = start;
	flow->is_seen[start] = true;
	for (size_t i = 0; i < n && !is_found; i++) {
		for (uint32_t edge = graph->first[flow->queue[i]]; edge && !is_found;
		     edge = graph->next[edge]) {
			uint32_t to = graph->to[edge];

			if (!can_follow(flow, edge))
				continue;
			flow->is_seen[to] = true;
			flow->via[to] = edge;
			flow->queue[n++] = to;
			is_found = flow->spare[to] > 0;
		}
	}
	for (size_t i = 0; i < n; i++) {
		flow->is_seen[flow->queue[i]] = false;
		flow->is_spent[flow->queue[i]] = !is_found;
	}
	*ret_end = flow->queue[n - 1];
	return is_found;
}

/* Sends up to amount along the path that was found, and returns how much. */
static int64_t augment(struct shk_pool_flow *flow, uint32_t start, uint32_t end, int64_t amount)
{
	const uint32_t *to = flow->graph->to;

	if (amount > flow->spare[end])
		amount = flow->spare[end];
	for (uint32_t at = end; at != start; at = to[flow->via[at] ^ 1]) {
		if (flow->via[at] % 2 == 1 && amount > flow->carried[flow->via[at] / 2])
			amount = flow->carried[flow->via[at] / 2];
	}
	for (uint32_t at = end; at != start; at = to[flow->via[at] ^ 1])
		flow->carried[flow->via[at] / 2] += flow->via[at] % 2 == 0 ? amount : -amount;
	flow->spare[end] -= amount;
	return amount;
}

int64_t shk_pool_flow_assign(struct shk_pool_flow *flow, uint32_t vertex, int64_t amount)
{
	int64_t assigned = 0;
	uint32_t end;

	while (assigned < amount && !flow->is_spent[vertex] && find_spare(flow, vertex, &end))
		assigned += augment(flow, vertex, end, amount - assigned);
	return assigned;
}
