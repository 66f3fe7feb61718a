/* reclaims.h - what is taken back for whom, and how far that is: from the plan to the pod that has
 * its place.
 *
 *   planned --> asking --> claiming --> evicting --> leaving --> free --> placed
 *                  \__________\____________\____________\_________\-----> failed
 *
 * First every eviction is tried without being done; then the place is claimed, so that nobody else
 * gets what becomes free; then all are carried out. One that is refused is tried again for a
 * minute. If the pod hasn't come a minute after the last of them is gone, something that we can't
 * see stands against that node, and it is out for that pod for an hour.
 *
 * The table only says what to do next; who drives it does that. Any thread; times are milliseconds
 * of the boot clock unless they end in _s. */
#ifndef SHIKIRI_APP_RECLAIMS_H
#define SHIKIRI_APP_RECLAIMS_H

#include "shikiri/core/reclaim_plan.h"
#include "shikiri/kube/kube.h"
#include "shikiri/pending/plan.h"

struct shk_reclaims; /* opaque */

struct shk_reclaims *shk_reclaims_new(void);
void shk_reclaims_free(struct shk_reclaims *reclaims); /* accepts NULL */

/* What is planned now, first things first, instead of what was planned before; copied. Those that
 * were carried out go on. */
void shk_reclaims_plan(struct shk_reclaims *reclaims, const struct shk_reclaim_plan *plans,
		       size_t n, int64_t now_ms);
/* Carries plans out, each whole, as long as the evictions of the last minute are fewer than that:
 * in their order, but by turns of the tenants. A tenant for which pods went in vain rests first. */
void shk_reclaims_begin(struct shk_reclaims *reclaims, int64_t per_minute, int64_t now_ms);
/* Counts n evictions of a MIG drain against the same limit. false: the limit is reached, and
 * nothing was counted. With n 0 it only checks. */
bool shk_reclaims_take_evictions(struct shk_reclaims *reclaims, int64_t n, int64_t per_minute,
				 int64_t now_ms);

/* Fills the maps of the input. */
void shk_reclaims_snapshot(struct shk_reclaims *reclaims, int64_t now_ms, struct shk_arena *arena,
			   struct shk_reclaim_input *input);
bool shk_reclaims_is_under_way(struct shk_reclaims *reclaims, const char *uid);
/* Returns when the tenant's wait after failed plans ends, or 0 if it does not wait. The result
 * stays the same until another plan fails or is forgotten. */
int64_t shk_reclaims_wait_end_s(struct shk_reclaims *reclaims, const char *tenant, int64_t now_ms);
/* Returns whether the pod has a plan that the rate limit keeps from beginning. */
bool shk_reclaims_is_rate_limited(struct shk_reclaims *reclaims, const char *uid,
				  int64_t per_minute, int64_t now_ms);
/* Whether a plan has just begun, and its evictions are about to be accepted. */
bool shk_reclaims_are_starting(struct shk_reclaims *reclaims, int64_t now_ms);

enum shk_reclaim_act_kind {
	SHK_ACT_TRY,   /* would the API server evict the victim? */
	SHK_ACT_EVICT, /* it has to */
	SHK_ACT_TELL,  /* it does: the victim is told why */
	SHK_ACT_CLAIM, /* keep the place for the pod */
	SHK_ACT_YIELD, /* no longer */
};

struct shk_reclaim_act {
	enum shk_reclaim_act_kind kind;
	const struct shk_reclaim_plan *plan;     /* without its victims */
	const struct shk_reclaim_victim *victim; /* NULL for the last two */
	uint64_t id;                             /* of the question; the answer names it */
};

/* What is to be done now; in arena. */
const struct shk_reclaim_act *shk_reclaims_step(struct shk_reclaims *reclaims,
						const struct shk_edition *edition, int64_t now_ms,
						int64_t now_s, struct shk_arena *arena,
						size_t *ret_n);
/* Drops what is planned and fails what is under way. The next step yields their nominations. */
void shk_reclaims_abandon(struct shk_reclaims *reclaims, int64_t now_ms, int64_t now_s);
/* How an eviction, tried or meant, ended. */
void shk_reclaims_answered(struct shk_reclaims *reclaims, uint64_t id,
			   enum shk_kube_outcome outcome, int64_t now_ms);

/* Before a step: which pods have a turn that kube-scheduler has yet to reach. */
void shk_reclaims_note_turns(struct shk_reclaims *reclaims, const struct shk_pending_plan *queue);
/* The pod has been bound. It may be gone again before a step could see that. */
void shk_reclaims_note_bound(struct shk_reclaims *reclaims, const char *uid);

/* All of them, the oldest first; in arena. */
const struct shk_reclaim_plan *shk_reclaims_list(struct shk_reclaims *reclaims,
						 struct shk_arena *arena, size_t *ret_n);
/* Another one when _list would give something else. */
uint64_t shk_reclaims_hash(struct shk_reclaims *reclaims);

/* Whether neither the rate limit nor a backoff would delay a new plan of the tenant, after so many
 * others. */
bool shk_reclaims_may_begin(struct shk_reclaims *reclaims, const char *tenant, int64_t n_ahead,
			    int64_t per_minute, int64_t now_ms);

/* The two evictors take turns, because the watch shows an eviction only a moment later. */
void shk_reclaims_note_preemption(struct shk_reclaims *reclaims, const char *uid, int64_t now_ms);
/* Whether that moment lasts for a preemption of another pod than this, which may be NULL. */
bool shk_reclaims_await_preemption(struct shk_reclaims *reclaims, const char *uid, int64_t now_ms);
/* The same for reclaim's own evictions, from the start of their plan. */
bool shk_reclaims_await_eviction(struct shk_reclaims *reclaims, int64_t now_ms);

#endif
