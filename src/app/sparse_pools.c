#include "sparse_pools.h"

#include "explainer.h"
#include "shikiri/core/pod_class.h"

#define PODS_PER_TENANT 4
#define MAX_NODE_CHECKS 200000
#define CHECKS_PER_NODE 16 /* One pod's trials cost about that many. */

/* The route is closed to callers who see only some tenants. */
static bool sees_all(const void *, const char *)
{
	return true;
}

static struct shk_pod_list choose_pods(const struct shk_pending_plan *plan, struct shk_arena *arena)
{
	const struct shk_view *view = &plan->edition->view;
	struct shk_pod_list pods = {
	    .items = SHK_NEW_ARRAY(arena, plan->n_entries, const struct shk_pod *)};
	size_t *counts = SHK_NEW_ARRAY(arena, plan->n_entries, size_t);
	struct shk_map tenants;
	struct shk_map classes;
	size_t n_checks = 0;

	shk_map_init(&tenants, arena, 0);
	shk_map_init(&classes, arena, 0);
	for (size_t i = 0; i < plan->n_entries && n_checks < MAX_NODE_CHECKS; i++) {
		const struct shk_entry *entry = plan->entries[i];
		size_t *count = &counts[shk_map_number(&tenants, entry->tenant)];

		if ((entry->state != SHK_ENTRY_BLOCKED && entry->state != SHK_ENTRY_UNFIT) ||
		    *count == PODS_PER_TENANT ||
		    !shk_map_add(&classes, shk_pod_class_key(entry->members->claim, false, arena),
				 0))
			continue;
		n_checks += view->n_nodes;
		if (!shk_view_has_sparse_pool(view, entry->members->claim))
			continue;
		n_checks += view->n_nodes * CHECKS_PER_NODE;
		pods.items[pods.n++] = entry->members->pod;
		(*count)++;
	}
	return pods;
}

void shk_sparse_pools_write(struct shk_service *service, const struct shk_pending_plan *plan,
			    struct shk_arena *arena, struct shk_json *json)
{
	const struct shk_pod_list pods = choose_pods(plan, arena);
	struct shk_reader reader = {.sees = sees_all, .looks = MAX_NODE_CHECKS};
	struct shk_explainer *explainer =
	    pods.n > 0 ? shk_explainer_open(service, plan->edition, &reader, arena) : NULL;
	struct shk_map nodes;

	shk_map_init(&nodes, arena, 0);
	shk_json_array(json, "sparsePools");
	for (size_t i = 0; i < pods.n && reader.looks > 0; i++) {
		const struct shk_pod *pod = pods.items[i];
		struct shk_arena scratch = {0};
		const struct shk_pool_advice advice =
		    shk_explainer_sparse_pool(explainer, pod, &scratch);

		if (advice.trial.node && shk_map_add(&nodes, advice.trial.node, 0))
			shk_json_string(json, NULL,
					shk_arena_printf(&scratch, "%s/%s could use %s",
							 pod->namespace_, pod->name, advice.text));
		shk_arena_fini(&scratch);
	}
	shk_json_array_end(json);
	shk_explainer_close(explainer);
}
