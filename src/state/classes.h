/* classes.h - classes of allocations are kept up to date: what stands on a guarantee, and what is
 * borrowed. */
#ifndef SHIKIRI_STATE_CLASSES_H
#define SHIKIRI_STATE_CLASSES_H

#include "step.h"

/* It also ends a deferral, and may then restate the class. */
struct shk_class_change {
	const char *uid;
	enum shk_quota_class quota_class;
};

/* What has to change for the tenants that are due, at most about so much; who isn't done with stays
 * due. The list is in arena. */
size_t shk_classes_changes(struct shk_world *world, int64_t now_s, size_t most,
			   struct shk_arena *arena, const struct shk_class_change **ret_changes);
/* In the ledger (a transaction is open) and the world. */
enum shk_status shk_classes_change(struct shk_world *world, const struct shk_env *env,
				   const struct shk_class_change *change,
				   struct shk_error *err) SHK_MUST_CHECK;

/* At the end of each batch. */
enum shk_status shk_classes_settle(struct shk_step *step, struct shk_error *err) SHK_MUST_CHECK;

/* Whether time has changed some: a grant has ended, or a pod is overdue, since it was looked last.
 */
bool shk_classes_are_due(const struct shk_state *state, int64_t now_s);

#endif
