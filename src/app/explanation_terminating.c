/* explanation_terminating.c - explains a pod that is deleted, and still holds its GPUs. */
#include "explanation_priv.h"

#include "shikiri/base/units.h"
#include "shikiri/core/leaving.h"

const char *inquiry_tell_stuck(const struct inquiry *q)
{
	enum shk_stuck stuck = q->alloc
				   ? shk_alloc_stuck(q->alloc, &q->edition->view, q->moment.now_s)
				   : SHK_STUCK_NOT;

	if (stuck == SHK_STUCK_NOT)
		return NULL;
	if (stuck == SHK_STUCK_OVERDUE)
		return shk_arena_printf(
		    q->arena,
		    "The pod is stuck in Terminating on %s; it keeps its GPUs and its quota",
		    q->alloc->node);
	return shk_arena_printf(
	    q->arena, "The pod cannot terminate while %s is NotReady; it keeps its GPUs%s",
	    q->alloc->node, q->alloc->is_lost ? ", but uses no quota" : " and, for now, its quota");
}

void inquiry_tell_terminating(const struct inquiry *q, struct shk_explanation *out)
{
	enum shk_end_reason reason = shk_service_terminating(q->edition, q->alloc);
	const char *stuck = inquiry_tell_stuck(q);
	char deadline[32];

	if (reason == SHK_END_NONE)
		return;
	out->terminating = reason;
	out->deadline_s = q->alloc->deletion_due_s;
	if (stuck) {
		out->headline =
		    shk_arena_printf(q->arena, "%s. %s", stuck, shk_end_reason_text(reason));
		return;
	}
	out->headline = shk_arena_printf(
	    q->arena, "The pod is terminating on %s. %s. Its grace period ends at %s",
	    q->alloc->node, shk_end_reason_text(reason),
	    shk_time_print(out->deadline_s, deadline, sizeof deadline));
}
