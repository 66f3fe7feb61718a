#include "managed_resources.h"

#include "shikiri/base/names.h"
#include "shikiri/core/geometry.h"
#include "shikiri/core/resource.h"

void cli_resources_init(struct cli_resources *resources, struct shk_arena *arena)
{
	*resources = (struct cli_resources){0};
	shk_map_init(&resources->seen, arena, 0);
}

void cli_resources_add(struct cli_resources *resources, const char *name)
{
	if (!name || !shk_name_is_label_key(shk_sv(name)) || !shk_resource_is_of_plugin(name) ||
	    !shk_map_add(&resources->seen, name, 0))
		return;
	resources->names = shk_arena_grow(resources->seen.arena, resources->names, resources->n,
					  &resources->capacity, sizeof *resources->names);
	resources->names[resources->n++] = name;
}

void cli_resources_add_offered(struct cli_resources *resources, const struct shk_value *nodes)
{
	const struct shk_value *items = shk_value_get(nodes, "items");

	for (size_t i = 0; i < shk_value_size(items); i++) {
		const struct shk_value *pools =
		    shk_value_path(shk_value_at(items, i), "status.pools");

		for (size_t p = 0; p < shk_value_size(pools); p++)
			cli_resources_add(resources,
					  shk_value_string_at(shk_value_at(pools, p), "resource"));
	}
}

static void add_layouts(struct cli_resources *resources, const struct shk_value *layouts)
{
	struct shk_arena *arena = resources->seen.arena;
	const char *const *keys = NULL;
	size_t n_layouts = shk_value_keys(layouts, arena, &keys);

	for (size_t i = 0; i < n_layouts; i++) {
		const char *const *names = NULL;
		size_t n = shk_value_keys(shk_value_get(layouts, keys[i]), arena, &names);

		for (size_t k = 0; k < n; k++)
			cli_resources_add(resources, names[k]);
	}
}

void cli_resources_add_configured(struct cli_resources *resources, const struct shk_value *policy,
				  const struct shk_value *mig_pools)
{
	const struct shk_value *cards = shk_value_path(policy, "spec.resources.cards");
	const struct shk_value *pools = shk_value_get(mig_pools, "items");

	for (size_t i = 0; i < shk_value_size(cards); i++)
		cli_resources_add(resources, shk_value_string(shk_value_at(cards, i)));
	for (size_t i = 0; i < shk_value_size(pools); i++)
		add_layouts(resources, shk_value_path(shk_value_at(pools, i), "spec.layouts"));
}

static void add_profile(struct cli_resources *resources, const char *profile)
{
	struct shk_arena *arena = resources->seen.arena;
	const char *name = shk_arena_printf(arena, SHK_RESOURCE_PREFIX "mig-%s", profile);

	cli_resources_add(resources, name);
	cli_resources_add(resources, shk_arena_printf(arena, "%s.shared", name));
}

void cli_resources_complete(struct cli_resources *resources)
{
	size_t n_given = resources->n;

	cli_resources_add(resources, SHK_RESOURCE_GPU);
	cli_resources_add(resources, SHK_RESOURCE_GPU_SHARED);
	for (size_t i = 0; i < n_given; i++) {
		const struct shk_resource given = shk_resource_parse(resources->names[i], NULL);

		if (given.kind == SHK_RESOURCE_IS_MIG)
			add_profile(resources, given.profile);
	}
	for (size_t i = 0; i < shk_n_products; i++) {
		for (size_t k = 0; k < shk_products[i].n_profiles; k++)
			add_profile(resources, shk_products[i].profiles[k].name);
	}
}
