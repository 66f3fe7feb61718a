#include "reclaim.h"

static bool is_served(void *context, const char *uid)
{
	const struct shk_reclaim_env *env = context;

	return shk_reclaims_is_under_way(env->reclaims, uid);
}

static bool is_victim(void *context, const char *uid)
{
	const struct shk_reclaim_env *env = context;

	return shk_reclaims_evicts(env->reclaims, uid);
}

static bool is_spared(void *context, const char *uid)
{
	const struct shk_reclaim_env *env = context;

	return shk_reclaims_spares(env->reclaims, uid, env->now_ms);
}

static bool is_barred(void *context, const char *uid, const char *node)
{
	const struct shk_reclaim_env *env = context;

	return shk_reclaims_bars(env->reclaims, uid, node, env->now_ms);
}

static bool is_idle(void *context, const struct shk_alloc *alloc)
{
	const struct shk_reclaim_env *env = context;

	return shk_idle_is_reclaimable(&env->idle, alloc, env->now_ms);
}

void shk_reclaim_round(struct shk_pending_input input, struct shk_reclaim_env env)
{
	const struct shk_reclaim_input reclaim = {.round = env.round,
						  .is_served = is_served,
						  .is_victim = is_victim,
						  .is_spared = is_spared,
						  .is_barred = is_barred,
						  .is_idle = is_idle,
						  .context = &env};
	const struct shk_pending_plan *plan;

	input.reclaim = &reclaim;
	plan = shk_pending_plan_new(&input);
	shk_reclaims_plan(env.reclaims, plan->reclaims, plan->n_reclaims, env.now_ms);
	shk_pending_plan_unref(plan);
}
