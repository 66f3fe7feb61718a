/* plan_detail.c - the sentence that says why no node takes a pod of a dry run. */
#include "plan_priv.h"

#include <math.h>

#include "shikiri/core/explain.h"
#include "shikiri/core/fit.h"
#include "shikiri/core/gpu_selector.h"
#include "shikiri/core/whole_gpus.h"

static double share(int64_t lacked, int64_t requested)
{
	return lacked > 0 && requested > 0 ? (double)lacked / (double)requested : 0;
}

/* Returns how much the node lacks. Only nodes that refuse for the same reason can be compared. */
static double measure_lack(const struct shk_load *requests, const struct shk_node *node,
			   const struct shk_verdict *verdict)
{
	if (verdict->reason != SHK_REASON_INSUFFICIENT_RESOURCES)
		return (double)verdict->asked - (double)verdict->available;

	const struct shk_load lacks = shk_node_lacks(node, requests);

	return share(lacks.cpu_milli, requests->cpu_milli) +
	       share(lacks.memory_bytes, requests->memory_bytes) +
	       share(lacks.storage_bytes, requests->storage_bytes) + share(lacks.pods, 1);
}

/* Of the nodes that have the pod's GPUs and its reason, this returns the one that lacks least. */
static size_t find_closest(const struct planner *planner, const struct shk_question *question,
			   const struct shk_decision *decision)
{
	const struct shk_verdict *furthest = &decision->verdicts[decision->furthest_index];
	const struct shk_load *requests = &question->claim->pod->load;
	size_t best = decision->furthest_index;
	double least = shk_node_offers_to(question->candidates[best].node->base, question->claim,
					  planner->draft.view.policy)
			   ? measure_lack(requests, question->candidates[best].node, furthest)
			   : HUGE_VAL;

	for (size_t i = 0; i < decision->n; i++) {
		const struct shk_verdict *verdict = &decision->verdicts[i];
		const struct shk_node *node = question->candidates[i].node;

		if (verdict->reason != furthest->reason)
			continue;

		double lack = measure_lack(requests, node, verdict);

		if (lack < least &&
		    shk_node_offers_to(node->base, question->claim, planner->draft.view.policy)) {
			best = i;
			least = lack;
		}
	}
	return best;
}

/* Returns a node that would take the pod but for a taint, or NULL. */
static const struct shk_candidate *find_tainted(const struct planner *planner,
						const struct shk_question *question,
						const struct shk_decision *decision)
{
	struct shk_arena scratch = {0};
	struct shk_candidate *tainted = SHK_NEW_ARRAY(&scratch, decision->n, struct shk_candidate);
	size_t *indexes = SHK_NEW_ARRAY(&scratch, decision->n, size_t);
	struct shk_question again = {
	    .claim = question->claim, .candidates = tainted, .n_ranked = 1};
	const struct shk_candidate *found = NULL;
	struct shk_decision other;

	for (size_t i = 0; i < decision->n; i++) {
		if (decision->verdicts[i].reason != SHK_REASON_NODE_TAINTED)
			continue;
		indexes[again.n] = i;
		tainted[again.n++] = question->candidates[i];
	}
	shk_decide(&planner->draft.view, &planner->moment, &again, &scratch, &other);
	if (other.n_feasible > 0)
		found = &question->candidates[indexes[other.order[0]]];
	shk_arena_fini(&scratch);
	return found;
}

/* Such nodes pass more checks than a tainted one, but no wait makes them suit the pod. */
static bool has_wrong_gpus(enum shk_reason reason)
{
	const struct shk_reason_row *row = shk_reason_row(reason);

	return reason == SHK_REASON_NODE_TOO_SMALL ||
	       (row->stage == SHK_AT_DEVICES && row->outcome == SHK_OUTCOME_REJECTED);
}

/* Beside whole GPUs, this advice would send training jobs to time slices. */
static const char *offer_replicas(const struct planner *planner, const struct shk_claim *claim,
				  const struct shk_node_base *base,
				  const struct shk_verdict *verdict)
{
	if (verdict->reason != SHK_REASON_SHARED_DISGUISED ||
	    !shk_node_lacks_whole_gpus(base, claim) ||
	    shk_view_has_whole_gpus(&planner->draft.view))
		return "";

	const struct shk_pair label = shk_gpu_selector(base);

	return label.key
		   ? shk_arena_printf(
			 planner->arena,
			 ", and no node has whole GPUs; to accept replicas, several of which "
			 "may be on one GPU, annotate the pod with shikiri.dev/accept-shared=true "
			 "and add nodeSelector: {%s: %s}",
			 label.key, label.value)
		   : "";
}

const char *shk_planner_explain_refusal(const struct planner *planner,
					const struct shk_question *question,
					const struct shk_decision *decision)
{
	const struct shk_view *view = &planner->draft.view;
	enum shk_reason_stage stage = shk_reason_row(decision->furthest)->stage;

	if (decision->n == 0)
		return shk_explain_verdict(view, question, &(struct shk_candidate){.name = ""},
					   &(struct shk_verdict){.reason = decision->furthest},
					   planner->arena);

	const struct shk_candidate *tainted =
	    has_wrong_gpus(decision->furthest) ? find_tainted(planner, question, decision) : NULL;

	if (tainted)
		return shk_arena_printf(
		    planner->arena, "%s: %s, although that node has the GPUs", tainted->name,
		    shk_fit_explain(question->claim, tainted->node, planner->arena));

	bool is_of_node = stage != SHK_AT_POD && stage != SHK_AT_QUOTA && stage != SHK_AT_QUEUE;
	size_t closest =
	    is_of_node ? find_closest(planner, question, decision) : decision->furthest_index;
	const struct shk_candidate *candidate = &question->candidates[closest];
	const struct shk_verdict *verdict = &decision->verdicts[closest];
	const char *text = shk_explain_verdict(view, question, candidate, verdict, planner->arena);

	if (!is_of_node)
		return text;
	return shk_arena_printf(
	    planner->arena, "%s: %s%s", candidate->name, text,
	    offer_replicas(planner, question->claim, candidate->node->base, verdict));
}
