/* given.h - what DRA has given a pod, and the node as these devices make it. Pure.
 *
 * Before bind is called, the scheduler's allocator has picked the devices and written them into the
 * pod's ResourceClaims. From then on they count, and not what the pod asked for: its charge, its
 * wall towards others and its place in the books come from them. */
#ifndef SHIKIRI_CORE_GIVEN_H
#define SHIKIRI_CORE_GIVEN_H

#include "shikiri/core/request.h"
#include "shikiri/core/view.h"

/* A device, or some shares of it. */
struct shk_gift {
	const char *resource; /* as which it counts */
	const char *claim;    /* shk_claims_key */
	const struct shk_device *device;
	struct shk_weight weight; /* of all of it, and */
	struct shk_charge charge; /* what was taken */
	struct shk_consumption consumed;
};

struct shk_gifts {
	const struct shk_gift *items;
	size_t n;
	bool is_whole; /* all claims of the pod say what it was given, if only nothing of ours */
	bool covers_names; /* what containers name and no device plugin gives is among them */
	bool are_picked;   /* it is where they have the resource */
};

/* Devices that the node's slices don't list cost a whole card each. */
struct shk_gifts shk_gifts_find(const struct shk_view *view, const struct shk_pod *pod,
				const struct shk_node *node, struct shk_arena *arena);
/* In the place of the scheduler's allocator, where there is none. Not whole: too few are free. */
struct shk_gifts shk_gifts_pick(const struct shk_claim *claim, const struct shk_node *node,
				struct shk_arena *arena);

/* The claim asks for its gifts in the place of what DRA serves there, and the returned node has
 * these for it and no others. */
const struct shk_node *shk_gifts_apply(const struct shk_gifts *gifts, const struct shk_view *view,
				       const struct shk_node *node, struct shk_arena *arena,
				       struct shk_claim *claim);

/* The ledger does not store what a claim takes of a shared device, so this reads it from the pod's
 * claims. Returns whether the allocation has changed. */
bool shk_alloc_read_consumption(const struct shk_view *view, const struct shk_pod *pod,
				struct shk_arena *arena, struct shk_alloc *alloc);

/* The devices of such a node, for the allocation. */
const struct shk_device *shk_gifts_devices(const struct shk_node_base *base,
					   struct shk_arena *arena, size_t *ret_n);
/* Whether one of the pool's devices, which were given, is the allocation's already. */
bool shk_gifts_meet(const struct shk_node_base *base, const struct shk_pool *pool,
		    const struct shk_alloc *alloc);
/* Whether the allocation has the device, or one that shares its hardware. listed: the node's. */
bool shk_device_is_used_by(const struct shk_node_devices *listed, const struct shk_device *device,
			   const struct shk_alloc *alloc);
/* How many whole GPUs that a pod has exclusively are also used by another trust domain. */
size_t shk_node_device_conflicts(const struct shk_node *node);

#endif
