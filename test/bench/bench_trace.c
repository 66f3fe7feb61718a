/* bench_trace.c - replays Microsoft's ITP job trace through the queue (docs/benchmarks.md).
 * Exits with 1 if the queue misses a target, and with 2 if the trace cannot be read. */
#include "queue_sim.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "shikiri/base/sort.h"
#include "shikiri/base/units.h"

#define TENANTS   8
#define NODE_GPUS 8
#define PERIOD_S  (INT64_C(30) * 24 * 3600)
#define STEP_S    30 /* submission times and durations are rounded up to this */
#define SEEDS     10 /* of the random retry order */

static const int clusters[TENANTS] = {1, 2, 3, 5, 6, 8, 9, 10};
static const int64_t guarantees[2][TENANTS] = {{64, 96, 64, 16, 128, 96, 40, 16},
					       {64, 128, 248, 16, 96, 32, 32, 8}};

struct row {
	int64_t submitted_s;
	int64_t duration_s;
	int64_t gpus;
	int64_t tenant;
	int64_t number;
};

struct trace {
	struct shk_arena arena;
	struct row *rows;
	size_t n;
	size_t cap;
};

struct waits {
	double sum_h;
	double longest_h;
	double n;
};

struct result {
	struct waits all;
	struct waits entitled;
	struct waits entitled_large; /* of 8 or more GPUs */
	struct waits tenants[TENANTS];
	double work_gpu_h;
	double idle_gpu_h;           /* free under a reservation */
	int64_t asked_gpus[TENANTS]; /* by running and waiting jobs */
	size_t n_submitted;
};

/* --- the trace ------------------------------------------------------------------------------ */

/* job_id,submission_time,duration,num_gpu */
static bool parse_row(const char *line, struct row *row)
{
	int64_t *const fields[] = {&row->submitted_s, &row->duration_s, &row->gpus};
	char *at = strchr(line, ',');

	for (size_t i = 0; i < 3; i++) {
		if (!at || *at != ',')
			return false;
		*fields[i] = strtoll(at + 1, &at, 10);
		if (*fields[i] < (i > 0) || *fields[i] > 12 * PERIOD_S)
			return false;
	}
	return at[strspn(at, "\r\n")] == '\0' && row->gpus <= 1024 &&
	       (row->gpus <= NODE_GPUS || row->gpus % NODE_GPUS == 0);
}

static bool read_cluster(struct trace *trace, const char *directory, int64_t tenant)
{
	const char *path =
	    shk_arena_printf(&trace->arena, "%s/cluster%02d.csv", directory, clusters[tenant]);
	FILE *file = fopen(path, "r");
	bool is_valid = true;
	char line[256];

	if (!file) {
		perror(path);
		return false;
	}
	for (int number = 1; is_valid && fgets(line, sizeof line, file); number++) {
		struct row row = {.tenant = tenant, .number = (int64_t)trace->n};

		if (number == 1)
			continue;
		is_valid = parse_row(line, &row);
		if (!is_valid)
			fprintf(stderr, "%s:%d: not a job of the trace\n", path, number);
		trace->rows =
		    shk_arena_grow(&trace->arena, trace->rows, trace->n, &trace->cap, sizeof row);
		trace->rows[trace->n++] = row;
	}
	(void)fclose(file);
	return is_valid;
}

static int by_submission(const void *a, const void *b)
{
	const struct row *x = a;
	const struct row *y = b;
	int order = shk_compare(x->submitted_s, y->submitted_s);

	return order != 0 ? order : shk_compare(x->number, y->number);
}

/* --- a replay ------------------------------------------------------------------------------- */

static double hours(int64_t ms)
{
	return (double)ms / (double)QSIM_HOUR_MS;
}

static void add_wait(struct waits *waits, double wait_h)
{
	waits->sum_h += wait_h;
	waits->longest_h = wait_h > waits->longest_h ? wait_h : waits->longest_h;
	waits->n++;
}

static double mean_h(const struct waits *waits)
{
	return waits->n > 0 ? waits->sum_h / waits->n : 0;
}

/* An entitled job has a context. */
static void count_job(struct qsim *sim, const struct qsim_job *job)
{
	struct result *result = sim->context;
	int64_t gpus = job->request.devices * (int64_t)job->request.n_pods;
	double wait_h = hours(job->started_ms - job->submitted_ms);

	result->asked_gpus[job->request.tenant] -= gpus;
	result->work_gpu_h += (double)gpus * hours(job->request.duration_ms);
	add_wait(&result->all, wait_h);
	add_wait(&result->tenants[job->request.tenant], wait_h);
	if (job->request.context)
		add_wait(&result->entitled, wait_h);
	if (job->request.context && gpus >= NODE_GPUS)
		add_wait(&result->entitled_large, wait_h);
}

static void count_idle(struct qsim *sim, int64_t for_ms)
{
	struct result *result = sim->context;

	for (size_t i = 0; i < sim->plan->n_entries; i++)
		result->idle_gpu_h += hours(for_ms) *
				      (double)sim->plan->entries[i]->reservation.idle_parts /
				      (double)SHK_PARTS;
}

static int64_t in_steps_ms(int64_t seconds)
{
	return (seconds + STEP_S - 1) / STEP_S * STEP_S * 1000;
}

static void submit(struct qsim *sim, const struct row *row)
{
	struct result *result = sim->context;
	size_t tenant = (size_t)row->tenant;

	qsim_run(sim, in_steps_ms(row->submitted_s));
	result->asked_gpus[tenant] += row->gpus;
	result->n_submitted++;
	(void)qsim_submit(
	    sim, &(struct qsim_request){
		     .tenant = tenant,
		     .devices = row->gpus < NODE_GPUS ? row->gpus : NODE_GPUS,
		     .n_pods = (size_t)((row->gpus + NODE_GPUS - 1) / NODE_GPUS),
		     .duration_ms = in_steps_ms(row->duration_s),
		     .context =
			 result->asked_gpus[tenant] <= sim->tenants[tenant].guaranteed ? sim : NULL,
		 });
}

struct replay {
	int period;
	bool has_queue;
	int only_tenant; /* on a private cluster; -1: all share one */
	unsigned seed;
};

static void open_cluster(struct qsim *sim, const struct replay *replay)
{
	struct qsim_tenant tenants[TENANTS] = {0};
	struct shk_policy policy;
	int64_t gpus = 0;

	for (int i = 0; i < TENANTS; i++) {
		if (replay->only_tenant < 0 || replay->only_tenant == i)
			tenants[i].guaranteed = tenants[i].lendable = guarantees[replay->period][i];
		gpus += tenants[i].guaranteed;
	}
	shk_policy_default(&policy);
	policy.queue.is_off = !replay->has_queue;
	qsim_init(sim, &policy, tenants, TENANTS);
	qsim_add_nodes(sim, (size_t)(gpus / NODE_GPUS), QSIM_WHOLE, NODE_GPUS);
	sim->seed = replay->seed;
	sim->max_retries = replay->has_queue ? 4 : 0;
	sim->refresh_ms = 10 * QSIM_MINUTE_MS;
	sim->on_end = count_job;
	sim->on_rest = count_idle;
}

/* Adds to result. Jobs that are larger than the cluster are left out. */
static void run(const struct trace *trace, const struct replay *replay, struct result *result)
{
	struct qsim sim;

	open_cluster(&sim, replay);
	sim.context = result;
	for (size_t i = 0; i < trace->n; i++) {
		const struct row *row = &trace->rows[i];

		if (row->submitted_s / PERIOD_S == replay->period &&
		    (replay->only_tenant < 0 || replay->only_tenant == row->tenant) &&
		    row->gpus <= (int64_t)sim.n_nodes * NODE_GPUS)
			submit(&sim, row);
	}
	for (int day = 0; day < 365 && sim.pending.n + sim.running.n > 0; day++)
		qsim_run(&sim, sim.now_ms + 24 * QSIM_HOUR_MS);
	qsim_fini(&sim);
}

/* --- the report ----------------------------------------------------------------------------- */

static void print_result(const char *name, const struct result *result, const char *longest_by_seed)
{
	printf("| %s | %.2f | %.1f | %.1f | %.2f |%s |\n", name, mean_h(&result->all),
	       60 * mean_h(&result->entitled_large), result->entitled.longest_h,
	       result->work_gpu_h > 0 ? 100 * result->idle_gpu_h / result->work_gpu_h : 0,
	       longest_by_seed);
	(void)fflush(stdout);
}

static void print_tenants(const char *name, const struct result *result)
{
	printf("| %s |", name);
	for (size_t i = 0; i < TENANTS; i++)
		printf(" %.2f |", mean_h(&result->tenants[i]));
	printf("\n");
}

/* The longest wait is the mean of each seed's longest. */
static struct result run_shared(const struct trace *trace, int period, bool has_queue)
{
	struct result result = {0};
	double longest_h = 0;
	struct shk_buf each = {0};

	for (unsigned seed = 1; seed <= SEEDS; seed++) {
		result.entitled.longest_h = 0;
		run(trace, &(struct replay){period, has_queue, -1, seed}, &result);
		longest_h += result.entitled.longest_h / SEEDS;
		shk_buf_printf(&each, " %.1f", result.entitled.longest_h);
	}
	result.entitled.longest_h = longest_h;
	print_result(has_queue ? "Queue on" : "Queue off", &result, each.data);
	shk_buf_fini(&each);
	return result;
}

static bool check(bool is_met, const char *target)
{
	if (!is_met)
		printf("MISSED: %s\n", target);
	return is_met;
}

static bool meets_targets(const struct result *off, const struct result *on)
{
	bool is_met = check((size_t)on->all.n == on->n_submitted, "every job runs");

	is_met &= check(3 * mean_h(&on->entitled_large) <= mean_h(&off->entitled_large),
			"entitled jobs of 8 or more GPUs wait at most a third as long");
	is_met &= check(5 * on->entitled.longest_h <= off->entitled.longest_h,
			"the longest wait of an entitled job is at most a fifth");
	is_met &= check(100 * on->idle_gpu_h <= on->work_gpu_h,
			"reservations idle at most 1 % of the work");
	return is_met;
}

static bool report_period(const struct trace *trace, int period)
{
	struct result alone = {0};
	struct result off;
	struct result on;

	printf("\n| Days %d to %d | All jobs: mean wait, h | Entitled, 8 or more GPUs: mean, min | "
	       "Entitled: longest, h | Idle under reservations, %% | Longest by seed, h |\n"
	       "|---|---|---|---|---|---|\n",
	       30 * period, 30 * period + 30);
	off = run_shared(trace, period, false);
	on = run_shared(trace, period, true);
	for (int i = 0; i < TENANTS; i++)
		run(trace, &(struct replay){period, false, i, 1}, &alone);
	print_result("Private clusters", &alone, "");
	printf("\n| Mean wait by tenant, h |");
	for (size_t i = 0; i < TENANTS; i++)
		printf(" %d |", clusters[i]);
	printf("\n|---|---|---|---|---|---|---|---|---|\n");
	print_tenants("Queue off", &off);
	print_tenants("Queue on", &on);
	print_tenants("Private cluster", &alone);
	printf("\n%zu jobs; on private clusters, %.0f ran\n", on.n_submitted / SEEDS, alone.all.n);
	return meets_targets(&off, &on);
}

int main(int argc, char **argv)
{
	struct trace trace = {0};
	bool is_valid = argc == 2;
	bool is_met = true;

	if (!is_valid)
		fprintf(stderr, "usage: bench_trace DIRECTORY\nIt holds cluster01.csv and so on, "
				"from raw-traces.tar.gz of microsoft/elasticflow-traces.\n");
	shk_arena_init(&trace.arena, 0);
	for (int64_t i = 0; is_valid && i < TENANTS; i++)
		is_valid = read_cluster(&trace, argv[1], i);
	shk_sort(trace.rows, trace.n, trace.n, sizeof *trace.rows, by_submission);
	for (int period = 0; is_valid && period < 2; period++)
		is_met &= report_period(&trace, period);
	shk_arena_fini(&trace.arena);
	return is_valid ? !is_met : 2;
}
