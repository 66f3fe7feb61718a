/* jobs_ahead.h - how many jobs ahead of an entry want the same GPUs. Pure.
 *
 * A job is a workload, however many entries it has. Two jobs want the same GPUs if they request one
 * resource and could run on one node. A job at its tenant's ceiling competes only within that
 * tenant. */
#ifndef SHIKIRI_PENDING_JOBS_AHEAD_H
#define SHIKIRI_PENDING_JOBS_AHEAD_H

#include "shikiri/pending/plan.h"

struct shk_jobs_ahead;

/* In arena. It borrows the plan, and reads the queue only as far as it is asked to. */
struct shk_jobs_ahead *shk_jobs_ahead_new(const struct shk_pending_plan *plan, int64_t now_s,
					  struct shk_arena *arena);
/* false: the entry would not start whichever pods ended, or it is too far back to be counted. */
bool shk_jobs_ahead_count(struct shk_jobs_ahead *ahead, const struct shk_entry *entry,
			  uint32_t *ret_n);

#endif
