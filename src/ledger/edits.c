#include "shikiri/ledger/edits.h"

#include "ledger_priv.h"

#define HOUR_S INT64_C(3600)
#define HOURS  INT64_C(24) /* rows count this far back; further ahead, the clock was wrong */

enum shk_status shk_ledger_edit_add(struct shk_ledger *ledger, const struct shk_ledger_edit *edit,
				    struct shk_error *err)
{
	int64_t hour = ledger->now_s / HOUR_S;
	enum shk_status status = shk_ledger_writable(ledger, err);

	if (!status)
		status = shk_ledger_sql_run(
		    ledger, SHK_SQL_EDIT_EXPIRE,
		    SHK_SQL_VALUES(shk_sql_int(hour - HOURS), shk_sql_int(hour + HOURS)), err);
	if (!status)
		status = shk_ledger_sql_run(
		    ledger, SHK_SQL_EDIT_ADD,
		    SHK_SQL_VALUES(shk_sql_int(hour), shk_sql_text(edit->tenant),
				   shk_sql_text(edit->actor), shk_sql_int(edit->bytes)),
		    err);
	return status;
}

enum shk_status shk_ledger_edit_wait(struct shk_ledger *ledger, const struct shk_ledger_edit *edit,
				     int64_t max_bytes, int64_t now_s, int64_t *ret_wait_s,
				     struct shk_error *err)
{
	int64_t hour = now_s / HOUR_S;
	int64_t bytes = edit->bytes;
	struct shk_stmt *stmt = NULL;
	bool has_row = true;

	if (shk_ledger_sql_start(
		ledger, SHK_SQL_EDIT_SCAN,
		SHK_SQL_VALUES(shk_sql_int(hour - HOURS), shk_sql_int(hour + HOURS),
			       shk_sql_text(edit->tenant), shk_sql_text(edit->actor)),
		&stmt, err))
		return err->status;
	do { /* the newest first */
		if (shk_ledger_sql_next(ledger, stmt, &has_row, err))
			return err->status;
		bytes += has_row ? shk_column_int(stmt, 1) : 0;
	} while (has_row && bytes <= max_bytes);
	*ret_wait_s = has_row ? (shk_column_int(stmt, 0) + HOURS + 1) * HOUR_S - now_s : 0;
	if (has_row)
		shk_ledger_sql_end(stmt);
	return SHK_OK;
}
