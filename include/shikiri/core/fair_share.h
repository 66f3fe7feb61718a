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

/* tenant NULL: it has no document. */
bool shk_fair_share_has_guarantee(const struct shk_tenant *tenant);
int64_t shk_fair_share_weight_micro(const struct shk_tenant *tenant);

/* The tenant need not have a document. */
struct shk_fair_share shk_fair_share_of(const struct shk_view *view, const char *tenant,
					int64_t now_s);

/* A subtenant has no guarantee, so all that it uses counts. */
struct shk_fair_share shk_fair_share_of_subtenant(const struct shk_view *view,
						  const struct shk_tenant *subtenant,
						  int64_t now_s);

static inline double shk_fair_share_value(const struct shk_fair_share *share)
{
	return (share->borrowed + share->recent) / share->weight;
}

/* Fair share by eviction counts only what is borrowed now. This is that amount with parts more, or
 * fewer, divided by the weight. Equal ratios give equal values. */
double shk_present_share(const struct shk_view *view, const char *tenant, int64_t parts);
/* How much of that amount is the allocation's. */
int64_t shk_alloc_borrowed_parts(const struct shk_view *view, const struct shk_alloc *alloc);

/* Borrowing that is older than this no longer counts. */
int64_t shk_borrowing_horizon_s(const struct shk_policy *policy);
/* Notes what each tenant borrows from now on. books are the view's. Every edition calls it as it is
 * published. Drafts do not, so they keep the history of their view. */
void shk_borrowing_record(struct shk_books *books, const struct shk_view *view, int64_t now_s);
/* Rebuilds a history as of now_s: start from a zeroed one, and add each past period in any order.
 * queue.halfLife must be above 0. */
void shk_borrowing_add(struct shk_borrowing *borrowing, const struct shk_policy *policy,
		       int64_t parts, struct shk_period period, int64_t now_s);

#endif
