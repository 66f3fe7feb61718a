/* pod_index.h - all pods on each node of a view, with and without GPUs. Pure; one thread.
 *
 * The index also logs each arrival and departure, so that counts derived from it (peers.h) can
 * follow a draft at the cost of the changes alone. */
#ifndef SHIKIRI_CORE_POD_INDEX_H
#define SHIKIRI_CORE_POD_INDEX_H

#include "shikiri/core/view.h"

struct shk_pod_list {
	const struct shk_pod **items;
	size_t n;
	size_t cap;
};

void shk_pod_list_add(struct shk_pod_list *list, const struct shk_pod *pod,
		      struct shk_arena *arena);

struct shk_pod_change {
	const struct shk_pod *pod;
	uint32_t node; /* index in the view */
	int sign;      /* +1: arrived, -1: left */
};

struct shk_pod_log {
	struct shk_pod_change *items;
	size_t n;
	size_t cap;
};

#define SHK_NO_DOMAIN UINT32_MAX

/* The nodes, grouped by the value of one label. */
struct shk_topology {
	const char *key;
	const uint32_t
	    *domains; /* by node; SHK_NO_DOMAIN without the label. NULL: no node has it */
	size_t n_domains;
};

struct shk_pod_index {
	const struct shk_view *view; /* for the labels and taints of nodes, and for namespaces */
	struct shk_arena *arena;
	struct shk_pod_list *by_node;
	struct shk_pod_log log;
	struct shk_pod_log anti_affinity_log; /* the changes of pods with anti-affinity */
	struct shk_map topology_keys;
	struct shk_topology *topologies; /* built on demand */
	size_t cap_topologies;
};

/* Indexes those of the pods that are placed on a node of the view. Borrows the view and each pod.
 */
struct shk_pod_index *shk_pod_index_new(const struct shk_view *view,
					const struct shk_pod *const *pods, size_t n,
					struct shk_arena *arena);
/* Adds (+1) or removes (-1) a pod. A draft does this for its own index. */
void shk_pod_index_update(struct shk_pod_index *index, const struct shk_pod *pod, const char *node,
			  int sign);
/* The allocation's pod. NULL if it is not on the node: force-deleted, or not bound yet. */
const struct shk_pod *shk_pod_index_find(const struct shk_pod_index *index,
					 const struct shk_alloc *alloc);
struct shk_topology shk_pod_index_topology(struct shk_pod_index *index, const char *key);

#endif
