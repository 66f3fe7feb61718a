/* verify_chain.c - does every journal row hash, and follow the one before? */
#include "verify_priv.h"

#include <string.h>

static enum shk_status check_record(struct shk_ledger_verify *verify, struct shk_stmt *row,
				    struct shk_error *err)
{
	const char *kind = shk_ledger_sql_column(row, SHK_JOURNAL_KIND);
	struct shk_ledger_record record;
	enum shk_status status = shk_ledger_record_of(verify->ledger, row, &record, err);

	if (status != SHK_OK || !record.table)
		return status;
	if (!record.is_same)
		shk_ledger_verify_finding(verify, "the %s row of journal row %lld was modified",
					  kind, (long long)shk_column_int(row, SHK_JOURNAL_SEQ));
	if (!record.stmt)
		return SHK_OK;
	*(strcmp(kind, "audit") == 0 ? &verify->n_audit : &verify->n_policy) += 1;
	shk_ledger_sql_end(record.stmt);
	return SHK_OK;
}

static enum shk_status check_use(struct shk_ledger_verify *verify, struct shk_stmt *row,
				 struct shk_error *err)
{
	bool is_used = false;
	bool is_same = false;
	enum shk_status status = shk_ledger_use_check(verify->ledger, row, &is_used, &is_same, err);

	if (status != SHK_OK || !is_used)
		return status;
	verify->n_uses += is_same;
	if (!is_same)
		shk_ledger_verify_finding(verify, "the usage records do not match journal row %lld",
					  (long long)shk_column_int(row, SHK_JOURNAL_SEQ));
	return SHK_OK;
}

static void check_link(struct shk_ledger_verify *verify, struct shk_stmt *row, int64_t seq)
{
	const uint8_t *prev = shk_ledger_sql_digest(row, SHK_JOURNAL_PREV);
	const uint8_t *hash = shk_ledger_sql_digest(row, SHK_JOURNAL_HASH);
	int64_t epoch = shk_column_int(row, SHK_JOURNAL_EPOCH);
	uint8_t digest[SHK_SHA256_SIZE];

	shk_ledger_journal_hash(&verify->bytes, row, digest);
	if (!hash || memcmp(digest, hash, sizeof(digest)) != 0)
		shk_ledger_verify_finding(verify, "journal row %lld: hash does not match",
					  (long long)seq);
	else if (!prev || (verify->has_prev && memcmp(prev, verify->prev, sizeof(digest)) != 0))
		shk_ledger_verify_finding(verify, "journal row %lld: doesn't follow the row before",
					  (long long)seq);
	if (strcmp(shk_ledger_sql_column(row, SHK_JOURNAL_CLUSTER), verify->ledger->cluster_id) !=
	    0)
		shk_ledger_verify_finding(verify, "journal row %lld: belongs to another cluster",
					  (long long)seq);
	if (epoch < verify->epoch)
		shk_ledger_verify_finding(verify, "journal row %lld: epoch goes back",
					  (long long)seq);
	if (seq == (int64_t)verify->target_seq && hash &&
	    memcmp(hash, verify->target_hash, sizeof(digest)) != 0)
		shk_ledger_verify_finding(verify,
					  "journal row %lld: isn't the one that was written last",
					  (long long)seq);
	verify->epoch = epoch;
	verify->has_prev = hash != NULL;
	if (hash)
		memcpy(verify->prev, hash, SHK_SHA256_SIZE);
}

static enum shk_status check_journal_row(struct shk_ledger_verify *verify, struct shk_stmt *row,
					 struct shk_error *err)
{
	int64_t seq = shk_column_int(row, SHK_JOURNAL_SEQ);
	enum shk_status status;

	if (seq != (int64_t)verify->next_seq) {
		shk_ledger_verify_finding(verify, "journal row %llu: is missing",
					  (unsigned long long)verify->next_seq);
		verify->has_prev = false;
	}
	if (verify->report.rows == 0) {
		verify->report.first_seq = (uint64_t)seq;
		verify->report.first_s = shk_column_int(row, SHK_JOURNAL_TS);
	}
	verify->report.last_seq = (uint64_t)seq;
	verify->report.rows++;
	check_link(verify, row, seq);
	verify->next_seq = (uint64_t)seq + 1;
	if (!verify->full)
		return SHK_OK;
	status = check_record(verify, row, err);
	return status == SHK_OK ? check_use(verify, row, err) : status;
}

static enum shk_status prefetch_row(void *ledger, struct shk_stmt *row, struct shk_error *err)
{
	shk_ledger_record_prefetch(ledger, row);
	return shk_ledger_use_prefetch(ledger, row, err);
}

enum shk_status shk_ledger_verify_chain(struct shk_ledger_verify *verify, size_t *budget,
					struct shk_error *err)
{
	struct shk_stmt *row = NULL;
	bool more = true;
	struct shk_sql_value bounds[] = {shk_sql_int((int64_t)verify->next_seq),
					 shk_sql_int((int64_t)*budget)};
	enum shk_status status =
	    shk_ledger_sql_bound(verify->ledger, SHK_SQL_JOURNAL_FROM_SIZES, bounds, 2, err);

	*budget = (size_t)bounds[1].number;
	if (status == SHK_OK)
		status = shk_ledger_sql_start(verify->ledger, SHK_SQL_JOURNAL_FROM, bounds, 2, &row,
					      err);
	if (status == SHK_OK && verify->full)
		status =
		    shk_ledger_sql_preview(verify->ledger, row, prefetch_row, verify->ledger, err);
	while (status == SHK_OK && *budget > 0 && verify->next_seq <= verify->target_seq) {
		status = shk_ledger_sql_next(verify->ledger, row, &more, err);
		if (status != SHK_OK)
			return status; /* the statement ended itself */
		if (!more)
			break;
		status = check_journal_row(verify, row, err);
		--*budget;
	}
	if (row)
		shk_ledger_sql_end(row);
	if (status != SHK_OK)
		return status;
	if (!more)
		shk_ledger_verify_finding(verify, "journal row %llu: is missing",
					  (unsigned long long)verify->next_seq);
	if (!more || verify->next_seq > verify->target_seq) {
		shk_ledger_verify_tables(verify);
		if (verify->full && !verify->skips_history)
			verify->phase = SHK_PHASE_KEPT;
	}
	return SHK_OK;
}
