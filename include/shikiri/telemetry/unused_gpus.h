/* unused_gpus.h - free GPUs that go unused through fragmentation, or while pods are Pending. Pure.
 */
#ifndef SHIKIRI_TELEMETRY_UNUSED_GPUS_H
#define SHIKIRI_TELEMETRY_UNUSED_GPUS_H

#include "shikiri/core/activity.h"
#include "shikiri/pending/plan.h"

/* Adds to sums as if the edition had lasted for ms. */
void shk_unused_gpus_count(const struct shk_edition *edition, const struct shk_pending_plan *plan,
			   const struct shk_moment *moment, int64_t ms,
			   struct shk_activities *sums);

#endif
