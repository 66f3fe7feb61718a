/* move_check.h - warnings about running pods that change tenant, price or class. Pure. */
#ifndef SHIKIRI_CORE_MOVE_CHECK_H
#define SHIKIRI_CORE_MOVE_CHECK_H

#include "shikiri/core/moves.h"
#include "shikiri/core/warnings.h"

/* Before an edit: the pods that it makes borrowed, puts above a ceiling, or leaves in a shared pool
 * with another trust domain. edited has the tenants whose documents change. Unless affects_all, the
 * others are checked only if their pods move. */
struct shk_warnings shk_move_check_edit(const struct shk_moves_scope *scope,
					const struct shk_map *edited, bool affects_all,
					struct shk_arena *arena);

/* Afterwards: adds the tenants that are in an eviction pause, or above a ceiling. */
void shk_move_check_tenants(struct shk_warnings *found, const struct shk_view *view, int64_t now_s,
			    struct shk_arena *arena);

#endif
