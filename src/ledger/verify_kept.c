/* verify_kept.c - is what stays of folded journal rows still what it was? */
#include "verify_priv.h"

#include <string.h>

struct kept {
	const char *table;
	enum shk_sql scan; /* after an id, and up to a journal row */
	size_t n_bounds;
};

static const struct kept tables[] = {
    {"totals", SHK_SQL_TOTAL_SCAN, 1},
    {"audit", SHK_SQL_AUDIT_SCAN, 2},
    {"policy_revisions", SHK_SQL_POLICY_SCAN, 2},
};

#define N_TABLES (sizeof(tables) / sizeof(tables[0]))

static void end_kept(struct shk_ledger_verify *verify)
{
	const struct shk_ledger_folded *folded = &verify->ledger->head.folded;

	if (memcmp(verify->kept, folded->kept, SHK_SHA256_SIZE) != 0)
		shk_ledger_verify_finding(verify,
					  "the daily totals, or audit and policy rows before "
					  "journal row %llu, changed after compaction",
					  (unsigned long long)folded->seq + 1);
	shk_ledger_verify_count_from(verify, 0);
}

enum shk_status shk_ledger_verify_kept(struct shk_ledger_verify *verify, size_t *budget,
				       struct shk_error *err)
{
	const struct kept *kept = &tables[verify->kept_table];
	struct shk_sql_value bounds[3] = {shk_sql_int(verify->kept_id),
					  shk_sql_int((int64_t)verify->ledger->head.folded.seq)};
	uint8_t digest[SHK_SHA256_SIZE];
	struct shk_stmt *stmt = NULL;
	bool row = true;
	enum shk_status status = SHK_OK;

	bounds[kept->n_bounds] = shk_sql_int((int64_t)*budget);
	if (kept->scan == SHK_SQL_AUDIT_SCAN)
		status =
		    shk_ledger_sql_bound(verify->ledger, SHK_SQL_AUDIT_SCAN_SIZES, bounds, 3, err);
	*budget = (size_t)bounds[kept->n_bounds].number;
	if (status == SHK_OK)
		status = shk_ledger_sql_start(verify->ledger, kept->scan, bounds,
					      kept->n_bounds + 1, &stmt, err);
	while (status == SHK_OK && row && *budget > 0) {
		status = shk_ledger_sql_next(verify->ledger, stmt, &row, err);
		if (status != SHK_OK || !row)
			break;
		verify->kept_id = shk_column_int(stmt, 0);
		shk_ledger_row_hash(&verify->bytes, kept->table, stmt, digest);
		shk_ledger_sum(verify->kept, digest, 1);
		--*budget;
	}
	if (status != SHK_OK)
		return status;
	if (row) {
		shk_ledger_sql_end(stmt);
		return SHK_OK;
	}
	verify->kept_id = 0;
	if (++verify->kept_table == N_TABLES)
		end_kept(verify);
	return SHK_OK;
}
