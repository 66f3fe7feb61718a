/* regex.h - the regular expressions that mean the same to Go's regexp and to PCRE2. Pure. */
#ifndef SHIKIRI_BASE_REGEX_H
#define SHIKIRI_BASE_REGEX_H

#include "shikiri/base/arena.h"
#include "shikiri/base/str.h"

struct shk_regex; /* opaque; one thread at a time */

enum shk_regex_result { SHK_REGEX_GAVE_UP = 0, SHK_REGEX_NO_MATCH, SHK_REGEX_MATCH };

/* NULL if the pattern is invalid, too long or outside that subset. Patterns and subjects must be
 * printable ASCII. */
struct shk_regex *shk_regex_compile(struct shk_sv pattern, struct shk_arena *arena);
/* Searches the subject, and subtracts the work from *steps_left. */
enum shk_regex_result shk_regex_search(struct shk_regex *regex, struct shk_sv subject,
				       int64_t *steps_left);

#endif
