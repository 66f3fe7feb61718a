/* scene.c - random scenes. Each enables a few features only, so that they meet each other often. */
#include "scene.h"

#include "busy.h"

#include <stddef.h>
#include <string.h>

#define PICK(generator, ...)                                                                       \
	pick(generator, (const int[]){__VA_ARGS__},                                                \
	     (int)(sizeof(const int[]){__VA_ARGS__} / sizeof(int)))

#define SMALL_CLUSTER 5 /* nodes */

/* Features that a guarantee has to survive, and that would rarely meet by chance. */
enum focus { ON_LENDERS, ON_MODELS, ON_ISOLATION, ON_LAYOUTS, ON_GROUPS, ON_PROTECTION, NO_FOCUS };

/* Features are percentages: how often an item of this scene has them. */
struct generator {
	struct scene *scene;
	enum focus focus;
	int n_draws;
	int n_nodes;
	int n_tenants;
	int n_workloads;
	int node_gpus;
	int unpromised_gpus;
	int models, partitions, mixed_units, unlent, isolation;
	int groups, unlike, streams, priorities, selectors, anti_affinity;
	int volumes, rdma, cpus, hidden, obstacles;
};

uint32_t scene_hash(int seed, int a, int b)
{
	uint64_t x = ((uint64_t)(uint32_t)seed << 32 | (uint32_t)a) +
		     UINT64_C(0x9e3779b97f4a7c15) * ((uint32_t)b + UINT64_C(1));

	x = (x ^ x >> 30) * UINT64_C(0xbf58476d1ce4e5b9);
	x = (x ^ x >> 27) * UINT64_C(0x94d049bb133111eb);
	return (uint32_t)((x ^ x >> 31) >> 16);
}

static int between(struct generator *g, int least, int most)
{
	return least +
	       (int)(scene_hash(g->scene->seed, -1, g->n_draws++) % (uint32_t)(most - least + 1));
}

static int at_most(int value, int most)
{
	return value < most ? value : most;
}

static bool chance(struct generator *g, int percent)
{
	return between(g, 0, 99) < percent;
}

static int pick(struct generator *g, const int *values, int n)
{
	return values[between(g, 0, n - 1)];
}

static int feature(struct generator *g, int of_scenes, int of_items)
{
	return chance(g, of_scenes) ? of_items : 0;
}

static void choose_features(struct generator *g)
{
	g->unlike = feature(g, 20, 70);
	g->models = feature(g, g->unlike ? 70 : 20, 50);
	g->partitions = feature(g, 20, 50);
	g->mixed_units = feature(g, 15, 60);
	g->unlent = feature(g, 25, 60);
	g->isolation = feature(g, 10, 40);
	g->groups = feature(g, g->unlike ? 100 : 45, 50);
	g->streams = feature(g, 20, 35);
	g->priorities = feature(g, 35, 40);
	g->selectors = feature(g, 25, 35);
	g->anti_affinity = feature(g, 20, 40);
	g->volumes = feature(g, 30, 45);
	g->rdma = feature(g, 12, 45);
	g->cpus = feature(g, 20, 45);
	g->hidden = feature(g, 12, 35);
	g->obstacles = feature(g, 25, 40);
	g->scene->evicts = chance(g, 60);
	g->scene->has_gate = chance(g, 12);
	g->scene->has_node_pool = chance(g, g->mixed_units ? 50 : 8);
	g->scene->has_mig_pool = g->partitions && chance(g, 40);
	g->scene->limits_reservations = chance(g, 30);
	g->scene->preempts_across_domains = g->partitions && chance(g, 30);
}

static void sharpen_features(struct generator *g)
{
	struct scene *scene = g->scene;
	uint32_t draw = scene_hash(scene->seed, -50, 0) % (2 * NO_FOCUS + 3);

	g->focus = draw < NO_FOCUS ? (enum focus)draw : NO_FOCUS;
	if (g->focus == NO_FOCUS)
		return;
	g->selectors = g->anti_affinity = g->volumes = g->rdma = g->hidden = 0;
	g->unlent = g->focus < ON_GROUPS ? 60 : 0;
	g->partitions = g->focus == ON_ISOLATION ? 50 : 0;
	scene->has_mig_pool = g->focus == ON_LAYOUTS;
	scene->evicts = scene->evicts || g->focus >= ON_GROUPS;
	if (g->focus == ON_MODELS) {
		scene->has_node_pool = scene_hash(scene->seed, -50, 1) % 4 == 0;
		g->models = 50;
		g->selectors = 50;
		g->mixed_units = 70;
	} else if (g->focus == ON_ISOLATION) {
		g->isolation = 30;
	} else if (g->focus == ON_LAYOUTS) {
		g->partitions = 100;
		g->mixed_units = 70;
	} else if (g->focus == ON_GROUPS) {
		g->groups = 70;
	}
}

static void add_node(struct generator *g, struct node_spec *node)
{
	node->exists = 1;
	node->gpus = chance(g, 80) ? g->node_gpus : PICK(g, 2, 4, 8);
	node->hardware = chance(g, g->models) ? A100 : H100;
	if (chance(g, g->partitions)) {
		node->hardware = PICK(g, H100_1G, H100_3G, L40S_SHARED, L40S_SHARED);
		node->gpus = between(g, 1, 2);
		if (g->focus == ON_LAYOUTS)
			node->hardware = PICK(g, H100_1G, H100_3G);
		if (g->focus == ON_ISOLATION && node->hardware == L40S_SHARED)
			node->gpus = g->node_gpus;
	}
	node->zone = between(g, 0, 1);
	node->rdma = g->rdma ? PICK(g, 0, 1, 2) : 0;
	node->is_in_pool = g->scene->has_node_pool && chance(g, 45);
	g->unpromised_gpus += node->gpus;
}

static void add_guarantee(struct generator *g, struct limit_spec *limit)
{
	int gpus = PICK(g, g->node_gpus / 2, g->node_gpus, g->node_gpus, 2 * g->node_gpus);

	if (g->focus == ON_GROUPS)
		gpus = 2 * g->node_gpus;
	gpus *= 1 + g->n_nodes / (SMALL_CLUSTER + 1);
	gpus = gpus < g->unpromised_gpus ? gpus : g->unpromised_gpus;
	g->unpromised_gpus -= gpus;
	limit->guaranteed = limit->unit == COMPUTE_SLICES ? 7 * gpus : gpus;
	if (chance(g, g->unlent))
		limit->unlent = chance(g, 60) ? limit->guaranteed : limit->guaranteed / 2;
}

static void add_limit(struct generator *g, struct limit_spec *limit, bool is_guaranteed)
{
	limit->exists = 1;
	if (chance(g, g->mixed_units)) {
		limit->unit = g->partitions ? between(g, EQUIVALENTS, UNIT_3G)
					    : between(g, EQUIVALENTS, UNIT_GPU);
		if (g->focus == ON_LAYOUTS)
			limit->unit = PICK(g, UNIT_1G, UNIT_3G, UNIT_3G);
		if (g->focus == ON_MODELS)
			limit->unit = PICK(g, EQUIVALENTS, EQUIVALENTS, limit->unit);
		limit->model = limit->unit <= UNIT_GPU ? PICK(g, 0, 0, MODEL_H100, MODEL_A100) : 0;
		limit->is_for_pool = g->scene->has_node_pool && chance(g, 40);
	}
	limit->has_guarantee = is_guaranteed || chance(g, 85);
	if (is_guaranteed)
		add_guarantee(g, limit);
	limit->is_capped = !limit->has_guarantee || chance(g, is_guaranteed ? 60 : 20);
	if (limit->is_capped && (!is_guaranteed || chance(g, 25)))
		limit->headroom = g->node_gpus * between(g, 1, 2);
	if (limit->unit == COMPUTE_SLICES)
		limit->headroom *= 7;
}

static void add_tenant(struct generator *g, int index)
{
	struct tenant_spec *tenant = &g->scene->tenants[index];
	struct limit_spec *limits = tenant->limits;
	bool is_guaranteed = index == 0 || (index > 1 && chance(g, g->focus < ON_GROUPS ? 90 : 55));

	tenant->exists = 1;
	tenant->joins_first_domain = index > 0 && g->partitions && chance(g, 20);
	tenant->isolation = chance(g, g->isolation) ? between(g, LEVEL_CARD, LEVEL_NODE) : 0;
	tenant->is_barred_from_pool = index > 0 && g->scene->has_node_pool && chance(g, 50);
	if (is_guaranteed || chance(g, 88))
		add_limit(g, &limits[0], is_guaranteed);
	if (chance(g, g->mixed_units / 2))
		add_limit(g, &limits[1], is_guaranteed);
	if (limits[0].unit == limits[1].unit && limits[0].model == limits[1].model &&
	    limits[0].is_for_pool == limits[1].is_for_pool)
		limits[1] = (struct limit_spec){0};
}

static void choose_request(struct generator *g, struct workload_spec *workload)
{
	int gpus = g->node_gpus;

	workload->amount = PICK(g, 1, 1, gpus / 2, gpus / 2, gpus, gpus);
	if (chance(g, g->partitions)) {
		workload->resource = between(g, MIG_1G, g->focus == ON_LAYOUTS ? MIG_3G : SHARED);
		workload->amount = PICK(g, 1, 1, 2, workload->resource == MIG_3G ? 2 : 4);
	}
	workload->cpus = chance(g, g->cpus) ? PICK(g, 24, 40, 56) : 0;
	if (chance(g, g->cpus / 2)) {
		workload->resource = NO_GPU;
		workload->amount = 0;
		workload->cpus = PICK(g, 16, 40);
	}
	workload->rdma = chance(g, g->rdma);
	workload->has_refused_resize = chance(g, g->cpus / 3);
}

static void choose_controller(struct generator *g, struct workload_spec *workload)
{
	workload->controller = PICK(g, BARE_PODS, JOB, JOB, JOB, DEPLOYMENT, STATEFUL_SET);
	workload->replicas = PICK(g, 1, 1, 1, 2, 2, 3);
	if (workload->resource != NO_GPU && chance(g, g->groups)) {
		workload->grouping = workload->controller == BARE_PODS
					 ? BY_LABEL
					 : between(g, BY_CONTROLLER, BY_LABEL);
		workload->replicas = PICK(g, 2, 2, 2, 3, MAX_MEMBERS);
		workload->topology = PICK(g, 0, 0, 0, 0, BY_ZONE, BY_ZONE, BY_HOST);
		workload->absent_members = chance(g, g->scene->has_mig_pool ? 30 : 4);
	} else if (workload->resource != NO_GPU && chance(g, g->streams)) {
		workload->controller = STREAM;
		workload->replicas = between(g, 2, 4);
		workload->amount = chance(g, 70) ? 1 : workload->amount;
	}
	if (workload->grouping == BY_LABEL && chance(g, g->unlike)) {
		workload->first_amount = PICK(g, 0, 1, g->node_gpus / 2, g->node_gpus);
		workload->first_selector = between(g, ANY_NODE, ON_A100);
	}
	if (workload->controller == DEPLOYMENT || workload->controller == STATEFUL_SET ||
	    (workload->controller != STREAM && chance(g, 40)))
		return;
	workload->duration_s = between(g, 30, workload->controller == STREAM ? 120 : 200);
	workload->skew_s = PICK(g, 0, 17, 60);
	workload->is_collected = chance(g, 25);
}

static void choose_constraints(struct generator *g, struct workload_spec *workload)
{
	if (chance(g, g->selectors))
		workload->selector = g->focus == ON_MODELS ? between(g, ON_H100, ON_A100)
							   : between(g, IN_ZONE_A, MISTYPED);
	if (chance(g, g->anti_affinity)) {
		workload->anti_affinity = between(g, BY_ZONE, BY_HOST);
		workload->avoids_next = chance(g, 45);
	}
	if (chance(g, g->hidden))
		workload->hidden_nodes = between(g, 1, (1 << g->n_nodes) - 1);
	if (workload->controller == STREAM || !chance(g, g->volumes))
		return;
	workload->volume = PICK(g, NFS, ONE_ZONAL, ONE_ZONAL, EACH_ZONAL, EACH_LOCAL, EACH_LOCAL,
				EACH_UNBOUND, MISSING_CLAIM, LAST_MISSING);
	workload->volume_at = between(g, 0, g->n_nodes - 1);
	workload->volume_step = PICK(g, 0, 1, 1, 1);
	if (workload->volume == MISSING_CLAIM && !workload->grouping && chance(g, 40))
		workload->replicas = MAX_REPLICAS;
}

/* The first workloads fill the cluster, mostly with a borrower's pods. */
static void add_workload(struct generator *g, int index)
{
	struct workload_spec *workload = &g->scene->workloads[index];
	bool is_early = index < g->n_workloads / 2;

	workload->exists = 1;
	workload->tenant = chance(g, 45) ? is_early : between(g, 0, g->n_tenants - 1);
	workload->arrival_s = is_early ? between(g, 0, 8) : between(g, 10, 90);
	workload->grace_s = PICK(g, 0, 10, 10, 30, 30, 90);
	choose_request(g, workload);
	choose_controller(g, workload);
	if (g->n_nodes > SMALL_CLUSTER && !workload->grouping)
		workload->replicas = at_most(workload->replicas * g->n_nodes / 3, MAX_REPLICAS);
	choose_constraints(g, workload);
	if (workload->resource != NO_GPU && chance(g, g->priorities))
		workload->priority = PICK(g, 100, 100, 200);
	workload->hangs = chance(g, g->obstacles);
	workload->has_budget = chance(g, g->obstacles / 3);
	workload->refuses_eviction = chance(g, g->obstacles / 3);
}

/* Of two at random, the one whose loss matters more. */
static int choose_workload(struct generator *g)
{
	int first = between(g, 0, g->n_workloads - 1);
	int second = between(g, 0, g->n_workloads - 1);
	const struct workload_spec *workload = &g->scene->workloads[first];

	return workload->hangs || workload->grouping ? first : second;
}

static void add_fault(struct generator *g, struct fault_spec *fault)
{
	fault->exists = 1;
	fault->kind = chance(g, 45)
			  ? PICK(g, DELETE_POD, DELETE_POD, DELETE_POD, DELETE_WORKLOAD, GRANT)
			  : between(g, 0, RESTART);
	fault->at_s = between(g, 5, 130);
	if (fault->kind <= FORCE_DELETE) {
		fault->target = choose_workload(g);
		fault->amount = between(g, 0, 1) % g->scene->workloads[fault->target].replicas;
		fault->at_s = g->scene->workloads[fault->target].arrival_s + between(g, 2, 70);
	} else if (fault->kind <= LOSE_NODE) {
		fault->target = between(g, 0, g->n_nodes - 1);
		fault->for_s = chance(g, 55) ? 0 : between(g, 10, 120);
	} else if (fault->kind <= GRANT) {
		fault->target = between(g, 0, g->n_tenants - 1);
		fault->amount = g->node_gpus * between(g, fault->kind == GRANT, 2);
		fault->for_s = fault->kind == GRANT ? between(g, 15, 80) : 0;
	} else {
		fault->for_s = between(g, 1, 20);
	}
}

/* A stream of small pods with a deadline, a pod that needs a whole node, and a long pod on each
 * node. The draws are its own. */
static void add_backfill(struct generator *g)
{
	struct workload_spec *added = &g->scene->workloads[FORGER - 3];

	g->n_draws = 1000000;
	if (!chance(g, 12) || added->exists)
		return;
	for (struct workload_spec *other = g->scene->workloads; other < added; other++) {
		if (other->exists && other->controller <= JOB && !other->hangs && chance(g, 20))
			other->deadline_s = between(g, 10, 60);
	}
	added[0] =
	    (struct workload_spec){.exists = 1, .tenant = 1, .controller = STREAM, .amount = 1};
	added[0].replicas = between(g, 3, 8);
	added[0].arrival_s = between(g, 10, 60);
	added[0].duration_s = between(g, 15, 60);
	added[0].skew_s = PICK(g, 3, 7);
	added[0].grace_s = PICK(g, 0, 0, 10, 30);
	added[0].deadline_s = PICK(g, 29, 29, 39, 39, 90);
	added[1] = (struct workload_spec){.exists = 1, .controller = JOB, .amount = g->node_gpus};
	added[1].replicas = between(g, 1, 2);
	added[1].grouping = added[1].replicas > 1 ? BY_LABEL : NO_GROUP;
	added[1].arrival_s = between(g, 5, 20);
	added[2] = (struct workload_spec){.exists = 1, .tenant = 1, .controller = JOB, .amount = 1};
	added[2].replicas = at_most(g->n_nodes, MAX_REPLICAS);
	added[2].anti_affinity = BY_HOST;
	added[2].duration_s = between(g, 40, 100);
	g->scene->evicts = g->scene->evicts && chance(g, 50);
}

#define FAIR_SHARE_DRAWS 4100000 /* a stream of its own, so that other scenes stay as they are */

/* Two tenants each want the whole cluster, one of them first. */
static void add_rivals(struct generator *g)
{
	struct scene *scene = g->scene;

	g->n_draws = FAIR_SHARE_DRAWS;
	scene->shares_fairly =
	    scene->evicts && !scene->workloads[FORGER - 1].exists && chance(g, 20);
	if (!scene->shares_fairly)
		return;
	if (g->n_tenants < MAX_TENANTS)
		scene->tenants[g->n_tenants++].exists = 1;
	for (int i = 0; i < g->n_tenants; i++)
		scene->tenants[i].extra_weight = PICK(g, 0, 0, 0, 1, 2);
	for (int i = 0; i < 2; i++) {
		struct workload_spec *rival = &scene->workloads[FORGER - 1 - i];

		*rival = (struct workload_spec){.exists = 1, .controller = DEPLOYMENT};
		rival->tenant = i == 0 ? 1 : g->n_tenants - 1;
		rival->amount = PICK(g, 1, 1, g->node_gpus / 2);
		rival->replicas = between(g, 2, 8);
		rival->arrival_s = i == 0 ? 0 : between(g, 10, 90);
		rival->grace_s = PICK(g, 0, 10, 30);
	}
}

#define SUBTENANT_DRAWS 420000 /* likewise */

static void add_subtenants(struct generator *g)
{
	g->n_draws = SUBTENANT_DRAWS;
	if (between(g, 0, 7) != 0)
		return;
	for (int i = 0; i < g->n_tenants; i++) {
		struct tenant_spec *tenant = &g->scene->tenants[i];

		tenant->division = PICK(g, BY_USER, BY_USER, BY_USER, ISOLATED);
		tenant->subtenant_ceiling = PICK(g, 0, 1, 2, 2, g->node_gpus, g->node_gpus);
		tenant->first_user_ceiling = PICK(g, 0, 0, 1, 2 * g->node_gpus);
	}
	for (int i = 0; i < FORGER; i++)
		g->scene->workloads[i].user = g->scene->workloads[i].exists ? between(g, 0, 2) : 0;
}

#define PROTECTION_DRAWS 5700000 /* likewise */

static void add_bands(struct generator *g)
{
	for (struct band_spec *band = g->scene->bands; band < g->scene->bands + MAX_BANDS; band++) {
		band->exists = 1;
		band->forbids_borrowing = chance(g, 35);
		band->is_unreclaimable = chance(g, band->forbids_borrowing ? 60 : 15);
		band->min_runtime_s = PICK(g, 0, 0, 0, 20, 60, 36000);
	}
}

/* What keeps reclaim from a borrower. */
static void add_protection(struct generator *g)
{
	struct scene *scene = g->scene;
	int budgets;

	g->n_draws = PROTECTION_DRAWS;
	budgets = feature(g, g->focus == ON_PROTECTION ? 60 : 8, 50);
	for (int i = 0; i < g->n_workloads; i++) {
		if (chance(g, budgets)) {
			scene->workloads[i].has_budget = 1;
			scene->workloads[i].may_lose = chance(g, 35);
		}
	}
	if (chance(g, g->focus == ON_PROTECTION ? 60 : 8))
		add_bands(g);
	scene->reclaim_after_s = scene->evicts && chance(g, 6) ? 20 : 0;
	scene->protects_same_unit = !scene->shares_fairly && chance(g, 3);
	scene->reclaims_surplus = scene->evicts && chance(g, 30);
}

/* A small leader starts alone, and its tenant labels later pods as the workers. */
static void add_forger(struct generator *g)
{
	struct workload_spec *forger = &g->scene->workloads[FORGER];

	*forger = (struct workload_spec){.exists = 1,
					 .tenant = 1,
					 .grouping = AS_REPLICA,
					 .awaits_leader = 1,
					 .first_amount = 1};
	forger->replicas = between(g, 2, MAX_MEMBERS);
	forger->absent_members = PICK(g, 0, 900);
	forger->amount = PICK(g, 1, g->node_gpus / 2, g->node_gpus - 1, g->node_gpus);
	forger->late_s = between(g, 10, 45);
}

/* One on each of the first nodes. */
static void add_static_pods(struct generator *g)
{
	struct workload_spec *pods = &g->scene->workloads[STATIC_PODS];

	*pods = (struct workload_spec){.exists = 1, .controller = KUBELET, .resource = NO_GPU};
	pods->replicas = between(g, 1, at_most(g->n_nodes, MAX_REPLICAS));
	pods->cpus = PICK(g, 0, 8, 24);
}

static void add_probes(struct generator *g)
{
	struct scene *scene = g->scene;
	struct fault_spec *grant = &scene->faults[MAX_FAULTS - 1];

	scene->probes_small = 1;
	scene->probes_node = chance(g, 50);
	scene->probes_stop = chance(g, 6) ? between(g, SUSPENDED, BUDGET_SPENT) : NOT_STOPPED;
	if (g->unpromised_gpus == 0 || !chance(g, 20))
		return;
	*grant = (struct fault_spec){.exists = 1, .kind = GRANT};
	grant->at_s = PICK(g, 1, 1, 40);
	grant->target = between(g, 0, g->n_tenants - 1);
	grant->amount = at_most(g->node_gpus, g->unpromised_gpus);
}

static bool is_plain(const struct limit_spec *limit)
{
	return limit->exists && limit->unit == EQUIVALENTS && !limit->model && !limit->is_for_pool;
}

/* A tenant lends nothing and stays away, so that its first pod is the probe. */
static void add_keeper(struct generator *g)
{
	struct scene *scene = g->scene;
	int keeper = g->focus <= ON_MODELS ? 2 : 0;
	struct limit_spec *limit = &scene->tenants[keeper].limits[0];

	if (!limit->has_guarantee)
		return;
	if (g->focus == ON_MODELS && limit->unit == EQUIVALENTS && chance(g, 60) &&
	    !is_plain(&limit[1]))
		limit->model = limit->is_for_pool = 0;
	if (g->focus != ON_LAYOUTS && is_plain(limit)) {
		int more = g->unpromised_gpus - between(g, 0, at_most(1, g->unpromised_gpus));

		limit->guaranteed += more;
		g->unpromised_gpus -= more;
	}
	limit->unlent = limit->guaranteed - (g->focus == ON_ISOLATION && limit->guaranteed > 1);
	if (g->focus == ON_LENDERS)
		scene->tenants[0].limits[0].unlent = 0;
	for (int i = 0; i < MAX_WORKLOADS; i++) {
		if (scene->workloads[i].tenant == keeper && scene->workloads[i].exists)
			scene->workloads[i].tenant = keeper ? 0 : 1;
	}
}

/* Pods that ask for a good part of the cluster. Those of tenant 1 come first. */
static void add_greedy_workload(struct generator *g, struct workload_spec *workload, int tenant)
{
	static const int offered[] = {
	    [H100_1G] = MIG_1G, [H100_3G] = MIG_3G, [L40S_SHARED] = SHARED};
	int gpus = g->node_gpus;

	*workload = (struct workload_spec){.exists = 1, .tenant = tenant};
	workload->controller = PICK(g, BARE_PODS, JOB, JOB, DEPLOYMENT);
	workload->resource = offered[g->scene->nodes[between(g, 0, g->n_nodes - 1)].hardware];
	workload->amount = workload->resource == GPU ? PICK(g, 1, gpus / 2) : 1;
	workload->replicas =
	    between(g, 1, at_most(g->n_nodes * gpus / workload->amount, MAX_REPLICAS));
	workload->arrival_s = tenant == 1 ? 0 : between(g, 10, 60);
	workload->selector = g->focus == ON_MODELS ? PICK(g, 0, ON_H100, ON_A100) : 0;
	workload->has_budget = g->focus == ON_PROTECTION && chance(g, 40);
	if (tenant == 1 && g->scene->workloads[FORGER].exists && workload->controller == JOB) {
		workload->duration_s = between(g, 50, 90);
		workload->skew_s = 17;
	}
	if (g->focus == ON_GROUPS && chance(g, 70)) {
		workload->grouping = BY_LABEL;
		workload->amount = gpus;
		workload->replicas = 2;
	}
}

/* They take the place of the last workloads. */
static void add_greed(struct generator *g)
{
	struct scene *scene = g->scene;

	if (chance(g, 50))
		scene->tenants[1].limits[0] = scene->tenants[1].limits[1] = (struct limit_spec){0};
	for (int i = between(g, 0, 3); i < FORGER; i++)
		scene->workloads[i] = (struct workload_spec){0};
	add_greedy_workload(g, &scene->workloads[FORGER - 3], 1);
	add_greedy_workload(g, &scene->workloads[FORGER - 2], 1);
	if (g->focus != ON_PROTECTION)
		add_greedy_workload(g, &scene->workloads[FORGER - 1], 0);
}

#define LATER_DRAWS 5800000 /* likewise */

static void add_later_features(struct generator *g)
{
	g->n_draws = LATER_DRAWS;
	g->scene->applies_layouts = g->scene->has_mig_pool && chance(g, 75);
	if (chance(g, g->scene->evicts ? 4 : 25))
		add_forger(g);
	if ((g->focus != NO_FOCUS || g->scene->workloads[FORGER].exists) && chance(g, 60))
		add_greed(g);
	if (chance(g, g->cpus ? 40 : 3))
		add_static_pods(g);
	if (g->focus < ON_GROUPS && chance(g, 65))
		add_keeper(g);
	add_probes(g);
}

#define NOMINATION_DRAWS 4300000 /* likewise */

static void add_affinities(struct generator *g)
{
	for (int i = 0; i < FORGER; i++) {
		struct workload_spec *workload = &g->scene->workloads[i];

		workload->by_affinity = workload->topology && between(g, 0, 7) == 0;
		workload->has_leader =
		    workload->by_affinity && scene_hash(g->scene->seed, -42, i) % 2;
	}
}

static void choose_sizes(struct generator *g)
{
	g->n_nodes = PICK(g, 1, 2, 2, 2, 3, 3, 3, 4, SMALL_CLUSTER);
	if (scene_hash(g->scene->seed, -51, 0) % 40 == 0)
		g->n_nodes = between(g, SMALL_CLUSTER + 1, MAX_NODES);
	if (g->focus == ON_GROUPS && g->n_nodes < 3)
		g->n_nodes = 3;
	g->n_tenants = PICK(g, 2, 2, 3, 3, MAX_TENANTS);
	if (g->focus <= ON_MODELS)
		g->n_tenants = between(g, 3, MAX_TENANTS);
	g->n_workloads = between(g, 3, at_most(g->n_nodes + 5, FORGER));
	g->node_gpus = PICK(g, 2, 4, 4, 8);
}

#define OVERLOAD_DRAWS 6100000 /* likewise */

/* The API server is slow from about the time at which a workload arrives. */
static void add_overload(struct generator *g)
{
	struct scene *scene = g->scene;
	struct fault_spec *fault = &scene->faults[MAX_FAULTS - 2];

	g->n_draws = OVERLOAD_DRAWS;
	scene->gate_depth = scene->has_gate ? PICK(g, 0, 0, 1, 2) : 0;
	if (fault->exists || !chance(g, 12))
		return;
	*fault = (struct fault_spec){.exists = 1, .kind = SLOW_API};
	fault->at_s = 1 + scene->workloads[choose_workload(g)].arrival_s;
	fault->amount = PICK(g, 5, 10, 20, 30);
	fault->for_s = between(g, 30, 150);
}

void scene_generate(int seed, struct scene *ret_scene)
{
	struct generator generator = {.scene = ret_scene};
	struct generator *g = &generator;

	memset(ret_scene, 0, sizeof *ret_scene);
	ret_scene->seed = seed;
	if (scene_make_busy(ret_scene) || scene_make_mixed(ret_scene) ||
	    scene_make_whole(ret_scene) || scene_make_rollouts(ret_scene))
		return;
	choose_features(g);
	sharpen_features(g);
	choose_sizes(g);
	for (int i = 0; i < g->n_nodes; i++)
		add_node(g, &ret_scene->nodes[i]);
	for (int i = 0; i < g->n_tenants; i++)
		add_tenant(g, i);
	for (int i = 0; i < g->n_workloads; i++)
		add_workload(g, i);
	for (int i = PICK(g, 0, 1, 1, 2, 2, 3, MAX_FAULTS - 1); i > 0; i--)
		add_fault(g, &ret_scene->faults[i - 1]);
	add_backfill(g);
	add_rivals(g);
	add_subtenants(g);
	g->n_draws = NOMINATION_DRAWS;
	ret_scene->nominates_turns = between(g, 0, 7) == 0;
	add_affinities(g);
	scene_infer_groups(ret_scene);
	add_protection(g);
	add_later_features(g);
	add_overload(g);
	scene_add_jobs(ret_scene);
	scene_add_dra(ret_scene);
	scene_add_operators(ret_scene);
}
