/* keepers.c - finds the entries that keep quota from a pod, and which quota each keeps. */
#include "planning.h"

/* Nobody waits for a service to end, so its pods need not be held back. */
static bool outranks_pod(const struct entry *keeper, int64_t priority, const struct shk_pod *pod)
{
	return keeper->pub.keeps_by_priority && keeper->pub.priority > priority &&
	       !pod->restarts_always;
}

/* The keeper may wait for a started group, which cannot end without its missing members. */
bool shk_keeper_outranks(const struct entry *keeper, const struct entry *entry)
{
	bool outranks = !entry->pub.has_started;

	for (size_t i = 0; i < entry->pub.n_members && outranks; i++)
		outranks = outranks_pod(keeper, entry->pub.priority, entry->members[i].pod);
	return outranks;
}

static bool share_guarantee(const struct shk_limits *limits, const struct shk_alloc *a,
			    const struct shk_alloc *b)
{
	for (size_t i = 0; i < limits->n; i++) {
		const struct shk_limit *limit = &limits->items[i];

		if (limit->has_guaranteed && shk_measure_take(&limit->measure, a) > 0 &&
		    shk_measure_take(&limit->measure, b) > 0)
			return true;
	}
	return false;
}

bool shk_entry_is_outranked(const struct planning *p, const struct entry *entry)
{
	const struct pod_class *class_ = class_of(p, entry->members);

	for (size_t i = 0; i < entry->keepers.n; i++) {
		const struct keeper *one = &entry->keepers.items[i];

		for (size_t k = 0; k < class_->n_costs && one->keeps == KEEPS_BY_PRIORITY; k++) {
			if (share_guarantee(&entry->tenant->limits, one->entry->kept[0],
					    &class_->costs[k]))
				return true;
		}
	}
	return false;
}

/* An entry that keeps quota under the ceiling binds only the entries that rank behind it. If the
 * plan lacks the pod, `from` is NULL. */
static enum keeping find_keeping(const struct entry *keeper, const struct entry *from,
				 const struct shk_claim *claim)
{
	if (from ? shk_keeper_outranks(keeper, from)
		 : outranks_pod(keeper, claim->priority, claim->pod))
		return KEEPS_BY_PRIORITY;
	if (!keeper->keeps_quota || keeper == from)
		return KEEPS_NOTHING;
	if (keeper->pub.is_entitled)
		return KEEPS_GUARANTEE;
	return !from || keeper < from ? KEEPS_CEILING : KEEPS_NOTHING;
}

static void append(struct keepers *keepers, struct keeper one)
{
	if (one.keeps != KEEPS_NOTHING)
		keepers->items[keepers->n++] = one;
	if (one.keeps > keepers->most)
		keepers->most = one.keeps;
}

static struct keepers list_keepers(const struct tenant *tenant, const struct entry *from,
				   const struct shk_claim *claim, struct shk_arena *arena)
{
	struct keepers found = {0};
	size_t n = 0;

	for (const struct entry *one = tenant->first_keeper; one; one = one->next_keeper)
		n += find_keeping(one, from, claim) != KEEPS_NOTHING;
	if (n == 0)
		return found;
	found.items = SHK_NEW_ARRAY(arena, n, struct keeper);
	for (const struct entry *one = tenant->first_keeper; one; one = one->next_keeper)
		append(&found, (struct keeper){one, find_keeping(one, from, claim)});
	return found;
}

struct keepers shk_keepers_of_entry(const struct entry *entry, struct shk_arena *arena)
{
	return list_keepers(entry->tenant, entry, entry->members->claim, arena);
}

struct keepers shk_keepers_of_pod(const struct tenant *tenant, const struct shk_claim *claim,
				  struct shk_arena *arena)
{
	return list_keepers(tenant, NULL, claim, arena);
}

static bool still_waits(const struct entry *entry, const struct shk_edition *edition)
{
	for (size_t i = 0; i < entry->pub.n_members; i++) {
		const char *uid = entry->members[i].pod->uid;

		if (shk_index_get(&edition->unassigned, uid) && !shk_edition_holding(edition, uid))
			return true;
	}
	return false;
}

struct keepers shk_keepers_waiting(struct keepers keepers, const struct shk_edition *edition,
				   struct shk_arena *arena)
{
	struct keepers found = {.items = SHK_NEW_ARRAY(arena, keepers.n, struct keeper)};

	for (size_t i = 0; i < keepers.n; i++) {
		if (still_waits(keepers.items[i].entry, edition))
			append(&found, keepers.items[i]);
	}
	return found;
}
