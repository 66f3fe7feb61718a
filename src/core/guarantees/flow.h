/* flow.h - assigns amounts to free capacity, as a maximum flow (private).
 *
 * The first vertices have capacity. The others only lead to them, by edges that may have a limit.
 */
#ifndef SHIKIRI_CORE_FLOW_H
#define SHIKIRI_CORE_FLOW_H

#include <stdint.h>

#include "shikiri/base/arena.h"

struct shk_edge {
	uint32_t to;
	uint32_t next; /* of the same vertex; 0 ends the chain */
};

struct shk_graph {
	struct shk_arena *arena;
	uint32_t n_sinks; /* the vertices with capacity */
	uint32_t n_vertices;
	uint32_t n_edges; /* they count from 2; edge ^ 1 is the reverse, which is odd */
	uint32_t *first;  /* by vertex */
	struct shk_edge *edges;
	size_t cap_vertices;
	size_t cap_edges;
};

struct shk_graph shk_graph_new(uint32_t n_sinks, struct shk_arena *arena);
uint32_t shk_graph_add_vertex(struct shk_graph *graph);
/* Returns its index in a flow's `carried` and `limits`. */
uint32_t shk_graph_add_edge(struct shk_graph *graph, uint32_t from, uint32_t to);

struct shk_flow {
	const struct shk_graph *graph;
	int64_t *spare;   /* by vertex: free capacity that nothing is assigned to */
	int64_t *carried; /* by edge / 2 */
	int64_t
	    *limits; /* likewise; INT64_MAX at first. Set one only while its edge carries nothing */
	bool *is_spent; /* by vertex: an amount that was not assigned in full could reach it */
	bool *is_seen;  /* these three are scratch */
	uint32_t *via;
	uint32_t *queue;
};

/* The graph must be complete. */
struct shk_flow shk_flow_new(const struct shk_graph *graph);
/* Nothing is assigned afterwards. The caller has written each sink's capacity to spare. */
void shk_flow_reset(struct shk_flow *flow);
/* The copy shares the limits. */
void shk_flow_copy(struct shk_flow *to, const struct shk_flow *from);
/* Assigns as much of amount as it can, and returns that. Earlier amounts may move to other sinks,
 * but never shrink. */
int64_t shk_flow_assign(struct shk_flow *flow, uint32_t vertex, int64_t amount);

#endif
