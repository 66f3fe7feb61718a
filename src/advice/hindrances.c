/* hindrances.c - which exception to its guarantee keeps a pod Pending.
 *
 * Each running pod has a set of hindrances to its eviction. A trial lifts some of them, removes the
 * pods that have no others from all nodes, and decides again. */
#include "reclaim_blockers.h"

#include <string.h>

#include "job.h"
#include "shikiri/base/setting_names.h"
#include "shikiri/base/units.h"
#include "shikiri/core/allocator.h"
#include "shikiri/core/draft.h"
#include "shikiri/core/leaving.h"
#include "shikiri/core/peers.h"
#include "shikiri/core/pod_group.h"
#include "shikiri/core/surplus.h"

#define MOST_COUNTED 256 /* pods that are counted against the PodDisruptionBudgets together */

/* Bits of a set. A lower one is easier to lift, and is named in preference. */
enum hindrance {
	LENT = 1 << 0, /* only reclaim's eviction is needed */
	YOUNG = 1 << 1,
	PDB = 1 << 2,
	BAND = 1 << 3,
	FOREIGN_POOL = 1 << 4,
	SAME_UNIT = 1 << 5,
	SURPLUS = 1 << 6,
	FOREIGN_GUARANTEE = 1 << 7,
	STAYS = 1 << 8, /* is never lifted */
};

static const struct {
	enum hindrance hindrance;
	const char *sentence;
} sentences[] = {
    {YOUNG, "Reclaim cannot evict the borrowers until they have run for their band's minRuntime"},
    {PDB, "Reclaim cannot evict the borrowers, because a PodDisruptionBudget protects them"},
    {BAND, "Reclaim cannot evict the borrowers, because their band has reclaimable: false"},
    {FOREIGN_POOL, "The borrowers use a shared pool of another trust domain, which reclaim empties "
		   "only if the policy sets " SHK_POLICY_SETTING("preemption.acrossDomains")},
    {SAME_UNIT, "Pods that no guarantee covers use the GPUs. Reclaim cannot evict them, because "
		"the policy sets quota.protect: sameUnit"},
    {SURPLUS, "Every node that could be freed runs a guaranteed pod of a tenant that also borrows. "
	      "With the policy's reclaim.surplus (chart value policy.reclaim.surplus), reclaim "
	      "evicts such a pod if that tenant's borrowed pods can take its place"},
    {FOREIGN_GUARANTEE, "Guaranteed pods of another trust domain hold the shared pool or the node "
			"that the pod needs"},
};

#define N_SENTENCES (sizeof sentences / sizeof sentences[0])

struct holder {
	const struct shk_pod *pod; /* NULL: it was force-deleted */
	const struct shk_alloc *alloc;
	unsigned hindrances;
};

struct survey {
	const struct shk_plight *plight;
	struct shk_arena *arena;
	struct shk_payee payee;
	struct shk_candidate *nodes; /* on which the pod would be within its guarantee */
	size_t n_nodes;
	struct holder *holders; /* without those that stay */
	size_t n_holders;
	size_t cap_holders;
	unsigned present;             /* the hindrances of all holders */
	struct shk_blockers by_pdb;   /* on each node alone */
	bool has_remote_victims;      /* a node has room, so any node's borrowers may do */
	struct shk_running_group all; /* the borrowers that the budgets allow together */
	size_t n_counted;
	const struct shk_band *band; /* of the young pods, with the longest minRuntime */
};

/* --- the hindrances of one pod ---------------------------------------------------------------- */

static bool is_foreign(const struct survey *survey, const struct shk_alloc *alloc)
{
	return strcmp(alloc->domain, survey->plight->decision->identity.domain) != 0;
}

static bool holds_shared_pool(const struct shk_node *node, const struct shk_alloc *alloc)
{
	for (size_t i = 0; i < node->base->n_pools; i++) {
		if (shk_pool_is_soft(node->base->pools[i].kind) &&
		    shk_vector_get(&alloc->resources, node->base->pools[i].resource) > 0)
			return true;
	}
	return false;
}

static bool closes_pool(const struct survey *survey, const struct shk_node *node,
			const struct shk_resident *resident)
{
	const struct shk_vector *asked = &survey->plight->claim->resources;

	for (size_t i = 0; i < asked->n && is_foreign(survey, resident->alloc); i++) {
		const struct shk_pool *pool = shk_node_pool(node->base, asked->items[i].resource);

		if (pool && !shk_trust_admits(node, resident, pool,
					      survey->plight->decision->identity.level))
			return true;
	}
	return false;
}

/* As in reclaim's search on other nodes, each victim uses up the budgets for the later ones. */
static bool has_pdb(struct survey *survey, const struct shk_pod *pod, bool is_victim)
{
	const struct shk_plight *plight = survey->plight;
	struct shk_running_member member = {.pod = pod};
	struct shk_running_group *all = &survey->all;
	struct shk_arena scratch = {0};
	bool is_protected;

	if (plight->n_pdbs == 0)
		return false;
	is_protected = shk_running_group_is_protected(&(struct shk_running_group){&member, 1, 1},
						      plight->pdbs, plight->n_pdbs, &scratch);
	if (!is_protected && is_victim && survey->has_remote_victims &&
	    !survey->by_pdb.has_open_node && survey->n_counted++ < MOST_COUNTED) {
		all->members =
		    shk_arena_grow(survey->arena, all->members, all->n, &all->cap, sizeof member);
		all->members[all->n++] = member;
		is_protected =
		    shk_running_group_is_protected(all, plight->pdbs, plight->n_pdbs, &scratch);
		all->n -= is_protected;
	}
	shk_arena_fini(&scratch);
	return is_protected;
}

/* What its quota class alone does for the pod. */
static unsigned judge_class(const struct survey *survey, const struct shk_node *node,
			    const struct shk_resident *resident, const struct shk_pod *pod)
{
	const struct shk_payee *payee = &survey->payee;
	const struct shk_tenancy *tenancy = payee->view->tenancy;
	const struct shk_alloc *alloc = resident->alloc;

	if (shk_alloc_class(tenancy, alloc, payee->now_s) == SHK_CLASS_BORROWED)
		return LENT;
	if (shk_toll_is_due(shk_toll_of(payee, alloc)))
		return 0; /* kube-scheduler preempts it */
	if (strcmp(alloc->tenant, payee->tenant->name) == 0)
		return STAYS;
	if (payee->view->policy->protects_same_unit &&
	    !shk_quota_covers(shk_tenancy_tenant(tenancy, alloc->tenant), alloc))
		return SAME_UNIT;
	if (closes_pool(survey, node, resident))
		return FOREIGN_GUARANTEE;
	return !shk_pod_is_grouped(payee->view, pod) && shk_surplus_may_cover(payee, alloc)
		   ? LENT | SURPLUS
		   : STAYS;
}

static unsigned judge(struct survey *survey, const struct shk_node *node,
		      const struct shk_resident *resident, const struct shk_pod *pod)
{
	enum shk_toll toll = shk_toll_of(&survey->payee, resident->alloc);
	const struct shk_band *band =
	    shk_tenancy_band(survey->plight->view->tenancy, resident->alloc->priority);
	unsigned found;

	if (resident->alloc->is_force_deleted)
		return 0;
	if (!pod || !pod->node_name || toll == SHK_TOLL_INFRASTRUCTURE)
		return STAYS;
	if (pod->deleting)
		return shk_pod_leaves_at_s(pod, node->base->facts, survey->payee.now_s) ? 0 : STAYS;
	found = judge_class(survey, node, resident, pod);
	if (found & (STAYS | FOREIGN_GUARANTEE))
		return found;
	if (toll == SHK_TOLL_YOUNG && band &&
	    (!survey->band || band->min_runtime_ms > survey->band->min_runtime_ms))
		survey->band = band;
	if (toll == SHK_TOLL_BAND || toll == SHK_TOLL_YOUNG)
		found |= toll == SHK_TOLL_BAND ? BAND : YOUNG;
	if (!survey->payee.view->policy->preempt_across_domains &&
	    is_foreign(survey, resident->alloc) && holds_shared_pool(node, resident->alloc))
		found |= FOREIGN_POOL;
	return found & LENT && has_pdb(survey, pod, found == LENT) ? found | PDB : found;
}

/* --- the survey ------------------------------------------------------------------------------- */

static void list_nodes(struct survey *survey)
{
	const struct shk_plight *plight = survey->plight;
	const struct shk_asker asker = {.tenant = survey->payee.tenant,
					.priority = plight->claim->priority,
					.uid = plight->claim->pod->uid};
	struct shk_estimate estimate = shk_estimate_new(plight->claim, survey->arena);
	struct shk_limits limits;

	shk_limits_build_own(plight->view, plight->moment, &asker, survey->arena, &limits);
	survey->nodes = SHK_NEW_ARRAY(survey->arena, plight->n, struct shk_candidate);
	for (size_t i = 0; i < plight->n; i++) {
		enum shk_reason reason = plight->decision->verdicts[i].reason;

		if (reason != SHK_FITS && !shk_reason_is_curable(reason))
			continue;
		shk_estimate_on(&estimate, plight->candidates[i].node);
		if (shk_estimate_price(&estimate) && shk_quota_is_inside(&limits, &estimate.alloc))
			survey->nodes[survey->n_nodes++] = plight->candidates[i];
	}
}

static void list_holders(struct survey *survey, const struct shk_node *node)
{
	for (size_t i = 0; i < node->n_residents; i++) {
		struct holder one = {.alloc = node->residents[i].alloc};

		one.pod = shk_pod_index_find(survey->plight->pods, one.alloc);
		one.hindrances = judge(survey, node, &node->residents[i], one.pod);
		if (one.hindrances & STAYS)
			continue;
		survey->holders = shk_arena_grow(survey->arena, survey->holders, survey->n_holders,
						 &survey->cap_holders, sizeof one);
		survey->holders[survey->n_holders++] = one;
		survey->present |= one.hindrances;
	}
}

/* Returns false if the pod is within its guarantee on no node that evictions could open to it. */
static bool open_survey(const struct shk_plight *plight, struct shk_arena *arena,
			struct survey *survey)
{
	const struct shk_view *view = plight->view;
	int64_t priority = plight->claim->priority;

	*survey = (struct survey){.plight = plight,
				  .arena = arena,
				  .payee = {.view = view,
					    .now_s = plight->moment->now_s,
					    .tenant = plight->decision->identity.tenant,
					    .priority = priority,
					    .band = shk_tenancy_band(view->tenancy, priority),
					    .takes_back = true},
				  .has_remote_victims =
				      shk_plight_has_reason(plight, SHK_REASON_RECLAIM_ELSEWHERE)};
	if (survey->payee.tenant)
		list_nodes(survey);
	if (survey->n_nodes == 0)
		return false;
	if (plight->n_pdbs > 0)
		survey->by_pdb = shk_reclaim_pdb_blockers(plight, arena);
	for (size_t i = 0; i < view->n_nodes; i++)
		list_holders(survey, view->nodes[i]);
	return true;
}

/* --- trials ----------------------------------------------------------------------------------- */

/* The drafts share the plight's peers, which must be told of each removed pod. */
static void assume(const struct shk_plight *plight, const struct shk_draft *draft, int sign)
{
	for (size_t i = 0; i < draft->n_changes; i++)
		shk_peers_assume(plight->peers, draft->changes[i].pod,
				 shk_view_node(plight->view, draft->changes[i].node), sign);
}

/* If it fails and ret_shortage is given, that says whether only CPU or memory is lacking. */
static bool try_lifting(const struct survey *survey, unsigned lifted, const char **ret_shortage)
{
	const struct shk_plight *plight = survey->plight;
	struct shk_question question = {.claim = plight->claim,
					.n = survey->n_nodes,
					.n_ranked = 1,
					.checks_fit = true,
					.ignores_reclaim = true,
					.peers = plight->peers};
	struct shk_arena scratch = {0};
	struct shk_decision decision;
	struct shk_draft draft;
	bool fits;

	shk_draft_begin(&draft, plight->view, &scratch);
	for (size_t i = 0; i < survey->n_holders; i++) {
		const struct holder *one = &survey->holders[i];

		if (one->hindrances & ~lifted)
			continue;
		if (one->pod)
			shk_draft_remove_pod(&draft, one->pod, one->alloc->node);
		else
			shk_draft_release(&draft, one->alloc);
	}
	assume(plight, &draft, -1);
	question.candidates = shk_candidates_in(&draft.view, survey->nodes, question.n, &scratch);
	shk_decide(&draft.view, plight->moment, &question, &scratch, &decision);
	fits = decision.n_feasible > 0 &&
	       (plight->n_members == 0 || shk_job_fits(plight, &draft.view, &question));
	if (!fits && ret_shortage)
		*ret_shortage = shk_job_shortage(plight, &draft.view, &question);
	assume(plight, &draft, +1);
	shk_arena_fini(&scratch);
	return fits;
}

static bool passes(const struct survey *survey, unsigned lifted)
{
	return try_lifting(survey, lifted, NULL);
}

/* A budget may allow each of a node's victims, and not all of them. */
static bool has_too_many_victims(const struct survey *survey)
{
	return survey->by_pdb.node && !survey->has_remote_victims &&
	       shk_plight_has_reason(survey->plight, SHK_REASON_RECLAIM_NEEDED);
}

/* A minimal set that has to be lifted, and each protection of borrowers that would do instead. */
static unsigned find_needed(const struct survey *survey, const char **ret_shortage)
{
	unsigned needed = survey->present;

	if (needed == 0 || !try_lifting(survey, needed, ret_shortage))
		return 0;
	for (unsigned bit = FOREIGN_GUARANTEE; bit > 0; bit >>= 1) {
		if (needed & bit && passes(survey, needed & ~bit))
			needed &= ~bit;
	}
	for (unsigned bit = YOUNG; bit <= SAME_UNIT && needed > LENT; bit <<= 1) {
		if (survey->present & ~needed & bit && passes(survey, LENT | bit))
			needed |= bit;
	}
	return needed;
}

bool shk_plight_is_blocked_by_pdb(const struct shk_plight *plight, struct shk_arena *arena)
{
	struct survey survey;

	if (plight->n_pdbs == 0 || !open_survey(plight, arena, &survey) ||
	    survey.by_pdb.has_open_node)
		return false;
	return has_too_many_victims(&survey) ||
	       (survey.present & PDB && !passes(&survey, LENT) && passes(&survey, LENT | PDB));
}

static const char *tell(const struct survey *survey, size_t index)
{
	char text[32];

	if (sentences[index].hindrance != YOUNG || !survey->band)
		return sentences[index].sentence;
	return shk_arena_printf(survey->arena, "%s. That is %s in the band %s",
				sentences[index].sentence,
				shk_duration_print(survey->band->min_runtime_ms, text, sizeof text),
				survey->band->name);
}

struct shk_hindrances shk_plight_hindrances(const struct shk_plight *plight,
					    struct shk_arena *arena)
{
	const char **found = SHK_NEW_ARRAY(arena, N_SENTENCES, const char *);
	struct shk_hindrances result = {.sentences = found};
	const char *shortage = NULL;
	struct survey survey;
	unsigned needed;

	if (!open_survey(plight, arena, &survey))
		return result;
	needed = find_needed(&survey, &shortage) | (has_too_many_victims(&survey) ? LENT | PDB : 0);
	result.needs_eviction = needed & LENT;
	result.is_guaranteed_too = needed & (SURPLUS | FOREIGN_GUARANTEE);
	for (size_t i = 0; i < N_SENTENCES; i++) {
		if (needed & sentences[i].hindrance)
			found[result.n++] = tell(&survey, i);
	}
	if (shortage && result.n == 0 && survey.present & LENT)
		found[result.n++] = shk_arena_printf(
		    arena, "The nodes would lack %s even if the borrowers left", shortage);
	return result;
}
