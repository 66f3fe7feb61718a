/* fixture_pg.c - runs the ledger's tests on the server that test/lib/postgres.py starts.
 *
 * Tests inspect, modify and restore a closed ledger as the SQLite file f->path. fixture_close
 * therefore exports the tables to that file, and fixture_location imports it if it has changed. */
#include "fixture.h"

#include "../../../src/ledger/pg.h"
#include "../../../src/ledger/transfer.h"

static uint8_t exported[SHK_SHA256_SIZE];

const char *fixture_postgres(void)
{
	return getenv("SHIKIRI_TEST_POSTGRES"); /* NOLINT(concurrency-mt-unsafe): never set */
}

static bool is_full_run(void)
{
	/* NOLINTNEXTLINE(concurrency-mt-unsafe): never set */
	return shk_str_equals(getenv("SHIKIRI_TEST_FULL"), "1");
}

unsigned fixture_stride(unsigned sampled)
{
	return is_full_run() ? 1 : sampled;
}

bool fixture_is_sampled(void)
{
	return fixture_postgres() && !is_full_run();
}

static struct shk_pg *connect_to(const char *uri)
{
	const struct shk_pg_options options = {
	    .uri = uri, .timeout_ms = 60000, .schema = &shk_ledger_schema};
	struct shk_pg *pg = NULL;
	struct shk_error err;

	assert_ok(shk_pg_connect(&options, &pg, &err), &err);
	return pg;
}

int64_t postgres_run(const char *uri, const char *sql)
{
	struct shk_pg *pg = connect_to(uri);
	struct shk_error err;
	int64_t number = 0;

	shk_pg_send(pg, "%s", sql);
	assert_ok(shk_pg_number(pg, &number, &err), &err);
	shk_pg_close(pg);
	return number;
}

const char *postgres_new_schema(struct fixture *f)
{
	static unsigned n;

	postgres_run(fixture_postgres(), shk_arena_printf(&f->arena, "CREATE SCHEMA s%u", ++n));
	return shk_arena_printf(&f->arena, "%s?options=-csearch_path%%3Ds%u", fixture_postgres(),
				n);
}

static void transfer_all(struct shk_db source, struct shk_db target)
{
	struct shk_transfer transfer = {
	    .schema = &shk_ledger_schema, .source = source, .target = target};
	struct shk_error err;

	while (!transfer.is_done)
		assert_ok(shk_transfer_step(&transfer, 1000, &err), &err);
	shk_transfer_fini(&transfer);
}

static void hash_file(const char *path, uint8_t digest[SHK_SHA256_SIZE])
{
	size_t size = 0;
	unsigned char *bytes = file_read(path, &size);

	shk_sha256(path, strlen(path), bytes, size, digest);
	free(bytes);
}

void postgres_export(struct fixture *f)
{
	struct shk_pg *pg = connect_to(f->uri);
	struct shk_error err;
	sqlite3 *db = NULL;

	file_write(f->path, "", 0);
	assert_ok(shk_ledger_open_part(f->path, NULL, &db, &err), &err);
	assert_ok(shk_sqlite_driver.begin(db, &err), &err);
	shk_pg_send(pg, "BEGIN");
	transfer_all((struct shk_db){&shk_postgres_driver, pg},
		     (struct shk_db){&shk_sqlite_driver, db});
	assert_ok(shk_sqlite_driver.commit(db, &err), &err);
	assert_int_equal(sqlite3_close(db), SQLITE_OK);
	shk_pg_close(pg);
	hash_file(f->path, exported);
}

static void import(struct fixture *f)
{
	struct shk_pg *pg = connect_to(f->uri);
	struct shk_error err;
	sqlite3 *db = NULL;
	bool exists = false;

	assert_int_equal(sqlite3_open(f->path, &db), SQLITE_OK);
	assert_ok(shk_pg_lock(pg, &(struct shk_ledger_options){0}, &exists, &err), &err);
	transfer_all((struct shk_db){&shk_sqlite_driver, db},
		     (struct shk_db){&shk_postgres_driver, pg});
	assert_ok(shk_pg_hold(pg, 0, &err), &err);
	assert_int_equal(sqlite3_close(db), SQLITE_OK);
	shk_pg_close(pg);
}

const char *fixture_location(struct fixture *f)
{
	uint8_t digest[SHK_SHA256_SIZE];

	if (!fixture_postgres())
		return f->path;
	hash_file(f->path, digest);
	if (memcmp(digest, exported, sizeof digest) == 0)
		return f->uri;
	memcpy(exported, digest, sizeof digest);
	(void)snprintf(f->uri, sizeof f->uri, "%s", postgres_new_schema(f));
	if (file_exists(f->path))
		import(f);
	return f->uri;
}
