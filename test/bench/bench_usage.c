/* bench_usage.c - how long a year of pods takes to add up, and how long the state thread is away.
 *
 * Usage: bench_usage FILE [PODS_A_DAY]. FILE is made unless it is there: some gigabytes. */
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include "shikiri/base/units.h"
#include "shikiri/ledger/ledger.h"

#define DAYS   365
#define NOW    INT64_C(1800000000)
#define HOUR_S INT64_C(3600)
#define ROWS   ((size_t)2000) /* a slice, as the state thread takes it */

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

static struct shk_ledger *open_ledger(const char *path)
{
	const struct shk_ledger_options options = {.path = path, .now_s = NOW - DAYS * SHK_DAY_S};
	struct shk_ledger *ledger;
	struct shk_error err;

	check(shk_ledger_open(&options, &ledger, &err), &err);
	return ledger;
}

/* Twenty tenants with three namespaces each, on three models, for some hours. */
static void live_and_end(struct shk_ledger *ledger, int i, int64_t now_s)
{
	static const char *const models[] = {"NVIDIA-H100-80GB-HBM3", "NVIDIA-A100-SXM4-80GB",
					     "NVIDIA-L40S"};
	static const struct shk_amount one = {"nvidia.com/gpu", 1, SHK_POOL_CARD};
	char names[3][32];
	struct shk_alloc alloc = {
	    .uid = names[0],
	    .namespace_ = names[1],
	    .name = names[0],
	    .tenant = names[2],
	    .domain = names[2],
	    .node = "node-00001",
	    .model = models[i % 3],
	    .profile = i % 5 ? "" : "1g.10gb",
	    .resources = {&one, 1},
	    .charge = {{SHK_PARTS / 7, SHK_PARTS, 10 * SHK_PARTS, SHK_PARTS / 2},
		       {true, true, true, true}},
	    .quota_class = i % 4 ? SHK_CLASS_GUARANTEED : SHK_CLASS_BORROWED,
	    .state = SHK_ALLOC_BOUND,
	    .since_s = now_s,
	    .counted_s = now_s - i % 31 * HOUR_S,
	};
	struct shk_error err;

	(void)snprintf(names[0], sizeof names[0], "pod-%d", i);
	(void)snprintf(names[1], sizeof names[1], "namespace-%d", i % 60);
	(void)snprintf(names[2], sizeof names[2], "tenant-%d", i % 20);
	check(shk_ledger_alloc_add(ledger, &alloc, &alloc.seq, &err), &err);
	check(shk_ledger_alloc_end(ledger, alloc.uid, SHK_END_COMPLETED, &err), &err);
}

static void make(const char *path, int pods)
{
	struct shk_ledger *ledger = open_ledger(path);
	struct shk_error err;

	for (int day = 0; day < DAYS; day++) {
		int64_t now_s = NOW + (day - DAYS) * SHK_DAY_S;

		check(shk_ledger_begin(ledger, now_s, &err), &err);
		for (int i = 0; i < pods; i++)
			live_and_end(ledger, day * pods + i, now_s);
		check(shk_ledger_commit(ledger, &err), &err);
	}
	shk_ledger_close(ledger, NOW);
}

static void measure(struct shk_ledger *ledger, const char *what, int64_t days)
{
	const struct shk_period period = {NOW - days * SHK_DAY_S, NOW};
	struct shk_ledger_usage *usage =
	    shk_ledger_usage_new(ledger, &period, shk_ledger_seq(ledger));
	double began_ms = cpu_ms();
	double longest_ms = 0;
	struct shk_error err;
	bool done = false;

	while (!done) {
		double slice_ms = cpu_ms();

		check(shk_ledger_usage_step(usage, ROWS, &done, &err), &err);
		slice_ms = cpu_ms() - slice_ms;
		if (slice_ms > longest_ms)
			longest_ms = slice_ms;
	}
	(void)printf("%-8s %8.1f ms, longest slice %6.1f ms\n", what, cpu_ms() - began_ms,
		     longest_ms);
	shk_ledger_usage_free(usage);
}

int main(int argc, char **argv)
{
	struct shk_ledger *ledger;

	if (argc < 2)
		return 64;
	if (access(argv[1], F_OK) != 0)
		make(argv[1], argc > 2 ? atoi(argv[2]) : 2000); /* NOLINT(cert-err34-c) */
	ledger = open_ledger(argv[1]);
	for (int run = 0; run < 3; run++) {
		measure(ledger, "a month", 30);
		measure(ledger, "a year", DAYS);
	}
	shk_ledger_close(ledger, NOW);
	return 0;
}
