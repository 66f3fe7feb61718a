/* step.h - what the commands of one batch share while they run.
 *
 * A command decides from the world first, then writes, then changes the world. It returns the
 * ledger's status when a write failed, and SHK_OK otherwise: refusals and bad input are results
 * of the command and not errors of the step. */
#ifndef SHIKIRI_STATE_STEP_H
#define SHIKIRI_STATE_STEP_H

#include "shikiri/mirror/world.h"
#include "state.h"

struct shk_step {
	struct shk_state *state;
	const struct shk_env *env;
	struct shk_world world;
	struct shk_live *live;  /* the copy that may change; NULL: the cluster is emulated */
	struct shk_arena arena; /* until the batch is over */
	bool writing;           /* a transaction is open */
	bool writes_nothing;    /* what would be written is owed */
	struct shk_step_effects *effects;
};

/* Opens the transaction unless it is open. */
enum shk_status shk_step_write(struct shk_step *step, struct shk_error *err) SHK_MUST_CHECK;
/* true, and the command failed, when the ledger can't be written now. */
bool shk_step_is_blocked(const struct shk_step *step, struct shk_command *command);
void shk_step_end_hold(struct shk_step *step, const char *uid);
/* A zeroed op for the pod of args, which are copied. */
struct shk_op *shk_step_op(struct shk_step *step, enum shk_op_kind kind,
			   const struct shk_bind_args *args);
/* The newest op of this batch for the pod, or NULL. */
const struct shk_op *shk_step_op_of(const struct shk_step *step, const char *uid);
/* The same of those that came after the first n. */
const struct shk_op *shk_step_op_since(const struct shk_step *step, const char *uid, size_t n);
void shk_step_note(struct shk_step *step, enum shk_note_kind kind, const struct shk_alloc *alloc,
		   const char *detail);

void shk_step_note_pod(struct shk_step *step, enum shk_note_kind kind, const struct shk_pod *pod,
		       const char *detail);

/* limits.bindTimeout */
int64_t shk_step_timeout_ms(const struct shk_step *step);

/* --- allocations of a live cluster: ledger and world together ---------------------------------
 *
 * What can't be written now is owed: the ledger is brought together with the cluster again as
 * soon as it can be written. */

/* false: it can't be written now, and is owed. */
bool shk_step_can_write(struct shk_step *step);
enum shk_status shk_step_alloc_move(struct shk_step *step, const struct shk_alloc *alloc,
				    enum shk_alloc_state state,
				    struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_step_alloc_end(struct shk_step *step, const struct shk_alloc *alloc,
				   enum shk_end_reason reason,
				   struct shk_error *err) SHK_MUST_CHECK;
/* The same for a pod whose status says when it finished. */
enum shk_status shk_step_alloc_finish(struct shk_step *step, const struct shk_alloc *alloc,
				      enum shk_end_reason reason, int64_t finished_s,
				      struct shk_error *err) SHK_MUST_CHECK;
void shk_step_note_borrowing(struct shk_step *step, const struct shk_alloc *alloc);
/* The pod is bound as its row says: reserved or unknown becomes bound. */
enum shk_status shk_step_confirm(struct shk_step *step, const struct shk_alloc *alloc,
				 struct shk_error *err) SHK_MUST_CHECK;
/* Nobody saw the pod end: its processes may go on for as long as it was given, counted from when
 * somebody is there to stop them. Begins anew each time. */
void shk_step_linger(struct shk_step *step, const struct shk_alloc *alloc);
/* The same where it is known how long its processes may run. Both replace the allocation. */
void shk_step_linger_for(struct shk_step *step, const struct shk_alloc *alloc, int64_t seconds);
enum shk_status shk_step_adopt(struct shk_step *step, struct shk_pod_object *pod,
			       struct shk_error *err) SHK_MUST_CHECK;

/* A row of the audit: what happened comes from row, who asked from the command. */
enum shk_status shk_step_audit(struct shk_step *step, const struct shk_command *command,
			       const struct shk_ledger_audit *row,
			       struct shk_error *err) SHK_MUST_CHECK;

/* --- commands ------------------------------------------------------------------------------ */

enum shk_status shk_bind_run(struct shk_step *step, struct shk_command *command,
			     struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_apply_run(struct shk_step *step, struct shk_command *command,
			      struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_resources_run(struct shk_step *step, struct shk_command *command,
				  struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_reload_run(struct shk_step *step, struct shk_command *command,
			       struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_policy_run(struct shk_step *step, struct shk_command *command,
			       struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_cordon_run(struct shk_step *step, struct shk_command *command,
			       struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_release_run(struct shk_step *step, struct shk_command *command,
				struct shk_error *err) SHK_MUST_CHECK;
/* Where there is an API server, it is written down only: who asked has it done then. */
enum shk_status shk_evict_run(struct shk_step *step, struct shk_command *command,
			      struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_pod_run(struct shk_step *step, struct shk_command *command,
			    struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_pod_gone_run(struct shk_step *step, struct shk_command *command,
				 struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_node_run(struct shk_step *step, struct shk_command *command,
			     struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_owe_run(struct shk_step *step, struct shk_command *command,
			    struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_classes_run(struct shk_step *step, struct shk_command *command,
				struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_facts_run(struct shk_step *step, struct shk_command *command,
			      struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_reply_run(struct shk_step *step, struct shk_command *command,
			      struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_tick_run(struct shk_step *step, struct shk_command *command,
			     struct shk_error *err) SHK_MUST_CHECK;

#endif
