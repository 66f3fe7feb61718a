/* free_gpus.h - counts the Pending pods that do not wait for lack of GPUs, for metrics. */
#ifndef SHIKIRI_APP_FREE_GPUS_H
#define SHIKIRI_APP_FREE_GPUS_H

#include "shikiri/pending/plan.h"

/* Pending pods whose request is covered by the free devices of all the nodes that they select and
 * tolerate, taken together, unless they are behind a reservation. A lower bound: the count stops
 * after 200,000 node checks. */
int64_t shk_free_gpus_count_pending(const struct shk_edition *edition,
				    const struct shk_pending_plan *plan, struct shk_arena *arena);

#endif
