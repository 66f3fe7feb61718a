/* leaving.h - whether a terminating pod can be expected to end. Pure. */
#ifndef SHIKIRI_CORE_LEAVING_H
#define SHIKIRI_CORE_LEAVING_H

#include "shikiri/core/model.h"

#define SHK_OVERDUE_AFTER_S INT64_C(60) /* from the time at which a deletion was due */

/* When the pod is expected to be gone from the node, and not before now_s. 0: it is not leaving,
 * because it is not terminating, its deletion is overdue, or the node is not Ready or is NULL. */
int64_t shk_pod_leaves_at_s(const struct shk_pod *pod, const struct shk_node_facts *node,
			    int64_t now_s);

#endif
