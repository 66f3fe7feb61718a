/* assess_unassessed.c - finds pods that get GPUs by means that shikiri does not model. */
#include "assess.h"

#include <string.h>

#include "shikiri/base/sort.h"
#include "shikiri/core/request.h"
#include "shikiri/core/resource.h"

struct cli_unassessed {
	const struct shk_pod *pod;
	const char *via;
};

static bool is_foreign_gpu(const struct cli_assessment *a, const char *resource)
{
	return !shk_resource_is_managed(resource, a->view->policy) &&
	       shk_resource_resembles_gpu(resource);
}

static const char *find_resource(const struct cli_assessment *a, const struct shk_pod *pod)
{
	for (size_t i = 0; i < pod->n_needs; i++) {
		if (pod->needs[i].is_meant && is_foreign_gpu(a, pod->needs[i].resource))
			return shk_arena_printf(a->arena, "resource %s", pod->needs[i].resource);
	}
	return NULL;
}

/* The input lacks the claim, its DeviceClass or the node's devices; or they are another vendor's.
 */
static bool has_unknown_claim(const struct cli_assessment *a, const struct shk_pod *pod,
			      const struct shk_node *node)
{
	for (size_t i = 0; i < pod->n_claims + (pod->device_claim != NULL); i++) {
		const struct shk_resource_claim *claim = shk_pod_claim(a->view, pod, i);

		if (!claim || claim->fault)
			return true;
		for (size_t k = 0; k < claim->n_asks; k++) {
			const char *resource = claim->asks[k].resource;

			if (shk_resource_is_managed(resource, a->view->policy)
				? node && node->base->devices.n == 0
				: shk_resource_resembles_gpu(strchr(resource, '/')))
				return true;
		}
	}
	return false;
}

/* Exporters and other node agents see all GPUs without working on them. */
static bool could_bypass(const struct cli_assessment *a, const struct shk_pod *pod,
			 const struct shk_node *node)
{
	bool has_gpus = node && (node->base->n_pools > 0 || *node->base->product);

	for (size_t i = 0; node && i < node->base->facts->n_resources; i++)
		has_gpus = has_gpus || is_foreign_gpu(a, node->base->facts->resources[i].resource);
	return has_gpus && !shk_pod_is_holder(pod, a->view) &&
	       !shk_str_equals(pod->owner.kind, "DaemonSet") &&
	       !shk_tenancy_identify(a->view->tenancy, a->view->policy, pod->namespace_, pod->uid,
				     a->arena)
		    .infrastructure;
}

static const char *find_means(const struct cli_assessment *a, const struct shk_pod *pod,
			      const struct shk_gpu_hint *hint)
{
	const struct shk_node *node = shk_view_node(a->view, pod->node_name);
	const char *resource = find_resource(a, pod);

	if (resource)
		return resource;
	if (hint && (!hint->is_weak || could_bypass(a, pod, node)))
		return hint->where;
	return has_unknown_claim(a, pod, node) ? "ResourceClaim" : NULL;
}

static int by_row(const struct cli_unassessed *x, const struct cli_unassessed *y)
{
	int order = strcmp(x->pod->node_name, y->pod->node_name);

	return order ? order : strcmp(x->via, y->via);
}

static int by_row_and_name(const void *a, const void *b)
{
	const struct cli_unassessed *x = a;
	const struct cli_unassessed *y = b;
	int order = by_row(x, y);

	if (!order)
		order = strcmp(x->pod->namespace_, y->pod->namespace_);
	return order ? order : strcmp(x->pod->name, y->pod->name);
}

void cli_assess_find_unassessed(struct cli_assessment *a)
{
	const struct shk_cluster *cluster = &a->cluster;
	struct shk_map hint_by_uid;

	shk_map_init(&hint_by_uid, a->arena, cluster->n_hints);
	for (size_t i = 0; i < cluster->n_hints; i++)
		(void)shk_map_add(&hint_by_uid, cluster->hints[i].object, (uint32_t)i);
	shk_map_init(&a->unassessed_nodes, a->arena, 0);
	a->unassessed = SHK_NEW_ARRAY(a->arena, cluster->n_pods, struct cli_unassessed);
	a->n_unassessed = 0;
	for (size_t i = 0; i < cluster->n_pods; i++) {
		const struct shk_pod *pod = &cluster->pods[i];
		uint32_t at = 0;
		bool has_hint = shk_map_find(&hint_by_uid, pod->uid, &at);
		const char *via = shk_pod_is_placed(pod)
				      ? find_means(a, pod, has_hint ? &cluster->hints[at] : NULL)
				      : NULL;

		if (!via)
			continue;
		a->unassessed[a->n_unassessed++] = (struct cli_unassessed){pod, via};
		(void)shk_map_add(&a->unassessed_nodes, pod->node_name, 0);
	}
	shk_sort(a->unassessed, a->n_unassessed, a->n_unassessed, sizeof *a->unassessed,
		 by_row_and_name);
}

static void put_row(struct cli_assessment *a, const struct cli_unassessed *items, size_t n)
{
	struct shk_json *json = &a->json;

	shk_json_object(json, NULL);
	shk_json_string(json, "node", items[0].pod->node_name);
	shk_json_string(json, "via", items[0].via);
	shk_json_array(json, "namespaces");
	for (size_t i = 0; i < n; i++) {
		if (i == 0 ||
		    !shk_str_equals(items[i].pod->namespace_, items[i - 1].pod->namespace_))
			shk_json_string(json, NULL, items[i].pod->namespace_);
	}
	shk_json_array_end(json);
	shk_json_array(json, "pods");
	for (size_t i = 0; i < n; i++)
		shk_json_string(json, NULL,
				shk_arena_printf(a->arena, "%s/%s", items[i].pod->namespace_,
						 items[i].pod->name));
	shk_json_array_end(json);
	shk_json_object_end(json);
}

void cli_assess_unassessed(struct cli_assessment *a)
{
	size_t first = 0;

	shk_json_array(&a->json, "unassessed");
	for (size_t end = 1; end <= a->n_unassessed; end++) {
		if (end < a->n_unassessed &&
		    by_row(&a->unassessed[first], &a->unassessed[end]) == 0)
			continue;
		put_row(a, &a->unassessed[first], end - first);
		first = end;
	}
	shk_json_array_end(&a->json);
}

const char *cli_assess_unassessed_warning(const struct cli_assessment *a)
{
	if (a->n_unassessed == 0)
		return NULL;

	const struct cli_unassessed *first = &a->unassessed[0];

	return shk_arena_printf(a->arena,
				"cannot judge whether %zu %s GPUs, such as %s/%s on %s (%s); the "
				"packing estimate and --tenants leave that usage out",
				a->n_unassessed, a->n_unassessed == 1 ? "pod shares" : "pods share",
				first->pod->namespace_, first->pod->name, first->pod->node_name,
				first->via);
}
