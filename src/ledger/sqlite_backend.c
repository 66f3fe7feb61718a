/* sqlite_backend.c - opens, checks and measures a ledger in a SQLite file. */
#include "ledger_priv.h"

#include <stdlib.h>
#include <string.h>

#include <curl/curl.h>

#define PAGE_BYTES       INT64_C(4096)
#define SMALL_FILE_BYTES (INT64_C(16) << 20)

struct limit {
	int id;
	int value;
};

static const struct limit limits[] = {
    {SQLITE_LIMIT_LENGTH, 64 << 20},
    {SQLITE_LIMIT_SQL_LENGTH, 64 << 10},
    {SQLITE_LIMIT_COLUMN, 64},
    {SQLITE_LIMIT_EXPR_DEPTH, 64},
    {SQLITE_LIMIT_COMPOUND_SELECT, 4},
    {SQLITE_LIMIT_VDBE_OP, 25000},
    {SQLITE_LIMIT_FUNCTION_ARG, 8},
    {SQLITE_LIMIT_ATTACHED, 0},
    {SQLITE_LIMIT_LIKE_PATTERN_LENGTH, 128},
    {SQLITE_LIMIT_VARIABLE_NUMBER, SHK_SQL_MAX_VALUES},
    {SQLITE_LIMIT_TRIGGER_DEPTH, 4},
    {SQLITE_LIMIT_WORKER_THREADS, 0},
};

struct switch_ {
	int id;
	int on;
};

static const struct switch_ switches[] = {
    {SQLITE_DBCONFIG_DEFENSIVE, 1},
    {SQLITE_DBCONFIG_TRUSTED_SCHEMA, 0},
    {SQLITE_DBCONFIG_ENABLE_LOAD_EXTENSION, 0},
    {SQLITE_DBCONFIG_ENABLE_VIEW, 0},
    {SQLITE_DBCONFIG_ENABLE_FKEY, 1},
    {SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1}, /* until the file was found sound */
};

/* EXCLUSIVE comes before the first read: then no -shm file is made, and no second connection can
 * get in between ours. */
static const char *const pragmas[] = {
    "PRAGMA locking_mode = EXCLUSIVE",
    "PRAGMA synchronous = FULL",
    "PRAGMA cell_size_check = ON",
    "PRAGMA mmap_size = 0",
    "PRAGMA temp_store = MEMORY",
    "PRAGMA secure_delete = OFF",
    "PRAGMA cache_size = -1024",
    "PRAGMA page_size = 4096",
    "PRAGMA journal_size_limit = 67108864",
};

static enum shk_status configure(sqlite3 *db, struct shk_error *err)
{
	enum shk_status status = SHK_OK;

	(void)sqlite3_extended_result_codes(db, 1); /* can't fail on an open handle */
	for (size_t i = 0; i < sizeof(limits) / sizeof(limits[0]); i++)
		(void)sqlite3_limit(db, limits[i].id, limits[i].value); /* gives the old one */
	for (size_t i = 0; i < sizeof(switches) / sizeof(switches[0]); i++) {
		int rc = sqlite3_db_config(db, switches[i].id, switches[i].on, NULL);

		if (rc != SQLITE_OK)
			return shk_ledger_sql_error(db, rc, err);
	}
	for (size_t i = 0; status == SHK_OK && i < sizeof(pragmas) / sizeof(pragmas[0]); i++)
		status = shk_ledger_sql_exec(db, pragmas[i], err);
	return status;
}

static enum shk_status connect_file(struct shk_ledger *ledger, struct shk_error *err)
{
	int flags = SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX;
	int rc;

	if (!ledger->path)
		flags |= SQLITE_OPEN_CREATE | SQLITE_OPEN_MEMORY;
	rc = sqlite3_open_v2(ledger->path ? ledger->path : ":memory:", &ledger->db, flags,
			     ledger->vfs);
	if (rc != SQLITE_OK)
		return shk_ledger_sql_error(ledger->db, rc, err);
	return configure(ledger->db, err);
}

/* SQLite puts a heading before what it found. */
static const char *last_line(const char *text)
{
	const char *newline = strrchr(text, '\n');

	return newline ? newline + 1 : text;
}

/* The pragma and the foreign keys, of one table or (NULL) of all. */
static enum shk_status check_pages(sqlite3 *db, const char *pragma, const char *only,
				   struct shk_error *err)
{
	struct shk_arena arena = {0};
	const char *keys = only ? shk_arena_printf(&arena, "PRAGMA foreign_key_check(%s)", only)
				: "PRAGMA foreign_key_check";
	const char *pages = "";
	const char *table = "";
	enum shk_status status = shk_ledger_sql_query(
	    db, shk_arena_printf(&arena, "PRAGMA %s(%s)", pragma, only ? only : "1"), &arena,
	    &pages, err);

	if (status == SHK_OK && strcmp(pages, "ok") != 0)
		status = shk_error_set(err, SHK_E_CORRUPT, "damaged pages: %s", last_line(pages));
	if (status == SHK_OK)
		status = shk_ledger_sql_query(db, keys, &arena, &table, err);
	if (status == SHK_OK && *table)
		status =
		    shk_error_set(err, SHK_E_CORRUPT, "a row of %s refers to a missing one", table);
	shk_arena_fini(&arena);
	return status;
}

static enum shk_status check_state_tables(sqlite3 *db, struct shk_error *err)
{
	enum shk_status status = SHK_OK;

	for (size_t i = 0; status == SHK_OK && i < SHK_STATE_COUNT; i++)
		status = check_pages(db, "integrity_check", shk_ledger_state_tables[i].name, err);
	return status;
}

/* A newer program keeps meta.schema, so that a damaged header isn't taken for a newer one. */
static enum shk_status refuse_newer(struct shk_ledger *ledger, int64_t version,
				    struct shk_error *err)
{
	int64_t meta = version;
	struct shk_error ignored; /* a newer meta may look otherwise */

	if (shk_ledger_sql_number(ledger->db, "SELECT schema FROM meta", &meta, &ignored) !=
		SHK_OK ||
	    meta == version)
		return shk_ledger_schema_too_new(ledger->schema, version, err);
	return shk_error_set(err, SHK_E_CORRUPT, "the header says schema %lld, the tables %lld",
			     (long long)version, (long long)meta);
}

static enum shk_status identify(struct shk_ledger *ledger, int *ret_version, struct shk_error *err)
{
	int64_t id = 0;
	int64_t version = 0;
	enum shk_status status =
	    shk_ledger_sql_number(ledger->db, "PRAGMA application_id", &id, err);

	if (status == SHK_OK)
		status = shk_ledger_sql_number(ledger->db, "PRAGMA user_version", &version, err);
	if (status != SHK_OK)
		return status;
	if (id != SHK_LEDGER_APPLICATION_ID)
		return shk_error_set(err, SHK_E_CORRUPT, "is a database, but not a shikiri ledger");
	if (version < 1)
		return shk_error_set(err, SHK_E_CORRUPT, "has no schema version");
	if (version > ledger->schema->version)
		return refuse_newer(ledger, version, err);
	*ret_version = (int)version;
	return SHK_OK;
}

/* SQLite cannot back up inside a write transaction. Nothing was written yet, and the exclusive
 * lock outlasts the rollback. */
static enum shk_status back_up(struct shk_ledger *ledger, struct shk_error *err)
{
	if (ledger->is_source)
		return SHK_OK;
	enum shk_status status = shk_ledger_sql_exec(ledger->db, "ROLLBACK", err);

	if (status == SHK_OK)
		status = shk_ledger_backup_for_migration(ledger, err);
	return status == SHK_OK ? shk_ledger_sql_exec(ledger->db, "BEGIN IMMEDIATE", err) : status;
}

/* The history in a large file is left to a verification: reading it can take minutes. */
static enum shk_status update_tables(struct shk_ledger *ledger, int version, bool is_legacy,
				     struct shk_error *err)
{
	const struct shk_ledger_schema *schema = ledger->schema;
	bool is_small = shk_ledger_file_bytes(ledger) <= SMALL_FILE_BYTES;
	enum shk_status status =
	    is_small ? check_pages(ledger->db, "quick_check", NULL, err) : SHK_OK;

	if (status == SHK_OK && is_legacy)
		status = back_up(ledger, err);
	if (status == SHK_OK && is_legacy)
		status = shk_ledger_legacy_tables(ledger, err);
	if (status == SHK_OK)
		status = shk_ledger_schema_check(ledger->db, schema, version, err);
	if (status == SHK_OK && !is_legacy && version < schema->version)
		status = back_up(ledger, err);
	if (status == SHK_OK)
		status = shk_ledger_schema_migrate(ledger, version, err);
	if (status == SHK_OK && version < schema->version)
		status = shk_ledger_schema_stamp(ledger->db, schema, err);
	return status || is_small ? status : check_state_tables(ledger->db, err);
}

static int authorize(void *context, int action, const char *, const char *, const char *,
		     const char *)
{
	static const int allowed[] = {SQLITE_SELECT,  SQLITE_READ,   SQLITE_INSERT,
				      SQLITE_UPDATE,  SQLITE_DELETE, SQLITE_TRANSACTION,
				      SQLITE_FUNCTION};
	const struct shk_ledger *ledger = context;

	for (size_t i = 0; i < sizeof(allowed) / sizeof(allowed[0]); i++)
		if (allowed[i] == action)
			return SQLITE_OK;
	return ledger->privileged ? SQLITE_OK : SQLITE_DENY;
}

static int note_wal(void *context, sqlite3 *, const char *, int frames)
{
	struct shk_ledger *ledger = context;

	ledger->wal_frames = frames;
	return SQLITE_OK;
}

/* wal: a log was left. Its frames may have failed to sync and be in the page cache alone; written
 * to the file and synced, they are as durable as they look. */
static enum shk_status settle(struct shk_ledger *ledger, bool wal, struct shk_error *err)
{
	struct shk_arena arena = {0};
	const char *mode = "";
	int rc = SQLITE_OK;
	enum shk_status status =
	    shk_ledger_sql_query(ledger->db, "PRAGMA journal_mode = WAL", &arena, &mode, err);

	if (status == SHK_OK && strcmp(mode, ledger->path ? "wal" : "memory") != 0)
		status = shk_error_set(err, SHK_E_IO, "can't keep a write-ahead log");
	shk_arena_fini(&arena);
	if (status != SHK_OK)
		return status;
	if (wal)
		rc = sqlite3_wal_checkpoint_v2(ledger->db, NULL, SQLITE_CHECKPOINT_TRUNCATE, NULL,
					       NULL);
	if (rc != SQLITE_OK && (rc & 0xff) != SQLITE_FULL)
		return shk_ledger_sql_error(ledger->db, rc, err);
	(void)sqlite3_wal_hook(ledger->db, note_wal, ledger);        /* gives the old one */
	(void)sqlite3_set_authorizer(ledger->db, authorize, ledger); /* can't fail */
	return SHK_OK;
}

static enum shk_status create_tables(struct shk_ledger *ledger, struct shk_error *err)
{
	const struct shk_ledger_schema *schema = ledger->schema;
	enum shk_status status =
	    shk_ledger_schema_run(ledger->store, schema, 0, schema->version, err);

	return status ? status : shk_ledger_schema_stamp(ledger->db, schema, err);
}

static enum shk_status enter(struct shk_ledger *ledger, const struct shk_ledger_options *,
			     struct shk_ledger_format *found, struct shk_error *err)
{
	int64_t pages = 0;
	enum shk_status status = connect_file(ledger, err);

	ledger->store = (struct shk_db){&shk_sqlite_driver, ledger->db};
	/* The migration of a source stays in memory. */
	if (status == SHK_OK && ledger->is_source)
		status = shk_ledger_sql_exec(ledger->db, "PRAGMA cache_spill = OFF", err);
	/* Asked first, for BEGIN makes the first page; nobody else can, under our lock. */
	if (status == SHK_OK)
		status = shk_ledger_sql_number(ledger->db, "PRAGMA page_count", &pages, err);
	if (status == SHK_OK && pages == 0 && ledger->is_source)
		return shk_error_set(err, SHK_E_NOT_FOUND, "is empty");
	if (status == SHK_OK)
		status = shk_ledger_sql_exec(ledger->db, "BEGIN IMMEDIATE", err);
	if (status != SHK_OK)
		return status;
	if (pages == 0)
		return create_tables(ledger, err);
	status = identify(ledger, &found->version, err);
	if (status == SHK_OK && !ledger->is_source)
		shk_ledger_reserve_open(ledger);
	if (status == SHK_OK && found->version == 1)
		status = shk_ledger_legacy_detect(ledger->db, &found->is_legacy, err);
	return status ? status : update_tables(ledger, found->version, found->is_legacy, err);
}

static enum shk_status activate(struct shk_ledger *ledger, struct shk_error *err)
{
	enum shk_status status = shk_ledger_sql_exec(ledger->db, "COMMIT", err);

	return status ? status : settle(ledger, ledger->keeps_wal, err);
}

/* unix-none ignores the daemon's lock. Without a write-ahead log, immutable keeps SQLite from
 * creating one; with one, exclusive mode keeps its index in memory. */
static enum shk_status connect_read_only(const char *path, sqlite3 **db, struct shk_error *err)
{
	char *escaped = curl_easy_escape(NULL, path, 0);
	struct shk_buf uri = {0};
	int rc;

	if (!escaped)
		abort();
	shk_buf_printf(&uri, "file:%s", escaped);
	curl_free(escaped);
	if (shk_ledger_path_bytes(path, "-wal") == 0)
		shk_buf_puts(&uri, "?immutable=1");
	rc = sqlite3_open_v2(uri.data, db, SQLITE_OPEN_READONLY | SQLITE_OPEN_URI, "unix-none");
	shk_buf_fini(&uri);
	if (rc == SQLITE_OK)
		rc = sqlite3_db_config(*db, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, NULL);
	if (rc != SQLITE_OK)
		return shk_ledger_sql_error(*db, rc, err);
	return shk_ledger_sql_exec(
	    *db, "PRAGMA locking_mode = EXCLUSIVE; PRAGMA trusted_schema = OFF", err);
}

static enum shk_status peek(struct shk_ledger *ledger, const char *path, struct shk_error *err)
{
	enum shk_status status;

	if (shk_ledger_path_bytes(path, "") == 0)
		return shk_error_set(err, SHK_E_NOT_FOUND, "%s: no ledger", path);
	ledger->keeps_wal = true;
	status = connect_read_only(path, &ledger->db, err);
	ledger->store = (struct shk_db){&shk_sqlite_driver, ledger->db};
	return status;
}

static enum shk_status count_pages(struct shk_ledger *ledger, int64_t *ret_all, int64_t *ret_free,
				   struct shk_error *err)
{
	enum shk_status status;

	ledger->privileged = true;
	status = shk_ledger_sql_number(ledger->db, "PRAGMA page_count", ret_all, err);
	if (status == SHK_OK)
		status = shk_ledger_sql_number(ledger->db, "PRAGMA freelist_count", ret_free, err);
	ledger->privileged = false;
	return status;
}

/* integrity_check cannot be sliced, and binds wait for it. In a large file it therefore covers one
 * state table a step. The later phases read and compare every row of the history tables. */
static enum shk_status check(struct shk_ledger *ledger, size_t step, bool *ret_done,
			     struct shk_error *err)
{
	int64_t pages = 0;
	int64_t unused = 0;
	enum shk_status status = count_pages(ledger, &pages, &unused, err);
	bool is_small = pages * PAGE_BYTES <= SMALL_FILE_BYTES;

	*ret_done = is_small || step + 1 == SHK_STATE_COUNT;
	ledger->privileged = true;
	if (status == SHK_OK)
		status = check_pages(ledger->db, "integrity_check",
				     is_small ? NULL : shk_ledger_state_tables[step].name, err);
	if (status == SHK_OK && *ret_done)
		status = shk_ledger_schema_check(ledger->db, ledger->schema,
						 ledger->schema->version, err);
	ledger->privileged = false;
	return status;
}

static enum shk_status measure(struct shk_ledger *ledger, int64_t *ret_used, int64_t *ret_free,
			       struct shk_error *err)
{
	int64_t volume = 0;
	int64_t all = 0;
	int64_t unused = 0;
	enum shk_status status = count_pages(ledger, &all, &unused, err);

	if (status == SHK_OK && ledger->path)
		status = shk_ledger_path_free(ledger->path, &volume, err);
	*ret_used = (all - unused) * PAGE_BYTES;
	*ret_free = ledger->path ? volume + unused * PAGE_BYTES : INT64_MAX;
	return status;
}

static void leave(struct shk_ledger *ledger)
{
	if (!ledger->db)
		return;
	(void)sqlite3_db_config(ledger->db, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, ledger->keeps_wal,
				NULL);
	(void)sqlite3_close(ledger->db); /* nothing is left open on it; BUSY can't be */
}

const struct shk_ledger_backend shk_sqlite_backend = {
    .enter = enter,
    .activate = activate,
    .peek = peek,
    .check = check,
    .measure = measure,
    .leave = leave,
};
