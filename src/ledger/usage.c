/* usage.c - adds up what ended allocations used in a period, some rows at a time. */
#include "ledger_priv.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "shikiri/base/units.h"
#include "shikiri/ledger/uses.h"

#define ITEM_COST 4 /* visiting a record takes about as long as adding up this many */

/* Records are visited in a second pass, once their accounts have names. */
enum phase {
	PHASE_USES,
	PHASE_TOTALS,
	PHASE_NAMES,
	PHASE_USE_ITEMS,
	PHASE_TOTAL_ITEMS,
	PHASE_DONE
};

struct shk_ledger_usage {
	struct shk_ledger *ledger;
	struct shk_period period;
	int64_t seq; /* later rows don't count */
	enum phase phase;
	struct shk_sql_value after[2]; /* the keys of the last row that was seen */
	struct shk_arena arena;
	uint32_t *numbers; /* by id: 1 + its index in accounts, or 0. Owned */
	size_t n_numbers;
	struct shk_ledger_account *accounts; /* only those of the period */
	size_t n_accounts;
	size_t cap_accounts;
	int64_t last_s;                 /* when the last use that counts ended */
	bool has_totals;                /* some of them count */
	shk_ledger_item_visitor *visit; /* or NULL */
	void *context;
};

struct shk_ledger_usage *shk_ledger_usage_new(struct shk_ledger *ledger,
					      const struct shk_period *period, uint64_t seq)
{
	struct shk_ledger_usage *usage = calloc(1, sizeof(*usage));

	if (!usage)
		abort();
	*usage = (struct shk_ledger_usage){
	    .ledger = ledger,
	    .period = *period,
	    .seq = (int64_t)seq,
	    /* What ended before it did nothing in it. */
	    .after = {shk_sql_int(period->from_s), shk_sql_int(INT64_MAX)},
	};
	shk_arena_init(&usage->arena, 16384);
	ledger->n_usages++;
	return usage;
}

void shk_ledger_usage_itemize(struct shk_ledger_usage *usage, shk_ledger_item_visitor *visit,
			      void *context)
{
	usage->visit = visit;
	usage->context = context;
}

void shk_ledger_usage_free(struct shk_ledger_usage *usage)
{
	if (!usage)
		return;
	usage->ledger->n_usages--;
	shk_arena_fini(&usage->arena);
	free(usage->numbers);
	free(usage);
}

const struct shk_ledger_account *shk_ledger_usage_accounts(const struct shk_ledger_usage *usage,
							   size_t *ret_n)
{
	assert(usage->phase == PHASE_DONE);
	*ret_n = usage->n_accounts;
	return usage->accounts;
}

/* --- rows ------------------------------------------------------------------------------------- */

static bool is_open(const struct shk_ledger_usage *usage, int64_t id)
{
	return (size_t)id < usage->n_numbers && usage->numbers[id] > 0;
}

static void grow_numbers(struct shk_ledger_usage *usage, size_t n)
{
	uint32_t *numbers = calloc(n, sizeof *numbers);

	if (!numbers)
		abort();
	if (usage->numbers)
		memcpy(numbers, usage->numbers, usage->n_numbers * sizeof *numbers);
	free(usage->numbers);
	usage->numbers = numbers;
	usage->n_numbers = n;
}

/* Ids are dense, and the table keeps every subtenant that there ever was. */
static struct shk_ledger_account *open_account(struct shk_ledger_usage *usage, int64_t id)
{
	if ((size_t)id >= usage->n_numbers)
		grow_numbers(usage, 2 * (size_t)id + 1);
	if (usage->numbers[id] == 0) {
		usage->accounts = shk_arena_grow(&usage->arena, usage->accounts, usage->n_accounts,
						 &usage->cap_accounts, sizeof(*usage->accounts));
		usage->accounts[usage->n_accounts++] = (struct shk_ledger_account){.tenant = ""};
		usage->numbers[id] = (uint32_t)usage->n_accounts;
	}
	return &usage->accounts[usage->numbers[id] - 1];
}

static void note_rate(struct shk_ledger_account *account, double cost, double gpus)
{
	if (cost <= 0 || gpus <= 0)
		return;
	if (account->least_rate <= 0 || cost / gpus < account->least_rate)
		account->least_rate = cost / gpus;
	if (cost / gpus > account->most_rate)
		account->most_rate = cost / gpus;
}

static void see_use(struct shk_ledger_usage *usage, struct shk_stmt *row)
{
	int64_t to_s = shk_column_int(row, 0);
	int64_t seq = shk_column_int(row, 1);
	int64_t seconds = shk_period_share(&usage->period, shk_column_int(row, 2), to_s);
	struct shk_ledger_item item = {.period.to_s =
					   to_s < usage->period.to_s ? to_s : usage->period.to_s};
	struct shk_ledger_account *account;

	usage->after[0] = shk_sql_int(to_s);
	usage->after[1] = shk_sql_int(seq);
	if (seq > usage->seq || seconds == 0)
		return;
	account = open_account(usage, shk_column_int(row, 3));
	for (int unit = 0; unit < SHK_UNIT_COUNT; unit++)
		item.parts[unit] = shk_column_int(row, 4 + unit);
	if (usage->phase == PHASE_USE_ITEMS) {
		item.account = account;
		item.pod = shk_ledger_pod_name(shk_column_text(row, 8));
		item.workload = shk_column_text(row, 9);
		item.period.from_s = item.period.to_s - seconds;
		usage->visit(usage->context, &item);
		return;
	}
	usage->last_s = to_s;
	for (int unit = 0; unit < SHK_UNIT_COUNT; unit++)
		shk_hours_add(&account->used[unit], item.parts[unit], seconds);
	if (shk_column_type(row, 4 + SHK_UNIT_COST_PER_HOUR) == SHK_SQL_NULL)
		shk_hours_add(&account->unpriced, item.parts[SHK_UNIT_GPU_EQUIVALENTS], seconds);
	note_rate(account, (double)item.parts[SHK_UNIT_COST_PER_HOUR],
		  (double)item.parts[SHK_UNIT_GPU_EQUIVALENTS]);
}

static double in_parts(const struct shk_hours *hours)
{
	return (double)hours->units * (double)SHK_PARTS + (double)hours->rest;
}

static void see_total(struct shk_ledger_usage *usage, struct shk_stmt *row)
{
	int64_t begins_s = shk_column_int(row, 1) * SHK_DAY_S;
	struct shk_hours used[SHK_UNIT_COUNT];
	struct shk_hours unpriced;
	struct shk_ledger_account *account;

	usage->after[0] = shk_sql_int(shk_column_int(row, 0));
	if (begins_s < usage->period.from_s || begins_s >= usage->period.to_s)
		return;
	account = open_account(usage, shk_column_int(row, 2));
	for (int unit = 0; unit < SHK_UNIT_COUNT; unit++)
		used[unit] = (struct shk_hours){shk_column_int(row, 3 + 2 * unit),
						shk_column_int(row, 4 + 2 * unit)};
	if (usage->phase == PHASE_TOTAL_ITEMS) {
		const struct shk_ledger_item item = {.account = account,
						     .period = {begins_s, begins_s + SHK_DAY_S},
						     .compacted = used};

		usage->visit(usage->context, &item);
		return;
	}
	usage->has_totals = true;
	for (int unit = 0; unit < SHK_UNIT_COUNT; unit++)
		shk_hours_join(&account->used[unit], &used[unit]);
	unpriced = shk_ledger_total_unpriced(row, 3);
	shk_hours_join(&account->unpriced, &unpriced);
	note_rate(account, in_parts(&used[SHK_UNIT_COST_PER_HOUR]),
		  in_parts(&used[SHK_UNIT_GPU_EQUIVALENTS]));
}

static const char *column_copy(struct shk_ledger_usage *usage, struct shk_stmt *row, int column)
{
	return shk_arena_strdup(&usage->arena, shk_ledger_sql_column(row, column));
}

static void see_name(struct shk_ledger_usage *usage, struct shk_stmt *row)
{
	int64_t id = shk_column_int(row, 0);
	struct shk_ledger_account *account;

	usage->after[0] = shk_sql_int(id);
	if (!is_open(usage, id))
		return;
	account = open_account(usage, id);
	account->tenant = column_copy(usage, row, 1);
	account->namespace_ = column_copy(usage, row, 2);
	account->model = column_copy(usage, row, 3);
	account->profile = column_copy(usage, row, 4);
	shk_ledger_class_read(shk_ledger_sql_column(row, 5), &usage->arena, account);
}

/* --- steps ------------------------------------------------------------------------------------ */

static const struct {
	enum shk_sql scan; /* what comes after the keys of a row */
	size_t n_keys;
	void (*see)(struct shk_ledger_usage *usage, struct shk_stmt *row);
} phases[] = {
    [PHASE_USES] = {SHK_SQL_USE_SCAN, 2, see_use},
    [PHASE_TOTALS] = {SHK_SQL_TOTAL_USES, 1, see_total},
    [PHASE_NAMES] = {SHK_SQL_ACCOUNT_SCAN, 1, see_name},
    [PHASE_USE_ITEMS] = {SHK_SQL_USE_ITEMS, 2, see_use},
    [PHASE_TOTAL_ITEMS] = {SHK_SQL_TOTAL_USES, 1, see_total},
};

static void next_phase(struct shk_ledger_usage *usage)
{
	usage->phase++;
	if ((usage->phase == PHASE_USE_ITEMS && !usage->visit) ||
	    (usage->phase == PHASE_TOTAL_ITEMS && !usage->has_totals))
		usage->phase = PHASE_DONE;
	usage->after[0] = shk_sql_int(usage->phase == PHASE_USE_ITEMS ? usage->period.from_s : 0);
	usage->after[1] = shk_sql_int(INT64_MAX);
}

/* Daily totals are kept forever, and most periods begin after the last of them. */
static enum shk_status skip_older_totals(struct shk_ledger_usage *usage, struct shk_error *err)
{
	struct shk_stmt *row = NULL;

	if (shk_ledger_sql_first(usage->ledger, SHK_SQL_TOTAL_DAY,
				 SHK_SQL_VALUES(shk_sql_int(usage->period.from_s / SHK_DAY_S)),
				 &row, err))
		return err->status;
	if (row)
		shk_ledger_sql_end(row);
	else
		next_phase(usage);
	return SHK_OK;
}

static enum shk_status step(struct shk_ledger_usage *usage, size_t *budget, struct shk_error *err)
{
	enum phase phase = usage->phase;
	size_t cost = phase >= PHASE_USE_ITEMS ? ITEM_COST : 1;
	size_t limit =
	    (*budget - 1) / cost < SHK_SQL_MAX_ROWS ? (*budget - 1) / cost + 1 : SHK_SQL_MAX_ROWS;
	struct shk_sql_value from[3] = {usage->after[0], usage->after[1]};
	struct shk_stmt *row = NULL;
	bool more = true;
	enum shk_status status;

	from[phases[phase].n_keys] = shk_sql_int((int64_t)limit);
	status = shk_ledger_sql_start(usage->ledger, phases[phase].scan, from,
				      phases[phase].n_keys + 1, &row, err);
	for (; status == SHK_OK && more && limit > 0; limit--) {
		status = shk_ledger_sql_next(usage->ledger, row, &more, err);
		if (status == SHK_OK && more)
			phases[phase].see(usage, row);
		*budget -= cost < *budget ? cost : *budget;
	}
	if (status != SHK_OK)
		return status;
	if (more)
		shk_ledger_sql_end(row);
	if (!more || (phase == PHASE_USE_ITEMS && usage->after[0].number > usage->last_s))
		next_phase(usage);
	return phase == PHASE_USES && !more ? skip_older_totals(usage, err) : SHK_OK;
}

enum shk_status shk_ledger_usage_step(struct shk_ledger_usage *usage, size_t max_rows,
				      bool *ret_done, struct shk_error *err)
{
	enum shk_status status = shk_ledger_readable(usage->ledger, err);

	assert(max_rows > 0);
	while (status == SHK_OK && max_rows > 0 && usage->phase != PHASE_DONE)
		status = step(usage, &max_rows, err);
	if (status == SHK_OK)
		*ret_done = usage->phase == PHASE_DONE;
	return status;
}

struct use_reader {
	shk_ledger_use_visitor *visit;
	void *context;
};

static void visit_use(void *context, const struct shk_ledger_item *item)
{
	const struct use_reader *reader = context;
	const struct shk_ledger_use use = {
	    .tenant = item->account->tenant,
	    .subtenant = item->account->subtenant,
	    .is_borrowed = shk_str_equals(item->account->quota_class,
					  shk_quota_class_name(SHK_CLASS_BORROWED)),
	    .period = item->period,
	    .parts = item->parts[SHK_UNIT_GPU_EQUIVALENTS],
	};

	if (!item->account->held_by && !item->compacted)
		reader->visit(reader->context, &use);
}

enum shk_status shk_ledger_uses_visit(struct shk_ledger *ledger, int64_t since_s,
				      shk_ledger_use_visitor *visit, void *context,
				      struct shk_error *err)
{
	const struct shk_period period = {since_s, INT64_MAX};
	struct shk_ledger_usage *usage =
	    shk_ledger_usage_new(ledger, &period, shk_ledger_seq(ledger));
	struct use_reader reader = {visit, context};
	bool is_done = false;
	enum shk_status status;

	shk_ledger_usage_itemize(usage, visit_use, &reader);
	status = shk_ledger_usage_step(usage, SIZE_MAX, &is_done, err);
	shk_ledger_usage_free(usage);
	return status;
}
