/* test_copy.c - copies between SQLite and PostgreSQL. */
#include "fixture.h"

#include <glob.h>

#include "shikiri/ledger/copy.h"

static const char *legacy_file; /* written by 63e0735 */
static struct shk_error err;
static int slices_left = -1;
static uint64_t progress[SHK_COPY_COMPARE + 1];

static void note_progress(enum shk_copy_step step, uint64_t rows)
{
	progress[step] = rows;
}

static bool is_cancelled(void)
{
	return slices_left-- == 0;
}

static enum shk_status copy(const char *source, const char *target)
{
	const struct shk_ledger_copy request = {source, target, NOW, is_cancelled, note_progress};
	uint64_t rows = 0;

	return shk_ledger_copy(&request, &rows, &err);
}

static size_t count_files(struct fixture *f)
{
	glob_t files;
	size_t n;

	/* NOLINTNEXTLINE(concurrency-mt-unsafe): the test has one thread */
	assert_int_equal(glob(shk_arena_printf(&f->arena, "%s/*", f->dir), 0, NULL, &files), 0);
	n = files.gl_pathc;
	globfree(&files);
	return n;
}

static void open_at(struct fixture *f, const char *path)
{
	shk_ledger_close(f->ledger, NOW);
	f->ledger = NULL;
	assert_ok(shk_ledger_open(&(struct shk_ledger_options){.path = path, .now_s = NOW},
				  &f->ledger, &err),
		  &err);
}

static void an_interrupted_copy_leaves_nothing(void **state)
{
	struct fixture *f = *state;
	const char *path[] = {f->path, postgres_new_schema(f),
			      shk_arena_printf(&f->arena, "%s/back.db", f->dir)};

	file_copy(legacy_file, f->path);
	for (int hop = 0; hop < 2; hop++) {
		enum shk_status status = SHK_E_UNAVAILABLE;
		int n = 0;

		for (; status == SHK_E_UNAVAILABLE && n < 20; n++) {
			assert_int_equal(count_files(f), 1);
			slices_left = n;
			status = copy(path[hop], path[hop + 1]);
		}
		slices_left = -1;
		assert_ok(status, &err);
		assert_true(n > 3);
		assert_in_range(progress[SHK_COPY_VERIFY], 1, progress[SHK_COPY_WRITE]);
		assert_int_equal(progress[SHK_COPY_COMPARE], progress[SHK_COPY_WRITE]);
		assert_int_equal(copy(path[hop], path[hop + 1]), SHK_E_CONFLICT);
	}
	assert_int_equal(raw_number(path[2], "SELECT sum(to_s - from_s) FROM uses"), 2 * 7200);
	open_at(f, path[2]);
	assert_string_equal(fixture_verify(f, 100), "");
}

static void unusable_sources_are_refused(void **state)
{
	struct fixture *f = *state;
	const char *uri = postgres_new_schema(f);

	assert_int_equal(copy(uri, f->path), SHK_E_NOT_FOUND);
	assert_int_equal(copy(f->path, uri), SHK_E_NOT_FOUND);
	file_write(f->path, "", 0);
	assert_int_equal(copy(f->path, uri), SHK_E_NOT_FOUND);
	file_copy(legacy_file, f->path);
	raw_tamper(f->path, "UPDATE audit SET actor = 'x'");
	assert_int_equal(copy(f->path, uri), SHK_E_CORRUPT);
	open_at(f, f->path);
	assert_int_equal(copy(f->path, uri), SHK_E_BUSY);
	open_at(f, uri);
	assert_int_equal(copy(uri, f->path), SHK_E_BUSY);
}

static void unusable_targets_are_refused(void **state)
{
	struct fixture *f = *state;
	const char *uri = postgres_new_schema(f);

	file_copy(legacy_file, f->path);
	postgres_run(uri, "CREATE TABLE other ()");
	assert_int_equal(copy(f->path, uri), SHK_E_CONFLICT);
	assert_int_equal(copy(f->path, shk_arena_printf(&f->arena, "%s_absent", uri)),
			 SHK_E_CONFIG);
	assert_int_equal(copy(f->path, "postgres:x"), SHK_E_CONFIG);
	assert_int_equal(copy(f->path, ":memory:"), SHK_E_CONFIG);
	assert_int_equal(copy(f->path, f->path), SHK_E_CONFLICT);
	assert_int_equal(copy(f->path, f->dir), SHK_E_CONFLICT);
	assert_int_equal(copy(f->path, shk_arena_printf(&f->arena, "%s/no/x", f->dir)),
			 SHK_E_NOT_FOUND);
	file_write(shk_arena_printf(&f->arena, "%s/x-wal", f->dir), "log", 3);
	assert_int_equal(copy(f->path, shk_arena_printf(&f->arena, "%s/x", f->dir)),
			 SHK_E_CONFLICT);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, fixture_setup, fixture_teardown)

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
	    TEST(an_interrupted_copy_leaves_nothing),
	    TEST(unusable_sources_are_refused),
	    TEST(unusable_targets_are_refused),
	};

	if (argc != 2)
		return 64;
	legacy_file = argv[1];
	return cmocka_run_group_tests(tests, NULL, NULL);
}
