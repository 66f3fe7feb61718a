/* kept_out.h - whether a Pending pod would start if the tenants lent their guarantees. Pure. */
#ifndef SHIKIRI_TELEMETRY_KEPT_OUT_H
#define SHIKIRI_TELEMETRY_KEPT_OUT_H

#include "shikiri/core/decide.h"
#include "shikiri/pending/plan.h"

#define SHK_DECISION_WORK ((size_t)100) /* A decision costs so many verdicts besides its own. */

/* One thread uses it, for the pods of one view. */
struct shk_kept_out {
	const struct shk_view *view;
	const struct shk_pending_plan *plan;
	const struct shk_moment *moment;
	struct shk_view lent;
	enum shk_kept_group *groups; /* They are indexed by the position of their entry. */
	size_t work;                 /* This is what the trials have cost, in verdicts. */
};

enum shk_kept_group { SHK_KEPT_GROUP_UNTRIED = 0, SHK_KEPT_GROUP_NO, SHK_KEPT_GROUP_YES };

void shk_kept_out_init(struct shk_kept_out *trial, const struct shk_view *view,
		       const struct shk_pending_plan *plan, const struct shk_moment *moment,
		       struct shk_arena *arena);
/* A member of a group is kept out if its whole group is. The decision is the one with all
 * guarantees lent. It is in scratch, and is written only if the pod is kept out. */
bool shk_kept_out_try(struct shk_kept_out *trial, const struct shk_question *question,
		      struct shk_arena *scratch, struct shk_decision *ret_decision);

#endif
