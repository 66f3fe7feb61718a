/* topology.h - the domains of the policy's topology.levels. Pure.
 *
 * A domain is the nodes of one zone that have the same value of a level's label. */
#ifndef SHIKIRI_CORE_TOPOLOGY_H
#define SHIKIRI_CORE_TOPOLOGY_H

#include "shikiri/core/view.h"

/* A division of a list of nodes. Both arrays are parallel to that list. */
struct shk_topology_level {
	const char *label;
	const char **values; /* NULL for a node without the label */
	uint32_t *domains;   /* the index of the domain's first node; without the label, its own */
};

struct shk_cluster_topology {
	struct shk_topology_level models; /* its domains are the GPU models, across zones */
	/* Those that some GPU node has, the widest first. */
	struct shk_topology_level levels[SHK_TOPOLOGY_LEVELS_MAX];
	size_t n_levels;
	bool is_flat; /* there is no level, and only one model */
};

const struct shk_cluster_topology *shk_cluster_topology_new(const struct shk_policy *policy,
							    const struct shk_node *const *nodes,
							    size_t n, struct shk_arena *arena);

/* Whether the nodes have the same GPU model, zone and value of each level. */
bool shk_topology_is_same(const struct shk_policy *policy, const struct shk_node *a,
			  const struct shk_node *b);

/* A group prefers to run close together if all its Pending members do. */
bool shk_pod_prefers_topology(const struct shk_policy *policy, const struct shk_pod *member);

/* Whether it is known that no GPU node has the label. False for NULL. */
bool shk_topology_lacks_label(const struct shk_view *view, const char *label);

/* Where the named nodes are, such as "in zone=a, across 2 domains of rack". NULL if they are all
 * the same node, or none has a level's label. Unknown names are skipped. */
const char *shk_topology_describe(const struct shk_view *view, const char *const *names, size_t n,
				  struct shk_arena *arena);

#endif
