/* test_backfill.c - short pods on reserved GPUs. The pods' grace period is 30 s. */
#include "fixture.h"

#define DEADLINE(seconds) "\"activeDeadlineSeconds\":" #seconds ","
#define SHORT             DEADLINE(3600)

/* v1 reserves n2, where three GPUs are free. */
static void reserve_n2(void)
{
	run("a-1", 4, "n1");
	run("a-2", 1, "n2");
	pend("v1", 4);
}

static void pend_with(const char *name, int gpus, const char *spec)
{
	put_with(name, gpus, "", "Pending", "", spec);
}

static void short_pods_fill_the_free_gpus_in_queue_order(void **)
{
	reserve_n2();
	pend("a1", 1);
	pend_with("a2", 2, SHORT);
	pend_with("a3", 2, SHORT);
	pend_with("a4", 1, SHORT);
	pend("a5", 1);
	replan(0);
	assert_string_equal(entry("v1")->reservation.nodes[0], "n2");
	assert_string_equal(filter("a1", "n2"), "Queued");
	assert_string_equal(filter("a2", "n2"), "");
	assert_string_equal(filter("a3", "n2"), "Queued");
	assert_string_equal(filter("a4", "n2"), "");
	assert_int_equal(entry("a1")->backfill_deadline_s, 3870);
	assert_int_equal(entry("a5")->backfill_deadline_s, 0);
}

static void the_grace_period_counts(void **)
{
	reserve_n2();
	pend_with("a1", 1, DEADLINE(3871));
	pend_with("a2", 1, DEADLINE(301) "\"terminationGracePeriodSeconds\":3600,");
	pend_with("a3", 1, DEADLINE(3900) "\"terminationGracePeriodSeconds\":0,");
	replan(0);
	assert_string_equal(filter("a1", "n2"), "Queued");
	assert_int_equal(entry("a1")->backfill_deadline_s, 3870);
	assert_string_equal(filter("a2", "n2"), "Queued");
	assert_int_equal(entry("a2")->backfill_deadline_s, 300);
	assert_string_equal(filter("a3", "n2"), "");
}

static void groups_and_pods_with_a_post_start_hook_do_not_backfill(void **)
{
	reserve_n2();
	put_with("a1", 1, "", "Pending", GROUP("2"), SHORT);
	put_with("a2", 1, "", "Pending", GROUP("2"), SHORT);
	pend_with("a3", 1, SHORT "\"initContainers\":[{\"lifecycle\":{\"postStart\":{}}}],");
	replan(0);
	assert_string_equal(filter("a1", "n2"), "GroupDoesNotFit");
	assert_string_equal(filter("a3", "n2"), "Queued");
	assert_int_equal(entry("a3")->backfill_deadline_s, 0);
}

static void backfill_stops_when_only_short_pods_are_left(void **)
{
	reserve_n2();
	put_with("a-3", 1, "n2", "Running", "", SHORT);
	pend_with("a1", 1, SHORT);
	pend("a2", 1);
	replan(0);
	assert_string_equal(filter("a1", "n2"), "");
	put("a-2", 1, "n2", "Succeeded", "");
	replan(0);
	assert_string_equal(entry("v1")->reservation.nodes[0], "n2");
	assert_string_equal(filter("a1", "n2"), "Queued");
	assert_int_equal(entry("a2")->backfill_deadline_s, 0);
}

static void a_group_lends_an_empty_node_while_it_waits_for_another(void **)
{
	run("a-1", 1, "n1");
	put("0v", 4, "", "Pending", GROUP("2"));
	put("1v", 4, "", "Pending", GROUP("2"));
	replan(0);
	pend_with("a1", 4, SHORT);
	replan(0);
	assert_int_equal(entry("0v")->reservation.n_nodes, 2);
	assert_string_equal(filter("a1", "n2"), "");
}

static void a_started_group_admits_no_backfill(void **)
{
	put("v0", 4, "n1", "Running", GROUP("2"));
	run("a-2", 1, "n2");
	put("v1", 4, "", "Pending", GROUP("2"));
	pend_with("a1", 1, SHORT);
	replan(0);
	assert_string_equal(entry("v1")->reservation.nodes[0], "n2");
	assert_string_equal(filter("a1", "n2"), "Queued");
}

static void short_pods_neither_move_a_reservation_nor_count_as_its_gain(void **)
{
	run("a-1", 2, "n1");
	run("a-2", 1, "n2");
	pend("v1", 4);
	replan(0);
	put_with("a-3", 3, "n2", "Running", "", SHORT);
	replan(HOUR_MS);
	assert_string_equal(entry("v1")->reservation.nodes[0], "n2");
	put_with("a-3", 3, "n2", "Succeeded", "", SHORT);
	replan(HOUR_MS);
	replan(4 * HOUR_MS);
	assert_string_equal(entry("v1")->reservation.nodes[0], "n1");
}

static void a_short_pod_takes_no_quota_that_its_tenant_keeps(void **)
{
	fixture_apply(&live->f, TIGHT_LENDER, false, false);
	reserve_n2();
	pend_with("v2", 1, SHORT);
	replan(0);
	assert_string_equal(filter("v2", "n2"), "Queued");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(short_pods_fill_the_free_gpus_in_queue_order),
	    TEST(the_grace_period_counts),
	    TEST(groups_and_pods_with_a_post_start_hook_do_not_backfill),
	    TEST(backfill_stops_when_only_short_pods_are_left),
	    TEST(a_group_lends_an_empty_node_while_it_waits_for_another),
	    TEST(a_started_group_admits_no_backfill),
	    TEST(short_pods_neither_move_a_reservation_nor_count_as_its_gain),
	    TEST(a_short_pod_takes_no_quota_that_its_tenant_keeps),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
