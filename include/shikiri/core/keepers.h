/* keepers.h - whose unlent guarantees keep free GPUs from a borrower, for reports. Pure. */
#ifndef SHIKIRI_CORE_KEEPERS_H
#define SHIKIRI_CORE_KEEPERS_H

#include "shikiri/core/quota.h"

struct shk_keeper {
	const char *tenant;
	const char *unit; /* Of its guarantees that are in the way, this one keeps the most. */
	double share;     /* The shares add up to 1, in proportion to what each tenant keeps. */
};

struct shk_keepers {
	struct shk_keeper *items;
	size_t n;
};

/* Returns the tenants that keep the pool's free devices from the asker of the limits. A guarantee
 * that other free GPUs can meet is not in the way. Names are borrowed from the view. */
struct shk_keepers shk_keepers_find(const struct shk_limits *limits,
				    const struct shk_node_base *base, const struct shk_pool *pool,
				    struct shk_arena *arena);

/* Returns the view as it would be if every tenant lent its whole guarantee in each unit that
 * is_lent accepts. NULL accepts all units. The result borrows from the view. */
struct shk_view shk_view_lend(const struct shk_view *view, int64_t now_s,
			      bool (*is_lent)(const char *unit), struct shk_arena *arena);

#endif
