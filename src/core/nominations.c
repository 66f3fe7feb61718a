#include "nominations.h"

#include <string.h>

#include "shikiri/base/units.h"
#include "shikiri/core/charge.h"
#include "shikiri/core/decide.h"
#include "shikiri/core/leaving.h"
#include "shikiri/core/shared_claims.h"

/* Devices of a leaving pod that no nomination has taken yet. */
struct supply {
	const struct shk_alloc *alloc;
	struct shk_amount left;
	const char *variant; /* that its node offers them as */
};

struct tally {
	const struct shk_view *view;
	const struct shk_asker *asker;
	int64_t now_s;
	struct shk_books *books;
	struct shk_arena *arena;
	bool is_borrower;  /* the asker */
	bool is_nominated; /* the asker */
	bool has_unmet_reclaim;
	struct shk_map nodes; /* to the first of their supplies */
	struct shk_map pools; /* node, to its place in n_taken */
	int64_t **n_taken;    /* by pool: the free devices that nominations have taken */
	struct supply *supplies;
	size_t n;
	size_t cap;
};

static bool is_from_reclaim(const struct shk_hold *hold)
{
	return hold->against > hold->priority;
}

bool shk_nomination_precedes(const struct shk_hold *hold, const struct shk_hold *own)
{
	if (is_from_reclaim(hold) && is_from_reclaim(own) && hold->against != own->against)
		return hold->against > own->against;
	if (hold->priority != own->priority)
		return hold->priority > own->priority;
	return hold->against != own->against ? hold->against < own->against
					     : strcmp(hold->uid, own->uid) < 0;
}

static void add_supplies(struct tally *tally, const struct shk_node *node)
{
	for (size_t i = 0; node && i < node->n_residents; i++) {
		const struct shk_alloc *alloc = node->residents[i].alloc;

		for (size_t k = 0; shk_alloc_is_leaving(alloc, tally->view, tally->now_s) &&
				   k < alloc->resources.n;
		     k++) {
			tally->supplies = shk_arena_grow(tally->arena, tally->supplies, tally->n,
							 &tally->cap, sizeof *tally->supplies);
			tally->supplies[tally->n++] = (struct supply){
			    alloc, alloc->resources.items[k],
			    shk_str_equals(alloc->model, node->base->product) ? node->base->variant
									      : alloc->model};
		}
	}
}

static bool is_own(const struct tally *tally, const struct shk_alloc *held)
{
	return tally->asker->tenant && strcmp(held->tenant, tally->asker->tenant->name) == 0;
}

/* The asker's own tenant is charged for the successor in any case, so there it is the leaving pod
 * that does not count. Another tenant goes on keeping what its successor will use. */
static void credit(const struct tally *tally, struct shk_alloc held,
		   const struct shk_alloc *leaving, int64_t count)
{
	struct shk_amount part = held.resources.items[0];

	part.count = count;
	held.charge = shk_charge_fraction(held.charge, count, held.resources.items->count);
	held.resources = (struct shk_vector){&part, 1};
	if (is_own(tally, &held))
		held.tenant = leaving->tenant;
	if (!shk_str_equals(held.subtenant, leaving->subtenant))
		held.subtenant = NULL;
	held.priority = shk_min(held.priority, leaving->priority);
	shk_books_alloc(tally->books, &held, -1);
}

/* Takes up to so many devices, from the pods of the same tenant or of others. Returns the rest. */
static int64_t take(struct tally *tally, const struct shk_alloc *held, int64_t count, bool from_own)
{
	uint32_t first = 0;

	(void)shk_map_find(&tally->nodes, held->node, &first);
	for (size_t i = first; i < tally->n && count > 0; i++) {
		struct supply *one = &tally->supplies[i];
		int64_t taken = shk_min(count, one->left.count);

		if (!tally->is_nominated && strcmp(one->alloc->node, held->node) != 0)
			break;
		if (taken == 0 || shk_str_equals(one->alloc->tenant, held->tenant) != from_own ||
		    strcmp(one->left.resource, held->resources.items->resource) != 0 ||
		    !shk_str_equals(one->variant, shk_alloc_variant(held)))
			continue;
		credit(tally, *held, one->alloc, taken);
		one->left.count -= taken;
		count -= taken;
	}
	return count;
}

/* Returns how many of the devices come off the free ones. If another pod has taken some of them,
 * the nomination cannot be met, and the other nodes do not make up for that. Reclaim's hold is
 * unmet until its last victim is leaving, but no other pod can use its node's free devices. */
static int64_t take_free(struct tally *tally, const struct shk_alloc *held, int64_t count,
			 bool is_reclaim)
{
	const struct shk_node *node = shk_view_node(tally->view, held->node);
	const struct shk_pool *pool =
	    node ? shk_node_pool(node->base, held->resources.items->resource) : NULL;
	size_t at;
	size_t index;
	int64_t left;

	if (!pool || pool->devices) /* DRA devices are not counted by pool */
		return count;
	index = (size_t)(pool - node->base->pools);
	/* The asker joins its own tenant's pod in opening a shared pool, which counts as a whole.
	 */
	if (shk_pool_is_soft(pool->kind) && !node->pools[index].owner && is_own(tally, held))
		return 0;
	at = shk_map_number(&tally->pools, held->node);
	if (!tally->n_taken[at])
		tally->n_taken[at] = SHK_NEW_ARRAY(tally->arena, node->base->n_pools, int64_t);
	left = shk_node_free(node, index) - tally->n_taken[at][index];
	if (!shk_node_in_service(node->base) || left <= 0)
		return 0;
	if (left < count) {
		tally->has_unmet_reclaim |= is_reclaim;
		count = is_reclaim && tally->is_borrower ? left : 0;
	}
	tally->n_taken[at][index] += count;
	return count;
}

/* A pod without a nomination must not make another wait for more than that one's own node. */
static void cover(struct tally *tally, const struct shk_alloc *held, bool is_reclaim)
{
	int64_t rest = held->resources.items->count;

	if (!tally->is_nominated && shk_map_add(&tally->nodes, held->node, (uint32_t)tally->n))
		add_supplies(tally, shk_view_node(tally->view, held->node));
	rest = take(tally, held, rest, true);
	rest = take(tally, held, rest, false);
	if (rest > 0)
		rest -= take_free(tally, held, rest, is_reclaim);
	if (rest > 0)
		credit(tally, *held, &(struct shk_alloc){.tenant = SHK_TENANT_UNKNOWN}, rest);
}

static const struct shk_hold *find_nomination(const struct shk_moment *moment, const char *uid)
{
	for (size_t i = 0; i < moment->n_holds; i++) {
		if (moment->holds[i].is_claim && shk_str_equals(moment->holds[i].uid, uid))
			return &moment->holds[i];
	}
	return NULL;
}

bool shk_holds_book(const struct shk_view *view, const struct shk_moment *moment,
		    const struct shk_asker *asker, bool is_borrower, struct shk_books *books,
		    struct shk_arena *arena)
{
	const struct shk_hold *own = find_nomination(moment, asker->uid);
	struct tally tally = {
	    view, asker, moment->now_s, books, arena, is_borrower, .is_nominated = own != NULL};

	shk_map_init(&tally.nodes, arena, 0);
	shk_map_init(&tally.pools, arena, 0);
	tally.n_taken = SHK_NEW_ARRAY(arena, moment->n_holds, int64_t *);
	for (size_t i = 0; own && moment->n_holds > 1 && i < view->n_nodes; i++)
		add_supplies(&tally, view->nodes[i]);
	for (size_t i = 0; i < moment->n_holds; i++) {
		const struct shk_hold *hold = &moment->holds[i];
		struct shk_alloc held = shk_hold_alloc(hold);

		if (shk_str_equals(hold->uid, asker->uid) ||
		    (hold->is_claim &&
		     (asker->precedes_nominations || (own && !shk_nomination_precedes(hold, own)))))
			continue;
		if (!asker->subtenant || !shk_str_equals(hold->subtenant, asker->subtenant->name))
			held.subtenant = NULL;
		shk_books_alloc(books, &held, +1);
		if (hold->is_claim && asker->uid && hold->resources.n == 1 &&
		    shk_claims_waived(&hold->claims, hold->resources.items->resource) == 0)
			cover(&tally, &held, is_from_reclaim(hold));
	}
	return tally.has_unmet_reclaim;
}

struct shk_alloc shk_hold_alloc(const struct shk_hold *hold)
{
	return (struct shk_alloc){.uid = hold->uid,
				  .tenant = hold->tenant,
				  .subtenant = hold->subtenant,
				  .node = hold->node,
				  .priority = hold->priority,
				  .resources = hold->resources,
				  .charge = hold->charge,
				  .claims = hold->claims,
				  .model = hold->model,
				  .node_pool = hold->node_pool};
}
