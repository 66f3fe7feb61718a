/* pod_volumes.c - the PersistentVolumeClaims that a pod mounts. */
#include "objects.h"

#include "shikiri/base/names.h"

static const struct field volume_fields[] = {
    {.key = "name", .read = read_ignored, .fills_no_item = true},
    {.key = "persistentVolumeClaim", .read = read_ignored},
    {.key = "ephemeral", .read = read_ignored},
};

static const struct shape volume_shape = {SHAPE_FIELDS(volume_fields), .items = ITEMS_FILLED};
const struct list_rule pod_volume_list = {1, &volume_shape};

struct list {
	struct shk_arena *arena;
	struct shk_pod_volume *items;
	size_t n;
	size_t cap;
	bool has_more;
};

/* The API server takes any text as a claimName, but no claim has such a name. */
static void add(struct list *list, const char *name, enum shk_claim_naming naming,
		const json_t *template)
{
	struct shk_storage *planned = NULL;

	if (!name || list->n == SHK_POD_VOLUMES_MAX) {
		list->has_more = true;
		return;
	}
	if (template) {
		planned = SHK_NEW(list->arena, struct shk_storage);
		*planned = storage_read(list->arena, template, SHK_STORAGE_CLAIM, true);
	}
	name = shk_name_is_subdomain(shk_sv(name)) ? shk_arena_strdup(list->arena, name)
						   : "(invalid name)";
	list->items =
	    shk_arena_grow(list->arena, list->items, list->n, &list->cap, sizeof *list->items);
	list->items[list->n++] = (struct shk_pod_volume){name, naming, planned};
}

/* A StatefulSet's claim template replaces the volume of the same name. */
static bool is_replaced(const struct list *list, const char *name)
{
	for (size_t i = 0; i < list->n && list->items[i].naming == SHK_CLAIM_STATEFUL; i++) {
		if (shk_str_equals(list->items[i].name, name))
			return true;
	}
	return false;
}

static const struct shk_pod_volumes *read_volumes(struct list *list, const json_t *spec,
						  bool plans_claims)
{
	const json_t *items = json_object_get(spec, "volumes");
	struct shk_pod_volumes *volumes;

	for (size_t i = 0; i < json_array_size(items); i++) {
		const json_t *item = json_array_get(items, i);
		const json_t *claim = json_object_get(item, "persistentVolumeClaim");
		const json_t *ephemeral = json_object_get(item, "ephemeral");
		const char *name = member_text(item, "name");

		if (is_replaced(list, name))
			continue;
		if (claim && !json_is_null(claim))
			add(list, member_text(claim, "claimName"), SHK_CLAIM_NAMED, NULL);
		else if (ephemeral && !json_is_null(ephemeral))
			add(list, name, SHK_CLAIM_EPHEMERAL,
			    plans_claims ? json_object_get(ephemeral, "volumeClaimTemplate")
					 : NULL);
	}
	if (list->n == 0 && !list->has_more)
		return NULL;
	volumes = SHK_NEW(list->arena, struct shk_pod_volumes);
	*volumes = (struct shk_pod_volumes){list->items, list->n, list->has_more};
	return volumes;
}

const struct shk_pod_volumes *pod_volumes_read(struct shk_arena *arena, const json_t *spec)
{
	return read_volumes(&(struct list){.arena = arena}, spec, false);
}

const struct shk_pod_volumes *pod_volumes_plan(struct shk_arena *arena, const json_t *spec,
					       const json_t *claim_templates)
{
	struct list list = {.arena = arena};

	for (size_t i = 0; i < json_array_size(claim_templates); i++) {
		const json_t *template = json_array_get(claim_templates, i);

		add(&list, member_text(json_object_get(template, "metadata"), "name"),
		    SHK_CLAIM_STATEFUL, template);
	}
	return read_volumes(&list, spec, true);
}
