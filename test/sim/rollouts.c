/* rollouts.c - the Deployment controller's rolling update, and the scenes that have one. */
#include "history.h"

#define FIRST_SEED      12000001
#define FIRST_LONG_SEED 12800001 /* These scenes last two days. */
#define FIRST_BUSY_SEED 12900001
#define LAST_SEED       13000000
#define BUSY_SEED       8000001
#define NODE_GPUS       8
#define HOUR_S          3600

#define PICK(scene, feature, ...)                                                                  \
	((const int[]){                                                                            \
	    __VA_ARGS__}[draw(scene, feature, sizeof((int[]){__VA_ARGS__}) / sizeof(int))])

/* --- scenes ----------------------------------------------------------------------------------- */

static int draw(const struct scene *scene, int feature, int n)
{
	return (int)(scene_hash(scene->seed, -120, feature) % (unsigned)n);
}

static void add_strategy(const struct scene *scene, struct workload_spec *spec)
{
	int at = 20 * (int)(spec - scene->workloads);
	int quarter = (spec->replicas + 3) / 4;

	spec->max_unavailable = PICK(scene, at, 0, 1, spec->replicas / 4);
	spec->max_surge = PICK(scene, at + 1, 1, quarter, quarter, !spec->max_unavailable);
	spec->load_s = PICK(scene, at + 2, 0, 3, 3, 20);
	spec->unused_grace_s = PICK(scene, at + 3, 0, 18, 18, 300);
	spec->deletion_lag_ms = PICK(scene, at + 4, 0, 50, 1000, 2500);
	spec->n_rollouts = 1;
}

/* Jobs of one GPU fill all but the spare ones. They borrow, so the service may also reclaim. */
static void make_site(struct scene *scene)
{
	struct workload_spec *service = &scene->workloads[SMALL_WORKLOADS];
	struct workload_spec *job = service + 1;
	int n_nodes = PICK(scene, 0, 1, 2, 2, 3);
	int left;

	*service = (struct workload_spec){.exists = 1, .controller = DEPLOYMENT, .amount = 1};
	service->replicas = 1 + draw(scene, 1, n_nodes > 1 ? 8 : 4);
	service->priority = PICK(scene, 2, 0, 200, 200);
	service->grace_s = PICK(scene, 3, 1, 12, 12, 60, 600);
	service->rollout_s = scene->seed < FIRST_LONG_SEED ? 60 : 2 * HOUR_S;
	add_strategy(scene, service);
	service->n_rollouts = scene->seed < FIRST_LONG_SEED ? 1 : 23;
	for (int i = 0; i < n_nodes; i++)
		scene->nodes[i] = (struct node_spec){.exists = 1, .gpus = NODE_GPUS};
	scene->tenants[0].exists = scene->tenants[1].exists = 1;
	scene->tenants[0].limits[0] = (struct limit_spec){
	    .exists = 1,
	    .unit = UNIT_GPU,
	    .has_guarantee = 1,
	    .guaranteed =
		service->priority ? PICK(scene, 4, 0, NODE_GPUS * n_nodes) : NODE_GPUS * n_nodes};
	left = NODE_GPUS * n_nodes - service->replicas - PICK(scene, 5, 0, 1, service->max_surge);
	for (; left > 0; left -= job++->replicas)
		*job = (struct workload_spec){.exists = 1,
					      .tenant = 1,
					      .controller = JOB,
					      .amount = 1,
					      .replicas = earlier(left, MAX_REPLICAS),
					      .arrival_s = 10,
					      .grace_s = 3};
	scene->evicts = service->priority == 0 || draw(scene, 6, 2);
	scene->calm_s = service->n_rollouts * service->rollout_s + HOUR_S;
	scene->end_s = scene->calm_s;
}

/* The services of a busy scene roll out half way through their lives. */
static void make_busy(struct scene *scene)
{
	int seed = scene->seed;

	scene_generate(seed - FIRST_BUSY_SEED + BUSY_SEED, scene);
	scene->seed = seed;
	for (struct workload_spec *spec = scene->workloads; spec < scene->workloads + MAX_WORKLOADS;
	     spec++) {
		if (!spec->exists || spec->controller != DEPLOYMENT)
			continue;
		add_strategy(scene, spec);
		spec->rollout_s = spec->lifetime_s / 2;
	}
}

bool scene_make_rollouts(struct scene *scene)
{
	if (scene->seed < FIRST_SEED || scene->seed > LAST_SEED)
		return false;
	if (scene->seed < FIRST_BUSY_SEED)
		make_site(scene);
	else
		make_busy(scene);
	scene->scheduler_lag_ms = PICK(scene, 7, 0, 200, 1000);
	return true;
}

/* --- the controller --------------------------------------------------------------------------- */

static int ready_ms(const struct pod *pod)
{
	return pod->phase == RUNNING ? pod->bound_ms + pod->spec->load_s * SECOND + 100 : NEVER;
}

static bool is_active(const struct pod *pod, int workload)
{
	return pod->workload == workload && pod->phase <= RUNNING && !pod->deleted_ms &&
	       !pod->doomed_ms;
}

static int next_template_ms(int workload)
{
	const struct workload_spec *spec = &world.scene->workloads[workload];
	int revision = world.workloads[workload].revision;

	if (!spec->exists || spec->controller != DEPLOYMENT || revision >= spec->n_rollouts ||
	    world.workloads[workload].is_deleted)
		return NEVER;
	return (spec->arrival_s + (revision + 1) * spec->rollout_s) * SECOND +
	       (int)(scene_hash(world.scene->seed, -121, revision) % SECOND);
}

/* A ReplicaSet deletes the pods that are not ready first, and then the newest. */
static struct pod *choose_old_pod(int workload)
{
	struct pod *chosen = NULL;

	FOR_PODS(pod) {
		if (is_active(pod, workload) &&
		    pod->revision < world.workloads[workload].revision &&
		    (!chosen || ready_ms(pod) > ready_ms(chosen)))
			chosen = pod;
	}
	return chosen;
}

/* One scaling of a ReplicaSet by one pod, as in pkg/controller/deployment/rolling.go. Returns
 * whether it changed anything. */
static bool scale(int workload)
{
	const struct workload_spec *spec = &world.scene->workloads[workload];
	struct pod *old = choose_old_pod(workload);
	int n_all = 0;
	int n_new = 0;
	int n_new_unready = 0;

	FOR_PODS(pod) {
		bool is_new = pod->revision == world.workloads[workload].revision;

		if (!is_active(pod, workload))
			continue;
		n_all++;
		n_new += is_new;
		n_new_unready += is_new && ready_ms(pod) > world.now_ms;
	}
	if (n_new < spec->replicas && n_all < spec->replicas + spec->max_surge) {
		(void)pod_create(workload, n_new);
		return true;
	}
	if (!old || n_all - n_new_unready <= spec->replicas - spec->max_unavailable)
		return false;
	old->doomed_ms = world.now_ms + spec->deletion_lag_ms;
	old->life->doomed_ms = world.now_ms;
	return true;
}

void rollouts_step(void)
{
	for (int i = 0; i < world.n_workloads; i++) {
		struct workload *workload = &world.workloads[i];

		if (next_template_ms(i) <= world.now_ms) {
			trace("w%d gets template %d", i, ++workload->revision);
			for (int k = 0; k < MAX_REPLICAS; k++)
				workload->create_ms[k] = 0;
		}
		while (workload->revision > 0 && !workload->is_deleted && scale(i))
			continue;
	}
	for (struct pod *pod = world.pods; pod < world.pods + world.n_slots; pod++) {
		if (pod->id && pod->doomed_ms && pod->doomed_ms <= world.now_ms)
			pod_delete(pod, NULL);
		if (pod->counted_ms && pod->counted_ms <= world.now_ms) {
			pod->counted_ms = 0;
			scheduler_cluster_changed();
		}
	}
}

int rollouts_next_ms(void)
{
	int next_ms = NEVER;

	for (int i = 0; i < world.n_workloads; i++)
		next_ms = earlier(next_ms, next_template_ms(i));
	for (const struct pod *pod = world.pods; pod < world.pods + world.n_slots; pod++) {
		if (pod->counted_ms)
			next_ms = earlier(next_ms, pod->counted_ms);
		if (!pod->id || pod->deleted_ms || pod->spec->n_rollouts == 0)
			continue;
		if (pod->doomed_ms)
			next_ms = earlier(next_ms, pod->doomed_ms);
		if (ready_ms(pod) > world.now_ms)
			next_ms = earlier(next_ms, ready_ms(pod));
	}
	return next_ms;
}
