/* preempt_wait.h - whether a pod does better to wait than to preempt. */
#ifndef SHIKIRI_APP_PREEMPT_WAIT_H
#define SHIKIRI_APP_PREEMPT_WAIT_H

#include "service_priv.h"
#include "shikiri/core/reclaim.h"

struct shk_preemption {
	struct shk_service *service;
	const struct shk_edition *edition;
	const struct shk_need_ask *ask; /* its view lacks the pods that leave soon */
	const struct shk_map *proposed; /* the nodes that kube-scheduler has sent */
	struct shk_map settled;         /* those on which reclaim would find no cheaper victims */
};

/* How the pod starts if it does not preempt: on a node that reopens, after the leaving pods, or by
 * reclaim. There are no steps if that is doubtful, or would take long. */
struct shk_reclaim_result shk_preemption_alternative(const struct shk_preemption *call,
						     struct shk_arena *arena);

#endif
