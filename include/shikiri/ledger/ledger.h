/* ledger.h - the durable books: a SQLite file or a PostgreSQL database, with one caller.
 *
 * The module has no threads and no locks: exactly one thread calls it (the state thread). Every
 * write happens between _begin and _commit, and is durable when _commit returned SHK_OK
 * (WAL, synchronous=FULL). The file is locked exclusively for as long as it is open.
 *
 * Every change appends to a journal whose rows are chained by SHA-256 and can't be updated or
 * deleted. Each row also carries the state hash after it: the sum, modulo 2^256, of the SHA-256
 * of every live row of the state tables; so state and history can be checked against each other
 * without replaying history, and start doesn't grow with it. A checkpoint row is written every
 * 1,000 rows and at close; start verifies the chain from the last one. Old rows before a checkpoint
 * are folded: the chain then begins later, with a hash that the state vouches for.
 *
 * Errors: SHK_E_BUSY (held by another process), SHK_E_CORRUPT, SHK_E_VERSION (made by a newer
 * program), SHK_E_NOT_FOUND, SHK_E_PERMISSION and SHK_E_CONFIG (path; a link, directory or device
 * is CONFIG), SHK_E_FULL, SHK_E_IO, SHK_E_CONFLICT (a unique key or CHECK refused).
 * A refusal by rule (CONFLICT of a move, NOT_FOUND, INPUT) changes nothing and leaves the
 * batch good. A write that the file refuses spoils its batch: all later writes and the commit
 * give the same status, and the batch is rolled back. After FULL the next batch may be tried;
 * after IO or CORRUPT the handle refuses everything, and the file must be opened again.
 *
 * PostgreSQL: every call has a deadline, and a write may be refused as late as the commit.
 * SHK_E_UNAVAILABLE means that the database is unreachable or read-only, or that the result of a
 * commit is unknown. SHK_E_BUSY means that another daemon took the ledger over. After either, the
 * handle refuses everything: close it, open it again and reload. No error contains a password. */
#ifndef SHIKIRI_LEDGER_LEDGER_H
#define SHIKIRI_LEDGER_LEDGER_H

#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include "shikiri/base/arena.h"
#include "shikiri/base/error.h"
#include "shikiri/base/hours.h"
#include "shikiri/core/ledger_document.h"
#include "shikiri/core/model.h"
#include "shikiri/core/tenancy.h"

struct shk_ledger; /* opaque */

struct shk_ledger_options {
	const char *path; /* a file, a PostgreSQL URI, or ":memory:" for a trial */
	bool must_exist;  /* a missing file is NOT_FOUND instead of a new ledger */
	const char *vfs;  /* SQLite VFS, NULL for the default; tests inject failures through one */
	int64_t now_s;    /* wall clock, for the epoch's row */
	/* Of the ledger that has to be there, or one that grew from it: any other, an older copy
	 * too, is refused and stays as it is. NULL: any. */
	const char *cluster_id;
	uint64_t seq;
	/* PostgreSQL: fence the previous holder instead of failing with BUSY. For a Lease holder.
	 */
	bool take_over;
	/* Optional. Called once the epoch's row is locked; false fails the open with BUSY. */
	bool (*is_leader)(void *context);
	void *context;
	int timeout_ms; /* PostgreSQL: how long the server may take to respond; 0 is 5 s */
	/* Optional. Called before each step of a migration, with its description. */
	void (*on_migration)(const char *step);
};

/* Also true for a malformed URI, which open refuses with CONFIG. */
bool shk_ledger_is_uri(const char *path);
/* For messages: a file's path, or a URI without user, password and parameters. Returns buf. */
const char *shk_ledger_redact(const char *path, char *buf, size_t size);

/* Whether the database accepts connections and writes. Takes no lock; for any thread. */
enum shk_status shk_ledger_probe(const char *uri, int timeout_ms,
				 struct shk_error *err) SHK_MUST_CHECK;

/* Opens or makes the file, migrates an older schema, verifies (quick_check, foreign keys, chain
 * since the last checkpoint, state hash), and starts a new epoch. A broken file stays as it is.
 * Above 16 MiB, only the pages of the state tables are checked. */
enum shk_status shk_ledger_open(const struct shk_ledger_options *options,
				struct shk_ledger **ret_ledger,
				struct shk_error *err) SHK_MUST_CHECK;
/* The path of the backup that open made before it migrated the file; NULL without a migration. */
const char *shk_ledger_migration_backup(const struct shk_ledger *ledger);
/* Writes a checkpoint if it can, and closes. Accepts NULL. */
void shk_ledger_close(struct shk_ledger *ledger, int64_t now_s);

uint64_t shk_ledger_seq(const struct shk_ledger *ledger);           /* of the last journal row */
uint64_t shk_ledger_epoch(const struct shk_ledger *ledger);         /* one per start */
const char *shk_ledger_cluster_id(const struct shk_ledger *ledger); /* random, made with the file */

enum shk_status shk_ledger_begin(struct shk_ledger *ledger, int64_t now_s,
				 struct shk_error *err) SHK_MUST_CHECK;
/* Whatever it returns, the batch has ended: when not SHK_OK it was rolled back. */
enum shk_status shk_ledger_commit(struct shk_ledger *ledger, struct shk_error *err) SHK_MUST_CHECK;
void shk_ledger_rollback(struct shk_ledger *ledger);

/* --- allocations: none -> reserved -> bound -> released; unknown; foreign ----------------- */

/* A new live row in the state alloc->state (RESERVED or FOREIGN; BOUND where the cluster is
 * emulated and bind and confirmation are one step). CONFLICT when the uid is live, INPUT when a
 * name is missing or the vector isn't in order. alloc->seq isn't read: ret_seq is the journal
 * sequence, the allocation's seq from now on. */
enum shk_status shk_ledger_alloc_add(struct shk_ledger *ledger, const struct shk_alloc *alloc,
				     uint64_t *ret_seq, struct shk_error *err) SHK_MUST_CHECK;
/* RESERVED or UNKNOWN -> BOUND; RESERVED -> UNKNOWN. Other moves are CONFLICT, no row NOT_FOUND. */
enum shk_status shk_ledger_alloc_move(struct shk_ledger *ledger, const char *uid,
				      enum shk_alloc_state state,
				      struct shk_error *err) SHK_MUST_CHECK;
/* Another quota class from at_s on: what it used until then counts as what it was. It is no
 * longer deferred. */
enum shk_status shk_ledger_alloc_class(struct shk_ledger *ledger, const char *uid,
				       enum shk_quota_class quota_class, int64_t at_s,
				       struct shk_error *err) SHK_MUST_CHECK;
/* Replaces a live row with a more complete description. It keeps its seq and its usage so far. */
enum shk_status shk_ledger_alloc_amend(struct shk_ledger *ledger, const struct shk_alloc *alloc,
				       struct shk_error *err) SHK_MUST_CHECK;
/* Records the live row's usage until alloc's counted_s, and replaces the row from then on. */
enum shk_status shk_ledger_alloc_recharge(struct shk_ledger *ledger, const struct shk_alloc *alloc,
					  struct shk_error *err) SHK_MUST_CHECK;
/* Sets the end_reason of a live row. */
enum shk_status shk_ledger_alloc_ending(struct shk_ledger *ledger, const char *uid,
					enum shk_end_reason reason,
					struct shk_error *err) SHK_MUST_CHECK;
/* Ends a live row, and records its pod (ended_pods.h) unless the reason is VOIDED. Its usage lasts
 * until to_s. */
enum shk_status shk_ledger_alloc_end(struct shk_ledger *ledger, const char *uid,
				     enum shk_end_reason reason, int64_t to_s,
				     struct shk_error *err) SHK_MUST_CHECK;
/* All live rows by uid, made in arena. */
enum shk_status shk_ledger_allocs(struct shk_ledger *ledger, struct shk_arena *arena,
				  const struct shk_alloc **ret_allocs, size_t *ret_n,
				  struct shk_error *err) SHK_MUST_CHECK;

/* --- documents ---------------------------------------------------------------------------- */

/* tenant: for kind Tenant its decoded form, for the derived tables; else NULL. uid, version and
 * creation time are kept or made by the ledger. The body that is there already is no change.
 * Derived tables are written at commit, so that tenants of one batch may exchange namespaces;
 * one named by two tenants makes the commit fail with CONFLICT. */
enum shk_status shk_ledger_document_put(struct shk_ledger *ledger, const char *kind,
					const char *name, const char *body,
					const struct shk_tenant *tenant,
					struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_ledger_document_delete(struct shk_ledger *ledger, const char *kind,
					   const char *name, struct shk_error *err) SHK_MUST_CHECK;
/* As it stands now, in arena; NULL when there is none. */
enum shk_status shk_ledger_document_get(struct shk_ledger *ledger, const char *kind,
					const char *name, struct shk_arena *arena,
					const struct shk_ledger_document **ret_document,
					struct shk_error *err) SHK_MUST_CHECK;
/* By kind, then name. */
enum shk_status shk_ledger_documents(struct shk_ledger *ledger, struct shk_arena *arena,
				     const struct shk_ledger_document **ret_documents,
				     size_t *ret_n, struct shk_error *err) SHK_MUST_CHECK;

/* What --apply files said last: SHA-256 (hex) of the document's canonical JSON per absolute file
 * name, kind and name. *ret_hash is "" where nothing was applied yet. */
enum shk_status shk_ledger_applied_get(struct shk_ledger *ledger, const char *file,
				       const char *kind, const char *name, char ret_hash[65],
				       struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_ledger_applied_put(struct shk_ledger *ledger, const char *file,
				       const char *kind, const char *name, const char *hash,
				       struct shk_error *err) SHK_MUST_CHECK;

/* --- node cordons ----------------------------------------------------------------------------- */

/* An administrator's stop for new GPU pods on a node. Setting what is set is no change. */
enum shk_status shk_ledger_cordon(struct shk_ledger *ledger, const char *node, bool cordoned,
				  struct shk_error *err) SHK_MUST_CHECK;
/* Sorted names. */
enum shk_status shk_ledger_cordons(struct shk_ledger *ledger, struct shk_arena *arena,
				   const char *const **ret_nodes, size_t *ret_n,
				   struct shk_error *err) SHK_MUST_CHECK;

/* --- records ------------------------------------------------------------------------------ */

struct shk_ledger_audit {
	const char *actor;
	const char *source; /* address, or "file:<path>" */
	const char *verb;   /* "apply", "delete", "cordon", "reload" ... */
	const char *object; /* "Tenant/vision" */
	const char *before; /* canonical JSON or NULL */
	const char *after;
	const char *request_id;
	const char *reason;
	const char *groups; /* of the actor, one a line */
	const char *how;    /* he was known: "none", "token", "cert", "kube" */
	const char *tenant; /* whose it is, and who may read it; NULL: nobody's */
};

enum shk_status shk_ledger_audit(struct shk_ledger *ledger, const struct shk_ledger_audit *row,
				 struct shk_error *err) SHK_MUST_CHECK;

/* Whether a row of that verb, object and reason was written since then. */
enum shk_status shk_ledger_audited(struct shk_ledger *ledger, const struct shk_ledger_audit *row,
				   int64_t since_s, bool *ret_known,
				   struct shk_error *err) SHK_MUST_CHECK;

/* The reason of the last row of that verb and object, in arena; NULL if there is none. */
enum shk_status shk_ledger_audit_reason(struct shk_ledger *ledger, const char *verb,
					const char *object, struct shk_arena *arena,
					const char **ret_reason,
					struct shk_error *err) SHK_MUST_CHECK;

/* The policy that decisions are made by from now on; equal to the last one is no change. */
enum shk_status shk_ledger_policy(struct shk_ledger *ledger, const char *hash, const char *body,
				  struct shk_error *err) SHK_MUST_CHECK;

/* The last one, in arena; both NULL when there is none. */
enum shk_status shk_ledger_policy_last(struct shk_ledger *ledger, struct shk_arena *arena,
				       const char **ret_hash, const char **ret_body,
				       struct shk_error *err) SHK_MUST_CHECK;

struct shk_ledger_revision {
	uint64_t seq;     /* since when it was in force; 0 if there is none */
	const char *body; /* in arena; or NULL */
};

/* The policy that was in force when the journal had reached seq. */
enum shk_status shk_ledger_policy_at(struct shk_ledger *ledger, uint64_t seq,
				     struct shk_arena *arena,
				     struct shk_ledger_revision *ret_revision,
				     struct shk_error *err) SHK_MUST_CHECK;

/* --- folding -------------------------------------------------------------------------------- */

/* Makes daily totals of the oldest journal rows: at most about max of those before the next
 * checkpoint that is older than keep_s. There may be more for as long as the journal's end moves.
 * Audit rows and policies stay. Does nothing during a verification. CONFLICT when a row isn't what
 * was written, which is kept as evidence; the batch is to be rolled back then. */
enum shk_status shk_ledger_fold(struct shk_ledger *ledger, int64_t keep_s, size_t max,
				struct shk_error *err) SHK_MUST_CHECK;
/* Like _fold, but downtime and clock jumps do not make rows older. Call it at least daily. */
enum shk_status shk_ledger_expire(struct shk_ledger *ledger, int64_t keep_s, size_t max,
				  struct shk_error *err) SHK_MUST_CHECK;

/* --- history, in slices ---------------------------------------------------------------------- */

struct shk_ledger_audit_row {
	uint64_t seq;
	int64_t ts;
	struct shk_ledger_audit row;
};

struct shk_ledger_slice {
	uint64_t seq;
	size_t max; /* rows; fewer come if they are large, and none at the end */
};

/* The newest first, below slice.seq; 0 begins at the end. */
enum shk_status shk_ledger_audits(struct shk_ledger *ledger, struct shk_ledger_slice slice,
				  struct shk_arena *arena,
				  const struct shk_ledger_audit_row **ret_rows, size_t *ret_n,
				  struct shk_error *err) SHK_MUST_CHECK;

/* The part of an audit row that is small. */
struct shk_ledger_audit_head {
	uint64_t seq;
	int64_t ts;
	const char *verb;
	const char *object;
};

/* Visits all rows, the newest first, until visit sets *ret_is_done or fails. The head is valid
 * during the call, in which the ledger may be read. */
typedef enum shk_status shk_ledger_audit_visitor(void *context,
						 const struct shk_ledger_audit_head *head,
						 bool *ret_is_done, struct shk_error *err);
enum shk_status shk_ledger_audit_visit(struct shk_ledger *ledger, shk_ledger_audit_visitor *visit,
				       void *context, struct shk_error *err) SHK_MUST_CHECK;
/* The row's `before`, in arena; NULL if it has none. */
enum shk_status shk_ledger_audit_before(struct shk_ledger *ledger, uint64_t seq,
					struct shk_arena *arena, const char **ret_before,
					struct shk_error *err) SHK_MUST_CHECK;

/* --- accounts, in slices -----------------------------------------------------------------------
 */

/* What allocations of one kind used. */
struct shk_ledger_account {
	const char *tenant;
	const char *namespace_;
	const char *model;
	const char *profile;
	const char *quota_class;
	const char *node_pool; /* NULL: none */
	const char *subtenant; /* as in an allocation */
	const char *held_by;   /* NULL, or this is an account of waits: a reason's code, or "" */
	struct shk_hours used[SHK_UNIT_COUNT];
	struct shk_hours unpriced; /* the GPU-equivalents of used that had no price */
	double least_rate; /* these two bound the cost per GPU-equivalent hour; 0 without cost */
	double most_rate;
};

/* What the units count in an account of waits: the time that pods were rejected, and the time from
 * their creation to their bind. */
#define SHK_ACCOUNT_WAITED  SHK_UNIT_GPU_EQUIVALENTS
#define SHK_ACCOUNT_PENDING SHK_UNIT_COMPUTE_SLICES

/* One of the records that an account sums up: an interval of one pod, or a compacted day. */
struct shk_ledger_item {
	const struct shk_ledger_account *account;
	const char *pod; /* these two are NULL if the record lacks them */
	const char *workload;
	struct shk_period period; /* an interval is cut to the period that was asked for */
	int64_t parts[SHK_UNIT_COUNT];
	const struct shk_hours *compacted; /* of each unit, instead of parts; or NULL */
};

/* Must not call the ledger. The item is valid during the call. */
typedef void shk_ledger_item_visitor(void *context, const struct shk_ledger_item *item);

/* Counts what allocations used in a period that ended, or changed their class, up to journal row
 * seq: who has the live ones as of that row has everything. To the second, but for what was folded:
 * a folded day counts whole, in the period that it begins in.
 * Call _step until *ret_done, outside of batches; between steps the ledger may be written. Free it
 * before the ledger is closed. */
struct shk_ledger_usage; /* opaque */

struct shk_ledger_usage *shk_ledger_usage_new(struct shk_ledger *ledger,
					      const struct shk_period *period, uint64_t seq);
/* Makes the last steps visit each record. Call it before the first step. */
void shk_ledger_usage_itemize(struct shk_ledger_usage *usage, shk_ledger_item_visitor *visit,
			      void *context);
enum shk_status shk_ledger_usage_step(struct shk_ledger_usage *usage, size_t max_rows,
				      bool *ret_done, struct shk_error *err) SHK_MUST_CHECK;
/* Once it is done, and until it is freed; some may have used nothing. */
const struct shk_ledger_account *shk_ledger_usage_accounts(const struct shk_ledger_usage *usage,
							   size_t *ret_n);
void shk_ledger_usage_free(struct shk_ledger_usage *usage); /* accepts NULL */

/* --- checking and copying, in slices ------------------------------------------------------- */

/* Verification in full: integrity_check, foreign keys, the whole chain, state hash.
 * Call _step until *ret_done, outside of batches; between steps the ledger may be written, and a
 * rollback makes the scan of the tables begin anew. A file above 16 MiB gets no integrity_check
 * of its history tables. Findings are sentences in the report's arena; none means sound. */
struct shk_ledger_report {
	struct shk_arena arena;
	const char *findings[32];
	size_t n_findings;  /* may exceed 32: the rest was counted only */
	uint64_t rows;      /* journal rows checked */
	uint64_t first_seq; /* what came before was folded */
	int64_t first_s;    /* wall clock */
	uint64_t last_seq;
	uint64_t allocations;
};

struct shk_ledger_verify; /* opaque */

struct shk_ledger_verify *shk_ledger_verify_new(struct shk_ledger *ledger);
/* Checks only the current state and the newest journal rows. Call it before the first step. */
void shk_ledger_verify_limit(struct shk_ledger_verify *verify, uint64_t n_rows);
enum shk_status shk_ledger_verify_step(struct shk_ledger_verify *verify, size_t max_rows,
				       bool *ret_done, struct shk_error *err) SHK_MUST_CHECK;
const struct shk_ledger_report *shk_ledger_verify_report(const struct shk_ledger_verify *verify);
void shk_ledger_verify_free(struct shk_ledger_verify *verify);

/* A copy to a SQLite file, a few pages a step, outside of batches. The target must not
 * exist (CONFLICT): it is written as "<path>.part" (mode 0600) and renamed when complete and
 * synced. BUSY while another copy is under way. With SQLite, a rollback makes it begin anew;
 * with PostgreSQL, it is a snapshot as of the first step. Without a path, the copy is a temporary
 * file for _read: beside a ledger file (FULL unless it fits), and otherwise in $TMPDIR. */
struct shk_ledger_backup; /* opaque */

enum shk_status shk_ledger_backup_new(struct shk_ledger *ledger, const char *path,
				      struct shk_ledger_backup **ret_backup,
				      struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_ledger_backup_step(struct shk_ledger_backup *backup, int pages, bool *ret_done,
				       struct shk_error *err) SHK_MUST_CHECK;
/* Opens a complete temporary copy. The caller closes it, and may do so after _free. */
enum shk_status shk_ledger_backup_read(const struct shk_ledger_backup *backup, FILE **ret_file,
				       struct shk_error *err) SHK_MUST_CHECK;
void shk_ledger_backup_free(struct shk_ledger_backup *backup); /* removes an unfinished copy */

/* Notices an unreachable, read-only or fenced database in one round trip. Call it every few
 * seconds, outside of batches. With SQLite, or after a fatal error, it does no I/O. */
enum shk_status shk_ledger_ping(struct shk_ledger *ledger, struct shk_error *err) SHK_MUST_CHECK;

/* Idle work: checkpoints the WAL when it is worth it. Call when nothing waits. */
void shk_ledger_idle(struct shk_ledger *ledger);

/* Sizes for metrics. */
int64_t shk_ledger_file_bytes(const struct shk_ledger *ledger);
int64_t shk_ledger_wal_bytes(const struct shk_ledger *ledger);

/* true: the file was removed, or another stands in its place, and what is written now goes with us.
 */
bool shk_ledger_has_moved(struct shk_ledger *ledger);

/* Takes or releases the space that a file keeps in reserve. Call it between batches.
 * false: the volume is full, and only what leads to compaction should be written. */
bool shk_ledger_make_room(struct shk_ledger *ledger);

struct shk_ledger_room {
	int64_t free_bytes; /* on its volume, and in the file; INT64_MAX without a file */
	int64_t day_bytes;  /* what it wrote a day, on the average of about the last week */
	int64_t used_bytes;
	/* These three are 0 without a file. */
	int64_t volume_bytes;
	int64_t volume_free_bytes;
	int64_t file_bytes;
};

enum shk_status shk_ledger_room(struct shk_ledger *ledger, int64_t now_s,
				struct shk_ledger_room *ret_room,
				struct shk_error *err) SHK_MUST_CHECK;

#endif
