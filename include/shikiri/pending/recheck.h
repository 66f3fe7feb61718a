/* recheck.h - whether reclaim plans still hold, just before their first eviction. Pure. */
#ifndef SHIKIRI_PENDING_RECHECK_H
#define SHIKIRI_PENDING_RECHECK_H

#include "shikiri/core/reclaim_plan.h"
#include "shikiri/mirror/forecast.h"

/* The plans are those of one pod or group. They hold if filter would pass every pod once the
 * departures are gone, and if no quota has changed the right to their victims. */
bool shk_reclaim_plans_hold(const struct shk_edition *edition, struct shk_departures departures,
			    const struct shk_reclaim_plan *plans, size_t n,
			    struct shk_arena *arena);

#endif
