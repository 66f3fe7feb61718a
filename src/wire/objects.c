#include "objects.h"

#include "tree.h"

#include <math.h>
#include <string.h>

#include "shikiri/base/names.h"
#include "shikiri/base/units.h"
#include "shikiri/core/resource.h"

#define LONGEST_GRACE_S INT64_C(1000000000)
#define LARGEST_AMOUNT  (INT64_C(1) << 31)
#define LARGEST_CORES   1e12
#define LARGEST_BYTES   0x1p63

enum shk_status read_time(const struct spot *spot, const struct field *field, const json_t *value,
			  void *target)
{
	int64_t *seconds = field_at(field, target);

	if (!json_is_string(value))
		return spot_fail(spot, "not a string");
	if (!shk_time_parse(shk_sv(json_string_value(value)), seconds))
		return spot_fail(spot, "not a time as in 2026-11-29T17:00:00Z");
	return SHK_OK;
}

int64_t time_or_zero(const json_t *value)
{
	int64_t seconds = 0;

	return json_is_string(value) && shk_time_parse(shk_sv(json_string_value(value)), &seconds)
		   ? seconds
		   : 0;
}

enum shk_status read_members(const struct spot *spot, const struct field *field,
			     const json_t *value, void *target)
{
	if (!json_is_object(value))
		return spot_fail(spot, "not an object");
	return read_raw(spot, field, value, target);
}

/* The API takes any number here and lifts negative ones, so none is an error. */
enum shk_status read_grace(const struct spot *spot, const struct field *field, const json_t *value,
			   void *target)
{
	int64_t *grace_s = field_at(field, target);

	if (!json_is_integer(value))
		return spot_fail(spot, "not a whole number");
	*grace_s = json_integer_value(value);
	if (*grace_s < 0)
		*grace_s = 0;
	if (*grace_s > LONGEST_GRACE_S)
		*grace_s = LONGEST_GRACE_S;
	return SHK_OK;
}

static enum shk_status read_deletion(const struct spot *spot, const struct field *field,
				     const json_t *value, void *target)
{
	struct object_meta *meta = target;

	if (!json_is_string(value))
		return spot_fail(spot, "not a string");
	*(bool *)field_at(field, target) = true;
	meta->deletion_due_s = time_or_zero(value);
	return SHK_OK;
}

/* In metadata the empty string means unset: charts print namespace: "". */
static enum shk_status read_unless_empty(const struct spot *spot, const struct field *field,
					 const json_t *value, void *target)
{
	if (shk_str_equals(json_string_value(value), ""))
		return SHK_OK;
	return read_text(spot, field, value, target);
}

static const struct field annotation_fields[] = {
    {.key = "shikiri.dev/isolation",
     .read = read_text,
     .offset = offsetof(struct object_meta, isolation)},
    {.key = "shikiri.dev/accept-shared",
     .read = read_text,
     .offset = offsetof(struct object_meta, accept_shared)},
    {.key = "shikiri.dev/generation",
     .read = read_raw,
     .offset = offsetof(struct object_meta, bound_generation)},
    {.key = "shikiri.dev/devices",
     .read = read_raw,
     .offset = offsetof(struct object_meta, devices)},
    {.key = GROUP_SIZE_KEY, .read = read_raw, .offset = offsetof(struct object_meta, group.size)},
    {.key = GROUP_TOPOLOGY_KEY,
     .read = read_raw,
     .offset = offsetof(struct object_meta, group.topology)},
    {.key = KUEUE_NAME_KEY,
     .read = read_raw,
     .offset = offsetof(struct object_meta, group.kueue_name)},
    {.key = KUEUE_SIZE_KEY,
     .read = read_raw,
     .offset = offsetof(struct object_meta, group.kueue_size)},
    {.key = KUEUE_FAST_KEY,
     .read = read_raw,
     .offset = offsetof(struct object_meta, group.kueue_fast)},
    {.key = KUEUE_SERVING_KEY,
     .read = read_raw,
     .offset = offsetof(struct object_meta, group.kueue_serving)},
    {.key = REPLICA_SIZE_KEY,
     .read = read_raw,
     .offset = offsetof(struct object_meta, group.replica_size)},
    {.key = VOLCANO_NAME_KEY,
     .read = read_raw,
     .offset = offsetof(struct object_meta, group.volcano_name)},
    {.key = VOLCANO_OTHER_NAME_KEY,
     .read = read_raw,
     .offset = offsetof(struct object_meta, group.volcano_other_name)},
    {.key = JOB_INDEX_KEY,
     .read = read_raw,
     .offset = offsetof(struct object_meta, group.job_index)},
    {.key = EXCLUSIVE_KEY,
     .read = read_raw,
     .offset = offsetof(struct object_meta, group.exclusive)},
    {.key = NODE_SELECTOR_KEY,
     .read = read_raw,
     .offset = offsetof(struct object_meta, group.node_selector)},
};

static const struct field misspelled_annotation = {.read = read_ignored};

static const struct shape annotations_shape = {SHAPE_FIELDS(annotation_fields),
					       .each = &misspelled_annotation,
					       .limits_each = pod_key_has_our_prefix};

/* Labels stand at both ends, for who reads them at once and who doesn't. */
static const struct field meta_fields[] = {
    {.key = "labels", .read = read_labels, .offset = offsetof(struct object_meta, labels)},
    {.key = "name",
     .read = read_text,
     .offset = offsetof(struct object_meta, name),
     .rule = &text_subdomain},
    {.key = "generateName",
     .read = read_text,
     .offset = offsetof(struct object_meta, generate_name)},
    {.key = "namespace",
     .read = read_unless_empty,
     .offset = offsetof(struct object_meta, namespace_),
     .rule = &text_label},
    {.key = "uid",
     .read = read_text,
     .offset = offsetof(struct object_meta, uid),
     .rule = &text_uid},
    {.key = "resourceVersion",
     .read = read_text,
     .offset = offsetof(struct object_meta, resource_version)},
    {.key = "creationTimestamp",
     .read = read_time,
     .offset = offsetof(struct object_meta, created_s)},
    {.key = "generation",
     .read = read_int,
     .offset = offsetof(struct object_meta, generation),
     .min = INT64_MIN,
     .max = INT64_MAX},
    {.key = "deletionTimestamp",
     .read = read_deletion,
     .offset = offsetof(struct object_meta, deleting)},
    {.key = "deletionGracePeriodSeconds",
     .read = read_grace,
     .offset = offsetof(struct object_meta, grace_s)},
    {.key = "annotations", .read = read_object, .rule = &annotations_shape},
    {.key = "labels", .read = read_later, .rule = &pod_labels_shape},
    {.key = "ownerReferences", .read = read_later, .rule = &pod_owner_shape},
};

#define N_META_FIELDS (sizeof meta_fields / sizeof meta_fields[0])

const struct shape object_meta_shape = {.fields = meta_fields, .n = N_META_FIELDS - 2};
const struct shape pod_meta_shape = {.fields = &meta_fields[1], .n = N_META_FIELDS - 1};

static enum shk_status check_kind(const struct spot *spot, const json_t *object, const char *kind)
{
	const json_t *stated = json_object_get(object, "kind");
	struct spot here = spot_key(spot, "kind");

	if (!stated || json_is_null(stated) || shk_str_equals(json_string_value(stated), kind))
		return SHK_OK;
	return spot_fail(&here, "not %s", kind);
}

enum shk_status object_parse(const struct spot *root, struct shk_sv text, const char *kind,
			     const struct shape *shape, json_t **ret_tree)
{
	json_t *tree;
	enum shk_status status = tree_parse_shape(text, &shk_scan_object, shape, &tree, root->err);

	if (status)
		return status;
	status = check_kind(root, tree, kind);
	if (status)
		json_decref(tree);
	else
		*ret_tree = tree;
	return status;
}

enum shk_status object_require(const struct spot *spot, const char *key, const char *text)
{
	struct spot metadata = spot_key(spot, "metadata");
	struct spot here = spot_key(&metadata, key);

	return text ? SHK_OK : spot_fail(&here, "missing");
}

/* A number that an encoder wrote with a point, like 1.0. */
static bool whole_real(double value, int64_t *ret_amount)
{
	if (!(value >= 0 && value <= (double)LARGEST_AMOUNT) || floor(value) < value)
		return false;
	*ret_amount = (int64_t)value;
	return true;
}

static bool parse_amount(const json_t *value, int64_t *ret_amount)
{
	if (json_is_string(value))
		return shk_quantity_integer(shk_sv(json_string_value(value)), ret_amount);
	if (json_is_real(value))
		return whole_real(json_real_value(value), ret_amount);
	*ret_amount = json_integer_value(value);
	return json_is_integer(value);
}

bool amount_read(const json_t *value, int64_t *ret_amount)
{
	int64_t amount;

	if (!parse_amount(value, &amount) || amount < 0 || amount > LARGEST_AMOUNT)
		return false;
	*ret_amount = amount;
	return true;
}

int64_t cpu_read(const json_t *value)
{
	int64_t milli = 0;
	double cores = json_number_value(value); /* 0 for what isn't a number */

	if (json_is_string(value))
		return shk_quantity_milli(shk_sv(json_string_value(value)), &milli) ? milli : 0;
	if (cores > 0 && cores < LARGEST_CORES)
		milli = (int64_t)ceil(cores * 1000);
	return milli;
}

int64_t memory_read(const json_t *value)
{
	int64_t whole = 0;
	double bytes = json_number_value(value); /* 0 for what isn't a number */

	if (json_is_string(value))
		return shk_quantity_whole(shk_sv(json_string_value(value)), &whole) ? whole : 0;
	if (bytes >= LARGEST_BYTES)
		return INT64_MAX;
	return bytes > 0 ? (int64_t)ceil(bytes) : 0;
}

int64_t huge_pages_read(const char *resource, const json_t *value)
{
	int64_t size = 0;
	int64_t bytes;
	int64_t pages;

	if (!shk_resource_is_huge_pages(resource) ||
	    !shk_quantity_whole(shk_sv(strchr(resource, '-') + 1), &size) || size <= 0)
		return 0;
	bytes = memory_read(value);
	pages = bytes / size + (bytes % size > 0);
	return pages < LARGEST_AMOUNT ? pages : LARGEST_AMOUNT;
}
