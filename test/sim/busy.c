/* busy.c - a full site with bursts of services, jobs, notebooks and everyday incidents.
 *
 * All its times are multiples of its usual grace period. A small site has only endless Jobs. */
#include "busy.h"

#include "world.h"

#define FIRST_SEED 8000001
#define LAST_SEED  9000000
#define PERIODS    20 /* until arrivals stop */
#define TAIL       5  /* periods from then to the scene's end */
#define POOL_GPUS  2
#define GUEST      (MAX_TENANTS - 1) /* it has no guarantee */

#define FIRST_SMALL_SEED 10000001
#define LAST_SMALL_SEED  11000000
#define SLOW_GRACE_S     300

#define SPACED_SEEDS    100000 /* The last seeds of each range space their evictions. */
#define EVICTION_GAP_MS 1500   /* A controller replaces a pod sooner. */

#define PICK(maker, ...)                                                                           \
	((const int[]){                                                                            \
	    __VA_ARGS__}[between(maker, 1, sizeof((int[]){__VA_ARGS__}) / sizeof(int)) - 1])

enum { LOW = 0, NORMAL = 100, HIGH = 200 };

struct maker {
	struct scene *scene;
	int n_draws;
	int n_nodes;
	int n_workloads;
	int whole_gpus;
	int grace_s;
};

static int between(struct maker *maker, int least, int most)
{
	return least + (int)(scene_hash(maker->scene->seed, -90, maker->n_draws++) %
			     (unsigned)(most - least + 1));
}

static int periods_s(struct maker *maker, int least, int most)
{
	return between(maker, least * maker->grace_s, most * maker->grace_s);
}

static void add_nodes(struct maker *maker, int n, enum hardware hardware, int gpus)
{
	for (int i = 0; i < n; i++)
		maker->scene->nodes[maker->n_nodes++] =
		    (struct node_spec){.exists = 1, .hardware = (int)hardware, .gpus = gpus};
}

static struct limit_spec guarantee(enum unit unit, int amount, int unlent)
{
	return (struct limit_spec){.exists = 1,
				   .unit = (int)unit,
				   .model = unit == UNIT_GPU ? MODEL_H100 : ANY_MODEL,
				   .has_guarantee = 1,
				   .guaranteed = amount,
				   .unlent = unlent};
}

static void add_tenant(struct maker *maker, int index)
{
	struct tenant_spec *tenant = &maker->scene->tenants[index];
	int gpus = maker->whole_gpus * between(maker, 18, 32) / 100;

	tenant->exists = 1;
	tenant->limits[3] = (struct limit_spec){
	    .exists = 1, .is_capped = 1, .headroom = gpus + PICK(maker, 6, 12, 24, 40)};
	if (index == GUEST)
		return;
	tenant->limits[0] = guarantee(UNIT_GPU, gpus, gpus * PICK(maker, 0, 0, 1, 2) / 4);
	tenant->limits[1] = guarantee(UNIT_3G, 4, PICK(maker, 0, 0, 2));
	if (index < 2)
		tenant->limits[2] = guarantee(UNIT_SHARED, POOL_GPUS * SHARES, POOL_GPUS * SHARES);
}

static struct workload_spec *add_workload(struct maker *maker, int arrival_s)
{
	struct workload_spec *spec = &maker->scene->workloads[maker->n_workloads++];

	*spec = (struct workload_spec){.exists = 1, .replicas = 1, .amount = 1};
	spec->arrival_s = arrival_s;
	spec->tenant = between(maker, 0, GUEST);
	spec->grace_s = maker->grace_s * between(maker, 2, 4) / 3;
	return spec;
}

static void make_job(struct maker *maker, struct workload_spec *spec)
{
	spec->controller = JOB;
	spec->is_collected = 1;
	spec->priority = PICK(maker, LOW, NORMAL);
	spec->amount = PICK(maker, 1, 1, 1, 1, 2, 2, 4, 4, 8);
	spec->replicas = spec->amount == 1 ? between(maker, 1, 5) : 1;
	spec->duration_s = periods_s(maker, 3, 16);
	spec->skew_s = periods_s(maker, 0, 1);
	if (spec->amount > 1 && between(maker, 0, 5) == 0) {
		spec->grouping = BY_CONTROLLER;
		spec->replicas = 2;
		spec->skew_s = 0;
	}
	if (between(maker, 0, 5) == 0) /* its user cancels it */
		spec->lifetime_s = periods_s(maker, 1, 8);
}

static void make_burst(struct maker *maker, struct workload_spec *spec)
{
	spec->controller = DEPLOYMENT;
	spec->priority = HIGH;
	spec->tenant = PICK(maker, 0, 0, 1, 2);
	spec->resource = PICK(maker, GPU, GPU, GPU, GPU, MIG_3G, SHARED);
	spec->amount = spec->resource == GPU ? PICK(maker, 1, 1, 1, 2) : 1;
	spec->replicas = between(maker, 1, spec->resource == SHARED ? 10 : 6 / spec->amount);
	spec->pause_s = PICK(maker, 0, 0, 0, 1);
	spec->lifetime_s = periods_s(maker, 4, 14);
}

static void make_notebooks(struct maker *maker, struct workload_spec *spec)
{
	spec->controller = STATEFUL_SET;
	spec->priority = PICK(maker, LOW, NORMAL);
	spec->resource = PICK(maker, MIG_3G, MIG_3G, SHARED);
	spec->replicas = between(maker, 1, 4);
	spec->lifetime_s = periods_s(maker, 10, 30);
}

static void add_workloads(struct maker *maker)
{
	for (int gpus = 0; gpus < maker->whole_gpus;) {
		struct workload_spec *spec = add_workload(maker, periods_s(maker, 0, 1));

		make_job(maker, spec);
		gpus += spec->amount * spec->replicas;
	}
	for (int i = 0; i < maker->whole_gpus * 2 / 3 && maker->n_workloads < MAX_WORKLOADS; i++) {
		struct workload_spec *spec = add_workload(maker, periods_s(maker, 1, PERIODS - 1));
		int kind = between(maker, 0, 9);

		if (kind < 6)
			make_job(maker, spec);
		else if (kind < 9)
			make_burst(maker, spec);
		else
			make_notebooks(maker, spec);
	}
}

static void add_incident(struct maker *maker, struct fault_spec *fault)
{
	fault->exists = 1;
	fault->kind = PICK(maker, TAINT, LOSE_DEVICES, LOSE_LABELS, CORDON, DRAIN, GRANT);
	fault->at_s = periods_s(maker, 2, PERIODS - 4);
	fault->for_s = periods_s(maker, 1, 3);
	fault->target = between(maker, 0, (fault->kind == GRANT ? GUEST : maker->n_nodes) - 1);
	fault->amount = fault->kind == GRANT ? 2 : 0;
}

/* The guarantees fit on the nodes together, and the last tenant may have none. */
static void add_small_tenants(struct maker *maker, int n)
{
	int left = maker->whole_gpus;

	for (int i = 0; i < n; i++) {
		struct tenant_spec *tenant = &maker->scene->tenants[i];
		int gpus = i == n - 1 ? PICK(maker, 0, left) : between(maker, left / 3, left);

		left -= gpus;
		tenant->exists = 1;
		if (gpus > 0)
			tenant->limits[0] =
			    guarantee(UNIT_GPU, gpus, PICK(maker, 0, 0, 0, 0, 0, gpus / 2));
		if (between(maker, 0, 5) == 0)
			tenant->limits[1] = (struct limit_spec){
			    .exists = 1, .is_capped = 1, .headroom = gpus + PICK(maker, 2, 4, 8)};
	}
}

static void add_endless_job(struct maker *maker, int n_tenants, int hanging_percent)
{
	struct workload_spec *spec =
	    add_workload(maker, between(maker, 0, maker->scene->calm_s - 2));

	spec->tenant %= n_tenants;
	spec->controller = JOB;
	spec->priority = PICK(maker, LOW, NORMAL, HIGH);
	spec->amount = PICK(maker, 1, 2, 2, 4, 4, 6, 8);
	spec->replicas = between(maker, 1, maker->n_nodes > 1 ? 2 : 1);
	spec->grace_s = PICK(maker, 3, 3, 30, 30, SLOW_GRACE_S);
	spec->hangs = between(maker, 1, 100) <= hanging_percent;
}

/* Evictions go in a circle most easily if a borrower outranks a lender that fills its guarantee. */
static void favor_circles(struct maker *maker)
{
	for (int i = SMALL_WORKLOADS; i < maker->n_workloads; i++) {
		struct workload_spec *spec = &maker->scene->workloads[i];

		spec->tenant = i == SMALL_WORKLOADS;
		spec->priority = spec->tenant ? HIGH : PICK(maker, LOW, NORMAL, NORMAL);
		spec->amount = spec->priority == LOW ? PICK(maker, 1, 2) : PICK(maker, 2, 4, 4, 6);
	}
}

/* A user deletes one pod, and its Job replaces it. */
static void add_deletion(struct maker *maker, struct fault_spec *fault)
{
	const struct scene *scene = maker->scene;

	fault->exists = 1;
	fault->kind = DELETE_POD;
	fault->target = between(maker, SMALL_WORKLOADS, maker->n_workloads - 1);
	fault->at_s = between(maker, scene->workloads[fault->target].arrival_s + 2, scene->calm_s);
}

static void make_small_site(struct maker *maker)
{
	struct scene *scene = maker->scene;
	int n_tenants = between(maker, 2, 3);
	int hanging_percent = PICK(maker, 0, 0, 25, 25, 50, 100);

	scene->runs_to_rest = 1;
	scene->evicts = between(maker, 0, 5) > 0;
	scene->calm_s = PICK(maker, 40, 40, 120, 120, 400);
	scene->end_s = scene->calm_s;
	add_nodes(maker, between(maker, 1, 3), H100, 8);
	maker->whole_gpus = 8 * maker->n_nodes;
	add_small_tenants(maker, n_tenants);
	for (int i = between(maker, 4, 7); i > 0; i--)
		add_endless_job(maker, n_tenants, hanging_percent);
	if (hanging_percent == 0 && between(maker, 0, 1))
		favor_circles(maker);
	for (int i = between(maker, 0, 2); i > 0; i--)
		add_deletion(maker, &scene->faults[i - 1]);
}

static void add_checkpoints(struct maker *maker)
{
	for (int i = SMALL_WORKLOADS; i < maker->n_workloads; i++) {
		struct workload_spec *spec = &maker->scene->workloads[i];
		bool has_one = spec->controller == JOB && spec->amount > 1 && between(maker, 0, 1);

		spec->grace_s = has_one ? settings.checkpoint_s : between(maker, 20, 30);
	}
}

bool scene_make_busy(struct scene *scene)
{
	struct maker maker = {.scene = scene, .n_workloads = SMALL_WORKLOADS};

	if (scene->seed >= FIRST_SMALL_SEED && scene->seed <= LAST_SMALL_SEED) {
		scene->eviction_gap_ms =
		    scene->seed > LAST_SMALL_SEED - SPACED_SEEDS ? EVICTION_GAP_MS : 0;
		make_small_site(&maker);
		return true;
	}
	if (scene->seed < FIRST_SEED || scene->seed > LAST_SEED)
		return false;
	maker.grace_s = PICK(&maker, 3, 9, 30);
	if (settings.checkpoint_s)
		maker.grace_s = 30;
	maker.whole_gpus = 8 * between(&maker, 6, 8);
	scene->evicts = 1;
	scene->eviction_gap_ms = scene->seed > LAST_SEED - SPACED_SEEDS ? EVICTION_GAP_MS : 0;
	scene->calm_s = PERIODS * maker.grace_s;
	scene->end_s = (PERIODS + TAIL) * maker.grace_s;
	add_nodes(&maker, maker.whole_gpus / 8, H100, 8);
	add_nodes(&maker, 2, H100_3G, 4);
	add_nodes(&maker, 4, L40S_SHARED, POOL_GPUS);
	for (int i = 0; i < MAX_TENANTS; i++)
		add_tenant(&maker, i);
	add_workloads(&maker);
	for (int i = between(&maker, 1, 4); i > 0; i--)
		add_incident(&maker, &scene->faults[i - 1]);
	if (settings.checkpoint_s)
		add_checkpoints(&maker);
	return true;
}
