/* fair_share.h - how much a tenant borrows for its weight. The queue serves the smallest share
 * first. Pure. */
#ifndef SHIKIRI_CORE_FAIR_SHARE_H
#define SHIKIRI_CORE_FAIR_SHARE_H

#include "shikiri/core/view.h"

/* Amounts are GPU-equivalents. */
struct shk_fair_share {
	double borrowed; /* now; a tenant without a guarantee borrows all that it uses */
	double recent;   /* the average of that, which decays with queue.halfLife */
	double weight;
};

/* In millionths. tenant NULL: it has no document. */
int64_t shk_fair_share_weight_micro(const struct shk_tenant *tenant);

/* The tenant need not have a document. */
struct shk_fair_share shk_fair_share_of(const struct shk_view *view, const char *tenant,
					int64_t now_s);

static inline double shk_fair_share_value(const struct shk_fair_share *share)
{
	return (share->borrowed + share->recent) / share->weight;
}

#endif
