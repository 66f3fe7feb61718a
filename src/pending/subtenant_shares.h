/* subtenant_shares.h - the order among a tenant's subtenants, for the queue and the quota gate. */
#ifndef SHIKIRI_PENDING_SUBTENANT_SHARES_H
#define SHIKIRI_PENDING_SUBTENANT_SHARES_H

#include "least_charge.h"
#include "rank.h"
#include "shikiri/core/fair_share.h"

struct subtenant_shares {
	struct least_charges charges;
	int64_t now_s;
	struct shk_map index; /* name -> index into items */
	struct shk_fair_share *items;
	size_t cap;
};

void subtenant_shares_init(struct subtenant_shares *shares, const struct shk_view *view,
			   int64_t now_s, struct shk_arena *arena);
/* Returns the subtenant's share, and then counts the pod as if it had started. With pods given by
 * rank, the shares therefore order the subtenants as they would alternate. */
double subtenant_shares_take(struct subtenant_shares *shares, const struct shk_tenant *subtenant,
			     const struct shk_claim *claim);

/* Like compare_ranks, but within one priority the smaller share is first. */
static inline int compare_in_tenant(struct rank a, double share_a, struct rank b, double share_b)
{
	if (a.priority == b.priority && (share_a < share_b || share_a > share_b))
		return share_a < share_b ? -1 : 1;
	return compare_ranks(a, b);
}

#endif
