#include "shikiri/wire/value.h"

#include <stdlib.h>
#include <string.h>

#include "fields.h"
#include "tree.h"

/* With the library's 17 digits 0.4 would be 0.40000000000000002. */
#define FLAGS (JSON_ENCODE_ANY | JSON_SORT_KEYS | JSON_REAL_PRECISION(15))

/* Nothing here counts references: that would be a write, and several threads may read. */
static const json_t *node_of(const struct shk_value *value)
{
	return (const json_t *)value;
}

static const struct shk_value *value_of(const json_t *node)
{
	return (const struct shk_value *)node;
}

enum shk_status shk_value_parse(struct shk_sv text, const struct shk_scan_limits *limits,
				struct shk_value **ret_value, struct shk_error *err)
{
	json_t *tree;
	enum shk_status status = tree_parse_json(text, limits, &tree, err);

	if (!status)
		*ret_value = (struct shk_value *)tree;
	return status;
}

enum shk_status shk_value_parse_yaml(struct shk_sv text, struct shk_value **ret_array,
				     struct shk_error *err)
{
	json_t *tree;
	enum shk_status status = tree_parse_documents(text, &tree, err);

	if (!status)
		*ret_array = (struct shk_value *)tree;
	return status;
}

enum shk_status shk_value_parse_manifests(struct shk_sv text, struct shk_value **ret_array,
					  struct shk_error *err)
{
	json_t *tree;
	enum shk_status status = tree_parse_manifests(text, &tree, err);

	if (!status)
		*ret_array = (struct shk_value *)tree;
	return status;
}

void shk_value_free(struct shk_value *value)
{
	json_decref((json_t *)value);
}

const struct shk_value *shk_value_get(const struct shk_value *value, const char *key)
{
	return value_of(json_object_get(node_of(value), key));
}

const struct shk_value *shk_value_path(const struct shk_value *value, const char *dotted)
{
	for (;;) {
		size_t len = strcspn(dotted, ".");

		value = value_of(json_object_getn(node_of(value), dotted, len));
		if (!value || dotted[len] == '\0')
			return value;
		dotted += len + 1;
	}
}

const struct shk_value *shk_value_at(const struct shk_value *value, size_t index)
{
	return value_of(json_array_get(node_of(value), index));
}

size_t shk_value_size(const struct shk_value *value)
{
	return json_array_size(node_of(value)) + json_object_size(node_of(value));
}

size_t shk_value_keys(const struct shk_value *value, struct shk_arena *arena,
		      const char *const **ret_keys)
{
	const json_t *object = node_of(value);
	const char **keys = SHK_NEW_ARRAY(arena, json_object_size(object), const char *);
	const json_t *member;
	void *iter = NULL;
	size_t n = 0;

	while (object_next(object, &iter, &keys[n], &member))
		n++;
	qsort(keys, n, sizeof *keys, shk_str_compare);
	*ret_keys = keys;
	return n;
}

const char *shk_value_string(const struct shk_value *value)
{
	return json_string_value(node_of(value));
}

const char *shk_value_string_at(const struct shk_value *value, const char *dotted)
{
	const char *text = shk_value_string(shk_value_path(value, dotted));

	return text ? text : "";
}

int64_t shk_value_int(const struct shk_value *value, int64_t otherwise)
{
	return json_is_integer(node_of(value)) ? json_integer_value(node_of(value)) : otherwise;
}

bool shk_value_bool(const struct shk_value *value, bool otherwise)
{
	return json_is_boolean(node_of(value)) ? json_is_true(node_of(value)) : otherwise;
}

bool shk_value_is_array(const struct shk_value *value)
{
	return json_is_array(node_of(value));
}

bool shk_value_is_object(const struct shk_value *value)
{
	return json_is_object(node_of(value));
}

static int add_text(const char *text, size_t len, void *out)
{
	shk_buf_add(out, text, len);
	return 0;
}

/* What was read is valid UTF-8 and no circle, so that it fails for want of memory only. */
static void print(const struct shk_value *value, struct shk_buf *out, size_t style)
{
	if (json_dump_callback(node_of(value), add_text, out, FLAGS | style) != 0)
		abort();
}

void shk_value_print(const struct shk_value *value, struct shk_buf *out)
{
	print(value, out, JSON_COMPACT);
}

void shk_value_print_pretty(const struct shk_value *value, struct shk_buf *out)
{
	print(value, out, JSON_INDENT(2));
	shk_buf_putc(out, '\n');
}
