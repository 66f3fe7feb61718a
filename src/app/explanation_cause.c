/* explanation_cause.c - the cause behind a refusal, where the reason code names only its effect. No
 * sentence names another tenant or its pods. */
#include "explanation_priv.h"

#include "shikiri/base/setting_names.h"
#include "shikiri/core/guarantee_check.h"
#include "shikiri/core/unknown_claims.h"

#define SEARCH_LOOKS 32 /* for each node: the trials remove and place pods on all of them */

static bool is_blocked(const struct inquiry *q)
{
	return q->member && q->member->entry->state == SHK_ENTRY_BLOCKED;
}

static bool needs_reclaim(const struct inquiry *q)
{
	return q->decision.n_feasible == 0 &&
	       (q->decision.furthest == SHK_REASON_RECLAIM_NEEDED ||
		q->decision.furthest == SHK_REASON_RECLAIM_ELSEWHERE);
}

/* Waiting for GPUs would be in vain. */
static const char *tell_small_nodes(const struct inquiry *q)
{
	const struct shk_load *asked = &q->pod->load;
	struct shk_load most = {0};
	bool has_nodes = false;

	for (size_t i = 0; i < q->n; i++) {
		const struct shk_load *all = &q->candidates[i].node->base->facts->load;

		if (!shk_reason_is_curable(q->decision.verdicts[i].reason))
			continue;
		has_nodes = true;
		most.cpu_milli = all->cpu_milli > most.cpu_milli ? all->cpu_milli : most.cpu_milli;
		if (all->memory_bytes > most.memory_bytes)
			most.memory_bytes = all->memory_bytes;
	}
	if (has_nodes && asked->cpu_milli > most.cpu_milli)
		return shk_arena_printf(
		    q->arena,
		    "The pod requests %g CPU cores, and the largest node with its GPUs has %g",
		    (double)asked->cpu_milli / 1000, (double)most.cpu_milli / 1000);
	if (has_nodes && asked->memory_bytes > most.memory_bytes)
		return shk_arena_printf(q->arena,
					"The pod requests %.4g GiB of memory, and the largest node "
					"with its GPUs has %.4g",
					(double)asked->memory_bytes / 0x1p30,
					(double)most.memory_bytes / 0x1p30);
	return NULL;
}

static const char *tell_overcommit(const struct inquiry *q, const char *unit, bool only_unlent)
{
	const char *text = unit ? shk_guarantee_overcommit(&q->edition->view, q->moment.now_s, unit,
							   only_unlent, q->arena)
				: NULL;

	return text ? shk_arena_printf(q->arena, "The cluster is overcommitted: %s", text) : NULL;
}

static const char *tell_borrowers(struct inquiry *q)
{
	const struct shk_hindrances hindrances = inquiry_hindrances(q);
	const char *tenant = q->decision.identity.tenant_name;

	if (hindrances.is_guaranteed_too)
		return NULL;
	if (hindrances.needs_eviction && q->service->config->reclaim != SHK_RECLAIM_EVICT)
		return shk_arena_printf(
		    q->arena, "The guarantee of tenant %s is lent out, and eviction is off",
		    tenant);
	if (hindrances.n > 0)
		return hindrances.sentences[0];
	if (!hindrances.needs_eviction || needs_reclaim(q))
		return NULL;
	return shk_arena_printf(
	    q->arena, "The guarantee of tenant %s is lent out, and must be reclaimed first",
	    tenant);
}

static const char *tell_own_overcommit(struct inquiry *q)
{
	const struct shk_tenant *tenant = q->decision.identity.tenant;
	const char *cause = NULL;

	if (inquiry_hindrances(q).needs_eviction)
		return NULL;
	for (size_t i = 0; tenant && i < tenant->n_quota && !cause; i++) {
		if (tenant->quota[i].guaranteed > 0)
			cause = tell_overcommit(q, tenant->quota[i].unit, false);
	}
	return cause;
}

static const char *tell_shortage(struct inquiry *q)
{
	const char *lack = shk_plight_shortage(inquiry_plight_after_turns(q));

	return lack ? shk_arena_printf(q->arena, "Enough GPUs are free, but their nodes lack %s",
				       lack)
		    : NULL;
}

static const char *tell_unknown_selector(struct inquiry *q)
{
	int64_t work = 0;
	const char *cause = shk_pod_unknown_selector(&q->edition->view, q->pod, q->arena, &work);

	q->reader->looks -= work;
	q->has_unknown_selector = cause != NULL;
	if (!cause)
		return NULL;
	return shk_arena_printf(q->arena,
				"The pod's devices are unknown, because %s. shikiri evicts and "
				"reserves nothing for it",
				cause);
}

/* If the pod has feasible nodes, its headline already says what those lack. */
static const char *find_cause(struct inquiry *q)
{
	enum shk_reason reason = q->decision.furthest;
	bool is_refused = q->decision.n_feasible == 0;
	bool is_group = is_refused && q->member && reason == SHK_REASON_GROUP_DOES_NOT_FIT;
	bool is_entitled = needs_reclaim(q) || (is_blocked(q) && q->member->entry->is_entitled);
	const char *cause = is_refused ? tell_small_nodes(q) : NULL;

	if (is_group || is_entitled)
		q->reader->looks -= (int64_t)q->edition->view.n_nodes * SEARCH_LOOKS;
	if (!cause && is_entitled)
		cause = tell_borrowers(q);
	if (cause || !is_refused)
		return cause;
	if (is_group || is_entitled)
		cause = tell_shortage(q);
	if (!cause && is_entitled)
		return tell_own_overcommit(q);
	if (reason == SHK_REASON_QUOTA_BORROW_UNAVAILABLE || reason == SHK_REASON_KEPT_FOR_OTHERS)
		return tell_overcommit(q, q->decision.verdicts[q->decision.furthest_index].subject,
				       true);
	return cause;
}

void inquiry_tell_cause(struct inquiry *q, struct shk_explanation *out)
{
	const char *nomination = q->decision.n_feasible == 0 ? inquiry_nomination(q) : NULL;

	q->cause = tell_unknown_selector(q);
	if (!q->cause && !nomination && q->n > 0)
		q->cause = find_cause(q);
	if (nomination)
		out->headline = nomination;
	else if (q->cause)
		out->headline = shk_arena_printf(q->arena, "%s. %s", q->cause, out->headline);
	else if (inquiry_is_only_planned(q))
		out->headline = shk_arena_printf(
		    q->arena,
		    "%s. Evicting other pods would let it start, but eviction is off: "
		    "shikirid runs without " SHK_EVICTION_SETTING,
		    out->headline);
}
