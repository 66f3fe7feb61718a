/* items.c - the small kinds: Namespace, PriorityClass, ResourceQuota. */
#include "objects.h"

#include "shikiri/base/names.h"

#include "tree.h"

/* --- Namespace ---------------------------------------------------------------------------- */

struct namespace_draft {
	struct object_meta meta;
};

static const struct field namespace_fields[] = {
    {.key = "kind", .read = read_ignored}, /* object_parse looks at it */
    {.key = "metadata",
     .read = read_object,
     .offset = offsetof(struct namespace_draft, meta),
     .rule = &object_meta_shape,
     .is_required = true},
};

const struct shape shk_namespace_shape = {SHAPE_FIELDS(namespace_fields)};

enum shk_status namespace_read(const struct spot *spot, const json_t *value,
			       struct shk_namespace *ret_namespace)
{
	struct namespace_draft draft = {0};
	struct spot metadata = spot_key(spot, "metadata");
	struct spot name = spot_key(&metadata, "name");
	enum shk_status status = decode_object(spot, value, &shk_namespace_shape, &draft);

	if (!status)
		status = object_require(spot, "name", draft.meta.name);
	if (status)
		return status;
	if (!shk_name_is_label(shk_sv(draft.meta.name)))
		return spot_fail(&name, "\"%s\" is not a DNS label", draft.meta.name);
	*ret_namespace = (struct shk_namespace){
	    .name = draft.meta.name,
	    .labels = draft.meta.labels,
	    .is_terminating = draft.meta.deleting,
	};
	return SHK_OK;
}

enum shk_status shk_namespace_decode(struct shk_sv text, struct shk_arena *arena,
				     struct shk_namespace *ret_namespace, struct shk_error *err)
{
	struct spot root = spot_root(arena, err);
	json_t *tree;
	enum shk_status status =
	    object_parse(&root, text, "Namespace", &shk_namespace_shape, &tree);

	if (status)
		return status;
	status = namespace_read(&root, tree, ret_namespace);
	json_decref(tree);
	return status;
}

/* --- PriorityClass ------------------------------------------------------------------------ */

struct priority_class_draft {
	struct object_meta meta;
	int64_t value;
	bool global_default;
	const char *preemption_policy;
};

static const struct field priority_class_fields[] = {
    {.key = "kind", .read = read_ignored}, /* object_parse looks at it */
    {.key = "metadata",
     .read = read_object,
     .offset = offsetof(struct priority_class_draft, meta),
     .rule = &object_meta_shape,
     .is_required = true},
    {.key = "value",
     .read = read_int,
     .offset = offsetof(struct priority_class_draft, value),
     .min = INT32_MIN,
     .max = INT32_MAX,
     .is_required = true},
    {.key = "globalDefault",
     .read = read_bool,
     .offset = offsetof(struct priority_class_draft, global_default)},
    {.key = "preemptionPolicy",
     .read = read_text,
     .offset = offsetof(struct priority_class_draft, preemption_policy)},
};

const struct shape shk_priority_class_shape = {SHAPE_FIELDS(priority_class_fields)};

enum shk_status priority_class_read(const struct spot *spot, const json_t *value,
				    struct shk_priority_class *ret_class)
{
	struct priority_class_draft draft = {0};
	enum shk_status status = decode_object(spot, value, &shk_priority_class_shape, &draft);

	if (!status)
		status = object_require(spot, "name", draft.meta.name);
	if (!status)
		*ret_class = (struct shk_priority_class){
		    .name = draft.meta.name,
		    .value = draft.value,
		    .global_default = draft.global_default,
		    .never_preempts = shk_str_equals(draft.preemption_policy, "Never"),
		};
	return status;
}

enum shk_status shk_priority_class_decode(struct shk_sv text, struct shk_arena *arena,
					  struct shk_priority_class *ret_class,
					  struct shk_error *err)
{
	struct spot root = spot_root(arena, err);
	json_t *tree;
	enum shk_status status =
	    object_parse(&root, text, "PriorityClass", &shk_priority_class_shape, &tree);

	if (status)
		return status;
	status = priority_class_read(&root, tree, ret_class);
	json_decref(tree);
	return status;
}

/* --- ResourceQuota ------------------------------------------------------------------------ */

struct resource_quota_draft {
	struct object_meta meta;
	struct quota_spec {
		struct shk_labels hard;
		bool is_scoped;
	} spec;
};

/* As written: most are strings, hand-made files have numbers too. */
static enum shk_status check_quantity(const struct spot *spot, const json_t *value)
{
	if (json_is_string(value) || json_is_number(value))
		return SHK_OK;
	return spot_fail(spot, "not a quantity");
}

static enum shk_status read_hard(const struct spot *spot, const struct field *field,
				 const json_t *value, void *target)
{
	return read_pairs(spot, value, check_quantity, field_at(field, target));
}

/* What they are doesn't matter: whoever reads a limit has to know that it isn't everybody's. */
static enum shk_status read_scopes(const struct spot *spot, const struct field *field,
				   const json_t *value, void *target)
{
	bool *is_scoped = field_at(field, target);

	if (!json_is_array(value) && !json_is_object(value))
		return spot_fail(spot, "not a list or object");
	*is_scoped = *is_scoped || json_array_size(value) + json_object_size(value) > 0;
	return SHK_OK;
}

static const struct field quota_spec_fields[] = {
    {.key = "hard", .read = read_hard, .offset = offsetof(struct quota_spec, hard)},
    {.key = "scopes", .read = read_scopes, .offset = offsetof(struct quota_spec, is_scoped)},
    {.key = "scopeSelector", .read = read_scopes, .offset = offsetof(struct quota_spec, is_scoped)},
};

static const struct shape quota_spec_shape = {SHAPE_FIELDS(quota_spec_fields)};

static const struct field resource_quota_fields[] = {
    {.key = "metadata",
     .read = read_object,
     .offset = offsetof(struct resource_quota_draft, meta),
     .rule = &object_meta_shape,
     .is_required = true},
    {.key = "spec",
     .read = read_object,
     .offset = offsetof(struct resource_quota_draft, spec),
     .rule = &quota_spec_shape},
};

const struct shape resource_quota_shape = {SHAPE_FIELDS(resource_quota_fields)};

enum shk_status resource_quota_read(const struct spot *spot, const json_t *value,
				    struct shk_resource_quota *ret_quota)
{
	struct resource_quota_draft draft = {0};
	enum shk_status status = decode_object(spot, value, &resource_quota_shape, &draft);

	if (!status)
		status = object_require(spot, "name", draft.meta.name);
	if (!status)
		*ret_quota = (struct shk_resource_quota){
		    .namespace_ = draft.meta.namespace_,
		    .name = draft.meta.name,
		    .hard = draft.spec.hard,
		    .is_scoped = draft.spec.is_scoped,
		};
	return status;
}
