/* forecast.h - the cluster once the leaving pods are gone. */
#ifndef SHIKIRI_MIRROR_FORECAST_H
#define SHIKIRI_MIRROR_FORECAST_H

#include "shikiri/core/draft.h"
#include "shikiri/mirror/edition.h"

struct shk_departures {
	int64_t now_s;
	/* Further pods that count as gone, because they are being evicted. May be NULL. */
	bool (*is_victim)(void *context, const char *uid);
	void *context;
};

/* draft is a new one of the edition's view. It gets a pod index in arena, and loses those pods. */
void shk_edition_forecast(const struct shk_edition *edition, struct shk_departures departures,
			  struct shk_draft *draft, struct shk_arena *arena);

#endif
