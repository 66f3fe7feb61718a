#include "mig_pool.h"

#include <stdlib.h>

#include "document.h"
#include "shikiri/base/names.h"
#include "shikiri/base/units.h"
#include "shikiri/core/request.h"

#define AT(member) offsetof(struct shk_mig_pool, member)

static bool is_layout_resource(const char *text)
{
	const struct shk_resource name = shk_resource_parse(text, NULL);

	return !name.shared &&
	       (name.kind == SHK_RESOURCE_IS_GPU || name.kind == SHK_RESOURCE_IS_MIG);
}

enum shk_status read_layout_resources(const struct spot *spot, const struct field *field,
				      const json_t *value, void *target)
{
	static const struct field count = {.min = 1, .max = SHK_DEVICES_MAX};
	struct shk_amount *items =
	    SHK_NEW_ARRAY(spot->arena, json_object_size(value), struct shk_amount);
	const char *name;
	const json_t *number;
	size_t n = 0;

	if (json_object_size(value) == 0)
		return spot_fail(spot, "not an object as in {nvidia.com/mig-1g.10gb: 56}");
	for (void *iter = NULL; object_next(value, &iter, &name, &number); n++) {
		struct spot here = spot_key(spot, name);

		if (!is_layout_resource(name))
			return spot_fail(&here, "not nvidia.com/gpu or nvidia.com/mig-PROFILE");
		if (read_int(&here, &count, number, &items[n].count))
			return SHK_E_INPUT;
		items[n].resource = shk_arena_strdup(spot->arena, name);
	}
	qsort(items, n, sizeof *items, shk_str_compare); /* an item begins with its name */
	*(struct shk_vector *)field_at(field, target) = (struct shk_vector){items, n};
	return SHK_OK;
}

static enum shk_status read_layouts(const struct spot *spot, const struct field *field,
				    const json_t *value, void *target)
{
	static const struct field resources = {.offset =
						   offsetof(struct shk_mig_layout, resources)};
	struct shk_mig_pool *pool = target;
	struct shk_mig_layout *items;
	const char *name;
	const json_t *item;

	if (json_object_size(value) == 0 || json_object_size(value) > field->most)
		return spot_fail(spot, "not an object with 1 to %zu layouts", field->most);
	items = SHK_NEW_ARRAY(spot->arena, json_object_size(value), struct shk_mig_layout);
	for (void *iter = NULL; object_next(value, &iter, &name, &item); pool->n_layouts++) {
		struct spot here = spot_key(spot, name);

		if (!*name || !shk_name_is_label_value(shk_sv(name)))
			return spot_fail(&here, "the name is not a label value");
		if (json_object_size(item) > SHK_REQUEST_MAX)
			return spot_fail(&here, "more than %d resources", SHK_REQUEST_MAX);
		if (read_layout_resources(&here, &resources, item, &items[pool->n_layouts]))
			return SHK_E_INPUT;
		items[pool->n_layouts].name = shk_arena_strdup(spot->arena, name);
	}
	qsort(items, pool->n_layouts, sizeof *items, shk_str_compare);
	pool->layouts = items;
	return SHK_OK;
}

static void write_layouts(const struct field *field, const void *source, const void *,
			  struct shk_json *json)
{
	const struct shk_mig_pool *pool = source;

	shk_json_object(json, field->key);
	for (size_t i = 0; i < pool->n_layouts; i++)
		put_layout_resources(&pool->layouts[i].resources, json, pool->layouts[i].name);
	shk_json_object_end(json);
}

static const struct field fields[] = {
    {.key = "nodeSelector",
     .read = read_selector,
     .offset = AT(node_selector),
     .is_required = true},
    {.key = "layouts",
     .read = read_layouts,
     .write = write_layouts,
     .most = SHK_MIG_LAYOUTS_MAX,
     .is_required = true},
    {.key = "allowModeChange",
     .writes_default = true,
     .read = read_bool,
     .offset = AT(allows_mode_change)},
    {.key = "minDwell",
     .writes_default = true,
     .read = read_duration,
     .offset = AT(min_dwell_ms),
     .max = INT64_MAX},
    {.key = "drainTimeout",
     .read = read_duration,
     .offset = AT(drain_timeout_ms),
     .max = INT64_MAX},
    {.key = "applyTimeout",
     .read = read_duration,
     .offset = AT(apply_timeout_ms),
     .min = 1000,
     .max = INT64_C(86400000)},
};

static const struct shk_mig_pool pool_defaults = {
    .min_dwell_ms = SHK_MIG_MIN_DWELL_MS,
    .drain_timeout_ms = SHK_MIG_DRAIN_TIMEOUT_MS,
    .apply_timeout_ms = SHK_MIG_APPLY_TIMEOUT_MS,
};

const struct spec mig_pool_spec = {.shape = {SHAPE_FIELDS(fields), .is_closed = true},
				   .defaults = &pool_defaults};

void put_layout_resources(const struct shk_vector *resources, struct shk_json *json,
			  const char *key)
{
	shk_json_object(json, key);
	for (size_t i = 0; i < resources->n; i++)
		shk_json_int(json, resources->items[i].resource, resources->items[i].count);
	shk_json_object_end(json);
}
