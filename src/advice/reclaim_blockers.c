#include "reclaim_blockers.h"

/* One node, with some of its pods taken away. */
struct trial {
	const struct shk_plight *plight;
	const struct shk_node *node;
	const struct shk_pod **gone_pods; /* scratch */
	bool *is_gone;                    /* these two by resident */
	bool *is_guaranteed;
	size_t n_guaranteed;
};

/* Takes away the pods that reclaim or preemption may evict. */
static struct trial begin_trial(const struct shk_plight *plight, const struct shk_node *node,
				struct shk_arena *arena)
{
	const struct shk_payee preemptor = {
	    .view = plight->view,
	    .now_s = plight->moment->now_s,
	    .tenant = plight->decision->identity.tenant,
	    .priority = plight->claim->priority,
	    .band = shk_tenancy_band(plight->view->tenancy, plight->claim->priority),
	    .takes_back = true,
	};
	struct shk_payee top_priority = preemptor;
	struct trial trial = {
	    .plight = plight,
	    .node = node,
	    .gone_pods = SHK_NEW_ARRAY(arena, node->n_residents, const struct shk_pod *),
	    .is_gone = SHK_NEW_ARRAY(arena, node->n_residents, bool),
	    .is_guaranteed = SHK_NEW_ARRAY(arena, node->n_residents, bool),
	};

	top_priority.priority = INT64_MAX;
	for (size_t i = 0; i < node->n_residents; i++) {
		const struct shk_alloc *alloc = node->residents[i].alloc;
		enum shk_toll toll = shk_toll_of(&preemptor, alloc);

		/* minRuntime only delays the reclaim of a borrowed pod. */
		trial.is_gone[i] =
		    shk_toll_is_due(toll) ||
		    (toll == SHK_TOLL_YOUNG && alloc->quota_class == SHK_CLASS_BORROWED);
		trial.is_guaranteed[i] = shk_toll_of(&top_priority, alloc) == SHK_TOLL_GUARANTEED;
		trial.n_guaranteed += trial.is_guaranteed[i];
	}
	return trial;
}

static bool fits(struct shk_urgent *urgent, const struct trial *trial)
{
	const struct shk_plight *plight = trial->plight;
	struct shk_pod_list gone = {.items = trial->gone_pods};

	if (!shk_urgent_fits_without(urgent, trial->node, trial->is_gone))
		return false;
	for (size_t i = 0; i < trial->node->n_residents; i++) {
		const struct shk_pod *pod =
		    trial->is_gone[i]
			? shk_pod_index_find(plight->pods, trial->node->residents[i].alloc)
			: NULL;

		if (pod)
			gone.items[gone.n++] = pod;
	}
	return shk_fit_admits_without(plight->claim->pod, plight->peers, trial->node, &gone);
}

/* Puts back each guaranteed (or each other) pod that need not leave. */
static void reprieve(struct shk_urgent *urgent, const struct trial *trial, bool guaranteed)
{
	for (size_t i = 0; i < trial->node->n_residents; i++) {
		if (!trial->is_gone[i] || trial->is_guaranteed[i] != guaranteed)
			continue;
		trial->is_gone[i] = false;
		trial->is_gone[i] = !fits(urgent, trial);
	}
}

static struct shk_evictions fewest(struct shk_urgent *urgent, const struct trial *trial,
				   struct shk_arena *arena)
{
	const struct shk_site site = shk_site_of(trial->node, arena);
	struct shk_eviction *items = SHK_NEW_ARRAY(arena, site.n, struct shk_eviction);
	size_t n = 0;

	reprieve(urgent, trial, true);
	reprieve(urgent, trial, false);
	for (size_t i = 0; i < site.n; i++) {
		if (trial->is_gone[i])
			items[n++].who = &site.pods[i];
	}
	return (struct shk_evictions){.items = items, .n = n};
}

static bool needs_reclaim(const struct shk_decision *decision)
{
	for (size_t i = 0; i < decision->n; i++) {
		if (decision->verdicts[i].reason == SHK_REASON_RECLAIM_NEEDED)
			return true;
	}
	return false;
}

const char *shk_reclaim_blockers(const struct shk_plight *plight, struct shk_arena *arena,
				 struct shk_evictions *ret_pods)
{
	const struct shk_need_ask ask = {.view = plight->view,
					 .moment = plight->moment,
					 .claim = plight->claim,
					 .takes_back = true};
	struct trial best = {.n_guaranteed = SIZE_MAX};
	struct shk_urgent *urgent;

	if (!needs_reclaim(plight->decision))
		return NULL;
	urgent = shk_urgent_new(&ask, arena);
	for (size_t i = 0; i < plight->n; i++) {
		struct trial trial;

		if (!shk_reason_is_curable(plight->decision->verdicts[i].reason))
			continue;
		trial = begin_trial(plight, plight->candidates[i].node, arena);
		if (fits(urgent, &trial))
			return NULL;
		for (size_t k = 0; k < trial.node->n_residents; k++)
			trial.is_gone[k] |= trial.is_guaranteed[k];
		if (trial.n_guaranteed < best.n_guaranteed && fits(urgent, &trial))
			best = trial;
	}
	if (!best.node)
		return NULL;
	if (ret_pods)
		*ret_pods = fewest(urgent, &best, arena);
	return best.node->base->facts->name;
}
