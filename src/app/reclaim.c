#include "reclaim.h"

static bool is_idle(void *context, const struct shk_alloc *alloc)
{
	const struct shk_reclaim_env *env = context;

	return shk_idle_is_reclaimable(&env->idle, alloc, env->now_ms);
}

void shk_reclaim_round(struct shk_pending_input input, struct shk_reclaim_env env)
{
	struct shk_reclaim_input reclaim = {
	    .round = env.round, .is_idle = is_idle, .context = &env};
	struct shk_arena arena = {0};
	const struct shk_pending_plan *plan;

	shk_reclaims_snapshot(env.reclaims, env.now_ms, &arena, &reclaim);
	input.reclaim = &reclaim;
	plan = shk_pending_plan_new(&input);
	shk_reclaims_plan(env.reclaims, plan->reclaims, plan->n_reclaims, env.now_ms);
	shk_pending_plan_unref(plan);
	shk_arena_fini(&arena);
}
