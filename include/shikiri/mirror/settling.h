/* settling.h - room that may be about to come, although no view shows it yet. shikirid,
 * kube-scheduler and the controllers each see a change at another moment.
 *
 * These are only causes to wait. None of them approves a victim. */
#ifndef SHIKIRI_MIRROR_SETTLING_H
#define SHIKIRI_MIRROR_SETTLING_H

#include "shikiri/mirror/edition.h"

/* A rollout creates a new pod and deletes an old one at about the same time. While that deletion
 * may still be on its way, this returns when the pod's wait for it ends. Otherwise it returns 0. */
int64_t shk_edition_rollout_settles_s(const struct shk_edition *edition, const struct shk_pod *pod,
				      int64_t now_s);

struct shk_freed_node {
	const char *name; /* It is NULL if there is no such node. */
	int64_t settles_s;
};

/* Finds a node on which the pod fits, but where kube-scheduler may still count a GPU pod that has
 * just ended. */
struct shk_freed_node shk_edition_find_freed_node(const struct shk_edition *edition,
						  const struct shk_moment *moment,
						  const struct shk_claim *claim);

/* Returns whether the pod needs, and is served by, the slow pods that its rollout has deleted
 * within the last SHK_AWAITED_S. Other pods count if they leave soon. */
bool shk_edition_awaits_old_pods(const struct shk_edition *edition, const struct shk_moment *moment,
				 const struct shk_claim *claim, struct shk_arena *arena);

#endif
