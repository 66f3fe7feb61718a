/* profiler.h - recognizes a DCGM profiler that reports 0 for devices while they work. Pure. */
#ifndef SHIKIRI_TELEMETRY_PROFILER_H
#define SHIKIRI_TELEMETRY_PROFILER_H

#include "shikiri/wire/dcgm.h"

/* A bit for each GPU whose activity is unknown for that reason. product is the node's. */
uint32_t shk_profiler_stuck_gpus(const struct shk_dcgm *reading, const char *product);

#endif
