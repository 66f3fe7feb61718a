/* turn_nominations.c - which pods shikirid nominates for the nodes of their turns.
 *
 * When a GPU is freed, kube-scheduler retries every pod that lacked one. Filter answers `Queued`
 * until the pod with the turn comes, and each new message costs kube-scheduler a status update.
 * Once that pod is nominated, the others still lack a GPU, and their messages do not change.
 *
 * The pod's status is the only record of such a nomination, so a new leader withdraws it too. */
#include "planning.h"

void shk_turn_nominations_observe(struct planning *p)
{
	const struct shk_pending_plan *previous = p->input->previous;

	if (!previous)
		return;
	p->state->retried_ms = previous->state->retried_ms;
	for (size_t i = 0; i < p->state->n_entries && previous->state->has_turn_nomination; i++) {
		const struct entry *entry = &p->state->entries[i];
		const struct shk_pod *pod = entry->members->pod;
		const struct shk_pod *old = entry->previous ? entry->previous->members->pod : pod;

		if (pod != old && !shk_str_equals(pod->scheduler_says, old->scheduler_says))
			p->state->retried_ms = p->input->now_ms;
	}
}

/* A turn gets one nomination, and only a pod's first turn does. */
static bool is_wanted(const struct planning *p, const struct entry *entry)
{
	const struct shk_member *member = entry->members;
	const struct entry_history *history = &entry->history;

	if (history->turn_ms == 0 || history->nominated_turn_ms == history->turn_ms ||
	    history->n_lapses > 0 || history->held_ms > 0 || class_of(p, member)->is_exempt)
		return false;
	/* kube-scheduler itself never clears the nomination of a pod that may not preempt. It does
	 * not count a nominated pod's ResourceClaims. */
	return member->pod->is_unschedulable && !member->pod->never_preempts &&
	       member->pod->n_claims == 0 &&
	       shk_pending_last_room(p->plan, p->input->edition, member->pod);
}

static bool is_outdated(const struct planning *p, const struct shk_pod *pod)
{
	const struct shk_member *member;

	if (!pod->turn_node || shk_edition_holding(p->input->edition, pod->uid))
		return false;
	member = shk_pending_member(p->plan, pod->uid);
	return !pod->is_turn_nominated || !member || !member->turn || member->entry->group ||
	       !shk_str_equals(member->turn->node, pod->turn_node);
}

static void list_withdrawals(struct planning *p)
{
	const struct shk_index *unassigned = &p->input->edition->unassigned;
	struct shk_object **all = shk_index_all(unassigned, &p->arena);
	struct shk_pod_list *list = &p->plan->withdrawals;

	for (size_t i = 0; i < unassigned->n; i++) {
		const struct shk_pod *pod = &((struct shk_pod_object *)all[i])->pod;

		if (!is_outdated(p, pod))
			continue;
		if (!list->items)
			list->items =
			    SHK_NEW_ARRAY(&p->state->arena, unassigned->n, const struct shk_pod *);
		list->items[list->n++] = pod;
		shk_plan_expire_at(p, p->input->now_ms + REVIEW_MS);
	}
}

void shk_turn_nominations_plan(struct planning *p)
{
	size_t n_blocked = 0;

	if (!p->state->has_scheduler || p->input->long_backlog == 0)
		return;
	list_withdrawals(p);
	for (size_t i = 0; i < p->state->n_entries; i++) {
		const struct shk_entry *entry = &p->state->entries[i].pub;

		n_blocked += entry->state == SHK_ENTRY_BLOCKED ? entry->n_members : 0;
	}
	for (size_t i = 0; i < p->state->n_entries; i++) {
		struct entry *entry = &p->state->entries[i];

		p->state->has_turn_nomination |= entry->members->pod->is_turn_nominated;
		if (entry->members->pod->turn_node)
			entry->history.nominated_turn_ms = entry->history.turn_ms;
		entry->members->needs_nomination =
		    n_blocked >= p->input->long_backlog && is_wanted(p, entry);
	}
}

bool shk_turn_nominations_obstruct(const struct shk_pending_plan *plan,
				   const struct shk_member *member)
{
	for (size_t i = 0; member && member->turn && i < plan->withdrawals.n; i++) {
		const struct shk_pod *other = plan->withdrawals.items[i];

		if (other->is_turn_nominated && other->priority >= member->pod->priority &&
		    shk_str_equals(other->turn_node, member->turn->node))
			return true;
	}
	return false;
}
