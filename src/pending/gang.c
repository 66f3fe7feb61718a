#include "shikiri/pending/gang.h"

#include <string.h>

#include "shikiri/core/peers.h"

#define MOST_ORDERS 4 /* of the pod sets, in one domain */

struct search {
	const struct shk_gang *gang;
	struct shk_arena *arena;
	const char *topology;
	struct shk_map domains; /* value -> number, in the order of the first set's nodes */
	uint32_t **nodes;       /* by set, sorted by domain */
	size_t **ends;          /* by set and domain: where its nodes end */
	size_t *order;          /* of the sets */
};

/* --- topology domains ------------------------------------------------------------------------- */

static bool find_domain(struct search *search, size_t set, uint32_t node, uint32_t *ret_domain)
{
	const struct shk_gang *gang = search->gang;
	const char *value = shk_node_label(gang->view->nodes[node], search->topology);

	if (!value || (gang->domain && strcmp(value, gang->domain) != 0))
		return false;
	if (set == 0)
		(void)shk_map_add(&search->domains, value, (uint32_t)search->domains.n);
	return shk_map_find(&search->domains, value, ret_domain);
}

/* A counting sort, which keeps the order within each domain. */
static void sort_by_domain(struct search *search, size_t set)
{
	const struct shk_node_list *all = &search->gang->sets[set].nodes;
	uint32_t *domains = SHK_NEW_ARRAY(search->arena, all->n, uint32_t);
	uint32_t *sorted = SHK_NEW_ARRAY(search->arena, all->n, uint32_t);
	size_t *ends;

	for (size_t i = all->first; i < all->n; i++) {
		if (!find_domain(search, set, all->items[i], &domains[i]))
			domains[i] = UINT32_MAX;
	}
	ends = SHK_NEW_ARRAY(search->arena, search->domains.n + 1, size_t);
	for (size_t i = all->first; i < all->n; i++) {
		if (domains[i] != UINT32_MAX)
			ends[domains[i] + 1]++;
	}
	for (size_t i = 1; i < search->domains.n; i++)
		ends[i] += ends[i - 1];
	for (size_t i = all->first; i < all->n; i++) {
		if (domains[i] != UINT32_MAX)
			sorted[ends[domains[i]]++] = all->items[i];
	}
	search->nodes[set] = sorted;
	search->ends[set] = ends;
}

static struct shk_node_list nodes_in(const struct search *search, size_t set, size_t domain)
{
	const size_t *ends = search->ends[set];

	if (!ends)
		return search->gang->sets[set].nodes;
	return (struct shk_node_list){.items = search->nodes[set],
				      .n = ends[domain],
				      .first = domain > 0 ? ends[domain - 1] : 0};
}

static int64_t at_most(int64_t n, int64_t available, int64_t each)
{
	return each > 0 && available / each < n ? available / each : n;
}

/* An upper bound on the pods of the set that the node holds. Those with DRA may share devices. */
static int64_t count_room(const struct shk_gang *gang, const struct shk_pod_set *set,
			  const struct shk_node *node)
{
	const struct shk_claim *claim = set->claim;
	int64_t used_milli = gang->removes_pods ? 0 : node->load.cpu_milli;
	int64_t n = at_most((int64_t)set->n, node->base->facts->load.cpu_milli - used_milli,
			    claim->pod->load.cpu_milli);

	for (size_t i = 0; i < claim->resources.n && claim->pod->n_claims == 0; i++) {
		const struct shk_amount *ask = &claim->resources.items[i];
		const struct shk_pool *pool = shk_node_pool(node->base, ask->resource);
		int64_t available = pool ? pool->allocatable : 0;

		if (pool && !gang->removes_pods)
			available = shk_node_free(node, (size_t)(pool - node->base->pools));
		if (!pool || !pool->devices)
			n = at_most(n, available, ask->count);
	}
	return n > 0 ? n : 0;
}

static bool is_large_enough(const struct search *search, size_t domain)
{
	const struct shk_gang *gang = search->gang;

	for (size_t set = 0; set < gang->n_sets; set++) {
		const struct shk_node_list nodes = nodes_in(search, set, domain);
		int64_t missing = (int64_t)gang->sets[set].n;

		for (size_t i = nodes.first; i < nodes.n && missing > 0; i++)
			missing -=
			    count_room(gang, &gang->sets[set], gang->view->nodes[nodes.items[i]]);
		if (missing > 0)
			return false;
	}
	return true;
}

/* --- one domain ------------------------------------------------------------------------------- */

/* Returns the position in the order of the first set that does not fit, or the number of sets. */
static size_t place_sets(const struct search *search, size_t domain)
{
	const struct shk_gang *gang = search->gang;

	for (size_t at = 0; at < gang->n_sets; at++) {
		const struct shk_pod_set *set = &gang->sets[search->order[at]];
		struct shk_node_list nodes = nodes_in(search, search->order[at], domain);

		for (size_t i = 0; i < set->n; i++) {
			if (!gang->place(gang->context, set->first + i, &nodes))
				return at;
		}
	}
	return gang->n_sets;
}

/* Returns the cost. If that is negative, nothing is placed. */
static int64_t place_in(const struct search *search, size_t domain)
{
	const struct shk_gang *gang = search->gang;
	size_t *order = search->order;

	for (size_t i = 0; i < gang->n_sets; i++)
		order[i] = i;
	for (int i = 0; i < MOST_ORDERS; i++) {
		size_t failed = place_sets(search, domain);
		int64_t cost = failed < gang->n_sets ? -1 : 0;
		size_t set;

		if (cost == 0 && gang->cost)
			cost = gang->cost(gang->context);
		if (cost >= 0)
			return cost;
		gang->undo(gang->context);
		if (failed == 0 || failed == gang->n_sets)
			break;
		set = order[failed];
		memmove(&order[1], &order[0], failed * sizeof *order);
		order[0] = set;
	}
	return -1;
}

/* --- all domains ------------------------------------------------------------------------------ */

static enum shk_gang_result place_in_best(const struct search *search)
{
	const struct shk_gang *gang = search->gang;
	int64_t least = INT64_MAX;
	size_t n_tried = 0;
	size_t best = 0;
	size_t domain = 0;

	for (; domain < search->domains.n && n_tried < SHK_GANG_DOMAINS; domain++) {
		int64_t cost;

		if (!is_large_enough(search, domain))
			continue;
		n_tried++;
		cost = place_in(search, domain);
		if (cost == 0 || (cost > 0 && search->domains.n == 1))
			return SHK_GANG_PLACED;
		if (cost < 0)
			continue;
		gang->undo(gang->context);
		if (cost < least) {
			least = cost;
			best = domain;
		}
	}
	if (least < INT64_MAX && place_in(search, best) >= 0)
		return SHK_GANG_PLACED;
	return domain < search->domains.n ? SHK_GANG_GAVE_UP : SHK_GANG_NO_FIT;
}

enum shk_gang_result shk_gang_place(const struct shk_gang *gang, struct shk_arena *arena)
{
	struct search search = {
	    .gang = gang,
	    .arena = arena,
	    .topology = gang->topology,
	    .nodes = SHK_NEW_ARRAY(arena, gang->n_sets, uint32_t *),
	    .ends = SHK_NEW_ARRAY(arena, gang->n_sets, size_t *),
	    .order = SHK_NEW_ARRAY(arena, gang->n_sets, size_t),
	};

	if (!search.topology && place_in(&search, 0) >= 0)
		return SHK_GANG_PLACED;
	/* The first member may have drawn the others into a domain that is too small. */
	if (!search.topology && (gang->n_sets > 1 || gang->sets->n > 1))
		search.topology = shk_pod_self_affinity(gang->view, gang->sets->claim->pod);
	if (!search.topology)
		return SHK_GANG_NO_FIT;
	shk_map_init(&search.domains, arena, 0);
	for (size_t set = 0; set < gang->n_sets; set++)
		sort_by_domain(&search, set);
	return place_in_best(&search);
}
