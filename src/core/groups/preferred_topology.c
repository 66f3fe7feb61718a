#include "shikiri/core/preferred_topology.h"

#include <string.h>

#include "shikiri/base/sort.h"

/* The scoring terms that matter more than topology. */
static const enum shk_term prior_terms[] = {
    SHK_TERM_REJECTED, SHK_TERM_TAINTS,      SHK_TERM_NODE_AFFINITY, SHK_TERM_ALTERNATIVE,
    SHK_TERM_BORROWS,  SHK_TERM_DEVICE_KIND, SHK_TERM_OPENS_POOL,    SHK_TERM_NODE_POOL};

enum drawback {
	N_PRIOR_TERMS = sizeof prior_terms / sizeof prior_terms[0],
	LAST_RESORTS = N_PRIOR_TERMS,
	RESERVED_NODES,
	REFUSED_NODES,
	N_DRAWBACKS,
};

struct placement {
	size_t *members; /* in the order in which they were placed */
	struct shk_node_list nodes;
	int64_t drawbacks[N_DRAWBACKS]; /* summed over the members */
};

struct domain {
	uint32_t number;
	uint32_t rank; /* by its best node */
	uint32_t last; /* its last node, as a position in the list, from 1 */
	int64_t room;
};

struct search {
	const struct shk_gang *gang;
	const struct shk_preferred_topology *preferred;
	struct shk_arena *arena;
	struct shk_gang recorder; /* the gang, with callbacks that keep `current` */
	struct placement current;
	struct placement best;
	int64_t most_drawbacks[N_DRAWBACKS];
	int64_t member_work;        /* 0 during the first placement, which is needed anyway */
	struct shk_node_list scope; /* the nodes that are still considered, best first */
	int64_t *room;              /* by node: 1 + an upper bound, in members; 0: not counted */
	struct shk_pod_set counted; /* those members */
	uint32_t *previous;         /* by position: the one before it in its domain, or 0 */
	bool *is_chosen;            /* by domain of the level that is being tried */
};

/* --- placements ------------------------------------------------------------------------------- */

static struct placement new_placement(const struct shk_gang *gang, struct shk_arena *arena)
{
	const struct shk_pod_set *last = &gang->sets[gang->n_sets - 1];
	size_t n = last->first + last->n;

	return (struct placement){.members = SHK_NEW_ARRAY(arena, n, size_t),
				  .nodes.items = SHK_NEW_ARRAY(arena, n, uint32_t)};
}

static bool place_member(void *context, size_t member, struct shk_node_list *nodes)
{
	struct search *search = context;
	struct placement *current = &search->current;
	const struct shk_node_choice *choice = search->preferred->latest;

	*search->preferred->work += search->member_work;
	if (!search->gang->place(search->gang->context, member, nodes))
		return false;
	current->members[current->nodes.n] = member;
	current->nodes.items[current->nodes.n++] = choice->node;
	for (size_t i = 0; i < N_PRIOR_TERMS; i++)
		current->drawbacks[i] += choice->score.terms[prior_terms[i]];
	current->drawbacks[LAST_RESORTS] += choice->is_last_resort;
	current->drawbacks[RESERVED_NODES] += choice->is_reserved;
	current->drawbacks[REFUSED_NODES] += choice->is_refused;
	return true;
}

static void undo_members(void *context)
{
	struct search *search = context;

	search->gang->undo(search->gang->context);
	search->current.nodes.n = 0;
	memset(search->current.drawbacks, 0, sizeof search->current.drawbacks);
}

static int64_t reject_drawbacks(void *context)
{
	const struct search *search = context;

	for (size_t i = 0; i < N_DRAWBACKS; i++) {
		if (search->current.drawbacks[i] > search->most_drawbacks[i])
			return -1;
	}
	return 0;
}

static void keep_as_best(struct search *search)
{
	size_t n = search->current.nodes.n;

	memcpy(search->best.members, search->current.members, n * sizeof(size_t));
	memcpy(search->best.nodes.items, search->current.nodes.items, n * sizeof(uint32_t));
	search->best.nodes.n = n;
}

/* The current placement is either the best or empty. */
static bool restore_best(struct search *search)
{
	for (size_t i = search->current.nodes.n; i < search->best.nodes.n; i++) {
		struct shk_node_list one = {.items = &search->best.nodes.items[i], .n = 1};

		if (!place_member(search, search->best.members[i], &one))
			return false;
	}
	return true;
}

/* --- one choice of domains -------------------------------------------------------------------- */

static bool has_budget(const struct search *search)
{
	return *search->preferred->work < search->preferred->most_work;
}

static struct shk_node_list list_chosen(const struct search *search,
					const struct shk_topology_level *level,
					const struct shk_node_list *nodes)
{
	struct shk_node_list chosen = {
	    .items = SHK_NEW_ARRAY(search->arena, nodes->n - nodes->first, uint32_t)};

	for (size_t i = nodes->first; i < nodes->n; i++) {
		if (search->is_chosen[level->domains[nodes->items[i]]])
			chosen.items[chosen.n++] = nodes->items[i];
	}
	*search->preferred->work += (int64_t)(nodes->n - nodes->first);
	return chosen;
}

/* A node must first be counted while no member is on it. */
static int64_t room_on(const struct search *search, uint32_t node)
{
	const struct shk_gang *gang = search->gang;

	if (search->room[node] == 0)
		search->room[node] =
		    1 + shk_gang_count_room(gang, &search->counted, gang->view->nodes[node]);
	return search->room[node] - 1;
}

static void count_before_placing(const struct search *search, const struct shk_gang *gang)
{
	for (size_t set = 0; set < gang->n_sets; set++) {
		for (size_t i = 0; i < gang->sets[set].nodes.n; i++)
			(void)room_on(search, gang->sets[set].nodes.items[i]);
	}
}

/* If the group fits in the chosen domains, the rest of the search stays within them. */
static bool try_chosen(struct search *search, const struct shk_topology_level *level)
{
	struct shk_gang gang = search->recorder;
	struct shk_pod_set *sets = SHK_NEW_ARRAY(search->arena, gang.n_sets, struct shk_pod_set);

	for (size_t i = 0; i < gang.n_sets; i++) {
		sets[i] = gang.sets[i];
		sets[i].nodes = list_chosen(search, level, &sets[i].nodes);
	}
	gang.sets = sets;
	if (list_chosen(search, level, &search->best.nodes).n < search->best.nodes.n) {
		undo_members(search);
		count_before_placing(search, &gang);
		if (gang.topology || gang.follower)
			*search->preferred->work += (int64_t)gang.view->n_nodes;
		if (shk_gang_place(&gang, search->arena) != SHK_GANG_PLACED)
			return false;
		keep_as_best(search);
	}
	search->recorder = gang;
	search->scope = list_chosen(search, level, &search->scope);
	return true;
}

static void choose_none(struct search *search)
{
	memset(search->is_chosen, 0, search->gang->view->n_nodes * sizeof(bool));
}

/* --- one level -------------------------------------------------------------------------------- */

/* In the order of the nodes. A node without the label is listed by itself. */
static size_t list_domains(struct search *search, const struct shk_topology_level *level,
			   const struct shk_node_list *nodes, struct domain **ret_domains)
{
	uint32_t *ranks = SHK_NEW_ARRAY(search->arena, search->gang->view->n_nodes, uint32_t);
	struct domain *domains = SHK_NEW_ARRAY(search->arena, nodes->n, struct domain);
	uint32_t n = 0;

	search->previous = SHK_NEW_ARRAY(search->arena, nodes->n + 1, uint32_t);
	for (uint32_t i = 0; i < nodes->n; i++) {
		uint32_t number = level->domains[nodes->items[i]];

		if (ranks[number] == 0) {
			ranks[number] = ++n;
			domains[n - 1] = (struct domain){.number = number, .rank = n};
		}
		search->previous[i + 1] = domains[ranks[number] - 1].last;
		domains[ranks[number] - 1].last = i + 1;
	}
	*ret_domains = domains;
	return n;
}

/* Of a domain that was just listed from the scope. It stops counting at `enough`. */
static int64_t room_in(const struct search *search, const struct domain *domain, int64_t enough)
{
	int64_t room = 0;

	for (uint32_t at = domain->last; at > 0 && room < enough; at = search->previous[at])
		room += room_on(search, search->scope.items[at - 1]);
	return room;
}

static bool try_each_domain(struct search *search, const struct shk_topology_level *level)
{
	struct domain *domains;
	size_t n = list_domains(search, level, &search->scope, &domains);
	int64_t n_needed = (int64_t)search->counted.n;
	size_t n_tried = 0;

	for (size_t i = 0; i < n && n_tried < SHK_GANG_DOMAINS && has_budget(search); i++) {
		if (!level->values[domains[i].number] ||
		    room_in(search, &domains[i], n_needed) < n_needed)
			continue;
		n_tried++;
		choose_none(search);
		search->is_chosen[domains[i].number] = true;
		if (try_chosen(search, level))
			return true;
	}
	return false;
}

/* Within the domains that the group uses already, it spans no further one. */
static bool try_anchors_domains(struct search *search, const struct shk_topology_level *level)
{
	choose_none(search);
	for (size_t i = 0; i < search->preferred->n_anchors; i++) {
		uint32_t node;

		if (shk_map_find(search->gang->view->node_index, search->preferred->anchors[i],
				 &node))
			search->is_chosen[level->domains[node]] = level->values[node] != NULL;
	}
	return has_budget(search) && try_chosen(search, level);
}

static bool try_level(struct search *search, const struct shk_topology_level *level)
{
	return search->preferred->n_anchors > 0 ? try_anchors_domains(search, level)
						: try_each_domain(search, level);
}

static int by_room(const void *a, const void *b)
{
	const struct domain *x = a;
	const struct domain *y = b;

	return x->room != y->room ? shk_compare(y->room, x->room) : shk_compare(x->rank, y->rank);
}

/* Adds the largest domains until the group fits, or they are as many as it uses anyway. */
static void try_fewest_domains(struct search *search, const struct shk_topology_level *level)
{
	struct domain *domains;
	size_t n_used = list_domains(search, level, &search->best.nodes, &domains);
	size_t n = list_domains(search, level, &search->scope, &domains);
	int64_t room = 0;

	for (size_t i = 0; i < n; i++)
		domains[i].room = room_in(search, &domains[i], INT64_MAX);
	shk_sort(domains, n, n_used, sizeof *domains, by_room);
	choose_none(search);
	for (size_t i = 0; i + 1 < n_used && has_budget(search); i++) {
		search->is_chosen[domains[i].number] = true;
		room += domains[i].room;
		if (room >= (int64_t)search->counted.n && try_chosen(search, level))
			return;
	}
}

/* --- all levels ------------------------------------------------------------------------------- */

static void add_to_scope(struct search *search, const struct shk_node_list *nodes, bool *is_listed)
{
	for (size_t i = nodes->first; i < nodes->n; i++) {
		if (!is_listed[nodes->items[i]])
			search->scope.items[search->scope.n++] = nodes->items[i];
		is_listed[nodes->items[i]] = true;
	}
	*search->preferred->work += (int64_t)(nodes->n - nodes->first);
}

/* The nodes of the first placement come first, because their scores are the most recent. Room is
 * counted in pods of the largest set, which are usually the workers. */
static void open_scope(struct search *search)
{
	const struct shk_gang *gang = search->gang;
	size_t n_nodes = gang->view->n_nodes;
	bool *is_listed = SHK_NEW_ARRAY(search->arena, n_nodes, bool);
	size_t largest = 0;

	search->scope.items = SHK_NEW_ARRAY(search->arena, n_nodes, uint32_t);
	search->room = SHK_NEW_ARRAY(search->arena, n_nodes, int64_t);
	search->is_chosen = SHK_NEW_ARRAY(search->arena, n_nodes, bool);
	add_to_scope(search, &search->best.nodes, is_listed);
	for (size_t i = 0; i < gang->n_sets; i++) {
		add_to_scope(search, &gang->sets[i].nodes, is_listed);
		largest = gang->sets[i].n >= gang->sets[largest].n ? i : largest;
	}
	search->counted = shk_gang_add_up(gang, largest);
}

static bool is_in_scope(const struct search *search, const struct shk_topology_level *level)
{
	for (size_t i = 0; i < search->scope.n; i++) {
		if (level->values[search->scope.items[i]])
			return true;
	}
	return false;
}

static bool is_in_one_domain(const struct shk_node_list *nodes,
			     const struct shk_topology_level *level)
{
	for (size_t i = 1; i < nodes->n; i++) {
		if (level->domains[nodes->items[i]] != level->domains[nodes->items[0]])
			return false;
	}
	return true;
}

static void narrow(struct search *search, const struct shk_cluster_topology *topology)
{
	size_t next = topology->n_levels;

	memcpy(search->most_drawbacks, search->current.drawbacks, sizeof search->most_drawbacks);
	search->recorder.cost = reject_drawbacks;
	search->member_work = search->preferred->member_work;
	search->best = new_placement(search->gang, search->arena);
	keep_as_best(search);
	undo_members(search);
	open_scope(search);
	if (!is_in_one_domain(&search->scope, &topology->models))
		(void)try_level(search, &topology->models); /* if that fails, they mix */
	while (next > 0 && !try_level(search, &topology->levels[next - 1]))
		next--;
	while (next < topology->n_levels && !is_in_scope(search, &topology->levels[next]))
		next++;
	if (next < topology->n_levels && search->preferred->n_anchors == 0)
		try_fewest_domains(search, &topology->levels[next]);
}

static bool is_on_one_node(const struct search *search)
{
	const struct shk_node_list *nodes = &search->current.nodes;

	for (size_t i = 1; i < nodes->n; i++) {
		if (nodes->items[i] != nodes->items[0])
			return false;
	}
	return search->preferred->n_anchors == 0;
}

/* The search would try these domains first, and end on the same nodes. */
static bool is_narrowest(const struct search *search, const struct shk_cluster_topology *topology)
{
	const struct shk_node_list *nodes = &search->current.nodes;

	return search->preferred->n_anchors == 0 && is_in_one_domain(nodes, &topology->models) &&
	       (topology->n_levels == 0 ||
		is_in_one_domain(nodes, &topology->levels[topology->n_levels - 1]));
}

bool shk_gang_place_preferred(const struct shk_gang *gang,
			      const struct shk_preferred_topology *preferred,
			      struct shk_arena *arena)
{
	const struct shk_view *view = gang->view;
	struct search search = {.gang = gang,
				.preferred = preferred,
				.arena = arena,
				.recorder = *gang,
				.current = new_placement(gang, arena)};

	search.recorder.place = place_member;
	search.recorder.undo = undo_members;
	search.recorder.context = &search;
	if (shk_gang_place(&search.recorder, arena) != SHK_GANG_PLACED)
		return false;
	if (is_on_one_node(&search) || !has_budget(&search))
		return true;
	if (!*preferred->topology)
		*preferred->topology = shk_cluster_topology_new(
		    view->policy, view->nodes, view->n_nodes, preferred->topology_arena);
	if (!(*preferred->topology)->is_flat && !is_narrowest(&search, *preferred->topology))
		narrow(&search, *preferred->topology);
	if (restore_best(&search))
		return true;
	undo_members(&search);
	return false;
}
