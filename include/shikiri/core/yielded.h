/* yielded.h - free devices that borrowers leave in place of those that a reservation has yielded.
 */
#ifndef SHIKIRI_CORE_YIELDED_H
#define SHIKIRI_CORE_YIELDED_H

#include "shikiri/core/view.h"

struct shk_yield {
	const struct shk_node_base *base; /* The devices have this node's variant and node pool. */
	const struct shk_pool *pool;      /* They have the resource of this pool of that node. */
	int64_t parts;                    /* A device is SHK_PARTS. */
	int64_t priority;                 /* A borrower of a higher priority may take them. */
};

/* Lowers each amount to what borrowers could take now, after the earlier amounts. */
void shk_yields_limit(const struct shk_view *view, const struct shk_moment *moment,
		      struct shk_yield *yields, size_t n);

#endif
