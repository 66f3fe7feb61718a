#include "job.h"

#include <string.h>

#include "shikiri/core/draft.h"
#include "shikiri/core/gang.h"
#include "shikiri/core/peers.h"
#include "shikiri/core/pod_class.h"

static const uint64_t kept_reasons =
    UINT64_C(1) << SHK_REASON_QUOTA_BORROW_UNAVAILABLE | UINT64_C(1) << SHK_REASON_KEPT_FOR_OTHERS;

enum ignored { IGNORES_CPU = 1 << 0, IGNORES_MEMORY = 1 << 1 };

struct trial {
	const struct shk_plight *plight;
	const struct shk_question *question;
	unsigned ignored;
	bool *has_met_kept; /* may be NULL */
	struct shk_arena arena;
	struct shk_draft draft;
	struct shk_gang gang;
	struct shk_gang_member *members;
	bool *takes_fix;          /* by the members' own index */
	bool *is_asked;           /* by node: it is a candidate of the question */
	struct shk_peers **peers; /* by pod set */
};

static bool shares_template(const struct shk_claim *own, const char *own_class,
			    const struct shk_claim *other, struct shk_arena *arena)
{
	const struct shk_owner *owner = &own->pod->owner;

	return strcmp(own->pod->uid, other->pod->uid) == 0 ||
	       (owner->kind && shk_str_equals(owner->kind, other->pod->owner.kind) &&
		shk_str_equals(owner->name, other->pod->owner.name) &&
		strcmp(own_class, shk_pod_class_key(other, false, arena)) == 0);
}

static const struct shk_claim *with_fix(struct trial *trial, const struct shk_claim *member)
{
	struct shk_claim *claim = SHK_NEW(&trial->arena, struct shk_claim);
	struct shk_pod *pod = SHK_NEW(&trial->arena, struct shk_pod);

	*claim = *trial->question->claim;
	*pod = *claim->pod;
	pod->uid = member->pod->uid;
	pod->name = member->pod->name;
	claim->pod = pod;
	return claim;
}

static void form_gang(struct trial *trial, struct shk_node_list nodes)
{
	const struct shk_plight *plight = trial->plight;
	struct shk_arena *arena = &trial->arena;
	const char *own_class = shk_pod_class_key(plight->claim, false, arena);
	size_t n = plight->n_members > 0 ? plight->n_members : 1;
	struct shk_pod_list pods = {SHK_NEW_ARRAY(arena, n, const struct shk_pod *), n, n};

	trial->members = SHK_NEW_ARRAY(arena, n, struct shk_gang_member);
	trial->takes_fix = SHK_NEW_ARRAY(arena, n, bool);
	for (size_t i = 0; i < n; i++) {
		const struct shk_claim *claim =
		    plight->n_members > 0 ? plight->members[i] : plight->claim;

		trial->takes_fix[i] = shares_template(plight->claim, own_class, claim, arena);
		if (trial->takes_fix[i] && trial->question->claim != plight->claim)
			claim = with_fix(trial, claim);
		trial->members[i] = (struct shk_gang_member){.claim = claim, .index = i};
		pods.items[i] = claim->pod;
	}
	shk_gang_form(&trial->gang, trial->members, n, nodes, arena);
	trial->gang.follower = shk_gang_follower(trial->gang.view, &pods);
	trial->peers = SHK_NEW_ARRAY(arena, trial->gang.n_sets, struct shk_peers *);
	for (size_t i = 0; i < trial->gang.n_sets; i++) {
		const struct shk_pod_set *set = &trial->gang.sets[i];

		/* The plight's own peers know which pods the fix removes. */
		trial->peers[i] = i == 0 && trial->takes_fix[trial->members[set->first].index]
				      ? plight->peers
				      : shk_peers_new(plight->pods, set->claim->pod, arena);
	}
}

static void assume(const struct trial *trial, const struct shk_draft_change *change, int sign)
{
	for (size_t i = 0; i < trial->gang.n_sets; i++)
		shk_peers_assume(trial->peers[i], change->pod,
				 shk_view_node(trial->gang.view, change->node), sign);
}

static bool may_use(const struct trial *trial, const struct shk_gang_member *member, uint32_t at)
{
	const struct shk_node *node = trial->draft.nodes[at];
	struct shk_load load = member->claim->pod->load;

	if (trial->ignored & IGNORES_CPU)
		load.cpu_milli = 0;
	if (trial->ignored & IGNORES_MEMORY)
		load.memory_bytes = 0;
	if (!shk_node_has_room(node, &load))
		return false;
	if (trial->takes_fix[member->index] &&
	    (trial->is_asked[at] || trial->question->claim != trial->plight->claim))
		return trial->is_asked[at];
	return shk_fit_is_eligible(member->claim, node);
}

static bool place_on(struct trial *trial, size_t index, const struct shk_node *node)
{
	const struct shk_moment *moment = trial->plight->moment;
	const struct shk_candidate candidate = {node->base->facts->name, node};
	struct shk_question question = {.claim = trial->members[index].claim,
					.candidates = &candidate,
					.n = 1,
					.all_reasons = trial->has_met_kept != NULL,
					.ignores_reclaim = true};
	struct shk_arena scratch = {0};
	struct shk_decision decision;

	for (size_t i = 0; i < trial->gang.n_sets && trial->gang.sets[i].first <= index; i++)
		question.peers = trial->peers[i];
	shk_decide(&trial->draft.view, moment, &question, &scratch, &decision);
	if (decision.n_feasible > 0) {
		(void)shk_draft_place(&trial->draft, &question, &decision, 0, moment->now_s);
		assume(trial, &trial->draft.changes[trial->draft.n_changes - 1], +1);
	} else if (trial->has_met_kept) {
		uint64_t reasons = decision.verdicts->reasons;

		*trial->has_met_kept |= (reasons & kept_reasons) && !(reasons & ~kept_reasons);
	}
	shk_arena_fini(&scratch);
	return decision.n_feasible > 0;
}

static bool place_member(void *context, size_t index, struct shk_node_list *nodes)
{
	struct trial *trial = context;

	for (; nodes->first < nodes->n; nodes->first++) {
		uint32_t at = nodes->items[nodes->first];

		if (may_use(trial, &trial->members[index], at) &&
		    place_on(trial, index, trial->draft.nodes[at]))
			return true;
	}
	return false;
}

static void undo_members(void *context)
{
	struct trial *trial = context;

	for (size_t i = 0; i < trial->draft.n_changes; i++)
		assume(trial, &trial->draft.changes[i], -1);
	shk_draft_undo(&trial->draft, 0);
}

static bool fits(const struct shk_plight *plight, const struct shk_view *view,
		 const struct shk_question *question, unsigned ignored, bool *has_met_kept)
{
	const struct shk_pod_group *group =
	    plight->n_members > 0 ? plight->claim->pod->group : NULL;
	struct trial trial = {.plight = plight, .question = question, .ignored = ignored};
	struct shk_node_list nodes = {SHK_NEW_ARRAY(&trial.arena, view->n_nodes, uint32_t),
				      view->n_nodes, 0};
	bool is_placed;

	trial.has_met_kept = has_met_kept;
	shk_draft_begin(&trial.draft, view, &trial.arena);
	trial.is_asked = SHK_NEW_ARRAY(&trial.arena, view->n_nodes, bool);
	for (size_t i = 0; i < view->n_nodes; i++)
		nodes.items[i] = (uint32_t)i;
	for (size_t i = 0; i < question->n; i++) {
		uint32_t at;

		if (!shk_map_find(view->node_index, question->candidates[i].name, &at))
			continue;
		trial.draft.nodes[at] = question->candidates[i].node;
		trial.is_asked[at] = true;
	}
	trial.gang = (struct shk_gang){.view = &trial.draft.view,
				       .topology = group ? group->topology : NULL,
				       .domain = plight->domain,
				       .place = place_member,
				       .undo = undo_members,
				       .context = &trial};
	form_gang(&trial, nodes);
	is_placed = shk_gang_place(&trial.gang, &trial.arena) == SHK_GANG_PLACED;
	undo_members(&trial);
	shk_arena_fini(&trial.arena);
	return is_placed;
}

bool shk_job_fits(const struct shk_plight *plight, const struct shk_view *view,
		  const struct shk_question *question)
{
	return fits(plight, view, question, 0, NULL);
}

const char *shk_plight_shortage(const struct shk_plight *plight)
{
	const struct shk_question question = {
	    .claim = plight->claim, .candidates = plight->candidates, .n = plight->n};

	if (!fits(plight, plight->view, &question, IGNORES_CPU | IGNORES_MEMORY, NULL) ||
	    fits(plight, plight->view, &question, 0, NULL))
		return NULL;
	if (fits(plight, plight->view, &question, IGNORES_CPU, NULL))
		return "CPU";
	return fits(plight, plight->view, &question, IGNORES_MEMORY, NULL) ? "memory"
									   : "CPU and memory";
}

bool shk_plight_meets_kept(const struct shk_plight *plight)
{
	const struct shk_question question = {
	    .claim = plight->claim, .candidates = plight->candidates, .n = plight->n};
	bool has_met_kept = false;

	return !fits(plight, plight->view, &question, 0, &has_met_kept) && has_met_kept;
}
