#include "gate_trial.h"

#include "shikiri/core/fit.h"

/* Devices of ResourceClaims are left to the allocator. */
static bool offers(const struct shk_node *node, const struct shk_claim *claim, bool must_be_free)
{
	return node->base->n_pools > 0 &&
	       (claim->n_requests > 0 ||
		(shk_node_is_large_enough(node, &claim->resources) &&
		 (!must_be_free || shk_node_has_free(node, &claim->resources))));
}

static bool is_disguised(const struct shk_node *node, const struct shk_claim *claim)
{
	for (size_t i = 0; i < claim->resources.n; i++) {
		const struct shk_pool *pool =
		    shk_node_pool(node->base, claim->resources.items[i].resource);

		if (pool && pool->disguised)
			return !claim->pod->accept_shared && !node->base->policy->allow_disguised;
	}
	return false;
}

static bool would_take(const struct shk_node *node, const struct shk_claim *claim,
		       const char *tenant)
{
	const struct shk_node empty = {.base = node->base};

	return offers(node, claim, false) && shk_node_in_service(node->base) &&
	       shk_node_pool_admits(node->base->node_pool, tenant) && !is_disguised(node, claim) &&
	       shk_node_has_room(&empty, &claim->pod->load) && shk_fit_is_eligible(claim, node);
}

static int64_t fewer(int64_t places, int64_t allocatable, int64_t asked)
{
	return asked > 0 && allocatable / asked < places ? allocatable / asked : places;
}

/* On a node that offers the pod's GPUs. */
static int64_t count_places(const struct shk_node_base *base, const struct shk_claim *claim)
{
	const struct shk_pod *pod = claim->pod;
	int64_t places = fewer(INT32_MAX, base->facts->load.cpu_milli, pod->load.cpu_milli);

	places = fewer(places, base->facts->load.memory_bytes, pod->load.memory_bytes);
	for (size_t i = 0; i < claim->resources.n && claim->n_requests == 0; i++) {
		const struct shk_amount *amount = &claim->resources.items[i];

		places = fewer(places, shk_node_pool(base, amount->resource)->allocatable,
			       amount->count);
	}
	for (size_t i = 0; i < pod->n_needs && claim->n_requests == 0; i++) {
		if (shk_vector_get(&claim->resources, pod->needs[i].resource) == 0)
			places =
			    fewer(places, shk_node_allocatable(base->facts, pod->needs[i].resource),
				  pod->needs[i].count);
	}
	return places;
}

bool gate_trial_can_run(struct gate_trial *trial, const struct shk_claim *claim,
			const struct shk_identity *identity, int64_t n)
{
	const struct shk_tenant *tenant = identity->tenant;

	if (!claim->valid ||
	    (tenant && tenant->has_max_priority && claim->priority > tenant->max_priority))
		return false;
	for (size_t i = 0; i < trial->view->n_nodes; i++) {
		if (would_take(trial->view->nodes[i], claim, identity->tenant_name))
			n -= count_places(trial->view->nodes[i]->base, claim);
		if (n <= 0 || trial->budget-- <= 0)
			return true;
	}
	return false;
}

static size_t find_candidates(struct gate_trial *trial, const struct shk_view *view,
			      const struct shk_claim *claim)
{
	size_t n = 0;

	if (!trial->candidates)
		trial->candidates =
		    SHK_NEW_ARRAY(trial->arena, view->n_nodes, struct shk_candidate);
	for (size_t i = 0; i < view->n_nodes; i++) {
		const struct shk_node *node = view->nodes[i];

		if (offers(node, claim, true))
			trial->candidates[n++] =
			    (struct shk_candidate){node->base->facts->name, node};
	}
	return n;
}

static enum gate_outcome outcome_of(const struct shk_decision *decision)
{
	if (decision->n_feasible > 0)
		return decision->verdicts[decision->order[0]].quota_class == SHK_CLASS_BORROWED
			   ? GATE_BORROWS
			   : GATE_STARTS;
	for (size_t i = 0; i < decision->n; i++) {
		if (decision->verdicts[i].reasons == UINT64_C(1)
							 << SHK_REASON_QUOTA_BORROW_UNAVAILABLE)
			return GATE_FINDS_KEPT;
	}
	return GATE_WAITS;
}

enum gate_outcome gate_trial_start(struct gate_trial *trial, const struct shk_claim *claim,
				   const char **ret_node)
{
	struct shk_question question = {
	    .claim = claim, .n_ranked = 1, .all_reasons = true, .checks_fit = true};
	const struct shk_view *view = trial->view;
	struct shk_arena scratch = {0};
	struct shk_decision decision;
	enum gate_outcome outcome;

	if (trial->budget <= 0 || !claim->managed)
		return GATE_WAITS;
	if (ret_node && !trial->draft) {
		trial->draft = SHK_NEW(trial->arena, struct shk_draft);
		shk_draft_begin(trial->draft, trial->view, trial->arena);
	}
	if (ret_node)
		view = &trial->draft->view;
	question.n = find_candidates(trial, view, claim);
	question.candidates = trial->candidates;
	trial->budget -= (int64_t)view->n_nodes;
	if (question.n == 0)
		return GATE_WAITS;
	trial->budget -= (int64_t)(question.n + view->tenancy->documents->n_tenants);
	shk_decide(view, &(struct shk_moment){.now_s = trial->now_s}, &question, &scratch,
		   &decision);
	outcome = outcome_of(&decision);
	if (decision.n_feasible > 0 && ret_node)
		*ret_node = shk_draft_place(trial->draft, &question, &decision, decision.order[0],
					    trial->now_s)
				->node;
	shk_arena_fini(&scratch);
	return outcome;
}
