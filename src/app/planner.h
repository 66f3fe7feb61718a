/* planner.h - keeps the latest plan of the queue, and nudges the pods whose turn it is.
 *
 * Its thread plans after each change. A request plans by itself only if that is cheap, and never
 * under the lock. Any thread. */
#ifndef SHIKIRI_APP_PLANNER_H
#define SHIKIRI_APP_PLANNER_H

#include "feed.h"
#include "schedulers.h"
#include "shikiri/base/news.h"
#include "shikiri/pending/plan.h"
#include "shikiri/state/loop.h"
#include "waiting.h"

struct shk_planner; /* opaque */

struct shk_planner_options {
	struct shk_news *news; /* borrowed, all of them */
	struct shk_loop *loop;
	struct shk_kube *kube;
	struct shk_feed *feed; /* NULL: no scheduler follows the queue, and no pod is nudged */
	struct shk_schedulers *schedulers;
	struct shk_waitlist *waitlist;
	bool may_evict;
	struct shk_reclaims *reclaims;
};

struct shk_planner *shk_planner_new(const struct shk_planner_options *options);
void shk_planner_free(struct shk_planner *planner); /* accepts NULL */

/* What the plan that follows `previous` would be made from now. */
struct shk_pending_input shk_planner_input(struct shk_planner *planner,
					   const struct shk_edition *edition,
					   const struct shk_pending_plan *previous,
					   struct shk_arena *arena);

/* The next three return a reference, never NULL. */

/* The latest plan, which may be of another edition. */
const struct shk_pending_plan *shk_planner_latest(struct shk_planner *planner,
						  const struct shk_edition *edition);
/* A new plan for the edition if that is cheap; otherwise the latest. */
const struct shk_pending_plan *shk_planner_renew(struct shk_planner *planner,
						 const struct shk_edition *edition);
/* The same, unless the latest plan is of this edition already. */
const struct shk_pending_plan *shk_planner_current(struct shk_planner *planner,
						   const struct shk_edition *edition);

#endif
