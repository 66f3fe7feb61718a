/* nudges.h - tells pods what a plan holds for them: a nudge for a turn, and an event for a group
 * that has stalled. A rejected pod sleeps in kube-scheduler for up to five minutes, unless it
 * changes; a nudge changes its status. One thread. */
#ifndef SHIKIRI_APP_NUDGES_H
#define SHIKIRI_APP_NUDGES_H

#include "feed.h"
#include "nominator.h"
#include "shikiri/pending/plan.h"
#include "shikiri/state/loop.h"
#include "waiting.h"

struct shk_nudges {
	struct shk_feed *feed; /* these three are borrowed */
	struct shk_loop *loop;
	struct shk_waitlist *waitlist;
	struct shk_nominator nominator;
	const struct shk_pending_plan *told; /* a reference to the last plan; or NULL */
	int64_t next_ms;                     /* of the next batch */
};

/* Returns when the rest can be sent, on the boot clock; INT64_MAX if nothing is left. */
int64_t shk_nudges_send(struct shk_nudges *nudges, const struct shk_pending_plan *plan);
void shk_nudges_fini(struct shk_nudges *nudges);

#endif
