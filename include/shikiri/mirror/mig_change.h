/* mig_change.h - the MIG layout changes that the nodes of an edition show, whoever began them. */
#ifndef SHIKIRI_MIRROR_MIG_CHANGE_H
#define SHIKIRI_MIRROR_MIG_CHANGE_H

#include "shikiri/mirror/world.h"

/* Each mark of the kind SHK_MARK_RECONFIGURING is such an object. */
struct shk_mig_change_object {
	struct shk_mark_object mark;
	struct shk_facts_object *before;
	int64_t since_s; /* wall clock */
};

/* Marks the node as changing from now on, and keeps a copy of before. Removing the mark ends that.
 */
void shk_world_mig_change(struct shk_world *world, const struct shk_node_facts *before);

#endif
