/* site.c - lists the pods of a node for a search for victims. */
#include "shikiri/core/victims.h"

#include "shikiri/core/fit.h"

struct shk_site shk_site_of(const struct shk_node *node, struct shk_arena *arena)
{
	struct shk_occupant *pods = SHK_NEW_ARRAY(arena, node->n_residents, struct shk_occupant);
	struct shk_pod *known = SHK_NEW_ARRAY(arena, node->n_residents, struct shk_pod);

	for (size_t i = 0; i < node->n_residents; i++) {
		const struct shk_alloc *alloc = node->residents[i].alloc;

		known[i] = (struct shk_pod){.uid = alloc->uid,
					    .namespace_ = alloc->namespace_,
					    .name = alloc->name,
					    .started_s = alloc->started_s};
		pods[i] = (struct shk_occupant){.pod = &known[i], .alloc = alloc};
	}
	return (struct shk_site){.node = node, .pods = pods, .n = node->n_residents};
}

struct shk_load shk_site_named_load(const struct shk_site *site, const struct shk_load *requests)
{
	struct shk_load load = {0};

	for (size_t i = 0; i < site->n; i++) {
		if (site->pods[i].is_named)
			shk_load_add(&load, &site->pods[i].pod->load, +1);
	}
	if (load.cpu_milli > requests->cpu_milli)
		load.cpu_milli = requests->cpu_milli;
	if (load.memory_bytes > requests->memory_bytes)
		load.memory_bytes = requests->memory_bytes;
	if (load.storage_bytes > requests->storage_bytes)
		load.storage_bytes = requests->storage_bytes;
	load.pods = shk_node_lacks(site->node, requests).pods;
	return load;
}

bool shk_priority_preempts_nothing(const struct shk_view *view, int64_t priority)
{
	const struct shk_band *band = shk_tenancy_band(view->tenancy, priority);

	return band && band->lists_preempts && band->n_preempts == 0;
}
