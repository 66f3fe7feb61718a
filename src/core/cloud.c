/* cloud.c - describes a node without GPU Feature Discovery by its cloud provider's labels.
 *
 * Only the number of physical GPUs reveals time-slicing: capacity is then a multiple of it. So that
 * number is never taken from capacity, except under GKE's own device plugin, which labels every
 * form of sharing. A node whose number stays unknown is inconsistent. */
#include "gpu_labels.h"

#include <string.h>

#include "shikiri/core/cloud_table.h"
#include "shikiri/base/str.h"
#include "shikiri/base/units.h"

#define GKE     "cloud.google.com/gke-"
#define ALIBABA "aliyun.accelerator/nvidia_"

static const struct {
	const char *name;
	const char *count;
} accelerator_labels[] = {
    {GKE "accelerator", GKE "accelerator-count"},
    {"eks.amazonaws.com/instance-gpu-name", "eks.amazonaws.com/instance-gpu-count"},
    {"karpenter.k8s.aws/instance-gpu-name", "karpenter.k8s.aws/instance-gpu-count"},
    {"gpu.nvidia.com/class", "gpu.nvidia.com/count"}, /* CoreWeave */
};

struct shk_pair shk_model_label(const struct shk_labels *labels)
{
	const char *key = "nvidia.com/gpu.product";

	for (size_t i = 0; i < sizeof accelerator_labels / sizeof accelerator_labels[0]; i++) {
		if (!shk_label_text(labels, key))
			key = accelerator_labels[i].name;
	}
	if (!shk_label_text(labels, key))
		key = ALIBABA "name";
	return (struct shk_pair){key, shk_label_text(labels, key)};
}

/* The node's row or NULL. *ret_count is left alone if no label gives the number of GPUs. */
static const struct shk_cloud_gpus *identify(const struct shk_labels *labels, int64_t *ret_count)
{
	const struct shk_cloud_gpus *row =
	    shk_cloud_instance_type(shk_label_text(labels, "node.kubernetes.io/instance-type"));

	if (row) {
		*ret_count = row->count;
		return row;
	}
	for (size_t i = 0; i < sizeof accelerator_labels / sizeof accelerator_labels[0]; i++) {
		row = shk_cloud_accelerator(shk_label_text(labels, accelerator_labels[i].name));
		if (row) {
			(void)shk_label_number(labels, accelerator_labels[i].count, ret_count);
			return row;
		}
	}
	return NULL;
}

/* Alibaba Cloud copies nvidia-smi's answers into labels, so its nodes need no table. */
static struct shk_cloud_gpus read_alibaba(const struct shk_labels *labels, int64_t *ret_count)
{
	struct shk_cloud_gpus row = {.product = shk_label_text(labels, ALIBABA "name")};
	const char *memory = shk_label_text(labels, ALIBABA "mem"); /* "23028MiB" */
	size_t n_digits = memory ? strspn(memory, "0123456789") : 0;
	int64_t mib = 0;

	if (n_digits > 0 && n_digits < 8 && strcmp(memory + n_digits, "MiB") == 0 &&
	    shk_quantity_integer((struct shk_sv){memory, n_digits}, &mib))
		row.memory_gib = (int)((mib + 1023) / 1024);
	(void)shk_label_number(labels, ALIBABA "count", ret_count);
	return row;
}

static bool runs_gke_plugin(const struct shk_labels *labels)
{
	return shk_label_text(labels, GKE "accelerator") &&
	       !shk_labels_get(labels, "gke-no-default-nvidia-gpu-device-plugin") &&
	       !shk_labels_get(labels, "nvidia.com/gpu.deploy.device-plugin") &&
	       !shk_labels_get(labels, "nvidia.com/device-plugin.config");
}

static int64_t gpu_capacity(const struct shk_node_facts *facts)
{
	for (size_t i = 0; i < facts->n_resources; i++) {
		if (shk_str_equals(facts->resources[i].resource, SHK_RESOURCE_GPU))
			return facts->resources[i].capacity;
	}
	return 0;
}

/* GKE offers GPUs x partitions x clients. 0 if that gives no number of GPUs that GKE attaches:
 * a power of two, up to most. */
static int64_t count_on_gke(const struct shk_node_facts *facts, int64_t partitions, int most)
{
	int64_t clients = shk_label_text(&facts->labels, GKE "gpu-sharing-strategy") ? 0 : 1;

	(void)shk_label_number(&facts->labels, GKE "max-shared-clients-per-gpu", &clients);
	for (int64_t count = 1; count <= most; count *= 2) {
		if (count * partitions * clients == gpu_capacity(facts))
			return count;
	}
	return 0;
}

static void set_count(const struct shk_node_facts *facts, const struct shk_cloud_gpus *row,
		      int64_t count, struct shk_gpu_labels *gpu)
{
	const char *partition = shk_label_text(gpu->labels, GKE "gpu-partition-size");
	int64_t devices_each;

	if (partition && !*gpu->profile && !gpu->told.mig_profile) {
		gpu->profile = partition;
		gpu->strategy = "single";
	}
	devices_each = shk_devices_per_card(gpu);
	if (count == 0 && runs_gke_plugin(gpu->labels))
		count = count_on_gke(facts, devices_each, row->count);
	gpu->count = count * devices_each;
	gpu->has_count = gpu->count > 0;
	if (gpu->has_count && !gpu->has_replicas) {
		gpu->has_replicas = true;
		gpu->replicas = 1;
	}
}

void shk_cloud_apply(const struct shk_node_facts *facts, struct shk_gpu_labels *gpu)
{
	int64_t count = 0;
	struct shk_cloud_gpus alibaba;
	const struct shk_cloud_gpus *row;

	if ((gpu->has_product && gpu->has_count) || gpu->disagreement)
		return;
	row = identify(gpu->labels, &count);
	if (!row) {
		alibaba = read_alibaba(gpu->labels, &count);
		row = &alibaba;
	}
	if (!row->product)
		return;
	if (!gpu->has_product) {
		gpu->has_product = true;
		gpu->product = row->product;
		gpu->card = shk_card_find(gpu->product, &gpu->told);
	}
	if (gpu->card.gib == 0 && shk_str_equals(gpu->product, row->product))
		gpu->card.gib = row->memory_gib;
	/* Under mixed, replicas of the unpartitioned GPUs could hide below the count. */
	if (!gpu->has_count && !shk_str_equals(gpu->strategy, "mixed"))
		set_count(facts, row, count, gpu);
}
