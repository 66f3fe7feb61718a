#include "shikiri/core/gpu_count.h"

#include "gpu_labels.h"
#include "shikiri/base/units.h"

int64_t shk_node_count_gpus(const struct shk_node_base *base, const struct shk_documents *documents,
			    struct shk_arena *scratch)
{
	struct shk_gpu_labels gpu;
	int64_t devices_each;
	int64_t n = 0;

	for (size_t i = 0; i < base->devices.n; i++)
		n += base->devices.cards[i] == i && *base->devices.items[i]->card;
	shk_gpu_labels_read(scratch, &base->facts->labels, documents, &gpu);
	shk_cloud_apply(base->facts, &gpu);
	devices_each = shk_devices_per_card(&gpu);
	if (gpu.has_count && devices_each > 0 && gpu.count / devices_each > n)
		return gpu.count / devices_each;
	return n;
}

/* Returns the parts of a GPU that the pool takes, if a device is num / den of one. */
static int64_t weigh_pool(const struct shk_pool *pool, int64_t num, int64_t den)
{
	int64_t n = pool->is_dropped ? 0 : shk_max(pool->capacity - pool->overlap, 0);
	int64_t parts = INT64_MAX;

	(void)shk_muldiv(SHK_PARTS, n, num, den, &parts); /* The result is capped anyway. */
	return parts / shk_max(shk_pool_unit_weight(pool).replicas, 1);
}

/* Slices fill their GPUs by compute or by memory, whichever runs out first. A profile's GiB are
 * rounded up, so its share bounds them. */
int64_t shk_node_estimate_gpus(const struct shk_node_base *base,
			       const struct shk_documents *documents, struct shk_arena *scratch)
{
	const struct shk_weight *card = &base->card;
	int64_t stated = shk_node_count_gpus(base, documents, scratch);
	int64_t compute = 0;
	int64_t memory = 0;
	int64_t most;

	for (size_t i = 0; i < base->n_pools; i++) {
		const struct shk_pool *pool = &base->pools[i];
		const struct shk_weight *each = &pool->weight;
		int64_t share;

		/* A DRA pool has the weight of its largest device, and an unknown device counts as
		 * a GPU. */
		if (stated > 0 && (pool->devices || !each->known))
			continue;
		share = each->known ? weigh_pool(pool, each->share_num, each->share_den)
				    : weigh_pool(pool, 1, 1);
		compute =
		    shk_add_saturated(compute, each->known && each->slices > 0 && card->slices > 0
						   ? weigh_pool(pool, each->slices, card->slices)
						   : share);
		if (each->known && card->gib > 0)
			memory = shk_add_saturated(
			    memory, shk_min(weigh_pool(pool, each->gib, card->gib), share));
	}
	most = shk_max(compute, memory);
	return shk_min(shk_max(stated, most / SHK_PARTS + (most % SHK_PARTS > 0)),
		       SHK_NODE_DEVICES_MAX);
}
