#include "pod_names.h"

#define MOST_NAMES ((size_t)10)

const char *shk_pod_names(const struct shk_pod_list *pods, struct shk_arena *arena)
{
	const char *text = "";

	for (size_t i = 0; i < pods->n && i < MOST_NAMES; i++)
		text = shk_arena_printf(arena, "%s%s%s/%s", text, i > 0 ? ", " : "",
					pods->items[i]->namespace_, pods->items[i]->name);
	return pods->n > MOST_NAMES
		   ? shk_arena_printf(arena, "%s and %zu more", text, pods->n - MOST_NAMES)
		   : text;
}

const char *shk_victim_names(const struct shk_reclaim_result *result, unsigned hindrances,
			     struct shk_arena *arena)
{
	struct shk_pod_list pods = {
	    .items = SHK_NEW_ARRAY(arena, result->n_victims, const struct shk_pod *)};

	for (size_t i = 0; i < result->n_steps; i++) {
		for (size_t k = 0; k < result->steps[i].n_victims; k++) {
			if ((result->steps[i].victims[k].hindrances & hindrances) == hindrances)
				pods.items[pods.n++] = result->steps[i].victims[k].pod;
		}
	}
	return shk_pod_names(&pods, arena);
}
