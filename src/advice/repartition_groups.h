/* repartition_groups.h - the pod groups among the planner's Pending pods.
 *
 * The planner places pods one by one. If that changes a layout for only part of a group, it plans
 * again, with the group in another topology domain or with no changes for it. */
#ifndef SHIKIRI_ADVICE_REPARTITION_GROUPS_H
#define SHIKIRI_ADVICE_REPARTITION_GROUPS_H

#include "shikiri/advice/repartition.h"

#define MIG_GROUP_DOMAINS 3 /* that are tried for one group */

/* What the current attempt has found. */
struct mig_group_attempt {
	int64_t n_placed;
	const char *domain; /* of the placed members */
	bool may_cause_change;
	bool uses_change;
	bool borrows; /* a member is not within the guarantee */
};

struct mig_group {
	const struct shk_pod *pod; /* any member */
	int64_t n_needed;
	const char *running_domain; /* of a running member; or NULL */
	const char *failed_domains[MIG_GROUP_DOMAINS];
	size_t n_failed;
	bool is_barred; /* from layout changes; it still keeps the capacity that exists */
	struct mig_group_attempt attempt;
};

struct mig_groups {
	struct mig_group **of_pod; /* parallel to the input's pods; NULL for a single pod */
	struct mig_group *items;
	size_t n;
	int n_attempts;
};

void shk_mig_groups_init(struct mig_groups *groups, const struct shk_repartition_input *input,
			 struct shk_arena *arena);
/* Prepares the next attempt, after that group has failed. */
void shk_mig_groups_retry(struct mig_groups *groups, struct mig_group *failed);
/* Whether the attempt must be repeated because of the group, which may be NULL. */
bool shk_mig_group_has_failed(const struct mig_group *group);

/* These two accept a NULL group. */
bool shk_mig_group_suits(const struct mig_group *group, const struct shk_node *node);
/* node NULL: the member needs no place on the draft. */
void shk_mig_group_place(struct mig_group *group, const struct shk_node *node, bool is_changed);

#endif
