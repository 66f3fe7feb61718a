/* The promise of a guarantee, probed after every bind and every end of a pod in random clusters:
 * a tenant that keeps a GPU can start a small pod at once.
 *
 * Each guarantee is made from nodes of its own, so that all of them can be used together. */
#include "random_town.h"

#define N_TENANTS 4
#define N_STEPS   40

enum kind { GENERAL, BY_MODEL, BY_RESOURCE, BY_POOL, BY_GRANT, N_KINDS };

static const char *const names[N_TENANTS] = {"t0", "t1", "t2", "t3"};
static const char *const models[] = {"H100", "H200"};
static const char *const pool_name = "lab";
static const struct shk_requirement in_pool = {
    .key = "example.com/pool", .op = SHK_SELECTOR_IN, .values = &pool_name, .n_values = 1};

struct scene {
	struct town town;
	struct dice dice;
	const struct shk_alloc *running[N_STEPS];
	size_t n_running;
	int n_probes;
};

/* Returns the unit of a guarantee of that kind for the node's GPUs. */
static const char *add_node(struct scene *scene, enum kind kind, bool may_share)
{
	struct town *town = &scene->town;
	const char *name = shk_arena_printf(&town->arena, "n%zu", town->n_nodes);
	const char *model = models[pick(&scene->dice, 2)];
	bool is_shared = may_share && kind != BY_RESOURCE && chance(&scene->dice, 40);
	struct town_node *node =
	    is_shared ? town_shared(town, name, 4, 2) : town_cards(town, name, 4);

	town_label(town, node, "nvidia.com/gpu.product",
		   shk_arena_printf(&town->arena, "NVIDIA-%s", model));
	if (kind == BY_POOL)
		town_label(town, node, in_pool.key, pool_name);
	if (kind == BY_MODEL)
		return shk_arena_printf(&town->arena, "gpuEquivalents/%s", model);
	if (kind == BY_RESOURCE)
		return GPU;
	return kind == BY_POOL ? "gpuEquivalents@lab" : "gpuEquivalents";
}

static void add_tenant(struct scene *scene, const char *name, bool isolates)
{
	struct town *town = &scene->town;
	struct town_tenant *tenant =
	    town_tenant(town, name, isolates && chance(&scene->dice, 70) ? name : "common", name);
	enum kind kind = (enum kind)pick(&scene->dice, N_KINDS);
	const char *unit;

	if (isolates && chance(&scene->dice, 25))
		tenant->tenant.isolation = SHK_LEVEL_NODE;
	if (chance(&scene->dice, 25))
		return;
	unit = add_node(scene, kind, isolates);
	town_quota(tenant, unit, kind == BY_GRANT ? 0 : 4, 1000,
		   kind == BY_GRANT ? 0 : 2 * pick(&scene->dice, 3));
	if (kind == BY_GRANT)
		town->grants[town->n_grants++] = (struct shk_grant){.name = name,
								    .tenant = name,
								    .unit = unit,
								    .has_guaranteed = true,
								    .guaranteed = UNITS(4),
								    .until_s = INT64_MAX};
}

static void open_scene(struct scene *scene, uint64_t seed, bool isolates)
{
	struct town *town = &scene->town;

	scene->dice.state = seed * UINT64_C(0x9e3779b97f4a7c15);
	scene->n_running = 0;
	town_open(town);
	town->node_pools[town->n_node_pools++] =
	    (struct shk_node_pool){.name = pool_name, .node_selector = {.items = &in_pool, .n = 1}};
	for (int i = 0; i < N_TENANTS; i++)
		add_tenant(scene, names[i], isolates);
	while (town->n_nodes == 0 || chance(&scene->dice, 40))
		(void)add_node(scene, GENERAL, isolates);
	town_settle(town);
}

static void end_pod(struct scene *scene)
{
	size_t at = (size_t)pick(&scene->dice, (int64_t)scene->n_running);
	const struct shk_alloc *alloc = scene->running[at];

	scene->running[at] = scene->running[--scene->n_running];
	shk_draft_release(&scene->town.draft, alloc);
	reclassify(&scene->town, alloc->tenant, scene->running, scene->n_running);
}

/* kube-scheduler may choose any node that filter passes. As the last resort, a pod within its
 * guarantee may close what others keep, so that pod is left out. */
static void start_pod(struct scene *scene, int step)
{
	struct town *town = &scene->town;
	const char *tenant = names[pick(&scene->dice, N_TENANTS)];
	const struct shk_pod *pod =
	    town_pod(town, shk_arena_printf(&town->arena, "u%02d", step), tenant,
		     chance(&scene->dice, 30) ? SHARED : GPU, 1 + pick(&scene->dice, 4));
	uint32_t node;

	town_decide(town, pod);
	if (town->decision.n_feasible == 0)
		return;
	node = town->decision.order[pick(&scene->dice, (int64_t)town->decision.n_feasible)];
	if (town->decision.verdicts[node].is_last_resort)
		return;
	scene->running[scene->n_running++] =
	    town_bind(town, pod, town->draft.view.nodes[node]->base->facts->name);
	reclassify(town, tenant, scene->running, scene->n_running);
}

static bool starts_guaranteed(struct town *town, const char *tenant, const char *resource)
{
	town_decide(town, town_pod(town, "probe", tenant, resource, 1));
	for (size_t i = 0; i < town->decision.n_feasible; i++) {
		if (town->decision.verdicts[town->decision.order[i]].quota_class ==
		    SHK_CLASS_GUARANTEED)
			return true;
	}
	return false;
}

static bool keeps_gpu(const struct scene *scene, const struct shk_tenant *tenant)
{
	const struct shk_quota_entry *entry = tenant->quota;
	struct shk_measure measure;
	int64_t kept;

	if (tenant->n_quota == 0)
		return false;
	measure = shk_measure_read(entry->unit);
	kept = shk_quota_guaranteed(&scene->town.tenancy, tenant, entry, scene->town.now_s) -
	       entry->lendable;
	for (size_t i = 0; i < scene->n_running; i++) {
		if (shk_str_equals(scene->running[i]->tenant, tenant->name))
			kept -= shk_measure_take(&measure, scene->running[i]);
	}
	return kept >= UNITS(1);
}

/* Returns the tenant whose promise is broken, or NULL. One kind of device is enough. */
static const char *probe(struct scene *scene)
{
	for (int i = 0; i < N_TENANTS; i++) {
		if (!keeps_gpu(scene, shk_tenancy_tenant(&scene->town.tenancy, names[i])))
			continue;
		scene->n_probes++;
		if (!starts_guaranteed(&scene->town, names[i], GPU) &&
		    !starts_guaranteed(&scene->town, names[i], SHARED))
			return names[i];
	}
	return NULL;
}

static void check_promise(bool isolates)
{
	uint64_t n_seeds = number_from("SHK_PROP_CASES", 1000);
	static struct scene scene;
	int n_broken = 0;

	scene.n_probes = 0;
	for (uint64_t seed = 1; seed <= n_seeds; seed++) {
		const char *broken = NULL;
		int step = 0;

		open_scene(&scene, seed, isolates);
		for (; step < N_STEPS && !broken; step++) {
			if (scene.n_running > 0 && chance(&scene.dice, 25))
				end_pod(&scene);
			else
				start_pod(&scene, step);
			broken = probe(&scene);
		}
		if (broken && n_broken++ < 5)
			print_error("seed %d, step %d: %s cannot use what it keeps\n", (int)seed,
				    step, broken);
		town_close(&scene.town);
	}
	assert_int_equal(n_broken, 0);
	assert_true(scene.n_probes > (int)n_seeds * 10);
}

static void kept_gpus_can_be_used(void **)
{
	check_promise(false);
}

static void kept_gpus_can_be_used_despite_isolation(void **)
{
	check_promise(true);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(kept_gpus_can_be_used),
	    cmocka_unit_test(kept_gpus_can_be_used_despite_isolation)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
