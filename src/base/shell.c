#include "shikiri/base/shell.h"

#include <string.h>

#include "shikiri/base/str.h"

#define MAX_WORD_BYTES 256

static const char unquoted[] =
    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-.,/:@+";

static bool has_control(const char *text)
{
	while ((unsigned char)*text >= ' ' && *text != 0x7f)
		text++;
	return *text != '\0';
}

const char *shk_shell_word(struct shk_arena *arena, const char *text, const char *placeholder)
{
	if (!text || !*text || *text == '-' || strlen(text) > MAX_WORD_BYTES || has_control(text))
		return placeholder;
	if (text[strspn(text, unquoted)] == '\0')
		return shk_arena_strdup(arena, text);

	struct shk_buf quoted = {0};

	/* A backslash goes outside the quotes too, because fish interprets it inside them. */
	for (; *text; text++) {
		if (*text == '\'' || *text == '\\')
			shk_buf_printf(&quoted, "'\\%c'", *text);
		else
			shk_buf_putc(&quoted, *text);
	}

	const char *word = shk_arena_printf(arena, "'%s'", quoted.data);

	shk_buf_fini(&quoted);
	return word;
}
