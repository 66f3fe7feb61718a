/* misfit.h - proofs that pods cannot run together on an empty cluster, and their causes.
 *
 * The proofs rely on the rule that a pod which is refused stays refused if more pods are placed.
 * The caller removes the constraints that break this rule, such as pod affinity. */
#ifndef SHIKIRI_CORE_GROUPS_MISFIT_H
#define SHIKIRI_CORE_GROUPS_MISFIT_H

#include "shikiri/core/decide.h"
#include "shikiri/core/empty_cluster.h"

/* Every check treats these members alike. */
struct shk_like_members {
	const struct shk_claim *claim; /* This is the request of the first by name. */
	size_t n;
};

struct shk_misfit_question {
	struct shk_empty_cluster *cluster;
	/* By node, this says that it is unknown which GPUs the node has. It may be NULL. */
	const bool *is_unknown;
	const struct shk_like_members *sets; /* The largest pods come first. */
	size_t n_sets;
	size_t n_members;
	const char *topology; /* All nodes must share this label's value, unless it is NULL. */
};

/* The sentence consists of the group's name, `text`, the name of a member, and `rest`. */
struct shk_misfit {
	const char *text; /* It is NULL if there is no proof. */
	const char *rest; /* It is NULL if the sentence names no member. */
	size_t set;       /* The member is the first of this set. */
	bool has_no_node; /* No node suits that member. */
	bool is_kept;     /* The cause is that GPUs are kept for other tenants' guarantees. */
};

/* Adds the cost in node checks to *work. The texts are in the cluster's arena. */
struct shk_misfit shk_misfit_find(const struct shk_misfit_question *question, int64_t *work);

#endif
