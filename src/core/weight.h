/* weight.h - how much of a card one unit of a pool is (private). */
#ifndef SHIKIRI_CORE_WEIGHT_H
#define SHIKIRI_CORE_WEIGHT_H

#include "gpu_labels.h"

/* What weighs a pool. */
struct shk_scale {
	const struct shk_gpu_labels *gpu; /* with the card's row */
	const struct shk_policy *policy;
};

/* A whole card. */
struct shk_weight shk_weigh_card(const struct shk_scale *scale, int64_t replicas);

/* A MIG slice: profile in resource spelling with the g and gb of its name. labels and card_mib, 0
 * where labels don't say it, are used only for a profile that the table lacks. */
struct shk_weight shk_weigh_slice(const struct shk_scale *scale, const struct shk_resource *profile,
				  const struct shk_mig_labels *labels, int64_t card_mib,
				  int64_t replicas);

/* A device that DRA gives out, or one share of it; scale is the node's. */
struct shk_weight shk_weigh_device(const struct shk_scale *scale, const struct shk_device *device);
/* False if either is not known. */
bool shk_weighs_same(const struct shk_weight *a, const struct shk_weight *b);

#endif
