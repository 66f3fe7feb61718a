/* blocked_lenders.h - finds the tenants for whose guarantee reclaim can evict nothing. */
#ifndef SHIKIRI_APP_BLOCKED_LENDERS_H
#define SHIKIRI_APP_BLOCKED_LENDERS_H

#include "reclaim_preview.h"

struct shk_blocked_lender {
	const char *tenant; /* borrowed from the plan */
	unsigned hindrances;
	bool is_only_by_pdb; /* for some entry, nothing else is in the way */
	/* A sentence about its first entry that guaranteed pods keep from every node; or NULL. */
	const char *by_guaranteed_pods;
};

struct shk_blocked_lenders {
	struct shk_blocked_lender *items; /* some may have no hindrances */
	size_t n;
};

/* The work is bounded, so it may miss some: it tries the first entry of each tenant, then the
 * second, and so on. */
struct shk_blocked_lenders shk_blocked_lenders_find(const struct shk_service *service,
						    const struct shk_pending_plan *plan,
						    int64_t now_s, struct shk_arena *arena);

#endif
