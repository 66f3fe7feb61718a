/* pending_workloads.h - the Pending GPU pods of a plan's edition, by namespace and workload. */
#ifndef SHIKIRI_APP_PENDING_WORKLOADS_H
#define SHIKIRI_APP_PENDING_WORKLOADS_H

#include "shikiri/pending/plan.h"

#define SHK_FIRST_PODS ((size_t)3)

struct shk_pending_workload {
	const char *name; /* "Job/train" */
	const struct shk_pod *first[SHK_FIRST_PODS];
	size_t n_pods;
	int64_t since_s; /* when the oldest was created */
};

/* Workloads and pods are in the order of the queue. Those that are not in it follow, by age. */
struct shk_pending_namespace {
	const char *name;
	const struct shk_pending_workload *workloads;
	size_t n_workloads;
	size_t n_pods;
};

struct shk_pending_workloads {
	const struct shk_pending_namespace *namespaces;
	struct shk_map by_name; /* index into namespaces; its n is their number */
};

/* In arena, or borrowed from the plan. */
struct shk_pending_workloads shk_pending_workloads_list(const struct shk_pending_plan *plan,
							struct shk_arena *arena);
/* An empty one if the namespace has no such pod. */
struct shk_pending_namespace shk_pending_workloads_in(const struct shk_pending_workloads *all,
						      const char *namespace_);

#endif
