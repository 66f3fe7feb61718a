/* shared_claims.h - moves the charge of a shared ResourceClaim when the pod that pays for it ends.
 * The functions write to the ledger, in an open transaction, and to the world. */
#ifndef SHIKIRI_STATE_SHARED_CLAIMS_H
#define SHIKIRI_STATE_SHARED_CLAIMS_H

#include "step.h"

/* Replaces the allocation's row. What it has used so far stays with its old charge, tenant and
 * subtenant. */
enum shk_status shk_charges_store(const struct shk_env *env, struct shk_alloc *alloc,
				  struct shk_error *err) SHK_MUST_CHECK;
/* Likewise, and also in the world. */
enum shk_status shk_charges_replace(struct shk_world *world, const struct shk_env *env,
				    struct shk_alloc alloc, struct shk_error *err) SHK_MUST_CHECK;
/* Charges each claim on the node (NULL: on all nodes) to its oldest pod. */
enum shk_status shk_charges_move(struct shk_world *world, const struct shk_env *env,
				 const char *node, struct shk_error *err) SHK_MUST_CHECK;
/* Ends the allocation, then moves the charges of its claims. */
enum shk_status shk_charges_end(struct shk_step *step, const struct shk_alloc *alloc,
				enum shk_end_reason reason, struct shk_error *err) SHK_MUST_CHECK;

#endif
