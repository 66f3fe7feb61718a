/* verify_priv.h - a verification under way. */
#ifndef SHIKIRI_LEDGER_VERIFY_PRIV_H
#define SHIKIRI_LEDGER_VERIFY_PRIV_H

#include "ledger_priv.h"

enum shk_ledger_phase {
	SHK_PHASE_STORE,
	SHK_PHASE_PAGES,
	SHK_PHASE_CHAIN,
	SHK_PHASE_KEPT,
	SHK_PHASE_COUNTS,
	SHK_PHASE_STATE,
	SHK_PHASE_SUMS,
	SHK_PHASE_DONE
};

#define SHK_COUNTED_TABLES 3

struct shk_ledger_verify {
	struct shk_ledger *ledger;      /* NULL once it was closed */
	struct shk_ledger_verify *next; /* of the same ledger */
	struct shk_ledger_report report;
	enum shk_ledger_phase phase;
	bool full;          /* else as an open does it */
	bool recount;       /* the sum is the new state hash */
	bool compare;       /* rows with the journal's words about them */
	bool skips_history; /* the older journal rows, and what belongs to them */

	size_t tree; /* the position of verify_pages.c */
	struct shk_buf tree_key;

	uint64_t next_seq;
	uint64_t target_seq; /* the chain's end when we began */
	uint8_t target_hash[SHK_SHA256_SIZE];
	bool has_prev;
	uint8_t prev[SHK_SHA256_SIZE]; /* hash of the row before next_seq */
	int64_t epoch;
	int64_t n_audit;
	int64_t n_policy;
	int64_t n_uses;
	int64_t counts[SHK_COUNTED_TABLES]; /* the rows that those three tables have */
	int64_t counted_to[2];              /* keys of the last row that was counted */

	size_t kept_table; /* rows up to kept_id of it, and all tables before it, are in kept */
	int64_t kept_id;
	uint8_t kept[SHK_SHA256_SIZE];

	size_t table; /* rows up to keys of it, and all tables before it, are in the sum */
	struct shk_buf keys[SHK_STATE_KEYS];
	struct shk_buf from[SHK_STATE_KEYS]; /* where this slice began: bound while it runs */
	uint8_t sum[SHK_SHA256_SIZE];

	struct shk_arena row; /* of one row at a time */
	struct shk_buf bytes;
	struct shk_buf text;
};

/* Into the report: a sentence, or only the count once it is full. */
void shk_ledger_verify_finding(struct shk_ledger_verify *verify, const char *fmt, ...)
    SHK_PRINTF(2, 3);
/* Puts text into buf, in place of what is there. */
void shk_ledger_verify_text(struct shk_buf *buf, const char *text);
/* Begins with the first row of the first table. */
void shk_ledger_verify_tables(struct shk_ledger_verify *verify);

void shk_ledger_verify_count_from(struct shk_ledger_verify *verify, size_t table);
void shk_ledger_verify_compare_counts(struct shk_ledger_verify *verify);

enum shk_status shk_ledger_verify_pages(struct shk_ledger_verify *verify,
					struct shk_error *err) SHK_MUST_CHECK;

/* At most *budget rows, which becomes less. */
enum shk_status shk_ledger_verify_chain(struct shk_ledger_verify *verify, size_t *budget,
					struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_ledger_verify_kept(struct shk_ledger_verify *verify, size_t *budget,
				       struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_ledger_verify_counts(struct shk_ledger_verify *verify, size_t *budget,
					 struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_ledger_verify_state(struct shk_ledger_verify *verify, size_t *budget,
					struct shk_error *err) SHK_MUST_CHECK;

#endif
