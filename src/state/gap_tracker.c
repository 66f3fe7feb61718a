#include "gap_tracker.h"

#include <stdio.h>

#include "gaps.h"
#include "shikiri/base/units.h"
#include "shikiri/ledger/gaps.h"

#define NOTE_EVERY_S    INT64_C(60)
#define MIN_CATCH_UP_MS INT64_C(3000)
#define MAX_CATCH_UP_MS INT64_C(30000)
#define FROZEN_MS       INT64_C(60000) /* between two looks: the process did not run */

static bool is_recording(const struct shk_state *state)
{
	return state->live && state->live->reconciled && !state->live->owes && !state->ledger_down;
}

/* A resumed watch does not say when its backlog ends. After a longer outage, kubelets have one too:
 * they retry a pod's status every 10 s. */
static int64_t catch_up_ms(int64_t outage_ms)
{
	if (outage_ms < MIN_CATCH_UP_MS)
		return MIN_CATCH_UP_MS;
	return outage_ms < MAX_CATCH_UP_MS ? outage_ms : MAX_CATCH_UP_MS;
}

void shk_gap_tracker_look(struct shk_gap_tracker *tracker, const struct shk_state *state,
			  const struct shk_kube_kind_health *pods, struct shk_env *env)
{
	bool is_broken =
	    pods->is_interrupted || pods->age_ms > state->current->policy->policy.staleness_ms;
	int64_t outage_ms = tracker->worked_ms > 0 ? env->now_ms - tracker->worked_ms : 0;
	int64_t until_ms = env->now_ms + catch_up_ms(outage_ms);

	if ((is_broken || outage_ms > FROZEN_MS) && until_ms > tracker->behind_until_ms)
		tracker->behind_until_ms = until_ms;
	if (!is_broken || tracker->worked_ms == 0)
		tracker->worked_ms = env->now_ms;
	tracker->heard_s = env->now_s - pods->age_ms / 1000;
	env->is_caught_up = env->now_ms >= tracker->behind_until_ms && state->live->missing.n == 0;
	env->is_in_gap = env->is_in_gap || !env->is_caught_up || !is_recording(state);
}

static enum shk_status record_gap(struct shk_ledger *ledger, struct shk_period gap,
				  struct shk_error *err)
{
	char from[32];
	char reason[96];
	const struct shk_ledger_audit row = {.actor = "shikirid",
					     .source = "",
					     .verb = "gap",
					     .object = "Ledger",
					     .request_id = "",
					     .reason = reason};

	(void)snprintf(reason, sizeof reason, "the cluster was not recorded since %s",
		       shk_time_print(gap.from_s, from, sizeof from));
	return shk_ledger_gap_add(ledger, gap, err) ? err->status
						    : shk_ledger_audit(ledger, &row, err);
}

static enum shk_status write_note(const struct shk_env *env, int64_t seen_s, struct shk_error *err)
{
	const struct shk_period gap = shk_gap_period(env);
	enum shk_status status = shk_ledger_begin(env->ledger, env->now_s, err);

	if (!status && gap.to_s - gap.from_s > SHK_LONG_GAP_S)
		status = record_gap(env->ledger, gap, err);
	if (!status)
		status = shk_ledger_seen_put(env->ledger, seen_s, err);
	if (!status)
		status = env->commit(env->ledger, err);
	if (status)
		shk_ledger_rollback(env->ledger);
	return status;
}

enum shk_status shk_gap_tracker_note(const struct shk_gap_tracker *tracker,
				     const struct shk_state *state, bool is_stopping,
				     struct shk_env *env, struct shk_error *err)
{
	enum shk_status status = SHK_OK;
	int64_t noted_s;

	if (!is_recording(state) || !env->is_caught_up)
		return SHK_OK;
	noted_s = shk_ledger_seen_s(env->ledger);
	/* No charge ends before the note, so the periodic one waits for those that are due. */
	if (env->is_in_gap || is_stopping || noted_s > env->now_s)
		status = write_note(env, env->now_s, err);
	else if (env->now_s - noted_s >= NOTE_EVERY_S && tracker->heard_s > noted_s &&
		 !shk_edition_has_losses_due(state->current, env->now_s))
		status = write_note(env, tracker->heard_s, err);
	env->is_in_gap = status != SHK_OK;
	return status;
}

enum shk_status shk_gap_note_step(const struct shk_step *step, struct shk_error *err)
{
	const struct shk_env *env = step->env;

	if (!step->writing || env->is_in_gap || !env->is_caught_up ||
	    shk_ledger_seq(env->ledger) == step->state->current->view.ledger_seq)
		return SHK_OK;
	return shk_ledger_seen_put(env->ledger, env->now_s, err);
}
