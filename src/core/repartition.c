#include "shikiri/core/repartition.h"

static struct shk_vector copy_resources(const struct shk_vector *from, struct shk_arena *arena)
{
	struct shk_amount *items = SHK_NEW_ARRAY(arena, from->n, struct shk_amount);

	for (size_t i = 0; i < from->n; i++) {
		items[i] = from->items[i];
		items[i].resource = shk_arena_strdup(arena, items[i].resource);
	}
	return (struct shk_vector){items, from->n};
}

static struct shk_pod_refs copy_refs(const struct shk_pod_refs *from, struct shk_arena *arena)
{
	struct shk_pod_ref *items = SHK_NEW_ARRAY(arena, from->n, struct shk_pod_ref);

	for (size_t i = 0; i < from->n; i++)
		items[i] = (struct shk_pod_ref){
		    .uid = shk_arena_strdup(arena, from->items[i].uid),
		    .name = shk_arena_strdup(arena, from->items[i].name),
		    .tenant = shk_arena_strdup(arena, from->items[i].tenant),
		};
	return (struct shk_pod_refs){items, from->n};
}

struct shk_repartition shk_repartition_copy(const struct shk_repartition *from,
					    struct shk_arena *arena)
{
	struct shk_repartition change = *from;

	change.node = shk_arena_strdup(arena, from->node);
	change.node_uid = shk_arena_strdup(arena, from->node_uid);
	change.from = shk_arena_strdup(arena, from->from);
	change.to = shk_arena_strdup(arena, from->to);
	change.from_resources = copy_resources(&from->from_resources, arena);
	change.to_resources = copy_resources(&from->to_resources, arena);
	change.pods = copy_refs(&from->pods, arena);
	change.blockers = copy_refs(&from->blockers, arena);
	change.message = shk_arena_strdup(arena, from->message);
	return change;
}
