#include "policy.h"

#include <string.h>

#include "devices.h"
#include "reconcile.h"
#include "shikiri/base/hash.h"
#include "shikiri/base/sort.h"
#include "shikiri/state/changes.h"

/* Where the ledger says which policy was set by request: as if a file without a name had said so.
 */
#define BY_REQUEST "", "Policy", "request"

/* Of "sha256:<digest>". */
static const char *digest_of(const char *hash)
{
	return hash + strlen("sha256:");
}

enum shk_status shk_policy_adopt(struct shk_step *step, struct shk_error *err)
{
	const struct shk_live *live = step->live;
	enum shk_status status = SHK_OK;
	struct shk_pod_object **strangers;
	size_t n;

	if (live && !live->reconciled)
		return SHK_OK; /* it will find them */
	strangers = shk_reconcile_strangers(step->world.next, &step->arena, &n);
	for (size_t i = 0; i < n && !status; i++)
		status = shk_step_adopt(step, strangers[i], err);
	return status ? status : shk_devices_review(step, err);
}

enum shk_status shk_policy_set(struct shk_step *step, struct shk_command *command,
			       const struct shk_policy *wanted, const char *verb,
			       struct shk_error *err)
{
	struct shk_policy_object *policy = shk_policy_object_new(wanted);
	const struct shk_policy_object *old = step->world.next->policy;
	const struct shk_ledger_audit row = {
	    .verb = verb,
	    .object = "Policy",
	    .before = old->canonical,
	    .after = policy->canonical,
	};
	enum shk_status status = SHK_OK;

	if (strcmp(policy->policy.hash, old->policy.hash) != 0) {
		command->changed = true;
		status = shk_step_write(step, err);
		if (!status)
			status = shk_ledger_policy(step->env->ledger, policy->policy.hash,
						   policy->canonical, err);
		if (!status)
			status = shk_step_audit(step, command, &row, err);
		if (!status) {
			shk_world_policy(&step->world, policy);
			status = shk_policy_adopt(step, err);
		}
	}
	shk_object_unref(&policy->head);
	return status;
}

static void warn(struct shk_step *step, struct shk_command *command)
{
	struct shk_changes changes = {0};

	(void)shk_world_settle(&step->world);
	shk_changes_warn_of_policy(&changes, step->world.next, command->policy.policy,
				   step->env->now_s, &step->arena);
	if (changes.n_warnings > 0)
		shk_changes_encode_warnings(&changes, &command->result.body);
}

/* Marked as asked for, so that the next start takes it over from the ledger. */
enum shk_status shk_policy_run(struct shk_step *step, struct shk_command *command,
			       struct shk_error *err)
{
	const struct shk_policy_input *input = &command->policy;
	enum shk_status status;

	command->result.outdated = strcmp(input->seen, step->world.next->policy->policy.hash) != 0;
	warn(step, command);
	if (command->result.outdated || input->dry_run || shk_step_is_blocked(step, command))
		return SHK_OK;
	status = shk_policy_set(step, command, input->policy, "apply", err);
	if (!status && command->changed)
		status =
		    shk_ledger_applied_put(step->env->ledger, BY_REQUEST,
					   digest_of(step->world.next->policy->policy.hash), err);
	return status;
}

enum shk_status shk_policy_kept(struct shk_ledger *ledger, struct shk_arena *arena,
				const struct shk_policy **ret_policy, struct shk_error *err)
{
	struct shk_policy *policy = SHK_NEW(arena, struct shk_policy);
	char asked[SHK_SHA256_HEX];
	const char *hash = NULL;
	const char *body = NULL;
	enum shk_status status = shk_ledger_policy_last(ledger, arena, &hash, &body, err);

	if (!status)
		status = shk_ledger_applied_get(ledger, BY_REQUEST, asked, err);
	if (status)
		return status;
	*ret_policy = NULL;
	if (!hash || strcmp(digest_of(hash), asked) != 0)
		return SHK_OK;
	status = shk_policy_decode(shk_sv(body), arena, policy, err);
	if (status)
		return shk_error_wrap(
		    err, "the policy in the ledger can't be read; override it with --policy FILE");
	*ret_policy = policy;
	return SHK_OK;
}

enum shk_status shk_policy_record(struct shk_ledger *ledger, const struct shk_policy_object *policy,
				  struct shk_error *err)
{
	struct shk_ledger_audit row = {.actor = "shikirid",
				       .source = "start",
				       .verb = "reload",
				       .object = "Policy",
				       .after = policy->canonical};
	struct shk_arena arena = {0};
	const char *hash = NULL;
	enum shk_status status = shk_ledger_policy_last(ledger, &arena, &hash, &row.before, err);

	if (!status)
		status = shk_ledger_policy(ledger, policy->policy.hash, policy->canonical, err);
	if (!status && hash && strcmp(hash, policy->policy.hash) != 0)
		status = shk_ledger_audit(ledger, &row, err);
	shk_arena_fini(&arena);
	return status;
}

/* --- earlier policies ----------------------------------------------------------------------- */

struct shk_past_policy {
	uint64_t since_seq;
	const struct shk_policy *policy;
};

static int by_newest(const void *a, const void *b)
{
	return shk_compare(*(const int64_t *)b, *(const int64_t *)a);
}

enum shk_status shk_past_policies_load(struct shk_past_policies *policies,
				       struct shk_ledger *ledger, const struct shk_alloc *rows,
				       size_t n, struct shk_arena *arena, struct shk_error *err)
{
	int64_t *seqs = SHK_NEW_ARRAY(arena, n, int64_t);
	struct shk_ledger_revision revision = {.seq = UINT64_MAX};

	for (size_t i = 0; i < n; i++)
		seqs[i] = (int64_t)rows[i].seq;
	shk_sort(seqs, n, n, sizeof *seqs, by_newest);
	policies->items = SHK_NEW_ARRAY(arena, n, struct shk_past_policy);
	for (size_t i = 0; i < n; i++) {
		struct shk_policy *policy;
		struct shk_error unreadable;

		if ((uint64_t)seqs[i] >= revision.seq)
			continue;
		if (shk_ledger_policy_at(ledger, (uint64_t)seqs[i], arena, &revision, err))
			return err->status;
		policy = SHK_NEW(arena, struct shk_policy);
		if (!revision.body ||
		    shk_policy_decode(shk_sv(revision.body), arena, policy, &unreadable))
			*policy = *policies->fallback;
		policies->items[policies->n++] = (struct shk_past_policy){revision.seq, policy};
	}
	return SHK_OK;
}

const struct shk_policy *shk_past_policy(const struct shk_past_policies *policies, uint64_t seq)
{
	for (size_t i = 0; i < policies->n; i++) {
		if (policies->items[i].since_seq <= seq)
			return policies->items[i].policy;
	}
	return policies->fallback;
}
