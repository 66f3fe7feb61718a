#include "shikiri/mirror/mig_change.h"

#include <stdlib.h>

static void free_change(struct shk_object *object)
{
	shk_object_unref(&((struct shk_mig_change_object *)object)->before->head);
	free(object);
}

void shk_world_mig_change(struct shk_world *world, const struct shk_node_facts *before)
{
	struct shk_index *marks = &world->next->marks[SHK_MARK_RECONFIGURING];
	const struct shk_object *earlier = shk_index_get(marks, before->name);
	struct shk_mig_change_object *change = shk_object_alloc(sizeof *change, free_change);

	/* An unfinished change may have removed GPU Feature Discovery's labels. */
	if (earlier && !shk_labels_get(&before->labels, "nvidia.com/gpu.product"))
		before = &((const struct shk_mig_change_object *)earlier)->before->facts;
	change->before = shk_facts_object_new(before);
	change->since_s = world->now_s;
	change->mark.node = change->before->facts.name;
	change->mark.whom = "";
	shk_world_mark(world, SHK_MARK_RECONFIGURING, change->mark.node, "");
	shk_index_put(marks, change->mark.node, &change->mark.head);
	shk_object_unref(&change->mark.head);
}
