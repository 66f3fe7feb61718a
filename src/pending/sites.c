/* sites.c - finds the nodes that are closest to holding a blocked entry.
 *
 * The entry is placed on a copy of the draft from which running pods are removed as needed. */
#include "planning.h"

#include <string.h>

#include "shikiri/base/sort.h"
#include "shikiri/core/peers.h"
#include "shikiri/core/toll.h"

#define MOST_DOMAINS 16  /* that are tried for a group with a topology */
#define LEAST_LIFE_S 600 /* that a running pod is assumed to have left */

/* How far a node is from holding one member. Smaller is better, field by field. */
struct site {
	int64_t needs_service; /* a pod would have to end that is meant to run for ever */
	int64_t drain_s;       /* how long its pods may run on in all; 0 for an entitled entry */
	int64_t missing;       /* devices that must be freed, and that reclaim cannot take */
	int64_t is_new;        /* the entry did not reserve it before */
	int64_t oldest_s;      /* a pod that has run for long tends to run on for long */
	int64_t node;
};

struct search {
	struct planning *p;
	struct entry *entry;
	bool *is_own;   /* by node: the entry reserved it in the previous plan */
	bool *is_stuck; /* by node: its reservation gained nothing there */
	bool has_left_out;
	struct shk_draft draft;
	struct shk_place *places;
};

/* --- choosing nodes --------------------------------------------------------------------------- */

static bool is_service(const struct planning *p, const struct shk_alloc *alloc)
{
	static const char *const kinds[] = {"Deployment", "ReplicaSet", "StatefulSet", "DaemonSet"};
	const struct shk_pod_object *object = shk_edition_pod(p->input->edition, alloc->uid);
	const char *kind = object && !object->pod.deleting ? object->pod.owner.kind : NULL;

	for (size_t i = 0; kind && i < sizeof kinds / sizeof kinds[0]; i++) {
		if (strcmp(kind, kinds[i]) == 0)
			return true;
	}
	return false;
}

static bool is_reclaimable(const struct search *search, const struct shk_alloc *alloc)
{
	const struct planning *p = search->p;
	const struct shk_entry *entry = &search->entry->pub;
	const struct shk_payee payee = {
	    .view = p->view,
	    .now_s = p->moment.now_s,
	    .tenant = shk_tenancy_tenant(p->view->tenancy, entry->tenant),
	    .priority = entry->priority,
	    .band = shk_tenancy_band(p->view->tenancy, entry->priority),
	    .takes_back = entry->is_entitled,
	};

	return p->input->may_evict && shk_toll_is_due(shk_toll_of(&payee, alloc));
}

/* A shared pool of another trust domain has to become empty. */
static void measure_pool(const struct search *search, const struct shk_node *node,
			 const struct shk_amount *ask, bool needs_all, struct site *site)
{
	const struct shk_pool *pool = shk_node_pool(node->base, ask->resource);
	int64_t room = pool && !needs_all ? pool->allocatable - ask->count : 0;
	int64_t staying = 0;
	int64_t services = 0;

	for (size_t i = 0; i < node->n_residents; i++) {
		const struct shk_alloc *alloc = node->residents[i].alloc;
		int64_t count = shk_vector_get(&alloc->resources, ask->resource);
		int64_t age_s = search->p->moment.now_s - alloc->started_s;

		if (count == 0 || is_reclaimable(search, alloc))
			continue;
		staying += count;
		site->drain_s += age_s + LEAST_LIFE_S;
		services += is_service(search->p, alloc) ? count : 0;
		site->oldest_s = age_s > site->oldest_s ? age_s : site->oldest_s;
	}
	site->missing += staying > room ? staying - room : 0;
	site->needs_service |= services > room;
}

/* A borrower takes the node that should drain soonest, and leaves it only for one twice as good. */
static void weigh_drain(const struct search *search, struct site *site)
{
	if (search->entry->pub.is_entitled || site->missing == 0)
		site->drain_s = 0;
	else if (site->is_new)
		site->drain_s *= 2;
}

static int by_distance(const void *a, const void *b)
{
	const struct site *x = a;
	const struct site *y = b;
	int order = shk_compare(x->needs_service, y->needs_service);

	if (order == 0)
		order = shk_compare(x->drain_s, y->drain_s);
	if (order == 0)
		order = shk_compare(x->missing, y->missing);
	if (order == 0)
		order = shk_compare(x->is_new, y->is_new);
	if (order == 0)
		order = shk_compare(x->oldest_s, y->oldest_s);
	return order != 0 ? order : shk_compare(x->node, y->node);
}

static bool is_available(struct search *search, size_t node)
{
	const struct planning *p = search->p;
	bool is_taken = p->reserved_by[node] || search->is_stuck[node];

	search->has_left_out |= is_taken;
	return !is_taken;
}

static bool is_about_peers(enum shk_reason reason)
{
	return reason == SHK_REASON_POD_ANTI_AFFINITY || reason == SHK_REASON_TOPOLOGY_SPREAD ||
	       reason == SHK_REASON_HOST_PORT_IN_USE;
}

/* The nodes on which the member lacks only room, closest first. A pod that keeps it away may be
 * none of the node's GPU pods, so such a node comes last. */
static struct site *list_sites(struct search *search, const struct shk_member *member,
			       size_t *ret_n)
{
	struct planning *p = search->p;
	const struct shk_view *view = &p->draft.view;
	const struct shk_vector *asks = &member->claim->resources;
	struct site *sites = SHK_NEW_ARRAY(&p->arena, view->n_nodes, struct site);
	struct shk_question question;
	const struct shk_decision decision =
	    shk_class_decide(p, view, member, NULL, view->n_nodes, &question);
	size_t n = 0;

	for (size_t i = 0; i < view->n_nodes; i++) {
		enum shk_reason reason = decision.verdicts[i].reason;

		if ((reason != SHK_FITS && !shk_reason_is_lack_of_room(reason)) ||
		    (is_about_peers(reason) && view->nodes[i]->n_residents == 0) ||
		    !shk_node_could_hold(view->nodes[i], member->claim) || !is_available(search, i))
			continue;
		sites[n] = (struct site){.needs_service = is_about_peers(reason),
					 .is_new = !search->is_own[i],
					 .node = (int64_t)i};
		for (size_t k = 0; k < asks->n; k++)
			measure_pool(search, view->nodes[i], &asks->items[k],
				     reason == SHK_REASON_TRUST_BOUNDARY, &sites[n]);
		weigh_drain(search, &sites[n++]);
	}
	shk_sort(sites, n, n, sizeof *sites, by_distance);
	*ret_n = n;
	return sites;
}

/* --- placing the members ---------------------------------------------------------------------- */

/* Removes the youngest pod that is not one of the entry's. false: there is none. */
static bool remove_one(struct search *search, uint32_t index)
{
	const struct shk_node *node = search->draft.view.nodes[index];
	const struct shk_alloc *youngest = NULL;

	for (size_t i = 0; i < node->n_residents; i++) {
		const struct shk_alloc *alloc = node->residents[i].alloc;
		const struct shk_member *member = shk_pending_member(search->p->plan, alloc->uid);

		if ((!member || entry_of(member) != search->entry) &&
		    (!youngest || alloc->started_s > youngest->started_s))
			youngest = alloc;
	}
	if (youngest)
		shk_draft_remove_pod(
		    &search->draft, &(struct shk_pod){.uid = youngest->uid, .load = youngest->load},
		    youngest->node);
	return youngest != NULL;
}

static const struct shk_alloc *place_on(struct search *search, const struct shk_member *member,
					uint32_t node)
{
	struct shk_question question;
	struct shk_decision decision;

	do {
		decision =
		    shk_class_decide(search->p, &search->draft.view, member, &node, 1, &question);
		if (decision.n_feasible > 0)
			return shk_draft_place(&search->draft, &question, &decision, 0,
					       search->p->moment.now_s);
	} while (shk_reason_is_lack_of_room(decision.furthest) && remove_one(search, node));
	return NULL;
}

static bool is_in_domain(const struct search *search, uint32_t node, const char *domain)
{
	const char *value = shk_entry_domain(&search->entry->pub, search->p->view->nodes[node]);

	return !domain || (value && strcmp(value, domain) == 0);
}

/* Whether the member before this one is on the node, and anti-affinity keeps them apart. */
static bool must_leave(const struct search *search, size_t i, uint32_t node)
{
	const struct shk_view *view = search->p->view;
	const struct shk_pod *pod = search->entry->members[i].pod;
	const struct shk_place *last = i > 0 ? &search->places[i - 1] : NULL;

	return last && shk_view_node(view, last->alloc->node) == view->nodes[node] &&
	       shk_pod_repels(view, pod, last->pod);
}

/* Members with the same requests share one list of nodes, and fill each node in turn. */
static bool place_all(struct search *search, const struct site *first_sites, size_t n_first,
		      const char *domain)
{
	const struct entry *entry = search->entry;
	const struct site *sites = first_sites;
	size_t n = n_first;
	size_t at = 0;

	shk_draft_begin(&search->draft, &search->p->draft.view, &search->p->state->arena);
	for (size_t i = 0; i < entry->pub.n_members; i++) {
		const struct shk_member *member = &entry->members[i];
		const struct shk_alloc *alloc = NULL;

		if (i > 0 && class_of(search->p, member) != class_of(search->p, member - 1)) {
			sites = list_sites(search, member, &n);
			at = 0;
		}
		while (at < n && !alloc) {
			uint32_t node = (uint32_t)sites[at].node;

			if (is_in_domain(search, node, domain) && !must_leave(search, i, node))
				alloc = place_on(search, member, node);
			at += !alloc;
		}
		if (!alloc)
			return false;
		search->places[i] = (struct shk_place){member->pod, alloc};
	}
	return true;
}

/* A group stays in the domain that it reserved before. */
static bool find_places(struct search *search)
{
	const struct entry *entry = search->entry;
	struct shk_map tried;
	size_t n;
	const struct site *sites = list_sites(search, &entry->members[0], &n);

	if (entry->domain || !entry->pub.group || !entry->pub.group->topology)
		return place_all(search, sites, n, entry->domain);
	shk_map_init(&tried, &search->p->arena, 0);
	for (size_t i = 0; i < 2 * n && tried.n < MOST_DOMAINS; i++) {
		const struct site *site = &sites[i % n];
		const char *domain =
		    shk_entry_domain(&entry->pub, search->p->view->nodes[site->node]);

		if (domain && (i >= n || !site->is_new) && shk_map_add(&tried, domain, 0) &&
		    place_all(search, sites, n, domain))
			return true;
	}
	search->has_left_out |= tried.n == MOST_DOMAINS;
	return false;
}

bool *shk_sites_mark(struct planning *p, const char *const *names, size_t n, bool *marks)
{
	uint32_t at;

	if (!marks)
		marks = SHK_NEW_ARRAY(&p->arena, p->view->n_nodes, bool);
	for (size_t i = 0; i < n; i++) {
		if (shk_map_find(p->view->node_index, names[i], &at))
			marks[at] = true;
	}
	return marks;
}

struct shk_place *shk_sites_find(struct planning *p, struct entry *entry,
				 const struct shk_reservation *before, bool *ret_has_left_out)
{
	struct search search = {
	    .p = p,
	    .entry = entry,
	    .is_own = shk_sites_mark(p, before->nodes, before->n_nodes, NULL),
	    .is_stuck = shk_sites_mark(p, entry->history.stuck, entry->history.n_stuck, NULL),
	    .places = SHK_NEW_ARRAY(&p->state->arena, entry->pub.n_members, struct shk_place),
	};
	bool is_found = find_places(&search);

	*ret_has_left_out = search.has_left_out;
	return is_found ? search.places : NULL;
}
