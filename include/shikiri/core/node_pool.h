/* node_pool.h - the NodePool document: a named set of nodes, and the tenants that may use it. */
#ifndef SHIKIRI_CORE_NODE_POOL_H
#define SHIKIRI_CORE_NODE_POOL_H

#include "shikiri/base/arena.h"
#include "shikiri/core/model.h"

struct shk_documents; /* tenancy.h */

struct shk_node_pool {
	const char *name;
	struct shk_selector node_selector;
	const char *const *tenants; /* sorted; none: every tenant */
	size_t n_tenants;
	struct shk_labels labels;
	struct shk_object_meta meta;
};

/* pool NULL: the nodes outside every pool, which admit all tenants. */
bool shk_node_pool_admits(const struct shk_node_pool *pool, const char *tenant);

/* NULL if there is none, or name is NULL. */
const struct shk_node_pool *shk_node_pool_find(const struct shk_documents *documents,
					       const char *name);

/* The pools that select a node. */
struct shk_node_pool_match {
	const struct shk_node_pool *first;  /* NULL: none */
	const struct shk_node_pool *second; /* NULL unless pools overlap there */
};

/* documents may be NULL. */
struct shk_node_pool_match shk_node_pool_match(const struct shk_documents *documents,
					       const struct shk_labels *labels,
					       struct shk_arena *arena);

#endif
