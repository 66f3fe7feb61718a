/* running_groups.h - the members of pod groups that hold GPUs, for choosing victims. Pure. */
#ifndef SHIKIRI_CORE_RUNNING_GROUPS_H
#define SHIKIRI_CORE_RUNNING_GROUPS_H

#include "shikiri/core/pod_index.h"

struct shk_running_member {
	const struct shk_pod *pod;
	const struct shk_alloc *alloc;
};

/* At most as many as the group's size, the oldest first. Terminating pods are left out. */
struct shk_running_group {
	struct shk_running_member *members;
	size_t n;
	size_t cap;
};

struct shk_running_groups; /* opaque */

/* The groups of the index as it is now. Borrows its view and its pods. */
struct shk_running_groups *shk_running_groups_new(const struct shk_pod_index *index,
						  struct shk_arena *arena);
/* NULL if the pod runs alone or is beyond its group's size, or if groups is NULL. */
const struct shk_running_group *shk_running_group_of(const struct shk_running_groups *groups,
						     const struct shk_pod *pod);

/* Whether both declare the same group. */
bool shk_pods_share_group(const struct shk_pod *a, const struct shk_pod *b);

#endif
