#include "shikiri/state/loop.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "classes.h"
#include "commands.h"
#include "gap_tracker.h"
#include "reach.h"
#include "reconcile.h"
#include "spending.h"
#include "shikiri/base/clock.h"
#include "shikiri/base/failpoint.h"
#include "shikiri/base/lock.h"
#include "shikiri/base/log.h"
#include "shikiri/base/memory.h"
#include "shikiri/base/metrics.h"
#include "shikiri/base/thread.h"
#include "shikiri/base/uuid.h"

#define TICK_MS          INT64_C(1000)
#define LIVE_TICK_MS     INT64_C(50) /* while something ends by time */
#define QUIET_MS         INT64_C(20) /* after a batch: then there is time for idle work */
#define GATHER_MS        INT64_C(20) /* how long a command may wait to share a transaction */
#define MEND_EVERY_MS    INT64_C(1000)
#define HEARTBEAT_MAX_MS INT64_C(10000)
#define SPENDING_MS      INT64_C(10000) /* between looks at budgets */
#define FOLD_MS          INT64_C(100)   /* while there is something to fold */
#define FOLD_LOOK_MS     INT64_C(600000)
#define PING_MS          INT64_C(1000)
#define SPACE_MS         INT64_C(10000)

struct shk_loop {
	pthread_t thread;
	pthread_mutex_t published_lock; /* guards the pointer, and taking a reference through it */
	struct shk_edition *published;

	/* The thread's own from here. */
	struct shk_state *state;
	struct shk_env env;
	struct shk_loop_options options;
	struct shk_jobs jobs;
	bool quiet; /* idle work is done */
	bool expects_bind;
	bool is_full;   /* the ledger is down only for lack of space, and can use its reserve */
	int64_t keep_s; /* the retention at the last compaction */
	int64_t next_mend_ms;
	int64_t next_tick_ms;
	int64_t next_fold_ms;
	int64_t next_spending_ms;
	int64_t next_space_ms;
	int64_t next_ping_ms;
	uint64_t term; /* in which the ledger was opened */
	struct shk_space space;
	struct shk_reach reach;
	struct shk_gap_tracker gaps;
	struct shk_command *reload; /* came while the ledger was down; the last one counts */
	char last_failure[512];
	char cluster_id[64]; /* of the ledger that was opened at start */

	/* Written by the thread, read by anybody. */
	_Atomic bool ledger_ok;
	_Atomic bool has_bind_backlog;
	_Atomic int64_t heartbeat_ms;
	_Atomic int64_t file_bytes;
	_Atomic int64_t wal_bytes;
	_Atomic int64_t free_bytes;
	_Atomic int64_t days_left;
	_Atomic int64_t recommended_bytes;
	_Atomic bool space_is_low;
	_Atomic bool ledger_has_moved;
};

/* --- publishing ----------------------------------------------------------------------------- */

static void publish(struct shk_loop *loop)
{
	struct shk_edition *old;
	unsigned topics;

	if (loop->published == loop->state->current)
		return;
	topics = shk_edition_news(loop->published, loop->state->current);
	(void)shk_edition_ref(loop->state->current); /* the same pointer again */
	shk_edition_date(loop->published, loop->state->current, shk_news_begin(loop->options.news));
	shk_lock(&loop->published_lock);
	shk_leader_set_ledger(loop->options.kube, loop->state->ledger_down ? 0 : loop->term);
	old = loop->published;
	loop->published = loop->state->current;
	shk_unlock(&loop->published_lock);
	shk_news_end(loop->options.news, topics);
	shk_edition_unref(old);
}

struct shk_edition *shk_loop_edition(struct shk_loop *loop)
{
	struct shk_edition *edition;

	shk_lock(&loop->published_lock);
	edition = shk_edition_ref(loop->published);
	shk_unlock(&loop->published_lock);
	return edition;
}

static void note_health(struct shk_loop *loop)
{
	atomic_store(&loop->heartbeat_ms, shk_clock_boot_ms());
	atomic_store(&loop->ledger_ok, !loop->state->ledger_down);
}

struct shk_loop_health shk_loop_health(struct shk_loop *loop)
{
	return (struct shk_loop_health){
	    .ledger_ok = atomic_load(&loop->ledger_ok),
	    .alive = shk_clock_boot_ms() - atomic_load(&loop->heartbeat_ms) < HEARTBEAT_MAX_MS,
	    .has_bind_backlog = atomic_load(&loop->has_bind_backlog),
	    .ledger_file_bytes = atomic_load(&loop->file_bytes),
	    .ledger_wal_bytes = atomic_load(&loop->wal_bytes),
	    .space = {.free_bytes = atomic_load(&loop->free_bytes),
		      .days = atomic_load(&loop->days_left),
		      .recommended_bytes = atomic_load(&loop->recommended_bytes),
		      .is_low = atomic_load(&loop->space_is_low)},
	    .ledger_has_moved = atomic_load(&loop->ledger_has_moved),
	};
}

/* --- the queue ------------------------------------------------------------------------------ */

static void note_reload(const struct shk_command *command)
{
	const struct shk_reload_input *input = &command->reload;
	const char *what = !input->policy       ? "documents"
			   : input->apply.n > 0 ? "policy and documents"
						: "policy";
	char text[800];

	if (command->result.status)
		shk_log(SHK_LOG_WARN, "reload failed, keeping the previous configuration", "error",
			shk_error_print(&command->result.error, text, sizeof text), NULL);
	else
		shk_log(SHK_LOG_INFO, "reloaded", "what", what, "changes",
			command->result.body.data ? command->result.body.data : "", NULL);
}

static void refuse(struct shk_command *command, bool stopping)
{
	char text[SHK_REASON_TEXT_SIZE];

	if (command->kind == SHK_COMMAND_BIND)
		shk_buf_puts(&command->result.body,
			     shk_reason_text(SHK_REASON_NOT_READY,
					     stopping ? "stopping" : "too many requests are queued",
					     text));
	else
		shk_command_fail(command, SHK_E_UNAVAILABLE, "%s",
				 stopping ? "stopping" : "busy: too many requests are queued");
	if (command->kind == SHK_COMMAND_RELOAD)
		note_reload(command); /* nobody waits for its answer */
	shk_command_answer(command);
}

void shk_loop_submit(struct shk_loop *loop, struct shk_command *command)
{
	enum shk_queue_result result = shk_queue_put(loop->options.queue, command);

	if (result != SHK_QUEUE_TAKEN)
		refuse(command, result == SHK_QUEUE_IS_STOPPING);
}

/* --- batches -------------------------------------------------------------------------------- */

static void note(const struct shk_loop *loop, const struct shk_command *command)
{
	if (command->kind == SHK_COMMAND_BIND)
		loop->options.sink.decided(loop->options.sink.context, command);
	if (command->kind == SHK_COMMAND_RELOAD)
		note_reload(command);
	if (command->kind == SHK_COMMAND_FOLD && command->result.status)
		shk_log(SHK_LOG_ERROR, "cannot compact old ledger rows", "error",
			command->result.error.text, NULL);
}

/* Those that change nothing have no part in a transaction. */
static size_t set_jobs_aside(struct shk_loop *loop, struct shk_command **batch, size_t n)
{
	size_t kept = 0;

	for (size_t i = 0; i < n; i++) {
		const struct shk_command_sort *sort = shk_command_sort(batch[i]);

		if (batch[i]->kind == SHK_COMMAND_AWAIT_BINDS)
			shk_bindings_hold(&loop->state->bindings, batch[i],
					  shk_clock_boot_ms() +
					      loop->state->current->policy->policy.bind_timeout_ms);
		else if (!sort->run)
			shk_jobs_add(&loop->jobs, batch[i], sort->slice);
		else
			batch[kept++] = batch[i];
	}
	return kept;
}

static void note_failure(struct shk_loop *loop, const char *message, const struct shk_error *err)
{
	if (strcmp(loop->last_failure, err->text) == 0)
		return;
	(void)snprintf(loop->last_failure, sizeof loop->last_failure, "%s", err->text);
	shk_log(SHK_LOG_ERROR, message, "error", err->text, NULL);
}

/* --- Bindings ------------------------------------------------------------------------------- */

static bool tells_success(const struct shk_step_effects *effects)
{
	for (size_t i = 0; i < effects->n_ops; i++) {
		if (effects->ops[i].kind == SHK_OP_END && *effects->ops[i].end.text == '\0')
			return true;
	}
	return false;
}

/* What the step wants of the Bindings, now that it is durable. */
static void apply_ops(struct shk_loop *loop, const struct shk_step_effects *effects)
{
	const struct shk_bindings_env env = {
	    .now_ms = loop->env.now_ms,
	    .timeout_ms = loop->state->current->policy->policy.bind_timeout_ms,
	    .slack_ms = effects->n_ops > 0 ? shk_kube_slack_ms(loop->options.kube) : 0,
	    .send = loop->options.sink.send,
	    .context = loop->options.sink.context,
	};
	bool succeeds = tells_success(effects);
	struct shk_command *answered = NULL;

	if (effects->n_ops == 0)
		return;
	shk_failpoint(succeeds ? "bind-confirmed" : "bind-committed");
	shk_bindings_apply(&loop->state->bindings, effects->ops, effects->n_ops, &env, &answered);
	for (struct shk_command *command = answered; command; command = command->next)
		note(loop, command);
	shk_command_answer_all(answered);
	if (succeeds)
		shk_failpoint("bind-answered");
}

/* kube-scheduler tries one pod at a time, so a filter call that waits stops the flow of binds. A
 * bind that failed instead would cost the API server a status update, an event and a retry. */
static void pace_scheduler(struct shk_loop *loop)
{
	struct shk_command *answered = NULL;

	atomic_store(&loop->has_bind_backlog, shk_bindings_have_backlog(&loop->state->bindings));
	shk_bindings_release(&loop->state->bindings, shk_clock_boot_ms(), &answered);
	shk_command_answer_all(answered);
}

static void set_env(struct shk_loop *loop)
{
	const struct shk_view *view = &loop->state->current->view;

	loop->env.now_s = shk_clock_wall_s();
	loop->env.now_ms = shk_clock_boot_ms();
	loop->env.paused = view->not_ready ? NULL : shk_leader_why_paused(loop->options.kube, view);
	if (loop->state->live && loop->options.kube) {
		struct shk_kube_health health;

		shk_kube_health(loop->options.kube, &health);
		shk_gap_tracker_look(&loop->gaps, loop->state, &health.kinds[SHK_KUBE_PODS],
				     &loop->env);
	}
}

/* What the ledger made of a batch of n commands. */
struct outcome {
	uint64_t seq_before;
	int64_t began_us;
	size_t n;
};

static void tell_of_ledger(struct shk_loop *loop, const struct shk_step_effects *effects,
			   const struct outcome *outcome)
{
	if (effects->failure.status) {
		shk_metric_count(SHK_C_LEDGER_TRANSACTIONS, 1);
		note_failure(loop, "ledger failed, denying GPU pods until it can be written",
			     &effects->failure);
		loop->next_mend_ms = shk_clock_boot_ms() + MEND_EVERY_MS;
	} else if (loop->state->current->view.ledger_seq != outcome->seq_before) {
		shk_metric_count(SHK_C_LEDGER_TRANSACTIONS, 0);
		shk_metric_add(SHK_C_LEDGER_BATCHED, 0, outcome->n);
		shk_metric_observe_us(SHK_H_LEDGER_SECONDS, 0,
				      shk_clock_boot_us() - outcome->began_us);
	}
	if (effects->refusal.status)
		note_failure(loop, "cannot record the cluster state in the ledger",
			     &effects->refusal);
}

static void answer(struct shk_loop *loop, struct shk_command *command)
{
	shk_job_slice *slice = shk_command_sort(command)->slice;

	if (command->waits)
		return; /* a Binding has it */
	note(loop, command);
	if (command->kind == SHK_COMMAND_RELOAD && loop->state->ledger_down &&
	    !loop->options.connector && (!loop->is_full || command->result.status)) {
		shk_command_free(loop->reload);
		loop->reload = command;
		return;
	}
	if (slice && command->result.status == SHK_OK)
		shk_jobs_add(&loop->jobs, command, slice);
	else
		shk_command_answer(command);
}

static void step(struct shk_loop *loop, struct shk_command **batch, size_t n,
		 struct shk_step_effects *effects)
{
	if (!loop->is_full) {
		shk_state_step(loop->state, &loop->env, batch, n, effects);
		return;
	}
	for (size_t i = 0; i < n; i++) {
		loop->state->ledger_down = !shk_command_sort(batch[i])->uses_reserve;
		shk_state_step(loop->state, &loop->env, &batch[i], 1, effects);
	}
	loop->state->ledger_down = true;
}

static void run(struct shk_loop *loop, struct shk_command **batch, size_t n)
{
	const struct shk_state_sink *sink = &loop->options.sink;
	const struct outcome outcome = {
	    .seq_before = loop->state->current->view.ledger_seq,
	    .began_us = shk_clock_boot_us(),
	    .n = n,
	};
	struct shk_step_effects effects;

	shk_step_effects_init(&effects);
	set_env(loop);
	step(loop, batch, n, &effects);
	tell_of_ledger(loop, &effects, &outcome);
	publish(loop);
	note_health(loop);
	for (size_t i = 0; i < effects.n_ended; i++)
		sink->ended(sink->context, effects.ended[i]);
	for (size_t i = 0; i < n; i++)
		answer(loop, batch[i]);
	apply_ops(loop, &effects);
	sink->noted(sink->context, effects.notes, effects.n_notes);
	shk_step_effects_fini(&effects);
}

/* --- a live cluster -------------------------------------------------------------------------- */

/* At start, and when something could not be written. */
static void reconcile(struct shk_loop *loop)
{
	const struct shk_live *live = loop->state->live;
	struct shk_reconcile_report report;
	struct shk_error err;

	if (!live || loop->state->ledger_down || !shk_live_is_listed(live) ||
	    live->awaited == SHK_AWAIT_DOCUMENTS || (live->reconciled && !live->owes) ||
	    shk_clock_boot_ms() < loop->next_mend_ms)
		return;
	set_env(loop);
	if (shk_state_reconcile(loop->state, &loop->env, &report, &err)) {
		loop->next_mend_ms = shk_clock_boot_ms() + MEND_EVERY_MS;
		note_failure(loop, "cannot reconcile the ledger with the cluster", &err);
	} else {
		shk_metric_add(SHK_C_PODS_ADOPTED, 0, report.adopted);
		shk_reconcile_log(&report);
		shk_memory_trim(); /* the lists are through */
	}
	publish(loop);
}

static void note_seen(struct shk_loop *loop, bool is_stopping)
{
	struct shk_error err;

	set_env(loop);
	if (!shk_gap_tracker_note(&loop->gaps, loop->state, is_stopping, &loop->env, &err))
		return;
	note_failure(loop, "ledger failed, denying GPU pods until it can be written", &err);
	shk_state_fail(loop->state, err.status);
	publish(loop);
}

static void tick(struct shk_loop *loop)
{
	const struct shk_live *live = loop->state->live;
	struct shk_command *command;

	if (!live || !shk_state_needs_ticks(loop->state) ||
	    shk_clock_boot_ms() < loop->next_tick_ms)
		return;
	loop->next_tick_ms = shk_clock_boot_ms() + (live->ready ? LIVE_TICK_MS : 0);
	command = shk_command_new(SHK_COMMAND_TICK, NULL, NULL);
	run(loop, &command, 1);
}

static void classes(struct shk_loop *loop)
{
	struct shk_command *command;

	if (!shk_classes_are_due(loop->state, shk_clock_wall_s()) ||
	    shk_clock_boot_ms() < loop->state->next_classes_ms)
		return;
	command = shk_command_new(SHK_COMMAND_CLASSES, NULL, NULL);
	run(loop, &command, 1);
}

static void spending(struct shk_loop *loop)
{
	const struct shk_caller caller = {.actor = "shikirid", .source = "", .request_id = ""};
	struct shk_command *command;

	if (loop->env.is_in_gap || shk_clock_boot_ms() < loop->next_spending_ms)
		return;
	loop->next_spending_ms = shk_clock_boot_ms() + SPENDING_MS;
	if (!shk_spending_is_due(loop->state, shk_clock_wall_s()))
		return;
	command = shk_command_new(SHK_COMMAND_SPENDING, &caller, NULL);
	run(loop, &command, 1);
}

static int64_t keep_s(const struct shk_loop *loop)
{
	return loop->state->current->policy->policy.ledger_keep_ms / 1000;
}

/* Old rows of the journal, a few at a time. */
static void fold(struct shk_loop *loop)
{
	uint64_t seq = loop->state->current->view.ledger_seq;
	struct shk_command *command;

	if ((loop->state->ledger_down && !loop->is_full) || loop->jobs.n > 0 ||
	    (shk_clock_boot_ms() < loop->next_fold_ms && loop->keep_s == keep_s(loop)))
		return;
	loop->keep_s = keep_s(loop);
	command = shk_command_new(SHK_COMMAND_FOLD, NULL, NULL);
	run(loop, &command, 1);
	loop->next_fold_ms =
	    shk_clock_boot_ms() +
	    (loop->state->current->view.ledger_seq == seq ? FOLD_LOOK_MS : FOLD_MS);
}

/* We go on with the file that is open: it is the only one that knows what was promised. */
static void look_for_file(struct shk_loop *loop)
{
	bool has_moved = shk_ledger_has_moved(loop->env.ledger);

	if (has_moved && !atomic_load(&loop->ledger_has_moved))
		shk_log(SHK_LOG_ERROR,
			"the ledger's file was removed or replaced: what is written now is lost at "
			"the next start; save it with shikirictl ledger backup --to FILE",
			"file", loop->options.ledger_path, NULL);
	atomic_store(&loop->ledger_has_moved, has_moved);
}

static void look_for_space(struct shk_loop *loop)
{
	int64_t now_ms = shk_clock_boot_ms();

	if (!loop->env.ledger || now_ms < loop->next_space_ms)
		return;
	loop->next_space_ms = now_ms + SPACE_MS;
	look_for_file(loop);
	atomic_store(&loop->file_bytes, shk_ledger_file_bytes(loop->env.ledger));
	atomic_store(&loop->wal_bytes, shk_ledger_wal_bytes(loop->env.ledger));
	shk_space_look(&loop->space, loop->env.ledger, shk_clock_wall_s(), keep_s(loop));
	atomic_store(&loop->recommended_bytes, loop->space.recommended_bytes);
	atomic_store(&loop->free_bytes, loop->space.free_bytes);
	atomic_store(&loop->days_left, loop->space.days);
	atomic_store(&loop->space_is_low, loop->space.is_low);
}

/* --- mending -------------------------------------------------------------------------------- */

static bool is_in_memory(const struct shk_loop *loop)
{
	return strcmp(loop->options.ledger_path, ":memory:") == 0;
}

static enum shk_status reopen(struct shk_loop *loop, struct shk_error *err)
{
	/* What was answered rests on the ledger that failed: no other may take its place while we
	 * run. */
	const struct shk_ledger_options options = {
	    .path = loop->options.ledger_path,
	    .must_exist = true,
	    .now_s = loop->env.now_s,
	    .cluster_id = loop->cluster_id,
	    .seq = loop->state->current->view.ledger_seq,
	};
	enum shk_status status;

	shk_jobs_cancel(&loop->jobs, SHK_CAUSE_LEDGER);
	shk_ledger_close(loop->env.ledger, loop->env.now_s);
	loop->env.ledger = NULL;
	status = shk_ledger_open(&options, &loop->env.ledger, err);
	if (!status)
		status = shk_state_recover(loop->state, &loop->env, err);
	return status;
}

static void make_room(struct shk_loop *loop)
{
	bool was_full = loop->is_full;

	loop->is_full = loop->env.ledger && !loop->state->needs_reopen &&
			!shk_ledger_make_room(loop->env.ledger);
	if (!loop->is_full || was_full)
		return;
	shk_log(SHK_LOG_ERROR,
		"the ledger's volume is full, denying GPU pods; enlarge it, or lower the policy's "
		"ledger.keep",
		NULL);
	shk_state_fail(loop->state, SHK_E_FULL);
	loop->next_fold_ms = loop->next_space_ms = 0;
	publish(loop);
}

/* A ledger that failed is tried again every second. What an I/O error left behind is only known
 * once the file was opened and verified again. */
static void mend(struct shk_loop *loop)
{
	int64_t now_ms = shk_clock_boot_ms();
	struct shk_error err;
	enum shk_status status;

	if (!loop->state->ledger_down || loop->is_full || loop->options.connector ||
	    now_ms < loop->next_mend_ms)
		return;
	loop->next_mend_ms = now_ms + MEND_EVERY_MS;
	set_env(loop);
	if (loop->state->needs_reopen && !is_in_memory(loop))
		status = reopen(loop, &err);
	else
		status = shk_state_probe(loop->state, &loop->env, &err);
	if (status) {
		note_failure(loop, "ledger still failing, denying", &err);
		return;
	}
	loop->last_failure[0] = '\0';
	loop->next_mend_ms = 0; /* what is owed is brought in at once */
	shk_log(SHK_LOG_INFO, "ledger can be written again", NULL);
	publish(loop);
	if (loop->reload) {
		struct shk_command *reload = loop->reload;

		loop->reload = NULL;
		run(loop, &reload, 1);
	}
}

/* --- a ledger in PostgreSQL ----------------------------------------------------------------- */

static void detach(struct shk_loop *loop, uint64_t seq, const struct shk_error *failure)
{
	shk_state_fail(loop->state, SHK_E_UNAVAILABLE);
	shk_jobs_cancel(&loop->jobs, SHK_CAUSE_LEDGER);
	shk_connector_return(loop->options.connector, loop->env.ledger, seq, failure);
	loop->env.ledger = NULL;
}

static void attach(struct shk_loop *loop, const struct shk_connection *connection)
{
	const struct shk_state_sink *sink = &loop->options.sink;
	struct shk_live *live = loop->state->live;
	struct shk_arena arena = {0};
	const struct shk_reload_input files = sink->read_files(sink->context, &arena);
	struct shk_error err;

	loop->env.ledger = connection->ledger;
	loop->term = connection->term;
	if (!connection->is_resumed)
		shk_state_unload(loop->state);
	set_env(loop);
	if (shk_state_restart(loop->state, &loop->env, &files, &err)) {
		detach(loop, 0, &err);
	} else {
		/* The watches may be behind what the previous leader saw. */
		if (live && !live->reconciled)
			shk_live_resync(live, shk_kube_resync(loop->options.kube));
		loop->last_failure[0] = '\0';
		loop->next_mend_ms = 0;
		shk_log(SHK_LOG_INFO, "ledger loaded", NULL);
	}
	shk_arena_fini(&arena);
}

static void check_connection(struct shk_loop *loop)
{
	uint64_t seq = loop->state->current->view.ledger_seq;
	struct shk_error err;

	if (shk_leader_term(loop->options.kube) != loop->term) {
		detach(loop, seq, NULL);
	} else if (loop->state->ledger_down) {
		(void)shk_error_set(&err, SHK_E_UNAVAILABLE, "%s", loop->last_failure);
		detach(loop, seq, &err);
	} else if (shk_clock_boot_ms() >= loop->next_ping_ms) {
		if (shk_ledger_ping(loop->env.ledger, &err)) {
			note_failure(loop, "lost the connection to the ledger's database", &err);
			detach(loop, seq, &err);
		}
		loop->next_ping_ms = shk_clock_boot_ms() + PING_MS;
	}
}

/* The ledger is held exactly while the daemon leads and the database works. */
static void follow_connector(struct shk_loop *loop)
{
	struct shk_connection connection;

	if (!loop->options.connector)
		return;
	if (shk_connector_take(loop->options.connector, &connection))
		attach(loop, &connection);
	if (loop->env.ledger)
		check_connection(loop);
	if (!loop->env.ledger && !shk_leader_is_elected(loop->options.kube))
		shk_state_unload(loop->state);
	publish(loop);
	note_health(loop);
}

/* --- the thread ----------------------------------------------------------------------------- */

static void idle(struct shk_loop *loop)
{
	if (loop->env.ledger && !loop->state->ledger_down)
		shk_ledger_idle(loop->env.ledger);
	loop->quiet = true;
}

static int64_t wait_for(const struct shk_loop *loop)
{
	if (loop->jobs.n > 0)
		return 0;
	if (loop->options.connector && loop->state->ledger_down)
		return LIVE_TICK_MS;
	if (!loop->quiet || (loop->state->live && !loop->state->live->ready))
		return QUIET_MS;
	if (loop->space.is_low && loop->next_fold_ms <= shk_clock_boot_ms() + FOLD_MS)
		return LIVE_TICK_MS;
	return shk_state_waits(loop->state) ? LIVE_TICK_MS : TICK_MS;
}

static void step_jobs(struct shk_loop *loop)
{
	struct shk_error err;

	if (loop->state->ledger_down && !loop->is_full)
		shk_jobs_cancel(&loop->jobs, SHK_CAUSE_LEDGER);
	if (loop->jobs.n == 0)
		return;
	shk_jobs_step(&loop->jobs, loop->env.ledger);
	/* A read that met a damaged page ends the handle, and the next bind must not pay for that.
	 */
	if (!loop->options.connector && shk_ledger_ping(loop->env.ledger, &err)) {
		note_failure(loop, "cannot read the ledger", &err);
		shk_state_fail(loop->state, err.status);
		publish(loop);
		mend(loop);
	}
}

static void work_aside(struct shk_loop *loop)
{
	pace_scheduler(loop);
	make_room(loop);
	mend(loop);
	if (loop->state->live)
		shk_live_forget_buried(loop->state->live, shk_clock_boot_ms());
	shk_reach_look(&loop->reach, loop->options.kube, &loop->state->current->policy->policy,
		       shk_clock_boot_ms());
	reconcile(loop);
	note_seen(loop, false);
	tick(loop);
	classes(loop);
	spending(loop);
	fold(loop);
	look_for_space(loop);
	step_jobs(loop);
	note_health(loop);
}

static size_t count_binds(struct shk_command *const *batch, size_t n)
{
	size_t n_binds = 0;

	for (size_t i = 0; i < n; i++)
		n_binds += batch[i]->kind == SHK_COMMAND_BIND;
	return n_binds;
}

/* A bind that overlaps another comes from a scheduler that does not wait for the responses, so the
 * next bind is probably near. Its transaction can then carry the confirmations of earlier ones.
 * Binds themselves wait only while the API server is behind. */
static size_t take_batch(struct shk_loop *loop, struct shk_command **batch, bool *ret_over)
{
	struct shk_queue *queue = loop->options.queue;
	bool is_behind = loop->state->bindings.n >= SHK_MANY_BINDINGS;
	size_t n_binds;
	size_t n;

	if (loop->expects_bind && loop->jobs.n == 0)
		shk_queue_gather(queue, is_behind ? SHK_URGENCY_OTHER : SHK_URGENCY_BIND,
				 GATHER_MS);
	n = shk_queue_take(queue, batch, SHK_BATCH_MAX, wait_for(loop), ret_over);
	n_binds = count_binds(batch, n);
	loop->expects_bind = loop->state->live && n < SHK_BATCH_MAX && n_binds > 0 &&
			     n_binds + loop->state->bindings.n > 1;
	return n;
}

static void *loop_main(void *context)
{
	struct shk_loop *loop = context;
	struct shk_command *batch[SHK_BATCH_MAX];
	bool over = false;

	shk_thread_set_name("state");
	while (!over) {
		size_t n = take_batch(loop, batch, &over);

		follow_connector(loop);
		n = set_jobs_aside(loop, batch, n);
		if (n > 0) {
			loop->quiet = false;
			run(loop, batch, n);
		} else if (loop->jobs.n == 0) {
			idle(loop);
		}
		work_aside(loop);
	}
	shk_jobs_cancel(&loop->jobs, "stopping");
	note_seen(loop, true);
	return NULL;
}

struct shk_loop *shk_loop_new(struct shk_state *state, struct shk_ledger *ledger,
			      const struct shk_loop_options *options)
{
	struct shk_loop *loop = calloc(1, sizeof *loop);

	if (!loop)
		abort();
	loop->options = *options;
	loop->state = state;
	loop->term = shk_leader_term(options->kube);
	if (options->connector)
		loop->free_bytes = INT64_MAX;
	loop->env = (struct shk_env){
	    .ledger = ledger,
	    .uuid = shk_uuid,
	    .commit = options->commit ? options->commit : shk_ledger_commit,
	};
	(void)snprintf(loop->cluster_id, sizeof loop->cluster_id, "%s",
		       ledger ? shk_ledger_cluster_id(ledger) : "");
	if (pthread_mutex_init(&loop->published_lock, NULL) != 0)
		abort();
	make_room(loop);
	publish(loop);
	note_health(loop);
	if (pthread_create(&loop->thread, NULL, loop_main, loop) != 0)
		abort();
	return loop;
}

void shk_loop_free(struct shk_loop *loop)
{
	if (!loop)
		return;
	shk_queue_stop(loop->options.queue);
	if (pthread_join(loop->thread, NULL) != 0)
		abort();
	shk_command_free(loop->reload);
	shk_ledger_close(loop->env.ledger, shk_clock_wall_s());
	shk_edition_unref(loop->published);
	shk_state_free(loop->state);
	(void)pthread_mutex_destroy(&loop->published_lock);
	free(loop);
}
