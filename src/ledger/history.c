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
	struct shk_sql_value bounds[] = {
	    shk_sql_int(slice.seq == 0 ? INT64_MAX : seq_value(slice.seq)),
	    shk_sql_int((int64_t)slice.max)};
	struct shk_stmt *stmt = NULL;
	bool row = true;
	size_t n = 0;
	enum shk_status status =
	    shk_ledger_sql_bound(ledger, SHK_SQL_AUDIT_BEFORE_SIZES, bounds, 2, err);

	if (status == SHK_OK)
		status = shk_ledger_sql_start(ledger, SHK_SQL_AUDIT_BEFORE, bounds, 2, &stmt, err);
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

#define HEAD_ROWS 256

/* Visits the rows of one query. Sets *below to the last one's seq, or to 0 at the end. */
static enum shk_status visit_heads(struct shk_ledger *ledger, int64_t *below,
				   shk_ledger_audit_visitor *visit, void *context,
				   struct shk_error *err)
{
	struct shk_stmt *stmt = NULL;
	bool is_done = false;
	bool has_row = true;
	enum shk_status status = shk_ledger_sql_start(
	    ledger, SHK_SQL_AUDIT_HEADS,
	    SHK_SQL_VALUES(shk_sql_int(*below), shk_sql_int(HEAD_ROWS)), &stmt, err);

	*below = 0;
	while (!status && !is_done) {
		status = shk_ledger_sql_next(ledger, stmt, &has_row, err);
		if (status || !has_row)
			return status;
		const struct shk_ledger_audit_head head = {
		    .seq = (uint64_t)shk_column_int(stmt, 0),
		    .ts = shk_column_int(stmt, 1),
		    .verb = shk_ledger_sql_column(stmt, 2),
		    .object = shk_ledger_sql_column(stmt, 3),
		};

		status = visit(context, &head, &is_done, err);
		*below = is_done ? 0 : (int64_t)head.seq;
	}
	if (stmt)
		shk_ledger_sql_end(stmt);
	return status;
}

enum shk_status shk_ledger_audit_visit(struct shk_ledger *ledger, shk_ledger_audit_visitor *visit,
				       void *context, struct shk_error *err)
{
	enum shk_status status = SHK_OK;

	for (int64_t below = INT64_MAX; !status && below > 0;)
		status = visit_heads(ledger, &below, visit, context, err);
	return status;
}

/* The only column of a first row, which may be NULL. Ends the statement. */
static const char *take_text(struct shk_stmt *stmt, struct shk_arena *arena)
{
	const char *text = stmt ? column_copy(stmt, 0, arena) : NULL;

	if (stmt)
		shk_ledger_sql_end(stmt);
	return text;
}

enum shk_status shk_ledger_audit_before(struct shk_ledger *ledger, uint64_t seq,
					struct shk_arena *arena, const char **ret_before,
					struct shk_error *err)
{
	struct shk_stmt *stmt = NULL;
	enum shk_status status =
	    shk_ledger_sql_first(ledger, SHK_SQL_AUDIT_OLD_DOCUMENT,
				 SHK_SQL_VALUES(shk_sql_int(seq_value(seq))), &stmt, err);

	if (!status)
		*ret_before = take_text(stmt, arena);
	return status;
}

enum shk_status shk_ledger_audit_reason(struct shk_ledger *ledger, const char *verb,
					const char *object, struct shk_arena *arena,
					const char **ret_reason, struct shk_error *err)
{
	struct shk_stmt *stmt = NULL;
	enum shk_status status = shk_ledger_sql_first(
	    ledger, SHK_SQL_AUDIT_REASON, SHK_SQL_VALUES(shk_sql_text(verb), shk_sql_text(object)),
	    &stmt, err);

	if (!status)
		*ret_reason = take_text(stmt, arena);
	return status;
}
