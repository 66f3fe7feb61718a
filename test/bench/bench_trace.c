/* bench_trace.c - replays a job trace through the queue (docs/benchmarks.md).
 * Exits with 1 if a job never finishes on the shared cluster, and with 2 for bad input. */
#include "trace/trace.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "shikiri/base/units.h"

#define MOST_SEEDS 99

static const char usage[] =
    "usage: bench_trace [OPTION VALUE]... DIRECTORY [MODE]...\n"
    "DIRECTORY holds tenants.csv, and a file clusterNN.csv for each tenant.\n"
    "  --tenants FILE     Read the tenants from this file instead\n"
    "  --first-day N      Skip the jobs before this day. Default: 0\n"
    "  --days N           Replay the jobs of so many days. Default: all\n"
    "  --declare PERCENT  Give so many of the jobs a deadline. Default: 100\n"
    "  --lend-every N     Every Nth tenant lends all, and the others nothing. Default: 1\n"
    "  --per-minute N     Set the policy's reclaim.perMinute\n"
    "  --rack-nodes N     Put so many nodes in a rack, and report on topology. Default: no racks\n"
    "  --zone-racks N     Put so many racks in a zone. Default: 3\n"
    "  --topology 0|1     With 0, the policy has no topology.levels. Default: 1\n"
    "  --seeds N          Default: 5\n"
    "Modes (default: the first four):\n"
    "  random   No queue. kube-scheduler retries pods in random order\n"
    "  oldest   No queue. kube-scheduler retries by age, but groups still go by guarantee\n"
    "  queue    The queue\n"
    "  evict    The queue and --reclaim evict\n"
    "  private  Each tenant has a cluster of the size of its guarantee, without the queue\n"
    "  surplus  The queue, --reclaim evict and reclaim.surplus\n";

static const char *const mode_names[MODE_COUNT] = {"random", "oldest",  "queue",
						   "evict",  "private", "surplus"};

static const char *const measure_names[MEASURE_COUNT] = {
    [MEASURE_MEAN_MIN] = "All jobs: mean, min",
    [MEASURE_ENTITLED_LARGE_MEAN_MIN] = "Guaranteed, 8+ GPUs: mean, min",
    [MEASURE_ENTITLED_LONGEST_H] = "Guaranteed: longest, h",
    [MEASURE_BORROWER_LARGE_MEAN_MIN] = "Borrowing, 8+ GPUs: mean, min",
    [MEASURE_BORROWER_LONGEST_H] = "Borrowing: longest, h",
    [MEASURE_IDLE_PERCENT] = "Idle reserved, %",
    [MEASURE_LOST_PERCENT] = "Lost work, %",
    [MEASURE_UNFINISHED] = "Unfinished jobs",
    [MEASURE_GROUPS] = "Multi-node jobs",
    [MEASURE_ONE_ZONE_PERCENT] = "Multi-node: one zone, %",
    [MEASURE_ONE_RACK_PERCENT] = "Multi-node: one rack, %",
    [MEASURE_GROUP_MEAN_MIN] = "Multi-node: mean, min",
    [MEASURE_WAITED_GROUPS] = "Multi-node jobs that waited",
    [MEASURE_WAITED_ONE_RACK_PERCENT] = "Waited: one rack, %",
    [MEASURE_WAITED_MEAN_MIN] = "Waited: mean, min",
    [MEASURE_PLAN_US] = "CPU time of a plan, us",
};

struct options {
	struct trace_source source;
	struct setup setup;
	int64_t n_seeds;
	bool has_mode[MODE_COUNT];
	bool has_any_mode;
};

/* --- the command line ------------------------------------------------------------------------- */

static bool read_option(struct options *options, const char *name, const char *value)
{
	const struct {
		const char *name;
		int64_t *value;
		int64_t least;
		int64_t most;
	} numbers[] = {
	    {"--first-day", &options->source.first_day, 0, 366},
	    {"--days", &options->source.n_days, 1, 367},
	    {"--declare", &options->setup.declaring_percent, 0, 100},
	    {"--per-minute", &options->setup.evictions_per_minute, 1, 1000},
	    {"--rack-nodes", &options->setup.rack_nodes, 1, 10000},
	    {"--zone-racks", &options->setup.zone_racks, 1, 10000},
	    {"--topology", &options->setup.prefers_topology, 0, 1},
	    {"--lend-every", &options->source.lend_every, 1, QSIM_TENANTS_MAX},
	    {"--seeds", &options->n_seeds, 1, MOST_SEEDS},
	};

	for (size_t i = 0; i < sizeof numbers / sizeof numbers[0]; i++) {
		if (strcmp(name, numbers[i].name) == 0)
			return shk_quantity_integer(shk_sv(value), numbers[i].value) &&
			       *numbers[i].value >= numbers[i].least &&
			       *numbers[i].value <= numbers[i].most;
	}
	options->source.tenants = value;
	return strcmp(name, "--tenants") == 0;
}

static bool read_mode(struct options *options, const char *name)
{
	for (size_t i = 0; i < MODE_COUNT; i++) {
		if (strcmp(name, mode_names[i]) == 0) {
			options->has_mode[i] = options->has_any_mode = true;
			return true;
		}
	}
	return false;
}

static bool read_arguments(struct options *options, int argc, char **argv)
{
	bool is_valid = true;

	for (int i = 1; i < argc && is_valid; i++) {
		if (argv[i][0] == '-') {
			is_valid = i + 1 < argc && read_option(options, argv[i], argv[i + 1]);
			i++;
		} else if (options->source.directory) {
			is_valid = read_mode(options, argv[i]);
		} else {
			options->source.directory = argv[i];
		}
	}
	for (size_t i = 0; i < MODE_PRIVATE && !options->has_any_mode; i++)
		options->has_mode[i] = true;
	return is_valid && options->source.directory;
}

/* --- the report ------------------------------------------------------------------------------- */

static size_t count_columns(const struct options *options)
{
	return options->setup.rack_nodes > 0 ? MEASURE_COUNT : MEASURE_GROUPS;
}

static void print_header(const struct trace *trace, const struct options *options)
{
	printf("%zu jobs of %zu tenants on %lld GPUs\n\n| Mode | Seed |", trace->n_jobs,
	       trace->n_tenants, (long long)trace->gpus);
	for (size_t i = 0; i < count_columns(options); i++)
		printf(" %s |", measure_names[i]);
	printf("\n|---|---|");
	for (size_t i = 0; i < count_columns(options); i++)
		printf("---|");
	printf("\n");
}

static void print_values(const struct measures *measures, const struct options *options)
{
	for (size_t i = 0; i < count_columns(options); i++)
		printf(" %.*f |", i == MEASURE_UNFINISHED ? 0 : 2, measures->values[i]);
	printf("\n");
	(void)fflush(stdout);
}

static int by_value(const void *a, const void *b)
{
	return (*(const double *)a > *(const double *)b) -
	       (*(const double *)a < *(const double *)b);
}

static double median(double *values, size_t n)
{
	qsort(values, n, sizeof *values, by_value);
	return (values[(n - 1) / 2] + values[n / 2]) / 2;
}

/* Returns whether every job finished. */
static bool report_mode(const struct trace *trace, const struct options *options, enum mode mode)
{
	double values[MEASURE_COUNT][MOST_SEEDS];
	struct measures measures;
	bool has_finished = true;

	for (int64_t seed = 1; seed <= options->n_seeds; seed++) {
		struct setup setup = options->setup;

		setup.mode = mode;
		setup.seed = seed;
		measures = trace_replay(trace, setup);
		for (size_t i = 0; i < MEASURE_COUNT; i++)
			values[i][seed - 1] = measures.values[i];
		has_finished &= measures.values[MEASURE_UNFINISHED] < 1;
		printf("| %s | %d |", mode_names[mode], (int)seed);
		print_values(&measures, options);
	}
	for (size_t i = 0; i < MEASURE_COUNT; i++)
		measures.values[i] = median(values[i], (size_t)options->n_seeds);
	printf("| %s | median |", mode_names[mode]);
	print_values(&measures, options);
	return has_finished;
}

int main(int argc, char **argv)
{
	struct options options = {
	    .source = {.n_days = 367, .lend_every = 1},
	    .setup = {.declaring_percent = 100, .zone_racks = 3, .prefers_topology = 1},
	    .n_seeds = 5};
	struct trace trace = {0};
	int status = 2;

	if (!read_arguments(&options, argc, argv)) {
		(void)fputs(usage, stderr);
		return status;
	}
	if (trace_read(&options.source, &trace)) {
		status = 0;
		print_header(&trace, &options);
	}
	for (enum mode mode = 0; mode < MODE_COUNT && status < 2; mode++) {
		if (options.has_mode[mode] && !report_mode(&trace, &options, mode) &&
		    mode != MODE_PRIVATE)
			status = 1;
	}
	shk_arena_fini(&trace.arena);
	return status;
}
