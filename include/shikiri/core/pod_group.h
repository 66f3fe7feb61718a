/* pod_group.h - pods that start together or not at all. Pure. */
#ifndef SHIKIRI_CORE_POD_GROUP_H
#define SHIKIRI_CORE_POD_GROUP_H

#include "shikiri/core/view.h"

#define SHK_GROUP_SIZE_MAX     1024
#define SHK_GROUP_SIZE_UNKNOWN INT64_MAX /* its PodGroup has not been seen */

/* Key prefixes of the declarations whose size also counts the members without GPUs. */
#define SHK_GROUP_KEY_NATIVE "native/"
#define SHK_GROUP_KEY_KUEUE  "kueue/"

/* How many GPU pods the pod's group needs. 0: the pod is in no group, or its declaration is
 * invalid. */
int64_t shk_pod_group_size(const struct shk_view *view, const struct shk_pod *pod);

#endif
