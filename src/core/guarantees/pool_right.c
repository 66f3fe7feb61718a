/* pool_right.c - whether a guarantee gives a pod the right to open a shared pool.
 *
 * A pod is charged for its replicas, but closes the whole pool. CPU, memory or anti-affinity can
 * leave the other replicas unused for good, so they count against the guarantee here. */
#include "checks.h"

#include "shikiri/base/units.h"

static bool holds_pool(const struct shk_node *node, size_t at, const char *tenant)
{
	const struct shk_pool *pool = &node->base->pools[at];

	for (size_t i = 0; i < node->n_residents && is_soft(pool) && node->pools[at].owner; i++) {
		const struct shk_alloc *alloc = node->residents[i].alloc;

		if (strcmp(alloc->tenant, tenant) == 0 &&
		    shk_vector_get(&alloc->resources, pool->resource) > 0)
			return shk_node_in_service(node->base);
	}
	return false;
}

static int64_t idle_on(const struct shk_case *c, const struct shk_node *node,
		       const struct shk_measure *measure)
{
	int64_t sum = 0;

	for (size_t i = 0; i < node->base->n_pools; i++) {
		if (holds_pool(node, i, c->identity->tenant_name)) {
			const struct shk_closure idle = shk_pool_closure(c->view, node, i, NULL);

			sum = shk_add_saturated(sum, shk_closure_take(measure, &idle));
		}
	}
	return sum;
}

static void count_idle_replicas(struct shk_case *c)
{
	c->idle_replicas = SHK_NEW_ARRAY(c->arena, c->limits.n, int64_t);
	for (size_t i = 0; i < c->limits.n; i++) {
		for (size_t k = 0; k < c->view->n_nodes && c->limits.items[i].has_guaranteed; k++)
			c->idle_replicas[i] = shk_add_saturated(
			    c->idle_replicas[i],
			    idle_on(c, c->view->nodes[k], &c->limits.items[i].measure));
	}
}

static bool opens_pool(const struct shk_look *look)
{
	for (size_t i = 0; i < look->n; i++) {
		if (is_soft(look->pools[i]) &&
		    !look->node->pools[look->pools[i] - look->node->base->pools].owner)
			return true;
	}
	return false;
}

enum shk_pool_right shk_case_pool_right(struct shk_case *c, const struct shk_look *look)
{
	enum shk_pool_right right = SHK_POOL_RIGHT_KEPT;

	if (!opens_pool(look))
		return SHK_POOL_RIGHT_NOT_NEEDED;
	if (!look->is_inside)
		return SHK_POOL_RIGHT_NONE;
	if (!c->idle_replicas)
		count_idle_replicas(c);
	for (size_t i = 0; i < c->limits.n; i++) {
		const struct shk_limit *limit = &c->limits.items[i];
		int64_t held =
		    shk_add_saturated(limit->used - limit->deferred, c->idle_replicas[i]);

		if (!limit->has_guaranteed ||
		    shk_measure_take(&limit->measure, &look->estimate.alloc) <= 0)
			continue;
		if (look->node != look->real)
			held = shk_add_saturated(held, idle_on(c, look->node, &limit->measure) -
							   idle_on(c, look->real, &limit->measure));
		if (held >= limit->guaranteed)
			return SHK_POOL_RIGHT_NONE;
		if (held >= limit->guaranteed - limit->lendable)
			right = SHK_POOL_RIGHT_LENT;
	}
	return right;
}
