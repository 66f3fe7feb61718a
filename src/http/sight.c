#include "sight.h"

#include <string.h>

#include "shikiri/core/resource.h"

static bool sees_all(const struct shk_exchange *x)
{
	return shk_exchange_sees(x, NULL);
}

bool shk_sight_has_any(const struct shk_exchange *x)
{
	return sees_all(x) || x->rights.n_tenants > 0;
}

bool shk_sight_has_namespace(struct shk_exchange *x, const struct shk_view *view,
			     const char *namespace_)
{
	struct shk_identity identity =
	    shk_tenancy_identify(view->tenancy, view->policy, namespace_, "", &x->arena);

	return shk_exchange_sees(x, identity.tenant ? identity.tenant->name : NULL);
}

/* --- nodes ----------------------------------------------------------------------------------- */

static bool has_domain(const struct shk_exchange *x, const struct shk_view *view,
		       const char *domain)
{
	for (size_t i = 0; i < x->rights.n_tenants; i++) {
		const struct shk_tenant *tenant =
		    shk_tenancy_tenant(view->tenancy, x->rights.tenants[i].tenant);

		if (tenant &&
		    (shk_str_equals(tenant->domain, domain) ||
		     (shk_str_starts(domain, tenant->name) && domain[strlen(tenant->name)] == '/')))
			return true;
	}
	return false;
}

static const struct shk_occupancy *see_pools(struct shk_exchange *x, const struct shk_view *view,
					     const struct shk_node *node)
{
	struct shk_occupancy *pools =
	    SHK_NEW_ARRAY(&x->arena, node->base->n_pools, struct shk_occupancy);

	for (size_t i = 0; i < node->base->n_pools; i++) {
		pools[i] = node->pools[i];
		if (pools[i].owner && !has_domain(x, view, pools[i].owner))
			pools[i].owner = SHK_SIGHT_OTHERS;
	}
	return pools;
}

static size_t see_residents(struct shk_exchange *x, const struct shk_node *node,
			    const struct shk_resident **ret_residents)
{
	struct shk_resident *residents =
	    SHK_NEW_ARRAY(&x->arena, node->n_residents, struct shk_resident);
	size_t n = 0;

	for (size_t i = 0; i < node->n_residents; i++) {
		if (shk_exchange_sees(x, node->residents[i].alloc->tenant))
			residents[n++] = node->residents[i];
	}
	*ret_residents = residents;
	return n;
}

/* People write into the others whom a node is for. */
static struct shk_labels see_labels(struct shk_exchange *x, const struct shk_labels *labels)
{
	struct shk_pair *items = SHK_NEW_ARRAY(&x->arena, labels->n, struct shk_pair);
	size_t n = 0;

	for (size_t i = 0; i < labels->n; i++) {
		if (shk_str_starts(labels->items[i].key, SHK_RESOURCE_PREFIX))
			items[n++] = labels->items[i];
	}
	return (struct shk_labels){.items = items, .n = n};
}

/* A pool may be named after its tenant. */
static bool sees_node_pool(const struct shk_exchange *x, const struct shk_node_pool *pool)
{
	for (size_t i = 0; i < x->rights.n_tenants; i++) {
		if (shk_node_pool_admits(pool, x->rights.tenants[i].tenant))
			return true;
	}
	return false;
}

const struct shk_node *shk_sight_node(struct shk_exchange *x, const struct shk_view *view,
				      const struct shk_node *node)
{
	static const struct shk_node_pool hidden_pool = {.name = SHK_SIGHT_OTHERS};
	struct shk_node_facts *facts;
	struct shk_node_base *base;
	struct shk_node *seen;

	if (sees_all(x))
		return node;
	facts = SHK_NEW(&x->arena, struct shk_node_facts);
	*facts = *node->base->facts;
	facts->labels = see_labels(x, &facts->labels);
	facts->n_taints = 0; /* they may name a tenant too */
	base = SHK_NEW(&x->arena, struct shk_node_base);
	*base = *node->base;
	base->facts = facts;
	if (base->node_pool && !sees_node_pool(x, base->node_pool))
		base->node_pool = &hidden_pool;
	seen = SHK_NEW(&x->arena, struct shk_node);
	*seen = *node;
	seen->base = base;
	seen->pools = see_pools(x, view, node);
	seen->n_residents = see_residents(x, node, &seen->residents);
	return seen;
}
