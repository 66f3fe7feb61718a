/* pod_groups.h - what an edition keeps for counting the members of pod groups. */
#ifndef SHIKIRI_MIRROR_POD_GROUPS_H
#define SHIKIRI_MIRROR_POD_GROUPS_H

#include "shikiri/core/group_census.h"
#include "shikiri/core/pod_group.h"
#include "shikiri/mirror/world.h"

/* A PodGroup is created, changed or deleted. */
void shk_world_native_group(struct shk_world *world, const struct shk_native_group *group);
void shk_world_native_group_gone(struct shk_world *world, const struct shk_native_group *group);
/* Removes all others of that API. keys: "namespace/name", sorted. */
void shk_world_native_groups_keep(struct shk_world *world, enum shk_group_api api,
				  const char *const *keys, size_t n, struct shk_arena *arena);
void shk_world_native_groups_hidden(struct shk_world *world, bool are_hidden);

/* Of all the edition's pods. Borrows the edition. */
struct shk_group_census *shk_edition_group_census(const struct shk_edition *edition, int64_t now_s,
						  struct shk_arena *arena);

/* For world.c, before it replaces old with pod. old NULL: the pod is new. pod NULL: it is gone. */
void shk_world_group_member(struct shk_world *world, const struct shk_pod_object *old,
			    struct shk_pod_object *pod);

/* For edition.c. The source borrows groups. */
struct shk_group_source shk_edition_groups_source(const struct shk_edition_groups *groups);
void shk_edition_groups_copy(struct shk_edition_groups *ret_copy,
			     const struct shk_edition_groups *from);
void shk_edition_groups_fini(struct shk_edition_groups *groups);

#endif
