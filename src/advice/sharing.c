#include "shikiri/advice/sharing.h"

#include <string.h>

#include "shikiri/base/str.h"
#include "shikiri/core/resource.h"

#define SEPARATORS   "-_ "
#define MAX_REPLICAS 4

/* Common GPUs without MIG. The MiB are totals in published nvidia-smi output, with ECC on where the
 * GPU has it. */
static const struct shk_gpu_model plain_models[] = {
    {"Tesla-T4", 16, 15360, NULL},
    {"Tesla-V100-SXM2-16GB", 16, 16160, NULL},
    {"Tesla-V100-SXM2-32GB", 32, 32510, NULL},
    {"Tesla-V100-PCIE-16GB", 16, 16160, NULL},
    {"Tesla-V100-PCIE-32GB", 32, 32510, NULL},
    {"NVIDIA-A2", 16, 15356, NULL},
    {"NVIDIA-A10", 24, 22731, NULL},
    {"NVIDIA-A10G", 24, 23028, NULL},
    {"NVIDIA-A16", 16, 15356, NULL},
    {"NVIDIA-A40", 48, 46068, NULL},
    {"NVIDIA-L4", 24, 23034, NULL},
    {"NVIDIA-L20", 48, 46068, NULL},
    {"NVIDIA-L40", 48, 46068, NULL},
    {"NVIDIA-L40S", 48, 46068, NULL},
    {"NVIDIA-RTX-A5000", 24, 23028, NULL},
    {"NVIDIA-RTX-A6000", 48, 46068, NULL},
    {"NVIDIA-RTX-6000-Ada-Generation", 48, 46068, NULL},
    {"NVIDIA-GeForce-RTX-3090", 24, 24576, NULL},
    {"NVIDIA-GeForce-RTX-4090", 24, 24564, NULL},
    {"NVIDIA-GeForce-RTX-5090", 32, 32607, NULL},
};

static bool has_word(const char *text, const char *word, size_t len)
{
	while (*text) {
		size_t n = strcspn(text, SEPARATORS);
		size_t same = 0;

		while (n == len && same < n &&
		       (text[same] | 0x20) == (word[same] | 0x20)) /* any case */
			same++;
		if (same == len)
			return true;
		text += n + strspn(text + n, SEPARATORS);
	}
	return false;
}

static bool matches(const char *name, const char *label, const char *id)
{
	bool has_any = false;

	for (name += strspn(name, SEPARATORS); *name; name += strspn(name, SEPARATORS)) {
		size_t len = strcspn(name, SEPARATORS);

		if (len > 3 && has_word("RTX", name, 3)) /* RTX4090 */
			len = 3;
		if (!has_word("NVIDIA Tesla", name, len)) {
			if (!has_word(label, name, len) && !has_word(id, name, len))
				return false;
			has_any = true;
		}
		name += len;
	}
	return has_any;
}

struct shk_gpu_model shk_gpu_model_guess(const char *name, int gib)
{
	return (struct shk_gpu_model){name, gib, gib * 1024 * 9 / 10, NULL};
}

static struct shk_gpu_model model_of(const char *label, const struct shk_product_row *row)
{
	struct shk_gpu_model model = shk_gpu_model_guess(label, row->gib);

	model.geometry = row;
	for (size_t i = 0; i < row->n_profiles; i++) {
		if (row->profiles[i].gib == row->gib)
			model.usable_mib = row->profiles[i].usable_mib;
	}
	return model;
}

bool shk_gpu_model_find(const char *name, struct shk_gpu_model *ret_model)
{
	bool is_found = false;

	for (size_t i = 0; i < sizeof plain_models / sizeof plain_models[0]; i++) {
		if (matches(name, plain_models[i].name, "")) {
			*ret_model = plain_models[i];
			return true;
		}
	}
	for (const struct shk_product_row *row = shk_products; row < shk_products + shk_n_products;
	     row++) {
		for (const char *const *label = row->labels; *label && row->gib > 0; label++) {
			if (!matches(name, *label, row->id) ||
			    (is_found && (ret_model->gib == 80 || row->gib != 80)))
				continue;
			*ret_model = model_of(*label, row);
			is_found = true;
		}
	}
	return is_found;
}

static const struct shk_profile_row *smallest_profile(const struct shk_product_row *product,
						      double gib)
{
	const struct shk_profile_row *best = NULL;

	for (size_t i = 0; product && i < product->n_profiles; i++) {
		const struct shk_profile_row *row = &product->profiles[i];

		if (!shk_str_ends(row->name, "gb") || row->usable_mib < gib * 1024 ||
		    row->compute == product->compute)
			continue;
		if (!best || row->gib < best->gib ||
		    (row->gib == best->gib && row->compute < best->compute))
			best = row;
	}
	return best;
}

static struct shk_sharing_advice isolate(const struct shk_workload_traits *workload,
					 const struct shk_gpu_model *model, struct shk_arena *arena)
{
	const struct shk_profile_row *profile =
	    smallest_profile(model->geometry, workload->memory_gib);
	const char *need = workload->is_untrusted
			       ? "Untrusted neighbours require hardware isolation"
			       : "A latency objective requires dedicated compute";

	if (!profile)
		return (struct shk_sharing_advice){
		    "exclusive", SHK_RESOURCE_GPU, 1, 1,
		    .why = shk_arena_printf(arena, "%s, and %s has no MIG%s.", need, model->name,
					    model->geometry ? " profile that fits" : "")};
	return (struct shk_sharing_advice){
	    .mode = "mig",
	    .resource = workload->is_single_strategy
			    ? SHK_RESOURCE_GPU
			    : shk_arena_printf(arena, SHK_RESOURCE_PREFIX "mig-%s", profile->name),
	    .count = 1,
	    .per_gpu = profile->max_instances,
	    .profile = profile->name,
	    .why = shk_arena_printf(arena, "%s. %s is the smallest MIG profile of %s%s.", need,
				    profile->name, model->name,
				    workload->memory_gib > 0 ? " that fits" : ""),
	};
}

static const char *explain_sharing(const struct shk_workload_traits *workload)
{
	if (!workload->is_training)
		return "Inference and notebooks are often idle. Time-slicing lets trusted pods "
		       "take turns, but does not limit their memory.";
	if (workload->is_mixed_strategy)
		return "MPS suits training, but does not work under the MIG strategy mixed. "
		       "Time-slicing lets trusted jobs take turns, but does not limit their "
		       "memory.";
	return "Training keeps the GPU busy. MPS runs trusted jobs concurrently and "
	       "limits the memory of each.";
}

struct shk_sharing_advice shk_sharing_recommend(const struct shk_workload_traits *workload,
						const struct shk_gpu_model *model,
						struct shk_arena *arena)
{
	double gib = workload->memory_gib;
	double usable = model->usable_mib / 1024.0;
	int count = (int)(gib / usable);

	if (2 * gib > usable)
		return (struct shk_sharing_advice){
		    "exclusive", SHK_RESOURCE_GPU, count + (count * usable < gib), 1,
		    .why = shk_arena_printf(
			arena, "The workload needs %g GiB, %s the %.1f GiB that one %s provides.",
			gib, gib > usable ? "more than" : "most of", usable, model->name)};
	if (workload->is_untrusted || workload->has_slo)
		return isolate(workload, model, arena);
	return (struct shk_sharing_advice){
	    .mode = workload->is_training && !workload->is_mixed_strategy ? "mps" : "time-slicing",
	    .resource = SHK_RESOURCE_GPU_SHARED,
	    .count = 1,
	    .per_gpu = gib * MAX_REPLICAS > usable ? (int)(usable / gib) : MAX_REPLICAS,
	    .why = explain_sharing(workload),
	};
}

const struct shk_preset *shk_preset_recommend(int64_t gpus)
{
	static const struct shk_preset presets[] = {
	    {"small", 7, "time-slicing", false, false},
	    {"medium", 32, "MIG and time-slicing", false, false},
	    {"large", 128, "MIG and priority bands", false, true},
	    {"xlarge", INT64_MAX, "time-slicing, priority bands, borrowing and elastic MIG", true,
	     true},
	};
	const struct shk_preset *preset = presets;

	while (gpus > preset->max_gpus)
		preset++;
	return preset;
}
