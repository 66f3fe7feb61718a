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

static struct shk_stake stake_in(struct shk_case *c, const struct shk_node *node, const char *name)
{
	struct shk_stake stake = {.resource = name};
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
static int64_t held_shares(const struct shk_case *c, const struct shk_hold *hold, const char *name)
{
	const struct shk_node *node = hold->node ? shk_view_node(c->view, hold->node) : NULL;

	if (!node || marker_of(c, hold) != SHK_MARKER_DOMAIN ||
	    !is_soft(shk_node_pool(node->base, name)))
		return 0;
	return shk_vector_get(&hold->resources, name);
}

static struct shk_stake find_stake(struct shk_case *c, const char *name)
{
	struct shk_stake sum = {.resource = name};

	for (size_t i = 0; i < c->n_stakes; i++) {
		if (c->stakes[i].resource == name || strcmp(c->stakes[i].resource, name) == 0)
			return c->stakes[i];
	}
	for (size_t i = 0; i < c->view->n_nodes; i++) {
		struct shk_stake stake = stake_in(c, c->view->nodes[i], name);

		add_stake(&sum, &stake, +1);
	}
	for (size_t i = 0; i < c->moment->n_holds; i++)
		sum.own_shares += held_shares(c, &c->moment->holds[i], name);
	c->stakes = shk_arena_grow(c->arena, c->stakes, c->n_stakes, &c->cap_stakes, sizeof sum);
	c->stakes[c->n_stakes++] = sum;
	return sum;
}

struct shk_stake shk_case_stake(struct shk_case *c, const struct shk_look *look, size_t resource)
{
	const char *name = look->asks[resource].resource;
	struct shk_stake sum = find_stake(c, name);

	if (look->node != look->real) {
		struct shk_stake real = stake_in(c, look->real, name);
		struct shk_stake imagined = stake_in(c, look->node, name);

		add_stake(&sum, &real, -1);
		add_stake(&sum, &imagined, +1);
	}
	return sum;
}
