#include "gpu_labels.h"

#include <stdio.h>
#include <string.h>

#include "shikiri/base/str.h"
#include "shikiri/core/request.h"
#include "shikiri/core/gpu_selector.h"
#include "shikiri/core/whole_gpus.h"

/* A card without MIG, or one that nobody knows, counts like the common MIG card. */
#define COMMON_COMPUTE 7
#define COMMON_UNITS   8

const char *shk_label_text(const struct shk_labels *labels, const char *key)
{
	const char *text = shk_labels_get(labels, key);

	return text && *text ? text : NULL;
}

/* 1..9 digits and nothing else. */
static bool read_number(const char *text, int64_t *ret_value)
{
	size_t len = text ? strlen(text) : 0;
	int64_t value = 0;

	if (len == 0 || len > 9)
		return false;
	for (size_t i = 0; i < len; i++) {
		if (text[i] < '0' || text[i] > '9')
			return false;
		value = value * 10 + (text[i] - '0');
	}
	*ret_value = value;
	return true;
}

bool shk_label_number(const struct shk_labels *labels, const char *key, int64_t *ret_value)
{
	return read_number(shk_labels_get(labels, key), ret_value);
}

/* --- the node's own labels -------------------------------------------------------------------- */

/* Cuts suffix off text in place when it is there. */
static bool cut_suffix(char *text, const char *suffix)
{
	if (!shk_str_ends(text, suffix))
		return false;
	text[strlen(text) - strlen(suffix)] = '\0';
	return true;
}

/* The last "-MIG-" of a product, or NULL. */
static char *find_mig(char *product)
{
	char *found = NULL;

	for (char *at = strstr(product, "-MIG-"); at; at = strstr(at + 1, "-MIG-"))
		found = at;
	return found;
}

static void read_product(struct shk_arena *arena, const char *label, struct shk_gpu_labels *gpu)
{
	struct shk_resource profile = {.kind = SHK_RESOURCE_MALFORMED};
	char *product = shk_arena_strdup(arena, label);

	gpu->has_product = true;
	gpu->product_shared = cut_suffix(product, "-SHARED");
	gpu->product_invalid = cut_suffix(product, "-MIG-INVALID");
	char *mig = find_mig(product);
	if (mig) {
		const char *tail = mig + strlen("-MIG-");

		/* An unreadable profile stays as it is: nothing will weigh it. */
		gpu->profile = shk_profile_parse(tail, &profile)
				   ? shk_arena_strdup(arena, profile.profile)
				   : shk_arena_strdup(arena, tail);
		*mig = '\0';
	}
	gpu->product = product;
}

static const char *read_strategy(const struct shk_labels *labels)
{
	const char *label = shk_labels_get(labels, "nvidia.com/mig.strategy");

	if (shk_str_equals(label, "single"))
		return "single";
	return shk_str_equals(label, "mixed") ? "mixed" : "none";
}

static void read_labels(struct shk_arena *arena, const struct shk_labels *labels,
			struct shk_gpu_labels *gpu)
{
	const char *product = shk_label_text(labels, "nvidia.com/gpu.product");

	if (product)
		read_product(arena, product, gpu);
	gpu->has_count = shk_label_number(labels, "nvidia.com/gpu.count", &gpu->count);
	gpu->has_replicas = shk_label_number(labels, "nvidia.com/gpu.replicas", &gpu->replicas);
	gpu->sharing = shk_sharing_parse(shk_labels_get(labels, "nvidia.com/gpu.sharing-strategy"));
	gpu->strategy = read_strategy(labels);
	(void)shk_label_number(labels, "nvidia.com/gpu.memory", &gpu->memory_mib);
	(void)shk_label_number(labels, "nvidia.com/gpu.slices.gi", &gpu->slices_gi);
}

struct shk_product_row shk_card_find(const char *product, const struct shk_node_facts_doc *told)
{
	const struct shk_product_row *row = shk_product_find(product);

	if (row && row->compute > 0)
		return *row;
	return (struct shk_product_row){
	    .gib = (int)told->memory_gib,
	    .compute = told->compute_slices > 0 ? (int)told->compute_slices : COMMON_COMPUTE,
	    .memory_units = told->memory_slices > 0 ? (int)told->memory_slices : COMMON_UNITS,
	};
}

void shk_gpu_labels_read(struct shk_arena *arena, const struct shk_labels *labels,
			 const struct shk_documents *documents, struct shk_gpu_labels *ret_gpu)
{
	struct shk_gpu_labels gpu = {.labels = labels, .product = "", .profile = ""};

	read_labels(arena, labels, &gpu);
	if (documents)
		shk_node_facts_apply(arena, documents, &gpu);
	gpu.card = shk_card_find(gpu.product, &gpu.told);
	*ret_gpu = gpu;
}

bool shk_gpu_labels_lack_profile(const struct shk_gpu_labels *gpu)
{
	return gpu->slices_gi > 0 && !*gpu->profile && strcmp(gpu->strategy, "mixed") != 0;
}

/* --- one profile ---------------------------------------------------------------------------- */

/* nvidia.com/mig-<profile>.<what> */
static const char *mig_text(const struct shk_labels *labels, const char *profile, const char *what)
{
	char key[96];

	(void)snprintf(key, sizeof(key), "nvidia.com/mig-%s.%s", profile, what);
	return shk_label_text(labels, key);
}

static struct shk_mig_labels read_family(const struct shk_labels *labels, const char *profile)
{
	const char *product = mig_text(labels, profile, "product");
	struct shk_mig_labels mig = {
	    .sharing = shk_sharing_parse(mig_text(labels, profile, "sharing-strategy")),
	    .is_shared = product && shk_str_ends(product, "-SHARED"),
	    .count = -1,
	    .replicas = -1,
	};

	if (!read_number(mig_text(labels, profile, "replicas"), &mig.replicas))
		mig.missing = "replicas";
	if (!read_number(mig_text(labels, profile, "count"), &mig.count))
		mig.missing = "count";
	(void)read_number(mig_text(labels, profile, "memory"), &mig.memory_mib);
	(void)read_number(mig_text(labels, profile, "slices.gi"), &mig.slices_gi);
	return mig;
}

/* What documents tell about a profile, in the place of its labels. */
static void stand_in(const struct shk_node_facts_doc *told, int64_t count,
		     struct shk_mig_labels *mig)
{
	const struct shk_mig_labels label = *mig;

	if (count > 0) {
		mig->missing = NULL;
		mig->count = count;
		mig->replicas = told->replicas > 0 ? told->replicas : label.replicas;
		mig->sharing = told->sharing ? told->sharing : label.sharing;
		mig->is_shared = label.is_shared && told->sharing != SHK_SHARING_NONE;
	}
	mig->is_disputed =
	    !told->overrides && ((label.count >= 0 && label.count != count) ||
				 (label.replicas >= 0 && label.replicas != mig->replicas) ||
				 (label.sharing && label.sharing != mig->sharing));
}

static struct shk_mig_labels read_profile(const struct shk_gpu_labels *gpu, const char *profile)
{
	struct shk_mig_labels mig = read_family(gpu->labels, profile);

	if (gpu->told.mig_profiles.n > 0)
		stand_in(&gpu->told, shk_vector_get(&gpu->told.mig_profiles, profile), &mig);
	mig.capacity = mig.count * (mig.replicas > 1 ? mig.replicas : 1);
	mig.is_shared = mig.is_shared || mig.replicas > 1 || mig.sharing > SHK_SHARING_NONE;
	return mig;
}

static void add_variant(struct shk_mig_labels *mig, const struct shk_mig_labels *variant)
{
	struct shk_mig_labels sum = mig->missing ? *variant : *mig;

	if (variant->missing)
		return;
	sum.capacity = variant->capacity + (mig->missing ? 0 : mig->capacity);
	sum.is_shared = mig->is_shared || variant->is_shared;
	sum.is_disputed = mig->is_disputed || variant->is_disputed;
	*mig = sum;
}

void shk_mig_labels_read(const struct shk_gpu_labels *gpu, const char *profile, int64_t capacity,
			 struct shk_mig_labels *ret_mig)
{
	static const char *const variants[] = {".me", ".me.all", "-me", ".gfx"};
	struct shk_mig_labels mig = read_profile(gpu, profile);
	bool is_plain = shk_str_ends(profile, "gb");
	char name[SHK_PROFILE_SIZE + 8];

	if (is_plain && (mig.missing || mig.capacity != capacity)) {
		for (size_t i = 0; i < sizeof(variants) / sizeof(variants[0]); i++) {
			(void)snprintf(name, sizeof(name), "%s%s", profile, variants[i]);
			struct shk_mig_labels variant = read_profile(gpu, name);
			add_variant(&mig, &variant);
		}
	}
	*ret_mig = mig;
}

bool shk_pool_is_unnamed_mig(const struct shk_node_base *base, const struct shk_pool *pool)
{
	return *base->profile && !pool->devices && pool->kind == SHK_POOL_MIG &&
	       pool->name.kind == SHK_RESOURCE_IS_GPU;
}

/* These clouds divide all GPUs of a node pool alike. */
static const char *const node_keys[] = {"cloud.google.com/gke-nodepool",
					"kubernetes.azure.com/agentpool", SHK_HOSTNAME_LABEL};

bool shk_label_names_nodes(const char *key)
{
	for (size_t i = 0; i < sizeof node_keys / sizeof node_keys[0]; i++) {
		if (strcmp(key, node_keys[i]) == 0)
			return true;
	}
	return false;
}

static struct shk_pair find_label(const struct shk_node_base *base, const char *key)
{
	const char *value = shk_labels_get(&base->facts->labels, key);

	return (struct shk_pair){value ? key : NULL, value};
}

/* A product without the suffix is also that of the model's whole GPUs. */
static struct shk_pair find_replica_label(const struct shk_node_base *base, struct shk_pair product)
{
	const struct shk_pair strategy = find_label(base, SHK_RESOURCE_GPU ".sharing-strategy");

	if (product.key && shk_str_ends(product.value, "-SHARED"))
		return product;
	if (strategy.key && strcmp(strategy.value, "none") != 0)
		return strategy;
	return find_label(base, "cloud.google.com/gke-gpu-sharing-strategy");
}

struct shk_pair shk_gpu_selector(const struct shk_node_base *base)
{
	const struct shk_pool *pool = shk_node_pool(base, SHK_RESOURCE_GPU);
	struct shk_pair label = find_label(base, SHK_RESOURCE_GPU ".product");

	if (pool && shk_pool_parts(pool) == SHK_PARTS_REPLICAS)
		label = find_replica_label(base, label);
	else if (!label.key || !strstr(label.value, base->profile))
		label = find_label(base, "cloud.google.com/gke-gpu-partition-size");
	for (size_t i = 0; !label.key && i < sizeof node_keys / sizeof node_keys[0]; i++)
		label = find_label(base, node_keys[i]);
	return label;
}

bool shk_gpu_labels_share_vgpu(const struct shk_gpu_labels *gpu, const struct shk_policy *policy)
{
	return !policy->vgpu_is_card &&
	       shk_str_equals(shk_labels_get(gpu->labels, "nvidia.com/vgpu.present"), "true");
}
