#include "split.h"

#include <stdint.h>
#include <string.h>
#ifdef __SSE2__
#include <emmintrin.h>
#endif

#define BLOCK 64

static bool ends_scalar(char c)
{
	return c == ',' || c == '}' || c == ']' || c == ' ' || c == '\n' || c == '\r' || c == '\t';
}

static size_t feed_scalar(struct shk_sv bytes, bool *ret_end)
{
	size_t i = 0;

	while (i < bytes.len && !ends_scalar(bytes.data[i]))
		i++;
	*ret_end = i < bytes.len;
	return i;
}

static void open_bracket(struct splitter *s)
{
	s->depth++;
	s->is_deep |= s->depth > s->most_depth;
}

/* true: the value ends with this byte. Outside of strings a backslash is no JSON, and means the
 * same here as inside, so that it does for every split. */
static bool step(struct splitter *s, char c)
{
	bool was_escaped = s->is_escaped;

	s->is_escaped = c == '\\' && !was_escaped;
	if (was_escaped)
		return false;
	if (c == '"') {
		s->in_string = !s->in_string;
		return s->depth == 0 && !s->in_string;
	}
	if (s->in_string)
		return false;
	if (c == '{' || c == '[')
		open_bracket(s);
	else if (c == '}' || c == ']')
		return --s->depth == 0; /* one at least is open, or the value would have ended */
	return false;
}

#ifdef __SSE2__
struct masks {
	uint64_t quotes, backslashes, opening, closing;
};

static uint64_t find(const __m128i parts[4], char c)
{
	__m128i wanted = _mm_set1_epi8(c);
	uint64_t found = 0;

	for (unsigned i = 0; i < 4; i++) {
		unsigned hits = (unsigned)_mm_movemask_epi8(_mm_cmpeq_epi8(parts[i], wanted));

		found |= (uint64_t)hits << (16 * i);
	}
	return found;
}

/* Bit 5 is all that tells [ from { and ] from }. */
static struct masks look(const char *at)
{
	__m128i parts[4];
	__m128i braces[4];

	for (unsigned i = 0; i < 4; i++) {
		memcpy(&parts[i], at + (size_t)16 * i, sizeof parts[i]);
		braces[i] = _mm_or_si128(parts[i], _mm_set1_epi8(0x20));
	}
	return (struct masks){
	    .quotes = find(parts, '"'),
	    .backslashes = find(parts, '\\'),
	    .opening = find(braces, '{'),
	    .closing = find(braces, '}'),
	};
}

/* Bit i of the result: an odd number of bits up to i is set. */
static uint64_t parity_upto(uint64_t bits)
{
	for (unsigned shift = 1; shift < BLOCK; shift *= 2)
		bits ^= bits << shift;
	return bits;
}

/* The bytes that a backslash before them takes out of their role. */
static uint64_t find_escaped(uint64_t backslashes, bool *is_escaped)
{
	uint64_t escaped = *is_escaped;

	backslashes &= ~escaped;
	*is_escaped = false;
	while (backslashes) {
		uint64_t first = backslashes & -backslashes;

		escaped |= first << 1;
		*is_escaped = first >> (BLOCK - 1);
		backslashes &= ~(first | first << 1);
	}
	return escaped;
}

/* One bracket after the other; how many bytes the value has in the block, or 0 when it goes on. */
static size_t walk_brackets(struct splitter *s, uint64_t opening, uint64_t closing)
{
	for (uint64_t left = opening | closing; left; left &= left - 1) {
		if (left & -left & opening)
			open_bracket(s);
		else if (--s->depth == 0)
			return (size_t)__builtin_ctzll(left) + 1;
	}
	return 0;
}

/* The same for a block of a value that has begun before it. */
static size_t take_block(struct splitter *s, const char *at)
{
	struct masks m = look(at);
	uint64_t escaped = find_escaped(m.backslashes, &s->is_escaped);
	uint64_t quotes = m.quotes & ~escaped;

	if (s->depth == 0) /* a string */
		return quotes ? (size_t)__builtin_ctzll(quotes) + 1 : 0;

	uint64_t quoted = parity_upto(quotes) ^ (s->in_string ? UINT64_MAX : 0);

	s->in_string = quoted >> (BLOCK - 1);
	return walk_brackets(s, m.opening & ~(quoted | escaped), m.closing & ~(quoted | escaped));
}

/* Whole blocks, up to the end of the value if it is in one of them. */
static size_t take_blocks(struct splitter *s, struct shk_sv bytes, bool *ret_end)
{
	size_t at = 0;

	while (bytes.len - at >= BLOCK && !*ret_end) {
		size_t rest = take_block(s, bytes.data + at);

		*ret_end = rest > 0;
		at += rest > 0 ? rest : BLOCK;
	}
	return at;
}
#else
static size_t take_blocks(struct splitter *, struct shk_sv, bool *)
{
	return 0;
}
#endif

static bool begins_scalar(const struct splitter *s, char c)
{
	return s->depth == 0 && !s->in_string && c != '"' && c != '{' && c != '[';
}

size_t splitter_feed(struct splitter *s, struct shk_sv bytes, bool *ret_end)
{
	size_t at = 0;

	*ret_end = false;
	if (bytes.len == 0)
		return 0;
	if (begins_scalar(s, bytes.data[0]))
		s->is_scalar = true;
	if (s->is_scalar)
		return feed_scalar(bytes, ret_end);
	if (s->depth == 0 && !s->in_string)
		*ret_end = step(s, bytes.data[at++]);
	at += take_blocks(s, (struct shk_sv){bytes.data + at, bytes.len - at}, ret_end);
	while (at < bytes.len && !*ret_end)
		*ret_end = step(s, bytes.data[at++]);
	return at;
}
