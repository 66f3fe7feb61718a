/* explanation_settling.c - explains why a pod that could preempt waits for room instead. */
#include "explanation_priv.h"

#include "shikiri/mirror/settling.h"

static const char *tell_freed_node(const struct inquiry *q)
{
	for (size_t i = 0; i < q->n; i++) {
		if (q->decision.verdicts[i].reason == SHK_FITS &&
		    shk_edition_node_settles_s(q->edition, q->candidates[i].name, q->moment.now_s))
			return shk_arena_printf(
			    q->arena,
			    "A GPU pod has just ended on %s, and the scheduler may not have seen "
			    "that. "
			    "The pod waits about three seconds for that room before it preempts",
			    q->candidates[i].name);
	}
	return NULL;
}

static const char *tell_slow_old_pods(struct inquiry *q)
{
	struct shk_draft draft;

	if (!inquiry_leaving(q))
		return NULL;
	shk_draft_begin(&draft, &q->edition->view, q->arena);
	if (!shk_edition_release_replaced(q->edition, q->pod, q->moment.now_s, &draft))
		return NULL;
	return "Old pods of its service have a long grace period. The pod waits for their GPUs "
	       "for two minutes after their deletion, and can then preempt";
}

void inquiry_tell_settling(struct inquiry *q, struct shk_explanation *out)
{
	const char *sentence;

	if (!q->pod->is_unschedulable || q->pod->never_preempts || q->has_unknown_selector ||
	    !inquiry_outranks_a_pod(q))
		return;
	sentence = q->decision.n_feasible > 0 ? tell_freed_node(q) : tell_slow_old_pods(q);
	if (sentence)
		inquiry_note(q, out, sentence);
}
