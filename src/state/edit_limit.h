/* edit_limit.h - limits what the admins of a tenant add to the ledger in a day. */
#ifndef SHIKIRI_SRC_STATE_EDIT_LIMIT_H
#define SHIKIRI_SRC_STATE_EDIT_LIMIT_H

#include "shikiri/state/changes.h"
#include "step.h"

/* Counts the update of a tenant, or fails the command if that would exceed the limit. */
enum shk_status shk_edit_limit_take(struct shk_step *step, struct shk_command *command,
				    const struct shk_change *change,
				    struct shk_error *err) SHK_MUST_CHECK;

#endif
