#include "town.h"

#include "shikiri/core/request.h"

enum role { APP, INIT, SIDECAR };

/* One container of a worked example: asks n of nvidia.com/gpu. */
struct part {
	enum role role;
	int64_t gpus;
};

static struct shk_request request_of(struct shk_arena *arena, const struct part *parts, size_t n)
{
	struct shk_container *containers = SHK_NEW_ARRAY(arena, n, struct shk_container);

	for (size_t i = 0; i < n; i++) {
		struct shk_ask *ask = SHK_NEW(arena, struct shk_ask);

		*ask = (struct shk_ask){.resource = GPU, .has_limit = true, .limit = parts[i].gpus};
		containers[i] =
		    (struct shk_container){.name = "c",
					   .init = parts[i].role != APP,
					   .sidecar = parts[i].role == SIDECAR,
					   .asks = ask,
					   .n_asks = 1,
					   .load = {parts[i].gpus * 100, parts[i].gpus * 1000}};
	}
	return (struct shk_request){.containers = containers, .n_containers = n};
}

/* The claim of a pod with this spec, under the town's rules. */
static const struct shk_claim *claim_of(struct town *town, const struct shk_request *request)
{
	const struct shk_view view = {.policy = &town->policy};
	struct shk_pod *pod = SHK_NEW(&town->arena, struct shk_pod);

	*pod = (struct shk_pod){.uid = "u", .namespace_ = "a", .name = "p"};
	shk_request_add_up(request, &town->arena, pod);
	shk_claim_build(&view, pod, &town->arena, &town->claim);
	return &town->claim;
}

static void worked_examples_count_as_kubernetes_does(void **)
{
	static const struct {
		struct part parts[5];
		size_t n;
		int64_t overhead;
		int64_t total;
		int64_t most;
	} cases[] = {
	    {{{APP, 1}, {APP, 1}}, 2, 0, 2, 1},
	    {{{INIT, 4}, {APP, 1}, {APP, 1}}, 3, 0, 4, 4},
	    {{{SIDECAR, 1}, {APP, 2}}, 2, 0, 3, 2},
	    {{{INIT, 3}, {SIDECAR, 1}, {APP, 1}}, 3, 0, 3, 3},
	    {{{SIDECAR, 1}, {INIT, 3}, {APP, 1}}, 3, 0, 4, 3},
	    {{{SIDECAR, 1}, {SIDECAR, 1}, {INIT, 2}, {APP, 1}}, 4, 0, 4, 2},
	    {{{APP, 1}}, 1, 1, 2, 1},
	    {{{INIT, 2}}, 1, 0, 2, 2},
	    {{{APP, 0}}, 1, 0, 0, 0},
	};
	struct town town;

	town_open(&town);
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct shk_request request = request_of(&town.arena, cases[i].parts, cases[i].n);
		struct shk_ask overhead = {
		    .resource = GPU, .has_request = true, .request = cases[i].overhead};
		const struct shk_claim *claim;

		request.overhead = &overhead;
		request.n_overhead = cases[i].overhead > 0;
		claim = claim_of(&town, &request);
		print_message("case %zu\n", i);
		assert_true(claim->valid);
		assert_int_equal(shk_vector_get(&claim->resources, GPU), cases[i].total);
		assert_int_equal(claim->managed, cases[i].total > 0);
		if (claim->managed)
			assert_int_equal(claim->terms[0].in_container, cases[i].most);
		assert_int_equal(claim->pod->load.cpu_milli,
				 (cases[i].total - cases[i].overhead) * 100);
		assert_int_equal(claim->pod->load.memory_bytes,
				 (cases[i].total - cases[i].overhead) * 1000);
	}
	town_close(&town);
}

static void resources_are_counted_apart(void **)
{
	const struct shk_ask init = {.resource = MIG1, .has_limit = true, .limit = 2};
	const struct shk_ask asks[] = {{.resource = MIG3, .has_limit = true, .limit = 1},
				       {.resource = MIG1, .has_limit = true, .limit = 1}};
	const struct shk_container containers[] = {
	    {.name = "i", .init = true, .asks = &init, .n_asks = 1},
	    {.name = "main", .asks = asks, .n_asks = 2}};
	const struct shk_request request = {.containers = containers, .n_containers = 2};
	struct town town;

	town_open(&town);
	(void)claim_of(&town, &request);
	assert_int_equal(town.claim.resources.n, 2);
	assert_string_equal(town.claim.resources.items[0].resource, MIG1);
	assert_int_equal(town.claim.resources.items[0].count, 2);
	assert_int_equal(town.claim.resources.items[1].count, 1);
	town_close(&town);
}

static void what_cannot_be_valid_is_said_with_its_container(void **)
{
	static const struct {
		struct shk_ask ask;
		const char *detail;
	} cases[] = {
	    {{GPU, true, false, false, 1, 0}, "main: nvidia.com/gpu has a request without a limit"},
	    {{GPU, true, true, false, 1, 2},
	     "main: nvidia.com/gpu has a request that differs from its limit"},
	    {{GPU, false, true, true, 0, 0},
	     "main: nvidia.com/gpu is not a whole number of devices"},
	    {{GPU, false, true, false, 0, INT64_C(3000000000)},
	     "main: nvidia.com/gpu is larger than any node"},
	};
	struct town town;

	town_open(&town);
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct shk_container container = {
		    .name = "main", .asks = &cases[i].ask, .n_asks = 1};
		const struct shk_request request = {.containers = &container, .n_containers = 1};

		(void)claim_of(&town, &request);
		assert_false(town.claim.valid);
		assert_true(town.claim.managed);
		assert_string_equal(town.claim.invalid_detail, cases[i].detail);
	}
	town_close(&town);
}

static void zero_without_a_limit_is_invalid_only_beside_a_demand(void **)
{
	const struct shk_ask zero = {.resource = GPU, .has_request = true};
	const struct shk_ask one = {.resource = GPU, .has_limit = true, .limit = 1};
	const struct shk_container containers[] = {{.name = "main", .asks = &zero, .n_asks = 1},
						   {.name = "more", .asks = &one, .n_asks = 1}};
	struct shk_request request = {.containers = containers, .n_containers = 1};
	struct town town;

	town_open(&town);
	(void)claim_of(&town, &request);
	assert_true(town.claim.valid);
	assert_false(town.claim.managed);
	request.n_containers = 2;
	(void)claim_of(&town, &request);
	assert_false(town.claim.valid);
	assert_true(town.claim.managed);
	town_close(&town);
}

static void bad_overhead_and_sums_are_invalid(void **)
{
	static const struct part two_large[] = {{APP, INT64_C(2147483648)}, {APP, 1}};
	const struct shk_ask overhead = {.resource = GPU, .has_request = true, .malformed = true};
	struct shk_request request;
	struct town town;

	town_open(&town);
	request = request_of(&town.arena, two_large + 1, 1);
	request.overhead = &overhead;
	request.n_overhead = 1;
	assert_false(claim_of(&town, &request)->valid);
	request = request_of(&town.arena, two_large, 2);
	assert_false(claim_of(&town, &request)->valid);
	town_close(&town);
}

static void the_first_bad_name_is_kept_whatever_the_order(void **)
{
	struct town town;
	struct shk_pod *pod;

	town_open(&town);
	town_settle(&town);
	pod = town_pod(&town, "u", "a", "nvidia.com/mig-zeta", 1);
	town_also(&town, pod, "nvidia.com/mig-alpha", 1);
	town_also(&town, pod, "nvidia.com/mig-0", 0);
	shk_claim_build(&town.draft.view, pod, &town.arena, &town.claim);
	assert_string_equal(town.claim.bad_name, "nvidia.com/mig-alpha");
	town_close(&town);
}

static void priority_comes_from_spec_then_class_then_default(void **)
{
	static const struct shk_priority_class classes[] = {
	    {.name = "low", .value = 10}, {.name = "normal", .value = 50, .global_default = true}};
	static const struct {
		struct shk_pod pod;
		int64_t priority;
	} cases[] = {
	    {{.uid = "u"}, 50},
	    {{.priority_class = "low"}, 10},
	    {{.priority_class = "system-node-critical"}, 2000001000},
	    {{.priority_class = "system-cluster-critical"}, 2000000000},
	    {{.priority_class = "unheard-of"}, 0},
	    {{.priority_class = "low", .has_priority = true, .priority = 7}, 7},
	};
	struct town town;

	town_open(&town);

	const struct shk_view view = {
	    .policy = &town.policy, .priority_classes = classes, .n_priority_classes = 2};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		shk_claim_build(&view, &cases[i].pod, &town.arena, &town.claim);
		assert_int_equal(town.claim.priority, cases[i].priority);
	}
	town_close(&town);
}

static void pod_level_amounts_stand_for_the_containers(void **)
{
	static const struct part one[] = {{APP, 1}};
	struct shk_request request;
	struct town town;

	town_open(&town);
	request = request_of(&town.arena, one, 1);
	request.has_cpu = true;
	request.load = (struct shk_load){.cpu_milli = 4000, .memory_bytes = 9000};
	request.overhead_load = (struct shk_load){.cpu_milli = 100, .memory_bytes = 10};
	assert_int_equal(claim_of(&town, &request)->pod->load.cpu_milli, 4100);
	assert_int_equal(town.claim.pod->load.memory_bytes, 1010);
	request.has_cpu = false;
	request.has_memory = true;
	assert_int_equal(claim_of(&town, &request)->pod->load.cpu_milli, 200);
	assert_int_equal(town.claim.pod->load.memory_bytes, 9010);
	town_close(&town);
}

/* n asks for one each of mig-1g.<n>gb down to mig-1g.1gb, with room for more. */
static struct shk_ask *many_asks(struct shk_arena *arena, size_t n)
{
	struct shk_ask *asks = SHK_NEW_ARRAY(arena, n + 2, struct shk_ask);

	for (size_t i = 0; i < n; i++)
		asks[i] = (struct shk_ask){
		    .resource = shk_arena_printf(arena, "nvidia.com/mig-1g.%zugb", n - i),
		    .has_limit = true,
		    .limit = 1};
	return asks;
}

static void a_valid_pod_names_at_most_32_gpu_resources(void **)
{
	struct shk_container container = {.name = "main"};
	const struct shk_request request = {.containers = &container, .n_containers = 1};
	struct town town;

	town_open(&town);
	container.asks = many_asks(&town.arena, 33);
	container.n_asks = 32;
	assert_true(claim_of(&town, &request)->valid);
	container.n_asks = 33;
	assert_false(claim_of(&town, &request)->valid);
	assert_int_equal(town.claim.resources.n, 33);
	town_close(&town);
}

/* Who is past us already holds what it holds, whatever else it names. */
static void no_junk_pushes_a_gpu_out_of_the_count(void **)
{
	const size_t n = 9000;
	struct shk_container container = {.name = "main", .n_asks = n + 2};
	const struct shk_request request = {.containers = &container, .n_containers = 1};
	struct shk_ask *asks;
	struct town town;

	town_open(&town);
	asks = many_asks(&town.arena, n);
	asks[n] = (struct shk_ask){.resource = GPU, .has_limit = true, .limit = 8};
	asks[n + 1] = (struct shk_ask){.resource = MIG3, .has_limit = true, .limit = 2};
	container.asks = asks;
	assert_false(claim_of(&town, &request)->valid);
	assert_true(town.claim.managed && town.claim.pod->has_more_needs);
	assert_int_equal(town.claim.resources.n, SHK_NEEDS_MAX);
	assert_int_equal(shk_vector_get(&town.claim.resources, GPU), 8);
	assert_int_equal(shk_vector_get(&town.claim.resources, MIG3), 2);
	town_close(&town);
}

static void other_devices_are_no_business_of_ours(void **)
{
	const struct shk_ask asks[] = {
	    {.resource = "nvidia.com/hostdev", .has_limit = true, .malformed = true},
	    {.resource = "vendor.example/gpu", .has_limit = true, .limit = 2},
	    {.resource = GPU, .has_limit = true, .limit = 1}};
	struct shk_container container = {.name = "main", .asks = asks, .n_asks = 3};
	const struct shk_request request = {.containers = &container, .n_containers = 1};
	static const char *const cards[] = {"vendor.example/*"};
	struct town town;

	town_open(&town);
	assert_true(claim_of(&town, &request)->valid);
	assert_int_equal(town.claim.resources.n, 1);
	container.n_asks = 2;
	assert_false(claim_of(&town, &request)->managed);
	town.policy.cards = cards;
	town.policy.n_cards = 1;
	assert_true(claim_of(&town, &request)->managed);
	assert_true(town.claim.valid);
	assert_int_equal(shk_vector_get(&town.claim.resources, "vendor.example/gpu"), 2);
	town_close(&town);
}

static void a_gpu_pod_may_not_linger_for_ever(void **)
{
	static const struct {
		const char *resource;
		int64_t grace_s;
		bool is_valid;
	} cases[] = {{GPU, 3600, true}, {GPU, 3601, false}, {"nvidia.com/hostdev", 3601, true}};
	struct town town;

	town_open(&town);
	town_settle(&town);
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct shk_pod *pod = town_pod(&town, "u", "a", cases[i].resource, 1);

		pod->grace_s = cases[i].grace_s;
		shk_claim_build(&town.draft.view, pod, &town.arena, &town.claim);
		assert_int_equal(town.claim.valid, cases[i].is_valid);
	}
	town_close(&town);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(worked_examples_count_as_kubernetes_does),
	    cmocka_unit_test(resources_are_counted_apart),
	    cmocka_unit_test(what_cannot_be_valid_is_said_with_its_container),
	    cmocka_unit_test(zero_without_a_limit_is_invalid_only_beside_a_demand),
	    cmocka_unit_test(bad_overhead_and_sums_are_invalid),
	    cmocka_unit_test(the_first_bad_name_is_kept_whatever_the_order),
	    cmocka_unit_test(priority_comes_from_spec_then_class_then_default),
	    cmocka_unit_test(pod_level_amounts_stand_for_the_containers),
	    cmocka_unit_test(a_valid_pod_names_at_most_32_gpu_resources),
	    cmocka_unit_test(no_junk_pushes_a_gpu_out_of_the_count),
	    cmocka_unit_test(other_devices_are_no_business_of_ours),
	    cmocka_unit_test(a_gpu_pod_may_not_linger_for_ever),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
