/* state.h - the one place where anything changes: commands in, a new edition and answers out.
 *
 * _step has no threads, clock or I/O of its own but the ledger it is given, so that the same
 * inputs give the same outputs. A batch is one transaction: either all that it changed is
 * durable and published, or nothing is, and whoever built on it is told so. */
#ifndef SHIKIRI_STATE_STATE_H
#define SHIKIRI_STATE_STATE_H

#include "bindings.h"
#include "live.h"
#include "shikiri/ledger/ledger.h"
#include "shikiri/mirror/edition.h"
#include "shikiri/state/command.h"
#include "shikiri/state/sink.h"

#define SHK_BATCH_MAX ((size_t)64)

struct shk_reconcile_report; /* reconcile.h */

/* The ledger refused one write by a rule of its own; the file itself is well. */
bool shk_state_is_refusal(enum shk_status status);

struct shk_env {
	struct shk_ledger *ledger; /* NULL in a trial: only the world changes */
	int64_t now_s;
	int64_t now_ms;     /* boot clock */
	const char *paused; /* why GPU pods are refused although the view is ready, or NULL */
	bool is_in_gap;     /* the ledger may lack events since its last note: see gaps.h */
	bool is_caught_up;  /* the watch of a live cluster's pods is up to date */
	void (*uuid)(char ret_text[37]);
	/* shk_ledger_commit, or what a test puts in its place. */
	enum shk_status (*commit)(struct shk_ledger *ledger, struct shk_error *err);
};

struct shk_state {
	struct shk_edition *current;  /* reference */
	struct shk_live *live;        /* owned; NULL: the cluster is emulated */
	struct shk_bindings bindings; /* with the API server; empty where there is none */
	bool only_advises;            /* binds are refused */
	int64_t next_classes_ms;      /* classes of many allocations aren't found before */
	int64_t classes_looked_s;     /* for what time does to them */
	int64_t spending_looked_s;    /* for what budgets have come to */
	bool ledger_down;  /* the last transaction failed; nothing is written until a probe works */
	bool needs_reopen; /* and the file has to be opened again before */
	bool reads_resources; /* else no custom resource owns a document */
	bool has_policy_file; /* else the policy is the ledger's */
	bool is_unloaded;     /* another daemon may have changed the ledger since it was read */
};

/* What a step did besides answering. Everything lives in arena. */
struct shk_step_effects {
	struct shk_arena arena;
	const char **ended; /* UIDs whose holds end: bound or gone */
	size_t n_ended;
	size_t cap_ended;
	struct shk_op *ops; /* for the Bindings, in order */
	size_t n_ops;
	size_t cap_ops;
	struct shk_note *notes;
	size_t n_notes;
	size_t cap_notes;
	struct shk_error failure; /* of the ledger; status SHK_OK when there was none */
	struct shk_error refusal; /* of news that the ledger wouldn't take; likewise */
};

void shk_step_effects_init(struct shk_step_effects *effects);
void shk_step_effects_fini(struct shk_step_effects *effects);

/* Runs at most SHK_BATCH_MAX commands in order. Results are left in the commands; state->current
 * is another edition afterwards where something changed. */
void shk_state_step(struct shk_state *state, const struct shk_env *env,
		    struct shk_command *const *commands, size_t n,
		    struct shk_step_effects *effects);

/* Whether something ends by time, or is still to be done. */
bool shk_state_waits(const struct shk_state *state);
/* The same, or something ends after minutes, for which a tick each second is enough. */
bool shk_state_needs_ticks(const struct shk_state *state);

/* Tries to write after a failure; SHK_OK makes the view ready again. */
enum shk_status shk_state_probe(struct shk_state *state, const struct shk_env *env,
				struct shk_error *err) SHK_MUST_CHECK;
/* Brings the ledger's allocations together with a live cluster that has been listed: at start, and
 * when something could not be written. */
enum shk_status shk_state_reconcile(struct shk_state *state, const struct shk_env *env,
				    struct shk_reconcile_report *ret_report,
				    struct shk_error *err) SHK_MUST_CHECK;
/* Takes documents and allocations from a ledger that was opened again, where a transaction that
 * was answered as failed may stand after all. */
enum shk_status shk_state_recover(struct shk_state *state, const struct shk_env *env,
				  struct shk_error *err) SHK_MUST_CHECK;

/* Stops writing until the ledger is recovered. */
void shk_state_fail(struct shk_state *state, enum shk_status status);
/* Forgets allocations and Bindings, as a crash would, but keeps what the watches show. The ledger
 * must be down. */
void shk_state_unload(struct shk_state *state);
/* Starts again on a ledger that was just opened. On failure the ledger stays down. */
enum shk_status shk_state_restart(struct shk_state *state, const struct shk_env *env,
				  const struct shk_reload_input *files,
				  struct shk_error *err) SHK_MUST_CHECK;

#endif
