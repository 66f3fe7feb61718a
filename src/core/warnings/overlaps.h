/* overlaps.h - finds guarantees whose pods can take the only GPUs that another tenant's can use.
 * Pure.
 *
 * Filter protects what a narrower guarantee keeps. It cannot always protect what that lends, or a
 * guarantee that only a node pool or a ceiling confines. */
#ifndef SHIKIRI_CORE_WARNINGS_OVERLAPS_H
#define SHIKIRI_CORE_WARNINGS_OVERLAPS_H

#include "inventory.h"

struct shk_overlaps; /* opaque */

/* Borrows the view and the inventory. Compares at most 64 kinds of device and 256 sets of them. */
struct shk_overlaps *shk_overlaps_new(const struct shk_view *view,
				      const struct shk_inventory *inventory, int64_t now_s,
				      struct shk_arena *arena);
/* About one guarantee, or NULL. It names no other tenant. */
const char *shk_overlap_warning(const struct shk_overlaps *overlaps,
				const struct shk_tenant *tenant,
				const struct shk_quota_entry *entry);

#endif
