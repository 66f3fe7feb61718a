/* explanation_reclaim.c - what preemption and reclaim add to an explanation. No sentence names
 * another tenant or its pods. */
#include "explanation_priv.h"

#include <string.h>

#include "shikiri/base/clock.h"
#include "shikiri/base/setting_names.h"
#include "shikiri/core/draft.h"
#include "shikiri/core/fair_share.h"

static const struct shk_entry *entry_of(const struct inquiry *q)
{
	return q->member->entry;
}

/* --- a nomination ----------------------------------------------------------------------------- */

/* Returns whether the node had such a pod. */
static bool remove_terminating(const struct inquiry *q, size_t index, struct shk_draft *draft)
{
	const struct shk_node *node = q->edition->view.nodes[index];
	const struct shk_pod_list *pods = &q->pods->by_node[index];
	size_t n_before = draft->n_changes;
	bool has_force_deleted = false;

	for (size_t i = 0; i < pods->n; i++) {
		if (pods->items[i]->deleting)
			shk_draft_remove_pod(draft, pods->items[i], node->base->facts->name);
	}
	node = draft->nodes[index];
	for (size_t i = 0; i < node->n_residents; i++) {
		if (!node->residents[i].alloc->is_force_deleted)
			continue;
		shk_draft_release(draft, node->residents[i].alloc);
		has_force_deleted = true;
	}
	return has_force_deleted || draft->n_changes > n_before;
}

/* Reclaim's victims may be on any node. Another pod may have taken the room that they left. */
static bool awaits_victims(const struct inquiry *q, const char *node)
{
	const struct shk_view *view = &q->edition->view;
	bool is_anywhere = shk_edition_owed(q->edition, q->pod->uid);
	struct shk_candidate candidate = {.name = node};
	const struct shk_question question = {.claim = &q->claim, .candidates = &candidate, .n = 1};
	struct shk_decision decision;
	struct shk_draft draft;
	bool has_victims = false;

	shk_draft_begin(&draft, view, q->arena);
	for (size_t i = 0; i < view->n_nodes; i++) {
		if (is_anywhere || strcmp(view->nodes[i]->base->facts->name, node) == 0)
			has_victims |= remove_terminating(q, i, &draft);
	}
	if (!has_victims)
		return false;
	candidate.node = shk_view_node(&draft.view, node);
	shk_decide(&draft.view, &q->moment, &question, q->arena, &decision);
	return decision.n_feasible > 0;
}

const char *inquiry_nomination(const struct inquiry *q)
{
	const char *node = shk_edition_nomination(q->edition, q->pod->uid);

	if (!node || !awaits_victims(q, node))
		return NULL;
	return shk_arena_printf(
	    q->arena,
	    "The pod is nominated for %s and starts when the preempted pods have terminated", node);
}

/* --- reclaim ---------------------------------------------------------------------------------- */

bool inquiry_is_only_planned(const struct inquiry *q)
{
	return q->service->config->reclaim != SHK_RECLAIM_EVICT &&
	       shk_reclaims_is_planned(q->service->reclaims, q->pod->uid);
}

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
			   ? "Another tenant borrows more for its weight, but the "
			     "policy's reclaim.fairShare is off (chart value "
			     "policy.reclaim.fairShare)"
			   : NULL;
	if (!evicts)
		return "shikirid runs without " SHK_EVICTION_SETTING
		       ", so reclaim.fairShare evicts nothing";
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

/* A pod whose GPUs are free may still need a borrower's node, for its group or for CPU. */
struct shk_hindrances inquiry_hindrances(struct inquiry *q)
{
	const struct shk_plight *plight = inquiry_plight_after_turns(q);
	struct shk_hindrances *found;

	if (q->hindrances)
		return *q->hindrances;
	q->hindrances = found = SHK_NEW(q->arena, struct shk_hindrances);
	if (q->member && entry_of(q)->behind == SHK_BEHIND_KEPT_QUOTA)
		return *found;
	if ((q->member && entry_of(q)->is_entitled) ||
	    (plight->n_members == 0 && plight->decision->n_feasible == 0))
		*found = shk_plight_hindrances(plight, q->arena);
	return *found;
}

const char *inquiry_reclaim_note(const struct inquiry *q, bool needs_eviction)
{
	bool evicts = q->service->config->reclaim == SHK_RECLAIM_EVICT;
	const char *wait = shk_reclaims_explain_wait(q->service->reclaims, q->pod->uid,
						     q->edition->view.policy->reclaim_per_minute,
						     shk_clock_boot_ms());

	if (!evicts && (needs_eviction || waits_for_borrowers(q)))
		return "shikirid runs without " SHK_EVICTION_SETTING
		       ", so it evicts no borrower for this pod";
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
