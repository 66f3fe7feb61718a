/* test_migration.c - released migrations never change, and an interrupted one loses nothing. */
#include "fixture.h"

#include <glob.h>

#include "../../../src/ledger/ledger_priv.h"

static const char *legacy_file; /* written by 63e0735 */

/* Add a digest for each new migration. Never change one: ledgers have already run that SQL. */
static void migrations_are_unchanged(void **)
{
	static const char *const digests[] = {
	    "777f86eaf3001acef65fd661140d0303b16ff1a9b114e66c381c8f94ba41c0a6",
	    "8051f48824b5f6825244fc6ed4b1c033af4123637ed4105a9de58793e8da89fa",
	    "8c60f288ab3c955c81e8dd5d69c0c4671cc3001d9b5eb565afa48eb532d3ba09",
	    "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855", /* no SQL */
	    "f56ae807a53a5cd3aa02ac67177ffa82bc03aaf9c358e6b69344b752e74d18e8",
	    "7f55df24d9247b3cb019598803cd3c1e9fb8071a4d5933edc1d19466ee86e6de",
	    "83ec33d67788d3cca643d826d462b3009bc4006a3d5067063a33887e3701fc80",
	    "b5412ec3b4aaf10afdc596082db0a383e0c9ce853b8f58a079b5f617cbf235b0",
	    "02098ccbacd309b31335b75008623b3c24b561c51db6cc72b8fb0fdc6331a79d",
	    "cbe0641b817d480990482fe215cf54772a170d7e691d0abc9f7772844a33bbbe",
	    "8fed8e24b36aebd423184702db6585acb5b05c615c883df77c44ded90086d482",
	};

	assert_int_equal(shk_ledger_schema.version, sizeof digests / sizeof digests[0]);
	for (size_t i = 0; i < sizeof digests / sizeof digests[0]; i++) {
		struct shk_buf text = {0};
		char digest[SHK_SHA256_HEX];

		shk_buf_puts(&text, "");
		for (const char *const *sql = shk_ledger_schema.steps[i].sql; *sql; sql++)
			shk_buf_puts(&text, *sql);
		shk_sha256_hex(text.data, text.len, digest);
		shk_buf_fini(&text);
		assert_string_equal(digest, digests[i]);
	}
}

static void restore_legacy_file(struct fixture *f)
{
	glob_t files;

	/* NOLINTNEXTLINE(concurrency-mt-unsafe): the test has one thread */
	if (glob(shk_arena_printf(&f->arena, "%s?*", f->path), 0, NULL, &files) == 0) {
		for (size_t i = 0; i < files.gl_pathc; i++)
			assert_int_equal(remove(files.gl_pathv[i]), 0);
		globfree(&files);
	}
	file_copy(legacy_file, f->path);
	fault_vfs_reset();
}

static void assert_opens_whole(struct fixture *f)
{
	fixture_open(f);
	assert_string_equal(fixture_verify(f, 1000), "");
	fixture_close(f);
	assert_int_equal(raw_number(f->path, "SELECT count(*) FROM allocations"), 6);
	assert_int_equal(raw_number(f->path, "SELECT sum(to_s - from_s) FROM uses"), 2 * 7200);
}

static void power_lost_at_each_step(void **state)
{
	static const enum fault_op ops[] = {FAULT_WRITE, FAULT_SYNC};
	struct fixture *f = *state;
	struct shk_error err;

	for (size_t i = 0; i < sizeof ops / sizeof ops[0]; i++) {
		bool crashed = true;

		for (unsigned nth = 1; crashed;
		     nth += ops[i] == FAULT_WRITE ? fixture_stride(7) : 1) {
			restore_legacy_file(f);
			fault_vfs_crash_at(ops[i], nth);
			if (fixture_try_open(f, &err) == SHK_OK)
				fixture_close(f);
			crashed = fault_vfs_crashed();
			assert_true(crashed || nth > 1);
			fault_vfs_power_on(nth % 3);
			assert_opens_whole(f);
		}
	}
}

static void a_partial_backup_is_replaced(void **state)
{
	struct fixture *f = *state;
	const char *part;

	restore_legacy_file(f);
	fixture_open(f);
	part = shk_arena_printf(&f->arena, "%s.part", shk_ledger_migration_backup(f->ledger));
	fixture_close(f);
	restore_legacy_file(f);
	file_write(part, "cut", 3);
	assert_opens_whole(f);
	assert_false(file_exists(part));
}

static void tampering_is_still_detected(void **state)
{
	static const char *const changes[] = {
	    "UPDATE allocations SET tenant = 'nlp'",
	    "DELETE FROM allocations WHERE name = 'cards'",
	    "DELETE FROM cordons",
	};
	struct fixture *f = *state;
	struct shk_error err;

	for (size_t i = 0; i < sizeof changes / sizeof changes[0]; i++) {
		restore_legacy_file(f);
		raw_tamper(f->path, changes[i]);
		assert_int_equal(fixture_try_open(f, &err), SHK_E_CORRUPT);
		assert_true(raw_number(f->path, "SELECT count(*) FROM balances") > 0);
	}
	restore_legacy_file(f);
	assert_opens_whole(f);
	raw_tamper(f->path, "UPDATE audit SET tenant = 'nlp'");
	fixture_open(f);
	assert_contains(fixture_verify(f, 1000), "audit");
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, fixture_setup, fixture_teardown)

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
	    TEST(migrations_are_unchanged),
	    TEST(power_lost_at_each_step),
	    TEST(a_partial_backup_is_replaced),
	    TEST(tampering_is_still_detected),
	};

	if (argc != 2)
		return 64;
	legacy_file = argv[1];
	return cmocka_run_group_tests(tests, NULL, NULL);
}
