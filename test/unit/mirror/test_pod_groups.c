/* How many members a group lacks, as its pods come, change and go. Declared sizes are 3. */
#include "../state/live.h"

#include "shikiri/mirror/pod_groups.h"

#define PUT(...)  deliver(SHK_FACT_PUT, (struct sketch){.name = __VA_ARGS__})
#define GONE(...) deliver(SHK_FACT_GONE, (struct sketch){.name = __VA_ARGS__})
#define RUNNING   .phase = "Running"
#define SUCCEEDED .phase = "Succeeded"
#define BY_LABEL                                                                                   \
	",\"labels\":{\"shikiri.dev/pod-group\":\"g\"},"                                           \
	"\"annotations\":{\"shikiri.dev/pod-group-size\":\"3\"}"
#define BY_KUEUE                                                                                   \
	",\"annotations\":{\"kueue.x-k8s.io/pod-group-name\":\"g\","                               \
	"\"kueue.x-k8s.io/pod-group-total-count\":\"3\"}"
#define JOB_SET .meta = ",\"labels\":{\"jobset.sigs.k8s.io/jobset-name\":\"s\"}"
#define STOPPED                                                                                    \
	BY_LABEL ",\"deletionTimestamp\":\"2027-01-15T08:00:30Z\",\"deletionGracePeriodSeconds\":" \
		 "30"

/* By default a Pending pod with the group's label and no controller. */
struct sketch {
	const char *name;
	const char *job;
	const char *phase;
	const char *meta;
	const char *kind;
	int hour; /* when it was created, and started */
};

static struct live *live;
static struct shk_arena arena;

static int set_up(void **state)
{
	int status = live_set_up(state);

	live = *state;
	shk_arena_init(&arena, 0);
	return status;
}

static int tear_down(void **state)
{
	shk_arena_fini(&arena);
	return live_tear_down(state);
}

static void deliver(enum shk_fact_op op, struct sketch pod)
{
	const char *time = shk_arena_printf(&arena, "\"2027-01-01T%02d:00:00Z\"", pod.hour);
	const char *owner =
	    pod.job ? shk_arena_printf(
			  &arena,
			  ",\"ownerReferences\":[{\"apiVersion\":\"%s/v1\",\"kind\":\"%s\","
			  "\"name\":\"j\",\"uid\":\"%s\",\"controller\":true}]",
			  pod.kind ? "apps" : "batch", pod.kind ? pod.kind : "Job", pod.job)
		    : "";

	live_raw(live, SHK_KUBE_PODS, op,
		 shk_arena_printf(
		     &arena,
		     "{\"metadata\":{\"name\":\"%s\",\"namespace\":\"v\",\"uid\":\"%s\","
		     "\"creationTimestamp\":%s%s%s},\"spec\":{%s\"containers\":[{\"name\":\"c\","
		     "\"resources\":{\"limits\":{\"nvidia.com/gpu\":\"1\"}}}]},"
		     "\"status\":{\"phase\":\"%s\",\"startTime\":%s}}",
		     pod.name, pod.name, time, owner, pod.meta ? pod.meta : BY_LABEL,
		     pod.phase ? "\"nodeName\":\"n1\"," : "", pod.phase ? pod.phase : "Pending",
		     pod.phase ? time : "null"));
	live_deliver(live);
}

static const struct shk_edition *edition(void)
{
	return live->f.boot.state->current;
}

/* For the group of the Pending pod "p". */
static const char *lacks(void)
{
	const struct shk_group_count count = shk_group_census_count(
	    shk_edition_group_census(edition(), 0, &arena), &shk_edition_pod(edition(), "p")->pod,
	    3, (int64_t)edition()->unassigned.n);

	return shk_arena_printf(&arena, "%d%s", (int)count.n_missing,
				count.has_started ? ", started" : "");
}

static bool is_last_member(void)
{
	return shk_group_is_whole_with(shk_edition_group_census(edition(), 0, &arena),
				       &shk_edition_pod(edition(), "p")->pod, NULL);
}

static void a_running_group_lacks_only_the_pending_members(void **)
{
	PUT("p");
	assert_string_equal(lacks(), "3");
	assert_false(is_last_member());
	PUT("r", RUNNING);
	assert_string_equal(lacks(), "1, started");
	assert_false(is_last_member());
	PUT("q");
	PUT("spare");
	assert_string_equal(lacks(), "2, started");
	PUT("q", RUNNING);
	assert_true(is_last_member());
	PUT("q", NULL, SUCCEEDED);
	assert_true(is_last_member());
}

static void a_job_s_success_counts_after_its_pod_is_deleted(void **)
{
	PUT("s", "job", SUCCEEDED);
	PUT("t", "job", SUCCEEDED);
	GONE("s", "job", SUCCEEDED);
	GONE("t", "job", SUCCEEDED);
	PUT("p", "job", .hour = 1);
	PUT("spare", "job", .hour = 1);
	assert_string_equal(lacks(), "1, started");
	assert_true(is_last_member());
}

static void a_later_job_with_the_same_label_starts_whole(void **)
{
	PUT("s", "old", SUCCEEDED);
	PUT("t", "old", SUCCEEDED);
	GONE("t", "old", SUCCEEDED);
	PUT("p", "new", .hour = 1);
	assert_string_equal(lacks(), "3");
	PUT("q", "new", .hour = 1);
	PUT("r", "new", RUNNING, .hour = 1);
	assert_string_equal(lacks(), "2, started");
}

static void the_jobs_of_one_run_count_together(void **)
{
	PUT("s", "leader", SUCCEEDED);
	PUT("f", "worker", .phase = "Failed");
	PUT("p", "worker", .hour = 1);
	assert_string_equal(lacks(), "1, started");
}

static void a_group_that_was_evicted_whole_starts_whole(void **)
{
	PUT("r", "job", RUNNING);
	PUT("r", "job", RUNNING, STOPPED);
	PUT("p", "job");
	assert_string_equal(lacks(), "3");
	PUT("r", "job", SUCCEEDED, STOPPED);
	assert_string_equal(lacks(), "3");
	GONE("r", "job", SUCCEEDED, STOPPED);
	assert_string_equal(lacks(), "3");
}

static void no_pod_of_a_stateful_set_is_a_success(void **)
{
	PUT("s", "set", SUCCEEDED, .kind = "StatefulSet");
	PUT("p", "set", .kind = "StatefulSet");
	assert_string_equal(lacks(), "3");
}

static void a_kueue_group_is_over_when_all_have_succeeded(void **)
{
	PUT("s", NULL, SUCCEEDED, BY_KUEUE);
	PUT("t", NULL, SUCCEEDED, BY_KUEUE);
	PUT("p", .meta = BY_KUEUE, .hour = 1);
	assert_string_equal(lacks(), "1, started");
	PUT("u", NULL, SUCCEEDED, BY_KUEUE);
	assert_string_equal(lacks(), "3");
}

static void labelling_a_running_pod_starts_no_group(void **)
{
	PUT("r", "job", RUNNING, "");
	PUT("r", "job", RUNNING);
	PUT("r", "job", RUNNING);
	PUT("p", "job");
	assert_string_equal(lacks(), "2");
	PUT("r", "job", SUCCEEDED);
	assert_string_equal(lacks(), "2");
	GONE("r", "job", SUCCEEDED);
	assert_string_equal(lacks(), "3");
}

static void finish_jobs(int from, int to)
{
	for (int i = from; i < to; i++) {
		const char *name = shk_arena_printf(&arena, "done-%d", i);

		PUT(name, name, SUCCEEDED);
		GONE(name, name, SUCCEEDED);
	}
}

static void only_the_successes_of_finished_jobs_are_forgotten(void **)
{
	PUT("s", "job", SUCCEEDED);
	GONE("s", "job", SUCCEEDED);
	finish_jobs(0, 1500);
	PUT("p", "job", .hour = 1);
	finish_jobs(1500, 4200);
	assert_string_equal(lacks(), "1, started");
	assert_in_range(edition()->groups.successes.n, 1, 2050);
}

/* As the queue counts the group of "p" now. */
static struct shk_group_count count_now(void)
{
	const struct shk_pod *pod = &shk_edition_pod(edition(), "p")->pod;

	return shk_group_census_count(
	    shk_edition_group_census(edition(), live->f.env.now_s, &arena), pod,
	    shk_pod_group_size(&edition()->view, pod), (int64_t)edition()->unassigned.n);
}

static void a_size_is_inferred_once_no_member_appears(void **)
{
	PUT("p", JOB_SET);
	live->f.env.now_s += 2;
	assert_true(count_now().is_forming);
	PUT("q", JOB_SET);
	live->f.env.now_s += 2;
	assert_true(count_now().is_forming);
	assert_int_equal(count_now().due_s, live->f.env.now_s + 1);
	live->f.env.now_s += 1;
	assert_false(count_now().is_forming);
	assert_int_equal(count_now().n_missing, 2);
}

static void a_later_pod_is_a_member_only_in_place_of_a_lost_one(void **)
{
	PUT("a", JOB_SET);
	PUT("b", JOB_SET);
	PUT("a", RUNNING, JOB_SET);
	PUT("b", RUNNING, JOB_SET);
	PUT("p", JOB_SET);
	assert_int_equal(count_now().n_missing, 0);
	GONE("b", RUNNING, JOB_SET);
	assert_int_equal(count_now().n_missing, 1);
	PUT("a", SUCCEEDED, JOB_SET);
	assert_int_equal(count_now().n_missing, 1);
	assert_true(count_now().has_started);
}

static void missing_members_are_given_up_30_s_after_the_last_change(void **)
{
	PUT("p", .meta = BY_KUEUE);
	live->f.env.now_s += 30;
	assert_int_equal(count_now().n_missing, 3);
	PUT("q", .meta = BY_KUEUE);
	live->f.env.now_s += 30;
	assert_int_equal(count_now().fallback, SHK_FALLBACK_NONE);
	live->f.env.now_s += 1;
	assert_int_equal(count_now().fallback, SHK_FALLBACK_INCOMPLETE);
	assert_int_equal(count_now().n_missing, 2);
	PUT("r", .meta = BY_KUEUE);
	assert_int_equal(count_now().n_missing, 3);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(a_running_group_lacks_only_the_pending_members),
	    TEST(a_job_s_success_counts_after_its_pod_is_deleted),
	    TEST(a_later_job_with_the_same_label_starts_whole),
	    TEST(the_jobs_of_one_run_count_together),
	    TEST(a_group_that_was_evicted_whole_starts_whole),
	    TEST(no_pod_of_a_stateful_set_is_a_success),
	    TEST(a_kueue_group_is_over_when_all_have_succeeded),
	    TEST(a_size_is_inferred_once_no_member_appears),
	    TEST(a_later_pod_is_a_member_only_in_place_of_a_lost_one),
	    TEST(missing_members_are_given_up_30_s_after_the_last_change),
	    TEST(labelling_a_running_pod_starts_no_group),
	    TEST(only_the_successes_of_finished_jobs_are_forgotten),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
