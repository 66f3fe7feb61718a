/* pg_connect.c - connects to PostgreSQL within a deadline, and configures the session.
 *
 * Only libpq's blocking connect moves on to the next host after a timeout, and no libpq call
 * limits name resolution. The connect therefore runs in a thread that the caller can abandon. */
#include "pg.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "shikiri/base/file.h"
#include "shikiri/base/lock.h"
#include "shikiri/base/thread.h"
#include "uri.h"

#define DEFAULT_TIMEOUT_MS   5000
#define SECOND_CLIENT_MS     1000
#define MAX_CONNECT_S        60
#define MAX_PARAMETERS       13
#define MAX_CREDENTIAL_BYTES 16384
#define CREDENTIALS          "SHIKIRI_PG_CREDENTIALS"

struct attempt {
	pthread_mutex_t mutex;
	pthread_cond_t finished;
	struct shk_arena arena;
	const char *keys[MAX_PARAMETERS + 1];
	const char *values[MAX_PARAMETERS + 1];
	size_t n;
	PGconn *conn;
	bool is_abandoned; /* the thread frees the attempt */
};

static struct attempt *attempt_new(void)
{
	struct attempt *attempt = calloc(1, sizeof *attempt);

	if (!attempt || pthread_mutex_init(&attempt->mutex, NULL))
		abort();
	shk_condition_init(&attempt->finished);
	return attempt;
}

static void attempt_free(struct attempt *attempt)
{
	(void)pthread_cond_destroy(&attempt->finished);
	(void)pthread_mutex_destroy(&attempt->mutex);
	shk_arena_fini(&attempt->arena);
	free(attempt);
}

static void *attempt_run(void *context)
{
	struct attempt *attempt = context;
	PGconn *conn;
	bool is_abandoned;

	shk_thread_set_name("pg-connect");
	conn = PQconnectdbParams(attempt->keys, attempt->values, 1);
	if (!conn)
		abort(); /* out of memory */
	shk_lock(&attempt->mutex);
	attempt->conn = conn;
	is_abandoned = attempt->is_abandoned;
	(void)pthread_cond_signal(&attempt->finished);
	shk_unlock(&attempt->mutex);
	if (is_abandoned) {
		PQfinish(conn);
		attempt_free(attempt);
	}
	return NULL;
}

/* Consumes the attempt. NULL after a timeout. */
static PGconn *attempt_wait(struct attempt *attempt, long seconds)
{
	struct timespec deadline;
	pthread_t thread;
	PGconn *conn;
	int rc = 0;

	if (clock_gettime(CLOCK_MONOTONIC, &deadline) ||
	    pthread_create(&thread, NULL, attempt_run, attempt)) {
		attempt_free(attempt);
		return NULL;
	}
	deadline.tv_sec += seconds;
	shk_lock(&attempt->mutex);
	while (!attempt->conn && rc == 0)
		rc = pthread_cond_timedwait(&attempt->finished, &attempt->mutex, &deadline);
	conn = attempt->conn;
	attempt->is_abandoned = !conn;
	shk_unlock(&attempt->mutex);
	if (!conn) {
		(void)pthread_detach(thread);
		return NULL;
	}
	(void)pthread_join(thread, NULL);
	attempt_free(attempt);
	return conn;
}

/* A later parameter overrides an earlier one. */
static void add(struct attempt *attempt, const char *key, const char *value)
{
	attempt->keys[attempt->n] = key;
	attempt->values[attempt->n++] = shk_arena_strdup(&attempt->arena, value);
}

/* From the URI, else from libpq's environment variables, else the fallback. */
static const char *setting(struct attempt *attempt, const PQconninfoOption *uri, const char *key,
			   const char *fallback)
{
	PQconninfoOption *defaults = PQconndefaults();
	const char *value = shk_uri_option(uri, key);

	if (!*value && defaults)
		value = shk_uri_option(defaults, key);
	value = shk_arena_strdup(&attempt->arena, *value ? value : fallback);
	PQconninfoFree(defaults);
	return value;
}

static enum shk_status add_file(struct attempt *attempt, const char *directory, const char *key,
				struct shk_error *err)
{
	struct shk_buf value = {0};
	enum shk_status status =
	    shk_file_read(shk_arena_printf(&attempt->arena, "%s/%s", directory, key),
			  MAX_CREDENTIAL_BYTES, &value, err);

	if (status)
		return shk_error_wrap(err, CREDENTIALS);
	add(attempt, key, value.data);
	shk_buf_fini(&value);
	return SHK_OK;
}

/* Reads a mounted Secret, which kubelet updates after a rotation. libpq's password file cannot be
 * one: it has a format of its own, and its group must not be able to read it. */
static enum shk_status add_credentials(struct attempt *attempt, struct shk_error *err)
{
	const char *directory = getenv(CREDENTIALS); /* NOLINT(concurrency-mt-unsafe): never set */
	enum shk_status status;

	if (!directory || !*directory)
		return SHK_OK;
	status = add_file(attempt, directory, "user", err);
	if (status)
		return status;
	status = add_file(attempt, directory, "password", err);
	return status == SHK_E_NOT_FOUND ? SHK_OK : status;
}

/* Consumes the attempt. */
static PGconn *dial(struct attempt *attempt, const struct shk_pg *pg, const PQconninfoOption *uri,
		    const PGconn *same_server)
{
	const char *connect_timeout = setting(attempt, uri, "connect_timeout", "2");
	long host_s = strtol(connect_timeout, NULL, 10);
	long total_s;

	if (host_s < 0 || host_s > MAX_CONNECT_S)
		host_s = MAX_CONNECT_S;
	total_s = (pg->timeout_ms + 999) / 1000 + host_s;
	for (const char *at = setting(attempt, uri, "host", ""); *at; at++)
		total_s += *at == ',' ? host_s : 0;
	add(attempt, "connect_timeout", connect_timeout);
	add(attempt, "target_session_attrs", "read-write");
	add(attempt, "fallback_application_name", "shikirid");
	add(attempt, "tcp_user_timeout", "8000");
	/* These end the long wait for a migration if the server vanishes. */
	add(attempt, "keepalives_idle", "4");
	add(attempt, "keepalives_interval", "1");
	add(attempt, "keepalives_count", "4");
	add(attempt, "dbname", pg->uri);
	if (same_server) {
		add(attempt, "host", PQhost(same_server));
		add(attempt, "hostaddr", PQhostaddr(same_server));
		add(attempt, "port", PQport(same_server));
	}
	return attempt_wait(attempt, total_s);
}

static void keep_warning(void *context, const char *message)
{
	struct shk_pg *pg = context;

	(void)snprintf(pg->warning, sizeof pg->warning, "%s", message);
}

static void configure(struct shk_pg *pg)
{
	static const char *const settings[] = {
	    /* A frozen or unreachable daemon loses its locks well before its Lease expires. */
	    "idle_in_transaction_session_timeout = '5s'",
	    "lock_timeout = '3s'",
	    "tcp_user_timeout = '8s'",
	    "tcp_keepalives_idle = 4",
	    "tcp_keepalives_interval = 1",
	    "tcp_keepalives_count = 4",
	    /* The ledger depends on these, whatever the server's defaults are. */
	    "idle_session_timeout = 0",
	    "client_min_messages = warning",
	    "default_transaction_isolation = 'read committed'",
	    /* Queries follow an index. A plan made for an empty table must suit a large one. */
	    "plan_cache_mode = force_generic_plan",
	    "enable_seqscan = off",
	    "enable_bitmapscan = off",
	    "enable_sort = off",
	    "jit = off",
	};

	(void)PQsetNoticeProcessor(pg->conn, keep_warning, pg);
	for (size_t i = 0; i < sizeof settings / sizeof settings[0]; i++)
		shk_pg_send(pg, "SET %s", settings[i]);
	shk_pg_send(pg, "SET statement_timeout = %d", 2 * pg->timeout_ms);
	shk_pg_send(pg, "SELECT set_config('synchronous_commit', CASE "
			"current_setting('synchronous_commit') WHEN 'remote_apply' "
			"THEN 'remote_apply' ELSE 'on' END, false)");
}

static bool ends_with_space(const char *text)
{
	return text && *text && strchr(" \t\r\n", text[strlen(text) - 1]);
}

/* A Secret made from a file often ends with a newline. It is not removed, because the role may have
 * been created from the same Secret. */
static void fail_to_connect(struct shk_pg *pg)
{
	struct shk_buf cause = {0};

	if (PQconnectionUsedPassword(pg->conn) && ends_with_space(PQpass(pg->conn)))
		shk_buf_puts(&cause, "the password ends with white space; ");
	if (ends_with_space(PQuser(pg->conn)))
		shk_buf_puts(&cause, "the user ends with white space; ");
	shk_buf_puts(&cause, PQerrorMessage(pg->conn));
	shk_pg_fail(pg, cause.data);
	shk_buf_fini(&cause);
}

static void start_session(struct shk_pg *pg, const PQconninfoOption *uri, const PGconn *same_server)
{
	struct attempt *attempt = attempt_new();
	struct shk_error err;

	if (add_credentials(attempt, &err)) {
		attempt_free(attempt);
		shk_pg_fail(pg, err.text);
		return;
	}
	pg->conn = dial(attempt, pg, uri, same_server);
	if (!pg->conn)
		shk_pg_fail(pg, "timeout while resolving the host name or connecting");
	else if (PQstatus(pg->conn) != CONNECTION_OK || PQsetnonblocking(pg->conn, 1) != 0 ||
		 !PQenterPipelineMode(pg->conn))
		fail_to_connect(pg);
	else if (PQserverVersion(pg->conn) < 140000)
		shk_pg_fail(pg, "PostgreSQL 14 or later is required");
}

/* The server process that runs the next transaction; 0 after a failure. */
static int64_t backend_pid(struct shk_pg *pg)
{
	struct shk_error ignored; /* the next sync repeats a connection's failure */
	int64_t pid = 0;

	shk_pg_send(pg, "SELECT pg_backend_pid()::bigint");
	return shk_pg_number(pg, &pid, &ignored) ? 0 : pid;
}

/* A pooler announces a process ID of its own. In transaction mode it then moves this client to
 * another process, or gives this client's process to the next one. In a full session pool, that
 * client times out. */
static bool is_transaction_pooled(struct shk_pg *pg, const PQconninfoOption *uri)
{
	struct shk_pg second = {.uri = pg->uri, .timeout_ms = SECOND_CLIENT_MS};
	int64_t pid = backend_pid(pg);
	int64_t next_pid;
	bool is_shared;

	if (pid == 0 || pid == PQbackendPID(pg->conn))
		return false;
	next_pid = backend_pid(pg);
	if (next_pid != pid)
		return next_pid != 0;
	start_session(&second, uri, pg->conn);
	is_shared = backend_pid(&second) == pid;
	if (second.conn)
		PQfinish(second.conn);
	return is_shared;
}

enum shk_status shk_pg_connect(const struct shk_pg_options *options, struct shk_pg **ret_pg,
			       struct shk_error *err)
{
	PQconninfoOption *uri = shk_uri_parse(options->uri);
	struct shk_pg *pg;
	enum shk_status status;

	if (!uri)
		return shk_error_set(err, SHK_E_CONFIG,
				     "expected postgresql://USER@HOST:PORT/DATABASE with libpq's "
				     "parameters; percent-encode special characters");
	pg = calloc(1, sizeof *pg);
	if (!pg)
		abort();
	pg->uri = strdup(options->uri);
	if (!pg->uri)
		abort();
	pg->timeout_ms = options->timeout_ms > 0 ? options->timeout_ms : DEFAULT_TIMEOUT_MS;
	start_session(pg, uri, options->same_server);
	/* Before any setting, which would leak to the pool's other clients. */
	if (is_transaction_pooled(pg, uri))
		shk_pg_fail(pg, SHK_PG_POOLED);
	PQconninfoFree(uri);
	if (pg->conn)
		configure(pg);
	status = shk_pg_sync(pg, err);
	if (!status && options->schema)
		status = shk_ledger_schema_reference(options->schema, options->schema->version,
						     &pg->cache, err);
	if (status)
		shk_pg_close(pg);
	else
		*ret_pg = pg;
	return status;
}

void shk_pg_close(struct shk_pg *pg)
{
	if (!pg)
		return;
	shk_pg_discard(pg);
	if (pg->conn)
		PQfinish(pg->conn);
	(void)sqlite3_close(pg->cache); /* all statements are finalized */
	free(pg->uri);
	free(pg);
}

enum shk_status shk_ledger_probe(const char *uri, int timeout_ms, struct shk_error *err)
{
	const struct shk_pg_options options = {.uri = uri, .timeout_ms = timeout_ms};
	struct shk_pg *pg = NULL;
	int64_t is_read_only = 0;
	enum shk_status status = shk_pg_connect(&options, &pg, err);

	if (status)
		return status;
	/* The URI may override target_session_attrs. */
	shk_pg_send(pg, "SELECT current_setting('transaction_read_only')::boolean");
	status = shk_pg_number(pg, &is_read_only, err);
	shk_pg_close(pg);
	return is_read_only ? shk_error_set(err, SHK_E_UNAVAILABLE, "ledger database is read-only")
			    : status;
}
