#include "shikiri/wire/custom_resource.h"

#include <string.h>

#include "shikiri/wire/watch.h"

#include "document.h"
#include "sift.h"
#include "tree.h"

#define LONGEST_REASON ((size_t)1024)

/* --- reading -------------------------------------------------------------------------------- */

static const struct shape empty_shape;

static const struct field managed_part_fields[] = {
    {.key = "f:spec", .read = read_object, .rule = &empty_shape}};
static const struct shape managed_part_shape = {SHAPE_FIELDS(managed_part_fields)};

static const struct field manager_fields[] = {
    {.key = "manager", .read = read_raw},
    {.key = "time", .read = read_raw},
    {.key = "fieldsV1", .read = read_object, .rule = &managed_part_shape},
};
static const struct shape manager_shape = {SHAPE_FIELDS(manager_fields)};
static const struct list_rule manager_list = {.shape = &manager_shape};

static const struct field annotation_fields[] = {{.key = SHK_REASON_ANNOTATION, .read = read_raw}};
static const struct shape annotation_shape = {SHAPE_FIELDS(annotation_fields)};

static const struct field metadata_fields[] = {
    {.key = "name", .read = read_raw},
    {.key = "uid", .read = read_raw},
    {.key = "resourceVersion", .read = read_raw},
    {.key = "creationTimestamp", .read = read_raw},
    {.key = "generation", .read = read_raw},
    {.key = "annotations", .read = read_object, .rule = &annotation_shape},
    {.key = "managedFields", .read = read_list, .rule = &manager_list},
    {.key = "labels", .read = read_raw},
};
static const struct shape metadata_shape = {SHAPE_FIELDS(metadata_fields)};

static const struct field resource_fields[] = {
    {.key = "apiVersion", .read = read_raw},
    {.key = "kind", .read = read_raw},
    {.key = "metadata", .read = read_object, .rule = &metadata_shape},
    {.key = "spec", .read = read_raw},
    {.key = "status", .read = read_raw},
};

const struct shape shk_custom_resource_shape = {SHAPE_FIELDS(resource_fields)};

/* Without labels and spec, so that a resource whose document exceeds a limit still gets a status.
 */
static const struct shape head_metadata_shape = {
    .fields = metadata_fields, .n = sizeof metadata_fields / sizeof metadata_fields[0] - 1};
static const struct field head_fields[] = {
    {.key = "metadata", .read = read_object, .rule = &head_metadata_shape},
    {.key = "status", .read = read_raw},
};
static const struct shape head_shape = {SHAPE_FIELDS(head_fields)};

static const char *copy_member(struct shk_arena *arena, const json_t *object, const char *key)
{
	return shk_arena_strdup(arena, member_text(object, key));
}

static const char *member_or_empty(const json_t *object, const char *key)
{
	const char *text = member_text(object, key);

	return text ? text : "";
}

/* Times are in UTC with a fixed width, so they compare as text. */
static const char *find_manager(const json_t *entries)
{
	const json_t *last = NULL;

	for (size_t i = 0; i < json_array_size(entries); i++) {
		const json_t *entry = json_array_get(entries, i);

		if (json_object_get(json_object_get(entry, "fieldsV1"), "f:spec") &&
		    strcmp(member_or_empty(entry, "time"), member_or_empty(last, "time")) >= 0)
			last = entry;
	}
	return member_text(last, "manager");
}

static const json_t *find_condition(const json_t *status, const char *type)
{
	const json_t *conditions = json_object_get(status, "conditions");
	const json_t *found = NULL;

	for (size_t i = 0; i < json_array_size(conditions); i++) {
		if (shk_str_equals(member_text(json_array_get(conditions, i), "type"), type))
			found = json_array_get(conditions, i);
	}
	return found;
}

static struct shk_custom_status read_status(const json_t *status, struct shk_arena *arena)
{
	const json_t *ready = find_condition(status, "Ready");
	const json_t *warning = find_condition(status, "Warning");

	return (struct shk_custom_status){
	    .generation = json_integer_value(json_object_get(status, "observedGeneration")),
	    .reason = copy_member(arena, ready, "reason"),
	    .message = copy_member(arena, ready, "message"),
	    .since = copy_member(arena, ready, "lastTransitionTime"),
	    .warning = copy_member(arena, warning, "message"),
	    .warned_since = copy_member(arena, warning, "lastTransitionTime"),
	    .guaranteed = copy_member(arena, status, "guaranteed"),
	    .ceiling = copy_member(arena, status, "ceiling"),
	    .used = copy_member(arena, status, "used"),
	    .borrowed = copy_member(arena, status, "borrowed"),
	    .quota = copy_member(arena, status, "quota"),
	    .pending_pods = json_integer_value(json_object_get(status, "pendingPods")),
	};
}

static enum shk_status read_head(const json_t *tree, struct shk_arena *arena,
				 struct shk_custom_resource *ret_resource, struct shk_error *err)
{
	const json_t *metadata = json_object_get(tree, "metadata");

	if (!text_subdomain.is_valid(shk_sv(member_or_empty(metadata, "name"))) ||
	    !text_uid.is_valid(shk_sv(member_or_empty(metadata, "uid"))))
		return shk_error_at(err, SHK_E_INPUT, "/metadata", "no valid name and uid");
	*ret_resource = (struct shk_custom_resource){
	    .name = copy_member(arena, metadata, "name"),
	    .uid = copy_member(arena, metadata, "uid"),
	    .resource_version = copy_member(arena, metadata, "resourceVersion"),
	    .created = shk_arena_strdup(arena, member_or_empty(metadata, "creationTimestamp")),
	    .generation = json_integer_value(json_object_get(metadata, "generation")),
	    .manager =
		shk_arena_strdup(arena, find_manager(json_object_get(metadata, "managedFields"))),
	    .reason =
		copy_member(arena, json_object_get(metadata, "annotations"), SHK_REASON_ANNOTATION),
	    .status = read_status(json_object_get(tree, "status"), arena),
	};
	return SHK_OK;
}

static enum shk_status parse_head(struct shk_sv text, json_t **ret_tree, struct shk_error *err)
{
	struct sift sift = {.n_levels = 0};
	enum shk_status status;

	sift_begin(&sift, &head_shape, 0);
	if (sift_feed(&sift, &text) == SIFT_WHOLE)
		status = tree_parse_json(sift_text(&sift), &shk_scan_object, ret_tree, err);
	else
		status = shk_error_set(err, SHK_E_INPUT, "not an object");
	sift_fini(&sift);
	return status;
}

static enum shk_status read_document(struct shk_sv text, struct shk_arena *arena,
				     struct shk_custom_resource *resource, struct shk_error *err)
{
	const struct spot root = spot_root(arena, err);
	struct shk_document document;
	enum shk_status status;
	json_t *tree;

	if (shk_sv(resource->reason).len > LONGEST_REASON)
		return shk_error_set(err, SHK_E_LIMIT,
				     "the annotation " SHK_REASON_ANNOTATION
				     " is longer than %zu bytes",
				     LONGEST_REASON);
	status = tree_parse_shape(text, &shk_scan_object, &shk_custom_resource_shape, &tree, err);
	if (status)
		return status;
	status = document_read(&root, tree, &document);
	json_decref(tree);
	if (!status)
		resource->canonical = document.canonical;
	return status;
}

/* A line and column would move with each status write, and so cause the next one. */
static const char *fault_text(const struct shk_error *fault, struct shk_arena *arena)
{
	char text[sizeof fault->pointer + sizeof fault->text + 2];

	if (fault->pointer[0] != '/')
		return shk_arena_strdup(arena, fault->text);
	return shk_arena_strdup(arena, shk_error_print(fault, text, sizeof text));
}

enum shk_status shk_custom_resource_decode(struct shk_sv text, struct shk_arena *arena,
					   struct shk_custom_resource *ret_resource,
					   struct shk_error *err)
{
	struct shk_error fault;
	json_t *tree = NULL;
	enum shk_status status = parse_head(text, &tree, err);

	if (!status)
		status = read_head(tree, arena, ret_resource, err);
	json_decref(tree);
	if (status || read_document(text, arena, ret_resource, &fault) == SHK_OK)
		return status;
	ret_resource->fault = fault_text(&fault, arena);
	return SHK_OK;
}

const char *custom_resource_name(const json_t *tree)
{
	return member_or_empty(json_object_get(tree, "metadata"), "name");
}

const char *custom_resource_read(struct shk_arena *arena, const json_t *tree,
				 struct shk_document *ret_document)
{
	const struct shk_custom_status status = read_status(json_object_get(tree, "status"), arena);
	struct shk_error fault;
	const struct spot root = spot_root(arena, &fault);

	if (document_read(&root, tree, ret_document))
		return fault_text(&fault, arena);
	if (status.reason && strcmp(status.reason, SHK_READY_APPLIED) != 0)
		return "its condition Ready is False";
	return NULL;
}

struct shk_custom_resource shk_custom_resource_copy(const struct shk_custom_resource *from,
						    struct shk_arena *arena)
{
	struct shk_custom_resource copy = *from;
	const char **const texts[] = {
	    &copy.name,
	    &copy.uid,
	    &copy.resource_version,
	    &copy.created,
	    &copy.manager,
	    &copy.reason,
	    &copy.canonical,
	    &copy.fault,
	    &copy.status.reason,
	    &copy.status.message,
	    &copy.status.since,
	    &copy.status.guaranteed,
	    &copy.status.ceiling,
	    &copy.status.used,
	    &copy.status.borrowed,
	    &copy.status.quota,
	    &copy.status.warning,
	    &copy.status.warned_since,
	};

	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++)
		*texts[i] = shk_arena_strdup(arena, *texts[i]);
	return copy;
}

/* --- writing -------------------------------------------------------------------------------- */

static void put_condition(const struct shk_custom_status *status, const char *type, bool is_true,
			  struct shk_json *json)
{
	shk_json_object(json, NULL);
	shk_json_string(json, "type", type);
	shk_json_string(json, "status", is_true ? "True" : "False");
	shk_json_string(json, "reason", status->reason);
	shk_json_string(json, "message", status->message);
	shk_json_string(json, "lastTransitionTime", status->since);
	shk_json_int(json, "observedGeneration", status->generation);
	shk_json_object_end(json);
}

/* Flux stops waiting for a resource that is Stalled. A conflict may end without an edit. */
static void put_conditions(const struct shk_custom_status *status, struct shk_json *json)
{
	const struct shk_custom_status warning = {.generation = status->generation,
						  .reason = "MayNotWorkAsIntended",
						  .message = status->warning,
						  .since = status->warned_since};

	shk_json_array(json, "conditions");
	put_condition(status, "Ready", shk_str_equals(status->reason, SHK_READY_APPLIED), json);
	if (shk_str_equals(status->reason, SHK_READY_INVALID) ||
	    shk_str_equals(status->reason, SHK_READY_REASON_REQUIRED))
		put_condition(status, "Stalled", true, json);
	if (status->warning)
		put_condition(&warning, "Warning", true, json);
	shk_json_array_end(json);
}

const char *shk_custom_status_patch(const struct shk_custom_status *status, const char *uid,
				    struct shk_arena *arena)
{
	struct shk_buf text = {0};
	struct shk_json json;
	const char *patch;

	shk_json_begin(&json, &text);
	shk_json_object(&json, NULL);
	SHK_JSON_TEMPLATE(&json, "metadata", "{'uid':?}", uid);
	shk_json_object(&json, "status");
	shk_json_int(&json, "observedGeneration", status->generation);
	put_conditions(status, &json);
	shk_json_string(&json, "guaranteed", status->guaranteed);
	shk_json_string(&json, "ceiling", status->ceiling);
	shk_json_string(&json, "used", status->used);
	shk_json_string(&json, "borrowed", status->borrowed);
	shk_json_string(&json, "quota", status->quota);
	if (status->used)
		shk_json_int(&json, "pendingPods", status->pending_pods);
	else
		shk_json_null(&json, "pendingPods");
	shk_json_object_end(&json);
	shk_json_object_end(&json);
	patch = shk_arena_strndup(arena, text.data, text.len);
	shk_buf_fini(&text);
	return patch;
}
