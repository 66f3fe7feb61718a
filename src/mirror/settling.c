#include "shikiri/mirror/settling.h"

#include <string.h>

#include "shikiri/core/leaving.h"
#include "shikiri/core/revision.h"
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

			if (!shk_alloc_is_deleted(alloc) && find_old_pod(edition, alloc, pod))
				return end_s;
		}
	}
	return 0;
}

int64_t shk_edition_node_settles_s(const struct shk_edition *edition, const char *node,
				   int64_t now_s)
{
	size_t index = (size_t)shk_edition_node_index(edition, node);

	return settles_s(shk_edition_node(edition, index)->freed_s, now_s);
}

/* Most servers stop long before their grace period ends. One that does not may hang. */
static bool is_awaited(const struct shk_edition *edition, const struct shk_alloc *alloc,
		       const struct shk_pod *pod, int64_t now_s)
{
	const struct shk_pod *old =
	    shk_alloc_is_deleted(alloc) ? find_old_pod(edition, alloc, pod) : NULL;

	return old && shk_edition_leaves_at_s(edition, alloc->uid, now_s) > 0 &&
	       !shk_edition_leaves_soon(edition, alloc, now_s) &&
	       old->deletion_due_s - old->deletion_grace_s > now_s - SHK_AWAITED_S;
}

bool shk_edition_release_replaced(const struct shk_edition *edition, const struct shk_pod *pod,
				  int64_t now_s, struct shk_draft *draft)
{
	bool has_any = false;

	for (size_t i = 0; i < draft->view.n_nodes; i++) {
		const struct shk_node *node = draft->view.nodes[i];

		for (size_t k = 0; k < node->n_residents; k++) {
			if (!is_awaited(edition, node->residents[k].alloc, pod, now_s))
				continue;
			shk_draft_release(draft, node->residents[k].alloc);
			has_any = true;
		}
	}
	return has_any;
}
