/* reassign.h - applies core/reassign.h to the running pods, and records eviction pauses. */
#ifndef SHIKIRI_SRC_STATE_REASSIGN_H
#define SHIKIRI_SRC_STATE_REASSIGN_H

#include "shikiri/core/moves.h"
#include "step.h"

/* All allocations of the edition, under its own rules. */
struct shk_moves_scope shk_reassign_scope(const struct shk_edition *edition, int64_t now_s,
					  struct shk_arena *arena);

/* Opens the transaction for one more write. */
typedef enum shk_status shk_reassign_prepare(void *context, struct shk_error *err);

/* Where the earlier documents are unknown. Also restores the pauses from the ledger. If env has
 * none, prepare is NULL. */
enum shk_status shk_reassign_all(struct shk_world *world, const struct shk_env *env,
				 shk_reassign_prepare *prepare, void *context,
				 struct shk_error *err) SHK_MUST_CHECK;

/* Puts the documents in force, and reassigns the pods. Writes in the open transaction, unless env
 * has no ledger. */
enum shk_status shk_reassign_under(struct shk_world *world, const struct shk_env *env,
				   struct shk_documents_object *documents,
				   struct shk_error *err) SHK_MUST_CHECK;

/* At the end of each batch: the policy, a node or a namespace's labels may have changed. */
enum shk_status shk_reassign_settle(struct shk_step *step, struct shk_error *err) SHK_MUST_CHECK;

/* The tenants that after lacks, and that have a pod without a successor. */
struct shk_map shk_reassign_needed_tenants(const struct shk_edition *edition,
					   const struct shk_tenancy *after,
					   struct shk_arena *arena);

#endif
