#include "jobs.h"

#include <sys/stat.h>

#include "shikiri/ledger/ended_pods.h"
#include "shikiri/wire/json.h"
#include "waste.h"

#define RECENT_ROWS  5000
#define VERIFY_ROWS  ((size_t)200)
#define BACKUP_PAGES 64
#define USAGE_ROWS   ((size_t)2000)
#define USAGE_ITEMS  ((size_t)500)
#define AUDIT_ROWS   ((size_t)100)

static void write_report(const struct shk_ledger_report *report, struct shk_buf *out)
{
	size_t kept = sizeof report->findings / sizeof report->findings[0];
	struct shk_json json;

	shk_json_begin(&json, out);
	shk_json_object(&json, NULL);
	shk_json_bool(&json, "sound", report->n_findings == 0);
	shk_json_array(&json, "findings");
	for (size_t i = 0; i < report->n_findings && i < kept; i++)
		shk_json_string(&json, NULL, report->findings[i]);
	shk_json_array_end(&json);
	shk_json_int(&json, "rows", (int64_t)report->rows);
	shk_json_int(&json, "firstSeq", (int64_t)report->first_seq);
	shk_json_time(&json, "since", report->first_s);
	shk_json_int(&json, "lastSeq", (int64_t)report->last_seq);
	shk_json_int(&json, "allocations", (int64_t)report->allocations);
	shk_json_object_end(&json);
}

static void write_backup(const char *path, struct shk_buf *out)
{
	struct shk_json json;
	struct stat info;

	shk_json_begin(&json, out);
	shk_json_object(&json, NULL);
	shk_json_string(&json, "path", path);
	shk_json_int(&json, "bytes", stat(path, &info) == 0 ? (int64_t)info.st_size : 0);
	shk_json_object_end(&json);
}

enum shk_status shk_job_verify(struct shk_job *job, struct shk_ledger *ledger, bool *ret_done,
			       struct shk_error *err)
{
	struct shk_ledger_report report;
	enum shk_status status;

	if (!job->verify) {
		job->verify = shk_ledger_verify_new(ledger);
		if (job->command->only_recent)
			shk_ledger_verify_limit(job->verify, RECENT_ROWS);
	}
	status = shk_ledger_verify_step(job->verify, VERIFY_ROWS, ret_done, err);
	if (status != SHK_E_CORRUPT && (status || !*ret_done))
		return status;
	report = *shk_ledger_verify_report(job->verify);
	/* A page that cannot be read is a finding, and the last one. */
	if (status && report.n_findings < sizeof report.findings / sizeof report.findings[0])
		report.findings[report.n_findings++] = err->text;
	write_report(&report, &job->command->result.body);
	*ret_done = true;
	return SHK_OK;
}

enum shk_status shk_job_backup(struct shk_job *job, struct shk_ledger *ledger, bool *ret_done,
			       struct shk_error *err)
{
	enum shk_status status = SHK_OK;

	if (!job->backup)
		status = shk_ledger_backup_new(ledger, job->command->path, &job->backup, err);
	if (!status)
		status = shk_ledger_backup_step(job->backup, BACKUP_PAGES, ret_done, err);
	if (status || !*ret_done)
		return status;
	if (!job->command->path)
		return shk_ledger_backup_read(job->backup, &job->command->result.file, err);
	write_backup(job->command->path, &job->command->result.body);
	return SHK_OK;
}

static void take_accounts(const struct shk_job *job, struct shk_usage *usage)
{
	size_t n;
	const struct shk_ledger_account *accounts = shk_ledger_usage_accounts(job->usage, &n);

	for (size_t i = 0; i < n; i++)
		shk_usage_add(usage, &accounts[i]);
	usage->is_counted = true;
}

enum shk_status shk_job_usage(struct shk_job *job, struct shk_ledger *ledger, bool *ret_done,
			      struct shk_error *err)
{
	struct shk_usage *usage = job->command->usage;
	bool is_read = false;
	enum shk_status status;

	if (!usage->scan.is_done)
		return shk_ledger_activity_step(ledger, &usage->scan, USAGE_ROWS, err);
	if (usage->query.is_waste && usage->is_counted) {
		shk_waste_write(usage, &job->command->result.body);
		*ret_done = true;
		return SHK_OK;
	}
	if (usage->is_too_large)
		return shk_error_set(err, SHK_E_LIMIT,
				     "the report has more than %zu rows; ask for one tenant or "
				     "namespace, or for a shorter period",
				     usage->n_heap);
	if (usage->is_counted) {
		if (usage->is_written)
			*ret_done = !shk_usage_free_some(usage);
		else
			usage->is_written =
			    !shk_usage_write(usage, USAGE_ITEMS, &job->command->result.body);
		return SHK_OK;
	}
	if (!job->usage) {
		if (shk_usage_read_gaps(usage, ledger, err))
			return err->status;
		job->usage = shk_ledger_usage_new(ledger, &usage->query.period, usage->seq);
		usage->lacks_pending = usage->query.period.from_s < shk_ledger_pods_since_s(ledger);
		if (shk_usage_is_itemized(usage))
			shk_ledger_usage_itemize(job->usage, shk_usage_add_item, usage);
	}
	status = shk_ledger_usage_step(job->usage, USAGE_ROWS, &is_read, err);
	if (!status && is_read)
		take_accounts(job, usage);
	return status;
}

/* The query remembers how far it has come. */
enum shk_status shk_job_audit(struct shk_job *job, struct shk_ledger *ledger, bool *ret_done,
			      struct shk_error *err)
{
	struct shk_answer *result = &job->command->result;
	struct shk_audit_query *query = &job->command->audit;
	const struct shk_ledger_audit_row *rows;
	struct shk_arena arena;
	enum shk_status status;
	size_t n;

	shk_arena_init(&arena, 0);
	status = shk_ledger_audits(ledger, (struct shk_ledger_slice){query->before, AUDIT_ROWS},
				   &arena, &rows, &n, err);
	if (!status) {
		*ret_done = !shk_audit_write(query, rows, n, &result->body) || n == 0;
		result->more = query->is_full ? query->before : 0;
	}
	shk_arena_fini(&arena);
	return status;
}
