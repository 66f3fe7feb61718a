/* repartitions.h - runs the MIG planner on an edition, for the API and the controller. */
#ifndef SHIKIRI_APP_REPARTITIONS_H
#define SHIKIRI_APP_REPARTITIONS_H

#include <pthread.h>

#include "planner.h"
#include "shikiri/advice/repartition.h"
#include "shikiri/app/service.h"

/* After planning, a caller pauses this many times as long as it took. */
#define SHK_PLANNING_PAUSE 10

/* The list that requests read. lock guards the rest.
 *
 * While planning is fast, the first request for an edition plans. Once it is slow, requests accept
 * an older edition's list, and the repartitioner's thread renews it. Planning never holds the lock.
 */
struct shk_repartition_cache {
	pthread_mutex_t lock;
	struct shk_arena arena;
	struct shk_repartitions list;
	uint64_t version; /* of the edition */
	bool is_slow;
	int64_t expires_ms; /* boot clock */
};

/* Both results are in arena, and borrow from the edition. */
struct shk_repartitions shk_repartitions_stored(const struct shk_edition *edition,
						struct shk_arena *arena);
struct shk_repartitions
shk_repartitions_planned(const struct shk_config *config, struct shk_schedulers *schedulers,
			 struct shk_planner *planner, const struct shk_edition *edition,
			 const struct shk_repartitions *records, struct shk_arena *arena);

bool shk_repartitions_are_slow(struct shk_repartition_cache *cache);
/* Copies plans, which took took_ms to make, into the cache. */
void shk_repartitions_publish(struct shk_repartition_cache *cache,
			      const struct shk_edition *edition,
			      const struct shk_repartitions *plans, int64_t took_ms);

/* If a change serves the pod, adds it to the explanation's unblockers. */
void shk_repartitions_explain(struct shk_service *service, const char *uid, struct shk_arena *arena,
			      struct shk_explanation *out);

#endif
