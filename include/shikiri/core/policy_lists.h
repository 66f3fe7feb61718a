/* policy_lists.h - the policy's lists as a policy spells them. Pure. */
#ifndef SHIKIRI_CORE_POLICY_LISTS_H
#define SHIKIRI_CORE_POLICY_LISTS_H

#include "shikiri/base/arena.h"
#include "shikiri/core/policy.h"

#define SHK_N_GROUP_KINDS 6

/* The names are in the order of their bits in enum shk_group_kind. */
extern const char *const shk_group_kind_names[SHK_N_GROUP_KINDS];

/* A list replaces its default, so advice to add an entry prints the whole list, as in "[a, b]".
 * These return queue.inferGroups and dra.classes with one more entry. */
const char *shk_policy_groups_with(const struct shk_policy *policy, unsigned kind,
				   struct shk_arena *arena);
const char *shk_policy_classes_with(const struct shk_policy *policy, const char *device_class,
				    struct shk_arena *arena);

#endif
