#include "due_pods.h"

#include "shikiri/core/fit.h"

#define MAX_NODE_CHECKS 200000

struct search {
	const struct shk_view *view;
	struct shk_pod_index *pods;
	struct shk_map nominated; /* nodes whose free room kube-scheduler keeps for a preemptor */
	int64_t n_checks;
	struct shk_arena *arena;
};

static bool passes_filters(struct search *search, const struct shk_pod *pod)
{
	const struct shk_view *view = search->view;
	struct shk_peers *peers;
	struct shk_claim claim;

	if (search->n_checks >= MAX_NODE_CHECKS || shk_fit_unevaluated(view, pod))
		return false;
	search->n_checks += (int64_t)view->n_nodes + shk_peers_cost(search->pods, pod);
	shk_claim_build(view, pod, search->arena, &claim);
	peers = shk_peers_new(search->pods, pod, search->arena);
	for (size_t i = 0; claim.valid && !claim.bad_name && i < view->n_nodes; i++) {
		const struct shk_node *node = view->nodes[i];
		uint32_t unused;

		if (shk_node_has_free(node, &claim.resources) &&
		    shk_fit_check(&claim, node, NULL) == SHK_FITS && shk_peers_admit(peers, node) &&
		    !shk_map_find(&search->nominated, node->base->facts->name, &unused))
			return true;
	}
	return false;
}

static bool is_due(struct search *search, const struct shk_pod *pod)
{
	struct shk_claim claim;

	if (pod->has_scheduler_error)
		return true;
	/* kube-scheduler may keep the members of a PodGroup out of its queue. */
	if (pod->group && pod->group->size == 0 && !pod->is_unschedulable)
		return false;
	if (pod->n_claims == 0)
		return passes_filters(search, pod);
	/* Only kube-scheduler knows whether it can allocate the claims. It tries once they exist.
	 */
	if (pod->is_unschedulable)
		return false;
	shk_claim_build(search->view, pod, search->arena, &claim);
	return !claim.unseen;
}

struct shk_pending_list shk_due_pods_find(const struct shk_edition *edition,
					  struct shk_arena *arena)
{
	const struct shk_pending_list pending = shk_pending_list(edition, arena);
	struct search search = {
	    .view = &edition->view,
	    .pods = shk_pod_index_new(&edition->view, shk_edition_pods(edition, arena),
				      edition->pods.n, arena),
	    .arena = arena,
	};
	size_t n = 0;

	shk_map_init(&search.nominated, arena, 0);
	for (size_t i = 0; i < pending.n_ungated; i++) {
		if (pending.items[i]->pod.nominated_node)
			(void)shk_map_add(&search.nominated, pending.items[i]->pod.nominated_node,
					  0);
	}
	for (size_t i = 0; i < pending.n_ungated; i++) {
		if (is_due(&search, &pending.items[i]->pod))
			pending.items[n++] = pending.items[i];
	}
	return (struct shk_pending_list){.items = pending.items, .n = n, .n_ungated = n};
}
