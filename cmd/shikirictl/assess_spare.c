/* assess_spare.c - finds GPU models with no shared node left once each trust domain has its own. */
#include "assess.h"

#include <string.h>

#include "shikiri/base/sort.h"
#include "shikiri/base/units.h"
#include "shikiri/core/request.h"

/* A pod can move between the shared pools that have the same key. */
struct shared_pool {
	const char *key;
	const struct shk_node *node;
	const struct shk_pool *pool;
};

struct demand {
	size_t n_domains;
	int64_t n_nodes;
};

/* Cordoned nodes count, because a cordon keeps a spare node empty. DRA isolates by device. */
static struct shared_pool *list_pools(const struct cli_assessment *a, size_t *ret_n)
{
	struct shared_pool *pools = NULL;
	size_t cap = 0;
	size_t n = 0;

	for (size_t i = 0; i < a->view->n_nodes; i++) {
		const struct shk_node *node = a->view->nodes[i];

		for (size_t k = 0; k < node->base->n_pools; k++) {
			const struct shk_pool *pool = &node->base->pools[k];

			if (!shk_pool_is_soft(pool->kind) || pool->devices ||
			    pool->allocatable == 0)
				continue;
			pools = shk_arena_grow(a->arena, pools, n, &cap, sizeof *pools);
			pools[n++] = (struct shared_pool){
			    shk_arena_printf(a->arena, "%s %s %s", node->base->product,
					     pool->resource, shk_sharing_name(pool->sharing)),
			    node, pool};
		}
	}
	shk_sort(pools, n, n, sizeof *pools, shk_str_compare); /* each begins with its key */
	*ret_n = n;
	return pools;
}

/* used has the replicas of each domain, by its number in the map. */
static void add_usage(const struct shared_pool *shared, struct shk_map *domains, int64_t *used)
{
	for (size_t i = 0; i < shared->node->n_residents; i++) {
		const struct shk_resident *resident = &shared->node->residents[i];
		int64_t count = shk_vector_get(&resident->alloc->resources, shared->pool->resource);

		if (count > 0 && !resident->infrastructure)
			used[shk_map_number(domains, resident->alloc->domain)] += count;
	}
}

/* Any domain may get the smallest nodes. */
static struct demand measure_demand(const struct shared_pool *pools, size_t n,
				    struct shk_arena *arena)
{
	int64_t smallest = INT64_MAX;
	size_t n_pods = 0;
	struct shk_map domains;

	for (size_t i = 0; i < n; i++) {
		smallest = shk_min(smallest, pools[i].pool->allocatable);
		n_pods += pools[i].node->n_residents;
	}
	int64_t *used = SHK_NEW_ARRAY(arena, n_pods, int64_t);

	shk_map_init(&domains, arena, 0);
	for (size_t i = 0; i < n; i++)
		add_usage(&pools[i], &domains, used);
	struct demand demand = {.n_domains = domains.n};

	for (size_t i = 0; i < domains.n; i++)
		demand.n_nodes += (used[i] - 1) / smallest + 1;
	return demand;
}

static void put_model(struct cli_assessment *a, const struct shared_pool *pools, size_t n)
{
	const struct demand demand = measure_demand(pools, n, a->arena);

	if (demand.n_domains < 2 || demand.n_nodes < (int64_t)n)
		return;
	shk_json_object(&a->json, NULL);
	shk_json_string(&a->json, "product", pools->node->base->product);
	shk_json_string(&a->json, "resource", pools->pool->resource);
	shk_json_string(&a->json, "sharing", shk_sharing_name(pools->pool->sharing));
	shk_json_int(&a->json, "nodeCount", (int64_t)n);
	shk_json_int(&a->json, "nodesNeeded", demand.n_nodes + 1);
	shk_json_object_end(&a->json);
}

void cli_assess_spare_nodes(struct cli_assessment *a)
{
	size_t n;
	const struct shared_pool *pools = list_pools(a, &n);

	shk_json_array(&a->json, "noSpareNode");
	for (size_t first = 0, end = 0; first < n; first = end) {
		while (end < n && strcmp(pools[end].key, pools[first].key) == 0)
			end++;
		put_model(a, &pools[first], end - first);
	}
	shk_json_array_end(&a->json);
}
