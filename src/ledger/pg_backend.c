/* pg_backend.c - opens, checks and measures a ledger in PostgreSQL. */
#include "pg.h"

#include "transfer.h"

static enum shk_status find_missing(struct shk_pg *pg, const char *names, int version,
				    struct shk_error *err)
{
	PGresult *missing = NULL;
	enum shk_status status;

	shk_pg_send(pg,
		    "SELECT name FROM unnest('{%s}'::text[]) name WHERE to_regclass(name) IS NULL "
		    "AND NOT EXISTS (SELECT FROM pg_trigger WHERE tgname = name "
		    "AND tgenabled <> 'D' AND pg_table_is_visible(tgrelid))",
		    names);
	status = shk_pg_take(pg, shk_pg_expect(pg, NULL), &missing, err);
	if (!status && PQntuples(missing) > 0)
		status = shk_error_set(err, SHK_E_CORRUPT, "%s of schema %d is missing or disabled",
				       PQgetvalue(missing, 0, 0), version);
	PQclear(missing);
	return status;
}

/* Every table, index and trigger must exist. Other objects in the schema are allowed. */
static enum shk_status check_schema(struct shk_ledger *ledger, struct shk_error *err)
{
	struct shk_arena arena = {0};
	const char *names = "";
	enum shk_status status = shk_ledger_sql_query(
	    ledger->pg->cache, "SELECT group_concat(name) FROM sqlite_schema WHERE sql NOT NULL",
	    &arena, &names, err);

	if (!status)
		status = find_missing(ledger->pg, names, ledger->schema->version, err);
	shk_arena_fini(&arena);
	return status;
}

static enum shk_status check(struct shk_ledger *ledger, size_t, bool *ret_done,
			     struct shk_error *err)
{
	*ret_done = true;
	return check_schema(ledger, err);
}

static enum shk_status measure(struct shk_ledger *ledger, int64_t *ret_used, int64_t *ret_free,
			       struct shk_error *err)
{
	struct shk_arena arena = {0};
	const char *tables = "";
	enum shk_status status = shk_ledger_sql_query(
	    ledger->pg->cache, "SELECT group_concat(name) FROM sqlite_schema WHERE type = 'table'",
	    &arena, &tables, err);

	if (!status) {
		shk_pg_send(ledger->pg,
			    "SELECT sum(pg_total_relation_size(t))::bigint"
			    " FROM unnest('{%s}'::regclass[]) t",
			    tables);
		status = shk_pg_number(ledger->pg, &ledger->pg_bytes, err);
	}
	shk_arena_fini(&arena);
	*ret_used = ledger->pg_bytes;
	*ret_free = INT64_MAX; /* the server does not report it */
	return shk_ledger_sql_note(ledger, status, err);
}

static enum shk_status read_version(struct shk_ledger *ledger, int *ret_version,
				    struct shk_error *err)
{
	int64_t version = 0;
	enum shk_status status;

	shk_pg_send(ledger->pg, "SELECT schema FROM meta");
	status = shk_pg_number(ledger->pg, &version, err);
	if (status)
		return status;
	if (version < 1)
		return shk_error_set(err, SHK_E_CORRUPT, "has no schema version");
	if (version > ledger->schema->version)
		return shk_ledger_schema_too_new(ledger->schema, version, err);
	*ret_version = (int)version;
	return SHK_OK;
}

static enum shk_status load_cache(struct shk_ledger *ledger, struct shk_error *err)
{
	const struct shk_db cache = {&shk_sqlite_driver, ledger->pg->cache};
	enum shk_status status = shk_sqlite_driver.begin(cache.connection, err);

	for (size_t i = 0; !status && i < SHK_STATE_COUNT; i++)
		status =
		    shk_transfer_table(ledger->store, cache, shk_ledger_state_tables[i].name, err);
	return status ? status : shk_sqlite_driver.commit(cache.connection, err);
}

static enum shk_status connect_to(struct shk_ledger *ledger, const char *uri, int timeout_ms,
				  struct shk_error *err)
{
	const struct shk_pg_options options = {
	    .uri = uri, .timeout_ms = timeout_ms, .schema = ledger->schema};
	enum shk_status status = shk_pg_connect(&options, &ledger->pg, err);

	ledger->store = (struct shk_db){&shk_postgres_driver, ledger->pg};
	return status;
}

static enum shk_status enter(struct shk_ledger *ledger, const struct shk_ledger_options *options,
			     struct shk_ledger_format *found, struct shk_error *err)
{
	bool exists = false;
	enum shk_status status = connect_to(ledger, options->path, options->timeout_ms, err);

	if (!status)
		status = shk_pg_lock(ledger->pg, options, &exists, err);
	if (!status && ledger->is_source)
		shk_pg_send(ledger->pg, "SET idle_in_transaction_session_timeout = 0");
	if (!status && exists)
		status = read_version(ledger, &found->version, err);
	if (!status && exists && found->version < ledger->schema->version)
		shk_pg_extend_timeouts(ledger->pg);
	if (!status)
		status = shk_ledger_schema_migrate(ledger, found->version, err);
	if (!status)
		status = check_schema(ledger, err);
	return status ? status : load_cache(ledger, err);
}

static enum shk_status activate(struct shk_ledger *ledger, struct shk_error *err)
{
	int64_t used = 0;
	int64_t unused = 0;
	enum shk_status status = measure(ledger, &used, &unused, err);

	return status ? status : shk_pg_hold(ledger->pg, (int64_t)ledger->epoch, err);
}

static enum shk_status peek(struct shk_ledger *ledger, const char *uri, struct shk_error *err)
{
	bool exists = false;
	enum shk_status status = connect_to(ledger, uri, 0, err);

	if (status)
		return status;
	shk_pg_send(ledger->pg, "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY");
	status = shk_pg_has_ledger(ledger->pg, &exists, err);
	if (status || exists)
		return status;
	return shk_error_set(err, SHK_E_NOT_FOUND, "the database has no ledger");
}

static void leave(struct shk_ledger *ledger)
{
	shk_pg_close(ledger->pg);
}

const struct shk_ledger_backend shk_postgres_backend = {
    .enter = enter,
    .activate = activate,
    .peek = peek,
    .check = check,
    .measure = measure,
    .leave = leave,
};
