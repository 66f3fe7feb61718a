#include "reused_reasons.h"

#include "shikiri/state/owners.h"

/* A reason that was reused once stays so, also through changes that raise nothing. */
static enum shk_status is_reused(struct shk_step *step, struct shk_change *change,
				 bool *ret_is_reused, struct shk_error *err)
{
	const struct shk_edition *edition = step->world.next;
	const char *reason = change->caller->reason;
	const char *last = shk_owners_reused_reason(&edition->owners, change->kind, change->name);

	if (!last && edition->policy->policy.reason_for_raises &&
	    shk_changes_raised(&(struct shk_changes){.items = change, .n = 1},
			       edition->documents) &&
	    shk_ledger_audit_reason(step->env->ledger, "apply",
				    shk_document_key(change->kind, change->name, &step->arena),
				    &step->arena, &last, err))
		return err->status;
	*ret_is_reused = shk_str_equals(last, reason);
	return SHK_OK;
}

static void mark_caller(struct shk_change *change, struct shk_arena *arena)
{
	struct shk_caller *caller = SHK_NEW(arena, struct shk_caller);

	*caller = *change->caller;
	caller->reason = shk_arena_printf(arena, "(previous reason) %s", caller->reason);
	change->caller = caller;
}

enum shk_status shk_reused_reasons_mark(struct shk_step *step, struct shk_changes *changes,
					struct shk_owner_change *owners, size_t n_owners,
					struct shk_error *err)
{
	struct shk_map reused; /* tenant -> index of its change */
	uint32_t at;

	shk_map_init(&reused, &step->arena, 0);
	for (uint32_t i = 0; i < changes->n; i++) {
		struct shk_change *change = &changes->items[i];
		bool is_marked = false;

		if (change->kind != SHK_DOCUMENT_TENANT || !change->caller ||
		    shk_sv(change->caller->reason).len == 0)
			continue;
		if (is_reused(step, change, &is_marked, err))
			return err->status;
		if (is_marked)
			(void)shk_map_add(&reused, change->name, i); /* each comes once */
	}
	for (size_t i = 0; i < n_owners; i++) {
		if (owners[i].kind != SHK_DOCUMENT_TENANT || !owners[i].crd_uid ||
		    !shk_map_find(&reused, owners[i].name, &at))
			continue;
		owners[i].reused_reason = changes->items[at].caller->reason;
		mark_caller(&changes->items[at], &step->arena);
	}
	return SHK_OK;
}
