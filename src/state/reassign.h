/* reassign.h - moves running pods to the tenant and subtenant that the documents give them. */
#ifndef SHIKIRI_SRC_STATE_REASSIGN_H
#define SHIKIRI_SRC_STATE_REASSIGN_H

#include "step.h"

/* shk_alloc_reassign, with the edition's pod. */
bool shk_reassign_alloc(const struct shk_edition *edition, struct shk_arena *arena,
			struct shk_alloc *alloc);

/* Puts the documents in force, and reassigns the pods. Writes in the open transaction, unless env
 * has no ledger. */
enum shk_status shk_reassign_under(struct shk_world *world, const struct shk_env *env,
				   struct shk_documents_object *documents,
				   struct shk_error *err) SHK_MUST_CHECK;

/* At the end of each batch: a namespace's labels can give its pods a successor too. */
enum shk_status shk_reassign_settle(struct shk_step *step, struct shk_error *err) SHK_MUST_CHECK;

/* The tenants that after lacks, and that have a pod without a successor. */
struct shk_map shk_reassign_needed_tenants(const struct shk_edition *edition,
					   const struct shk_tenancy *after,
					   struct shk_arena *arena);

#endif
