/* Bursts, what comes after them, and that nobody pays for another. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdio.h>

#include "limits.h"

static const struct shk_rate ten = {.each_ms = 20, .burst = 10};
static const char *const ann[] = {"user", "ann"};

static int take_all(struct shk_limits *limits, const char *const who[2], int64_t now_ms)
{
	int n = 0;

	while (shk_limits_take(limits, &ten, who, now_ms))
		n++;
	return n;
}

static void a_burst_is_paid_off_one_by_one(void **)
{
	struct shk_limits *limits = shk_limits_new();

	assert_int_equal(take_all(limits, ann, 1000), 10);
	assert_false(shk_limits_allow(limits, &ten, ann, 1019));
	assert_true(shk_limits_allow(limits, &ten, ann, 1020));
	assert_int_equal(take_all(limits, ann, 1020), 1);
	assert_int_equal(take_all(limits, ann, 1100), 4);
	assert_int_equal(take_all(limits, ann, 9000), 10);
	shk_limits_free(limits);
}

static void what_was_known_afterwards_is_owed(void **)
{
	struct shk_limits *limits = shk_limits_new();

	shk_limits_charge(limits, ann, 1000, 1000);
	assert_int_equal(take_all(limits, ann, 1800), 0); /* a burst is worth 200 ms */
	assert_int_equal(take_all(limits, ann, 1900), 5);
	assert_int_equal(take_all(limits, (const char *const[]){"user", "ben"}, 1000), 10);
	shk_limits_free(limits);
}

static void nobody_pays_for_another(void **)
{
	static const char *const others[][2] = {
	    {"user", "ben"}, {"address", "ann"}, {"use", "rann"}};
	struct shk_limits *limits = shk_limits_new();

	assert_int_equal(take_all(limits, ann, 1000), 10);
	for (int i = 0; i < 3; i++)
		assert_int_equal(take_all(limits, others[i], 1000), 10);
	for (int i = 0; i < 100000; i++) {
		char name[16];
		const char *const who[] = {"crowd", name};

		(void)snprintf(name, sizeof name, "%d", i);
		assert_true(shk_limits_take(limits, &ten, who, 1000));
	}
	assert_int_equal(take_all(limits, ann, 1000), 0);
	shk_limits_free(limits);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_burst_is_paid_off_one_by_one),
	    cmocka_unit_test(what_was_known_afterwards_is_owed),
	    cmocka_unit_test(nobody_pays_for_another),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
