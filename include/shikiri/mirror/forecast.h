/* forecast.h - the cluster once the leaving pods are gone. */
#ifndef SHIKIRI_MIRROR_FORECAST_H
#define SHIKIRI_MIRROR_FORECAST_H

#include "shikiri/core/draft.h"
#include "shikiri/mirror/edition.h"

/* draft is a new one of the edition's view. It gets a pod index in arena, and loses those pods.
 * victims has the UIDs of further pods that count as gone, and may be NULL. */
void shk_edition_forecast(const struct shk_edition *edition, int64_t now_s,
			  const struct shk_map *victims, struct shk_draft *draft,
			  struct shk_arena *arena);

/* Within SHK_AWAITED_S. */
bool shk_edition_leaves_soon(const struct shk_edition *edition, const struct shk_alloc *alloc,
			     int64_t now_s);
/* Releases only the allocations of such pods. */
void shk_edition_release_leaving(const struct shk_edition *edition, int64_t now_s,
				 struct shk_draft *draft);

#endif
