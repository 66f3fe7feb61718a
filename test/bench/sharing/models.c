/* models.c - what a site would do without shikiri, and the limit of any placement. */
#include "site.h"

#include "shikiri/base/units.h"

static int index_of_largest(const int64_t *values, int n)
{
	int largest = 0;

	for (int i = 1; i < n; i++) {
		if (values[i] > values[largest])
			largest = i;
	}
	return largest;
}

void model_divide_nodes(struct site *site)
{
	const struct workload *workload = site->workload;
	int64_t owed[QSIM_TENANTS_MAX] = {0};
	int64_t total = 0;

	for (const struct pod *pod = workload->pods; pod < workload->pods + workload->n_pods;
	     pod++) {
		int64_t steps = shk_max(0, shk_min(pod->end, workload->n_steps) -
					       shk_max(pod->start, workload->first_counted));

		owed[pod->team] += steps * workload->n_nodes;
		total += steps;
	}
	for (int i = 0; i < workload->n_nodes; i++) {
		site->nodes[i].team =
		    i < workload->n_teams ? i : index_of_largest(owed, workload->n_teams);
		owed[site->nodes[i].team] -= total;
	}
}

static bool is_feasible(enum placer placer, const struct node *node, int team)
{
	if (placer == PLACER_WHOLE_GPUS)
		return node->used < NODE_GPUS;
	if (node->is_cordoned || node->used == NODE_REPLICAS)
		return false;
	return placer == PLACER_NO_ISOLATION || node->team == team ||
	       (placer != PLACER_FIXED_NODES && node->used == 0);
}

/* kube-scheduler picks one of the best nodes at random. */
struct node *model_choose_node(struct site *site, int team)
{
	enum placer placer = site->setup->placer;
	int sign = placer == PLACER_LEAST_ALLOCATED ? -1 : 1;
	struct node *best = NULL;
	int n_best = 0;

	for (struct node *node = site->nodes; node < site->nodes + site->workload->n_nodes;
	     node++) {
		int lead = best ? sign * (node->used - best->used) : 1;

		if (lead < 0 || !is_feasible(placer, node, team))
			continue;
		n_best = lead > 0 ? 1 : n_best + 1;
		if (qsim_pick(&site->sim, n_best) == 0)
			best = node;
	}
	return best;
}

void model_serve_limit(struct site *site)
{
	int n_teams = site->workload->n_teams;
	int n_free = site->workload->n_nodes;
	int64_t unserved[QSIM_TENANTS_MAX] = {0};

	for (int team = 0; team < n_teams; team++) {
		unserved[team] = site->wanted[team] - NODE_REPLICAS;
		n_free -= site->wanted[team] > 0;
	}
	for (; n_free > 0; n_free--)
		unserved[index_of_largest(unserved, n_teams)] -= NODE_REPLICAS;
	for (int team = 0; team < n_teams; team++)
		site->running[team] = site->wanted[team] - (int)shk_max(unserved[team], 0);
}
