/* prop_preempt.c - who has to go for a pod, on random clusters that are nearly full.
 *
 * The judge takes the victims away from a copy of the cluster and asks again, and has its own words
 * for who may be made to pay. SHK_PROP_CASES and SHK_PROP_SEED as in prop_core.c. */
#include "random_town.h"

#include <stdlib.h>
#include <string.h>

#include "shikiri/core/victims.h"

#define RESIDENTS 40
#define URGENT    13

/* The code once those evicted are gone, all but one. */
static const char *ask_without(struct town *town, const struct shk_pod *pod, const char *node,
			       const struct shk_evictions *evictions, size_t but)
{
	struct shk_draft saved = town_fork(town);
	const char *code;

	for (size_t i = 0; i < evictions->n; i++) {
		if (i != but)
			shk_draft_release(&town->draft, evictions->items[i].who->alloc);
	}
	code = town_ask(town, pod, node);
	town->draft = saved;
	return code;
}

/* It charges a unit of which its tenant states a guarantee. */
static bool has_guarantee(const struct town *town, const struct shk_alloc *alloc)
{
	const struct shk_tenant *tenant = shk_tenancy_tenant(&town->tenancy, alloc->tenant);

	for (size_t i = 0; tenant && i < tenant->n_quota; i++) {
		const struct shk_measure measure = shk_measure_read(tenant->quota[i].unit);

		if (tenant->quota[i].has_guaranteed && shk_measure_take(&measure, alloc) > 0)
			return true;
	}
	return false;
}

static void may_be_made_to_pay(const struct town *town, const struct shk_pod *pod,
			       const struct shk_alloc *alloc, bool takes_back)
{
	const struct shk_band *band = shk_tenancy_band(&town->tenancy, alloc->priority);
	int64_t age_ms = (town->now_s - alloc->started_s) * 1000;
	bool is_overdue = band && band->max_runtime_ms > 0 && age_ms > band->max_runtime_ms;
	bool is_lent = is_overdue || alloc->quota_class == SHK_CLASS_BORROWED;

	assert_string_not_equal(alloc->tenant, SHK_TENANT_INFRASTRUCTURE);
	assert_true(!band || band->reclaimable);
	assert_true(!band || age_ms >= band->min_runtime_ms);
	assert_true(alloc->priority < pod->priority || (takes_back && is_lent));
	assert_true(is_lent || strcmp(alloc->tenant, pod->namespace_) == 0 ||
		    !has_guarantee(town, alloc));
}

/* As the policy has it, nobody empties another domain's soft pool to enter it. */
static void leaves_foreign_pools(const struct town *town, const struct shk_pod *pod,
				 const struct shk_node *node, const struct shk_alloc *alloc)
{
	const struct shk_identity *identity = &town->decision.identity;
	bool spares = !town->policy.preempt_across_domains && !identity->infrastructure;

	for (size_t i = 0; i < pod->n_needs && spares; i++) {
		const char *resource = pod->needs[i].resource;
		const struct shk_pool *pool = shk_node_pool(node->base, resource);

		assert_false(shk_pool_is_soft(pool->kind) &&
			     strcmp(alloc->domain, identity->domain) != 0 &&
			     shk_vector_get(&alloc->resources, resource) > 0);
	}
}

/* Whoever is on the node, and some of them as the scheduler might name them. */
static struct shk_site random_site(struct town *town, struct dice *dice,
				   const struct shk_node *node)
{
	struct shk_site site = shk_site_of(node, &town->arena);
	struct shk_occupant *pods = SHK_NEW_ARRAY(&town->arena, site.n, struct shk_occupant);

	for (size_t i = 0; i < site.n; i++) {
		pods[i] = site.pods[i];
		pods[i].is_named = chance(dice, 30);
		site.is_named = site.is_named || pods[i].is_named;
	}
	site.pods = pods;
	return site;
}

static bool is_as_named(const struct shk_site *site, const struct shk_evictions *evictions)
{
	size_t n = 0;

	for (size_t i = 0; i < site->n; i++)
		n += site->pods[i].is_named;
	for (size_t i = 0; i < evictions->n; i++)
		n -= evictions->items[i].who->is_named;
	return n == 0;
}

static void nobody_goes_for_nothing(struct town *town, const struct shk_pod *pod,
				    const struct shk_site *site,
				    const struct shk_evictions *evictions)
{
	const char *node = site->node->base->facts->name;

	assert_string_equal(ask_without(town, pod, node, evictions, evictions->n), "");
	for (size_t i = 0; i < evictions->n && !is_as_named(site, evictions); i++)
		assert_string_not_equal(ask_without(town, pod, node, evictions, i), "");
}

static size_t clear(struct town *town, struct dice *dice, const struct shk_pod *pod)
{
	const struct shk_moment moment = {
	    .now_s = town->now_s, .holds = town->holds, .n_holds = town->n_holds};
	const struct shk_need_ask ask = {.view = &town->draft.view,
					 .moment = &moment,
					 .claim = &town->claim,
					 .takes_back = chance(dice, 30)};
	struct shk_urgent *urgent;
	size_t n_cleared = 0;

	town_decide(town, pod);
	urgent = shk_urgent_new(&ask, &town->arena);
	for (size_t i = 0; i < town->draft.view.n_nodes; i++) {
		const struct shk_site site = random_site(town, dice, town->draft.view.nodes[i]);
		struct shk_evictions evictions;

		if (!shk_urgent_clear(urgent, &site, &evictions))
			continue;
		n_cleared++;
		for (size_t k = 0; k < evictions.n; k++) {
			const struct shk_alloc *alloc = evictions.items[k].who->alloc;

			may_be_made_to_pay(town, pod, alloc, ask.takes_back);
			leaves_foreign_pools(town, pod, site.node, alloc);
		}
		nobody_goes_for_nothing(town, pod, &site, &evictions);
	}
	return n_cleared;
}

static void settle(struct town *town, const struct shk_pod *pod)
{
	town_decide(town, pod);
	if (town->decision.n_feasible > 0)
		town_bind(town, pod,
			  town->draft.view.nodes[town->decision.order[0]]->base->facts->name);
}

/* Places are being freed for others, too. */
static void nominate(struct town *town, struct dice *dice, const struct shk_pod *pod)
{
	const struct shk_view *view = &town->draft.view;
	const char *node = view->nodes[pick(dice, (int64_t)view->n_nodes)]->base->facts->name;

	town->n_holds += shk_hold_claim(view, pod, node, &town->arena, &town->holds[town->n_holds]);
}

static size_t run_case(uint64_t seed)
{
	struct dice dice = {.state = seed * UINT64_C(0x9e3779b97f4a7c15) + 1};
	struct town *town = calloc(1, sizeof(*town));
	size_t n_cleared = 0;

	assert_non_null(town);
	random_town(town, &dice);
	for (int i = 0; i < RESIDENTS; i++)
		settle(town, random_pod(town, &dice, i));
	for (int64_t i = pick(&dice, 4); i > 0; i--)
		nominate(town, &dice, random_pod(town, &dice, 700 + (int)i));
	for (int i = 0; i < URGENT; i++) {
		struct shk_pod *pod = random_pod(town, &dice, RESIDENTS + i);

		pod->priority = 40 + pick(&dice, 100);
		n_cleared += clear(town, &dice, pod);
	}
	town_close(town);
	free(town);
	return n_cleared;
}

static uint64_t current_seed;

static void who_has_to_go_may_and_must(void **)
{
	uint64_t first = number_from("SHK_PROP_SEED", 1);
	uint64_t n = number_from("SHK_PROP_CASES", 2000);
	size_t n_cleared = 0;

	for (current_seed = first; current_seed < first + n; current_seed++)
		n_cleared += run_case(current_seed);
	print_message("%llu cases, %zu places freed\n", (unsigned long long)n, n_cleared);
	assert_true(n_cleared >= n / 2);
}

static int say_seed(void **)
{
	print_message("last seed: %llu\n", (unsigned long long)current_seed);
	return 0;
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_teardown(who_has_to_go_may_and_must, say_seed),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
