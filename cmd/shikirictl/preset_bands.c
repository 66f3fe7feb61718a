#include "preset_bands.h"

#include "client.h"
#include "shikiri/core/warnings.h"

#define PRESET_SERVING 1000 /* where the presets' band `serving` starts */

/* Of the positive, user-defined values; 0 if there is none. */
struct priorities {
	int64_t lowest;
	int64_t highest;
	int64_t by_default;
};

static void add_class(struct priorities *all, int64_t value, bool is_default)
{
	if (value <= 0 || !shk_priority_is_user_defined(value))
		return;
	if (all->lowest == 0 || value < all->lowest)
		all->lowest = value;
	if (value > all->highest)
		all->highest = value;
	if (is_default)
		all->by_default = value;
}

static bool read_priorities(struct cli *cli, const struct shk_view *offline, struct priorities *all)
{
	const struct shk_value *list = NULL;

	for (size_t i = 0; offline && i < offline->n_priority_classes; i++)
		add_class(all, offline->priority_classes[i].value,
			  offline->priority_classes[i].global_default);
	if (!offline && cli_get(cli, CLI_API "/priority-classes", &list) != CLI_OK)
		return false;
	list = shk_value_get(list, "items");
	for (size_t i = 0; i < shk_value_size(list); i++) {
		const struct shk_value *one = shk_value_at(list, i);

		add_class(all, shk_value_int(shk_value_get(one, "value"), 0),
			  shk_value_bool(shk_value_get(one, "globalDefault"), false));
	}
	return true;
}

/* Nothing preempts a pod in `serving`, so it holds at most the highest class. It holds none if that
 * class is the default or the only one, because ordinary jobs may then have it. */
static int64_t start_of_serving(const struct priorities *all)
{
	if (all->highest > all->lowest && all->highest > all->by_default)
		return all->highest;
	return all->highest < PRESET_SERVING ? PRESET_SERVING : all->highest + 1;
}

static void put_band(struct shk_json *json, const char *name, int64_t from, int64_t to,
		     bool may_borrow, bool is_reclaimable)
{
	shk_json_object(json, NULL);
	shk_json_string(json, "apiVersion", "shikiri.dev/v1");
	shk_json_string(json, "kind", "PriorityBand");
	shk_json_object(json, "metadata");
	shk_json_string(json, "name", name);
	shk_json_object_end(json);
	shk_json_object(json, "spec");
	if (from > INT64_MIN)
		shk_json_int(json, "minPriority", from);
	if (to < INT64_MAX)
		shk_json_int(json, "maxPriority", to);
	shk_json_bool(json, "mayBorrow", may_borrow);
	shk_json_bool(json, "reclaimable", is_reclaimable);
	shk_json_object_end(json);
	shk_json_object_end(json);
}

void cli_put_preset_bands(struct cli *cli, const struct shk_view *offline,
			  const struct shk_preset *preset, bool tenants_lend, struct shk_json *json)
{
	bool may_borrow = preset->allows_borrowing || tenants_lend;
	struct priorities all = {0};

	if (preset->has_serving_band && !read_priorities(cli, offline, &all))
		return;
	shk_json_array(json, "documents");
	if (preset->has_serving_band) {
		int64_t serving = start_of_serving(&all);

		put_band(json, "batch", INT64_MIN, -1, may_borrow, true);
		put_band(json, "standard", 0, serving - 1, may_borrow, true);
		put_band(json, "serving", serving, INT64_MAX, false, false);
	} else {
		put_band(json, "standard", INT64_MIN, INT64_MAX, may_borrow, true);
	}
	shk_json_array_end(json);
}
