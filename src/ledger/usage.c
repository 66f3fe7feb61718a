/* usage.c - adds up what ended allocations used in a period, some rows at a time. */
#include "ledger_priv.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "shikiri/ledger/uses.h"

enum phase { PHASE_USES, PHASE_TOTALS, PHASE_NAMES, PHASE_DONE };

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
	shk_ledger_use_visitor *visit; /* NULL: uses are added up */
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

static void visit_use(const struct shk_ledger_usage *usage,
		      const struct shk_ledger_account *account, struct shk_period period,
		      int64_t parts)
{
	const struct shk_ledger_use use = {
	    .tenant = account->tenant,
	    .subtenant = account->subtenant,
	    .is_borrowed =
		shk_str_equals(account->quota_class, shk_quota_class_name(SHK_CLASS_BORROWED)),
	    .period = period,
	    .parts = parts,
	};

	if (!account->held_by) /* such rows count waiting pods */
		usage->visit(usage->context, &use);
}

static void see_use(struct shk_ledger_usage *usage, struct shk_stmt *row)
{
	int64_t to_s = shk_column_int(row, 0);
	int64_t seq = shk_column_int(row, 1);
	int64_t from_s = shk_column_int(row, 2);
	int64_t seconds = shk_period_share(&usage->period, from_s, to_s);
	struct shk_ledger_account *account;

	usage->after[0] = shk_sql_int(to_s);
	usage->after[1] = shk_sql_int(seq);
	if (seq > usage->seq || seconds == 0)
		return;
	account = open_account(usage, shk_column_int(row, 3));
	if (usage->visit) {
		visit_use(usage, account, (struct shk_period){from_s, to_s},
			  shk_column_int(row, 4 + SHK_UNIT_GPU_EQUIVALENTS));
		return;
	}
	for (int unit = 0; unit < SHK_UNIT_COUNT; unit++)
		shk_hours_add(&account->used[unit], shk_column_int(row, 4 + unit), seconds);
}

static void see_total(struct shk_ledger_usage *usage, struct shk_stmt *row)
{
	int64_t begins_s = shk_column_int(row, 1) * SHK_DAY_S;
	struct shk_ledger_account *account;

	usage->after[0] = shk_sql_int(shk_column_int(row, 0));
	if (begins_s < usage->period.from_s || begins_s >= usage->period.to_s)
		return;
	account = open_account(usage, shk_column_int(row, 2));
	for (int unit = 0; unit < SHK_UNIT_COUNT; unit++) {
		const struct shk_hours day = {shk_column_int(row, 3 + 2 * unit),
					      shk_column_int(row, 4 + 2 * unit)};

		shk_hours_join(&account->used[unit], &day);
	}
}

static const char *column_copy(struct shk_ledger_usage *usage, struct shk_stmt *row, int column)
{
	return shk_arena_strdup(&usage->arena, shk_ledger_sql_column(row, column));
}

/* Ends text at the separator, and returns what follows it; NULL without one. */
static const char *cut_at(char *text, char separator)
{
	char *at = strchr(text, separator);

	if (!at)
		return NULL;
	*at = '\0';
	return at + 1;
}

/* The class reads "CLASS[@POOL][/SUBTENANT][ REASON]". */
static void see_name(struct shk_ledger_usage *usage, struct shk_stmt *row)
{
	int64_t id = shk_column_int(row, 0);
	struct shk_ledger_account *account;
	char *class_;

	usage->after[0] = shk_sql_int(id);
	if (!is_open(usage, id))
		return;
	account = open_account(usage, id);
	class_ = shk_arena_strdup(&usage->arena, shk_ledger_sql_column(row, 5));
	account->tenant = column_copy(usage, row, 1);
	account->namespace_ = column_copy(usage, row, 2);
	account->model = column_copy(usage, row, 3);
	account->profile = column_copy(usage, row, 4);
	account->quota_class = class_;
	account->held_by = cut_at(class_, ' ');
	account->subtenant = cut_at(class_, '/');
	account->node_pool = cut_at(class_, '@');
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
};

static enum shk_status step(struct shk_ledger_usage *usage, size_t *budget, struct shk_error *err)
{
	enum phase phase = usage->phase;
	size_t limit = *budget < SHK_SQL_MAX_ROWS ? *budget : SHK_SQL_MAX_ROWS;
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
		--*budget;
	}
	if (status != SHK_OK)
		return status;
	if (more) {
		shk_ledger_sql_end(row);
		return SHK_OK;
	}
	usage->after[0] = shk_sql_int(0);
	usage->phase++;
	return SHK_OK;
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

static enum shk_status run_phase(struct shk_ledger_usage *usage, enum phase phase, int64_t after,
				 struct shk_error *err)
{
	enum shk_status status = shk_ledger_readable(usage->ledger, err);
	size_t budget = SIZE_MAX;

	usage->phase = phase;
	usage->after[0] = shk_sql_int(after);
	usage->after[1] = shk_sql_int(INT64_MAX);
	while (status == SHK_OK && usage->phase == phase)
		status = step(usage, &budget, err);
	return status;
}

enum shk_status shk_ledger_uses_visit(struct shk_ledger *ledger, int64_t since_s,
				      shk_ledger_use_visitor *visit, void *context,
				      struct shk_error *err)
{
	const struct shk_period period = {since_s, INT64_MAX};
	struct shk_ledger_usage *usage =
	    shk_ledger_usage_new(ledger, &period, shk_ledger_seq(ledger));
	enum shk_status status = run_phase(usage, PHASE_USES, since_s, err); /* opens accounts */

	if (status == SHK_OK)
		status = run_phase(usage, PHASE_NAMES, 0, err);
	usage->visit = visit;
	usage->context = context;
	if (status == SHK_OK)
		status = run_phase(usage, PHASE_USES, since_s, err);
	shk_ledger_usage_free(usage);
	return status;
}
