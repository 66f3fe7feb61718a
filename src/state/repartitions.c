#include "repartitions.h"

#include <stdlib.h>

#include "shikiri/base/log.h"
#include "shikiri/wire/repartition.h"

struct change_object {
	struct shk_mark_object mark;
	struct shk_arena arena;
	struct shk_repartition change;
};

static void free_change(struct shk_object *object)
{
	shk_arena_fini(&((struct change_object *)object)->arena);
	free(object);
}

static struct shk_mark_object *mark_of(const struct shk_repartition *change)
{
	struct change_object *object = shk_object_alloc(sizeof *object, free_change);

	shk_arena_init(&object->arena, 512);
	object->change = shk_repartition_copy(change, &object->arena);
	object->mark.node = object->change.node;
	object->mark.whom = "";
	object->mark.change = &object->change;
	return &object->mark;
}

/* Replaces the node's plain mark with one that holds the decoded change. */
static void attach_change(struct shk_index *marks, const struct shk_ledger_repartition *row)
{
	struct shk_repartition change;
	struct shk_arena arena = {0};
	struct shk_error err = {0};

	if (shk_repartition_decode(shk_sv(row->body), &arena, &change, &err) == SHK_OK) {
		struct shk_mark_object *object;

		change.node = row->node;
		object = mark_of(&change);
		shk_index_put(marks, object->node, &object->head);
		shk_object_unref(&object->head);
	} else {
		shk_log(SHK_LOG_ERROR, "cannot read a MIG layout change", "error", err.text, NULL);
	}
	shk_arena_fini(&arena);
}

/* A running change fences its node even if its record cannot be read. */
static void mark_node(void *context, const struct shk_ledger_repartition *row)
{
	struct shk_world *world = context;
	enum shk_mark mark = row->is_running ? SHK_MARK_REPARTITIONING : SHK_MARK_REPARTITIONED;
	enum shk_mark other = row->is_running ? SHK_MARK_REPARTITIONED : SHK_MARK_REPARTITIONING;

	shk_world_mark(world, mark, row->node, row->body ? "" : NULL);
	shk_world_mark(world, other, row->node, NULL);
	if (row->body)
		attach_change(&world->next->marks[mark], row);
}

enum shk_status shk_repartition_run(struct shk_step *step, struct shk_command *command,
				    struct shk_error *err)
{
	const struct shk_ledger_repartition *row = &command->repartition;
	const struct shk_ledger_audit audit = {
	    .verb = "repartition",
	    .object = shk_arena_printf(&step->arena, "Node/%s", row->node),
	};
	enum shk_status status;

	if (shk_step_is_blocked(step, command))
		return SHK_OK;
	status = shk_step_write(step, err);
	if (!status)
		status = shk_ledger_repartition_put(step->env->ledger, row, err);
	if (!status && row->body)
		status = shk_step_audit(step, command, &audit, err);
	if (status)
		return status;
	command->changed = true;
	mark_node(&step->world, row);
	return SHK_OK;
}

enum shk_status shk_repartitions_load(struct shk_world *world, struct shk_ledger *ledger,
				      struct shk_error *err)
{
	return shk_ledger_repartitions(ledger, mark_node, world, err);
}
