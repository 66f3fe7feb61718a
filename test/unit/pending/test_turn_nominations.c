/* When a turn gets a nomination, and when that ends. */
#include "fixture.h"

/* An unschedulable pod of one GPU, too young to reserve. marked is the node of its condition, or
 * NULL. */
static void put_tried(const char *name, const char *message, const char *nominated,
		      const char *marked)
{
	char json[1024];

	(void)snprintf(
	    json, sizeof json,
	    "{\"metadata\":{\"name\":\"%s\",\"namespace\":\"a\",\"uid\":\"%s\","
	    "\"creationTimestamp\":\"2100-01-01T00:00:00Z\"},"
	    "\"spec\":{\"schedulerName\":\"s\",\"containers\":[{"
	    "\"resources\":{\"limits\":{\"nvidia.com/gpu\":\"1\"}}}]},"
	    "\"status\":{\"nominatedNodeName\":\"%s\",\"conditions\":["
	    "{\"type\":\"PodScheduled\",\"reason\":\"Unschedulable\",\"message\":\"%s\"},"
	    "{\"type\":\"%s\",\"message\":\"%s\"}]}}",
	    name, name, nominated, message, marked ? SHK_NOMINATED : "Other", marked ? marked : "");
	live_raw(live, SHK_KUBE_PODS, SHK_FACT_PUT, json);
	live_deliver(live);
}

/* a1 has a turn for the last GPU, on n2, and has been nudged and nominated. a2 is blocked. */
static void nominate(void)
{
	long_backlog = 1;
	run("a-full", 4, "n1");
	run("a-most", 3, "n2");
	put_tried("a1", "full", "", NULL);
	put_tried("a2", "queued", "", NULL);
	replan(0);
	assert_true(entry("a1")->members->needs_nomination);
	assert_false(entry("a2")->members->needs_nomination);
	nudged_ms = now_ms;
	put_tried("a1", "full", "n2", "n2");
	replan(1);
	assert_false(entry("a1")->members->needs_nomination);
	assert_int_equal(plan->withdrawals.n, 0);
}

static void test_it_is_no_hold_and_ends_with_the_turn(void **state)
{
	(void)state;
	nominate();
	assert_null(shk_edition_nomination(plan->edition, "a1"));
	replan(SHK_TURN_MS);
	assert_int_equal(plan->withdrawals.n, 1);
	assert_string_equal(plan->withdrawals.items[0]->name, "a1");
	put_tried("a1", "full", "", NULL);
	replan(1);
	assert_null(shk_edition_nomination(plan->edition, "a1"));
	assert_string_equal(filter("a2", "n2"), "");
}

static void test_a_turn_is_not_nominated_twice(void **state)
{
	(void)state;
	nominate();
	put_tried("a1", "refused", "", "n2");
	replan(1);
	assert_int_equal(plan->withdrawals.n, 1);
	put_tried("a1", "refused", "", NULL);
	replan(1);
	assert_int_equal(entry("a1")->state, SHK_ENTRY_TURN);
	assert_false(entry("a1")->members->needs_nomination);
}

static void test_the_turn_lasts_while_the_scheduler_updates_other_pods(void **state)
{
	(void)state;
	nominate();
	put_tried("a2", "full", "", NULL);
	replan(SHK_TURN_MS);
	assert_int_equal(entry("a1")->state, SHK_ENTRY_TURN);
	replan(SHK_TURN_MS);
	assert_true(entry("a1")->has_lapsed);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(test_it_is_no_hold_and_ends_with_the_turn),
	    TEST(test_a_turn_is_not_nominated_twice),
	    TEST(test_the_turn_lasts_while_the_scheduler_updates_other_pods),
	};

	return cmocka_run_group_tests_name("pending turn nominations", tests, NULL, NULL);
}
