#include "pending_workloads.h"

#include <stdlib.h>
#include <string.h>

#include "shikiri/core/workload.h"

struct ranked_pod {
	const struct shk_pod *pod;
	uint32_t position; /* UINT32_MAX: it is not in the queue */
};

static int compare_pods(const void *a, const void *b)
{
	const struct ranked_pod *x = a;
	const struct ranked_pod *y = b;
	int order = strcmp(x->pod->namespace_, y->pod->namespace_);

	if (order != 0)
		return order;
	if (x->position != y->position)
		return x->position < y->position ? -1 : 1;
	if (x->pod->created_s != y->pod->created_s)
		return x->pod->created_s < y->pod->created_s ? -1 : 1;
	return strcmp(x->pod->name, y->pod->name);
}

static struct shk_pending_namespace group_pods(const struct ranked_pod *pods, size_t n,
					       struct shk_arena *arena)
{
	struct shk_pending_workload *workloads =
	    SHK_NEW_ARRAY(arena, n, struct shk_pending_workload);
	struct shk_map numbers;

	shk_map_init(&numbers, arena, 0);
	for (size_t i = 0; i < n; i++) {
		const struct shk_pod *pod = pods[i].pod;
		const char *name = shk_pod_workload(pod, arena);
		struct shk_pending_workload *workload = &workloads[shk_map_number(&numbers, name)];

		workload->name = name;
		if (workload->n_pods == 0 || pod->created_s < workload->since_s)
			workload->since_s = pod->created_s;
		if (workload->n_pods < SHK_FIRST_PODS)
			workload->first[workload->n_pods] = pod;
		workload->n_pods++;
	}
	return (struct shk_pending_namespace){pods[0].pod->namespace_, workloads, numbers.n, n};
}

struct shk_pending_workloads shk_pending_workloads_list(const struct shk_pending_plan *plan,
							struct shk_arena *arena)
{
	const struct shk_pending_list list = shk_pending_list(plan->edition, arena);
	struct ranked_pod *pods = SHK_NEW_ARRAY(arena, list.n, struct ranked_pod);
	struct shk_pending_namespace *namespaces =
	    SHK_NEW_ARRAY(arena, list.n, struct shk_pending_namespace);
	struct shk_pending_workloads all = {.namespaces = namespaces};

	for (size_t i = 0; i < list.n; i++) {
		const struct shk_pod *pod = &list.items[i]->pod;
		const struct shk_member *member = shk_pending_member(plan, pod->uid);

		pods[i] = (struct ranked_pod){pod, member ? member->entry->position : UINT32_MAX};
	}
	qsort(pods, list.n, sizeof *pods, compare_pods);
	shk_map_init(&all.by_name, arena, 0);
	for (size_t from = 0, to = 0; from < list.n; from = to) {
		const char *name = pods[from].pod->namespace_;

		while (to < list.n && strcmp(pods[to].pod->namespace_, name) == 0)
			to++;
		namespaces[shk_map_number(&all.by_name, name)] =
		    group_pods(&pods[from], to - from, arena);
	}
	return all;
}

struct shk_pending_namespace shk_pending_workloads_in(const struct shk_pending_workloads *all,
						      const char *namespace_)
{
	uint32_t at;

	return shk_map_find(&all->by_name, namespace_, &at)
		   ? all->namespaces[at]
		   : (struct shk_pending_namespace){.name = namespace_};
}
