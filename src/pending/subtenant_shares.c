#include "subtenant_shares.h"

#include "shikiri/base/units.h"

void subtenant_shares_init(struct subtenant_shares *shares, const struct shk_view *view,
			   int64_t now_s, struct shk_arena *arena)
{
	*shares = (struct subtenant_shares){.now_s = now_s};
	least_charges_init(&shares->charges, view, arena);
	shk_map_init(&shares->index, arena, 0);
}

static bool pays_always(void *, const struct shk_device_request *)
{
	return true;
}

double subtenant_shares_take(struct subtenant_shares *shares, const struct shk_tenant *subtenant,
			     const struct shk_claim *claim)
{
	size_t n_known = shares->index.n;
	uint32_t at = shk_map_number(&shares->index, subtenant->name);
	double before;

	if (at == n_known) {
		shares->items = shk_arena_grow(shares->charges.arena, shares->items, at,
					       &shares->cap, sizeof *shares->items);
		shares->items[at] =
		    shk_fair_share_of_subtenant(shares->charges.view, subtenant, shares->now_s);
	}
	before = shk_fair_share_value(&shares->items[at]);
	if (claim)
		shares->items[at].borrowed +=
		    (double)least_charge(&shares->charges, claim, pays_always, NULL)
			.charge.parts[SHK_UNIT_GPU_EQUIVALENTS] /
		    (double)SHK_PARTS;
	return before;
}
