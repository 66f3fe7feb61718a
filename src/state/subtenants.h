/* subtenants.h - gives running pods their subtenant when a tenant is divided in a new way. */
#ifndef SHIKIRI_STATE_SUBTENANTS_H
#define SHIKIRI_STATE_SUBTENANTS_H

#include "step.h"

/* The subtenant that the allocation would get now, in arena; or NULL. */
const char *shk_subtenants_find(const struct shk_edition *edition, const struct shk_alloc *alloc,
				struct shk_arena *arena);
/* At the end of each batch. */
enum shk_status shk_subtenants_settle(struct shk_step *step, struct shk_error *err) SHK_MUST_CHECK;

#endif
