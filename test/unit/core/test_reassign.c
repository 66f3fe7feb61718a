/* test_reassign.c - a running pod follows its namespace and the price of its model. */
#include "town.h"

#include "shikiri/core/reassign.h"

#define MODEL "NVIDIA-H100-80GB-HBM3"

/* Returns whether the pod has changed, which starts a new charge in the ledger. */
static bool reprice(struct town *town, struct shk_alloc *alloc, int64_t price)
{
	const struct shk_named_micro prices[] = {{MODEL, price * 1000000}};
	const struct shk_identity owner = {.reason = SHK_REASON_TENANT_UNKNOWN};
	struct shk_policy policy = town->policy;
	struct shk_view view = {.policy = &policy, .tenancy = &town->tenancy};

	policy.prices = prices;
	policy.n_prices = 1;
	return shk_alloc_reassign(&view, &owner, NULL, &town->arena, alloc);
}

static void only_another_price_changes_a_pod(void **)
{
	static const int64_t prices[] = {3, 45, 4, 0};
	struct shk_alloc alloc = {.namespace_ = "a",
				  .tenant = "a",
				  .domain = "a",
				  .model = MODEL,
				  .factor_micro = 1000000};
	struct town town;

	town_open(&town);
	shk_tenancy_build(&town.arena, &town.documents, NULL, 0, &town.tenancy);
	alloc.charge.known[SHK_UNIT_GPU_EQUIVALENTS] = true;
	alloc.charge.parts[SHK_UNIT_GPU_EQUIVALENTS] = 2 * SHK_PARTS;
	for (size_t i = 0; i < sizeof prices / sizeof prices[0]; i++) {
		assert_true(reprice(&town, &alloc, prices[i]));
		assert_int_equal(alloc.charge.parts[SHK_UNIT_COST_PER_HOUR],
				 2 * prices[i] * SHK_PARTS);
		assert_false(reprice(&town, &alloc, prices[i]));
	}
	town_close(&town);
}

static void a_pod_that_was_infrastructure_follows_a_namespace_without_a_tenant(void **)
{
	const struct shk_identity unmapped = {.reason = SHK_FITS};
	const struct shk_tenancy tenancy = {.documents = NULL};

	assert_true(shk_alloc_follows(&tenancy, &unmapped, &(struct shk_alloc){.domain = ""}));
	assert_false(shk_alloc_follows(&tenancy, &unmapped, &(struct shk_alloc){.domain = "a"}));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(only_another_price_changes_a_pod),
	    cmocka_unit_test(a_pod_that_was_infrastructure_follows_a_namespace_without_a_tenant),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
