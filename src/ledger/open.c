/* open.c - from a path to a verified ledger and back.
 *
 * Everything that open reads, checks and writes is one transaction; a file that is refused stays
 * byte for byte as it was, its log included. */
#include "ledger_priv.h"

#include <stdlib.h>
#include <string.h>

#include "shikiri/base/uuid.h"

/* --- old and new ledgers --------------------------------------------------------------------- */

static enum shk_status make_ledger(struct shk_ledger *ledger, struct shk_error *err)
{
	int version = ledger->schema->version;
	enum shk_status status = shk_ledger_sql_prepare(ledger, err);

	if (status != SHK_OK)
		return status;
	shk_uuid(ledger->cluster_id);
	ledger->began_s = ledger->now_s;
	status =
	    shk_ledger_sql_run(ledger, SHK_SQL_META_MAKE,
			       SHK_SQL_VALUES(shk_sql_text(ledger->cluster_id),
					      shk_sql_int(version), shk_sql_int(ledger->began_s)),
			       err);
	if (status == SHK_OK)
		status = shk_ledger_journal_add(ledger, "genesis", "", "", err);
	return status;
}

static enum shk_status load_meta(struct shk_ledger *ledger, int version, struct shk_error *err)
{
	struct shk_stmt *stmt = NULL;
	int64_t schema;
	enum shk_status status = shk_ledger_sql_first(ledger, SHK_SQL_META, NULL, 0, &stmt, err);

	if (status != SHK_OK)
		return status;
	if (!stmt)
		return shk_error_set(err, SHK_E_CORRUPT, "has no cluster id");
	(void)sqlite3_snprintf((int)sizeof(ledger->cluster_id), ledger->cluster_id, "%s",
			       shk_ledger_sql_column(stmt, 0));
	schema = shk_column_int(stmt, 1);
	ledger->began_s = shk_column_int(stmt, 2);
	ledger->head.seen_s = shk_column_int(stmt, 3);
	shk_ledger_sql_end(stmt);
	if (schema != version)
		return shk_error_set(err, SHK_E_CORRUPT,
				     "the header says schema %d, the tables %lld", version,
				     (long long)schema);
	return SHK_OK;
}

static enum shk_status note_migration(struct shk_ledger *ledger, int from, struct shk_error *err)
{
	int to = ledger->schema->version;
	enum shk_status status =
	    shk_ledger_sql_run(ledger, SHK_SQL_META_SCHEMA, SHK_SQL_VALUES(shk_sql_int(to)), err);

	if (status != SHK_OK)
		return status;
	shk_buf_clear(&ledger->text);
	shk_buf_printf(&ledger->text, "{\"from\":%d,\"to\":%d}", from, to);
	return shk_ledger_journal_add(ledger, "migration", "", ledger->text.data, err);
}

static enum shk_status load_ledger(struct shk_ledger *ledger, int version, bool is_legacy,
				   struct shk_error *err)
{
	const struct shk_ledger_schema *schema = ledger->schema;
	bool recount = false;
	enum shk_status status = shk_ledger_sql_prepare(ledger, err);

	for (int step = version; step < schema->version; step++)
		recount = recount || schema->steps[step].changes_state;
	if (status == SHK_OK)
		status = load_meta(ledger, version, err);
	if (status == SHK_OK)
		status = shk_ledger_journal_load(ledger, err);
	if (status == SHK_OK && is_legacy)
		status = shk_ledger_legacy_rows(ledger, err);
	if (status == SHK_OK)
		status = shk_ledger_verify_start(ledger, recount, err);
	for (int step = version; step < schema->version && status == SHK_OK; step++) {
		if (schema->steps[step].convert)
			status = schema->steps[step].convert(ledger, err);
	}
	if (status == SHK_OK)
		status = shk_ledger_pods_load(ledger, err);
	if (status == SHK_OK && (is_legacy || version < schema->version))
		status = note_migration(ledger, version, err);
	return status;
}

/* --- opening ------------------------------------------------------------------------------ */

static enum shk_status check_identity(const struct shk_ledger *ledger,
				      const struct shk_ledger_options *options,
				      struct shk_error *err)
{
	if (!options->cluster_id || (strcmp(ledger->cluster_id, options->cluster_id) == 0 &&
				     ledger->head.seq >= options->seq))
		return SHK_OK;
	return shk_error_set(
	    err, SHK_E_CONFLICT,
	    "was replaced by another ledger or an older copy; restart shikirid to use it");
}

static enum shk_status enter(struct shk_ledger *ledger, const struct shk_ledger_options *options,
			     struct shk_error *err)
{
	struct shk_ledger_format found = {0};
	enum shk_status status = ledger->backend->enter(ledger, options, &found, err);

	if (status == SHK_OK)
		status = found.version == 0
			     ? make_ledger(ledger, err)
			     : load_ledger(ledger, found.version, found.is_legacy, err);
	if (status == SHK_OK)
		status = check_identity(ledger, options, err);
	if (status != SHK_OK || ledger->is_source)
		return status;
	ledger->epoch++;
	status = shk_ledger_journal_add(ledger, "epoch", "", "", err);
	if (status == SHK_OK)
		status = ledger->backend->activate(ledger, err);
	return status;
}

void shk_ledger_free(struct shk_ledger *ledger)
{
	if (!ledger)
		return;
	shk_ledger_sql_finalize(ledger);
	ledger->backend->leave(ledger);
	shk_buf_fini(&ledger->migration_backup);
	shk_buf_fini(&ledger->row);
	shk_buf_fini(&ledger->text);
	shk_arena_fini(&ledger->batch);
	free(ledger->path);
	free(ledger->vfs);
	free(ledger);
}

static char *copy_text(const char *text)
{
	char *copy = text ? strdup(text) : NULL;

	if (text && !copy)
		abort();
	return copy;
}

struct shk_ledger *shk_ledger_new(const struct shk_ledger_options *options,
				  const struct shk_ledger_schema *schema)
{
	struct shk_ledger *ledger = calloc(1, sizeof(*ledger));

	if (!ledger)
		abort();
	ledger->schema = schema;
	ledger->now_s = options->now_s;
	ledger->on_migration = options->on_migration;
	ledger->vfs = copy_text(options->vfs);
	ledger->backend = &shk_sqlite_backend;
	if (shk_ledger_is_uri(options->path))
		ledger->backend = &shk_postgres_backend;
	else if (strcmp(options->path, ":memory:") != 0)
		ledger->path = copy_text(options->path);
	ledger->wal_retry = SHK_LEDGER_WAL_FORCED;
	shk_arena_init(&ledger->batch, 0);
	return ledger;
}

/* A file whose own rules refuse the next row contradicts itself. */
static enum shk_status explain(const struct shk_ledger *ledger, const char *path,
			       struct shk_error *err)
{
	char name[sizeof err->text];

	if (err->status == SHK_E_PERMISSION && ledger->path &&
	    shk_ledger_path_check_directory(path, err))
		return err->status;
	if (err->status == SHK_E_CONFLICT || err->status == SHK_E_LIMIT)
		err->status = SHK_E_CORRUPT;
	return shk_error_wrap(err, "%s", shk_ledger_redact(path, name, sizeof name));
}

static enum shk_status open_or_free(struct shk_ledger *ledger,
				    const struct shk_ledger_options *options,
				    struct shk_ledger **ret_ledger, struct shk_error *err)
{
	enum shk_status status = SHK_OK;

	if (ledger->path)
		status = shk_ledger_path_prepare(ledger->path, options->must_exist,
						 &ledger->keeps_wal, err);
	if (status == SHK_OK && enter(ledger, options, err) != SHK_OK)
		status = explain(ledger, options->path, err);
	if (status == SHK_OK)
		*ret_ledger = ledger;
	else
		shk_ledger_free(ledger);
	return status;
}

enum shk_status shk_ledger_open_schema(const struct shk_ledger_options *options,
				       const struct shk_ledger_schema *schema,
				       struct shk_ledger **ret_ledger, struct shk_error *err)
{
	return open_or_free(shk_ledger_new(options, schema), options, ret_ledger, err);
}

enum shk_status shk_ledger_open_source(const struct shk_ledger_options *options,
				       struct shk_ledger **ret_ledger, struct shk_error *err)
{
	struct shk_ledger *ledger = shk_ledger_new(options, &shk_ledger_schema);

	ledger->is_source = true;
	return open_or_free(ledger, options, ret_ledger, err);
}

enum shk_status shk_ledger_open(const struct shk_ledger_options *options,
				struct shk_ledger **ret_ledger, struct shk_error *err)
{
	return shk_ledger_open_schema(options, &shk_ledger_schema, ret_ledger, err);
}

/* --- closing ------------------------------------------------------------------------------ */

static void last_checkpoint(struct shk_ledger *ledger, int64_t now_s)
{
	struct shk_error ignored; /* the next start verifies a longer chain */

	if (ledger->dead.status != SHK_OK || ledger->head.checkpoint_seq == ledger->head.seq ||
	    shk_ledger_begin(ledger, now_s, &ignored) != SHK_OK)
		return;
	if (shk_ledger_journal_add(ledger, "checkpoint", "", "", &ignored) != SHK_OK ||
	    shk_ledger_commit(ledger, &ignored) != SHK_OK)
		shk_ledger_rollback(ledger);
}

void shk_ledger_close(struct shk_ledger *ledger, int64_t now_s)
{
	if (!ledger)
		return;
	while (ledger->verify)
		shk_ledger_verify_detach(ledger->verify);
	if (ledger->backup)
		shk_ledger_backup_detach(ledger->backup);
	shk_ledger_rollback(ledger);
	last_checkpoint(ledger, now_s);
	/* A file that failed us is left to the next open, which looks at it afresh. */
	ledger->keeps_wal = ledger->dead.status != SHK_OK;
	shk_ledger_free(ledger);
}
