/* busy.c - a full site with bursts of services, jobs, notebooks and everyday incidents.
 *
 * All times are multiples of the site's usual grace period. */
#include "busy.h"

#include "world.h"

#define FIRST_SEED 8000001
#define LAST_SEED  9000000
#define PERIODS    20 /* until arrivals stop */
#define TAIL       5  /* periods from then to the scene's end */
#define POOL_GPUS  2
#define GUEST      (MAX_TENANTS - 1) /* it has no guarantee */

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

bool scene_make_busy(struct scene *scene)
{
	struct maker maker = {.scene = scene, .n_workloads = SMALL_WORKLOADS};

	if (scene->seed < FIRST_SEED || scene->seed > LAST_SEED)
		return false;
	maker.grace_s = PICK(&maker, 3, 9, 30);
	maker.whole_gpus = 8 * between(&maker, 6, 8);
	scene->evicts = 1;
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
	return true;
}
