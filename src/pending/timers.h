/* timers.h - the queue's fixed times, and the order that they must keep (private). */
#ifndef SHIKIRI_PENDING_TIMERS_H
#define SHIKIRI_PENDING_TIMERS_H

#include "shikiri/pending/plan.h"

/* A plan is made again after: */
#define RESUME_MS INT64_C(100) /* a search that exceeded its budget */
#define POLL_MS   INT64_C(200) /* in the last second of a wait for members */
#define REVIEW_MS INT64_C(250) /* until a nomination's withdrawal is seen */
/* Grants end, budgets renew and recent borrowing decays without a change to the cluster. */
#define LONGEST_PLAN_MS INT64_C(5000)
/* For so long after a start, entries may resume what the last process began for them. */
#define RESTART_MS INT64_C(10000)

/* Turns. SHK_TURN_MS is the shortest. */
#define RETRY_MS      INT64_C(500)     /* between two nudges in one turn */
#define UNTRIED_MS    INT64_C(5000)    /* a new pod is left to the scheduler for so long */
#define SHORT_TURN_MS INT64_C(15000)   /* any tenant's turn may wait so long for the scheduler */
#define BACKOFF_MS    INT64_C(4000)    /* after a lapse; it doubles with each further one */
#define REFUSED_MS    INT64_C(3600000) /* a node that was not offered is avoided for so long */
#define DENIED_MS     INT64_C(300000)  /* an entry backs off so long after refused Bindings */

/* kube-scheduler. A slow API server adds the input's slack_ms to the first three. */
#define QUIET_MS             INT64_C(1500)  /* without an attempt: it has nothing to try */
#define BUSY_MS              INT64_C(2000)  /* with one: it may not have reached a new pod yet */
#define SCHEDULER_BACKOFF_MS INT64_C(11000) /* podMaxBackoffSeconds, and the next flush */
#define SILENT_ATTEMPT_MS    INT64_C(5)     /* for each Pending pod, on top of QUIET_MS */

/* The watch may show a nomination so long before its victims' deletions, plus slack_ms. */
#define UNSEEN_VICTIMS_MS INT64_C(10000)
/* A nominated node's refusal may end by itself, and a withdrawal would then waste the evictions. */
#define PASSING_REFUSAL_MS INT64_C(120000)

/* A tenant's debt for lapsed turns. */
#define FIRST_DEBT_MS INT64_C(30000) /* for an entry's first lapse, */
#define LATER_DEBT_MS INT64_C(10000) /* and for each later one */
#define HIGH_DEBT_MS  INT64_C(45000) /* above this, its turns come last */
#define MOST_DEBT_MS  INT64_C(120000)

static_assert(2 * RETRY_MS <= SHK_TURN_MS, "a turn has time for a second nudge");
static_assert(QUIET_MS < SHK_TURN_MS, "an idle scheduler is seen within the shortest turn");
static_assert(SHK_TURN_MS < BACKOFF_MS, "the next entry gets a whole turn during a backoff");
static_assert(UNTRIED_MS + SHK_TURN_MS < SHORT_TURN_MS, "an untried pod is nudged in its turn");
static_assert(SCHEDULER_BACKOFF_MS < SHORT_TURN_MS, "a pod's backoff ends within its turn");
static_assert(LONGEST_PLAN_MS < RESTART_MS, "a restart's grace spans more than one plan");
static_assert(FIRST_DEBT_MS < HIGH_DEBT_MS, "one lapse demotes no tenant");
static_assert(HIGH_DEBT_MS < 2 * FIRST_DEBT_MS && 2 * FIRST_DEBT_MS <= MOST_DEBT_MS, "two do");

#endif
