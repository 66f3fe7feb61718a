/* reclaim_round.h - one round of reclaim, with the queue planned as the daemon plans it. */
#ifndef SHIKIRI_TEST_RECLAIM_ROUND_H
#define SHIKIRI_TEST_RECLAIM_ROUND_H

#include "../../../src/app/reclaim.h"

static void reclaim_round(const struct shk_edition *edition, struct shk_reclaim_env env)
{
	const struct shk_pending_input input = {
	    .edition = edition, .moment = env.moment, .now_ms = env.now_ms, .may_evict = true};

	env.queue = shk_pending_plan_new(&input);
	shk_reclaim_round(edition, &env);
	shk_pending_plan_unref(env.queue);
}

#endif
