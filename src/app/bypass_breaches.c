#include "bypass_breaches.h"

#include "shikiri/core/trust.h"

#define MOST_BREACHES 100

static const struct shk_resident *find_blocker(const struct shk_node *node,
					       const struct shk_resident *resident,
					       struct shk_arena *arena)
{
	const struct shk_vector *held = &resident->alloc->resources;
	const struct shk_party party = {resident->alloc->domain, resident->level, false};
	const struct shk_pool **pools = SHK_NEW_ARRAY(arena, held->n, const struct shk_pool *);

	for (size_t i = 0; i < held->n; i++)
		pools[i] = shk_node_pool(node->base, held->items[i].resource);
	return shk_trust_blocker(node, pools, held->n, &party);
}

/* The gravest one, or NULL. */
static const char *find_breach(const struct shk_view *view, const struct shk_node *node,
			       const struct shk_resident *resident, struct shk_arena *arena)
{
	const char *name = resident->alloc->tenant;
	const struct shk_tenant *tenant = shk_tenancy_tenant(view->tenancy, name);
	const struct shk_node_pool *pool = node->base->node_pool;
	const struct shk_resident *blocker = find_blocker(node, resident, arena);

	if (blocker)
		return shk_arena_printf(arena, "is not isolated from %s/%s",
					blocker->alloc->namespace_, blocker->alloc->name);
	if (node->base->fence == SHK_REASON_GPU_CORDONED ||
	    node->base->fence == SHK_REASON_GPU_UNHEALTHY)
		return "runs on a node that shikiri has cordoned";
	if (pool && !shk_node_pool_admits(pool, name))
		return shk_arena_printf(arena, "may not use NodePool %s", pool->name);
	return tenant && tenant->suspended ? "belongs to a suspended tenant" : NULL;
}

void shk_bypass_breaches_write(const struct shk_view *view, struct shk_arena *arena,
			       struct shk_json *json)
{
	size_t n = 0;

	shk_json_array(json, "bypassBreaches");
	for (size_t i = 0; i < view->n_nodes; i++) {
		const struct shk_node *node = view->nodes[i];

		for (size_t k = 0; k < node->n_residents && n < MOST_BREACHES; k++) {
			const struct shk_resident *resident = &node->residents[k];
			const struct shk_alloc *alloc = resident->alloc;
			const char *breach =
			    alloc->state == SHK_ALLOC_FOREIGN && !resident->infrastructure
				? find_breach(view, node, resident, arena)
				: NULL;

			if (!breach)
				continue;
			shk_json_string(json, NULL,
					shk_arena_printf(arena, "%s/%s on %s %s", alloc->namespace_,
							 alloc->name, alloc->node, breach));
			n++;
		}
	}
	shk_json_array_end(json);
}
