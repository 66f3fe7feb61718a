/* prop_core.c - what must hold on any cluster, tried on random ones.
 *
 * Each case is a seed: a cluster of up to ten nodes, up to four tenants in up to three domains,
 * pods that somebody else bound anywhere, then pods that ask. SHK_PROP_CASES sets how many cases
 * run (2,000), SHK_PROP_SEED where they begin; a failure prints its seed. */
#include "random_town.h"

#include <stdlib.h>
#include <string.h>

#include "shikiri/core/trust.h"
#include "shikiri/dryrun/plan.h"

#define PODS 14

/* --- properties ------------------------------------------------------------------------------ */

/* Whatever is decided in one order of the nodes is decided in any other. */
static void order_is_irrelevant(struct town *town, struct dice *dice, const struct shk_pod *pod)
{
	size_t n = town->draft.view.n_nodes;
	struct shk_candidate *shuffled = SHK_NEW_ARRAY(&town->arena, n, struct shk_candidate);
	struct shk_moment moment = {.now_s = town->now_s};
	struct shk_question question = {.claim = &town->claim, .candidates = shuffled, .n = n};
	struct shk_decision again;

	town_decide(town, pod);
	for (size_t i = 0; i < n; i++) {
		size_t swap = (size_t)pick(dice, (int64_t)i + 1);

		shuffled[i] = shuffled[swap];
		shuffled[swap] = (struct shk_candidate){
		    town->draft.view.nodes[i]->base->facts->name, town->draft.view.nodes[i]};
	}
	shk_decide(&town->draft.view, &moment, &question, &town->arena, &again);
	assert_int_equal(again.n_feasible, town->decision.n_feasible);
	assert_int_equal(again.furthest, town->decision.furthest);
	for (size_t i = 0; i < n; i++) {
		uint32_t at = 0;

		assert_true(shk_map_find(town->draft.view.node_index, shuffled[i].name, &at));
		assert_int_equal(again.verdicts[i].reason, town->decision.verdicts[at].reason);
		assert_int_equal(again.verdicts[i].rank, town->decision.verdicts[at].rank);
	}
}

/* The plan of one pod says what filter says, and so does bind, node by node. Bind has no other
 * candidate, so it accepts a last resort. */
static void plan_filter_and_bind_agree(struct town *town, const struct shk_pod *pod)
{
	const struct shk_plan_order order = {
	    .pods = &pod, .n_pods = 1, .options = {.max_nodes = 100}};
	struct shk_moment moment = {.now_s = town->now_s};
	struct shk_plan plan;
	struct shk_decision filter;

	town_decide(town, pod);
	filter = town->decision;
	shk_plan_run(&town->draft.view, &moment, &order, &town->arena, &plan);
	assert_int_equal(plan.pods[0].n_nodes, filter.n);
	for (size_t i = 0; i < filter.n; i++) {
		const char *name = plan.pods[0].nodes[i].name;
		uint32_t at = 0;

		assert_true(shk_map_find(town->draft.view.node_index, name, &at));
		assert_int_equal(plan.pods[0].nodes[i].verdict.reason, filter.verdicts[at].reason);
		assert_int_equal(town_verdict(town, pod, name)->reason,
				 filter.verdicts[at].is_last_resort ? SHK_FITS
								    : filter.verdicts[at].reason);
	}
	if (filter.n_feasible > 0)
		assert_string_equal(plan.pods[0].node,
				    town->draft.view.nodes[filter.order[0]]->base->facts->name);
	else
		assert_int_equal(*plan.pods[0].node != '\0',
				 plan.pods[0].outcome == SHK_OUTCOME_FITS_WITH_PREEMPTION);
}

/* Bits of the nodes that are feasible for the pod. */
static uint64_t feasible(struct town *town, const struct shk_pod *pod)
{
	uint64_t bits = 0;

	town_decide(town, pod);
	for (size_t i = 0; i < town->decision.n; i++) {
		if (town->decision.verdicts[i].reason == SHK_FITS ||
		    town->decision.verdicts[i].is_last_resort)
			bits |= UINT64_C(1) << i;
	}
	return bits;
}

static void a_lower_ceiling_enables_nothing(struct town *town, struct dice *dice,
					    const struct shk_pod *pod)
{
	uint64_t before = feasible(town, pod);
	uint64_t kept = 0;

	for (size_t i = 0; i < town->decision.n; i++) {
		if (town->decision.verdicts[i].reason == SHK_REASON_KEPT_FOR_OTHERS)
			kept |= UINT64_C(1) << i;
	}
	for (size_t t = 0; t < town->n_tenants; t++) {
		struct town_tenant *tenant = town->tenants[t];
		struct shk_quota_entry saved;

		if (strcmp(tenant->tenant.name, pod->namespace_) != 0 ||
		    tenant->tenant.n_quota == 0)
			continue;
		size_t at = (size_t)pick(dice, (int64_t)tenant->tenant.n_quota);
		saved = tenant->quota[at];
		/* A tenant with a lower guarantee keeps less, which can leave more to borrow. */
		if (saved.guaranteed > saved.ceiling / 2) {
			tenant->quota[at].guaranteed = saved.ceiling / 2;
			before |= feasible(town, pod) & kept;
		}
		tenant->quota[at].ceiling /= 2;
		assert_int_equal(feasible(town, pod) & ~before, 0);
		tenant->quota[at] = saved;
	}
}

static bool was_kept_from_guarantee(const struct town *town, const struct shk_decision *earlier,
				    size_t node)
{
	enum shk_reason reason = earlier->verdicts[node].reason;

	if (reason ==
	    SHK_REASON_KEPT_FOR_OTHERS) /* the stranger may have closed those GPUs itself */
		return true;
	return (reason == SHK_REASON_QUOTA_BORROW_UNAVAILABLE ||
		reason == SHK_REASON_RECLAIM_ELSEWHERE) &&
	       town->decision.verdicts[node].quota_class == SHK_CLASS_GUARANTEED;
}

static void a_strangers_pod_enables_nothing(struct town *town, struct dice *dice,
					    const struct shk_pod *pod)
{
	uint64_t before = feasible(town, pod);
	const struct shk_decision earlier = town->decision;
	struct shk_pod *stranger = random_pod(town, dice, 800);
	struct shk_draft saved;

	if (strcmp(stranger->namespace_, "lost") != 0)
		return;
	saved = town_fork(town);
	town_adopt(town, stranger,
		   town->draft.view.nodes[pick(dice, (int64_t)town->draft.view.n_nodes)]
		       ->base->facts->name);
	/* A wide guarantee that has lost its room elsewhere may use what a narrower one keeps. And
	 * once kept GPUs are short, they stop no pod within its guarantee. */
	for (uint64_t enabled = feasible(town, pod) & ~before, i = 0; enabled >> i; i++)
		assert_true(!(enabled >> i & 1) || was_kept_from_guarantee(town, &earlier, i));
	town->draft = saved;
}

/* Two holders of one soft pool that both are somebody's and of two domains. */
static size_t mixed_pools(const struct town *town)
{
	size_t n = 0;

	for (size_t i = 0; i < town->draft.view.n_nodes; i++) {
		const struct shk_node *node = town->draft.view.nodes[i];

		for (size_t p = 0; p < node->base->n_pools; p++)
			n += shk_pool_is_soft(node->base->pools[p].kind) && node->pools[p].mixed;
	}
	return n;
}

/* The wall between every pair on the node, told by the table's words rather than by the code
 * under test: slices next to slices need level mig, anything next to anything fails at node. */
static void our_grant_keeps_its_distance(const struct shk_node *node, const struct shk_alloc *ours)
{
	for (size_t i = 0; i < node->n_residents; i++) {
		const struct shk_resident *other = &node->residents[i];
		enum shk_level level = SHK_LEVEL_NONE;

		if (other->alloc == ours || *ours->domain == '\0' || other->infrastructure ||
		    strcmp(other->alloc->domain, ours->domain) == 0)
			continue;
		for (size_t k = 0; k < node->n_residents; k++) {
			if (node->residents[k].alloc == ours)
				level = node->residents[k].level;
		}
		if (other->level > level)
			level = other->level;
		assert_true(level < SHK_LEVEL_NODE);
		for (size_t r = 0; r < ours->resources.n; r++) {
			const char *name = ours->resources.items[r].resource;
			const struct shk_pool *pool = shk_node_pool(node->base, name);
			bool both = shk_vector_get(&other->alloc->resources, name) > 0;

			assert_false(both && shk_pool_is_soft(pool->kind));
			assert_false(both && pool->kind == SHK_POOL_MIG && level >= SHK_LEVEL_CARD);
		}
	}
}

static void quotas_hold(const struct town *town, const struct shk_alloc *alloc)
{
	const struct shk_tenant *tenant = shk_tenancy_tenant(&town->tenancy, alloc->tenant);

	for (size_t i = 0; tenant && i < tenant->n_quota; i++) {
		const struct shk_quota_entry *entry = &tenant->quota[i];
		const struct shk_measure measure = shk_measure_read(entry->unit);

		if (shk_measure_take(&measure, alloc) == 0)
			continue;
		assert_true(shk_measure_take(&measure, alloc) > 0);
		assert_true(shk_books_get(&town->draft.books, tenant->name, entry->unit).used <=
			    entry->ceiling);
	}
}

static void counts_hold(const struct shk_node *node, const struct shk_alloc *alloc)
{
	for (size_t i = 0; i < node->base->n_pools; i++) {
		if (shk_vector_get(&alloc->resources, node->base->pools[i].resource) > 0)
			assert_int_equal(shk_node_deficit(node, i), 0);
	}
}

static void bind_best(struct town *town, const struct shk_pod *pod)
{
	const struct shk_alloc *alloc;
	const char *node;
	size_t mixed = mixed_pools(town);

	town_decide(town, pod);
	if (town->decision.n_feasible == 0)
		return;
	node = town->draft.view.nodes[town->decision.order[0]]->base->facts->name;
	alloc = town_bind(town, pod, node);
	assert_int_equal(mixed_pools(town), mixed);
	our_grant_keeps_its_distance(town_find(town, node), alloc);
	if (*alloc->domain != '\0')
		quotas_hold(town, alloc);
	counts_hold(town_find(town, node), alloc);
}

static void run_case(uint64_t seed, size_t *bound)
{
	struct dice dice = {.state = seed * UINT64_C(0x9e3779b97f4a7c15) + 1};
	struct town *town = calloc(1, sizeof(*town));

	assert_non_null(town);
	random_town(town, &dice);
	for (int i = 0; i < PODS; i++) {
		struct shk_pod *pod = random_pod(town, &dice, i);
		order_is_irrelevant(town, &dice, pod);
		plan_filter_and_bind_agree(town, pod);
		a_lower_ceiling_enables_nothing(town, &dice, pod);
		a_strangers_pod_enables_nothing(town, &dice, pod);
		bind_best(town, pod);
		*bound += town->decision.n_feasible > 0;
	}
	town_close(town);
	free(town);
}

static uint64_t current_seed;

static void random_clusters_keep_the_rules(void **)
{
	uint64_t first = number_from("SHK_PROP_SEED", 1);
	uint64_t n = number_from("SHK_PROP_CASES", 2000);
	size_t bound = 0;

	for (uint64_t seed = first; seed < first + n; seed++) {
		current_seed = seed;
		run_case(seed, &bound);
	}
	print_message("%llu cases, %zu pods bound\n", (unsigned long long)n, bound);
	/* A run that binds nothing proves nothing. */
	assert_true(bound >= n);
}

static int say_seed(void **)
{
	print_message("last seed: %llu\n", (unsigned long long)current_seed);
	return 0;
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_teardown(random_clusters_keep_the_rules, say_seed),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
