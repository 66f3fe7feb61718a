/* allocator.h - what a pod would get on a node before kube-scheduler has allocated its DRA devices:
 * which alternative of each request, the cost, and which devices. Pure. */
#ifndef SHIKIRI_CORE_ALLOCATOR_H
#define SHIKIRI_CORE_ALLOCATOR_H

#include "shikiri/core/request.h"

struct shk_choice; /* private to core */

/* Made once for a pod, and filled for one node after another. One thread at a time. */
struct shk_estimate {
	const struct shk_claim *claim;
	const struct shk_node *node;
	/* Only resources, claims, model and, once priced, charge. The resources are those of the
	 * alternatives that the pod gets on the node. */
	struct shk_alloc alloc;
	const struct shk_terms *terms; /* parallel to them */
	size_t most_resources;         /* on any node */
	int64_t n_skipped;             /* alternatives before the chosen ones */
	struct shk_vector named;       /* what containers request by resource name */
	struct shk_basket basket;
	struct shk_claim_charge *charges; /* these two are parallel to the claim's requests */
	struct shk_choice *choices;
	struct shk_matcher *matcher; /* NULL without requests */
};

struct shk_estimate shk_estimate_new(const struct shk_claim *claim, struct shk_arena *arena);
void shk_estimate_on(struct shk_estimate *estimate, const struct shk_node *node);
/* Fills alloc.charge. Returns false on overflow. */
bool shk_estimate_price(struct shk_estimate *estimate);
/* All three steps. ret_alloc is written even on overflow. */
bool shk_estimate_cost(const struct shk_claim *claim, const struct shk_node *node,
		       struct shk_arena *arena, struct shk_alloc *ret_alloc);

/* A pool as one pod can use it. Numbers above the pod's request may be cut to that request. */
struct shk_supply {
	int64_t capacity;
	int64_t allocatable;
	int64_t free;
};

/* resource is an index into alloc.resources; pool may be NULL. */
struct shk_supply shk_estimate_supply(const struct shk_estimate *estimate, size_t resource,
				      const struct shk_pool *pool);
/* Whether the node lacks the devices of a claim that is allocated already. */
bool shk_estimate_is_elsewhere(const struct shk_estimate *estimate);

struct shk_pick {
	uint16_t device;  /* index into the node's devices */
	uint16_t request; /* index into the claim's requests; n_requests: named by a container */
};

/* What the pick takes of its device, if that is shared. */
struct shk_consumption shk_estimate_consumption(const struct shk_estimate *estimate,
						struct shk_pick pick);
/* Picks free devices of a DRA pool, except for claims that have theirs. ret_picks has room for
 * SHK_NODE_DEVICES_MAX. Returns false if too few are free. */
bool shk_estimate_pick(const struct shk_estimate *estimate, const struct shk_pool *pool,
		       struct shk_pick *ret_picks, size_t *ret_n);

#endif
