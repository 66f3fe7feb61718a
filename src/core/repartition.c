#include "shikiri/core/repartition.h"

const char *shk_layout_obstacle_text(enum shk_layout_obstacle obstacle)
{
	static const char *const texts[] = {
	    [SHK_LAYOUT_NO_OBSTACLE] = "",
	    [SHK_LAYOUT_UNSUPPORTED] =
		("its nodes are out of service, lack the mixed MIG strategy, "
		 "or have shared, faulty or DRA devices"),
	    [SHK_LAYOUT_IMPLAUSIBLE] = "the layout's resources do not match its nodes' GPUs",
	    [SHK_LAYOUT_MODE_CHANGE] = "the MigPool does not set allowModeChange",
	    [SHK_LAYOUT_FAILED] =
		"an earlier change has failed, and is retried only after the MigPool is edited",
	    [SHK_LAYOUT_NO_DRAIN] = "its nodes run GPU pods, and the MigPool's drainTimeout is 0s",
	    [SHK_LAYOUT_DWELLS] = "its nodes have not kept their layout for the MigPool's minDwell",
	    [SHK_LAYOUT_NEEDED] = "other Pending pods need its nodes",
	    [SHK_LAYOUT_KEPT] = "a guarantee keeps the devices of the present layout",
	    [SHK_LAYOUT_USELESS] = ("quota, the pod's other requirements or its group would still "
				    "keep it from starting"),
	    [SHK_LAYOUT_MANUAL] = "an administrator is already changing a node to that layout",
	};

	return texts[obstacle];
}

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
