/* reused_reasons.h - finds the raises whose resource still has the reason of an earlier change.
 *
 * An annotation stays in Git, so it would satisfy admin.reasonForRaises for ever. Refusing such a
 * raise would break existing repositories. */
#ifndef SHIKIRI_SRC_STATE_REUSED_REASONS_H
#define SHIKIRI_SRC_STATE_REUSED_REASONS_H

#include "shikiri/state/changes.h"
#include "step.h"

/* Before the changes are written. Marks each reused reason in its change's caller, for the audit
 * log, and in its item of owners. */
enum shk_status shk_reused_reasons_mark(struct shk_step *step, struct shk_changes *changes,
					struct shk_owner_change *owners, size_t n_owners,
					struct shk_error *err) SHK_MUST_CHECK;

#endif
