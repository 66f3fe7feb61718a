/* revision.h - workloads that keep the pods of an old revision until the new ones run. Pure. */
#ifndef SHIKIRI_CORE_REVISION_H
#define SHIKIRI_CORE_REVISION_H

#include "shikiri/base/arena.h"
#include "shikiri/core/model.h"

#define SHK_ROLLOUT_GUIDE "docs/guide/jobs.md#if-a-rollout-waits"

/* Its strings are borrowed from the pod, or in the arena. */
struct shk_revision {
	struct shk_owner workload; /* that rolls out; otherwise the pod's owner */
	const char *part;          /* of a workload whose parts roll out separately, or "" */
	const char *id;            /* NULL: the pod has no such workload */
};

/* Returns the hash of a Deployment's or an Argo Rollout's template, or NULL. */
const char *shk_pod_template_hash(const struct shk_pod *pod);
struct shk_revision shk_pod_revision(const struct shk_pod *pod, struct shk_arena *arena);
/* Whether old is of an earlier revision of the pod's workload, and is not terminating. */
bool shk_pod_is_predecessor(const struct shk_pod *old, const struct shk_pod *pod,
			    struct shk_arena *arena);
/* Returns whether both pods belong to one service, but to two of its ReplicaSets. */
bool shk_pod_is_of_other_replica_set(const struct shk_pod *a, const struct shk_pod *b);

#endif
