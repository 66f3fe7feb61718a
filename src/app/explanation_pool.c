/* explanation_pool.c - why a shared pool with free replicas is closed. */
#include "explanation_priv.h"

#include "shikiri/core/keepers.h"

static bool is_kept_pool(const struct inquiry *q, size_t at)
{
	enum shk_reason reason = q->decision.verdicts[at].reason;
	const struct shk_node *node = q->candidates[at].node;

	if (reason != SHK_REASON_KEPT_FOR_OTHERS && reason != SHK_REASON_QUOTA_BORROW_UNAVAILABLE)
		return false;
	for (size_t i = 0; i < node->base->n_pools; i++) {
		const struct shk_pool *pool = &node->base->pools[i];

		if (shk_pool_is_soft(pool->kind) && node->pools[i].used == 0 &&
		    shk_vector_get(&q->claim.resources, pool->resource) > 0)
			return true;
	}
	return false;
}

static bool has_whole_gpus(const struct shk_view *view)
{
	for (size_t i = 0; i < view->n_nodes; i++) {
		if (view->nodes[i]->base->offered & 1U << SHK_POOL_CARD)
			return true;
	}
	return false;
}

/* A unit that names a model or a node pool may be meant for the replicas. */
static bool is_general(const char *unit)
{
	return shk_measure_read(unit).unit < SHK_UNIT_COUNT && !shk_unit_is_narrowed(unit);
}

static bool fits_if_lent(const struct inquiry *q, const struct shk_candidate *candidate)
{
	const struct shk_question question = {.claim = &q->claim, .candidates = candidate, .n = 1};
	const struct shk_view view =
	    shk_view_lend(&q->edition->view, q->moment.now_s, is_general, q->arena);
	struct shk_decision decision;

	shk_decide(&view, &q->moment, &question, q->arena, &decision);
	return decision.n_feasible > 0;
}

const char *inquiry_closed_pool(struct inquiry *q)
{
	size_t at = 0;

	while (at < q->n && !is_kept_pool(q, at))
		at++;
	if (at == q->n || q->decision.n_feasible > 0 || !has_whole_gpus(&q->edition->view))
		return NULL;
	q->reader->looks -= (int64_t)q->edition->view.tenancy->documents->n_tenants;
	if (!fits_if_lent(q, &q->candidates[at]))
		return NULL;
	return "An idle shared pool is kept for guarantees in a general unit, such as "
	       "gpuEquivalents. An administrator can open it by moving those guarantees to a GPU "
	       "model, as `shikirictl doctor` shows";
}

static bool asks_for_mixed_pool(const struct inquiry *q, const struct shk_node *node)
{
	for (size_t i = 0; i < node->base->n_pools; i++) {
		const struct shk_pool *pool = &node->base->pools[i];

		if (shk_pool_is_soft(pool->kind) && node->pools[i].mixed &&
		    shk_vector_get(&q->claim.resources, pool->resource) > 0)
			return true;
	}
	return false;
}

const char *inquiry_mixed_pool(const struct inquiry *q)
{
	enum shk_reason_stage stage = shk_reason_row(q->decision.furthest)->stage;

	/* Otherwise the pod has another obstacle, such as its quota. */
	if (stage != SHK_AT_TRUST && q->decision.furthest != SHK_REASON_SHARES_BUSY &&
	    q->decision.furthest != SHK_REASON_CARDS_BUSY)
		return NULL;
	for (size_t i = 0; i < q->n; i++) {
		if (q->decision.verdicts[i].reason == SHK_REASON_TRUST_BOUNDARY &&
		    asks_for_mixed_pool(q, q->candidates[i].node))
			return "A shared pool that already holds several trust domains takes no "
			       "new pods. An administrator can open it: see "
			       "docs/guide/rollout.md#separate-mixed-shared-pools";
	}
	return NULL;
}
