#include "shikiri/ledger/copy.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "pg.h"
#include "transfer.h"

#define SLICE_ROWS ((size_t)1000)
#define TIMEOUT_MS 30000 /* no bind waits for a copy */

static enum shk_status check_cancelled(const struct shk_ledger_copy *request, struct shk_error *err)
{
	if (request->is_cancelled && request->is_cancelled())
		return shk_error_set(err, SHK_E_UNAVAILABLE, "interrupted; nothing was copied");
	return SHK_OK;
}

static enum shk_status not_empty(struct shk_error *err)
{
	return shk_error_set(err, SHK_E_CONFLICT, "the target is not empty");
}

static enum shk_status verify_source(const struct shk_ledger_copy *request,
				     struct shk_ledger *source, struct shk_error *err)
{
	struct shk_ledger_verify *verify = shk_ledger_verify_new(source);
	const struct shk_ledger_report *report = shk_ledger_verify_report(verify);
	enum shk_status status = SHK_OK;
	bool done = false;

	while (!status && !done) {
		status = shk_ledger_verify_step(verify, SLICE_ROWS, &done, err);
		if (!status && request->on_progress)
			request->on_progress(SHK_COPY_VERIFY, report->rows);
		if (!status)
			status = check_cancelled(request, err);
	}
	if (!status && report->n_findings > 0)
		status = shk_error_set(err, SHK_E_CORRUPT, "the source fails verification: %s",
				       report->findings[0]);
	shk_ledger_verify_free(verify);
	return status;
}

static enum shk_status run(const struct shk_ledger_copy *request, enum shk_copy_step step,
			   struct shk_transfer *transfer, struct shk_error *err)
{
	enum shk_status status = SHK_OK;

	while (!status && !transfer->is_done) {
		status = shk_transfer_step(transfer, SLICE_ROWS, err);
		if (!status && request->on_progress)
			request->on_progress(step, transfer->n_rows);
		if (!status)
			status = check_cancelled(request, err);
	}
	return status;
}

static enum shk_status fill(const struct shk_ledger_copy *request, struct shk_ledger *source,
			    struct shk_db target, struct shk_error *err)
{
	struct shk_transfer copy = {
	    .schema = source->schema, .source = source->store, .target = target};
	struct shk_transfer read_back = {.schema = source->schema, .source = target};
	enum shk_status status = verify_source(request, source, err);

	if (!status)
		status = run(request, SHK_COPY_WRITE, &copy, err);
	if (!status)
		status = run(request, SHK_COPY_COMPARE, &read_back, err);
	if (!status && memcmp(copy.digest, read_back.digest, sizeof copy.digest) != 0)
		status = shk_error_set(err, SHK_E_CORRUPT, "the copy differs from the source");
	/* If the source's session has ended, a daemon may have written since. */
	if (!status && source->pg)
		status = shk_pg_sync(source->pg, err);
	shk_transfer_fini(&copy);
	shk_transfer_fini(&read_back);
	return status;
}

/* Tables of extensions do not count. */
static enum shk_status check_no_tables(struct shk_pg *pg, struct shk_error *err)
{
	int64_t n = 0;
	enum shk_status status;

	shk_pg_send(pg,
		    "SELECT count(*) FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace"
		    " WHERE nspname = current_schema() AND relkind IN ('r', 'p') AND NOT EXISTS"
		    " (SELECT FROM pg_depend WHERE objid = c.oid AND deptype = 'e')");
	status = shk_pg_number(pg, &n, err);
	return status || n == 0 ? status : not_empty(err);
}

static enum shk_status copy_to_server(const struct shk_ledger_copy *request,
				      struct shk_ledger *source, struct shk_error *err)
{
	const struct shk_pg_options options = {
	    .uri = request->target, .timeout_ms = TIMEOUT_MS, .schema = source->schema};
	struct shk_pg *pg = NULL;
	bool exists = false;
	enum shk_status status = shk_pg_connect(&options, &pg, err);

	if (status)
		return status;
	shk_pg_send(pg, "SET idle_in_transaction_session_timeout = 0");
	status = check_no_tables(pg, err);
	if (!status)
		status = shk_pg_lock(pg, &(struct shk_ledger_options){0}, &exists, err);
	if (!status)
		status =
		    exists ? not_empty(err)
			   : fill(request, source, (struct shk_db){&shk_postgres_driver, pg}, err);
	if (!status)
		status = shk_pg_hold(pg, (int64_t)source->epoch, err);
	shk_pg_close(pg);
	return status;
}

/* SQLite would apply a leftover log to the copy. */
static enum shk_status check_no_file(const char *path, struct shk_error *err)
{
	struct stat info;

	if ((lstat(path, &info) == 0 && (info.st_size > 0 || !S_ISREG(info.st_mode))) ||
	    shk_ledger_path_bytes(path, "-wal") > 0 || shk_ledger_path_bytes(path, "-journal") > 0)
		return not_empty(err);
	return SHK_OK;
}

static enum shk_status write_part(const struct shk_ledger_copy *request, struct shk_ledger *source,
				  const char *part, struct shk_error *err)
{
	sqlite3 *db = NULL;
	bool has_wal = false;
	enum shk_status status = shk_ledger_path_prepare(part, false, &has_wal, err);

	if (!status)
		status = shk_ledger_open_part(part, NULL, &db, err);
	if (!status)
		status = shk_sqlite_driver.begin(db, err);
	if (!status)
		status = fill(request, source, (struct shk_db){&shk_sqlite_driver, db}, err);
	if (!status)
		status = shk_ledger_schema_stamp(db, source->schema, err);
	if (!status)
		status = shk_sqlite_driver.commit(db, err);
	(void)sqlite3_close(db); /* the commit synced it */
	return status;
}

/* The temporary file is named after the source, which is locked. If it exists, a killed copy left
 * it. */
static enum shk_status copy_to_file(const struct shk_ledger_copy *request,
				    struct shk_ledger *source, struct shk_error *err)
{
	const char *path = request->target;
	const char *part =
	    shk_arena_printf(&source->batch, "%s.%.8s.part", path, source->cluster_id);
	enum shk_status status = check_no_file(path, err);

	if (status)
		return status;
	(void)unlink(part); /* usually absent */
	status = write_part(request, source, part, err);
	if (!status)
		status = check_no_file(path, err);
	if (!status && rename(part, path) != 0)
		status = shk_ledger_path_errno(path, errno, err);
	if (!status)
		return shk_ledger_path_sync_directory(path, err);
	(void)unlink(part); /* the first error is the one to report */
	return status;
}

enum shk_status shk_ledger_copy(const struct shk_ledger_copy *request, uint64_t *ret_rows,
				struct shk_error *err)
{
	const struct shk_ledger_options options = {.path = request->source,
						   .must_exist = true,
						   .now_s = request->now_s,
						   .timeout_ms = TIMEOUT_MS};
	struct shk_ledger *source = NULL;
	char name[sizeof err->text];
	enum shk_status status;

	if (!*request->target || strcmp(request->target, ":memory:") == 0)
		return shk_error_set(err, SHK_E_CONFIG, "the target must be a file or a URI");
	status = shk_ledger_open_source(&options, &source, err);
	if (status)
		return status;
	status = shk_ledger_is_uri(request->target) ? copy_to_server(request, source, err)
						    : copy_to_file(request, source, err);
	if (status)
		status = shk_error_wrap(err, "cannot copy to %s",
					shk_ledger_redact(request->target, name, sizeof name));
	else
		*ret_rows = source->head.seq - source->head.folded.seq;
	shk_ledger_free(source);
	return status;
}
