/* limiter.h - the one limit on evictions, reclaim.perMinute. Pure: the time is an argument.
 *
 * An eviction counts for at least 60 s and less than 61 s. Times are of the boot clock. */
#ifndef SHIKIRI_PENDING_LIMITER_H
#define SHIKIRI_PENDING_LIMITER_H

#include <stdint.h>

#define SHK_LIMITER_SECONDS 61

/* Zeroed: nothing was evicted. Its owner serializes the calls. */
struct shk_limiter {
	struct {
		int64_t at_s;
		int64_t n;
	} seconds[SHK_LIMITER_SECONDS];
};

void shk_limiter_add(struct shk_limiter *limiter, int64_t n_evicted, int64_t now_ms);
/* Whether another set of evictions may start. A set is never split, so it can exceed the limit.
 * n_started: evictions that were allowed earlier and have not been added yet. */
bool shk_limiter_allows(const struct shk_limiter *limiter, int64_t per_minute, int64_t n_started,
			int64_t now_ms);

#endif
