#include "shikiri/core/gang.h"

#include <string.h>

#include "shikiri/base/sort.h"
#include "shikiri/core/peers.h"
#include "shikiri/core/pod_class.h"
#include "shikiri/core/pod_group.h"

#define MOST_ORDERS 4 /* of the pod sets, in one domain */
#define HASH_FACTOR 0x9e3779b97f4a7c15ULL

struct search {
	const struct shk_gang *gang;
	struct shk_arena *arena;
	const char **values;    /* by node: its domain, or NULL */
	struct shk_map domains; /* value -> number, in the order of the first set's nodes */
	uint32_t **nodes;       /* by set, sorted by domain */
	size_t **ends;          /* by set and domain: where its nodes end */
	size_t *first_order;
	size_t *order; /* of the sets */
};

/* --- pod sets --------------------------------------------------------------------------------- */

static int by_size(const void *a, const void *b)
{
	const struct shk_gang_member *x = a;
	const struct shk_gang_member *y = b;
	int order = shk_compare(shk_gang_member_size(y->claim), shk_gang_member_size(x->claim));

	if (order == 0)
		order = shk_compare(x->class_number, y->class_number);
	return order != 0 ? order : shk_compare((int64_t)x->index, (int64_t)y->index);
}

void shk_gang_form(struct shk_gang *gang, struct shk_gang_member *members, size_t n,
		   struct shk_node_list nodes, struct shk_arena *arena)
{
	struct shk_pod_set *sets = SHK_NEW_ARRAY(arena, n, struct shk_pod_set);
	struct shk_map classes;

	shk_map_init(&classes, arena, 0);
	for (size_t i = 0; i < n; i++)
		members[i].class_number =
		    shk_map_number(&classes, shk_pod_class_key(members[i].claim, false, arena));
	shk_sort(members, n, n, sizeof *members, by_size);
	for (size_t i = 0; i < n; i++) {
		if (i == 0 || members[i - 1].class_number != members[i].class_number)
			sets[gang->n_sets++] = (struct shk_pod_set){members[i].claim, i, 0, nodes};
		sets[gang->n_sets - 1].n++;
	}
	gang->sets = sets;
}

/* --- topology domains ------------------------------------------------------------------------- */

/* Only one member's terms are matched, so that the cost is linear. */
const struct shk_pod *shk_gang_follower(const struct shk_view *view,
					const struct shk_pod_list *members)
{
	const struct shk_pod *follower = NULL;
	size_t at = 0;

	for (size_t i = 0; i < members->n; i++) {
		const struct shk_pod *pod = members->items[i];

		if (shk_pod_has_affinity(pod) && (!follower || shk_pod_follows(view, pod))) {
			follower = pod;
			at = i;
		}
	}
	for (size_t i = 0; follower && i < members->n; i++) {
		if (i != at && shk_pod_needs_peer(view, follower, members->items[i]))
			return follower;
	}
	return NULL;
}

/* A pod may have 64 terms, so their values are hashed. Only administrators set nodes' labels. */
const char *shk_gang_domain(const char *topology, const struct shk_pod *follower,
			    const struct shk_node *node, struct shk_arena *arena)
{
	const char *declared = topology ? shk_node_label(node, topology) : "";
	unsigned long long hash = 0;

	if (!declared || !follower)
		return declared;
	for (size_t i = 0; i < follower->rules->affinity.n; i++) {
		const char *value =
		    shk_node_label(node, follower->rules->affinity.items[i].topology_key);

		if (!value)
			return NULL;
		hash = hash * HASH_FACTOR + shk_str_hash(value);
	}
	return shk_arena_printf(arena, "%s/%llx", declared, hash);
}

static bool find_domain(struct search *search, size_t set, uint32_t node, uint32_t *ret_domain)
{
	const char *value = search->values[node];

	if (!value)
		return false;
	if (set == 0)
		(void)shk_map_add(&search->domains, value, (uint32_t)search->domains.n);
	return shk_map_find(&search->domains, value, ret_domain);
}

/* A counting sort, which keeps the order within each domain. Sets with one list share it. */
static void sort_by_domain(struct search *search, size_t set)
{
	const struct shk_node_list *all = &search->gang->sets[set].nodes;
	uint32_t *domains;
	uint32_t *sorted;
	size_t *ends;

	if (set > 0 && all->items == search->gang->sets->nodes.items &&
	    all->first == search->gang->sets->nodes.first) {
		search->nodes[set] = search->nodes[0];
		search->ends[set] = search->ends[0];
		return;
	}
	domains = SHK_NEW_ARRAY(search->arena, all->n, uint32_t);
	sorted = SHK_NEW_ARRAY(search->arena, all->n, uint32_t);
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

/* Pods with DRA may share devices. */
int64_t shk_gang_count_room(const struct shk_gang *gang, const struct shk_pod_set *set,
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
			missing -= shk_gang_count_room(gang, &gang->sets[set],
						       gang->view->nodes[nodes.items[i]]);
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

/* A placement with the other set first would fail if kube-scheduler bound the leader first. */
static bool leads(const struct shk_gang *gang, size_t set, size_t other)
{
	const struct shk_pod *pod = gang->sets[set].claim->pod;

	return !shk_pod_has_affinity(pod) &&
	       shk_pod_needs_peer(gang->view, gang->sets[other].claim->pod, pod);
}

/* Returns the cost. If that is negative, nothing is placed. */
static int64_t place_in(const struct search *search, size_t domain)
{
	const struct shk_gang *gang = search->gang;
	size_t *order = search->order;

	memcpy(order, search->first_order, gang->n_sets * sizeof *order);
	for (int i = 0; i < MOST_ORDERS; i++) {
		size_t failed = place_sets(search, domain);
		int64_t cost = failed < gang->n_sets ? -1 : 0;
		size_t set;

		if (cost == 0 && gang->cost)
			cost = gang->cost(gang->context);
		if (cost >= 0)
			return cost;
		gang->undo(gang->context);
		if (failed == 0 || failed == gang->n_sets || leads(gang, order[0], order[failed]))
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

static void divide_nodes(struct search *search, const struct shk_pod *follower)
{
	const struct shk_gang *gang = search->gang;

	search->values = SHK_NEW_ARRAY(search->arena, gang->view->n_nodes, const char *);
	for (size_t i = 0; i < gang->view->n_nodes; i++) {
		const struct shk_node *node = gang->view->nodes[i];

		if (!gang->domain ||
		    shk_str_equals(shk_node_label(node, gang->topology), gang->domain))
			search->values[i] =
			    shk_gang_domain(gang->topology, follower, node, search->arena);
	}
	shk_map_init(&search->domains, search->arena, 0);
	for (size_t set = 0; set < gang->n_sets; set++)
		sort_by_domain(search, set);
}

static enum shk_gang_result place_by_domain(struct search *search, const struct shk_pod *follower)
{
	divide_nodes(search, follower);
	return place_in_best(search);
}

/* Pods without affinity come first, and those that need an unlike pod beside them last. */
static size_t *order_by_affinity(const struct shk_gang *gang, struct shk_arena *arena)
{
	size_t *order = SHK_NEW_ARRAY(arena, gang->n_sets, size_t);
	size_t n = 0;

	for (int rank = 0; n < gang->n_sets; rank++) {
		for (size_t set = 0; set < gang->n_sets; set++) {
			const struct shk_pod *pod = gang->sets[set].claim->pod;

			if (shk_pod_has_affinity(pod) + shk_pod_follows(gang->view, pod) == rank)
				order[n++] = set;
		}
	}
	return order;
}

static struct search new_search(const struct shk_gang *gang, struct shk_arena *arena)
{
	struct search search = {
	    .gang = gang,
	    .arena = arena,
	    .nodes = SHK_NEW_ARRAY(arena, gang->n_sets, uint32_t *),
	    .ends = SHK_NEW_ARRAY(arena, gang->n_sets, size_t *),
	    .first_order = order_by_affinity(gang, arena),
	    .order = SHK_NEW_ARRAY(arena, gang->n_sets, size_t),
	};

	shk_map_init(&search.domains, arena, 0);
	return search;
}

/* --- a domain for each subgroup --------------------------------------------------------------- */

/* The sets that have the same pod affinity, or none. */
struct subgroup {
	struct shk_gang gang; /* with only those sets */
	struct search search;
	size_t domain; /* the one that is tried, or that holds it */
};

static const char *affinity_of(const struct shk_pod_set *set)
{
	const struct shk_pod *pod = set->claim->pod;

	return shk_pod_has_affinity(pod) ? pod->rules->digest : "";
}

static void open_subgroup(struct subgroup *subgroup, struct shk_arena *arena)
{
	const struct shk_gang *gang = &subgroup->gang;
	const struct shk_pod *pod = gang->sets->claim->pod;

	subgroup->search = new_search(gang, arena);
	memcpy(subgroup->search.order, subgroup->search.first_order, gang->n_sets * sizeof(size_t));
	if (shk_pod_has_affinity(pod))
		divide_nodes(&subgroup->search, pod);
	else /* all nodes are its one domain */
		(void)shk_map_add(&subgroup->search.domains, "", 0);
}

/* Returns their number. They are in the search's first order. */
static size_t form_subgroups(const struct search *search, struct subgroup *subgroups)
{
	const struct shk_gang *gang = search->gang;
	struct shk_pod_set *sets = SHK_NEW_ARRAY(search->arena, gang->n_sets, struct shk_pod_set);
	size_t *ends = SHK_NEW_ARRAY(search->arena, gang->n_sets + 1, size_t);
	struct shk_map numbers;

	shk_map_init(&numbers, search->arena, 0);
	for (size_t i = 0; i < gang->n_sets; i++)
		ends[shk_map_number(&numbers, affinity_of(&gang->sets[search->first_order[i]])) +
		     1]++;
	for (size_t i = 0; i < numbers.n; i++) {
		subgroups[i].gang = *gang;
		subgroups[i].gang.sets = &sets[ends[i]];
		subgroups[i].gang.n_sets = ends[i + 1];
		ends[i + 1] += ends[i];
	}
	for (size_t i = 0; i < gang->n_sets; i++)
		sets[ends[shk_map_number(&numbers, affinity_of(&gang->sets[i]))]++] = gang->sets[i];
	return numbers.n;
}

static bool place_subgroup(const struct subgroup *subgroup)
{
	return place_sets(&subgroup->search, subgroup->domain) == subgroup->gang.n_sets;
}

static bool is_as_large(const struct shk_claim *claim, const struct shk_claim *than)
{
	for (size_t i = 0; i < than->resources.n; i++) {
		const struct shk_amount *ask = &than->resources.items[i];

		if (shk_vector_get(&claim->resources, ask->resource) < ask->count)
			return false;
	}
	return claim->pod->load.cpu_milli >= than->pod->load.cpu_milli && claim->pod->n_claims == 0;
}

struct shk_pod_set shk_gang_add_up(const struct shk_gang *gang, size_t set)
{
	struct shk_pod_set all = gang->sets[set];

	for (size_t other = 0; other < gang->n_sets; other++) {
		if (other != set && is_as_large(gang->sets[other].claim, all.claim))
			all.n += gang->sets[other].n;
	}
	return all;
}

static bool may_hold(const struct subgroup *subgroup)
{
	const struct shk_gang *gang = &subgroup->gang;
	const struct shk_node_list nodes = nodes_in(&subgroup->search, 0, subgroup->domain);
	const struct shk_pod_set all = shk_gang_add_up(gang, 0);
	int64_t room = 0;

	for (size_t i = nodes.first; i < nodes.n && room < (int64_t)all.n; i++)
		room += shk_gang_count_room(gang, &all, gang->view->nodes[nodes.items[i]]);
	return room >= (int64_t)all.n;
}

/* Only everything can be undone, so each failure places the earlier subgroups again. */
static bool place_next(struct subgroup *subgroups, size_t at, size_t *n_failures)
{
	struct subgroup *next = &subgroups[at];

	for (; next->domain < next->search.domains.n && *n_failures < SHK_GANG_DOMAINS;
	     next->domain++) {
		if (!may_hold(next))
			continue;
		if (place_subgroup(next))
			return true;
		++*n_failures;
		next->gang.undo(next->gang.context);
		for (size_t i = 0; i < at; i++) {
			if (!place_subgroup(&subgroups[i]))
				return false;
		}
	}
	return false;
}

static enum shk_gang_result place_subgroups(const struct search *search)
{
	const struct shk_gang *gang = search->gang;
	struct subgroup *subgroups = SHK_NEW_ARRAY(search->arena, gang->n_sets, struct subgroup);
	size_t n = form_subgroups(search, subgroups);
	size_t n_failures = 0;
	size_t at = 0;

	/* One affinity has had its search already. */
	if (n < 2 + (size_t)!shk_pod_has_affinity(subgroups->gang.sets->claim->pod) ||
	    n > SHK_GANG_DOMAINS)
		return SHK_GANG_NO_FIT;
	for (; at < n; at++) {
		open_subgroup(&subgroups[at], search->arena);
		if (!place_next(subgroups, at, &n_failures))
			break;
	}
	if (at == n && (!gang->cost || gang->cost(gang->context) >= 0))
		return SHK_GANG_PLACED;
	gang->undo(gang->context);
	return n_failures < SHK_GANG_DOMAINS ? SHK_GANG_NO_FIT : SHK_GANG_GAVE_UP;
}

/* --- the whole search ------------------------------------------------------------------------- */

enum shk_gang_result shk_gang_place(const struct shk_gang *gang, struct shk_arena *arena)
{
	struct search search = new_search(gang, arena);
	enum shk_gang_result result = SHK_GANG_NO_FIT;

	if (gang->topology)
		result = place_by_domain(&search, NULL);
	else if (place_in(&search, 0) >= 0)
		result = SHK_GANG_PLACED;
	/* The first member may have drawn the others into a domain that is too small. */
	if (result == SHK_GANG_NO_FIT && gang->follower)
		result = place_by_domain(&search, gang->follower);
	if (result == SHK_GANG_NO_FIT && gang->follower && !gang->topology)
		result = place_subgroups(&search);
	return result;
}
