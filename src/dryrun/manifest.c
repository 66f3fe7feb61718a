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

static void check_scheduler(struct warnings *w, const struct shk_manifest *manifest,
			    const char *workload, const char *name)
{
	for (size_t i = 0; i < manifest->n_schedulers; i++) {
		if (strcmp(manifest->schedulers[i], name) == 0)
			return;
	}
	if (manifest->n_schedulers > 0)
		warn(
		    w, workload,
		    shk_arena_printf(w->arena,
				     "scheduler %s is not known to call shikiri, so the pods would "
				     "bypass it or be refused at admission; set schedulerName: %s",
				     name, manifest->schedulers[0]));
	else if (strcmp(name, "default-scheduler") != 0 && strcmp(name, SHK_SECOND_SCHEDULER) != 0)
		warn(w, workload,
		     shk_arena_printf(w->arena,
				      "with schedulerName %s the pods bypass shikiri, unless that "
				      "scheduler has shikiri as an extender",
				      name));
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
	struct pods pods = {
	    .items = SHK_NEW_ARRAY(arena, SHK_DRY_RUN_MAX_PODS + 1, const struct shk_pod *),
	    .origins =
		SHK_NEW_ARRAY(arena, SHK_DRY_RUN_MAX_PODS + 1, const struct shk_pod_origin *)};

	shk_map_init(&w.seen, arena, 0);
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
		if (has_gpus && origin->inadmissible &&
		    !shk_policy_is_infrastructure(view->policy, pod->namespace_))
			warn(&w, origin->workload,
			     shk_arena_printf(
				 arena,
				 "in a guarded namespace, admission rejects a GPU pod with %s",
				 origin->inadmissible));
		if (has_gpus && !origin->is_placeholder)
			check_scheduler(&w, manifest, origin->workload,
					admitted_scheduler(view, pod));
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
