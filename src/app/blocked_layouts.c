#include "blocked_layouts.h"

#include "shikiri/advice/repartition.h"
#include "shikiri/core/decide.h"
#include "shikiri/core/subtenants.h"

struct search {
	const struct shk_edition *edition;
	int64_t now_s;
	struct shk_arena *arena;
	struct shk_blocked_layouts found;
};

static bool is_guaranteed_against(const struct shk_payee *preemptor, const struct shk_alloc *alloc)
{
	unsigned hindrances = shk_toll_hindrances(preemptor, alloc);

	if (preemptor->tenant && shk_str_equals(alloc->tenant, preemptor->tenant->name))
		return alloc->quota_class != SHK_CLASS_BORROWED &&
		       hindrances == SHK_HINDRANCE_NO_RIGHT;
	return hindrances == SHK_HINDRANCE_GUARANTEE;
}

static struct shk_pod_list list_guaranteed(const struct search *search, const struct shk_pod *pod,
					   const struct shk_node *node)
{
	const struct shk_view *view = &search->edition->view;
	const struct shk_payee preemptor = shk_repartition_preemptor(
	    view, search->now_s, shk_pod_identify(view, pod, search->arena).tenant,
	    shk_pod_priority(pod, view), true);
	struct shk_pod_list pods = {
	    .items = SHK_NEW_ARRAY(search->arena, node->n_residents, const struct shk_pod *)};

	for (size_t i = 0; i < node->n_residents; i++) {
		const struct shk_alloc *alloc = node->residents[i].alloc;
		const struct shk_pod_object *holder = shk_edition_pod(search->edition, alloc->uid);

		if (holder && !holder->pod.deleting && is_guaranteed_against(&preemptor, alloc))
			pods.items[pods.n++] = &holder->pod;
	}
	return pods;
}

/* Such a pod can get its slices back from borrowers, without a change of layout. */
static bool needs_only_reclaim(const struct search *search, const struct shk_pod *pod)
{
	const struct shk_view *view = &search->edition->view;
	struct shk_claim claim;
	const struct shk_question question = {.claim = &claim,
					      .candidates =
						  shk_view_candidates(view, search->arena),
					      .n = view->n_nodes,
					      .checks_fit = true};
	struct shk_decision decision;

	shk_claim_build(view, pod, search->arena, &claim);
	shk_decide(view, &(struct shk_moment){.now_s = search->now_s}, &question, search->arena,
		   &decision);
	return decision.furthest == SHK_REASON_RECLAIM_NEEDED;
}

/* The node's name may be NULL. A drain evicts with the rights of the first pod that it serves. */
static void examine(struct search *search, const char *name, const struct shk_pod_refs *served)
{
	const struct shk_node *node = name ? shk_view_node(&search->edition->view, name) : NULL;
	struct shk_blocked_layouts *found = &search->found;
	struct shk_pod_list guaranteed = {0};

	for (size_t i = 0; node && i < served->n; i++) {
		const struct shk_pod_object *object =
		    shk_edition_pod(search->edition, served->items[i].uid);

		if (!object)
			continue;
		if (guaranteed.n == 0)
			guaranteed = list_guaranteed(search, &object->pod, node);
		if (guaranteed.n == 0)
			return;
		if (needs_only_reclaim(search, &object->pod))
			continue;
		found->items = shk_arena_grow(search->arena, found->items, found->n, &found->cap,
					      sizeof *found->items);
		found->items[found->n++] =
		    (struct shk_blocked_layout){&object->pod, name, guaranteed};
	}
}

struct shk_blocked_layouts shk_blocked_layouts_find(const struct shk_edition *edition,
						    const struct shk_repartitions *changes,
						    int64_t now_s, struct shk_arena *arena)
{
	struct search search = {.edition = edition, .now_s = now_s, .arena = arena};

	for (size_t i = 0; i < changes->n; i++) {
		if (changes->items[i].result == SHK_RESULT_NONE && changes->items[i].is_entitled)
			examine(&search, changes->items[i].node, &changes->items[i].pods);
	}
	for (size_t i = 0; i < changes->n_unserved; i++) {
		const struct shk_pod_ref pod = {.uid = changes->unserved[i].uid};

		examine(&search, changes->unserved[i].aborted_node,
			&(struct shk_pod_refs){&pod, 1});
	}
	return search.found;
}
