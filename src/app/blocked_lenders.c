#include "blocked_lenders.h"

#include "shikiri/advice/unblock.h"
#include "shikiri/core/fit.h"

#define ENTRIES_PER_TENANT 4
#define MOST_WORK          INT64_C(200000) /* each entry costs the cluster's nodes and pods */

struct search {
	const struct shk_pending_plan *plan;
	struct shk_arena *arena;
	struct shk_plight common; /* what does not depend on the pod */
	int64_t work;
	struct shk_map found; /* tenants */
	struct shk_blocked_lenders lenders;
};

static bool is_blocked(struct search *search, const struct shk_member *member)
{
	struct shk_plight plight = search->common;
	const struct shk_view *view = plight.view;
	struct shk_arena arena = {0};
	struct shk_candidate *candidates =
	    SHK_NEW_ARRAY(&arena, view->n_nodes, struct shk_candidate);
	struct shk_question question = {
	    .claim = member->claim, .candidates = candidates, .n_ranked = 1};
	struct shk_decision decision;
	bool is_protected;

	search->work += (int64_t)(view->n_nodes + search->plan->edition->pods.n) +
			shk_peers_cost(plight.pods, member->pod);
	for (size_t i = 0; i < view->n_nodes; i++) {
		if (shk_fit_is_eligible(member->claim, view->nodes[i]))
			candidates[question.n++] = (struct shk_candidate){
			    view->nodes[i]->base->facts->name, view->nodes[i]};
	}
	plight.peers = question.peers = shk_peers_new(plight.pods, member->pod, &arena);
	shk_decide(view, plight.moment, &question, &arena, &decision);
	plight.claim = member->claim;
	plight.candidates = candidates;
	plight.n = question.n;
	plight.decision = &decision;
	is_protected = decision.n_feasible == 0 && shk_plight_is_blocked_by_pdb(&plight, &arena);
	shk_arena_fini(&arena);
	return is_protected;
}

static void examine(struct search *search, const struct shk_entry *entry)
{
	const struct shk_edition *edition = search->plan->edition;

	if (search->work >= MOST_WORK || shk_map_find(&search->found, entry->tenant, NULL))
		return;
	if (!search->common.pods)
		search->common.pods =
		    shk_pod_index_new(&edition->view, shk_edition_pods(edition, search->arena),
				      edition->pods.n, search->arena);
	if (is_blocked(search, entry->members) && shk_map_add(&search->found, entry->tenant, 0))
		search->lenders.tenants[search->lenders.n++] = entry->tenant;
}

/* Examines the entry of each tenant that has so many of its waiting entries before it. */
static void examine_rank(struct search *search, size_t rank)
{
	const struct shk_pending_plan *plan = search->plan;
	size_t *counts = SHK_NEW_ARRAY(search->arena, plan->n_entries, size_t);
	struct shk_map tenants;

	shk_map_init(&tenants, search->arena, 0);
	for (size_t i = 0; i < plan->n_entries; i++) {
		const struct shk_entry *entry = plan->entries[i];

		if (entry->is_entitled && entry->state == SHK_ENTRY_BLOCKED &&
		    counts[shk_map_number(&tenants, entry->tenant)]++ == rank)
			examine(search, entry);
	}
}

struct shk_blocked_lenders shk_blocked_lenders_find(const struct shk_pending_plan *plan,
						    int64_t now_s, struct shk_arena *arena)
{
	const struct shk_moment moment = {.now_s = now_s};
	struct search search = {
	    .plan = plan,
	    .arena = arena,
	    .common = {.view = &plan->edition->view, .moment = &moment},
	    .lenders.tenants = SHK_NEW_ARRAY(arena, plan->n_entries, const char *),
	};

	if (plan->has_blocked)
		search.common.pdbs =
		    shk_edition_budgets(plan->edition, arena, &search.common.n_pdbs);
	shk_map_init(&search.found, arena, 0);
	for (size_t rank = 0; rank < ENTRIES_PER_TENANT && search.common.n_pdbs > 0; rank++)
		examine_rank(&search, rank);
	return search.lenders;
}
