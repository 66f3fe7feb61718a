/* They are few and change seldom: a change makes a new list. */
#include "doors.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "shikiri/wire/cluster.h"

/* Policies and their bindings: what says whether a namespace is guarded. */
#define ADMISSION (1U << SHK_KUBE_POLICIES | 1U << SHK_KUBE_POLICY_BINDINGS)

static void free_doors(struct shk_object *object)
{
	struct shk_doors_object *doors = (struct shk_doors_object *)object;

	shk_arena_fini(&doors->arena);
	free(doors);
}

/* By way of the object's own text. */
static void copy_door(const struct shk_door *from, struct shk_arena *arena, struct shk_door *door)
{
	struct shk_error err;
	enum shk_status status = SHK_OK;

	if (from->text)
		status = shk_door_decode(shk_sv(from->text), from->resource, arena, door, &err);
	else
		*door = (struct shk_door){.resource = from->resource,
					  .name = shk_arena_strdup(arena, from->name)};
	assert(status == SHK_OK); /* it was read once */
	(void)status;
}

static struct shk_doors_object *make_doors(const struct shk_door *from, size_t n, unsigned listed)
{
	struct shk_doors_object *object = shk_object_alloc(sizeof *object, free_doors);
	struct shk_door *items;

	shk_arena_init(&object->arena, 0);
	items = SHK_NEW_ARRAY(&object->arena, n, struct shk_door);
	object->listed = listed;
	object->doors = (struct shk_doors){
	    .is_known = (listed & ADMISSION) == ADMISSION,
	    .items = items,
	    .n = n,
	};
	for (size_t i = 0; i < n; i++)
		copy_door(&from[i], &object->arena, &items[i]);
	return object;
}

/* The list under construction. */
struct draft {
	struct shk_door *items;
	size_t n;
	unsigned listed;
};

static void drop(struct draft *draft, const struct shk_fact *fact)
{
	const char *resource = shk_kube_kind_name(fact->kind);
	size_t kept = 0;

	for (size_t i = 0; i < draft->n; i++) {
		const char *name = draft->items[i].name;
		bool goes = fact->op == SHK_FACT_LISTED ? !shk_listed_has(&fact->listed, name)
							: strcmp(name, fact->door.name) == 0;

		if (!goes || strcmp(draft->items[i].resource, resource) != 0)
			draft->items[kept++] = draft->items[i];
	}
	draft->n = kept;
}

static void take(struct draft *draft, const struct shk_fact *fact)
{
	drop(draft, fact);
	if (fact->op == SHK_FACT_PUT)
		draft->items[draft->n++] = fact->door;
	if (fact->op == SHK_FACT_LISTED)
		draft->listed |= 1U << fact->kind;
}

void shk_doors_take(struct shk_step *step, const struct shk_fact *facts, size_t n)
{
	const struct shk_doors_object *now = step->world.next->doors;
	size_t n_now = now ? now->doors.n : 0;
	struct draft draft = {.n = n_now, .listed = now ? now->listed : 0};
	struct shk_doors_object *doors;

	draft.items = SHK_NEW_ARRAY(&step->arena, n_now + n, struct shk_door);
	if (n_now > 0)
		memcpy(draft.items, now->doors.items, n_now * sizeof *draft.items);
	for (size_t i = 0; i < n; i++)
		take(&draft, &facts[i]);
	doors = make_doors(draft.items, draft.n, draft.listed);
	shk_world_doors(&step->world, doors);
	shk_object_unref(&doors->head);
}
