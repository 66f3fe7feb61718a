#include "packing.h"

#include "shikiri/base/units.h"
#include "shikiri/core/draft.h"
#include "shikiri/core/explain.h"
#include "shikiri/core/fit.h"

#define TRY_WORK 8 /* One decision costs so many node checks. */

/* --- one member ------------------------------------------------------------------------------- */

void shk_packing_note_order(struct shk_packing *packing, const struct shk_verdict *verdict)
{
	packing->depends_on_order |=
	    verdict->is_last_resort ||
	    verdict->reasons & (SHK_REASON_BIT(KEPT_FOR_OTHERS) | SHK_REASON_BIT(POOL_LIMIT));
}

static void note_refusal(struct shk_packing *packing, const struct shk_question *question,
			 const struct shk_verdict *verdict)
{
	const struct shk_reason_row *row = shk_reason_row(verdict->reason);

	if (!(verdict->reasons & ~SHK_QUOTA_REASONS))
		packing->limit = verdict->reason;
	else if (!packing->shortage.code && row->stage != SHK_AT_BUSY &&
		 !(SHK_QUOTA_REASONS >> verdict->reason & 1))
		packing->shortage = (struct shk_refusal){
		    row->code, question->candidates->name,
		    shk_explain_verdict(&packing->question->cluster->draft.view, question,
					question->candidates, verdict, packing->arena)};
}

static bool place(struct shk_packing *packing, size_t set, size_t at)
{
	struct shk_empty_cluster *cluster = packing->question->cluster;
	const struct shk_node *node = cluster->draft.nodes[at];
	const struct shk_candidate candidate = {node->base->facts->name, node};
	const struct shk_question question = {.claim = packing->question->sets[set].claim,
					      .candidates = &candidate,
					      .n = 1,
					      .all_reasons = true,
					      .checks_fit = true,
					      .peers = packing->peers[set]};
	struct shk_arena scratch = {0};
	struct shk_decision decision;

	packing->work++;
	if (packing->refusals[set][at] || packing->domains[at] == 0 ||
	    !shk_node_may_serve(node, question.claim))
		return false;
	shk_decide(&cluster->draft.view, &(struct shk_moment){.now_s = cluster->now_s}, &question,
		   &scratch, &decision);
	packing->work += TRY_WORK + decision.selector_work;
	shk_packing_note_order(packing, decision.verdicts);
	if (decision.n_feasible > 0)
		(void)shk_draft_place(&cluster->draft, &question, &decision, 0, cluster->now_s);
	else
		note_refusal(packing, &question, decision.verdicts);
	shk_arena_fini(&scratch);
	return decision.n_feasible > 0;
}

/* --- bounds ----------------------------------------------------------------------------------- */

size_t shk_packing_count_room(struct shk_packing *packing, size_t set)
{
	struct shk_draft *draft = &packing->question->cluster->draft;
	size_t *rooms = SHK_NEW_ARRAY(packing->arena, packing->n_domains + 1, size_t);
	size_t n = packing->question->sets[set].n;
	size_t most = 0;

	for (size_t i = 0; i < draft->view.n_nodes && most < n; i++) {
		size_t *room = &rooms[packing->domains[i]];

		while (*room < n && place(packing, set, i))
			++*room;
		shk_draft_undo(draft, 0);
		if (*room > most)
			most = *room;
	}
	return most;
}

/* A node with 8 GPUs holds two requests for 3, and a request for 7 takes the room of both. */
static bool lacks_lots(struct shk_packing *packing, const bool *is_usable,
		       const struct shk_amount *lot)
{
	const struct shk_misfit_question *question = packing->question;
	const struct shk_view *view = &question->cluster->draft.view;
	int64_t *rooms = SHK_NEW_ARRAY(packing->arena, packing->n_domains + 1, int64_t);
	int64_t need = 0;

	packing->work += (int64_t)(question->n_sets + view->n_nodes);
	for (size_t i = 0; i < question->n_sets; i++) {
		const struct shk_claim *claim = question->sets[i].claim;

		if (claim->n_requests == 0)
			need += shk_vector_get(&claim->resources, lot->resource) / lot->count *
				(int64_t)question->sets[i].n;
	}
	for (size_t i = 0; i < view->n_nodes; i++) {
		const struct shk_pool *pool = shk_node_pool(view->nodes[i]->base, lot->resource);
		int64_t *room = &rooms[packing->domains[i]];

		if (!is_usable[i] || !pool)
			continue;
		*room = shk_add_saturated(*room, pool->allocatable / lot->count);
		if (*room >= need)
			return false;
	}
	return need > 0;
}

/* Returns, by node, whether it suits some member. */
static const bool *mark_usable(const struct shk_packing *packing)
{
	size_t n_nodes = packing->question->cluster->draft.view.n_nodes;
	bool *is_usable = SHK_NEW_ARRAY(packing->arena, n_nodes, bool);

	for (size_t set = 0; set < packing->question->n_sets; set++) {
		for (size_t i = 0; i < n_nodes; i++)
			is_usable[i] |= !packing->refusals[set][i] && packing->domains[i] > 0;
	}
	return is_usable;
}

bool shk_packing_lacks_devices(struct shk_packing *packing)
{
	const struct shk_misfit_question *question = packing->question;
	const bool *is_usable = mark_usable(packing);
	struct shk_map tried;

	shk_map_init(&tried, packing->arena, 0);
	for (size_t set = 0; set < question->n_sets; set++) {
		const struct shk_vector *asked = &question->sets[set].claim->resources;

		for (size_t i = 0; i < asked->n; i++) {
			const struct shk_amount *lot = &asked->items[i];
			const struct shk_amount one = {.resource = lot->resource, .count = 1};
			const char *key = shk_arena_printf(packing->arena, "%lld %s",
							   (long long)lot->count, lot->resource);

			if (lot->count > 0 && shk_map_add(&tried, key, 0) &&
			    (lacks_lots(packing, is_usable, lot) ||
			     lacks_lots(packing, is_usable, &one)))
				return true;
		}
	}
	return false;
}

/* --- the search ------------------------------------------------------------------------------- */

struct step {
	size_t set;
	size_t node; /* The member is there, or will try that node next. */
};

static struct step *list_steps(const struct shk_packing *packing)
{
	const struct shk_misfit_question *question = packing->question;
	struct step *steps = SHK_NEW_ARRAY(packing->arena, question->n_members, struct step);
	size_t n = 0;

	for (size_t set = 0; set < question->n_sets; set++) {
		for (size_t i = 0; i < question->sets[set].n; i++)
			steps[n++].set = set;
	}
	return steps;
}

/* The first member settles the domain. */
static bool place_step(struct shk_packing *packing, struct step *steps, size_t at)
{
	struct step *step = &steps[at];

	for (; step->node < packing->question->cluster->draft.view.n_nodes; step->node++) {
		if (packing->domains[step->node] != packing->domains[steps->node])
			packing->work++;
		else if (place(packing, step->set, step->node))
			return true;
	}
	return false;
}

/* Like members can swap their nodes, so each starts at the node of the one before it. */
enum shk_packing_result shk_packing_search(struct shk_packing *packing, int64_t most_work)
{
	struct shk_draft *draft = &packing->question->cluster->draft;
	struct step *steps = list_steps(packing);
	int64_t end = packing->work + most_work;
	size_t n = packing->question->n_members;
	size_t at = 0;

	while (at < n) {
		if (place_step(packing, steps, at)) {
			if (++at < n)
				steps[at].node =
				    steps[at].set == steps[at - 1].set ? steps[at - 1].node : 0;
		} else if (at > 0 && packing->work < end) {
			shk_draft_undo(draft, --at);
			steps[at].node++;
		} else {
			break;
		}
	}
	shk_draft_undo(draft, 0);
	if (at == n)
		return SHK_PACKING_FITS;
	return at == 0 ? SHK_PACKING_NO_FIT : SHK_PACKING_UNKNOWN;
}
