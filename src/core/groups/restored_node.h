/* restored_node.h - a node as it could be again, which empty_cluster.c and group_obstacle.c share.
 */
#ifndef SHIKIRI_CORE_GROUPS_RESTORED_NODE_H
#define SHIKIRI_CORE_GROUPS_RESTORED_NODE_H

#include "shikiri/core/view.h"

/* Returns the node in service, with the resources of all its MIG layouts. Lost GPUs stay lost. */
const struct shk_node_base *shk_node_restore(const struct shk_view *view,
					     const struct shk_node_base *base,
					     struct shk_arena *arena);

#endif
