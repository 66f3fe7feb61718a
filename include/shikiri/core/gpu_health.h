/* gpu_health.h - the evidence against a node's GPUs, and when it expires. Pure. */
#ifndef SHIKIRI_CORE_GPU_HEALTH_H
#define SHIKIRI_CORE_GPU_HEALTH_H

#include "shikiri/core/gpu_fault.h"

/* No string is NULL. */
struct shk_gpu_health {
	const char *node;
	const char *boot_id;
	const struct shk_gpu_fault *evidence;     /* NULL: healthy */
	const struct shk_gpu_fault *acknowledged; /* faults that an uncordon dismissed */
	bool is_cordoned;
};

/* What the node and its exporter show now. */
struct shk_gpu_findings {
	const char *boot_id; /* NULL: unknown */
	const struct shk_gpu_fault *faults;
	bool is_complete;   /* a hardware fault that is not listed is gone, not just unreported */
	uint32_t cool_gpus; /* a bit for each GPU with a temperature below the limit */
};

struct shk_gpu_health shk_gpu_health_none(const char *node);
/* Never cordons: the caller knows the limit. Borrows from both arguments. */
struct shk_gpu_health shk_gpu_health_next(const struct shk_gpu_health *before,
					  const struct shk_gpu_findings *seen,
					  struct shk_arena *arena);
struct shk_gpu_health shk_gpu_health_copy(const struct shk_gpu_health *health,
					  struct shk_arena *arena);
bool shk_gpu_health_equals(const struct shk_gpu_health *a, const struct shk_gpu_health *b);

/* Whether a program can raise the XID on a healthy GPU. */
bool shk_xid_is_from_application(int64_t xid);

#endif
