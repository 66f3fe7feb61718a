#include "tree.h"

#include <string.h>

#include <yaml.h>

#include "shikiri/base/arena.h"
#include "shikiri/base/encoding.h"
#include "shikiri/base/map.h"

#include "fields.h"
#include "text.h"
#include "yaml_input.h"
#include "yaml_scalar.h"

#define MAX_DEPTH      64
#define SEPARATOR_HINT "; is a --- missing between two objects?"

/* In a stream, anchors outlive their object and aliases may refer to any earlier one. These bound
 * the memory of the former, and keep the cost of the latter linear in the length of the text. */
#define MAX_ANCHORED_TOKENS    ((size_t)2000000)
#define ALIAS_TOKENS_PER_BYTE  ((size_t)8)
#define ALIAS_BYTES_PER_BYTE   ((size_t)64)
#define MAX_ALIAS_SCALED_BYTES ((size_t)4 << 20)

/* The size of a node with its aliases expanded. Aliases share nodes, but whoever walks or prints
 * the tree pays for every use, so the limits apply to this size. */
struct extent {
	size_t tokens;
	size_t bytes;
	unsigned depth;
};

struct anchor {
	json_t *value; /* owned; NULL until the node is complete */
	struct extent extent;
};

struct frame {
	json_t *container; /* owned until it is closed */
	const char *key;   /* of an object: waits for its value */
	bool is_merge;     /* key is << */
	bool has_kind;     /* The document has stated a kind, other than through a merge. */
	const char *anchor;
	struct extent start; /* the reader's total when it was opened */
	unsigned depth;      /* of its deepest value */
};

/* Where objects go that are not kept. */
struct stream {
	tree_object_fn *take;
	void *context;
	struct yaml_lookahead *ahead;
	size_t n_documents;      /* that have ended, with the empty ones */
	struct tree_object next; /* is_item: frames[1] is the items of a List */
	json_t *document; /* owned; waits for its end, where a syntax error is the better message */
	struct extent aliased; /* by all aliases */
};

struct reader {
	yaml_parser_t parser;
	struct shk_sv text;
	bool is_strict; /* no anchors, merge keys, tags or duplicate keys */
	bool keeps_nulls;
	const struct shk_scan_limits *limits;
	struct shk_arena keys; /* of the object being read */
	struct shk_error *err;
	json_t *documents; /* either this or stream is NULL */
	struct stream *stream;
	struct frame frames[MAX_DEPTH];
	unsigned depth;
	struct extent total;
	struct shk_arena anchor_arena;
	size_t anchored_tokens;
	struct shk_map anchor_index;
	struct anchor *anchors;
	size_t n_anchors;
	size_t cap_anchors;
	bool is_done;
};

static enum shk_status SHK_PRINTF(4, 5)
    fail(struct reader *r, enum shk_status status, size_t line, const char *fmt, ...);

static enum shk_status fail(struct reader *r, enum shk_status status, size_t line, const char *fmt,
			    ...)
{
	char place[32];
	char text[256];
	va_list args;

	va_start(args, fmt);
	(void)vsnprintf(text, sizeof text, fmt, args);
	va_end(args);
	(void)snprintf(place, sizeof place, "line %zu", line + 1);
	return shk_error_at(r->err, status, place, "%s", text);
}

/* The likely cause of a syntax error in a line (from 0) or the one before it, or "". The text
 * itself is never quoted, because it may be a credential. */
static const char *likely_cause(struct reader *r, size_t line)
{
	static const char *const causes[][2] = {
	    {"{{", "; if this is a {{ template }}, render it first"},
	    {"```", "; remove the Markdown code fence"},
	    {"\xC2\xA0", "; replace the no-break space (U+00A0) with a space"},
	    {"\t", "; indent with spaces, not tabs"},
	};
	size_t start = 0;
	size_t end = 0;

	for (size_t at = 0; end < r->text.len && at <= line; end++) {
		if (r->text.data[end] == '\n' && ++at < line)
			start = end + 1;
	}

	const char *lines = shk_arena_strndup(&r->keys, r->text.data + start, end - start);

	for (size_t i = 0; i < sizeof causes / sizeof causes[0]; i++) {
		if (strstr(lines, causes[i][0]))
			return causes[i][1];
	}
	return "";
}

static enum shk_status parser_failed(struct reader *r)
{
	const char *problem = r->parser.problem ? r->parser.problem : "unreadable";
	size_t line = r->parser.problem_mark.line;

	if (r->parser.error == YAML_MEMORY_ERROR)
		return tree_no_memory(r->err);
	if (r->parser.error == YAML_READER_ERROR)
		line = tree_line_at(r->text, r->parser.problem_offset) - 1;
	return fail(r, SHK_E_INPUT, line, "not valid YAML: %s%s", problem, likely_cause(r, line));
}

static struct frame *top(struct reader *r)
{
	return r->depth > 0 ? &r->frames[r->depth - 1] : NULL;
}

static bool expects_key(struct reader *r)
{
	const struct frame *frame = top(r);

	return frame && json_is_object(frame->container) && !frame->key;
}

/* A later anchor of the same name replaces the earlier one. name may be NULL. */
static void set_anchor(struct reader *r, const char *name, json_t *value, struct extent extent)
{
	uint32_t index = (uint32_t)r->n_anchors;

	if (!name)
		return;
	if (shk_map_find(&r->anchor_index, name, &index)) {
		json_decref(r->anchors[index].value);
		r->anchored_tokens -= r->anchors[index].extent.tokens;
	} else {
		r->anchored_tokens++;
		(void)shk_map_add(&r->anchor_index, shk_arena_strdup(&r->anchor_arena, name),
				  index);
		r->anchors = shk_arena_grow(&r->anchor_arena, r->anchors, r->n_anchors++,
					    &r->cap_anchors, sizeof *r->anchors);
	}
	r->anchors[index] = (struct anchor){json_incref(value), extent};
	r->anchored_tokens += extent.tokens;
}

/* As in kubectl, a merge overrides the keys before it, and the first object of a list wins. */
static enum shk_status merge(struct reader *r, json_t *object, json_t *value, size_t line)
{
	for (size_t i = json_is_array(value) ? json_array_size(value) : 1; i > 0; i--) {
		json_t *source = json_is_array(value) ? json_array_get(value, i - 1) : value;

		if (!json_is_object(source))
			return fail(r, SHK_E_INPUT, line,
				    "a merge key (<<) needs an object or a list of objects");
		if (json_object_update(object, source) != 0)
			return tree_no_memory(r->err);
	}
	return SHK_OK;
}

static enum shk_status add_member(struct reader *r, struct frame *frame, json_t *value, size_t line)
{
	const char *key = frame->key;

	frame->key = NULL;
	if (frame->is_merge)
		return merge(r, frame->container, value, line);
	/* Helm renders an unset value as null, which means that the field is absent. */
	if (json_is_null(value) && !r->keeps_nulls)
		(void)json_object_del(frame->container, key);
	else if (json_object_set_nocheck(frame->container, key, value) != 0)
		return tree_no_memory(r->err);
	return SHK_OK;
}

/* Whether the next value is an item of a List that is being streamed. */
static bool is_at_item(const struct reader *r)
{
	return r->stream && r->stream->next.is_item && r->depth == 2;
}

/* The object then no longer counts against the limits. */
static enum shk_status hand_over(struct reader *r, const json_t *value)
{
	struct tree_object *object = &r->stream->next;

	object->value = value;
	if (!object->is_item)
		object->line = 0;
	enum shk_status status = r->stream->take(r->stream->context, object);

	if (object->is_item)
		object->item++;
	else
		object->document++;
	r->total = object->is_item ? r->frames[1].start : (struct extent){0};
	shk_arena_reset(&r->keys);
	return status;
}

static enum shk_status end_document(struct reader *r)
{
	struct stream *stream = r->stream;
	enum shk_status status = stream->document ? hand_over(r, stream->document) : SHK_OK;

	json_decref(stream->document);
	stream->document = NULL;
	stream->next.item = 0;
	stream->n_documents++;
	return status;
}

/* Called for a sequence that has just been opened. */
static void stream_if_items(struct reader *r)
{
	struct frame *root = &r->frames[0];
	struct stream *stream = r->stream;

	if (!stream || r->depth != 2 || !shk_str_equals(root->key, "items"))
		return;
	const struct yaml_head *head = yaml_lookahead_head(stream->ahead, stream->n_documents + 1);

	if (root->anchor || r->frames[1].anchor || head->has_aliases ||
	    (head->kind[0] && !shk_str_ends(head->kind, "List")))
		return;
	root->key = "items"; /* outlives r->keys */
	stream->next.is_item = true;
	stream->next.list_kind = shk_sv(head->kind[0] ? head->kind : NULL);
	stream->next.list_api_version = shk_sv(head->api_version[0] ? head->api_version : NULL);
}

/* Takes value, also when it fails. NULL is the library's failed allocation. */
static enum shk_status add(struct reader *r, json_t *value, unsigned depth, size_t line)
{
	struct frame *frame = top(r);
	enum shk_status status = SHK_OK;

	if (!value)
		return tree_no_memory(r->err);
	if (!frame && json_is_null(value))
		return SHK_OK; /* an empty document */
	if (frame && depth > frame->depth)
		frame->depth = depth;
	if (r->stream && !frame)
		r->stream->document = json_incref(value);
	else if (is_at_item(r))
		status = hand_over(r, value);
	else if (frame && json_is_object(frame->container))
		status = add_member(r, frame, value, line);
	else if (json_array_append(frame ? frame->container : r->documents, value) != 0)
		status = tree_no_memory(r->err);
	json_decref(value);
	return status;
}

static enum shk_status open_container(struct reader *r, const yaml_event_t *event,
				      const char *anchor)
{
	size_t line = event->start_mark.line;
	bool is_list = event->type == YAML_SEQUENCE_START_EVENT;

	if (r->is_strict &&
	    (is_list ? event->data.sequence_start.tag : event->data.mapping_start.tag))
		return fail(r, SHK_E_INPUT, line, "tags are not allowed");
	if (expects_key(r))
		return fail(r, SHK_E_INPUT, line, "a list or an object can't be a key%s",
			    likely_cause(r, line));
	if (r->depth == MAX_DEPTH)
		return fail(r, SHK_E_LIMIT, line, "nested more than %d deep", MAX_DEPTH);

	json_t *container = is_list ? json_array() : json_object();

	if (!container)
		return tree_no_memory(r->err);
	set_anchor(r, anchor, NULL, (struct extent){0});
	r->frames[r->depth++] = (struct frame){
	    .container = container,
	    .anchor = shk_arena_strdup(&r->keys, anchor),
	    .start = r->total,
	};
	if (is_list)
		stream_if_items(r);
	return SHK_OK;
}

static enum shk_status close_container(struct reader *r, size_t line)
{
	const struct frame *frame = &r->frames[--r->depth];
	const struct extent extent = {
	    .tokens = r->total.tokens - frame->start.tokens,
	    .bytes = r->total.bytes - frame->start.bytes,
	    .depth = frame->depth + 1,
	};

	if (r->stream && r->depth == 1)
		r->stream->next.is_item = false;
	set_anchor(r, frame->anchor, frame->container, extent);
	return add(r, frame->container, extent.depth, line);
}

/* Without "---" between them, an object overwrites the one before it. That loses nothing of a List
 * in a stream, whose items are handed over one by one. Joined kubeconfigs work in kubectl. */
static enum shk_status take_kind(struct reader *r, struct frame *root, size_t line)
{
	const char *kind = json_string_value(json_object_get(root->container, "kind"));
	bool is_streamed = r->stream && kind && shk_str_ends(kind, "List");
	bool may_repeat = !r->is_strict && (is_streamed || shk_str_equals(kind, "Config"));

	if (root->has_kind && !may_repeat)
		return fail(r, SHK_E_INPUT, line, "duplicate key \"kind\"" SEPARATOR_HINT);
	root->has_kind = true;
	return SHK_OK;
}

static enum shk_status take_key(struct reader *r, struct shk_sv text, bool is_plain, size_t line)
{
	char quoted[TEXT_QUOTED_SIZE];
	int64_t integer;
	double real;
	struct frame *frame = top(r);

	frame->is_merge = is_plain && shk_sv_is(text, "<<");
	if (r->is_strict && frame->is_merge)
		return fail(r, SHK_E_INPUT, line, "merge keys (<<) are not allowed");
	if (is_plain && yaml_scalar_read(text, &integer, &real) == YAML_SCALAR_NULL)
		return fail(r, SHK_E_INPUT, line, "a key is missing");
	frame->key = shk_arena_strndup(&r->keys, text.data, text.len);
	if (r->depth == 1 && shk_sv_is(text, "kind"))
		return take_kind(r, frame, line);
	if (r->is_strict && json_object_get(frame->container, frame->key))
		return fail(r, SHK_E_INPUT, line, "duplicate key %s%s", text_quote(text, quoted),
			    r->depth == 1 && shk_sv_is(text, "apiVersion") ? SEPARATOR_HINT : "");
	return SHK_OK;
}

static bool stream_allows_alias(struct reader *r, const struct extent *extent)
{
	struct extent *aliased = &r->stream->aliased;
	size_t len = r->text.len < MAX_ALIAS_SCALED_BYTES ? r->text.len : MAX_ALIAS_SCALED_BYTES;

	aliased->tokens += extent->tokens;
	aliased->bytes += extent->bytes;
	return aliased->tokens <= r->limits->max_tokens + ALIAS_TOKENS_PER_BYTE * len &&
	       aliased->bytes <= r->limits->max_bytes + ALIAS_BYTES_PER_BYTE * len;
}

static enum shk_status take_alias(struct reader *r, const char *name, size_t line)
{
	uint32_t index;

	if (!shk_map_find(&r->anchor_index, name, &index))
		return fail(r, SHK_E_INPUT, line, "alias *%.60s has no anchor before it", name);

	const struct anchor *anchor = &r->anchors[index];

	if (!anchor->value)
		return fail(r, SHK_E_INPUT, line, "anchor &%.60s contains itself", name);
	r->total.tokens += anchor->extent.tokens;
	r->total.bytes += anchor->extent.bytes;
	if (r->total.tokens > r->limits->max_tokens)
		return fail(r, SHK_E_LIMIT, line,
			    "aliases expand past the limit of %zu values and keys",
			    r->limits->max_tokens);
	if (r->total.bytes > r->limits->max_bytes)
		return fail(r, SHK_E_LIMIT, line, "aliases expand past the limit of %zu bytes",
			    r->limits->max_bytes);
	if (r->stream && !stream_allows_alias(r, &anchor->extent))
		return fail(r, SHK_E_LIMIT, line, "aliases expand the file too much; use JSON");
	if (r->depth + anchor->extent.depth > MAX_DEPTH)
		return fail(r, SHK_E_LIMIT, line, "nested more than %d deep", MAX_DEPTH);
	if (!expects_key(r))
		return add(r, json_incref(anchor->value), anchor->extent.depth, line);

	const char *key = scalar_text(&r->keys, anchor->value);

	if (!key)
		return fail(r, SHK_E_INPUT, line, "alias *%.60s can't be a key", name);
	return take_key(r, shk_sv(key), false, line);
}

/* Whether the text decides the type. Any other tag makes a string, as in kubectl. */
static bool is_resolved(const yaml_event_t *event)
{
	static const char *const tags[] = {YAML_INT_TAG, YAML_FLOAT_TAG, YAML_BOOL_TAG,
					   YAML_NULL_TAG, "tag:yaml.org,2002:merge"};
	const char *tag = (const char *)event->data.scalar.tag;

	if (!tag)
		return event->data.scalar.style == YAML_PLAIN_SCALAR_STYLE;
	for (size_t i = 0; i < sizeof tags / sizeof tags[0]; i++) {
		if (strcmp(tag, tags[i]) == 0)
			return true;
	}
	return false;
}

static enum shk_status take_value(struct reader *r, const yaml_event_t *event, struct shk_sv text)
{
	size_t line = event->start_mark.line;
	int64_t integer = 0;
	double real = 0;
	json_t *value = NULL;

	enum yaml_scalar_type type =
	    is_resolved(event) ? yaml_scalar_read(text, &integer, &real) : YAML_SCALAR_STRING;

	switch (type) {
	case YAML_SCALAR_NULL:
		value = json_null();
		break;
	case YAML_SCALAR_TRUE:
		value = json_true();
		break;
	case YAML_SCALAR_FALSE:
		value = json_false();
		break;
	case YAML_SCALAR_INTEGER:
		value = json_integer(integer);
		break;
	case YAML_SCALAR_REAL:
		value = json_real(real);
		break;
	case YAML_SCALAR_NOT_FINITE:
		return fail(r, SHK_E_INPUT, line, "infinity and NaN are not allowed");
	case YAML_SCALAR_TOO_LARGE: /* CRDs have such bounds */
		if (r->is_strict)
			return fail(r, SHK_E_INPUT, line, "an integer of more than 64 bits");
		value = json_real((double)integer);
		break;
	case YAML_SCALAR_STRING:
		value = json_stringn_nocheck(text.data, text.len);
		break;
	}
	set_anchor(r, (const char *)event->data.scalar.anchor, value,
		   (struct extent){.bytes = text.len});
	return add(r, value, 0, line);
}

static enum shk_status take_scalar(struct reader *r, const yaml_event_t *event, const char *anchor)
{
	size_t line = event->start_mark.line;
	struct shk_sv text = {
	    .data = (const char *)event->data.scalar.value,
	    .len = event->data.scalar.length,
	};

	if (r->is_strict && event->data.scalar.tag)
		return fail(r, SHK_E_INPUT, line, "tags are not allowed");
	if (memchr(text.data, '\0', text.len))
		return fail(r, SHK_E_INPUT, line, "a NUL character in a string");
	r->total.bytes += text.len;
	if (!expects_key(r))
		return take_value(r, event, text);
	if (anchor) {
		json_t *key = json_stringn_nocheck(text.data, text.len);

		if (!key)
			return tree_no_memory(r->err);
		set_anchor(r, anchor, key, (struct extent){.bytes = text.len});
		json_decref(key);
	}
	return take_key(r, text, is_resolved(event), line);
}

static const yaml_char_t *anchor_of(const yaml_event_t *event)
{
	if (event->type == YAML_SCALAR_EVENT)
		return event->data.scalar.anchor;
	if (event->type == YAML_SEQUENCE_START_EVENT)
		return event->data.sequence_start.anchor;
	if (event->type == YAML_MAPPING_START_EVENT)
		return event->data.mapping_start.anchor;
	return NULL;
}

static enum shk_status take_event(struct reader *r, const yaml_event_t *event)
{
	size_t line = event->start_mark.line;
	const char *anchor = (const char *)anchor_of(event);

	if (r->is_strict && (anchor || event->type == YAML_ALIAS_EVENT))
		return fail(r, SHK_E_INPUT, line, "anchors and aliases are not allowed");
	if (r->total.tokens++ >= r->limits->max_tokens)
		return shk_error_set(r->err, SHK_E_LIMIT, "more than %zu values and keys",
				     r->limits->max_tokens);
	if (r->stream && r->anchored_tokens > MAX_ANCHORED_TOKENS)
		return fail(r, SHK_E_LIMIT, line,
			    "anchors hold more than %zu values and keys; use JSON",
			    MAX_ANCHORED_TOKENS);
	if (is_at_item(r))
		r->stream->next.line = line + 1;

	switch (event->type) {
	case YAML_SCALAR_EVENT:
		return take_scalar(r, event, anchor);
	case YAML_ALIAS_EVENT:
		return take_alias(r, (const char *)event->data.alias.anchor, line);
	case YAML_SEQUENCE_START_EVENT:
	case YAML_MAPPING_START_EVENT:
		return open_container(r, event, anchor);
	case YAML_SEQUENCE_END_EVENT:
	case YAML_MAPPING_END_EVENT:
		return close_container(r, line);
	case YAML_STREAM_END_EVENT:
		r->is_done = true;
		return SHK_OK;
	case YAML_DOCUMENT_END_EVENT:
		return r->stream ? end_document(r) : SHK_OK;
	case YAML_NO_EVENT:
	case YAML_STREAM_START_EVENT:
	case YAML_DOCUMENT_START_EVENT:
		break;
	}
	return SHK_OK;
}

static int feed(void *context, unsigned char *buffer, size_t size, size_t *ret_n)
{
	struct yaml_input *input = context;
	const size_t bom = strlen(SHK_UTF8_BOM);
	size_t n = 0;

	while (n < size && input->offset < input->text.len) {
		const char *at = input->text.data + input->offset++;

		buffer[n++] = (unsigned char)*at;
		if (*at == '\n' && input->text.len - input->offset >= bom &&
		    memcmp(at + 1, SHK_UTF8_BOM, bom) == 0)
			input->offset += bom;
	}
	*ret_n = n;
	return 1;
}

void yaml_input_attach(struct yaml_input *input, yaml_parser_t *parser)
{
	yaml_parser_set_encoding(parser, YAML_UTF8_ENCODING);
	yaml_parser_set_input(parser, feed, input);
}

static enum shk_status read_stream(struct reader *r)
{
	while (!r->is_done) {
		yaml_event_t event;

		if (!yaml_parser_parse(&r->parser, &event))
			return parser_failed(r);

		enum shk_status status = take_event(r, &event);

		yaml_event_delete(&event);
		if (status)
			return status;
	}
	return SHK_OK;
}

static enum shk_status parse(struct reader *r)
{
	struct yaml_input input = {.text = r->text};

	if (!yaml_parser_initialize(&r->parser))
		return tree_no_memory(r->err);
	yaml_input_attach(&input, &r->parser);
	shk_arena_init(&r->keys, 0);
	shk_arena_init(&r->anchor_arena, 0);
	shk_map_init(&r->anchor_index, &r->anchor_arena, 0);

	enum shk_status status = read_stream(r);

	for (unsigned i = 0; i < r->depth; i++)
		json_decref(r->frames[i].container);
	for (size_t i = 0; i < r->n_anchors; i++)
		json_decref(r->anchors[i].value);
	shk_arena_fini(&r->keys);
	shk_arena_fini(&r->anchor_arena);
	yaml_parser_delete(&r->parser);
	return status;
}

enum shk_status tree_parse_yaml(struct shk_sv text, enum yaml_dialect dialect, json_t **ret_list,
				struct shk_error *err)
{
	struct reader r = {.text = text,
			   .is_strict = dialect == YAML_STRICT,
			   .keeps_nulls = dialect != YAML_KUBECTL,
			   .err = err};

	r.limits = r.is_strict ? &shk_scan_document : &tree_manifest_limits;
	if (text.len > r.limits->max_bytes)
		return shk_error_set(err, SHK_E_LIMIT, "more than %zu bytes of YAML",
				     r.limits->max_bytes);
	r.documents = json_array();

	enum shk_status status = r.documents ? parse(&r) : tree_no_memory(err);

	if (status)
		json_decref(r.documents);
	else
		*ret_list = r.documents;
	return status;
}

enum shk_status tree_stream_yaml(struct shk_sv text, tree_object_fn *take, void *context,
				 struct shk_error *err)
{
	struct stream stream = {
	    .take = take, .context = context, .ahead = yaml_lookahead_new(text)};
	struct reader r = {
	    .text = text, .limits = &tree_manifest_limits, .err = err, .stream = &stream};
	enum shk_status status = parse(&r);

	json_decref(stream.document);
	yaml_lookahead_free(stream.ahead);
	return status;
}
