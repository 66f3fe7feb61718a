/* prop_dra.c - one cluster gives the same answers with the device plugin and with ResourceSlices.
 */
#include "town.h"

#include <stdlib.h>
#include <string.h>

#include "shikiri/core/device_classes.h"
#include "shikiri/core/draft.h"
#include "shikiri/dryrun/available.h"

#define SEEDS      150
#define STEPS      24
#define NODES      5
#define TENANTS    3
#define REPLICAS   4
#define MEMORY_MIB 81920
#define DRIVER     "gpu.nvidia.com"

enum layout { WHOLE, OTHER_MODEL, TIME_SLICED, VIRTUAL, SLICES, LAYOUTS };
enum route { PLUGIN, DRA, ROUTES };

static const char *const tenants[TENANTS] = {"a", "b", "c"};
static const struct shk_device_class classes[] = {
    {.name = DRIVER, .resource = GPU, .selectors = OF_TYPE("gpu")},
    {.name = "own", .resource = SHK_CLASS_PREFIX "own", .selectors = OF_TYPE("gpu")},
    {.name = "small", .resource = MIG1, .selectors = OF_TYPE("mig")},
};

static unsigned seed;
static uint64_t reasons_seen;

static int pick(unsigned *dice, int n)
{
	return rand_r(dice) % n;
}

static const char *product_of(enum layout layout)
{
	return layout == OTHER_MODEL ? "NVIDIA-A100-SXM4-80GB" : "NVIDIA-H100-80GB-HBM3";
}

/* --- the two descriptions --------------------------------------------------------------------- */

static struct town_node *add_plugin_node(struct town *town, const char *name, enum layout layout,
					 int n)
{
	struct town_node *node;

	if (layout == SLICES)
		return town_mig(town, name, "1g.10gb", n);
	if (layout == TIME_SLICED)
		return town_disguised(town, name, n, REPLICAS);
	node = town_cards(town, name, n);
	town_label(town, node, "gpu.product", product_of(layout));
	return node;
}

static struct town_node *add_dra_node(struct town *town, const char *name, enum layout layout,
				      int n)
{
	struct town_node *node = town_node(town, name);
	struct shk_device *devices = SHK_NEW_ARRAY(&town->arena, (size_t)n, struct shk_device);
	bool is_mig = layout == SLICES;

	for (int i = 0; i < n; i++) {
		const char *uuid = shk_arena_printf(&town->arena, "%s-%d", name, i);

		devices[i] = (struct shk_device){.driver = DRIVER,
						 .pool = name,
						 .name = uuid,
						 .uuid = uuid,
						 .card = is_mig ? name : uuid,
						 .product = product_of(layout),
						 .profile = is_mig ? "1g.10gb" : "",
						 .type = is_mig ? "mig" : "gpu",
						 .memory_mib = is_mig ? 9984 : MEMORY_MIB,
						 .units = is_mig ? 1U << i : UINT32_MAX,
						 .is_shared = layout == TIME_SLICED,
						 .shares = layout == TIME_SLICED ? REPLICAS : 0};
	}
	town_slice(town, node,
		   &(struct shk_slice){.name = name,
				       .node = name,
				       .driver = DRIVER,
				       .pool = name,
				       .devices = devices,
				       .n_devices = (size_t)n});
	return node;
}

static void add_tenant(struct town *town, const char *name, unsigned *dice)
{
	static const char *const units[] = {"gpuEquivalents", "gpuEquivalents/H100", GPU, MIG1};
	struct town_tenant *tenant = town_tenant(town, name, pick(dice, 2) ? "lab" : NULL, name);
	const char *unit = units[pick(dice, 4)];
	int guaranteed = pick(dice, 4);
	int ceiling = guaranteed + pick(dice, 8);

	town_quota(tenant, unit, guaranteed, ceiling, pick(dice, guaranteed + 1));
}

/* The class "own" is there only to overlap with another, which must change nothing. */
static void open_cluster(struct town *town, enum route route, unsigned dice)
{
	town_open(town);
	town->policy.vgpu_is_card = pick(&dice, 3) == 0;
	town->policy.allow_disguised = pick(&dice, 3) == 0;
	town->policy.across_domains = pick(&dice, 4) == 0 ? SHK_LEVEL_CARD : SHK_LEVEL_MIG;
	town->policy.device_classes = classes;
	town->policy.n_device_classes = route == DRA ? sizeof classes / sizeof *classes : 0;
	for (int i = 0; i < NODES; i++) {
		const char *name = shk_arena_printf(&town->arena, "n%d", i);
		enum layout layout = (enum layout)pick(&dice, LAYOUTS);
		int n = 1 + pick(&dice, 4);
		struct town_node *node = route == DRA ? add_dra_node(town, name, layout, n)
						      : add_plugin_node(town, name, layout, n);

		if (layout == VIRTUAL)
			town_label(town, node, "vgpu.present", "true");
	}
	for (int i = 0; i < TENANTS; i++)
		add_tenant(town, tenants[i], &dice);
	town_settle(town);
	for (int i = 0; i < NODES && seed % 2 == 0; i++)
		(void)shk_device_classes_learn(&town->policy, town->nodes[i]->slices,
					       town->nodes[i]->n_slices, &town->arena);
	town_settle(town);
}

static void use_claim(struct town *town, struct shk_pod *pod)
{
	struct shk_resource_claim *claim = SHK_NEW(&town->arena, struct shk_resource_claim);
	struct shk_device_ask *ask = SHK_NEW(&town->arena, struct shk_device_ask);
	bool is_mig = strcmp(pod->needs->resource, MIG1) == 0;

	ask->resource = is_mig ? SHK_CLASS_PREFIX "small" : SHK_CLASS_PREFIX DRIVER;
	ask->count = pod->needs->count;
	*claim = (struct shk_resource_claim){
	    .namespace_ = pod->namespace_, .name = pod->name, .asks = ask, .n_asks = 1};
	shk_view_add_claims(&town->draft.view, claim, 1, &town->arena);
	pod->claims = &pod->name;
	pod->n_claims = 1;
	pod->n_needs = 0;
}

/* Only the device plugin can give a container two replicas of one GPU, so such pods take one. */
static const struct shk_pod *make_pod(struct town *town, enum route route, int step, unsigned dice)
{
	const char *tenant = tenants[pick(&dice, TENANTS)];
	const char *resource = pick(&dice, 4) == 0 ? MIG1 : GPU;
	bool accepts_shared = pick(&dice, 2);
	int count = accepts_shared || town->policy.allow_disguised ? 1 : 1 + pick(&dice, 3);
	struct shk_pod *pod =
	    town_pod(town, shk_arena_printf(&town->arena, "p%d", step), tenant, resource, count);

	pod->accept_shared = accepts_shared;
	pod->isolation = pick(&dice, 8) == 0 ? SHK_LEVEL_MIG : SHK_LEVEL_NONE;
	if (route == DRA && pick(&dice, 3) > 0)
		use_claim(town, pod);
	return pod;
}

/* --- the comparison --------------------------------------------------------------------------- */

static void expect_same(const char *what, int64_t plugin, int64_t dra)
{
	if (plugin != dra)
		fail_msg("seed %u: %s is %lld with the device plugin, and %lld with DRA", seed,
			 what, (long long)plugin, (long long)dra);
}

static void compare_verdicts(const struct town *towns)
{
	for (size_t i = 0; i < NODES; i++) {
		const struct shk_verdict *plugin = &towns[PLUGIN].decision.verdicts[i];
		const struct shk_verdict *dra = &towns[DRA].decision.verdicts[i];

		if (plugin->reason != dra->reason)
			fail_msg(
			    "seed %u: n%zu says '%s' with the device plugin, and '%s' with DRA",
			    seed, i, shk_reason_row(plugin->reason)->code,
			    shk_reason_row(dra->reason)->code);
		expect_same("the isolation", plugin->isolation, dra->isolation);
		expect_same("the quota class", plugin->quota_class, dra->quota_class);
		reasons_seen |= UINT64_C(1) << plugin->reason;
	}
}

static void place(struct town *towns, const struct shk_alloc **ret_allocs)
{
	const char *node = towns->nodes[towns->decision.order[0]]->facts.name;

	for (enum route route = PLUGIN; route < ROUTES; route++) {
		ret_allocs[route] = shk_draft_try(&towns[route].draft, &towns[route].claim, NULL,
						  node, towns->now_s);
		assert_non_null(ret_allocs[route]);
	}
	assert_string_equal(ret_allocs[PLUGIN]->model, ret_allocs[DRA]->model);
	for (int unit = 0; unit < SHK_UNIT_COUNT; unit++)
		expect_same(shk_unit_names[unit], ret_allocs[PLUGIN]->charge.parts[unit],
			    ret_allocs[DRA]->charge.parts[unit]);
}

static struct shk_available count_available(struct town *town, const char *tenant)
{
	return shk_available_count(&town->draft.view, &(struct shk_moment){.now_s = town->now_s},
				   &(struct shk_plan_cluster){0}, tenant, &town->arena);
}

static void compare_available(struct town *towns, const char *tenant)
{
	const struct shk_available plugin = count_available(&towns[PLUGIN], tenant);
	const struct shk_available dra = count_available(&towns[DRA], tenant);

	expect_same("the available total", plugin.parts, dra.parts);
	expect_same("the number of models", (int64_t)plugin.n_models, (int64_t)dra.n_models);
	for (size_t i = 0; i < plugin.n_models; i++)
		expect_same("the available count", plugin.models[i].count, dra.models[i].count);
}

static void run_pods(struct town *towns, unsigned *dice)
{
	const struct shk_alloc *allocs[STEPS][ROUTES] = {{NULL}};

	for (int step = 0; step < STEPS; step++) {
		unsigned pod_dice = (unsigned)rand_r(dice);
		const struct shk_alloc **ending = allocs[pick(dice, STEPS)];

		for (enum route route = PLUGIN; route < ROUTES; route++) {
			if (ending[route])
				shk_draft_release(&towns[route].draft, ending[route]);
			ending[route] = NULL;
			town_decide(&towns[route], make_pod(&towns[route], route, step, pod_dice));
		}
		compare_verdicts(towns);
		if (towns->decision.n_feasible > 0)
			place(towns, allocs[step]);
		if (step % 8 == 0)
			compare_available(towns, tenants[step % TENANTS]);
	}
}

static void both_routes_give_the_same_answers(void **)
{
	static const enum shk_reason expected[] = {SHK_FITS,
						   SHK_REASON_SHARED_DISGUISED,
						   SHK_REASON_TRUST_BOUNDARY,
						   SHK_REASON_QUOTA_CEILING,
						   SHK_REASON_SHARES_BUSY,
						   SHK_REASON_RECLAIM_NEEDED};
	static struct town towns[ROUTES];

	for (seed = 1; seed <= SEEDS; seed++) {
		unsigned dice = ~seed;

		for (enum route route = PLUGIN; route < ROUTES; route++)
			open_cluster(&towns[route], route, seed);
		run_pods(towns, &dice);
		for (enum route route = PLUGIN; route < ROUTES; route++)
			town_close(&towns[route]);
	}
	for (size_t i = 0; i < sizeof expected / sizeof *expected; i++)
		assert_true(reasons_seen >> expected[i] & 1);
}

/* Each pod is charged a whole GPU, whether it takes all the memory by default or none. */
static void a_gpu_without_shares_is_available_once(void **)
{
	static struct town town;

	for (int takes_all = 0; takes_all < 2; takes_all++) {
		const struct shk_request_policies policies = {.memory_mib.default_amount =
								  takes_all ? MEMORY_MIB : 0};
		struct town_node *node;
		struct shk_device device;
		struct shk_slice slice;

		town_open(&town);
		town.policy.device_classes = classes;
		town.policy.n_device_classes = 1;
		node = add_dra_node(&town, "n", WHOLE, 1);
		slice = *node->slices[0];
		device = *slice.devices;
		device.is_shared = true;
		device.policies = &policies;
		slice.devices = &device;
		node->slices[0] = &slice;
		town_quota(town_tenant(&town, "a", NULL, "a"), "gpuEquivalents", -1, 20, -1);
		town_settle(&town);
		assert_int_equal(count_available(&town, "a").parts, UNITS(1));
		town_close(&town);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(both_routes_give_the_same_answers),
	    cmocka_unit_test(a_gpu_without_shares_is_available_once),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
