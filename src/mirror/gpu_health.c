#include "shikiri/mirror/gpu_health.h"

#include <stdlib.h>

static void free_health(struct shk_object *object)
{
	shk_arena_fini(&((struct shk_health_object *)object)->arena);
	free(object);
}

struct shk_gpu_health shk_edition_health(const struct shk_edition *edition, const char *node)
{
	const struct shk_object *found = shk_index_get(&edition->gpu_health, node);

	return found ? ((const struct shk_health_object *)found)->health
		     : shk_gpu_health_none(node);
}

void shk_world_health(struct shk_world *world, const struct shk_gpu_health *health)
{
	struct shk_health_object *object = shk_object_alloc(sizeof *object, free_health);

	shk_arena_init(&object->arena, 256);
	object->health = shk_gpu_health_copy(health, &object->arena);
	health = &object->health;
	if (health->evidence || health->acknowledged)
		shk_index_put(&world->next->gpu_health, health->node, &object->head);
	else
		(void)shk_index_remove(&world->next->gpu_health, health->node);
	shk_world_mark(world, SHK_MARK_UNHEALTHY, health->node, health->evidence ? "" : NULL);
	shk_world_mark(world, SHK_MARK_AUTO_CORDONED, health->node,
		       health->is_cordoned ? "" : NULL);
	shk_object_unref(&object->head);
}
