/* legacy.c - migrates the format of release 63e0735, which also calls itself schema 1.
 *
 * That format has no usage tables, and its allocations lack GPU model, MIG profile and pool kind.
 * Journal rows are hash-chained, so they stay as they are and the missing facts are appended. */
#include "ledger_priv.h"

#include "shikiri/core/resource.h"

/* balances holds sums of allocations. Nothing ever read decisions or idempotency_keys. */
static const char set_aside[] =
    "CREATE TEMP TABLE old_allocations AS SELECT * FROM allocations; DROP TABLE allocations;"
    "CREATE TEMP TABLE old_audit AS SELECT * FROM audit; DROP TABLE audit;"
    "CREATE TEMP TABLE old_policies AS SELECT * FROM policy_revisions; DROP TABLE policy_revisions;"
    "DROP TABLE balances; DROP TABLE decisions; DROP TABLE idempotency_keys;"
    "DROP TRIGGER journal_no_delete;"
    "CREATE TEMP TABLE old_ends AS SELECT * FROM (SELECT kind, seq AS end_seq,"
    " lag(seq) OVER (PARTITION BY object ORDER BY seq) AS add_seq"
    " FROM journal WHERE kind IN ('alloc-add', 'alloc-end'))"
    " WHERE kind = 'alloc-end' ORDER BY end_seq";

static const char copy_back[] =
    "INSERT INTO audit SELECT *, NULL, NULL, NULL FROM old_audit; DROP TABLE old_audit;"
    "INSERT INTO policy_revisions SELECT * FROM old_policies; DROP TABLE old_policies";

/* Both queries return SHK_COLUMNS_ALLOC, with the time of the end in place of told_seq. */
static const char live_allocations[] =
    "SELECT pod_uid, namespace, name, tenant, domain, node, '', '',"
    " replace(resources, ',', ':unknown,') || ':unknown', '', " SHK_COLUMNS_PARTS ", priority,"
    " state, quota_class, isolation, annotation, seq, since_s,"
    " (SELECT ts FROM journal WHERE journal.seq = old_allocations.seq), grace_s, NULL, NULL"
    " FROM old_allocations ORDER BY seq";

static const char ended_allocations[] =
    "SELECT a.object, a.body ->> 'namespace', '', a.body ->> 'tenant', '', '', '', '',"
    " replace(a.body ->> 'resources', ',', ':unknown,') || ':unknown', '',"
    " a.body ->> '$.parts[0]', a.body ->> '$.parts[1]', a.body ->> '$.parts[2]',"
    " a.body ->> '$.parts[3]', 0, 'bound', a.body ->> 'class', NULL, NULL, a.seq, 0, a.ts, 0, e.ts,"
    " NULL"
    " FROM old_ends CROSS JOIN journal a ON a.seq = add_seq"
    " CROSS JOIN journal e ON e.seq = end_seq WHERE e.body ->> 'cause' <> 'voided'";

enum shk_status shk_ledger_legacy_detect(sqlite3 *db, bool *ret_is_legacy, struct shk_error *err)
{
	int64_t n = 0;
	enum shk_status status = shk_ledger_sql_number(
	    db, "SELECT count(*) FROM sqlite_schema WHERE name = 'balances'", &n, err);

	*ret_is_legacy = n > 0;
	return status;
}

enum shk_status shk_ledger_legacy_tables(struct shk_ledger *ledger, struct shk_error *err)
{
	enum shk_status status = shk_ledger_sql_exec(ledger->db, set_aside, err);

	if (status == SHK_OK)
		status = shk_ledger_schema_complete(ledger->db, ledger->schema, 1, err);
	return status == SHK_OK ? shk_ledger_sql_exec(ledger->db, copy_back, err) : status;
}

/* The stored isolation class is that of the pod's least isolated resource. Where it does not tell
 * which resource was shared, all of them count as shared. */
static enum shk_pool_kind infer_kind(const struct shk_alloc *alloc, const struct shk_resource *name)
{
	bool is_mig = name->kind == SHK_RESOURCE_IS_MIG;
	bool is_shared =
	    alloc->isolation == SHK_ISOLATION_SHARED || alloc->isolation == SHK_ISOLATION_MPS;

	if (alloc->isolation == SHK_ISOLATION_UNKNOWN)
		return SHK_POOL_UNKNOWN;
	if (is_shared)
		return is_mig ? SHK_POOL_SHARED_MIG : SHK_POOL_SHARED;
	if (is_mig || (alloc->isolation == SHK_ISOLATION_MIG && alloc->resources.n == 1))
		return SHK_POOL_MIG;
	return SHK_POOL_CARD;
}

static void infer_resources(struct shk_alloc *alloc, struct shk_arena *arena)
{
	struct shk_amount *items = SHK_NEW_ARRAY(arena, alloc->resources.n, struct shk_amount);

	for (size_t i = 0; i < alloc->resources.n; i++) {
		struct shk_resource name =
		    shk_resource_parse(alloc->resources.items[i].resource, NULL);

		items[i] = alloc->resources.items[i];
		items[i].kind = infer_kind(alloc, &name);
		alloc->profile =
		    shk_arena_printf(arena, "%s%s%s", alloc->profile, i ? "+" : "", name.profile);
	}
	alloc->resources.items = items;
}

/* Subtracting the old rows, instead of hashing the new ones afresh, keeps tampering detectable. */
static enum shk_status subtract_row(void *context, struct shk_stmt *row, struct shk_error *)
{
	shk_ledger_state_row(context, SHK_STATE_ALLOCATIONS, row, -1);
	return SHK_OK;
}

static enum shk_status convert_row(void *context, struct shk_stmt *row, struct shk_error *err)
{
	struct shk_ledger *ledger = context;
	int end = shk_column_count(row) - 2;
	struct shk_alloc alloc;
	enum shk_status status;

	shk_arena_reset(&ledger->batch);
	status = shk_ledger_alloc_read(row, &ledger->batch, &alloc, err);
	if (status != SHK_OK)
		return status;
	infer_resources(&alloc, &ledger->batch);
	if (shk_column_type(row, end) == SHK_SQL_NULL)
		return shk_ledger_alloc_replace(ledger, &alloc, err);
	return shk_ledger_alloc_backfill(ledger, &alloc, shk_column_int(row, end), err);
}

enum shk_status shk_ledger_legacy_rows(struct shk_ledger *ledger, struct shk_error *err)
{
	sqlite3 *db = ledger->db;
	enum shk_status status =
	    shk_ledger_sql_each(db, "SELECT * FROM old_allocations", subtract_row, ledger, err);

	if (status == SHK_OK)
		status = shk_ledger_sql_each(db, live_allocations, convert_row, ledger, err);
	if (status == SHK_OK)
		status = shk_ledger_sql_each(db, ended_allocations, convert_row, ledger, err);
	if (status != SHK_OK)
		return status;
	return shk_ledger_sql_exec(db, "DROP TABLE old_allocations; DROP TABLE old_ends", err);
}
