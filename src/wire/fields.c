#include "fields.h"

#include <assert.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "shikiri/base/names.h"

#include "text.h"

#define MAX_NAMES 64 /* fields of one shape */

const struct text_rule text_label = {shk_name_is_label, "a DNS label"};
const struct text_rule text_subdomain = {shk_name_is_subdomain, "a DNS subdomain"};
const struct text_rule text_uid = {shk_name_is_uid, "a UID"};
const bool labels_checked = true;

struct spot spot_root(struct shk_arena *arena, struct shk_error *err)
{
	return (struct spot){.arena = arena, .err = err};
}

struct spot spot_key(const struct spot *above, const char *key)
{
	return (struct spot){.arena = above->arena, .err = above->err, .above = above, .key = key};
}

struct spot spot_item(const struct spot *above, size_t index)
{
	return (struct spot){
	    .arena = above->arena, .err = above->err, .above = above, .index = index};
}

/* RFC 6901 */
static void put_pointer_key(struct shk_buf *out, const char *key)
{
	for (; *key; key++) {
		if (*key == '~')
			shk_buf_puts(out, "~0");
		else if (*key == '/')
			shk_buf_puts(out, "~1");
		else
			shk_buf_putc(out, *key);
	}
}

static void put_pointer(struct shk_buf *out, const struct spot *spot)
{
	if (!spot->above)
		return;
	put_pointer(out, spot->above);
	shk_buf_putc(out, '/');
	if (spot->key)
		put_pointer_key(out, spot->key);
	else
		shk_buf_printf(out, "%zu", spot->index);
}

enum shk_status spot_fail(const struct spot *spot, const char *fmt, ...)
{
	struct shk_buf pointer = {0};
	char text[256];
	va_list args;

	va_start(args, fmt);
	(void)vsnprintf(text, sizeof text, fmt, args);
	va_end(args);
	put_pointer(&pointer, spot);
	shk_error_at(spot->err, SHK_E_INPUT, pointer.data, "%s", text);
	shk_buf_fini(&pointer);
	return SHK_E_INPUT;
}

bool object_next(const json_t *object, void **iter, const char **ret_key, const json_t **ret_value)
{
	const union {
		const json_t *given; /* cppcheck-suppress unusedStructMember ; read as wanted */
		json_t *wanted;      /* the library's iterators aren't const */
	} walked = {.given = object};

	*iter =
	    *iter ? json_object_iter_next(walked.wanted, *iter) : json_object_iter(walked.wanted);
	if (!*iter)
		return false;
	*ret_key = json_object_iter_key(*iter);
	*ret_value = json_object_iter_value(*iter);
	return true;
}

void *field_at(const struct field *field, void *target)
{
	return (char *)target + field->offset;
}

static size_t *count_at(const struct field *field, void *target)
{
	void *count = (char *)target + field->count;

	return count;
}

const char *member_text(const json_t *object, const char *key)
{
	return json_string_value(json_object_get(object, key));
}

/* %g would give numbers below 0.0001 an exponent, which no decimal field accepts. */
static const char *real_text(struct shk_arena *arena, double number)
{
	const char *text = shk_arena_printf(arena, "%.15g", number);
	size_t len;

	if (!strstr(text, "e-0"))
		return text;
	text = shk_arena_printf(arena, "%.15f", number);
	for (len = strlen(text); text[len - 1] == '0';)
		len--;
	return shk_arena_strndup(arena, text, len);
}

const char *scalar_text(struct shk_arena *arena, const json_t *value)
{
	if (json_is_boolean(value))
		return json_is_true(value) ? "true" : "false";
	if (json_is_integer(value))
		return shk_arena_printf(arena, "%" PRId64, (int64_t)json_integer_value(value));
	if (json_is_real(value))
		return real_text(arena, json_real_value(value));
	return shk_arena_strdup(arena, json_string_value(value));
}

static char lower(char c)
{
	if (c >= 'A' && c <= 'Z')
		return (char)(c - 'A' + 'a');
	return c;
}

bool same_in_any_case(struct shk_sv key, const char *known)
{
	size_t i = 0;

	while (i < key.len && lower(key.data[i]) == lower(known[i]))
		i++;
	return i == key.len && known[i] == '\0';
}

static bool is_key(const struct shape *shape, const char *known, struct shk_sv key)
{
	if (shape->any_case)
		return same_in_any_case(key, known);
	return key.len > 0 && key.data[0] == known[0] && shk_sv_is(key, known);
}

const struct field *shape_find(const struct shape *shape, struct shk_sv key)
{
	for (size_t i = 0; i < shape->n; i++) {
		const struct field *field = &shape->fields[i];

		if (is_key(shape, field->key, key))
			return field->read == read_later ? shape_find(field->rule, key) : field;
	}
	return !shape->limits_each || shape->limits_each(key) ? shape->each : NULL;
}

static enum shk_status refuse_unknown(const struct spot *spot, const struct shape *shape,
				      const char *key)
{
	const char *names[MAX_NAMES];
	struct spot child = spot_key(spot, key);

	assert(shape->n <= MAX_NAMES);
	for (size_t i = 0; i < shape->n; i++)
		names[i] = shape->fields[i].key;

	const char *nearest = shk_str_nearest(key, names, shape->n);

	if (nearest)
		return spot_fail(&child, "unknown field, did you mean \"%s\"?", nearest);
	return spot_fail(&child, "unknown field");
}

static enum shk_status check_closed(const struct spot *spot, const json_t *object,
				    const struct shape *shape)
{
	void *iter = NULL;
	const char *key;
	const json_t *value;

	while (object_next(object, &iter, &key, &value)) {
		if (!shape_find(shape, shk_sv(key)))
			return refuse_unknown(spot, shape, key);
	}
	return SHK_OK;
}

/* The member for a field; *ret_value stays NULL when there is none. */
static enum shk_status find_in_any_case(const struct spot *spot, const json_t *object,
					const char *key, const json_t **ret_value)
{
	void *iter = NULL;
	const char *candidate;
	const json_t *value;

	while (object_next(object, &iter, &candidate, &value)) {
		if (!same_in_any_case(shk_sv(candidate), key))
			continue;
		if (*ret_value) {
			struct spot child = spot_key(spot, key);

			return spot_fail(&child, "duplicate key in another letter case");
		}
		*ret_value = value;
	}
	return SHK_OK;
}

static enum shk_status read_field(const struct spot *spot, const json_t *object,
				  const struct shape *shape, const struct field *field,
				  void *target)
{
	struct spot child = spot_key(spot, field->key);
	const json_t *value = NULL;

	if (shape->any_case) {
		enum shk_status status = find_in_any_case(spot, object, field->key, &value);

		if (status)
			return status;
	} else {
		value = json_object_get(object, field->key);
	}
	if (field->most > 0 && json_array_size(value) + json_object_size(value) > field->most)
		return spot_fail(&child, "more than %zu items", field->most);
	if (value && !json_is_null(value))
		return field->read(&child, field, value, target);
	if (value && field->refuses_null)
		return spot_fail(&child, "has no value: give one, or leave the key out");
	return field->is_required ? spot_fail(&child, "missing") : SHK_OK;
}

enum shk_status decode_object(const struct spot *spot, const json_t *value,
			      const struct shape *shape, void *target)
{
	if (!json_is_object(value))
		return spot_fail(spot, "not an object");
	if (shape->is_closed) {
		enum shk_status status = check_closed(spot, value, shape);

		if (status)
			return status;
	}
	for (size_t i = 0; i < shape->n; i++) {
		enum shk_status status = read_field(spot, value, shape, &shape->fields[i], target);

		if (status)
			return status;
	}
	return SHK_OK;
}

static enum shk_status check_text(const struct spot *spot, const json_t *value,
				  const struct text_rule *rule)
{
	char quoted[TEXT_QUOTED_SIZE];

	if (!json_is_string(value))
		return spot_fail(spot, "not a string");

	struct shk_sv text = {json_string_value(value), json_string_length(value)};

	if (rule && !rule->is_valid(text))
		return spot_fail(spot, "%s is not %s", text_quote(text, quoted), rule->expected);
	return SHK_OK;
}

enum shk_status read_text(const struct spot *spot, const struct field *field, const json_t *value,
			  void *target)
{
	const char **text = field_at(field, target);
	enum shk_status status = check_text(spot, value, field->rule);

	if (!status)
		*text = shk_arena_strdup(spot->arena, json_string_value(value));
	return status;
}

static enum shk_status refuse_repeated(const struct spot *spot, const char *const *texts, size_t n)
{
	const char **sorted = SHK_NEW_ARRAY(spot->arena, n, const char *);
	char quoted[TEXT_QUOTED_SIZE];

	for (size_t i = 0; i < n; i++)
		sorted[i] = texts[i];
	qsort(sorted, n, sizeof *sorted, shk_str_compare);
	for (size_t i = 1; i < n; i++) {
		if (strcmp(sorted[i - 1], sorted[i]) == 0)
			return spot_fail(spot, "%s appears twice",
					 text_quote(shk_sv(sorted[i]), quoted));
	}
	return SHK_OK;
}

enum shk_status read_texts(const struct spot *spot, const struct field *field, const json_t *value,
			   void *target)
{
	const char *const **list = field_at(field, target);

	if (!json_is_array(value))
		return spot_fail(spot, "not a list");

	size_t n = json_array_size(value);
	const char **texts = SHK_NEW_ARRAY(spot->arena, n, const char *);

	for (size_t i = 0; i < n; i++) {
		struct spot item = spot_item(spot, i);
		const json_t *text = json_array_get(value, i);
		enum shk_status status = check_text(&item, text, field->rule);

		if (status)
			return status;
		texts[i] = shk_arena_strdup(spot->arena, json_string_value(text));
	}
	*list = texts;
	*count_at(field, target) = n;
	return refuse_repeated(spot, texts, n);
}

enum shk_status read_int(const struct spot *spot, const struct field *field, const json_t *value,
			 void *target)
{
	int64_t *number = field_at(field, target);

	if (!json_is_integer(value))
		return spot_fail(spot, "not a whole number");
	*number = json_integer_value(value);
	if (*number < field->min || *number > field->max)
		return spot_fail(spot, "not in %" PRId64 "..%" PRId64, field->min, field->max);
	return SHK_OK;
}

enum shk_status read_bool(const struct spot *spot, const struct field *field, const json_t *value,
			  void *target)
{
	bool *flag = field_at(field, target);

	if (!json_is_boolean(value))
		return spot_fail(spot, "neither true nor false");
	*flag = json_is_true(value);
	return SHK_OK;
}

enum shk_status read_word(const struct spot *spot, const struct field *field, const json_t *value,
			  void *target)
{
	const struct words *words = field->rule;
	const char *text = json_string_value(value);
	char quoted[TEXT_QUOTED_SIZE];

	if (!text)
		return spot_fail(spot, "not a string (%s)", words->expected);
	for (size_t i = 0; i < words->n; i++) {
		if (strcmp(text, words->items[i].text) != 0)
			continue;
		/* any enum of non-negative values has this representation */
		memcpy(field_at(field, target), &words->items[i].value, sizeof(unsigned));
		return SHK_OK;
	}
	return spot_fail(spot, "%s is not %s", text_quote(shk_sv(text), quoted), words->expected);
}

enum shk_status read_object(const struct spot *spot, const struct field *field, const json_t *value,
			    void *target)
{
	return decode_object(spot, value, field->rule, field_at(field, target));
}

enum shk_status read_list(const struct spot *spot, const struct field *field, const json_t *value,
			  void *target)
{
	const struct list_rule *rule = field->rule;

	if (!json_is_array(value))
		return spot_fail(spot, "not a list");

	size_t n = json_array_size(value);
	char *items = shk_arena_array(spot->arena, n, rule->size);

	for (size_t i = 0; i < n; i++) {
		struct spot item = spot_item(spot, i);
		enum shk_status status = decode_object(&item, json_array_get(value, i), rule->shape,
						       items + i * rule->size);

		if (status)
			return status;
	}
	memcpy(field_at(field, target), &items, sizeof items);
	*count_at(field, target) = n;
	return SHK_OK;
}

static int compare_pairs(const void *a, const void *b)
{
	const struct shk_pair *left = a;
	const struct shk_pair *right = b;

	return strcmp(left->key, right->key);
}

enum shk_status read_pairs(const struct spot *spot, const json_t *value, pair_check *check,
			   struct shk_labels *ret_pairs)
{
	void *iter = NULL;
	const char *key;
	const json_t *text;
	size_t n = 0;

	if (!json_is_object(value))
		return spot_fail(spot, "not an object");

	struct shk_pair *pairs =
	    SHK_NEW_ARRAY(spot->arena, json_object_size(value), struct shk_pair);

	while (object_next(value, &iter, &key, &text)) {
		struct spot here = spot_key(spot, key);
		enum shk_status status = check(&here, text);

		if (status)
			return status;
		pairs[n].key = shk_arena_strdup(spot->arena, key);
		pairs[n++].value = scalar_text(spot->arena, text);
	}
	qsort(pairs, n, sizeof *pairs, compare_pairs);
	*ret_pairs = (struct shk_labels){.items = pairs, .n = n};
	return SHK_OK;
}

static enum shk_status check_any_label(const struct spot *spot, const json_t *value)
{
	return check_text(spot, value, NULL);
}

static enum shk_status check_label(const struct spot *spot, const json_t *value)
{
	static const struct text_rule rule = {shk_name_is_label_value, "a label value"};
	enum shk_status status = check_text(spot, value, &rule);

	if (!status && !shk_name_is_label_key(shk_sv(spot->key)))
		return spot_fail(spot, "not a label key");
	return status;
}

enum shk_status read_labels(const struct spot *spot, const struct field *field, const json_t *value,
			    void *target)
{
	return read_pairs(spot, value, field->rule ? check_label : check_any_label,
			  field_at(field, target));
}

enum shk_status read_raw(const struct spot *, const struct field *field, const json_t *value,
			 void *target)
{
	const json_t **raw = field_at(field, target);

	*raw = value;
	return SHK_OK;
}

enum shk_status read_ignored(const struct spot *, const struct field *, const json_t *, void *)
{
	return SHK_OK;
}

enum shk_status read_later(const struct spot *spot, const struct field *field, const json_t *value,
			   void *target)
{
	return read_ignored(spot, field, value, target);
}

enum shk_status read_last_match(const struct spot *spot, const struct field *field,
				const json_t *value, void *target)
{
	return read_ignored(spot, field, value, target);
}

bool field_matches(const struct field *field, struct shk_sv item)
{
	const size_t longest = 4096;
	const struct shk_sv text = shk_sv(field->rule);

	for (size_t at = 0; item.len <= longest && at + text.len <= item.len; at++) {
		if (item.data[at + 1] == text.data[1] &&
		    memcmp(item.data + at, text.data, text.len) == 0)
			return true;
	}
	return false;
}
