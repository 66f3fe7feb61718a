/* gate_text.c - the sentences of the quota gate's verdicts. */
#include "shikiri/pending/gate.h"

#include "shikiri/base/setting_names.h"
#include "shikiri/base/units.h"

static const char *tell_whose(const struct shk_gate_verdict *verdict, struct shk_arena *arena)
{
	return verdict->subtenant ? shk_arena_printf(arena, "subtenant %s", verdict->subtenant)
				  : shk_arena_printf(arena, "tenant %s", verdict->tenant);
}

static const char *tell_ceiling(const struct shk_gate_verdict *verdict, struct shk_arena *arena)
{
	char text[3][32];

	return shk_arena_printf(
	    arena,
	    "%s has a ceiling of %s %s. Its running and ungated pods use %s, and %s needs "
	    "%s",
	    tell_whose(verdict, arena), shk_parts_print(verdict->ceiling, text[0], sizeof text[0]),
	    verdict->unit, shk_parts_print(verdict->used, text[1], sizeof text[1]),
	    verdict->pod->group ? "the pod or its group" : "the pod",
	    shk_parts_print(verdict->asked, text[2], sizeof text[2]));
}

static const char *tell_cause(const struct shk_gate_verdict *verdict, bool sees_tenant,
			      struct shk_arena *arena)
{
	switch (verdict->by) {
	case SHK_GATED_BY_NOTHING:
		return "shikirid has not ungated it yet. The tenant's limits allow the pod, so "
		       "check that shikirid runs with " SHK_QUOTA_GATE_SETTING;
	case SHK_GATED_BY_CLAIM:
		return verdict->dra_refusal ? verdict->dra_refusal
					    : "one of its ResourceClaims does not exist yet";
	case SHK_GATED_BY_GROUP:
		return "its pod group is incomplete, or some members have another gate";
	case SHK_GATED_BY_SUSPENSION:
		return shk_arena_printf(arena, "tenant %s is suspended", verdict->tenant);
	case SHK_GATED_BY_BUDGET:
		return shk_arena_printf(arena, "%s has spent its %s budget",
					tell_whose(verdict, arena), verdict->unit);
	case SHK_GATED_BY_CEILING:
		if (!verdict->pending ||
		    (!sees_tenant &&
		     !shk_str_equals(verdict->pending->namespace_, verdict->pod->namespace_)))
			return tell_ceiling(verdict, arena);
		return shk_arena_printf(arena, "%s. The largest ungated Pending pod is %s/%s",
					tell_ceiling(verdict, arena), verdict->pending->namespace_,
					verdict->pending->name);
	case SHK_GATED_BY_KEPT:
		return "it must borrow, and the GPUs that it would get, on a free or a new node, "
		       "are "
		       "kept for guarantees that other tenants do not lend. In a cluster that "
		       "scales "
		       "down, make guarantees lendable";
	case SHK_GATED_BY_DEPTH:
		return shk_arena_printf(arena,
					"earlier pods like it are waiting for GPUs, and "
					"queue.gateDepth lets only %lld of them wait ungated",
					(long long)verdict->depth);
	case SHK_GATED_BY_OTHER_GATE:
		break;
	}
	return NULL;
}

const char *shk_gate_explain(const struct shk_gate_verdicts *verdicts, const char *uid,
			     bool sees_tenant, struct shk_arena *arena)
{
	uint32_t at = 0;
	const char *cause = shk_map_find(&verdicts->by_uid, uid, &at)
				? tell_cause(&verdicts->items[at], sees_tenant, arena)
				: NULL;

	return cause ? shk_arena_printf(arena, "The quota gate holds the pod because %s", cause)
		     : NULL;
}
