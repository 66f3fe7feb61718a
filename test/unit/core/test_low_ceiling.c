#include "town.h"

#include "shikiri/core/low_ceiling.h"

static const char *const zones[] = {"a", "b"};
static const struct shk_requirement requirements[] = {
    {"zone", SHK_SELECTOR_IN, zones, 1}, {"zone", SHK_SELECTOR_IN, zones + 1, 1},
    {"zone", SHK_SELECTOR_IN, zones, 2}, {"zone", SHK_SELECTOR_NOT_IN, zones, 1},
    {"rack", SHK_SELECTOR_IN, zones, 1},
};

static bool counts(struct shk_pod own, struct shk_pod other)
{
	return shk_low_ceiling_counts(&(struct shk_claim){.pod = &own},
				      &(struct shk_claim){.pod = &other});
}

static bool counts_with_term(struct shk_node_term own, struct shk_node_term other)
{
	const struct shk_placement a = {.has_terms = true, .terms = &own, .n_terms = 1};
	const struct shk_placement b = {.has_terms = true, .terms = &other, .n_terms = 1};

	return counts((struct shk_pod){.placement = &a}, (struct shk_pod){.placement = &b});
}

static void a_member_with_another_node_affinity_does_not_count(void **)
{
	const struct shk_selector own = {requirements, 1};

	for (size_t i = 0; i < sizeof requirements / sizeof requirements[0]; i++) {
		const struct shk_selector other = {&requirements[i], 1};

		assert_int_equal(counts_with_term((struct shk_node_term){.labels = own},
						  (struct shk_node_term){.labels = other}),
				 i == 0);
		assert_int_equal(counts_with_term((struct shk_node_term){.fields = own},
						  (struct shk_node_term){.fields = other}),
				 i == 0);
	}
}

static void a_member_that_may_use_more_nodes_does_not_count(void **)
{
	const struct shk_node_term term = {.labels = {requirements, 1}};
	const struct shk_placement in_zone = {.has_terms = true, .terms = &term, .n_terms = 1};
	const struct shk_placement anywhere = {.has_terms = false};
	const struct shk_pod pinned = {.placement = &in_zone};
	const struct shk_pod unpinned = {.placement = &anywhere};
	const struct shk_pod plain = {.placement = NULL};
	const struct shk_pod sharing = {.accept_shared = true};

	assert_true(counts(unpinned, pinned));
	assert_false(counts(pinned, unpinned));
	assert_false(counts(pinned, plain));
	assert_true(counts(sharing, sharing));
	assert_false(counts(plain, sharing));
}

static void a_member_with_a_smaller_request_does_not_count(void **)
{
	const struct shk_pod pod = {.name = "p"};
	const struct shk_amount amounts[] = {{.resource = GPU, .count = 1},
					     {.resource = GPU, .count = 2}};
	const struct shk_claim small = {.pod = &pod, .resources = {&amounts[0], 1}};
	const struct shk_claim large = {.pod = &pod, .resources = {&amounts[1], 1}};

	assert_true(shk_low_ceiling_counts(&small, &large));
	assert_false(shk_low_ceiling_counts(&large, &small));
}

static void only_like_claims_with_a_fixed_charge_count(void **)
{
	const struct shk_pod pod = {.name = "p"};
	struct shk_resource_claim from = {.is_template = true};
	struct shk_device_request request = {.from = &from, .n_asks = 1};
	const struct shk_claim own = {
	    .pod = &pod, .requests = &request, .n_requests = 1, .claims_digest = 1};
	struct shk_claim other = own;

	assert_true(shk_low_ceiling_counts(&own, &other));
	assert_false(shk_low_ceiling_counts(&(struct shk_claim){.pod = &pod}, &other));
	other.claims_digest = 2;
	assert_false(shk_low_ceiling_counts(&own, &other));
	request.n_asks = 2;
	assert_false(shk_low_ceiling_counts(&own, &own));
	request.n_asks = 1;
	from.is_allocated = true;
	assert_false(shk_low_ceiling_counts(&own, &own));
}

/* For n pods of four GPUs. */
static struct shk_low_ceiling find(struct town *town, const char *namespace_, int64_t n)
{
	struct shk_claim claim;

	shk_claim_build(&town->draft.view, town_pod(town, "p", namespace_, GPU, 4), &town->arena,
			&claim);
	return shk_low_ceiling_find(&town->draft.view, &claim, n, town->now_s, &town->arena);
}

static void a_group_may_spread_over_the_ceilings_of_two_models(void **)
{
	struct town town;
	struct town_tenant *tenant;

	town_open(&town);
	town_cards(&town, "h100", 8);
	town_label(&town, town_cards(&town, "l4", 8), "gpu.product", "NVIDIA-L4");
	tenant = town_tenant(&town, "a", NULL, "a");
	town_quota(tenant, GPU "/H100", -1, 4, -1);
	town_quota(tenant, GPU "/L4", -1, 4, -1);
	town_quota(town_tenant(&town, "b", NULL, "b"), GPU, -1, 4, -1);
	town_settle(&town);
	assert_null(find(&town, "a", 2).unit);
	assert_int_equal(find(&town, "b", 2).need, UNITS(8));
	assert_null(find(&town, "without-tenant", 2).unit);
	town_close(&town);
}

static void replicas_help_only_if_the_pod_may_use_them(void **)
{
	for (int is_allowed = 0; is_allowed < 2; is_allowed++) {
		struct town town;

		town_open(&town);
		town.policy.allow_disguised = is_allowed;
		town_cards(&town, "whole", 8);
		town_disguised(&town, "shared", 2, 4);
		town_quota(town_tenant(&town, "a", NULL, "a"), "gpuEquivalents", -1, 2, -1);
		town_settle(&town);
		assert_int_equal(find(&town, "a", 1).need, is_allowed ? 0 : UNITS(4));
		town_close(&town);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_member_with_another_node_affinity_does_not_count),
	    cmocka_unit_test(a_member_that_may_use_more_nodes_does_not_count),
	    cmocka_unit_test(a_member_with_a_smaller_request_does_not_count),
	    cmocka_unit_test(only_like_claims_with_a_fixed_charge_count),
	    cmocka_unit_test(a_group_may_spread_over_the_ceilings_of_two_models),
	    cmocka_unit_test(replicas_help_only_if_the_pod_may_use_them),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
