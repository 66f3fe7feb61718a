/* reclaim_blockers.h - why reclaim will never make room for a pod within its guarantee. Pure. */
#ifndef SHIKIRI_ADVICE_RECLAIM_BLOCKERS_H
#define SHIKIRI_ADVICE_RECLAIM_BLOCKERS_H

#include "shikiri/core/victims.h"
#include "shikiri/advice/unblock.h"

/* If no node can be freed by reclaim, but one could if other tenants' guaranteed pods left too:
 * that node, and a minimal set of pods that would have to leave it. Otherwise NULL. */
const char *shk_reclaim_blockers(const struct shk_plight *plight, struct shk_arena *arena,
				 struct shk_evictions *ret_pods);

/* What a search for victims on each node finds. */
struct shk_blockers {
	bool has_open_node;        /* reclaim can free some node */
	const char *node;          /* otherwise the best one with protected victims, or NULL, */
	struct shk_evictions pods; /* and all its victims */
};

/* For the protection that PodDisruptionBudgets give. */
struct shk_blockers shk_reclaim_pdb_blockers(const struct shk_plight *plight,
					     struct shk_arena *arena);

#endif
