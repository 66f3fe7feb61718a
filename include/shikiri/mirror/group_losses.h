/* group_losses.h - how much each running pod group has lost, and not yet replaced. */
#ifndef SHIKIRI_MIRROR_GROUP_LOSSES_H
#define SHIKIRI_MIRROR_GROUP_LOSSES_H

#include "shikiri/mirror/world.h"

/* old becomes pod. Either may be NULL. */
void shk_world_count_loss(struct shk_world *world, const struct shk_pod *old,
			  const struct shk_pod *pod);
/* In devices, for the group that the pod declares. Losses from before a restart are not known. */
int64_t shk_edition_group_loss(const struct shk_edition *edition, const struct shk_pod *pod,
			       struct shk_arena *arena);

#endif
