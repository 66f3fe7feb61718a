/* guarantee_total.h - a tenant's guarantees of single resources, added up for reports. Pure. */
#ifndef SHIKIRI_CORE_GUARANTEE_TOTAL_H
#define SHIKIRI_CORE_GUARANTEE_TOTAL_H

#include "shikiri/core/quota.h"

/* In parts of GPU-equivalents. */
struct shk_guarantee_total {
	int64_t guaranteed;
	int64_t lent;
};

/* The part of the guarantee that others may borrow now. */
int64_t shk_limit_lent(const struct shk_limit *limit);

/* Zero unless the sum is exact: each guarantee must count devices of one size, which are in service
 * and which no other guarantee counts. */
struct shk_guarantee_total shk_guarantee_total(const struct shk_books *books,
					       const struct shk_limit *limits, size_t n,
					       struct shk_arena *arena);

#endif
