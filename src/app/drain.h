/* drain.h - the pods that a MIG layout change evicts, or why it evicts none. */
#ifndef SHIKIRI_APP_DRAIN_H
#define SHIKIRI_APP_DRAIN_H

#include "shikiri/core/reclaim.h"
#include "shikiri/core/repartition.h"
#include "shikiri/mirror/edition.h"

struct shk_drain {
	struct shk_victim *victims; /* without the pods that are terminating already */
	size_t n;
	unsigned hindrances; /* unless 0, nothing may be evicted */
};

/* The change may be of an older edition. */
struct shk_drain shk_drain_plan(const struct shk_edition *edition,
				const struct shk_repartition *change,
				const struct shk_running_groups *groups, int64_t now_s,
				struct shk_arena *arena);

#endif
