/* test_devices.c - nodes whose GPUs DRA gives out, and pods that were given some. */
#include "town.h"

#include "shikiri/core/node.h"

#define H100    "NVIDIA-H100-80GB-HBM3"
#define DRIVER  "gpu.nvidia.com"
#define CLASS   SHK_CLASS_PREFIX
#define N(list) (sizeof(list) / sizeof((list)[0]))

static const struct shk_device_class classes[] = {
    {.name = "gpu.nvidia.com", .resource = GPU, .selectors = OF_TYPE("gpu")},
    {.name = "mig.nvidia.com", .resource = CLASS "mig.nvidia.com", .selectors = OF_TYPE("mig")},
    {.name = "nic.example.com", .resource = CLASS "nic.example.com"},
    {.name = "small", .resource = MIG1, .selectors = OF_PROFILE("1g.10gb")},
};

static struct shk_device device(const char *pool, const char *name, const char *card,
				const char *profile, uint32_t units)
{
	return (struct shk_device){
	    .driver = DRIVER,
	    .pool = pool,
	    .name = name,
	    .uuid = name,
	    .product = H100,
	    .profile = profile,
	    .type = *profile ? "mig" : "gpu",
	    .card = card,
	    .memory_mib = 80 << 10,
	    .units = units,
	};
}

static void open_town(struct town *town)
{
	town_open(town);
	town->policy.device_classes = classes;
	town->policy.n_device_classes = N(classes);
	town_tenant(town, "a", "a", "a");
	town_tenant(town, "b", "b", "b");
}

static void add(struct town *town, struct town_node *node, const char *driver, const char *pool,
		int64_t generation, const struct shk_device *devices, size_t n)
{
	town_slice(town, node,
		   &(struct shk_slice){.name = pool,
				       .resource_version = "1",
				       .node = node->facts.name,
				       .driver = driver,
				       .pool = pool,
				       .generation = generation,
				       .devices = devices,
				       .n_devices = n});
}

static int64_t offered(const struct town *town, const char *node, const char *resource)
{
	const struct shk_pool *pool = shk_node_pool(town_find(town, node)->base, resource);

	return pool ? pool->allocatable : -1;
}

static int64_t free_of(const struct town *town, const char *node, const char *resource)
{
	const struct shk_node *on = town_find(town, node);

	return shk_node_free(on, (size_t)(shk_node_pool(on->base, resource) - on->base->pools));
}

static struct shk_pod *given(struct town *town, const char *uid, const char *namespace_,
			     const struct shk_device_result *results, size_t n)
{
	struct shk_pod *pod = town_pod(town, uid, namespace_, "cpu", 0);

	town_give(town, pod, results, n);
	return pod;
}

static void slices_of_yesterday_dont_count(void **)
{
	const struct shk_device old[] = {device("p", "a", "a", "", UINT32_MAX),
					 device("p", "b", "b", "", UINT32_MAX)};
	const struct shk_device now[] = {device("p", "c", "c", "", UINT32_MAX)};
	const struct shk_device beside[] = {device("q", "c", "d", "", UINT32_MAX)};
	struct town town;
	struct town_node *node;

	open_town(&town);
	node = town_node(&town, "n");
	add(&town, node, DRIVER, "p", 1, old, N(old));
	add(&town, node, DRIVER, "p", 2, now, N(now));
	add(&town, node, DRIVER, "q", 1, beside, N(beside));
	add(&town, node, "nic.example.com", "p", 3, old, N(old));
	town_settle(&town);
	assert_int_equal(offered(&town, "n", GPU), 2);
	assert_int_equal(offered(&town, "n", CLASS "nic.example.com"), -1); /* no GPUs */
	assert_string_equal(town_find(&town, "n")->base->product, H100);
	town_close(&town);
}

/* As a card that may still be cut: all ways to cut it are listed, and one excludes the others. */
static void who_has_a_part_excludes_what_lies_on_it(void **)
{
	const struct shk_device devices[] = {
	    device("n", "gpu-0", "0", "", UINT32_MAX), device("n", "mig-0", "0", "1g.10gb", 1 << 0),
	    device("n", "mig-1", "0", "1g.10gb", 1 << 1), device("n", "mig-2", "0", "3g.40gb", 0xf),
	    device("n", "gpu-1", "1", "", UINT32_MAX)};
	const struct shk_device_result result = {
	    .resource = CLASS "gpu.nvidia.com", .driver = DRIVER, .pool = "n", .device = "mig-0"};
	struct town town;
	struct shk_pod *pod;
	const struct shk_alloc *alloc;

	open_town(&town);
	add(&town, town_node(&town, "n"), DRIVER, "n", 1, devices, N(devices));
	pod = given(&town, "u", "a", &result, 1);
	town_settle(&town);
	assert_int_equal(offered(&town, "n", GPU), 2);
	assert_int_equal(offered(&town, "n", MIG1), 2);
	alloc = town_adopt(&town, pod, "n");
	assert_int_equal(alloc->n_devices, 1);
	assert_string_equal(alloc->devices[0].name, "mig-0");
	assert_int_equal(alloc->charge.parts[SHK_UNIT_COMPUTE_SLICES], UNITS(1));
	assert_int_equal(free_of(&town, "n", GPU), 1);
	assert_int_equal(free_of(&town, "n", MIG1), 1);
	town_close(&town);
}

/* Who says nothing may take all of it. */
static void a_share_costs_what_was_taken(void **)
{
	static const struct {
		int64_t shares_of;
		int64_t shares;
		int64_t memory_mib;
		int64_t parts;
	} rows[] = {
	    {4, 1, 0, SHK_PARTS / 4},     {4, 3, 80 << 10, 3 * SHK_PARTS / 4},
	    {4, 0, 0, SHK_PARTS / 4},     {0, 0, 40 << 10, SHK_PARTS / 2},
	    {0, 0, 80 << 10, SHK_PARTS},  {0, 0, 0, SHK_PARTS},
	    {0, 0, 160 << 10, SHK_PARTS},
	};

	for (size_t i = 0; i < N(rows); i++) {
		struct shk_device card = device("n", "gpu-0", "0", "", UINT32_MAX);
		struct shk_device_result result = {.resource = CLASS "gpu.nvidia.com",
						   .driver = DRIVER,
						   .pool = "n",
						   .device = "gpu-0",
						   .shares = rows[i].shares,
						   .memory_mib = rows[i].memory_mib};
		struct town town;
		struct shk_pod *pod;

		card.is_shared = true;
		card.shares = rows[i].shares_of;
		open_town(&town);
		add(&town, town_node(&town, "n"), DRIVER, "n", 1, &card, 1);
		pod = given(&town, "u", "a", &result, 1);
		town_settle(&town);
		print_message("%zu\n", i);
		assert_int_equal(
		    town_adopt(&town, pod, "n")->charge.parts[SHK_UNIT_GPU_EQUIVALENTS],
		    rows[i].parts);
		town_close(&town);
	}
}

static void a_device_that_nobody_lists_is_a_card(void **)
{
	const struct shk_device card = device("n", "gpu-0", "0", "", UINT32_MAX);
	const struct shk_device_result results[] = {
	    {.resource = CLASS "gpu.nvidia.com", .driver = DRIVER, .pool = "n", .device = "gone"},
	    {.resource = CLASS "gpu.nvidia.com",
	     .driver = DRIVER,
	     .pool = "elsewhere",
	     .device = "gpu-0"},
	    {.resource = CLASS "gpu.nvidia.com",
	     .driver = "nic.example.com",
	     .pool = "n",
	     .device = "gpu-0"},
	};
	struct town town;
	struct shk_pod *pod;
	const struct shk_alloc *alloc;

	open_town(&town);
	add(&town, town_node(&town, "n"), DRIVER, "n", 1, &card, 1);
	pod = given(&town, "u", "a", results, N(results));
	town_settle(&town);
	alloc = town_adopt(&town, pod, "n");
	assert_int_equal(alloc->n_devices, 2);
	assert_int_equal(alloc->charge.parts[SHK_UNIT_GPU_EQUIVALENTS], UNITS(2));
	town_close(&town);
}

static void claims_ask_for_the_most_that_they_may_take(void **)
{
	const struct shk_device cards[] = {device("n", "gpu-0", "0", "", UINT32_MAX),
					   device("n", "gpu-1", "1", "", UINT32_MAX)};
	const char *gpu = CLASS "gpu.nvidia.com";
	const char *mig = CLASS "mig.nvidia.com";
	const char *nic = CLASS "nic.example.com";
	const struct {
		const char *verdict;
		int64_t count;
		size_t n;
		struct shk_device_ask asks[3];
	} rows[] = {
	    {"", 2, 1, {{gpu, .count = 2}}},
	    {"NodeTooSmall", 3, 2, {{gpu, .count = 2}, {gpu, .count = 1}}},
	    {"", 1, 1, {{gpu, .count = 0}}},
	    {"", 2, 2, {{gpu, .count = 1}, {gpu, 2, .is_alternative = true}}},
	    {"",
	     1,
	     3,
	     {{gpu, .count = 1},
	      {gpu, 0, .is_alternative = true},
	      {gpu, 2, .is_alternative = true}}},
	    {"", 1, 2, {{mig, .count = 1}, {gpu, 1, .is_alternative = true}}},
	    {"ResourceNotOffered", 1, 1, {{mig, .count = 1}}},
	    {"", 1, 2, {{nic, .count = 4}, {gpu, .count = 1}}},
	};

	for (size_t i = 0; i < N(rows); i++) {
		struct town town;
		struct shk_pod *pod;

		open_town(&town);
		add(&town, town_node(&town, "n"), DRIVER, "n", 1, cards, N(cards));
		pod = town_pod(&town, "u", "a", "cpu", 0);
		(void)town_claim(&town, pod, rows[i].asks, rows[i].n);
		town_settle(&town);
		print_message("%zu\n", i);
		assert_string_equal(town_ask(&town, pod, "n"), rows[i].verdict);
		assert_int_equal(town.claim.resources.n, 1);
		assert_int_equal(town.claim.resources.items[0].count, rows[i].count);
		town_close(&town);
	}
}

/* Else others would be evicted there for a pod that can't come. */
static void a_device_plugin_serves_no_claims(void **)
{
	static const struct shk_device_ask ask = {CLASS "gpu.nvidia.com", .count = 1};
	struct town town;
	struct shk_pod *pod;

	open_town(&town);
	town_cards(&town, "plugin", 8);
	pod = town_pod(&town, "u", "a", "cpu", 0);
	(void)town_claim(&town, pod, &ask, 1);
	town_settle(&town);
	assert_string_equal(town_ask(&town, pod, "plugin"), "ResourceNotOffered");
	pod = town_pod(&town, "v", "a", CLASS "gpu.nvidia.com", 1);
	assert_string_equal(town_ask(&town, pod, "plugin"), "ResourceNotOffered");
	assert_string_equal(town_ask(&town, town_pod(&town, "w", "a", GPU, 1), "plugin"), "");
	town_close(&town);
}

/* By whatever name: the allocator may put everybody onto the same one. */
static void devices_for_several_are_one_pool(void **)
{
	struct shk_device cards[] = {device("n", "gpu-0", "0", "", UINT32_MAX),
				     device("n", "gpu-1", "1", "", UINT32_MAX)};
	const struct shk_device_result result = {
	    .resource = CLASS "gpu.nvidia.com", .driver = DRIVER, .pool = "n", .device = "gpu-0"};
	static const struct shk_device_class any = {.name = "gpu.nvidia.com",
						    .resource = CLASS "gpu.nvidia.com"};
	struct town town;
	struct shk_pod *pod;
	struct shk_pod *other;

	open_town(&town);
	town.policy.device_classes = &any;
	town.policy.n_device_classes = 1;
	cards[0].is_shared = cards[1].is_shared = true;
	add(&town, town_node(&town, "n"), DRIVER, "n", 1, cards, N(cards));
	pod = given(&town, "u", "a", &result, 1);
	town_settle(&town);
	assert_int_equal(offered(&town, "n", any.resource), 2000); /* nobody counts */
	(void)town_adopt(&town, pod, "n");
	other = town_pod(&town, "v", "b", any.resource, 1);
	assert_string_equal(town_ask(&town, other, "n"), "TrustBoundary");
	assert_string_equal(town_ask(&town, town_pod(&town, "w", "a", any.resource, 1), "n"), "");
	town_close(&town);
}

/* A virtual machine's card by the device plugin, and one for a container by DRA. */
static void a_pod_may_have_some_of_both(void **)
{
	static const char *const names[] = {"nvidia.com/pgpu"};
	const struct shk_device card = device("n", "gpu-0", "0", "", UINT32_MAX);
	const struct shk_device_result result = {
	    .resource = CLASS "gpu.nvidia.com", .driver = DRIVER, .pool = "n", .device = "gpu-0"};
	struct town town;
	struct town_node *node;
	struct shk_pod *pod;
	const struct shk_alloc *alloc;

	open_town(&town);
	town.policy.cards = names;
	town.policy.n_cards = 1;
	node = town_node(&town, "n");
	town_offer(&town, node, names[0], 2, 2);
	add(&town, node, DRIVER, "n", 1, &card, 1);
	pod = given(&town, "u", "a", &result, 1);
	town_also(&town, pod, names[0], 1);
	town_also(&town, pod, "example.com/nic", 1);
	town_settle(&town);
	assert_null(town_find(&town, "n")->base->contradiction);
	alloc = town_adopt(&town, pod, "n");
	assert_int_equal(alloc->resources.n, 2);
	assert_int_equal(alloc->n_devices, 1);
	assert_int_equal(alloc->charge.parts[SHK_UNIT_GPU_EQUIVALENTS], UNITS(2));
	assert_int_equal(free_of(&town, "n", names[0]), 1);
	assert_int_equal(free_of(&town, "n", GPU), 0);
	town_close(&town);
}

/* Without the right to see claims nothing tells what the pod was given. Its name does. */
static void what_cant_be_seen_is_charged_by_name(void **)
{
	const struct shk_device card = device("n", "gpu-0", "0", "", UINT32_MAX);
	struct town town;
	struct shk_pod *pod;

	open_town(&town);
	add(&town, town_node(&town, "n"), DRIVER, "n", 1, &card, 1);
	pod = town_pod(&town, "u", "a", GPU, 1);
	town_claim(&town, pod, NULL, 0)->is_hidden = true;
	pod->n_claims = 0;
	pod->device_claim = pod->name;
	town_settle(&town);
	assert_int_equal(town_adopt(&town, pod, "n")->charge.parts[SHK_UNIT_GPU_EQUIVALENTS],
			 UNITS(1));
	town_close(&town);
}

static void what_speaks_against_a_claim(void **)
{
	static const struct shk_device_ask ask = {CLASS "gpu.nvidia.com", .count = 1};
	static const struct {
		const char *verdict;
		size_t n_claims;
		const char *fault;
		bool has_more_asks;
	} rows[] = {
	    {"", 1, NULL, false},
	    {"NotReady", 1, "not JSON", false},
	    {"NotReady", 2, NULL, false}, /* the second hasn't been seen */
	    {"InvalidRequest", 1, NULL, true},
	    {"InvalidRequest", SHK_CLAIMS_MAX + 1, NULL, false},
	};
	const struct shk_device card = device("n", "gpu-0", "0", "", UINT32_MAX);

	for (size_t i = 0; i < N(rows); i++) {
		const char *names[SHK_CLAIMS_MAX + 1] = {"u", "unseen"};
		struct shk_resource_claim *claim;
		struct town town;
		struct shk_pod *pod;

		for (size_t k = 2; k < N(names); k++)
			names[k] = "u";
		if (rows[i].n_claims > 2)
			names[1] = "u";
		open_town(&town);
		add(&town, town_node(&town, "n"), DRIVER, "n", 1, &card, 1);
		pod = town_pod(&town, "u", "a", "cpu", 0);
		claim = town_claim(&town, pod, &ask, 1);
		claim->fault = rows[i].fault;
		claim->has_more_asks = rows[i].has_more_asks;
		claim->has_constraints = true;
		pod->claims = names;
		pod->n_claims = rows[i].n_claims;
		town_settle(&town);
		print_message("%zu\n", i);
		assert_string_equal(town_ask(&town, pod, "n"), rows[i].verdict);
		assert_int_equal(town.claim.has_constraints, i != 1);
		town_close(&town);
	}
}

/* Kubelet could read what we can't. */
static void who_runs_with_a_claim_has_something(void **)
{
	static const char *const users[] = {"other", "u"};
	const struct shk_device_result result = {.resource = CLASS "nic.example.com",
						 .driver = "nic.example.com",
						 .pool = "n",
						 .device = "nic-0"};
	const struct shk_device card = device("n", "gpu-0", "0", "", UINT32_MAX);

	for (int is_read = 0; is_read < 2; is_read++) {
		struct town town;
		struct shk_pod *pod;

		open_town(&town);
		add(&town, town_node(&town, "n"), DRIVER, "n", 1, &card, 1);
		pod = given(&town, "u", "a", &result, 1);
		pod->node_name = "n";
		pod->phase = SHK_PHASE_RUNNING;
		town.claims[0].users = users;
		town.claims[0].n_users = 2;
		town.claims[0].fault = is_read ? NULL : "nested too deep";
		town_settle(&town);
		assert_int_equal(shk_pod_is_holder(pod, &town.draft.view), !is_read);
		assert_int_equal(
		    town_adopt(&town, pod, "n")->charge.parts[SHK_UNIT_GPU_EQUIVALENTS],
		    is_read ? 0 : UNITS(1));
		town_close(&town);
	}
}

/* Two classes may stand for one resource, and cover some of the same devices. */
static void a_shared_slice_is_one_whoever_asks(void **)
{
	static const struct shk_device_class both[] = {
	    {.name = "large", .resource = MIG1 ".shared", .selectors = OF_PROFILE("3g.40gb")},
	    {.name = "mig.nvidia.com", .resource = MIG1 ".shared", .selectors = OF_TYPE("mig")},
	};
	struct shk_device slices[] = {device("n", "mig-0", "0", "1g.10gb", 1),
				      device("n", "mig-1", "0", "3g.40gb", 0xf0),
				      device("n", "gpu-1", "1", "", UINT32_MAX)};
	struct town town;
	const struct shk_pool *pool;

	open_town(&town);
	town.policy.device_classes = both;
	town.policy.n_device_classes = N(both);
	slices[0].is_shared = slices[1].is_shared = true;
	slices[0].shares = slices[1].shares = 3;
	add(&town, town_node(&town, "n"), DRIVER, "n", 1, slices, N(slices));
	town_settle(&town);
	pool = shk_node_pool(town_find(&town, "n")->base, MIG1 ".shared");
	assert_int_equal(pool->n_devices, 2);
	assert_int_equal(pool->allocatable, 6);
	assert_int_equal(pool->kind, SHK_POOL_SHARED_MIG);
	assert_false(pool->disguised);
	assert_int_equal(pool->weight.gib, 10); /* what the name promises */
	town_close(&town);
}

static void who_was_refused_there_stays_away(void **)
{
	static const char *const barred[] = {"else", "n"};
	const struct shk_device card = device("n", "gpu-0", "0", "", UINT32_MAX);
	struct town town;
	struct shk_candidate candidate;
	struct shk_moment moment = {.now_s = 0};
	struct shk_question question = {.claim = &town.claim,
					.candidates = &candidate,
					.n = 1,
					.is_allocated = true,
					.barred = barred,
					.n_barred = N(barred),
					.barred_for = SHK_REASON_TRUST_BOUNDARY};

	open_town(&town);
	add(&town, town_node(&town, "n"), DRIVER, "n", 1, &card, 1);
	town_settle(&town);
	candidate = (struct shk_candidate){"n", town_find(&town, "n")};
	assert_string_equal(town_ask(&town, town_pod(&town, "u", "a", GPU, 1), "n"), "");
	shk_decide(&town.draft.view, &moment, &question, &town.arena, &town.decision);
	assert_int_equal(town.decision.verdicts[0].reason, SHK_REASON_TRUST_BOUNDARY);
	town_close(&town);
}

/* Others on the same device are neighbours, whatever they called it; those beside it aren't. */
static void trust_ends_at_the_device(void **)
{
	const struct shk_device cards[] = {device("n", "gpu-0", "0", "", UINT32_MAX),
					   device("n", "gpu-1", "1", "", UINT32_MAX)};
	const struct shk_device_result result = {
	    .resource = CLASS "gpu.nvidia.com", .driver = DRIVER, .pool = "n", .device = "gpu-0"};
	struct town town;
	struct shk_pod *pod;

	open_town(&town);
	add(&town, town_node(&town, "n"), DRIVER, "n", 1, cards, N(cards));
	pod = given(&town, "u", "a", &result, 1);
	town_settle(&town);
	(void)town_adopt(&town, pod, "n");
	assert_string_equal(town_ask(&town, town_pod(&town, "v", "b", GPU, 1), "n"), "");
	assert_string_equal(
	    town_ask(&town, town_pod(&town, "w", "b", CLASS "gpu.nvidia.com", 3), "n"),
	    "NodeTooSmall");
	assert_string_equal(
	    town_ask(&town, town_pod(&town, "x", "b", CLASS "mig.nvidia.com", 1), "n"),
	    "ResourceNotOffered");
	town_close(&town);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(slices_of_yesterday_dont_count),
	    cmocka_unit_test(who_has_a_part_excludes_what_lies_on_it),
	    cmocka_unit_test(a_share_costs_what_was_taken),
	    cmocka_unit_test(a_device_that_nobody_lists_is_a_card),
	    cmocka_unit_test(trust_ends_at_the_device),
	    cmocka_unit_test(claims_ask_for_the_most_that_they_may_take),
	    cmocka_unit_test(a_device_plugin_serves_no_claims),
	    cmocka_unit_test(devices_for_several_are_one_pool),
	    cmocka_unit_test(a_pod_may_have_some_of_both),
	    cmocka_unit_test(what_speaks_against_a_claim),
	    cmocka_unit_test(who_runs_with_a_claim_has_something),
	    cmocka_unit_test(a_shared_slice_is_one_whoever_asks),
	    cmocka_unit_test(what_cant_be_seen_is_charged_by_name),
	    cmocka_unit_test(who_was_refused_there_stays_away),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
