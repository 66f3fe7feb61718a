/* bench_topology.c - what topology.levels adds to a plan on an empty cluster, where every group has
 * a choice. Times are CPU time of the thread: the least of many plans that alternate. */
#include "queue_sim.h"

#include <math.h>
#include <stdio.h>

#define RUNS 41

struct load {
	const char *name;
	size_t n_nodes;
	size_t n_jobs;
	size_t group_every; /* so many jobs; the others are single pods of one GPU */
};

static void open_cluster(struct qsim *sim, const struct load *load, bool has_levels)
{
	struct shk_policy policy;

	shk_policy_default(&policy);
	if (!has_levels)
		policy.n_topology_levels = 0;
	qsim_init(sim, &policy, &(struct qsim_tenant){0}, 1);
	sim->rack_nodes = 8;
	sim->zone_nodes = 24;
	qsim_add_nodes(sim, load->n_nodes, QSIM_WHOLE, 8);
	for (size_t i = 0; i < load->n_jobs; i++) {
		bool is_group = i % load->group_every == 0;

		(void)qsim_submit(sim, &(struct qsim_request){.devices = is_group ? 8 : 1,
							      .n_pods = is_group ? 4 : 1});
	}
	qsim_publish(sim);
}

static void compare(const struct load *load)
{
	double least_ms[2] = {INFINITY, INFINITY};
	struct qsim sims[2];

	open_cluster(&sims[0], load, false);
	open_cluster(&sims[1], load, true);
	for (int i = 0; i < 2 * RUNS; i++) {
		sims[i % 2].planning_us = 0;
		qsim_plan(&sims[i % 2]);
		least_ms[i % 2] = fmin(least_ms[i % 2], (double)sims[i % 2].planning_us / 1000);
	}
	printf("| %s | %zu | %.3f | %.3f | %.2f |\n", load->name, load->n_nodes, least_ms[0],
	       least_ms[1], least_ms[1] / least_ms[0]);
	qsim_fini(&sims[0]);
	qsim_fini(&sims[1]);
}

int main(void)
{
	static const struct load loads[] = {
	    {"200 jobs, of which 10 are groups", 64, 200, 20},
	    {"3,000 jobs, of which 150 are groups", 1000, 3000, 20},
	    {"One group", 64, 1, 1},
	    {"16 groups", 64, 16, 1},
	    {"250 groups", 1000, 250, 1},
	};

	printf("| Queue | Nodes | Without levels, ms | With levels, ms | Ratio "
	       "|\n|---|---|---|---|---|\n");
	for (size_t i = 0; i < sizeof loads / sizeof loads[0]; i++)
		compare(&loads[i]);
	return 0;
}
