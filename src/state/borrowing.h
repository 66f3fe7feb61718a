/* borrowing.h - rebuilds each tenant's recent borrowing from the ledger. */
#ifndef SHIKIRI_STATE_BORROWING_H
#define SHIKIRI_STATE_BORROWING_H

#include "step.h"

/* Call it once the world has the ledger's documents and allocations. From then on, the world keeps
 * the history current. */
enum shk_status shk_borrowing_load(struct shk_world *world, const struct shk_env *env,
				   struct shk_error *err) SHK_MUST_CHECK;

#endif
