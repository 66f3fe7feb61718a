#include "shikiri/pending/plan.h"

#include <assert.h>
#include <stdlib.h>

#include "planning.h"

static void free_plan(struct shk_object *object)
{
	struct shk_pending_plan *plan = (struct shk_pending_plan *)object;

	for (size_t i = 0; i < plan->state->n_allocs; i++)
		shk_object_unref(&plan->state->allocs[i]->head);
	shk_edition_unref(plan->edition->self);
	shk_arena_fini(&plan->state->arena);
	free(plan);
}

const struct shk_pending_plan *shk_pending_plan_ref(const struct shk_pending_plan *plan)
{
	(void)shk_object_ref(plan->state->head);
	return plan;
}

void shk_pending_plan_unref(const struct shk_pending_plan *plan)
{
	if (plan)
		shk_object_unref(plan->state->head);
}

const struct shk_member *shk_pending_member(const struct shk_pending_plan *plan, const char *uid)
{
	uint32_t at;

	return shk_map_find(&plan->state->member_by_uid, uid, &at) ? &plan->state->members[at]
								   : NULL;
}

bool shk_pending_defers(const struct shk_pending_plan *plan, const char *uid)
{
	const struct shk_member *member = plan ? shk_pending_member(plan, uid) : NULL;

	return member && member->turn && member->turn->is_deferred && plan->state->has_scheduler;
}

/* After a restart, only its nomination shows that the pod has passed filter. */
bool shk_pending_has_lost_group(const struct shk_pending_plan *plan, const char *uid)
{
	const struct shk_member *member = plan ? shk_pending_member(plan, uid) : NULL;
	const struct shk_entry *entry = member ? member->entry : NULL;

	return entry && entry->group && member->pod->volumes && !entry->has_started &&
	       !is_native_gang(entry) &&
	       (entry_of(member)->history.held_ms > 0 || member->pod->nominated_node) &&
	       (entry->state == SHK_ENTRY_BLOCKED || entry->state == SHK_ENTRY_UNFIT);
}

const struct shk_alloc *shk_member_place(const struct shk_member *member)
{
	const struct shk_entry *entry = member->entry;

	return entry->reservation.n > 0 ? entry->reservation.places[member - entry->members].alloc
					: member->turn;
}

void shk_plan_add_aside(struct planning *p, const struct entry *entry, bool is_reservation)
{
	struct shk_plan_state *state = p->state;

	state->asides = shk_arena_grow(&state->arena, state->asides, state->n_asides,
				       &state->cap_asides, sizeof *state->asides);
	state->asides[state->n_asides++] = (struct aside){entry, is_reservation};
	state->n_reservations += is_reservation;
}

void shk_plan_expire_at(struct planning *p, int64_t at_ms)
{
	if (at_ms > p->input->now_ms && at_ms < p->plan->next_ms)
		p->plan->next_ms = at_ms;
}

/* --- entries that keep a place ---------------------------------------------------------------- */

/* A group that has started lacks its members since its first bind, or since they were created. */
static bool is_partly_bound(struct planning *p, struct entry *entry)
{
	int64_t since_s =
	    entry->pub.since_s > entry->started_s ? entry->pub.since_s : entry->started_s;
	int64_t left_ms =
	    p->view->policy->queue.group_timeout_ms - (p->moment.now_s - since_s) * 1000;

	if (!entry->pub.has_started)
		return false;
	entry->pub.is_stalled = left_ms <= 0;
	shk_plan_expire_at(p, p->input->now_ms + left_ms);
	return !entry->pub.is_stalled;
}

/* Only a group whose size is not declared can gain members after its start. */
static bool replaces_members(const struct planning *p, const struct entry *entry)
{
	const struct shk_group_source *groups = &p->view->groups;
	struct shk_group_history history = {.most_bound = 0};

	if (groups->history)
		history = groups->history(groups->context, entry->members->pod);
	return history.most_bound == 0 ||
	       (int64_t)entry->pub.n_members <= history.most_bound - history.n_bound;
}

/* Tenants write their pods' labels, so joining a started group must earn little. */
static void judge_started(struct planning *p, struct entry *entry)
{
	const struct entry *previous = entry->previous;
	int64_t left_ms =
	    p->view->policy->queue.group_timeout_ms - (p->moment.now_s - entry->started_s) * 1000;

	if (!entry->pub.has_started) {
		entry->is_whole = entry->pub.group != NULL;
		return;
	}
	entry->is_whole = previous && previous->is_whole && previous->members->turn;
	entry->is_whole |= has_just_restarted(p) && entry->pub.since_s <= entry->started_s &&
			   (!previous || previous->pub.state == SHK_ENTRY_UNFIT);
	entry->is_replacement = replaces_members(p, entry) && shk_entry_restores_group(p, entry);
	p->has_replacements |= entry->is_replacement;
	if (entry->pub.since_s <= entry->started_s || replaces_members(p, entry))
		return;
	entry->is_late = left_ms <= 0;
	shk_plan_expire_at(p, p->input->now_ms + left_ms);
}

static void find_kept_place(struct planning *p, struct entry *entry)
{
	struct entry_history *history = &entry->history;
	bool is_nominated = false;
	bool is_held = false;

	for (size_t i = 0; i < entry->pub.n_members && p->input->moment->n_holds > 0; i++) {
		const struct shk_hold *hold =
		    shk_moment_hold(p->input->moment, entry->members[i].pod->uid);

		is_nominated |= hold && hold->is_claim;
		is_held |= has_passed_filter(&entry->members[i], hold);
	}
	if (!is_held || history->held_ms == 0)
		history->held_ms = is_held ? p->input->now_ms : 0;
	entry->is_partial = is_partly_bound(p, entry);
	judge_started(p, entry);
	entry->is_first = (entry->is_partial && entry->is_whole) ||
			  class_of(p, entry->members)->is_exempt || is_nominated || is_held;
}

/* --- making a plan ---------------------------------------------------------------------------- */

void shk_plan_count_pods(const struct shk_edition *edition, bool has_peers, struct shk_draft *draft,
			 struct shk_arena *arena)
{
	/* Such a pod is in both indexes. Filter calls this for each pod of a backlog. */
	bool by_alloc = edition->allocs.n < edition->unassigned.n;
	const struct shk_index *index = by_alloc ? &edition->allocs : &edition->unassigned;
	struct shk_object **all = shk_index_all(index, arena);

	if (has_peers)
		draft->pods = shk_pod_index_new(&draft->view, shk_edition_pods(edition, arena),
						edition->pods.n, arena);
	for (size_t i = 0; i < index->n; i++) {
		const struct shk_object *object =
		    by_alloc ? shk_index_get(&edition->unassigned,
					     ((struct shk_alloc_object *)all[i])->alloc.uid)
			     : all[i];
		const struct shk_pod *pod =
		    object ? &((const struct shk_pod_object *)object)->pod : NULL;
		const struct shk_alloc *alloc = pod ? shk_edition_holding(edition, pod->uid) : NULL;

		if (alloc)
			shk_draft_add_pod(draft, pod, alloc->node, NULL);
	}
}

static void begin_draft(struct planning *p)
{
	const struct shk_edition *edition = p->input->edition;

	shk_draft_begin(&p->draft, p->view, &p->arena);
	shk_closures_cache(&p->draft);
	p->nominations = SHK_NEW_ARRAY(&p->arena, p->input->moment->n_holds, struct shk_hold);
	p->moment.holds = p->nominations;
	p->is_expected = SHK_NEW_ARRAY(&p->arena, p->state->n_members, bool);
	shk_plan_count_pods(edition, p->has_peers, &p->draft, &p->arena);
	shk_nominated_count(p, NULL);
	p->plan->work += p->has_peers ? (int64_t)edition->pods.n : 0;
}

static void keep_alloc(struct shk_plan_state *state, const struct shk_alloc **alloc)
{
	if (!*alloc)
		return;
	state->allocs = shk_arena_grow(&state->arena, state->allocs, state->n_allocs,
				       &state->cap_allocs, sizeof(void *));
	state->allocs[state->n_allocs] = shk_alloc_object_new(*alloc);
	*alloc = &state->allocs[state->n_allocs++]->alloc;
}

/* The drafts end with the planning, so the plan copies what it needs of them. */
static void finish_entry(struct shk_plan_state *state, struct entry *entry)
{
	struct shk_reservation *reservation = &entry->pub.reservation;
	struct shk_place *places =
	    reservation->n > 0 ? SHK_NEW_ARRAY(&state->arena, reservation->n, struct shk_place)
			       : NULL;

	assert(entry->pub.position > 0 &&
	       state->by_position[entry->pub.position - 1] == &entry->pub);
	assert(reservation->n == 0 ||
	       (reservation->n == entry->pub.n_members && entry->pub.state != SHK_ENTRY_TURN));
	for (size_t i = 0; i < entry->pub.n_members; i++) {
		assert((entry->members[i].turn != NULL) == (entry->pub.state == SHK_ENTRY_TURN));
		keep_alloc(state, &entry->members[i].turn);
		if (entry->kept)
			keep_alloc(state, &entry->kept[i]);
		if (!places)
			continue;
		places[i] = reservation->places[i];
		keep_alloc(state, &places[i].alloc);
	}
	reservation->places = places;
}

static void make(struct planning *p)
{
	const struct shk_pending_plan *previous = p->input->previous;

	if (!p->view->not_ready)
		p->state->ready_ms = previous && previous->state->ready_ms > 0
					 ? previous->state->ready_ms
					 : p->input->now_ms;
	shk_classes_begin(p);
	shk_map_init(&p->state->tenant_by_name, &p->state->arena, 0);
	shk_subtenants_begin(p);
	shk_entries_gather(p);
	p->plan->work += p->repellers.work;
	shk_subtenants_order(p);
	for (size_t i = 0; i < p->state->n_entries; i++)
		find_kept_place(p, &p->state->entries[i]);
	shk_lapses_inherit_debts(p);
	if (p->state->n_entries == 0)
		return;
	shk_plan_expire_at(p, p->input->now_ms + LONGEST_PLAN_MS);
	begin_draft(p);
	shk_refusals_inherit(p);
	shk_progress_observe(p);
	shk_lapses_count(p);
	shk_refusals_apply(p);
	shk_reserve_begin(p);
	shk_turns_give(p);
	shk_lapses_schedule(p);
	shk_yields_explain(p);
	shk_order_number(p);
}

struct shk_pending_plan *shk_pending_plan_new(const struct shk_pending_input *input)
{
	struct shk_pending_plan *plan =
	    shk_object_alloc(sizeof *plan + sizeof *plan->state, free_plan);
	struct planning p = {
	    .input = input,
	    .view = &input->edition->view,
	    .plan = plan,
	    .priority = INT64_MIN,
	    .state = (struct shk_plan_state *)(plan + 1),
	    .moment = {.now_s = input->moment->now_s},
	};

	plan->edition = shk_edition_ref(input->edition->self);
	plan->state = p.state;
	plan->made_ms = input->now_ms;
	plan->next_ms = INT64_MAX;
	p.state->head = &plan->head;
	p.state->has_scheduler = input->attempts != NULL;
	p.state->has_offers = input->offered != NULL;
	shk_arena_init(&p.state->arena, 0);
	shk_arena_init(&p.arena, 0);
	shk_arena_init(&p.scratch, 0);
	make(&p);
	shk_lapses_charge_waste(&p);
	shk_stuck_nominations_plan(&p);
	shk_turn_nominations_plan(&p);
	shk_classes_end(&p);
	for (size_t i = 0; i < p.state->n_entries; i++)
		finish_entry(p.state, &p.state->entries[i]);
	plan->n_bytes =
	    shk_arena_size(&p.arena) + shk_arena_size(&p.scratch) + shk_arena_size(&p.state->arena);
	shk_arena_fini(&p.scratch);
	shk_arena_fini(&p.arena);
	return plan;
}
