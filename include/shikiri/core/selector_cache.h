/* selector_cache.h - keeps the answers of DRA selectors from one decision to the next. Pure.
 *
 * The decisions that share a matcher also share its limit on CEL steps. They run on one thread, and
 * on views with the same ResourceSlices. */
#ifndef SHIKIRI_CORE_SELECTOR_CACHE_H
#define SHIKIRI_CORE_SELECTOR_CACHE_H

#include <stdint.h>

#include "shikiri/base/arena.h"

struct shk_matcher; /* opaque */

struct shk_matcher *shk_matcher_new_shared(struct shk_arena *arena);
/* What it has cost since the last call, in node checks. Accepts NULL. */
int64_t shk_matcher_take_work(struct shk_matcher *matcher);

#endif
