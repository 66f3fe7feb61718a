/* stakes.c - how much of the shared pools the pod's trust domain has in the whole cluster. */
#include "checks.h"

#include <string.h>

static int64_t shares_in_mixed(const struct shk_node *node, const char *domain,
			       const char *resource)
{
	int64_t shares = 0;

	for (size_t i = 0; i < node->n_residents; i++) {
		if (strcmp(node->residents[i].alloc->domain, domain) == 0)
			shares += shk_vector_get(&node->residents[i].alloc->resources, resource);
	}
	return shares;
}

static struct shk_stake stake_in(struct shk_case *c, const struct shk_node *node, size_t resource)
{
	struct shk_stake stake = {.own_pools = 0};
	const char *name = c->claim->resources.items[resource].resource;
	const struct shk_pool *pool = shk_node_pool(node->base, name);

	if (!is_soft(pool))
		return stake;
	const struct shk_occupancy *occupied = &node->pools[pool - node->base->pools];
	bool owned = occupied->owner && strcmp(occupied->owner, c->party.domain) == 0;
	if (occupied->mixed)
		stake.own_shares += shares_in_mixed(node, c->party.domain, name);
	if (owned)
		stake.own_shares += occupied->owner_shares;
	stake.own_pools += owned || shk_case_domain_holds(c, node, pool);
	return stake;
}

static void add_stake(struct shk_stake *sum, const struct shk_stake *stake, int sign)
{
	sum->own_pools += sign * stake->own_pools;
	sum->own_shares += sign * stake->own_shares;
}

/* A hold that marks a pool takes its shares on that node. */
static void add_held_shares(struct shk_case *c, const struct shk_hold *hold)
{
	const struct shk_vector *resources = &c->claim->resources;
	const struct shk_node *node = hold->node ? shk_view_node(c->view, hold->node) : NULL;

	if (!node || marker_of(c, hold) != SHK_MARKER_DOMAIN)
		return;
	for (size_t i = 0; i < resources->n; i++) {
		const char *name = resources->items[i].resource;

		if (is_soft(shk_node_pool(node->base, name)))
			c->stakes[i].own_shares += shk_vector_get(&hold->resources, name);
	}
}

static void gather_stakes(struct shk_case *c)
{
	size_t n = c->claim->resources.n;

	c->stakes = SHK_NEW_ARRAY(c->arena, n, struct shk_stake);
	for (size_t i = 0; i < c->view->n_nodes; i++) {
		for (size_t resource = 0; resource < n; resource++) {
			struct shk_stake stake = stake_in(c, c->view->nodes[i], resource);

			add_stake(&c->stakes[resource], &stake, +1);
		}
	}
	for (size_t i = 0; i < c->moment->n_holds; i++)
		add_held_shares(c, &c->moment->holds[i]);
}

struct shk_stake shk_case_stake(struct shk_case *c, const struct shk_look *look, size_t resource)
{
	struct shk_stake sum;

	if (!c->stakes)
		gather_stakes(c);
	sum = c->stakes[resource];
	if (look->node != look->real) {
		struct shk_stake real = stake_in(c, look->real, resource);
		struct shk_stake imagined = stake_in(c, look->node, resource);

		add_stake(&sum, &real, -1);
		add_stake(&sum, &imagined, +1);
	}
	return sum;
}
