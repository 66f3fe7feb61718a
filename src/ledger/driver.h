/* driver.h - what the ledger needs from a database: transactions, statements and rows.
 * All SQL passed to a driver is in SQLite's dialect. */
#ifndef SHIKIRI_LEDGER_DRIVER_H
#define SHIKIRI_LEDGER_DRIVER_H

#include <stddef.h>
#include <stdint.h>

#include "shikiri/base/error.h"
#include "shikiri/base/str.h"

#define SHK_SQL_MAX_VALUES 32
#define SHK_SQL_MAX_ROWS   ((size_t)4096)     /* per query of a table that grows with history */
#define SHK_SQL_MAX_BYTES  (INT64_C(2) << 20) /* likewise; the last row may exceed it */

enum shk_sql_type { SHK_SQL_NULL, SHK_SQL_INT, SHK_SQL_TEXT, SHK_SQL_HASH };

struct shk_sql_value {
	enum shk_sql_type type;
	int64_t number;
	const void *data; /* borrowed until the statement ends */
};

enum shk_stmt_mode {
	SHK_STMT_CACHED, /* may use the driver's cache of the state tables */
	SHK_STMT_DIRECT, /* uses only the database */
	SHK_STMT_CURSOR, /* direct, for any number of rows; needs a transaction, takes no values */
};

struct shk_db {
	const struct shk_driver *driver;
	void *connection;
};

struct shk_stmt {
	const struct shk_driver *driver;
	void *handle;
};

/* A driver may queue writes, and report their errors from a later read, flush or commit. */
struct shk_driver {
	enum shk_status (*begin)(void *connection, struct shk_error *err);
	enum shk_status (*commit)(void *connection, struct shk_error *err);
	enum shk_status (*rollback)(void *connection, struct shk_error *err);
	/* Runs one statement of a migration. */
	enum shk_status (*exec)(void *connection, const char *sql, struct shk_error *err);

	enum shk_status (*prepare)(void *connection, const char *sql, enum shk_stmt_mode mode,
				   struct shk_stmt *ret_stmt, struct shk_error *err);
	enum shk_status (*start)(void *handle, const struct shk_sql_value *values, size_t n,
				 struct shk_error *err);
	enum shk_status (*next)(void *handle, bool *ret_row, struct shk_error *err);
	void (*end)(void *handle);
	void (*finalize)(void *handle);

	int (*columns)(void *handle);
	enum shk_sql_type (*type)(void *handle, int column);
	int64_t (*number)(void *handle, int column);      /* 0 for NULL */
	struct shk_sv (*bytes)(void *handle, int column); /* of text or a hash */
	const char *(*text)(void *handle, int column);    /* NULL for NULL */

	/* The rest is NULL in a driver without round trips. */
	enum shk_status (*flush)(void *connection, struct shk_error *err);
	/* Queues a read. Starting the same reads in the same order takes one round trip in all. */
	void (*prefetch)(void *handle, const struct shk_sql_value *values, size_t n);
	void (*rewind)(void *handle);
	/* Sets how many rows a cursor fetches at a time from now on. */
	void (*set_batch)(void *handle, size_t rows);
};

extern const struct shk_driver shk_sqlite_driver;   /* sqlite3, sqlite3_stmt */
extern const struct shk_driver shk_postgres_driver; /* struct shk_pg */

static inline int shk_column_count(const struct shk_stmt *row)
{
	return row->driver->columns(row->handle);
}

static inline enum shk_sql_type shk_column_type(const struct shk_stmt *row, int column)
{
	return row->driver->type(row->handle, column);
}

static inline int64_t shk_column_int(const struct shk_stmt *row, int column)
{
	return row->driver->number(row->handle, column);
}

static inline struct shk_sv shk_column_bytes(const struct shk_stmt *row, int column)
{
	return row->driver->bytes(row->handle, column);
}

static inline const char *shk_column_text(const struct shk_stmt *row, int column)
{
	return row->driver->text(row->handle, column);
}

/* Runs a statement that returns no rows. */
enum shk_status shk_stmt_run(const struct shk_stmt *stmt, const struct shk_sql_value *values,
			     size_t n, struct shk_error *err) SHK_MUST_CHECK;
void shk_stmt_finalize(struct shk_stmt *stmt); /* accepts a zeroed one */

#endif
