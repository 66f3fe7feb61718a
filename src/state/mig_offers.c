#include "mig_offers.h"

#include <string.h>

#include "shikiri/core/gpu_selector.h"

/* How nodes expose slices. If they differ, the highest applies. */
enum exposure { EXPOSED_NOT, EXPOSED_BY_DRA, EXPOSED_AS_GPU, EXPOSED_BY_NAME };

struct offer {
	enum exposure exposure;
	const char *selector; /* "key=value" of the nodes that have the profile, or NULL */
};

struct shk_mig_offers {
	struct shk_map index; /* by "MODEL PROFILE", "MODEL", and "" for the cluster */
	struct offer *items;
	size_t cap;
};

static struct offer *note(struct shk_mig_offers *offers, const char *key, enum exposure exposure,
			  struct shk_arena *arena)
{
	uint32_t at = (uint32_t)offers->index.n;

	if (!shk_map_find(&offers->index, key, &at)) {
		offers->items =
		    shk_arena_grow(arena, offers->items, at, &offers->cap, sizeof *offers->items);
		offers->items[at] = (struct offer){0};
		(void)shk_map_add(&offers->index, shk_arena_strdup(arena, key), at);
	}
	if (exposure > offers->items[at].exposure)
		offers->items[at].exposure = exposure;
	return &offers->items[at];
}

static void note_pool(struct shk_mig_offers *offers, const struct shk_node_base *base,
		      const struct shk_pool *pool, struct shk_arena *arena)
{
	bool is_unnamed = shk_pool_is_unnamed_mig(base, pool);
	const struct shk_pair label = shk_gpu_selector(base);
	struct offer *offer;

	if (pool->allocatable == 0 || pool->kind != SHK_POOL_MIG ||
	    (!is_unnamed && pool->name.kind != SHK_RESOURCE_IS_MIG))
		return;
	offer = note(offers,
		     shk_arena_printf(arena, "%s %s", base->product,
				      is_unnamed ? base->profile : pool->name.profile),
		     is_unnamed ? EXPOSED_AS_GPU : EXPOSED_BY_NAME, arena);
	if (is_unnamed && label.key && !offer->selector)
		offer->selector = shk_arena_printf(arena, "%s=%s", label.key, label.value);
}

static enum exposure exposure_of(const struct shk_node_base *base)
{
	if (base->devices.n > 0)
		return EXPOSED_BY_DRA;
	if (strcmp(base->strategy, "single") == 0)
		return EXPOSED_AS_GPU;
	return strcmp(base->strategy, "mixed") == 0 ? EXPOSED_BY_NAME : EXPOSED_NOT;
}

struct shk_mig_offers *shk_mig_offers_new(const struct shk_view *view, struct shk_arena *arena)
{
	struct shk_mig_offers *offers = SHK_NEW(arena, struct shk_mig_offers);

	shk_map_init(&offers->index, arena, 0);
	for (size_t i = 0; i < view->n_nodes; i++) {
		const struct shk_node_base *base = view->nodes[i]->base;

		(void)note(offers, "", exposure_of(base), arena);
		(void)note(offers, base->product, exposure_of(base), arena);
		for (size_t k = 0; k < base->n_pools; k++)
			note_pool(offers, base, &base->pools[k], arena);
	}
	return offers;
}

const char *shk_mig_offers_advise(const struct shk_mig_offers *offers, const char *model,
				  const char *profile, struct shk_arena *arena)
{
	const char *const keys[] = {shk_arena_printf(arena, "%s %s", model, profile), model, ""};
	struct offer offer = {0};
	uint32_t at = 0;

	for (size_t i = 0; i < sizeof keys / sizeof keys[0] && !offer.exposure; i++) {
		if (shk_map_find(&offers->index, keys[i], &at))
			offer = offers->items[at];
	}
	if (offer.exposure == EXPOSED_BY_DRA)
		return shk_arena_printf(arena, "Claim a MIG device with the profile %s", profile);
	if (offer.exposure != EXPOSED_AS_GPU)
		return shk_arena_printf(arena, "Request " SHK_RESOURCE_PREFIX "mig-%s", profile);
	if (offer.selector)
		return shk_arena_printf(arena, "Keep " SHK_RESOURCE_GPU " and select nodes with %s",
					offer.selector);
	return shk_arena_printf(arena,
				"Have a node partitioned into %s, keep " SHK_RESOURCE_GPU
				" and select that node",
				profile);
}
