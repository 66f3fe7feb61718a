/* least_charge.h - the least that a Pending pod can be charged, before its node is known. Pure. */
#ifndef SHIKIRI_PENDING_LEAST_CHARGE_H
#define SHIKIRI_PENDING_LEAST_CHARGE_H

#include "shikiri/core/request.h"

/* The lowest charge for one unit of each resource, on any GPU model and on each. */
struct least_charges {
	const struct shk_view *view;
	struct shk_arena *arena;
	struct shk_map index; /* "REFUSED_PARTS RESOURCE MODEL" -> index into items */
	struct least_offer *items;
	size_t cap;
	struct shk_map labelled;  /* product label -> its first node in the view */
	struct shk_map ambiguous; /* the product labels that nodes of several variants have */
};

void least_charges_init(struct least_charges *charges, const struct shk_view *view,
			struct shk_arena *arena);
/* Makes each resource count as many GPU-equivalents as on the nodes where it counts most. */
void least_charges_take_largest(struct least_charges *charges);
/* An allocation for shk_measure_take. Its model is "" unless the pod's selectors fix it. A
 * request counts with its cheapest alternative, and only if pays_for, which is asked once for each
 * ResourceClaim, returns true. */
struct shk_alloc least_charge(const struct least_charges *charges, const struct shk_claim *claim,
			      bool (*pays_for)(void *context,
					       const struct shk_device_request *request),
			      void *context);
/* What n such allocations leave free on new nodes like the largest that there is, or else nothing.
 * The allocation is the claim's least charge. */
struct shk_alloc least_spare(const struct least_charges *charges, const struct shk_claim *claim,
			     const struct shk_alloc *alloc, int64_t n);

#endif
