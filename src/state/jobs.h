/* jobs.h - long reads of the ledger in slices of a few milliseconds, between batches.
 * Owned by the loop's thread. */
#ifndef SHIKIRI_STATE_JOBS_H
#define SHIKIRI_STATE_JOBS_H

#include "shikiri/ledger/ledger.h"
#include "shikiri/state/command.h"

struct shk_job;

/* A few milliseconds of it; *ret_done: that was the last. */
typedef enum shk_status shk_job_slice(struct shk_job *job, struct shk_ledger *ledger,
				      bool *ret_done, struct shk_error *err);

shk_job_slice shk_job_verify;
shk_job_slice shk_job_backup;
shk_job_slice shk_job_usage;
shk_job_slice shk_job_audit;

struct shk_job {
	struct shk_job *next;
	struct shk_command *command;
	shk_job_slice *slice;
	int64_t next_look_ms; /* whether its caller has gone; boot clock */
	struct shk_ledger_verify *verify;
	struct shk_ledger_backup *backup;
	struct shk_ledger_usage *usage;
};

/* Callers take turns, and so do the jobs of one caller (job_queue.c). */
struct shk_jobs {
	struct shk_job *first;
	size_t n;
};

/* Takes the command; answers it at once when too many wait. */
void shk_jobs_add(struct shk_jobs *jobs, struct shk_command *command, shk_job_slice *slice);
/* One slice of the job whose turn it is. */
void shk_jobs_step(struct shk_jobs *jobs, struct shk_ledger *ledger);
/* Ends them all: UNAVAILABLE with this cause. Before the ledger is closed. */
void shk_jobs_cancel(struct shk_jobs *jobs, const char *cause);

#endif
