/* topology.c - gives a group its turn in the narrowest domain, and keeps its members there. */
#include "planning.h"

#define TOPOLOGY_BUDGET INT64_C(2000000) /* node checks in one plan, split among the tenants */
#define MOST_LAPSES     1                /* after more, filter offers a member all nodes again */

struct trial {
	struct planning *p;
	const struct entry *entry;
	const struct shk_gang *gang;
	int64_t work_before; /* the tenant's topology_work */
	int64_t reading;     /* of the budget, after the latest placement */
	bool has_read_offers;
};

static bool prefers_topology(const struct shk_policy *policy, const struct shk_entry *entry)
{
	for (size_t i = 0; i < entry->n_members; i++) {
		if (!entry->group || !shk_pod_prefers_topology(policy, entry->members[i].pod))
			return false;
	}
	return true;
}

/* Once the group has been placed for the first time, all further cost is the preference's. */
static void account(struct trial *trial)
{
	struct tenant *tenant = trial->entry->tenant;
	int64_t cost = shk_budget_read(trial->p) - trial->reading;

	if (tenant->topology_work == trial->work_before) {
		trial->reading += cost;
		return;
	}
	tenant->topology_work += cost;
	trial->p->unbudgeted += cost;
}

/* An offer is noted with the member's class, which may still change. So all are read at once. */
static bool is_refused(struct trial *trial, size_t index)
{
	const struct entry *entry = trial->entry;

	for (size_t i = 0; i < entry->pub.n_members && !trial->has_read_offers; i++)
		(void)shk_refusals_offered(trial->p, &entry->members[i]);
	trial->has_read_offers = true;
	return !shk_refusals_may_use(trial->p, &entry->members[index]);
}

static bool place_member(void *context, size_t index, struct shk_node_list *nodes)
{
	struct trial *trial = context;
	bool is_placed = trial->gang->place(trial->gang->context, index, nodes);

	trial->p->choice.is_refused = is_placed && is_refused(trial, index);
	account(trial);
	return is_placed;
}

static void undo_members(void *context)
{
	const struct shk_gang *gang = ((struct trial *)context)->gang;

	gang->undo(gang->context);
}

static void list_anchors(struct planning *p, const struct entry *entry,
			 struct shk_preferred_topology *preferred, struct shk_arena *arena)
{
	const char **nodes =
	    SHK_NEW_ARRAY(arena, (size_t)entry->pub.n_started + entry->pub.n_members, const char *);

	for (int64_t i = 0; i < entry->pub.n_started; i++) {
		const struct shk_alloc *alloc =
		    shk_edition_holding(p->input->edition, entry->running[i]->uid);

		if (alloc)
			nodes[preferred->n_anchors++] = alloc->node;
	}
	for (size_t i = 0; i < entry->pub.n_members; i++) {
		if (entry->members[i].turn)
			nodes[preferred->n_anchors++] = entry->members[i].turn->node;
	}
	preferred->anchors = nodes;
}

bool shk_entry_place_gang(struct planning *p, const struct entry *entry,
			  const struct shk_gang *gang)
{
	if (!prefers_topology(p->view->policy, &entry->pub))
		return shk_gang_place(gang, &p->arena) == SHK_GANG_PLACED;

	struct trial trial = {p,    entry, gang, entry->tenant->topology_work, shk_budget_read(p),
			      false};
	struct shk_preferred_topology preferred = {.latest = &p->choice,
						   .topology = &p->topology,
						   .topology_arena = &p->arena,
						   .work = &entry->tenant->topology_work,
						   .most_work = TOPOLOGY_BUDGET /
								(int64_t)p->state->n_tenants};
	struct shk_gang observed = *gang;
	struct shk_arena arena = {0};
	bool is_placed;

	observed.place = place_member;
	observed.undo = undo_members;
	observed.context = &trial;
	list_anchors(p, entry, &preferred, &arena);
	is_placed = shk_gang_place_preferred(&observed, &preferred, &arena);
	shk_arena_fini(&arena);
	return is_placed;
}

static bool fits_on(const struct shk_view *view, const struct shk_moment *moment,
		    struct shk_question question, size_t candidate)
{
	struct shk_arena arena = {0};
	struct shk_decision decision;

	question.candidates += candidate;
	question.n = 1;
	question.is_withheld = NULL;
	shk_decide(view, moment, &question, &arena, &decision);
	shk_arena_fini(&arena);
	return decision.n_feasible > 0;
}

/* The member never loses its last node: the plan may be stale, or a later extender may disagree. */
void shk_member_withhold_distant(const struct shk_member *member, const struct shk_view *view,
				 const struct shk_moment *moment, struct shk_question question,
				 size_t turn, bool *is_withheld)
{
	if (is_withheld[turn] || entry_of(member)->history.n_lapses > MOST_LAPSES ||
	    question.live || !prefers_topology(view->policy, member->entry) ||
	    !fits_on(view, moment, question, turn))
		return;
	for (size_t i = 0; i < question.n; i++) {
		const struct shk_node *node = question.candidates[i].node;

		is_withheld[i] |= node && !shk_topology_is_same(view->policy, node,
								question.candidates[turn].node);
	}
}
