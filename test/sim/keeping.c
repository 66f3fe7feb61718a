/* keeping.c - what tenants keep of their guarantees, and what that leaves for other pods. */
#include "rules.h"

static const struct limit_spec plain = {.exists = 1};

/* The unused part of a guarantee that is not lent. A grant lends nothing. */
static int find_kept(const struct layout *layout, int tenant, int limit)
{
	const struct limit_spec *spec = &world.tenants[tenant].limits[limit];
	int unlent = PARTS * (earlier(spec->unlent, spec->guaranteed) + limit_grant(tenant, limit));

	if (!world.scene->tenants[tenant].exists || limit_guarantee(tenant, limit) < 0 || !unlent)
		return 0;
	return later(0, unlent - limit_usage(layout, tenant, limit));
}

/* The nodes on which the tenant could use the limit. */
static unsigned find_scope(int tenant, const struct limit_spec *limit)
{
	unsigned scope = 0;

	for (int node = 0; node < MAX_NODES; node++) {
		for (int resource = 0; resource < RESOURCE_COUNT; resource++) {
			if (node_capacity(node, resource) && device_charge(limit, resource, node) &&
			    may_use_node(tenant, node))
				scope |= bit(node);
		}
	}
	return scope;
}

/* On nodes in service, in the limit's unit. */
static int count_free(const struct layout *layout, const struct limit_spec *limit, unsigned nodes)
{
	int free = 0;

	nodes &= ~layout->closed;
	for (int node = 0; node < MAX_NODES; node++) {
		if (world.nodes[node].is_cordoned || world.nodes[node].lost_ms)
			nodes &= ~bit(node);
		for (int resource = 0; resource < RESOURCE_COUNT && nodes & bit(node); resource++)
			free +=
			    node_capacity(node, resource) * device_charge(limit, resource, node);
	}
	for (const struct occupant *item = layout->items; item < layout->items + layout->n;
	     item++) {
		if (nodes & bit(item->node) && !item->is_victim)
			free -= limit_charge(limit, item->pod, item->node);
	}
	return free;
}

/* What tenants other than this one keep in the unit, on nodes within the scope. Guarantees for the
 * same nodes together keep no more than is free there. */
static int sum_kept(const struct layout *layout, int except, int unit, unsigned scope)
{
	int by_scope[1 << MAX_NODES] = {0};
	int sum = 0;

	for (int tenant = 0; tenant < MAX_TENANTS; tenant++) {
		unsigned where = 0;
		int most = 0;

		for (int k = 0; k < MAX_LIMITS && tenant != except; k++) {
			const struct limit_spec *limit = &world.tenants[tenant].limits[k];
			unsigned own = find_scope(tenant, limit);
			int kept = limit->unit == unit && !(own & ~scope)
				       ? earlier(find_kept(layout, tenant, k),
						 count_free(layout, limit, own) - by_scope[own])
				       : 0;

			where = kept > most ? own : where;
			most = later(most, kept);
		}
		by_scope[where] += most;
		sum += most;
	}
	return sum;
}

int find_deprived(const struct layout *layout, const struct pod *pod, int node)
{
	for (int tenant = 0; tenant < MAX_TENANTS; tenant++) {
		for (int k = 0; k < MAX_LIMITS && tenant != pod->spec->tenant; k++) {
			const struct limit_spec *limit = &world.tenants[tenant].limits[k];
			unsigned scope =
			    find_kept(layout, tenant, k) ? find_scope(tenant, limit) : 0;

			if (scope & bit(node) &&
			    count_free(layout, limit, scope) - limit_charge(limit, pod, node) <
				sum_kept(layout, pod->spec->tenant, limit->unit, scope))
				return tenant;
		}
	}
	return -1;
}

bool keeps_guarantee(int tenant)
{
	return world.tenants[tenant].limits[0].unlent || world.tenants[tenant].limits[1].unlent;
}

/* A tenant keeps more if shikiri no longer charges its force-deleted pod. */
static bool is_kept_in_doubt(const struct layout *layout, int except)
{
	for (int i = 0; i < layout->n; i++) {
		const struct pod *pod = layout->items[i].pod;

		if (pod->is_removed && pod->spec->tenant != except &&
		    keeps_guarantee(pod->spec->tenant))
			return true;
	}
	return false;
}

/* Exact where all that is kept is plain GPU-equivalents, and otherwise no while anything is. */
bool surely_has_room(const struct layout *layout, const struct pod *pod, int node)
{
	const struct limit_spec alike = {.exists = 1, .model = node_model(node)};
	int kept = layout->held;

	if ((kept && world.scene->has_node_pool) || is_kept_in_doubt(layout, pod->spec->tenant))
		return false;
	/* A nomination counts against the free GPUs of its model, also before its victims have
	 * gone. */
	if (kept && !is_surely_covered(layout, pod, node) &&
	    count_free(layout, &alike, ~0U) - plain_charge(pod) < kept)
		return false;

	for (int tenant = 0; tenant < MAX_TENANTS; tenant++) {
		for (int k = 0; k < MAX_LIMITS && tenant != pod->spec->tenant; k++) {
			const struct limit_spec *limit = &world.tenants[tenant].limits[k];
			int amount = find_kept(layout, tenant, k);

			if (amount && (limit->unit || limit->model || limit->is_for_pool ||
				       world.scene->has_node_pool))
				return false;
			kept += amount;
		}
	}
	return kept == 0 || is_surely_covered(layout, pod, node) ||
	       count_free(layout, &plain, ~0U) - limit_charge(&plain, pod, node) >= kept;
}
