/* prop_shortcuts.c - the work that a decision leaves out would not have changed it. */
#include "random_town.h"

#include "checks.h"
#include "guarantees/assignment.h"

#define N(array) (sizeof(array) / sizeof((array)[0]))
#define N_NODES  12
#define N_PODS   16
#define POOL_KEY "example.com/pool"

static const char *const names[] = {"t0", "t1", "t2", "t3"};
static const char *const resources[] = {GPU, SHARED, MIG1};
static const char *const units[] = {"gpuEquivalents", GPU, SHARED, MIG1};

struct scene {
	struct town town;
	struct dice dice;
	uint64_t seed;
	struct shk_moment moment;
	struct shk_question question;
	uint64_t n_telling; /* So many comparisons could have shown a fault. */
};

/* --- sites with many like nodes --------------------------------------------------------------- */

static struct town_node *add_node(struct town *town, int64_t kind, int64_t gpus)
{
	const char *name = shk_arena_printf(&town->arena, "n%02zu", town->n_nodes);

	switch (kind % 5) {
	case 0:
		return town_shared(town, name, gpus, 2);
	case 1:
		return town_cards(town, name, gpus);
	case 2:
		return town_disguised(town, name, gpus, 2);
	case 3:
		return town_single(town, name, gpus);
	default:
		return town_mig(town, name, "1g.10gb", gpus);
	}
}

static void add_nodes(struct town *town, struct dice *dice)
{
	int64_t first_kind = pick(dice, 5);

	for (int i = 0; i < N_NODES; i++) {
		int64_t kind = first_kind + pick(dice, 2);
		struct town_node *node = add_node(town, kind, chance(dice, 70) ? 1 : 3);

		if (kind == 4 && chance(dice, 50)) {
			town_label(town, node, "gpu.replicas", "1");
			town_offer(town, node, GPU, 1, 1);
		}
		if (kind < 2 && chance(dice, 20))
			town_label(town, node, "gpu.product", "NVIDIA-A100-SXM4-80GB");
		if (chance(dice, 20))
			town_label(town, node, POOL_KEY, names[0]);
		node->facts.unschedulable = chance(dice, 10);
	}
}

static enum shk_level random_level(struct dice *dice)
{
	return chance(dice, 60) ? SHK_LEVEL_MIG : (enum shk_level)(SHK_LEVEL_MIG + pick(dice, 3));
}

static void add_tenants(struct town *town, struct dice *dice)
{
	for (size_t i = 0; i < N(names); i++) {
		struct town_tenant *tenant = town_tenant(town, names[i], names[i % 3], names[i]);

		town->domains[town->n_domains++] =
		    (struct shk_trust_domain){.name = names[i], .isolation = random_level(dice)};
		tenant->tenant.isolation = random_level(dice);
		for (size_t k = 0; k < N(units); k++) {
			int64_t guaranteed = 1 + pick(dice, 6);

			if (chance(dice, 35))
				town_quota(tenant, units[k], guaranteed, 1000, pick(dice, 2));
		}
	}
}

static void open_scene(struct scene *scene)
{
	static const struct shk_requirement in_pool = {
	    .key = POOL_KEY, .op = SHK_SELECTOR_IN, .values = names, .n_values = 1};
	struct town *town = &scene->town;

	scene->dice.state = scene->seed * UINT64_C(0x9e3779b97f4a7c15);
	town_open(town);
	town->policy.across_domains = random_level(&scene->dice);
	town->policy.allow_disguised = chance(&scene->dice, 50);
	town->bands[town->n_bands++] =
	    (struct shk_band){.name = "no-borrowing", .min_priority = 3, .max_priority = 3};
	town->node_pools[town->n_node_pools++] =
	    (struct shk_node_pool){.name = "pool",
				   .node_selector = {.items = &in_pool, .n = 1},
				   .tenants = names,
				   .n_tenants = 2};
	add_tenants(town, &scene->dice);
	add_nodes(town, &scene->dice);
	town_settle(town);
	scene->moment.now_s = town->now_s;
}

static void add_pod(struct scene *scene, int number, void (*check)(struct scene *scene))
{
	struct town *town = &scene->town;
	const char *tenant = names[pick(&scene->dice, N(names))];
	const char *resource = resources[pick(&scene->dice, N(resources))];
	struct shk_pod *pod = town_pod(town, shk_arena_printf(&town->arena, "u%d", number), tenant,
				       resource, 1 + chance(&scene->dice, 25));

	pod->priority = pick(&scene->dice, 4);
	pod->accept_shared = true;
	town_decide(town, pod);
	scene->question =
	    (struct shk_question){.claim = &town->claim, .n = N_NODES, .ignores_reclaim = true};
	check(scene);
	if (town->decision.n_feasible > 0)
		(void)town_bind(town, pod, town->nodes[town->decision.order[0]]->facts.name);
}

static void check_scenes(void (*check)(struct scene *scene))
{
	uint64_t n_seeds = number_from("SHK_PROP_CASES", 1000) / 4;
	static struct scene scene;

	scene.n_telling = 0;
	for (scene.seed = 1; scene.seed <= n_seeds; scene.seed++) {
		open_scene(&scene);
		for (int i = 0; i < N_PODS; i++)
			add_pod(&scene, i, check);
		town_close(&scene.town);
	}
	assert_true(scene.n_telling > n_seeds / 10);
}

static void expect(const struct scene *scene, bool holds, const char *what)
{
	if (!holds)
		fail_msg("seed %d, pod %s: %s", (int)scene->seed, scene->town.claim.pod->uid, what);
}

static struct shk_case *open_case(struct scene *scene)
{
	struct shk_arena *arena = &scene->town.arena;
	struct shk_case *c = SHK_NEW(arena, struct shk_case);

	*c = (struct shk_case){.view = &scene->town.draft.view,
			       .moment = &scene->moment,
			       .question = &scene->question,
			       .claim = scene->question.claim,
			       .arena = arena};
	shk_case_open(c, SHK_NEW(arena, struct shk_identity));
	return c;
}

/* --- enclosures ------------------------------------------------------------------------------- */

/* Returns the number of paths from the vertex to each vertex. */
static int *count_paths(const struct shk_graph *graph, uint32_t from)
{
	int *paths = SHK_NEW_ARRAY(graph->arena, graph->n_vertices, int);
	uint32_t *stack = SHK_NEW_ARRAY(graph->arena, graph->n_edges, uint32_t);
	size_t n = 0;

	stack[n++] = from;
	while (n > 0) {
		uint32_t vertex = stack[--n];

		paths[vertex]++;
		for (uint32_t at = graph->first[vertex]; at > 0; at = graph->edges[at].next) {
			if (at % 2 == 0)
				stack[n++] = graph->edges[at].to;
		}
	}
	return paths;
}

static void check_amount(struct scene *scene, const struct shk_vacancy *vacancy, size_t at)
{
	const struct shk_kept_amount *amount = &vacancy->kept->amounts[at];
	const struct shk_kept_scope *scope = &vacancy->kept->scopes[amount->scope];
	const int *paths = count_paths(&vacancy->graph, vacancy->reaches[at].vertex);

	for (size_t i = 0; i < vacancy->n_enclosures && vacancy->reaches[at].rate.to > 0; i++) {
		const struct shk_enclosure *one = &vacancy->enclosures[i];
		bool may_use =
		    shk_barrier_admits(one->barrier, amount->party.domain, amount->party.level) &&
		    !(scope->is_unshared && one->is_disguised) &&
		    (!one->resource || !is_resource(&scope->measure) ||
		     shk_sv_is(scope->measure.name, one->resource));

		expect(scene, amount->party.level >= scene->town.policy.across_domains,
		       "a tenant's level is below the policy's");
		expect(scene, paths[vacancy->n_groups + i] == (may_use ? paths[one->group] : 0),
		       "an enclosure is linked wrongly");
		scene->n_telling += may_use && one->barrier.holder && one->free > 0;
	}
}

static void check_links(struct scene *scene)
{
	struct shk_case *c = open_case(scene);

	shk_case_open_room(c);
	for (size_t i = 0; c->limits.room && i < c->limits.room->n_units; i++) {
		struct shk_vacancy *vacancy = &c->limits.room->units[i]->vacancy;

		shk_vacancy_link(vacancy, vacancy->kept);
		for (size_t at = 0; at < vacancy->kept->n_amounts; at++)
			check_amount(scene, vacancy, at);
	}
}

static void an_amount_reaches_the_enclosures_that_admit_it(void **)
{
	check_scenes(check_links);
}

/* --- verdicts --------------------------------------------------------------------------------- */

static struct shk_verdict judge(struct shk_case *c, struct shk_look *look, size_t node)
{
	struct shk_verdict verdict = {0};

	shk_case_look(c, c->view->nodes[node], look);
	shk_checks_run(c, look, &verdict);
	return verdict;
}

static bool is_lack_of_devices(enum shk_reason reason)
{
	return reason == SHK_REASON_QUOTA_BORROW_UNAVAILABLE || reason == SHK_REASON_CARDS_BUSY ||
	       reason == SHK_REASON_SLICES_BUSY || reason == SHK_REASON_SHARES_BUSY;
}

/* The reference has its room from the start, and remembers no earlier node. */
static void check_verdicts(struct scene *scene)
{
	struct shk_case *c = open_case(scene);
	struct shk_case *reference = open_case(scene);
	struct shk_look look = shk_look_new(c->claim, c->arena);

	shk_case_open_room(reference);
	for (size_t i = 0; i < N_NODES; i++) {
		struct shk_look fresh = shk_look_new(c->claim, c->arena);
		const struct shk_verdict wanted = judge(reference, &fresh, i);
		const struct shk_verdict found = judge(c, &look, i);

		if (scene->question.ignores_borrowing && is_lack_of_devices(wanted.reason)) {
			expect(scene, is_lack_of_devices(found.reason),
			       "the kind of reason differs");
			scene->n_telling += found.reason != wanted.reason;
			continue;
		}
		expect(scene,
		       found.reason == wanted.reason && found.available == wanted.available &&
			   look.resort == fresh.resort,
		       "the verdict differs");
		scene->n_telling += !scene->question.ignores_borrowing &&
				    wanted.reason == SHK_REASON_KEPT_FOR_OTHERS;
	}
}

static void a_verdict_does_not_depend_on_earlier_nodes(void **)
{
	check_scenes(check_verdicts);
}

static void check_verdicts_of_queue(struct scene *scene)
{
	scene->question.ignores_borrowing = true;
	check_verdicts(scene);
}

static void ignoring_borrowing_only_exchanges_like_reasons(void **)
{
	check_scenes(check_verdicts_of_queue);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(an_amount_reaches_the_enclosures_that_admit_it),
	    cmocka_unit_test(a_verdict_does_not_depend_on_earlier_nodes),
	    cmocka_unit_test(ignoring_borrowing_only_exchanges_like_reasons),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
