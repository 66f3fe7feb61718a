/* yields.c - borrowers give back the GPUs that a guaranteed entry's reservation has yielded.
 *
 * A guaranteed pod enters a reserved node only if it fits on no other. Its successor would have to
 * do the same if borrowers took every GPU that is freed elsewhere, and the node would never drain.
 */
#include "planning.h"

#include <string.h>

#include "shikiri/core/shared_claims.h"
#include "shikiri/core/yielded.h"

/* A pod that runs for days has no successor soon, and GPUs that were left for one would be idle. So
 * a pod counts only if the entry had waited long when it entered, and only for that long again. One
 * that started before the entry first reserved has taken nothing from it. */
static bool has_entered(const struct planning *p, const struct entry *entry,
			const struct shk_alloc *alloc)
{
	int64_t after_s = p->view->policy->queue.reserve_after_ms / 1000;
	int64_t reserved_s = after_s + (p->input->now_ms - entry->reserving.firm_ms) / 1000;
	int64_t run_s = p->moment.now_s - alloc->started_s;

	return alloc->quota_class == SHK_CLASS_GUARANTEED &&
	       !shk_str_equals(alloc->tenant, entry->pub.tenant) &&
	       alloc->started_s - entry->pub.since_s > after_s && run_s <= reserved_s &&
	       run_s < after_s;
}

/* On the draft, the reservation overcommits the node by what it lacks there. */
static int64_t count_yielded(const struct planning *p, const struct entry *entry,
			     const struct shk_node *node, const struct shk_pool *pool)
{
	int64_t lacking = -pool->allocatable;
	int64_t entered = 0;

	for (size_t i = 0; i < node->n_residents; i++) {
		const struct shk_alloc *alloc = node->residents[i].alloc;
		int64_t n = shk_vector_get(&alloc->resources, pool->resource) -
			    shk_claims_waived(&alloc->claims, pool->resource);

		lacking = shk_add_saturated(lacking, n);
		entered = shk_add_saturated(entered, has_entered(p, entry, alloc) ? n : 0);
	}
	return shk_min(entered, lacking);
}

static void add_yields(struct planning *p, const struct entry *entry, const struct shk_node *node)
{
	struct shk_plan_state *state = p->state;

	for (size_t i = 0; i < node->base->n_pools; i++) {
		const struct shk_pool *pool = &node->base->pools[i];
		int64_t n = count_yielded(p, entry, node, pool);

		if (n <= 0)
			continue;
		state->yields = shk_arena_grow(&state->arena, state->yields, state->n_yields,
					       &state->cap_yields, sizeof *state->yields);
		state->yields[state->n_yields++] =
		    (struct shk_yield){node->base, pool, shk_whole_parts(n), entry->pub.priority};
	}
}

static void report(struct planning *p, const struct shk_yield *yield)
{
	int64_t at = shk_edition_node_index(p->input->edition, yield->base->facts->name);
	struct entry *entry = &p->state->entries[p->reserved_by[at] - p->state->entries];
	const struct shk_weight weight = shk_pool_unit_weight(yield->pool);
	struct shk_charge charge;

	if (shk_charge_weight(&weight, yield->parts / SHK_PARTS, &charge))
		entry->pub.reservation.yielded_parts += charge.parts[SHK_UNIT_GPU_EQUIVALENTS];
}

void shk_yields_plan(struct planning *p)
{
	struct shk_plan_state *state = p->state;

	for (size_t i = 0; i < state->n_asides; i++) {
		const struct entry *entry = state->asides[i].entry;
		const struct shk_reservation *reservation = &entry->pub.reservation;

		for (size_t k = 0; k < reservation->n_nodes && entry->pub.is_entitled; k++)
			add_yields(p, entry, shk_view_node(&p->draft.view, reservation->nodes[k]));
	}
	if (state->n_yields == 0)
		return;
	state->free_yields = memcpy(SHK_NEW_ARRAY(&state->arena, state->n_yields, struct shk_yield),
				    state->yields, state->n_yields * sizeof *state->yields);
	shk_yields_limit(&p->draft.view, &p->moment, state->free_yields, state->n_yields);
	for (size_t i = 0; i < state->n_yields; i++)
		report(p, &state->free_yields[i]);
	shk_yields_apply(state, NULL, &p->draft);
}

/* A started group is exempt, because its running members would be idle meanwhile. */
void shk_yields_apply(const struct shk_plan_state *state, const struct entry *entry,
		      struct shk_draft *draft)
{
	draft->view.yields = state->free_yields;
	draft->view.n_yields =
	    entry && (entry->is_first || entry->is_partial) ? 0 : state->n_yields;
}

void shk_pending_expect_yields(const struct shk_pending_plan *plan, struct shk_draft *draft)
{
	draft->view.yields = plan->state->yields;
}

/* One search serves a class's single pods, as long as the same entries keep quota from them. */
static bool would_start(struct planning *p, struct entry *entry)
{
	const struct entry **known = &class_of(p, entry->members)->tried_without_yields;

	if (!entry->pub.group && *known && (*known)->keepers.n == entry->keepers.n &&
	    (*known)->keepers.most == entry->keepers.most)
		return (*known)->pub.is_behind_yield;
	if (!entry->pub.group)
		*known = entry;
	return shk_turns_would_fit(p, entry);
}

void shk_yields_explain(struct planning *p)
{
	if (p->state->n_yields == 0 || p->input->reclaim)
		return;
	p->draft.view.n_yields = 0;
	for (size_t i = 0; i < p->state->n_members; i++) {
		p->classes[i]->is_examined = false;
		if (p->classes[i]->deferred)
			p->classes[i]->deferred->is_examined = false;
	}
	for (size_t i = 0; i < p->state->n_entries; i++) {
		struct entry *entry = &p->state->entries[i];

		if (entry->pub.state == SHK_ENTRY_BLOCKED && !entry->pub.is_entitled &&
		    !entry->is_skipped && entry->pub.reservation.n == 0)
			entry->pub.is_behind_yield = would_start(p, entry);
	}
}
