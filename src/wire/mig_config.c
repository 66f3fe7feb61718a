#include "shikiri/wire/mig_config.h"

#include <stdlib.h>
#include <string.h>

#include "fields.h"
#include "shikiri/base/names.h"
#include "shikiri/core/resource.h"
#include "tree.h"

#define MAX_PROFILES 16 /* of one GPU */

static const char *parse_hex(const char *text, uint32_t *value)
{
	if (text[0] != '0' || (text[1] != 'x' && text[1] != 'X'))
		return NULL;
	for (size_t i = 2; i < 10; i++) {
		if (shk_hex_digit(text[i]) < 0)
			return NULL;
		*value = *value << 4 | (uint32_t)shk_hex_digit(text[i]);
	}
	return text + 10;
}

bool shk_pci_id_parse(const char *text, struct shk_pci_id *ret_id)
{
	struct shk_pci_id id = {0};

	text = parse_hex(text, &id.device);
	if (text && *text == ':')
		text = parse_hex(text + 1, &id.subsystem);
	if (!text || *text)
		return false;
	*ret_id = id;
	return true;
}

static enum shk_status read_filters(const struct spot *spot, const struct field *field,
				    const json_t *value, void *target)
{
	struct shk_mig_entry *entry = field_at(field, target);
	size_t n = json_is_array(value) ? json_array_size(value) : 1;
	struct shk_pci_id *ids = SHK_NEW_ARRAY(spot->arena, n, struct shk_pci_id);

	if (shk_str_equals(json_string_value(value), ""))
		return SHK_OK;
	for (size_t i = 0; i < n; i++) {
		const char *text =
		    json_string_value(json_is_array(value) ? json_array_get(value, i) : value);

		if (!text || !shk_pci_id_parse(text, &ids[i]))
			return spot_fail(spot, "not a quoted PCI ID as in \"0x233010DE\"");
	}
	entry->filters = ids;
	entry->n_filters = n;
	return SHK_OK;
}

static enum shk_status read_gpus(const struct spot *spot, const struct field *field,
				 const json_t *value, void *target)
{
	static const struct field range = {.max = SHK_MIG_GPUS_MAX - 1};
	struct shk_mig_entry *entry = field_at(field, target);

	if (shk_str_equals(json_string_value(value), "all"))
		entry->gpus = UINT64_MAX;
	else if (!json_is_array(value))
		return spot_fail(spot, "not \"all\" or a list of GPU indexes");
	for (size_t i = 0; i < json_array_size(value); i++) {
		const struct spot here = spot_item(spot, i);
		int64_t index = 0;

		if (read_int(&here, &range, json_array_get(value, i), &index))
			return SHK_E_INPUT;
		entry->gpus |= UINT64_C(1) << index;
	}
	return SHK_OK;
}

static enum shk_status read_profiles(const struct spot *spot, const struct field *field,
				     const json_t *value, void *target)
{
	static const struct field range = {.max = 64};
	struct shk_mig_entry *entry = field_at(field, target);
	struct shk_amount *items =
	    SHK_NEW_ARRAY(spot->arena, json_object_size(value), struct shk_amount);
	const char *name;
	const json_t *count;

	if (!json_is_object(value) || json_object_size(value) > MAX_PROFILES)
		return spot_fail(spot, "not an object of at most %d profiles", MAX_PROFILES);
	entry->profiles.items = items;
	for (void *iter = NULL; object_next(value, &iter, &name, &count);) {
		const struct spot here = spot_key(spot, name);
		struct shk_amount *item = &items[entry->profiles.n];
		struct shk_resource profile = {0};

		if (!shk_profile_parse(name, &profile))
			return spot_fail(&here, "not a MIG profile as in 1g.10gb");
		if (read_int(&here, &range, count, &item->count))
			return SHK_E_INPUT;
		item->resource = shk_arena_strdup(spot->arena, profile.profile);
		entry->profiles.n += item->count > 0;
	}
	return SHK_OK;
}

static const struct field entry_fields[] = {
    {.key = "device-filter", .read = read_filters},
    {.key = "devices", .read = read_gpus, .is_required = true},
    {.key = "mig-enabled",
     .read = read_bool,
     .offset = offsetof(struct shk_mig_entry, is_enabled),
     .is_required = true},
    {.key = "mig-devices", .read = read_profiles},
};

static enum shk_status read_entries(const struct spot *spot, const json_t *value,
				    struct shk_mig_config *config)
{
	static const struct shape shape = {SHAPE_FIELDS(entry_fields), .is_closed = true};
	static const struct list_rule rule = {sizeof(struct shk_mig_entry), &shape};
	static const struct field list = {.offset = offsetof(struct shk_mig_config, entries),
					  .count = offsetof(struct shk_mig_config, n_entries),
					  .rule = &rule};
	enum shk_status status = read_list(spot, &list, value, config);

	for (size_t i = 0; !status && i < config->n_entries; i++) {
		const struct shk_mig_entry *entry = &config->entries[i];
		const struct spot here = spot_item(spot, i);

		if (entry->is_enabled && !entry->profiles.items)
			return spot_fail(&here, "mig-enabled: true needs mig-devices");
		if (!entry->is_enabled && entry->profiles.n > 0)
			return spot_fail(&here, "mig-devices needs mig-enabled: true");
	}
	return status;
}

static enum shk_status read_configs(const struct spot *spot, const struct field *field,
				    const json_t *value, void *target)
{
	struct shk_mig_configs *configs = field_at(field, target);
	struct shk_mig_config *items =
	    SHK_NEW_ARRAY(spot->arena, json_object_size(value), struct shk_mig_config);
	const char *name;
	const json_t *entries;

	if (json_object_size(value) == 0 || json_object_size(value) > field->most)
		return spot_fail(spot, "not an object with 1 to %zu layouts", field->most);
	for (void *iter = NULL; object_next(value, &iter, &name, &entries); configs->n++) {
		const struct spot here = spot_key(spot, name);

		if (!*name || !shk_name_is_label_value(shk_sv(name)))
			return spot_fail(&here, "the name is not a label value");
		if (read_entries(&here, entries, &items[configs->n]))
			return spot->err->status;
		items[configs->n].name = shk_arena_strdup(spot->arena, name);
	}
	qsort(items, configs->n, sizeof *items, shk_str_compare); /* an item begins with its name */
	configs->items = items;
	return SHK_OK;
}

void shk_mig_files_add(struct shk_mig_files *files, const struct shk_mig_configs *file,
		       struct shk_arena *arena)
{
	files->items = shk_arena_grow(arena, files->items, files->n, &files->cap, sizeof *file);
	files->items[files->n++] = *file;
	files->has_general = files->has_general || !file->node;
}

static enum shk_status read_file(const struct spot *root, const json_t *value,
				 struct shk_mig_configs configs, struct shk_mig_files *files)
{
	static const struct field fields[] = {
	    {.key = "version", .read = read_ignored},
	    {.key = "mig-configs", .read = read_configs, .most = 4096, .is_required = true},
	};
	static const struct shape shape = {SHAPE_FIELDS(fields), .is_closed = true};
	const struct spot version = spot_key(root, "version");

	if (!configs.node && files->has_general)
		return spot_fail(
		    root,
		    "more than one mig-parted configuration; pass the one that MIG Manager uses");
	if (!shk_str_equals(member_text(value, "version"), "v1"))
		return spot_fail(&version, "must be v1");
	if (decode_object(root, value, &shape, &configs))
		return root->err->status;
	shk_mig_files_add(files, &configs, root->arena);
	return SHK_OK;
}

static enum shk_status read_object_or_file(const struct spot *root, const json_t *value,
					   struct shk_sv input, struct shk_mig_files *files)
{
	const json_t *labels = json_object_get(json_object_get(value, "metadata"), "labels");
	const json_t *data = json_object_get(value, "data");
	struct shk_mig_configs configs = {
	    .node = shk_arena_strdup(root->arena, member_text(labels, "nvidia.com/node-name"))};
	enum shk_status status = SHK_OK;
	const json_t *text;
	const char *key;

	if (json_object_get(value, "mig-configs")) {
		configs = (struct shk_mig_configs){
		    .text = shk_arena_strndup(root->arena, input.data, input.len)};
		return read_file(root, value, configs, files);
	}
	for (void *iter = NULL;
	     !status && json_is_object(data) && object_next(data, &iter, &key, &text);) {
		json_t *list = NULL;

		if (!json_is_string(text) || !strstr(json_string_value(text), "mig-configs"))
			continue;
		configs.text = shk_arena_strdup(root->arena, json_string_value(text));
		status = tree_parse_with_nulls(shk_sv(configs.text), &list, root->err);
		if (!status)
			status = read_file(root, json_array_get(list, 0), configs, files);
		json_decref(list);
	}
	return status;
}

enum shk_status shk_mig_configs_decode(struct shk_sv text, struct shk_arena *arena,
				       struct shk_mig_files *files, struct shk_error *err)
{
	const struct spot root = spot_root(arena, err);
	size_t n_before = files->n;
	json_t *list = NULL;
	enum shk_status status = tree_parse_with_nulls(text, &list, err);

	for (size_t i = 0; !status && i < json_array_size(list); i++) {
		const json_t *items = json_object_get(json_array_get(list, i), "items");

		status = read_object_or_file(&root, json_array_get(list, i), text, files);
		for (size_t k = 0; !status && k < json_array_size(items); k++)
			status = read_object_or_file(&root, json_array_get(items, k), text, files);
	}
	json_decref(list);
	if (!status && files->n == n_before)
		return spot_fail(&root,
				 "no mig-configs: expected a mig-parted file or its ConfigMap");
	return status;
}
