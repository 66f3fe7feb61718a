#include "sift.h"

#include <assert.h>
#include <string.h>

#define MOST_KEPT  ((size_t)64 << 20) /* of one object; etcd takes 1.5 MiB, escapes make it 9 */
#define MOST_BYTES ((size_t)1 << 20)  /* of an object that isn't worth a word */
#define MOST_DEPTH ((size_t)512)

enum place {
	PLACE_VALUE = 0, /* the whole, or a member's */
	PLACE_FIRST_KEY, /* or the closing brace */
	PLACE_KEY,
	PLACE_COLON,
	PLACE_AFTER_MEMBER,
	PLACE_FIRST_ITEM, /* or the closing bracket */
	PLACE_ITEM,
	PLACE_AFTER_ITEM,
	PLACE_END,
};

enum token {
	TOKEN_NONE = 0,
	TOKEN_KEY,
	TOKEN_KEPT,   /* a value that is taken as it is, */
	TOKEN_PASSED, /* or not at all */
};

void sift_begin(struct sift *s, const struct shape *shape, unsigned around)
{
	shk_buf_clear(&s->text);
	shk_buf_puts(&s->text, ""); /* so that there is one */
	s->item = 0;
	s->n_bytes = 0;
	s->is_deep = false;
	s->around = around;
	s->place = PLACE_VALUE;
	s->token = TOKEN_NONE;
	s->worth = (struct sift_worth){.is_kept = true, .shape = shape};
	s->n_levels = 0;
}

void sift_fini(struct sift *s)
{
	shk_buf_fini(&s->text);
}

struct shk_sv sift_text(const struct sift *s)
{
	return (struct shk_sv){.data = s->text.data + s->item, .len = s->text.len - s->item};
}

const char *sift_fault(const struct sift *s)
{
	if (s->is_deep)
		return "nested more than 512 deep";
	return s->n_bytes > MOST_BYTES ? "longer than 1 MiB" : NULL;
}

static void cut(struct sift *s, size_t len)
{
	s->text.len = len;
	s->text.data[len] = '\0';
}

static void advance(struct sift *s, struct shk_sv *bytes, size_t n)
{
	bytes->data += n;
	bytes->len -= n;
	s->n_bytes += n;
}

static const struct sift_worth *innermost(const struct sift *s)
{
	return &s->levels[s->n_levels - 1];
}

/* Whether the innermost container is the list whose items are wanted one by one. */
static bool hands_out(const struct sift *s)
{
	return s->n_levels == s->around && innermost(s)->is_list;
}

/* The API server stores strings with a NUL, and none of ours can hold one: U+FFFD stands in its
 * place. A backslash takes the next byte with it, so that "\\u0000" stays. */
static void mend(char *text, size_t len)
{
	const size_t n = 6; /* of an escape */
	char *end = text + len;
	char *at = memchr(text, '\\', len);

	while (at && (size_t)(end - at) >= n) {
		if (memcmp(at, "\\u0000", n) == 0)
			memcpy(at, "\\uFFFD", n);
		at = memchr(at + 2, '\\', (size_t)(end - at) - 2);
	}
}

/* --- values ---------------------------------------------------------------------------------- */

/* A comma stands behind each that is kept, until its container ends. */
static enum sift_result end_value(struct sift *s, bool is_kept)
{
	if (s->n_levels == 0) {
		s->place = PLACE_END;
		mend(s->text.data, s->text.len);
		return SIFT_WHOLE;
	}
	s->place = innermost(s)->is_list ? PLACE_AFTER_ITEM : PLACE_AFTER_MEMBER;
	if (hands_out(s)) {
		mend(s->text.data + s->item, s->text.len - s->item);
		return SIFT_ITEM;
	}
	if (is_kept)
		shk_buf_putc(&s->text, ',');
	return SIFT_MORE;
}

/* What is handed out next begins at at, in the place of what was handed out before. */
static void begin_item(struct sift *s, size_t at)
{
	cut(s, at);
	s->item = at;
	s->n_bytes = 0;
	s->is_deep = false;
}

static void enter(struct sift *s)
{
	assert(s->n_levels < SIFT_MOST_LEVELS); /* shapes have an end */
	s->worth.start = s->text.len;
	s->worth.is_filled = false;
	shk_buf_putc(&s->text, s->worth.is_list ? '[' : '{');
	s->levels[s->n_levels++] = s->worth;
	s->place = s->worth.is_list ? PLACE_FIRST_ITEM : PLACE_FIRST_KEY;
	if (hands_out(s))
		begin_item(s, s->text.len);
}

/* Whether the item that was just left has no member that makes it matter. */
static bool is_hollow(const struct sift *s)
{
	return s->n_levels > 0 && innermost(s)->is_list &&
	       innermost(s)->shape->items == ITEMS_FILLED && !s->levels[s->n_levels].is_filled;
}

static enum sift_result leave(struct sift *s, char closing)
{
	if (hands_out(s))
		s->item = 0;
	if (s->text.data[s->text.len - 1] == ',')
		cut(s, s->text.len - 1);
	shk_buf_putc(&s->text, closing);
	s->n_levels--;
	if (!is_hollow(s))
		return end_value(s, true);
	cut(s, s->levels[s->n_levels].start);
	return end_value(s, false);
}

/* --- tokens: keys, and values that are taken or passed over as they are ---------------------- */

static void begin_token(struct sift *s, enum token token)
{
	s->token = (unsigned char)token;
	s->start = s->text.len;
	s->splitter = (struct splitter){.most_depth = MOST_DEPTH + s->around - s->n_levels};
}

static struct sift_worth worth_of(const struct field *field)
{
	static const struct shape no_fields;
	const struct list_rule *list = field->rule;

	if (field->read == read_object)
		return (struct sift_worth){.is_kept = true, .shape = field->rule};
	if (field->read == read_list)
		return (struct sift_worth){.is_kept = true, .is_list = true, .shape = list->shape};
	if (field->read == read_last_match)
		return (struct sift_worth){
		    .is_kept = true, .is_list = true, .shape = &no_fields, .matcher = field};
	return (struct sift_worth){.is_kept = true};
}

static void end_key(struct sift *s)
{
	struct shk_sv key = {s->text.data + s->start + 1, s->text.len - s->start - 2};
	const struct field *field = shape_find(innermost(s)->shape, key);

	s->place = PLACE_COLON;
	s->worth = (struct sift_worth){.is_kept = memchr(key.data, '\\', key.len) != NULL};
	if (field)
		s->worth = worth_of(field);
	s->levels[s->n_levels - 1].is_filled |=
	    s->worth.is_kept && !(field && field->fills_no_item);
	if (s->worth.is_kept)
		shk_buf_putc(&s->text, ':');
	else
		cut(s, s->start);
}

/* The item that has just ended takes the place of an earlier match, or is dropped. */
static bool keep_match(struct sift *s)
{
	const struct shk_sv item = {s->text.data + s->start, s->text.len - s->start};
	size_t first = innermost(s)->start + 1;

	if (!field_matches(innermost(s)->matcher, item)) {
		cut(s, s->start);
		return false;
	}
	memmove(s->text.data + first, item.data, item.len);
	cut(s, first + item.len);
	return true;
}

static enum sift_result take_piece(struct sift *s, struct shk_sv *bytes)
{
	enum token token = s->token;
	bool is_end;
	size_t len = splitter_feed(&s->splitter, *bytes, &is_end);

	if (token != TOKEN_PASSED)
		shk_buf_add(&s->text, bytes->data, len);
	if (s->text.len > MOST_KEPT)
		return SIFT_BROKEN;
	advance(s, bytes, len);
	if (!is_end)
		return SIFT_MORE;
	s->token = TOKEN_NONE;
	s->is_deep |= s->splitter.is_deep;
	if (innermost(s)->matcher)
		return end_value(s, keep_match(s));
	if (token != TOKEN_KEY)
		return end_value(s, token == TOKEN_KEPT);
	end_key(s);
	return SIFT_MORE;
}

/* --- between tokens -------------------------------------------------------------------------- */

static struct sift_worth worth_of_item(const struct sift *s)
{
	const struct shape *shape = innermost(s)->shape;
	bool is_kept = s->place == PLACE_FIRST_ITEM || shape->items != ITEMS_FIRST;

	if (innermost(s)->matcher)
		return (struct sift_worth){.is_kept = true};
	return (struct sift_worth){.is_kept = is_kept, .shape = is_kept ? shape : NULL};
}

static enum sift_result begin_value(struct sift *s, struct shk_sv *bytes)
{
	if (s->place == PLACE_FIRST_ITEM || s->place == PLACE_ITEM)
		s->worth = worth_of_item(s);
	if (!s->worth.shape || bytes->data[0] != (s->worth.is_list ? '[' : '{')) {
		if (s->n_levels == 0)
			return SIFT_BROKEN;
		begin_token(s, s->worth.is_kept ? TOKEN_KEPT : TOKEN_PASSED);
		return SIFT_MORE;
	}
	advance(s, bytes, 1);
	enter(s);
	return SIFT_MORE;
}

static enum sift_result begin(struct sift *s, struct shk_sv *bytes)
{
	switch ((enum place)s->place) {
	case PLACE_FIRST_KEY:
	case PLACE_KEY:
		begin_token(s, TOKEN_KEY);
		return bytes->data[0] == '"' ? SIFT_MORE : SIFT_BROKEN;
	case PLACE_VALUE:
	case PLACE_FIRST_ITEM:
	case PLACE_ITEM:
		return begin_value(s, bytes);
	case PLACE_COLON:
	case PLACE_AFTER_MEMBER:
	case PLACE_AFTER_ITEM:
	case PLACE_END:
		break;
	}
	return SIFT_BROKEN;
}

static enum sift_result lead(struct sift *s, enum place next)
{
	s->place = (unsigned char)next;
	return SIFT_MORE;
}

static enum sift_result take_mark(struct sift *s, struct shk_sv *bytes)
{
	enum place place = s->place;
	char c = bytes->data[0];

	if (c == '\0' || !strchr(" \t\r\n:,}]", c))
		return begin(s, bytes);
	advance(s, bytes, 1);
	if (c == ':' && place == PLACE_COLON)
		return lead(s, PLACE_VALUE);
	if (c == ',' && place == PLACE_AFTER_MEMBER)
		return lead(s, PLACE_KEY);
	if (c == ',' && place == PLACE_AFTER_ITEM)
		return lead(s, PLACE_ITEM);
	if (c == '}' && (place == PLACE_FIRST_KEY || place == PLACE_AFTER_MEMBER))
		return leave(s, c);
	if (c == ']' && (place == PLACE_FIRST_ITEM || place == PLACE_AFTER_ITEM))
		return leave(s, c);
	return strchr(" \t\r\n", c) ? SIFT_MORE : SIFT_BROKEN;
}

enum sift_result sift_feed(struct sift *s, struct shk_sv *bytes)
{
	enum sift_result result = SIFT_MORE;

	if (s->place == PLACE_AFTER_ITEM && hands_out(s))
		begin_item(s, s->item);
	while (!result && bytes->len > 0)
		result = s->token ? take_piece(s, bytes) : take_mark(s, bytes);
	return result;
}
