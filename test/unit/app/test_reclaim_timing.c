#include "reclaim_rig.h"

static void a_new_pod_gets_a_plan_once_it_is_unschedulable(void **state)
{
	static const char *const reasons[] = {"Unschedulable", "SchedulingGated", "SchedulerError"};

	for (size_t i = 0; i < sizeof reasons / sizeof reasons[0]; i++) {
		struct rig *rig = *state;

		fixture_raw(
		    &rig->f,
		    shk_arena_printf(
			&rig->arena,
			"{\"kind\":\"Pod\",\"metadata\":{\"name\":\"new\",\"namespace\":\"v\","
			"\"uid\":\"new\",\"creationTimestamp\":\"2026-01-01T00:00:00Z\"},"
			"\"spec\":{\"containers\":[{\"name\":\"c\",\"resources\":{\"limits\":{"
			"\"" GPU "\":\"1\"}}}]},\"status\":{\"phase\":\"Pending\","
			"\"conditions\":[{\"type\":\"PodScheduled\",\"status\":\"False\","
			"\"reason\":\"%s\",\"message\":\"no\"}]}}",
			reasons[i]));
		boot_lent(rig, "\"preemptionPolicy\":\"Never\",\"nodeSelector\":{\"no\":\"node\"}");
		rig->f.env.now_s =
		    shk_edition_pod(rig->f.boot.state->current, "new")->pod.created_s;
		plan(rig);
		assert_string_equal(tell(rig), i == 0 ? "new<-a1@n1 planned" : "");
		rig->f.env.now_s += 5;
		plan(rig);
		assert_string_equal(tell(rig), "new<-a1@n1 planned");
		(void)tear_down(state);
		(void)set_up(state);
	}
}

/* Rounds follow each other at once, and the failure of a plan causes one. */
static void a_plan_that_failed_its_check_is_not_begun_again_at_once(void **state)
{
	struct rig *rig = *state;

	boot_lent(rig, "");
	begin(rig);
	fixture_apply(&rig->f,
		      "apiVersion: shikiri.dev/v1\nkind: Tenant\nmetadata: {name: vision}\n"
		      "spec: {namespaces: [v], quota: {gpuEquivalents: {guaranteed: \"0\"}}}\n",
		      false, false);
	go_on(rig, 3);
	fixture_apply(&rig->f, TENANTS, false, false);
	begin(rig);
	go_on(rig, 10);
	assert_string_equal(tell(rig), "v1<-a1@n1 failed; v1<-a1@n1 planned");
	begin(rig);
	go_on(rig, 3);
	assert_int_equal(rig->n_evicted, 1);
}

int main(void)
{
#define T(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)
	const struct CMUnitTest tests[] = {
	    T(a_new_pod_gets_a_plan_once_it_is_unschedulable),
	    T(a_plan_that_failed_its_check_is_not_begun_again_at_once),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
