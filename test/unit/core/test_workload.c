/* test_workload.c - the names of workloads and end reasons, and what counts as an example price. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "shikiri/core/policy.h"
#include "shikiri/core/workload.h"

static void a_group_goes_before_a_controller(void **)
{
	static const struct {
		struct shk_pod_group group;
		const char *workload;
	} cases[] = {
	    {{.name = "train"}, "PodGroup/train"},
	    {{.name = "MPIJob/mpi", .inferred_from = SHK_GROUP_KUBEFLOW_JOB}, "MPIJob/mpi"},
	    {{.name = "ReplicaSet/serve-5d4"}, "Deployment/serve"},
	    {{.name = "", .fault = "invalid"}, "Deployment/serve"},
	};
	struct shk_pod pod = {.name = "p"};
	struct shk_arena arena = {0};

	assert_string_equal(shk_pod_workload(&pod, &arena), "Pod/p");
	assert_string_equal(shk_alloc_workload(&(struct shk_alloc){.name = "p"}, &arena), "Pod/p");
	pod.owner = (struct shk_owner){.kind = "Deployment", .name = "serve"};
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		pod.group = &cases[i].group;
		assert_string_equal(shk_pod_workload(&pod, &arena), cases[i].workload);
	}
	shk_arena_fini(&arena);
}

static void a_wrong_clock_gives_a_bounded_wait(void **)
{
	assert_int_equal(shk_pending_seconds(0, 100), -1);
	assert_int_equal(shk_pending_seconds(101, 100), 0);
	assert_int_equal(shk_pending_seconds(1, 1800000000), 3660 * 86400);
}

static void stored_reasons_are_read_back(void **)
{
	for (enum shk_end_reason reason = SHK_END_NONE; reason < SHK_END_VOIDED; reason++)
		assert_int_equal(shk_end_reason_parse(shk_end_reason_name(reason)), reason);
	assert_int_equal(shk_end_reason_parse("OfALaterRelease"), SHK_END_UNKNOWN);
}

static void an_example_price_is_known_after_the_policy_changed(void **)
{
	static const struct shk_named_micro prices[] = {{"NVIDIA-H200", 2000000},
							{"NVIDIA-L40S", 1500000}};
	static const struct shk_named_micro factors[] = {{"NVIDIA-H200", 3000000}};
	struct shk_policy policy;

	shk_policy_default(&policy);
	assert_true(shk_policy_is_example_rate(&policy, "NVIDIA-H200", 6));
	assert_false(shk_policy_is_example_rate(&policy, "NVIDIA-H200", 0));
	assert_false(shk_policy_is_example_rate(&policy, "Tesla-T4", 6));
	policy = (struct shk_policy){
	    .prices = prices, .n_prices = 2, .model_factors = factors, .n_model_factors = 1};
	assert_false(shk_policy_has_example_prices(&policy));
	assert_true(shk_policy_is_example_rate(&policy, "NVIDIA-H200", 2));
	assert_false(shk_policy_is_example_rate(&policy, "NVIDIA-H200", 2.0 / 3));
	assert_false(shk_policy_is_example_rate(&policy, "NVIDIA-H200", 6));
	assert_false(shk_policy_is_example_rate(&policy, "NVIDIA-L40S", 1.5));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_group_goes_before_a_controller),
	    cmocka_unit_test(a_wrong_clock_gives_a_bounded_wait),
	    cmocka_unit_test(stored_reasons_are_read_back),
	    cmocka_unit_test(an_example_price_is_known_after_the_policy_changed),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
