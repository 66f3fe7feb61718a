/* explanation_reclaim.c - what preemption and reclaim add to an explanation. No sentence names
 * another tenant or its pods. */
#include "explanation_priv.h"

#include <string.h>

#include "shikiri/base/clock.h"
#include "shikiri/core/fair_share.h"

static const struct shk_entry *entry_of(const struct inquiry *q)
{
	return q->member->entry;
}

/* --- a nomination ----------------------------------------------------------------------------- */

static bool has_terminating_pod(const struct inquiry *q, size_t index)
{
	const struct shk_node *node = q->edition->view.nodes[index];
	const struct shk_pod_list *pods = &q->pods->by_node[index];

	for (size_t i = 0; i < pods->n; i++) {
		if (pods->items[i]->deleting)
			return true;
	}
	for (size_t i = 0; i < node->n_residents; i++) {
		if (node->residents[i].alloc->is_force_deleted)
			return true;
	}
	return false;
}

/* Reclaim's victims may be on any node. */
static bool awaits_victims(const struct inquiry *q, const char *node)
{
	const struct shk_view *view = &q->edition->view;
	uint32_t at;

	if (!shk_edition_owed(q->edition, q->pod->uid))
		return shk_map_find(view->node_index, node, &at) && has_terminating_pod(q, at);
	for (size_t i = 0; i < view->n_nodes; i++) {
		if (has_terminating_pod(q, i))
			return true;
	}
	return false;
}

void inquiry_tell_nomination(const struct inquiry *q, struct shk_explanation *out)
{
	const char *node = shk_edition_nomination(q->edition, q->pod->uid);

	if (node && awaits_victims(q, node))
		out->headline = shk_arena_printf(q->arena,
						 "The pod is nominated for %s and starts when the "
						 "preempted pods have terminated",
						 node);
}

/* --- reclaim ---------------------------------------------------------------------------------- */

static bool is_below_another_share(const struct inquiry *q)
{
	const struct shk_view *view = &q->edition->view;
	const struct shk_entry *entry = entry_of(q);
	double own = shk_present_share(view, entry->tenant, shk_entry_parts(entry));

	for (size_t i = 0; i < view->books->n_tenants; i++) {
		if (shk_present_share(view, view->books->tenants[i].name,
				      -shk_entry_parts(entry)) >= own)
			return true;
	}
	return false;
}

static const char *tell_fair_share(const struct inquiry *q, bool evicts)
{
	if (!q->member || entry_of(q)->state != SHK_ENTRY_BLOCKED || entry_of(q)->is_entitled ||
	    entry_of(q)->behind == SHK_BEHIND_KEPT_QUOTA || q->pod->never_preempts ||
	    shk_edition_nomination(q->edition, q->pod->uid))
		return NULL;
	if (!q->edition->view.policy->reclaim_fair_share)
		return evicts && is_below_another_share(q)
			   ? "Another tenant borrows more for its weight, but the policy's "
			     "reclaim.fairShare is off"
			   : NULL;
	if (!evicts)
		return "shikirid runs without --reclaim evict, so reclaim.fairShare evicts nothing";
	if (!is_below_another_share(q))
		return "reclaim.fairShare takes no GPUs for this pod from a tenant that would then "
		       "borrow less for its weight";
	return "Another tenant borrows more for its weight. reclaim.fairShare may evict its pods "
	       "of at most this priority";
}

static bool has_other_borrower(const struct inquiry *q)
{
	const struct shk_books *books = q->edition->view.books;

	for (size_t i = 0; i < books->n_tenants; i++) {
		const struct shk_books_tenant *tenant = &books->tenants[i];

		for (size_t k = 0; k < tenant->n_accounts; k++) {
			if (tenant->accounts[k].borrowed > 0 &&
			    strcmp(tenant->name, entry_of(q)->tenant) != 0)
				return true;
		}
	}
	return false;
}

/* The pod alone may have room, and lack it with its group or after the entries ahead. */
static bool waits_for_borrowers(const struct inquiry *q)
{
	enum shk_reason reason = q->decision.furthest;

	if (reason == SHK_REASON_RECLAIM_NEEDED || reason == SHK_REASON_RECLAIM_ELSEWHERE)
		return true;
	return inquiry_is_withheld(q, reason) && q->member && entry_of(q)->is_entitled &&
	       entry_of(q)->state == SHK_ENTRY_BLOCKED && has_other_borrower(q);
}

struct shk_hindrances inquiry_hindrances(const struct inquiry *q, const struct shk_plight *plight)
{
	if (plight->decision->n_feasible > 0 ||
	    (q->member && entry_of(q)->behind == SHK_BEHIND_KEPT_QUOTA))
		return (struct shk_hindrances){.n = 0};
	return shk_plight_hindrances(plight, q->arena);
}

const char *inquiry_reclaim_note(const struct inquiry *q, bool needs_eviction)
{
	bool evicts = q->service->config->reclaim == SHK_RECLAIM_EVICT;
	const char *wait = shk_reclaims_explain_wait(q->service->reclaims, q->pod->uid,
						     q->edition->view.policy->reclaim_per_minute,
						     shk_clock_boot_ms());

	if (!evicts && (needs_eviction || waits_for_borrowers(q)))
		return "shikirid runs without --reclaim evict, so it evicts no borrower for this "
		       "pod";
	return evicts && wait ? wait : tell_fair_share(q, evicts);
}

const char *inquiry_reclaim_limit(const struct inquiry *q)
{
	if (!q->member || entry_of(q)->state != SHK_ENTRY_BLOCKED ||
	    entry_of(q)->n_members <= SHK_RECLAIMS_AT_ONCE)
		return NULL;
	return shk_arena_printf(
	    q->arena,
	    "Reclaim evicts nothing for a group of more than %zu Pending members, "
	    "and this one has %zu",
	    SHK_RECLAIMS_AT_ONCE, entry_of(q)->n_members);
}
