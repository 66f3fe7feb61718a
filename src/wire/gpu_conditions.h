/* gpu_conditions.h - the node conditions by which health agents report GPU faults. */
#ifndef SHIKIRI_WIRE_GPU_CONDITIONS_H
#define SHIKIRI_WIRE_GPU_CONDITIONS_H

#include "shikiri/core/gpu_fault.h"

/* Any string may be NULL. */
struct gpu_condition {
	const char *type;
	const char *status;
	const char *reason;
	const char *message;
};

/* Adds its evidence. Each hardware XID is a fault of its own, so that an uncordon dismisses only
 * those named so far. */
void gpu_condition_read(const struct gpu_condition *condition, struct shk_gpu_faults *faults,
			struct shk_arena *arena);

#endif
