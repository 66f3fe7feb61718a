/* test_allocator.c - choosing DRA devices, and conflicts between them. */
#include "fixture.h"

#include "shikiri/core/given.h"
#include "shikiri/core/trust.h"

#define DRIVER "gpu.nvidia.com"
#define GPUS   SHK_CLASS_PREFIX DRIVER
#define SLICES SHK_CLASS_PREFIX "mig.nvidia.com"

static const struct shk_taint xid = {"xid", "", "NoSchedule"};

static struct shk_device device(const char *name, const char *gpu, const char *profile,
				uint32_t units)
{
	return (struct shk_device){DRIVER,
				   "n",
				   name,
				   gpu,
				   H100,
				   profile,
				   *profile ? "mig" : "gpu",
				   gpu,
				   .memory_mib = 80 << 10,
				   .units = units};
}

/* Node "n" has two GPUs; the second can be partitioned. Returns its devices. */
static struct shk_device *add_node(void)
{
	static const struct shk_device_class classes[] = {
	    {DRIVER, GPU, .selectors = OF_TYPE("gpu")},
	    {"mig.nvidia.com", SLICES, .selectors = OF_TYPE("mig")}};
	static struct shk_device devices[5];

	devices[0] = device("gpu-0", "0", "", UINT32_MAX);
	devices[1] = device("gpu-1", "1", "", UINT32_MAX);
	devices[2] = device("small-0", "1", "1g.10gb", 0x01);
	devices[3] = device("large-0", "1", "3g.40gb", 0x0f);
	devices[4] = device("large-1", "1", "3g.40gb", 0xf0);
	town.policy.device_classes = classes;
	town.policy.n_device_classes = N(classes);
	town_slice(&town, town_node(&town, "n"),
		   &(struct shk_slice){"n", "1", "n", DRIVER, "n", 1, devices, N(devices), NULL});
	return devices;
}

static struct shk_pod *holder(const char *name, const char *namespace_, const char *device_name)
{
	struct shk_device_result *result = SHK_NEW(&town.arena, struct shk_device_result);
	struct shk_pod *pod = gpu_pod(name, namespace_, 0);

	*result = (struct shk_device_result){
	    strstr(device_name, "gpu") ? GPUS : SLICES, DRIVER, "n", device_name, 0, 0, 0};
	town_give(&town, pod, result, 1);
	return pod;
}

static void requests_get_devices_that_do_not_overlap(void **state)
{
	static const struct {
		struct shk_device_ask asks[2];
		size_t n_devices; /* 0: does not fit */
	} rows[] = {
	    {{{GPUS, .count = 1}, {SLICES, .count = 1}}, 2},
	    {{{SLICES, 2, .selectors = OF_PROFILE("3g.40gb")}}, 2},
	    {{{SLICES, 1, .selectors = OF_PROFILE("3g.40gb")},
	      {SLICES, 1, .selectors = OF_PROFILE("1g.10gb")}},
	     2},
	    {{{SLICES, 2, .selectors = OF_PROFILE("3g.40gb")},
	      {SLICES, 1, .selectors = OF_PROFILE("1g.10gb")}},
	     0},
	    {{{SLICES, 1, .selectors = OF_PROFILE("2g.20gb")}}, 0},
	    {{{SLICES, .count = 3}}, 0},
	    {{{GPUS, .count = 0}}, 2},
	};

	for (size_t i = 0; i < N(rows); i++) {
		reset(state);
		struct shk_pod *pod = gpu_pod("p", "a", 0);

		add_node();
		town_claim(&town, pod, rows[i].asks, rows[i].asks[1].resource ? 2 : 1);
		town_settle(&town);
		assert_int_equal(town_verdict(&town, pod, "n")->reason == SHK_FITS,
				 rows[i].n_devices > 0);
		const struct shk_gifts picked =
		    shk_gifts_pick(&town.claim, town_find(&town, "n"), &town.arena);

		assert_int_equal(picked.is_whole ? picked.n : 0, rows[i].n_devices);
		assert_string_equal(dry_run(pod).pods[0].node, rows[i].n_devices > 0 ? "n" : "");
	}
}

static bool conflicts(struct shk_pod *resident, const struct shk_pod *pod)
{
	town_settle(&town);
	add_pod(resident, "n");
	const struct shk_node *node = town_find(&town, "n");
	const struct shk_gifts devices = shk_gifts_find(&town.draft.view, pod, node, &town.arena);

	shk_claim_build(&town.draft.view, pod, &town.arena, &town.claim);
	node = shk_gifts_apply(&devices, &town.draft.view, node, &town.arena, &town.claim);
	return shk_trust_blocker(node, &node->base->pools, 1,
				 &(struct shk_party){"a", SHK_LEVEL_MIG, false}) != NULL;
}

static void trust_domains_never_get_the_same_hardware(void **state)
{
	static const struct {
		const char *held;
		const char *allocated;
		bool conflicts;
	} rows[] = {
	    {"gpu-0", "gpu-1", false},  {"gpu-1", "gpu-1", true},     {"gpu-1", "small-0", true},
	    {"small-0", "gpu-1", true}, {"small-0", "small-0", true}, {"small-0", "large-1", false},
	};

	for (size_t i = 0; i < N(rows); i++) {
		reset(state);
		struct shk_pod *resident = holder("old", "b", rows[i].held);
		const struct shk_pod *pod = holder("new", "a", rows[i].allocated);

		add_node();
		assert_int_equal(conflicts(resident, pod), rows[i].conflicts);
	}
}

static void reclaim_skips_borrowers_of_tainted_devices(void **state)
{
	for (size_t n_taints = 0; n_taints < 2; n_taints++) {
		reset(state);
		struct shk_device *devices = add_node();
		struct shk_pod *borrower = holder("borrower", "b", "gpu-0");
		struct shk_pod *own = holder("own", "a", "gpu-1");

		devices[0].taints = &xid;
		devices[0].n_taints = n_taints;
		town_cards(&town, "spare", 1);
		town_quota(town.tenants[0], "gpuEquivalents", 2, 2, 2);
		town_quota(town.tenants[1], "gpuEquivalents", 0, 2, -1);
		town_settle(&town);
		add_pod(own, "n");
		add_pod(borrower, "n");
		assert_int_equal(town_verdict(&town, gpu_pod("p", "a", 1), "n")->reason ==
				     SHK_REASON_RECLAIM_NEEDED,
				 n_taints == 0);
	}
}

static void kube_scheduler_preempts_for_cpu_but_not_for_dra_devices(void **)
{
	struct shk_pod *resident = holder("old", "a", "gpu-0");

	add_node();
	town_settle(&town);
	add_pod(resident, "n");
	for (int64_t gpus = 1; gpus <= 2; gpus++) {
		struct shk_pod *pod = gpu_pod("new", "a", gpus);

		pod->priority = 9;
		pod->load.cpu_milli = 64000;
		assert_int_equal(dry_run(pod).outcome,
				 gpus == 1 ? SHK_OUTCOME_FITS_WITH_PREEMPTION : SHK_OUTCOME_NO_FIT);
	}
}

static void applying_a_claim_again_keeps_its_allocation(void **)
{
	static const struct shk_resource_claim applied[] = {
	    {.namespace_ = "a", .name = "allocated"}, {.namespace_ = "a", .name = "pending"}};

	holder("allocated", "a", "gpu-0");
	town_claim(&town, gpu_pod("pending", "a", 0), NULL, 0);
	town_settle(&town);
	shk_view_add_claims(&town.draft.view, applied, N(applied), &town.arena);
	assert_ptr_equal(shk_view_claim(&town.draft.view, "a", "allocated"), &town.claims[0]);
	assert_ptr_equal(shk_view_claim(&town.draft.view, "a", "pending"), &applied[1]);
}

static void a_vfio_device_without_its_gpu_takes_the_model_from_labels(void **state)
{
	static const struct {
		const char *bus_id;
		const char *product;
		const char *memory;
		const char *model;
	} rows[] = {
	    {NULL, NULL, NULL, "GH100"},
	    {"0000:01:00.0", H100, NULL, "GH100"},
	    {"0000:01:00.0", H100, "81559", H100},
	};

	for (size_t i = 0; i < N(rows); i++) {
		reset(state);
		struct shk_device *vfio = add_node();
		const struct shk_pod *pod = holder("vm", "a", "gpu-0");

		vfio->type = "vfio";
		vfio->product = "GH100";
		vfio->pci_bus_id = rows[i].bus_id;
		town_label(&town, town.nodes[0], "gpu.product", rows[i].product);
		town_label(&town, town.nodes[0], "gpu.memory", rows[i].memory);
		town_settle(&town);
		assert_string_equal(town_adopt(&town, pod, "n")->model, rows[i].model);
	}
}

static void shared_devices_are_one_pool_whatever_their_class(void **state)
{
	static const struct {
		bool is_gpu_shared;
		bool is_slice_shared;
		bool conflicts;
	} rows[] = {
	    {true, true, true},
	    {true, false, false},
	    {false, true, false},
	};

	for (size_t i = 0; i < N(rows); i++) {
		reset(state);
		struct shk_device *devices = add_node();
		struct shk_pod *resident = holder("old", "b", "small-0");
		const struct shk_pod *pod = holder("new", "a", "gpu-0");

		devices[0].is_shared = rows[i].is_gpu_shared;
		devices[2].is_shared = rows[i].is_slice_shared;
		assert_int_equal(conflicts(resident, pod), rows[i].conflicts);
	}
}

static void a_pod_that_joins_a_borrowed_claim_is_a_borrower(void **)
{
	static const struct shk_device_ask ask = {GPUS, .count = 1};
	struct shk_pod *first = holder("first", "b", "gpu-0");
	struct shk_pod *second = gpu_pod("second", "b", 0);

	add_node();
	town_cards(&town, "plugin", 1);
	town.claims[0].uid = "claim";
	town.claims[0].asks = &ask;
	town.claims[0].n_asks = 1;
	second->claims = first->claims;
	second->n_claims = 1;
	town_quota(town.tenants[1], "gpuEquivalents", 0, 1, -1);
	town_settle(&town);
	add_pod(first, "n");
	add_pod(gpu_pod("other", "a", 1), "plugin");
	const struct shk_plan plan = dry_run(second);

	assert_int_equal(plan.outcome, SHK_OUTCOME_FITS_BY_BORROWING);
	assert_string_equal(plan.pods[0].node, "n");
	assert_int_equal(plan.quota[0].after, UNITS(1));
	assert_false(
	    shk_gifts_find(&town.draft.view, second, town_find(&town, "n"), &town.arena).is_whole);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(requests_get_devices_that_do_not_overlap),
	    TEST(trust_domains_never_get_the_same_hardware),
	    TEST(shared_devices_are_one_pool_whatever_their_class),
	    TEST(reclaim_skips_borrowers_of_tainted_devices),
	    TEST(kube_scheduler_preempts_for_cpu_but_not_for_dra_devices),
	    TEST(applying_a_claim_again_keeps_its_allocation),
	    TEST(a_vfio_device_without_its_gpu_takes_the_model_from_labels),
	    TEST(a_pod_that_joins_a_borrowed_claim_is_a_borrower),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
