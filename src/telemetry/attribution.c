#include "attribution.h"

#include <string.h>

struct totals {
	double below;
	uint32_t doubtful;
	int64_t n;
	double activity;
	double memory_mib;
	double codec;
	bool is_busy; /* or not known to be quiet */
};

static double add_known(double sum, double value)
{
	return sum < 0 || value < 0 ? SHK_UNKNOWN : sum + value;
}

static void add_device(struct totals *totals, const struct shk_dcgm_device *device)
{
	double activity =
	    (totals->doubtful & shk_dcgm_bit(device)) ? SHK_UNKNOWN : shk_dcgm_activity(device);

	totals->n++;
	totals->activity = add_known(totals->activity, activity);
	totals->memory_mib = add_known(totals->memory_mib, device->values[SHK_DCGM_MEMORY_MIB]);
	totals->is_busy |=
	    activity < 0 || activity >= totals->below || device->has_bad_load ||
	    device->values[SHK_DCGM_CODEC] >= totals->below ||
	    (device->instance < 0 && device->values[SHK_DCGM_UTILIZATION] >= totals->below);
	if (device->values[SHK_DCGM_CODEC] > totals->codec)
		totals->codec = device->values[SHK_DCGM_CODEC];
}

bool shk_attribution_holds(const struct shk_alloc *alloc, const struct shk_dcgm_device *device)
{
	if (device->is_partitioned)
		return false;
	/* DRA names whole GPUs, so the exporter need not. */
	for (size_t i = 0; i < alloc->n_devices && device->instance < 0; i++) {
		if (shk_str_equals(alloc->devices[i].uuid, device->uuid) &&
		    !*alloc->devices[i].profile)
			return true;
	}
	for (size_t i = 0; i < device->n_pods; i++) {
		if (strcmp(device->pods[i].name, alloc->name) == 0 &&
		    strcmp(device->pods[i].namespace_, alloc->namespace_) == 0)
			return true;
	}
	return false;
}

static bool has_other_holder(const struct shk_node *node, const struct shk_alloc *alloc,
			     const struct shk_dcgm_device *device)
{
	for (size_t i = 0; i < node->n_residents; i++) {
		if (node->residents[i].alloc != alloc &&
		    shk_attribution_holds(node->residents[i].alloc, device))
			return true;
	}
	return false;
}

static bool is_in_pool(const struct shk_pool *pool, const struct shk_dcgm_device *device)
{
	struct shk_resource slice;

	if (pool->kind == SHK_POOL_SHARED)
		return device->instance < 0 && !device->is_partitioned;
	return device->instance >= 0 &&
	       (!*pool->name.profile ||
		(shk_profile_parse(device->profile, &slice) &&
		 slice.compute == pool->name.compute && slice.gib == pool->name.gib));
}

/* The exporter names an arbitrary holder of a shared GPU, so only the whole pool is evidence. */
static bool is_pool_quiet(const struct shk_dcgm *reading, const struct shk_pool *pool,
			  struct totals totals)
{
	if (!pool || !shk_pool_is_soft(pool->kind))
		return false;
	for (size_t i = 0; i < reading->n; i++) {
		if (is_in_pool(pool, reading->devices[i]))
			add_device(&totals, reading->devices[i]);
	}
	if (totals.n == 0 || totals.is_busy)
		return false;
	return pool->devices ? totals.n >= (int64_t)pool->n_devices
			     : totals.n * pool->weight.replicas >= pool->capacity;
}

struct shk_attribution shk_attribute(const struct shk_dcgm *reading, uint32_t doubtful,
				     const struct shk_node *node, const struct shk_alloc *alloc)
{
	struct shk_attribution result = {.activity = SHK_UNKNOWN, .memory_mib = SHK_UNKNOWN};
	struct totals totals = {.below = (double)node->base->policy->idle.below_micro / 1e6,
				.doubtful = doubtful};
	bool is_shared = false;

	for (size_t i = 0; i < alloc->resources.n; i++) {
		const struct shk_amount *amount = &alloc->resources.items[i];
		const struct shk_pool *pool = shk_node_pool(node->base, amount->resource);

		if (shk_pool_is_soft(amount->kind) || (pool && shk_pool_is_soft(pool->kind))) {
			result.is_quiet =
			    alloc->resources.n == 1 && is_pool_quiet(reading, pool, totals);
			return result;
		}
		result.n_devices += amount->count;
		/* Without reliable labels, only surplus capacity reveals time slicing. */
		is_shared |=
		    node->base->contradiction && pool && pool->capacity > (int64_t)reading->n;
	}
	for (size_t i = 0; i < reading->n; i++) {
		if (!shk_attribution_holds(alloc, reading->devices[i]))
			continue;
		add_device(&totals, reading->devices[i]);
		is_shared = is_shared || has_other_holder(node, alloc, reading->devices[i]);
	}
	if (totals.n == 0 || totals.n < result.n_devices)
		return result;
	result.is_quiet = !totals.is_busy;
	if (!is_shared) {
		result.activity =
		    totals.activity < 0 ? SHK_UNKNOWN : totals.activity / (double)totals.n;
		result.memory_mib = (int64_t)totals.memory_mib;
		result.codec = totals.codec;
	}
	return result;
}
