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

static enum shk_reason filter_on_n1(struct rig *rig, const char *uid)
{
	const struct shk_edition *edition = rig->f.boot.state->current;
	const struct shk_moment moment = {
	    .now_s = rig->f.env.now_s, .holds = edition->claims, .n_holds = edition->n_claims};
	const struct shk_candidate node = {"n1", shk_view_node(&edition->view, "n1")};
	struct shk_claim claim;
	struct shk_decision decision;

	shk_claim_build(&edition->view, &shk_edition_pod(edition, uid)->pod, &rig->arena, &claim);
	shk_decide(&edition->view, &moment,
		   &(struct shk_question){.claim = &claim, .candidates = &node, .n = 1},
		   &rig->arena, &decision);
	return decision.verdicts[0].reason;
}

/* v2 would be bound before its victim is evicted, and v1 would be left with nothing. */
static void a_later_plan_does_not_take_what_an_earlier_one_freed(void **state)
{
	struct rig *rig = *state;

	fixture_pod(&rig->f, "v", "v2", "u0", GPU, 1, "\"priority\":-1", "");
	boot_lent(rig, "");
	plan(rig);
	shk_reclaims_begin(rig->reclaims, 1, rig->now_ms);
	go_on(rig, 5);
	begin(rig);
	go_on(rig, 1);
	assert_string_equal(tell(rig), "v1<-a1@n1 carriedOut; v2<-a2@n1 planned");
	assert_non_null(shk_edition_nomination(rig->f.boot.state->current, "u0"));
	assert_int_equal(filter_on_n1(rig, "u0"), SHK_REASON_HELD);
	assert_int_equal(filter_on_n1(rig, "u3"), SHK_FITS);
}

/* a2 ends first, and v1 takes its GPU. */
static void a_plan_waits_for_the_victims_of_an_earlier_one_on_its_node(void **state)
{
	struct rig *rig = *state;

	fixture_pod(&rig->f, "v", "v2", "u4", GPU, 1, "", "");
	boot_lent(rig, "");
	rig->is_slow = true;
	begin(rig);
	go_on(rig, 5);
	delete_pod(rig, "a", "a2");
	assert_string_equal(fixture_bind(&rig->f, "v", "v1", "u3", "n1"), "");
	go_on(rig, 80);
	assert_string_equal(tell(rig), "v1<-a1@n1 placed; v2<-a2@n1 carriedOut");
	delete_pod(rig, "a", "a1");
	go_on(rig, 61);
	assert_string_equal(tell(rig), "v1<-a1@n1 placed; v2<-a2@n1 failed");
}

#define DRA_API "\"apiVersion\":\"resource.k8s.io/v1\","

static void refuse_dra(struct rig *rig, const char *cause)
{
	struct shk_view *view = &rig->f.boot.state->current->view;

	view->dra_refusal = cause;
	view->dra_refused_s = rig->f.env.now_s;
}

static void a_plan_outlasts_a_refused_dra_kind(void **state)
{
	struct rig *rig = *state;

	fixture_raw(&rig->f,
		    "{\"kind\":\"Pod\",\"metadata\":{\"name\":\"dra\",\"namespace\":\"v\","
		    "\"uid\":\"dra\"},\"spec\":{\"containers\":[{\"name\":\"c\",\"resources\":{"
		    "\"limits\":{\"" GPU "\":\"1\"}}}]},\"status\":{\"phase\":\"Pending\","
		    "\"extendedResourceClaimStatus\":{\"resourceClaimName\":\"dra\"}}}");
	boot_lent(rig, "\"preemptionPolicy\":\"Never\",\"nodeSelector\":{\"no\":\"node\"}");
	begin(rig);
	go_on(rig, 5);
	refuse_dra(rig, "no permission");
	go_on(rig, 600);
	refuse_dra(rig, NULL);
	go_on(rig, 55);
	assert_string_equal(tell(rig), "dra<-a1@n1 carriedOut");
	go_on(rig, 10);
	assert_string_equal(tell(rig), "dra<-a1@n1 failed");
}

/* A site that withholds the permission for good must still get its guarantees. */
static void a_free_dra_node_delays_reclaim_for_two_minutes_of_a_refusal(void **state)
{
	struct rig *rig = *state;

	fixture_raw(&rig->f, "{\"kind\":\"Node\",\"metadata\":{\"name\":\"n2\"},\"status\":{"
			     "\"allocatable\":{\"cpu\":\"96\"},\"conditions\":[{\"type\":\"Ready\","
			     "\"status\":\"True\"}]}}");
	fixture_raw(&rig->f,
		    "{" DRA_API "\"kind\":\"DeviceClass\",\"metadata\":{\"name\":"
		    "\"gpu.nvidia.com\"},\"spec\":{\"extendedResourceName\":\"" GPU "\"}}");
	fixture_raw(
	    &rig->f,
	    "{" DRA_API "\"kind\":\"ResourceSlice\",\"metadata\":{\"name\":\"n2\"},\"spec\":{"
	    "\"driver\":\"gpu.nvidia.com\",\"nodeName\":\"n2\",\"pool\":{\"name\":\"n2\"},"
	    "\"devices\":[{\"name\":\"gpu-0\",\"attributes\":{\"type\":{\"string\":\"gpu\"},"
	    "\"productName\":{\"string\":\"NVIDIA A100-SXM4-80GB\"}}}]}}");
	boot_lent(rig, "");
	plan(rig);
	assert_string_equal(tell(rig), "");
	refuse_dra(rig, "no permission");
	rig->f.env.now_s += 119;
	plan(rig);
	assert_string_equal(tell(rig), "");
	rig->f.env.now_s += 1;
	plan(rig);
	assert_string_equal(tell(rig), "v1<-a1@n1 planned");
}

int main(void)
{
#define T(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)
	const struct CMUnitTest tests[] = {
	    T(a_new_pod_gets_a_plan_once_it_is_unschedulable),
	    T(a_plan_that_failed_its_check_is_not_begun_again_at_once),
	    T(a_plan_outlasts_a_refused_dra_kind),
	    T(a_free_dra_node_delays_reclaim_for_two_minutes_of_a_refusal),
	    T(a_later_plan_does_not_take_what_an_earlier_one_freed),
	    T(a_plan_waits_for_the_victims_of_an_earlier_one_on_its_node),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
