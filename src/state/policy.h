/* policy.h - another policy, from a file or by request. The ledger keeps one that was asked for, as
 * no file has it. */
#ifndef SHIKIRI_STATE_POLICY_H
#define SHIKIRI_STATE_POLICY_H

#include "step.h"

/* verb: for the audit. Nothing happens when it is in force already. */
enum shk_status shk_policy_set(struct shk_step *step, struct shk_command *command,
			       const struct shk_policy *wanted, const char *verb,
			       struct shk_error *err) SHK_MUST_CHECK;
/* The last one, if it came by request; else NULL. In arena. */
enum shk_status shk_policy_kept(struct shk_ledger *ledger, struct shk_arena *arena,
				const struct shk_policy **ret_policy,
				struct shk_error *err) SHK_MUST_CHECK;
/* At startup, in the open transaction. A change since the last run is audited. */
enum shk_status shk_policy_record(struct shk_ledger *ledger, const struct shk_policy_object *policy,
				  struct shk_error *err) SHK_MUST_CHECK;

/* The policies under which stored allocations were made. */
struct shk_past_policies {
	const struct shk_policy *fallback; /* where the ledger has none that can be read */
	struct shk_past_policy *items;     /* newest first */
	size_t n;
};

/* Reads only those that one of the rows needs, into arena. */
enum shk_status shk_past_policies_load(struct shk_past_policies *policies,
				       struct shk_ledger *ledger, const struct shk_alloc *rows,
				       size_t n, struct shk_arena *arena,
				       struct shk_error *err) SHK_MUST_CHECK;
const struct shk_policy *shk_past_policy(const struct shk_past_policies *policies, uint64_t seq);

/* Pods that run may hold what has only now become our business: a new policy names further cards,
 * or a DeviceClass further devices. */
enum shk_status shk_policy_adopt(struct shk_step *step, struct shk_error *err) SHK_MUST_CHECK;

#endif
