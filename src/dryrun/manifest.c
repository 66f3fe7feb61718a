#include "shikiri/core/fit.h"
#include "shikiri/dryrun/manifest.h"

#include <string.h>

#include "shikiri/base/map.h"
#include "shikiri/core/request.h"
#include "shikiri/core/resource.h"

#define MAX_WARNINGS 100

static void *concatenate(struct shk_arena *arena, const void *a, size_t n_a, const void *b,
			 size_t n_b, size_t size)
{
	char *all = shk_arena_array(arena, n_a + n_b, size);

	if (n_a > 0)
		memcpy(all, a, n_a * size);
	if (n_b > 0)
		memcpy(all + n_a * size, b, n_b * size);
	return all;
}

/* --- warnings -------------------------------------------------------------------------------- */

struct warnings {
	struct shk_arena *arena;
	struct shk_map seen;
	const char *texts[MAX_WARNINGS];
	size_t n;
};

static void warn(struct warnings *w, const char *object, const char *problem)
{
	const char *text = shk_arena_printf(w->arena, SHK_CAVEAT_WARNING "%s: %s", object, problem);

	if (w->n < MAX_WARNINGS && shk_map_add(&w->seen, text, 0))
		w->texts[w->n++] = text;
}

static const char *suggest_resource(const char *name)
{
	static const char *const names[] = {SHK_RESOURCE_GPU, SHK_RESOURCE_GPU_SHARED};
	const char *nearest = shk_str_nearest(name, names, sizeof names / sizeof names[0]);

	if (nearest)
		return nearest;
	return strstr(name, "mig") || strstr(name, "MIG") ? SHK_RESOURCE_PREFIX "mig-<profile>"
							  : SHK_RESOURCE_GPU;
}

static void check_resources(struct warnings *w, const struct shk_pod_origin *origin,
			    const struct shk_policy *policy)
{
	for (size_t i = 0; i < origin->n_gpu_names; i++) {
		const char *name = origin->gpu_names[i];

		if (!shk_resource_is_managed(name, policy))
			warn(w, origin->workload,
			     shk_arena_printf(
				 w->arena,
				 "%s is not a GPU resource that shikiri manages and "
				 "is not counted; did you mean %s? If the name is right and "
				 "counts whole GPUs, add it to the policy's resources.cards "
				 "(chart value policy.resources.cards)",
				 name, suggest_resource(name)));
	}
}

/* The pod's schedulerName after admission. */
static const char *admitted_scheduler(const struct shk_view *view, const struct shk_pod *pod)
{
	const char *name = pod->scheduler_name ? pod->scheduler_name : "default-scheduler";

	if (strcmp(name, "default-scheduler") == 0 &&
	    shk_doors_set_scheduler(view->doors, view->tenancy, pod->namespace_))
		return SHK_SECOND_SCHEDULER;
	return name;
}

static bool is_listed(const char *name, const char *const *names, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		if (strcmp(names[i], name) == 0)
			return true;
	}
	return false;
}

/* The chart's policies leave out the infrastructure namespaces too. */
static bool is_exempt(const struct shk_view *view, const char *namespace_)
{
	return shk_policy_is_infrastructure(view->policy, namespace_) ||
	       shk_namespace_is_exempt(view->tenancy, namespace_);
}

static void check_scheduler(struct warnings *w, const struct shk_manifest *manifest,
			    const struct shk_view *view, const struct shk_pod *pod,
			    const char *workload)
{
	const char *name = admitted_scheduler(view, pod);

	if (manifest->n_schedulers > 0
		? is_listed(name, manifest->schedulers, manifest->n_schedulers)
		: strcmp(name, SHK_SECOND_SCHEDULER) == 0)
		return;
	/* Such a namespace may have no tenant, and shikiri would then never place its pods. */
	if (is_exempt(view, pod->namespace_))
		warn(w, workload,
		     shk_arena_printf(w->arena,
				      "namespace %s is exempt, so the verdict applies only if "
				      "scheduler %s calls shikiri",
				      pod->namespace_, name));
	else if (manifest->n_schedulers > 0)
		warn(
		    w, workload,
		    shk_arena_printf(w->arena,
				     "scheduler %s is not known to call shikiri, so the pods would "
				     "bypass it or be refused at admission; set schedulerName: %s",
				     name, manifest->schedulers[0]));
	else if (strcmp(name, "default-scheduler") != 0)
		warn(w, workload,
		     shk_arena_printf(w->arena,
				      "with schedulerName %s the pods bypass shikiri, unless that "
				      "scheduler has shikiri as an extender",
				      name));
}

/* --- admission ------------------------------------------------------------------------------- */

static const struct {
	const char *policy;
	bool is_for_gpu_pods;
	const char *text;
} rules[SHK_RULE_COUNT] = {
    [SHK_RULE_NODE_NAME] = {SHK_PODS_POLICY, true,
			    "a GPU pod with nodeName; use nodeSelector or affinity"},
    [SHK_RULE_NO_GRACE] =
	{SHK_PODS_POLICY, true,
	 "a GPU pod with terminationGracePeriodSeconds: 0 if it has several "
	 "containers, a postStart hook, an image volume or a probe's grace period "
	 "above 30 seconds; set at least 1"},
    [SHK_RULE_VARIABLE] =
	{SHK_VARIABLE_POLICY, false,
	 "a pod with NVIDIA_VISIBLE_DEVICES; remove the variable, and request any "
	 "GPUs as resources"},
    [SHK_RULE_ANNOTATION] =
	{SHK_ANNOTATION_POLICY, false,
	 "a pod with an annotation of nvidia.cdi.k8s.io; remove it, and request "
	 "any GPUs as resources"},
};

/* This is the state of admission while it judges one pod after another. */
struct admission {
	struct warnings *w;
	const struct shk_view *view;
	const struct shk_plan_cluster *cluster;
	struct shk_map existing; /* It has "namespace/name" of the cluster's pods, once needed. */
	const char *rejection;   /* It says why the current pod is rejected, or is NULL. */
};

static bool exists(struct admission *admission, const struct shk_pod *pod)
{
	const struct shk_plan_cluster *cluster = admission->cluster;
	struct shk_arena *arena = admission->w->arena;

	for (size_t i = admission->existing.n > 0 ? cluster->n_pods : 0; i < cluster->n_pods; i++)
		(void)shk_map_add(&admission->existing,
				  shk_arena_printf(arena, "%s/%s", cluster->pods[i]->namespace_,
						   cluster->pods[i]->name),
				  0);
	return shk_map_find(&admission->existing,
			    shk_arena_printf(arena, "%s/%s", pod->namespace_, pod->name), NULL);
}

/* The pod breaks a rule of that policy. In doubt, that is only a warning. */
static void report_breach(struct admission *admission, const struct shk_pod *pod,
			  const struct shk_pod_origin *origin, const char *policy, const char *text)
{
	const struct shk_view *view = admission->view;
	struct shk_arena *arena = admission->w->arena;

	if (!view->not_ready && !origin->is_inferred &&
	    shk_doors_enforce(view->doors, view->tenancy, policy, pod->namespace_) &&
	    !(origin->is_bare && exists(admission, pod)))
		admission->rejection = admission->rejection
					   ? shk_arena_printf(arena, "%s. It also rejects %s",
							      admission->rejection, text)
					   : shk_arena_printf(arena, "admission rejects %s", text);
	else if (!is_exempt(view, pod->namespace_))
		warn(admission->w, origin->workload,
		     shk_arena_printf(arena, "%s, admission rejects %s",
				      !view->doors || shk_doors_policy(view->doors, policy)
					  ? "in a guarded namespace"
					  : "by default",
				      text));
}

/* shikirid may not have had a call from each scheduler, so the policy's own list decides. A webhook
 * may still replace the default name. */
static const char *find_third_scheduler(const struct shk_view *view, const struct shk_pod *pod,
					struct shk_arena *arena)
{
	const struct shk_door *policy = shk_doors_policy(view->doors, SHK_PODS_POLICY);
	const char *name = pod->scheduler_name;

	if (!policy || policy->n_schedulers == 0 || !name ||
	    strcmp(name, "default-scheduler") == 0 ||
	    is_listed(name, policy->schedulers, policy->n_schedulers))
		return NULL;
	return shk_arena_printf(arena, "a GPU pod for scheduler %s; set schedulerName: %s", name,
				policy->schedulers[0]);
}

void shk_pod_invalidate(struct shk_pod *pod, const char *fault, struct shk_arena *arena)
{
	struct shk_need *need = SHK_NEW(arena, struct shk_need);

	*need = (struct shk_need){.resource = SHK_RESOURCE_GPU, .is_meant = true, .fault = fault};
	pod->needs = need;
	pod->n_needs = 1;
	pod->n_claims = 0; /* an unknown claim would take precedence */
}

/* Returns the pod, or an invalid copy if admission is known to reject it. */
static const struct shk_pod *admit(struct admission *admission, const struct shk_pod *pod,
				   const struct shk_pod_origin *origin, bool has_gpus)
{
	struct shk_arena *arena = admission->w->arena;
	const char *third = has_gpus ? find_third_scheduler(admission->view, pod, arena) : NULL;

	admission->rejection = NULL;
	/* An invalid pod keeps its fault, and may only seem to have GPUs. */
	if (pod->n_needs > 0 && pod->needs[0].fault)
		return pod;
	for (size_t i = 0; i < SHK_RULE_COUNT; i++) {
		if (origin->breaks[i] && (has_gpus || !rules[i].is_for_gpu_pods))
			report_breach(admission, pod, origin, rules[i].policy, rules[i].text);
	}
	if (third)
		report_breach(admission, pod, origin, SHK_PODS_POLICY, third);
	if (!admission->rejection)
		return pod;

	struct shk_pod *copy = SHK_NEW(arena, struct shk_pod);

	*copy = *pod;
	shk_pod_invalidate(copy, admission->rejection, arena);
	return copy;
}

/* --- PriorityClasses ------------------------------------------------------------------------- */

/* The value of a PriorityClass is immutable, so a class of the cluster stays as it is. */
static void add_priority_classes(struct warnings *w, const struct shk_manifest *manifest,
				 struct shk_view *view)
{
	size_t n = view->n_priority_classes;
	struct shk_priority_class *all =
	    concatenate(w->arena, view->priority_classes, n, manifest->priority_classes,
			manifest->n_priority_classes, sizeof *all);
	struct shk_map existing;

	shk_map_init(&existing, w->arena, n);
	for (uint32_t i = 0; i < n; i++)
		(void)shk_map_add(&existing, all[i].name, i);
	for (size_t i = 0; i < manifest->n_priority_classes; i++) {
		const struct shk_priority_class *added = &manifest->priority_classes[i];
		uint32_t index;

		if (!shk_map_find(&existing, added->name, &index))
			all[n++] = *added;
		else if (all[index].value == added->value)
			all[index].global_default = added->global_default;
		else
			warn(w, shk_arena_printf(w->arena, "PriorityClass/%s", added->name),
			     shk_arena_printf(w->arena,
					      "it exists with the value %lld, which is immutable "
					      "and is used here",
					      (long long)all[index].value));
	}
	view->priority_classes = all;
	view->n_priority_classes = n;
}

/* --- DaemonSets ------------------------------------------------------------------------------ */

/* The template's placement with the tolerations that the DaemonSet controller adds. */
static struct shk_placement daemon_placement(const struct shk_pod *template,
					     struct shk_arena *arena)
{
	static const struct shk_toleration added[] = {
	    {.key = "node.kubernetes.io/not-ready", .effect = "NoExecute", .any_value = true},
	    {.key = "node.kubernetes.io/unreachable", .effect = "NoExecute", .any_value = true},
	    {.key = "node.kubernetes.io/disk-pressure", .effect = "NoSchedule", .any_value = true},
	    {.key = "node.kubernetes.io/memory-pressure",
	     .effect = "NoSchedule",
	     .any_value = true},
	    {.key = "node.kubernetes.io/pid-pressure", .effect = "NoSchedule", .any_value = true},
	    {.key = "node.kubernetes.io/unschedulable", .effect = "NoSchedule", .any_value = true},
	};
	size_t n = sizeof added / sizeof added[0];
	struct shk_placement placement = {.n_tolerations = 0};

	if (template->placement)
		placement = *template->placement;
	placement.tolerations = concatenate(arena, placement.tolerations, placement.n_tolerations,
					    added, n, sizeof added[0]);
	placement.n_tolerations += n;
	return placement;
}

struct daemon_pod {
	struct shk_pod pod;
	struct shk_placement placement;
	struct shk_node_term term;
	struct shk_requirement requirement;
};

/* Like the controller, replaces the required node affinity with the name of the node. */
static const struct shk_pod *pin(const struct shk_pod *template,
				 const struct shk_placement *placement,
				 const struct shk_node_facts *node, struct shk_arena *arena)
{
	struct daemon_pod *d = SHK_NEW(arena, struct daemon_pod);

	*d = (struct daemon_pod){
	    .pod = *template,
	    .placement = *placement,
	    .term.fields = {&d->requirement, 1},
	    .requirement = {"metadata.name", SHK_SELECTOR_IN, &node->name, 1},
	};
	d->placement.has_terms = true;
	d->placement.terms = &d->term;
	d->placement.n_terms = 1;
	d->pod.placement = &d->placement;
	return &d->pod;
}

struct pods {
	const struct shk_pod **items; /* room for SHK_DRY_RUN_MAX_PODS + 1 */
	const struct shk_pod_origin **origins;
	size_t n;
};

static void add_daemon_pods(struct warnings *w, const struct shk_view *view, const char *workload,
			    const struct shk_pod *template, struct pods *pods)
{
	const struct shk_placement placement = daemon_placement(template, w->arena);
	size_t first = pods->n;
	struct shk_pod pod = *template;
	const struct shk_claim claim = {.pod = &pod}; /* the controller ignores volumes */

	pod.placement = &placement;
	for (size_t i = 0; i < view->n_nodes && pods->n <= SHK_DRY_RUN_MAX_PODS; i++) {
		const struct shk_node_facts *node = view->nodes[i]->base->facts;

		if (!shk_fit_is_eligible(&claim, view->nodes[i]))
			continue;
		pod.name = shk_arena_printf(w->arena, "%s-%zu", template->name, pods->n - first);
		pod.uid = shk_arena_printf(w->arena, "%s/%s", template->uid, node->name);
		pods->items[pods->n++] = pin(&pod, &placement, node, w->arena);
	}
	if (pods->n == first)
		warn(w, workload,
		     "no node matches its node selector, node affinity and tolerations, so it "
		     "creates no pods");
}

/* --- the whole ------------------------------------------------------------------------------- */

bool shk_manifest_resolve(struct shk_manifest *manifest, struct shk_view *view,
			  struct shk_plan_order *order, struct shk_arena *arena)
{
	struct warnings w = {.arena = arena};
	struct admission admission = {.w = &w, .view = view, .cluster = &order->cluster};
	struct pods pods = {
	    .items = SHK_NEW_ARRAY(arena, SHK_DRY_RUN_MAX_PODS + 1, const struct shk_pod *),
	    .origins =
		SHK_NEW_ARRAY(arena, SHK_DRY_RUN_MAX_PODS + 1, const struct shk_pod_origin *)};

	shk_map_init(&w.seen, arena, 0);
	shk_map_init(&admission.existing, arena, 0);
	add_priority_classes(&w, manifest, view);
	for (size_t i = 0; i < order->n_pods && pods.n <= SHK_DRY_RUN_MAX_PODS; i++) {
		const struct shk_pod_origin *origin = &manifest->origins[i];
		const struct shk_pod *pod = order->pods[i];
		bool has_gpus = pod->n_claims > 0 || shk_pod_is_managed(pod, view);
		size_t first = pods.n;

		check_resources(&w, origin, view->policy);
		if (!has_gpus && origin->gpu_hint)
			warn(&w, origin->workload,
			     shk_arena_printf(
				 arena,
				 "its %s seems to ask another tool for a GPU, which "
				 "shikiri does not count; request a GPU resource instead",
				 origin->gpu_hint));
		pod = admit(&admission, pod, origin, has_gpus);
		if (has_gpus && !origin->is_placeholder && !admission.rejection)
			check_scheduler(&w, manifest, view, pod, origin->workload);
		/* One pod stands for a DaemonSet without GPUs, or if its nodes are unknown. */
		if (has_gpus && origin->is_per_node && !pod->node_name && !view->not_ready &&
		    !(pod->placement && pod->placement->is_unclear))
			add_daemon_pods(&w, view, origin->workload, pod, &pods);
		else
			pods.items[pods.n++] = pod;
		while (first < pods.n)
			pods.origins[first++] = origin;
	}
	order->pods = pods.items;
	order->origins = pods.origins;
	order->n_pods = pods.n;
	manifest->origins = NULL;
	manifest->caveats = concatenate(arena, w.texts, w.n, manifest->caveats, manifest->n_caveats,
					sizeof(const char *));
	manifest->n_caveats += w.n;
	return pods.n <= SHK_DRY_RUN_MAX_PODS;
}

void shk_manifest_annotate(const struct shk_manifest *manifest, struct shk_plan *plan,
			   struct shk_arena *arena)
{
	plan->caveats = concatenate(arena, manifest->caveats, manifest->n_caveats, plan->caveats,
				    plan->n_caveats, sizeof(const char *));
	plan->n_caveats += manifest->n_caveats;
}
