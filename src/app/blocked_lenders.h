/* blocked_lenders.h - finds the tenants that wait only because of PodDisruptionBudgets. */
#ifndef SHIKIRI_APP_BLOCKED_LENDERS_H
#define SHIKIRI_APP_BLOCKED_LENDERS_H

#include "shikiri/pending/plan.h"

struct shk_blocked_lenders {
	const char **tenants; /* borrowed from the plan */
	size_t n;
};

/* Those with an entry within its guarantee, for whose first pod every node that reclaim could free
 * has a protected victim. The work is bounded, so it may miss some: it tries the first entry of
 * each tenant, then the second, and so on. */
struct shk_blocked_lenders shk_blocked_lenders_find(const struct shk_pending_plan *plan,
						    int64_t now_s, struct shk_arena *arena);

#endif
