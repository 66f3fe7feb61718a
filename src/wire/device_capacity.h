/* device_capacity.h - the consumable capacity of DRA devices: shares and memory (private). */
#ifndef SHIKIRI_WIRE_DEVICE_CAPACITY_H
#define SHIKIRI_WIRE_DEVICE_CAPACITY_H

#include <jansson.h>

#include "shikiri/base/arena.h"
#include "shikiri/core/devices.h"

/* Of a device's capacity, which may be NULL. */
const struct shk_request_policies *device_policies_read(struct shk_arena *arena,
							const json_t *capacity);
/* Of a request's capacity, which may be NULL. */
struct shk_consumption device_capacity_requests_read(const json_t *capacity);

#endif
