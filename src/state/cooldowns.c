#include "cooldowns.h"

#include "shikiri/mirror/cooldowns.h"

#define VERB "reclaim-idle" /* stored, and read back by later releases */

enum shk_status shk_cooldown_run(struct shk_step *step, struct shk_command *command,
				 struct shk_error *err)
{
	const struct shk_pod_object *pod = shk_edition_pod(step->world.next, command->release.uid);
	const struct shk_alloc *alloc = shk_edition_holding(step->world.next, command->release.uid);

	if (!pod) {
		shk_command_fail(command, SHK_E_NOT_FOUND, "the pod is gone");
		return SHK_OK;
	}
	const struct shk_workload_key workload = shk_workload_key_of(&pod->pod);
	const struct shk_ledger_audit row = {
	    .verb = VERB,
	    .object = workload.text,
	    .reason = shk_arena_printf(&step->arena, "pod %s exceeded maxIdle", pod->pod.name),
	    .tenant = alloc ? alloc->tenant : NULL,
	};

	(void)shk_world_expire_cooldowns(&step->world, step->env->now_s);
	shk_world_cooldown(&step->world, workload.text, step->env->now_s);
	return shk_step_audit(step, command, &row, err);
}

struct loader {
	struct shk_world *world;
	int64_t since_s;
	bool has_clock;
};

static enum shk_status load_row(void *context, const struct shk_ledger_audit_head *head,
				bool *ret_is_done, struct shk_error *)
{
	struct loader *loader = context;

	if (!loader->has_clock) /* the newest row stands in for it */
		loader->since_s = shk_world_expire_cooldowns(loader->world, head->ts);
	loader->has_clock = true;
	if (shk_str_equals(head->verb, VERB))
		shk_world_cooldown(loader->world, head->object, head->ts);
	*ret_is_done = head->ts < loader->since_s;
	return SHK_OK;
}

enum shk_status shk_cooldowns_load(struct shk_world *world, struct shk_ledger *ledger,
				   struct shk_error *err)
{
	return shk_ledger_audit_visit(ledger, load_row, &(struct loader){.world = world}, err);
}
