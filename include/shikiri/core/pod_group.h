/* pod_group.h - pods that start together or not at all. Pure. */
#ifndef SHIKIRI_CORE_POD_GROUP_H
#define SHIKIRI_CORE_POD_GROUP_H

#include "shikiri/core/view.h"

#define SHK_GROUP_SIZE_MAX     1024
#define SHK_GROUP_SIZE_UNKNOWN INT64_MAX /* its PodGroup has not been seen */

/* Key prefixes of the declarations whose size also counts the members without GPUs. */
#define SHK_GROUP_KEY_NATIVE "native/"
#define SHK_GROUP_KEY_KUEUE  "kueue/"

/* A PodGroup of scheduling.k8s.io. */
struct shk_native_group {
	const char *namespace_;
	const char *name;
	const char *resource_version;
	int64_t min_count; /* 0: it is no gang */
	const char *fault;
};

/* Its minCount. One that cannot be read counts as too large. */
int64_t shk_native_group_size(const struct shk_native_group *group);
/* The view gets these PodGroups, before those that it had, and no longer counts members without
 * GPUs. The groups are copied. */
void shk_view_add_native_groups(struct shk_view *view, const struct shk_native_group *groups,
				size_t n, struct shk_arena *arena);

/* Why the pod's declaration or its PodGroup is invalid, in a sentence; or NULL. */
const char *shk_pod_group_fault(const struct shk_view *view, const struct shk_pod *pod);
/* Whether the pod requests no GPUs, but counts toward its group's declared size. */
bool shk_pod_is_cpu_member(const struct shk_view *view, const struct shk_pod *pod);
/* As shk_pod_group_size, without subtracting those pods. */
int64_t shk_pod_group_declared_size(const struct shk_view *view, const struct shk_pod *pod);
/* How many GPU pods the pod's group needs. 0: the pod is in no group, or its declaration is
 * invalid. */
int64_t shk_pod_group_size(const struct shk_view *view, const struct shk_pod *pod);
/* The same for all members of the pod's group, and for no other pod. The pod must declare one. */
const char *shk_pod_group_key(const struct shk_pod *pod, struct shk_arena *arena);
/* That key, or NULL if the pod can start alone: a group of one is a single pod. */
const char *shk_pod_gang_key(const struct shk_view *view, const struct shk_pod *pod,
			     struct shk_arena *arena);

#endif
