/* endings.h - finds out why a pod ends, and keeps the edition's history of ended pods. */
#ifndef SHIKIRI_STATE_ENDINGS_H
#define SHIKIRI_STATE_ENDINGS_H

#include "step.h"

/* For a pod that has ended, is terminating or is gone. pod is its last known state, or NULL if its
 * removal was not observed. live may be NULL. */
enum shk_end_reason shk_ending_reason(const struct shk_edition *edition,
				      const struct shk_live *live, int64_t now_ms,
				      const struct shk_alloc *alloc, const struct shk_pod *pod);
enum shk_end_reason shk_step_ending_reason(const struct shk_step *step,
					   const struct shk_alloc *alloc,
					   const struct shk_pod *pod);

/* Keeps the reason with an allocation that ends later, and so replaces it. Only an eviction is
 * worth a write to the ledger. */
enum shk_status shk_ending_keep(struct shk_step *step, const char *uid, enum shk_end_reason reason,
				struct shk_error *err) SHK_MUST_CHECK;
/* shikirid is about to ask the API server to evict the pod. */
void shk_ending_expect(struct shk_step *step, const char *uid, enum shk_end_reason reason);

enum shk_status shk_history_load(struct shk_world *world, const struct shk_env *env,
				 struct shk_error *err) SHK_MUST_CHECK;

/* --- commands ------------------------------------------------------------------------------ */

enum shk_status shk_evicting_run(struct shk_step *step, struct shk_command *command,
				 struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_ended_pod_run(struct shk_step *step, struct shk_command *command,
				  struct shk_error *err) SHK_MUST_CHECK;

#endif
