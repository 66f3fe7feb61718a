/* workload.h - the workload that a pod belongs to, and the record of a pod that has ended. Pure. */
#ifndef SHIKIRI_CORE_WORKLOAD_H
#define SHIKIRI_CORE_WORKLOAD_H

#include "shikiri/base/arena.h"
#include "shikiri/core/model.h"

/* A controller replaces an evicted pod within this time. A Job backs off for up to six minutes. */
#define SHK_REPLACED_S INT64_C(600)

/* "Kind/name" of the pod's group, or else of its controller, or else of the pod itself. It is
 * unique within the namespace. Only the kind can contain a slash. In arena. */
const char *shk_pod_workload(const struct shk_pod *pod, struct shk_arena *arena);
/* The stored one. An allocation of an earlier release whose pod is gone counts as a bare pod. */
const char *shk_alloc_workload(const struct shk_alloc *alloc, struct shk_arena *arena);
struct shk_workload_id shk_pod_workload_id(const struct shk_pod *pod);
/* These two compare workloads of one name. Both are false if the ids cannot tell. */
bool shk_workloads_are_same(struct shk_workload_id a, struct shk_workload_id b);
bool shk_workloads_differ(struct shk_workload_id a, struct shk_workload_id b);
/* Sets the allocation's workload, workload_id and created_s. */
void shk_alloc_set_origin(struct shk_alloc *alloc, const struct shk_pod *pod,
			  struct shk_arena *arena);
/* From creation to bind. -1 if created_s is 0; at most ten years, whatever a clock said. */
int64_t shk_pending_seconds(int64_t created_s, int64_t bound_s);

struct shk_ended_pod {
	const char *namespace_;
	const char *name;
	const char *workload;
	struct shk_workload_id workload_id; /* The ledger does not have it. */
	const char *tenant;
	const char *subtenant; /* as in an allocation */
	const char *node;
	int64_t parts;     /* GPU-equivalents */
	int64_t created_s; /* as in an allocation */
	int64_t bound_s;   /* of an adopted pod, its creation */
	int64_t ended_s;   /* when its GPUs were released */
	enum shk_end_reason reason;
	bool was_borrowed;
};

struct shk_ended_pods {
	const struct shk_ended_pod *const *items;
	size_t n;
};

/* Borrows from the allocation. */
struct shk_ended_pod shk_ended_pod_of(const struct shk_alloc *alloc, enum shk_end_reason reason,
				      int64_t ended_s, struct shk_arena *arena);
/* When the pod was created; for a pod of an earlier release, when it was bound. */
int64_t shk_ended_pod_birth_s(const struct shk_ended_pod *pod);

/* Returns whether the pod belongs to a Deployment, so that it runs long and can be restarted.
 * A StatefulSet does not count, because notebooks are often StatefulSets. */
bool shk_pod_is_service(const struct shk_pod *pod);
/* A DaemonSet's pod, or a static pod. */
bool shk_pod_stays_with_node(const struct shk_pod *pod);

#endif
