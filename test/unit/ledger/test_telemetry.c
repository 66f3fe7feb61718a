/* test_telemetry.c - GPU health and activity survive a restart. */
#include "fixture.h"

#include "../../../src/ledger/gpu_faults.h"
#include "shikiri/ledger/telemetry.h"

static const struct shk_gpu_fault faults[] = {
    {SHK_GPU_FAULT_CONDITION, -1, INT64_MAX, 0, "XIDErrors=True"},
    {SHK_GPU_FAULT_DOUBLE_BIT, 3, 0, 2, "a):b"},
    {0}};
static const struct shk_gpu_health faulty = {"n", "boot", faults, faults + 1, true};

static void count_faulty(void *n, const struct shk_gpu_health *health)
{
	*(int *)n += shk_gpu_health_equals(health, &faulty);
}

static void health_is_stored_and_verified(void **state)
{
	const struct shk_gpu_health healthy = shk_gpu_health_none("n");
	struct fixture *f = *state;
	struct shk_error err;
	int n = 0;

	fixture_open(f);
	fixture_begin(f);
	assert_int_equal(shk_ledger_health_put(f->ledger, &faulty, &err), SHK_OK);
	assert_int_equal(shk_ledger_health_put(f->ledger, &healthy, &err), SHK_OK);
	assert_int_equal(shk_ledger_health_put(f->ledger, &faulty, &err), SHK_OK);
	fixture_commit(f);
	fixture_close(f);
	fixture_open(f);
	assert_int_equal(shk_ledger_health_each(f->ledger, count_faulty, &n, &err), SHK_OK);
	assert_int_equal(n, 1);
	assert_string_equal(fixture_verify(f, 10), "");
	fixture_close(f);
	raw_tamper(f->path, "DELETE FROM gpu_health");
	assert_int_equal(fixture_try_open(f, &err), SHK_E_CORRUPT);
}

static void faults_are_read_from_english_lines(void **state)
{
	static const char *const malformed[] = {
	    "GPU 0 (GPU-0): XID 79",        "GPU 0 GPU-0: XID 79\n",
	    "GPU 0 (): XID 79\n",           "GPU x (GPU-0): XID 79\n",
	    "GPU 0 (GPU-0): XID 79 more\n", "Xid 0 GPU-0 79\n",
	    "Fire 0 GPU-0 79 0\n",          "Xid 0 GPU-0 99999999999999999999 0\n"};
	struct fixture *f = *state;
	const struct shk_gpu_fault *list = NULL;

	assert_true(shk_gpu_faults_decode_english(
	    "Node condition XIDErrors is True: XID 9223372036854775807\n"
	    "GPU 3 (a):b): double-bit ECC errors = 2\n",
	    &f->arena, &list));
	assert_true(shk_gpu_faults_equal(list, faults));
	for (size_t i = 0; i < sizeof malformed / sizeof malformed[0]; i++) {
		assert_false(shk_gpu_faults_decode_english(malformed[i], &f->arena, &list));
		assert_false(shk_gpu_faults_decode(malformed[i], &f->arena, &list));
	}
}

static void join(void *sum, const struct shk_activity *row)
{
	shk_activity_join(sum, row);
}

static struct shk_activity total(struct fixture *f, int64_t from_s, int64_t to_s)
{
	struct shk_activity sum = {.gpu_us = 0};
	struct shk_activity_scan scan = {.period = {from_s, to_s}, .visit = join, .context = &sum};
	struct shk_error err;

	while (!scan.is_done)
		assert_int_equal(shk_ledger_activity_step(f->ledger, &scan, 1, &err), SHK_OK);
	return sum;
}

static void activity_is_summed_prorated_and_expired(void **state)
{
	const int64_t day_s = (NOW / SHK_DAY_S + 1) * SHK_DAY_S;
	const int64_t starts[] = {SHK_DAY_S, day_s, day_s + 100, day_s + SHK_DAY_S};
	struct fixture *f = *state;
	struct shk_error err;

	fixture_open(f);
	fixture_begin(f);
	for (int i = 0; i < 4; i++) {
		const struct shk_activity row = {.tenant = "t",
						 .namespace_ = "ns",
						 .model = "",
						 .profile = "",
						 .subject = "",
						 .span = {starts[i], starts[i] + 100},
						 .gpu_us = 1000,
						 .cost_us = INT64_MAX,
						 .peak_mib = 9 - i};

		assert_int_equal(shk_ledger_activity_add(f->ledger, &row, 1, &err), SHK_OK);
	}
	fixture_commit(f);
	assert_int_equal(total(f, 0, 2 * day_s).gpu_us, 3000);
	assert_int_equal(total(f, 0, 2 * day_s).peak_mib, 8);
	assert_int_equal(total(f, day_s + 150, day_s + 900).gpu_us, 500);
}

#define N_SUBJECTS 150
#define N_DAYS     3

static void expect_next(void *context, const struct shk_activity *row)
{
	int *n = context;

	assert_int_equal(row->peak_mib, (*n)++ / N_DAYS);
}

static void the_days_of_a_key_follow_each_other(void **state)
{
	struct fixture *f = *state;
	int n = 0;
	struct shk_activity_scan scan = {.period = {0, 2 * NOW},
					 .last_kind = SHK_ACTIVITY_IDLE,
					 .visit = expect_next,
					 .context = &n};
	struct shk_error err;

	fixture_open(f);
	fixture_begin(f);
	for (int i = 0; i < N_DAYS * N_SUBJECTS; i++) {
		int subject = i * 7 % N_SUBJECTS;
		int64_t from_s = NOW + (int64_t)(i / N_SUBJECTS) * 2 * SHK_DAY_S;
		const struct shk_activity row = {
		    .kind = subject < 128 ? SHK_ACTIVITY_IDLE : SHK_ACTIVITY_SIZED,
		    .tenant = subject < 70 ? "Z" : "a",
		    .namespace_ = "",
		    .model = "",
		    .profile = "",
		    .subject = shk_arena_printf(&f->arena, "%03d", subject % 70),
		    .span = {from_s, from_s + 1},
		    .peak_mib = subject};

		assert_int_equal(shk_ledger_activity_add(f->ledger, &row, 1, &err), SHK_OK);
	}
	fixture_commit(f);
	while (!scan.is_done)
		assert_int_equal(shk_ledger_activity_step(f->ledger, &scan, 10, &err), SHK_OK);
	assert_int_equal(n, 128 * N_DAYS);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, fixture_setup, fixture_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(health_is_stored_and_verified),
	    TEST(faults_are_read_from_english_lines),
	    TEST(activity_is_summed_prorated_and_expired),
	    TEST(the_days_of_a_key_follow_each_other),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
