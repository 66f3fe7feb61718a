/* reclaim_preview.h - runs reclaim's search for Pending pods, for explanations and metrics.
 *
 * It needs no reclaimer, so it also answers with `--reclaim off` and on a snapshot. One thread. */
#ifndef SHIKIRI_APP_RECLAIM_PREVIEW_H
#define SHIKIRI_APP_RECLAIM_PREVIEW_H

#include "shikiri/app/service.h"
#include "shikiri/pending/plan.h"

struct shk_reclaim_preview; /* opaque */

struct shk_reclaim_outlook {
	struct shk_reclaim_result result; /* its hindrances include those of the pods themselves */
	bool is_entitled;
};

/* Borrows all arguments, and does no work until it is asked. */
struct shk_reclaim_preview *shk_reclaim_preview_new(const struct shk_service *service,
						    const struct shk_edition *edition,
						    const struct shk_pending_plan *plan,
						    struct shk_moment moment,
						    struct shk_arena *arena);

/* For the pod and the rest of its entry, behind the turns and reservations that are ahead. With
 * names_victims they are the cheapest, and otherwise the first that would do. The work of a preview
 * is bounded. Beyond that, the outlook is empty. */
struct shk_reclaim_outlook shk_reclaim_preview_ask(struct shk_reclaim_preview *preview,
						   const struct shk_claim *claim,
						   bool names_victims, struct shk_arena *arena);

/* Later searches place no pod on these nodes. */
void shk_reclaim_preview_skip(struct shk_reclaim_preview *preview, const struct shk_map *nodes);

/* If the pod needs no victim, later questions find its room taken. */
void shk_reclaim_preview_expect(struct shk_reclaim_preview *preview, const struct shk_claim *claim,
				struct shk_arena *arena);

#endif
