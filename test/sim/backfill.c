/* backfill.c - short pods run on reserved GPUs, and delay the entry by at most queue.backfill. */
#include "backfill.h"

#define SLACK_MS (5 * SECOND) /* for shikiri and kube-scheduler to start the entry */

static bool is_short(const struct workload_spec *spec)
{
	return spec->deadline_s && (spec->deadline_s + spec->grace_s + 1) * SECOND <= BACKFILL;
}

/* On its reserved nodes alone. */
static bool fits_without(const struct layout *from, const struct entry *entry,
			 bool (*leaves)(const struct entry *entry, const struct pod *pod), int how)
{
	struct layout layout;

	layout_copy(&layout, from);
	layout.closed = (how & SURELY ? layout.closed : 0) | ~entry->reserved;
	for (int i = layout.n - 1; i >= 0; i--) {
		if (leaves(entry, layout.items[i].pod))
			layout_remove(&layout, i);
	}
	return entry_fits(&layout, entry, how);
}

/* Reclaim may take a pod of another tenant, or one of a lower priority. */
static bool may_leave_soon(const struct entry *entry, const struct pod *pod)
{
	return is_short(pod->spec) || pod->deleted_ms ||
	       (world.scene->evicts && (pod->spec->tenant != entry->spec->tenant ||
					pod->spec->priority < entry->spec->priority));
}

unsigned backfill_nodes(const struct layout *layout, const struct entry *reserver,
			const struct entry *entry)
{
	bool is_open = is_short(entry->spec) && !is_grouped(entry->spec) && reserver->reserved &&
		       !reserver->has_started &&
		       !fits_without(layout, reserver, may_leave_soon, VISIBLY | NO_QUOTA);

	return is_open ? reserver->reserved : 0;
}

/* It started under the reservation, and nothing but its deadline can have let it. */
static bool was_backfilled(const struct entry *entry, const struct pod *pod)
{
	static const struct layout empty;

	return pod->spec->deadline_s && pod->spec->resource != NO_GPU && is_running(pod) &&
	       entry->reserved & bit(pod->node) && pod->bound_ms > entry->reserved_ms &&
	       !pod->was_served && !pod->reserved && !is_grouped(pod->spec) && !pod->was_covered &&
	       !may_be_covered(&empty, pod, pod->node);
}

void check_backfill(const struct layout *layout, const struct entry *entry)
{
	int *since_ms = &entry->timers->is_delayed;
	bool is_delayed = entry->reserved && entry->is_complete && !entry->is_opaque &&
			  !entry_fits(layout, entry, NO_QUOTA) &&
			  fits_without(layout, entry, was_backfilled, SURELY);

	if (lasts(since_ms, is_delayed, BACKFILL + SLACK_MS))
		violate("backfill-delay", entry->pods[0], "has waited only for backfill since %d s",
			*since_ms / SECOND);
}
