#include "kube.h"

#include "absence.h"

#define DOWN 0

/* Asks whenever it may until the time is up, and gets the status at once. */
static unsigned ask_until(struct absence *absence, int status, int64_t from_ms, int64_t to_ms)
{
	unsigned asked = 0;

	for (int64_t now_ms = from_ms; now_ms < to_ms; now_ms++) {
		if (now_ms < absence_next_ms(absence))
			continue;
		absence_ask(absence, now_ms);
		absence_hear(absence, status, true, now_ms);
		asked++;
	}
	return asked;
}

static void test_one_asks_for_all_and_not_often(void **)
{
	struct absence absence = {.since_ms = 0};

	absence_hear(&absence, DOWN, true, 1000);
	assert_in_range(ask_until(&absence, DOWN, 1000, 6000), 5, 15);
	assert_in_range(ask_until(&absence, 503, 6000, 66000), 28, 31);
	assert_true(absence_next_ms(&absence) <= 66000 + 2000);
	assert_false(absence_ended(&absence));
	absence_hear(&absence, 403, false, 66000);
	assert_true(absence_next_ms(&absence) < 0);
	assert_true(absence_ended(&absence));
	assert_false(absence_ended(&absence));
}

/* One that hears nothing holds up the next for a while only. */
static void test_patience_ends(void **)
{
	struct absence absence = {.since_ms = 0};

	absence_hear(&absence, DOWN, true, 1000);
	absence_ask(&absence, 2000);
	assert_int_equal(absence_next_ms(&absence), 3000);
	absence_hear(&absence, DOWN, false, 7000);
	assert_int_equal(absence_next_ms(&absence), 9000);
}

static void test_one_failure_among_many_is_no_absence(void **)
{
	struct absence absence = {.since_ms = 0};

	absence_hear(&absence, DOWN, false, 1000);
	absence_hear(&absence, 500, false, 1000);
	assert_true(absence_next_ms(&absence) < 0);
	absence_hear(&absence, DOWN, true, 1000);
	assert_int_equal(absence_next_ms(&absence), 1100);
	absence_hear(&absence, 429, false, 1999);
	assert_true(absence_next_ms(&absence) < 0);
	assert_false(absence_ended(&absence)); /* it was too short to tell others of it */
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_one_asks_for_all_and_not_often),
	    cmocka_unit_test(test_patience_ends),
	    cmocka_unit_test(test_one_failure_among_many_is_no_absence),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
