/* kept_out.h - whether a Pending pod would start if the tenants lent their guarantees. Pure. */
#ifndef SHIKIRI_TELEMETRY_KEPT_OUT_H
#define SHIKIRI_TELEMETRY_KEPT_OUT_H

#include "shikiri/core/decide.h"
#include "shikiri/pending/plan.h"

#define SHK_DECISION_WORK ((size_t)100) /* A decision costs so many verdicts besides its own. */

struct shk_kept_group;

/* One thread uses it, for the pods of one view. */
struct shk_kept_out {
	const struct shk_view *view;
	const struct shk_moment *moment;
	struct shk_arena *arena;
	struct shk_view lent;
	struct shk_kept_group *groups;
	struct shk_map group_by_uid;
	struct shk_map others; /* Pods of these classes are not kept out. */
	size_t work;           /* This is what the trials have cost, in verdicts. */
};

void shk_kept_out_init(struct shk_kept_out *trial, const struct shk_view *view,
		       const struct shk_pending_list *pending, const struct shk_pending_plan *plan,
		       const struct shk_moment *moment, struct shk_arena *arena);
/* A member of a group is kept out if its whole group is. If the pod is, lent has the decision with
 * all guarantees lent, in scratch. */
bool shk_kept_out_try(struct shk_kept_out *trial, const struct shk_question *question,
		      struct shk_arena *scratch, struct shk_decision *lent);

#endif
