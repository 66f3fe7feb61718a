#include "queue_sim.h"

#include <stdlib.h>
#include <string.h>

#include "shikiri/base/clock.h"

#define ROUND_MS 10

static int by_uid(const void *a, const void *b)
{
	return strcmp(((const struct shk_hold *)a)->uid, ((const struct shk_hold *)b)->uid);
}

static bool is_claimed(const struct shk_edition *edition, const struct shk_hold *hold)
{
	return edition->n_claims > 0 &&
	       bsearch(hold, edition->claims, edition->n_claims, sizeof *hold, by_uid);
}

struct shk_moment qsim_moment(struct qsim *sim)
{
	const struct shk_edition *edition = sim->edition;
	struct shk_hold *holds =
	    SHK_NEW_ARRAY(&sim->scratch, sim->binding.n + edition->n_claims, struct shk_hold);
	size_t n = 0;

	for (; n < edition->n_claims; n++)
		holds[n] = edition->claims[n];
	for (size_t i = 0; i < sim->binding.n; i++) {
		const struct qsim_pod *pod = sim->binding.items[i];

		if (pod->hold.uid && !is_claimed(edition, &pod->hold))
			holds[n++] = pod->hold;
	}
	qsort(holds, n, sizeof *holds, by_uid);
	return (struct shk_moment){.now_s = qsim_wall_s(sim), .holds = holds, .n_holds = n};
}

/* --- the planner ---------------------------------------------------------------------------- */

static struct shk_attempts attempts_of(void *sim, const char *uid)
{
	return qsim_pod(sim, uid)->attempts;
}

static void nudge(struct qsim *sim, const struct shk_entry *entry)
{
	for (size_t i = 0; i < entry->n_members; i++) {
		struct qsim_pod *pod;

		if (!entry->members[i].needs_nudge)
			continue;
		pod = qsim_pod(sim, entry->members[i].pod->uid);
		pod->attempts.nudged_ms = sim->now_ms;
		if (!qsim_chance(sim, sim->noise.lost_nudge) && sim->fault != QSIM_FAULT_NO_NUDGES)
			pod->is_active = true;
	}
}

struct shk_pending_input qsim_input(struct qsim *sim, const struct shk_moment *moment)
{
	return (struct shk_pending_input){
	    .edition = sim->edition,
	    .moment = moment,
	    .now_ms = sim->now_ms,
	    .previous = sim->plan,
	    .filtered = sim->filtered,
	    .may_evict = sim->may_evict,
	    .attempts = attempts_of,
	    .context = sim,
	};
}

void qsim_plan(struct qsim *sim)
{
	const struct shk_moment moment = qsim_moment(sim);
	const struct shk_pending_input input = qsim_input(sim, &moment);
	int64_t from_us = shk_clock_thread_us();

	sim->plan = shk_pending_plan_new(&input);
	sim->planning_us += shk_clock_thread_us() - from_us;
	sim->n_plans++;
	shk_pending_plan_unref(input.previous);
	sim->needs_plan = sim->is_plan_used = false;
	sim->n_lapsed += sim->plan->n_lapsed;
	for (size_t i = 0; i < sim->plan->n_entries; i++)
		nudge(sim, sim->plan->entries[i]);
}

static int64_t plan_due_ms(const struct qsim *sim)
{
	const struct shk_pending_plan *plan = sim->plan;
	int64_t refresh_ms = plan->made_ms + sim->refresh_ms;

	for (size_t i = 0; i < plan->n_entries && !sim->is_plan_used; i++) {
		if (plan->entries[i]->state > SHK_ENTRY_BLOCKED)
			return plan->next_ms;
	}
	return plan->next_ms > refresh_ms ? plan->next_ms : refresh_ms;
}

void qsim_restart(struct qsim *sim)
{
	for (size_t i = 0; i < sim->pods.n; i++) {
		struct qsim_pod *pod = sim->pods.items[i];

		pod->attempts = (struct shk_attempts){0};
		pod->hold.uid = NULL;
	}
	shk_pending_plan_unref(sim->plan);
	sim->plan = NULL;
	sim->filtered = (struct shk_filter_call){0};
	qsim_publish(sim);
	qsim_plan(sim);
}

/* --- filter --------------------------------------------------------------------------------- */

/* kube-scheduler sends only the nodes that have enough free devices. */
static struct shk_question ask_about(struct qsim *sim, const struct qsim_request *request)
{
	struct shk_candidate *candidates =
	    SHK_NEW_ARRAY(&sim->scratch, sim->n_nodes, struct shk_candidate);
	size_t n = 0;

	for (size_t i = 0; i < sim->n_nodes; i++) {
		const struct qsim_node *node = &sim->nodes[i];

		if (node->kind == request->kind && !node->is_cordoned &&
		    (!request->product || strcmp(request->product, node->product) == 0) &&
		    node->used + request->devices <= node->devices)
			candidates[n++] =
			    (struct shk_candidate){node->name, sim->edition->view.nodes[i]};
	}
	return (struct shk_question){.candidates = candidates, .n = n, .n_ranked = 1};
}

static void keep_hold(struct qsim *sim, struct qsim_pod *pod, const struct shk_decision *decision,
		      const struct shk_node *node)
{
	struct shk_claim claim;

	if (!shk_edition_pod(sim->edition, pod->pod.uid))
		return;
	shk_claim_build(&sim->edition->view, &pod->pod, &sim->holds, &claim);
	pod->hold = shk_hold_make(&claim, &decision->identity, node, &sim->holds);
	sim->needs_plan = true;
}

static void note_rejection(struct qsim *sim, struct qsim_pod *pod,
			   const struct shk_question *question, const struct shk_decision *decision)
{
	pod->attempts.rejected_ms = sim->now_ms;
	pod->attempts.was_queued = false;
	for (size_t i = 0; question->is_withheld && i < decision->n; i++)
		pod->attempts.was_queued |= decision->verdicts[i].reason == question->withheld_for;
	sim->needs_plan |= pod->attempts.nudged_ms > 0;
}

/* The best candidate, or NULL. */
static const struct shk_candidate *filter(struct qsim *sim, struct qsim_pod *pod,
					  struct shk_question question)
{
	const struct shk_moment moment = qsim_moment(sim);
	const struct shk_view *view = &sim->edition->view;
	struct shk_decision decision;
	struct shk_claim claim;

	shk_claim_build(view, &pod->pod, &sim->scratch, &claim);
	question.claim = &claim;
	sim->filtered =
	    (struct shk_filter_call){sim->now_ms, pod->attempts.rejected_ms, claim.priority};
	if (sim->fault == QSIM_FAULT_NO_CHECKS)
		return question.candidates;
	if (sim->fault != QSIM_FAULT_NO_WITHHOLD)
		shk_pending_withhold(sim->plan, sim->edition, &moment, &sim->scratch, &question);
	shk_decide(view, &moment, &question, &sim->scratch, &decision);
	if (decision.n_feasible == 0) {
		note_rejection(sim, pod, &question, &decision);
		return NULL;
	}
	keep_hold(sim, pod, &decision, question.candidates[decision.order[0]].node);
	return &question.candidates[decision.order[0]];
}

/* --- kube-scheduler ------------------------------------------------------------------------- */

static void finish_bind(struct qsim *sim, struct qsim_pod *pod)
{
	qsim_list_remove(&sim->binding, pod);
	pod->hold.uid = NULL;
	if (!qsim_bind(sim, pod, pod->node)) {
		pod->node->used -= pod->job->request.devices;
		pod->node = NULL;
		pod->is_active = true;
		qsim_list_add(sim, &sim->pending, pod);
		sim->retries_all = true;
	}
	qsim_publish(sim);
	if (sim->binding.n == 0)
		shk_arena_reset(&sim->holds);
}

/* Returns whether filter rejected the pod. */
static bool try_pod(struct qsim *sim, struct qsim_pod *pod)
{
	const struct shk_question question = ask_about(sim, &pod->job->request);
	const struct shk_candidate *best;

	pod->is_active = false;
	if (question.n == 0 || pod->job->request.is_unplaceable)
		return false;
	best = filter(sim, pod, question);
	if (!best)
		return true;
	pod->node = &sim->nodes[shk_edition_node_index(sim->edition, best->name)];
	if (sim->on_pass)
		sim->on_pass(sim, pod, pod->node);
	pod->node->used += pod->job->request.devices;
	qsim_list_remove(&sim->pending, pod);
	qsim_list_add(sim, &sim->binding, pod);
	if (!qsim_chance(sim, sim->noise.slow_bind) && shk_edition_pod(sim->edition, pod->pod.uid))
		finish_bind(sim, pod);
	return false;
}

static bool has_free_device(const struct qsim *sim)
{
	for (size_t i = 0; i < sim->n_nodes; i++) {
		if (sim->nodes[i].used < sim->nodes[i].devices)
			return true;
	}
	return false;
}

static int by_youth(const void *a, const void *b)
{
	return strcmp((*(struct qsim_pod *const *)b)->pod.uid,
		      (*(struct qsim_pod *const *)a)->pod.uid);
}

/* Tries the pods in random order, or the oldest first. Those not yet drawn stay in front of the
 * list. */
static void schedule(struct qsim *sim)
{
	bool retries_all = sim->retries_all;
	bool has_room = has_free_device(sim);
	size_t n_failed = 0;

	sim->retries_all = false;
	if (sim->retries_oldest_first && sim->pending.n > 1)
		qsort(sim->pending.items, sim->pending.n, sizeof(void *), by_youth);
	for (size_t n = sim->pending.n; n > 0; n--) {
		size_t drawn =
		    sim->retries_oldest_first ? n - 1 : (size_t)qsim_pick(sim, (int64_t)n);
		struct qsim_pod *pod = sim->pending.items[drawn];
		bool is_active = pod->is_active;

		sim->pending.items[drawn] = sim->pending.items[n - 1];
		sim->pending.items[n - 1] = pod;
		pod->is_active = false;
		if (!has_room || (!is_active && !retries_all))
			continue;
		shk_arena_reset(&sim->scratch);
		if (try_pod(sim, pod) && !is_active && ++n_failed == sim->max_retries)
			retries_all = false;
		if (pod->node)
			has_room = has_free_device(sim);
	}
}

static int64_t end_of(const struct qsim *sim, const struct qsim_job *job)
{
	int64_t end_ms = job->started_ms + job->request.duration_ms;

	return sim->step_ms > 0 ? (end_ms + sim->step_ms / 2) / sim->step_ms * sim->step_ms
				: end_ms;
}

/* Whether exactly the pods with a turn were bound, each on the node of its turn. */
static bool went_as_planned(const struct qsim *sim)
{
	const struct shk_pending_plan *plan = sim->plan;
	size_t n_left = 0;

	for (size_t i = 0; i < plan->n_entries; i++) {
		const struct shk_entry *entry = plan->entries[i];

		for (size_t k = 0; k < entry->n_members && entry->state > SHK_ENTRY_BLOCKED; k++) {
			const struct shk_member *member = &entry->members[k];
			const struct qsim_pod *pod = qsim_pod(sim, member->pod->uid);

			if (!member->turn || !pod->is_bound ||
			    strcmp(pod->node->name, member->turn->node) != 0)
				return false;
		}
		n_left += entry->state > SHK_ENTRY_BLOCKED ? 0 : entry->n_members;
	}
	return n_left == sim->pending.n;
}

static void run_round(struct qsim *sim)
{
	shk_arena_reset(&sim->scratch);
	for (size_t i = sim->running.n; i-- > 0;) {
		if (end_of(sim, sim->running.items[i]) <= sim->now_ms)
			qsim_end(sim, sim->running.items[i]);
	}
	for (size_t i = sim->binding.n; i-- > 0;) {
		if (!qsim_chance(sim, sim->noise.slow_bind))
			finish_bind(sim, sim->binding.items[i]);
	}
	if (!qsim_chance(sim, sim->noise.stale_edition))
		qsim_publish(sim);
	sim->needs_plan |= sim->plan && plan_due_ms(sim) <= sim->now_ms;
	if (!sim->plan || (sim->needs_plan && !qsim_chance(sim, sim->noise.stale_plan)))
		qsim_plan(sim);
	schedule(sim);
	if (sim->step_ms > 0 && sim->needs_plan && went_as_planned(sim)) {
		sim->needs_plan = false;
		sim->is_plan_used = true;
	}
}

static int64_t next_event_ms(const struct qsim *sim, int64_t until_ms)
{
	int64_t due_ms = plan_due_ms(sim);
	int64_t next_ms = due_ms < until_ms ? due_ms : until_ms;

	if (sim->world.next || sim->needs_plan || sim->retries_all || sim->binding.n > 0)
		return sim->now_ms;
	for (size_t i = 0; i < sim->running.n; i++) {
		if (end_of(sim, sim->running.items[i]) < next_ms)
			next_ms = end_of(sim, sim->running.items[i]);
	}
	return next_ms;
}

void qsim_run(struct qsim *sim, int64_t until_ms)
{
	while (sim->now_ms < until_ms) {
		int64_t wake_ms;
		int64_t rest_ms;

		run_round(sim);
		wake_ms = sim->on_round ? sim->on_round(sim) : until_ms;
		rest_ms = next_event_ms(sim, wake_ms < until_ms ? wake_ms : until_ms) - sim->now_ms;
		if (rest_ms > ROUND_MS && sim->on_rest)
			sim->on_rest(sim, rest_ms);
		sim->now_ms += rest_ms > ROUND_MS ? rest_ms : ROUND_MS;
	}
}
