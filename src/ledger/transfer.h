/* transfer.h - copies a ledger's tables between two databases, row by row.
 * The caller holds a transaction on the source, and commits the target. */
#ifndef SHIKIRI_LEDGER_TRANSFER_H
#define SHIKIRI_LEDGER_TRANSFER_H

#include "ledger_priv.h"

/* Set the first three members, and zero the rest. */
struct shk_transfer {
	const struct shk_ledger_schema *schema;
	struct shk_db source;
	struct shk_db target; /* without tables; zeroed to compute only the digest */

	bool is_done;
	uint64_t n_rows;                 /* read so far */
	uint8_t digest[SHK_SHA256_SIZE]; /* of all rows read */

	sqlite3 *reference;
	struct shk_stmt tables;
	const char *table;
	struct shk_stmt read;
	struct shk_stmt sizes; /* runs ahead of read, if the source sends rows in batches */
	size_t n_sized;        /* rows that it is ahead */
	int64_t step_bytes;    /* read in this step */
	struct shk_stmt write;
	struct shk_buf scratch;
};

/* Copies fewer rows if they are large. */
enum shk_status shk_transfer_step(struct shk_transfer *transfer, size_t max_rows,
				  struct shk_error *err) SHK_MUST_CHECK;
/* Call it before either database is closed. */
void shk_transfer_fini(struct shk_transfer *transfer);

/* Copies all rows of one table, which exists in the target. */
enum shk_status shk_transfer_table(struct shk_db source, struct shk_db target, const char *table,
				   struct shk_error *err) SHK_MUST_CHECK;

#endif
