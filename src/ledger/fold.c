/* fold.c - the oldest rows of the journal become daily totals.
 *
 * The row that ends an allocation says all that accounts need, so each is folded by itself, and
 * an allocation that lives on isn't asked about. Folded are the rows before a checkpoint that is
 * old enough, from the first on, some at a time, each time in one transaction. The table `folded`
 * remembers how far, with the last hash, where the chain goes on, and the sum of the digests of
 * what stays for good: totals, and the records that the rows spoke of. As a state table it is
 * under the state hash, so that totals can't be changed unseen either. */
#include "ledger_priv.h"

#include <string.h>

#include "shikiri/base/hours.h"
#include "shikiri/base/map.h"

/* The current row of a table that stays comes (sign 1) or goes. */
static void count_kept(struct shk_ledger *ledger, const char *table, struct shk_stmt *stmt,
		       int sign)
{
	uint8_t digest[SHK_SHA256_SIZE];

	shk_ledger_row_hash(&ledger->row, table, stmt, digest);
	shk_ledger_sum(ledger->head.folded.kept, digest, sign);
}

/* --- totals --------------------------------------------------------------------------------- */

/* A total sums each unit, and then the GPU-equivalents that had no price. */
enum { SUM_UNPRICED = SHK_UNIT_COUNT, N_SUMS };

/* What the end of an allocation says of its use. */
struct receipt {
	struct shk_sql_value key[5]; /* tenant, namespace, model, profile, class */
	int64_t parts[N_SUMS];
	int64_t from_s;
	int64_t to_s;
};

enum { COL_ID, COL_DAY, COL_KEY, COL_SUMS = COL_KEY + 5, N_COLS = COL_SUMS + 2 * N_SUMS };

#define N_KEYS ((size_t)(COL_SUMS - COL_DAY))

/* What one call adds to a daily total. */
struct increment {
	struct shk_sql_value key[N_KEYS];
	struct shk_hours used[N_SUMS];
};

/* Collected first, so that all totals are read together. In the batch's arena. */
struct increments {
	struct shk_map by_key;
	struct increment *items;
	size_t n;
	size_t cap;
	size_t work; /* rows and days so far */
};

static struct shk_hours read_sum(struct shk_stmt *row, int column)
{
	return (struct shk_hours){shk_column_int(row, column), shk_column_int(row, column + 1)};
}

/* A total from before schema 11 shows a missing price only by having no cost at all. */
struct shk_hours shk_ledger_total_unpriced(struct shk_stmt *row, int sums)
{
	struct shk_hours cost = read_sum(row, sums + 2 * SHK_UNIT_COST_PER_HOUR);

	if (shk_column_type(row, sums + 2 * SUM_UNPRICED) == SHK_SQL_NULL && cost.units == 0 &&
	    cost.rest == 0)
		return read_sum(row, sums + 2 * SHK_UNIT_GPU_EQUIVALENTS);
	return read_sum(row, sums + 2 * SUM_UNPRICED);
}

/* Takes the row, if there is one (stmt not NULL), out of what is kept, and its sums into row. */
static void take_total(struct shk_ledger *ledger, struct shk_stmt *stmt, struct shk_sql_value *row)
{
	struct shk_hours unpriced;

	if (!stmt)
		return;
	count_kept(ledger, "totals", stmt, -1);
	row[COL_ID] = shk_sql_int(shk_column_int(stmt, COL_ID));
	for (int i = COL_SUMS; i < N_COLS; i++)
		row[i] = shk_sql_int(shk_column_int(stmt, i));
	unpriced = shk_ledger_total_unpriced(stmt, COL_SUMS);
	row[COL_SUMS + 2 * SUM_UNPRICED] = shk_sql_int(unpriced.units);
	row[COL_SUMS + 2 * SUM_UNPRICED + 1] = shk_sql_int(unpriced.rest);
	shk_ledger_sql_end(stmt);
}

static enum shk_status write_total(struct shk_ledger *ledger, const struct increment *increment,
				   struct shk_error *err)
{
	struct shk_sql_value row[N_COLS] = {0};
	struct shk_stmt *stmt = NULL;
	enum shk_status status =
	    shk_ledger_sql_first(ledger, SHK_SQL_TOTAL_GET, increment->key, N_KEYS, &stmt, err);

	if (status != SHK_OK)
		return status;
	memcpy(&row[COL_DAY], increment->key, sizeof increment->key);
	take_total(ledger, stmt, row);
	for (int unit = 0; unit < N_SUMS; unit++) {
		struct shk_sql_value *columns = &row[COL_SUMS + 2 * unit];
		struct shk_hours sum = {columns[0].number, columns[1].number};

		shk_hours_join(&sum, &increment->used[unit]);
		columns[0] = shk_sql_int(sum.units);
		columns[1] = shk_sql_int(sum.rest);
	}
	if (stmt)
		status = shk_ledger_sql_run(ledger, SHK_SQL_TOTAL_DROP, &row[COL_ID], 1, err);
	return status ? status : shk_ledger_sql_run(ledger, SHK_SQL_TOTAL_ADD, row, N_COLS, err);
}

static enum shk_status keep_total(struct shk_ledger *ledger, const struct increment *increment,
				  struct shk_error *err)
{
	struct shk_stmt *stmt = NULL;
	enum shk_status status =
	    shk_ledger_sql_first(ledger, SHK_SQL_TOTAL_GET, increment->key, N_KEYS, &stmt, err);

	if (status != SHK_OK)
		return status;
	count_kept(ledger, "totals", stmt, 1);
	shk_ledger_sql_end(stmt);
	return SHK_OK;
}

static enum shk_status write_totals(struct shk_ledger *ledger, const struct increments *all,
				    struct shk_error *err)
{
	enum shk_status status = SHK_OK;

	for (size_t i = 0; i < all->n; i++)
		shk_ledger_sql_prefetch(ledger, SHK_SQL_TOTAL_GET, all->items[i].key, N_KEYS);
	for (size_t i = 0; status == SHK_OK && i < all->n; i++) {
		status = write_total(ledger, &all->items[i], err);
		shk_ledger_sql_prefetch(ledger, SHK_SQL_TOTAL_GET, all->items[i].key, N_KEYS);
	}
	for (size_t i = 0; status == SHK_OK && i < all->n; i++)
		status = keep_total(ledger, &all->items[i], err);
	return status;
}

static struct increment *increment_of(struct shk_ledger *ledger, struct increments *all,
				      const struct receipt *receipt, int64_t day)
{
	struct increment fresh = {.key = {shk_sql_int(day)}};
	char digest[SHK_SHA256_HEX];
	uint32_t index = 0;

	memcpy(&fresh.key[1], receipt->key, sizeof receipt->key);
	shk_buf_clear(&ledger->row);
	shk_ledger_row_values(&ledger->row, fresh.key, N_KEYS);
	shk_sha256_hex(ledger->row.data, ledger->row.len, digest);
	if (all->n > 0 && shk_map_find(&all->by_key, digest, &index))
		return &all->items[index];
	(void)shk_map_add(&all->by_key, shk_arena_strdup(&ledger->batch, digest), (uint32_t)all->n);
	all->items = shk_arena_grow(&ledger->batch, all->items, all->n, &all->cap, sizeof fresh);
	all->items[all->n] = fresh;
	return &all->items[all->n++];
}

static void add_receipt(struct shk_ledger *ledger, const struct receipt *receipt,
			struct increments *all)
{
	const struct shk_period ever = {0, receipt->to_s};
	int64_t from_s = receipt->to_s - shk_period_share(&ever, receipt->from_s, receipt->to_s);

	while (from_s < receipt->to_s) {
		int64_t day = from_s / SHK_DAY_S;
		int64_t end_s = (day + 1) * SHK_DAY_S;
		struct increment *increment = increment_of(ledger, all, receipt, day);

		if (end_s > receipt->to_s)
			end_s = receipt->to_s;
		for (int unit = 0; unit < N_SUMS; unit++)
			shk_hours_add(&increment->used[unit], receipt->parts[unit], end_s - from_s);
		from_s = end_s;
		all->work++;
	}
}

static enum shk_status fold_receipt(struct shk_ledger *ledger, struct shk_stmt *row,
				    struct increments *all, struct shk_error *err)
{
	int64_t seq = shk_column_int(row, SHK_JOURNAL_SEQ);
	struct shk_stmt *stmt = NULL;
	struct receipt receipt;
	enum shk_status status = shk_ledger_receipt(ledger, row, &stmt, err);

	if (status != SHK_OK || !stmt)
		return status;
	receipt.to_s = shk_column_int(stmt, 0);
	receipt.from_s = shk_column_int(stmt, 1);
	for (int i = 0; i < 5; i++)
		receipt.key[i] = shk_sql_text(
		    shk_arena_strdup(&ledger->batch, shk_ledger_sql_column(stmt, 2 + i)));
	for (int unit = 0; unit < SHK_UNIT_COUNT; unit++)
		receipt.parts[unit] = shk_column_int(stmt, 7 + unit);
	receipt.parts[SUM_UNPRICED] =
	    shk_column_type(stmt, 7 + SHK_UNIT_COST_PER_HOUR) == SHK_SQL_NULL
		? receipt.parts[SHK_UNIT_GPU_EQUIVALENTS]
		: 0;
	add_receipt(ledger, &receipt, all);
	status = shk_ledger_use_drop(ledger, receipt.to_s, seq, err);
	shk_ledger_sql_end(stmt);
	return status;
}

/* --- rows ----------------------------------------------------------------------------------- */

/* Evidence doesn't go: what isn't as it was written stays, and all that comes after it. */
static enum shk_status is_damaged(uint64_t seq, struct shk_error *err)
{
	return shk_error_set(err, SHK_E_CONFLICT,
			     "journal row %llu was modified (run `ledger verify` for details)",
			     (unsigned long long)seq);
}

/* What a row spoke of stays, and is vouched for by the sum from now on. */
static enum shk_status keep_record(struct shk_ledger *ledger, struct shk_stmt *row,
				   struct shk_error *err)
{
	struct shk_ledger_record record;
	enum shk_status status = shk_ledger_record_of(ledger, row, &record, err);

	if (status != SHK_OK || !record.table)
		return status;
	if (!record.is_same)
		status = is_damaged(ledger->head.folded.seq, err);
	if (!record.stmt)
		return status;
	count_kept(ledger, record.table, record.stmt, 1);
	shk_ledger_sql_end(record.stmt);
	return status;
}

/* The row follows the one that was folded last. */
static enum shk_status fold_row(struct shk_ledger *ledger, struct shk_stmt *row,
				struct increments *all, struct shk_error *err)
{
	struct shk_ledger_folded *folded = &ledger->head.folded;
	const uint8_t *prev = shk_ledger_sql_digest(row, SHK_JOURNAL_PREV);
	const uint8_t *hash = shk_ledger_sql_digest(row, SHK_JOURNAL_HASH);
	int64_t seq = shk_column_int(row, SHK_JOURNAL_SEQ);
	uint8_t digest[SHK_SHA256_SIZE];
	enum shk_status status;

	folded->seq++;
	shk_ledger_journal_hash(&ledger->row, row, digest);
	if (!prev || !hash || seq != (int64_t)folded->seq ||
	    memcmp(prev, folded->hash, sizeof digest) != 0 ||
	    memcmp(hash, digest, sizeof digest) != 0)
		return is_damaged(folded->seq, err);
	memcpy(folded->hash, hash, sizeof digest);
	status = fold_receipt(ledger, row, all, err);
	return status == SHK_OK ? keep_record(ledger, row, err) : status;
}

static enum shk_status prefetch_record(void *ledger, struct shk_stmt *row, struct shk_error *)
{
	shk_ledger_record_prefetch(ledger, row);
	return SHK_OK;
}

/* Up to the row before end, at most about max rows and days together. A row whose time lies ahead
 * was written by a wrong clock, and is as old as those around it. */
static enum shk_status fold_rows(struct shk_ledger *ledger, uint64_t end, int64_t before_s,
				 size_t max, struct shk_error *err)
{
	const struct shk_ledger_folded *folded = &ledger->head.folded;
	uint64_t left = end - folded->seq - 1;
	struct increments all = {0};
	struct shk_stmt *row = NULL;
	bool more = true;
	struct shk_sql_value bounds[] = {shk_sql_int((int64_t)folded->seq + 1),
					 shk_sql_int((int64_t)(left < max ? left : max))};
	enum shk_status status =
	    shk_ledger_sql_bound(ledger, SHK_SQL_JOURNAL_FROM_SIZES, bounds, 2, err);

	shk_map_init(&all.by_key, &ledger->batch, 0);
	if (status == SHK_OK)
		status = shk_ledger_sql_start(ledger, SHK_SQL_JOURNAL_FROM, bounds, 2, &row, err);
	if (status == SHK_OK)
		status = shk_ledger_sql_preview(ledger, row, prefetch_record, ledger, err);
	for (; status == SHK_OK && all.work < max; all.work++) {
		int64_t ts;

		status = shk_ledger_sql_next(ledger, row, &more, err);
		if (status != SHK_OK || !more)
			break;
		ts = shk_column_int(row, SHK_JOURNAL_TS);
		if (ts >= before_s && ts <= ledger->now_s)
			break;
		status = fold_row(ledger, row, &all, err);
	}
	if (row)
		shk_ledger_sql_end(row);
	return status == SHK_OK ? write_totals(ledger, &all, err) : status;
}

static enum shk_status note_folded(struct shk_ledger *ledger, struct shk_error *err)
{
	const struct shk_ledger_folded *folded = &ledger->head.folded;
	const char *const *key = SHK_STATE_KEY("journal");
	const struct shk_sql_value seq = shk_sql_int((int64_t)folded->seq);
	enum shk_status status =
	    shk_ledger_state_count(ledger, SHK_STATE_FOLDED, key, -1, NULL, err);

	if (status == SHK_OK)
		status = shk_ledger_sql_run(ledger, SHK_SQL_FOLDED_PUT,
					    SHK_SQL_VALUES(shk_sql_text(key[0]), seq,
							   shk_sql_hash(folded->hash),
							   shk_sql_hash(folded->kept)),
					    err);
	if (status == SHK_OK)
		status = shk_ledger_state_count(ledger, SHK_STATE_FOLDED, key, 1, NULL, err);
	if (status == SHK_OK)
		status = shk_ledger_sql_run(ledger, SHK_SQL_JOURNAL_DROP, SHK_SQL_VALUES(seq), err);
	if (status != SHK_OK)
		return status;
	shk_buf_clear(&ledger->text);
	shk_buf_printf(&ledger->text, "{\"to\":%llu}", (unsigned long long)folded->seq);
	return shk_ledger_journal_add(ledger, "fold", "", ledger->text.data, err);
}

enum shk_status shk_ledger_fold_end(struct shk_ledger *ledger, int64_t before_s, uint64_t *ret_seq,
				    struct shk_error *err)
{
	struct shk_stmt *stmt = NULL;
	enum shk_status status =
	    shk_ledger_sql_first(ledger, SHK_SQL_FOLD_END,
				 SHK_SQL_VALUES(shk_sql_int((int64_t)ledger->head.folded.seq + 1),
						shk_sql_int(before_s)),
				 &stmt, err);

	*ret_seq = 0;
	if (status != SHK_OK || !stmt)
		return status;
	*ret_seq = (uint64_t)shk_column_int(stmt, 0);
	shk_ledger_sql_end(stmt);
	return SHK_OK;
}

enum shk_status shk_ledger_fold(struct shk_ledger *ledger, int64_t keep_s, size_t max,
				struct shk_error *err)
{
	int64_t before_s = ledger->now_s - keep_s;
	uint64_t folded = ledger->head.folded.seq;
	uint64_t end = 0;
	enum shk_status status = shk_ledger_writable(ledger, err);

	/* A verification walks through the rows that would go, and so does who counts them. */
	if (status == SHK_OK && !ledger->verify && ledger->n_usages == 0)
		status = shk_ledger_fold_end(ledger, before_s, &end, err);
	if (status == SHK_OK && end > 0)
		status = fold_rows(ledger, end, before_s, max, err);
	if (status == SHK_OK && ledger->head.folded.seq > folded)
		status = note_folded(ledger, err);
	return status;
}
