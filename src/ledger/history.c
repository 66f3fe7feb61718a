/* history.c - the audit rows, read in slices. */
#include "ledger_priv.h"

#include <string.h>

enum {
	COL_SEQ,
	COL_TS,
	COL_ACTOR,
	COL_SOURCE,
	COL_VERB,
	COL_OBJECT,
	COL_BEFORE,
	COL_AFTER,
	COL_REQUEST,
	COL_REASON,
	COL_GROUPS,
	COL_HOW,
	COL_TENANT,
};

/* NULL stays NULL. */
static const char *column_copy(struct shk_stmt *stmt, int column, struct shk_arena *arena)
{
	return shk_arena_strdup(arena, shk_column_text(stmt, column));
}

static struct shk_ledger_audit_row audit_read(struct shk_stmt *stmt, struct shk_arena *arena)
{
	return (struct shk_ledger_audit_row){
	    .seq = (uint64_t)shk_column_int(stmt, COL_SEQ),
	    .ts = shk_column_int(stmt, COL_TS),
	    .row =
		{
		    .actor = column_copy(stmt, COL_ACTOR, arena),
		    .source = column_copy(stmt, COL_SOURCE, arena),
		    .verb = column_copy(stmt, COL_VERB, arena),
		    .object = column_copy(stmt, COL_OBJECT, arena),
		    .before = column_copy(stmt, COL_BEFORE, arena),
		    .after = column_copy(stmt, COL_AFTER, arena),
		    .request_id = column_copy(stmt, COL_REQUEST, arena),
		    .reason = column_copy(stmt, COL_REASON, arena),
		    .groups = column_copy(stmt, COL_GROUPS, arena),
		    .how = column_copy(stmt, COL_HOW, arena),
		    .tenant = column_copy(stmt, COL_TENANT, arena),
		},
	};
}

static enum shk_status infer_tenant(struct shk_ledger *ledger, struct shk_ledger_audit *row,
				    struct shk_arena *arena, struct shk_error *err)
{
	struct shk_stmt *stmt = NULL;
	enum shk_status status;

	if (row->tenant)
		return SHK_OK;
	status = shk_ledger_sql_first(
	    ledger, SHK_SQL_AUDIT_TENANT,
	    SHK_SQL_VALUES(shk_sql_text(row->object),
			   shk_sql_text(row->after ? row->after : row->before)),
	    &stmt, err);
	if (status != SHK_OK)
		return status;
	row->tenant = column_copy(stmt, 0, arena);
	shk_ledger_sql_end(stmt);
	return SHK_OK;
}

static int64_t seq_value(uint64_t seq)
{
	return seq < INT64_MAX ? (int64_t)seq : INT64_MAX;
}

enum shk_status shk_ledger_audits(struct shk_ledger *ledger, struct shk_ledger_slice slice,
				  struct shk_arena *arena,
				  const struct shk_ledger_audit_row **ret_rows, size_t *ret_n,
				  struct shk_error *err)
{
	struct shk_ledger_audit_row *rows =
	    SHK_NEW_ARRAY(arena, slice.max, struct shk_ledger_audit_row);
	int64_t before = slice.seq == 0 ? INT64_MAX : seq_value(slice.seq);
	struct shk_stmt *stmt = NULL;
	bool row = true;
	size_t n = 0;
	enum shk_status status = shk_ledger_readable(ledger, err);

	if (status == SHK_OK)
		status = shk_ledger_sql_start(
		    ledger, SHK_SQL_AUDIT_BEFORE,
		    SHK_SQL_VALUES(shk_sql_int(before), shk_sql_int((int64_t)slice.max)), &stmt,
		    err);
	while (status == SHK_OK && row) {
		status = shk_ledger_sql_next(ledger, stmt, &row, err);
		if (status == SHK_OK && row)
			rows[n++] = audit_read(stmt, arena);
	}
	for (size_t i = 0; status == SHK_OK && i < n; i++)
		status = infer_tenant(ledger, &rows[i].row, arena, err);
	if (status != SHK_OK)
		return status;
	*ret_rows = rows;
	*ret_n = n;
	return SHK_OK;
}
