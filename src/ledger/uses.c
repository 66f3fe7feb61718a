/* uses.c - what ended allocations used, in a form that a year of them can be added up in.
 *
 * The journal says it all, in rows of a kilobyte between many others. `uses` has a short row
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

/* Ends text at the separator, and returns what follows it; NULL without one. */
static const char *cut_at(char *text, char separator)
{
	char *at = strchr(text, separator);

	if (!at)
		return NULL;
	*at = '\0';
	return at + 1;
}

void shk_ledger_class_read(const char *text, struct shk_arena *arena,
			   struct shk_ledger_account *account)
{
	char *class_ = shk_arena_strdup(arena, text);

	account->quota_class = class_;
	account->held_by = cut_at(class_, ' ');
	account->subtenant = cut_at(class_, '/');
	account->node_pool = cut_at(class_, '@');
}

const char *shk_ledger_pod_key(struct shk_ledger *ledger, const struct shk_alloc *alloc)
{
	return shk_arena_printf(&ledger->batch, "%s/%s", alloc->namespace_, alloc->name);
}

const char *shk_ledger_pod_name(const char *key)
{
	const char *slash = key ? strchr(key, '/') : NULL;

	return slash ? slash + 1 : key;
}

struct use {
	const char *class_;
	struct shk_period period;
	struct shk_charge charge;
	enum shk_end_reason reason;
};

/* By the newest journal row. The ended pods of release 63e0735 have no name. */
static enum shk_status add(struct shk_ledger *ledger, const struct shk_alloc *alloc,
			   const struct use *use, struct shk_error *err)
{
	const struct shk_sql_value null = shk_sql_text(NULL);
	const struct shk_sql_value values[] = {
	    shk_sql_text(alloc->tenant),
	    shk_sql_text(alloc->namespace_),
	    shk_sql_text(alloc->model),
	    shk_sql_text(alloc->profile),
	    shk_sql_text(use->class_),
	    shk_sql_int(use->period.to_s),
	    shk_sql_int((int64_t)ledger->head.seq),
	    shk_sql_int(use->period.from_s),
	    parts_value(&use->charge, SHK_UNIT_GPU_EQUIVALENTS),
	    parts_value(&use->charge, SHK_UNIT_COMPUTE_SLICES),
	    parts_value(&use->charge, SHK_UNIT_MEMORY_GIB),
	    parts_value(&use->charge, SHK_UNIT_COST_PER_HOUR),
	    *alloc->name ? shk_sql_text(shk_ledger_pod_key(ledger, alloc)) : null,
	    shk_sql_text(alloc->workload),
	    use->reason ? shk_sql_text(alloc->node) : null,
	    use->reason ? shk_sql_int(alloc->created_s) : null,
	    use->reason ? shk_sql_int(alloc->since_s) : null,
	    shk_sql_text(shk_end_reason_name(use->reason)),
	};
	enum shk_status status = shk_ledger_sql_run(ledger, SHK_SQL_ACCOUNT_ADD, values, 5, err);

	if (status != SHK_OK)
		return status;
	return shk_ledger_sql_run(ledger, SHK_SQL_USE_ADD, values,
				  sizeof(values) / sizeof(values[0]), err);
}

enum shk_status shk_ledger_use_add(struct shk_ledger *ledger, const struct shk_alloc *alloc,
				   int64_t to_s, enum shk_end_reason reason, struct shk_error *err)
{
	const struct use use = {
	    class_of(ledger, alloc), {alloc->counted_s, to_s}, alloc->charge, reason};

	return add(ledger, alloc, &use, err);
}

enum shk_status shk_ledger_wait_add(struct shk_ledger *ledger, const struct shk_alloc *alloc,
				    int64_t pending_s, struct shk_error *err)
{
	const struct use use = {
	    .class_ = shk_arena_printf(&ledger->batch, "%s %s", class_of(ledger, alloc),
				       alloc->waited_s > 0 ? alloc->held_by : ""),
	    .period = {ledger->now_s - 1, ledger->now_s},
	    .charge.parts = {[SHK_ACCOUNT_WAITED] = alloc->waited_s * SHK_PARTS,
			     [SHK_ACCOUNT_PENDING] = pending_s * SHK_PARTS},
	    .charge.known = {[SHK_ACCOUNT_WAITED] = alloc->waited_s > 0,
			     [SHK_ACCOUNT_PENDING] = pending_s > 0},
	};

	return add(ledger, alloc, &use, err);
}

enum shk_status shk_ledger_receipt(struct shk_ledger *ledger, struct shk_stmt *row,
				   struct shk_stmt **ret_stmt, struct shk_error *err)
{
	static const struct {
		const char *kind;
		enum shk_sql get;
	} kinds[] = {
	    {"alloc-add", SHK_SQL_WAIT_GET},      {"alloc-move", SHK_SQL_WAIT_GET},
	    {"alloc-class", SHK_SQL_RECEIPT_GET}, {"alloc-end", SHK_SQL_RECEIPT_GET},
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
