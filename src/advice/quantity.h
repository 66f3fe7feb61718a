/* quantity.h - amounts of quotas and budgets as people say them: "2 H100 GPUs". Pure. */
#ifndef SHIKIRI_ADVICE_QUANTITY_H
#define SHIKIRI_ADVICE_QUANTITY_H

#include <stdint.h>

#include "shikiri/base/arena.h"
#include "shikiri/core/node.h"
#include "shikiri/core/tenancy.h"

/* In arena. */
const char *shk_quantity(const char *unit, int64_t parts, struct shk_arena *arena);
/* "100 GPU hours" of a budget. */
const char *shk_quantity_spent(enum shk_spending what, int64_t parts, struct shk_arena *arena);

/* The separator is left out if the list or the item is empty. */
const char *shk_join(struct shk_arena *arena, const char *list, const char *separator,
		     const char *item);

#define WHOLE_CARD INT64_C(1000000)

/* Returns a device's share of WHOLE_CARD. The weight must be known. */
int64_t shk_weight_size(const struct shk_weight *weight);
/* Names the pool's devices, as in "1g.10gb slices of NVIDIA-H200". */
const char *shk_device_name(const struct shk_node_base *base, const struct shk_pool *pool,
			    struct shk_arena *arena);

#endif
