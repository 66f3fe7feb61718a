#include "shikiri/core/node_pool.h"

#include <stdlib.h>

#include "shikiri/base/str.h"
#include "shikiri/core/selector_index.h"
#include "shikiri/core/tenancy.h"

bool shk_node_pool_admits(const struct shk_node_pool *pool, const char *tenant)
{
	return !pool || pool->n_tenants == 0 ||
	       bsearch(&tenant, pool->tenants, pool->n_tenants, sizeof *pool->tenants,
		       shk_str_compare);
}

const struct shk_node_pool *shk_node_pool_find(const struct shk_documents *documents,
					       const char *name)
{
	if (!name || documents->n_node_pools == 0)
		return NULL;
	/* A pool begins with its name. */
	return bsearch(&name, documents->node_pools, documents->n_node_pools,
		       sizeof *documents->node_pools, shk_str_compare);
}

struct shk_node_pool_match shk_node_pool_match(const struct shk_documents *documents,
					       const struct shk_labels *labels,
					       struct shk_arena *arena)
{
	struct shk_selector_hits hits = {0};

	if (documents && documents->n_node_pools > 0)
		hits = shk_selector_index_find(documents->pool_selectors, labels, arena);
	return (struct shk_node_pool_match){
	    .first = hits.n > 0 ? &documents->node_pools[hits.positions[0]] : NULL,
	    .second = hits.n > 1 ? &documents->node_pools[hits.positions[1]] : NULL,
	};
}
