#include "shikiri/core/trust.h"

#include <string.h>

#include "shikiri/core/given.h"

/* The table of the design, one row for each way two holders can stand to each other. A card on
 * its own is another card than anything else's; a MIG slice's parent card is unknowable. */
bool shk_trust_pair(enum shk_pool_kind a, enum shk_pool_kind b, bool same, enum shk_level level)
{
	bool slices_a = a == SHK_POOL_MIG || a == SHK_POOL_SHARED_MIG;
	bool slices_b = b == SHK_POOL_MIG || b == SHK_POOL_SHARED_MIG;

	if (same && (shk_pool_is_soft(a) || shk_pool_is_soft(b)))
		return false;
	if (level >= SHK_LEVEL_NODE)
		return false;
	if (level < SHK_LEVEL_CARD)
		return true;
	if (a == SHK_POOL_CARD || b == SHK_POOL_CARD)
		return true;
	return (a == SHK_POOL_SHARED && slices_b) || (b == SHK_POOL_SHARED && slices_a);
}

/* What somebody holds counts as what it was when he took it. */
bool shk_trust_admits(const struct shk_node *node, const struct shk_resident *resident,
		      const struct shk_pool *pool, enum shk_level level)
{
	const struct shk_vector *held = &resident->alloc->resources;
	/* What several may share is one pool, by whatever name DRA gives it out. */
	bool both_by_dra = pool->devices && resident->alloc->n_devices > 0;

	if (resident->level > level)
		level = resident->level;
	if (resident->strands & 1U << pool->kind ||
	    shk_gifts_meet(node->base, pool, resident->alloc))
		return false;
	for (size_t i = 0; i < held->n; i++) {
		bool same = strcmp(held->items[i].resource, pool->resource) == 0 ||
			    (both_by_dra && shk_pool_is_soft(pool->kind) &&
			     shk_pool_is_soft(held->items[i].kind));

		if (!shk_trust_pair(pool->kind, held->items[i].kind, same, level))
			return false;
	}
	return true;
}

/* Decides without reading the residents, by assuming the worst of them: an exclusive device of
 * unknown kind, from the same pool, at the node's strictest level. */
static bool is_safe_beside_all(const struct shk_node *node, const struct shk_pool *const *pools,
			       size_t n, enum shk_level level)
{
	if (node->strictest > level)
		level = node->strictest;
	for (size_t p = 0; p < n; p++) {
		if (pools[p] && (pools[p]->is_given ||
				 !shk_trust_pair(pools[p]->kind, SHK_POOL_UNKNOWN, true, level)))
			return false;
	}
	return node->is_exclusive;
}

const struct shk_resident *shk_trust_blocker(const struct shk_node *node,
					     const struct shk_pool *const *pools, size_t n,
					     const struct shk_party *party)
{
	if (party->infrastructure || is_safe_beside_all(node, pools, n, party->level))
		return NULL;
	for (size_t i = 0; i < node->n_residents; i++) {
		const struct shk_resident *resident = &node->residents[i];

		if (resident->infrastructure || strcmp(resident->alloc->domain, party->domain) == 0)
			continue;
		for (size_t p = 0; p < n; p++) {
			if (pools[p] && !shk_trust_admits(node, resident, pools[p], party->level))
				return resident;
		}
	}
	return NULL;
}
