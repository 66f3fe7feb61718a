/* bypass_breaches.h - the rules that adopted pods break, for GET /warnings. */
#ifndef SHIKIRI_APP_BYPASS_BREACHES_H
#define SHIKIRI_APP_BYPASS_BREACHES_H

#include "shikiri/core/view.h"
#include "shikiri/wire/json.h"

/* Writes the member "bypassBreaches": a sentence for each of the first 100 such pods. Ceilings are
 * left out, because a tenant exceeds those and not one pod. */
void shk_bypass_breaches_write(const struct shk_view *view, struct shk_arena *arena,
			       struct shk_json *json);

#endif
