/* node_check.h - warnings about the nodes that NodePools and NodeFacts select. Pure. */
#ifndef SHIKIRI_CORE_NODE_CHECK_H
#define SHIKIRI_CORE_NODE_CHECK_H

#include "shikiri/core/warnings.h"

/* Adds the NodePools that are empty or overlap, and the NodeFacts whose nodes are inconsistent. */
void shk_node_check(struct shk_warnings *found, const struct shk_warning_scope *scope,
		    struct shk_arena *arena);

/* Adds the nodes that an edit makes inconsistent and that shk_node_check does not report, as after
 * their NodeFacts were deleted. Both views must list the same nodes. */
void shk_node_check_edit(struct shk_warnings *found, const struct shk_view *before,
			 const struct shk_view *after, struct shk_arena *arena);

#endif
