/* pod_group.h - pods that start together or not at all. Pure. */
#ifndef SHIKIRI_CORE_POD_GROUP_H
#define SHIKIRI_CORE_POD_GROUP_H

#include "shikiri/core/view.h"

#define SHK_GROUP_SIZE_MAX      1024
#define SHK_GROUP_SIZE_UNKNOWN  INT64_MAX /* its PodGroup has not been seen */
#define SHK_GROUP_SIZE_INFERRED INT32_MAX /* as many members as there are when it starts */

/* Key prefixes of the declarations whose size also counts the members without GPUs. */
#define SHK_GROUP_KEY_NATIVE  "native/"
#define SHK_GROUP_KEY_KUEUE   "kueue/"
#define SHK_GROUP_KEY_REPLICA "replica/" /* of a LeaderWorkerSet */

/* A PodGroup of scheduling.k8s.io, coscheduling or Volcano. */
struct shk_native_group {
	const char *namespace_;
	const char *name;
	const char *resource_version;
	int64_t min_count; /* 0: it is no gang */
	const char *fault;
	enum shk_group_api api;
};

/* Its minCount, or its minMember but at least 1. One that cannot be read counts as too large. */
int64_t shk_native_group_size(const struct shk_native_group *group);
/* The view gets these PodGroups, before those that it had. It loses its histories and sums. The
 * groups are copied. */
void shk_view_add_native_groups(struct shk_view *view, const struct shk_native_group *groups,
				size_t n, struct shk_arena *arena);

/* Why the pod's declaration or its PodGroup is invalid, in a sentence; or NULL. */
const char *shk_pod_group_fault(const struct shk_view *view, const struct shk_pod *pod);
/* Whether the pod would be in a group if queue.inferGroups listed its kind. */
bool shk_pod_group_is_ignored(const struct shk_view *view, const struct shk_pod *pod);
/* Whether the members that exist start if the others stay missing. That is so unless the user
 * has asked shikiri or Kubernetes for the group, and can choose how its pods are created. */
bool shk_pod_group_may_fall_back(const struct shk_pod_group *group);
/* Whether the pod declares a group, or is of a kind that queue.inferGroups lists. */
bool shk_pod_is_grouped(const struct shk_view *view, const struct shk_pod *pod);
/* The size in the pod's declaration or PodGroup, which may count members without GPUs. 0 as below;
 * SHK_GROUP_SIZE_INFERRED if it has neither. */
int64_t shk_pod_group_declared_size(const struct shk_view *view, const struct shk_pod *pod);
/* How many GPU pods the pod's group needs. 0: the pod is in no group, or its declaration is
 * invalid. A size that is counted (group_size.h) is SHK_GROUP_SIZE_INFERRED until a member is
 * bound. */
int64_t shk_pod_group_size(const struct shk_view *view, const struct shk_pod *pod);
/* The same for all members of the pod's group, and for no other pod. The pod must declare one. */
const char *shk_pod_group_key(const struct shk_pod *pod, struct shk_arena *arena);
/* That key, or NULL if the pod can start alone: a group of one is a single pod. */
const char *shk_pod_gang_key(const struct shk_view *view, const struct shk_pod *pod,
			     struct shk_arena *arena);

struct shk_claim;
/* The number of devices that the pod requests. Larger members are placed first. */
int64_t shk_gang_member_size(const struct shk_claim *claim);

#endif
