/* failing_starts.h - bound pods that hold GPUs but cannot start, for warnings and metrics. */
#ifndef SHIKIRI_APP_FAILING_STARTS_H
#define SHIKIRI_APP_FAILING_STARTS_H

#include "shikiri/mirror/edition.h"
#include "shikiri/wire/json.h"

/* A pod group counts once. */
size_t shk_failing_starts_count(const struct shk_edition *edition, int64_t now_s,
				struct shk_arena *arena);

/* Writes the member "failingStarts": a sentence for each such pod or its group. Of more than 100,
 * it keeps those that hold the most GPUs. */
void shk_failing_starts_write(const struct shk_edition *edition, int64_t now_s,
			      struct shk_arena *arena, struct shk_json *json);

#endif
