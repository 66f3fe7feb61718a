#include "shikiri/mirror/forecast.h"

#include "shikiri/core/leaving.h"

void shk_edition_forecast(const struct shk_edition *edition, int64_t now_s,
			  const struct shk_map *victims, struct shk_draft *draft,
			  struct shk_arena *arena)
{
	const struct shk_pod *const *pods = shk_edition_pods(edition, arena);
	struct shk_object **lingers = shk_index_all(&edition->lingers, arena);

	draft->pods = shk_pod_index_new(&draft->view, pods, edition->pods.n, arena);
	for (size_t i = 0; i < edition->pods.n; i++) {
		const struct shk_pod *pod = pods[i];

		if (shk_pod_is_placed(pod) &&
		    (pod->deleting ? shk_edition_leaves_at_s(edition, pod->uid, now_s) > 0
				   : victims && shk_map_find(victims, pod->uid, NULL)))
			shk_draft_remove_pod(draft, pod, pod->node_name);
	}
	for (size_t i = 0; i < edition->lingers.n; i++) {
		const char *uid = ((struct shk_linger_object *)lingers[i])->uid;
		const struct shk_alloc *alloc = shk_edition_holding(edition, uid);

		if (alloc && shk_edition_leaves_at_s(edition, uid, now_s) > 0)
			shk_draft_release(draft, alloc);
	}
}

bool shk_edition_leaves_soon(const struct shk_edition *edition, const struct shk_alloc *alloc,
			     int64_t now_s)
{
	int64_t gone_s =
	    shk_alloc_is_deleted(alloc) ? shk_edition_leaves_at_s(edition, alloc->uid, now_s) : 0;

	return gone_s > 0 && gone_s - now_s <= SHK_AWAITED_S;
}

void shk_edition_release_leaving(const struct shk_edition *edition, int64_t now_s,
				 struct shk_draft *draft)
{
	for (size_t i = 0; i < draft->view.n_nodes; i++) {
		const struct shk_node *node = draft->view.nodes[i];

		for (size_t k = 0; k < node->n_residents; k++) {
			const struct shk_alloc *alloc = node->residents[k].alloc;

			if (shk_edition_leaves_soon(edition, alloc, now_s))
				shk_draft_release(draft, alloc);
		}
	}
}
