/* assess_workloads.c - finds workloads that need a change before their namespace is guarded. */
#include "assess.h"

#include <string.h>

#include "shikiri/base/sort.h"
#include "shikiri/core/pod_group.h"
#include "shikiri/core/request.h"
#include "shikiri/dryrun/manifest.h"

/* Pods with the same key make one row of the report. */
struct member {
	const char *key;
	const struct shk_pod *pod;
};

/* NULL leaves the pod out. */
typedef const char *key_fn(const struct cli_assessment *a, const struct shk_pod *pod);
typedef void row_fn(struct cli_assessment *a, const struct member *members, size_t n);

static int by_key_and_namespace(const void *left, const void *right)
{
	const struct member *a = left;
	const struct member *b = right;
	int order = strcmp(a->key, b->key);

	return order ? order : strcmp(a->pod->namespace_, b->pod->namespace_);
}

static bool is_tenants_gpu_pod(const struct cli_assessment *a, const struct shk_pod *pod)
{
	const struct shk_identity identity =
	    shk_tenancy_identify(a->view->tenancy, a->view->policy, pod->namespace_, "", a->arena);

	return !identity.infrastructure && shk_pod_is_managed(pod, a->view);
}

static void put_rows(struct cli_assessment *a, const char *name, key_fn *key_of, row_fn *put_row)
{
	struct member *members = SHK_NEW_ARRAY(a->arena, a->cluster.n_pods, struct member);
	size_t n = 0;

	for (size_t i = 0; i < a->cluster.n_pods; i++) {
		const struct shk_pod *pod = &a->cluster.pods[i];
		const char *key = is_tenants_gpu_pod(a, pod) ? key_of(a, pod) : NULL;

		if (key)
			members[n++] = (struct member){key, pod};
	}
	shk_sort(members, n, n, sizeof *members, by_key_and_namespace);
	shk_json_array(&a->json, name);
	for (size_t first = 0, end = 0; first < n; first = end) {
		while (end < n && strcmp(members[end].key, members[first].key) == 0)
			end++;
		put_row(a, &members[first], end - first);
	}
	shk_json_array_end(&a->json);
}

/* Pending and finished pods count too, because their successors would be rejected. */
static const char *other_scheduler_of(const struct cli_assessment *, const struct shk_pod *pod)
{
	if (shk_str_equals(pod->scheduler_name, "default-scheduler") ||
	    shk_str_equals(pod->scheduler_name, SHK_SECOND_SCHEDULER))
		return NULL;
	return pod->scheduler_name;
}

static void put_scheduler(struct cli_assessment *a, const struct member *members, size_t n)
{
	shk_json_object(&a->json, NULL);
	shk_json_string(&a->json, "scheduler", members->key);
	shk_json_int(&a->json, "podCount", (int64_t)n);
	shk_json_array(&a->json, "namespaces");
	for (size_t i = 0; i < n; i++) {
		if (i == 0 || by_key_and_namespace(&members[i - 1], &members[i]) != 0)
			shk_json_string(&a->json, NULL, members[i].pod->namespace_);
	}
	shk_json_array_end(&a->json);
	shk_json_object_end(&a->json);
}

/* kube-scheduler spreads the pods of these owners by default. */
static bool is_service(const struct shk_owner *owner)
{
	static const char *const kinds[] = {"Deployment", "StatefulSet",
					    "ReplicaSet", "ReplicationController",
					    "Rollout",    "InferenceService"};

	for (size_t i = 0; i < sizeof kinds / sizeof kinds[0]; i++) {
		if (shk_str_equals(owner->kind, kinds[i]))
			return true;
	}
	return false;
}

static bool fits_twice(const struct shk_pod *pod, const struct shk_node *node)
{
	for (size_t i = 0; node && i < pod->n_needs; i++) {
		const struct shk_pool *pool = shk_node_pool(node->base, pod->needs[i].resource);

		if (pool && pod->needs[i].count > pool->capacity / 2)
			return false;
	}
	return !pod->rules || pod->rules->n_ports == 0;
}

static const char *unspread_service_of(const struct cli_assessment *a, const struct shk_pod *pod)
{
	if (!is_service(&pod->owner) || !shk_pod_is_placed(pod) || pod->deleting ||
	    pod->asks_to_spread || shk_pod_is_grouped(a->view, pod))
		return NULL;
	return shk_arena_printf(a->arena, "%s %s/%s", pod->namespace_, pod->owner.kind,
				pod->owner.name);
}

static void put_service(struct cli_assessment *a, const struct member *members, size_t n)
{
	struct shk_map nodes;
	bool can_pack = false;

	shk_map_init(&nodes, a->arena, n);
	for (size_t i = 0; i < n; i++) {
		const struct shk_pod *pod = members[i].pod;

		(void)shk_map_add(&nodes, pod->node_name, 0);
		can_pack = can_pack || fits_twice(pod, shk_view_node(a->view, pod->node_name));
	}
	if (nodes.n < 2 || !can_pack)
		return;
	shk_json_object(&a->json, NULL);
	shk_json_string(&a->json, "namespace", members->pod->namespace_);
	shk_json_string(&a->json, "kind", members->pod->owner.kind);
	shk_json_string(&a->json, "name", members->pod->owner.name);
	shk_json_int(&a->json, "podCount", (int64_t)n);
	shk_json_int(&a->json, "nodeCount", (int64_t)nodes.n);
	shk_json_object_end(&a->json);
}

void cli_assess_workloads(struct cli_assessment *a)
{
	put_rows(a, "otherSchedulers", other_scheduler_of, put_scheduler);
	put_rows(a, "unspreadServices", unspread_service_of, put_service);
}
