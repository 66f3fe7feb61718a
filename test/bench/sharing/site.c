/* site.c - starts and ends a site's pods, through shikiri or through a model. */
#include "site.h"

#include <assert.h>
#include <stdio.h>

#define STEP_MS (QSIM_HOUR_MS / HOUR_STEPS)
/* A pod that shikiri has not started after so long counts as Pending for the whole step. */
#define SCHEDULING_MS 10000

static bool has_shikiri(const struct site *site)
{
	return site->setup->placer == PLACER_SHIKIRI;
}

static void count_running(struct site *site, const struct pod *pod, int n)
{
	pod->node->used += n;
	pod->node->n_services += pod->kind == KIND_SERVICE ? n : 0;
	site->running[pod->team] += n;
}

static void start_pod(struct site *site, struct pod *pod, struct node *node)
{
	bool mixes_teams = node->used > 0 && node->team != pod->team;

	assert(!mixes_teams || site->setup->placer == PLACER_WHOLE_GPUS ||
	       site->setup->placer == PLACER_NO_ISOLATION);
	node->team = pod->team;
	pod->node = node;
	count_running(site, pod, +1);
}

static void on_bind(struct qsim *sim, const struct qsim_pod *pod)
{
	struct site *site = sim->context;

	start_pod(site, pod->job->request.context, &site->nodes[pod->node - sim->nodes]);
}

void site_init(struct site *site, const struct workload *workload, const struct setup *setup)
{
	char one_pool[80];
	struct qsim_tenant teams[QSIM_TENANTS_MAX];
	struct qsim *sim = &site->sim;

	*site = (struct site){.workload = workload, .setup = setup};
	(void)snprintf(one_pool, sizeof one_pool,
		       "nvidia.com/gpu.shared: {guaranteed: %d, ceiling: unlimited}",
		       workload->node_replicas);
	for (int i = 0; i < QSIM_TENANTS_MAX; i++)
		teams[i] = (struct qsim_tenant){.domain = i,
						.quota = setup->has_guarantees ? one_pool : ""};
	qsim_init(sim, NULL, teams, (size_t)workload->n_teams);
	qsim_add_nodes(sim, (size_t)workload->n_nodes, QSIM_SHARED, workload->node_gpus);
	sim->seed = (unsigned)workload->seed;
	sim->retries_oldest_first = true;
	sim->max_retries = 4;
	sim->step_ms = sim->refresh_ms = STEP_MS;
	sim->on_bind = on_bind;
	sim->context = site;
	site->nodes = SHK_NEW_ARRAY(&sim->arena, (size_t)workload->n_nodes, struct node);
	site->pods = SHK_NEW_ARRAY(
	    &sim->arena, (size_t)workload->n_pods + (size_t)workload->node_replicas, struct pod *);
	if (setup->placer == PLACER_FIXED_NODES)
		model_divide_nodes(site);
}

void site_fini(struct site *site)
{
	qsim_fini(&site->sim);
}

void site_advance(struct site *site, int step)
{
	int n = 0;

	site->now = step;
	if (has_shikiri(site))
		qsim_run(&site->sim, step * STEP_MS);
	for (int i = 0; i < site->n_pods; i++) {
		struct pod *pod = site->pods[i];

		if (pod->end > step) {
			site->pods[n++] = pod;
			continue;
		}
		site->wanted[pod->team]--;
		if (pod->node)
			count_running(site, pod, -1);
		if (pod->job)
			qsim_end(&site->sim, pod->job);
	}
	site->n_pods = n;
}

void site_submit(struct site *site, const struct pod *like)
{
	static const char *const owners[KIND_COUNT] = {"StatefulSet", "Deployment", "Job"};
	struct pod *pod = SHK_NEW(&site->sim.arena, struct pod);
	const struct qsim_request request = {.tenant = (size_t)like->team,
					     .kind = QSIM_SHARED,
					     .devices = 1,
					     .n_pods = 1,
					     .owner = owners[like->kind],
					     .duration_ms = site->workload->n_steps * STEP_MS,
					     .context = pod};

	*pod = (struct pod){
	    .start = site->now, .end = like->end, .team = like->team, .kind = like->kind};
	site->pods[site->n_pods++] = pod;
	site->wanted[pod->team]++;
	if (has_shikiri(site))
		pod->job = qsim_submit(&site->sim, &request);
}

static void schedule_by_model(struct site *site)
{
	bool is_refused[QSIM_TENANTS_MAX] = {0};

	for (int i = 0; i < site->n_pods; i++) {
		struct pod *pod = site->pods[i];
		struct node *node;

		if (pod->node || is_refused[pod->team])
			continue;
		node = model_choose_node(site, pod);
		is_refused[pod->team] = !node;
		if (node)
			start_pod(site, pod, node);
	}
}

void site_schedule(struct site *site)
{
	if (has_shikiri(site))
		qsim_run(&site->sim, site->sim.now_ms + SCHEDULING_MS);
	else if (site->setup->placer == PLACER_LIMIT)
		model_serve_limit(site);
	else
		schedule_by_model(site);
}

/* --- the daily task --------------------------------------------------------------------------- */

static bool has_another_team_waited(const struct site *site, int team)
{
	for (int i = 0; i < site->n_pods; i++) {
		const struct pod *pod = site->pods[i];

		if (!pod->node && pod->team != team && site->now - pod->start >= HOUR_STEPS)
			return true;
	}
	return false;
}

static struct node *find_sparse_pool(struct site *site, int team)
{
	int replicas = site->workload->node_replicas;
	struct node *emptiest = NULL;
	int n_free = 0;

	for (struct node *node = site->nodes; node < site->nodes + site->workload->n_nodes;
	     node++) {
		if (node->used == 0 || node->team != team)
			continue;
		n_free += replicas - node->used;
		if (!emptiest || node->used < emptiest->used)
			emptiest = node;
	}
	return emptiest && n_free >= replicas && 4 * emptiest->used <= replicas ? emptiest : NULL;
}

static void cordon(struct site *site, struct node *node, bool is_cordoned)
{
	node->is_cordoned = is_cordoned;
	if (has_shikiri(site))
		qsim_cordon(&site->sim, &site->sim.nodes[node - site->nodes], is_cordoned);
}

/* As in a rolling update, the replacements are scheduled before the old pods end. */
static void restart_pods(struct site *site, struct node *node)
{
	cordon(site, node, true);
	for (int i = 0; i < site->n_pods; i++) {
		if (site->pods[i]->node != node)
			continue;
		site_submit(site, site->pods[i]);
		site->pods[i]->end = site->now;
	}
	site_schedule(site);
	site_advance(site, site->now);
	cordon(site, node, false);
	site_schedule(site);
}

int site_run_daily_task(struct site *site)
{
	int n_restarts = 0;

	for (int team = 0; team < site->workload->n_teams; team++) {
		struct node *node = find_sparse_pool(site, team);

		if (!node || node->n_services < node->used || !has_another_team_waited(site, team))
			continue;
		n_restarts += node->used;
		restart_pods(site, node);
	}
	return n_restarts;
}
