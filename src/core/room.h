/* room.h - how much of a unit a tenant may borrow in each node pool (private).
 *
 * The other tenants' unused, unlent guarantees are assigned to free capacity that those tenants may
 * use. A tenant may borrow in a pool whatever it can take there without shrinking that assignment.
 */
#ifndef SHIKIRI_CORE_ROOM_H
#define SHIKIRI_CORE_ROOM_H

#include "shikiri/core/quota.h"

/* For the measure's unit and model, in all pools. NULL without NodePools. */
struct shk_pool_room *shk_pool_room_new(const struct shk_limits *limits,
					const struct shk_measure *measure, struct shk_arena *arena);
/* Sets the borrower, whose own guarantees do not count. */
void shk_pool_room_ask(struct shk_pool_room *room, const char *tenant);
/* As shk_limits_shift. */
void shk_pool_room_shift(struct shk_pool_room *room, const struct shk_alloc *alloc, int sign);
/* pool NULL: outside every pool. */
int64_t shk_pool_room_in(struct shk_pool_room *room, const char *pool);
/* In the measure's pool, or else in all that the borrower may use. */
int64_t shk_pool_room_of(struct shk_pool_room *room, const struct shk_measure *measure);

#endif
