/* held_devices.h - which DRA devices besides GPUs are allocated, and for which request. Pure.
 *
 * A driver may withdraw the attributes of such a device while a pod has it. kube-scheduler does not
 * notice, because it evaluates selectors only on free devices. */
#ifndef SHIKIRI_CORE_HELD_DEVICES_H
#define SHIKIRI_CORE_HELD_DEVICES_H

#include "shikiri/core/view.h"

/* Set the first two and zero the rest. The first look-up reads all ResourceClaims. */
struct shk_held_devices {
	const struct shk_view *view;
	struct shk_arena *arena;
	struct shk_device_result *items;
	size_t n;
	size_t cap;
	bool is_read;
};

/* NULL if the device is free, shared or a GPU. */
const struct shk_device_result *shk_held_devices_find(struct shk_held_devices *held,
						      const struct shk_device *device);
/* A new version of a slice, in which held devices keep the attributes that they have lost since the
 * version before. It borrows from both. */
struct shk_slice shk_held_devices_keep_attributes(struct shk_held_devices *held,
						  const struct shk_slice *slice,
						  const struct shk_slice *before);

#endif
