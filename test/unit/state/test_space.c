#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "shikiri/state/space.h"

#define MIB    INT64_C(1048576)
#define KEEP_S (400 * SHK_DAY_S)

static struct shk_space assess(int64_t volume_mib, int64_t file_mib, int64_t day_mib, bool was_low)
{
	const struct shk_ledger_room room = {
	    .free_bytes = (volume_mib - file_mib) * MIB,
	    .day_bytes = day_mib * MIB,
	    .used_bytes = file_mib * MIB,
	    .volume_bytes = volume_mib * MIB,
	    .volume_free_bytes = (volume_mib - file_mib) * MIB,
	    .file_bytes = file_mib * MIB,
	};
	struct shk_space space = {.is_low = was_low};

	shk_space_assess(&space, &room, KEEP_S);
	return space;
}

static void low_by_bytes(void **)
{
	assert_false(assess(257, 1, 0, false).is_low);
	assert_true(assess(256, 1, 0, false).is_low);
	assert_true(assess(384, 1, 0, true).is_low);
	assert_false(assess(385, 1, 0, true).is_low);
}

/* At 13 MiB a day, the last backup fits 2Gi on day 78. */
static void low_a_month_before_backups_stop(void **)
{
	assert_false(assess(2048, 45 * 13, 13, false).is_low);
	assert_true(assess(2048, 46 * 13, 13, false).is_low);
	assert_true(assess(2048, 46 * 13, 13, false).recommended_bytes == 16384 * MIB);
	/* A ledger that holds its whole retention does not grow. */
	assert_false(assess(10500, 400 * 13, 13, false).is_low);
}

static void the_recommended_size_lasts(void **)
{
	for (int64_t day_mib = 1; day_mib < 300; day_mib += 7) {
		int64_t volume_mib = assess(2048, day_mib, day_mib, false).recommended_bytes / MIB;

		for (int64_t day = 1; day <= 400; day++)
			assert_false(assess(volume_mib, day * day_mib, day_mib, true).is_low);
	}
}

static void memory_has_room(void **)
{
	const struct shk_ledger_options options = {.path = ":memory:", .now_s = 1800000000};
	struct shk_space space = {.is_low = true};
	struct shk_ledger *ledger;
	struct shk_error err;

	assert_int_equal(shk_ledger_open(&options, &ledger, &err), SHK_OK);
	shk_space_look(&space, ledger, 1800000001, KEEP_S);
	assert_true(space.free_bytes == INT64_MAX);
	assert_false(space.is_low);
	shk_ledger_close(ledger, 1800000001);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(low_by_bytes),
	    cmocka_unit_test(low_a_month_before_backups_stop),
	    cmocka_unit_test(the_recommended_size_lasts),
	    cmocka_unit_test(memory_has_room),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
