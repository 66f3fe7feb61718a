/* sqlite_driver.c - the SQLite driver, and one-off statements on a SQLite connection. */
#include "ledger_priv.h"

#include <assert.h>

struct code {
	int rc;
	enum shk_status status;
	const char *text;
};

static const struct code codes[] = {
    {SQLITE_FULL, SHK_E_FULL, "has no space left"},
    {SQLITE_CONSTRAINT, SHK_E_CONFLICT, "refused a write"},
    {SQLITE_BUSY, SHK_E_BUSY, "is held by another process"},
    {SQLITE_LOCKED, SHK_E_BUSY, "is held by another process"},
    {SQLITE_CORRUPT, SHK_E_CORRUPT, "is damaged"},
    {SQLITE_ERROR, SHK_E_CORRUPT, "has an unexpected schema"},
    {SQLITE_NOTADB, SHK_E_CORRUPT, "is not a database"},
    {SQLITE_READONLY, SHK_E_PERMISSION, "is not writable"},
    {SQLITE_PERM, SHK_E_PERMISSION, "denied access"},
    {SQLITE_CANTOPEN, SHK_E_PERMISSION, "can't be opened"},
    {SQLITE_TOOBIG, SHK_E_LIMIT, "refused a value as too large"},
};

enum shk_status shk_ledger_sql_error(sqlite3 *db, int rc, struct shk_error *err)
{
	const char *detail = db ? sqlite3_errmsg(db) : sqlite3_errstr(rc);

	for (size_t i = 0; i < sizeof(codes) / sizeof(codes[0]); i++)
		if (codes[i].rc == (rc & 0xff))
			return shk_error_set(err, codes[i].status, "ledger %s (%s)", codes[i].text,
					     detail);
	return shk_error_set(err, SHK_E_IO, "ledger failed: %s (code %d)", detail, rc);
}

enum shk_status shk_ledger_sql_exec(sqlite3 *db, const char *sql, struct shk_error *err)
{
	int rc = sqlite3_exec(db, sql, NULL, NULL, NULL);

	return rc == SQLITE_OK ? SHK_OK : shk_ledger_sql_error(db, rc, err);
}

enum shk_status shk_ledger_sql_query(sqlite3 *db, const char *sql, struct shk_arena *arena,
				     const char **ret_text, struct shk_error *err)
{
	sqlite3_stmt *stmt = NULL;
	const char *text = "";
	enum shk_status status = SHK_OK;
	int rc = sqlite3_prepare_v2(db, sql, -1, &stmt, NULL);

	if (rc == SQLITE_OK)
		rc = sqlite3_step(stmt);
	if (rc == SQLITE_ROW)
		text = shk_arena_strdup(
		    arena, shk_ledger_sql_column(&(struct shk_stmt){&shk_sqlite_driver, stmt}, 0));
	else if (rc != SQLITE_DONE)
		status = shk_ledger_sql_error(db, rc, err);
	(void)sqlite3_finalize(stmt); /* repeats the step's code */
	if (status == SHK_OK)
		*ret_text = text;
	return status;
}

enum shk_status shk_ledger_sql_number(sqlite3 *db, const char *sql, int64_t *ret_number,
				      struct shk_error *err)
{
	sqlite3_stmt *stmt = NULL;
	enum shk_status status = SHK_OK;
	int rc = sqlite3_prepare_v2(db, sql, -1, &stmt, NULL);

	if (rc == SQLITE_OK)
		rc = sqlite3_step(stmt);
	if (rc == SQLITE_ROW)
		*ret_number = sqlite3_column_int64(stmt, 0);
	else
		status = shk_ledger_sql_error(db, rc, err);
	(void)sqlite3_finalize(stmt); /* repeats the step's code */
	return status;
}

enum shk_status shk_ledger_sql_each(sqlite3 *db, const char *sql, shk_sql_visitor *visit,
				    void *context, struct shk_error *err)
{
	sqlite3_stmt *stmt = NULL;
	enum shk_status status = SHK_OK;
	int rc = sqlite3_prepare_v2(db, sql, -1, &stmt, NULL);

	while (status == SHK_OK && (rc == SQLITE_OK || rc == SQLITE_ROW)) {
		rc = sqlite3_step(stmt);
		if (rc == SQLITE_ROW)
			status = visit(context, &(struct shk_stmt){&shk_sqlite_driver, stmt}, err);
	}
	if (status == SHK_OK && rc != SQLITE_DONE)
		status = shk_ledger_sql_error(db, rc, err);
	(void)sqlite3_finalize(stmt); /* repeats the step's code */
	return status;
}

static enum shk_status exec(void *db, const char *sql, struct shk_error *err)
{
	return shk_ledger_sql_exec(db, sql, err);
}

static enum shk_status begin(void *db, struct shk_error *err)
{
	return exec(db, "BEGIN IMMEDIATE", err);
}

static enum shk_status commit(void *db, struct shk_error *err)
{
	return exec(db, "COMMIT", err);
}

/* SQLite rolls back by itself after some failures. */
static enum shk_status rollback(void *db, struct shk_error *err)
{
	return sqlite3_get_autocommit(db) ? SHK_OK : exec(db, "ROLLBACK", err);
}

/* The mode does not matter, because every SQLite statement is a direct cursor. */
static enum shk_status prepare(void *db, const char *sql, enum shk_stmt_mode,
			       struct shk_stmt *ret_stmt, struct shk_error *err)
{
	sqlite3_stmt *stmt = NULL;
	int rc = sqlite3_prepare_v3(db, sql, -1, SQLITE_PREPARE_PERSISTENT, &stmt, NULL);

	if (rc != SQLITE_OK)
		return shk_ledger_sql_error(db, rc, err);
	*ret_stmt = (struct shk_stmt){&shk_sqlite_driver, stmt};
	return SHK_OK;
}

static int bind_value(sqlite3_stmt *stmt, int index, const struct shk_sql_value *value)
{
	switch (value->type) {
	case SHK_SQL_INT:
		return sqlite3_bind_int64(stmt, index, value->number);
	case SHK_SQL_TEXT:
		return sqlite3_bind_text(stmt, index, value->data, -1, SQLITE_STATIC);
	case SHK_SQL_HASH:
		return sqlite3_bind_blob(stmt, index, value->data, SHK_SHA256_SIZE, SQLITE_STATIC);
	case SHK_SQL_NULL:
		break;
	}
	return sqlite3_bind_null(stmt, index);
}

static enum shk_status start(void *stmt, const struct shk_sql_value *values, size_t n,
			     struct shk_error *err)
{
	assert(n == (size_t)sqlite3_bind_parameter_count(stmt));
	assert(!sqlite3_stmt_busy(stmt));
	for (size_t i = 0; i < n; i++) {
		int rc = bind_value(stmt, (int)i + 1, &values[i]);

		if (rc != SQLITE_OK)
			return shk_ledger_sql_error(sqlite3_db_handle(stmt), rc, err);
	}
	return SHK_OK;
}

static enum shk_status next(void *stmt, bool *ret_row, struct shk_error *err)
{
	int rc = sqlite3_step(stmt);

	if (rc != SQLITE_ROW && rc != SQLITE_DONE)
		return shk_ledger_sql_error(sqlite3_db_handle(stmt), rc, err);
	*ret_row = rc == SQLITE_ROW;
	return SHK_OK;
}

static void end(void *stmt)
{
	(void)sqlite3_reset(stmt); /* repeats the step's code */
	(void)sqlite3_clear_bindings(stmt);
}

static void finalize(void *stmt)
{
	(void)sqlite3_finalize(stmt); /* repeats the last step's code */
}

static int columns(void *stmt)
{
	return sqlite3_column_count(stmt);
}

static enum shk_sql_type type(void *stmt, int column)
{
	switch (sqlite3_column_type(stmt, column)) {
	case SQLITE_INTEGER:
		return SHK_SQL_INT;
	case SQLITE_TEXT:
		return SHK_SQL_TEXT;
	case SQLITE_BLOB:
		return SHK_SQL_HASH;
	default: /* the STRICT tables hold no reals */
		return SHK_SQL_NULL;
	}
}

static int64_t number(void *stmt, int column)
{
	return sqlite3_column_int64(stmt, column);
}

/* Reading a blob as text would change its type. The length is valid only after the data is read. */
static struct shk_sv bytes(void *stmt, int column)
{
	const void *data = sqlite3_column_type(stmt, column) == SQLITE_BLOB
			       ? sqlite3_column_blob(stmt, column)
			       : sqlite3_column_text(stmt, column);

	return (struct shk_sv){.data = data, .len = (size_t)sqlite3_column_bytes(stmt, column)};
}

static const char *text_of(void *stmt, int column)
{
	return (const char *)sqlite3_column_text(stmt, column);
}

const struct shk_driver shk_sqlite_driver = {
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
};
