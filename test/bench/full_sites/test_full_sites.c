/* test_full_sites.c - the scenes that each rule of a long reservation must help, or not harm. */
#include "full_sites.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

static struct outcome play(const char *name, unsigned n_seeds)
{
	struct outcome all = {0};

	for (unsigned seed = 1; seed <= n_seeds; seed++)
		site_play(scene_find(name), seed, &all);
	assert_int_equal(all.n_large, n_seeds);
	assert_int_equal(all.n_unstarted, 0);
	assert_true(all.others_h[TIER_KEPT] <= 0);
	return all;
}

static void a_job_starts_beside_sweeps(void **)
{
	assert_true(play("report", 1).longest_h <= 15);
	assert_true(play("group", 1).longest_h <= 15);
	assert_true(play("lost-node", 1).longest_h <= 15);
}

static void a_job_starts_beside_teams_that_do_not_lend(void **)
{
	assert_true(play("closed", 3).longest_h <= 15);
}

static void a_higher_priority_starts_beside_its_own_sweep(void **)
{
	assert_true(play("priority-never", 1).longest_h <= 15);
	assert_true(play("priority-subtenants", 1).longest_h <= 15);
}

static void a_job_starts_beside_long_pods(void **)
{
	assert_true(play("12h-exponential", 2).longest_h <= 60);
	assert_true(play("uneven-days", 2).longest_h <= 90);
}

static void a_job_that_must_wait_for_days_lets_others_in(void **)
{
	assert_true(play("hourly-lender", 1).others_h[TIER_GUARANTEED] <= 7);
	assert_true(play("hourly-borrower", 1).others_h[TIER_BORROWING] <= 7);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_job_starts_beside_sweeps),
	    cmocka_unit_test(a_job_starts_beside_teams_that_do_not_lend),
	    cmocka_unit_test(a_higher_priority_starts_beside_its_own_sweep),
	    cmocka_unit_test(a_job_starts_beside_long_pods),
	    cmocka_unit_test(a_job_that_must_wait_for_days_lets_others_in),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
