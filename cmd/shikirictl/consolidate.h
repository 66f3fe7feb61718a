/* consolidate.h - which GPU nodes could be emptied by moving their GPU pods. No I/O.
 *
 * The search is greedy, so a better plan may exist. A pod moves at most once, to a node that is
 * already in use and gives it the same kind of device. */
#ifndef SHIKIRICTL_CONSOLIDATE_H
#define SHIKIRICTL_CONSOLIDATE_H

#include "shikiri/core/view.h"

struct cli_move {
	const struct shk_pod *pod;
	const char *to;
};

struct cli_freed_node {
	const struct shk_node_base *base;
	const struct cli_move *moves;
	size_t n_moves;
};

struct cli_consolidation {
	size_t n_in_use; /* this and n_idle count the nodes in service, before any move */
	size_t n_idle;
	struct cli_freed_node *freed;
	size_t n_freed;
};

/* pods are those from which the view was built. The nodes named in left_out are neither emptied nor
 * filled, nor counted. The result lives in arena. */
struct cli_consolidation cli_consolidate(const struct shk_view *view, const struct shk_pod *pods,
					 size_t n_pods, const struct shk_map *left_out,
					 struct shk_arena *arena);

#endif
