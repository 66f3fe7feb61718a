/* list.h - the Pending GPU pods of an edition. Pure. */
#ifndef SHIKIRI_PENDING_LIST_H
#define SHIKIRI_PENDING_LIST_H

#include "shikiri/mirror/edition.h"

struct shk_pending_list {
	const struct shk_pod_object **items; /* in no order */
	size_t n;
	size_t n_ungated; /* these come first; the others have a scheduling gate */
};

/* Pods that request GPUs, have no node and no allocation, and are neither terminating nor ended.
 * The pods are borrowed from the edition. */
struct shk_pending_list shk_pending_list(const struct shk_edition *edition,
					 struct shk_arena *arena);

/* What each of the pods requests, in parts of GPU-equivalents, on the nodes where that is most. Of
 * the pods that share a ResourceClaim, the first pays for it. In arena. */
const int64_t *shk_pending_requested_gpus(const struct shk_view *view,
					  const struct shk_pod *const *pods, size_t n,
					  struct shk_arena *arena);

#endif
