/* quantity.h - amounts of quotas and budgets as people say them: "2 H100 GPUs". Pure. */
#ifndef SHIKIRI_ADVICE_QUANTITY_H
#define SHIKIRI_ADVICE_QUANTITY_H

#include <stdint.h>

#include "shikiri/base/arena.h"
#include "shikiri/core/tenancy.h"

/* In arena. */
const char *shk_quantity(const char *unit, int64_t parts, struct shk_arena *arena);
/* "100 GPU hours" of a budget. */
const char *shk_quantity_spent(enum shk_spending what, int64_t parts, struct shk_arena *arena);

#endif
