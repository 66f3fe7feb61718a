/* plan_queue.c - the nodes that the queue withholds from a pod of a dry run. */
#include "plan_priv.h"

#include "shikiri/pending/plan.h"

#define MOST_QUEUE_WORK INT64_C(500000) /* Pending pods considered in one plan */

/* kube-scheduler asks nobody about a pod with nodeName. */
static bool waits_in_queue(const struct planner *planner, const struct shk_claim *claim)
{
	const struct shk_pending_plan *queue = planner->order->cluster.queue;

	return queue && queue->n_entries > 0 && claim->managed && claim->valid &&
	       !claim->pod->node_name &&
	       !shk_policy_is_infrastructure(planner->draft.view.policy, claim->pod->namespace_);
}

/* The manifests' pods come last, or take the position of the first Pending pod that they replace.
 */
static const struct shk_entry *find_position(struct planner *planner)
{
	const struct shk_pending_plan *queue = planner->order->cluster.queue;
	const struct shk_entry *first = NULL;

	for (size_t i = queue->n_entries; i-- > 0;) {
		for (size_t k = 0; k < queue->entries[i]->n_members; k++, planner->queue_work++) {
			if (shk_map_find(&planner->replaced, queue->entries[i]->members[k].pod->uid,
					 NULL))
				first = queue->entries[i];
		}
	}
	return first;
}

static const bool *find_withheld(struct planner *planner, struct shk_question *question,
				 struct shk_draft *behind)
{
	const struct shk_plan_cluster *cluster = &planner->order->cluster;
	bool *is_withheld = SHK_NEW_ARRAY(planner->arena, question->n, bool);
	struct shk_question later = {.claim = question->claim,
				     .candidates = question->candidates,
				     .n = question->n,
				     .n_ranked = 1,
				     .checks_fit = true,
				     .withheld_for = SHK_REASON_QUEUED};
	struct shk_decision decision;

	shk_pending_set_aside(cluster->queue, cluster->edition, &planner->moment,
			      find_position(planner), &later, behind);
	question->is_deferred = later.is_deferred;
	later.candidates =
	    shk_candidates_in(&behind->view, question->candidates, question->n, behind->arena);
	shk_decide(&behind->view, &planner->moment, &later, behind->arena, &decision);
	for (size_t i = 0; i < question->n; i++)
		is_withheld[i] = decision.verdicts[i].reason != SHK_FITS ||
				 (question->is_withheld && question->is_withheld[i]);
	return is_withheld;
}

void shk_planner_withhold_queued(struct planner *planner, struct shk_question *question)
{
	struct shk_arena scratch = {0};
	struct shk_draft behind;

	if (!waits_in_queue(planner, question->claim))
		return;
	if (planner->queue_work > MOST_QUEUE_WORK) {
		shk_planner_caveat(planner, SHK_CAVEAT_WARNING
				   "too many pods: the queue was not evaluated for all of them");
		return;
	}
	shk_draft_begin(&behind, &planner->draft.view, &scratch);
	question->is_withheld = find_withheld(planner, question, &behind);
	if (!planner->is_outside)
		question->withheld_for = SHK_REASON_QUEUED;
	shk_arena_fini(&scratch);
}
