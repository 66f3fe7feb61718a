/* mixed.c - scenes about guarantees: on whole GPUs beside replicas, and of a lender beside a
 * keeper.
 *
 * Each guarantee is made from nodes of its own, so that all can be used together. */
#include "world.h"

#define FIRST_MIXED_SEED    4000001
#define LAST_MIXED_SEED     5000000
#define FIRST_OPERATOR_SEED 5000001
#define LAST_OPERATOR_SEED  6000000
#define OPERATOR_DRAWS      1000 /* apart from those of the scene itself */
#define NODE_GPUS           4

enum { KEEPER, GUEST, LENDER, SHARER };

struct maker {
	struct scene *scene;
	int n_draws;
	int n_nodes;
	int n_workloads;
};

/* From 0 to n - 1. */
static int draw(struct maker *m, int n)
{
	return (int)(scene_hash(m->scene->seed, -71, m->n_draws++) % (uint32_t)n);
}

/* A node with replicas has one GPU, so that every node has NODE_GPUS devices. */
static void add_nodes(struct maker *m, int n, enum hardware hardware)
{
	while (n-- > 0)
		m->scene->nodes[m->n_nodes++] = (struct node_spec){
		    .exists = 1,
		    .hardware = (int)hardware,
		    .gpus = hardware == L40S_SHARED ? NODE_GPUS / SHARES : NODE_GPUS};
}

/* The tenant keeps all of them. */
static struct limit_spec *add_owner(struct maker *m, int tenant, enum hardware hardware,
				    enum unit unit, enum model model)
{
	int n_nodes = 1 + draw(m, 2);
	struct limit_spec *limit = m->scene->tenants[tenant].limits;

	add_nodes(m, n_nodes, hardware);
	m->scene->tenants[tenant].exists = 1;
	*limit = (struct limit_spec){.exists = 1,
				     .unit = (int)unit,
				     .model = (int)model,
				     .has_guarantee = 1,
				     .guaranteed = n_nodes * NODE_GPUS,
				     .unlent = n_nodes * NODE_GPUS};
	return limit;
}

static struct workload_spec *add_pods(struct maker *m, int tenant, int most, int arrival_s)
{
	struct workload_spec *pods = &m->scene->workloads[m->n_workloads++];

	*pods = (struct workload_spec){
	    .exists = 1, .tenant = tenant, .amount = 1, .arrival_s = arrival_s};
	pods->controller = draw(m, STATEFUL_SET + 1);
	pods->replicas = 1 + draw(m, most);
	pods->duration_s = pods->controller == JOB ? 100 + draw(m, 100) : 0;
	return pods;
}

/* The lender asks for all its nodes, while a guest runs services, jobs or a group that loses a
 * member. */
static void add_waiting_lender(struct maker *m)
{
	struct limit_spec *lent = add_owner(m, LENDER, H100, EQUIVALENTS, ANY_MODEL);
	struct workload_spec *first = add_pods(m, GUEST, 2, 0);
	struct workload_spec *large = add_pods(m, LENDER, 1, 15);

	(void)add_owner(m, KEEPER, H100, EQUIVALENTS, ANY_MODEL);
	lent->unlent = draw(m, 2);
	lent->is_capped = draw(m, 2);
	large->amount = NODE_GPUS;
	large->replicas = lent->guaranteed / NODE_GPUS;
	large->grouping = large->replicas > 1 ? BY_LABEL : NO_GROUP;
	(void)add_pods(m, draw(m, 2) ? GUEST : LENDER, 2, 30);
	if (draw(m, 2))
		return;
	*first = (struct workload_spec){.exists = 1,
					.tenant = GUEST,
					.controller = JOB,
					.replicas = 2,
					.amount = 1,
					.duration_s = 200,
					.grouping = BY_CONTROLLER};
	m->scene->faults[0] =
	    (struct fault_spec){.exists = 1, .kind = DELETE_POD, .at_s = 20 + draw(m, 40)};
}

/* Its H100s are guaranteed by model, as a plain resource, or by a ceiling for the other model. */
static void add_keeper(struct maker *m)
{
	int style = draw(m, 3);

	(void)add_owner(m, KEEPER, H100, UNIT_GPU, style == 0 ? MODEL_H100 : ANY_MODEL);
	if (style == 2)
		m->scene->tenants[KEEPER].limits[1] =
		    (struct limit_spec){.exists = 1, .model = MODEL_A100, .is_capped = 1};
}

static void add_mixed_site(struct maker *m)
{
	struct scene *scene = m->scene;
	struct limit_spec *lent = add_owner(m, LENDER, A100, UNIT_GPU, MODEL_A100);
	struct limit_spec *shared = add_owner(m, SHARER, L40S_SHARED, UNIT_SHARED, MODEL_L40S);

	add_keeper(m);
	add_nodes(m, draw(m, 2), L40S_SHARED);
	lent->unlent = lent->guaranteed * draw(m, 2) / 2;
	shared->unlent -= NODE_GPUS * draw(m, 2);
	scene->disguises = draw(m, 2);
	scene->preempts_across_domains = 1;
	scene->tenants[GUEST].joins_first_domain = scene->tenants[SHARER].joins_first_domain =
	    draw(m, 2);
	add_pods(m, GUEST, MAX_REPLICAS, 0)->amount = 2;
	(void)add_pods(m, LENDER, NODE_GPUS, 20);
	for (int i = 0; i < 3; i++) {
		struct workload_spec *pods = add_pods(m, draw(m, 2) ? GUEST : SHARER, 3, 20 * i);

		pods->resource = SHARED;
		pods->cpus = draw(m, 2) * NODE_CPUS / 3;
	}
	if (draw(m, 2))
		scene->faults[0] = (struct fault_spec){
		    .exists = 1, .kind = EDIT_DOMAIN, .at_s = 30, .target = GUEST};
}

/* The guest's first pods are a service or a stream, and the quota may name the model. */
static void vary_borrower(struct maker *m)
{
	struct scene *scene = m->scene;
	struct workload_spec *first = scene->workloads;

	*first = (struct workload_spec){
	    .exists = 1, .tenant = GUEST, .controller = DEPLOYMENT, .replicas = 1, .amount = 1};
	if (draw(m, 2)) {
		first->controller = STREAM;
		first->replicas = 2 + draw(m, 2);
		first->duration_s = 30 + draw(m, 30);
		first->skew_s = 17;
		scene->workloads[2] = (struct workload_spec){0}; /* only the stream is in the way */
	}
	scene->faults[0] = (struct fault_spec){0};
	if (draw(m, 2))
		return;
	scene->tenants[KEEPER].limits->unit = scene->tenants[LENDER].limits->unit = UNIT_GPU;
	scene->tenants[KEEPER].limits->model = scene->tenants[LENDER].limits->model = MODEL_H100;
}

static bool has_operators(const struct scene *scene)
{
	return scene->seed >= FIRST_OPERATOR_SEED && scene->seed <= LAST_OPERATOR_SEED;
}

void scene_add_operators(struct scene *scene)
{
	struct maker maker = {.scene = scene, .n_draws = OPERATOR_DRAWS, .n_nodes = 1};

	if (!has_operators(scene))
		return;
	for (struct workload_spec *spec = scene->workloads; spec < scene->workloads + FORGER;
	     spec++) {
		if (spec->controller == STREAM)
			spec->owner = NO_OWNER;
		else if (restarts_always(spec) && !spec->grouping)
			spec->owner = draw(&maker, 2) ? RAY_CLUSTER : VIRTUAL_MACHINE;
	}
	while (maker.n_nodes < MAX_NODES && scene->nodes[maker.n_nodes].exists)
		maker.n_nodes++;
	for (struct fault_spec *fault = scene->faults; fault < scene->faults + MAX_FAULTS;
	     fault++) {
		if (fault->exists || draw(&maker, 4) > 0)
			continue;
		*fault = (struct fault_spec){.exists = 1, .kind = TAINT};
		fault->at_s = 1 + draw(&maker, 60);
		fault->target = draw(&maker, maker.n_nodes);
		fault->amount = draw(&maker, 3);
		fault->for_s = draw(&maker, 4) > 0 ? 2 + draw(&maker, 120) : 0;
	}
}

bool scene_make_mixed(struct scene *scene)
{
	struct maker maker = {.scene = scene};

	if (has_operators(scene) ? scene->seed % 3 == 2
				 : scene->seed < FIRST_MIXED_SEED || scene->seed > LAST_MIXED_SEED)
		return false;
	scene->tenants[GUEST].exists = 1;
	scene->evicts = draw(&maker, 3) == 0;
	scene->probes_small = 1;
	if (scene->seed % 3 == 0)
		add_waiting_lender(&maker);
	else
		add_mixed_site(&maker);
	if (scene->seed % 3 == 0 && has_operators(scene))
		vary_borrower(&maker);
	scene_add_operators(scene);
	return true;
}
