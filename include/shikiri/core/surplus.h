/* surplus.h - reclaim.surplus: evicts guaranteed pods whose place borrowed pods then take. Pure. */
#ifndef SHIKIRI_CORE_SURPLUS_H
#define SHIKIRI_CORE_SURPLUS_H

#include "shikiri/core/toll.h"

/* Whether the payee could evict the allocation if it were borrowed, and its tenant borrows at its
 * priority. Only shk_surplus_covers tells whether that is enough. */
bool shk_surplus_may_cover(const struct shk_payee *payee, const struct shk_alloc *alloc);

/* Whether every tenant's guaranteed usage would be at least as high without the victims, in each
 * unit of its quota and for each priority and subtenant. The view may have the victims or not. Pods
 * that are not running yet replace nobody. This reads every allocation. */
bool shk_surplus_covers(const struct shk_view *view, int64_t now_s,
			const struct shk_alloc *const *victims, size_t n, struct shk_arena *arena);

#endif
