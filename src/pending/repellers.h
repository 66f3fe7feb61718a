/* repellers.h - whether another pod's anti-affinity selects a pod, whose labels then matter
 * (private). */
#ifndef SHIKIRI_PENDING_REPELLERS_H
#define SHIKIRI_PENDING_REPELLERS_H

#include "shikiri/core/pod_index.h"
#include "shikiri/mirror/edition.h"

struct repellers {
	struct shk_pod_list pods; /* one for each anti-affinity of each namespace */
	int64_t work;             /* so far, in node checks */
};

struct repellers repellers_find(const struct shk_edition *edition, struct shk_arena *arena);
bool repellers_select(struct repellers *repellers, const struct shk_view *view,
		      const struct shk_pod *pod);

#endif
