/* explanation_layout.c - what the MIG planner has decided about a Pending pod. */
#include "explanation_priv.h"

#include "blocked_layouts.h"
#include "pod_names.h"

struct layout_answers {
	struct shk_repartitions changes;
	struct shk_map
	    by_uid; /* an index into the changes, or beyond them into the unserved pods */
	struct shk_blocked_layouts blocked;
	const struct shk_running_groups *groups;
	struct shk_arena *arena;
};

/* Only a change for a pod within its guarantee owes that pod's tenant any evictions. */
static void index_change(struct layout_answers *answers, uint32_t at)
{
	const struct shk_repartition *change = &answers->changes.items[at];

	if (change->result != SHK_RESULT_NONE || !change->is_entitled || change->blockers.n == 0)
		return;
	for (size_t i = 0; i < change->pods.n; i++) {
		if (shk_str_equals(change->pods.items[i].tenant, change->pods.items[0].tenant))
			(void)shk_map_add(&answers->by_uid, change->pods.items[i].uid, at);
	}
}

struct layout_answers *inquiry_open_layouts(const struct inquiry *q, struct shk_arena *arena)
{
	struct layout_answers *answers = SHK_NEW(arena, struct layout_answers);
	const struct shk_repartitions *changes = &answers->changes;
	bool drains = q->service->config->repartition == SHK_REPARTITION_APPLY && q->service->feed;

	answers->arena = arena;
	shk_map_init(&answers->by_uid, arena, 0);
	if (q->edition->view.tenancy->documents->n_mig_pools > 0)
		answers->changes = shk_service_repartitions(q->service, arena);
	for (uint32_t i = 0; i < changes->n && drains; i++)
		index_change(answers, i);
	for (size_t i = 0; i < changes->n_unserved; i++)
		(void)shk_map_add(&answers->by_uid, changes->unserved[i].uid,
				  (uint32_t)(changes->n + i));
	answers->blocked = shk_blocked_layouts_find(q->edition, changes, q->moment.now_s, arena);
	return answers;
}

const struct shk_repartition *inquiry_layout_change(const struct inquiry *q)
{
	uint32_t at;

	return shk_map_find(&q->layouts->by_uid, q->pod->uid, &at) && at < q->layouts->changes.n
		   ? &q->layouts->changes.items[at]
		   : NULL;
}

struct shk_drain inquiry_drain(const struct inquiry *q)
{
	if (!q->layouts->groups)
		q->layouts->groups = shk_running_groups_new(q->pods, q->layouts->arena);
	return shk_drain_plan(q->edition, inquiry_layout_change(q), q->layouts->groups,
			      q->moment.now_s, q->arena);
}

enum shk_layout_obstacle inquiry_layout_obstacle(const struct inquiry *q)
{
	const struct shk_repartitions *changes = &q->layouts->changes;
	uint32_t at;

	return shk_map_find(&q->layouts->by_uid, q->pod->uid, &at) && at >= changes->n
		   ? changes->unserved[at - changes->n].obstacle
		   : SHK_LAYOUT_NO_OBSTACLE;
}

static const struct shk_blocked_layout *find_blocked(const struct inquiry *q)
{
	const struct shk_blocked_layouts *all = &q->layouts->blocked;

	for (size_t i = 0; i < all->n; i++) {
		if (shk_str_equals(all->items[i].pod->uid, q->pod->uid))
			return &all->items[i];
	}
	return NULL;
}

const char *inquiry_blocked_layout(const struct inquiry *q)
{
	const struct shk_blocked_layout *blocked = find_blocked(q);

	if (!blocked)
		return NULL;
	return shk_arena_printf(
	    q->arena,
	    "The MIG layout of %s cannot change for the pod while guaranteed pods run there",
	    blocked->node);
}

void inquiry_tell_layout(struct inquiry *q, struct shk_explanation *out)
{
	const struct shk_blocked_layout *blocked = find_blocked(q);

	if (!blocked)
		shk_repartitions_explain(q->service, q->pod->uid, q->arena, out);
	else if (q->reader->sees(q->reader->context, NULL))
		inquiry_note(q, out,
			     shk_arena_printf(q->arena,
					      "These guaranteed pods are in the way: %s. %s",
					      shk_pod_names(&blocked->guaranteed, q->arena),
					      SHK_SEE_LAYOUT_LIMITS));
}
