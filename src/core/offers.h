/* offers.h - pools of what DRA gives out on a node, beside those of the device plugin (private).
 *
 * A class's devices overlap with another's, and a card with the slices that it could be cut into.
 * So what there is, and what is left of it, is counted device by device. */
#ifndef SHIKIRI_CORE_OFFERS_H
#define SHIKIRI_CORE_OFFERS_H

#include "weight.h"

/* A bit for each device of a node. */
struct shk_device_set {
	uint64_t bits[SHK_NODE_DEVICES_MAX / 64];
};

static inline bool shk_device_set_has(const struct shk_device_set *set, size_t device)
{
	return set->bits[device / 64] >> device % 64 & 1;
}

static inline void shk_device_set_add(struct shk_device_set *set, size_t device)
{
	set->bits[device / 64] |= UINT64_C(1) << device % 64;
}

/* Whether its user shares hardware with others, on this node or on the same host. */
static inline bool shk_offers_is_soft(const struct shk_device *device)
{
	return device->is_shared || device->is_virtual;
}

/* Whether the device is a whole GPU, not a MIG slice. */
bool shk_offers_is_whole(const struct shk_device *device);
/* Of two devices of one GPU: whether they share hardware. */
bool shk_offers_overlap(const struct shk_device *a, const struct shk_device *b);
/* Adds the device and those that overlap it, unless it allows multiple allocations. */
void shk_offers_take(const struct shk_node_devices *devices, size_t device,
		     struct shk_device_set *taken);
/* The devices that the residents make unavailable. */
struct shk_device_set shk_offers_taken(const struct shk_node_devices *devices,
				       const struct shk_resident *residents, size_t n);

/* What the node's slices list, of our drivers. */
struct shk_node_devices shk_offers_devices(const struct shk_scale *scale,
					   const struct shk_node_context *context,
					   struct shk_arena *arena);
/* The same of all other drivers. */
struct shk_node_devices shk_offers_other_devices(const struct shk_node_context *context,
						 struct shk_arena *arena);
/* The node as its devices tell, where no labels do. */
void shk_offers_describe(const struct shk_node_devices *devices, struct shk_gpu_labels *gpu);
/* A pool for each name that DRA serves there: where the device plugin has any of it, it doesn't.
 * Returns how many there are then; they are sorted. */
size_t shk_offers_add(const struct shk_node_devices *devices, const struct shk_policy *policy,
		      struct shk_arena *arena, struct shk_pool *pools, size_t n_pools);
/* What the residents' devices leave of the base's. */
void shk_offers_occupy(const struct shk_node_base *base, const struct shk_resident *residents,
		       size_t n_residents, struct shk_occupancy *pools);

/* Where the device stands in the base; n when it isn't there. */
size_t shk_offers_find(const struct shk_node_devices *devices, const char *driver, const char *pool,
		       const char *name);
/* Whether they are one pool, or two DRA pools with a device in common. b may be NULL. */
bool shk_offers_share_devices(const struct shk_pool *a, const struct shk_pool *b);
/* Whether the allocation is in the pool, or in one that shares devices with it. */
bool shk_offers_is_held_by(const struct shk_node_base *base, const struct shk_pool *pool,
			   const struct shk_alloc *alloc);
/* Kind, weight and whether it is what its name promises, from its devices. */
void shk_offers_judge(const struct shk_node_devices *devices, struct shk_pool *pool);
/* The GPU-equivalents of one unit, in parts. */
int64_t shk_offers_price(const struct shk_weight *weight);
/* Whether the allocation has DRA devices, and all of them are tainted. */
bool shk_offers_are_tainted(const struct shk_node_devices *devices, const struct shk_alloc *alloc);

/* NVIDIA's driver lists one device of this type on each node, for monitoring. It is no GPU, and the
 * driver refuses to prepare it for a claim without adminAccess. */
bool shk_device_is_admin(const struct shk_device *device);
bool shk_result_is_admin_device(const struct shk_device_result *result,
				const struct shk_node_base *base);

#endif
