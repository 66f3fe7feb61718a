/* deferrals.h - when a deferred allocation stops being deferred.
 *
 * An earlier pod is one of the same tenant that existed at the allocation's bind, and had none of
 * its own yet. The deferral lasts while an earlier pod is Pending. While one runs, it ends only if
 * the guarantee has room for both. Later pods never prolong it. */
#ifndef SHIKIRI_STATE_DEFERRALS_H
#define SHIKIRI_STATE_DEFERRALS_H

#include "shikiri/mirror/edition.h"

/* One search for the changes of class. Zero the rest. */
struct shk_deferrals {
	const struct shk_edition *edition;
	struct shk_arena *arena;
	int64_t now_s;
	struct shk_map tenants; /* name -> index in oldest_s */
	int64_t *oldest_s;      /* when its oldest Pending pod was created. NULL: not needed yet */
};

/* allocs: all of one tenant, which are reordered. Each whose deferral ends is replaced by a copy
 * that is not deferred and has no class yet. */
void shk_deferrals_end(struct shk_deferrals *deferrals, const struct shk_alloc **allocs, size_t n);

#endif
