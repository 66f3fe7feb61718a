#include "text.h"

#include <string.h>

#define LONGEST ((size_t)60)

/* Copies whole characters, at most longest bytes, and returns the number of bytes. */
static size_t copy_printable(struct shk_sv text, size_t longest, char *out)
{
	size_t len = text.len;

	if (len > longest) {
		len = longest;
		while (len > 0 && ((unsigned char)text.data[len] & 0xC0) == 0x80)
			len--;
	}
	for (size_t i = 0; i < len; i++) {
		unsigned char c = (unsigned char)text.data[i];

		out[i] = text.data[i];
		if (c < 0x20 || c == 0x7F)
			out[i] = '?';
	}
	return len;
}

char *text_clip(struct shk_arena *arena, const char *text)
{
	char out[LONGEST_NAME];

	if (!text)
		return NULL;
	return shk_arena_strndup(
	    /* cppcheck-suppress uninitvar ; The next argument fills it. */
	    arena, out,
	    copy_printable((struct shk_sv){text, strnlen(text, sizeof out + 1)}, sizeof out, out));
}

char *text_lower(char *text)
{
	for (char *at = text; *at; at++) {
		if (*at >= 'A' && *at <= 'Z')
			*at = (char)(*at - 'A' + 'a');
	}
	return text;
}

const char *text_quote(struct shk_sv text, char out[TEXT_QUOTED_SIZE])
{
	size_t len = copy_printable(text, LONGEST, out + 1);
	size_t n = len + 1;

	out[0] = '"';
	if (len < text.len) {
		memcpy(out + n, "...", 3);
		n += 3;
	}
	out[n++] = '"';
	out[n] = '\0';
	return out;
}
