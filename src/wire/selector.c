#include "shikiri/wire/selector.h"

#include <string.h>

#include "shikiri/base/names.h"

#include "text.h"

/* What is left of the text. */
struct reader {
	struct shk_sv rest;
	struct shk_arena *arena;
	struct shk_error *err;
};

static void skip(struct reader *reader, size_t n)
{
	reader->rest.data += n;
	reader->rest.len -= n;
}

static void skip_blanks(struct reader *reader)
{
	while (reader->rest.len > 0 &&
	       (reader->rest.data[0] == ' ' || reader->rest.data[0] == '\t'))
		skip(reader, 1);
}

/* Takes the mark if it comes next. */
static bool takes(struct reader *reader, const char *mark)
{
	size_t len = strlen(mark);

	skip_blanks(reader);
	if (reader->rest.len < len || memcmp(reader->rest.data, mark, len) != 0)
		return false;
	skip(reader, len);
	return true;
}

/* Up to the next blank or mark; may be empty. */
static struct shk_sv take_word(struct reader *reader)
{
	static const char ends[] = {' ', '\t', ',', '=', '!', '(', ')', '<', '>'};
	struct shk_sv word;

	skip_blanks(reader);
	word = (struct shk_sv){.data = reader->rest.data};
	while (reader->rest.len > 0 && !memchr(ends, reader->rest.data[0], sizeof ends)) {
		skip(reader, 1);
		word.len++;
	}
	return word;
}

static enum shk_status refuse(const struct reader *reader, struct shk_sv word, const char *expected)
{
	char quoted[TEXT_QUOTED_SIZE];

	return shk_error_set(reader->err, SHK_E_INPUT,
			     "%s is not %s; example selector: team=vision,tier in (a,b),!old",
			     text_quote(word, quoted), expected);
}

static enum shk_status take_key(struct reader *reader, const char **ret_key)
{
	struct shk_sv word = take_word(reader);

	if (!shk_name_is_label_key(word))
		return refuse(reader, word, "a label key");
	*ret_key = shk_arena_strndup(reader->arena, word.data, word.len);
	return SHK_OK;
}

struct values {
	const char **items;
	size_t n;
	size_t cap;
};

static enum shk_status take_value(struct reader *reader, struct values *values)
{
	struct shk_sv word = take_word(reader);

	if (!shk_name_is_label_value(word))
		return refuse(reader, word, "a label value");
	values->items = shk_arena_grow(reader->arena, values->items, values->n, &values->cap,
				       sizeof *values->items);
	values->items[values->n++] = shk_arena_strndup(reader->arena, word.data, word.len);
	return SHK_OK;
}

static enum shk_status take_set(struct reader *reader, struct values *values)
{
	enum shk_status status;

	if (!takes(reader, "("))
		return refuse(reader, reader->rest, "a list as in (a,b)");
	do {
		status = take_value(reader, values);
	} while (!status && takes(reader, ","));
	if (!status && !takes(reader, ")"))
		status = refuse(reader, reader->rest, "the end of a list");
	return status;
}

/* In this order: "==" begins like "=". */
static const struct comparison {
	const char *text;
	enum shk_selector_op op;
	bool has_set;
} comparisons[] = {
    {"==", SHK_SELECTOR_IN, false},       {"=", SHK_SELECTOR_IN, false},
    {"!=", SHK_SELECTOR_NOT_IN, false},   {"in", SHK_SELECTOR_IN, true},
    {"notin", SHK_SELECTOR_NOT_IN, true},
};

/* NULL: the key stands alone. */
static const struct comparison *take_comparison(struct reader *reader)
{
	for (size_t i = 0; i < sizeof comparisons / sizeof comparisons[0]; i++) {
		if (takes(reader, comparisons[i].text))
			return &comparisons[i];
	}
	return NULL;
}

static enum shk_status take_requirement(struct reader *reader, struct shk_requirement *requirement)
{
	bool is_absent = takes(reader, "!");
	enum shk_status status = take_key(reader, &requirement->key);
	const struct comparison *found = status || is_absent ? NULL : take_comparison(reader);
	struct values values = {0};

	requirement->op = is_absent ? SHK_SELECTOR_NOT_EXISTS : SHK_SELECTOR_EXISTS;
	if (!found)
		return status;
	requirement->op = found->op;
	status = found->has_set ? take_set(reader, &values) : take_value(reader, &values);
	requirement->values = values.items;
	requirement->n_values = values.n;
	return status;
}

enum shk_status shk_selector_parse(struct shk_sv text, struct shk_arena *arena,
				   struct shk_selector *ret_selector, struct shk_error *err)
{
	struct reader reader = {.rest = text, .arena = arena, .err = err};
	struct shk_requirement *items = NULL;
	enum shk_status status = SHK_OK;
	size_t cap = 0;
	size_t n = 0;

	skip_blanks(&reader);
	while (!status && (reader.rest.len > 0 || n > 0)) {
		items = shk_arena_grow(arena, items, n, &cap, sizeof *items);
		items[n] = (struct shk_requirement){0};
		status = take_requirement(&reader, &items[n++]);
		if (!status && !takes(&reader, ","))
			break;
	}
	if (!status && reader.rest.len > 0)
		status = refuse(&reader, reader.rest, "a comma");
	if (!status)
		*ret_selector = (struct shk_selector){.items = items, .n = n};
	return status;
}
