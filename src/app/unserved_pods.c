#include "unserved_pods.h"

#include "shikiri/base/sort.h"
#include "shikiri/core/doors.h"
#include "shikiri/core/gpu_selector.h"
#include "shikiri/core/subtenants.h"
#include "shikiri/core/whole_gpus.h"
#include "shikiri/pending/list.h"

static void put_sorted(const char *key, const char **texts, size_t n, struct shk_json *json)
{
	shk_sort(texts, n, n, sizeof *texts, shk_str_compare);
	shk_json_array(json, key);
	for (size_t i = 0; i < n; i++)
		shk_json_string(json, NULL, texts[i]);
	shk_json_array_end(json);
}

/* In advise mode, and under a scheduler that does not call shikirid, a pod needs no tenant. */
static bool waits_for_tenant(const struct shk_service *service, const struct shk_view *view,
			     const struct shk_pod *pod, struct shk_arena *arena)
{
	return service->config->mode != SHK_MODE_ADVISE &&
	       shk_pod_identify(view, pod, arena).reason == SHK_REASON_TENANT_UNKNOWN &&
	       shk_schedulers_has(service->schedulers, pod->scheduler_name);
}

static void put_pods_without_tenant(const struct shk_service *service,
				    const struct shk_edition *edition, struct shk_arena *arena,
				    struct shk_json *json)
{
	const struct shk_pending_list pending = shk_pending_list(edition, arena);
	const char **names = SHK_NEW_ARRAY(arena, pending.n, const char *);
	size_t n = 0;

	for (size_t i = 0; i < pending.n; i++) {
		if (waits_for_tenant(service, &edition->view, &pending.items[i]->pod, arena))
			names[n++] = pending.items[i]->key;
	}
	put_sorted("podsWithoutTenant", names, n, json);
}

/* Returns whether the node would refuse a pod like this one, because it has no whole GPUs. */
static bool refuses_replacement(const struct shk_view *view, const struct shk_node_base *base,
				const struct shk_pod_object *running)
{
	struct shk_pod replacement = running->pod;
	struct shk_arena scratch = {0};
	struct shk_claim claim;

	replacement.node_name = NULL;
	replacement.placement = running->bound_placement;
	shk_claim_build(view, &replacement, &scratch, &claim);

	bool refuses = shk_node_lacks_whole_gpus(base, &claim);

	shk_arena_fini(&scratch);
	return refuses;
}

static const char *name_with_selector(const struct shk_pod_object *pod,
				      const struct shk_node_base *base, struct shk_arena *arena)
{
	const struct shk_pair label = shk_gpu_selector(base);

	if (!label.key)
		return pod->key;
	return shk_arena_printf(arena, "%s (nodeSelector: {%s: %s})", pod->key, label.key,
				label.value);
}

/* In advise mode, it is not decided yet which pods will go through shikiri. */
static bool stays_outside(const struct shk_service *service, const struct shk_view *view,
			  const struct shk_pod *pod)
{
	return service->config->mode != SHK_MODE_ADVISE &&
	       shk_namespace_is_exempt(view->tenancy, pod->namespace_) &&
	       !shk_schedulers_has(service->schedulers, pod->scheduler_name);
}

static void put_pods_needing_whole_gpus(const struct shk_service *service,
					const struct shk_edition *edition, struct shk_arena *arena,
					struct shk_json *json)
{
	const struct shk_view *view = &edition->view;
	const char **texts = SHK_NEW_ARRAY(arena, edition->pods.n, const char *);
	size_t n = 0;

	for (size_t i = 0; i < view->n_nodes; i++) {
		const struct shk_node *node = view->nodes[i];

		for (size_t k = 0; k < node->n_residents; k++) {
			const struct shk_pod_object *pod =
			    shk_edition_pod(edition, node->residents[k].alloc->uid);

			if (pod && shk_pod_is_placed(&pod->pod) && !pod->pod.deleting &&
			    refuses_replacement(view, node->base, pod) &&
			    !stays_outside(service, view, &pod->pod))
				texts[n++] = name_with_selector(pod, node->base, arena);
		}
	}
	put_sorted("podsNeedingWholeGpus", texts, n, json);
}

void shk_unserved_pods_write(const struct shk_service *service, const struct shk_edition *edition,
			     struct shk_arena *arena, struct shk_json *json)
{
	put_pods_without_tenant(service, edition, arena, json);
	put_pods_needing_whole_gpus(service, edition, arena, json);
}
