#include "step.h"

#include <string.h>

#include "classes.h"
#include "commands.h"
#include "devices.h"
#include "gap_tracker.h"
#include "gaps.h"
#include "reassign.h"
#include "reconcile.h"
#include "shikiri/base/failpoint.h"
#include "shikiri/base/metrics.h"
#include "shikiri/mirror/world.h"

static enum shk_status run(struct shk_step *step, struct shk_command *command,
			   struct shk_error *err)
{
	const struct shk_command_sort *sort = shk_command_sort(command);
	enum shk_status status = SHK_OK;

	if (sort->writes) {
		if (shk_step_is_blocked(step, command))
			return SHK_OK;
		command->changed = true;
		status = shk_step_write(step, err);
	}
	return status ? status : sort->run(step, command, err);
}

/* --- one transaction ------------------------------------------------------------------------ */

static enum shk_status run_all(struct shk_step *step, struct shk_command *const *commands, size_t n,
			       size_t *ret_at, struct shk_error *err)
{
	enum shk_status status = SHK_OK;

	for (size_t i = 0; i < n && !status; i++) {
		*ret_at = i;
		shk_command_reset(commands[i]);
		status = run(step, commands[i], err);
	}
	return status;
}

bool shk_state_is_refusal(enum shk_status status)
{
	return status == SHK_E_CONFLICT || status == SHK_E_NOT_FOUND || status == SHK_E_INPUT ||
	       status == SHK_E_LIMIT;
}

static void fail_command(struct shk_command *command, enum shk_status status,
			 const struct shk_error *err)
{
	if (shk_command_sort(command)->is_news)
		return; /* it has happened all the same, and is taken without writing */
	if (command->kind == SHK_COMMAND_BIND) {
		shk_command_refuse_bind(command, SHK_BIND_LEDGER_UNAVAILABLE);
		return;
	}
	if (shk_state_is_refusal(status))
		shk_command_fail(command, status, "%s", err->text);
	else if (status == SHK_E_UNAVAILABLE) /* the response to a COMMIT may be lost */
		shk_command_fail(command, status, "%s; the change may or may not have been stored",
				 SHK_CAUSE_LEDGER);
	else
		shk_command_fail(command, SHK_E_UNAVAILABLE, "%s; nothing was changed",
				 SHK_CAUSE_LEDGER);
}

/* Whatever came after the first change may have been decided by it. */
static void fail_from_first_change(struct shk_command *const *commands, size_t n, size_t failed,
				   const struct shk_error *err)
{
	size_t first = 0;

	while (first < failed && !commands[first]->changed)
		first++;
	for (size_t i = 0; i < n; i++) {
		/* What a waiting one would have been sent is forgotten, too. */
		if (i < first && !commands[i]->waits)
			continue;
		shk_command_reset(commands[i]);
		fail_command(commands[i], err->status, err);
	}
}

static void replace_current(struct shk_state *state, struct shk_world *world, uint64_t seq)
{
	struct shk_edition *old = state->current;

	state->current = shk_world_publish(world, seq);
	shk_edition_unref(old);
}

void shk_state_fail(struct shk_state *state, enum shk_status status)
{
	struct shk_world world;

	state->ledger_down = true;
	state->needs_reopen = status != SHK_E_FULL;
	shk_world_begin(&world, state->current);
	shk_world_not_ready(&world, SHK_CAUSE_LEDGER);
	replace_current(state, &world, state->current->view.ledger_seq);
}

static void settle_success(struct shk_step *step)
{
	if (!step->world.changed && !step->writing)
		return;
	/* Without a transaction there may not even be a ledger. */
	replace_current(step->state, &step->world,
			step->writing ? shk_ledger_seq(step->env->ledger)
				      : step->state->current->view.ledger_seq);
}

/* Commands that stand or fall together. */
struct batch {
	struct shk_command *const *commands;
	size_t n;
	bool writes_nothing;
};

/* What a failed batch leaves of its effects: nothing. */
static void forget(struct shk_step_effects *effects, const struct shk_step_effects *before)
{
	effects->n_ended = before->n_ended;
	effects->n_ops = before->n_ops;
	effects->n_notes = before->n_notes;
}

/* Of several commands one's own write was refused: they are to run again, each by itself. */
static bool is_to_be_split(const struct batch *batch, enum shk_status status)
{
	return shk_state_is_refusal(status) && batch->n > 1;
}

/* at: the command that was running. */
static void fail_batch(struct shk_state *state, const struct batch *batch, size_t at,
		       const struct shk_error *err, struct shk_step_effects *effects)
{
	if (is_to_be_split(batch, err->status))
		return;
	fail_from_first_change(batch->commands, batch->n, at, err);
	if (!shk_state_is_refusal(err->status)) {
		effects->failure = *err;
		shk_state_fail(state, err->status);
	} else if (shk_command_sort(batch->commands[0])->is_news) {
		effects->refusal = *err;
	}
}

static enum shk_status run_batch(struct shk_state *state, const struct shk_env *env,
				 const struct batch *batch, struct shk_step_effects *effects)
{
	struct shk_step step = {.state = state,
				.env = env,
				.effects = effects,
				.writes_nothing = batch->writes_nothing};
	const struct shk_step_effects before = *effects;
	struct shk_live live;
	enum shk_status status;
	struct shk_error err;
	size_t at = 0;

	shk_arena_init(&step.arena, 0);
	shk_world_begin(&step.world, state->current);
	step.world.now_s = env->now_s;
	if (state->live) {
		shk_live_copy(&live, state->live);
		step.live = &live;
	}
	if (batch->writes_nothing && !state->ledger_down)
		shk_world_not_ready(&step.world, shk_live_cause(state->live));
	status = run_all(&step, batch->commands, batch->n, &at, &err);
	if (!status)
		status = shk_closures_settle(&step, &err);
	if (!status)
		status = shk_reassign_settle(&step, &err);
	if (!status) {
		shk_world_review_losses(&step.world);
		status = shk_classes_settle(&step, &err);
	}
	if (!status)
		status = shk_gap_note_step(&step, &err);
	if (!status && step.writing) {
		shk_failpoint("before-commit");
		status = env->commit(env->ledger, &err);
	}
	if (!status) {
		settle_success(&step);
	} else {
		if (step.writing)
			shk_ledger_rollback(env->ledger);
		forget(effects, &before);
		fail_batch(state, batch, at, &err, effects);
	}
	if (step.live)
		shk_live_end(&live, status ? NULL : state->live);
	shk_world_drop(&step.world);
	shk_arena_fini(&step.arena);
	return status;
}

/* News of a batch that failed: what they say of the cluster is so, and what would be written of it
 * is owed, whatever of it the first run seemed to have done. Without writing nothing can fail. */
static void take_news(struct shk_state *state, const struct shk_env *env, const struct batch *batch,
		      struct shk_step_effects *effects)
{
	for (size_t i = 0; i < batch->n; i++) {
		const struct batch one = {&batch->commands[i], 1, true};

		if (!shk_command_sort(batch->commands[i])->is_news)
			continue;
		state->live->owes = true;
		(void)run_batch(state, env, &one, effects);
	}
}

void shk_state_step(struct shk_state *state, const struct shk_env *env,
		    struct shk_command *const *commands, size_t n, struct shk_step_effects *effects)
{
	const struct batch all = {commands, n, false};
	enum shk_status status = run_batch(state, env, &all, effects);

	if (!is_to_be_split(&all, status)) {
		if (status)
			take_news(state, env, &all, effects);
		return;
	}
	for (size_t i = 0; i < n; i++) {
		const struct batch one = {&commands[i], 1, false};

		if (run_batch(state, env, &one, effects))
			take_news(state, env, &one, effects);
	}
}

bool shk_state_waits(const struct shk_state *state)
{
	const struct shk_live *live = state->live;

	return live &&
	       (state->bindings.n > 0 || state->current->lingers.n > 0 || live->missing.n > 0 ||
		live->resting.n > 0 || state->current->nominations.n > 0 || live->reshaping.n > 0 ||
		live->sharing_changes.n > 0 || live->stuck.n > 0 || state->current->barred.n > 0 ||
		(live->reconciled && (!live->ready || !live->reviewed)));
}

bool shk_state_needs_ticks(const struct shk_state *state)
{
	const struct shk_live *live = state->live;

	return live && (shk_state_waits(state) || live->rejecting.n > 0 || live->blamed.n > 0 ||
			live->deleted_nodes.n > 0 || state->current->rejections.n > 0);
}

/* --- after a failure ------------------------------------------------------------------------ */

static void make_ready(struct shk_state *state, struct shk_world *world, uint64_t seq)
{
	state->ledger_down = false;
	state->needs_reopen = false;
	shk_world_not_ready(world, state->live ? shk_live_cause(state->live) : NULL);
	replace_current(state, world, seq);
}

static enum shk_status write_probe(const struct shk_env *env, struct shk_error *err)
{
	const struct shk_ledger_audit row = {
	    .actor = "shikirid",
	    .source = "",
	    .verb = "recover",
	    .object = "Ledger",
	    .request_id = "",
	    .reason = "the ledger can be written again",
	};
	enum shk_status status = shk_ledger_begin(env->ledger, env->now_s, err);

	if (status)
		return status;
	status = shk_ledger_audit(env->ledger, &row, err);
	if (!status)
		status = env->commit(env->ledger, err);
	if (status)
		shk_ledger_rollback(env->ledger);
	return status;
}

enum shk_status shk_state_probe(struct shk_state *state, const struct shk_env *env,
				struct shk_error *err)
{
	enum shk_status status = write_probe(env, err);
	struct shk_world world;

	if (status) {
		state->needs_reopen = status != SHK_E_FULL;
		return status;
	}
	shk_world_begin(&world, state->current);
	make_ready(state, &world, shk_ledger_seq(env->ledger));
	return SHK_OK;
}

/* The plans behind these nominations end with the daemon's leadership. */
static void end_own_nominations(struct shk_world *world, const struct shk_edition *edition)
{
	struct shk_arena arena = {0};
	struct shk_object **all = shk_index_all(&edition->nominations, &arena);

	for (size_t i = 0; i < edition->nominations.n; i++) {
		const struct shk_nomination_object *nomination =
		    (struct shk_nomination_object *)all[i];

		if (nomination->origin == SHK_NOMINATION_OWED)
			shk_world_nomination_end(world, nomination->uid);
	}
	shk_arena_fini(&arena);
}

void shk_state_unload(struct shk_state *state)
{
	const struct shk_bind_end end = {.text = "ApiUncertain: the leader changed",
					 .code = "ApiUncertain"};
	struct shk_command *answered = NULL;
	struct shk_live *live = state->live;
	struct shk_world world;

	state->is_unloaded = true;
	if (state->reads_resources)
		live->awaited = SHK_AWAIT_DOCUMENTS;
	if (!live || !live->reconciled)
		return;
	shk_bindings_fini(&state->bindings, &end, &answered);
	shk_command_answer_all(answered);
	live->reconciled = live->reviewed = live->ready = false;
	shk_index_fini(&live->stuck);
	shk_world_begin(&world, state->current);
	end_own_nominations(&world, state->current);
	shk_index_fini(&world.next->lingers);
	shk_world_alloc_clear(&world);
	world.next->is_known = false;
	replace_current(state, &world, state->current->view.ledger_seq);
}

/* The rows anew, against the pods as the world has them. */
static enum shk_status reconcile(struct shk_state *state, const struct shk_env *env,
				 struct shk_world *world, struct shk_reconcile_report *report,
				 struct shk_error *err)
{
	enum shk_status status;

	shk_world_alloc_clear(world);
	status = shk_reconcile_allocs(world, env, state->live, report, err);
	if (status || !state->live)
		return status;
	if (!state->live->reconciled)
		shk_claims_recall(state->live, world->next, env->now_ms);
	state->live->reconciled = true;
	state->live->reviewed = false;
	state->live->owes = false;
	shk_index_fini(&state->live->unwritten_ends);
	state->live->next_look_ms = 0; /* an end may have been taken back */
	return SHK_OK;
}

enum shk_status shk_state_reconcile(struct shk_state *state, const struct shk_env *env,
				    struct shk_reconcile_report *ret_report, struct shk_error *err)
{
	struct shk_reconcile_report report = {0};
	struct shk_world world;
	enum shk_status status;

	shk_world_begin(&world, state->current);
	world.now_s = env->now_s;
	status = reconcile(state, env, &world, &report, err);
	if (!status) {
		shk_world_not_ready(&world, shk_live_cause(state->live));
		replace_current(state, &world, shk_ledger_seq(env->ledger));
		*ret_report = report;
	}
	shk_world_drop(&world);
	if (status && !shk_state_is_refusal(status))
		shk_state_fail(state, status);
	return status;
}

enum shk_status shk_state_recover(struct shk_state *state, const struct shk_env *env,
				  struct shk_error *err)
{
	struct shk_reconcile_report report = {0};
	struct shk_world world;
	enum shk_status status = state->is_unloaded ? SHK_OK : write_probe(env, err);

	if (status)
		return status;
	shk_world_begin(&world, state->current);
	world.now_s = env->now_s;
	status = shk_reconcile_rules(&world, env->ledger, err);
	if (!status && (!state->live || state->live->reconciled))
		status = reconcile(state, env, &world, &report, err);
	if (!status)
		make_ready(state, &world, shk_ledger_seq(env->ledger));
	shk_world_drop(&world);
	return status;
}
