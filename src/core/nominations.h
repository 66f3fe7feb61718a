/* nominations.h - what the nominated pods take from another pod's quota and from the free GPUs. */
#ifndef SHIKIRI_CORE_NOMINATIONS_H
#define SHIKIRI_CORE_NOMINATIONS_H

#include "shikiri/core/quota.h"

/* Adds up the holds that the asker must respect. An eviction in progress counts once: a device
 * belongs to the leaving pod or to its successor. The sums never fall below the view's, which is
 * all that bind sees. Returns whether the sums depend on is_borrower, which says that the asker's
 * pod is not within its guarantee. */
bool shk_holds_book(const struct shk_view *view, const struct shk_moment *moment,
		    const struct shk_asker *asker, bool is_borrower, struct shk_books *books,
		    struct shk_arena *arena);

/* Converts a hold to an allocation. Only the fields that quota reads are set. */
struct shk_alloc shk_hold_alloc(const struct shk_hold *hold);

#endif
