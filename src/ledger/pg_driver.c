/* pg_driver.c - the PostgreSQL driver.
 *
 * A batch reads each state row before and after it changes it, for the state hash. To save those
 * round trips, the driver keeps a write-through cache of the state tables in an in-memory SQLite
 * database. The cache cannot go stale, because only the holder of the epoch can commit. */
#include "pg.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#define CURSOR_ROWS 256
#define BIGINT_OID  20

struct statement {
	struct shk_pg *pg;
	char name[16];
	struct shk_stmt local; /* the same statement on the cache; it also describes the columns */
	bool writes_cache;
	bool is_cursor;
	int batch; /* rows of its next fetch, */
	int asked; /* and of its last */
	struct shk_buf key;
	PGresult *result;
	int row;
};

static enum shk_status begin(void *connection, struct shk_error *err)
{
	struct shk_pg *pg = connection;

	shk_pg_begin(pg);
	return shk_sqlite_driver.begin(pg->cache, err);
}

static enum shk_status commit(void *connection, struct shk_error *err)
{
	struct shk_pg *pg = connection;
	enum shk_status status = shk_pg_commit(pg, err);

	return status ? status : shk_sqlite_driver.commit(pg->cache, err);
}

static enum shk_status rollback(void *connection, struct shk_error *err)
{
	struct shk_pg *pg = connection;
	/* After a queued statement fails, the server skips everything up to the next sync. */
	bool is_fenced = shk_pg_sync(pg, err) == SHK_E_BUSY;
	enum shk_status status;

	shk_pg_discard(pg);
	shk_pg_send(pg, "ROLLBACK");
	status = shk_pg_sync(pg, err);
	if (is_fenced)
		return shk_error_set(err, SHK_E_BUSY, SHK_PG_FENCED);
	return status ? status : shk_sqlite_driver.rollback(pg->cache, err);
}

static enum shk_status flush(void *connection, struct shk_error *err)
{
	return shk_pg_sync(connection, err);
}

static enum shk_status exec(void *connection, const char *sql, struct shk_error *err)
{
	shk_pg_send_migration(connection, sql);
	return shk_pg_sync(connection, err);
}

/* A SQLite authorizer that clears *is_cached if the statement uses any but the state tables. */
static int note_table(void *is_cached, int action, const char *table, const char *, const char *,
		      const char *)
{
	if ((action == SQLITE_READ || action == SQLITE_INSERT || action == SQLITE_UPDATE ||
	     action == SQLITE_DELETE) &&
	    !shk_ledger_is_state_table(table))
		*(bool *)is_cached = false;
	return SQLITE_OK;
}

static struct statement *prepare_on_server(struct shk_pg *pg, const char *sql, bool is_cursor)
{
	struct statement *stmt = calloc(1, sizeof *stmt);
	struct shk_buf text = {0};

	if (!stmt)
		abort();
	stmt->pg = pg;
	stmt->is_cursor = is_cursor;
	stmt->batch = CURSOR_ROWS;
	(void)snprintf(stmt->name, sizeof stmt->name, "s%u", pg->n_prepared++);
	if (is_cursor)
		shk_buf_printf(&text, "DECLARE %s NO SCROLL CURSOR FOR ", stmt->name);
	shk_pg_translate(sql, &text);
	if (pg->conn)
		shk_pg_queued(pg, PQsendPrepare(pg->conn, stmt->name, text.data, 0, NULL));
	shk_buf_fini(&text);
	return stmt;
}

static enum shk_status prepare(void *connection, const char *sql, enum shk_stmt_mode mode,
			       struct shk_stmt *ret_stmt, struct shk_error *err)
{
	struct shk_pg *pg = connection;
	bool is_cached = mode == SHK_STMT_CACHED;
	struct statement *stmt;
	enum shk_status status;

	(void)sqlite3_set_authorizer(pg->cache, note_table, &is_cached); /* cannot fail */
	status = shk_sqlite_driver.prepare(pg->cache, sql, mode, ret_stmt, err);
	(void)sqlite3_set_authorizer(pg->cache, NULL, NULL);
	if (status || (is_cached && shk_column_count(ret_stmt) > 0))
		return status;
	stmt = prepare_on_server(pg, sql, mode == SHK_STMT_CURSOR);
	stmt->local = *ret_stmt;
	stmt->writes_cache = is_cached;
	*ret_stmt = (struct shk_stmt){&shk_postgres_driver, stmt};
	return SHK_OK;
}

/* Values and results are in binary format. The server infers bigint or bytea for each value. */
static void send_values(const struct statement *stmt, const struct shk_sql_value *values, size_t n)
{
	unsigned char numbers[SHK_SQL_MAX_VALUES][8];
	const char *data[SHK_SQL_MAX_VALUES] = {0};
	int lengths[SHK_SQL_MAX_VALUES] = {0};
	int formats[SHK_SQL_MAX_VALUES] = {0};

	assert(n <= SHK_SQL_MAX_VALUES);
	for (size_t i = 0; i < n; i++) {
		formats[i] = 1;
		if (values[i].type == SHK_SQL_INT) {
			for (int k = 0; k < 8; k++)
				numbers[i][k] =
				    (unsigned char)((uint64_t)values[i].number >> (56 - 8 * k));
			data[i] = (const char *)numbers[i];
			lengths[i] = 8;
		} else if (values[i].type != SHK_SQL_NULL) {
			data[i] = values[i].data;
			lengths[i] =
			    values[i].type == SHK_SQL_HASH ? SHK_SHA256_SIZE : (int)strlen(data[i]);
		}
	}
	if (stmt->pg->conn)
		shk_pg_queued(stmt->pg, PQsendQueryPrepared(stmt->pg->conn, stmt->name, (int)n,
							    data, lengths, formats, 1));
}

static const struct shk_buf *key_of(struct statement *stmt, const struct shk_sql_value *values,
				    size_t n)
{
	shk_buf_clear(&stmt->key);
	shk_ledger_row_text(&stmt->key, stmt->name);
	shk_ledger_row_values(&stmt->key, values, n);
	return &stmt->key;
}

static void prefetch(void *handle, const struct shk_sql_value *values, size_t n)
{
	struct statement *stmt = handle;

	send_values(stmt, values, n);
	(void)shk_pg_expect(stmt->pg, key_of(stmt, values, n)); /* start finds it */
}

static void end(void *handle)
{
	struct statement *stmt = handle;

	PQclear(stmt->result);
	stmt->result = NULL;
}

static void rewind_rows(void *handle)
{
	struct statement *stmt = handle;

	stmt->row = -1;
}

static void set_batch(void *handle, size_t rows)
{
	struct statement *stmt = handle;

	assert(rows > 0 && rows <= SHK_SQL_MAX_ROWS);
	stmt->batch = (int)rows;
}

static int columns(void *handle)
{
	const struct statement *stmt = handle;

	return shk_column_count(&stmt->local);
}

static enum shk_status fetch(struct statement *stmt, struct shk_error *err)
{
	end(stmt);
	rewind_rows(stmt);
	stmt->asked = stmt->batch;
	shk_pg_send(stmt->pg, "FETCH %d FROM %s", stmt->asked, stmt->name);
	return shk_pg_take(stmt->pg, shk_pg_expect(stmt->pg, NULL), &stmt->result, err);
}

static enum shk_status start(void *handle, const struct shk_sql_value *values, size_t n,
			     struct shk_error *err)
{
	struct statement *stmt = handle;
	struct shk_pg_reply *reply;

	assert(!stmt->result);
	rewind_rows(stmt);
	if (stmt->writes_cache && shk_stmt_run(&stmt->local, values, n, err))
		return err->status;
	if (stmt->is_cursor || columns(stmt) == 0) {
		send_values(stmt, values, n);
		stmt->asked = 0; /* a cursor fetches at its first row */
		return SHK_OK;
	}
	reply = shk_pg_find(stmt->pg, key_of(stmt, values, n));
	if (!reply) {
		send_values(stmt, values, n);
		reply = shk_pg_expect(stmt->pg, NULL);
	}
	return shk_pg_take(stmt->pg, reply, &stmt->result, err);
}

static enum shk_status next(void *handle, bool *ret_row, struct shk_error *err)
{
	struct statement *stmt = handle;

	if (stmt->is_cursor && stmt->row + 1 == stmt->asked && fetch(stmt, err))
		return err->status;
	*ret_row = stmt->result && ++stmt->row < PQntuples(stmt->result);
	if (stmt->is_cursor && !*ret_row)
		shk_pg_send(stmt->pg, "CLOSE %s", stmt->name);
	return SHK_OK;
}

static void finalize(void *handle)
{
	struct statement *stmt = handle;

	end(stmt);
	shk_stmt_finalize(&stmt->local);
	shk_buf_fini(&stmt->key);
	free(stmt);
}

static enum shk_sql_type type(void *handle, int column)
{
	const struct statement *stmt = handle;

	if (PQgetisnull(stmt->result, stmt->row, column))
		return SHK_SQL_NULL;
	if (PQftype(stmt->result, column) == BIGINT_OID)
		return SHK_SQL_INT;
	return shk_str_equals(sqlite3_column_decltype(stmt->local.handle, column), "BLOB")
		   ? SHK_SQL_HASH
		   : SHK_SQL_TEXT;
}

static int64_t number(void *handle, int column)
{
	const struct statement *stmt = handle;

	return shk_pg_decode(stmt->result, stmt->row, column);
}

static struct shk_sv bytes(void *handle, int column)
{
	const struct statement *stmt = handle;

	if (PQgetisnull(stmt->result, stmt->row, column))
		return (struct shk_sv){0};
	return (struct shk_sv){.data = PQgetvalue(stmt->result, stmt->row, column),
			       .len = (size_t)PQgetlength(stmt->result, stmt->row, column)};
}

/* libpq terminates binary values too. */
static const char *text_of(void *handle, int column)
{
	return bytes(handle, column).data;
}

const struct shk_driver shk_postgres_driver = {
    .begin = begin,
    .commit = commit,
    .rollback = rollback,
    .exec = exec,
    .prepare = prepare,
    .start = start,
    .next = next,
    .end = end,
    .finalize = finalize,
    .columns = columns,
    .type = type,
    .number = number,
    .text = text_of,
    .bytes = bytes,
    .flush = flush,
    .prefetch = prefetch,
    .rewind = rewind_rows,
    .set_batch = set_batch,
};
