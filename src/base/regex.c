#include "shikiri/base/regex.h"

#include <string.h>

#define PCRE2_CODE_UNIT_WIDTH 8
#include <pcre2.h>

#define LONGEST_TEXT  256  /* pattern or subject */
#define MOST_REPEATS  1000 /* Go's limit for nested counts */
#define FIRST_STEPS   64
#define MOST_HEAP_KIB 256
#define DIGITS        "0123456789"
#define PUNCTUATION   " !\"#$%&'()*+,-./:;<=>?@[\\]^_`{|}~"

struct shk_regex {
	pcre2_code *code;
	pcre2_match_data *data;
	pcre2_match_context *limits;
};

/* --- the common subset ------------------------------------------------------------------------ */

struct scan {
	int depth;
	int64_t repeats; /* the product of all counts */
	bool counts_group;
};

static bool is_one_of(char c, const char *set)
{
	return c != '\0' && strchr(set, c);
}

/* The skip functions return the text after their part, or NULL if that is outside the subset. */
static const char *skip_escape(const char *at)
{
	return is_one_of(at[1], PUNCTUATION "dDsSwW") ? at + 2 : NULL;
}

static const char *skip_class(const char *at)
{
	at += at[1] == '^' ? 2 : 1;
	if (*at == ']')
		return NULL;
	while (at && *at != ']') {
		if (*at == '\0' || *at == '[')
			return NULL;
		at = *at == '\\' ? skip_escape(at) : at + 1;
	}
	return at ? at + 1 : NULL;
}

/* Go reads a count with a leading zero as literal text. */
static const char *skip_count(const char *at, int64_t *ret_count)
{
	size_t n = strspn(at, DIGITS);

	if (n == 0 || n > 2 || (n == 2 && *at == '0'))
		return NULL;
	*ret_count = n == 1 ? at[0] - '0' : (at[0] - '0') * 10 + at[1] - '0';
	return at + n;
}

static const char *skip_quantifier(const char *at, struct scan *scan, bool follows_group)
{
	int64_t count = 0;

	if (!is_one_of(*at, "*+?{"))
		return at;
	if (*at == '{') {
		at = skip_count(at + 1, &count);
		if (at && *at == ',')
			at = at[1] == '}' ? at + 1 : skip_count(at + 1, &count);
		if (!at || *at != '}')
			return NULL;
		if (count > 0 && scan->repeats <= MOST_REPEATS)
			scan->repeats *= count;
		scan->counts_group |= follows_group;
	}
	return at + (at[1] == '?' ? 2 : 1);
}

static const char *skip_item(const char *at, struct scan *scan)
{
	bool ends_group = *at == ')';

	if (is_one_of(*at, "^$|"))
		return at + 1;
	if (*at == '\\' && is_one_of(at[1], "bB"))
		return at + 2;
	if (*at == '(') {
		scan->depth++;
		if (shk_str_starts(at, "(?i:"))
			return at + strlen("(?i:");
		return at + (shk_str_starts(at, "(?:") ? strlen("(?:") : 1);
	}
	scan->depth -= ends_group;
	if (is_one_of(*at, "*+?{}") || scan->depth < 0)
		return NULL;
	if (*at == '[')
		at = skip_class(at);
	else
		at = *at == '\\' ? skip_escape(at) : at + 1;
	return at ? skip_quantifier(at, scan, ends_group) : NULL;
}

static bool is_portable(const char *at)
{
	struct scan scan = {.repeats = 1};

	if (shk_str_starts(at, "(?i)"))
		at += strlen("(?i)");
	while (at && *at)
		at = skip_item(at, &scan);
	return at && scan.depth == 0 && (!scan.counts_group || scan.repeats <= MOST_REPEATS);
}

/* --- PCRE2 ------------------------------------------------------------------------------------ */

static void *allocate(size_t size, void *arena)
{
	return shk_arena_alloc(arena, size);
}

static void leave_to_arena(void *, void *)
{
}

struct shk_regex *shk_regex_compile(struct shk_sv pattern, struct shk_arena *arena)
{
	const char *text = shk_arena_strndup(arena, pattern.data, pattern.len);
	struct shk_regex *regex = SHK_NEW(arena, struct shk_regex);
	pcre2_general_context *memory;
	PCRE2_SIZE offset;
	int error;

	if (pattern.len > LONGEST_TEXT || !is_portable(text))
		return NULL;
	memory = pcre2_general_context_create(allocate, leave_to_arena, arena);
	/* Unanchored, the match limit would start again at each position of the subject. */
	regex->code = pcre2_compile((PCRE2_SPTR)shk_arena_printf(arena, ".*?(?:%s)", text),
				    PCRE2_ZERO_TERMINATED, PCRE2_ANCHORED | PCRE2_NO_AUTO_CAPTURE,
				    &error, &offset, pcre2_compile_context_create(memory));
	if (!regex->code)
		return NULL;
	regex->data = pcre2_match_data_create(1, memory);
	regex->limits = pcre2_match_context_create(memory);
	(void)pcre2_set_heap_limit(regex->limits, MOST_HEAP_KIB);
	return regex;
}

/* PCRE2 does not tell how much work a match took, so the limit grows until it is enough. */
enum shk_regex_result shk_regex_search(struct shk_regex *regex, struct shk_sv subject,
				       int64_t *steps_left)
{
	int result = PCRE2_ERROR_MATCHLIMIT;

	for (uint32_t limit = FIRST_STEPS; result == PCRE2_ERROR_MATCHLIMIT; limit *= 4) {
		if (limit > *steps_left || limit > UINT16_MAX || subject.len > LONGEST_TEXT)
			return SHK_REGEX_GAVE_UP;
		*steps_left -= limit;
		(void)pcre2_set_match_limit(regex->limits, limit);
		result = pcre2_match(regex->code, (PCRE2_SPTR)subject.data, subject.len, 0, 0,
				     regex->data, regex->limits);
	}
	if (result >= 0)
		return SHK_REGEX_MATCH;
	return result == PCRE2_ERROR_NOMATCH ? SHK_REGEX_NO_MATCH : SHK_REGEX_GAVE_UP;
}
