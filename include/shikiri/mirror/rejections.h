/* rejections.h - the nodes whose kubelets have lately rejected a workload's pods. */
#ifndef SHIKIRI_MIRROR_REJECTIONS_H
#define SHIKIRI_MIRROR_REJECTIONS_H

#include "shikiri/mirror/world.h"

/* From a workload's latest rejection. A Job waits up to ten minutes before a retry. */
#define SHK_REJECTION_MS INT64_C(1800000)

/* Whether the pod has failed because its kubelet did not admit it. */
bool shk_pod_was_rejected(const struct shk_pod *pod);
/* Records such a pod. now_ms is of the boot clock. */
void shk_world_rejection(struct shk_world *world, const struct shk_pod *pod, int64_t now_ms);
void shk_world_expire_rejections(struct shk_world *world, int64_t now_ms, struct shk_arena *arena);

/* For edition.c. Borrows the edition. */
struct shk_rejection_source shk_edition_rejection_source(const struct shk_edition *edition);

#endif
