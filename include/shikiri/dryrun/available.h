/* available.h - how many GPUs a namespace could start now: a dry run that adds pods until none
 * fits. Pure.
 *
 * The pods have the default priority, request nothing but GPUs, wait behind all turns and evict
 * nobody. They tolerate the taint nvidia.com/gpu, the taints that all the tenant's GPU nodes have,
 * and those of nodes in a NodePool that lists the tenant. */
#ifndef SHIKIRI_DRYRUN_AVAILABLE_H
#define SHIKIRI_DRYRUN_AVAILABLE_H

#include "shikiri/dryrun/plan.h"

#define SHK_AVAILABLE_MAX INT64_C(1000) /* counting stops at so many devices of a model */

/* One resource of one GPU model. The texts are borrowed from the view. */
struct shk_available_model {
	const char *product; /* "" if it is not known */
	const char *profile; /* of MIG slices whose resource name does not say it; or "" */
	const char *resource;
	struct shk_pair label; /* selects the model on all these nodes; else its value is NULL */
	enum shk_pool_kind kind;
	bool needs_selector; /* a ResourceClaim selects the profile */
	bool needs_opt_in;   /* on some of these nodes */
	int64_t count;       /* if the namespace starts nothing else */
	int64_t per_pod;     /* the most of them that one pod could get */
};

struct shk_available {
	const struct shk_available_model *models; /* whole GPUs first; at most 32 */
	size_t n_models;
	int64_t parts; /* GPU-equivalents of all models together */
};

/* Of cluster, only the queue and its edition are used. */
struct shk_available shk_available_count(const struct shk_view *view,
					 const struct shk_moment *moment,
					 const struct shk_plan_cluster *cluster,
					 const char *namespace_, struct shk_arena *arena);

#endif
