#include "drain.h"

#include <string.h>

#include "shikiri/advice/repartition.h"
#include "shikiri/core/backoff.h"
#include "shikiri/core/fit.h"
#include "shikiri/core/leaving.h"
#include "shikiri/mirror/pod_groups.h"
#include "shikiri/pending/plan.h"

struct listing {
	const struct shk_edition *edition;
	struct shk_arena *arena;
	struct shk_payee preemptor;
	struct shk_drain drain;
	size_t cap;
	struct shk_map uids;
};

/* Accepts NULL. */
static void add_victim(struct listing *listing, const struct shk_alloc *alloc)
{
	struct shk_drain *drain = &listing->drain;
	const struct shk_pod_object *pod;
	unsigned hindrances;

	if (!alloc || !shk_map_add(&listing->uids, alloc->uid, 0))
		return;
	pod = shk_edition_pod(listing->edition, alloc->uid);
	hindrances = shk_toll_hindrances(&listing->preemptor, alloc);
	if (pod && shk_alloc_stuck(alloc, &listing->edition->view, listing->preemptor.now_s))
		hindrances = SHK_HINDRANCE_STUCK;
	drain->hindrances |= hindrances;
	if (!pod || pod->pod.deleting)
		return;
	drain->victims = shk_arena_grow(listing->arena, drain->victims, drain->n, &listing->cap,
					sizeof *drain->victims);
	drain->victims[drain->n++] =
	    (struct shk_victim){.pod = &pod->pod, .alloc = alloc, .hindrances = hindrances};
}

/* As in reclaim, a lender evicts single members of a group that it can never evict whole. */
static bool is_split(const struct shk_payee *preemptor, const struct shk_running_group *group)
{
	return preemptor->takes_back && shk_running_group_is_shielded(group, preemptor);
}

/* Members on other nodes come first, so that a retry after a refusal still finds their group. */
static void list_victims(struct listing *listing, const struct shk_repartition *change,
			 const struct shk_running_groups *groups)
{
	const struct shk_pod_refs *blockers = &change->blockers;

	shk_map_init(&listing->uids, listing->arena, 0);
	for (size_t i = 0; i < blockers->n; i++) {
		const struct shk_pod_object *pod =
		    shk_edition_pod(listing->edition, blockers->items[i].uid);
		const struct shk_running_group *group =
		    pod ? shk_running_group_of(groups, &pod->pod) : NULL;

		if (!group || is_split(&listing->preemptor, group))
			continue;
		for (size_t k = 0; k < group->n; k++) {
			if (strcmp(group->members[k].alloc->node, change->node) != 0)
				add_victim(listing, group->members[k].alloc);
		}
	}
	for (size_t i = 0; i < blockers->n; i++)
		add_victim(listing, shk_edition_holding(listing->edition, blockers->items[i].uid));
}

/* A drain is retried, so a budget may allow its pods one by one. A group goes at once. */
static bool is_protected(const struct listing *listing, const struct shk_running_groups *groups)
{
	size_t n_budgets;
	const struct shk_budget *const *budgets =
	    shk_edition_budgets(listing->edition, listing->arena, &n_budgets);
	const struct shk_running_group *last = NULL;

	for (size_t i = 0; i < listing->drain.n && n_budgets > 0; i++) {
		struct shk_running_member one = {.pod = listing->drain.victims[i].pod};
		const struct shk_running_group *group = shk_running_group_of(groups, one.pod);
		struct shk_running_group together = {&one, 1, 1};

		if (group && group != last && !is_split(&listing->preemptor, group))
			together = *group;
		last = group;
		if (shk_running_group_is_protected(&together, budgets, n_budgets, listing->arena))
			return true;
	}
	return false;
}

/* Whether the pod would surely start on the drained node. */
static bool would_start(const struct listing *listing, const struct shk_pod *pod, const char *node)
{
	const struct shk_view *view = &listing->edition->view;

	return !shk_fit_unevaluated(view, pod) &&
	       (!pod->group || shk_group_is_whole_with(
				   shk_edition_group_census(
				       listing->edition, listing->preemptor.now_s, listing->arena),
				   pod, shk_view_node(view, node)));
}

struct shk_drain shk_drain_plan(const struct shk_edition *edition,
				const struct shk_repartition *change,
				const struct shk_running_groups *groups, int64_t now_s,
				struct shk_arena *arena)
{
	const struct shk_view *view = &edition->view;
	const struct shk_pod_object *first = shk_edition_pod(edition, change->pods.items[0].uid);
	struct listing listing = {.edition = edition, .arena = arena};

	if (!first)
		return (struct shk_drain){.hindrances = SHK_HINDRANCE_NO_RIGHT};
	listing.preemptor = shk_repartition_preemptor(
	    view, now_s, shk_tenancy_tenant(view->tenancy, change->pods.items[0].tenant),
	    shk_pod_priority(&first->pod, view), change->is_entitled);
	listing.drain.hindrances = shk_pod_hindrances(edition, &first->pod, now_s);
	if (!change->is_entitled && shk_backoff_end_s(view, &first->pod, now_s) > 0)
		listing.drain.hindrances |= SHK_HINDRANCE_BACKOFF;
	list_victims(&listing, change, groups);
	if (is_protected(&listing, groups))
		listing.drain.hindrances |= SHK_HINDRANCE_PDB;
	if (!would_start(&listing, &first->pod, change->node))
		listing.drain.hindrances |= SHK_HINDRANCE_NO_RIGHT;
	return listing.drain;
}
