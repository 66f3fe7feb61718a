/* whole_gpus.h - the rule that several GPUs which work together are whole GPUs. Pure.
 *
 * A part is a MIG slice or a replica that the device plugin advertises as nvidia.com/gpu. */
#ifndef SHIKIRI_CORE_WHOLE_GPUS_H
#define SHIKIRI_CORE_WHOLE_GPUS_H

#include "shikiri/core/node.h"
#include "shikiri/core/request.h"

/* The kinds of parts, which are bits of a set. A replica of a slice is of both kinds. */
enum shk_parts { SHK_PARTS_SLICES = 1, SHK_PARTS_REPLICAS = 2 };

unsigned shk_pool_parts(const struct shk_pool *pool);
/* Returns whether any node's nvidia.com/gpu are whole GPUs, be they free or not. */
bool shk_view_has_whole_gpus(const struct shk_view *view);
/* Returns whether the pod needs several GPUs, but would get parts that it does not select. The
 * answer depends on no other node, so it lasts while nodes come and go. */
bool shk_node_lacks_whole_gpus(const struct shk_node_base *base, const struct shk_claim *claim);
/* Returns the kinds of parts that the pod gets on no node, whichever nodes may be added. */
unsigned shk_claim_refused_parts(const struct shk_claim *claim, const struct shk_policy *policy);

#endif
