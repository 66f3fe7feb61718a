#include "shikiri/core/empty_cluster.h"

#include <string.h>

#include "shikiri/base/sort.h"
#include "shikiri/core/draft.h"
#include "shikiri/core/fit.h"
#include "shikiri/core/gang.h"
#include "shikiri/core/peers.h"
#include "shikiri/core/pod_group.h"

#define TRY_WORK     8 /* in node checks */
#define MOST_DOMAINS 64

/* The nodes with one value. */
struct domain {
	const char **values; /* by node */
	const char *value;
};

struct search {
	struct shk_empty_cluster *cluster;
	const struct domain *domain; /* NULL: all nodes */
	struct shk_arena peers_arena;
	struct shk_peers *peers;
	const struct shk_pod *peers_pod; /* that peers was made for */
	size_t node;                     /* that took the last pod */
	int64_t checks_left;
};

struct shk_empty_cluster *shk_empty_cluster_new(const struct shk_view *view, int64_t now_s,
						struct shk_arena *arena)
{
	struct shk_empty_cluster *cluster = SHK_NEW(arena, struct shk_empty_cluster);
	struct shk_draft *draft = &cluster->draft;
	struct shk_node *nodes = SHK_NEW_ARRAY(arena, view->n_nodes, struct shk_node);

	cluster->view = view;
	cluster->now_s = now_s;
	shk_draft_begin(draft, view, arena);
	shk_books_init(&draft->books, arena);
	for (size_t i = 0; i < view->n_nodes; i++) {
		shk_node_build(arena, view->nodes[i]->base, view->tenancy, NULL, 0, &nodes[i]);
		shk_books_node(&draft->books, nodes[i].base, +1);
		draft->nodes[i] = &nodes[i];
	}
	draft->pods = shk_pod_index_new(&draft->view, NULL, 0, arena);
	return cluster;
}

static bool place_on(struct search *search, const struct shk_claim *claim,
		     const struct shk_node *node)
{
	struct shk_empty_cluster *cluster = search->cluster;

	if (search->domain &&
	    !shk_str_equals(search->domain->values[search->node], search->domain->value))
		return false;
	cluster->work++;
	if (!shk_node_may_serve(node, claim) || shk_fit_check(claim, node, NULL) != SHK_FITS)
		return false;
	cluster->work += TRY_WORK;
	search->checks_left--;
	return shk_draft_try(&cluster->draft, claim, search->peers, node->base->facts->name,
			     cluster->now_s) != NULL;
}

static bool have_same_peers(const struct shk_view *view, const struct shk_pod *a,
			    const struct shk_pod *b)
{
	bool is_same = a->rules == b->rules && a->n_needs == b->n_needs &&
		       !shk_pod_has_exclusive_volume(view, a) &&
		       !shk_pod_has_exclusive_volume(view, b);

	for (size_t i = 0; is_same && i < a->n_needs; i++)
		is_same = a->needs[i].count == b->needs[i].count &&
			  strcmp(a->needs[i].resource, b->needs[i].resource) == 0;
	return is_same;
}

/* The pods that it needs beside it are not in the empty cluster, but need not end. */
static const struct shk_pod *without_affinity_to_others(const struct shk_view *view,
							const struct shk_pod *pod,
							struct shk_arena *arena)
{
	if (!shk_pod_follows(view, pod))
		return pod;

	struct shk_pod *copy = memcpy(SHK_NEW(arena, struct shk_pod), pod, sizeof *pod);
	struct shk_pod_rules *rules = SHK_NEW(arena, struct shk_pod_rules);

	*rules = *pod->rules;
	rules->affinity.n = 0;
	copy->rules = rules;
	return copy;
}

static void count_peers(struct search *search, const struct shk_pod *pod)
{
	struct shk_draft *draft = &search->cluster->draft;

	if (search->peers_pod && have_same_peers(&draft->view, search->peers_pod, pod))
		return;
	shk_arena_reset(&search->peers_arena);
	search->peers_pod = pod;
	pod = without_affinity_to_others(&draft->view, pod, &search->peers_arena);
	search->cluster->work += shk_peers_cost(draft->pods, pod);
	search->peers = shk_pod_has_peers(&draft->view, pod)
			    ? shk_peers_new(draft->pods, pod, &search->peers_arena)
			    : NULL;
}

static bool place(struct search *search, const struct shk_claim *claim)
{
	struct shk_draft *draft = &search->cluster->draft;

	count_peers(search, claim->pod);
	for (size_t i = 0; i < draft->view.n_nodes; i++) {
		if (search->checks_left <= 0 || place_on(search, claim, draft->nodes[search->node]))
			return true;
		search->node = (search->node + 1) % draft->view.n_nodes;
	}
	return false;
}

static int by_size(const void *a, const void *b)
{
	const struct shk_claim *x = a;
	const struct shk_claim *y = b;
	int order = shk_compare(shk_gang_member_size(y), shk_gang_member_size(x));

	return order != 0 ? order : strcmp(x->pod->name, y->pod->name);
}

static void add_running(struct shk_empty_cluster *cluster, const struct shk_pod *pod)
{
	const struct shk_node *node =
	    pod->node_name ? shk_view_node(cluster->view, pod->node_name) : NULL;

	if (node)
		shk_draft_add_pod(&cluster->draft, pod, pod->node_name,
				  shk_node_alloc_of(node, pod));
}

/* Places the pods in order, from the one at `first` on and round to it again. Returns the index of
 * one that does not fit, or n. */
static size_t try_order(struct shk_empty_cluster *cluster, const struct shk_claim *claims, size_t n,
			const struct domain *domain, size_t first)
{
	struct shk_draft *draft = &cluster->draft;
	struct search search = {.cluster = cluster,
				.domain = domain,
				.checks_left = 2 * (int64_t)(n + draft->view.n_nodes)};
	size_t n_changes = draft->n_changes;
	size_t n_placed = 0;

	while (n_placed < n && place(&search, &claims[(first + n_placed) % n]))
		n_placed++;
	shk_draft_undo(draft, n_changes);
	shk_arena_fini(&search.peers_arena);
	return n_placed < n ? (first + n_placed) % n : n;
}

static bool fit_in(struct shk_empty_cluster *cluster, const struct shk_claim *claims, size_t n,
		   const struct domain *domain)
{
	size_t unfit = try_order(cluster, claims, n, domain, 0);

	/* Larger pods may have taken the only nodes that this one can use. */
	return unfit == n || (unfit > 0 && try_order(cluster, claims, n, domain, unfit) == n);
}

/* The first pod may have drawn the others into a domain that is too small. */
static bool fit_in_one_domain(struct shk_empty_cluster *cluster, const struct shk_claim *claims,
			      size_t n)
{
	const struct shk_view *view = cluster->view;
	struct shk_arena *arena = cluster->draft.arena;
	struct domain domain;
	struct shk_map tried;

	if (n == 1 || !shk_pod_needs_peer(view, claims->pod, claims->pod))
		return false;
	domain.values = SHK_NEW_ARRAY(arena, view->n_nodes, const char *);
	for (size_t i = 0; i < view->n_nodes; i++)
		domain.values[i] = shk_gang_domain(NULL, claims->pod, view->nodes[i], arena);
	shk_map_init(&tried, arena, 0);
	for (size_t i = 0; i < view->n_nodes && tried.n < MOST_DOMAINS; i++) {
		domain.value = domain.values[i];
		if (domain.value && shk_node_may_serve(view->nodes[i], claims) &&
		    shk_map_add(&tried, domain.value, 0) && fit_in(cluster, claims, n, &domain))
			return true;
	}
	return false;
}

bool shk_empty_cluster_holds(struct shk_empty_cluster *cluster, const struct shk_pod_list *running,
			     const struct shk_pod_list *pending)
{
	struct shk_draft *draft = &cluster->draft;
	struct shk_claim *claims = SHK_NEW_ARRAY(draft->arena, pending->n, struct shk_claim);
	bool holds;

	cluster->work = 0;
	for (size_t i = 0; i < running->n; i++)
		add_running(cluster, running->items[i]);
	for (size_t i = 0; i < pending->n; i++)
		shk_claim_build(cluster->view, pending->items[i], draft->arena, &claims[i]);
	shk_sort(claims, pending->n, pending->n, sizeof *claims, by_size);
	holds = fit_in(cluster, claims, pending->n, NULL) ||
		fit_in_one_domain(cluster, claims, pending->n);
	shk_draft_undo(draft, 0);
	draft->pods->log.n = draft->pods->anti_affinity_log.n = 0; /* or each search replays all */
	return holds;
}
