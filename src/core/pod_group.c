#include "shikiri/core/pod_group.h"

int64_t shk_pod_group_size(const struct shk_view *view, const struct shk_pod *pod)
{
	(void)view;
	if (!pod->group || pod->group->fault)
		return 0;
	return pod->group->size > 0 ? pod->group->size : SHK_GROUP_SIZE_UNKNOWN;
}
