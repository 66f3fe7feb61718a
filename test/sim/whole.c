/* whole.c - scenes in which slices and replicas have the name of whole GPUs, and jobs select none.
 *
 * Each is a scene of another range, moved to the MIG strategy single. */
#include "rules.h"

#define FIRST_SEED      11000001
#define FIRST_BUSY_SEED 11900001
#define LAST_SEED       12000000

/* --- scenes ----------------------------------------------------------------------------------- */

static int find_original(int seed)
{
	static const int ranges[] = {0, 0, 2000000, 4000000, 7000000};

	if (seed >= FIRST_BUSY_SEED)
		return 8100001 + seed - FIRST_BUSY_SEED;
	return ranges[seed % 5] + 1 + (seed - FIRST_SEED) % 900000;
}

/* A unit names the kind of device, and so has no model or node pool. */
static void convert_limits(struct tenant_spec *tenant)
{
	for (struct limit_spec *limit = tenant->limits; limit < tenant->limits + MAX_LIMITS;
	     limit++) {
		if (limit->model == MODEL_A100)
			*limit = (struct limit_spec){0};
		if (limit->unit < UNIT_GPU || limit->unit == UNIT_SHARED)
			continue;
		limit->model = MODEL_H100;
		limit->is_for_pool = 0;
		for (const struct limit_spec *other = tenant->limits; other < limit; other++) {
			if (other->exists && other->unit == limit->unit)
				*limit = (struct limit_spec){0};
		}
	}
}

/* The A100s become slices, and so does a new node unless the scene is busy. */
static void convert_nodes(struct scene *scene)
{
	int n = 0;

	for (; n < MAX_NODES && scene->nodes[n].exists; n++) {
		if (scene->nodes[n].hardware == A100)
			scene->nodes[n].hardware = H100_3G;
	}
	if (n < MAX_NODES && !scene->calm_s)
		scene->nodes[n] = (struct node_spec){.exists = 1, .hardware = H100_1G, .gpus = 2};
}

bool scene_make_whole(struct scene *scene)
{
	int seed = scene->seed;

	if (seed < FIRST_SEED || seed > LAST_SEED)
		return false;
	scene_generate(find_original(seed), scene);
	scene->seed = seed;
	scene->is_mig_single = scene->omits_selectors = 1;
	scene->has_mig_pool = scene->applies_layouts = 0;
	convert_nodes(scene);
	for (int i = 0; i < MAX_TENANTS; i++)
		convert_limits(&scene->tenants[i]);
	for (struct workload_spec *spec = scene->workloads; spec < scene->workloads + MAX_WORKLOADS;
	     spec++) {
		if (spec->resource <= MIG_3G)
			spec->selector = spec->first_selector = spec->selects_pool = 0;
	}
	return true;
}

/* --- the promise ------------------------------------------------------------------------------ */

bool omits_selector(const struct pod *pod)
{
	return world.scene->omits_selectors && pod->spec->resource == GPU &&
	       (pod->amount > 1 || is_grouped(pod->spec));
}

bool accepts_replicas(const struct pod *pod)
{
	return world.scene->disguises &&
	       (pod->spec->resource == SHARED || (omits_selector(pod) && pod->amount > 1));
}

int resource_on(const struct pod *pod, int node)
{
	for (int resource = MIG_1G; resource <= SHARED && omits_selector(pod); resource++) {
		if (node_capacity(node, resource) && resource_name(resource) == resource_name(GPU))
			return resource;
	}
	return pod->spec->resource;
}

void check_whole_gpus(const struct pod *pod, int node, const char *deed)
{
	if (resource_on(pod, node) != pod->spec->resource)
		violate("not-whole", pod, "needs whole GPUs, but %s n%d", deed, node);
}
