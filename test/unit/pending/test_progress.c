/* A turn lapses on evidence, and never later than after five minutes. */
#include "fixture.h"

#define SECOND_MS INT64_C(1000)

/* Fills the cluster but for one GPU. a2 waits for it behind a1. */
static void fill(void)
{
	run("a-full", 4, "n1");
	run("a-most", 3, "n2");
	put_failed("a1", "", "", UNSCHEDULABLE("full"));
	put_failed("a2", "", "", UNSCHEDULABLE("full"));
}

static void begin_turn(const char *name)
{
	replan(0);
	assert_int_equal(entry(name)->state, SHK_ENTRY_TURN);
	nudged_ms = now_ms;
	replan(0);
}

/* kube-scheduler tries a pod each second. Returns after how many a turn lapses, or most_s + 1. */
static int64_t seconds_until_lapse(int64_t most_s, int64_t priority, int64_t pass_ms)
{
	int64_t seconds = 1;

	for (; seconds <= most_s; seconds++) {
		filtered = (struct shk_filter_call){.at_ms = now_ms + SECOND_MS,
						    .queued_ms = now_ms + SECOND_MS - pass_ms,
						    .priority = priority};
		replan(SECOND_MS);
		if (plan->n_lapsed > 0)
			break;
	}
	return seconds;
}

static void a_turn_outlasts_a_pass_over_the_backlog(void **)
{
	fill();
	begin_turn("a1");
	assert_int_equal(seconds_until_lapse(400, 0, 100 * SECOND_MS), 101);
}

static void a_pod_in_backoff_has_not_been_passed_over(void **)
{
	fill();
	begin_turn("a1");
	assert_int_equal(seconds_until_lapse(400, 0, SECOND_MS), 11);
}

static void pods_of_a_higher_priority_pass_nobody_over(void **)
{
	fill();
	begin_turn("a1");
	assert_int_equal(seconds_until_lapse(400, 1, SECOND_MS), 300);
}

static void a_tenant_cannot_repeat_a_long_turn(void **)
{
	fill();
	begin_turn("a1");
	assert_int_equal(seconds_until_lapse(400, 1, SECOND_MS), 300);
	begin_turn("a2");
	assert_in_range(seconds_until_lapse(400, 1, SECOND_MS), 15, 25);
}

static void nor_by_deleting_its_pod_in_time(void **)
{
	fill();
	begin_turn("a1");
	assert_int_equal(seconds_until_lapse(250, 1, SECOND_MS), 251);
	put("a1", 1, "", "Failed", "");
	begin_turn("a2");
	assert_in_range(seconds_until_lapse(400, 1, SECOND_MS), 65, 73);
}

static void a_long_turn_that_is_used_costs_nothing(void **)
{
	fill();
	begin_turn("a1");
	assert_int_equal(seconds_until_lapse(250, 1, SECOND_MS), 251);
	run("a1", 1, "n2");
	put("a-most", 3, "n2", "Succeeded", "");
	run("a-rest", 2, "n2");
	begin_turn("a2");
	assert_int_equal(seconds_until_lapse(400, 1, SECOND_MS), 300);
}

static void silence_may_be_a_backlog_whose_messages_stay(void **)
{
	fill();
	for (int i = 0; i < 398; i++)
		put_failed(shk_arena_printf(&texts, "a3-%d", i), "", "", UNSCHEDULABLE("full"));
	begin_turn("a1");
	replan(3499);
	assert_int_equal(plan->n_lapsed, 0);
	replan(1);
	assert_int_equal(plan->n_lapsed, 1);
}

static void silence_may_be_a_slow_api_server(void **)
{
	fill();
	begin_turn("a1");
	slack_ms = 10 * SECOND_MS;
	replan(11 * SECOND_MS);
	assert_int_equal(plan->n_lapsed, 0);
	replan(SECOND_MS);
	assert_int_equal(plan->n_lapsed, 1);
}

static void silence_may_be_the_backoff_after_a_failed_bind(void **)
{
	fill();
	put_failed("a1", "", "", "\"reason\":\"SchedulerError\",\"message\":\"ApiUncertain\"");
	begin_turn("a1");
	replan(10 * SECOND_MS);
	assert_int_equal(plan->n_lapsed, 0);
	replan(SECOND_MS);
	assert_int_equal(plan->n_lapsed, 1);
}

static void a_new_message_is_a_refusal(void **)
{
	fill();
	begin_turn("a1");
	assert_int_equal(seconds_until_lapse(30, 1, SECOND_MS), 31);
	put_failed("a1", "", "", UNSCHEDULABLE("too many volumes"));
	replan(1);
	assert_int_equal(plan->n_lapsed, 1);
}

static void a_rejection_counts_only_after_the_latest_nudge(void **)
{
	fill();
	begin_turn("a1");
	rejected_ms = now_ms + 1;
	replan(600);
	assert_true(entry("a1")->members->needs_nudge);
	nudged_ms = now_ms;
	assert_int_equal(seconds_until_lapse(30, 1, SECOND_MS), 31);
	rejected_ms = now_ms;
	replan(1);
	assert_int_equal(plan->n_lapsed, 1);
}

static void no_turn_lapses_while_filter_rejects_every_pod(void **)
{
	fill();
	begin_turn("a1");
	is_paused = true;
	replan(HOUR_MS);
	is_paused = false;
	replan(SECOND_MS);
	assert_false(entry("a1")->has_lapsed);
	assert_true(entry("a1")->members->needs_nudge);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(a_turn_outlasts_a_pass_over_the_backlog),
	    TEST(a_pod_in_backoff_has_not_been_passed_over),
	    TEST(pods_of_a_higher_priority_pass_nobody_over),
	    TEST(a_tenant_cannot_repeat_a_long_turn),
	    TEST(nor_by_deleting_its_pod_in_time),
	    TEST(a_long_turn_that_is_used_costs_nothing),
	    TEST(silence_may_be_a_backlog_whose_messages_stay),
	    TEST(silence_may_be_a_slow_api_server),
	    TEST(silence_may_be_the_backoff_after_a_failed_bind),
	    TEST(a_new_message_is_a_refusal),
	    TEST(a_rejection_counts_only_after_the_latest_nudge),
	    TEST(no_turn_lapses_while_filter_rejects_every_pod),
	};

	return cmocka_run_group_tests_name("pending progress", tests, NULL, NULL);
}
