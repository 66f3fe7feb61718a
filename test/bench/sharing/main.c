/* main.c - `bench_sharing SET-UP < WORKLOAD` replays a workload from run.py, and prints the
 * measures. */
#include "site.h"

#include <limits.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "shikiri/base/units.h"

static const struct setup setups[] = {
    {.name = "whole", PLACER_WHOLE_GPUS},
    {.name = "mixed", PLACER_NO_ISOLATION},
    {.name = "fixed", PLACER_FIXED_NODES},
    {.name = "least", PLACER_LEAST_ALLOCATED},
    {.name = "most", PLACER_MOST_ALLOCATED},
    {.name = "most-task", PLACER_MOST_ALLOCATED, .has_daily_task = true},
    {.name = "tuned", PLACER_MOST_ALLOCATED, .has_service_affinity = true},
    {.name = "tuned-task",
     PLACER_MOST_ALLOCATED,
     .has_service_affinity = true,
     .has_daily_task = true},
    {.name = "shikiri", PLACER_SHIKIRI},
    {.name = "shikiri-pool", PLACER_SHIKIRI, .has_guarantees = true},
    {.name = "shikiri-task", PLACER_SHIKIRI, .has_daily_task = true},
    {.name = "limit", PLACER_LIMIT},
};

/* The arrays are indexed by team, and count steps. */
struct tally {
	double wanted[QSIM_TENANTS_MAX];
	double served[QSIM_TENANTS_MAX];
	int64_t lock_out[QSIM_TENANTS_MAX];
	int64_t longest_lock_out;
	int n_restarts;
};

/* The input is an array of this machine's ints. */
static int read_int(int least, int most)
{
	int number;

	if (fread(&number, sizeof number, 1, stdin) != 1 || number < least || number > most)
		abort();
	return number;
}

static struct workload read_workload(struct shk_arena *arena)
{
	struct workload workload;
	struct pod *pods;

	workload.seed = read_int(INT_MIN, INT_MAX);
	workload.n_teams = read_int(1, QSIM_TENANTS_MAX);
	workload.n_nodes = read_int(workload.n_teams, INT_MAX);
	workload.n_steps = read_int(1, INT_MAX);
	workload.first_counted = read_int(0, workload.n_steps - 1);
	workload.node_gpus = read_int(1, 8);
	workload.node_replicas = workload.node_gpus * (int)qsim_devices_per_gpu[QSIM_SHARED];
	workload.n_pods = read_int(1, INT_MAX);
	workload.pods = pods = SHK_NEW_ARRAY(arena, (size_t)workload.n_pods, struct pod);
	for (int i = 0; i < workload.n_pods; i++) {
		pods[i].start = read_int(i > 0 ? pods[i - 1].start : 0, INT_MAX - 1);
		pods[i].end = read_int(pods[i].start + 1, INT_MAX);
		pods[i].team = read_int(0, workload.n_teams - 1);
		pods[i].kind = (enum kind)read_int(0, KIND_COUNT - 1);
	}
	return workload;
}

static void count_step(const struct site *site, struct tally *tally)
{
	for (int team = 0; team < site->workload->n_teams; team++) {
		bool is_locked_out = site->wanted[team] > 0 && site->running[team] == 0;

		tally->wanted[team] += site->wanted[team];
		tally->served[team] += site->running[team];
		tally->lock_out[team] = is_locked_out ? tally->lock_out[team] + 1 : 0;
		tally->longest_lock_out = shk_max(tally->longest_lock_out, tally->lock_out[team]);
	}
}

static struct tally replay(const struct workload *workload, const struct setup *setup)
{
	struct tally tally = {0};
	struct site site;
	int next = 0;

	site_init(&site, workload, setup);
	for (int step = 0; step < workload->n_steps; step++) {
		if (step == workload->first_counted)
			tally = (struct tally){0};
		site_advance(&site, step);
		for (; next < workload->n_pods && workload->pods[next].start == step; next++)
			site_submit(&site, &workload->pods[next]);
		site_schedule(&site);
		if (setup->has_daily_task && step % DAY_STEPS == 12 * HOUR_STEPS)
			tally.n_restarts += site_run_daily_task(&site);
		count_step(&site, &tally);
	}
	site_fini(&site);
	return tally;
}

static void print_measures(const struct workload *workload, struct tally tally)
{
	double weeks = (workload->n_steps - workload->first_counted) / (7.0 * DAY_STEPS);
	double wanted = 0;
	double served = 0;
	double worst = 1;

	for (int team = 0; team < workload->n_teams; team++) {
		wanted += tally.wanted[team];
		served += tally.served[team];
		if (tally.wanted[team] > 0)
			worst = fmin(worst, tally.served[team] / tally.wanted[team]);
	}
	printf("%.2f %.2f %.1f %.2f\n", 100 * served / wanted, 100 * worst,
	       (double)tally.longest_lock_out / HOUR_STEPS, tally.n_restarts / weeks);
}

int main(int argc, char **argv)
{
	for (size_t i = 0; argc == 2 && i < sizeof setups / sizeof *setups; i++) {
		struct shk_arena arena = {0};
		struct workload workload;

		if (strcmp(argv[1], setups[i].name) != 0)
			continue;
		workload = read_workload(&arena);
		print_measures(&workload, replay(&workload, &setups[i]));
		shk_arena_fini(&arena);
		return 0;
	}
	(void)fprintf(stderr, "Start this program through test/bench/sharing/run.py.\n");
	return 64;
}
