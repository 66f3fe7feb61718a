/* warnings.h - the warnings about an edition's documents. */
#ifndef SHIKIRI_STATE_WARNINGS_H
#define SHIKIRI_STATE_WARNINGS_H

#include "shikiri/core/warnings.h"
#include "shikiri/mirror/edition.h"

/* shk_warnings_find, and the reasons that resources have reused. waiting is that of
 * shk_guarantee_scope. */
struct shk_warnings shk_edition_warnings(const struct shk_edition *edition, bool lenders_wait,
					 const struct shk_map *waiting, int64_t now_s,
					 struct shk_arena *arena);

#endif
