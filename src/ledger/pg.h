/* pg.h - a PostgreSQL session in pipeline mode.
 *
 * Statements are queued without waiting. shk_pg_sync is the only round trip, and has a deadline.
 * Once the connection has failed, every sync repeats that error. */
#ifndef SHIKIRI_LEDGER_PG_H
#define SHIKIRI_LEDGER_PG_H

#include <libpq-fe.h>

#include "ledger_priv.h"

#define SHK_PG_FENCED "ledger was taken over by another shikirid"
#define SHK_PG_POOLED                                                                              \
	"the connection goes through a transaction pooler, such as PgBouncer; connect directly, "  \
	"or use session pooling"

struct shk_pg_reply;

struct shk_pg {
	PGconn *conn;
	char *uri;
	int timeout_ms;
	int extra_ms; /* added to timeout_ms until the next commit */
	struct shk_error fatal;
	bool lock_timed_out; /* in the last sync */
	char warning[256];   /* the server's last one */
	size_t n_queued;
	struct shk_pg_reply *replies; /* oldest first */
	struct shk_pg_reply *last_reply;
	struct shk_pg_reply *awaited; /* the first that has not arrived */

	sqlite3 *cache; /* in memory: the whole schema, and the rows of the state tables */
	unsigned n_prepared;
	int64_t session; /* random; the key of an advisory lock that lasts as long as the session */
	int64_t epoch;
};

/* --- pg_connect.c --- */

struct shk_pg_options {
	const char *uri;
	int timeout_ms;                         /* 0: the default */
	const struct shk_ledger_schema *schema; /* of the cache; NULL for none */
	const PGconn *same_server;              /* optional: overrides the hosts of the URI */
};

enum shk_status shk_pg_connect(const struct shk_pg_options *options, struct shk_pg **ret_pg,
			       struct shk_error *err) SHK_MUST_CHECK;
void shk_pg_close(struct shk_pg *pg); /* accepts NULL; never waits */

/* --- pg_pipeline.c --- */

/* Closes the connection with UNAVAILABLE. */
void shk_pg_fail(struct shk_pg *pg, const char *cause);
/* Takes the return value of a PQsend function. */
void shk_pg_queued(struct shk_pg *pg, int is_sent);
/* Queues SQL in PostgreSQL's dialect. The arguments are numbers and constants, never user input. */
void shk_pg_send(struct shk_pg *pg, const char *fmt, ...) SHK_PRINTF(2, 3);
/* Waits for everything that is queued, and returns the first error. */
enum shk_status shk_pg_sync(struct shk_pg *pg, struct shk_error *err) SHK_MUST_CHECK;
/* Gives each statement of the open transaction, and its commit, time to rewrite a large table. */
void shk_pg_extend_timeouts(struct shk_pg *pg);
/* Queues COMMIT and syncs. */
enum shk_status shk_pg_commit(struct shk_pg *pg, struct shk_error *err) SHK_MUST_CHECK;

/* Keeps the result of the statement that was queued last. key is for _find, and may be NULL. */
struct shk_pg_reply *shk_pg_expect(struct shk_pg *pg, const struct shk_buf *key);
struct shk_pg_reply *shk_pg_find(const struct shk_pg *pg, const struct shk_buf *key);
/* Syncs if necessary, and discards older replies. The caller clears the result. */
enum shk_status shk_pg_take(struct shk_pg *pg, struct shk_pg_reply *reply, PGresult **ret_result,
			    struct shk_error *err) SHK_MUST_CHECK;
void shk_pg_discard(struct shk_pg *pg); /* all replies */
/* The bigint or boolean that the statement queued last returns; 0 without a row. */
enum shk_status shk_pg_number(struct shk_pg *pg, int64_t *ret_number,
			      struct shk_error *err) SHK_MUST_CHECK;
int64_t shk_pg_decode(const PGresult *result, int row, int column);

/* --- pg_dialect.c --- */

/* Appends the PostgreSQL form of a query, table or index. */
void shk_pg_translate(const char *sql, struct shk_buf *out);
/* Queues one statement of a migration. */
void shk_pg_send_migration(struct shk_pg *pg, const char *sql);

/* --- pg_lock.c --- */

enum shk_status shk_pg_has_ledger(struct shk_pg *pg, bool *ret_exists,
				  struct shk_error *err) SHK_MUST_CHECK;
/* Begins a transaction that excludes other writers. Creates the holder table in a new ledger. */
enum shk_status shk_pg_lock(struct shk_pg *pg, const struct shk_ledger_options *options,
			    bool *ret_exists, struct shk_error *err) SHK_MUST_CHECK;
/* Commits that transaction, which fences every earlier holder. */
enum shk_status shk_pg_hold(struct shk_pg *pg, int64_t epoch, struct shk_error *err) SHK_MUST_CHECK;
/* Queues BEGIN and the epoch check. */
void shk_pg_begin(struct shk_pg *pg);
enum shk_status shk_pg_ping(struct shk_pg *pg, struct shk_error *err) SHK_MUST_CHECK;

#endif
