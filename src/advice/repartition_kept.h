/* repartition_kept.h - refuses the layout changes that would remove what a tenant keeps. */
#ifndef SHIKIRI_ADVICE_REPARTITION_KEPT_H
#define SHIKIRI_ADVICE_REPARTITION_KEPT_H

#include "repartition_nodes.h"

struct mig_kept {
	struct mig_cluster *cluster;
	/* The cluster with only the changes that are past draining. A change must be safe there
	 * too, because the other planned ones may never happen. */
	struct shk_draft present;
	size_t n_present;              /* those changes */
	struct mig_refusal **refusals; /* by kind of node, then by layout */
};

/* Before anything is placed on the cluster. */
void shk_mig_kept_init(struct mig_kept *kept, struct mig_cluster *cluster);
/* Whether the node, which has not changed, may take the layout for a pod of that tenant (NULL: of
 * none). Costs a pass over all tenants. */
bool shk_mig_kept_allows(struct mig_kept *kept, struct mig_node *node, size_t layout,
			 const struct shk_tenant *tenant);
/* A cheap test: whether that has been refused for a node of the same kind. */
bool shk_mig_kept_has_refused(const struct mig_kept *kept, const struct mig_node *node,
			      size_t layout, const struct shk_tenant *tenant);

#endif
