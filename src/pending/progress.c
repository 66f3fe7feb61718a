/* progress.c - the evidence that kube-scheduler will not place a pod in its turn.
 *
 * kube-scheduler tries one pod at a time, by priority and then in the order in which the pods last
 * entered its queue. It waits for each status update. So time alone shows nothing: behind a backlog
 * or a slow API server, a pod can wait for minutes to be tried. */
#include "planning.h"

static bool has_new_message(const struct planning *p, const struct shk_member *member)
{
	const struct entry *previous = entry_of(member)->previous;
	const struct shk_member *old =
	    previous && !previous->pub.group ? previous->members : shk_member_previous(p, member);

	return old && old->pod != member->pod &&
	       !shk_str_equals(old->pod->scheduler_says, member->pod->scheduler_says);
}

/* A pod that fails kube-scheduler's own filters does not reach ours. Only its message shows the
 * attempt. */
void shk_progress_observe(struct planning *p)
{
	const struct shk_plan_state *previous =
	    p->input->previous ? p->input->previous->state : NULL;
	bool has_turns = previous && previous->n_asides > previous->n_reservations;

	p->state->busy_ms = shk_max(p->input->filtered.at_ms, previous ? previous->busy_ms : 0);
	for (size_t i = 0; i < p->state->n_members && has_turns; i++) {
		if (has_new_message(p, &p->state->members[i])) {
			p->state->busy_ms = p->input->now_ms;
			return;
		}
	}
}

/* Filter rejects the members that were offered their nodes until the others have been too. */
static bool waits_for_members(struct planning *p, const struct shk_member *member)
{
	return shk_member_awaits_leader(p, member) ||
	       (entry_of(member)->previous->pub.awaits_offers && shk_refusals_may_use(p, member));
}

/* An attempt failed that began after kube-scheduler knew of the room. */
static bool was_refused(struct planning *p, const struct shk_member *member,
			const struct shk_attempts *attempts)
{
	const struct entry_history *history = &entry_of(member)->history;

	if (attempts->rejected_ms < history->began_ms)
		return member->pod->is_unschedulable && has_new_message(p, member) &&
		       !waits_for_members(p, member);
	return attempts->rejected_ms > shk_max(attempts->nudged_ms, history->nudged_ms) &&
	       !waits_for_members(p, member);
}

/* It has tried a pod that was behind the entry in its queue, after the entry's backoff. */
static bool was_passed_over(const struct planning *p, const struct entry *entry, int64_t queued_ms)
{
	const struct shk_filter_call *call = &p->input->filtered;

	queued_ms += p->input->slack_ms;
	return call->priority <= entry->pub.priority && call->queued_ms > queued_ms &&
	       call->at_ms >= queued_ms + SCHEDULER_BACKOFF_MS;
}

/* An attempt that changes no message and does not reach filter cannot be seen. */
static bool is_idle(const struct planning *p, int64_t since_ms)
{
	return p->input->now_ms - shk_max(since_ms, p->state->busy_ms) >=
	       QUIET_MS + p->input->slack_ms + SILENT_ATTEMPT_MS * (int64_t)p->state->n_members;
}

bool shk_progress_has_failed(struct planning *p, const struct entry *entry)
{
	int64_t queued_ms = entry->history.nudged_ms;
	/* Part of a group runs, so its other members get more time. */
	int64_t patience_ms = entry->is_partial ? SHORT_TURN_MS : 0;

	for (size_t i = 0; i < entry->pub.n_members; i++) {
		const struct shk_member *member = &entry->members[i];
		const struct shk_attempts attempts = attempts_of(p, member);

		if (was_refused(p, member, &attempts))
			return true;
		queued_ms = shk_max(queued_ms, attempts.rejected_ms);
		/* After an error, kube-scheduler waits out the backoff even if it is idle. */
		if (member->pod->has_scheduler_error)
			patience_ms = shk_max(patience_ms, SCHEDULER_BACKOFF_MS);
	}
	return was_passed_over(p, entry, queued_ms) ||
	       (is_idle(p, entry->history.nudged_ms) &&
		p->input->now_ms - entry->history.nudged_ms >= patience_ms + p->input->slack_ms);
}
