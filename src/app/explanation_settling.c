/* explanation_settling.c - explains why a pod that could preempt waits for room instead. */
#include "explanation_priv.h"

#include "shikiri/core/fit.h"
#include "shikiri/mirror/settling.h"

static const char *tell_freed_node(const struct inquiry *q)
{
	const char *node = shk_edition_find_freed_node(q->edition, &q->moment, &q->claim).name;

	if (!node)
		return NULL;
	return shk_arena_printf(
	    q->arena,
	    "A GPU pod has just ended on %s, and the scheduler may not have seen that. "
	    "The pod waits about three seconds for that room before it preempts",
	    node);
}

static const char *tell_slow_old_pods(struct inquiry *q)
{
	if (!inquiry_leaving(q) ||
	    !shk_edition_awaits_old_pods(q->edition, &q->moment, &q->claim, q->arena))
		return NULL;
	return "Old pods of its service have a long grace period. The pod waits for their GPUs "
	       "for two minutes after their deletion, and can then preempt";
}

void inquiry_tell_settling(struct inquiry *q, struct shk_explanation *out)
{
	const char *sentence;

	if (!q->pod->is_unschedulable || q->pod->never_preempts || q->has_unknown_selector ||
	    shk_fit_unevaluated(&q->edition->view, q->pod) || !inquiry_outranks_a_pod(q))
		return;
	sentence = q->decision.n_feasible > 0 ? tell_freed_node(q) : tell_slow_old_pods(q);
	if (sentence)
		inquiry_note(q, out, sentence);
}
