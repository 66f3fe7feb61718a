/* settling.h - room that may be about to come, although no view shows it yet. shikirid,
 * kube-scheduler and the controllers each see a change at another moment.
 *
 * These are only causes to wait. None of them approves a victim. */
#ifndef SHIKIRI_MIRROR_SETTLING_H
#define SHIKIRI_MIRROR_SETTLING_H

#include "shikiri/core/draft.h"
#include "shikiri/mirror/edition.h"

/* A rollout creates a new pod and deletes an old one at about the same time. While that deletion
 * may still be on its way, this returns when the pod's wait for it ends. Otherwise it returns 0. */
int64_t shk_edition_rollout_settles_s(const struct shk_edition *edition, const struct shk_pod *pod,
				      int64_t now_s);

/* While kube-scheduler may still count a GPU pod that has ended on the node, this returns when that
 * doubt ends. Otherwise it returns 0. The node must exist. */
int64_t shk_edition_node_settles_s(const struct shk_edition *edition, const char *node,
				   int64_t now_s);

/* Releases the slow pods that the pod's rollout has deleted within the last SHK_AWAITED_S, and
 * returns whether there were any. shk_edition_release_leaving releases the quick ones. */
bool shk_edition_release_replaced(const struct shk_edition *edition, const struct shk_pod *pod,
				  int64_t now_s, struct shk_draft *draft);

#endif
