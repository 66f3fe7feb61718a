/* locate.c - finds the line of a JSON pointer in YAML or JSON text.
 *
 * Trees keep no positions, so the text is parsed a second time, and only after an error. The same
 * cursor finds the kind of a List ahead of its items. */
#include "tree.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "shikiri/base/names.h"
#include "yaml_input.h"
#include "yaml_scalar.h"

struct cursor {
	yaml_parser_t parser;
	yaml_event_t event; /* YAML_NO_EVENT after the end or an error */
	bool is_too_deep;   /* libyaml's time per token grows with the depth */
};

static void advance(struct cursor *c)
{
	yaml_event_delete(&c->event);
	if (c->is_too_deep || !yaml_parser_parse(&c->parser, &c->event))
		c->event = (yaml_event_t){.type = YAML_NO_EVENT};
}

static bool at_end(const struct cursor *c)
{
	return c->event.type == YAML_NO_EVENT || c->event.type == YAML_MAPPING_END_EVENT ||
	       c->event.type == YAML_SEQUENCE_END_EVENT;
}

static void skip_node(struct cursor *c)
{
	int depth = 0;

	do {
		depth += c->event.type == YAML_MAPPING_START_EVENT ||
			 c->event.type == YAML_SEQUENCE_START_EVENT;
		depth -= at_end(c);
		c->is_too_deep |= depth > SCANNER_MAX_DEPTH;
		advance(c);
	} while (depth > 0);
}

/* NULL unless the cursor is at a scalar. */
static const char *scalar_at(const struct cursor *c)
{
	return c->event.type == YAML_SCALAR_EVENT ? (const char *)c->event.data.scalar.value : NULL;
}

static bool at_null(const struct cursor *c)
{
	int64_t integer;
	double real;

	return scalar_at(c) &&
	       yaml_scalar_read(shk_sv(scalar_at(c)), &integer, &real) == YAML_SCALAR_NULL;
}

/* Empty documents do not count, as in tree_parse_yaml. */
static bool find_document(struct cursor *c, size_t index)
{
	for (advance(c); c->event.type != YAML_NO_EVENT; advance(c)) {
		if (c->event.type != YAML_DOCUMENT_START_EVENT)
			continue;
		advance(c);
		if (at_null(c))
			continue;
		if (index-- == 0)
			return true;
	}
	return false;
}

/* Compares a key with the first segment of a pointer (RFC 6901). */
static bool is_segment(const char *key, const char *segment)
{
	for (; *segment && *segment != '/'; segment++, key++) {
		char expected = *segment;

		if (expected == '~' && segment[1])
			expected = *++segment == '1' ? '/' : '~';
		if (*key != expected)
			return false;
	}
	return *key == '\0';
}

/* Moves to a member or an item of the current node. Returns its line, or 0 if it is absent. */
static size_t descend(struct cursor *c, const char *segment)
{
	bool is_mapping = c->event.type == YAML_MAPPING_START_EVENT;
	size_t index = strtoul(segment, NULL, 10);

	if (!is_mapping && c->event.type != YAML_SEQUENCE_START_EVENT)
		return 0;
	for (advance(c); !at_end(c); skip_node(c)) {
		size_t line = c->event.start_mark.line + 1;
		const char *key = scalar_at(c);
		bool is_found = is_mapping ? key && is_segment(key, segment) : index-- == 0;

		if (is_mapping)
			skip_node(c);
		if (is_found)
			return line;
	}
	return 0;
}

size_t tree_line_of(struct shk_sv text, size_t document, const char *pointer)
{
	struct yaml_input input = {.text = text};
	struct cursor c = {.event.type = YAML_NO_EVENT};
	size_t line = 0;

	if (!yaml_parser_initialize(&c.parser))
		return 0;
	yaml_input_attach(&input, &c.parser);
	if (find_document(&c, document))
		line = c.event.start_mark.line + 1;
	for (const char *at = strchr(pointer, '/'); at; at = strchr(at + 1, '/')) {
		size_t below = descend(&c, at + 1);

		if (below == 0)
			break;
		line = below;
	}
	yaml_event_delete(&c.event);
	yaml_parser_delete(&c.parser);
	return line;
}

struct yaml_lookahead {
	struct yaml_input input;
	struct cursor cursor;
	size_t document;
	struct yaml_head head;
};

struct yaml_lookahead *yaml_lookahead_new(struct shk_sv text)
{
	struct yaml_lookahead *ahead = calloc(1, sizeof *ahead);

	if (!ahead || !yaml_parser_initialize(&ahead->cursor.parser))
		abort();
	ahead->input.text = text;
	yaml_input_attach(&ahead->input, &ahead->cursor.parser);
	return ahead;
}

void yaml_lookahead_free(struct yaml_lookahead *ahead)
{
	if (!ahead)
		return;
	yaml_event_delete(&ahead->cursor.event);
	yaml_parser_delete(&ahead->cursor.parser);
	free(ahead);
}

/* Moves to the first key of a later document. */
static void enter_document(struct yaml_lookahead *ahead, size_t document)
{
	struct cursor *c = &ahead->cursor;

	do {
		advance(c);
		ahead->document += c->event.type == YAML_DOCUMENT_START_EVENT;
	} while (ahead->document < document && c->event.type != YAML_NO_EVENT);
	advance(c);
	advance(c);
	ahead->head = (struct yaml_head){0};
}

/* Lists that were concatenated without "---" repeat these keys in one document, so the search stops
 * when it has seen each once. */
const struct yaml_head *yaml_lookahead_head(struct yaml_lookahead *ahead, size_t document)
{
	struct cursor *c = &ahead->cursor;
	struct yaml_head *head = &ahead->head;
	bool has_items = false;
	bool has_kind = false;
	bool has_version = false;

	if (ahead->document < document)
		enter_document(ahead, document);
	while (!at_end(c) && !(has_items && has_kind && has_version)) {
		const char *key = scalar_at(c);
		bool is_kind = shk_str_equals(key, "kind");
		bool is_version = shk_str_equals(key, "apiVersion");

		has_items |= shk_str_equals(key, "items");
		has_kind |= is_kind;
		has_version |= is_version;
		head->has_aliases |= c->event.type == YAML_ALIAS_EVENT || shk_str_equals(key, "<<");
		skip_node(c);
		if ((is_kind || is_version) && scalar_at(c) && !at_null(c))
			(void)snprintf(is_kind ? head->kind : head->api_version, sizeof head->kind,
				       "%s", scalar_at(c));
		head->has_aliases |= (is_kind || is_version) && c->event.type == YAML_ALIAS_EVENT;
		skip_node(c);
	}
	if (c->parser.error == YAML_MEMORY_ERROR)
		abort(); /* a List without its kind would be dropped */
	return head;
}

size_t tree_line_at(struct shk_sv text, size_t offset)
{
	size_t line = 1;

	for (size_t i = 0; i < offset && i < text.len; i++)
		line += text.data[i] == '\n';
	return line;
}

enum shk_status tree_add_line(struct shk_error *err, struct shk_sv text, size_t line)
{
	if (line == 0 || !memchr(text.data, '\n', text.len))
		return err->status;
	return shk_error_at(err, err->status, err->pointer, "%s (line %zu)", err->text, line);
}

/* The item of a List that the pointer is in, or NULL. */
static const json_t *find_item(const json_t *document, const char *pointer)
{
	static const char items[] = "/items/";

	if (!shk_str_starts(pointer, items))
		return NULL;
	return json_array_get(json_object_get(document, "items"),
			      strtoul(pointer + strlen(items), NULL, 10));
}

/* Numbers and lines mean little in text that Helm has rendered. */
static void name_object(struct shk_error *err, const json_t *object)
{
	const char *kind = json_string_value(json_object_get(object, "kind"));
	const char *name =
	    json_string_value(json_object_get(json_object_get(object, "metadata"), "name"));

	if (shk_name_is_label_key(shk_sv(kind)) && shk_name_is_subdomain(shk_sv(name)) &&
	    !shk_str_starts(err->text, kind))
		(void)shk_error_wrap(err, "%.40s/%.63s", kind, name); /* the status stays */
}

enum shk_status tree_document_failed(struct shk_error *err, struct shk_sv text,
				     const json_t *documents, size_t index)
{
	enum shk_status status = tree_add_line(err, text, tree_line_of(text, index, err->pointer));
	const json_t *document = json_array_get(documents, index);
	const json_t *item = find_item(document, err->pointer);

	if (item || json_array_size(documents) > 1)
		name_object(err, item ? item : document);
	if (json_array_size(documents) == 1)
		return status;
	if (err->pointer[0])
		return shk_error_under(err, "document %zu: ", index + 1);
	return shk_error_wrap(err, "document %zu", index + 1);
}
