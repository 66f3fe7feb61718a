/* lapses.c - the life of a turn: its pods are nudged, and it lapses if they do not come.
 *
 * kube-scheduler may refuse a pod for a reason that shikiri cannot see. The pod then avoids the
 * nodes that it was not offered, or backs off if there are none.
 * Each lapse that kept others waiting also adds to a debt of its tenant, which time pays off. While
 * the debt is high, the tenant's turns take only what no other tenant wants.
 * A tenant can keep kube-scheduler busy, and so make its own turns long. Each long turn that is not
 * used therefore shortens that tenant's next ones. */
#include "planning.h"

#define MOST_DOUBLINGS 6  /* of the backoff */
#define RESERVED_TURNS 3  /* an entry that has drained nodes gets so many in a row */
#define WASTE_FACTOR   10 /* a turn's wasted time is paid off in so many times as long */

bool shk_entry_backs_off(const struct planning *p, const struct entry *entry)
{
	return entry->is_denied || p->input->now_ms < entry->history.backoff_ms;
}

/* kube-scheduler 1.37 retries a native gang only when its own backoff ends, whatever the nudges.
 * Filter passes no group without a turn, so the attempts could miss every turn. A group whose
 * Bindings were refused needs a turn too, to find out whether they still are. */
bool shk_entry_is_awaited(const struct planning *p, const struct entry *entry)
{
	return (entry->is_denied && entry->pub.group) ||
	       (shk_entry_backs_off(p, entry) && entry->history.was_absent &&
		is_native_gang(&entry->pub));
}

bool shk_tenant_backs_off(const struct planning *p, const struct tenant *tenant)
{
	return tenant->debt_ms - p->input->now_ms > HIGH_DEBT_MS;
}

/* --- turns that have lapsed ------------------------------------------------------------------- */

static void charge(const struct planning *p, struct tenant *tenant, int64_t debt_ms)
{
	int64_t now_ms = p->input->now_ms;

	tenant->debt_ms = shk_max(tenant->debt_ms, now_ms) + debt_ms;
	if (tenant->debt_ms > now_ms + MOST_DEBT_MS)
		tenant->debt_ms = now_ms + MOST_DEBT_MS;
}

static void end_turn(struct entry_history *history)
{
	history->began_ms = history->turn_ms = history->nudged_ms = 0;
}

static int64_t longest_turn_ms(const struct planning *p, const struct tenant *tenant)
{
	return SHK_LONGEST_TURN_MS - shk_max(tenant->waste_ms - p->input->now_ms, 0) / WASTE_FACTOR;
}

static bool has_lapsed(struct planning *p, const struct entry *entry)
{
	const struct entry_history *history = &entry->history;
	int64_t now_ms = p->input->now_ms;

	if (!entry->previous || history->began_ms == 0 ||
	    (!entry->pub.group && history->held_ms > 0))
		return false;
	if (now_ms - history->began_ms >= longest_turn_ms(p, entry->tenant))
		return true;
	return history->nudged_ms > 0 &&
	       now_ms - history->nudged_ms >= SHK_TURN_MS + p->input->slack_ms &&
	       shk_progress_has_failed(p, entry);
}

/* A partly bound group loses its turn only for nodes that it was not offered. */
static void lapse(struct planning *p, struct entry *entry)
{
	struct entry_history *history = &entry->history;
	int64_t doublings = history->n_lapses < MOST_DOUBLINGS ? history->n_lapses : MOST_DOUBLINGS;
	int64_t now_ms = p->input->now_ms;
	bool is_refused = shk_refusals_record(p, entry);

	if (entry->is_partial && !is_refused)
		return;
	p->plan->n_lapsed++;
	if (entry->previous->force == FORCE_ON_ALL)
		charge(p, entry->tenant, history->n_lapses == 0 ? FIRST_DEBT_MS : LATER_DEBT_MS);
	end_turn(history);
	history->lapsed_ms = now_ms;
	history->was_absent = history->held_ms == 0;
	if (++history->n_lapses < RESERVED_TURNS && entry->reserving.is_active)
		return;
	if (!is_refused)
		history->backoff_ms = now_ms + (BACKOFF_MS << doublings);
	shk_reserve_give_up(p, entry);
}

/* The scheduler has since offered nodes, and shikiri itself rejected them. */
static bool was_tried_again(const struct planning *p, const struct entry *entry)
{
	const struct shk_attempts attempts = attempts_of(p, &entry->members[0]);

	return !attempts.was_queued && attempts.rejected_ms > entry->history.lapsed_ms;
}

/* Otherwise a tenant could keep a GPU idle by replacing its pods before their turns lapse. */
static void charge_deleted(struct planning *p, const struct shk_plan_state *previous)
{
	for (size_t i = 0; i < previous->n_asides; i++) {
		const struct entry *old = previous->asides[i].entry;
		const char *uid = old->members[0].pod->uid;
		const struct shk_pod_object *pod = shk_edition_pod(p->input->edition, uid);

		if (old->force == FORCE_ON_ALL && old->history.held_ms == 0 &&
		    p->input->previous->has_blocked && !shk_edition_alloc(p->input->edition, uid) &&
		    (!pod || (pod->pod.deleting && !pod->pod.node_name)))
			charge(p, shk_entries_tenant(p, old->tenant->name), LATER_DEBT_MS);
	}
}

void shk_lapses_inherit_debts(struct planning *p)
{
	const struct shk_pending_plan *previous = p->input->previous;

	if (!previous || !p->state->has_scheduler)
		return;
	for (size_t i = 0; i < previous->state->n_tenants; i++) {
		const struct tenant *old = previous->state->tenants[i];
		struct tenant *tenant;

		if (shk_max(old->debt_ms, old->waste_ms) <= p->input->now_ms)
			continue;
		tenant = shk_entries_tenant(p, old->name);
		tenant->debt_ms = old->debt_ms;
		tenant->waste_ms = old->waste_ms;
		tenant->wasted_ms = old->wasted_ms;
	}
	charge_deleted(p, previous->state);
}

/* Such a pod passes filter in each turn, so none of its turns lapses. */
static bool is_denied(const struct planning *p, const struct entry *entry)
{
	for (size_t i = 0; i < entry->pub.n_members; i++) {
		const struct shk_attempts attempts = attempts_of(p, &entry->members[i]);

		if (attempts.n_denials >= RESERVED_TURNS &&
		    p->input->now_ms - attempts.denied_ms < DENIED_MS)
			return true;
	}
	return false;
}

void shk_lapses_count(struct planning *p)
{
	for (size_t i = 0; i < p->state->n_entries && p->state->has_scheduler; i++) {
		struct entry *entry = &p->state->entries[i];

		entry->is_denied = is_denied(p, entry);
		if (p->input->is_paused)
			end_turn(&entry->history);
		/* Filter has rejected the members so far, so their turn begins again. */
		if (entry->previous && entry->previous->pub.awaits_offers &&
		    !shk_refusals_await_offers(p, entry))
			entry->history.turn_ms = entry->history.nudged_ms = 0;
		if (has_lapsed(p, entry))
			lapse(p, entry);
		else if (shk_entry_backs_off(p, entry) && was_tried_again(p, entry))
			entry->history.backoff_ms = 0;
		if (shk_entry_is_awaited(p, entry) &&
		    (entry->history.held_ms > 0 || entry->is_partial))
			entry->history.backoff_ms = 0;
		entry->pub.has_lapsed = entry->is_denied || entry->history.n_lapses > 0;
	}
}

/* --- turns that go on ------------------------------------------------------------------------- */

/* A nudge of a pod in the scheduler's active queue costs a write, and can conflict with its
 * Binding.
 */
static int64_t first_nudge_ms(const struct planning *p, const struct entry *entry,
			      const struct shk_member *member, const struct shk_attempts *attempts)
{
	int64_t overdue_ms = entry->history.turn_ms + UNTRIED_MS;
	bool is_new = (p->moment.now_s - member->pod->created_s) * 1000 < UNTRIED_MS;
	int64_t busy_ms = p->state->busy_ms;
	int64_t quiet_ms = busy_ms > 0 ? busy_ms + BUSY_MS + p->input->slack_ms : 0;

	if (attempts->rejected_ms > 0 || attempts->nudged_ms > 0 || member->pod->scheduler_says)
		return 0;
	if (entry->force == FORCE_ON_ALL && p->plan->has_blocked && quiet_ms > overdue_ms)
		return overdue_ms;
	return shk_max(quiet_ms, is_new ? overdue_ms : 0);
}

/* Returns when the member was last nudged in this turn; 0: it was not. */
static int64_t schedule_nudge(struct planning *p, const struct entry *entry,
			      struct shk_member *member)
{
	const struct shk_attempts attempts = attempts_of(p, member);
	const struct entry_history *history = &entry->history;
	int64_t now_ms = p->input->now_ms;
	bool was_nudged = attempts.nudged_ms >= history->turn_ms;
	int64_t slack_ms = p->input->slack_ms;
	int64_t due_ms = INT64_MAX;

	if (!was_nudged)
		due_ms = first_nudge_ms(p, entry, member, &attempts);
	else if (entry->is_partial) /* this turn rarely lapses */
		due_ms = attempts.nudged_ms + 2 * SHK_TURN_MS + slack_ms;
	else if (attempts.rejected_ms > attempts.nudged_ms &&
		 (history->nudged_ms == 0 ||
		  now_ms - history->nudged_ms < SHK_TURN_MS / 2 + slack_ms))
		due_ms = attempts.nudged_ms + RETRY_MS + slack_ms / 2; /* it met an outdated view */
	member->needs_nudge = now_ms >= due_ms;
	shk_plan_expire_at(p, member->needs_nudge ? now_ms + RETRY_MS : due_ms);
	return was_nudged ? attempts.nudged_ms : 0;
}

static void schedule_turn(struct planning *p, struct entry *entry)
{
	struct entry_history *history = &entry->history;
	bool are_all_nudged = true;
	int64_t last_ms = 0;

	for (size_t i = 0; i < entry->pub.n_members; i++) {
		struct shk_member *member = &entry->members[i];
		const struct shk_hold *hold = shk_moment_hold(p->input->moment, member->pod->uid);
		int64_t nudged_ms = has_passed_filter(member, hold)
					? history->held_ms
					: schedule_nudge(p, entry, member);

		are_all_nudged = are_all_nudged && nudged_ms > 0;
		last_ms = shk_max(last_ms, nudged_ms);
	}
	if (!entry->pub.group && history->held_ms > 0) {
		end_turn(history); /* the next turn follows the hold */
		shk_plan_expire_at(p, history->held_ms + SHK_TURN_MS);
		return;
	}
	if (history->nudged_ms == 0 && are_all_nudged)
		history->nudged_ms = last_ms;
	if (history->nudged_ms > 0)
		shk_plan_expire_at(
		    p, shk_max(history->nudged_ms + SHK_TURN_MS, p->input->now_ms + RETRY_MS / 2));
}

void shk_lapses_schedule(struct planning *p)
{
	for (size_t i = 0; i < p->state->n_entries && p->state->has_scheduler; i++) {
		struct entry *entry = &p->state->entries[i];

		shk_plan_expire_at(p, entry->history.backoff_ms);
		shk_plan_expire_at(p, entry->tenant->debt_ms - HIGH_DEBT_MS);
		entry->pub.awaits_offers =
		    entry->pub.state == SHK_ENTRY_TURN && shk_refusals_await_offers(p, entry);
		if (entry->pub.awaits_offers) /* a filter call is no news for the planner */
			shk_plan_expire_at(p, p->input->now_ms + RETRY_MS / 2);
		if (entry->pub.state == SHK_ENTRY_BLOCKED)
			entry->history.blocked_ms = p->input->now_ms;
		if (entry->pub.state != SHK_ENTRY_TURN || shk_entry_is_awaited(p, entry) ||
		    entry->awaits_claim) {
			end_turn(&entry->history);
			continue;
		}
		if (entry->history.began_ms == 0)
			entry->history.began_ms = p->input->now_ms;
		if (entry->history.turn_ms == 0)
			entry->history.turn_ms = p->input->now_ms;
		schedule_turn(p, entry);
		shk_plan_expire_at(p, entry->history.began_ms + longest_turn_ms(p, entry->tenant));
	}
}

/* Whether the entry of the previous plan still has its turn, or a member has passed filter. */
static bool was_kept_or_used(const struct planning *p, const struct entry *old)
{
	for (size_t i = 0; i < old->pub.n_members; i++) {
		const char *uid = old->members[i].pod->uid;
		const struct shk_member *member = shk_pending_member(p->plan, uid);
		const struct entry_history *history = member ? &entry_of(member)->history : NULL;

		if (history ? history->began_ms == old->history.began_ms || history->held_ms > 0
			    : shk_edition_alloc(p->input->edition, uid) != NULL)
			return true;
	}
	return false;
}

void shk_lapses_charge_waste(struct planning *p)
{
	const struct shk_pending_plan *previous = p->input->previous;
	int64_t now_ms = p->input->now_ms;

	for (size_t i = 0; previous && !p->input->is_paused && i < previous->state->n_asides; i++) {
		const struct entry *old = previous->state->asides[i].entry;
		int64_t from_ms = old->history.began_ms + SHORT_TURN_MS;
		int64_t most_ms = now_ms + WASTE_FACTOR * (SHK_LONGEST_TURN_MS - SHORT_TURN_MS);
		struct tenant *tenant;

		if (old->history.began_ms == 0 || from_ms >= now_ms || old->force != FORCE_ON_ALL ||
		    was_kept_or_used(p, old))
			continue;
		tenant = shk_entries_tenant(p, old->tenant->name);
		from_ms = shk_max(from_ms, tenant->wasted_ms); /* turns that overlap count once */
		tenant->wasted_ms = now_ms;
		tenant->waste_ms =
		    shk_max(tenant->waste_ms, now_ms) + WASTE_FACTOR * (now_ms - from_ms);
		tenant->waste_ms = tenant->waste_ms < most_ms ? tenant->waste_ms : most_ms;
	}
}
