#include "shikiri/pending/list.h"

#include "shikiri/core/request.h"

static bool is_pending(const struct shk_edition *edition, const struct shk_pod *pod)
{
	return !pod->deleting && !shk_pod_is_ended(pod) &&
	       shk_pod_is_managed(pod, &edition->view) && !shk_edition_alloc(edition, pod->uid);
}

struct shk_pending_list shk_pending_list(const struct shk_edition *edition, struct shk_arena *arena)
{
	struct shk_object **all = shk_index_all(&edition->unassigned, arena);
	struct shk_pending_list list = {
	    .items = SHK_NEW_ARRAY(arena, edition->unassigned.n, const struct shk_pod_object *)};

	for (size_t i = 0; i < edition->unassigned.n; i++) {
		const struct shk_pod_object *object = (const struct shk_pod_object *)all[i];

		if (!is_pending(edition, &object->pod))
			continue;
		list.items[list.n++] = object;
		if (!object->pod.gated) {
			list.items[list.n - 1] = list.items[list.n_ungated];
			list.items[list.n_ungated++] = object;
		}
	}
	return list;
}
