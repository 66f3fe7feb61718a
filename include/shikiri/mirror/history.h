/* history.h - each namespace's recent evictions and ended workloads. The ledger has all of them. */
#ifndef SHIKIRI_MIRROR_HISTORY_H
#define SHIKIRI_MIRROR_HISTORY_H

#include "shikiri/core/workload.h"
#include "shikiri/mirror/block.h"
#include "shikiri/mirror/world.h"

#define SHK_HISTORY_MOST        ((size_t)100) /* of each of the two, in one namespace */
#define SHK_HISTORY_WORKLOADS_S INT64_C(86400)
#define SHK_HISTORY_EVICTIONS_S (7 * INT64_C(86400))

/* The ended pods of one workload. A wave is a set of them that ran at the same time. */
struct shk_ended_workload {
	struct shk_ended_pod pod;  /* the one that tells best why the last wave ended */
	struct shk_workload_id id; /* It is the last one that was known. */
	bool has_all_runs;         /* Its pods may be of several workloads of this name. */
	int64_t n_pods;
	int64_t birth_s; /* these three are of the pod that was bound first */
	int64_t created_s;
	int64_t bound_s;
	int64_t ended_s;
	int64_t parts; /* of the largest wave */
	struct {
		int64_t parts;
		int64_t bound_s; /* these two are of its pod that ended first */
		int64_t ended_s;
	} wave;
};

/* The newest first, borrowed from the edition. Old ones stay until a later one replaces them. */
struct shk_ended_pods shk_edition_evictions(const struct shk_edition *edition,
					    const char *namespace_);
struct shk_eviction_source shk_edition_eviction_source(const struct shk_edition *edition);
/* These two cover all namespaces, in no order. The arrays are in arena. */
struct shk_ended_pods shk_edition_all_evictions(const struct shk_edition *edition, int64_t now_s,
						struct shk_arena *arena);
const struct shk_ended_workload *const *
shk_edition_ended_workloads(const struct shk_edition *edition, int64_t now_s,
			    struct shk_arena *arena, size_t *ret_n);

/* Pods come in the order of their ends. The pod is copied. */
void shk_world_pod_ended(struct shk_world *world, const struct shk_ended_pod *pod, int64_t now_s);
void shk_world_history_clear(struct shk_world *world);

/* The pod with its texts in the block. */
struct shk_ended_pod shk_block_ended_pod(struct shk_block *block, const struct shk_ended_pod *from);

#endif
