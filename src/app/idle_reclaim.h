/* idle_reclaim.h - which idle pods reclaim may take, and which workloads may take nothing in turn.
 */
#ifndef SHIKIRI_APP_IDLE_RECLAIM_H
#define SHIKIRI_APP_IDLE_RECLAIM_H

#include "shikiri/app/service.h"
#include "shikiri/mirror/index.h"

#define SHK_IDLE_WARNING_MS 300000

/* Zeroed: no pod is idle. */
struct shk_idle_pods {
	struct shk_index samples;
	bool only_reports; /* nothing is evicted, so there is no warning to wait for */
};

bool shk_idle_is_reclaimable(const struct shk_idle_pods *idle, const struct shk_alloc *alloc,
			     int64_t now_ms);

/* Puts a running cooldown before the headline. */
void shk_cooldown_explain(const struct shk_edition *edition, const struct shk_pod *pod,
			  struct shk_arena *arena, struct shk_explanation *out);

#endif
