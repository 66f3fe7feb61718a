#include "flow.h"

#include <string.h>

/* --- the graph -------------------------------------------------------------------------------- */

struct shk_graph shk_graph_new(uint32_t n_sinks, struct shk_arena *arena)
{
	return (struct shk_graph){.arena = arena,
				  .n_sinks = n_sinks,
				  .n_vertices = n_sinks,
				  .n_edges = 2,
				  .first = SHK_NEW_ARRAY(arena, n_sinks, uint32_t),
				  .edges = SHK_NEW_ARRAY(arena, 2, struct shk_edge),
				  .cap_vertices = n_sinks,
				  .cap_edges = 2};
}

uint32_t shk_graph_add_vertex(struct shk_graph *graph)
{
	graph->first = shk_arena_grow(graph->arena, graph->first, graph->n_vertices,
				      &graph->cap_vertices, sizeof *graph->first);
	return graph->n_vertices++;
}

uint32_t shk_graph_add_edge(struct shk_graph *graph, uint32_t from, uint32_t to)
{
	const uint32_t ends[] = {from, to};

	for (int i = 0; i < 2; i++) {
		graph->edges = shk_arena_grow(graph->arena, graph->edges, graph->n_edges,
					      &graph->cap_edges, sizeof *graph->edges);
		graph->edges[graph->n_edges] =
		    (struct shk_edge){ends[1 - i], graph->first[ends[i]]};
		graph->first[ends[i]] = graph->n_edges++;
	}
	return graph->n_edges / 2 - 1;
}

/* --- the flow --------------------------------------------------------------------------------- */

struct shk_flow shk_flow_new(const struct shk_graph *graph)
{
	struct shk_arena *arena = graph->arena;
	int64_t *limits = SHK_NEW_ARRAY(arena, graph->n_edges / 2, int64_t);

	for (uint32_t i = 0; i < graph->n_edges / 2; i++)
		limits[i] = INT64_MAX;
	return (struct shk_flow){
	    .limits = limits,
	    .graph = graph,
	    .spare = SHK_NEW_ARRAY(arena, graph->n_vertices, int64_t),
	    .carried = SHK_NEW_ARRAY(arena, graph->n_edges / 2, int64_t),
	    .is_spent = SHK_NEW_ARRAY(arena, graph->n_vertices, bool),
	    .is_seen = SHK_NEW_ARRAY(arena, graph->n_vertices, bool),
	    .via = SHK_NEW_ARRAY(arena, graph->n_vertices, uint32_t),
	    .queue = SHK_NEW_ARRAY(arena, graph->n_vertices, uint32_t),
	};
}

void shk_flow_reset(struct shk_flow *flow)
{
	const struct shk_graph *graph = flow->graph;
	int64_t most = INT64_MAX / ((int64_t)graph->n_sinks + 1); /* so that no sum overflows */

	for (uint32_t sink = 0; sink < graph->n_sinks; sink++) {
		if (flow->spare[sink] > most)
			flow->spare[sink] = most;
		if (flow->spare[sink] < 0)
			flow->spare[sink] = 0;
	}
	memset(flow->carried, 0, graph->n_edges / 2 * sizeof *flow->carried);
	memset(flow->is_spent, 0, graph->n_vertices * sizeof *flow->is_spent);
}

void shk_flow_copy(struct shk_flow *to, const struct shk_flow *from)
{
	const struct shk_graph *graph = from->graph;

	to->limits = from->limits;
	memcpy(to->spare, from->spare, graph->n_vertices * sizeof *to->spare);
	memcpy(to->carried, from->carried, graph->n_edges / 2 * sizeof *to->carried);
	memcpy(to->is_spent, from->is_spent, graph->n_vertices * sizeof *to->is_spent);
}

static int64_t residual(const struct shk_flow *flow, uint32_t edge)
{
	int64_t carried = flow->carried[edge / 2];

	return edge % 2 == 0 ? flow->limits[edge / 2] - carried : carried;
}

static bool can_follow(const struct shk_flow *flow, uint32_t edge)
{
	uint32_t to = flow->graph->edges[edge].to;

	return !flow->is_seen[to] && !flow->is_spent[to] && residual(flow, edge) > 0;
}

/* Finds the nearest vertex with spare capacity, and leaves the path in via. What a failed search
 * has seen stays without any, so later searches skip it. */
static bool find_spare(struct shk_flow *flow, uint32_t start, uint32_t *ret_end)
{
	const struct shk_graph *graph = flow->graph;
	bool is_found = flow->spare[start] > 0;
	size_t n = 1;

	flow->queue[0] = start;
	flow->is_seen[start] = true;
	for (size_t i = 0; i < n && !is_found; i++) {
		for (uint32_t edge = graph->first[flow->queue[i]]; edge && !is_found;
		     edge = graph->edges[edge].next) {
			uint32_t to = graph->edges[edge].to;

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
static int64_t augment(struct shk_flow *flow, uint32_t start, uint32_t end, int64_t amount)
{
	const struct shk_edge *edges = flow->graph->edges;

	if (amount > flow->spare[end])
		amount = flow->spare[end];
	for (uint32_t at = end; at != start; at = edges[flow->via[at] ^ 1].to) {
		if (amount > residual(flow, flow->via[at]))
			amount = residual(flow, flow->via[at]);
	}
	for (uint32_t at = end; at != start; at = edges[flow->via[at] ^ 1].to)
		flow->carried[flow->via[at] / 2] += flow->via[at] % 2 == 0 ? amount : -amount;
	flow->spare[end] -= amount;
	return amount;
}

int64_t shk_flow_assign(struct shk_flow *flow, uint32_t vertex, int64_t amount)
{
	int64_t assigned = 0;
	uint32_t end;

	while (assigned < amount && !flow->is_spent[vertex] && find_spare(flow, vertex, &end))
		assigned += augment(flow, vertex, end, amount - assigned);
	return assigned;
}
