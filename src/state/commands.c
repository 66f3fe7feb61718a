#include "commands.h"
#include "cooldowns.h"
#include "endings.h"
#include "gpu_health.h"
#include "repartitions.h"
#include "spending.h"

#define ROWS_FOLDED ((size_t)200) /* at a time: a few milliseconds */

/* The copying is a job; who asked for it is written down before it begins. */
static enum shk_status note_backup(struct shk_step *step, struct shk_command *command,
				   struct shk_error *err)
{
	const struct shk_ledger_audit row = {.verb = "backup", .object = "Ledger"};

	return shk_step_audit(step, command, &row, err);
}

static enum shk_status fold(struct shk_step *step, struct shk_command *, struct shk_error *err)
{
	int64_t keep_ms = step->world.next->policy->policy.ledger_keep_ms;

	return shk_ledger_expire(step->env->ledger, keep_ms / 1000, ROWS_FOLDED, err);
}

static enum shk_status add_activity(struct shk_step *step, struct shk_command *command,
				    struct shk_error *err)
{
	return shk_ledger_activity_add(step->env->ledger, command->activity.rows,
				       command->activity.n, err);
}

static enum shk_status refuse(struct shk_step *, struct shk_command *command, struct shk_error *)
{
	shk_command_fail(command, SHK_E_UNAVAILABLE, "not a command of the state thread");
	return SHK_OK;
}

static const struct shk_command_sort sorts[SHK_COMMAND_KIND_COUNT] = {
    [SHK_COMMAND_NONE] = {.run = refuse},
    [SHK_COMMAND_BIND] = {.run = shk_bind_run},
    [SHK_COMMAND_APPLY] = {.run = shk_apply_run},
    [SHK_COMMAND_RESOURCES] = {.run = shk_resources_run},
    [SHK_COMMAND_CORDON] = {.run = shk_cordon_run},
    [SHK_COMMAND_RELEASE] = {.run = shk_release_run},
    [SHK_COMMAND_EVICT] = {.run = shk_evict_run},
    [SHK_COMMAND_POD] = {.run = shk_pod_run},
    [SHK_COMMAND_POD_GONE] = {.run = shk_pod_gone_run},
    [SHK_COMMAND_NODE] = {.run = shk_node_run},
    [SHK_COMMAND_RELOAD] = {.run = shk_reload_run, .uses_reserve = true},
    [SHK_COMMAND_POLICY] = {.run = shk_policy_run, .uses_reserve = true},
    [SHK_COMMAND_VERIFY] = {.slice = shk_job_verify},
    [SHK_COMMAND_BACKUP] = {.run = note_backup, .writes = true, .slice = shk_job_backup},
    [SHK_COMMAND_USAGE] = {.slice = shk_job_usage},
    [SHK_COMMAND_AUDIT] = {.slice = shk_job_audit},
    [SHK_COMMAND_OWE] = {.run = shk_owe_run},
    [SHK_COMMAND_REPARTITION] = {.run = shk_repartition_run},
    [SHK_COMMAND_CLASSES] = {.run = shk_classes_run},
    [SHK_COMMAND_SPENDING] = {.run = shk_spending_run},
    [SHK_COMMAND_FOLD] = {.run = fold, .writes = true, .uses_reserve = true},
    [SHK_COMMAND_COOLDOWN] = {.run = shk_cooldown_run, .writes = true},
    [SHK_COMMAND_EVICTING] = {.run = shk_evicting_run},
    [SHK_COMMAND_ENDED_POD] = {.run = shk_ended_pod_run},
    [SHK_COMMAND_HEALTH] = {.run = shk_health_run, .writes = true},
    [SHK_COMMAND_ACTIVITY] = {.run = add_activity, .writes = true},
    [SHK_COMMAND_FACTS] = {.run = shk_facts_run, .is_news = true},
    [SHK_COMMAND_REPLY] = {.run = shk_reply_run, .is_news = true},
    [SHK_COMMAND_TICK] = {.run = shk_tick_run, .is_news = true},
};

const struct shk_command_sort *shk_command_sort(const struct shk_command *command)
{
	return &sorts[command->kind];
}
