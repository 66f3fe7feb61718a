/* schedulers.h - whose pods are ours: names of schedulers that have called us, or placed pods
 * through us. Any thread. Bounded; a name that finds no room is nobody's. */
#ifndef SHIKIRI_APP_SCHEDULERS_H
#define SHIKIRI_APP_SCHEDULERS_H

#include <stdint.h>

#include "shikiri/base/arena.h"
#include "shikiri/pending/plan.h"

struct shk_schedulers; /* opaque */

struct shk_schedulers *shk_schedulers_new(void);
void shk_schedulers_free(struct shk_schedulers *schedulers); /* accepts NULL */

void shk_schedulers_learn(struct shk_schedulers *schedulers, const char *name);
/* The latest filter call for a pod of the cluster. */
void shk_schedulers_note_call(struct shk_schedulers *schedulers, struct shk_filter_call call);
struct shk_filter_call shk_schedulers_last_call(struct shk_schedulers *schedulers);
/* While none is known, after a restart, everybody's pods are. */
bool shk_schedulers_has(struct shk_schedulers *schedulers, const char *name);
/* The one that was met first, in arena; NULL: none is known. */
const char *shk_schedulers_first(struct shk_schedulers *schedulers, struct shk_arena *arena);
/* All names in that order, in arena; returns their number. */
size_t shk_schedulers_list(struct shk_schedulers *schedulers, struct shk_arena *arena,
			   const char *const **ret_names);

#endif
