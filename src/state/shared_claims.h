/* shared_claims.h - moves the charge of a shared ResourceClaim when the pod that pays for it ends.
 * The functions write to the ledger, in an open transaction, and to the world. */
#ifndef SHIKIRI_STATE_SHARED_CLAIMS_H
#define SHIKIRI_STATE_SHARED_CLAIMS_H

#include "step.h"

/* Replaces the allocation's row. What it has used so far stays with its old charge, tenant and
 * subtenant. A closed charge stays closed. */
enum shk_status shk_charges_store(const struct shk_env *env, struct shk_alloc *alloc,
				  struct shk_error *err) SHK_MUST_CHECK;
/* Likewise, and also in the world. */
enum shk_status shk_charges_replace(struct shk_world *world, const struct shk_env *env,
				    struct shk_alloc alloc, struct shk_error *err) SHK_MUST_CHECK;
/* Charges each claim on the node (NULL: on all nodes) to its oldest pod. In a gap, it does so from
 * at_s. */
enum shk_status shk_charges_move(struct shk_world *world, const struct shk_env *env,
				 const char *node, int64_t at_s,
				 struct shk_error *err) SHK_MUST_CHECK;
/* Ends the allocation, then moves the charges of its claims. finished_s is its pod's, or 0. */
enum shk_status shk_charges_end(struct shk_world *world, const struct shk_env *env,
				const struct shk_alloc *alloc, enum shk_end_reason reason,
				int64_t finished_s, struct shk_error *err) SHK_MUST_CHECK;

#endif
