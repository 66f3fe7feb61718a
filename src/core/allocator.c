#include "shikiri/core/allocator.h"

#include <string.h>

#include "offers.h"
#include "shikiri/base/units.h"
#include "shikiri/core/shared_claims.h"

#define MAX_COUNT (INT64_C(1) << 31) /* keeps products within 63 bits */

/* --- devices that match a request ------------------------------------------------------------- */

static bool selects(const struct shk_device_ask *ask, const struct shk_device *device)
{
	return (!ask->selector.type || strcmp(ask->selector.type, device->type) == 0) &&
	       (!ask->selector.profile || strcmp(ask->selector.profile, device->profile) == 0);
}

static bool tolerates(const struct shk_device_ask *ask, const struct shk_device *device)
{
	const struct shk_placement placement = {.tolerations = ask->tolerations,
						.n_tolerations = ask->n_tolerations};

	for (size_t i = 0; i < device->n_taints; i++) {
		if (shk_taint_keeps_off(&device->taints[i], &placement))
			return false;
	}
	return true;
}

static bool any_selects(const struct shk_device_request *request, const struct shk_device *device)
{
	for (size_t i = 0; i < request->n_asks; i++) {
		if (selects(&request->asks[i], device))
			return true;
	}
	return false;
}

/* How many can be allocated together, tainted or not. Stops at the limit. */
static int64_t count_selected(const struct shk_node_base *base,
			      const struct shk_device_request *request, int64_t limit)
{
	const struct shk_pool *pool = shk_node_pool(base, request->resource);
	struct shk_device_set taken = {{0}};
	int64_t n = 0;

	for (size_t i = 0; pool && i < pool->n_devices && n < limit; i++) {
		if (shk_device_set_has(&taken, pool->devices[i]) ||
		    !any_selects(request, base->devices.items[pool->devices[i]]))
			continue;
		shk_offers_take(&base->devices, pool->devices[i], &taken);
		n++;
	}
	return n;
}

/* That of the most expensive device that the request selects, or the pool's if it selects all. */
static const struct shk_weight *weight_of(const struct shk_node_base *base,
					  const struct shk_device_request *request)
{
	const struct shk_pool *pool = shk_node_pool(base, request->resource);
	const struct shk_weight *weight = NULL;
	bool selects_all = true;

	for (size_t i = 0; pool && i < pool->n_devices; i++) {
		const struct shk_weight *one = &base->devices.weights[pool->devices[i]];

		if (!any_selects(request, base->devices.items[pool->devices[i]]))
			selects_all = false;
		else if (!weight || shk_offers_price(one) > shk_offers_price(weight))
			weight = one;
	}
	if (pool && selects_all)
		weight = &pool->weight;
	return weight && weight->known ? weight : &base->card;
}

/* --- cost ------------------------------------------------------------------------------------- */

struct shk_estimate shk_estimate_new(const struct shk_claim *claim, struct shk_arena *arena)
{
	struct shk_estimate estimate = {
	    .claim = claim,
	    .alloc = {.resources = claim->resources, .claims = claim->allocated},
	    .amounts = SHK_NEW_ARRAY(arena, claim->resources.n, struct shk_amount),
	    .named = SHK_NEW_ARRAY(arena, claim->resources.n, struct shk_amount),
	    .charges = SHK_NEW_ARRAY(arena, claim->n_requests, struct shk_claim_charge),
	};

	for (size_t i = 0; i < claim->resources.n; i++) {
		estimate.named[i] = claim->resources.items[i];
		if (claim->n_requests > 0)
			estimate.named[i].count -= claim->terms[i].by_claims;
	}
	if (claim->n_requests > 0) {
		estimate.alloc.resources.items = estimate.amounts;
		estimate.alloc.claims =
		    (struct shk_claim_charges){estimate.charges, claim->n_requests};
	}
	return estimate;
}

static void add_request(struct shk_estimate *estimate, size_t index)
{
	const struct shk_device_request *request = &estimate->claim->requests[index];
	const struct shk_node *node = estimate->node;
	int64_t count =
	    request->count > 0 ? request->count : count_selected(node->base, request, INT64_MAX);

	count = count < 1 ? 1 : count;
	count = count > MAX_COUNT ? MAX_COUNT : count;
	estimate->charges[index] = (struct shk_claim_charge){
	    .claim = request->key,
	    .amount = {.resource = request->resource, .count = count},
	    .is_waived = shk_claims_user(node->residents, node->n_residents, request->key) != NULL,
	};
	for (size_t i = 0; i < estimate->claim->resources.n; i++) {
		struct shk_amount *amount = &estimate->amounts[i];

		if (strcmp(amount->resource, request->resource) == 0)
			amount->count = shk_add_saturated(amount->count, count);
	}
}

void shk_estimate_on(struct shk_estimate *estimate, const struct shk_node *node)
{
	const struct shk_claim *claim = estimate->claim;

	estimate->node = node;
	estimate->alloc.model = node->base->product;
	estimate->alloc.node_pool = shk_node_pool_name(node->base);
	if (claim->n_requests > 0)
		memcpy(estimate->amounts, estimate->named,
		       claim->resources.n * sizeof *estimate->named);
	for (size_t i = 0; i < claim->n_requests; i++)
		add_request(estimate, i);
}

bool shk_estimate_price(struct shk_estimate *estimate)
{
	const struct shk_claim *claim = estimate->claim;
	const struct shk_node_base *base = estimate->node->base;
	const struct shk_vector named = {estimate->named, claim->resources.n};
	struct shk_charge sum;

	if (!shk_charge_vector(base, &named, &sum))
		return false;
	for (size_t i = 0; i < claim->n_requests; i++) {
		struct shk_claim_charge *item = &estimate->charges[i];
		struct shk_charge charge;

		if (!shk_charge_weight(weight_of(base, &claim->requests[i]), item->amount.count,
				       &charge) ||
		    !shk_charge_add(&sum, &charge))
			return false;
		memcpy(item->parts, charge.parts, sizeof item->parts);
	}
	shk_claims_discount(&estimate->alloc.claims, &sum);
	estimate->alloc.charge = sum;
	return true;
}

bool shk_estimate_cost(const struct shk_claim *claim, const struct shk_node *node,
		       struct shk_arena *arena, struct shk_alloc *ret_alloc)
{
	struct shk_estimate estimate = shk_estimate_new(claim, arena);
	bool fits;

	shk_estimate_on(&estimate, node);
	fits = shk_estimate_price(&estimate);
	*ret_alloc = estimate.alloc;
	return fits;
}

/* --- picking devices -------------------------------------------------------------------------- */

/* Depth first, like kube-scheduler: a device that suits one request may block another. */
struct search {
	const struct shk_estimate *estimate;
	size_t resource;
	const struct shk_pool *pool;
	struct shk_pick *picks; /* may be NULL */
	int64_t wanted;
	int64_t found; /* the most devices that fitted together */
	size_t steps;
};

struct position {
	size_t request; /* after the claim's requests comes what containers name */
	int64_t picked; /* for that request */
	size_t next;    /* candidate: alternative x devices of the pool + device */
	int64_t depth;
	struct shk_device_set taken;
};

static const struct shk_device_request *request_at(const struct search *search, size_t index)
{
	static const struct shk_device_ask any;
	static const struct shk_device_request named = {.asks = &any, .n_asks = 1};
	const struct shk_claim *claim = search->estimate->claim;

	return index < claim->n_requests ? &claim->requests[index] : &named;
}

static int64_t wanted_by(const struct search *search, size_t index)
{
	const struct shk_estimate *estimate = search->estimate;
	const struct shk_device_request *request = request_at(search, index);

	if (!request->from)
		return estimate->named[search->resource].count;
	if (request->from->is_allocated || estimate->charges[index].is_waived ||
	    strcmp(request->resource, search->pool->resource) != 0)
		return 0;
	return estimate->charges[index].amount.count;
}

static bool pick_from(struct search *search, struct position at)
{
	const struct shk_node_devices *devices = &search->estimate->node->base->devices;
	const struct shk_device_request *request;
	size_t n = search->pool->n_devices;

	if (at.depth > search->found)
		search->found = at.depth;
	if (at.depth == search->wanted)
		return true;
	while (at.picked == wanted_by(search, at.request))
		at = (struct position){
		    .request = at.request + 1, .depth = at.depth, .taken = at.taken};
	request = request_at(search, at.request);
	for (size_t i = at.next; i < request->n_asks * n && search->steps < SHK_NODE_DEVICES_MAX;
	     i++) {
		uint16_t device = search->pool->devices[i % n];

		if (shk_device_set_has(&at.taken, device) ||
		    !selects(&request->asks[i / n], devices->items[device]) ||
		    !tolerates(&request->asks[i / n], devices->items[device]))
			continue;

		struct position next = {at.request, at.picked + 1, i + 1, at.depth + 1, at.taken};

		search->steps++;
		shk_offers_take(devices, device, &next.taken);
		if (search->picks)
			search->picks[at.depth] = (struct shk_pick){device, (uint16_t)at.request};
		if (pick_from(search, next))
			return true;
		if (wanted_by(search, at.request) == search->wanted)
			break; /* a single request takes the first that fit */
	}
	return false;
}

/* Returns how many devices are missing beside the node's first n_residents. */
static int64_t run(struct search *search, size_t n_residents)
{
	const struct shk_node *node = search->estimate->node;

	search->wanted = search->found = 0;
	search->steps = 0;
	for (size_t i = 0; i <= search->estimate->claim->n_requests; i++)
		search->wanted = shk_add_saturated(search->wanted, wanted_by(search, i));
	(void)pick_from(search,
			(struct position){.taken = shk_offers_taken(&node->base->devices,
								    node->residents, n_residents)});
	return search->wanted - search->found;
}

bool shk_estimate_pick(const struct shk_estimate *estimate, size_t resource,
		       const struct shk_pool *pool, struct shk_pick *ret_picks, size_t *ret_n)
{
	struct search search = {estimate, resource, pool, .picks = ret_picks};

	if (run(&search, estimate->node->n_residents) > 0)
		return false;
	*ret_n = (size_t)search.found;
	return true;
}

static bool offers_each_request(const struct search *search)
{
	for (size_t i = 0; i < search->estimate->claim->n_requests; i++) {
		if (wanted_by(search, i) > 0 &&
		    count_selected(search->estimate->node->base, request_at(search, i), 1) == 0)
			return false;
	}
	return true;
}

struct shk_supply shk_estimate_supply(const struct shk_estimate *estimate, size_t resource,
				      const struct shk_pool *pool)
{
	const struct shk_node *node = estimate->node;
	struct search search = {estimate, resource, .pool = pool};
	struct shk_supply supply = {0};
	int64_t count;

	if (!pool)
		return supply;
	supply = (struct shk_supply){pool->capacity, pool->allocatable,
				     shk_node_free(node, (size_t)(pool - node->base->pools))};
	if (estimate->claim->n_requests == 0 || !pool->devices ||
	    strcmp(pool->resource, estimate->named[resource].resource) != 0)
		return supply;
	/* An alternative may be served by another pool. */
	if (!offers_each_request(&search))
		return estimate->claim->has_choice ? supply : (struct shk_supply){0};
	count = shk_alloc_charged(&estimate->alloc, resource);
	supply.allocatable = count - run(&search, 0);
	/* Replicas are counted for the whole pool. */
	if (!shk_pool_is_soft(pool->kind) || pool->allocatable == 0)
		supply.free = count - run(&search, node->n_residents);
	return supply;
}

bool shk_estimate_is_elsewhere(const struct shk_estimate *estimate)
{
	const struct shk_node_base *base = estimate->node->base;

	for (size_t i = 0; i < estimate->claim->n_requests; i++) {
		const struct shk_resource_claim *from = estimate->claim->requests[i].from;

		for (size_t k = 0; k < from->n_results && !estimate->charges[i].is_waived; k++) {
			const struct shk_device_result *result = &from->results[k];

			if (shk_policy_has_driver(base->policy, result->driver) &&
			    shk_offers_find(&base->devices, result->driver, result->pool,
					    result->device) == base->devices.n)
				return true;
		}
	}
	return false;
}
