#include "reclaim_blockers.h"

#include "shikiri/core/surplus.h"

#define MOST_SURPLUS_CHECKS 16 /* each reads every allocation */

bool shk_plight_has_reason(const struct shk_plight *plight, enum shk_reason reason)
{
	for (size_t i = 0; i < plight->decision->n; i++) {
		if (plight->decision->verdicts[i].reason == reason)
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

/* Whether borrowed pods would take the place of the guaranteed victims. Once no checks are left the
 * answer is yes, so that advice never calls reclaim blocked without proof. */
static bool is_replaced(const struct shk_plight *plight, const struct shk_evictions *victims,
			int *n_checks, struct shk_arena *arena)
{
	const struct shk_alloc **allocs;

	if (victims->n_surplus == 0 || ++*n_checks > MOST_SURPLUS_CHECKS)
		return true;
	allocs = SHK_NEW_ARRAY(arena, victims->n, const struct shk_alloc *);
	for (size_t i = 0; i < victims->n; i++)
		allocs[i] = victims->items[i].who->alloc;
	return shk_surplus_covers(plight->view, plight->moment->now_s, allocs, victims->n, arena);
}

/* Guaranteed pods block no node on which the pod needs only victims on other nodes. */
static struct shk_urgent *open_urgent(const struct shk_plight *plight, bool by_pdb,
				      struct shk_arena *arena)
{
	struct shk_need_ask *ask = SHK_NEW(arena, struct shk_need_ask);

	*ask = (struct shk_need_ask){.view = plight->view,
				     .moment = plight->moment,
				     .claim = plight->claim,
				     .peers = plight->peers,
				     .budgets = plight->pdbs,
				     .n_budgets = by_pdb ? plight->n_pdbs : 0,
				     .groups = by_pdb ? shk_running_groups_new(plight->pods, arena)
						      : NULL,
				     .splits_groups = true,
				     .takes_back = true,
				     .takes_surplus = plight->view->policy->reclaims_surplus,
				     .ignores_lending = !by_pdb,
				     .overrides_guarantees = !by_pdb};
	return shk_urgent_new(ask, arena);
}

static struct shk_blockers find_protected(const struct shk_plight *plight, bool by_pdb,
					  struct shk_arena *arena)
{
	struct shk_urgent *urgent = open_urgent(plight, by_pdb, arena);
	struct shk_blockers best = {.node = NULL};
	int n_checks = 0;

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
			return (struct shk_blockers){.has_open_node = true};
		if (!shk_urgent_clear(urgent, &site, &victims))
			continue;
		if (victims.n_protected == 0 && is_replaced(plight, &victims, &n_checks, arena))
			return (struct shk_blockers){.has_open_node = true};
		if ((!by_pdb || victims.n_protected > 0) &&
		    (!best.node || shk_evictions_compare(&victims, &best.pods) < 0))
			best = (struct shk_blockers){.node = plight->candidates[i].name,
						     .pods = victims};
	}
	return best;
}

const char *shk_reclaim_blockers(const struct shk_plight *plight, struct shk_arena *arena,
				 struct shk_evictions *ret_pods)
{
	struct shk_blockers found;

	if (!shk_plight_has_reason(plight, SHK_REASON_RECLAIM_NEEDED))
		return NULL;
	found = find_protected(plight, false, arena);
	if (found.node)
		*ret_pods = found.pods;
	return found.node;
}

struct shk_blockers shk_reclaim_pdb_blockers(const struct shk_plight *plight,
					     struct shk_arena *arena)
{
	return find_protected(plight, true, arena);
}
