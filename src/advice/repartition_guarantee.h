/* repartition_guarantee.h - where a Pending pod would be within its guarantee, and whom it could
 * evict there.
 *
 * The queue cannot tell: a pod whose profile no node offers has no charge in it. */
#ifndef SHIKIRI_ADVICE_REPARTITION_GUARANTEE_H
#define SHIKIRI_ADVICE_REPARTITION_GUARANTEE_H

#include "repartition_nodes.h"

/* Below, limits are those of the pod's tenant. */

/* What the pod would be charged on the first node that could hold it within the guarantee, in any
 * allowed layout. NULL: there is none. */
const struct shk_alloc *shk_mig_guarantee_charge(struct mig_cluster *cluster,
						 const struct shk_limits *limits,
						 const struct shk_claim *request);
/* The node must offer the pod's resources. */
bool shk_mig_guarantee_covers(const struct shk_limits *limits, const struct shk_claim *request,
			      const struct shk_node *node);
/* Whether the pod may evict all GPU pods of the node. PodDisruptionBudgets are not known here. */
bool shk_mig_guarantee_clears(const struct shk_limits *limits, const struct shk_claim *request,
			      const struct shk_node *node);
/* Whether reclaim could free the pod's devices on a node that keeps its layout. */
bool shk_mig_guarantee_can_reclaim(const struct mig_cluster *cluster,
				   const struct shk_limits *limits,
				   const struct shk_claim *request);

#endif
