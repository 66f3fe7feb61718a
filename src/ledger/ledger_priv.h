/* ledger_priv.h - what the files of the ledger share.
 *
 * Layers, lowest first: driver < sql (statements, errors) < hash (rows to digests) < state (the sum
 * over live rows) and journal (the chain) < allocs, documents, records < verify, open. */
#ifndef SHIKIRI_LEDGER_PRIV_H
#define SHIKIRI_LEDGER_PRIV_H

#include <stddef.h>
#include <stdint.h>

#include <sqlite3.h>

#include "shikiri/base/hash.h"
#include "shikiri/base/str.h"
#include "shikiri/ledger/ledger.h"

#include "driver.h"
#include "statements.h"

/* --- schema.c ----------------------------------------------------------------------------- */

#define SHK_LEDGER_APPLICATION_ID 0x53686b4c /* "ShkL" */

/* Leads from one schema version to the next. Released steps are never edited. */
struct shk_ledger_migration {
	const char *const *sql; /* ends with NULL */
	bool changes_state;     /* rows of state tables read differently afterwards */
	/* Rewrites rows once all steps' SQL has run and the ledger is verified. May be NULL. */
	enum shk_status (*convert)(struct shk_ledger *ledger, struct shk_error *err);
};

/* Turns the English lines in gpu_health into fields (telemetry.c). */
enum shk_status shk_ledger_health_convert(struct shk_ledger *ledger,
					  struct shk_error *err) SHK_MUST_CHECK;

/* Notes when the ledger began to record workloads, and reads that time (ended_pods.c). */
enum shk_status shk_ledger_pods_convert(struct shk_ledger *ledger,
					struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_ledger_pods_load(struct shk_ledger *ledger,
				     struct shk_error *err) SHK_MUST_CHECK;

struct shk_ledger_schema {
	const struct shk_ledger_migration *steps; /* steps[i] leads from version i to i + 1 */
	int version;                              /* of this program: the number of steps */
};

extern const struct shk_ledger_schema shk_ledger_schema;

enum shk_status shk_ledger_schema_run(struct shk_db db, const struct shk_ledger_schema *schema,
				      int from, int to, struct shk_error *err) SHK_MUST_CHECK;
/* Runs the steps from that version to the ledger's, and reports each unless the ledger is new. */
enum shk_status shk_ledger_schema_migrate(struct shk_ledger *ledger, int from,
					  struct shk_error *err) SHK_MUST_CHECK;
/* An empty database of that version in memory. The caller closes it, also after a failure. */
enum shk_status shk_ledger_schema_reference(const struct shk_ledger_schema *schema, int version,
					    sqlite3 **ours, struct shk_error *err) SHK_MUST_CHECK;
/* Writes the application id and the version into a file's header. */
enum shk_status shk_ledger_schema_stamp(sqlite3 *db, const struct shk_ledger_schema *schema,
					struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_ledger_schema_too_new(const struct shk_ledger_schema *schema, int64_t version,
					  struct shk_error *err);
/* CORRUPT when the file's tables, indexes and triggers aren't exactly those of the version. */
enum shk_status shk_ledger_schema_check(sqlite3 *db, const struct shk_ledger_schema *schema,
					int version, struct shk_error *err) SHK_MUST_CHECK;

/* Creates the tables, indexes and triggers of that version that the file lacks. */
enum shk_status shk_ledger_schema_complete(sqlite3 *db, const struct shk_ledger_schema *schema,
					   int version, struct shk_error *err) SHK_MUST_CHECK;

/* --- legacy.c ----------------------------------------------------------------------------- */

/* Whether a file that says schema 1 has the format of release 63e0735. */
enum shk_status shk_ledger_legacy_detect(sqlite3 *db, bool *ret_is_legacy,
					 struct shk_error *err) SHK_MUST_CHECK;
/* Its migration: first the tables, then, with the journal loaded, allocations and usage. */
enum shk_status shk_ledger_legacy_tables(struct shk_ledger *ledger,
					 struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_ledger_legacy_rows(struct shk_ledger *ledger,
				       struct shk_error *err) SHK_MUST_CHECK;

/* --- the handle --------------------------------------------------------------------------- */

/* What became of the beginning of the chain; all zero while nothing was folded. */
struct shk_ledger_folded {
	uint64_t seq;                  /* the last row that is gone */
	uint8_t hash[SHK_SHA256_SIZE]; /* its own, which the first row that is there follows */
	uint8_t kept[SHK_SHA256_SIZE]; /* sum over the rows of other tables that stay for it */
};

/* The end of the chain, kept in memory; put back by a rollback. */
struct shk_ledger_head {
	uint64_t seq;
	uint64_t checkpoint_seq; /* of the last checkpoint row */
	uint8_t hash[SHK_SHA256_SIZE];
	uint8_t state[SHK_SHA256_SIZE]; /* sum modulo 2^256, most significant byte first */
	struct shk_ledger_folded folded;
	int64_t seen_s; /* see gaps.h */
};

/* A tenant whose namespaces and quota are written at commit: until then another tenant of the
 * same batch may still have to give a namespace up. */
struct shk_ledger_derived {
	struct shk_ledger_derived *next;
	const char *tenant;
	const char *const *namespaces;
	size_t n_namespaces;
	const struct shk_quota_entry *quota;
	size_t n_quota;
};

#define SHK_LEDGER_WAL_FORCED 16384 /* frames, 64 MiB: checkpointed even while work waits */

struct shk_ledger_format {
	int version; /* 0: a new ledger */
	bool is_legacy;
};

/* The parts of a ledger's life cycle that differ between a file and a server. */
struct shk_ledger_backend {
	/* Connects, begins an exclusive transaction, and creates or migrates the tables. */
	enum shk_status (*enter)(struct shk_ledger *ledger,
				 const struct shk_ledger_options *options,
				 struct shk_ledger_format *found, struct shk_error *err);
	/* Commits that transaction. */
	enum shk_status (*activate)(struct shk_ledger *ledger, struct shk_error *err);
	/* Connects for reading, without a lock. */
	enum shk_status (*peek)(struct shk_ledger *ledger, const char *path, struct shk_error *err);
	/* One step, counted from 0, of checking storage and schema. CORRUPT is a finding. */
	enum shk_status (*check)(struct shk_ledger *ledger, size_t step, bool *ret_done,
				 struct shk_error *err);
	/* In bytes. */
	enum shk_status (*measure)(struct shk_ledger *ledger, int64_t *ret_used, int64_t *ret_free,
				   struct shk_error *err);
	/* Disconnects, also after a failed enter or peek. */
	void (*leave)(struct shk_ledger *ledger);
};

extern const struct shk_ledger_backend shk_sqlite_backend;
extern const struct shk_ledger_backend shk_postgres_backend;

struct shk_ledger {
	const struct shk_ledger_backend *backend;
	struct shk_db store; /* its connection is one of the next two */
	sqlite3 *db;
	struct shk_pg *pg;
	int64_t pg_bytes; /* as last measured */
	bool is_source;   /* of a copy: the opening transaction is never committed */
	bool keeps_wal;   /* closing must not checkpoint the write-ahead log */
	bool has_reserve; /* see reserve.c */
	const struct shk_ledger_schema *schema;
	struct shk_stmt stmts[SHK_SQL_COUNT];
	char *path; /* NULL unless it is a file */
	char *vfs;
	struct shk_buf migration_backup;        /* its path, if this open migrated */
	void (*on_migration)(const char *step); /* or NULL */
	char cluster_id[37];
	uint64_t epoch;
	int64_t began_s;
	int64_t pods_since_s;
	struct shk_ledger_head head;
	struct shk_ledger_head saved; /* as of begin */
	int64_t now_s;                /* the newest time we were told */
	bool in_batch;
	struct shk_error failed; /* first failed write of this batch: it can't be committed */
	struct shk_error dead;   /* set for good by an I/O error or a broken page */
	bool privileged;         /* more than the statements of the table may be prepared */
	int wal_frames;
	int wal_retry;          /* frames at which the next forced checkpoint is due */
	struct shk_buf row;     /* scratch for serialised rows */
	struct shk_buf text;    /* scratch for journal bodies */
	struct shk_arena batch; /* what lives until commit or rollback */
	struct shk_ledger_derived *derived;
	struct shk_ledger_verify *verify; /* a list of those under way */
	struct shk_ledger_backup *backup; /* at most one */
	unsigned n_usages;                /* being counted: no row is folded meanwhile */
	int64_t horizon_s;                /* as retention.c last found it, for that retention */
	int64_t horizon_keep_s;
};

/* Refuses when the handle is dead or the batch can't be committed any more. Asserts a batch. */
enum shk_status shk_ledger_writable(struct shk_ledger *ledger,
				    struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_ledger_readable(const struct shk_ledger *ledger,
				    struct shk_error *err) SHK_MUST_CHECK;

/* Opens with another history of schemas; tests migrate to versions that don't exist yet. */
enum shk_status shk_ledger_open_schema(const struct shk_ledger_options *options,
				       const struct shk_ledger_schema *schema,
				       struct shk_ledger **ret_ledger,
				       struct shk_error *err) SHK_MUST_CHECK;

/* Locks and loads a ledger for reading. A migration lasts only until shk_ledger_free. */
enum shk_status shk_ledger_open_source(const struct shk_ledger_options *options,
				       struct shk_ledger **ret_ledger,
				       struct shk_error *err) SHK_MUST_CHECK;
/* A handle that is not connected yet. */
struct shk_ledger *shk_ledger_new(const struct shk_ledger_options *options,
				  const struct shk_ledger_schema *schema);
void shk_ledger_free(struct shk_ledger *ledger); /* writes nothing; accepts NULL */

/* --- path.c ------------------------------------------------------------------------------- */

/* Makes an empty file of mode 0600 where there is none, and refuses links, directories, devices
 * and a log without its file. ret_wal: a log with content lies beside it. */
enum shk_status shk_ledger_path_prepare(const char *path, bool must_exist, bool *ret_wal,
					struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_ledger_path_errno(const char *path, int code, struct shk_error *err);
enum shk_status shk_ledger_path_sync_directory(const char *path,
					       struct shk_error *err) SHK_MUST_CHECK;
/* PERMISSION, with the user, owners and modes, if no file can be created beside path. */
enum shk_status shk_ledger_path_check_directory(const char *path,
						struct shk_error *err) SHK_MUST_CHECK;
int64_t shk_ledger_path_bytes(const char *path, const char *suffix); /* 0 where there is none */
/* Both are 0 if the file is gone, or if its file system does not report them. */
struct shk_ledger_volume {
	int64_t bytes;
	int64_t free_bytes;
};

struct shk_ledger_volume shk_ledger_path_volume(const char *path);
enum shk_status shk_ledger_path_free(const char *path, int64_t *ret_bytes,
				     struct shk_error *err) SHK_MUST_CHECK;

/* --- reserve.c ---------------------------------------------------------------------------- */

#define SHK_LEDGER_DOWNLOAD_SUFFIX ".download.part"

/* Frees disk space for the opening transaction, also that of a download which a crash left. Call it
 * with the file locked. */
void shk_ledger_reserve_open(struct shk_ledger *ledger);

/* --- sql.c -------------------------------------------------------------------------------- */

static inline struct shk_sql_value shk_sql_int(int64_t number)
{
	return (struct shk_sql_value){.type = SHK_SQL_INT, .number = number};
}

static inline struct shk_sql_value shk_sql_text(const char *text)
{
	return (struct shk_sql_value){.type = text ? SHK_SQL_TEXT : SHK_SQL_NULL, .data = text};
}

static inline struct shk_sql_value shk_sql_hash(const uint8_t *digest)
{
	return (struct shk_sql_value){.type = SHK_SQL_HASH, .data = digest};
}

/* Two arguments: the values as an array, and how many. */
#define SHK_SQL_VALUES(...)                                                                        \
	(const struct shk_sql_value[]){__VA_ARGS__},                                               \
	    sizeof((const struct shk_sql_value[]){__VA_ARGS__}) / sizeof(struct shk_sql_value)

enum shk_status shk_ledger_sql_prepare(struct shk_ledger *ledger,
				       struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_ledger_sql_prepare_one(struct shk_ledger *ledger, enum shk_sql id,
					   enum shk_stmt_mode mode, struct shk_error *err);
void shk_ledger_sql_finalize(struct shk_ledger *ledger);

/* Binds; rows come by _next, until it says there is none or somebody calls _end. */
enum shk_status shk_ledger_sql_start(struct shk_ledger *ledger, enum shk_sql id,
				     const struct shk_sql_value *values, size_t n,
				     struct shk_stmt **ret_stmt,
				     struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_ledger_sql_next(struct shk_ledger *ledger, struct shk_stmt *stmt, bool *ret_row,
				    struct shk_error *err) SHK_MUST_CHECK;
void shk_ledger_sql_end(struct shk_stmt *stmt);
/* For statements without rows. */
enum shk_status shk_ledger_sql_run(struct shk_ledger *ledger, enum shk_sql id,
				   const struct shk_sql_value *values, size_t n,
				   struct shk_error *err) SHK_MUST_CHECK;
/* The first row, or *ret_stmt NULL when there is none; _end gives it back. */
enum shk_status shk_ledger_sql_first(struct shk_ledger *ledger, enum shk_sql id,
				     const struct shk_sql_value *values, size_t n,
				     struct shk_stmt **ret_stmt,
				     struct shk_error *err) SHK_MUST_CHECK;

/* Lowers the limit of a scan, which is its last value, so that it reads about SHK_SQL_MAX_BYTES.
 * sizes takes the same values, and returns the size of each row. PostgreSQL sends a whole result at
 * once, so stopping early would not bound memory. */
enum shk_status shk_ledger_sql_bound(struct shk_ledger *ledger, enum shk_sql sizes,
				     struct shk_sql_value *values, size_t n,
				     struct shk_error *err) SHK_MUST_CHECK;

/* Maps SQLite's code; doesn't touch any handle. */
enum shk_status shk_ledger_sql_error(sqlite3 *db, int rc, struct shk_error *err);
/* Returns the status of a driver call. A failure marks the batch, or the handle for good. */
enum shk_status shk_ledger_sql_note(struct shk_ledger *ledger, enum shk_status status,
				    const struct shk_error *err);

/* Never NULL: a NULL column reads as "". */
const char *shk_ledger_sql_column(struct shk_stmt *stmt, int column);
/* NULL when the column isn't a digest. */
const uint8_t *shk_ledger_sql_digest(struct shk_stmt *stmt, int column);

/* SQLite statements outside the table, for opening and checking. The text is made in arena; "" when
 * there is no row. */
enum shk_status shk_ledger_sql_exec(sqlite3 *db, const char *sql,
				    struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_ledger_sql_query(sqlite3 *db, const char *sql, struct shk_arena *arena,
				     const char **ret_text, struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_ledger_sql_number(sqlite3 *db, const char *sql, int64_t *ret_number,
				      struct shk_error *err) SHK_MUST_CHECK;
typedef enum shk_status shk_sql_visitor(void *context, struct shk_stmt *row, struct shk_error *err);
/* Visits each row, until the visitor fails. */
enum shk_status shk_ledger_sql_each(sqlite3 *db, const char *sql, shk_sql_visitor *visit,
				    void *context, struct shk_error *err) SHK_MUST_CHECK;

/* Announces a read, to save its round trip. See struct shk_driver. */
void shk_ledger_sql_prefetch(struct shk_ledger *ledger, enum shk_sql id,
			     const struct shk_sql_value *values, size_t n);
/* Shows the rows of a started statement to a visitor that prefetches, if the driver benefits.
 * A failure ends the statement. */
enum shk_status shk_ledger_sql_preview(struct shk_ledger *ledger, struct shk_stmt *stmt,
				       shk_sql_visitor *visit, void *context,
				       struct shk_error *err) SHK_MUST_CHECK;

/* --- rowhash.c ---------------------------------------------------------------------------- */

/* Canonical bytes of a row: per field one letter for the type, its length or value in eight
 * bytes, most significant first, and its bytes. */
void shk_ledger_row_int(struct shk_buf *row, int64_t number);
void shk_ledger_row_null(struct shk_buf *row);
void shk_ledger_row_text(struct shk_buf *row, const char *text);
void shk_ledger_row_blob(struct shk_buf *row, const void *data, size_t len);
void shk_ledger_row_values(struct shk_buf *row, const struct shk_sql_value *values, size_t n);
void shk_ledger_row_columns(struct shk_buf *row, struct shk_stmt *stmt, int n);

/* SHA-256 of the table's name and the current row. */
void shk_ledger_row_hash(struct shk_buf *scratch, const char *table, struct shk_stmt *stmt,
			 uint8_t ret_digest[SHK_SHA256_SIZE]);

/* sum + sign x digest, modulo 2^256. */
void shk_ledger_sum(uint8_t sum[SHK_SHA256_SIZE], const uint8_t digest[SHK_SHA256_SIZE], int sign);

/* A JSON string with its quotes, and "," "key":"value" for the texts of the journal. */
void shk_ledger_json_string(struct shk_buf *out, const char *text);
void shk_ledger_json_member(struct shk_buf *out, const char *key, const char *text);

/* --- state.c ------------------------------------------------------------------------------ */

enum shk_state_table {
#define X(symbol, ...) SHK_STATE_##symbol,
	SHK_DOCUMENT_KINDS(X)
#undef X
	    SHK_STATE_NAMESPACES,
	SHK_STATE_QUOTAS,
	SHK_STATE_APPLIED,
	SHK_STATE_CORDONS,
	SHK_STATE_GPU_HEALTH,
	SHK_STATE_REPARTITIONS,
	SHK_STATE_OWNERS,
	SHK_STATE_FOLDED,
	SHK_STATE_ALLOCATIONS,
	SHK_STATE_COUNT,
};

#define SHK_STATE_KEYS 3

struct shk_ledger_state_table {
	const char *name;
	const char *kind; /* of the documents in it; NULL for other tables */
	enum shk_sql get;
	enum shk_sql scan; /* keys above the given ones, in order, at most so many */
	size_t n_keys;     /* the first columns of both */
};

extern const struct shk_ledger_state_table shk_ledger_state_tables[SHK_STATE_COUNT];

bool shk_ledger_is_state_table(const char *name);

/* Called with the row before it is changed or removed (sign -1) and after it was written (+1).
 * Keys that the table doesn't have are NULL. ret_found may be NULL. */
enum shk_status shk_ledger_state_count(struct shk_ledger *ledger, enum shk_state_table table,
				       const char *const keys[SHK_STATE_KEYS], int sign,
				       bool *ret_found, struct shk_error *err) SHK_MUST_CHECK;
/* For a row that is at hand. */
void shk_ledger_state_row(struct shk_ledger *ledger, enum shk_state_table table,
			  struct shk_stmt *stmt, int sign);
#define SHK_STATE_KEY(...) ((const char *const[SHK_STATE_KEYS]){__VA_ARGS__})

/* --- journal.c ---------------------------------------------------------------------------- */

/* Columns of every journal statement. */
enum {
	SHK_JOURNAL_SEQ,
	SHK_JOURNAL_CLUSTER,
	SHK_JOURNAL_EPOCH,
	SHK_JOURNAL_TS,
	SHK_JOURNAL_KIND,
	SHK_JOURNAL_OBJECT,
	SHK_JOURNAL_BODY,
	SHK_JOURNAL_STATE,
	SHK_JOURNAL_PREV,
	SHK_JOURNAL_HASH,
};

/* The state hash of the row is the present one: change state first. */
enum shk_status shk_ledger_journal_add(struct shk_ledger *ledger, const char *kind,
				       const char *object, const char *body,
				       struct shk_error *err) SHK_MUST_CHECK;
/* Fills head and epoch from the last row and from what was folded. */
enum shk_status shk_ledger_journal_load(struct shk_ledger *ledger,
					struct shk_error *err) SHK_MUST_CHECK;
/* What the row's hash must be, given what it says itself. */
void shk_ledger_journal_hash(struct shk_buf *scratch, struct shk_stmt *stmt,
			     uint8_t ret_digest[SHK_SHA256_SIZE]);

/* --- allocs.c, documents.c, records.c ------------------------------------------------------- */

/* From the current row of a statement on allocations; strings are made in arena. */
enum shk_status shk_ledger_alloc_read(struct shk_stmt *stmt, struct shk_arena *arena,
				      struct shk_alloc *ret_alloc,
				      struct shk_error *err) SHK_MUST_CHECK;
/* The journal row that says the same of it. */
int64_t shk_ledger_alloc_told(struct shk_stmt *stmt);
/* All that such a journal row says, but for the state, which moves on. */
void shk_ledger_alloc_text(struct shk_buf *out, const struct shk_alloc *alloc);
/* shk_ledger_alloc_amend for a migration, which runs outside a batch. */
enum shk_status shk_ledger_alloc_replace(struct shk_ledger *ledger, const struct shk_alloc *alloc,
					 struct shk_error *err) SHK_MUST_CHECK;
/* Records the usage of an allocation that ended at to_s without such a record. */
enum shk_status shk_ledger_alloc_backfill(struct shk_ledger *ledger, const struct shk_alloc *alloc,
					  int64_t to_s, struct shk_error *err) SHK_MUST_CHECK;

/* The row of another table that a journal row speaks of. */
struct shk_ledger_record {
	const char *table;     /* NULL: it speaks of none */
	struct shk_stmt *stmt; /* NULL: it is missing; else for the caller to end */
	bool is_same;          /* as what was written then */
};

void shk_ledger_record_prefetch(struct shk_ledger *ledger, struct shk_stmt *row);
enum shk_status shk_ledger_record_of(struct shk_ledger *ledger, struct shk_stmt *row,
				     struct shk_ledger_record *ret_record,
				     struct shk_error *err) SHK_MUST_CHECK;

/* --- fold.c ------------------------------------------------------------------------------- */

/* The GPU-equivalents without a price in a daily total, whose sums begin at that column. */
struct shk_hours shk_ledger_total_unpriced(struct shk_stmt *row, int sums);

/* The next checkpoint that was made before that time; 0 when there is none. */
enum shk_status shk_ledger_fold_end(struct shk_ledger *ledger, int64_t before_s, uint64_t *ret_seq,
				    struct shk_error *err) SHK_MUST_CHECK;

/* --- uses.c ------------------------------------------------------------------------------- */

/* What the newest journal row says of the use of alloc up to to_s, as accounts read it. reason is
 * NONE unless the pod has ended. */
enum shk_status shk_ledger_use_add(struct shk_ledger *ledger, const struct shk_alloc *alloc,
				   int64_t to_s, enum shk_end_reason reason,
				   struct shk_error *err) SHK_MUST_CHECK;
/* The same of how long it had waited. That counts in the second before now, so that no
 * sum of an earlier period grows, under "<class> <reason>". See struct shk_ledger_account. */
enum shk_status shk_ledger_wait_add(struct shk_ledger *ledger, const struct shk_alloc *alloc,
				    int64_t pending_s, struct shk_error *err) SHK_MUST_CHECK;
/* "namespace/name" in the batch's arena, as uses store it; and the name in such a key. */
const char *shk_ledger_pod_key(struct shk_ledger *ledger, const struct shk_alloc *alloc);
const char *shk_ledger_pod_name(const char *key);
/* Fills the account from a stored class, "CLASS[@POOL][/SUBTENANT][ REASON]". */
void shk_ledger_class_read(const char *text, struct shk_arena *arena,
			   struct shk_ledger_account *account);
/* What a journal row says of a use or wait: until when, since when, the keys of its account, parts.
 * *ret_stmt NULL when it says nothing. */
enum shk_status shk_ledger_receipt(struct shk_ledger *ledger, struct shk_stmt *row,
				   struct shk_stmt **ret_stmt,
				   struct shk_error *err) SHK_MUST_CHECK;
/* Its journal row of that time goes. */
enum shk_status shk_ledger_use_drop(struct shk_ledger *ledger, int64_t to_s, int64_t seq,
				    struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_ledger_use_prefetch(struct shk_ledger *ledger, struct shk_stmt *row,
					struct shk_error *err) SHK_MUST_CHECK;
/* Whether accounts read what the journal row says. ret_used: it speaks of a use. */
enum shk_status shk_ledger_use_check(struct shk_ledger *ledger, struct shk_stmt *row,
				     bool *ret_used, bool *ret_same,
				     struct shk_error *err) SHK_MUST_CHECK;

/* Writes what the batch left for its commit. */
enum shk_status shk_ledger_derived_flush(struct shk_ledger *ledger,
					 struct shk_error *err) SHK_MUST_CHECK;

/* --- verify.c ----------------------------------------------------------------------------- */

/* Chain from the last checkpoint, and state at once; CORRUPT with the first finding.
 * recount: a migration changed how rows read, so the state hash is taken from them. */
enum shk_status shk_ledger_verify_start(struct shk_ledger *ledger, bool recount,
					struct shk_error *err) SHK_MUST_CHECK;
/* A state row changes: one that was scanned already is counted anew. */
void shk_ledger_verify_saw(struct shk_ledger *ledger, enum shk_state_table table,
			   struct shk_stmt *stmt, const uint8_t digest[SHK_SHA256_SIZE], int sign);
void shk_ledger_verify_rolled_back(struct shk_ledger *ledger);
/* The ledger goes away first. */
void shk_ledger_verify_detach(struct shk_ledger_verify *verify);
void shk_ledger_backup_detach(struct shk_ledger_backup *backup);

/* Opens an empty file as the target of a copy. The caller closes it, also after a failure. */
enum shk_status shk_ledger_open_part(const char *path, const char *vfs, sqlite3 **db,
				     struct shk_error *err) SHK_MUST_CHECK;
/* Copies the whole file to ledger->migration_backup. Call outside a transaction. */
enum shk_status shk_ledger_backup_for_migration(struct shk_ledger *ledger,
						struct shk_error *err) SHK_MUST_CHECK;

#endif
