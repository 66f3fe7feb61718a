/* scene_fields.c - prints and shrinks a scene, from tables of its fields. */
#include "scene.h"

#include <stddef.h>
#include <stdio.h>

enum use {
	NUMBER, /* printed unless it is 0, and shrunk to 0 */
	KEPT,   /* likewise printed, and never shrunk */
	COUNT,  /* always printed, and shrunk by 1, down to 1 */
	FIXED,  /* always printed, and never shrunk */
};

struct field {
	const char *name;
	size_t offset;
	enum use use;
	const char *const *values;
};

#define FIELD(type, name, use, values) {#name, offsetof(struct type, name), use, values}

static const char *const hardware[] = {"H100", "A100", "H100_1G", "H100_3G", "L40S_SHARED"};
static const char *const levels[] = {"LEVEL_MIG", "LEVEL_CARD", "LEVEL_NODE"};
static const char *const divisions[] = {"UNDIVIDED", "BY_USER", "ISOLATED"};
static const char *const units[] = {"EQUIVALENTS", "COMPUTE_SLICES", "UNIT_GPU",
				    "UNIT_1G",     "UNIT_3G",        "UNIT_SHARED"};
static const char *const models[] = {"ANY_MODEL", "MODEL_H100", "MODEL_A100", "MODEL_L40S"};
static const char *const controllers[] = {"BARE_PODS",    "JOB",    "DEPLOYMENT",
					  "STATEFUL_SET", "STREAM", "KUBELET"};
static const char *const owners[] = {"BUILT_IN", "NO_OWNER", "RAY_CLUSTER", "VIRTUAL_MACHINE"};
static const char *const stops[] = {"NOT_STOPPED", "SUSPENDED", "BUDGET_SPENT", "PRICE_MISSING"};
static const char *const resources[] = {"GPU", "MIG_1G", "MIG_3G", "SHARED", "NO_GPU"};
static const char *const groupings[] = {"NO_GROUP", "BY_CONTROLLER", "BY_LABEL", "AS_REPLICA",
					"AS_JOB_SET"};
static const char *const sources[] = {"UNSTATED", "BY_TORCHRUN", "BY_JOB"};
static const char *const topologies[] = {"NO_TOPOLOGY", "BY_ZONE", "BY_HOST"};
static const char *const selectors[] = {"ANY_NODE", "IN_ZONE_A", "IN_ZONE_B",
					"ON_H100",  "ON_A100",   "MISTYPED"};
static const char *const volumes[] = {"NO_VOLUME",     "NFS",         "ONE_ZONAL",
				      "EACH_ZONAL",    "EACH_LOCAL",  "EACH_UNBOUND",
				      "MISSING_CLAIM", "LAST_MISSING"};
static const char *const faults[] = {
    "DELETE_POD", "DELETE_WORKLOAD", "FORCE_DELETE", "CORDON",     "DRAIN",          "LOSE_NODE",
    "EDIT_QUOTA", "GRANT",           "LATE_PODS",    "LATE_NODES", "LOSE_RESPONSES", "RESTART",
    "SLOW_API",   "RENAME",          "EDIT_DOMAIN",  "TAINT",      "MOVE",           "EDIT_POOL",
    "EDIT_UNIT",  "REFUSE_DRA",      "LOSE_DEVICES", "LOSE_LABELS"};

static const struct field scene_fields[] = {
    FIELD(scene, seed, FIXED, NULL),
    FIELD(scene, evicts, NUMBER, NULL),
    FIELD(scene, has_gate, NUMBER, NULL),
    FIELD(scene, has_node_pool, NUMBER, NULL),
    FIELD(scene, has_mig_pool, NUMBER, NULL),
    FIELD(scene, limits_reservations, NUMBER, NULL),
    FIELD(scene, preempts_across_domains, NUMBER, NULL),
    FIELD(scene, shares_fairly, NUMBER, NULL),
    FIELD(scene, gate_depth, NUMBER, NULL),
    FIELD(scene, nominates_turns, NUMBER, NULL),
    FIELD(scene, applies_layouts, NUMBER, NULL),
    FIELD(scene, reclaims_surplus, NUMBER, NULL),
    FIELD(scene, disguises, NUMBER, NULL),
    FIELD(scene, is_mig_single, NUMBER, NULL),
    FIELD(scene, omits_selectors, NUMBER, NULL),
    FIELD(scene, reclaim_after_s, NUMBER, NULL),
    FIELD(scene, eviction_gap_ms, NUMBER, NULL),
    FIELD(scene, scheduler_lag_ms, NUMBER, NULL),
    FIELD(scene, protects_same_unit, NUMBER, NULL),
    FIELD(scene, probes_small, NUMBER, NULL),
    FIELD(scene, probes_node, NUMBER, NULL),
    FIELD(scene, probes_stop, NUMBER, stops),
    FIELD(scene, compares_dry_runs, NUMBER, NULL),
    FIELD(scene, has_dra_gpus, NUMBER, NULL),
    FIELD(scene, has_dra_adapters, NUMBER, NULL),
    FIELD(scene, has_dra_shares, NUMBER, NULL),
    FIELD(scene, has_vgpus, NUMBER, NULL),
    FIELD(scene, has_own_class, NUMBER, NULL),
    FIELD(scene, calm_s, KEPT, NULL),
    FIELD(scene, end_s, KEPT, NULL),
    FIELD(scene, runs_to_rest, KEPT, NULL),
    FIELD(scene, max_evictions, KEPT, NULL),
    {0},
};

static const struct field band_fields[] = {
    FIELD(band_spec, forbids_borrowing, NUMBER, NULL),
    FIELD(band_spec, is_unreclaimable, NUMBER, NULL),
    FIELD(band_spec, min_runtime_s, NUMBER, NULL),
    {0},
};

static const struct field node_fields[] = {
    FIELD(node_spec, gpus, FIXED, NULL),         FIELD(node_spec, hardware, NUMBER, hardware),
    FIELD(node_spec, zone, NUMBER, NULL),        FIELD(node_spec, rdma, NUMBER, NULL),
    FIELD(node_spec, is_in_pool, NUMBER, NULL),  FIELD(node_spec, has_lost_gpu, NUMBER, NULL),
    FIELD(node_spec, n_unoffered, NUMBER, NULL), {0},
};

static const struct field tenant_fields[] = {
    FIELD(tenant_spec, joins_first_domain, NUMBER, NULL),
    FIELD(tenant_spec, isolation, NUMBER, levels),
    FIELD(tenant_spec, is_barred_from_pool, NUMBER, NULL),
    FIELD(tenant_spec, extra_weight, NUMBER, NULL),
    FIELD(tenant_spec, division, NUMBER, divisions),
    FIELD(tenant_spec, subtenant_ceiling, NUMBER, NULL),
    FIELD(tenant_spec, first_user_ceiling, NUMBER, NULL),
    {0},
};

static const struct field limit_fields[] = {
    FIELD(limit_spec, unit, NUMBER, units),
    FIELD(limit_spec, model, NUMBER, models),
    FIELD(limit_spec, is_for_pool, NUMBER, NULL),
    FIELD(limit_spec, has_guarantee, FIXED, NULL),
    FIELD(limit_spec, guaranteed, NUMBER, NULL),
    FIELD(limit_spec, unlent, NUMBER, NULL),
    FIELD(limit_spec, is_capped, NUMBER, NULL),
    FIELD(limit_spec, headroom, NUMBER, NULL),
    {0},
};

/* What may be shrunk of a busy scene's limits. */
static const struct field amount_fields[] = {
    FIELD(limit_spec, unlent, NUMBER, NULL),
    {0},
};

static const struct field workload_fields[] = {
    FIELD(workload_spec, tenant, FIXED, NULL),
    FIELD(workload_spec, replicas, COUNT, NULL),
    FIELD(workload_spec, amount, COUNT, NULL),
    FIELD(workload_spec, resource, NUMBER, resources),
    FIELD(workload_spec, controller, NUMBER, controllers),
    FIELD(workload_spec, owner, NUMBER, owners),
    FIELD(workload_spec, arrival_s, NUMBER, NULL),
    FIELD(workload_spec, duration_s, NUMBER, NULL),
    FIELD(workload_spec, skew_s, NUMBER, NULL),
    FIELD(workload_spec, grace_s, NUMBER, NULL),
    FIELD(workload_spec, deadline_s, NUMBER, NULL),
    FIELD(workload_spec, cpus, NUMBER, NULL),
    FIELD(workload_spec, rdma, NUMBER, NULL),
    FIELD(workload_spec, priority, NUMBER, NULL),
    FIELD(workload_spec, late_s, NUMBER, NULL),
    FIELD(workload_spec, awaits_leader, NUMBER, NULL),
    FIELD(workload_spec, grouping, NUMBER, groupings),
    FIELD(workload_spec, topology, NUMBER, topologies),
    FIELD(workload_spec, by_affinity, NUMBER, NULL),
    FIELD(workload_spec, has_leader, NUMBER, NULL),
    FIELD(workload_spec, absent_members, NUMBER, NULL),
    FIELD(workload_spec, first_amount, NUMBER, NULL),
    FIELD(workload_spec, first_selector, NUMBER, selectors),
    FIELD(workload_spec, selector, NUMBER, selectors),
    FIELD(workload_spec, anti_affinity, NUMBER, topologies),
    FIELD(workload_spec, avoids_next, NUMBER, NULL),
    FIELD(workload_spec, volume, NUMBER, volumes),
    FIELD(workload_spec, volume_at, NUMBER, NULL),
    FIELD(workload_spec, volume_step, NUMBER, NULL),
    FIELD(workload_spec, hidden_nodes, NUMBER, NULL),
    FIELD(workload_spec, may_lose, NUMBER, NULL),
    FIELD(workload_spec, has_budget, NUMBER, NULL),
    FIELD(workload_spec, refuses_eviction, NUMBER, NULL),
    FIELD(workload_spec, hangs, NUMBER, NULL),
    FIELD(workload_spec, is_collected, NUMBER, NULL),
    FIELD(workload_spec, has_refused_resize, NUMBER, NULL),
    FIELD(workload_spec, user, NUMBER, NULL),
    FIELD(workload_spec, size_source, NUMBER, sources),
    FIELD(workload_spec, pause_s, NUMBER, NULL),
    FIELD(workload_spec, replaces_late, NUMBER, NULL),
    FIELD(workload_spec, stops_in_turn, NUMBER, NULL),
    FIELD(workload_spec, rejecting_nodes, NUMBER, NULL),
    FIELD(workload_spec, lifetime_s, NUMBER, NULL),
    FIELD(workload_spec, n_rollouts, NUMBER, NULL),
    FIELD(workload_spec, rollout_s, KEPT, NULL),
    FIELD(workload_spec, max_surge, KEPT, NULL),
    FIELD(workload_spec, max_unavailable, KEPT, NULL),
    FIELD(workload_spec, load_s, NUMBER, NULL),
    FIELD(workload_spec, unused_grace_s, NUMBER, NULL),
    FIELD(workload_spec, deletion_lag_ms, NUMBER, NULL),
    FIELD(workload_spec, is_spared, KEPT, NULL),
    FIELD(workload_spec, max_wait_s, KEPT, NULL),
    {0},
};

/* What may be shrunk of the static pods. */
static const struct field static_fields[] = {
    FIELD(workload_spec, replicas, COUNT, NULL),
    FIELD(workload_spec, cpus, NUMBER, NULL),
    {0},
};

static const struct field fault_fields[] = {
    FIELD(fault_spec, kind, FIXED, faults), FIELD(fault_spec, at_s, FIXED, NULL),
    FIELD(fault_spec, target, FIXED, NULL), FIELD(fault_spec, amount, NUMBER, NULL),
    FIELD(fault_spec, for_s, NUMBER, NULL), {0},
};

static void print_fields(const void *item, const struct field *fields)
{
	for (const struct field *field = fields; field->name; field++) {
		int value = ((const int *)item)[field->offset / sizeof(int)];

		if (value == 0 && field->use < COUNT)
			continue;
		if (field->values)
			printf(" .%s=%s,", field->name, field->values[value]);
		else
			printf(" .%s=%d,", field->name, value);
	}
}

/* The first field of every item says whether it exists. */
static void print_item(const char *array, int index, const void *item, const struct field *fields)
{
	if (!*(const int *)item)
		return;
	printf("  .%s[%d]={1,", array, index);
	print_fields(item, fields);
	for (int k = 0; k < MAX_LIMITS && fields == tenant_fields; k++)
		print_item("limits", k, &((const struct tenant_spec *)item)->limits[k],
			   limit_fields);
	printf(fields == limit_fields ? "}," : "},\n");
}

void scene_print_fault(const struct fault_spec *fault)
{
	print_fields(fault, fault_fields);
	printf("\n");
}

void scene_print(const struct scene *scene)
{
	printf("{");
	print_fields(scene, scene_fields);
	printf("\n");
	for (int i = 0; i < MAX_BANDS; i++)
		print_item("bands", i, &scene->bands[i], band_fields);
	for (int i = 0; i < MAX_NODES; i++)
		print_item("nodes", i, &scene->nodes[i], node_fields);
	for (int i = 0; i < MAX_TENANTS; i++)
		print_item("tenants", i, &scene->tenants[i], tenant_fields);
	for (int i = 0; i < MAX_WORKLOADS; i++)
		print_item("workloads", i, &scene->workloads[i], workload_fields);
	for (int i = 0; i < MAX_FAULTS; i++)
		print_item("faults", i, &scene->faults[i], fault_fields);
	printf("},\n");
}

struct shrinker {
	struct scene *scene;
	bool (*fails)(const struct scene *scene, void *context);
	void *context;
	bool has_shrunk;
};

static bool try_value(struct shrinker *shrinker, int *field, int value)
{
	int old = *field;

	if (old <= value)
		return false;
	*field = value;
	if (!shrinker->fails(shrinker->scene, shrinker->context)) {
		*field = old;
		return false;
	}
	shrinker->has_shrunk = true;
	return true;
}

static void shrink_fields(struct shrinker *shrinker, void *item, const struct field *fields)
{
	for (const struct field *field = fields; field->name; field++) {
		int *value = &((int *)item)[field->offset / sizeof(int)];

		if (field->use == NUMBER)
			(void)try_value(shrinker, value, 0);
		else if (field->use == COUNT && !try_value(shrinker, value, 1) && *value > 2)
			(void)try_value(shrinker, value, *value - 1);
	}
}

static void shrink_item(struct shrinker *shrinker, void *item, const struct field *fields)
{
	int *exists = item;

	if (*exists && !try_value(shrinker, exists, 0))
		shrink_fields(shrinker, item, fields);
}

static void shrink_tenant(struct shrinker *shrinker, int index)
{
	struct tenant_spec *tenant = &shrinker->scene->tenants[index];
	bool has_workload = false;
	int n_tenants = 0;

	for (int i = 0; i < MAX_WORKLOADS; i++) {
		const struct workload_spec *workload = &shrinker->scene->workloads[i];

		has_workload = has_workload || (workload->exists && workload->tenant == index);
	}
	for (int i = 0; i < MAX_TENANTS; i++)
		n_tenants += shrinker->scene->tenants[i].exists;
	if (has_workload || n_tenants == 1)
		shrink_fields(shrinker, tenant, tenant_fields);
	else
		shrink_item(shrinker, tenant, tenant_fields);
	for (int k = 0; k < MAX_LIMITS && tenant->exists; k++)
		shrink_item(shrinker, &tenant->limits[k],
			    shrinker->scene->calm_s ? amount_fields : limit_fields);
}

void scene_shrink(struct scene *scene, bool (*fails)(const struct scene *scene, void *context),
		  void *context)
{
	struct shrinker shrinker = {scene, fails, context, true};

	while (shrinker.has_shrunk) {
		shrinker.has_shrunk = false;
		for (int i = 0; i < MAX_WORKLOADS; i++)
			(void)try_value(&shrinker, &scene->workloads[i].exists, 0);
		for (int i = 0; i < MAX_FAULTS; i++)
			shrink_item(&shrinker, &scene->faults[i], fault_fields);
		for (int i = 0; i < MAX_NODES; i++)
			shrink_item(&shrinker, &scene->nodes[i], node_fields);
		for (int i = 0; i < MAX_WORKLOADS; i++)
			shrink_item(&shrinker, &scene->workloads[i],
				    i == STATIC_PODS ? static_fields : workload_fields);
		for (int i = 0; i < MAX_TENANTS; i++)
			shrink_tenant(&shrinker, i);
		for (int i = 0; i < MAX_BANDS; i++)
			shrink_item(&shrinker, &scene->bands[i], band_fields);
		shrink_fields(&shrinker, scene, scene_fields);
	}
}
