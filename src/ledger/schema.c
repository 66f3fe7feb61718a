/* schema.c - tables, and the steps that lead from one version of them to the next. */
#include "ledger_priv.h"

#include <stdlib.h>
#include <string.h>

#define DOCUMENT_TABLE(table)                                                                      \
	"CREATE TABLE " table " ("                                                                 \
	"name TEXT PRIMARY KEY CHECK (length(name) BETWEEN 1 AND 253), "                           \
	"uid TEXT NOT NULL CHECK (length(uid) = 36), "                                             \
	"resource_version INTEGER NOT NULL CHECK (resource_version > 0), "                         \
	"created_s INTEGER NOT NULL, "                                                             \
	"body TEXT NOT NULL CHECK (length(body) > 0)) STRICT, WITHOUT ROWID"

#define APPEND_ONLY(table, verb)                                                                   \
	"CREATE TRIGGER " table "_no_" verb " BEFORE " verb " ON " table                           \
	" BEGIN SELECT RAISE(ABORT, '" table " is append-only'); END"

#define TOTAL(unit)                                                                                \
	unit " INTEGER NOT NULL CHECK (" unit " >= 0), " unit "_rest INTEGER NOT NULL CHECK "      \
	     "(" unit "_rest BETWEEN 0 AND 5354228879), "

static const char *const version_1[] = {
    "CREATE TABLE meta ("
    "id INTEGER PRIMARY KEY CHECK (id = 1), "
    "cluster_id TEXT NOT NULL CHECK (length(cluster_id) = 36), "
    "schema INTEGER NOT NULL CHECK (schema > 0)) STRICT",

    "CREATE TABLE journal ("
    "seq INTEGER PRIMARY KEY CHECK (seq > 0), "
    "cluster_id TEXT NOT NULL, "
    "epoch INTEGER NOT NULL CHECK (epoch >= 0), "
    "ts INTEGER NOT NULL, "
    "kind TEXT NOT NULL CHECK (length(kind) > 0), "
    "object TEXT NOT NULL, "
    "body TEXT NOT NULL, "
    "state_hash BLOB NOT NULL CHECK (length(state_hash) = 32), "
    "prev BLOB NOT NULL CHECK (length(prev) = 32), "
    "hash BLOB NOT NULL CHECK (length(hash) = 32)) STRICT",
    "CREATE INDEX journal_checkpoints ON journal(seq) WHERE kind = 'checkpoint'",
    APPEND_ONLY("journal", "update"),
    "CREATE TRIGGER journal_no_delete BEFORE DELETE ON journal "
    "WHEN OLD.seq > coalesce((SELECT seq FROM folded), 0) "
    "OR NOT EXISTS (SELECT 1 FROM journal WHERE kind = 'checkpoint' AND seq > OLD.seq) "
    "BEGIN SELECT RAISE(ABORT, 'journal is append-only'); END",
    /* Also stops INSERT OR REPLACE, which deletes without the delete trigger. */
    "CREATE TRIGGER journal_dense BEFORE INSERT ON journal "
    "WHEN NEW.seq <> (SELECT coalesce(max(seq), 0) + 1 FROM journal) "
    "BEGIN SELECT RAISE(ABORT, 'journal rows follow one another'); END",

    /* How far the journal was folded, and what the chain and what stays of it go on from. */
    "CREATE TABLE folded ("
    "what TEXT PRIMARY KEY CHECK (what = 'journal'), "
    "seq INTEGER NOT NULL CHECK (seq > 0), "
    "hash BLOB NOT NULL CHECK (length(hash) = 32), "
    "kept BLOB NOT NULL CHECK (length(kept) = 32)) STRICT, WITHOUT ROWID",

    /* What allocations of folded rows used. day: since 1970, UTC. Each unit times seconds, in
     * whole units, and the rest in parts (base/units.h): hours are (x + x_rest / parts) / 3600. */
    "CREATE TABLE totals ("
    "id INTEGER PRIMARY KEY, "
    "day INTEGER NOT NULL, "
    "tenant TEXT NOT NULL, "
    "namespace TEXT NOT NULL, "
    "model TEXT NOT NULL, "
    "profile TEXT NOT NULL, "
    "class TEXT NOT NULL, " TOTAL("gpu_equivalents") TOTAL("compute_slices") TOTAL("memory_gib")
	TOTAL("cost_per_hour") "UNIQUE (day, tenant, namespace, model, profile, class)) STRICT",

    /* The same of the rows that aren't folded, one by one, so that a period may begin at any
     * second: a small copy of what they say, by when the use ended. */
    "CREATE TABLE accounts ("
    "id INTEGER PRIMARY KEY, "
    "tenant TEXT NOT NULL, "
    "namespace TEXT NOT NULL, "
    "model TEXT NOT NULL, "
    "profile TEXT NOT NULL, "
    "class TEXT NOT NULL, "
    "UNIQUE (tenant, namespace, model, profile, class)) STRICT",
    "CREATE TABLE uses ("
    "to_s INTEGER NOT NULL, "
    "seq INTEGER NOT NULL CHECK (seq > 0), "
    "from_s INTEGER NOT NULL, "
    "account INTEGER NOT NULL, "
    "gpu_equivalents INTEGER, "
    "compute_slices INTEGER, "
    "memory_gib INTEGER, "
    "cost_per_hour INTEGER, "
    "PRIMARY KEY (to_s, seq)) STRICT, WITHOUT ROWID",

    DOCUMENT_TABLE("trust_domains"),
    DOCUMENT_TABLE("tenants"),
    DOCUMENT_TABLE("bands"),
    DOCUMENT_TABLE("node_facts"),
    DOCUMENT_TABLE("grants"),

    "CREATE TABLE namespaces ("
    "namespace TEXT PRIMARY KEY CHECK (length(namespace) > 0), "
    "tenant TEXT NOT NULL REFERENCES tenants(name)) STRICT, WITHOUT ROWID",
    "CREATE INDEX namespaces_tenant ON namespaces(tenant)",

    "CREATE TABLE quotas ("
    "tenant TEXT NOT NULL REFERENCES tenants(name), "
    "unit TEXT NOT NULL CHECK (length(unit) > 0), "
    "has_guaranteed INTEGER NOT NULL CHECK (has_guaranteed IN (0, 1)), "
    "guaranteed INTEGER NOT NULL CHECK (guaranteed >= 0), "
    "ceiling INTEGER NOT NULL CHECK (ceiling >= 0), "
    "unlimited INTEGER NOT NULL CHECK (unlimited IN (0, 1)), "
    "lendable INTEGER NOT NULL CHECK (lendable >= 0), "
    "PRIMARY KEY (tenant, unit), "
    "CHECK (has_guaranteed = 1 OR guaranteed = 0), "
    "CHECK (unlimited = 1 OR guaranteed <= ceiling)) STRICT, WITHOUT ROWID",

    "CREATE TABLE applied ("
    "file TEXT NOT NULL, kind TEXT NOT NULL, name TEXT NOT NULL, "
    "hash TEXT NOT NULL CHECK (length(hash) = 64), "
    "PRIMARY KEY (file, kind, name)) STRICT, WITHOUT ROWID",

    "CREATE TABLE cordons ("
    "node TEXT PRIMARY KEY CHECK (length(node) > 0)) STRICT, WITHOUT ROWID",

    /* The tenant is a plain name: foreign pods, and tenants deleted since, have no row. Rows lie
     * in the order of seq, so that those of one batch share pages. */
    "CREATE TABLE allocations ("
    "pod_uid TEXT NOT NULL UNIQUE CHECK (length(pod_uid) BETWEEN 1 AND 128), "
    "namespace TEXT NOT NULL CHECK (length(namespace) > 0), "
    "name TEXT NOT NULL CHECK (length(name) > 0), "
    "tenant TEXT NOT NULL CHECK (length(tenant) > 0), "
    "domain TEXT NOT NULL, "
    "node TEXT NOT NULL CHECK (length(node) > 0), "
    "model TEXT NOT NULL, "
    "profile TEXT NOT NULL, "
    "resources TEXT NOT NULL CHECK (length(resources) > 0), "
    "devices TEXT NOT NULL, "
    "gpu_equivalents INTEGER CHECK (gpu_equivalents >= 0), "
    "compute_slices INTEGER CHECK (compute_slices >= 0), "
    "memory_gib INTEGER CHECK (memory_gib >= 0), "
    "cost_per_hour INTEGER CHECK (cost_per_hour >= 0), "
    "priority INTEGER NOT NULL, "
    "state TEXT NOT NULL CHECK (state IN ('reserved', 'unknown', 'bound', 'foreign')), "
    "quota_class TEXT CHECK (quota_class IN ('guaranteed', 'borrowed')), "
    "isolation TEXT CHECK (isolation IN ('shared', 'mps', 'mig', 'card', 'node')), "
    "annotation TEXT CHECK (annotation IN ('mig', 'card', 'node', 'invalid')), "
    "seq INTEGER PRIMARY KEY CHECK (seq > 0), "
    "since_s INTEGER NOT NULL, "
    "counted_s INTEGER NOT NULL, "
    "grace_s INTEGER NOT NULL CHECK (grace_s >= 0), "
    /* The journal row that says all this: the first, or that of the last change of class. */
    "told_seq INTEGER NOT NULL CHECK (told_seq >= seq)) STRICT",
    "CREATE TRIGGER allocations_move BEFORE UPDATE OF state ON allocations "
    "WHEN NOT (OLD.state = 'reserved' AND NEW.state IN ('bound', 'unknown') "
    "OR OLD.state = 'unknown' AND NEW.state = 'bound') "
    "BEGIN SELECT RAISE(ABORT, 'an allocation cannot move so'); END",
    "CREATE TRIGGER allocations_fixed BEFORE UPDATE OF pod_uid, namespace, name, tenant, domain, "
    "node, model, profile, resources, devices, gpu_equivalents, compute_slices, memory_gib, "
    "cost_per_hour, priority, isolation, annotation, seq, since_s, grace_s ON allocations "
    "BEGIN SELECT RAISE(ABORT, 'only state and class of an allocation change'); END",

    /* These two stay when their journal rows are folded. */
    "CREATE TABLE audit ("
    "seq INTEGER PRIMARY KEY, "
    "ts INTEGER NOT NULL, actor TEXT NOT NULL, source TEXT NOT NULL, verb TEXT NOT NULL, "
    "object TEXT NOT NULL, before TEXT, after TEXT, request_id TEXT, reason TEXT, "
    "groups TEXT, how TEXT, tenant TEXT) STRICT",
    APPEND_ONLY("audit", "update"),
    APPEND_ONLY("audit", "delete"),

    "CREATE TABLE policy_revisions ("
    "seq INTEGER PRIMARY KEY, "
    "hash TEXT NOT NULL CHECK (length(hash) > 0), "
    "body TEXT NOT NULL) STRICT",
    APPEND_ONLY("policy_revisions", "update"),
    APPEND_ONLY("policy_revisions", "delete"),
    NULL,
};

static const char *const version_2[] = {
    "CREATE TABLE gpu_health ("
    "node TEXT PRIMARY KEY CHECK (length(node) > 0), "
    "boot_id TEXT NOT NULL, evidence TEXT NOT NULL, acknowledged TEXT NOT NULL, "
    "cordoned INTEGER NOT NULL CHECK (cordoned IN (0, 1))) STRICT, WITHOUT ROWID",

    /* Columns as in core/activity.h. day: since 1970, UTC. */
    "CREATE TABLE gpu_activity ("
    "id INTEGER PRIMARY KEY, day INTEGER NOT NULL, kind INTEGER NOT NULL, "
    "tenant TEXT NOT NULL, namespace TEXT NOT NULL, model TEXT NOT NULL, "
    "profile TEXT NOT NULL, subject TEXT NOT NULL, "
    "from_s INTEGER NOT NULL CHECK (from_s >= 0), to_s INTEGER NOT NULL CHECK (to_s > from_s), "
    "gpu_us INTEGER NOT NULL CHECK (gpu_us >= 0), "
    "active_us INTEGER NOT NULL CHECK (active_us >= 0), "
    "cost_us INTEGER NOT NULL CHECK (cost_us >= 0), peak_mib INTEGER NOT NULL, "
    "UNIQUE (day, kind, tenant, namespace, model, profile, subject)) STRICT",
    "CREATE INDEX gpu_activity_day ON gpu_activity(day)",
    NULL,
};

static const char *const version_3[] = {
    DOCUMENT_TABLE("mig_pools"),

    "CREATE TABLE repartitions ("
    "node TEXT PRIMARY KEY CHECK (length(node) > 0), "
    "running INTEGER NOT NULL CHECK (running IN (0, 1)), "
    "body TEXT NOT NULL CHECK (length(body) > 0)) STRICT, WITHOUT ROWID",
    NULL,
};

/* The tables stay. gpu_health holds faults as fields (gpu_faults.h). */
static const char *const version_4[] = {NULL};

/* Existing rows keep their hashes: see shk_ledger_row_hash. */
static const char *const version_5[] = {
    DOCUMENT_TABLE("node_pools"),
    "ALTER TABLE allocations ADD COLUMN node_pool TEXT CHECK (length(node_pool) > 0)",
    "CREATE TRIGGER allocations_pool_fixed BEFORE UPDATE OF node_pool ON allocations "
    "BEGIN SELECT RAISE(ABORT, 'only state and class of an allocation change'); END",
    NULL,
};

/* Usage has the subtenant in its class, like the pool: see SHK_CLASS_SUFFIX. */
static const char *const version_6[] = {
    "ALTER TABLE allocations ADD COLUMN subtenant TEXT CHECK (length(subtenant) > 0)",
    "CREATE TRIGGER allocations_subtenant_fixed BEFORE UPDATE OF subtenant ON allocations "
    "BEGIN SELECT RAISE(ABORT, 'only state and class of an allocation change'); END",
    NULL,
};

static const char *const version_7[] = {
    "CREATE TABLE owners ("
    "document TEXT PRIMARY KEY CHECK (length(document) > 0), "
    "crd_uid TEXT NOT NULL CHECK (length(crd_uid) > 0)) STRICT, WITHOUT ROWID",
    NULL,
};

/* NULL stands for false, so that existing rows keep their hashes. */
static const char *const version_8[] = {
    "ALTER TABLE allocations ADD COLUMN is_deferred INTEGER CHECK (is_deferred = 1)",
    NULL,
};

static const char *const version_9[] = {
    /* What tenants' admins have written in the last day. hour: since 1970. */
    "CREATE TABLE edit_bytes ("
    "hour INTEGER NOT NULL, tenant TEXT NOT NULL, actor TEXT NOT NULL, "
    "bytes INTEGER NOT NULL CHECK (bytes > 0), "
    "PRIMARY KEY (hour, tenant, actor)) STRICT, WITHOUT ROWID",
    "ALTER TABLE owners ADD COLUMN reused_reason TEXT CHECK (length(reused_reason) > 0)",
    NULL,
};

/* A use names its pod as "namespace/name". The last four of its columns are set in the pod's last
 * use. Existing rows keep their hashes. */
static const char *const version_10[] = {
    "ALTER TABLE meta ADD COLUMN pods_since_s INTEGER",
    "ALTER TABLE allocations ADD COLUMN workload TEXT CHECK (length(workload) > 0)",
    "ALTER TABLE allocations ADD COLUMN created_s INTEGER CHECK (created_s > 0)",
    "ALTER TABLE allocations ADD COLUMN end_reason TEXT CHECK (length(end_reason) > 0)",
    ("CREATE TRIGGER allocations_workload_fixed BEFORE UPDATE OF workload, created_s, end_reason "
     "ON allocations BEGIN SELECT RAISE(ABORT, 'only state and class of an allocation change'); "
     "END"),
    "ALTER TABLE uses ADD COLUMN pod TEXT",
    "ALTER TABLE uses ADD COLUMN workload TEXT",
    "ALTER TABLE uses ADD COLUMN node TEXT",
    "ALTER TABLE uses ADD COLUMN created_s INTEGER",
    "ALTER TABLE uses ADD COLUMN bound_s INTEGER",
    "ALTER TABLE uses ADD COLUMN end_reason TEXT",
    "CREATE INDEX uses_ended ON uses(pod, to_s, seq) WHERE end_reason IS NOT NULL",
    NULL,
};

/* Existing rows keep their hashes. Of a compacted journal, only the first day is known. */
static const char *const version_11[] = {
    "ALTER TABLE meta ADD COLUMN began_s INTEGER",
    "ALTER TABLE meta ADD COLUMN seen_s INTEGER",
    ("UPDATE meta SET began_s = coalesce((SELECT ts FROM journal WHERE seq = 1), "
     "(SELECT min(day) * 86400 FROM totals))"),
    ("CREATE TABLE gaps (to_s INTEGER PRIMARY KEY, "
     "from_s INTEGER NOT NULL CHECK (from_s < to_s)) STRICT"),
    "ALTER TABLE allocations ADD COLUMN closed_s INTEGER CHECK (closed_s > 0)",
    ("CREATE TRIGGER allocations_closed_fixed BEFORE UPDATE OF closed_s ON allocations "
     "BEGIN SELECT RAISE(ABORT, 'only state and class of an allocation change'); END"),
    "ALTER TABLE totals ADD COLUMN unpriced INTEGER",
    "ALTER TABLE totals ADD COLUMN unpriced_rest INTEGER",
    NULL,
};

static const struct shk_ledger_migration migrations[] = {
    {.sql = version_1, .changes_state = true},
    {.sql = version_2},
    {.sql = version_3},
    {.sql = version_4, .convert = shk_ledger_health_convert},
    {.sql = version_5},
    {.sql = version_6},
    {.sql = version_7},
    {.sql = version_8},
    {.sql = version_9},
    {.sql = version_10, .convert = shk_ledger_pods_convert},
    {.sql = version_11},
};

const struct shk_ledger_schema shk_ledger_schema = {
    .steps = migrations,
    .version = (int)(sizeof(migrations) / sizeof(migrations[0])),
};

enum shk_status shk_ledger_schema_run(struct shk_db db, const struct shk_ledger_schema *schema,
				      int from, int to, struct shk_error *err)
{
	for (int version = from; version < to; version++) {
		for (const char *const *sql = schema->steps[version].sql; *sql; sql++) {
			enum shk_status status = db.driver->exec(db.connection, *sql, err);

			if (status != SHK_OK)
				return shk_error_wrap(err, "schema %d", version + 1);
		}
	}
	return SHK_OK;
}

enum shk_status shk_ledger_schema_migrate(struct shk_ledger *ledger, int from,
					  struct shk_error *err)
{
	int last = ledger->schema->version;
	enum shk_status status = SHK_OK;

	for (int to = from + 1; status == SHK_OK && to <= last; to++) {
		if (from > 0 && ledger->on_migration)
			ledger->on_migration(
			    shk_arena_printf(&ledger->batch, "schema %d of %d", to, last));
		status = shk_ledger_schema_run(ledger->store, ledger->schema, to - 1, to, err);
	}
	return status;
}

enum shk_status shk_ledger_schema_stamp(sqlite3 *db, const struct shk_ledger_schema *schema,
					struct shk_error *err)
{
	struct shk_buf sql = {0};
	enum shk_status status;

	shk_buf_printf(&sql, "PRAGMA application_id = %d; PRAGMA user_version = %d",
		       SHK_LEDGER_APPLICATION_ID, schema->version);
	status = shk_ledger_sql_exec(db, sql.data, err);
	shk_buf_fini(&sql);
	return status;
}

enum shk_status shk_ledger_schema_too_new(const struct shk_ledger_schema *schema, int64_t version,
					  struct shk_error *err)
{
	return shk_error_set(err, SHK_E_VERSION,
			     "written by a newer shikiri (schema %lld, this one knows %d)",
			     (long long)version, schema->version);
}

static const char *text_of(sqlite3_stmt *stmt, int column)
{
	return shk_ledger_sql_column(&(struct shk_stmt){&shk_sqlite_driver, stmt}, column);
}

static const char list_objects[] =
    "SELECT type || ' ' || name, coalesce(sql, '') FROM sqlite_schema ORDER BY 1";

/* Type and name, "" past the end; a failure of either list ends both. */
static const char *next_object(sqlite3_stmt *list, int *rc)
{
	int step = sqlite3_step(list);

	if (step != SQLITE_ROW && step != SQLITE_DONE)
		*rc = step;
	return step == SQLITE_ROW ? text_of(list, 0) : "";
}

/* Walks both lists; *ret_name is the first object that only one has or that reads otherwise. */
static int compare_objects(sqlite3_stmt *ours, sqlite3_stmt *theirs, struct shk_buf *ret_name)
{
	int rc = SQLITE_OK;

	while (rc == SQLITE_OK) {
		const char *a = next_object(ours, &rc);
		const char *b = next_object(theirs, &rc);
		int order = strcmp(a, b);

		if (rc != SQLITE_OK || (order == 0 && !*a))
			break;
		if (order == 0 && strcmp(text_of(ours, 1), text_of(theirs, 1)) == 0)
			continue;
		/* The name that comes first is the one that the other list lacks. */
		shk_buf_puts(ret_name, *a && (order < 0 || !*b) ? a : b);
		break;
	}
	return rc;
}

static enum shk_status compare_with(sqlite3 *ours, sqlite3 *theirs, int version,
				    struct shk_error *err)
{
	struct shk_buf name = {0};
	sqlite3_stmt *a = NULL;
	sqlite3_stmt *b = NULL;
	enum shk_status status = SHK_OK;
	int rc = sqlite3_prepare_v2(ours, list_objects, -1, &a, NULL);

	if (rc == SQLITE_OK)
		rc = sqlite3_prepare_v2(theirs, list_objects, -1, &b, NULL);
	if (rc == SQLITE_OK)
		rc = compare_objects(a, b, &name);
	if (rc != SQLITE_OK)
		status = shk_ledger_sql_error(theirs, rc, err);
	else if (name.len > 0)
		status = shk_error_set(err, SHK_E_CORRUPT,
				       "%s does not match schema %d: an unreleased build created "
				       "the file, or it was changed by hand",
				       name.data, version);
	(void)sqlite3_finalize(a); /* repeats what the steps said */
	(void)sqlite3_finalize(b);
	shk_buf_fini(&name);
	return status;
}

enum shk_status shk_ledger_schema_reference(const struct shk_ledger_schema *schema, int version,
					    sqlite3 **ours, struct shk_error *err)
{
	if (sqlite3_open(":memory:", ours) != SQLITE_OK)
		abort(); /* only for want of memory */
	return shk_ledger_schema_run((struct shk_db){&shk_sqlite_driver, *ours}, schema, 0, version,
				     err);
}

enum shk_status shk_ledger_schema_check(sqlite3 *db, const struct shk_ledger_schema *schema,
					int version, struct shk_error *err)
{
	sqlite3 *ours = NULL;
	enum shk_status status = shk_ledger_schema_reference(schema, version, &ours, err);

	if (status == SHK_OK)
		status = compare_with(ours, db, version, err);
	(void)sqlite3_close(ours); /* nothing is open on it */
	return status;
}

static enum shk_status create_if_missing(void *db, struct shk_stmt *object, struct shk_error *err)
{
	char query[128];
	int64_t n = 0;
	enum shk_status status;

	(void)sqlite3_snprintf((int)sizeof query, query,
			       "SELECT count(*) FROM sqlite_schema WHERE name = %Q",
			       shk_ledger_sql_column(object, 0));
	status = shk_ledger_sql_number(db, query, &n, err);
	if (status != SHK_OK || n > 0)
		return status;
	return shk_ledger_sql_exec(db, shk_ledger_sql_column(object, 1), err);
}

enum shk_status shk_ledger_schema_complete(sqlite3 *db, const struct shk_ledger_schema *schema,
					   int version, struct shk_error *err)
{
	sqlite3 *ours = NULL;
	enum shk_status status = shk_ledger_schema_reference(schema, version, &ours, err);

	if (status == SHK_OK)
		status = shk_ledger_sql_each(
		    ours, "SELECT name, sql FROM sqlite_schema ORDER BY type <> 'table'",
		    create_if_missing, db, err);
	(void)sqlite3_close(ours); /* nothing is open on it */
	return status;
}
