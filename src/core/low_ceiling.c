#include "shikiri/core/low_ceiling.h"

#include "shikiri/base/units.h"
#include "shikiri/core/allocator.h"
#include "shikiri/core/decide.h"
#include "shikiri/core/fit.h"
#include "shikiri/core/quota.h"
#include "shikiri/core/subtenants.h"

/* Cordons and taints come and go, so they rule out no node. */
static bool may_use(const struct shk_view *view, const struct shk_claim *claim,
		    const struct shk_node_base *base)
{
	const struct shk_pod *pod = claim->pod;

	return shk_node_offers_to(base, claim, view->policy) &&
	       (!pod->placement || shk_placement_selects(pod->placement, base->facts));
}

static bool selects_devices(const struct shk_estimate *estimate)
{
	const struct shk_vector *resources = &estimate->alloc.resources;

	for (size_t i = 0; i < resources->n; i++) {
		const struct shk_pool *pool =
		    shk_node_pool(estimate->node->base, resources->items[i].resource);

		if (estimate->terms[i].by_device &&
		    (!pool || !pool->devices ||
		     shk_estimate_supply(estimate, i, pool).capacity == 0))
			return false;
	}
	return true;
}

/* Which alternative a claim gets depends on the devices that are free. */
static bool has_fixed_charge(const struct shk_claim *claim)
{
	for (size_t i = 0; i < claim->n_requests; i++) {
		if (claim->requests[i].n_asks > 1 || claim->requests[i].from->is_allocated)
			return false;
	}
	return !claim->has_devices;
}

static struct shk_low_ceiling find_on_node(const struct shk_limits *limits,
					   struct shk_estimate *estimate, int64_t n)
{
	bool is_charged = shk_estimate_price(estimate);

	for (size_t i = 0; is_charged && i < limits->n; i++) {
		const struct shk_limit *limit = &limits->items[i];
		const struct shk_tenant *owner =
		    limit->is_of_subtenant ? limits->asker.subtenant : limits->asker.tenant;
		int64_t need = shk_measure_take(&limit->measure, &estimate->alloc);

		if (!limit->unlimited && need > 0 && shk_muldiv(need, n, 1, 1, &need) &&
		    need > limit->ceiling)
			return (struct shk_low_ceiling){
			    limit->unit, limit->is_of_subtenant ? "subtenant" : "tenant",
			    owner->name, limit->ceiling, need};
	}
	return (struct shk_low_ceiling){.unit = NULL};
}

struct shk_low_ceiling shk_low_ceiling_find(const struct shk_view *view,
					    const struct shk_claim *claim, int64_t n, int64_t now_s,
					    struct shk_arena *arena)
{
	const struct shk_identity who = shk_pod_identify(view, claim->pod, arena);
	const struct shk_asker asker = {.tenant = who.tenant, .subtenant = who.subtenant};
	struct shk_low_ceiling closest = {.unit = NULL};
	struct shk_estimate estimate = shk_estimate_new(claim, arena);
	struct shk_limits limits;

	if (!who.tenant || !has_fixed_charge(claim))
		return closest;
	shk_limits_build_own(view, &(struct shk_moment){.now_s = now_s}, &asker, arena, &limits);
	for (size_t i = 0; i < view->n_nodes; i++) {
		const struct shk_node_base *base = view->nodes[i]->base;
		struct shk_low_ceiling found;

		if (!may_use(view, claim, base) ||
		    !shk_node_pool_admits(base->node_pool, who.tenant_name))
			continue;
		shk_estimate_on(&estimate, view->nodes[i]);
		if (!selects_devices(&estimate))
			continue;
		found = find_on_node(&limits, &estimate, n);
		/* Several pods could spread over the ceilings of two models. */
		if (!found.unit ||
		    (n > 1 && closest.unit && !shk_str_equals(closest.unit, found.unit)))
			return (struct shk_low_ceiling){.unit = NULL};
		if (!closest.unit || found.need - found.ceiling < closest.need - closest.ceiling)
			closest = found;
	}
	return closest;
}

static bool is_same_selector(const struct shk_selector *a, const struct shk_selector *b)
{
	bool is_same = a->n == b->n;

	for (size_t i = 0; is_same && i < a->n; i++) {
		const struct shk_requirement *x = &a->items[i];
		const struct shk_requirement *y = &b->items[i];

		is_same =
		    x->op == y->op && x->n_values == y->n_values && shk_str_equals(x->key, y->key);
		for (size_t k = 0; is_same && k < x->n_values; k++)
			is_same = shk_str_equals(x->values[k], y->values[k]);
	}
	return is_same;
}

static bool selects_no_more(const struct shk_placement *own, const struct shk_placement *other)
{
	if (!own || (own->selector.n == 0 && !own->has_terms))
		return true;
	if (!other || other->n_terms != own->n_terms)
		return false;
	for (size_t i = 0; i < own->n_terms; i++) {
		if (!is_same_selector(&own->terms[i].labels, &other->terms[i].labels) ||
		    !is_same_selector(&own->terms[i].fields, &other->terms[i].fields))
			return false;
	}
	return is_same_selector(&own->selector, &other->selector);
}

static bool claims_the_same(const struct shk_claim *a, const struct shk_claim *b)
{
	return (a->n_requests == 0 && b->n_requests == 0) ||
	       (a->claims_digest != 0 && a->claims_digest == b->claims_digest);
}

bool shk_low_ceiling_counts(const struct shk_claim *claim, const struct shk_claim *other)
{
	if (!has_fixed_charge(other) || !claims_the_same(claim, other) ||
	    (other->pod->accept_shared && !claim->pod->accept_shared))
		return false;
	for (size_t i = 0; i < claim->resources.n; i++) {
		const struct shk_amount *asked = &claim->resources.items[i];

		if (shk_vector_get(&other->resources, asked->resource) < asked->count)
			return false;
	}
	return selects_no_more(claim->pod->placement, other->pod->placement);
}
