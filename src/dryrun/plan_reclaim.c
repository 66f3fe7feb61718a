/* plan_reclaim.c - asks reclaim's search about a pod or a group of a dry run. */
#include "plan_priv.h"

#include "shikiri/core/fit.h"

#define CAREFUL_WORK INT64_C(50000) /* for one job; see struct shk_reclaim_limits */
#define TOLD_TO_BORROWERS                                                                          \
	(SHK_HINDRANCE_SHORTAGE | SHK_HINDRANCE_OWN_GUARANTEE | SHK_HINDRANCE_BACKOFF)

static bool may_reclaim(const struct planner *planner, const struct shk_reclaim_job *job)
{
	for (size_t i = 0; i < job->n_members; i++) {
		const struct shk_claim *claim = job->members[i].claim;

		if (!claim->managed || !claim->valid || claim->pod->never_preempts ||
		    claim->pod->node_name || shk_fit_unevaluated(&planner->draft.view, claim->pod))
			return false;
	}
	return planner->order->cluster.reclaim_evicts;
}

/* Kept GPUs put a job before every reservation only if it can start without evictions. */
static void form_behind_queue(struct planner *planner, const struct shk_reclaim_cluster *cluster,
			      struct shk_reclaim_job *job)
{
	const struct shk_view *view = &planner->draft.view;
	struct shk_question question = {.claim = job->members->claim,
					.candidates = shk_view_candidates(view, planner->arena),
					.n = view->n_nodes,
					.withheld_for = SHK_REASON_QUEUED};
	const struct shk_coverage coverage =
	    shk_job_coverage(view, planner->moment.now_s, job->members, job->n_members, &question);

	shk_planner_set_aside(planner,
			      coverage.entitlement == SHK_ENTITLED_NOT ? SHK_ENTITLED_NOT
								       : SHK_ENTITLED_LENT,
			      &question, cluster->draft);
	cluster->draft->view.n_yields = 0; /* Reclaim evicts nothing for them. */
	shk_reclaim_job_form(job, cluster, question.is_withheld, planner->arena);
}

static void name_hindrances(struct planner *planner, unsigned hindrances)
{
	for (const struct shk_hindrance_row *row = shk_hindrance_rows; row->sentence; row++) {
		if (hindrances & row->hindrance)
			shk_planner_caveat(planner, "%s", row->sentence);
	}
}

struct shk_reclaim_result shk_planner_reclaim(struct planner *planner, struct shk_reclaim_job *job)
{
	struct shk_draft draft;
	const struct shk_reclaim_cluster cluster = {.draft = &draft,
						    .moment = &planner->moment,
						    .groups = planner->running_groups,
						    .budgets = planner->order->cluster.pdbs,
						    .n_budgets = planner->order->cluster.n_pdbs};
	const struct shk_reclaim_limits limits = {.most_work = MOST_EXAMINED - planner->n_examined,
						  .careful_work = CAREFUL_WORK};
	struct shk_reclaim_result result = {0};

	if (!may_reclaim(planner, job) ||
	    !shk_planner_examine(planner, (int64_t)(job->n_members * planner->draft.view.n_nodes)))
		return result;
	shk_draft_fork(&draft, &planner->draft, planner->arena);
	form_behind_queue(planner, &cluster, job);
	result = shk_reclaim_diagnose(&cluster, job, limits, planner->arena);
	shk_draft_drop(&draft);
	(void)shk_planner_examine(planner, result.work); /* for its caveat */
	if (result.closed_node)
		shk_planner_caveat(planner, "%s", shk_reclaim_await_sentence(&result));
	else if (result.n_victims > 0)
		name_hindrances(planner,
				result.hindrances & (job->is_entitled ? ~0U : TOLD_TO_BORROWERS));
	if (result.hindrances || result.n_victims == 0)
		result.n_steps = 0;
	return result;
}
