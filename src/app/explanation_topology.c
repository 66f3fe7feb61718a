/* explanation_topology.c - the topology domain in which a pod's group runs, or is about to. */
#include "explanation_priv.h"

#include "shikiri/core/pod_group.h"
#include "shikiri/core/running_groups.h"
#include "shikiri/core/topology.h"

/* The node of its allocation or turn, or NULL. */
static const char *node_of(const struct inquiry *q, const struct shk_pod *pod)
{
	const struct shk_alloc *alloc = shk_edition_holding(q->edition, pod->uid);
	const struct shk_member *member = shk_pending_member(q->plan, pod->uid);

	if (!alloc && member)
		alloc = member->turn;
	return alloc && !pod->deleting ? alloc->node : NULL;
}

static void tell_missing_label(struct inquiry *q, struct shk_explanation *out)
{
	const struct shk_pod_group *group = q->pod->group;

	if (shk_topology_lacks_label(&q->edition->view, group->topology))
		inquiry_note(q, out,
			     shk_arena_printf(
				 q->arena,
				 "Group %s requires a topology, but no GPU node has the label %s",
				 group->name, group->topology));
}

void inquiry_tell_topology(struct inquiry *q, struct shk_explanation *out)
{
	const struct shk_edition *edition = q->edition;

	if (shk_pod_group_declared_size(&edition->view, q->pod) <= 1)
		return;
	if (!node_of(q, q->pod)) {
		tell_missing_label(q, out);
		return;
	}

	const struct shk_pod *const *pods = shk_edition_pods(edition, q->arena);
	const char **nodes = SHK_NEW_ARRAY(q->arena, edition->pods.n, const char *);
	const char *where;
	size_t n = 0;

	for (size_t i = 0; i < edition->pods.n; i++) {
		nodes[n] = shk_pods_share_group(pods[i], q->pod) ? node_of(q, pods[i]) : NULL;
		n += nodes[n] != NULL;
	}
	where = shk_topology_describe(&edition->view, nodes, n, q->arena);
	if (where)
		inquiry_note(q, out,
			     shk_arena_printf(q->arena, "The pods of group %s %s %s",
					      q->pod->group->name, q->alloc ? "run" : "are planned",
					      where));
}
