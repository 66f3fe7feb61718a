/* quota_memo.c - the quota results that the candidates of one question share. */
#include "checks.h"

#include "room.h"
#include "weight.h"

void shk_case_open_room(struct shk_case *c)
{
	shk_limits_add_room(&c->limits, c->arena);
	c->is_room_open = true;
}

static bool is_memo_of(const struct shk_quota_memo *memo, const struct shk_case *c,
		       const struct shk_look *look)
{
	const struct shk_node_base *base = look->node->base;

	return shk_weighs_same(&memo->weight, &look->priced) &&
	       memo->n_shifts == c->limits.n_shifts && memo->room == c->limits.room &&
	       memo->base->node_pool == base->node_pool &&
	       strcmp(memo->base->variant, base->variant) == 0;
}

/* For one charge, the verdict depends only on the GPU model and the node pool. A cluster has few.
 */
struct shk_quota_memo *shk_case_check_quota(const struct shk_case *c, struct shk_look *look)
{
	const struct shk_alloc *alloc = &look->estimate.alloc;
	struct shk_quota_memo *memo;

	for (size_t i = 0; i < SHK_QUOTA_MEMOS && i < look->n_memos; i++) {
		if (is_memo_of(&look->memos[i], c, look))
			return &look->memos[i];
	}
	memo = &look->memos[look->n_memos++ % SHK_QUOTA_MEMOS];
	*memo = (struct shk_quota_memo){.base = look->node->base,
					.weight = look->priced,
					.n_shifts = c->limits.n_shifts,
					.room = c->limits.room,
					.verdict = shk_quota_check(&c->limits, alloc),
					.is_inside = shk_quota_is_inside(&c->limits, alloc)};
	return memo;
}

/* Returns the only pool of a node that is in service and has no GPU pod, or NULL. DRA's pools are
 * left out, because their weight does not determine the charge. */
static const struct shk_pool *sole_empty_pool(const struct shk_look *look)
{
	const struct shk_node_base *base = look->node->base;

	if (look->real->n_residents > 0 || base->n_pools != 1 || !look->priced.known ||
	    !shk_node_in_service(base))
		return NULL;
	return base->pools;
}

static bool are_alike(const struct shk_pool *a, const struct shk_pool *b)
{
	return a->kind == b->kind && a->disguised == b->disguised &&
	       a->allocatable == b->allocatable;
}

/* One judgement may assign all guarantees several times, so like empty nodes share it. This assumes
 * that it reads no more of such a node than is_memo_of and are_alike compare. */
enum shk_displacement shk_case_displacement(const struct shk_case *c, struct shk_look *look,
					    const struct shk_arrival *arrival)
{
	const struct shk_pool *pool = sole_empty_pool(look);
	struct shk_quota_memo *memo;

	if (!pool)
		return shk_quota_displacement(&c->limits, arrival);
	memo = shk_case_check_quota(c, look);
	if (!memo->empty_pool || !are_alike(memo->empty_pool, pool)) {
		memo->empty_pool = pool;
		memo->displacement = shk_quota_displacement(&c->limits, arrival);
	}
	return memo->displacement;
}
