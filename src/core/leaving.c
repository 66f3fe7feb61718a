#include "shikiri/core/leaving.h"

int64_t shk_pod_leaves_at_s(const struct shk_pod *pod, const struct shk_node_facts *node,
			    int64_t now_s)
{
	if (!pod->deleting || !node || (!node->ready && !node->ready_unreported) ||
	    now_s >= pod->deletion_due_s + SHK_OVERDUE_AFTER_S)
		return 0;
	return pod->deletion_due_s > now_s ? pod->deletion_due_s : now_s;
}
