#include "profiler.h"

#include <string.h>

#define NOISE 0.001 /* an engine field below this reads as 0 */

/* Estimates of a little more than each model draws while a process holds it without working. */
static double working_watts(const char *product)
{
	static const struct {
		const char *model;
		double watts;
	} models[] = {{"A30", 70}, {"A100", 110}, {"A800", 110}, {"B200", 280}, {"B300", 280}};

	for (size_t i = 0; i < sizeof models / sizeof models[0]; i++) {
		if (strstr(product, models[i].model))
			return models[i].watts;
	}
	return 160;
}

/* The GPUs that have the engine field, and on which every device has it at 0. */
static uint32_t find_silent(const struct shk_dcgm *reading)
{
	uint32_t profiled = 0;
	uint32_t active = 0;

	for (size_t i = 0; i < reading->n; i++) {
		const struct shk_dcgm_device *device = reading->devices[i];

		if (device->values[SHK_DCGM_ENGINE] >= 0)
			profiled |= shk_dcgm_bit(device);
		if (device->values[SHK_DCGM_ENGINE] >= NOISE)
			active |= shk_dcgm_bit(device);
	}
	return profiled & ~active;
}

uint32_t shk_profiler_stuck_gpus(const struct shk_dcgm *reading, const char *product)
{
	uint32_t silent = find_silent(reading);
	uint32_t dependent = 0;
	bool is_stuck = false;

	for (size_t i = 0; i < reading->n; i++) {
		const struct shk_dcgm_device *gpu = reading->devices[i];
		double utilization = gpu->values[SHK_DCGM_UTILIZATION];

		if (gpu->instance >= 0 || !(silent & shk_dcgm_bit(gpu)))
			continue;
		if (!gpu->is_partitioned && utilization >= 0) {
			is_stuck |= utilization > 0;
			continue;
		}
		dependent |= shk_dcgm_bit(gpu);
		is_stuck |=
		    utilization > 0 || gpu->values[SHK_DCGM_WATTS] >= working_watts(product);
	}
	return is_stuck ? dependent : 0;
}
