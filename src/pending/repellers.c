#include "repellers.h"

#include "shikiri/core/peers.h"

/* Beyond this, kube-scheduler alone finds out that a pod is repelled. */
#define MOST_WORK INT64_C(1000000)

struct repellers repellers_find(const struct shk_edition *edition, struct shk_arena *arena)
{
	size_t n = edition->unassigned.n > 0 ? edition->repelling.n : 0;
	struct shk_object **all = n > 0 ? shk_index_all(&edition->repelling, arena) : NULL;
	struct repellers found = {.pods.items = SHK_NEW_ARRAY(arena, n, const struct shk_pod *),
				  .work = (int64_t)n};
	struct shk_map seen;

	shk_map_init(&seen, arena, 0);
	for (size_t i = 0; i < n; i++) {
		const struct shk_pod *pod = &((struct shk_pod_object *)all[i])->pod;

		if (!shk_pod_is_ended(pod) &&
		    shk_map_add(
			&seen,
			shk_arena_printf(arena, "%s/%s", pod->namespace_, pod->rules->digest), 0))
			found.pods.items[found.pods.n++] = pod;
	}
	return found;
}

bool repellers_select(struct repellers *repellers, const struct shk_view *view,
		      const struct shk_pod *pod)
{
	for (size_t i = 0; i < repellers->pods.n && repellers->work < MOST_WORK; i++) {
		repellers->work++;
		if (shk_pod_repels(view, repellers->pods.items[i], pod))
			return true;
	}
	return false;
}
