/* reclaim_plan.h - a node that is freed for a Pending pod, its victims, and the progress. */
#ifndef SHIKIRI_CORE_RECLAIM_PLAN_H
#define SHIKIRI_CORE_RECLAIM_PLAN_H

#include "shikiri/core/toll.h"

enum shk_reclaim_state {
	SHK_RECLAIM_PLANNED,
	SHK_RECLAIM_CARRIED_OUT,
	SHK_RECLAIM_PLACED,
	SHK_RECLAIM_FAILED,
	SHK_RECLAIM_STATE_COUNT,
};

const char *shk_reclaim_state_name(enum shk_reclaim_state state);

/* Who is evicted. */
struct shk_reclaim_victim {
	const char *uid;
	const char *namespace_;
	const char *name;
	const char *tenant;
	enum shk_toll why;
	int64_t grace_s; /* so long it may take to end */
	/* This is the key of its pod group, whose other members are victims too, or NULL. */
	const char *group;
};

struct shk_reclaim_plan {
	const char *uid; /* the pod's that is owed the place */
	const char *namespace_;
	const char *name;
	const char *tenant;
	const char *node;
	const struct shk_reclaim_victim *victims;
	size_t n_victims;
	int64_t since_s; /* wall clock */
	enum shk_reclaim_state state;
	uint64_t set; /* equal for the plans of one pod group, which advance together; 0: alone */
};

struct shk_reclaim_victim shk_reclaim_victim_copy(const struct shk_reclaim_victim *from,
						  struct shk_arena *arena);
struct shk_reclaim_plan shk_reclaim_plan_copy(const struct shk_reclaim_plan *from,
					      struct shk_arena *arena);

#endif
