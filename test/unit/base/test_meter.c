#include "shikiri/base/meter.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "shikiri/base/units.h"

#define PODS  40
#define RUNS  200
#define START INT64_C(1798761600) /* 2027-01-01T00:00:00Z, a Friday */

struct use {
	int64_t parts;
	int64_t from_s;
	int64_t to_s;
};

static uint64_t state_of_random = 7;

static int64_t draw(int64_t below)
{
	state_of_random = state_of_random * 6364136223846793005u + 1442695040888963407u;
	return (int64_t)((state_of_random >> 33) % (uint64_t)below);
}

static void compare(const struct shk_meter *meter, const struct use *uses, size_t n, int64_t now_s)
{
	static const enum shk_calendar both[] = {SHK_CALENDAR_MONTH, SHK_CALENDAR_WEEK};

	for (int i = 0; i < 2; i++) {
		struct shk_period period = shk_calendar_period(both[i], now_s);
		struct shk_hours have = shk_meter_read(meter, both[i], now_s);
		struct shk_hours want = {0, 0};

		for (size_t u = 0; u < n; u++) {
			int64_t to_s = uses[u].to_s && uses[u].to_s < now_s ? uses[u].to_s : now_s;

			shk_hours_add(&want, uses[u].parts,
				      shk_period_share(&period, uses[u].from_s, to_s));
		}
		assert_int_equal(have.units, want.units);
		assert_int_equal(have.rest, want.rest);
	}
}

/* Whatever comes and goes, and whenever somebody looks: the sum of each use since the first. */
static void any_history(void **)
{
	for (int run = 0; run < RUNS; run++) {
		struct shk_meter meter = {0};
		struct use uses[PODS];
		int64_t now_s = START + draw(40 * SHK_DAY_S);

		for (size_t n = 0; n < PODS; n++) {
			struct use *ends = &uses[n > 0 ? draw((int64_t)n) : 0];

			uses[n] = (struct use){SHK_PARTS / (1 + draw(9)), now_s - draw(100), 0};
			shk_meter_start(&meter, uses[n].parts, uses[n].from_s, now_s);
			now_s += draw(3 * SHK_DAY_S);
			compare(&meter, uses, n + 1, now_s);
			if (ends->to_s == 0) {
				ends->to_s = now_s;
				shk_meter_stop(&meter, ends->parts, now_s);
			}
			compare(&meter, uses, n + 1, now_s + draw(40 * SHK_DAY_S));
		}
	}
}

static void a_new_period_begins_at_nothing(void **)
{
	struct shk_meter meter = {0};
	const struct shk_hours before = {7, 0};

	assert_true(shk_meter_is_still(&meter));
	shk_meter_start(&meter, SHK_PARTS, START - 10, START - 5);
	shk_meter_credit(&meter, SHK_CALENDAR_MONTH, &before);
	assert_int_equal(shk_meter_read(&meter, SHK_CALENDAR_MONTH, START - 1).units, 9 + 7);
	assert_int_equal(shk_meter_read(&meter, SHK_CALENDAR_WEEK, START - 1).units, 9);
	assert_int_equal(shk_meter_read(&meter, SHK_CALENDAR_MONTH, START).units, 0);
	assert_int_equal(shk_meter_read(&meter, SHK_CALENDAR_MONTH, START + 3).units, 3);
	assert_int_equal(shk_meter_read(&meter, SHK_CALENDAR_WEEK, START + 3).units, 13);
	shk_meter_stop(&meter, SHK_PARTS, START + 3);
	assert_false(shk_meter_is_still(&meter));
	shk_meter_run(&meter, START + 40 * SHK_DAY_S);
	assert_true(shk_meter_is_still(&meter));
}

static void a_clock_that_is_put_back_takes_nothing_back(void **)
{
	struct shk_meter meter = {0};

	shk_meter_start(&meter, SHK_PARTS, START, START + 100);
	shk_meter_stop(&meter, SHK_PARTS, START + 50);
	assert_int_equal(shk_meter_read(&meter, SHK_CALENDAR_MONTH, START + 60).units, 100);
	assert_int_equal(shk_meter_read(&meter, SHK_CALENDAR_MONTH, START + 200).units, 100);
}

static void a_refund_stays_within_the_period(void **)
{
	struct shk_meter meter = {0};

	shk_meter_start(&meter, SHK_PARTS, START - 10, START + 3);
	shk_meter_refund(&meter, SHK_PARTS / 2, START - 4, START + 3);
	assert_int_equal(shk_meter_read(&meter, SHK_CALENDAR_MONTH, START + 3).units, 1);
	assert_int_equal(shk_meter_read(&meter, SHK_CALENDAR_MONTH, START + 3).rest, SHK_PARTS / 2);
	assert_int_equal(shk_meter_read(&meter, SHK_CALENDAR_WEEK, START + 3).units, 9);
	shk_meter_refund(&meter, SHK_PARTS, START, START + 3);
	assert_int_equal(shk_meter_read(&meter, SHK_CALENDAR_MONTH, START + 3).units, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(any_history),
	    cmocka_unit_test(a_refund_stays_within_the_period),
	    cmocka_unit_test(a_new_period_begins_at_nothing),
	    cmocka_unit_test(a_clock_that_is_put_back_takes_nothing_back),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
