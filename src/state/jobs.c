#include "jobs.h"

#include <stdlib.h>
#include <sys/stat.h>

#include "shikiri/ledger/ended_pods.h"
#include "shikiri/wire/json.h"
#include "waste.h"

#define MOST_JOBS    ((size_t)16)
#define VERIFY_ROWS  ((size_t)200)
#define BACKUP_PAGES 64
#define USAGE_ROWS   ((size_t)2000)
#define USAGE_ITEMS  ((size_t)500)
#define AUDIT_ROWS   ((size_t)100)

struct shk_job {
	struct shk_job *next;
	struct shk_command *command;
	shk_job_slice *slice;
	struct shk_ledger_verify *verify;
	struct shk_ledger_backup *backup;
	struct shk_ledger_usage *usage;
};

void shk_jobs_add(struct shk_jobs *jobs, struct shk_command *command, shk_job_slice *slice)
{
	struct shk_job **end = &jobs->first;
	struct shk_job *job;

	if (jobs->n >= MOST_JOBS) {
		shk_command_fail(command, SHK_E_UNAVAILABLE,
				 "busy: too many ledger jobs are queued");
		shk_command_answer(command);
		return;
	}
	job = calloc(1, sizeof *job);
	if (!job)
		abort();
	job->command = command;
	job->slice = slice;
	while (*end)
		end = &(*end)->next;
	*end = job;
	jobs->n++;
}

static void finish_first(struct shk_jobs *jobs)
{
	struct shk_job *job = jobs->first;

	jobs->first = job->next;
	jobs->n--;
	shk_ledger_verify_free(job->verify);
	shk_ledger_backup_free(job->backup);
	shk_ledger_usage_free(job->usage);
	shk_command_answer(job->command);
	free(job);
}

void shk_jobs_cancel(struct shk_jobs *jobs, const char *cause)
{
	while (jobs->first) {
		shk_command_fail(jobs->first->command, SHK_E_UNAVAILABLE, "%s", cause);
		finish_first(jobs);
	}
}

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
	enum shk_status status;

	if (!job->verify)
		job->verify = shk_ledger_verify_new(ledger);
	status = shk_ledger_verify_step(job->verify, VERIFY_ROWS, ret_done, err);
	if (!status && *ret_done)
		write_report(shk_ledger_verify_report(job->verify), &job->command->result.body);
	return status;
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
	if (usage->query.is_waste) {
		shk_waste_write(usage, &job->command->result.body);
		*ret_done = true;
		return SHK_OK;
	}
	if (usage->is_too_large)
		return shk_error_set(err, SHK_E_LIMIT,
				     "the report has more than %zu rows; ask for one tenant or "
				     "namespace, or for a shorter period",
				     SHK_USAGE_MOST_ROWS);
	if (usage->is_counted) {
		if (usage->is_written)
			*ret_done = !shk_usage_free_some(usage);
		else
			usage->is_written =
			    !shk_usage_write(usage, USAGE_ITEMS, &job->command->result.body);
		return SHK_OK;
	}
	if (!job->usage) {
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

void shk_jobs_step(struct shk_jobs *jobs, struct shk_ledger *ledger)
{
	struct shk_job *job = jobs->first;
	struct shk_error err;
	enum shk_status status;
	bool done = false;

	if (!job)
		return;
	status = job->slice(job, ledger, &done, &err);
	if (status) {
		job->command->result.status = status;
		job->command->result.error = err;
	}
	if (status || done)
		finish_first(jobs);
}
