/* group_sums.h - keeps the sums from which a group's size follows, as its pods and Jobs change. */
#ifndef SHIKIRI_MIRROR_GROUP_SUMS_H
#define SHIKIRI_MIRROR_GROUP_SUMS_H

#include "shikiri/core/group_size.h"
#include "shikiri/mirror/world.h"

/* A Job is created, changed or deleted. Only indexed Jobs and those of JobSets are kept. */
void shk_world_job(struct shk_world *world, const struct shk_batch_job *job);
void shk_world_job_gone(struct shk_world *world, const struct shk_batch_job *job);
/* Ends a list, and removes all other Jobs. keys: "namespace/id", sorted. */
void shk_world_jobs_keep(struct shk_world *world, const char *const *keys, size_t n,
			 struct shk_arena *arena);

/* These three are for pod_groups.c. pod NULL: it is gone. */
void shk_world_sum_pod(struct shk_world *world, const char *uid, const struct shk_pod *pod);
/* context is a struct shk_edition_groups. */
struct shk_group_sums shk_edition_group_sums(const void *context, const struct shk_pod *pod);
struct shk_job_size shk_edition_job_size(const void *context, const struct shk_pod *pod);

#endif
