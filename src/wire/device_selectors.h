/* device_selectors.h - which DRA devices a request can get: CEL selectors, attributes, taints and
 * tolerations. Private to wire. */
#ifndef SHIKIRI_WIRE_DEVICE_SELECTORS_H
#define SHIKIRI_WIRE_DEVICE_SELECTORS_H

#include "shikiri/core/devices.h"

#include "fields.h"

/* Each function takes the JSON list of that name, or NULL. */

/* As in struct shk_device_class. capacity is a request's object of that name, or NULL: each of its
 * amounts becomes one more selector. */
const char *device_selectors_read(struct shk_arena *arena, const json_t *selectors,
				  const json_t *capacity);
/* These two are objects. The device's driver and is_shared must be set. */
void device_attributes_read(struct shk_arena *arena, const json_t *attributes,
			    const json_t *capacity, struct shk_device *device);
void device_taints_read(struct shk_arena *arena, const json_t *taints, struct shk_device *device);
void device_tolerations_read(struct shk_arena *arena, const json_t *tolerations,
			     struct shk_device_ask *ask);

#endif
