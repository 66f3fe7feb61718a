/* refusals.c - what kube-scheduler's filter calls show about the nodes that a pod can use.
 *
 * kube-scheduler sends filter only the nodes that pass its own checks. If a node has room by our
 * model and was not sent, kube-scheduler knows something that we do not. */
#include "planning.h"

#define SAMPLE_SIZE 100 /* kube-scheduler may stop once it has found so many feasible nodes */

static uint32_t slot_of(const struct shk_edition *edition, const char *node)
{
	int64_t at = shk_edition_node_index(edition, node);

	return at < 0 ? UINT32_MAX : edition->directory->slots[at];
}

/* Members that are alike are next to each other. */
static bool has_unlike_members(const struct planning *p, const struct shk_entry *entry)
{
	return class_of(p, entry->members) != class_of(p, &entry->members[entry->n_members - 1]);
}

/* kube-scheduler marks a whole native gang as unschedulable, also the members it has not tried. */
static bool was_rejected(const struct shk_member *member)
{
	return member->pod->is_unschedulable && !is_native_gang(member->entry);
}

static struct sightings *sightings_of(struct planning *p, const struct shk_member *member)
{
	struct sightings **slot = &p->state->sightings[member - p->state->members];
	const struct entry_history *history = &entry_of(member)->history;
	struct sightings *seen = *slot;

	if (seen)
		return seen;
	seen = *slot = SHK_NEW(&p->state->arena, struct sightings);
	if (p->input->offered)
		seen->offered =
		    p->input->offered(p->input->context, member->pod->uid, &p->state->arena);
	seen->is_sample = shk_node_set_count(&seen->offered) >= SAMPLE_SIZE;
	seen->class_number = class_of(p, member)->number;
	if (shk_member_awaits_leader(p, member))
		return seen; /* kube-scheduler offers it at most the nodes near an earlier leader */
	seen->was_tried = p->input->offered && (seen->offered.n_words > 0 || was_rejected(member));
	seen->is_outdated =
	    p->state->has_scheduler &&
	    history->blocked_ms > shk_max(history->lapsed_ms, attempts_of(p, member).rejected_ms);
	seen->must_be_tried = p->input->offered &&
			      (shk_member_is_unevaluated(p, member) ||
			       (member->claim->has_constraints && member->entry->n_members > 1) ||
			       has_unlike_members(p, member->entry));
	return seen;
}

const struct shk_node_set *shk_refusals_offered(struct planning *p, const struct shk_member *member)
{
	return &sightings_of(p, member)->offered;
}

static bool was_offered(const struct sightings *seen, const struct shk_edition *edition,
			const char *node)
{
	return seen->is_sample || shk_node_set_has(&seen->offered, slot_of(edition, node));
}

/* The model speaks for a pod that kube-scheduler has not tried since there is room, if it covers
 * all its needs and the other members' offers can contradict it. */
static bool may_use(const struct sightings *seen, const struct shk_edition *edition,
		    const char *node)
{
	return was_offered(seen, edition, node) ||
	       ((!seen->was_tried || seen->is_outdated) && !seen->must_be_tried);
}

/* --- refused nodes ---------------------------------------------------------------------------- */

static struct shk_node_set list_in_service(struct planning *p)
{
	const struct shk_directory *directory = p->input->edition->directory;
	struct shk_node_set nodes = shk_node_set_new(&p->arena, directory->n_slots);

	for (size_t i = 0; i < p->view->n_nodes; i++) {
		if (shk_node_in_service(p->view->nodes[i]->base))
			shk_node_set_add(&nodes, directory->slots[i]);
	}
	return nodes;
}

/* A refusal ends when the node is offered or out of service, or long after the entry last needed to
 * know it. */
static void inherit(struct planning *p, const struct shk_member *member,
		    struct shk_node_set *in_service)
{
	const struct entry *entry = entry_of(member);
	const struct entry_history *history = &entry->history;
	const struct shk_member *old = shk_member_previous(p, member);
	const struct shk_plan_state *previous = p->input->previous->state;
	const struct sightings *before = old ? previous->sightings[old - previous->members] : NULL;
	int64_t since_ms = entry->reserving.paused_ms > history->lapsed_ms
			       ? entry->reserving.paused_ms
			       : history->lapsed_ms;
	struct sightings *seen;

	if (!before || before->refused.n_words == 0 ||
	    (!entry->reserving.is_active && p->input->now_ms - since_ms >= REFUSED_MS))
		return;
	seen = sightings_of(p, member);
	seen->refused = shk_node_set_copy(&before->refused, &p->state->arena);
	for (size_t i = 0; i < seen->refused.n_words && i < seen->offered.n_words; i++)
		seen->refused.words[i] &= ~seen->offered.words[i];
	if (in_service->n_words == 0)
		*in_service = list_in_service(p);
	for (size_t i = 0; i < seen->refused.n_words; i++)
		seen->refused.words[i] &= i < in_service->n_words ? in_service->words[i] : 0;
}

/* The node of its turn may not fit now, because its own nomination is on the draft. */
static void note_refused(struct planning *p, const struct shk_member *member)
{
	const struct shk_member *old = shk_member_previous(p, member);
	uint32_t own = old && old->turn ? slot_of(p->input->edition, old->turn->node) : UINT32_MAX;
	const struct shk_directory *directory = p->input->edition->directory;
	struct sightings *seen = sightings_of(p, member);
	struct shk_node_set refused = shk_node_set_new(&p->state->arena, directory->n_slots);
	struct shk_question question;
	const struct shk_decision decision =
	    shk_class_decide(p, &p->draft, member, NULL, p->view->n_nodes, &question);

	for (size_t i = 0; i < decision.n; i++) {
		uint32_t slot = directory->slots[i];

		if (shk_node_set_has(&seen->refused, slot) ||
		    ((decision.verdicts[i].reason == SHK_FITS || slot == own) &&
		     !shk_node_set_has(&seen->offered, slot)))
			shk_node_set_add(&refused, slot);
	}
	seen->refused = refused;
}

bool shk_refusals_record(struct planning *p, const struct entry *entry)
{
	bool has_refusal = false;

	for (size_t i = 0; i < entry->pub.n_members; i++) {
		const struct shk_member *old = shk_member_previous(p, &entry->members[i]);
		const struct sightings *seen = sightings_of(p, &entry->members[i]);

		has_refusal |= old && old->turn && seen->was_tried &&
			       !was_offered(seen, p->input->edition, old->turn->node);
	}
	for (size_t i = 0; i < entry->pub.n_members && has_refusal; i++) {
		const struct sightings *seen = sightings_of(p, &entry->members[i]);

		if (seen->was_tried && !seen->is_sample)
			note_refused(p, &entry->members[i]);
	}
	return has_refusal;
}

/* Any other node may be refused too. A turn there would only cost the entry its reservation. */
static struct shk_node_set list_usable(struct planning *p, const struct shk_member *member)
{
	const struct shk_edition *edition = p->input->edition;
	const struct sightings *seen = sightings_of(p, member);
	const struct entry *previous = entry_of(member)->previous;
	struct shk_node_set usable = shk_node_set_new(&p->arena, edition->directory->n_slots);

	for (size_t i = 0; i < usable.n_words && i < seen->offered.n_words; i++)
		usable.words[i] = seen->offered.words[i];
	for (size_t i = 0; i < previous->pub.n_members; i++) {
		const struct shk_alloc *place = shk_member_place(&previous->members[i]);
		uint32_t slot = place ? slot_of(edition, place->node) : UINT32_MAX;

		if (!shk_node_set_has(&seen->refused, slot))
			shk_node_set_add(&usable, slot);
	}
	return usable;
}

void shk_refusals_inherit(struct planning *p)
{
	struct shk_node_set in_service = {0};

	for (size_t i = 0; i < p->state->n_members; i++) {
		const struct shk_member *member = &p->state->members[i];

		if (entry_of(member)->history.lapsed_ms > 0)
			inherit(p, member, &in_service);
	}
}

void shk_refusals_apply(struct planning *p)
{
	for (size_t i = 0; i < p->state->n_members; i++) {
		const struct shk_member *member = &p->state->members[i];
		const struct sightings *seen = p->state->sightings[i];

		if (!seen || shk_node_set_count(&seen->refused) == 0)
			continue;
		p->state->entries[entry_of(member) - p->state->entries].pub.is_refused = true;
		p->classes[i] =
		    shk_class_restrict(p, p->classes[i], list_usable(p, member), seen->refused);
	}
}

/* --- a group's turn --------------------------------------------------------------------------- */

/* kube-scheduler itself starts a native gang whole. */
static bool must_confirm(const struct shk_plan_state *state, const struct shk_entry *entry)
{
	return state->has_scheduler && entry->group && !is_native_gang(entry) &&
	       !entry->has_started;
}

bool shk_refusals_may_use(struct planning *p, const struct shk_member *member)
{
	const struct shk_member *placed = member->turn ? member : shk_member_previous(p, member);
	const struct sightings *seen = sightings_of(p, member);

	return !placed || !placed->turn || may_use(seen, p->input->edition, placed->turn->node);
}

bool shk_refusals_await_offers(struct planning *p, const struct entry *entry)
{
	bool awaits = false;

	for (size_t i = 0; i < entry->pub.n_members && entry->pub.group; i++)
		awaits |= !shk_refusals_may_use(p, &entry->members[i]);
	return awaits && must_confirm(p->state, &entry->pub);
}

static const struct sightings *find_sightings(const struct shk_plan_state *state,
					      const struct shk_member *member)
{
	return state->sightings[member - state->members];
}

/* An untried member that is like the caller would be offered the same nodes. */
bool shk_refusals_allow_start(const struct shk_pending_plan *plan, const struct shk_member *member,
			      const struct shk_question *question, struct shk_arena *arena)
{
	const struct shk_entry *entry = member->entry;
	struct shk_map offered;

	if (!must_confirm(plan->state, entry) || !plan->state->has_offers)
		return true;
	shk_map_init(&offered, arena, question->n);
	for (size_t i = 0; i < question->n; i++)
		(void)shk_map_add(&offered, question->candidates[i].name, 0);
	for (const struct shk_member *other = entry->members;
	     other < entry->members + entry->n_members; other++) {
		const struct sightings *seen = find_sightings(plan->state, other);
		const char *node = other->turn->node;

		if (other == member || was_offered(seen, plan->edition, node))
			continue;
		if (!may_use(seen, plan->edition, node) ||
		    (seen->class_number == find_sightings(plan->state, member)->class_number &&
		     question->n < SAMPLE_SIZE && !shk_map_find(&offered, node, NULL)))
			return false;
	}
	return true;
}

bool shk_refusals_allow_swap(const struct shk_pending_plan *plan, const struct shk_member *member,
			     const struct shk_member *other)
{
	const struct sightings *seen = find_sightings(plan->state, other);

	return seen->class_number == find_sightings(plan->state, member)->class_number &&
	       was_offered(seen, plan->edition, member->turn->node);
}
