/* plan_log.h - a debug line for each entry whose turn, lapse or reservation has changed. */
#ifndef SHIKIRI_APP_PLAN_LOG_H
#define SHIKIRI_APP_PLAN_LOG_H

#include "shikiri/pending/plan.h"

/* previous may be NULL. Does nothing above the level debug. */
void shk_plan_log_changes(const struct shk_pending_plan *previous,
			  const struct shk_pending_plan *plan);

#endif
