#include "shikiri/ledger/gaps.h"

#include "ledger_priv.h"

int64_t shk_ledger_began_s(const struct shk_ledger *ledger)
{
	return ledger->began_s;
}

int64_t shk_ledger_seen_s(const struct shk_ledger *ledger)
{
	return ledger->head.seen_s;
}

enum shk_status shk_ledger_seen_put(struct shk_ledger *ledger, int64_t seen_s,
				    struct shk_error *err)
{
	enum shk_status status = shk_ledger_writable(ledger, err);

	if (status || seen_s == ledger->head.seen_s)
		return status;
	ledger->head.seen_s = seen_s;
	return shk_ledger_sql_run(ledger, SHK_SQL_SEEN_PUT, SHK_SQL_VALUES(shk_sql_int(seen_s)),
				  err);
}

enum shk_status shk_ledger_gap_add(struct shk_ledger *ledger, struct shk_period gap,
				   struct shk_error *err)
{
	if (shk_ledger_writable(ledger, err))
		return err->status;
	return shk_ledger_sql_run(ledger, SHK_SQL_GAP_ADD,
				  SHK_SQL_VALUES(shk_sql_int(gap.from_s), shk_sql_int(gap.to_s)),
				  err);
}

enum shk_status shk_ledger_gaps_visit(struct shk_ledger *ledger, struct shk_period period,
				      shk_gap_visitor *visit, void *context, struct shk_error *err)
{
	struct shk_stmt *row = NULL;
	bool has_row = true;
	enum shk_status status = shk_ledger_readable(ledger, err);

	if (!status)
		status = shk_ledger_sql_start(
		    ledger, SHK_SQL_GAP_SCAN,
		    SHK_SQL_VALUES(shk_sql_int(period.from_s), shk_sql_int(period.to_s)), &row,
		    err);
	while (!status && has_row) {
		status = shk_ledger_sql_next(ledger, row, &has_row, err);
		if (!status && has_row)
			visit(context,
			      (struct shk_period){shk_column_int(row, 0), shk_column_int(row, 1)});
	}
	return status;
}
