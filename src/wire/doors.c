/* doors.c - admission policies, their bindings and network policies, as far as we read them. */
#include "shikiri/wire/cluster.h"
#include "shikiri/wire/watch.h"

#include <string.h>

#include "document.h"
#include "objects.h"
#include "tree.h"

struct places {
	struct shk_selector namespaces;
	bool is_narrowed; /* to some pods of a namespace, or to some requests */
};

struct door_spec {
	const char *policy;
	const char *const *actions;
	size_t n_actions;
	struct places places;
	const char **schedulers;
	size_t n_schedulers;
};

struct door_draft {
	struct object_meta meta;
	struct door_spec spec;
};

/* An empty one, which the API server fills in, is all namespaces. */
static enum shk_status read_namespaces(const struct spot *spot, const struct field *field,
				       const json_t *value, void *target)
{
	return json_object_size(value) > 0 ? read_selector(spot, field, value, target) : SHK_OK;
}

static enum shk_status read_narrowing(const struct spot *, const struct field *field,
				      const json_t *value, void *target)
{
	bool *is_narrowed = field_at(field, target);

	*is_narrowed = *is_narrowed || json_object_size(value) + json_array_size(value) > 0;
	return SHK_OK;
}

/* YAML reads a list of names as CEL does. Any other expression leaves the schedulers unknown. */
static void parse_schedulers(const char *expression, struct shk_arena *arena,
			     struct door_spec *spec)
{
	struct shk_error ignored;
	json_t *documents;

	if (!expression || tree_parse_manifests(shk_sv(expression), &documents, &ignored))
		return;

	const json_t *list = json_array_get(documents, 0);
	size_t n = json_array_size(list);

	spec->schedulers = SHK_NEW_ARRAY(arena, n, const char *);
	spec->n_schedulers = n;
	for (size_t i = 0; i < n; i++) {
		const char *name = json_string_value(json_array_get(list, i));

		spec->schedulers[i] = shk_arena_strdup(arena, name);
		/* CEL takes a word without quotes for a variable. */
		if (!name || !(strstr(expression, shk_arena_printf(arena, "'%s'", name)) ||
			       strstr(expression, shk_arena_printf(arena, "\"%s\"", name))))
			spec->n_schedulers = 0;
	}
	json_decref(documents);
}

static enum shk_status read_variables(const struct spot *spot, const struct field *,
				      const json_t *value, void *target)
{
	for (size_t i = 0; i < json_array_size(value); i++) {
		const json_t *variable = json_array_get(value, i);

		if (shk_str_equals(member_text(variable, "name"), "schedulers"))
			parse_schedulers(member_text(variable, "expression"), spot->arena, target);
	}
	return SHK_OK;
}

static const struct field places_fields[] = {
    {.key = "namespaceSelector",
     .read = read_namespaces,
     .offset = offsetof(struct places, namespaces)},
    {.key = "objectSelector",
     .read = read_narrowing,
     .offset = offsetof(struct places, is_narrowed)},
    {.key = "resourceRules",
     .read = read_narrowing,
     .offset = offsetof(struct places, is_narrowed)},
    {.key = "excludeResourceRules",
     .read = read_narrowing,
     .offset = offsetof(struct places, is_narrowed)},
};

static const struct shape places_shape = {SHAPE_FIELDS(places_fields)};

static const struct field spec_fields[] = {
    {.key = "policyName", .read = read_text, .offset = offsetof(struct door_spec, policy)},
    {.key = "validationActions",
     .read = read_texts,
     .offset = offsetof(struct door_spec, actions),
     .count = offsetof(struct door_spec, n_actions)},
    {.key = "matchResources",
     .read = read_object,
     .offset = offsetof(struct door_spec, places),
     .rule = &places_shape},
    {.key = "variables", .read = read_variables},
    {.key = "ingress", .read = read_ignored}, /* This one is for reports. */
};

static const struct shape spec_shape = {SHAPE_FIELDS(spec_fields)};

static const struct field door_fields[] = {
    {.key = "kind", .read = read_ignored},
    {.key = "metadata",
     .read = read_object,
     .offset = offsetof(struct door_draft, meta),
     .rule = &object_meta_shape,
     .is_required = true},
    {.key = "spec",
     .read = read_object,
     .offset = offsetof(struct door_draft, spec),
     .rule = &spec_shape},
};

const struct shape shk_door_shape = {SHAPE_FIELDS(door_fields)};

static const char *find_enforced(const struct door_spec *spec)
{
	bool denies = false;

	for (size_t i = 0; i < spec->n_actions; i++)
		denies = denies || shk_str_equals(spec->actions[i], "Deny");
	return denies && !spec->places.is_narrowed ? spec->policy : NULL;
}

enum shk_status shk_door_decode(struct shk_sv text, const char *resource, struct shk_arena *arena,
				struct shk_door *ret_door, struct shk_error *err)
{
	struct spot root = spot_root(arena, err);
	struct door_draft draft = {0};
	json_t *tree;
	enum shk_status status = tree_parse_json(text, &shk_scan_object, &tree, err);

	if (status)
		return status;
	status = decode_object(&root, tree, &shk_door_shape, &draft);
	json_decref(tree);
	if (!status && !draft.meta.name)
		status = shk_error_at(err, SHK_E_INPUT, "/metadata/name", "missing");
	if (!status)
		*ret_door = (struct shk_door){
		    .resource = resource,
		    .name = draft.meta.name,
		    .resource_version = draft.meta.resource_version,
		    .text = shk_arena_strndup(arena, text.data, text.len),
		    .enforces = find_enforced(&draft.spec),
		    .schedulers = draft.spec.schedulers,
		    .n_schedulers = draft.spec.n_schedulers,
		    .namespaces = draft.spec.places.namespaces,
		    .sets_scheduler = shk_str_equals(
			shk_labels_get(&draft.meta.labels, SHK_LABEL_SETS_SCHEDULER), "true"),
		};
	return status;
}
