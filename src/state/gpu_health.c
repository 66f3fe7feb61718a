#include "gpu_health.h"

#include "shikiri/ledger/telemetry.h"
#include "shikiri/mirror/gpu_health.h"

static void load_record(void *world, const struct shk_gpu_health *health)
{
	shk_world_health(world, health);
}

enum shk_status shk_health_load(struct shk_world *world, struct shk_ledger *ledger,
				struct shk_arena *scratch, struct shk_error *err)
{
	size_t n = world->next->gpu_health.n;
	struct shk_object **known = shk_index_all(&world->next->gpu_health, scratch);

	for (size_t i = 0; i < n; i++) {
		const struct shk_gpu_health none =
		    shk_gpu_health_none(((const struct shk_health_object *)known[i])->health.node);

		shk_world_health(world, &none);
	}
	return shk_ledger_health_each(ledger, load_record, world, err);
}

static enum shk_status store(struct shk_step *step, const struct shk_gpu_health *health,
			     struct shk_error *err)
{
	enum shk_status status = shk_ledger_health_put(step->env->ledger, health, err);

	if (!status)
		shk_world_health(&step->world, health);
	return status;
}

static const char *one_line(struct shk_arena *arena, const struct shk_gpu_fault *faults)
{
	const char *text = "";

	for (; faults->kind; faults++)
		text = shk_arena_printf(arena, "%s%s%s", text, *text ? "; " : "",
					shk_gpu_fault_describe(faults, arena));
	return text;
}

static enum shk_status announce(struct shk_step *step, const struct shk_command *command,
				const struct shk_gpu_health *before,
				const struct shk_gpu_health *after, struct shk_error *err)
{
	const struct shk_node_facts *node = shk_edition_node_facts(step->world.next, after->node);
	const struct shk_ledger_audit row = {
	    .verb = after->is_cordoned ? "cordon" : "uncordon",
	    .object = shk_arena_printf(&step->arena, "Node/%s", after->node),
	    .reason =
		after->evidence ? one_line(&step->arena, after->evidence) : "no GPU fault remains",
	};

	if (node && !shk_gpu_faults_equal(before->evidence, after->evidence))
		shk_step_note(step, after->evidence ? SHK_NOTE_UNHEALTHY : SHK_NOTE_HEALTHY,
			      &(struct shk_alloc){.node = node->name, .uid = node->uid},
			      row.reason);
	return before->is_cordoned == after->is_cordoned ? SHK_OK
							 : shk_step_audit(step, command, &row, err);
}

enum shk_status shk_health_run(struct shk_step *step, struct shk_command *command,
			       struct shk_error *err)
{
	const struct shk_health_input *input = &command->health;
	enum shk_status status = SHK_OK;

	for (size_t i = 0; i < input->n && !status; i++) {
		struct shk_gpu_health after = input->changes[i].after;
		const struct shk_gpu_health before =
		    shk_edition_health(step->world.next, after.node);

		if (!shk_gpu_health_equals(&before, &input->changes[i].before))
			continue; /* an uncordon came first */
		if (!before.is_cordoned &&
		    step->world.next->marks[SHK_MARK_AUTO_CORDONED].n >= input->max_cordoned)
			after.is_cordoned = false;
		status = announce(step, command, &before, &after, err);
		if (!status)
			status = store(step, &after, err);
	}
	return status;
}

enum shk_status shk_health_acknowledge(struct shk_step *step, const char *node,
				       struct shk_error *err)
{
	struct shk_gpu_health health = shk_edition_health(step->world.next, node);

	if (!health.evidence)
		return SHK_OK;
	health.acknowledged =
	    shk_gpu_faults_join(health.evidence, health.acknowledged, &step->arena);
	health.evidence = NULL;
	health.is_cordoned = false;
	return store(step, &health, err);
}
