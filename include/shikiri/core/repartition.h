/* repartition.h - a planned, running or finished change of a node's MIG layout. */
#ifndef SHIKIRI_CORE_REPARTITION_H
#define SHIKIRI_CORE_REPARTITION_H

#include "shikiri/base/arena.h"
#include "shikiri/core/mig_pool.h"

/* Each step is stored before it acts, so a restart repeats it. */
enum shk_repartition_step {
	SHK_STEP_PLANNED,
	SHK_STEP_DRAINING,
	SHK_STEP_CORDONING,
	SHK_STEP_RELABELING,
	SHK_STEP_VERIFYING,
	SHK_STEP_REVERTING,
	SHK_STEP_VERIFYING_REVERT,
	SHK_STEP_UNCORDONING,
	SHK_STEP_FINISHED,
};

enum shk_repartition_result {
	SHK_RESULT_NONE,
	SHK_RESULT_DONE,
	SHK_RESULT_CANCELED, /* no longer needed */
	SHK_RESULT_ABORTED,  /* may be tried again after minDwell */
	SHK_RESULT_FAILED,   /* not tried again until the MigPool changes */
};

struct shk_pod_ref {
	const char *uid;
	const char *name; /* "<namespace>/<name>" */
	const char *tenant;
};

struct shk_pod_refs {
	const struct shk_pod_ref *items;
	size_t n;
};

struct shk_repartition {
	const char *node;
	const char *node_uid;
	const char *from; /* "" if the node has no layout label */
	const char *to;
	struct shk_vector from_resources;
	struct shk_vector to_resources;
	struct shk_pod_refs pods; /* the Pending pods that it serves, the most important first */
	struct shk_pod_refs blockers; /* the node's GPU pods */
	int64_t pool_version;         /* these three are the MigPool's */
	int64_t drain_timeout_ms;
	int64_t apply_timeout_ms;
	enum shk_repartition_step step;
	int64_t since_s; /* start of the step, wall clock */
	enum shk_repartition_result result;
	const char *message; /* why it did not succeed, or NULL */
	bool is_entitled;    /* its first pod is within its guarantee. Not stored */
};

/* Why a node does not get a layout. A later one is closer to a change. */
enum shk_layout_obstacle {
	SHK_LAYOUT_NO_OBSTACLE = 0,
	SHK_LAYOUT_UNSUPPORTED,
	SHK_LAYOUT_IMPLAUSIBLE,
	SHK_LAYOUT_MODE_CHANGE,
	SHK_LAYOUT_FAILED,
	SHK_LAYOUT_NO_DRAIN,
	SHK_LAYOUT_DWELLS,
	SHK_LAYOUT_NEEDED,
	SHK_LAYOUT_KEPT,
	SHK_LAYOUT_USELESS,
	SHK_LAYOUT_MANUAL,
};

/* A clause that follows "because". It names no tenant and no pod. */
const char *shk_layout_obstacle_text(enum shk_layout_obstacle obstacle);

/* A Pending pod that needs another layout, and gets none from shikiri. */
struct shk_unserved_pod {
	const char *uid;
	enum shk_layout_obstacle obstacle; /* of the node that came closest */
	/* This node's last change was aborted, and would have served the pod within its guarantee.
	 * It may be NULL. */
	const char *aborted_node;
};

struct shk_repartitions {
	struct shk_repartition *items;
	size_t n;
	struct shk_unserved_pod *unserved;
	size_t n_unserved;
};

/* The copy borrows nothing. */
struct shk_repartition shk_repartition_copy(const struct shk_repartition *from,
					    struct shk_arena *arena);

#endif
