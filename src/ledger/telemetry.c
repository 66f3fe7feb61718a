#include "shikiri/ledger/telemetry.h"

#include "gpu_faults.h"
#include "ledger_priv.h"
#include "shikiri/base/units.h"

static enum shk_status add_health(struct shk_ledger *ledger, const struct shk_gpu_health *health,
				  struct shk_error *err)
{
	struct shk_arena arena = {0};
	const char *evidence = shk_gpu_faults_encode(health->evidence, &arena);
	const char *acknowledged = shk_gpu_faults_encode(health->acknowledged, &arena);
	enum shk_status status = shk_ledger_sql_run(
	    ledger, SHK_SQL_HEALTH_ADD,
	    SHK_SQL_VALUES(shk_sql_text(health->node), shk_sql_text(health->boot_id),
			   shk_sql_text(evidence), shk_sql_text(acknowledged),
			   shk_sql_int(health->is_cordoned)),
	    err);

	shk_arena_fini(&arena);
	return status;
}

static enum shk_status replace_health(struct shk_ledger *ledger,
				      const struct shk_gpu_health *health, struct shk_error *err)
{
	const char *const *key = SHK_STATE_KEY(health->node);
	enum shk_status status =
	    shk_ledger_state_count(ledger, SHK_STATE_GPU_HEALTH, key, -1, NULL, err);

	if (!status)
		status = shk_ledger_sql_run(ledger, SHK_SQL_HEALTH_DROP,
					    SHK_SQL_VALUES(shk_sql_text(health->node)), err);
	if (!status && (health->evidence || health->acknowledged))
		status = add_health(ledger, health, err);
	if (!status)
		status = shk_ledger_state_count(ledger, SHK_STATE_GPU_HEALTH, key, 1, NULL, err);
	return status ? status
		      : shk_ledger_journal_add(ledger, "gpu-health", health->node, "", err);
}

enum shk_status shk_ledger_health_put(struct shk_ledger *ledger,
				      const struct shk_gpu_health *health, struct shk_error *err)
{
	enum shk_status status = shk_ledger_writable(ledger, err);

	return status ? status : replace_health(ledger, health, err);
}

struct records {
	struct shk_arena arena;
	struct shk_gpu_health *items;
	size_t n;
	size_t cap;
};

static enum shk_status add_record(struct records *records, struct shk_stmt *row,
				  shk_gpu_faults_reader *decode, struct shk_error *err)
{
	struct shk_arena *arena = &records->arena;
	struct shk_gpu_health health = {
	    .node = shk_arena_strdup(arena, shk_ledger_sql_column(row, 0)),
	    .boot_id = shk_arena_strdup(arena, shk_ledger_sql_column(row, 1)),
	    .is_cordoned = shk_column_int(row, 4) != 0,
	};

	if (!decode(shk_ledger_sql_column(row, 2), arena, &health.evidence) ||
	    !decode(shk_ledger_sql_column(row, 3), arena, &health.acknowledged)) {
		shk_ledger_sql_end(row);
		return shk_error_set(err, SHK_E_CORRUPT, "the GPU faults of node %s are malformed",
				     health.node);
	}
	records->items =
	    shk_arena_grow(arena, records->items, records->n, &records->cap, sizeof health);
	records->items[records->n++] = health;
	return SHK_OK;
}

static enum shk_status read_records(struct shk_ledger *ledger, shk_gpu_faults_reader *decode,
				    struct records *records, struct shk_error *err)
{
	struct shk_stmt *row = NULL;
	bool more = true;
	enum shk_status status = shk_ledger_sql_start(
	    ledger, SHK_SQL_HEALTH_SCAN, SHK_SQL_VALUES(shk_sql_text(""), shk_sql_int(INT64_MAX)),
	    &row, err);

	while (!status && more) {
		status = shk_ledger_sql_next(ledger, row, &more, err);
		if (!status && more)
			status = add_record(records, row, decode, err);
	}
	return status;
}

enum shk_status shk_ledger_health_each(struct shk_ledger *ledger, shk_health_visitor *visit,
				       void *context, struct shk_error *err)
{
	struct records records = {0};
	enum shk_status status = shk_ledger_readable(ledger, err);

	if (!status)
		status = read_records(ledger, shk_gpu_faults_decode, &records, err);
	for (size_t i = 0; i < records.n && !status; i++)
		visit(context, &records.items[i]);
	shk_arena_fini(&records.arena);
	return status;
}

enum shk_status shk_ledger_health_convert(struct shk_ledger *ledger, struct shk_error *err)
{
	struct records records = {0};
	enum shk_status status = read_records(ledger, shk_gpu_faults_decode_english, &records, err);

	for (size_t i = 0; i < records.n && !status; i++)
		status = replace_health(ledger, &records.items[i], err);
	shk_arena_fini(&records.arena);
	return status;
}

enum shk_status shk_ledger_activity_add(struct shk_ledger *ledger, const struct shk_activity *rows,
					size_t n, struct shk_error *err)
{
	enum shk_status status = shk_ledger_writable(ledger, err);

	if (!status)
		status = shk_ledger_sql_run(ledger, SHK_SQL_ACTIVITY_EXPIRE,
					    SHK_SQL_VALUES(shk_sql_int((int64_t)n)), err);
	for (size_t i = 0; i < n && !status; i++) {
		const struct shk_activity *row = &rows[i];

		status = shk_ledger_sql_run(
		    ledger, SHK_SQL_ACTIVITY_ADD,
		    SHK_SQL_VALUES(shk_sql_int(row->span.to_s / SHK_DAY_S), shk_sql_int(row->kind),
				   shk_sql_text(row->tenant), shk_sql_text(row->namespace_),
				   shk_sql_text(row->model), shk_sql_text(row->profile),
				   shk_sql_text(row->subject), shk_sql_int(row->span.from_s),
				   shk_sql_int(row->span.to_s), shk_sql_int(row->gpu_us),
				   shk_sql_int(row->active_us), shk_sql_int(row->cost_us),
				   shk_sql_int(row->peak_mib)),
		    err);
	}
	return status;
}
