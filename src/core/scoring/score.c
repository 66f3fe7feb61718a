#include "shikiri/core/score.h"

#include <string.h>

#include "scorer.h"
#include "shikiri/base/units.h"
#include "shikiri/core/workload.h"

#define KEY_MAX 4095 /* the range of the terms that a dry run also prints as its `key` */
/* A trust domain opens a shared pool with room for at most this percentage of its replicas. */
#define POOL_GROWTH 350

/* One feasible node. Of several requested resources, the least isolated one stands for the pod. */
struct site {
	const struct shk_scorer *scorer;
	const struct shk_look *look;
	const struct shk_node *node;
	const struct shk_pod *pod;
	const struct shk_pool *pool; /* of that resource */
	size_t resource;             /* its index in the request */
	int64_t count;
	bool packs_gpus; /* the objective is pack, and the pod gets whole GPUs */
};

static int64_t clamp(int64_t value, int64_t low, int64_t high)
{
	if (value < low)
		return low;
	return value > high ? high : value;
}

/* --- preferences and quota ------------------------------------------------------------------- */

bool shk_scorer_avoids(const struct shk_scorer *scorer, const struct shk_node *node)
{
	const char *whom = node->base->rejecting;

	return whom && (*whom == '\0' || strcmp(whom, scorer->c->identity->tenant_name) == 0);
}

/* If every node has rejected a pod, the one that did so longest ago is best. */
static int64_t rejected(const struct site *site)
{
	const struct shk_rejections *rejections = site->scorer->c->claim->rejections;
	size_t n = rejections ? rejections->n_nodes : 0;

	while (n > 0 && strcmp(rejections->nodes[n - 1], site->node->base->facts->name) != 0)
		n--;
	if (shk_scorer_avoids(site->scorer, site->node))
		n += SHK_REJECTING_NODES + 1;
	return (int64_t)n;
}

static int64_t borrows(const struct site *site)
{
	return site->look->has_quota && site->look->quota.quota_class == SHK_CLASS_BORROWED;
}

static int64_t quota_tier(const struct site *site)
{
	return site->scorer->is_tiered && borrows(site);
}

static int64_t taints(const struct site *site)
{
	if (site->scorer->c->view->policy->ignores_preferences)
		return 0;
	return shk_placement_soft_taints(site->pod->placement, site->node->base->facts);
}

static int64_t node_affinity(const struct site *site)
{
	if (site->scorer->c->view->policy->ignores_preferences)
		return 0;
	return shk_placement_unmet_weight(site->pod->placement, site->node->base->facts);
}

static int64_t alternative(const struct site *site)
{
	return site->look->estimate.n_skipped;
}

/* --- devices and shared pools ---------------------------------------------------------------- */

static int64_t device_kind(const struct site *site)
{
	return (int64_t)site->pool->kind - SHK_POOL_CARD;
}

static int64_t opens_pool(const struct site *site)
{
	for (size_t i = 0; i < site->look->n; i++) {
		const struct shk_pool *pool = site->look->pools[i];

		if (pool && shk_pool_is_soft(pool->kind) &&
		    shk_case_opens_pool(site->scorer->c, site->look, pool))
			return 1;
	}
	return 0;
}

/* Filling the domain's pool with the most GPUs first lets its small ones drain for other domains.
 * Of the empty pools it opens the largest that suits it, or else the smallest. */
static int64_t pool_size(const struct site *site)
{
	int64_t size = clamp(site->pool->capacity, 1, KEY_MAX);
	int64_t suits;

	if (!shk_pool_is_soft(site->pool->kind))
		return 0;
	if (!opens_pool(site))
		return site->scorer->packs ? KEY_MAX - size / site->pool->weight.replicas : 0;
	suits = shk_case_stake(site->scorer->c, site->look, site->resource).own_shares;
	suits = POOL_GROWTH * clamp(shk_add_saturated(suits, site->count), 1, KEY_MAX) / 100;
	return size <= suits ? suits - size : size;
}

/* --- the GPU model --------------------------------------------------------------------------- */

static int64_t scarcity(const struct site *site)
{
	const struct shk_demand *demand = &site->scorer->demand;

	for (size_t i = 0; i < demand->n_scarce; i++) {
		if (strcmp(demand->scarce[i].product, site->node->base->product) == 0)
			return demand->scarce[i].scarcity;
	}
	return 0;
}

/* Of the whole GPU, in thousandths, so that a fraction of it is no bargain. */
static int64_t price(const struct site *site)
{
	int64_t micro = site->pool->weight.score_price_micro;

	return (micro >= 0 ? micro : site->scorer->demand.top_price_micro) / 1000;
}

/* A pod that fills its tenant's own pool leaves the other nodes to those who have no choice. */
static int64_t node_pool(const struct site *site)
{
	const struct shk_node_pool *pool = site->node->base->node_pool;

	if (!pool || pool->n_tenants == 0)
		return 0;
	return site->scorer->c->identity->infrastructure ? 1 : -1;
}

/* --- packing --------------------------------------------------------------------------------- */

/* How many of `slices` an amount of CPU or memory serves, if `all` slices request `requested`. */
static double served(double slices, double amount, double all, int64_t requested)
{
	if (requested <= 0 || amount * all >= slices * (double)requested)
		return slices;
	return amount > 0 ? amount * all / (double)requested : 0;
}

/* Compute slices of the free GPUs that average pods could not use, for lack of CPU or memory. */
static double stranded(const struct site *site, int64_t gpus, const struct shk_load *used)
{
	const struct shk_demand *demand = &site->scorer->demand;
	const struct shk_load *has = &site->node->base->facts->load;
	double per_gpu = (double)site->pool->weight.slices;
	double all = demand->slices + (double)site->count * per_gpu;
	double slices = (double)gpus * per_gpu;
	double usable = served(slices, (double)has->cpu_milli - (double)used->cpu_milli, all,
			       demand->load.cpu_milli);

	return slices - served(usable, (double)has->memory_bytes - (double)used->memory_bytes, all,
			       demand->load.memory_bytes);
}

static int64_t empty_node(const struct site *site)
{
	return site->scorer->packs && site->node->n_residents == 0;
}

/* Newly stranded slices, plus a penalty for using a large node and for breaking into an empty one.
 * Rounded, so that small differences leave the choice to later terms. */
static int64_t waste(const struct site *site)
{
	const struct shk_node *node = site->node;
	struct shk_load load = node->load;
	int64_t before;
	int64_t after;
	double sum;

	if (!site->packs_gpus)
		return 0;
	before = clamp(shk_node_free(node, (size_t)(site->pool - node->base->pools)), 0, KEY_MAX);
	after = clamp(before - site->count, 0, KEY_MAX);
	shk_load_add(&load, &site->pod->load, +1);
	sum = stranded(site, after, &load) - stranded(site, before, &node->load);
	sum +=
	    (double)(clamp(site->pool->allocatable, 0, KEY_MAX) + 2 * empty_node(site) * after) / 4;
	return (int64_t)(sum < 0 ? sum - 0.5 : sum + 0.5);
}

/* Keeps preemptible pods apart from the others, so that preemption can free a whole node. */
static int64_t peers(const struct site *site)
{
	int64_t own = shk_standing(borrows(site), site->scorer->c->claim->priority);
	int64_t sum = 0;

	for (size_t i = 0; site->packs_gpus && i < site->node->n_standings; i++) {
		const struct shk_standing_count *group = &site->node->standings[i];

		if (group->standing >= own)
			sum += group->standing == own ? 2 * group->n : group->n;
	}
	return -sum;
}

/* A service can hold a shared pool for weeks. Pods gather around the services, so that the trust
 * domain's other pools become empty. The last replica stays free for the next service. */
static int64_t service_peers(const struct site *site)
{
	size_t at;
	int64_t n;

	if (!site->scorer->packs || !shk_pool_is_soft(site->pool->kind))
		return 0;
	at = (size_t)(site->pool - site->node->base->pools);
	n = site->node->pools[at].n_services;
	return shk_node_free(site->node, at) > site->count || shk_pod_is_service(site->pod) ? -n
											    : n;
}

static int64_t by_objective(const struct site *site, int64_t left)
{
	left = clamp(left, 0, KEY_MAX);
	return site->scorer->packs ? left : KEY_MAX - left;
}

static int64_t free_slices(const struct site *site)
{
	const struct shk_node_base *base = site->node->base;
	int64_t slices = 0;

	for (size_t p = 0; p < base->n_pools; p++) {
		const struct shk_weight *weight = &base->pools[p].weight;
		int64_t left = shk_node_free(site->node, p);

		for (size_t i = 0; left > 0 && i < site->look->n; i++)
			left -=
			    site->look->pools[i] == &base->pools[p] ? site->look->asks[i].count : 0;
		if (weight->known && left > 0)
			slices =
			    shk_add_saturated(slices, left * weight->slices / weight->replicas);
	}
	return by_objective(site, slices);
}

static int64_t free_cpu(const struct site *site)
{
	int64_t used = shk_add_saturated(site->node->load.cpu_milli, site->pod->load.cpu_milli);

	return by_objective(site, (site->node->base->facts->load.cpu_milli - used) / 250);
}

static int64_t name_hash(const struct site *site)
{
	return (int64_t)(site->node->base->name_hash >> 48);
}

/* --- the table ------------------------------------------------------------------------------- */

static const struct {
	int64_t (*value)(const struct site *site);
	const char *name;
	const char *text;
} terms[SHK_TERM_COUNT] = {
    [SHK_TERM_REJECTED] = {rejected, "kubeletRejected",
			   "the other node's kubelet has recently rejected a pod"},
    [SHK_TERM_QUOTA_TIER] = {quota_tier, "quotaTier",
			     "the pod stays within guaranteed quota there"},
    [SHK_TERM_TAINTS] = {taints, "preferNoSchedule",
			 "it has fewer untolerated PreferNoSchedule taints"},
    [SHK_TERM_NODE_AFFINITY] = {node_affinity, "nodeAffinity",
				"it matches more of the pod's preferred node affinity"},
    [SHK_TERM_ALTERNATIVE] = {alternative, "deviceAlternative",
			      "it has an earlier alternative of the pod's ResourceClaim"},
    [SHK_TERM_BORROWS] = {borrows, "borrows", "the pod stays within guaranteed quota there"},
    [SHK_TERM_DEVICE_KIND] =
	{device_kind, "deviceKind",
	 "whole GPUs come before MIG slices, and those before shared replicas"},
    [SHK_TERM_OPENS_POOL] = {opens_pool, "opensSoftPool",
			     "the trust domain already uses its shared pool"},
    [SHK_TERM_POOL_SIZE] = {pool_size, "poolSize",
			    "the size of its shared pool suits the trust domain better"},
    [SHK_TERM_SCARCITY] = {scarcity, "modelScarcity", "its GPU model is less scarce"},
    [SHK_TERM_PRICE] = {price, "price", "its GPU model is cheaper"},
    [SHK_TERM_NODE_POOL] = {node_pool, "nodePool", "its node pool is restricted to the tenant"},
    [SHK_TERM_WASTE] = {waste, "waste",
			"it strands fewer GPUs, or keeps a larger or empty node free"},
    [SHK_TERM_EMPTY_NODE] = {empty_node, "emptyNode", "it already runs GPU pods"},
    [SHK_TERM_PEERS] = {peers, "priorityPeers",
			"it runs more pods of the same or a higher priority and quota class"},
    [SHK_TERM_SERVICE_PEERS] = {service_peers, "servicePeers",
				"it helps the trust domain to hold fewer shared pools"},
    [SHK_TERM_FREE_SLICES] = {free_slices, "freeSlicesAfter",
			      "its free GPU capacity suits the packing objective better"},
    [SHK_TERM_FREE_CPU] = {free_cpu, "freeQuarterCoresAfter",
			   "its free CPU suits the packing objective better"},
    [SHK_TERM_NAME_HASH] = {name_hash, "nameHash",
			    "the nodes are equally good, and their names break the tie"},
};

struct shk_deciding_term shk_term_describe(enum shk_term term)
{
	return (struct shk_deciding_term){terms[term].name, terms[term].text};
}

/* Packing would send a workload's retries to one fragmented node after another. And kube-scheduler
 * knows nothing of rejections, so it must not have the choice. */
struct shk_scorer shk_scorer_make(struct shk_case *c)
{
	const struct shk_policy *policy = c->view->policy;
	const struct shk_placement *placement = c->claim->pod->placement;
	const struct shk_rejections *rejections = c->claim->rejections;

	return (struct shk_scorer){
	    .c = c,
	    .demand = shk_demand_read(c->view, c->claim, c->arena),
	    .packs = policy->objective != SHK_OBJECTIVE_SPREAD &&
		     !(rejections && rejections->is_repeated),
	    .is_tiered = !policy->ignores_preferences && !rejections && placement &&
			 placement->has_other_preferences,
	};
}

static struct site site_of(const struct shk_scorer *scorer, const struct shk_look *look)
{
	/* For a pod whose ResourceClaims name no resource that we know. */
	static const struct shk_pool no_pool;
	const struct shk_claim *claim = scorer->c->claim;
	struct site site = {.scorer = scorer,
			    .look = look,
			    .node = look->node,
			    .pod = claim->pod,
			    .pool = &no_pool};

	for (size_t i = 0; i < look->n; i++) {
		if (!look->pools[i] || look->pools[i]->kind <= site.pool->kind)
			continue;
		site.pool = look->pools[i];
		site.resource = i;
		site.count = look->asks[i].count;
	}
	site.packs_gpus = scorer->packs && site.pool->kind == SHK_POOL_CARD;
	return site;
}

bool shk_scorer_run(const struct shk_scorer *scorer, const struct shk_look *look,
		    const struct shk_node_score *limit, struct shk_node_score *score)
{
	const struct site site = site_of(scorer, look);

	/* Unrolled, the calls through the table are inlined. */
#pragma GCC unroll 32
	for (int term = 0; term < SHK_TERM_COUNT; term++) {
		score->terms[term] = (int32_t)clamp(terms[term].value(&site), INT32_MIN, INT32_MAX);
		if (!limit || score->terms[term] == limit->terms[term])
			continue;
		if (score->terms[term] > limit->terms[term])
			return false;
		limit = NULL;
	}
	return true;
}
