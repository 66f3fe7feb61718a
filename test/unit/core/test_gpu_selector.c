/* test_gpu_selector.c - the label by which a pod can ask for one size of unnamed MIG slices. */
#include "fixture.h"

#include "shikiri/core/gpu_selector.h"

#define PRODUCT  "nvidia.com/gpu.product"
#define HOSTNAME "kubernetes.io/hostname"

static const char *key_for(const struct shk_pair *labels, size_t n)
{
	const struct shk_node_facts facts = {.labels = {.items = labels, .n = n}};

	return shk_gpu_selector(&(struct shk_node_base){.facts = &facts, .profile = "1g.10gb"}).key;
}

static void the_product_serves_only_if_it_names_the_profile(void **)
{
	const struct shk_pair named[] = {{HOSTNAME, "n"}, {PRODUCT, "H100-MIG-1g.10gb"}};
	const struct shk_pair plain[] = {{HOSTNAME, "n"}, {PRODUCT, "H100"}};

	assert_string_equal(key_for(named, 2), PRODUCT);
	assert_string_equal(key_for(plain, 2), HOSTNAME);
	assert_null(key_for(&plain[1], 1));
}

static bool has_unnamed_slices(const char *name)
{
	const struct shk_node_base *base = town_find(&town, name)->base;

	return shk_pool_is_unnamed_mig(base, &base->pools[0]);
}

static void only_the_single_strategy_hides_the_profile(void **)
{
	town_cards(&town, "whole", 1);
	town_mig(&town, "mixed", "1g.10gb", 7);
	town_single(&town, "single", 1);
	town_settle(&town);
	assert_false(has_unnamed_slices("whole"));
	assert_false(has_unnamed_slices("mixed"));
	assert_true(has_unnamed_slices("single"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {TEST(the_product_serves_only_if_it_names_the_profile),
					   TEST(only_the_single_strategy_hides_the_profile)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
