/* pg_pipeline.c - queues statements, waits for their results, and classifies errors. */
#include "pg.h"

#include <poll.h>
#include <stdlib.h>
#include <string.h>

#include "shikiri/base/clock.h"

#define POLL_MS      50 /* poll does not see input that the TLS library has buffered */
#define MIGRATION_MS (3600 * 1000)

struct shk_pg_reply {
	struct shk_pg_reply *next;
	size_t position; /* among the queued statements, from 1 */
	struct shk_buf key;
	PGresult *result;
};

static void disconnect(struct shk_pg *pg)
{
	if (pg->conn)
		PQfinish(pg->conn);
	pg->conn = NULL;
}

void shk_pg_fail(struct shk_pg *pg, const char *cause)
{
	struct shk_buf line = {0};

	shk_buf_puts(&line, "ledger database is unavailable:");
	for (; *cause; cause += strspn(cause, "\n\t")) {
		size_t len = strcspn(cause, "\n\t");

		shk_buf_putc(&line, ' ');
		shk_buf_add(&line, cause, len);
		cause += len;
	}
	(void)shk_error_set(&pg->fatal, SHK_E_UNAVAILABLE, "%s", line.data);
	shk_buf_fini(&line);
	disconnect(pg);
}

/* The error's detail is left out, because it quotes rows. */
static enum shk_status classify(struct shk_pg *pg, const PGresult *result, struct shk_error *err)
{
	static const struct {
		const char *sqlstate; /* a prefix */
		enum shk_status status;
		const char *text;
	} codes[] = {
	    {"23", SHK_E_CONFLICT, "refused a write"},
	    {"3F", SHK_E_CONFIG, "has no usable schema in its search_path"},
	    {"42501", SHK_E_PERMISSION, "denied access"},
	    {"42", SHK_E_CORRUPT, "has an unexpected schema"},
	    {"53100", SHK_E_FULL, "has no space left"},
	    {"54", SHK_E_LIMIT, "refused a value as too large"},
	    {"55006", SHK_E_BUSY, "refused a write"},
	    {"55P03", SHK_E_UNAVAILABLE, "is locked by another session"},
	    {"XX001", SHK_E_CORRUPT, "is damaged"},
	    {"XX002", SHK_E_CORRUPT, "is damaged"},
	};
	const char *sqlstate = PQresultErrorField(result, PG_DIAG_SQLSTATE);
	const char *message = PQresultErrorField(result, PG_DIAG_MESSAGE_PRIMARY);

	pg->lock_timed_out = shk_str_equals(sqlstate, "55P03");
	/* A prepared statement exists already, or is missing: this is another client's session. */
	if (shk_str_equals(sqlstate, "42P05") || shk_str_equals(sqlstate, "26000")) {
		shk_pg_fail(pg, SHK_PG_POOLED);
		return SHK_E_UNAVAILABLE;
	}
	if (!message)
		message = PQresultErrorMessage(result);
	for (size_t i = 0; sqlstate && i < sizeof codes / sizeof codes[0]; i++) {
		if (shk_str_starts(sqlstate, codes[i].sqlstate))
			return shk_error_set(err, codes[i].status, "ledger database %s (%s)",
					     codes[i].text, message);
	}
	shk_pg_fail(pg, message);
	return SHK_E_UNAVAILABLE;
}

void shk_pg_queued(struct shk_pg *pg, int is_sent)
{
	pg->n_queued++;
	if (!is_sent)
		shk_pg_fail(pg, PQerrorMessage(pg->conn));
}

void shk_pg_send(struct shk_pg *pg, const char *fmt, ...)
{
	struct shk_arena arena = {0};
	const char *sql;
	va_list args;

	va_start(args, fmt);
	sql = shk_arena_vprintf(&arena, fmt, args);
	va_end(args);
	if (pg->conn)
		shk_pg_queued(pg, PQsendQueryParams(pg->conn, sql, 0, NULL, NULL, NULL, NULL, 1));
	shk_arena_fini(&arena);
}

/* Returns when PQgetResult will not block. false: the connection is closed. */
static bool await_result(struct shk_pg *pg, int64_t deadline_ms)
{
	while (pg->conn && PQisBusy(pg->conn)) {
		int unsent = PQflush(pg->conn);
		struct pollfd socket = {.fd = PQsocket(pg->conn),
					.events = unsent ? POLLIN | POLLOUT : POLLIN};

		if (unsent >= 0 && PQisBusy(pg->conn))
			(void)poll(&socket, 1, POLL_MS); /* the read reports any failure */
		if (unsent < 0 || !PQconsumeInput(pg->conn))
			shk_pg_fail(pg, PQerrorMessage(pg->conn));
		else if (PQisBusy(pg->conn) && shk_clock_boot_ms() >= deadline_ms)
			shk_pg_fail(pg, "timeout while waiting for the server");
	}
	return pg->conn != NULL;
}

static void deliver(struct shk_pg *pg, size_t position, PGresult *result)
{
	if (!pg->awaited || pg->awaited->position != position) {
		PQclear(result);
		return;
	}
	pg->awaited->result = result;
	pg->awaited = pg->awaited->next;
}

enum shk_status shk_pg_sync(struct shk_pg *pg, struct shk_error *err)
{
	/* A large batch gets one more millisecond per statement. */
	int64_t deadline_ms =
	    shk_clock_boot_ms() + pg->timeout_ms + pg->extra_ms + (int64_t)pg->n_queued;
	ExecStatusType kind = PGRES_COMMAND_OK;
	enum shk_status status = SHK_OK;
	size_t position = 1;

	pg->lock_timed_out = false;
	if (pg->conn)
		shk_pg_queued(pg, PQpipelineSync(pg->conn));
	while (kind != PGRES_PIPELINE_SYNC && await_result(pg, deadline_ms)) {
		PGresult *result = PQgetResult(pg->conn);

		if (!result) { /* follows the result of each statement */
			if (++position > pg->n_queued)
				shk_pg_fail(pg, PQerrorMessage(pg->conn));
			continue;
		}
		kind = PQresultStatus(result);
		if (!status && kind != PGRES_COMMAND_OK && kind != PGRES_TUPLES_OK &&
		    kind != PGRES_PIPELINE_SYNC)
			status = classify(pg, result, err);
		deliver(pg, position, result);
	}
	pg->n_queued = 0;
	if (!pg->conn) {
		*err = pg->fatal;
		status = SHK_E_UNAVAILABLE;
	}
	if (status)
		shk_pg_discard(pg);
	return status;
}

void shk_pg_extend_timeouts(struct shk_pg *pg)
{
	pg->extra_ms = MIGRATION_MS;
	shk_pg_send(pg, "SET LOCAL statement_timeout = %d", MIGRATION_MS);
}

/* If the wait for a synchronous standby is cancelled, COMMIT succeeds with only a warning. */
enum shk_status shk_pg_commit(struct shk_pg *pg, struct shk_error *err)
{
	enum shk_status status;

	pg->warning[0] = '\0';
	shk_pg_send(pg, "COMMIT");
	status = shk_pg_sync(pg, err);
	pg->extra_ms = 0;
	if (status || !pg->warning[0])
		return status;
	shk_pg_fail(pg, pg->warning);
	return shk_pg_sync(pg, err);
}

struct shk_pg_reply *shk_pg_expect(struct shk_pg *pg, const struct shk_buf *key)
{
	struct shk_pg_reply *reply = calloc(1, sizeof *reply);

	if (!reply)
		abort();
	reply->position = pg->n_queued;
	if (key)
		shk_buf_add(&reply->key, key->data, key->len);
	*(pg->replies ? &pg->last_reply->next : &pg->replies) = reply;
	pg->last_reply = reply;
	if (!pg->awaited)
		pg->awaited = reply;
	return reply;
}

struct shk_pg_reply *shk_pg_find(const struct shk_pg *pg, const struct shk_buf *key)
{
	for (struct shk_pg_reply *reply = pg->replies; reply; reply = reply->next) {
		if (reply->key.len == key->len && memcmp(reply->key.data, key->data, key->len) == 0)
			return reply;
	}
	return NULL;
}

static void discard_before(struct shk_pg *pg, const struct shk_pg_reply *end)
{
	while (pg->replies && pg->replies != end) {
		struct shk_pg_reply *reply = pg->replies;

		pg->replies = reply->next;
		PQclear(reply->result);
		shk_buf_fini(&reply->key);
		free(reply);
	}
}

void shk_pg_discard(struct shk_pg *pg)
{
	discard_before(pg, NULL);
	pg->awaited = NULL;
}

enum shk_status shk_pg_take(struct shk_pg *pg, struct shk_pg_reply *reply, PGresult **ret_result,
			    struct shk_error *err)
{
	enum shk_status status = reply->result ? SHK_OK : shk_pg_sync(pg, err);

	if (status)
		return status;
	*ret_result = reply->result;
	reply->result = NULL;
	discard_before(pg, reply->next);
	return SHK_OK;
}

int64_t shk_pg_decode(const PGresult *result, int row, int column)
{
	const unsigned char *bytes = (const unsigned char *)PQgetvalue(result, row, column);
	int len = PQgetlength(result, row, column);
	uint64_t number = 0;

	for (int i = 0; i < len; i++)
		number = number << 8 | bytes[i];
	return (int64_t)number;
}

enum shk_status shk_pg_number(struct shk_pg *pg, int64_t *ret_number, struct shk_error *err)
{
	PGresult *result = NULL;
	enum shk_status status = shk_pg_take(pg, shk_pg_expect(pg, NULL), &result, err);

	if (!status)
		*ret_number = PQntuples(result) > 0 ? shk_pg_decode(result, 0, 0) : 0;
	PQclear(result);
	return status;
}
