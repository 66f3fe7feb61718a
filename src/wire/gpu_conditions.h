/* gpu_conditions.h - the node conditions by which health agents report GPU faults. */
#ifndef SHIKIRI_WIRE_GPU_CONDITIONS_H
#define SHIKIRI_WIRE_GPU_CONDITIONS_H

#include "shikiri/base/arena.h"

/* Lines of evidence, or NULL. Each hardware XID has its own, so that an uncordon dismisses only
 * those named so far. Any string may be NULL. */
const char *gpu_condition_evidence(const char *type, const char *status, const char *message,
				   struct shk_arena *arena);

#endif
