/* sparse_pools.h - the shared pools that could be freed for Pending pods, for GET /warnings. */
#ifndef SHIKIRI_APP_SPARSE_POOLS_H
#define SHIKIRI_APP_SPARSE_POOLS_H

#include "shikiri/app/service.h"
#include "shikiri/pending/plan.h"
#include "shikiri/wire/json.h"

/* Writes the member "sparsePools", which names each node once. The work is bounded, so only the
 * first few unlike pods of each tenant are tried. */
void shk_sparse_pools_write(struct shk_service *service, const struct shk_pending_plan *plan,
			    struct shk_arena *arena, struct shk_json *json);

#endif
