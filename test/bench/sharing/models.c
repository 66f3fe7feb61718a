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

static bool is_feasible(const struct site *site, const struct node *node, int team)
{
	enum placer placer = site->setup->placer;

	if (placer == PLACER_WHOLE_GPUS)
		return node->used < site->workload->node_gpus;
	if (node->is_cordoned || node->used == site->workload->node_replicas)
		return false;
	return placer == PLACER_NO_ISOLATION || node->team == team ||
	       (placer != PLACER_FIXED_NODES && node->used == 0);
}

/* Returns the most pods that the pod's preferred affinity matches on one feasible node. */
static int count_most_peers(const struct site *site, const struct pod *pod)
{
	int most = 0;

	if (!site->setup->has_service_affinity || pod->kind != KIND_SERVICE)
		return 0;
	for (int i = 0; i < site->workload->n_nodes; i++) {
		if (site->nodes[i].n_services > most &&
		    is_feasible(site, &site->nodes[i], pod->team))
			most = site->nodes[i].n_services;
	}
	return most;
}

/* NodeResourcesFit and InterPodAffinity each give up to 100, and have the weights 1 and 2. */
static int score_node(const struct site *site, const struct node *node, int most_peers)
{
	int fullness = 100 * (node->used + 1) / site->workload->node_replicas;
	int fit = site->setup->placer == PLACER_LEAST_ALLOCATED ? 100 - fullness : fullness;
	int affinity = most_peers > 0 ? 100 * node->n_services / most_peers : 0;

	return fit + 2 * affinity;
}

/* kube-scheduler picks one of the best nodes at random. */
struct node *model_choose_node(struct site *site, const struct pod *pod)
{
	int most_peers = count_most_peers(site, pod);
	struct node *best = NULL;
	int n_best = 0;

	for (struct node *node = site->nodes; node < site->nodes + site->workload->n_nodes;
	     node++) {
		int lead =
		    best ? score_node(site, node, most_peers) - score_node(site, best, most_peers)
			 : 1;

		if (lead < 0 || !is_feasible(site, node, pod->team))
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
		unserved[team] = site->wanted[team] - site->workload->node_replicas;
		n_free -= site->wanted[team] > 0;
	}
	for (; n_free > 0; n_free--)
		unserved[index_of_largest(unserved, n_teams)] -= site->workload->node_replicas;
	for (int team = 0; team < n_teams; team++)
		site->running[team] = site->wanted[team] - (int)shk_max(unserved[team], 0);
}
