/* gpu_count.h - how many physical GPUs a node has. Pure. */
#ifndef SHIKIRI_CORE_GPU_COUNT_H
#define SHIKIRI_CORE_GPU_COUNT_H

#include "shikiri/core/node.h"

/* A lower bound, from the node's labels, NodeFacts and ResourceSlices. */
int64_t shk_node_count_gpus(const struct shk_node_base *base, const struct shk_documents *documents,
			    struct shk_arena *scratch);
/* The same, or as many as the node's devices need if that is more. Reports show this figure. */
int64_t shk_node_estimate_gpus(const struct shk_node_base *base,
			       const struct shk_documents *documents, struct shk_arena *scratch);

#endif
