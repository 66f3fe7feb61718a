/* dcgm.h - one response of dcgm-exporter, decoded as it arrives and in bounded memory.
 *
 * Reads the metric names from before and after exporter 4.9.0. */
#ifndef SHIKIRI_WIRE_DCGM_H
#define SHIKIRI_WIRE_DCGM_H

#include "shikiri/base/arena.h"
#include "shikiri/base/str.h"
#include "shikiri/core/resource.h"

#define SHK_DCGM_GPUS_MAX    32
#define SHK_DCGM_DEVICES_MAX 256
#define SHK_DCGM_PODS_MAX    256 /* kept per device */
#define SHK_DCGM_LINE_MAX    ((size_t)64 << 10)
#define SHK_UNKNOWN          (-1) /* a value that is missing or impossible */

enum shk_dcgm_field {
	SHK_DCGM_ENGINE, /* these three: 0 to 1 */
	SHK_DCGM_UTILIZATION,
	SHK_DCGM_CODEC, /* the busier of encoder and decoder */
	SHK_DCGM_MEMORY_MIB,
	SHK_DCGM_CELSIUS, /* from here on: of the GPU, never of a MIG instance */
	SHK_DCGM_WATTS,
	SHK_DCGM_MILLIJOULES,
	SHK_DCGM_XID, /* from here on: integers */
	SHK_DCGM_XID_COUNT,
	SHK_DCGM_REMAP_FAILED,
	SHK_DCGM_DOUBLE_BIT,
	SHK_DCGM_FIELD_COUNT,
};

struct shk_dcgm_pod {
	const char *namespace_;
	const char *name;
};

/* A GPU, or a MIG instance of one. */
struct shk_dcgm_device {
	int64_t gpu;      /* index, below SHK_DCGM_GPUS_MAX */
	int64_t instance; /* -1: the GPU itself */
	const char *uuid; /* of the GPU */
	char profile[SHK_PROFILE_SIZE];
	double values[SHK_DCGM_FIELD_COUNT];
	struct shk_dcgm_pod *pods; /* as labelled; not verified */
	size_t n_pods;
	size_t cap_pods;
	bool xids[SHK_XID_MAX + 1];
	bool is_partitioned;
	bool has_bad_load; /* an impossible utilization, encoder or decoder value */
};

/* Starts zeroed. */
struct shk_dcgm {
	struct shk_arena arena;
	struct shk_dcgm_device *devices[SHK_DCGM_DEVICES_MAX];
	size_t n;
	bool is_truncated; /* a limit was exceeded: do not use the result */
	struct shk_buf line;
};

/* The input may be split anywhere. Unreadable lines are skipped. */
void shk_dcgm_feed(struct shk_dcgm *reading, struct shk_sv bytes);
/* Reads a last line that has no newline. */
void shk_dcgm_end(struct shk_dcgm *reading);
void shk_dcgm_fini(struct shk_dcgm *reading);

/* The device's GPU in a set of GPUs. */
static inline uint32_t shk_dcgm_bit(const struct shk_dcgm_device *device)
{
	return UINT32_C(1) << device->gpu;
}

/* Engine activity or, if that is missing or 0, GPU utilization. May be SHK_UNKNOWN. */
double shk_dcgm_activity(const struct shk_dcgm_device *device);

#endif
