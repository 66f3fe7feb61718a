#include "edit_limit.h"

#include "shikiri/base/units.h"
#include "shikiri/ledger/edits.h"

#define DAILY_MIB  80
#define ROWS_BYTES 8192 /* the small rows of an edit, and the pages that it leaves partly empty */

/* The journal has the new document, and the audit log has both. */
static int64_t count_bytes(const struct shk_change *change, const struct shk_caller *caller)
{
	const char *const texts[] = {change->document->canonical,
				     change->document->canonical,
				     change->before,
				     caller->actor,
				     caller->groups,
				     caller->reason};
	size_t bytes = ROWS_BYTES;

	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++)
		bytes += shk_sv(texts[i]).len;
	return (int64_t)bytes;
}

enum shk_status shk_edit_limit_take(struct shk_step *step, struct shk_command *command,
				    const struct shk_change *change, struct shk_error *err)
{
	const struct shk_env *env = step->env;
	const struct shk_ledger_edit edit = {change->name, command->caller.actor,
					     count_bytes(change, &command->caller)};
	int64_t wait_s = 0;
	char time[32];

	if (shk_ledger_edit_wait(env->ledger, &edit, (int64_t)DAILY_MIB << 20, env->now_s, &wait_s,
				 err))
		return err->status;
	if (wait_s == 0) {
		command->changed = true;
		return shk_step_write(step, err) ? err->status
						 : shk_ledger_edit_add(env->ledger, &edit, err);
	}
	shk_command_fail(command, SHK_E_LIMIT,
			 "daily limit exceeded: edits by a tenant's admins may add %d MiB to the "
			 "ledger in 24 hours, and this edit of %s adds %lld KiB. Retry at %s with "
			 "all changes in one request, or ask a cluster administrator",
			 DAILY_MIB, change->name, (long long)(edit.bytes >> 10),
			 shk_time_print(env->now_s + wait_s, time, sizeof time));
	command->result.retry_after_s = (int)wait_s;
	return SHK_OK;
}
