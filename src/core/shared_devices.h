/* shared_devices.h - what claims take of a DRA device with allowMultipleAllocations (private).
 *
 * A pool counts such a device in replicas. These are its shares, or else thousandths of its memory.
 */
#ifndef SHIKIRI_CORE_SHARED_DEVICES_H
#define SHIKIRI_CORE_SHARED_DEVICES_H

#include "shikiri/core/node.h"

/* 1 for a device that is not shared. */
int64_t shk_device_replicas(const struct shk_device *device);
/* How many of those these claims use together. */
int64_t shk_device_replicas_used(const struct shk_device *device, struct shk_consumption used);
/* How many of the pool's replicas `count` devices with this charge take. Accepts a NULL charge. */
int64_t shk_pool_replicas_taken(const struct shk_pool *pool, int64_t count,
				const struct shk_charge *charge);

/* What kube-scheduler allocates for a request. Returns false if the device's policies forbid it. */
bool shk_device_consumption(const struct shk_device *device, struct shk_consumption asked,
			    struct shk_consumption *ret_taken);
struct shk_consumption shk_result_consumption(const struct shk_device_result *result);
/* Adds one claim, which counts as at least one share. Returns whether the device holds them all. */
bool shk_device_consume(const struct shk_device *device, struct shk_consumption taken,
			struct shk_consumption *used);
/* What the residents' claims use of each device. ret_used is parallel to the devices. */
void shk_devices_consumed(const struct shk_node_devices *devices,
			  const struct shk_resident *residents, size_t n,
			  struct shk_consumption *ret_used);
/* By shares if the device has them, or else by memory. A claim that takes neither pays for all. */
struct shk_charge shk_device_charge(const struct shk_device *device,
				    const struct shk_weight *weight, struct shk_consumption taken);

#endif
