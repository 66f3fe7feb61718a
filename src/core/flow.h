/* flow.h - assigns amounts to the free capacity of node pools, as a maximum flow (private).
 *
 * A vertex is a pool, by its index in the documents; or the nodes outside every pool; or a tenant,
 * with edges to what it may use. */
#ifndef SHIKIRI_CORE_FLOW_H
#define SHIKIRI_CORE_FLOW_H

#include "shikiri/core/tenancy.h"

struct shk_pool_graph {
	uint32_t outside;        /* the vertex after the pools */
	uint32_t anybody;        /* stands for every tenant that no pool lists */
	uint32_t *tenant_vertex; /* by index in the documents */
	uint32_t n_vertices;
	uint32_t n_edges; /* they count from 2; edge ^ 1 is the reverse, which is odd */
	uint32_t *first;  /* by vertex; 0 ends a chain */
	uint32_t *next;   /* by edge */
	uint32_t *to;     /* by edge */
};

/* NULL without NodePools. The tenancy's tenant_by_name must be filled. */
const struct shk_pool_graph *shk_pool_graph_build(const struct shk_tenancy *tenancy,
						  struct shk_arena *arena);

struct shk_pool_flow {
	const struct shk_pool_graph *graph;
	int64_t *spare;   /* by vertex: free capacity that nothing is assigned to */
	int64_t *carried; /* by edge / 2 */
	bool *is_spent;   /* by vertex: no spare capacity is within its reach */
	bool *is_seen;    /* these three are scratch */
	uint32_t *via;
	uint32_t *queue;
};

struct shk_pool_flow shk_pool_flow_new(const struct shk_pool_graph *graph, struct shk_arena *arena);
/* Nothing is assigned afterwards. vacant is by vertex, up to outside. */
void shk_pool_flow_reset(struct shk_pool_flow *flow, const int64_t *vacant);
void shk_pool_flow_copy(struct shk_pool_flow *to, const struct shk_pool_flow *from);
/* Assigns as much of amount as it can, and returns that. Earlier amounts may move to other pools,
 * but never shrink. */
int64_t shk_pool_flow_assign(struct shk_pool_flow *flow, uint32_t vertex, int64_t amount);

#endif
