/* gpu_selector.h - how a pod asks for the kind of GPU or MIG slice that a node has. Pure. */
#ifndef SHIKIRI_CORE_GPU_SELECTOR_H
#define SHIKIRI_CORE_GPU_SELECTOR_H

#include "shikiri/core/node.h"

/* Whether the pool offers MIG slices as nvidia.com/gpu, as under the strategy single. */
bool shk_pool_is_unnamed_mig(const struct shk_node_base *base, const struct shk_pool *pool);
/* A label of the node that tells its GPUs or slices from other sizes. The key is NULL if it has
 * none. */
struct shk_pair shk_gpu_selector(const struct shk_node_base *base);

#endif
