/* due_pods.h - the Pending pods for which a working kube-scheduler would call filter. */
#ifndef SHIKIRI_APP_DUE_PODS_H
#define SHIKIRI_APP_DUE_PODS_H

#include "shikiri/pending/list.h"

/* kube-scheduler calls no extender if its own filters reject every node. These pods are known to
 * pass them on some node, or their last attempt ended with an error, or they have ResourceClaims
 * and were never tried. The search for nodes stops after 200,000 node checks. */
struct shk_pending_list shk_due_pods_find(const struct shk_edition *edition,
					  struct shk_arena *arena);

#endif
