/* test_postgres.c - locking, deadlines, durability and round trips on PostgreSQL. */
#include "fixture.h"
#include "../../../src/ledger/ledger_priv.h"

#include <arpa/inet.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <unistd.h>

#include "../../../src/ledger/pg.h"
#include "shikiri/ledger/peek.h"

static struct shk_error err;

static int64_t as_admin(const char *sql)
{
	/* NOLINTNEXTLINE(concurrency-mt-unsafe): nothing sets variables */
	return postgres_run(getenv("SHIKIRI_TEST_POSTGRES_ADMIN"), sql);
}

static int64_t in_session(struct fixture *f, const char *sql)
{
	int64_t number = 0;

	shk_pg_send(f->ledger->pg, "%s", sql);
	assert_ok(shk_pg_number(f->ledger->pg, &number, &err), &err);
	return number;
}

static enum shk_status bind_pod(struct fixture *f, const char *uid)
{
	fixture_begin(f);
	assert_int_equal(fixture_add(f, uid, SHK_ALLOC_BOUND), SHK_OK);
	return shk_ledger_commit(f->ledger, &err);
}

static struct shk_ledger *take_over(struct fixture *f)
{
	const struct shk_ledger_options options = {.path = f->uri, .take_over = true};
	struct shk_ledger *ledger = NULL;

	assert_ok(shk_ledger_open(&options, &ledger, &err), &err);
	return ledger;
}

static void replace(struct fixture *f, struct shk_ledger *ledger)
{
	shk_ledger_close(f->ledger, NOW);
	f->ledger = ledger;
}

static void a_takeover_fences_the_holder(void **state)
{
	struct fixture *f = *state;
	struct shk_ledger *next;

	fixture_open(f);
	assert_ok(bind_pod(f, "kept"), &err);
	next = take_over(f);
	assert_int_equal(bind_pod(f, "late"), SHK_E_BUSY);
	assert_int_equal(shk_ledger_begin(f->ledger, NOW, &err), SHK_E_BUSY);
	replace(f, next);
	assert_ok(shk_ledger_ping(f->ledger, &err), &err);
	next = take_over(f);
	assert_int_equal(shk_ledger_ping(f->ledger, &err), SHK_E_BUSY);
	replace(f, next);
	assert_int_equal(fixture_try_open(f, &err), SHK_E_BUSY);
	assert_int_equal(fixture_state(f, "kept"), SHK_ALLOC_BOUND);
	assert_int_equal(fixture_state(f, "late"), SHK_ALLOC_NONE);
	assert_string_equal(fixture_verify(f, 100), "");
}

static bool lost_lease(void *uri)
{
	assert_int_equal(postgres_run(uri, "SELECT id FROM holder FOR UPDATE SKIP LOCKED"), 0);
	return false;
}

static void the_lease_is_checked_under_the_row_lock(void **state)
{
	struct fixture *f = *state;
	const struct shk_ledger_options options = {
	    .path = f->uri, .take_over = true, .is_leader = lost_lease, .context = f->uri};
	struct shk_ledger *other = NULL;

	fixture_open(f);
	assert_int_equal(shk_ledger_open(&options, &other, &err), SHK_E_BUSY);
	assert_ok(bind_pod(f, "a"), &err);
}

static void a_holder_frozen_in_a_pipeline_loses_the_lock(void **state)
{
	struct fixture *f = *state;
	struct shk_ledger *next;

	fixture_open(f);
	fixture_begin(f);
	assert_ok(shk_pg_sync(f->ledger->pg, &err), &err);
	assert_int_equal(fixture_add(f, "late", SHK_ALLOC_BOUND), SHK_OK);
	assert_int_equal(PQflush(f->ledger->pg->conn), 0);
	next = take_over(f);
	assert_int_equal(shk_ledger_commit(f->ledger, &err), SHK_E_UNAVAILABLE);
	replace(f, next);
	assert_int_equal(fixture_state(f, "late"), SHK_ALLOC_NONE);
}

static void a_frozen_session_times_out_and_does_not_block_a_reopen(void **state)
{
	struct fixture *f = *state;
	struct shk_ledger_options options = {.path = f->uri, .must_exist = true};
	struct shk_ledger *next = NULL;

	fixture_open(f);
	options.cluster_id = shk_ledger_cluster_id(f->ledger);
	f->ledger->pg->timeout_ms = 50;
	pid_t backend = PQbackendPID(f->ledger->pg->conn);

	assert_true(backend > 1 && kill(backend, SIGSTOP) == 0);
	enum shk_status committed = bind_pod(f, "late");
	enum shk_status reopened = shk_ledger_open(&options, &next, &err);

	assert_int_equal(kill(backend, SIGCONT), 0);
	assert_int_equal(committed, SHK_E_UNAVAILABLE);
	assert_ok(reopened, &err);
	assert_int_equal(shk_ledger_ping(f->ledger, &err), SHK_E_UNAVAILABLE);
	assert_contains(err.text, "timeout");
	replace(f, next);
	assert_ok(bind_pod(f, "late"), &err); /* the delayed COMMIT is fenced */
	assert_string_equal(fixture_verify(f, 100), "");
}

/* Without connect_timeout libpq blocks, as it does in name resolution. */
static void a_blocked_connect_is_abandoned(void **state)
{
	struct fixture *f = *state;
	struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
	socklen_t size = sizeof address;
	int silent = socket(AF_INET, SOCK_STREAM, 0);

	if (silent < 0)
		abort();
	assert_int_equal(bind(silent, (struct sockaddr *)&address, size), 0);
	assert_int_equal(listen(silent, 1), 0);
	assert_int_equal(getsockname(silent, (struct sockaddr *)&address, &size), 0);
	const char *uri = shk_arena_printf(&f->arena, "postgres://127.0.0.1:%d/x?connect_timeout=0",
					   ntohs(address.sin_port));

	assert_int_equal(shk_ledger_probe(uri, 1, &err), SHK_E_UNAVAILABLE);
	assert_contains(err.text, "timeout");
	assert_int_equal(close(silent), 0);
}

static void a_read_only_database_is_unavailable(void **state)
{
	struct fixture *f = *state;
	const char *uri = shk_arena_printf(&f->arena, "%s%%20-cdefault_transaction_read_only%%3Don",
					   fixture_location(f));

	assert_ok(shk_ledger_probe(f->uri, 0, &err), &err);
	assert_int_equal(shk_ledger_probe(uri, 0, &err), SHK_E_UNAVAILABLE);
	assert_contains(err.text, "read-only");
	uri = shk_arena_printf(&f->arena, "%s&target_session_attrs=any", uri);
	assert_int_equal(shk_ledger_probe(uri, 0, &err), SHK_E_UNAVAILABLE);
	for (int is_idle = 0; is_idle < 2; is_idle++) {
		fixture_open(f);
		in_session(f, "SET default_transaction_read_only = on");
		assert_int_equal(is_idle ? shk_ledger_ping(f->ledger, &err) : bind_pod(f, "a"),
				 SHK_E_UNAVAILABLE);
		assert_contains(err.text, "read-only");
		replace(f, NULL);
	}
}

static void *cancel_standby_wait(void *unused)
{
	for (int i = 0;
	     i < 1000 && !as_admin("SELECT pg_cancel_backend(pid) FROM pg_stat_activity"
				   " WHERE wait_event = 'SyncRep' AND usename = 'shikiri'");
	     i++)
		(void)poll(NULL, 0, 20);
	return unused;
}

/* The server's default is synchronous_commit = off, which would not wait at all. */
static void a_cancelled_wait_for_a_standby_is_not_a_commit(void **state)
{
	struct fixture *f = *state;
	enum shk_status status = SHK_OK;
	pthread_t thread;

	fixture_open(f);
	as_admin("ALTER SYSTEM SET synchronous_standby_names = 'absent'");
	as_admin("SELECT pg_reload_conf()");
	assert_int_equal(pthread_create(&thread, NULL, cancel_standby_wait, NULL), 0);
	for (int i = 0; !status && i < 10000; i++) /* until the reload takes effect */
		status = bind_pod(f, shk_arena_printf(&f->arena, "%d", i));
	assert_int_equal(pthread_join(thread, NULL), 0);
	as_admin("ALTER SYSTEM RESET synchronous_standby_names");
	as_admin("SELECT pg_reload_conf()");
	assert_int_equal(status, SHK_E_UNAVAILABLE);
	assert_contains(err.text, "synchronous replication");
}

static void a_refused_write_rolls_back_the_cache_too(void **state)
{
	struct fixture *f = *state;

	fixture_open(f);
	in_session(f, "ALTER TABLE journal ADD CONSTRAINT no_a CHECK (object <> 'a')");
	assert_int_equal(bind_pod(f, "a"), SHK_E_CONFLICT);
	in_session(f, "ALTER TABLE journal DROP CONSTRAINT no_a");
	assert_ok(bind_pod(f, "a"), &err);
	assert_string_equal(fixture_verify(f, 100), "");
}

static void triggers_refuse_changes_and_verify_reads_the_server(void **state)
{
	static const char *const tries[][2] = {
	    {"UPDATE journal SET body = 'x'", "append-only"},
	    {"DELETE FROM journal", "append-only"},
	    {"INSERT INTO journal SELECT * FROM journal", "follow one another"},
	    {"UPDATE allocations SET state = 'reserved'", "cannot move"},
	    {"UPDATE allocations SET tenant = 'x'", "only state and class"},
	    {"INSERT INTO namespaces VALUES ('a', 'b')", "foreign key"},
	};
	struct fixture *f = *state;

	fixture_open(f);
	assert_ok(bind_pod(f, "a"), &err);
	for (size_t i = 0; i < sizeof tries / sizeof tries[0]; i++) {
		shk_pg_send(f->ledger->pg, "%s", tries[i][0]);
		assert_int_equal(shk_pg_sync(f->ledger->pg, &err), SHK_E_CONFLICT);
		assert_contains(err.text, tries[i][1]);
	}
	in_session(f, "DELETE FROM allocations");
	assert_contains(fixture_verify(f, 100), "state hash");
	in_session(f, "ALTER TABLE journal DISABLE TRIGGER journal_dense");
	assert_contains(fixture_verify(f, 100), "journal_dense");
}

static void write_history(struct fixture *f, int n)
{
	fixture_begin(f);
	for (int i = 0; i < n; i++) {
		const char *name = shk_arena_printf(&f->arena, "n%d-%d", n, i);
		const struct shk_tenant tenant = {.namespaces = &name, .n_namespaces = 1};
		struct shk_alloc alloc = fixture_alloc(name, 1, SHK_ALLOC_RESERVED);

		alloc.tenant = name;
		alloc.counted_s = NOW - 10;
		assert_ok(shk_ledger_alloc_add(f->ledger, &alloc, &alloc.seq, &err), &err);
		assert_ok(shk_ledger_alloc_move(f->ledger, name, SHK_ALLOC_BOUND, &err), &err);
		assert_ok(
		    shk_ledger_alloc_end(f->ledger, name, SHK_END_DELETED, f->ledger->now_s, &err),
		    &err);
		assert_ok(shk_ledger_document_put(f->ledger, "Tenant", name, "{}", &tenant, &err),
			  &err);
		assert_ok(shk_ledger_audit(f->ledger, &(struct shk_ledger_audit){0}, &err), &err);
	}
	assert_ok(shk_ledger_journal_add(f->ledger, "checkpoint", "", "", &err), &err);
	fixture_commit(f);
}

static FILE *start_trace(struct fixture *f)
{
	FILE *trace = tmpfile();

	if (!trace)
		abort();
	PQtrace(f->ledger->pg->conn, trace);
	return trace;
}

/* The Sync messages in libpq's trace since the last call. */
static int round_trips(struct fixture *f, FILE **trace)
{
	char line[256];
	int n = 0;

	PQuntrace(f->ledger->pg->conn);
	assert_int_equal(fseek(*trace, 0, SEEK_SET), 0);
	while (fgets(line, sizeof line, *trace))
		n += strstr(line, "\tSync\n") != NULL;
	assert_int_equal(fclose(*trace), 0);
	*trace = start_trace(f);
	return n;
}

static void round_trips_do_not_grow_with_the_batch(void **state)
{
	struct fixture *f = *state;
	FILE *trace;

	fixture_open(f);
	trace = start_trace(f);
	for (int n = 100; n > 0; n /= 100) {
		write_history(f, n);
		assert_int_equal(round_trips(f, &trace), 1);
		assert_string_equal(fixture_verify(f, 4000), "");
		assert_in_range(round_trips(f, &trace), 1, 30);
		assert_ok(shk_ledger_begin(f->ledger, NOW + 100, &err), &err);
		assert_ok(shk_ledger_fold(f->ledger, 1, 4000, &err), &err);
		fixture_commit(f);
		assert_in_range(round_trips(f, &trace), 4, 7);
	}
	PQuntrace(f->ledger->pg->conn);
	assert_int_equal(fclose(trace), 0);
	assert_true(in_session(f, "SELECT count(*) FROM totals") >= 100);
}

static void migrations_are_atomic(void **state)
{
	static const char *const good[] = {"CREATE TABLE later (x TEXT PRIMARY KEY) STRICT", NULL};
	static const char *const unnoted[] = {"DELETE FROM allocations", NULL};
	struct fixture *f = *state;
	const struct shk_ledger_options options = {.path = f->uri};
	struct shk_ledger_migration steps[32] = {0};
	const struct shk_ledger_schema next = {steps, shk_ledger_schema.version + 1};

	fixture_open(f);
	assert_ok(bind_pod(f, "a"), &err);
	replace(f, NULL);
	memcpy(steps, shk_ledger_schema.steps, (size_t)shk_ledger_schema.version * sizeof *steps);
	steps[next.version - 1].sql = unnoted;
	assert_int_equal(shk_ledger_open_schema(&options, &next, &f->ledger, &err), SHK_E_CORRUPT);
	steps[next.version - 1].sql = good;
	assert_ok(shk_ledger_open_schema(&options, &next, &f->ledger, &err), &err);
	assert_int_equal(fixture_state(f, "a"), SHK_ALLOC_BOUND);
	replace(f, NULL);
	assert_int_equal(fixture_try_open(f, &err), SHK_E_VERSION);
}

static void only_a_migration_may_exceed_the_timeouts(void **state)
{
	static const char *const slow[] = {"UPDATE meta SET schema = schema", NULL};
	struct fixture *f = *state;
	const struct shk_ledger_options options = {.path = f->uri, .timeout_ms = 1000};
	struct shk_ledger_migration steps[32] = {0};
	const struct shk_ledger_schema next = {steps, shk_ledger_schema.version + 1};

	fixture_open(f);
	replace(f, NULL);
	postgres_run(f->uri, "CREATE FUNCTION nap() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN "
			     "PERFORM pg_sleep(2.1); RETURN NEW; END$$");
	postgres_run(f->uri, "CREATE TRIGGER nap BEFORE UPDATE ON meta FOR EACH ROW "
			     "WHEN (OLD.schema = NEW.schema) EXECUTE FUNCTION nap()");
	memcpy(steps, shk_ledger_schema.steps, (size_t)shk_ledger_schema.version * sizeof *steps);
	steps[next.version - 1].sql = slow;
	assert_ok(shk_ledger_open_schema(&options, &next, &f->ledger, &err), &err);
	assert_int_equal(in_session(f, "SELECT current_setting('statement_timeout') = '2s'"), 1);
	shk_pg_send(f->ledger->pg, "%s", slow[0]);
	assert_int_equal(shk_pg_sync(f->ledger->pg, &err), SHK_E_UNAVAILABLE);
	assert_contains(err.text, "timeout while waiting");
}

static void a_lost_prepared_statement_names_the_pooler(void **state)
{
	struct fixture *f = *state;

	fixture_open(f);
	in_session(f, "DEALLOCATE ALL");
	assert_int_equal(bind_pod(f, "a"), SHK_E_UNAVAILABLE);
	assert_contains(err.text, "transaction pooler");
}

static void peek_and_sizes(void **state)
{
	struct fixture *f = *state;
	const struct shk_ledger_document *documents = NULL;
	struct shk_ledger *peek = NULL;
	struct shk_ledger_room room;
	size_t n = 0;

	assert_int_equal(shk_ledger_peek_open(fixture_location(f), &peek, &err), SHK_E_NOT_FOUND);
	fixture_open(f);
	write_history(f, 2);
	assert_ok(shk_ledger_peek_open(f->uri, &peek, &err), &err);
	assert_ok(shk_ledger_documents(peek, &f->arena, &documents, &n, &err), &err);
	assert_int_equal(n, 2);
	assert_ok(bind_pod(f, "a"), &err);
	shk_ledger_peek_close(peek);
	assert_ok(shk_ledger_room(f->ledger, NOW, &room, &err), &err);
	assert_true(room.day_bytes > 0 && shk_ledger_file_bytes(f->ledger) > 0);
}

static void no_error_shows_the_password(void **state)
{
	static const char *const around_address[][2] = {
	    {"postgres://shikiri:hunter@", "/x"},
	    {"postgresql://shikiri@", "/x?password=hunter"},
	    {"postgresql://", "/x?password=a&hunter"},
	    {"postgresql://", "/x?sslmode=disable?password=hunter"},
	    {"postgresql://", "/x&password=hunter"},
	    {"postgresql://u:hunter%zz@", "/x"},
	    {"postgresql://127.0.0.1:hunter/hunter@", "/x"},
	    {"postgresql://u:a@hunter@", "/x"},
	    {"postgresql://u:hunter@[", "/x"},
	    {"postgresql:/u:hunter@", "/x"},
	    {"jdbc:postgresql://u:hunter@", "/x"},
	    {"host=", " password=hunter"},
	};
	struct fixture *f = *state;
	const char *address = strchr(fixture_postgres(), '@') + 1;

	for (size_t i = 0; i < sizeof around_address / sizeof around_address[0]; i++) {
		const struct shk_ledger_options options = {
		    .path = shk_arena_printf(&f->arena, "%s%.*s%s", around_address[i][0],
					     (int)strcspn(address, "/"), address,
					     around_address[i][1])};

		assert_int_equal(shk_ledger_open(&options, &f->ledger, &err),
				 i < 2 ? SHK_E_UNAVAILABLE : SHK_E_CONFIG);
		assert_null(strstr(err.text, "hunter"));
	}
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, fixture_setup, fixture_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(a_takeover_fences_the_holder),
	    TEST(the_lease_is_checked_under_the_row_lock),
	    TEST(a_holder_frozen_in_a_pipeline_loses_the_lock),
	    TEST(a_frozen_session_times_out_and_does_not_block_a_reopen),
	    TEST(a_blocked_connect_is_abandoned),
	    TEST(a_read_only_database_is_unavailable),
	    TEST(a_cancelled_wait_for_a_standby_is_not_a_commit),
	    TEST(a_refused_write_rolls_back_the_cache_too),
	    TEST(triggers_refuse_changes_and_verify_reads_the_server),
	    TEST(round_trips_do_not_grow_with_the_batch),
	    TEST(migrations_are_atomic),
	    TEST(only_a_migration_may_exceed_the_timeouts),
	    TEST(a_lost_prepared_statement_names_the_pooler),
	    TEST(peek_and_sizes),
	    TEST(no_error_shows_the_password),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
