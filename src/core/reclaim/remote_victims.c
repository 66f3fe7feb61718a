/* remote_victims.c - victims on any node: borrowers for a lender that would take GPUs that others
 * keep, or the tenant's own pods for a pod at its ceiling.
 *
 * The least important candidates leave the draft until the pod passes on its node. Those that
 * it does not need then return, the most important first. */
#include "search.h"

#include <string.h>

#include "shikiri/base/sort.h"
#include "shikiri/core/closure.h"

#define MOST_VICTIMS ((size_t)256) /* that are tried, each with the rest of its group */

struct candidate {
	struct shk_eviction eviction;
	struct shk_running_member alone;
	bool is_alike; /* on the model and in the node pool of the lender's node */
	bool is_away;
};

struct trial {
	struct search *search;
	const char *own_tenant; /* NULL: the candidates are borrowers */
	uint32_t node;
	struct candidate *items; /* the least important first */
	size_t n;
	size_t cap;
	struct shk_running_group away; /* all pods that have left so far */
};

static struct shk_running_group pods_of(struct candidate *candidate)
{
	return candidate->eviction.group ? *candidate->eviction.group
					 : (struct shk_running_group){&candidate->alone, 1, 1};
}

static int by_cost(const void *a, const void *b)
{
	const struct candidate *x = a;
	const struct candidate *y = b;
	int order = shk_compare(y->is_alike, x->is_alike);

	if (order == 0)
		order = shk_compare(x->eviction.group ? (int64_t)x->eviction.group->n : 0,
				    y->eviction.group ? (int64_t)y->eviction.group->n : 0);
	if (order == 0)
		order = shk_compare(x->eviction.priority, y->eviction.priority);
	if (order == 0)
		order = shk_compare(shk_pod_start_s(y->alone.pod), shk_pod_start_s(x->alone.pod));
	return order != 0 ? order : strcmp(x->alone.pod->uid, y->alone.pod->uid);
}

static bool is_candidate(const struct trial *trial, const struct shk_eviction *eviction)
{
	return trial->own_tenant ? shk_str_equals(eviction->who->alloc->tenant, trial->own_tenant)
				 : eviction->toll == SHK_TOLL_BORROWED;
}

static void list_candidates(struct trial *trial)
{
	struct search *search = trial->search;
	struct shk_urgent *urgent = shk_reclaim_preemptor(search, NULL);
	const struct shk_view *view = &trial->search->draft->view;
	const struct shk_node_base *own = view->nodes[trial->node]->base;

	for (size_t i = 0; i < view->n_nodes; i++) {
		const struct shk_node_base *base = view->nodes[i]->base;
		const struct shk_site site = shk_reclaim_site(search, i);
		const struct shk_evictions found =
		    shk_urgent_eligible(urgent, &site, !trial->own_tenant);

		for (size_t k = 0; k < found.n && shk_node_in_service(base); k++) {
			if (!is_candidate(trial, &found.items[k]))
				continue;
			trial->items = shk_arena_grow(&search->member_arena, trial->items, trial->n,
						      &trial->cap, sizeof *trial->items);
			trial->items[trial->n++] = (struct candidate){
			    .eviction = found.items[k],
			    .alone = {.pod = found.items[k].who->pod,
				      .alloc = found.items[k].who->alloc},
			    .is_alike = !trial->own_tenant && base->node_pool == own->node_pool &&
					strcmp(base->product, own->product) == 0};
		}
	}
	shk_sort(trial->items, trial->n, trial->n, sizeof *trial->items, by_cost);
}

static bool is_on_draft(const struct trial *trial, const struct shk_running_member *one)
{
	return shk_node_alloc_of(shk_view_node(&trial->search->draft->view, one->alloc->node),
				 one->pod) != NULL;
}

static void move(struct trial *trial, struct candidate *candidate, bool is_away)
{
	const struct shk_running_group pods = pods_of(candidate);
	struct shk_draft *draft = trial->search->draft;

	for (size_t i = 0; i < pods.n; i++) {
		const struct shk_running_member *one = &pods.members[i];

		if (is_away && is_on_draft(trial, one))
			shk_draft_remove_pod(draft, one->pod, one->alloc->node);
		else if (!is_away && !is_on_draft(trial, one))
			shk_draft_add_pod(draft, one->pod, one->alloc->node, one->alloc);
	}
	candidate->is_away = is_away;
}

static bool passes(const struct trial *trial)
{
	struct shk_question question;

	return shk_reclaim_decide(trial->search, &trial->node, 1, &question).n_feasible > 0;
}

/* Counts the candidate against the PodDisruptionBudgets, unless they forbid that. */
static bool spend_budgets(struct trial *trial, struct candidate *candidate, struct shk_arena *arena)
{
	const struct shk_running_group pods = pods_of(candidate);
	struct shk_running_group *away = &trial->away;

	for (size_t i = 0; i < pods.n; i++) {
		away->members = shk_arena_grow(arena, away->members, away->n, &away->cap,
					       sizeof *away->members);
		away->members[away->n++] = pods.members[i];
	}
	if (shk_reclaim_spares_budgets(trial->search, away))
		return true;
	away->n -= pods.n;
	return false;
}

/* At a ceiling, the node is chosen afterwards, so all candidates leave. */
static bool remove_enough(struct trial *trial, struct shk_arena *arena)
{
	for (size_t i = 0, n_tried = 0; i < trial->n && n_tried < MOST_VICTIMS; i++) {
		struct candidate *candidate = &trial->items[i];

		if (!is_on_draft(trial, &candidate->alone) ||
		    !spend_budgets(trial, candidate, arena))
			continue;
		n_tried++;
		move(trial, candidate, true);
		if (!trial->own_tenant && passes(trial))
			return true;
	}
	return false;
}

static struct shk_evictions return_unneeded(struct trial *trial)
{
	struct shk_eviction *victims =
	    SHK_NEW_ARRAY(&trial->search->member_arena, trial->n, struct shk_eviction);
	struct shk_evictions needed = {.items = victims};

	for (size_t i = trial->n; i-- > 0;) {
		if (!trial->items[i].is_away)
			continue;
		move(trial, &trial->items[i], false);
		if (passes(trial))
			continue;
		move(trial, &trial->items[i], true);
		victims[needed.n++] = trial->items[i].eviction;
	}
	return needed;
}

/* Whether the pods that remain keep every other trust domain off the victim's devices. */
static bool stays_closed(const struct shk_view *view, const struct shk_alloc *victim)
{
	const struct shk_node *node = shk_view_node(view, victim->node);

	for (size_t i = 0; i < node->base->n_pools; i++) {
		if (shk_vector_get(&victim->resources, node->base->pools[i].resource) > 0 &&
		    shk_pool_closure(view, node, i, NULL).barrier.level == SHK_LEVEL_MIG)
			return true;
	}
	return false;
}

/* Once no borrower is left, a lender passes as a last resort, although it still takes what others
 * keep. The victims' replacements could then return to the closed devices, and be evicted again. */
static bool is_futile(const struct trial *trial, const struct shk_evictions *victims)
{
	struct shk_question question;

	for (size_t i = 0; i < victims->n; i++) {
		if (stays_closed(&trial->search->draft->view, victims->items[i].who->alloc))
			return shk_reclaim_decide(trial->search, &trial->node, 1, &question)
			    .verdicts->is_last_resort;
	}
	return false;
}

bool shk_remote_victims_find(struct search *search, uint32_t node,
			     struct shk_evictions *ret_evictions)
{
	struct trial trial = {.search = search, .node = node};
	size_t n_changes = search->draft->n_changes;
	bool is_found;

	list_candidates(&trial);
	is_found = passes(&trial) || remove_enough(&trial, &search->member_arena);
	if (is_found) {
		const struct shk_evictions victims = return_unneeded(&trial);

		is_found = !is_futile(&trial, &victims);
		if (is_found)
			*ret_evictions = victims;
	}
	shk_draft_undo(search->draft, n_changes);
	return is_found;
}

/* --- at a ceiling ----------------------------------------------------------------------------- */

/* Most pods at a ceiling outrank none of their tenant's, and so need no search. */
static bool outranks_own_pod(const struct search *search)
{
	const struct shk_books_tenant *own =
	    shk_books_tenant(search->draft->view.books, search->job->tenant);
	int64_t priority = claim_of(search)->priority;

	for (size_t i = 0; own && i < own->n_accounts; i++) {
		if (own->accounts[i].used > 0 && own->accounts[i].priority < priority)
			return true;
	}
	return false;
}

int64_t shk_ceiling_victims_find(struct search *search, const struct shk_node_list *nodes,
				 struct shk_evictions *ret_evictions)
{
	struct trial trial = {.search = search, .own_tenant = search->job->tenant};
	const uint32_t *items = &nodes->items[nodes->first];
	size_t n_changes = search->draft->n_changes;
	struct shk_question question;
	struct shk_decision decision;
	int64_t node = -1;

	if (!outranks_own_pod(search))
		return -1;
	list_candidates(&trial);
	(void)remove_enough(&trial, &search->member_arena); /* the decision below says whether */
	decision = shk_reclaim_decide(search, items, nodes->n - nodes->first, &question);
	for (size_t i = 0; i < decision.n && node < 0; i++) {
		if (decision.verdicts[i].reason == SHK_FITS &&
		    shk_peers_admit(question.peers, question.candidates[i].node))
			node = items[i];
	}
	if (node >= 0) {
		trial.node = (uint32_t)node;
		*ret_evictions = return_unneeded(&trial);
	}
	shk_draft_undo(search->draft, n_changes);
	return node >= 0 && shk_reclaim_spares_guarantees(search, ret_evictions) ? node : -1;
}
