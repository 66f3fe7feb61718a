/* In random clusters with node pools, a pod borrows exactly when that leaves every unlent
 * guarantee as available as it was. A plain guarantee avoids what is kept in a pool if it can, and
 * a lender takes its GPUs back from the borrowers. */
#include "random_town.h"

#define N_POOLS   3
#define N_TENANTS 4
#define OUTSIDE   N_POOLS

static const char *const pool_names[N_POOLS] = {"p0", "p1", "p2"};
static const char *const pool_units[N_POOLS] = {"gpuEquivalents@p0", "gpuEquivalents@p1",
						"gpuEquivalents@p2"};
static const char *const tenant_names[N_TENANTS] = {"t0", "t1", "t2", "t3"};

/* Whole GPUs, counted apart from the core. Each tenant has one guarantee. */
struct tally {
	int64_t vacant[N_POOLS + 1];
	unsigned admitted[N_TENANTS]; /* bits of pools */
	unsigned covered[N_TENANTS];  /* those that its guarantee is about */
	int64_t unused[N_TENANTS];    /* of its guarantee */
	int64_t lendable[N_TENANTS];
	int64_t borrowed[N_POOLS + 1];
	bool has_pool[N_TENANTS];
	bool keeps[N_TENANTS]; /* not all of its guarantee is lendable */
	int pool_of[TOWN_MAX];
};

static void add_pool(struct town *town, struct dice *dice, struct tally *tally, int pool)
{
	struct shk_requirement *owner = SHK_NEW(&town->arena, struct shk_requirement);
	const char **tenants = SHK_NEW_ARRAY(&town->arena, N_TENANTS, const char *);
	size_t n = 0;

	*owner = (struct shk_requirement){.key = "example.com/pool",
					  .op = SHK_SELECTOR_IN,
					  .values = &pool_names[pool],
					  .n_values = 1};
	for (int t = 0; t < N_TENANTS; t++) {
		if (!chance(dice, 40))
			continue;
		tenants[n++] = tenant_names[t];
		tally->admitted[t] |= 1U << pool;
	}
	for (int t = 0; t < N_TENANTS && n == 0; t++)
		tally->admitted[t] |= 1U << pool;
	town->node_pools[town->n_node_pools++] =
	    (struct shk_node_pool){.name = pool_names[pool],
				   .node_selector = {.items = owner, .n = 1},
				   .tenants = tenants,
				   .n_tenants = n};
}

static void add_tenant(struct town *town, struct dice *dice, struct tally *tally, int t)
{
	int64_t pool = pick(dice, 8);
	bool has_pool = pool < N_POOLS && tally->admitted[t] >> pool & 1;

	tally->admitted[t] |= 1U << OUTSIDE;
	tally->covered[t] = has_pool ? 1U << pool : tally->admitted[t];
	tally->has_pool[t] = has_pool;
	tally->unused[t] = pick(dice, 10);
	tally->lendable[t] = pick(dice, 3);
	tally->keeps[t] = tally->unused[t] > tally->lendable[t];
	town_quota(town_tenant(town, tenant_names[t], "all", tenant_names[t]),
		   has_pool ? pool_units[pool] : "gpuEquivalents", tally->unused[t], 1000,
		   tally->lendable[t]);
}

static void open_town(struct town *town, struct dice *dice, struct tally *tally)
{
	town_open(town);
	for (int pool = 0; pool < N_POOLS; pool++)
		add_pool(town, dice, tally, pool);
	for (int t = 0; t < N_TENANTS; t++)
		add_tenant(town, dice, tally, t);
	for (int64_t i = 0, n = 2 + pick(dice, 6); i < n; i++) {
		int64_t gpus = 1 + pick(dice, 8);
		struct town_node *node =
		    town_cards(town, shk_arena_printf(&town->arena, "n%d", (int)i), gpus);

		tally->pool_of[i] = (int)pick(dice, N_POOLS + 1);
		tally->vacant[tally->pool_of[i]] += gpus;
		if (tally->pool_of[i] != OUTSIDE)
			town_label(town, node, "example.com/pool", pool_names[tally->pool_of[i]]);
	}
	town_settle(town);
}

/* How much of the others' unlent guarantees the free GPUs cannot serve (Hall's theorem). */
static int64_t shortfall(const struct tally *tally, int borrower)
{
	int64_t worst = 0;

	for (unsigned pools = 0; pools < 2U << OUTSIDE; pools++) {
		int64_t lack = 0;

		for (int pool = 0; pool <= OUTSIDE; pool++)
			lack -= pools >> pool & 1 ? tally->vacant[pool] : 0;
		for (int t = 0; t < N_TENANTS; t++) {
			if (t != borrower && (tally->covered[t] & ~pools) == 0 &&
			    tally->unused[t] > tally->lendable[t])
				lack += tally->unused[t] - tally->lendable[t];
		}
		worst = lack > worst ? lack : worst;
	}
	return worst;
}

static int64_t kept_in(const struct tally *tally, int pool, int asker)
{
	int64_t kept = 0;

	for (int t = 0; t < N_TENANTS; t++) {
		if (t != asker && tally->has_pool[t] && tally->covered[t] == 1U << pool &&
		    tally->unused[t] > tally->lendable[t])
			kept += tally->unused[t] - tally->lendable[t];
	}
	return kept;
}

/* For a pod within the tenant's guarantee. */
static bool must_go_elsewhere(const struct tally *tally, int t, int pool, int64_t gpus)
{
	int64_t room = 0;

	for (int other = 0; other <= OUTSIDE; other++) {
		int64_t left =
		    tally->vacant[other] + tally->borrowed[other] - kept_in(tally, other, t);

		room += tally->admitted[t] >> other & 1 && left > 0 ? left : 0;
	}
	return !tally->has_pool[t] && gpus > tally->vacant[pool] - kept_in(tally, pool, t) &&
	       gpus <= room;
}

/* The tenant's own guarantee counts too, as it is after the pod. With `reclaims`, borrowed GPUs
 * count as free. */
static int64_t shortfall_with(const struct tally *before, int pool, int64_t gpus, bool reclaims)
{
	struct tally tally = *before;

	for (int i = 0; i <= OUTSIDE && reclaims; i++)
		tally.vacant[i] += tally.borrowed[i];
	tally.vacant[pool] -= gpus;
	return shortfall(&tally, -1);
}

/* Only if no guarantee that could use the pool is short already. */
static bool displaces(const struct tally *tally, int pool, int64_t gpus, bool reclaims)
{
	int64_t lack = shortfall_with(tally, pool, 0, reclaims);

	return shortfall_with(tally, pool, gpus, reclaims) > lack &&
	       shortfall_with(tally, pool, -1, false) == shortfall_with(tally, pool, 0, false);
}

static const char *expected_refusal(const struct tally *tally, const struct tally *after, int t,
				    int pool, int64_t gpus)
{
	struct tally own = *tally;
	bool others_keep = false;

	own.unused[t] = after->unused[t];
	for (int other = 0; other < N_TENANTS; other++)
		others_keep |= other != t && tally->keeps[other];
	if (after->borrowed[pool] > tally->borrowed[pool])
		return shortfall(after, t) > shortfall(tally, t) ||
			       (others_keep && displaces(&own, pool, gpus, false))
			   ? "QuotaBorrowUnavailable"
			   : NULL;
	if (must_go_elsewhere(tally, t, pool, gpus))
		return "QuotaBorrowUnavailable";
	return after->unused[t] < tally->lendable[t] && displaces(&own, pool, gpus, false) &&
		       !displaces(&own, pool, gpus, true)
		   ? "ReclaimNeeded"
		   : NULL;
}

/* Returns whether the pod was refused for the sake of a guarantee. */
static bool try_pod(struct town *town, struct dice *dice, struct tally *tally, int number)
{
	int t = (int)pick(dice, N_TENANTS);
	int64_t at = pick(dice, (int64_t)town->n_nodes);
	int64_t gpus = 1 + pick(dice, 3);
	int pool = tally->pool_of[at];
	const char *node = town->nodes[at]->facts.name;
	const struct shk_pod *pod = town_pod(town, shk_arena_printf(&town->arena, "u%d", number),
					     tenant_names[t], GPU, gpus);
	bool is_covered = tally->covered[t] >> pool & 1;
	struct tally after = *tally;

	if (!(tally->admitted[t] >> pool & 1)) {
		assert_string_equal(town_ask(town, pod, node), "NodePoolNotAllowed");
		return false;
	}
	if (shk_node_free(town_find(town, node), 0) < gpus)
		return false;
	after.vacant[pool] -= gpus;
	after.unused[t] -= is_covered ? gpus : 0;
	bool borrows = !is_covered || after.unused[t] < 0;

	after.borrowed[pool] += borrows ? gpus : 0;
	if (expected_refusal(tally, &after, t, pool, gpus)) {
		assert_string_equal(town_ask(town, pod, node),
				    expected_refusal(tally, &after, t, pool, gpus));
		return true;
	}
	town_bind(town, pod, node);
	*tally = after;
	return false;
}

static void no_borrower_takes_an_unlent_guarantee(void **)
{
	int n_refused = 0;

	for (uint64_t seed = 1; seed <= 500; seed++) {
		struct dice dice = {seed * UINT64_C(0x9e3779b97f4a7c15)};
		struct tally tally = {0};
		struct town town;

		open_town(&town, &dice, &tally);
		for (int i = 0; i < 30; i++)
			n_refused += try_pod(&town, &dice, &tally, i);
		town_close(&town);
	}
	assert_true(n_refused > 100);
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(no_borrower_takes_an_unlent_guarantee)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
