/* retention.c - how old the journal is when the clock cannot be trusted.
 *
 * Compaction cannot be undone, so age counts only time that the journal has seen pass. A running
 * daemon writes a checkpoint every day. A longer gap between checkpoints is downtime or a clock
 * jump, and counts as MAX_GAP_S. */
#include "ledger_priv.h"

#define MAX_GAP_S (2 * SHK_DAY_S)

static enum shk_status daily_checkpoint(struct shk_ledger *ledger, struct shk_error *err)
{
	int64_t seq = ledger->head.checkpoint_seq > 0 ? (int64_t)ledger->head.checkpoint_seq : 1;
	struct shk_stmt *row = NULL;
	enum shk_status status = shk_ledger_sql_first(ledger, SHK_SQL_JOURNAL_GET,
						      SHK_SQL_VALUES(shk_sql_int(seq)), &row, err);
	int64_t last_s;

	if (status != SHK_OK || !row)
		return status;
	last_s = shk_column_int(row, SHK_JOURNAL_TS);
	shk_ledger_sql_end(row);
	if (last_s > ledger->now_s - SHK_DAY_S && last_s < ledger->now_s + SHK_DAY_S)
		return SHK_OK;
	return shk_ledger_journal_add(ledger, "checkpoint", "", "", err);
}

/* The time of the newest checkpoint that is keep_s old by this measure; 0 if there is none. */
static enum shk_status find_horizon(struct shk_ledger *ledger, int64_t keep_s, int64_t *ret_s,
				    struct shk_error *err)
{
	int64_t later_s = ledger->now_s;
	struct shk_stmt *row = NULL;
	bool more = true;
	enum shk_status status =
	    shk_ledger_sql_start(ledger, SHK_SQL_CHECKPOINT_TIMES, NULL, 0, &row, err);

	*ret_s = 0;
	if (status != SHK_OK)
		return status;
	while (keep_s > 0) {
		status = shk_ledger_sql_next(ledger, row, &more, err);
		if (status != SHK_OK || !more)
			return status;
		int64_t ts = shk_column_int(row, 0);

		if (ts < later_s)
			keep_s -= later_s - ts < MAX_GAP_S ? later_s - ts : MAX_GAP_S;
		later_s = ts;
	}
	shk_ledger_sql_end(row);
	*ret_s = later_s;
	return SHK_OK;
}

static enum shk_status fold_to_horizon(struct shk_ledger *ledger, size_t max, struct shk_error *err)
{
	int64_t age_s = ledger->now_s - ledger->horizon_s;
	int64_t keep_s = ledger->horizon_keep_s;

	if (ledger->horizon_s == 0)
		return SHK_OK;
	return shk_ledger_fold(ledger, age_s > keep_s ? age_s - 1 : keep_s, max, err);
}

/* Finding the horizon reads every checkpoint within the retention. So the last horizon is used up
 * first, and the next is sought only if a checkpoint is old enough by the clock. */
enum shk_status shk_ledger_expire(struct shk_ledger *ledger, int64_t keep_s, size_t max,
				  struct shk_error *err)
{
	uint64_t folded = ledger->head.folded.seq;
	uint64_t end = 0;
	enum shk_status status = shk_ledger_writable(ledger, err);

	if (status == SHK_OK)
		status = daily_checkpoint(ledger, err);
	if (status == SHK_OK && ledger->horizon_keep_s == keep_s)
		status = fold_to_horizon(ledger, max, err);
	if (status == SHK_OK && ledger->head.folded.seq == folded)
		status = shk_ledger_fold_end(ledger, ledger->now_s - keep_s, &end, err);
	if (status != SHK_OK || end == 0)
		return status;
	ledger->horizon_keep_s = keep_s;
	status = find_horizon(ledger, keep_s, &ledger->horizon_s, err);
	return status ? status : fold_to_horizon(ledger, max, err);
}
