/* reclaim_plan.c - names the states of a reclaim plan, and copies one. */
#include "shikiri/core/reclaim_plan.h"

const char *shk_reclaim_state_name(enum shk_reclaim_state state)
{
	static const char *const names[SHK_RECLAIM_STATE_COUNT] = {
	    [SHK_RECLAIM_PLANNED] = "planned",
	    [SHK_RECLAIM_CARRIED_OUT] = "carriedOut",
	    [SHK_RECLAIM_PLACED] = "placed",
	    [SHK_RECLAIM_FAILED] = "failed",
	};

	return names[state];
}

struct shk_reclaim_victim shk_reclaim_victim_copy(const struct shk_reclaim_victim *from,
						  struct shk_arena *arena)
{
	struct shk_reclaim_victim victim = *from;

	victim.uid = shk_arena_strdup(arena, from->uid);
	victim.namespace_ = shk_arena_strdup(arena, from->namespace_);
	victim.name = shk_arena_strdup(arena, from->name);
	victim.tenant = shk_arena_strdup(arena, from->tenant);
	victim.group = shk_arena_strdup(arena, from->group);
	return victim;
}

struct shk_reclaim_plan shk_reclaim_plan_copy(const struct shk_reclaim_plan *from,
					      struct shk_arena *arena)
{
	struct shk_reclaim_victim *victims =
	    SHK_NEW_ARRAY(arena, from->n_victims, struct shk_reclaim_victim);
	struct shk_reclaim_plan plan = *from;

	plan.uid = shk_arena_strdup(arena, from->uid);
	plan.namespace_ = shk_arena_strdup(arena, from->namespace_);
	plan.name = shk_arena_strdup(arena, from->name);
	plan.tenant = shk_arena_strdup(arena, from->tenant);
	plan.node = shk_arena_strdup(arena, from->node);
	plan.victims = victims;
	for (size_t i = 0; i < from->n_victims; i++)
		victims[i] = shk_reclaim_victim_copy(&from->victims[i], arena);
	return plan;
}
