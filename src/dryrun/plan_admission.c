/* plan_admission.c - the API server's admission plugins, for dry runs. */
#include "plan_priv.h"

#include <string.h>

#include "shikiri/base/units.h"
#include "shikiri/core/doors.h"

/* Every cluster has the system classes, so a view without any comes from a snapshot that omits
 * the kind. */
static void reject_class(struct planner *planner, struct shk_claim *claim)
{
	const char *name = claim->pod->priority_class;

	if (planner->draft.view.n_priority_classes == 0) {
		shk_planner_caveat(planner,
				   SHK_CAVEAT_WARNING
				   "PriorityClass %.253s is unknown, so priority 0 is assumed; the "
				   "API server rejects a pod whose class does not exist",
				   name);
		return;
	}
	claim->valid = false;
	claim->invalid_detail = shk_arena_printf(
	    planner->arena, "PriorityClass %.253s does not exist; the API server rejects the pod",
	    name);
}

bool shk_cluster_is_managed(const struct shk_view *view)
{
	static const char *const keys[] = {
	    "cloud.google.com/gke-nodepool",  "eks.amazonaws.com/nodegroup",
	    "eks.amazonaws.com/compute-type", /* Auto Mode, Fargate and hybrid nodes */
	    "alpha.eksctl.io/nodegroup-name", "kubernetes.azure.com/cluster",
	};

	for (size_t i = 0; i < view->n_nodes; i++) {
		for (size_t k = 0; k < sizeof keys / sizeof keys[0]; k++) {
			if (shk_labels_get(&view->nodes[i]->base->facts->labels, keys[k]))
				return true;
		}
	}
	return false;
}

/* The pod tolerates the NoSchedule taints that are named after its extended resources. */
static void add_tolerations(struct shk_pod *pod, struct shk_arena *arena)
{
	struct shk_placement *placement = SHK_NEW(arena, struct shk_placement);
	struct shk_toleration *all;

	if (pod->placement)
		*placement = *pod->placement;
	all = SHK_NEW_ARRAY(arena, placement->n_tolerations + pod->n_needs, struct shk_toleration);
	for (size_t i = 0; i < placement->n_tolerations; i++)
		all[i] = placement->tolerations[i];
	for (size_t i = 0; i < pod->n_needs; i++) {
		if (!shk_resource_is_huge_pages(pod->needs[i].resource))
			all[placement->n_tolerations++] =
			    (struct shk_toleration){.key = pod->needs[i].resource,
						    .effect = "NoSchedule",
						    .any_value = true};
	}
	placement->tolerations = all;
	pod->placement = placement;
}

const struct shk_claim *shk_planner_admit(struct planner *planner, const struct shk_pod *spec)
{
	const struct shk_view *view = &planner->draft.view;
	const struct shk_priority_class *class_ = shk_pod_priority_class(spec, view);
	struct shk_claim *claim = SHK_NEW(planner->arena, struct shk_claim);
	struct shk_pod *pod = SHK_NEW(planner->arena, struct shk_pod);

	*pod = *spec;
	pod->never_preempts = spec->never_preempts || (class_ && class_->never_preempts);
	pod->created_s = planner->moment.now_s;
	if (planner->adds_tolerations)
		add_tolerations(pod, planner->arena);
	shk_claim_build(view, pod, planner->arena, claim);
	/* The system classes resolve to a priority without being listed. */
	if (pod->priority_class && !class_ && !pod->has_priority && claim->priority == 0)
		reject_class(planner, claim);
	return claim;
}

/* In thousandths for cpu, else in whole units. 0 for resources that pods don't request. */
static int64_t usage_of(const struct shk_pod *pod, const char *resource)
{
	if (strcmp(resource, "pods") == 0 || strcmp(resource, "count/pods") == 0)
		return 1;
	if (strcmp(resource, "cpu") == 0)
		return pod->load.cpu_milli;
	if (strcmp(resource, "memory") == 0)
		return pod->load.memory_bytes;
	return shk_pod_request(pod, resource);
}

/* except: UIDs to leave out, or NULL. */
static int64_t total_usage(const struct shk_pod *const *pods, size_t n, const char *namespace_,
			   const char *resource, const struct shk_map *except)
{
	int64_t total = 0;

	for (size_t i = 0; i < n; i++) {
		if (strcmp(pods[i]->namespace_, namespace_) == 0 && !shk_pod_is_ended(pods[i]) &&
		    !(except && shk_map_find(except, pods[i]->uid, NULL)))
			total = shk_add_saturated(total, usage_of(pods[i], resource));
	}
	return total;
}

static bool exceeds(const struct planner *planner, const char *namespace_,
		    const struct shk_pair *hard)
{
	const struct shk_plan_order *order = planner->order;
	const char *resource =
	    hard->key + (shk_str_starts(hard->key, "requests.") ? strlen("requests.") : 0);
	int64_t added = total_usage(order->pods, order->n_pods, namespace_, resource, NULL);
	int64_t limit = 0;
	bool has_limit = strcmp(resource, "cpu") == 0
			     ? shk_quantity_milli(shk_sv(hard->value), &limit)
			     : shk_quantity_whole(shk_sv(hard->value), &limit);

	/* Kubernetes accepts an extended resource without "requests." but does not enforce it. */
	if (resource == hard->key && strchr(resource, '/') &&
	    !shk_str_equals(resource, "count/pods"))
		return false;
	return added > 0 && has_limit &&
	       shk_add_saturated(added, total_usage(order->cluster.pods, order->cluster.n_pods,
						    namespace_, resource, &planner->replaced)) >
		   limit;
}

/* Keys that restrict pods by amounts that shk_pod does not have. */
static bool is_unevaluated(const char *key)
{
	return shk_str_equals(key, "limits.cpu") || shk_str_equals(key, "limits.memory") ||
	       shk_str_ends(key, "ephemeral-storage") || strstr(key, "hugepages-") ||
	       shk_str_ends(key, ".deviceclass.resource.k8s.io/devices");
}

static void check_resource_quota(struct planner *planner, const struct shk_resource_quota *quota)
{
	const struct shk_plan_order *order = planner->order;

	if (total_usage(order->pods, order->n_pods, quota->namespace_, "pods", NULL) == 0)
		return;
	for (size_t i = 0; i < quota->hard.n; i++) {
		const struct shk_pair *hard = &quota->hard.items[i];

		if (is_unevaluated(hard->key))
			shk_planner_caveat(planner, "ResourceQuota %s/%s (%s: %s) is not evaluated",
					   quota->namespace_, quota->name, hard->key, hard->value);
		else if (exceeds(planner, quota->namespace_, hard))
			shk_planner_caveat(
			    planner,
			    SHK_CAVEAT_WARNING "ResourceQuota %s/%s (%s: %s) %s; the API server "
					       "rejects the pods beyond it",
			    quota->namespace_, quota->name, hard->key, hard->value,
			    quota->is_scoped ? "may be exceeded, depending on its scopes"
					     : "would be exceeded");
	}
}

void shk_planner_check_resource_quotas(struct planner *planner)
{
	const struct shk_plan_order *order = planner->order;
	size_t n_given = order->n_resource_quotas;
	struct shk_map seen;

	if (order->cluster.resource_quotas_unknown)
		shk_planner_caveat(
		    planner,
		    "ResourceQuotas are not evaluated unless they are among the manifests");
	shk_map_init(&seen, planner->arena, 0);
	for (size_t i = 0; i < n_given + order->cluster.n_resource_quotas; i++) {
		const struct shk_resource_quota *quota =
		    i < n_given ? &order->resource_quotas[i]
				: &order->cluster.resource_quotas[i - n_given];
		const char *key =
		    shk_arena_printf(planner->arena, "%s/%s", quota->namespace_, quota->name);

		if (shk_map_add(&seen, key, 0))
			check_resource_quota(planner, quota);
	}
}

/* --- ResourceClaims -------------------------------------------------------------------------- */

void shk_planner_check_claim(struct planner *planner, const struct shk_pod *pod,
			     const struct shk_resource_claim *claim)
{
	const struct shk_view *view = planner->start;
	const struct shk_door *policy = shk_doors_policy(view->doors, SHK_PODS_POLICY);
	bool extends_default = false;
	bool has_gpus = false;

	for (size_t i = 0; policy && i < policy->n_schedulers; i++)
		extends_default |= strcmp(policy->schedulers[i], "default-scheduler") == 0;
	for (size_t i = 0; i < claim->n_asks; i++)
		has_gpus |= shk_resource_is_managed(claim->asks[i].resource, view->policy);
	if (extends_default && has_gpus &&
	    shk_doors_guard(view->doors, view->tenancy, pod->namespace_))
		shk_planner_caveat(
		    planner, SHK_CAVEAT_WARNING
		    "admission rejects a ResourceClaim for GPUs, because shikiri extends the "
		    "default "
		    "scheduler; request an extended resource such as nvidia.com/gpu");
}
