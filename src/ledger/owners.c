#include "shikiri/ledger/owners.h"

#include "ledger_priv.h"

static enum shk_status write_row(struct shk_ledger *ledger, const struct shk_ledger_owner *row,
				 struct shk_error *err)
{
	if (!row->crd_uid)
		return shk_ledger_sql_run(ledger, SHK_SQL_OWNER_DELETE,
					  SHK_SQL_VALUES(shk_sql_text(row->document)), err);
	return shk_ledger_sql_run(ledger, SHK_SQL_OWNER_PUT,
				  SHK_SQL_VALUES(shk_sql_text(row->document),
						 shk_sql_text(row->crd_uid),
						 shk_sql_text(row->reused_reason)),
				  err);
}

enum shk_status shk_ledger_owner_put(struct shk_ledger *ledger, const struct shk_ledger_owner *row,
				     struct shk_error *err)
{
	const char *const *key = SHK_STATE_KEY(row->document);
	enum shk_status status = shk_ledger_writable(ledger, err);

	if (!status)
		status = shk_ledger_state_count(ledger, SHK_STATE_OWNERS, key, -1, NULL, err);
	if (!status)
		status = write_row(ledger, row, err);
	if (!status)
		status = shk_ledger_state_count(ledger, SHK_STATE_OWNERS, key, 1, NULL, err);
	if (!status)
		status = shk_ledger_journal_add(ledger, "owner", row->document,
						row->crd_uid ? row->crd_uid : "", err);
	return status;
}

enum shk_status shk_ledger_owners(struct shk_ledger *ledger,
				  void (*visit)(void *context, const struct shk_ledger_owner *row),
				  void *context, struct shk_error *err)
{
	struct shk_stmt *stmt = NULL;
	bool has_row = true;
	enum shk_status status = shk_ledger_readable(ledger, err);

	if (!status)
		status = shk_ledger_sql_start(
		    ledger, SHK_SQL_OWNER_SCAN,
		    SHK_SQL_VALUES(shk_sql_text(""), shk_sql_int(INT64_MAX)), &stmt, err);
	while (!status) {
		status = shk_ledger_sql_next(ledger, stmt, &has_row, err);
		if (status || !has_row)
			break;
		const struct shk_ledger_owner row = {shk_ledger_sql_column(stmt, 0),
						     shk_ledger_sql_column(stmt, 1),
						     shk_column_text(stmt, 2)};

		visit(context, &row);
	}
	return status;
}
