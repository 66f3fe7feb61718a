/* explanation_hold.c - a pod that waits only for what is held for other Pending pods. No headline
 * names another tenant or its pods. */
#include "explanation_priv.h"

#include "shikiri/core/draft.h"

#define TRIAL_LOOKS 4 /* Each node is tried at most so often. */

enum hold_kind { HOLD_NOMINATION = 1 << 0, HOLD_RECLAIM = 1 << 1 };

static const char *const holders[] = {
    [HOLD_NOMINATION] = "a Pending pod that kube-scheduler has nominated for a node",
    [HOLD_RECLAIM] = "a Pending pod for which shikirid makes room",
    [HOLD_NOMINATION | HOLD_RECLAIM] = "nominated pods, and for pods for which shikirid makes room",
};

/* Returns 0 for a hold from filter, and for one of the pod's own job. */
static unsigned kind_of(const struct inquiry *q, const struct shk_hold *hold)
{
	const struct shk_pod_object *holder =
	    hold->is_claim ? shk_edition_pod(q->edition, hold->uid) : NULL;

	if (!holder || &holder->pod == q->pod || shk_pods_share_group(&holder->pod, q->pod))
		return 0;
	return shk_edition_owed(q->edition, hold->uid) ? HOLD_RECLAIM : HOLD_NOMINATION;
}

static const char *find_node_without(struct inquiry *q, const struct shk_view *view, unsigned kinds)
{
	struct shk_hold *holds = SHK_NEW_ARRAY(q->arena, q->moment.n_holds, struct shk_hold);
	struct shk_moment moment = {.now_s = q->moment.now_s, .holds = holds};
	struct shk_plight plight = inquiry_job_plight(q);

	for (size_t i = 0; i < q->moment.n_holds; i++) {
		if (!(kind_of(q, &q->moment.holds[i]) & kinds))
			holds[moment.n_holds++] = q->moment.holds[i];
	}
	plight.moment = &moment;
	plight.view = view;
	plight.candidates = shk_candidates_in(view, plight.candidates, plight.n, q->arena);
	return shk_plight_try(&plight).node;
}

/* Returns the kinds of the holds whose pods leave too little CPU or memory on the node, or 0. */
static unsigned find_held_load(const struct inquiry *q, const struct shk_candidate *candidate)
{
	struct shk_load load = q->pod->load;
	unsigned kinds = 0;

	for (size_t i = 0; i < q->edition->n_claims; i++) {
		const struct shk_hold *hold = &q->edition->claims[i];

		if (hold->against < q->claim.priority ||
		    !shk_str_equals(hold->node, candidate->name) || !kind_of(q, hold))
			continue;
		kinds |= kind_of(q, hold);
		shk_load_add(&load, &shk_edition_pod(q->edition, hold->uid)->pod.load, +1);
	}
	return shk_node_has_room(candidate->node, &load) ? 0 : kinds;
}

/* The queue withholds such a node, although the checks pass. */
static const char *tell_held_load(struct inquiry *q)
{
	for (size_t i = 0; i < q->n; i++) {
		const struct shk_candidate *candidate = &q->candidates[i];
		unsigned kinds = q->decision.verdicts[i].reason == SHK_REASON_QUEUED
				     ? find_held_load(q, candidate)
				     : 0;

		if (!kinds || !shk_node_has_room(candidate->node, &q->pod->load))
			continue;
		q->held_node = candidate->name;
		return shk_arena_printf(
		    q->arena, "Node resources that the pod needs are held for %s", holders[kinds]);
	}
	return NULL;
}

static const char *tell_held_gpus(struct inquiry *q, const struct shk_view *view)
{
	const unsigned all = HOLD_NOMINATION | HOLD_RECLAIM;
	const char *node = find_node_without(q, view, all);
	unsigned kinds = HOLD_NOMINATION;

	q->reader->looks -= TRIAL_LOOKS * (int64_t)q->n;
	if (!node || find_node_without(q, view, 0))
		return NULL;
	while (kinds < all && !find_node_without(q, view, kinds))
		kinds++;
	q->held_node = node;
	return shk_arena_printf(q->arena, "GPUs or quota that the pod needs are held for %s",
				/* cppcheck-suppress arrayIndexOutOfBoundsCond ; It stops at all. */
				holders[kinds]);
}

/* Usually the holders' victims are still stopping. */
static const struct shk_view *without_victims(const struct inquiry *q)
{
	struct shk_draft *draft = SHK_NEW(q->arena, struct shk_draft);

	shk_draft_begin(draft, &q->edition->view, q->arena);
	for (size_t i = 0; i < q->edition->n_claims; i++) {
		const struct shk_node *node =
		    shk_view_node(&draft->view, q->edition->claims[i].node);

		for (size_t k = 0; node && k < node->n_residents; k++) {
			const struct shk_alloc *alloc = node->residents[k].alloc;

			if (shk_edition_leaves_at_s(q->edition, alloc->uid, q->moment.now_s) > 0)
				shk_draft_release(draft, alloc);
		}
	}
	return &draft->view;
}

const char *inquiry_find_hold(struct inquiry *q)
{
	const char *headline;

	if (q->decision.furthest == SHK_REASON_QUEUED)
		return tell_held_load(q);
	if (q->edition->n_claims == 0 || (inquiry_is_withheld(q, q->decision.furthest) &&
					  q->decision.furthest != SHK_REASON_GROUP_DOES_NOT_FIT))
		return NULL;
	headline = tell_held_gpus(q, &q->edition->view);
	return headline ? headline : tell_held_gpus(q, without_victims(q));
}

void inquiry_tell_holds(struct inquiry *q, struct shk_explanation *out)
{
	const char *own = shk_edition_nomination(q->edition, q->pod->uid);

	if (own && q->pod->nominated_node && !inquiry_nomination(q))
		inquiry_note(
		    q, out,
		    shk_arena_printf(
			q->arena,
			"The pod is nominated for %s, but cannot start there now. If that "
			"lasts for two minutes after its victims have stopped, it loses the "
			"nomination. See "
			"docs/reference/queue.md#a-nomination-that-its-node-refuses",
			own));
	for (size_t i = 0; q->held_node && i < q->moment.n_holds; i++) {
		const struct shk_hold *hold = &q->moment.holds[i];

		if (kind_of(q, hold) && shk_str_equals(hold->node, q->held_node) &&
		    reader_sees(q->reader, q->edition, hold->tenant))
			inquiry_note(q, out,
				     shk_arena_printf(q->arena, "GPUs on %s are held for %s",
						      hold->node,
						      shk_edition_pod(q->edition, hold->uid)->key));
	}
}
