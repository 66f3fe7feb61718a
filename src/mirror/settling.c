#include "shikiri/mirror/settling.h"

#include <string.h>

#include "shikiri/core/fit.h"
#include "shikiri/core/leaving.h"
#include "shikiri/core/revision.h"
#include "shikiri/core/workload.h"
#include "shikiri/mirror/forecast.h"

/* Times have whole seconds, so this waits for at least three. */
#define SETTLING_S INT64_C(4)

/* A time that lies further ahead is of another clock, and would make the wait endless. */
static int64_t settles_s(int64_t event_s, int64_t now_s)
{
	bool is_recent = event_s > now_s - SETTLING_S && event_s < now_s + SETTLING_S;

	return is_recent ? event_s + SETTLING_S : 0;
}

/* Returns the allocation's pod if it is in another ReplicaSet of this pod's service, or NULL. */
static const struct shk_pod *find_old_pod(const struct shk_edition *edition,
					  const struct shk_alloc *alloc, const struct shk_pod *pod)
{
	const struct shk_pod_object *old = strcmp(alloc->namespace_, pod->namespace_) == 0
					       ? shk_edition_pod(edition, alloc->uid)
					       : NULL;

	return old && shk_pod_is_of_other_replica_set(&old->pod, pod) ? &old->pod : NULL;
}

int64_t shk_edition_rollout_settles_s(const struct shk_edition *edition, const struct shk_pod *pod,
				      int64_t now_s)
{
	int64_t end_s = shk_pod_template_hash(pod) ? settles_s(pod->created_s, now_s) : 0;

	for (size_t i = 0; i < edition->view.n_nodes && end_s > 0; i++) {
		const struct shk_node *node = edition->view.nodes[i];

		for (size_t k = 0; k < node->n_residents; k++) {
			const struct shk_alloc *alloc = node->residents[k].alloc;

			/* The ids only spare a scale-up the lookup of each sibling. */
			if (!shk_workloads_are_same(alloc->workload_id, pod->owner_id) &&
			    !shk_alloc_is_deleted(alloc) && find_old_pod(edition, alloc, pod))
				return end_s;
		}
	}
	return 0;
}

static bool passes(const struct shk_view *view, size_t index, const struct shk_moment *moment,
		   const struct shk_claim *claim)
{
	const struct shk_node *node = view->nodes[index];

	return shk_fit_is_eligible(claim, node) &&
	       shk_decide_node(view, moment, (struct shk_question){.claim = claim},
			       node->base->facts->name)
		       .reason == SHK_FITS;
}

struct shk_freed_node shk_edition_find_freed_node(const struct shk_edition *edition,
						  const struct shk_moment *moment,
						  const struct shk_claim *claim)
{
	for (size_t i = 0; i < edition->view.n_nodes; i++) {
		int64_t end_s = settles_s(shk_edition_node(edition, i)->freed_s, moment->now_s);

		if (end_s && passes(&edition->view, i, moment, claim))
			return (struct shk_freed_node){edition->directory->names[i], end_s};
	}
	return (struct shk_freed_node){0};
}

/* Most servers stop long before their grace period ends. One that does not may hang. */
static bool is_awaited(const struct shk_edition *edition, const struct shk_alloc *alloc,
		       const struct shk_pod *pod, int64_t now_s)
{
	const struct shk_pod *old = shk_alloc_is_leaving(alloc, &edition->view, now_s)
					? find_old_pod(edition, alloc, pod)
					: NULL;

	return old && old->deletion_due_s - old->deletion_grace_s > now_s - SHK_AWAITED_S;
}

bool shk_edition_awaits_old_pods(const struct shk_edition *edition, const struct shk_moment *moment,
				 const struct shk_claim *claim, struct shk_arena *arena)
{
	struct shk_draft soon;
	struct shk_draft later;
	bool has_old_pods = false;

	shk_draft_begin(&soon, &edition->view, arena);
	shk_edition_release_leaving(edition, moment->now_s, &soon);
	shk_draft_begin(&later, &soon.view, arena);
	for (size_t i = 0; i < soon.view.n_nodes; i++) {
		const struct shk_node *node = soon.view.nodes[i];

		for (size_t k = 0; k < node->n_residents; k++) {
			if (!is_awaited(edition, node->residents[k].alloc, claim->pod,
					moment->now_s))
				continue;
			shk_draft_release(&later, node->residents[k].alloc);
			has_old_pods = true;
		}
	}
	for (size_t i = 0; i < soon.view.n_nodes && has_old_pods; i++) {
		if (passes(&later.view, i, moment, claim) && !passes(&soon.view, i, moment, claim))
			return true;
	}
	return false;
}
