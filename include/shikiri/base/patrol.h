/* patrol.h - a thread that looks after something whenever there is news, until it is stopped. */
#ifndef SHIKIRI_BASE_PATROL_H
#define SHIKIRI_BASE_PATROL_H

#include <stdint.h>

#include "shikiri/base/news.h"

struct shk_patrol; /* opaque */

/* look(context) runs in the thread, for the first time at once, and returns when (boot clock) it
 * wants to look again even without news. After each time there is so long a pause, in which news
 * gather. name is the thread's: a literal of at most 15 bytes. */
struct shk_patrol *shk_patrol_new(const char *name, struct shk_news *news, int pause_ms,
				  int64_t (*look)(void *context), void *context);
/* The last look is over when this returns. Accepts NULL. */
void shk_patrol_free(struct shk_patrol *patrol);

#endif
