/* resource_status.h - writes the status of custom resources. */
#ifndef SHIKIRI_APP_RESOURCE_STATUS_H
#define SHIKIRI_APP_RESOURCE_STATUS_H

#include "feed.h"
#include "resource_cache.h"
#include "shikiri/pending/plan.h"

struct shk_status_round {
	struct shk_feed *feed;
	const struct shk_edition *edition; /* has what the verdicts accepted */
	const struct shk_pending_plan *queue;
	struct shk_cached_resource *const *resources; /* with their verdicts */
	size_t n;
	bool lenders_wait; /* --reclaim is not evict */
};

/* Sends the statuses that have changed and are due, until the client has no more room. */
void shk_resource_status_write(const struct shk_status_round *round, struct shk_arena *arena);

#endif
