#include "transfer.h"

#include <assert.h>
#include <string.h>

#define BATCH_ROWS ((size_t)256)

static enum shk_status create_object(void *context, struct shk_stmt *object, struct shk_error *err)
{
	const struct shk_db *target = context;

	if (!target->driver)
		return SHK_OK;
	return target->driver->exec(target->connection, shk_column_text(object, 0), err);
}

static enum shk_status create_tables(struct shk_transfer *transfer, struct shk_error *err)
{
	enum shk_status status = shk_ledger_schema_reference(
	    transfer->schema, transfer->schema->version, &transfer->reference, err);

	if (!status)
		status = shk_ledger_sql_each(transfer->reference,
					     "SELECT sql FROM sqlite_schema WHERE type <> 'trigger'"
					     " AND sql NOT NULL ORDER BY rowid",
					     create_object, &transfer->target, err);
	if (status)
		return status;
	return shk_sqlite_driver.prepare(
	    transfer->reference,
	    "SELECT name FROM sqlite_schema WHERE type = 'table' ORDER BY rowid", SHK_STMT_DIRECT,
	    &transfer->tables, err);
}

/* Only these two tables hold every version of a document. */
static enum shk_status open_sizes(struct shk_transfer *transfer, struct shk_error *err)
{
	const struct shk_driver *driver = transfer->source.driver;
	const char *sql = NULL;

	if (strcmp(transfer->table, "journal") == 0)
		sql = "SELECT length(body) FROM journal ORDER BY seq";
	if (strcmp(transfer->table, "audit") == 0)
		sql = "SELECT " SHK_SIZE_AUDIT " FROM audit ORDER BY seq";
	transfer->n_sized = 0;
	if (!sql || !driver->set_batch)
		return SHK_OK;
	if (driver->prepare(transfer->source.connection, sql, SHK_STMT_CURSOR, &transfer->sizes,
			    err))
		return err->status;
	return driver->start(transfer->sizes.handle, NULL, 0, err);
}

/* Limits the source's next batch in bytes. */
static enum shk_status size_batch(struct shk_transfer *transfer, struct shk_error *err)
{
	struct shk_stmt *sizes = &transfer->sizes;
	bool has_row = true;

	for (int64_t bytes = 0;
	     has_row && bytes < SHK_SQL_MAX_BYTES && transfer->n_sized < BATCH_ROWS;
	     transfer->n_sized++) {
		if (sizes->driver->next(sizes->handle, &has_row, err))
			return err->status;
		bytes += has_row ? shk_column_int(sizes, 0) : 0;
	}
	transfer->read.driver->set_batch(transfer->read.handle, transfer->n_sized);
	return SHK_OK;
}

static enum shk_status open_table(struct shk_transfer *transfer, const char *table,
				  struct shk_error *err)
{
	struct shk_buf *sql = &transfer->scratch;
	enum shk_status status;

	transfer->table = table;
	shk_buf_clear(sql);
	shk_buf_printf(sql, "SELECT * FROM %s ORDER BY 1", table);
	status = transfer->source.driver->prepare(transfer->source.connection, sql->data,
						  SHK_STMT_CURSOR, &transfer->read, err);
	if (!status)
		status = transfer->read.driver->start(transfer->read.handle, NULL, 0, err);
	if (!status)
		status = open_sizes(transfer, err);
	if (status || !transfer->target.driver)
		return status;
	shk_buf_clear(sql);
	shk_buf_printf(sql, "INSERT INTO %s VALUES (?1", table);
	for (int i = 2; i <= shk_column_count(&transfer->read); i++)
		shk_buf_printf(sql, ", ?%d", i);
	shk_buf_putc(sql, ')');
	return transfer->target.driver->prepare(transfer->target.connection, sql->data,
						SHK_STMT_DIRECT, &transfer->write, err);
}

static void close_table(struct shk_transfer *transfer)
{
	shk_stmt_finalize(&transfer->read);
	shk_stmt_finalize(&transfer->sizes);
	shk_stmt_finalize(&transfer->write);
	transfer->table = NULL;
}

/* Triggers come last: they would refuse a compacted journal, which does not start at row 1. */
static enum shk_status next_table(struct shk_transfer *transfer, struct shk_error *err)
{
	bool has_row = false;
	enum shk_status status = shk_sqlite_driver.next(transfer->tables.handle, &has_row, err);

	if (status)
		return status;
	if (has_row)
		return open_table(transfer, shk_column_text(&transfer->tables, 0), err);
	transfer->is_done = true;
	return shk_ledger_sql_each(transfer->reference,
				   "SELECT sql FROM sqlite_schema WHERE type = 'trigger'",
				   create_object, &transfer->target, err);
}

static enum shk_status write_row(struct shk_transfer *transfer, struct shk_error *err)
{
	struct shk_sql_value values[SHK_SQL_MAX_VALUES];
	int n = shk_column_count(&transfer->read);

	assert(n > 0 && n <= SHK_SQL_MAX_VALUES);
	for (int i = 0; i < n; i++) {
		values[i] = (struct shk_sql_value){.type = shk_column_type(&transfer->read, i)};
		if (values[i].type == SHK_SQL_INT)
			values[i].number = shk_column_int(&transfer->read, i);
		if (values[i].type == SHK_SQL_INT || values[i].type == SHK_SQL_NULL)
			continue;
		struct shk_sv bytes = shk_column_bytes(&transfer->read, i);

		if (bytes.len !=
		    (values[i].type == SHK_SQL_HASH ? SHK_SHA256_SIZE : strlen(bytes.data)))
			return shk_error_set(err, SHK_E_CORRUPT, "a row of %s is malformed",
					     transfer->table);
		values[i].data = bytes.data;
	}
	return shk_stmt_run(&transfer->write, values, (size_t)n, err);
}

static enum shk_status next_row(struct shk_transfer *transfer, struct shk_error *err)
{
	uint8_t digest[SHK_SHA256_SIZE];
	bool has_row = false;
	enum shk_status status = SHK_OK;

	if (transfer->sizes.driver && transfer->n_sized == 0)
		status = size_batch(transfer, err);
	if (!status)
		status = transfer->read.driver->next(transfer->read.handle, &has_row, err);
	if (status || !has_row) {
		close_table(transfer);
		return status;
	}
	shk_ledger_row_hash(&transfer->scratch, transfer->table, &transfer->read, digest);
	shk_ledger_sum(transfer->digest, digest, 1);
	transfer->n_rows++;
	transfer->step_bytes += (int64_t)transfer->scratch.len;
	transfer->n_sized -= transfer->n_sized > 0;
	return transfer->target.driver ? write_row(transfer, err) : SHK_OK;
}

enum shk_status shk_transfer_step(struct shk_transfer *transfer, size_t max_rows,
				  struct shk_error *err)
{
	const struct shk_db *target = &transfer->target;
	enum shk_status status = transfer->reference ? SHK_OK : create_tables(transfer, err);

	transfer->step_bytes = 0;
	for (; !status && !transfer->is_done && max_rows > 0 &&
	       transfer->step_bytes < SHK_SQL_MAX_BYTES;
	     max_rows--)
		status = transfer->table ? next_row(transfer, err) : next_table(transfer, err);
	if (!status && target->driver && target->driver->flush)
		status = target->driver->flush(target->connection, err);
	return status;
}

void shk_transfer_fini(struct shk_transfer *transfer)
{
	close_table(transfer);
	shk_stmt_finalize(&transfer->tables);
	(void)sqlite3_close(transfer->reference); /* no statement is left */
	shk_buf_fini(&transfer->scratch);
	*transfer = (struct shk_transfer){0};
}

enum shk_status shk_transfer_table(struct shk_db source, struct shk_db target, const char *table,
				   struct shk_error *err)
{
	struct shk_transfer transfer = {.source = source, .target = target};
	enum shk_status status = open_table(&transfer, table, err);

	while (!status && transfer.table)
		status = next_row(&transfer, err);
	shk_transfer_fini(&transfer);
	return status;
}
