#include "shikiri/ledger/ended_pods.h"

#include "ledger_priv.h"

enum {
	COL_ENDED,
	COL_SEQ,
	COL_TENANT,
	COL_NAMESPACE,
	COL_CLASS,
	COL_PARTS,
	COL_POD,
	COL_WORKLOAD,
	COL_NODE,
	COL_CREATED,
	COL_BOUND,
	COL_REASON,
};

static const char *column_copy(struct shk_stmt *row, int column, struct shk_arena *arena)
{
	return shk_arena_strdup(arena, shk_ledger_sql_column(row, column));
}

static struct shk_ended_pod read_pod(struct shk_stmt *row, struct shk_arena *arena)
{
	struct shk_ledger_account account = {.tenant = NULL};
	struct shk_alloc alloc = {
	    .namespace_ = column_copy(row, COL_NAMESPACE, arena),
	    .name = shk_ledger_pod_name(column_copy(row, COL_POD, arena)),
	    .workload = shk_arena_strdup(arena, shk_column_text(row, COL_WORKLOAD)),
	    .tenant = column_copy(row, COL_TENANT, arena),
	    .node = column_copy(row, COL_NODE, arena),
	    .charge.parts[SHK_UNIT_GPU_EQUIVALENTS] = shk_column_int(row, COL_PARTS),
	    .created_s = shk_column_int(row, COL_CREATED),
	    .since_s = shk_column_int(row, COL_BOUND),
	};

	shk_ledger_class_read(shk_ledger_sql_column(row, COL_CLASS), arena, &account);
	alloc.subtenant = account.subtenant;
	alloc.quota_class = shk_quota_class_parse(account.quota_class);
	return shk_ended_pod_of(&alloc,
				shk_end_reason_parse(shk_ledger_sql_column(row, COL_REASON)),
				shk_column_int(row, COL_ENDED), arena);
}

enum shk_status shk_ledger_ended_pod(struct shk_ledger *ledger, const char *namespace_,
				     const char *name, struct shk_arena *arena,
				     const struct shk_ended_pod **ret_pod, struct shk_error *err)
{
	const char *key = shk_arena_printf(arena, "%s/%s", namespace_, name);
	struct shk_ended_pod *pod = NULL;
	struct shk_stmt *row = NULL;

	if (shk_ledger_readable(ledger, err) ||
	    shk_ledger_sql_first(ledger, SHK_SQL_ENDED_GET, SHK_SQL_VALUES(shk_sql_text(key)), &row,
				 err))
		return err->status;
	if (row) {
		pod = SHK_NEW(arena, struct shk_ended_pod);
		*pod = read_pod(row, arena);
		shk_ledger_sql_end(row);
	}
	*ret_pod = pod;
	return SHK_OK;
}

enum shk_status shk_ledger_pod_has_ended(struct shk_ledger *ledger, const struct shk_pod *pod,
					 bool *ret_has, struct shk_error *err)
{
	struct shk_stmt *row = NULL;

	shk_buf_clear(&ledger->text);
	shk_buf_printf(&ledger->text, "%s/%s", pod->namespace_, pod->name);
	if (shk_ledger_readable(ledger, err) ||
	    shk_ledger_sql_first(
		ledger, SHK_SQL_ENDED_KNOWN,
		SHK_SQL_VALUES(shk_sql_text(ledger->text.data), shk_sql_int(pod->created_s)), &row,
		err))
		return err->status;
	*ret_has = row != NULL;
	if (row)
		shk_ledger_sql_end(row);
	return SHK_OK;
}

enum shk_status shk_ledger_ended_pods_visit(struct shk_ledger *ledger, int64_t since_s,
					    shk_ended_pod_visitor *visit, void *context,
					    struct shk_error *err)
{
	struct shk_sql_value after[] = {shk_sql_int(since_s), shk_sql_int(0),
					shk_sql_int((int64_t)SHK_SQL_MAX_ROWS)};
	enum shk_status status = shk_ledger_readable(ledger, err);
	struct shk_arena scratch = {0};

	for (size_t n = SHK_SQL_MAX_ROWS; !status && n == SHK_SQL_MAX_ROWS;) {
		struct shk_stmt *row = NULL;
		bool has_row = true;

		status = shk_ledger_sql_start(ledger, SHK_SQL_ENDED_SCAN, after, 3, &row, err);
		for (n = 0; !status; n++) {
			status = shk_ledger_sql_next(ledger, row, &has_row, err);
			if (status || !has_row)
				break;
			const struct shk_ended_pod pod = read_pod(row, &scratch);

			visit(context, &pod);
			after[0] = shk_sql_int(pod.ended_s);
			after[1] = shk_sql_int(shk_column_int(row, COL_SEQ));
			shk_arena_reset(&scratch);
		}
	}
	shk_arena_fini(&scratch);
	return status;
}

int64_t shk_ledger_pods_since_s(const struct shk_ledger *ledger)
{
	return ledger->pods_since_s;
}

enum shk_status shk_ledger_pods_convert(struct shk_ledger *ledger, struct shk_error *err)
{
	return shk_ledger_sql_run(ledger, SHK_SQL_PODS_SINCE_PUT,
				  SHK_SQL_VALUES(shk_sql_int(ledger->now_s)), err);
}

enum shk_status shk_ledger_pods_load(struct shk_ledger *ledger, struct shk_error *err)
{
	struct shk_stmt *row = NULL;
	enum shk_status status =
	    shk_ledger_sql_first(ledger, SHK_SQL_PODS_SINCE_GET, NULL, 0, &row, err);

	if (status || !row)
		return status;
	ledger->pods_since_s = shk_column_int(row, 0);
	shk_ledger_sql_end(row);
	return SHK_OK;
}
