#include "blocked_lenders.h"

#include "pod_names.h"

#define ENTRIES_PER_TENANT 4

#define OF_THE_JOB (SHK_HINDRANCE_NEVER_PREEMPTS | SHK_HINDRANCE_GROUP_SIZE)
#define TEMPORARY  (SHK_HINDRANCES_OF_AGE | SHK_HINDRANCE_COOLDOWN)

/* Searches again, for the fewest pods. */
static const char *name_guaranteed_pods(struct shk_reclaim_preview *preview,
					const struct shk_entry *entry, struct shk_arena *scratch,
					struct shk_arena *arena)
{
	const struct shk_pod *pod = entry->members->pod;
	const struct shk_reclaim_outlook outlook =
	    shk_reclaim_preview_ask(preview, entry->members->claim, true, scratch);
	const char *names = shk_victim_names(&outlook.result, SHK_HINDRANCE_GUARANTEE, scratch);

	if (*names == '\0')
		return NULL;
	return shk_arena_printf(arena,
				"%s/%s is within the guarantee of tenant %s, but guaranteed pods "
				"leave it too few GPUs on each node; these are in the way: %s",
				pod->namespace_, pod->name, entry->tenant, names);
}

static void examine(struct shk_reclaim_preview *preview, const struct shk_entry *entry,
		    struct shk_blocked_lender *lender, struct shk_arena *texts)
{
	struct shk_arena arena = {0};
	const struct shk_reclaim_outlook outlook =
	    shk_reclaim_preview_ask(preview, entry->members->claim, false, &arena);
	unsigned hindrances = outlook.result.hindrances & ~(unsigned)TEMPORARY;

	lender->tenant = entry->tenant;
	if (outlook.is_entitled && !(hindrances & (OF_THE_JOB | SHK_HINDRANCES_GUARANTEED))) {
		lender->hindrances |= hindrances | outlook.result.alternatives;
		lender->is_only_by_pdb |= hindrances == SHK_HINDRANCE_PDB ||
					  outlook.result.alternatives & SHK_HINDRANCE_PDB;
	}
	if (hindrances & SHK_HINDRANCE_GUARANTEE && !lender->by_guaranteed_pods)
		lender->by_guaranteed_pods = name_guaranteed_pods(preview, entry, &arena, texts);
	shk_arena_fini(&arena);
}

/* An entry that waits only for pods that never end is unfit, whatever its guarantee. */
static bool may_be_lender(const struct shk_entry *entry)
{
	return entry->state == SHK_ENTRY_UNFIT ||
	       (entry->state == SHK_ENTRY_BLOCKED && entry->is_entitled);
}

struct shk_blocked_lenders shk_blocked_lenders_find(const struct shk_service *service,
						    const struct shk_pending_plan *plan,
						    int64_t now_s, struct shk_arena *arena)
{
	struct shk_reclaim_preview *preview = shk_reclaim_preview_new(
	    service, plan->edition, plan, (struct shk_moment){.now_s = now_s}, arena);
	struct shk_blocked_lender *lenders =
	    SHK_NEW_ARRAY(arena, plan->n_entries, struct shk_blocked_lender);
	struct shk_map tenants;

	shk_map_init(&tenants, arena, 0);
	for (size_t rank = 0; rank < ENTRIES_PER_TENANT; rank++) {
		size_t *counts = SHK_NEW_ARRAY(arena, plan->n_entries, size_t);

		for (size_t i = 0; i < plan->n_entries; i++) {
			const struct shk_entry *entry = plan->entries[i];
			uint32_t at;

			if (!may_be_lender(entry))
				continue;
			at = shk_map_number(&tenants, entry->tenant);
			if (counts[at]++ == rank)
				examine(preview, entry, &lenders[at], arena);
		}
	}
	return (struct shk_blocked_lenders){lenders, tenants.n};
}
