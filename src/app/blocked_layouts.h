/* blocked_layouts.h - finds the pods within a guarantee whose MIG layout change waits for other
 * guaranteed pods. */
#ifndef SHIKIRI_APP_BLOCKED_LAYOUTS_H
#define SHIKIRI_APP_BLOCKED_LAYOUTS_H

#include "shikiri/core/reclaim.h"
#include "shikiri/core/repartition.h"
#include "shikiri/mirror/edition.h"

#define SHK_SEE_LAYOUT_LIMITS "See docs/reference/elastic-mig.md#limits"

struct shk_blocked_layout {
	const struct shk_pod *pod;
	const char *node;
	struct shk_pod_list guaranteed; /* These run on the node, and no drain may evict them. */
};

struct shk_blocked_layouts {
	struct shk_blocked_layout *items;
	size_t n;
	size_t cap;
};

/* The changes may be of an older edition. The result borrows from them and from the edition. */
struct shk_blocked_layouts shk_blocked_layouts_find(const struct shk_edition *edition,
						    const struct shk_repartitions *changes,
						    int64_t now_s, struct shk_arena *arena);

#endif
