/* activity_scan.c - reads a period's activity in the order of its keys.
 *
 * The index has that order within each day, so the scan merges the days. Its memory grows with
 * their number, and not with the number of workloads. */
#include "shikiri/ledger/telemetry.h"

#include <string.h>

#include "ledger_priv.h"
#include "shikiri/base/units.h"

#define BATCH_ROWS ((size_t)64)

struct shk_activity_cursor {
	int64_t day;
	struct shk_arena arena; /* of one batch of rows */
	struct shk_activity *rows;
	size_t n;
	size_t at;
};

static struct shk_activity read_row(struct shk_stmt *row, struct shk_arena *arena)
{
	const struct shk_activity activity = {
	    .kind = (enum shk_activity_kind)shk_column_int(row, 1),
	    .tenant = shk_ledger_sql_column(row, 2),
	    .namespace_ = shk_ledger_sql_column(row, 3),
	    .model = shk_ledger_sql_column(row, 4),
	    .profile = shk_ledger_sql_column(row, 5),
	    .subject = shk_ledger_sql_column(row, 6),
	    .span = {shk_column_int(row, 7), shk_column_int(row, 8)},
	    .gpu_us = shk_column_int(row, 9),
	    .active_us = shk_column_int(row, 10),
	    .cost_us = shk_column_int(row, 11),
	    .peak_mib = shk_column_int(row, 12),
	};

	return shk_activity_copy(&activity, arena);
}

/* Replaces the cursor's rows with those that follow them. */
static enum shk_status read_batch(struct shk_ledger *ledger, struct shk_activity_scan *scan,
				  struct shk_activity_cursor *cursor, struct shk_error *err)
{
	static const struct shk_activity none = {
	    .tenant = "", .namespace_ = "", .model = "", .profile = "", .subject = ""};
	const struct shk_activity *last = cursor->n > 0 ? &cursor->rows[cursor->n - 1] : &none;
	const struct shk_sql_value values[] = {
	    shk_sql_int(cursor->day),        shk_sql_int(cursor->n > 0 ? (int64_t)last->kind : -1),
	    shk_sql_text(last->tenant),      shk_sql_text(last->namespace_),
	    shk_sql_text(last->model),       shk_sql_text(last->profile),
	    shk_sql_text(last->subject),     shk_sql_int(scan->last_kind),
	    shk_sql_int((int64_t)BATCH_ROWS)};
	struct shk_activity_cursor next = {.day = cursor->day};
	struct shk_stmt *row = NULL;
	bool has_row = true;
	enum shk_status status = shk_ledger_sql_start(ledger, SHK_SQL_ACTIVITY_SCAN, values,
						      sizeof values / sizeof values[0], &row, err);

	next.rows = SHK_NEW_ARRAY(&next.arena, BATCH_ROWS, struct shk_activity);
	while (!status && has_row) {
		status = shk_ledger_sql_next(ledger, row, &has_row, err);
		if (!status && has_row)
			next.rows[next.n++] = read_row(row, &next.arena);
	}
	scan->bytes = scan->bytes + next.arena.used - cursor->arena.used;
	shk_arena_fini(&cursor->arena);
	*cursor = next;
	return status;
}

/* Moves the last cursor to its place in the order, or drops it at the end of its day. */
static void sort_last(struct shk_activity_scan *scan)
{
	struct shk_activity_cursor **cursors = scan->cursors;
	size_t n = scan->n_cursors - 1;
	struct shk_activity_cursor *cursor = cursors[n];
	size_t low = 0;

	if (cursor->at == cursor->n) {
		scan->bytes -= cursor->arena.used;
		shk_arena_fini(&cursor->arena);
		scan->n_cursors--;
		return;
	}
	for (size_t high = n; low < high;) {
		size_t middle = low + (high - low) / 2;
		const struct shk_activity_cursor *other = cursors[middle];

		if (shk_activity_compare(&other->rows[other->at], &cursor->rows[cursor->at]) >= 0)
			low = middle + 1;
		else
			high = middle;
	}
	memmove(&cursors[low + 1], &cursors[low], (n - low) * sizeof(void *));
	cursors[low] = cursor;
}

static enum shk_status open_next_day(struct shk_ledger *ledger, struct shk_activity_scan *scan,
				     struct shk_error *err)
{
	struct shk_activity_cursor *cursor = SHK_NEW(&scan->arena, struct shk_activity_cursor);
	int64_t day = scan->cursors ? scan->next_day : scan->period.from_s / SHK_DAY_S;
	struct shk_stmt *row = NULL;

	if (shk_ledger_sql_first(ledger, SHK_SQL_ACTIVITY_DAY, SHK_SQL_VALUES(shk_sql_int(day)),
				 &row, err))
		return err->status;
	if (row) {
		cursor->day = shk_column_int(row, 0);
		shk_ledger_sql_end(row);
	}
	/* A row of the next day may begin before midnight. */
	scan->has_all_days = !row || cursor->day > scan->period.to_s / SHK_DAY_S + 1;
	if (scan->has_all_days)
		return SHK_OK;
	scan->next_day = cursor->day + 1;
	scan->cursors = shk_arena_grow(&scan->arena, scan->cursors, scan->n_cursors,
				       &scan->cap_cursors, sizeof(void *));
	scan->cursors[scan->n_cursors++] = cursor;
	return read_batch(ledger, scan, cursor, err);
}

static void visit_prorated(const struct shk_activity_scan *scan, struct shk_activity row)
{
	int64_t *const amounts[] = {&row.gpu_us, &row.active_us, &row.cost_us};
	int64_t inside_s = shk_period_share(&scan->period, row.span.from_s, row.span.to_s);
	int64_t span_s = row.span.to_s - row.span.from_s;

	if (inside_s == 0 || row.kind >= SHK_ACTIVITY_KIND_COUNT)
		return;
	for (int i = 0; i < 3 && inside_s < span_s; i++) /* a fraction below 1 cannot overflow */
		(void)shk_muldiv(*amounts[i], inside_s, 1, span_s, amounts[i]);
	scan->visit(scan->context, &row);
}

/* *work counts the rows that are visited, and those that are read. */
static enum shk_status advance(struct shk_ledger *ledger, struct shk_activity_scan *scan,
			       size_t *work, struct shk_error *err)
{
	struct shk_activity_cursor *cursor;

	if (!scan->has_all_days) {
		*work += 2 * BATCH_ROWS;
		return open_next_day(ledger, scan, err);
	}
	cursor = scan->cursors[scan->n_cursors - 1];
	visit_prorated(scan, cursor->rows[cursor->at++]);
	*work += 1;
	if (cursor->at < BATCH_ROWS)
		return SHK_OK;
	*work += BATCH_ROWS;
	return read_batch(ledger, scan, cursor, err);
}

enum shk_status shk_ledger_activity_step(struct shk_ledger *ledger, struct shk_activity_scan *scan,
					 size_t max_rows, struct shk_error *err)
{
	enum shk_status status = SHK_OK;

	for (size_t work = 0; !status && !scan->is_done && work < max_rows;) {
		status = advance(ledger, scan, &work, err);
		if (scan->n_cursors > 0)
			sort_last(scan);
		scan->is_done = scan->has_all_days && scan->n_cursors == 0;
	}
	if (status || scan->is_done)
		shk_activity_scan_fini(scan);
	return status;
}

void shk_activity_scan_fini(struct shk_activity_scan *scan)
{
	while (scan->n_cursors > 0)
		shk_arena_fini(&scan->cursors[--scan->n_cursors]->arena);
	shk_arena_fini(&scan->arena);
	*scan = (struct shk_activity_scan){.is_done = true};
}
