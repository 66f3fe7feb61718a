/* reclaim_round.h - one round of reclaim on a cluster without a scheduler. */
#ifndef SHIKIRI_TEST_RECLAIM_ROUND_H
#define SHIKIRI_TEST_RECLAIM_ROUND_H

#include "../../../src/app/reclaim.h"

static struct shk_node_set offered_to(void *waitlist, const char *uid, struct shk_arena *arena)
{
	struct shk_waiting waiting;

	shk_waitlist_get(waitlist, uid, arena, &waiting);
	return waiting.nodes;
}

static void reclaim_round(const struct shk_edition *edition, int64_t now_s,
			  struct shk_waitlist *waitlist, struct shk_reclaim_env env)
{
	const struct shk_moment moment = {
	    .now_s = now_s, .holds = edition->claims, .n_holds = edition->n_claims};

	shk_reclaim_round((struct shk_pending_input){.edition = edition,
						     .moment = &moment,
						     .now_ms = env.now_ms,
						     .may_evict = true,
						     .offered = offered_to,
						     .context = waitlist},
			  env);
}

/* Whether the next round would be told of that victim's UID, or of that barred "UID/NODE". */
static inline bool round_is_told(struct shk_reclaims *reclaims, int64_t now_ms, const char *key)
{
	struct shk_arena arena = {0};
	struct shk_reclaim_input input;
	bool is_told;

	shk_reclaims_snapshot(reclaims, now_ms, &arena, &input);
	is_told = shk_map_find(&input.victims, key, NULL) || shk_map_find(&input.barred, key, NULL);
	shk_arena_fini(&arena);
	return is_told;
}

#endif
