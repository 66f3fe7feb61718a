/* explanation_help.c - what would start a pod that is refused. */
#include "explanation_priv.h"

#include <string.h>

#include "shikiri/core/revision.h"
#include "shikiri/core/draft.h"
#include "shikiri/core/node_fault.h"
#include "shikiri/core/node_health.h"

/* Another tenant's guaranteed pod is not to blame for a hold, and a sweep's pod is replaced. */
static bool is_bystander(const struct inquiry *q, const struct shk_alloc *alloc)
{
	if (inquiry_is_in_sweep(q, alloc))
		return true;
	return q->held_node && alloc->quota_class != SHK_CLASS_BORROWED &&
	       !shk_str_equals(alloc->tenant, q->decision.identity.tenant_name);
}

static enum shk_known knows(void *context, const struct shk_alloc *alloc)
{
	const struct inquiry *q = context;
	const struct shk_pod_object *holder = shk_edition_pod(q->edition, alloc->uid);

	/* Whoever may ask about the pod may see the rest of its workload. */
	if (holder && holder->pod.node_name &&
	    shk_pod_is_predecessor(&holder->pod, q->pod, q->arena))
		return SHK_KNOWN_PREDECESSOR;
	/* A turn or a reservation has an allocation only on a draft. */
	if (!reader_sees(q->reader, q->edition, alloc->tenant) ||
	    shk_pending_member(q->plan, alloc->uid))
		return SHK_KNOWN_NOT;
	if (!holder)
		return SHK_KNOWN_VANISHED;
	return is_bystander(q, alloc) ? SHK_KNOWN_BYSTANDER : SHK_KNOWN_THERE;
}

static bool is_owned(void *context, const char *tenant)
{
	const struct inquiry *q = context;

	return shk_service_is_tenant_owned(q->edition, tenant);
}

bool inquiry_is_tenant_deleted(const struct inquiry *q, const struct shk_identity *identity)
{
	return identity->reason == SHK_REASON_TENANT_SUSPENDED &&
	       shk_service_is_tenant_deleted(q->service, identity->tenant_name);
}

struct shk_plight inquiry_plight(struct inquiry *q)
{
	return (struct shk_plight){
	    .view = &q->edition->view,
	    .moment = &q->moment,
	    .claim = &q->claim,
	    .pods = q->pods,
	    .peers = q->peers,
	    .candidates = q->candidates,
	    .n = q->n,
	    .decision = &q->decision,
	    .knows = knows,
	    .is_owned = is_owned,
	    .context = q,
	    .is_tenant_deleted = inquiry_is_tenant_deleted(q, &q->decision.identity),
	    .is_for_administrator = q->reader->sees(q->reader->context, NULL),
	};
}

static void add_members(const struct inquiry *q, struct shk_plight *plight)
{
	const struct shk_entry *entry = q->member->entry;
	const struct shk_claim **members =
	    SHK_NEW_ARRAY(q->arena, entry->n_members, const struct shk_claim *);

	for (size_t i = 0; i < entry->n_members; i++)
		members[i] = entry->members[i].claim;
	plight->members = members;
	plight->n_members = entry->n_members;
	plight->domain = shk_entry_settled_domain(entry);
}

struct shk_plight inquiry_job_plight(struct inquiry *q)
{
	struct shk_plight plight = inquiry_plight(q);

	if (q->member && q->member->entry->group && q->member->entry->n_members > 1)
		add_members(q, &plight);
	return plight;
}

const struct shk_plight *inquiry_plight_after_turns(struct inquiry *q)
{
	if (q->after_turns.view)
		return &q->after_turns;

	struct shk_decision *decision = SHK_NEW(q->arena, struct shk_decision);
	struct shk_plight plight = inquiry_job_plight(q);
	struct shk_question question;

	plight.view = inquiry_view_after_turns(q);
	plight.candidates = shk_candidates_in(plight.view, q->candidates, q->n, q->arena);
	question = inquiry_question(q, plight.candidates, q->n);
	shk_decide(plight.view, &q->moment, &question, q->arena, decision);
	plight.decision = decision;
	plight.awaited_pod = shk_plight_awaited_pod(&plight, q->arena);
	if (!q->is_in_list) {
		plight.reclaim = inquiry_reclaim(q)->result;
		plight.has_jobs_ahead = inquiry_has_jobs_ahead(q, &plight);
	}
	q->after_turns = plight;
	return &q->after_turns;
}

static bool uses_requested(const struct inquiry *q, const struct shk_alloc *alloc)
{
	for (size_t i = 0; i < alloc->resources.n; i++) {
		if (shk_vector_get(&q->claim.resources, alloc->resources.items[i].resource) > 0)
			return true;
	}
	return false;
}

/* A pod without a tenant, on a node where the Pending pod would fit without such pods; or NULL. */
static const struct shk_alloc *find_unowned(const struct inquiry *q)
{
	const struct shk_alloc **firsts = SHK_NEW_ARRAY(q->arena, q->n, const struct shk_alloc *);
	struct shk_question question = {.claim = &q->claim, .n = q->n};
	struct shk_decision decision;
	struct shk_draft draft;

	shk_draft_begin(&draft, &q->edition->view, q->arena);
	for (size_t i = 0; i < q->n; i++) {
		const struct shk_node *node = q->candidates[i].node;

		for (size_t k = 0; node && k < node->n_residents; k++) {
			const struct shk_alloc *alloc = node->residents[k].alloc;

			if (strcmp(alloc->tenant, SHK_TENANT_UNKNOWN) != 0)
				continue;
			shk_draft_release(&draft, alloc);
			if (!firsts[i] || uses_requested(q, alloc))
				firsts[i] = alloc;
		}
	}
	question.candidates = shk_candidates_in(&draft.view, q->candidates, q->n, q->arena);
	shk_decide(&draft.view, &q->moment, &question, q->arena, &decision);
	for (size_t i = 0; i < decision.n; i++) {
		if (firsts[i] && decision.verdicts[i].reason == SHK_FITS)
			return firsts[i];
	}
	return NULL;
}

static void tell_unowned(struct inquiry *q, struct shk_explanation *out)
{
	const struct shk_alloc *alloc =
	    shk_books_tenant(q->edition->view.books, SHK_TENANT_UNKNOWN) ? find_unowned(q) : NULL;
	const char *where = "a namespace that has no tenant";

	if (!alloc)
		return;
	if (reader_sees(q->reader, q->edition, alloc->tenant))
		where = shk_arena_printf(q->arena, "the namespace %s, which has no tenant,",
					 alloc->namespace_);
	inquiry_note(q, out,
		     shk_arena_printf(
			 q->arena,
			 "Pods of %s are in the way. No quota counts them, and reclaim cannot take "
			 "their GPUs back until an administrator adds the namespace to a Tenant",
			 where));
}

static bool is_node_change(enum shk_reason reason)
{
	return reason == SHK_REASON_MIG_FAILED || reason == SHK_REASON_MIG_RECONFIGURING ||
	       reason == SHK_REASON_DRIVER_UPGRADING;
}

static const struct shk_node_base *find_changing_node(const struct inquiry *q)
{
	for (size_t i = 0; i < q->n; i++) {
		if (is_node_change(q->decision.verdicts[i].reason))
			return q->candidates[i].node->base;
	}
	/* The GPU Operator cordons a node for its upgrade, so that it is no candidate. */
	for (size_t i = 0; i < q->n_others; i++) {
		const struct shk_node_base *base = q->others[i].node->base;

		if (is_node_change(base->fence) && base->facts->unschedulable &&
		    (!q->pod->placement || shk_placement_selects(q->pod->placement, base->facts)))
			return base;
	}
	return NULL;
}

/* No trial can tell what such a node will offer once it is back, so this is no fix. */
static void tell_closed_node(struct inquiry *q, struct shk_explanation *out)
{
	const struct shk_node_base *base = find_changing_node(q);
	const char *fault = base ? shk_node_fault(base) : NULL;

	if (base && shk_reason_row(q->decision.furthest)->stage != SHK_AT_POD)
		inquiry_note(
		    q, out,
		    shk_arena_printf(q->arena,
				     "Node %s accepts no GPU pods now (%s). An administrator finds "
				     "the next step with shikirictl doctor",
				     base->facts->name,
				     fault ? fault : shk_reason_row(base->fence)->code));
}

static void tell_other_pods(struct inquiry *q, bool is_refused, struct shk_explanation *out)
{
	inquiry_tell_sweep(q, out);
	inquiry_tell_holds(q, out);
	inquiry_tell_reclaim(q, out);
	if (is_refused)
		tell_unowned(q, out);
}

void inquiry_find_help(struct inquiry *q, struct shk_explanation *out)
{
	const struct shk_plight *plight = inquiry_plight_after_turns(q);
	bool is_refused =
	    plight->decision->n_feasible == 0 ||
	    (plight->n_members > 0 && q->decision.furthest == SHK_REASON_GROUP_DOES_NOT_FIT);
	bool lacks_members = q->member && !q->member->entry->is_forming &&
			     (q->member->entry->state == SHK_ENTRY_INCOMPLETE ||
			      q->member->entry->state == SHK_ENTRY_INVALID);
	/* The simulation of a fix does not know that the quota which it frees is kept. */
	bool is_outranked = q->member && q->member->entry->is_outranked;

	if (q->edition->view.tenancy->documents->n_mig_pools > 0)
		inquiry_tell_layout(q, out);
	inquiry_advise_backfill(q, out);
	if (is_refused && !lacks_members && !is_outranked &&
	    !shk_find_unsure_node(&q->edition->view, &q->claim))
		shk_unblock(plight, q->arena, &out->unblockers);
	tell_closed_node(q, out);
	if (!inquiry_is_misfit(q))
		tell_other_pods(q, is_refused, out);
	if (out->unblockers.n > 0)
		out->caveat = inquiry_advice_caveat(q);
	shk_cooldown_explain(q->edition, q->pod, q->arena, out);
}
