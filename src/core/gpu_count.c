#include "shikiri/core/gpu_count.h"

#include "gpu_labels.h"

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
