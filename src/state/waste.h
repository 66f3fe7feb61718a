/* waste.h - the waste report. */
#ifndef SHIKIRI_STATE_WASTE_H
#define SHIKIRI_STATE_WASTE_H

#include "shikiri/state/usage.h"

/* Exact totals and the largest items, in memory that does not grow with the number of items. */
struct shk_waste *shk_waste_new(struct shk_arena *arena);
/* Frees what is not in that arena. Accepts NULL, and a second call. */
void shk_waste_fini(struct shk_waste *waste);
void shk_waste_add_running(struct shk_usage *usage, const struct shk_running_pod *pod);
/* Rows with the same key must follow each other. */
void shk_waste_add(struct shk_waste *waste, const struct shk_activity *row);

/* The body of GET /waste, once the usage is counted. */
void shk_waste_write(struct shk_usage *usage, struct shk_buf *out);

#endif
