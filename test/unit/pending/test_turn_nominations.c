/* When a turn gets a nomination, when that ends, and what a nomination opens. */
#include "fixture.h"

/* marked is the node of the pod's condition, or NULL. */
static void put_member(const char *name, const char *meta, const char *message,
		       const char *nominated, const char *marked)
{
	put_failed(
	    name, meta, nominated,
	    shk_arena_printf(&texts, UNSCHEDULABLE("%s") "},{\"type\":\"%s\",\"message\":\"%s\"",
			     message, marked ? SHK_NOMINATED : "Other", marked ? marked : ""));
}

static void put_tried(const char *name, const char *message, const char *nominated,
		      const char *marked)
{
	put_member(name, "", message, nominated, marked);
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

static void test_it_is_no_hold_and_ends_with_the_turn(void **)
{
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

static void test_a_turn_is_not_nominated_twice(void **)
{
	nominate();
	put_tried("a1", "refused", "", "n2");
	replan(1);
	assert_int_equal(plan->withdrawals.n, 1);
	put_tried("a1", "refused", "", NULL);
	replan(1);
	assert_int_equal(entry("a1")->state, SHK_ENTRY_TURN);
	assert_false(entry("a1")->members->needs_nomination);
}

static void test_the_turn_lasts_while_the_scheduler_updates_other_pods(void **)
{
	nominate();
	put_tried("a2", "full", "", NULL);
	replan(SHK_TURN_MS);
	assert_int_equal(entry("a1")->state, SHK_ENTRY_TURN);
	replan(SHK_TURN_MS);
	assert_true(entry("a1")->has_lapsed);
}

/* The group of a1 and a2 waits until so many GPUs of each node are freed. a3 stays blocked. */
static void free_for_group(int on_n1, int on_n2)
{
	long_backlog = 1;
	run("a-n1", 4, "n1");
	run("a-n2", 4, "n2");
	put_member("a1", GROUP("2"), "full", "", NULL);
	put_member("a2", GROUP("2"), "full", "", NULL);
	put_tried("a3", "full", "", NULL);
	replan(0);
	put("a-n1", 4, "n1", "Succeeded", "");
	put("a-n2", 4, "n2", "Succeeded", "");
	run("a-rest-n1", 4 - on_n1, "n1");
	run("a-rest-n2", 4 - on_n2, "n2");
	replan(1);
	assert_int_equal(entry("a1")->state, SHK_ENTRY_TURN);
}

static void test_a_group_on_one_node_is_nominated_whole(void **)
{
	free_for_group(0, 2);
	assert_true(entry("a1")->members[0].needs_nomination);
	put_member("a1", GROUP("2"), "full", "n2", "n2");
	replan(1);
	assert_false(entry("a1")->members[0].needs_nomination);
	assert_true(entry("a1")->members[1].needs_nomination);
	assert_int_equal(plan->withdrawals.n, 0);
}

static void test_a_group_on_several_nodes_is_not_nominated(void **)
{
	free_for_group(1, 1);
	assert_false(entry("a1")->members[0].needs_nomination);
	assert_false(entry("a1")->members[1].needs_nomination);
}

static void put_preemptor(const char *name, int gpus, const char *node)
{
	put(name, gpus, "", shk_arena_printf(&texts, "Pending\",\"nominatedNodeName\":\"%s", node),
	    "");
}

/* Filter's code for a preemptor whose victim has ended since the last plan. */
static const char *filter_before_the_next_plan(void)
{
	scheduler = "s";
	run("a-victim", 4, "n1");
	run("a-half", 2, "n2");
	put_preemptor("a0", 4, "n1");
	replan(0);
	put("a-victim", 4, "n1", "Failed", "");
	return filter("a0", "n1");
}

static void test_a_preemptor_needs_no_turn_on_its_node(void **)
{
	assert_string_equal(filter_before_the_next_plan(), "");
}

static void test_it_needs_one_while_a_group_is_being_bound(void **)
{
	put("a1", 1, "", "Pending", GROUP("2"));
	put("a2", 1, "", "Pending", GROUP("2"));
	assert_string_equal(filter_before_the_next_plan(), "Queued");
}

/* a1 will have the quota of the pod that leaves another node. */
static void test_a_preemptor_counts_an_eviction_on_any_node_once(void **)
{
	fixture_apply(&live->f, AUDIO("{ceiling: \"3\"}"), false, false);
	run("a-victim", 2, "n1");
	put_preemptor("a1", 2, "n2");
	put_preemptor("a2", 1, "n1");
	replan(0);
	assert_string_not_equal(filter("a2", "n1"), "");
	put("a-victim", 2, "n1", "Running", ",\"deletionTimestamp\":\"2100-01-01T00:00:00Z\"");
	replan(1);
	assert_string_equal(filter("a2", "n1"), "");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(test_it_is_no_hold_and_ends_with_the_turn),
	    TEST(test_a_turn_is_not_nominated_twice),
	    TEST(test_the_turn_lasts_while_the_scheduler_updates_other_pods),
	    TEST(test_a_group_on_one_node_is_nominated_whole),
	    TEST(test_a_group_on_several_nodes_is_not_nominated),
	    TEST(test_a_preemptor_needs_no_turn_on_its_node),
	    TEST(test_it_needs_one_while_a_group_is_being_bound),
	    TEST(test_a_preemptor_counts_an_eviction_on_any_node_once),
	};

	return cmocka_run_group_tests_name("pending turn nominations", tests, NULL, NULL);
}
