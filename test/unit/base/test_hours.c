#include "shikiri/base/hours.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "shikiri/base/units.h"

#define HOUR INT64_C(3600)

static void sevenths_make_whole_ones(void **)
{
	struct shk_hours sum = {0, 0};
	char text[32];

	for (int i = 0; i < 7; i++)
		shk_hours_add(&sum, SHK_PARTS / 7, 5 * HOUR + 1);
	assert_int_equal(sum.units, 5 * HOUR + 1);
	assert_int_equal(sum.rest, 0);
	assert_string_equal(shk_hours_print(&sum, text, sizeof text), "5");
	shk_hours_add(&sum, 1, 1);
	assert_int_equal(sum.rest, 1);
}

static void order_is_that_of_numbers(void **)
{
	const struct shk_hours less = {5, 7};
	const struct shk_hours more = {5, 8};
	const struct shk_hours most = {6, 0};

	assert_true(shk_hours_compare(&less, &more) < 0);
	assert_true(shk_hours_compare(&most, &more) > 0);
	assert_int_equal(shk_hours_compare(&most, &most), 0);
}

static void hundredths(void **)
{
	const struct shk_hours whole = {10, 5};
	const struct shk_hours nearly = {10, 4};
	const struct shk_hours more = {25, 0};
	const struct shk_hours nothing = {0, 0};

	assert_int_equal(shk_hours_percent(&nearly, &whole), 99);
	assert_int_equal(shk_hours_percent(&whole, &whole), 100);
	assert_int_equal(shk_hours_percent(&more, &whole), 250);
	assert_int_equal(shk_hours_percent(&nothing, &whole), 0);
	assert_int_equal(shk_hours_percent(&nothing, &nothing), 100);
}

static void sums_stay_at_the_top(void **)
{
	struct shk_hours sum = {0, 0};

	for (int i = 0; i < 40; i++)
		shk_hours_add(&sum, INT64_MAX, INT64_C(3660) * SHK_DAY_S);
	assert_int_equal(sum.units, INT64_MAX);
	shk_hours_add(&sum, INT64_MAX, INT64_MAX);
	assert_int_equal(sum.units, INT64_MAX);
	assert_int_equal(sum.rest, 0);
}

static void printed_in_hours(void **)
{
	static const struct {
		struct shk_hours sum;
		const char *text;
	} cases[] = {
	    {{0, 0}, "0"},
	    {{1, 0}, "0"},                      /* 0.00027 */
	    {{1, SHK_PARTS * 8 / 10}, "0.001"}, /* half of a thousandth */
	    {{10 * HOUR, 0}, "10"},
	    {{HOUR / 2, 0}, "0.5"},
	    {{2 * HOUR - 1, SHK_PARTS - 1}, "2"},
	    {{INT64_MAX, 0}, "2562047788015215.502"},
	};

	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		char text[32];

		assert_string_equal(shk_hours_print(&cases[i].sum, text, sizeof text),
				    cases[i].text);
	}
}

static void shares_of_a_period(void **)
{
	const struct shk_period period = {100, 200};

	assert_int_equal(shk_period_share(&period, 0, 100), 0);
	assert_int_equal(shk_period_share(&period, 50, 101), 1);
	assert_int_equal(shk_period_share(&period, 0, 1000), 100);
	assert_int_equal(shk_period_share(&period, 199, 1000), 1);
	assert_int_equal(shk_period_share(&period, 200, 1000), 0);
	assert_int_equal(shk_period_share(&period, 150, 120), 0);
	/* Since 1970, as a clock without a battery says it. */
	assert_int_equal(
	    shk_period_share(&(struct shk_period){0, INT64_C(1800000000)}, 0, 1800000000),
	    3660 * SHK_DAY_S);
}

static int64_t at(const char *text)
{
	int64_t s = 0;

	assert_true(shk_time_parse(shk_sv(text), &s));
	return s;
}

static void calendar(void **)
{
	struct shk_period period = shk_period_month(at("2028-02-29T23:59:59Z"));

	assert_int_equal(period.from_s, at("2028-02-01T00:00:00Z"));
	assert_int_equal(period.to_s, at("2028-03-01T00:00:00Z"));
	period = shk_period_month(at("2026-12-01T00:00:00Z"));
	assert_int_equal(period.from_s, at("2026-12-01T00:00:00Z"));
	assert_int_equal(period.to_s, at("2027-01-01T00:00:00Z"));
	period = shk_period_week(at("2026-12-20T23:59:59Z")); /* a Sunday */
	assert_int_equal(period.from_s, at("2026-12-14T00:00:00Z"));
	assert_int_equal(period.to_s, at("2026-12-21T00:00:00Z"));
	assert_int_equal(shk_period_week(period.to_s).from_s, period.to_s);
	assert_int_equal(shk_period_week(0).from_s, at("1969-12-29T00:00:00Z"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(sevenths_make_whole_ones),
	    cmocka_unit_test(order_is_that_of_numbers),
	    cmocka_unit_test(hundredths),
	    cmocka_unit_test(sums_stay_at_the_top),
	    cmocka_unit_test(printed_in_hours),
	    cmocka_unit_test(shares_of_a_period),
	    cmocka_unit_test(calendar),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
