/* preferred_topology.h - places a pod group on one GPU model, in the narrowest domain. Pure.
 *
 * gang.h first places the group on all nodes, and then again on fewer and fewer. A placement counts
 * only if it has no more of any drawback than the first, so the preference costs the group nothing.
 */
#ifndef SHIKIRI_CORE_PREFERRED_TOPOLOGY_H
#define SHIKIRI_CORE_PREFERRED_TOPOLOGY_H

#include "shikiri/core/decide.h"
#include "shikiri/core/gang.h"
#include "shikiri/core/topology.h"

/* Where a member was placed. */
struct shk_node_choice {
	uint32_t node;
	struct shk_node_score score;
	bool is_last_resort;
	bool is_reserved;
	bool is_refused; /* kube-scheduler has not offered it to the member */
};

struct shk_preferred_topology {
	const struct shk_node_choice *latest; /* each successful gang.place fills this in */
	const char *const *anchors;           /* the nodes of the members that have one already */
	size_t n_anchors;
	/* Of the view. It is made when it is first needed, so that groups can share it. */
	const struct shk_cluster_topology **topology;
	struct shk_arena *topology_arena;
	int64_t *work;       /* grows by the node checks that the preference costs */
	int64_t most_work;   /* beyond this, the best placement so far is kept */
	int64_t member_work; /* of one call of gang.place; 0 if that adds to work itself */
};

/* The sets' nodes must be in the order of their scores. The gang has no cost, and evicts nothing.
 * false: the group does not fit, and everything has been undone. */
bool shk_gang_place_preferred(const struct shk_gang *gang,
			      const struct shk_preferred_topology *preferred,
			      struct shk_arena *arena);

#endif
