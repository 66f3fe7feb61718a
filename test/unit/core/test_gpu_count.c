/* test_gpu_count.c - physical GPUs, however a node offers them. */
#include "fixture.h"

#include "shikiri/core/gpu_count.h"

static int64_t count(const char *node)
{
	return shk_node_count_gpus(town_find(&town, node)->base, NULL, &town.arena);
}

static void replicas_and_slices_are_not_gpus(void **)
{
	town_node(&town, "cpu");
	town_cards(&town, "whole", 4);
	town_shared(&town, "shared", 2, 8);
	town_single(&town, "single", 3);
	town_settle(&town);
	assert_int_equal(count("cpu"), 0);
	assert_int_equal(count("whole"), 4);
	assert_int_equal(count("shared"), 2);
	assert_int_equal(count("single"), 3);
}

int main(void)
{
	const struct CMUnitTest tests[] = {TEST(replicas_and_slices_are_not_gpus)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
