/* test_shared_claims.c - seeded histories of pods that share ResourceClaims on DRA nodes. */
#include "town.h"

#include "shikiri/core/given.h"
#include "shikiri/core/shared_claims.h"
#include "shikiri/core/victims.h"

#define DRIVER   "gpu.nvidia.com"
#define CLASS    SHK_CLASS_PREFIX DRIVER
#define N_CLAIMS 4U
#define N_PODS   5U
#define DEVICE(id, ...)                                                                            \
	{.driver = DRIVER,                                                                         \
	 .pool = "n",                                                                              \
	 .name = (id),                                                                             \
	 .uuid = (id),                                                                             \
	 .card = (id),                                                                             \
	 .product = "NVIDIA-H100-80GB-HBM3",                                                       \
	 __VA_ARGS__}

static const struct shk_device_class any_device = {.name = DRIVER, .resource = CLASS};
static const struct shk_taint taint = {"xid", "", "NoSchedule"};
static const struct shk_toleration toleration = {.any_value = true};
static const struct shk_device devices[] = {
    DEVICE("broken", .type = "mig", .profile = "3g.40gb", .taints = &taint, .n_taints = 1),
    DEVICE("small-0", .type = "mig", .profile = "1g.10gb"),
    DEVICE("small-1", .type = "mig", .profile = "1g.10gb"),
    DEVICE("big", .type = "mig", .profile = "3g.40gb"),
    DEVICE("whole", .type = "gpu", .profile = "", .pci_bus_id = "1", .units = UINT32_MAX),
    DEVICE("vfio", .type = "vfio", .profile = "", .pci_bus_id = "1", .units = UINT32_MAX),
};
static const struct shk_device_result whole = {CLASS, DRIVER, "n", .device = "whole"};

/* Together they take every device. The last is allocated from the start. */
static const struct {
	const char *name;
	int64_t slices;
	struct shk_device_ask ask;
} claims[N_CLAIMS] = {
    {"all-small", 2, {CLASS, 0, .selectors = OF_PROFILE("1g.10gb")}},
    {"big", 3, {CLASS, 1, .selectors = OF_PROFILE("3g.40gb")}},
    {"tolerant",
     3,
     {CLASS, 1, .selectors = OF_PROFILE("3g.40gb"), .tolerations = &toleration,
      .n_tolerations = 1}},
    {"whole", 7, {CLASS, 1, .selectors = OF_TYPE("gpu")}},
};

struct history {
	struct town town;
	struct shk_device devices[sizeof devices / sizeof devices[0]];
	const struct shk_alloc *allocs[N_PODS];
	unsigned uses[N_PODS]; /* a bit for each claim */
};

static void open_history(struct history *history, bool allows_multiple)
{
	struct town *town = &history->town;
	const size_t n = sizeof devices / sizeof devices[0];

	*history = (struct history){.uses = {0}};
	town_open(town);
	town->policy.device_classes = &any_device;
	town->policy.n_device_classes = 1;
	town_quota(town_tenant(town, "a", "a", "a"), "computeSlices", 15, 15, -1);
	for (size_t i = 0; i < n; i++) {
		history->devices[i] = devices[i];
		history->devices[i].is_shared = allows_multiple;
	}
	town_slice(town, town_node(town, "n"),
		   &(struct shk_slice){.name = "n",
				       .node = "n",
				       .driver = DRIVER,
				       .pool = "n",
				       .devices = history->devices,
				       .n_devices = n});
	(void)town_node(town, "empty");
	for (size_t i = 0; i < N_CLAIMS; i++)
		(void)town_claim(town, town_pod(town, claims[i].name, "a", "cpu", 0),
				 &claims[i].ask, 1);
	town->claims[N_CLAIMS - 1].is_allocated = true;
	town->claims[N_CLAIMS - 1].results = &whole;
	town->claims[N_CLAIMS - 1].n_results = 1;
	town_settle(town);
}

static struct shk_pod *pod_with(struct town *town, size_t index, unsigned uses)
{
	struct shk_pod *pod =
	    town_pod(town, shk_arena_printf(&town->arena, "p%zu", index), "a", "cpu", 0);
	const char **names = SHK_NEW_ARRAY(&town->arena, N_CLAIMS, const char *);

	for (size_t i = 0; i < N_CLAIMS; i++) {
		if (uses >> i & 1)
			names[pod->n_claims++] = claims[i].name;
	}
	pod->claims = names;
	pod->priority = (int64_t)index;
	return pod;
}

static void start(struct history *history, size_t index, unsigned uses)
{
	struct town *town = &history->town;
	const struct shk_pod *pod = pod_with(town, index, uses);
	const struct shk_node *node = town_find(town, "n");
	struct shk_alloc *alloc = SHK_NEW(&town->arena, struct shk_alloc);
	struct shk_gifts gifts;

	assert_string_equal(town_ask(town, pod, "empty"), "ResourceNotOffered");
	assert_string_equal(town_ask(town, pod, "n"), "");
	gifts = shk_gifts_pick(&town->claim, node, &town->arena);
	assert_true(gifts.is_whole);
	node = shk_gifts_apply(&gifts, &town->draft.view, node, &town->arena, &town->claim);
	shk_alloc_make(&town->decision, &town->claim, node, town->decision.verdicts, &town->arena,
		       alloc);
	shk_draft_alloc(&town->draft, alloc, NULL);
	history->allocs[index] = alloc;
	history->uses[index] = uses;
}

/* What the claims in uses cost, with those of the pods from first on. */
static int64_t expected(const struct history *history, size_t first, unsigned uses)
{
	int64_t slices = 0;

	for (size_t i = first; i < N_PODS; i++)
		uses |= history->uses[i];
	for (size_t i = 0; i < N_CLAIMS; i++)
		slices += uses >> i & 1 ? claims[i].slices : 0;
	return UNITS(slices);
}

static struct shk_limits limits_at(struct town *town, const struct shk_moment *moment)
{
	const struct shk_asker asker = {.tenant = &town->tenants[0]->tenant};
	struct shk_limits limits;

	shk_limits_build(&town->draft.view, moment, &asker, &town->arena, &limits);
	return limits;
}

static void check_holds(struct history *history, unsigned uses)
{
	struct town *town = &history->town;
	struct shk_hold holds[2];

	for (size_t i = 0; i < 2; i++)
		assert_true(shk_hold_claim(&town->draft.view, pod_with(town, N_PODS + i, uses), "n",
					   &town->arena, &holds[i]));
	assert_int_equal(
	    limits_at(town, &(struct shk_moment){.holds = holds, .n_holds = 2}).items[0].used,
	    expected(history, 0, uses));
}

/* Residents are sorted by UID, and so by index. */
static void check_victims(struct history *history)
{
	const struct shk_node *node = town_find(&history->town, "n");
	struct shk_limits limits = limits_at(&history->town, &(struct shk_moment){.now_s = 0});
	bool is_away[N_PODS] = {false};
	size_t resident = 0;

	for (size_t i = 0; i < N_PODS; i++) {
		assert_int_equal(limits.items[0].used, expected(history, i, 0));
		if (history->uses[i] == 0)
			continue;
		is_away[resident] = true;
		shk_claims_shift(&limits, node, is_away, resident++);
	}
	for (size_t i = 0; i < resident; i++) {
		is_away[i] = false;
		shk_claims_shift(&limits, node, is_away, i);
	}
	assert_int_equal(limits.items[0].used, expected(history, 0, 0));
}

static void usage_is_that_of_the_claims_in_use(void **)
{
	static struct history history;
	uint32_t seed = 1;

	for (int allows_multiple = 0; allows_multiple < 2; allows_multiple++) {
		open_history(&history, allows_multiple);
		for (int step = 0; step < 300; step++) {
			seed = seed * 1664525 + 1013904223;

			size_t index = (seed >> 24) % N_PODS;
			unsigned uses =
			    1U << (seed >> 20) % N_CLAIMS | 1U << (seed >> 16) % N_CLAIMS;

			check_holds(&history, uses);
			check_victims(&history);
			if (history.uses[index] == 0) {
				start(&history, index, uses);
				continue;
			}
			shk_draft_release(&history.town.draft, history.allocs[index]);
			history.uses[index] = 0;
		}
		town_close(&history.town);
	}
}

static void a_pod_that_does_not_pay_is_guaranteed_too(void **)
{
	static struct history history;
	const struct shk_payee other = {.view = &history.town.draft.view, .priority = 100};

	open_history(&history, false);
	start(&history, 0, 1);
	start(&history, 1, 1);
	assert_int_equal(history.allocs[1]->charge.parts[SHK_UNIT_COMPUTE_SLICES], 0);
	assert_int_equal(shk_toll_of(&other, history.allocs[1]), SHK_TOLL_GUARANTEED);
	town_close(&history.town);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(usage_is_that_of_the_claims_in_use),
	    cmocka_unit_test(a_pod_that_does_not_pay_is_guaranteed_too),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
