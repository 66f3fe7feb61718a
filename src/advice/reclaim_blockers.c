#include "reclaim_blockers.h"

static bool needs_reclaim(const struct shk_decision *decision)
{
	for (size_t i = 0; i < decision->n; i++) {
		if (decision->verdicts[i].reason == SHK_REASON_RECLAIM_NEEDED)
			return true;
	}
	return false;
}

/* By resident. Their GPUs return without an eviction. */
static bool *mark_force_deleted(const struct shk_node *node, struct shk_arena *arena)
{
	bool *marks = SHK_NEW_ARRAY(arena, node->n_residents, bool);

	for (size_t i = 0; i < node->n_residents; i++)
		marks[i] = node->residents[i].alloc->is_force_deleted;
	return marks;
}

/* The best node, if every node that could be freed has a protected victim. */
static const char *find_protected(const struct shk_plight *plight, bool by_pdb,
				  struct shk_arena *arena, struct shk_evictions *ret_pods)
{
	const struct shk_need_ask ask = {
	    .view = plight->view,
	    .moment = plight->moment,
	    .claim = plight->claim,
	    .peers = plight->peers,
	    .budgets = plight->pdbs,
	    .n_budgets = by_pdb ? plight->n_pdbs : 0,
	    .groups = by_pdb ? shk_running_groups_new(plight->pods, arena) : NULL,
	    .splits_groups = true,
	    .takes_back = true,
	    .overrides_guarantees = !by_pdb};
	const char *best = NULL;
	struct shk_urgent *urgent = shk_urgent_new(&ask, arena);

	for (size_t i = 0; i < plight->n; i++) {
		struct shk_evictions victims;
		struct shk_site site;
		bool *is_gone;

		if (!shk_reason_is_curable(plight->decision->verdicts[i].reason))
			continue;
		site = shk_site_for(plight->claim->pod, plight->candidates[i].node, plight->pods,
				    arena);
		site.is_gone = is_gone = mark_force_deleted(site.node, arena);
		if (shk_urgent_fits_without(urgent, site.node, is_gone) &&
		    shk_node_has_room(site.node, &plight->claim->pod->load) &&
		    shk_peers_admit(plight->peers, site.node))
			return NULL;
		if (!shk_urgent_clear(urgent, &site, &victims) ||
		    (best && shk_evictions_compare(&victims, ret_pods) >= 0))
			continue;
		if (victims.n_protected == 0)
			return NULL;
		best = plight->candidates[i].name;
		*ret_pods = victims;
	}
	return best;
}

const char *shk_reclaim_blockers(const struct shk_plight *plight, struct shk_arena *arena,
				 struct shk_evictions *ret_pods)
{
	return needs_reclaim(plight->decision) ? find_protected(plight, false, arena, ret_pods)
					       : NULL;
}

bool shk_plight_is_blocked_by_pdb(const struct shk_plight *plight, struct shk_arena *arena)
{
	return plight->n_pdbs > 0 && needs_reclaim(plight->decision) &&
	       find_protected(plight, true, arena, &(struct shk_evictions){0});
}
