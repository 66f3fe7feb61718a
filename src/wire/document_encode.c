/* document_encode.c - documents back into JSON. Keys are written in byte order, so that the text
 * is the canonical form that hashes and comparisons are made of. */
#include "document.h"

#include <assert.h>
#include <string.h>

#include "mig_pool.h"
#include "shikiri/base/units.h"

static void put_labels(const struct shk_labels *labels, struct shk_json *json, const char *key)
{
	shk_json_object(json, key);
	for (size_t i = 0; i < labels->n; i++)
		shk_json_string(json, labels->items[i].key, labels->items[i].value);
	shk_json_object_end(json);
}

void put_texts(const char *const *texts, size_t n, struct shk_json *json, const char *key)
{
	shk_json_array(json, key);
	for (size_t i = 0; i < n; i++)
		shk_json_string(json, NULL, texts[i]);
	shk_json_array_end(json);
}

/* --- selectors ---------------------------------------------------------------------------- */

static bool is_one_value(const struct shk_requirement *item)
{
	return item->op == SHK_SELECTOR_IN && item->n_values == 1;
}

/* Of several one-value requirements on a key only the first can be a matchLabels entry. */
static bool is_match_label(const struct shk_selector *selector, size_t i)
{
	const struct shk_requirement *item = &selector->items[i];

	if (!is_one_value(item))
		return false;
	return i == 0 || !is_one_value(item - 1) || strcmp(item[-1].key, item->key) != 0;
}

static const char *op_name(enum shk_selector_op op)
{
	switch (op) {
	case SHK_SELECTOR_IN:
		return "In";
	case SHK_SELECTOR_NOT_IN:
		return "NotIn";
	case SHK_SELECTOR_EXISTS:
		return "Exists";
	case SHK_SELECTOR_NOT_EXISTS:
		return "DoesNotExist";
	case SHK_SELECTOR_ABOVE:
	case SHK_SELECTOR_BELOW:
	case SHK_SELECTOR_INVALID:
		break;
	}
	return "";
}

static void put_expression(const struct shk_requirement *item, struct shk_json *json)
{
	shk_json_object(json, NULL);
	shk_json_string(json, "key", item->key);
	shk_json_string(json, "operator", op_name(item->op));
	if (item->n_values > 0)
		put_texts(item->values, item->n_values, json, "values");
	shk_json_object_end(json);
}

static void put_selector(const struct shk_selector *selector, struct shk_json *json,
			 const char *key)
{
	size_t n_labels = 0;

	for (size_t i = 0; i < selector->n; i++)
		n_labels += is_match_label(selector, i);
	shk_json_object(json, key);
	if (n_labels < selector->n) {
		shk_json_array(json, "matchExpressions");
		for (size_t i = 0; i < selector->n; i++) {
			if (!is_match_label(selector, i))
				put_expression(&selector->items[i], json);
		}
		shk_json_array_end(json);
	}
	if (n_labels > 0) {
		shk_json_object(json, "matchLabels");
		for (size_t i = 0; i < selector->n; i++) {
			const struct shk_requirement *item = &selector->items[i];

			if (is_match_label(selector, i))
				shk_json_string(json, item->key, item->values[0]);
		}
		shk_json_object_end(json);
	}
	shk_json_object_end(json);
}

/* --- specs -------------------------------------------------------------------------------- */

void shk_quota_encode(const struct shk_tenant *tenant, struct shk_json *json)
{
	for (size_t i = 0; i < tenant->n_quota; i++) {
		const struct shk_quota_entry *entry = &tenant->quota[i];

		shk_json_object(json, entry->unit);
		if (entry->unlimited)
			shk_json_string(json, "ceiling", "unlimited");
		else if (!entry->has_guaranteed || entry->ceiling != entry->guaranteed)
			shk_json_parts_exact(json, "ceiling", entry->ceiling);
		if (entry->has_guaranteed)
			shk_json_parts_exact(json, "guaranteed", entry->guaranteed);
		if (entry->lendable > 0)
			shk_json_parts_exact(json, "lendable", entry->lendable);
		shk_json_object_end(json);
	}
}

static bool is_left_out(const struct field *field, const void *source, const void *defaults,
			size_t size)
{
	return !field->is_required && !field->writes_default &&
	       memcmp(value_at(source, field->offset), value_at(defaults, field->offset), size) ==
		   0;
}

void write_text(const struct field *field, const void *source, const void *defaults,
		struct shk_json *json)
{
	const char *const *text = value_at(source, field->offset);

	if (!is_left_out(field, source, defaults, sizeof *text))
		shk_json_string(json, field->key, *text);
}

static void write_texts(const struct field *field, const void *source, const void *,
			struct shk_json *json)
{
	const char *const *const *texts = value_at(source, field->offset);
	const size_t *n = value_at(source, field->count);

	if (*n > 0)
		put_texts(*texts, *n, json, field->key);
}

static void write_int(const struct field *field, const void *source, const void *defaults,
		      struct shk_json *json)
{
	const int64_t *number = value_at(source, field->offset);

	if (!is_left_out(field, source, defaults, sizeof *number))
		shk_json_int(json, field->key, *number);
}

static void write_bool(const struct field *field, const void *source, const void *defaults,
		       struct shk_json *json)
{
	const bool *flag = value_at(source, field->offset);

	if (!is_left_out(field, source, defaults, sizeof *flag))
		shk_json_bool(json, field->key, *flag);
}

static void write_duration(const struct field *field, const void *source, const void *defaults,
			   struct shk_json *json)
{
	const int64_t *ms = value_at(source, field->offset);
	char text[32];

	if (!is_left_out(field, source, defaults, sizeof *ms))
		shk_json_string(json, field->key, shk_duration_print(*ms, text, sizeof text));
}

static void write_word(const struct field *field, const void *source, const void *,
		       struct shk_json *json)
{
	const struct words *words = field->rule;
	const unsigned *value = value_at(source, field->offset);

	for (size_t i = 0; i < words->n; i++) {
		if (words->items[i].value == *value)
			shk_json_string(json, field->key, words->items[i].text);
	}
}

static void write_level(const struct field *field, const void *source, const void *defaults,
			struct shk_json *json)
{
	const enum shk_level *level = value_at(source, field->offset);

	if (!is_left_out(field, source, defaults, sizeof *level))
		shk_json_string(json, field->key, shk_level_name(*level));
}

void write_selector(const struct field *field, const void *source, const void *,
		    struct shk_json *json)
{
	const struct shk_selector *selector = value_at(source, field->offset);

	if (selector->n > 0)
		put_selector(selector, json, field->key);
}

void write_counts(const struct field *field, const void *source, const void *,
		  struct shk_json *json)
{
	const struct shk_vector *counts = value_at(source, field->offset);

	if (counts->n > 0)
		put_layout_resources(counts, json, field->key);
}

static void write_quota(const struct field *field, const void *source, const void *,
			struct shk_json *json)
{
	const struct shk_tenant *tenant = source;

	if (tenant->n_quota == 0)
		return;
	shk_json_object(json, field->key);
	shk_quota_encode(tenant, json);
	shk_json_object_end(json);
}

field_writer *writer_of(const struct field *field)
{
	static const struct {
		field_reader *read;
		field_writer *write;
	} pairs[] = {
	    {read_text, write_text},   {read_texts, write_texts},       {read_int, write_int},
	    {read_bool, write_bool},   {read_duration, write_duration}, {read_word, write_word},
	    {read_level, write_level}, {read_selector, write_selector}, {read_quota, write_quota},
	};
	field_writer *write = field->write;

	for (size_t i = 0; !write && i < sizeof pairs / sizeof pairs[0]; i++)
		write = pairs[i].read == field->read ? pairs[i].write : NULL;
	assert(write);
	return write;
}

const struct field *field_after(const struct shape *shape, const char *key)
{
	const struct field *next = NULL;

	for (size_t i = 0; i < shape->n; i++) {
		const struct field *field = &shape->fields[i];

		if (strcmp(field->key, key) > 0 && (!next || strcmp(field->key, next->key) < 0))
			next = field;
	}
	return next;
}

static void put_spec(const struct spec *spec, const void *source, struct shk_json *json)
{
	static const struct shk_document zeros;
	const void *defaults = spec->defaults ? spec->defaults : &zeros;

	for (const struct field *field = field_after(&spec->shape, ""); field;
	     field = field_after(&spec->shape, field->key))
		writer_of(field)(field, source, defaults, json);
}

void shk_tenant_spec_encode(const struct shk_tenant *tenant, struct shk_json *json)
{
	put_spec(&tenant_spec, tenant, json);
}

/* --- documents ---------------------------------------------------------------------------- */

void shk_document_spec_encode(const struct shk_document *document, struct shk_json *json)
{
	put_spec(spec_of(document->kind), &document->tenant, json); /* all kinds begin there */
}

void shk_document_encode(const struct shk_document *document, struct shk_json *json)
{
	const struct shk_labels *labels = shk_document_labels(document);

	shk_json_object(json, NULL);
	shk_json_string(json, "apiVersion", DOCUMENT_API_VERSION);
	shk_json_string(json, "kind", shk_document_kind_name(document->kind));
	shk_json_object(json, "metadata");
	if (labels->n > 0)
		put_labels(labels, json, "labels");
	shk_json_string(json, "name", document->name);
	shk_json_object_end(json);
	shk_json_object(json, "spec");
	shk_document_spec_encode(document, json);
	shk_json_object_end(json);
	shk_json_object_end(json);
}
