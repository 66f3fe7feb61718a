/* group_obstacle.h - what stops a pod group as a whole, for explanations and dry runs. Pure.
 *
 * No scheduling decision depends on it. It reports that a group cannot fit only if it has a proof,
 * so finding no obstacle does not mean that the group fits. One thread uses it at a time. */
#ifndef SHIKIRI_CORE_GROUP_OBSTACLE_H
#define SHIKIRI_CORE_GROUP_OBSTACLE_H

#include "shikiri/core/reason.h"
#include "shikiri/core/request.h"
#include "shikiri/core/view.h"

/* The Pending members that must start together. */
struct shk_pending_group {
	const struct shk_pod_group *group;
	const struct shk_claim *const *members;
	size_t n;
};

enum shk_group_obstacle_kind {
	SHK_GROUP_OBSTACLE_NONE = 0,
	SHK_GROUP_OBSTACLE_GUARANTEE, /* A member is within the guarantee, but the group is not. */
	SHK_GROUP_OBSTACLE_OUTAGE,    /* It does not fit on the GPUs that are in service. */
	SHK_GROUP_OBSTACLE_LASTING,   /* It would not fit on an empty, healthy cluster. */
};

struct shk_group_obstacle {
	enum shk_group_obstacle_kind kind;
	const char *text; /* It names no other tenant. It is NULL if there is no obstacle. */
	bool is_of_all;   /* The members are alike, and no node suits them. */
	int64_t work;     /* This is what the answer has cost, in node checks. */
};

struct shk_group_obstacles; /* It holds what the groups of one view share. */

/* The result borrows the view. All texts are in the arena. */
struct shk_group_obstacles *shk_group_obstacles_new(const struct shk_view *view, int64_t now_s,
						    struct shk_arena *arena);
/* Only groups that the queue or a dry run could not place should be passed. */
struct shk_group_obstacle shk_group_obstacle_find(struct shk_group_obstacles *obstacles,
						  const struct shk_pending_group *group);
/* Returns whether the obstacle says more than the reason for which one member was refused. */
bool shk_group_obstacle_replaces(const struct shk_group_obstacle *obstacle, enum shk_reason own);
/* Returns whether some member could not run even alone, on the nodes as they are now. */
bool shk_group_has_faulty_member(struct shk_group_obstacles *obstacles,
				 const struct shk_pending_group *group);

#endif
