/* bench_usage.c - how long a month's bill for 500 GPUs takes, and how long it keeps a bind waiting.
 *
 * Usage: bench_usage LEDGER. An empty ledger, a file or a PostgreSQL URI, is filled first. */
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "jobs.h"
#include "shikiri/base/units.h"

#define DAYS       30
#define PODS_A_DAY 5000 /* ten for each GPU */
#define BATCH      100
#define THEN       INT64_C(1748736000) /* 1 June 2025 */

static void check(enum shk_status status, const struct shk_error *err)
{
	if (status == SHK_OK)
		return;
	(void)fprintf(stderr, "bench_usage: %s\n", err->text);
	exit(1);
}

/* Of this thread, so that a busy machine matters less. */
static double cpu_ms(void)
{
	struct timespec now;

	(void)clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now); /* is always there */
	return (double)now.tv_sec * 1000 + (double)now.tv_nsec / 1e6;
}

/* Twenty tenants with three namespaces each, on three models. Each pod is a workload of its own,
 * waits for a minute and runs for 2.4 hours on average. */
static void live_and_end(struct shk_ledger *ledger, int i, int64_t now_s)
{
	static const char *const models[] = {"NVIDIA-H100-80GB-HBM3", "NVIDIA-A100-SXM4-80GB",
					     "NVIDIA-L40S"};
	static const struct shk_amount one = {"nvidia.com/gpu", 1, SHK_POOL_CARD};
	int64_t bound_s = now_s - 60 - i % 287 * INT64_C(60);
	unsigned hash = (unsigned)i * 2654435761U;
	char names[4][48];
	struct shk_alloc alloc = {
	    .uid = names[0],
	    .namespace_ = names[1],
	    .name = names[0],
	    .tenant = names[2],
	    .domain = names[2],
	    .workload = names[3],
	    .node = "node-00001",
	    .model = models[i % 3],
	    .profile = "",
	    .resources = {&one, 1},
	    .charge = {{SHK_PARTS, 7 * SHK_PARTS, 80 * SHK_PARTS, 4 * SHK_PARTS},
		       {true, true, true, true}},
	    .quota_class = i % 7 ? SHK_CLASS_GUARANTEED : SHK_CLASS_BORROWED,
	    .state = SHK_ALLOC_BOUND,
	    .created_s = bound_s - 60,
	    .since_s = bound_s,
	    .counted_s = bound_s,
	};
	struct shk_error err;

	(void)snprintf(names[0], sizeof names[0], "training-run-%08x-x7k2p", hash);
	(void)snprintf(names[1], sizeof names[1], "namespace-%d", i % 60);
	(void)snprintf(names[2], sizeof names[2], "tenant-%d", i % 20);
	(void)snprintf(names[3], sizeof names[3], "Job/training-run-%08x", hash);
	check(shk_ledger_alloc_add(ledger, &alloc, &alloc.seq, &err), &err);
	check(shk_ledger_alloc_end(ledger, alloc.uid, SHK_END_COMPLETED, now_s, &err), &err);
}

static void fill(struct shk_ledger *ledger)
{
	struct shk_error err;

	for (int first = 0; first < DAYS * PODS_A_DAY; first += BATCH) {
		int64_t now_s = THEN + (first + BATCH) * SHK_DAY_S / PODS_A_DAY;

		check(shk_ledger_begin(ledger, now_s, &err), &err);
		for (int i = first; i < first + BATCH; i++)
			live_and_end(ledger, i, now_s);
		check(shk_ledger_commit(ledger, &err), &err);
	}
}

static void ignore(struct shk_answer *)
{
}

/* The state thread takes binds between any two slices. */
static void measure(struct shk_ledger *ledger, const char *name, enum shk_usage_key key)
{
	struct shk_usage_query query = {.period = shk_period_month(THEN),
					.by[SHK_USAGE_TENANT] = true};
	struct shk_answer answer = {.done = ignore};
	struct shk_command *command = shk_command_new(SHK_COMMAND_USAGE, NULL, &answer);
	struct shk_jobs jobs = {0};
	double began_ms = cpu_ms();
	double longest_ms = 0;
	int n = 0;

	query.by[key] = true;
	query.by[SHK_USAGE_NAMESPACE] = key == SHK_USAGE_WORKLOAD;
	command->usage = shk_usage_new(&command->arena, &query);
	command->usage->seq = shk_ledger_seq(ledger);
	shk_jobs_add(&jobs, command, shk_job_usage);
	for (; jobs.n > 0; n++) {
		double slice_ms = cpu_ms();

		shk_jobs_step(&jobs, ledger);
		slice_ms = cpu_ms() - slice_ms;
		if (slice_ms > longest_ms)
			longest_ms = slice_ms;
	}
	check(answer.status, &answer.error);
	(void)printf("by %-8s %7.0f ms in %4d slices, the longest %5.1f ms; %5.1f MB\n", name,
		     cpu_ms() - began_ms, n, longest_ms, (double)answer.body.len / 1e6);
	shk_buf_fini(&answer.body);
}

int main(int argc, char **argv)
{
	struct shk_ledger *ledger;
	struct shk_error err;

	if (argc != 2)
		return 64;
	check(shk_ledger_open(&(struct shk_ledger_options){.path = argv[1], .now_s = THEN}, &ledger,
			      &err),
	      &err);
	if (shk_ledger_seq(ledger) < PODS_A_DAY)
		fill(ledger);
	for (int run = 0; run < 3; run++) {
		measure(ledger, "tenant", SHK_USAGE_TENANT);
		measure(ledger, "day", SHK_USAGE_DAY);
		measure(ledger, "workload", SHK_USAGE_WORKLOAD);
	}
	shk_ledger_close(ledger, THEN + DAYS * SHK_DAY_S);
	return 0;
}
