/* sharing.h - recommends a sharing mode for a workload, and a preset for a cluster. Pure. */
#ifndef SHIKIRI_ADVICE_SHARING_H
#define SHIKIRI_ADVICE_SHARING_H

#include "shikiri/base/arena.h"
#include "shikiri/core/geometry.h"

struct shk_gpu_model {
	const char *name;
	int gib;                                /* nominal */
	int usable_mib;                         /* what a pod gets at least */
	const struct shk_product_row *geometry; /* NULL: no MIG */
};

/* By product label or some of its words in any case, as in "a100 40gb". Of several matches, an
 * 80 GB model wins, then the first. */
bool shk_gpu_model_find(const char *name, struct shk_gpu_model *ret_model);
/* A model without MIG, of which only the nominal memory is known. */
struct shk_gpu_model shk_gpu_model_guess(const char *name, int gib);

struct shk_workload_traits {
	double memory_gib; /* 0: unknown */
	bool is_training;
	bool is_untrusted;
	bool has_slo;
	bool is_single_strategy; /* the cluster offers MIG slices as nvidia.com/gpu */
	bool is_mixed_strategy;  /* If neither is set, the strategy is unknown. */
};

struct shk_sharing_advice {
	const char *mode; /* "time-slicing", "mps", "mig" or "exclusive" */
	const char *resource;
	int count;
	int per_gpu;         /* replicas or slices */
	const char *profile; /* MIG only */
	const char *why;
};

struct shk_sharing_advice shk_sharing_recommend(const struct shk_workload_traits *workload,
						const struct shk_gpu_model *model,
						struct shk_arena *arena);

struct shk_preset {
	const char *name; /* its directory in policies/presets */
	int64_t max_gpus;
	const char *setup;
	bool allows_borrowing; /* in any of its bands */
	bool has_serving_band; /* and `batch`; otherwise only `standard` */
};

const struct shk_preset *shk_preset_recommend(int64_t gpus);

#endif
