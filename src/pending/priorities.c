/* priorities.c - finds the entries that keep their guarantee from their tenant's lower priorities.
 *
 * A job is not within its guarantee while its tenant's smaller pods fill that. Whenever one of
 * those ends, the next one is within it, and would go first whatever its priority is. */
#include "planning.h"

#include "shikiri/core/moves.h"
#include "shikiri/mirror/forecast.h"

/* These two bound one tenant's searches in one plan. */
#define MOST_KEEPERS  4
#define MOST_FAILURES 3

struct pass {
	struct planning *p;
	struct tenant *tenant;
	bool *is_taken; /* Pods that wait for the same node must not each keep quota. */
	const struct entry *keepers[MOST_KEEPERS];
	size_t n_keepers;
	int n_failures;
};

/* A refusal by kube-scheduler expires, but a job that it refuses must not drain its tenant again.
 */
static bool may_keep(const struct pass *pass, const struct entry *entry)
{
	return pass->n_keepers < MOST_KEEPERS && pass->n_failures < MOST_FAILURES &&
	       !entry->is_settled && !entry->is_partial && !entry->pub.has_lapsed &&
	       shk_entry_has_waited(pass->p, entry);
}

/* Returns the tenant's running pods that the entry may wait for. The tenant's limits are without
 * the leaving pods already. */
static struct shk_alloc_list list_lower(struct planning *p, const struct entry *entry)
{
	const struct shk_edition *edition = p->input->edition;
	struct shk_alloc_list found = {0};

	for (size_t i = 0; i < p->view->n_nodes; i++) {
		const struct shk_node *node = p->view->nodes[i];

		for (size_t k = 0; k < node->n_residents; k++) {
			const struct shk_alloc *alloc = node->residents[k].alloc;
			const struct shk_pod_object *one;

			if (alloc->priority >= entry->pub.priority ||
			    !shk_str_equals(alloc->tenant, entry->pub.tenant) ||
			    shk_edition_leaves_soon(edition, alloc, p->moment.now_s))
				continue;
			one = shk_edition_pod(edition, alloc->uid);
			if (one && shk_pod_is_worth_awaiting(p, entry, &one->pod, alloc))
				shk_alloc_list_add(&found, alloc, &p->arena);
		}
	}
	return found;
}

static void try_entry(struct pass *pass, struct entry *entry)
{
	struct planning *p = pass->p;
	struct pod_class *class_ = class_of(p, entry->members);
	const struct shk_place *places;

	if ((class_->has_no_place_soon && !entry->pub.group) || shk_budget_skips(p, entry))
		return;
	shk_entry_examine(p, entry);
	if (!shk_turns_fits_limits(p, entry) || shk_entry_has_unknown_selector(p, entry))
		return;
	places = shk_sites_find_by_priority(p, entry, pass->is_taken);
	if (!places) {
		pass->n_failures++;
		class_->has_no_place_soon |= !entry->pub.group;
		return;
	}
	shk_kept_quota_claim_by_priority(p, entry, places);
	shk_turns_count_kept(p, entry, +1);
	pass->keepers[pass->n_keepers++] = entry;
	for (size_t i = 0; i < entry->pub.n_members; i++)
		pass->is_taken = shk_sites_mark(p, &places[i].alloc->node, 1, pass->is_taken);
}

/* A node that a higher priority has reserved will not start the entry soon. */
static void mark_reserved(struct pass *pass, int64_t priority)
{
	const struct shk_pending_plan *previous = pass->p->input->previous;

	for (size_t i = 0; previous && i < previous->state->n_asides; i++) {
		const struct shk_entry *one = &previous->state->asides[i].entry->pub;

		if (one->is_entitled && one->priority > priority)
			pass->is_taken = shk_sites_mark(pass->p, one->reservation.nodes,
							one->reservation.n_nodes, pass->is_taken);
	}
}

/* Tries the entries of one priority, as if the tenant's jobs of a lower one had ended. */
static void try_priority(struct pass *pass, struct entry *first, const struct entry *end)
{
	struct planning *p = pass->p;
	struct tenant *tenant = pass->tenant;
	const struct shk_alloc_list lower = list_lower(p, first);
	size_t n_changes;

	if (lower.n == 0 && end == tenant->entries + tenant->n)
		return;
	mark_reserved(pass, first->pub.priority);
	n_changes = shk_forecast_update(p)->draft.n_changes;
	shk_sites_end_own_pods(p, first, true);
	for (size_t i = 0; i < lower.n; i++)
		shk_limits_shift(&tenant->limits, lower.items[i], -1);
	for (struct entry *entry = first; entry < end; entry++) {
		int64_t reading = shk_budget_read(p);

		if (may_keep(pass, entry))
			try_entry(pass, entry);
		shk_budget_charge(p, entry, reading);
	}
	for (size_t i = 0; i < lower.n; i++)
		shk_limits_shift(&tenant->limits, lower.items[i], +1);
	shk_forecast_undo(p, n_changes);
}

void shk_priorities_keep_quota(struct planning *p, struct tenant *tenant)
{
	struct pass pass = {.p = p, .tenant = tenant};

	if (!tenant->has_guarantee || p->view->policy->queue.is_off)
		return;
	for (size_t next = 0; next < tenant->n;) {
		struct entry *first = &tenant->entries[next++];

		if (!may_keep(&pass, first))
			continue;
		while (next < tenant->n &&
		       tenant->entries[next].pub.priority == first->pub.priority)
			next++;
		try_priority(&pass, first, &tenant->entries[next]);
	}
	for (size_t i = 0; i < pass.n_keepers; i++)
		shk_turns_count_kept(p, pass.keepers[i], -1);
}
