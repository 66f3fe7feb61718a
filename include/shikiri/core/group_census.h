/* group_census.h - how many members each pod group has, and how many it lacks. Pure; one thread.
 *
 * A name can be used again, so a Succeeded pod counts only in its own run: if its controller still
 * has a Pending or running member, or if it started after the first pod of such a controller was
 * created. */
#ifndef SHIKIRI_CORE_GROUP_CENSUS_H
#define SHIKIRI_CORE_GROUP_CENSUS_H

#include "shikiri/core/empty_cluster.h"

#define SHK_GROUP_QUIET_S   2  /* without a new member, before the members are counted */
#define SHK_GROUP_MISSING_S 30 /* without a change, before missing members are given up */

struct shk_group_census; /* opaque */

/* Why a group starts in part (shk_pod_group_may_fall_back). */
enum shk_group_fallback {
	SHK_FALLBACK_NONE = 0,
	SHK_FALLBACK_INCOMPLETE, /* members have stayed missing, so the others start together */
	SHK_FALLBACK_OVERSIZE,   /* it would not fit an empty cluster, so its pods are single */
};

/* A sentence without a full stop; NULL for SHK_FALLBACK_NONE. */
const char *shk_group_fallback_text(enum shk_group_fallback fallback);

struct shk_group_count {
	/* How many Pending members must start together. 0: they are single pods. Above the number
	 * of Pending members: the group is incomplete, which one that has started never is. */
	int64_t n_missing;
	int64_t n_running;
	const struct shk_pod *const *running; /* bound, and not terminating */
	bool has_started; /* a pod that was bound as a member runs or has succeeded */
	bool is_forming;  /* it is incomplete only because more members may appear */
	bool is_torchrun; /* its size is that of PET_NNODES,
			   * so further pods need it to start first */
	enum shk_group_fallback fallback;
	enum shk_obstacle obstacle; /* not examined for a declared size */
	int64_t due_s;              /* when time alone changes this count; 0: never */
};

/* Borrows the view and each pod. */
struct shk_group_census *shk_group_census_new(const struct shk_view *view, int64_t now_s,
					      struct shk_arena *arena);
/* Ignores a pod that has no GPUs, is in no group, or was added before. */
void shk_group_census_add(struct shk_group_census *census, const struct shk_pod *pod,
			  bool is_bound);
/* The group that the pod declares, if it needs `size` GPU pods and has n_pending to offer. */
struct shk_group_count shk_group_census_count(struct shk_group_census *census,
					      const struct shk_pod *pod, int64_t size,
					      int64_t n_pending);
/* Whether a Pending pod is the only member that its group lacks, and the node has the running
 * members' value of the topology label. node NULL: some node. True for a single pod.
 * A member that has not been created yet is lacking too, so nothing is evicted before it exists. */
bool shk_group_is_whole_with(struct shk_group_census *census, const struct shk_pod *pod,
			     const struct shk_node *node);

/* Whether the pod is a GPU member that has done its work. One that was stopped has not. */
bool shk_pod_is_succeeded_member(const struct shk_view *view, const struct shk_pod *pod);

#endif
