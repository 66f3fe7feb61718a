/* uses.c - what ended allocations used, in a form that a year of them can be added up in.
 *
 * The journal says it all, in rows of a kilobyte between many others. `uses` has some fifty bytes
 * for each that counts. It is written with them, compared with them by a verification, and goes
 * when they are folded. */
#include "ledger_priv.h"

#include <string.h>

#include "shikiri/base/units.h"

static struct shk_sql_value parts_value(const struct shk_charge *charge, enum shk_unit unit)
{
	return charge->known[unit] ? shk_sql_int(charge->parts[unit]) : shk_sql_text(NULL);
}

/* As SHK_CLASS_SUFFIX makes it from a journal row. */
static const char *class_of(struct shk_ledger *ledger, const struct shk_alloc *alloc)
{
	const char *name = shk_quota_class_name(alloc->quota_class);

	if (alloc->node_pool)
		name = shk_arena_printf(&ledger->batch, "%s@%s", name, alloc->node_pool);
	return alloc->subtenant ? shk_arena_printf(&ledger->batch, "%s/%s", name, alloc->subtenant)
				: name;
}

/* For that period, by the newest journal row. */
static enum shk_status add(struct shk_ledger *ledger, const struct shk_alloc *alloc,
			   const char *class_, struct shk_period period,
			   const struct shk_charge *charge, struct shk_error *err)
{
	const struct shk_sql_value values[] = {
	    shk_sql_text(alloc->tenant),
	    shk_sql_text(alloc->namespace_),
	    shk_sql_text(alloc->model),
	    shk_sql_text(alloc->profile),
	    shk_sql_text(class_),
	    shk_sql_int(period.to_s),
	    shk_sql_int((int64_t)ledger->head.seq),
	    shk_sql_int(period.from_s),
	    parts_value(charge, SHK_UNIT_GPU_EQUIVALENTS),
	    parts_value(charge, SHK_UNIT_COMPUTE_SLICES),
	    parts_value(charge, SHK_UNIT_MEMORY_GIB),
	    parts_value(charge, SHK_UNIT_COST_PER_HOUR),
	};
	enum shk_status status = shk_ledger_sql_run(ledger, SHK_SQL_ACCOUNT_ADD, values, 5, err);

	if (status != SHK_OK)
		return status;
	return shk_ledger_sql_run(ledger, SHK_SQL_USE_ADD, values,
				  sizeof(values) / sizeof(values[0]), err);
}

enum shk_status shk_ledger_use_add(struct shk_ledger *ledger, const struct shk_alloc *alloc,
				   struct shk_error *err)
{
	return shk_ledger_use_add_until(ledger, alloc, ledger->now_s, err);
}

enum shk_status shk_ledger_use_add_until(struct shk_ledger *ledger, const struct shk_alloc *alloc,
					 int64_t to_s, struct shk_error *err)
{
	return add(ledger, alloc, class_of(ledger, alloc),
		   (struct shk_period){alloc->counted_s, to_s}, &alloc->charge, err);
}

enum shk_status shk_ledger_wait_add(struct shk_ledger *ledger, const struct shk_alloc *alloc,
				    struct shk_error *err)
{
	const struct shk_charge waited = {
	    .parts = {[SHK_UNIT_GPU_EQUIVALENTS] = alloc->waited_s * SHK_PARTS},
	    .known = {[SHK_UNIT_GPU_EQUIVALENTS] = true},
	};
	const char *class_ =
	    shk_arena_printf(&ledger->batch, "%s %s", class_of(ledger, alloc), alloc->held_by);

	return add(ledger, alloc, class_, (struct shk_period){ledger->now_s - 1, ledger->now_s},
		   &waited, err);
}

enum shk_status shk_ledger_receipt(struct shk_ledger *ledger, struct shk_stmt *row,
				   struct shk_stmt **ret_stmt, struct shk_error *err)
{
	static const struct {
		const char *kind;
		enum shk_sql get;
	} kinds[] = {
	    {"alloc-add", SHK_SQL_WAIT_GET},
	    {"alloc-class", SHK_SQL_RECEIPT_GET},
	    {"alloc-end", SHK_SQL_RECEIPT_GET},
	    {"alloc-usage", SHK_SQL_RECEIPT_GET},
	};
	const char *kind = shk_ledger_sql_column(row, SHK_JOURNAL_KIND);
	const struct shk_sql_value values[] = {
	    shk_sql_int(shk_column_int(row, SHK_JOURNAL_TS)),
	    shk_sql_text(shk_column_text(row, SHK_JOURNAL_BODY))};

	*ret_stmt = NULL;
	for (size_t i = 0; i < sizeof kinds / sizeof kinds[0]; i++) {
		if (strcmp(kind, kinds[i].kind) == 0)
			return shk_ledger_sql_first(ledger, kinds[i].get, values, 2, ret_stmt, err);
	}
	return SHK_OK;
}

enum shk_status shk_ledger_use_drop(struct shk_ledger *ledger, int64_t to_s, int64_t seq,
				    struct shk_error *err)
{
	return shk_ledger_sql_run(ledger, SHK_SQL_USE_DROP,
				  SHK_SQL_VALUES(shk_sql_int(to_s), shk_sql_int(seq)), err);
}

/* Both statements list the same columns in the same order. */
static bool says_the_same(struct shk_stmt *use, struct shk_stmt *receipt)
{
	for (int i = 0; i < shk_column_count(receipt); i++) {
		enum shk_sql_type type = shk_column_type(use, i);

		if (type != shk_column_type(receipt, i))
			return false;
		if (type == SHK_SQL_INT
			? shk_column_int(use, i) != shk_column_int(receipt, i)
			: !shk_str_equals(shk_column_text(use, i), shk_column_text(receipt, i)))
			return false;
	}
	return true;
}

static enum shk_status compare(struct shk_ledger *ledger, struct shk_stmt *receipt, int64_t seq,
			       bool *ret_same, struct shk_error *err)
{
	const struct shk_sql_value to = shk_sql_int(shk_column_int(receipt, 0));
	struct shk_stmt *use = NULL;
	enum shk_status status = shk_ledger_sql_first(
	    ledger, SHK_SQL_USE_GET, SHK_SQL_VALUES(to, shk_sql_int(seq)), &use, err);

	if (status != SHK_OK)
		return status;
	*ret_same = use && says_the_same(use, receipt);
	if (use)
		shk_ledger_sql_end(use);
	return SHK_OK;
}

enum shk_status shk_ledger_use_prefetch(struct shk_ledger *ledger, struct shk_stmt *row,
					struct shk_error *err)
{
	struct shk_stmt *receipt = NULL;
	enum shk_status status = shk_ledger_receipt(ledger, row, &receipt, err);

	if (status != SHK_OK || !receipt)
		return status;
	shk_ledger_sql_prefetch(ledger, SHK_SQL_USE_GET,
				SHK_SQL_VALUES(shk_sql_int(shk_column_int(receipt, 0)),
					       shk_sql_int(shk_column_int(row, SHK_JOURNAL_SEQ))));
	shk_ledger_sql_end(receipt);
	return SHK_OK;
}

enum shk_status shk_ledger_use_check(struct shk_ledger *ledger, struct shk_stmt *row,
				     bool *ret_used, bool *ret_same, struct shk_error *err)
{
	int64_t seq = shk_column_int(row, SHK_JOURNAL_SEQ);
	struct shk_stmt *receipt = NULL;
	enum shk_status status = shk_ledger_receipt(ledger, row, &receipt, err);

	*ret_used = false;
	if (status != SHK_OK || !receipt)
		return status;
	*ret_used = true;
	status = compare(ledger, receipt, seq, ret_same, err);
	shk_ledger_sql_end(receipt);
	return status;
}
