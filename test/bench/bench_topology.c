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

/* Ties go by name, so packing alone fills a rack whose nodes have consecutive names. */
enum variant { NO_LEVELS, ORDERED, SHUFFLED, N_VARIANTS };

static void open_cluster(struct qsim *sim, const struct load *load, enum variant variant)
{
	struct shk_policy policy;

	shk_policy_default(&policy);
	if (variant == NO_LEVELS)
		policy.n_topology_levels = 0;
	qsim_init(sim, &policy, &(struct qsim_tenant){0}, 1);
	sim->rack_nodes = 8;
	sim->zone_nodes = 24;
	sim->shuffled_nodes = variant == SHUFFLED ? load->n_nodes : 0;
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
	double least_ms[N_VARIANTS] = {INFINITY, INFINITY, INFINITY};
	struct qsim sims[N_VARIANTS];

	for (enum variant i = 0; i < N_VARIANTS; i++)
		open_cluster(&sims[i], load, i);
	for (int i = 0; i < N_VARIANTS * RUNS; i++) {
		int at = i % N_VARIANTS;

		sims[at].planning_us = 0;
		qsim_plan(&sims[at]);
		least_ms[at] = fmin(least_ms[at], (double)sims[at].planning_us / 1000);
	}
	printf("| %s | %zu | %.3f | %.2f | %.2f |\n", load->name, load->n_nodes,
	       least_ms[NO_LEVELS], least_ms[ORDERED] / least_ms[NO_LEVELS],
	       least_ms[SHUFFLED] / least_ms[NO_LEVELS]);
	for (enum variant i = 0; i < N_VARIANTS; i++)
		qsim_fini(&sims[i]);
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

	printf("| Queue | Nodes | Without levels, ms | Ratio, ordered | Ratio, shuffled "
	       "|\n|---|---|---|---|---|\n");
	for (size_t i = 0; i < sizeof loads / sizeof loads[0]; i++)
		compare(&loads[i]);
	return 0;
}
