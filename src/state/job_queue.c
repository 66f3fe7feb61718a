/* job_queue.c - decides which long read gets the next slice. */
#include "jobs.h"

#include <stdlib.h>

#include "shikiri/base/clock.h"
#include "shikiri/base/memory.h"

#define MOST_JOBS          ((size_t)32)
#define MOST_JOBS_A_CALLER ((size_t)16)
#define SMALL_BYTES        ((size_t)1 << 20)  /* a job below this never waits for memory */
#define SHARED_BYTES       ((size_t)64 << 20) /* for all jobs except the largest */
#define LOOK_MS            INT64_C(1000)

static bool have_same_caller(const struct shk_command *a, const struct shk_command *b)
{
	return shk_str_equals(a->caller.actor, b->caller.actor);
}

static void append(struct shk_job **list, struct shk_job *more)
{
	while (*list)
		list = &(*list)->next;
	*list = more;
}

static void take_out(struct shk_job **list, struct shk_job *job)
{
	while (*list != job)
		list = &(*list)->next;
	*list = job->next;
	job->next = NULL;
}

void shk_jobs_add(struct shk_jobs *jobs, struct shk_command *command, shk_job_slice *slice)
{
	struct shk_job *job;
	size_t n_own = 0;

	for (job = jobs->first; job; job = job->next)
		n_own += have_same_caller(job->command, command);
	if (jobs->n >= MOST_JOBS || n_own >= MOST_JOBS_A_CALLER) {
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
	job->next_look_ms = shk_clock_boot_ms() + LOOK_MS;
	append(&jobs->first, job);
	jobs->n++;
}

static size_t bytes_of(const struct shk_job *job)
{
	const struct shk_command *command = job->command;

	return command->kind == SHK_COMMAND_USAGE
		   ? command->usage->bytes + command->usage->scan.bytes
		   : command->result.body.len;
}

static void finish(struct shk_jobs *jobs, struct shk_job *job)
{
	bool was_large = bytes_of(job) > SHARED_BYTES;

	take_out(&jobs->first, job);
	jobs->n--;
	shk_ledger_verify_free(job->verify);
	shk_ledger_backup_free(job->backup);
	shk_ledger_usage_free(job->usage);
	shk_command_answer(job->command);
	free(job);
	if (was_large)
		shk_memory_trim();
}

static void cancel(struct shk_jobs *jobs, struct shk_job *job, const char *cause)
{
	shk_command_fail(job->command, SHK_E_UNAVAILABLE, "%s", cause);
	finish(jobs, job);
}

void shk_jobs_cancel(struct shk_jobs *jobs, const char *cause)
{
	while (jobs->first)
		cancel(jobs, jobs->first, cause);
}

/* A backup to a path is useful without its response. */
static bool is_abandoned(const struct shk_command *command)
{
	if (command->kind == SHK_COMMAND_BACKUP && command->path)
		return false;
	return command->answer && command->answer->is_abandoned &&
	       command->answer->is_abandoned(command->answer);
}

static void cancel_abandoned(struct shk_jobs *jobs)
{
	int64_t now_ms = shk_clock_boot_ms();

	for (struct shk_job *job = jobs->first, *next; job; job = next) {
		next = job->next;
		if (now_ms < job->next_look_ms)
			continue;
		job->next_look_ms = now_ms + LOOK_MS;
		if (is_abandoned(job->command))
			cancel(jobs, job, "the client closed the connection");
	}
}

/* One backup runs at a time. When memory is short, the largest job goes on and frees the most. */
static bool must_wait(const struct shk_jobs *jobs, const struct shk_job *job)
{
	const struct shk_job *largest = jobs->first;
	size_t bytes = 0;

	for (const struct shk_job *other = jobs->first; other; other = other->next) {
		if (other != job && other->backup && job->command->kind == SHK_COMMAND_BACKUP)
			return true;
		if (bytes_of(other) > bytes_of(largest))
			largest = other;
		bytes += bytes_of(other);
	}
	return job != largest && bytes_of(job) > SMALL_BYTES &&
	       bytes - bytes_of(largest) > SHARED_BYTES;
}

/* The caller's jobs move to the end, with this one last. */
static void end_turn(struct shk_jobs *jobs, struct shk_job *job)
{
	struct shk_job *own = NULL;

	take_out(&jobs->first, job);
	for (struct shk_job *other = jobs->first, *next; other; other = next) {
		next = other->next;
		if (!have_same_caller(other->command, job->command))
			continue;
		take_out(&jobs->first, other);
		append(&own, other);
	}
	append(&own, job);
	append(&jobs->first, own);
}

void shk_jobs_step(struct shk_jobs *jobs, struct shk_ledger *ledger)
{
	struct shk_job *job;
	struct shk_answer *result;
	bool is_done = false;

	cancel_abandoned(jobs);
	job = jobs->first;
	while (job && must_wait(jobs, job))
		job = job->next;
	if (!job)
		return;
	end_turn(jobs, job);
	result = &job->command->result;
	result->status = job->slice(job, ledger, &is_done, &result->error);
	if (result->status || is_done)
		finish(jobs, job);
}
