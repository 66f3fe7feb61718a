/* attribution.h - what an exporter's response proves about one allocation on its node. Pure. */
#ifndef SHIKIRI_TELEMETRY_ATTRIBUTION_H
#define SHIKIRI_TELEMETRY_ATTRIBUTION_H

#include "shikiri/core/node.h"
#include "shikiri/wire/dcgm.h"

struct shk_attribution {
	double activity; /* these two: SHK_UNKNOWN if a device is shared or has no value */
	int64_t memory_mib;
	double codec; /* the busiest encoder or decoder; 0 if unknown */
	int64_t n_devices;
	bool is_quiet; /* every device that the pod may use is below idle.below */
};

/* Whether the exporter's labels or a ResourceClaim give the device to the pod. */
bool shk_attribution_holds(const struct shk_alloc *alloc, const struct shk_dcgm_device *device);
/* doubtful: the GPUs whose values cannot be trusted, a bit each. */
struct shk_attribution shk_attribute(const struct shk_dcgm *reading, uint32_t doubtful,
				     const struct shk_node *node, const struct shk_alloc *alloc);

#endif
