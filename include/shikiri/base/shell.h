/* shell.h - text as an argument of a command that is printed for the user to run. Pure. */
#ifndef SHIKIRI_BASE_SHELL_H
#define SHIKIRI_BASE_SHELL_H

#include "shikiri/base/arena.h"

/* text as one word of a POSIX shell, quoted if necessary. Returns placeholder if text is NULL,
 * empty or longer than 256 bytes, has a control character, or would be taken for an option. */
const char *shk_shell_word(struct shk_arena *arena, const char *text, const char *placeholder);

#endif
