/* sql.c - runs the statements of statements.h through the ledger's driver. */
#include "ledger_priv.h"

#include <assert.h>
#include <string.h>

static const char *const statement_text[SHK_SQL_COUNT] = {
#define X(id, sql) [SHK_SQL_##id] = (sql),
    SHK_SQL_STATEMENTS(X)
#undef X
};

enum shk_status shk_stmt_run(const struct shk_stmt *stmt, const struct shk_sql_value *values,
			     size_t n, struct shk_error *err)
{
	bool row = false;
	enum shk_status status = stmt->driver->start(stmt->handle, values, n, err);

	if (status == SHK_OK)
		status = stmt->driver->next(stmt->handle, &row, err);
	assert(!row);
	stmt->driver->end(stmt->handle);
	return status;
}

void shk_stmt_finalize(struct shk_stmt *stmt)
{
	if (stmt->driver)
		stmt->driver->finalize(stmt->handle);
	*stmt = (struct shk_stmt){0};
}

enum shk_status shk_ledger_sql_prepare_one(struct shk_ledger *ledger, enum shk_sql id,
					   enum shk_stmt_mode mode, struct shk_error *err)
{
	return ledger->store.driver->prepare(ledger->store.connection, statement_text[id], mode,
					     &ledger->stmts[id], err);
}

/* Verification scans the state tables, and must see what is stored. */
static enum shk_stmt_mode mode_of(enum shk_sql id)
{
	for (size_t i = 0; i < SHK_STATE_COUNT; i++) {
		if (shk_ledger_state_tables[i].scan == id)
			return SHK_STMT_DIRECT;
	}
	return SHK_STMT_CACHED;
}

enum shk_status shk_ledger_sql_prepare(struct shk_ledger *ledger, struct shk_error *err)
{
	enum shk_status status = SHK_OK;

	for (enum shk_sql id = 0; !status && id < SHK_SQL_COUNT; id++)
		status = shk_ledger_sql_prepare_one(ledger, id, mode_of(id), err);
	return status;
}

void shk_ledger_sql_finalize(struct shk_ledger *ledger)
{
	for (int id = 0; id < SHK_SQL_COUNT; id++)
		shk_stmt_finalize(&ledger->stmts[id]);
}

enum shk_status shk_ledger_sql_start(struct shk_ledger *ledger, enum shk_sql id,
				     const struct shk_sql_value *values, size_t n,
				     struct shk_stmt **ret_stmt, struct shk_error *err)
{
	struct shk_stmt *stmt = &ledger->stmts[id];
	enum shk_status status = shk_ledger_readable(ledger, err);

	if (status == SHK_OK)
		status = stmt->driver->start(stmt->handle, values, n, err);
	if (status == SHK_OK)
		*ret_stmt = stmt;
	else
		shk_ledger_sql_end(stmt);
	return shk_ledger_sql_note(ledger, status, err);
}

enum shk_status shk_ledger_sql_next(struct shk_ledger *ledger, struct shk_stmt *stmt, bool *ret_row,
				    struct shk_error *err)
{
	enum shk_status status = stmt->driver->next(stmt->handle, ret_row, err);

	if (status != SHK_OK || !*ret_row)
		shk_ledger_sql_end(stmt);
	return shk_ledger_sql_note(ledger, status, err);
}

void shk_ledger_sql_end(struct shk_stmt *stmt)
{
	stmt->driver->end(stmt->handle);
}

enum shk_status shk_ledger_sql_first(struct shk_ledger *ledger, enum shk_sql id,
				     const struct shk_sql_value *values, size_t n,
				     struct shk_stmt **ret_stmt, struct shk_error *err)
{
	struct shk_stmt *stmt = NULL;
	bool row = false;
	enum shk_status status = shk_ledger_sql_start(ledger, id, values, n, &stmt, err);

	if (status == SHK_OK)
		status = shk_ledger_sql_next(ledger, stmt, &row, err);
	if (status == SHK_OK)
		*ret_stmt = row ? stmt : NULL;
	return status;
}

enum shk_status shk_ledger_sql_run(struct shk_ledger *ledger, enum shk_sql id,
				   const struct shk_sql_value *values, size_t n,
				   struct shk_error *err)
{
	return shk_ledger_sql_note(ledger, shk_stmt_run(&ledger->stmts[id], values, n, err), err);
}

enum shk_status shk_ledger_sql_bound(struct shk_ledger *ledger, enum shk_sql sizes,
				     struct shk_sql_value *values, size_t n, struct shk_error *err)
{
	struct shk_stmt *stmt = NULL;
	bool has_row = true;
	int64_t n_rows = 0;

	if (shk_ledger_sql_start(ledger, sizes, values, n, &stmt, err))
		return err->status;
	for (int64_t bytes = 0; bytes < SHK_SQL_MAX_BYTES; n_rows++) {
		enum shk_status status = shk_ledger_sql_next(ledger, stmt, &has_row, err);

		if (status || !has_row)
			return status;
		bytes += shk_column_int(stmt, 0);
	}
	shk_ledger_sql_end(stmt);
	values[n - 1] = shk_sql_int(n_rows);
	return SHK_OK;
}

void shk_ledger_sql_prefetch(struct shk_ledger *ledger, enum shk_sql id,
			     const struct shk_sql_value *values, size_t n)
{
	const struct shk_stmt *stmt = &ledger->stmts[id];

	if (stmt->driver->prefetch)
		stmt->driver->prefetch(stmt->handle, values, n);
}

enum shk_status shk_ledger_sql_preview(struct shk_ledger *ledger, struct shk_stmt *stmt,
				       shk_sql_visitor *visit, void *context, struct shk_error *err)
{
	enum shk_status status = SHK_OK;
	bool row = true;

	if (!stmt->driver->rewind)
		return SHK_OK;
	while (status == SHK_OK && row) {
		status = stmt->driver->next(stmt->handle, &row, err);
		if (status == SHK_OK && row)
			status = visit(context, stmt, err);
	}
	stmt->driver->rewind(stmt->handle);
	if (status != SHK_OK)
		shk_ledger_sql_end(stmt);
	return shk_ledger_sql_note(ledger, status, err);
}

enum shk_status shk_ledger_sql_note(struct shk_ledger *ledger, enum shk_status status,
				    const struct shk_error *err)
{
	if (status == SHK_OK)
		return SHK_OK;
	/* After these, what is in memory may differ from what is stored. */
	bool is_fatal = status == SHK_E_IO || status == SHK_E_CORRUPT ||
			status == SHK_E_UNAVAILABLE || (status == SHK_E_BUSY && ledger->pg);

	if (ledger->in_batch && ledger->failed.status == SHK_OK)
		ledger->failed = *err;
	if (is_fatal && ledger->dead.status == SHK_OK)
		ledger->dead = *err;
	return status;
}

const char *shk_ledger_sql_column(struct shk_stmt *stmt, int column)
{
	const char *text = shk_column_text(stmt, column);

	return text ? text : "";
}

const uint8_t *shk_ledger_sql_digest(struct shk_stmt *stmt, int column)
{
	if (shk_column_type(stmt, column) != SHK_SQL_HASH)
		return NULL;
	struct shk_sv bytes = shk_column_bytes(stmt, column);

	return bytes.len == SHK_SHA256_SIZE ? (const uint8_t *)bytes.data : NULL;
}
