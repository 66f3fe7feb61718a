/* repartition_nodes.h - the planner's copy of the cluster, and the layouts each node may take. */
#ifndef SHIKIRI_ADVICE_REPARTITION_NODES_H
#define SHIKIRI_ADVICE_REPARTITION_NODES_H

#include "shikiri/advice/repartition.h"
#include "shikiri/core/draft.h"

struct mig_node {
	size_t index; /* in the draft */
	const struct shk_node *before;
	const struct shk_mig_pool *pool;      /* or NULL */
	const struct shk_repartition *record; /* or NULL */
	struct shk_mig_start start; /* It is the present, except during a manual change. */
	bool is_manual;             /* Another client is changing the layout. */
	bool is_draining;
	bool is_kept; /* by the queue, for a guaranteed pod */
	bool may_change;
	enum shk_layout_obstacle *obstacles; /* by layout, before any pod is planned */
	int64_t standing;                    /* of the pod that is hardest to evict */
	uint32_t group;   /* the same for nodes of equal pools, GPUs and layout */
	uint32_t kind;    /* and, within a group, for equal barriers and pod counts by class */
	uint64_t layouts; /* bit i: may take the pool's layout i */
	struct shk_pod_list gpu_pods;        /* that a change removes */
	struct shk_node emptied;             /* without its GPU pods */
	const struct shk_node **variants;    /* emptied, by layout; built on demand */
	const struct shk_mig_layout *target; /* NULL: unchanged */
	bool is_entitled;                    /* the target is for a pod within its guarantee */
	struct shk_pod_ref *pods;            /* that the target serves */
	size_t n_pods;
	size_t cap_pods;
};

struct mig_cluster {
	const struct shk_repartition_input *input;
	struct shk_draft draft;
	struct mig_node **nodes; /* the cheapest to change first */
	size_t n_nodes;
	struct shk_map groups;
	struct shk_map kinds;
	struct mig_node **changed; /* those with a target */
	size_t n_changed;
};

void shk_mig_cluster_init(struct mig_cluster *cluster, const struct shk_repartition_input *input,
			  struct shk_arena *arena);
const struct shk_node *shk_mig_cluster_variant(struct mig_cluster *cluster, struct mig_node *node,
					       size_t layout);
/* Replaces a node and its pods in the draft. Returns the previous one. */
const struct shk_node *shk_mig_draft_swap(struct shk_draft *draft, size_t index,
					  const struct shk_node *node);
void shk_mig_cluster_change(struct mig_cluster *cluster, struct mig_node *node, size_t layout);
bool shk_mig_node_changes_mode(const struct mig_node *node, size_t layout);
bool shk_mig_covers(const struct shk_vector *offered, const struct shk_vector *wanted);

#endif
