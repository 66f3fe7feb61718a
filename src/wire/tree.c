#include "tree.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#include "fields.h"
#include "lex.h"

/* Charts that include their CRDs print several MiB. */
const struct shk_scan_limits tree_manifest_limits = {
    .max_bytes = (size_t)16 << 20,
    .max_depth = 64,
    .max_depth_unread = 64,
    .max_tokens = 400000,
};

static pthread_once_t seeded = PTHREAD_ONCE_INIT;

/* Otherwise the first object made seeds it, in whatever thread that is (CVE-2013-6401). */
static void seed(void)
{
	json_object_seed(0);
}

enum shk_status tree_no_memory(struct shk_error *err)
{
	return shk_error_set(err, SHK_E_LIMIT, "out of memory");
}

/* A tree that grows. Containers are owned by what they stand in, the root by the builder. */
struct builder {
	struct scanner *s;
	json_t *root;
	json_t *open[SCANNER_MAX_DEPTH]; /* borrowed; open[0] is the outermost container */
	const struct shape *shapes[SCANNER_MAX_DEPTH]; /* of their members or items */
	size_t most[SCANNER_MAX_DEPTH];                /* items that they may have; 0: any number */
	unsigned n_open;
	const struct field *field; /* of the next value; NULL: an item, or kept as it is */
	const struct shape *shape; /* of the same; NULL: all of it is kept */
};

/* The scanner has checked that it fits: an integer 64 bits, a real a double. */
static json_t *make_number(const char *text, size_t len)
{
	char terminated[LONGEST_NUMBER + 1];

	memcpy(terminated, text, len);
	terminated[len] = '\0';
	if (strpbrk(terminated, ".eE"))
		return json_real(strtod(terminated, NULL));
	return json_integer(strtoll(terminated, NULL, 10));
}

/* NULL with SHK_OK is the library's failed allocation. */
static enum shk_status make_scalar(struct scanner *s, char first, json_t **ret_value)
{
	const char *start = s->at;
	struct shk_sv text;
	enum shk_status status;

	*ret_value = NULL;
	if (first == '"') {
		status = scanner_string(s, &text);
		if (!status)
			*ret_value = json_stringn_nocheck(text.data, text.len);
		return status;
	}
	status = scanner_value(s);
	if (status)
		return status;
	if (first == 't' || first == 'f')
		*ret_value = json_boolean(first == 't');
	else if (first == 'n')
		*ret_value = json_null();
	else
		*ret_value = make_number(start, (size_t)(s->at - start));
	return SHK_OK;
}

static enum shk_status make_value(struct builder *b, json_t **ret_value)
{
	char first = scanner_peek(b->s);
	enum shk_status status;

	if (first != '{' && first != '[')
		return make_scalar(b->s, first, ret_value);
	status = scanner_open(b->s);
	if (!status)
		*ret_value = first == '{' ? json_object() : json_array();
	return status;
}

/* Takes value, also when it fails. */
static enum shk_status attach(struct builder *b, struct shk_sv key, json_t *value)
{
	json_t *parent = b->n_open > 0 ? b->open[b->n_open - 1] : NULL;
	int failed = 0;

	if (!value)
		return tree_no_memory(b->s->err);
	if (!parent)
		b->root = value;
	else if (json_is_array(parent))
		failed = json_array_append_new(parent, value);
	else
		failed = json_object_setn_new_nocheck(parent, key.data, key.len, value);
	if (failed)
		return tree_no_memory(b->s->err);
	if (json_is_object(value) || json_is_array(value)) {
		b->shapes[b->n_open] = b->shape;
		b->most[b->n_open] = b->field ? b->field->most : 0;
		b->open[b->n_open++] = value;
	}
	return SHK_OK;
}

/* Fills the list that was just opened, and closes it. The other items are checked, but not built.
 * If this were inlined, its scanner would make the frame of tree_build exceed the limit. */
[[gnu::noinline]] static enum shk_status take_last_match(struct builder *b)
{
	static const struct shk_scan_limits limits = {.max_bytes = UINT32_MAX,
						      .max_depth = SCANNER_MAX_DEPTH,
						      .max_depth_unread = SCANNER_MAX_DEPTH,
						      .max_tokens = UINT32_MAX};
	json_t *list = b->open[--b->n_open];
	struct shk_sv match = {0};
	json_t *item;
	bool is_end;
	enum shk_status status = scanner_item(b->s, &is_end);

	while (!status && !is_end) {
		struct shk_sv text = {.data = b->s->at};

		status = scanner_skip(b->s);
		text.len = (size_t)(b->s->at - text.data);
		if (!status && field_matches(b->field, text))
			match = text;
		if (!status)
			status = scanner_item(b->s, &is_end);
	}
	if (status || !match.data)
		return status;
	status = tree_parse_json(match, &limits, &item, b->s->err);
	if (status)
		return status;
	return json_array_append_new(list, item) ? tree_no_memory(b->s->err) : SHK_OK;
}

static const struct shape *shape_below(const struct field *field)
{
	const struct list_rule *list = field->rule;

	if (field->read == read_object)
		return field->rule;
	return field->read == read_list ? list->shape : NULL;
}

/* Steps to the next member that its object's shape knows. */
static enum shk_status known_member(struct builder *b, const struct shape *shape,
				    struct shk_sv *ret_key, bool *ret_end)
{
	for (;;) {
		const struct field *field = NULL;
		enum shk_status status = scanner_member(b->s, ret_key, ret_end);

		if (status || *ret_end)
			return status;
		if (shape)
			field = shape_find(shape, *ret_key);
		b->field = field;
		b->shape = field ? shape_below(field) : NULL;
		if (!shape || field)
			return SHK_OK;
		status = scanner_skip(b->s);
		if (status)
			return status;
	}
}

/* Steps to the next item. Of those that are too many one tells it to the decoder; the others would
 * only be counted against the text as a whole. */
static enum shk_status next_item(struct builder *b, bool *ret_end)
{
	size_t most = b->most[b->n_open - 1];
	bool is_full = most > 0 && json_array_size(b->open[b->n_open - 1]) > most;
	enum shk_status status = scanner_item(b->s, ret_end);

	while (is_full && !status && !*ret_end) {
		status = scanner_skip(b->s);
		if (!status)
			status = scanner_item(b->s, ret_end);
	}
	b->field = NULL;
	b->shape = b->shapes[b->n_open - 1];
	return status;
}

/* Steps to the next value, out of the containers that end before it. */
static enum shk_status step(struct builder *b, struct shk_sv *ret_key, bool *ret_more)
{
	*ret_more = true;
	while (b->n_open > 0) {
		enum shk_status status;
		bool is_end;

		if (json_is_object(b->open[b->n_open - 1]))
			status = known_member(b, b->shapes[b->n_open - 1], ret_key, &is_end);
		else
			status = next_item(b, &is_end);
		if (status || !is_end)
			return status;
		b->n_open--;
	}
	*ret_more = false;
	return SHK_OK;
}

enum shk_status tree_build(struct scanner *s, const struct shape *shape, json_t **ret_tree)
{
	struct builder b;
	struct shk_sv key = {0};
	enum shk_status status = SHK_OK;
	bool is_more = true;

	(void)pthread_once(&seeded, seed); /* fails for invalid arguments only */
	b.s = s;
	b.root = NULL;
	b.n_open = 0;
	b.field = NULL;
	b.shape = shape;
	while (!status && is_more) {
		json_t *value;

		status = make_value(&b, &value);
		if (!status)
			status = attach(&b, key, value);
		if (!status && b.field && b.field->read == read_last_match && json_is_array(value))
			status = take_last_match(&b);
		if (!status)
			status = step(&b, &key, &is_more);
	}
	if (status)
		json_decref(b.root);
	else
		*ret_tree = b.root;
	return status;
}

enum shk_status tree_parse_shape(struct shk_sv text, const struct shk_scan_limits *limits,
				 const struct shape *shape, json_t **ret_tree,
				 struct shk_error *err)
{
	struct scanner s;
	json_t *tree = NULL;
	enum shk_status status = scanner_init(&s, text, limits, err);

	if (!status)
		status = tree_build(&s, shape, &tree);
	if (!status)
		status = scanner_end(&s);
	scanner_fini(&s);
	if (status)
		json_decref(tree);
	else
		*ret_tree = tree;
	return status;
}

enum shk_status tree_parse_json(struct shk_sv text, const struct shk_scan_limits *limits,
				json_t **ret_tree, struct shk_error *err)
{
	return tree_parse_shape(text, limits, NULL, ret_tree, err);
}

static size_t skip_blanks(struct shk_sv text, size_t i)
{
	while (i < text.len && strchr(" \t\r\n", text.data[i]) && text.data[i] != '\0')
		i++;
	return i;
}

bool tree_is_json(struct shk_sv text)
{
	size_t first = skip_blanks(text, 0);

	if (first == text.len || (text.data[first] != '{' && text.data[first] != '['))
		return false;

	size_t second = skip_blanks(text, first + 1);

	return second < text.len && text.data[second] != '\0' &&
	       strchr(text.data[first] == '{' ? "\"}" : "\"{}[]", text.data[second]);
}

enum shk_status tree_parse_json_list(struct shk_sv text, const struct shk_scan_limits *limits,
				     json_t **ret_list, struct shk_error *err)
{
	json_t *document;
	json_t *list;
	enum shk_status status = tree_parse_json(text, limits, &document, err);

	if (status)
		return status;
	list = json_array();
	if (!list || json_array_append(list, document) != 0)
		status = tree_no_memory(err);
	json_decref(document);
	if (status)
		json_decref(list);
	else
		*ret_list = list;
	return status;
}

/* One value or several, as jq prints them. If "---" or a comment follows them,
 * the text is YAML. */
static enum shk_status parse_json_stream(struct shk_sv text, const struct shk_scan_limits *limits,
					 enum yaml_dialect dialect, json_t **ret_list,
					 struct shk_error *err)
{
	struct scanner s;
	json_t *list = json_array();

	if (!list)
		return tree_no_memory(err);

	enum shk_status status = scanner_init(&s, text, limits, err);
	char next = '{';

	while (!status && next != '\0' && next != '-' && next != '#') {
		json_t *document = NULL;

		status = tree_build(&s, NULL, &document);
		if (!status && json_array_append_new(list, document) != 0)
			status = tree_no_memory(err);
		next = scanner_peek(&s);
	}
	if (!status && next != '\0') {
		json_decref(list);
		list = NULL;
		status = tree_parse_yaml(text, dialect, &list, err);
	} else if (!status) {
		status = scanner_end(&s);
	}
	scanner_fini(&s);
	if (status)
		json_decref(list);
	else
		*ret_list = list;
	return status;
}

enum shk_status tree_parse_documents(struct shk_sv text, json_t **ret_list, struct shk_error *err)
{
	if (tree_is_json(text))
		return parse_json_stream(text, &shk_scan_document, YAML_STRICT, ret_list, err);
	return tree_parse_yaml(text, YAML_STRICT, ret_list, err);
}

static enum shk_status parse_leniently(struct shk_sv text, enum yaml_dialect dialect,
				       json_t **ret_list, struct shk_error *err)
{
	struct shk_error as_yaml;

	if (!tree_is_json(text))
		return tree_parse_yaml(text, dialect, ret_list, err);

	enum shk_status status =
	    parse_json_stream(text, &tree_manifest_limits, dialect, ret_list, err);

	/* JSON with duplicate keys or comments is valid YAML. */
	if (status == SHK_E_INPUT && !tree_parse_yaml(text, dialect, ret_list, &as_yaml))
		return SHK_OK;
	return status;
}

enum shk_status tree_parse_manifests(struct shk_sv text, json_t **ret_list, struct shk_error *err)
{
	return parse_leniently(text, YAML_KUBECTL, ret_list, err);
}

enum shk_status tree_parse_with_nulls(struct shk_sv text, json_t **ret_list, struct shk_error *err)
{
	return parse_leniently(text, YAML_WITH_NULLS, ret_list, err);
}
