#include "misfit.h"

#include <string.h>

#include "packing.h"
#include "shikiri/base/units.h"
#include "shikiri/core/allocator.h"
#include "shikiri/core/draft.h"
#include "shikiri/core/explain.h"
#include "shikiri/core/fit.h"
#include "shikiri/core/subtenants.h"

#define SEARCH_WORK INT64_C(20000) /* The exact search gives up after so many node checks. */
#define NEVER       "would not fit even on an empty cluster, because "
#define NOT_ALL     ". Not all nodes suit its pod "

/* These say nothing about the group, or they end by themselves. */
static const uint64_t beside_the_point =
    SHK_REASON_BIT(NOT_READY) | SHK_REASON_BIT(TENANT_UNKNOWN) | SHK_REASON_BIT(TENANT_SUSPENDED) |
    SHK_REASON_BIT(MISCONFIGURED) | SHK_REASON_BIT(BUDGET_SPENT) | SHK_REASON_BIT(SUBTENANT_BUDGET);
/* On an empty node, these only repeat that it is too small. */
static const uint64_t busy =
    SHK_REASON_BIT(CARDS_BUSY) | SHK_REASON_BIT(SLICES_BUSY) | SHK_REASON_BIT(SHARES_BUSY);

struct proof {
	const struct shk_misfit_question *question;
	const struct shk_view *view;
	struct shk_arena *texts;
	struct shk_packing packing;
	struct shk_candidate *candidates;
	bool has_unknown_node; /* A member might use a node whose GPUs are unknown. */
};

/* --- each member alone ------------------------------------------------------------------------ */

static struct shk_question ask(const struct proof *proof, size_t set, size_t first, size_t n)
{
	return (struct shk_question){.claim = proof->question->sets[set].claim,
				     .candidates = &proof->candidates[first],
				     .n = n,
				     .n_ranked = 1,
				     .all_reasons = true,
				     .checks_fit = true,
				     .peers = proof->packing.peers[set]};
}

static struct shk_decision decide(struct proof *proof, const struct shk_question *question,
				  struct shk_arena *arena)
{
	struct shk_decision decision;

	shk_decide(proof->view, &(struct shk_moment){.now_s = proof->question->cluster->now_s},
		   question, arena, &decision);
	proof->packing.work += (int64_t)question->n + decision.selector_work;
	return decision;
}

/* Returns false if a refusal is beside the point. */
static bool find_refusals(struct proof *proof, size_t set)
{
	const struct shk_question question = ask(proof, set, 0, proof->view->n_nodes);
	uint64_t *refusals = SHK_NEW_ARRAY(proof->packing.arena, question.n, uint64_t);
	struct shk_arena scratch = {0};
	const struct shk_decision decision = decide(proof, &question, &scratch);
	uint64_t all = 0;

	for (size_t i = 0; i < question.n; i++) {
		const struct shk_verdict *verdict = &decision.verdicts[i];

		if (verdict->reason != SHK_FITS)
			refusals[i] = (verdict->reasons | UINT64_C(1) << verdict->reason) &
				      ~SHK_QUOTA_REASONS;
		all |= refusals[i];
		if (proof->question->is_unknown && proof->question->is_unknown[i] &&
		    shk_fit_check(question.claim, proof->candidates[i].node, NULL) == SHK_FITS) {
			proof->has_unknown_node = true;
			refusals[i] = 0;
		}
		if (!refusals[i])
			shk_packing_note_order(&proof->packing, verdict);
	}
	shk_arena_fini(&scratch);
	proof->packing.refusals[set] = refusals;
	return !(all & beside_the_point);
}

static const char *tell_too_small(const struct proof *proof, const struct shk_claim *claim,
				  const struct shk_node *node)
{
	for (size_t i = 0; i < claim->resources.n; i++) {
		const struct shk_amount *asked = &claim->resources.items[i];
		const struct shk_pool *pool = shk_node_pool(node->base, asked->resource);

		if (pool && pool->allocatable < asked->count)
			return shk_arena_printf(
			    proof->texts, "requests %lld of %s, %lld allocatable",
			    (long long)asked->count, asked->resource, (long long)pool->allocatable);
	}
	return "too few devices match the pod's request";
}

/* A NodePool is often named after its tenant, whose name the pod's owner must not learn. */
static const char *tell_node_pool(const struct proof *proof, const struct shk_node_pool *pool)
{
	const struct shk_documents *documents = proof->view->tenancy->documents;

	for (size_t i = 0; i < documents->n_tenants; i++) {
		if (strstr(pool->name, documents->tenants[i].name))
			return "its NodePool does not admit the tenant";
	}
	return shk_arena_printf(proof->texts, "the NodePool %s does not admit the tenant",
				pool->name);
}

/* Quota is checked before a node's size, so the verdict may have another reason. */
static struct shk_refusal find_refusal(struct proof *proof, size_t set, size_t node)
{
	const struct shk_question question = ask(proof, set, node, 1);
	const struct shk_decision decision = decide(proof, &question, proof->packing.arena);
	const struct shk_candidate *candidate = question.candidates;
	uint64_t refusals = proof->packing.refusals[set][node];
	enum shk_reason reason = shk_reasons_take_first(&refusals);
	const char *why = shk_reason_row(reason)->sentence;

	if (reason == SHK_REASON_NODE_POOL_NOT_ALLOWED)
		why = tell_node_pool(proof, candidate->node->base->node_pool);
	else if (reason == decision.verdicts->reason)
		why = shk_explain_verdict(proof->view, &question, candidate, decision.verdicts,
					  proof->texts);
	else if (shk_reason_row(reason)->stage >= SHK_AT_SIZE)
		why = tell_too_small(proof, question.claim, candidate->node);
	return (struct shk_refusal){shk_reason_row(reason)->code, candidate->name, why};
}

/* Lists show only the first sentence, so that has the code, and this follows it. */
static const char *tell_example(const struct proof *proof, struct shk_refusal refusal)
{
	return refusal.code
		   ? shk_arena_printf(proof->texts, ". On %s: %s", refusal.node, refusal.why)
		   : "";
}

static int count_unmet_labels(const struct shk_pod *pod, const struct shk_node *node)
{
	int n = 0;

	for (size_t i = 0; pod->placement && i < pod->placement->selector.n; i++) {
		const struct shk_selector one = {&pod->placement->selector.items[i], 1};

		n += !shk_selector_matches(&one, &node->base->facts->labels);
	}
	return n;
}

/* This is least for the node that the pod was most likely meant for. NotWholeGpus wins a tie,
 * because the pod needs only a selector there. */
static int distance(const struct shk_claim *claim, const struct shk_node *node, uint64_t refusals)
{
	bool is_parted = refusals == SHK_REASON_BIT(NOT_WHOLE_GPUS);
	int n = node->base->n_pools == 0 ? 10000 : 0;

	if (refusals & SHK_REASON_BIT(NODE_NOT_SELECTED))
		n += 100 * (1 + count_unmet_labels(claim->pod, node));
	if (refusals & SHK_REASON_BIT(RESOURCE_NOT_OFFERED))
		n += 50;
	for (refusals &= ~busy; refusals; refusals &= refusals - 1)
		n++;
	return 2 * n - is_parted;
}

static struct shk_misfit find_member_without_node(struct proof *proof, size_t set)
{
	const struct shk_claim *claim = proof->question->sets[set].claim;
	const uint64_t *refusals = proof->packing.refusals[set];
	struct shk_refusal refusal;
	int least = INT32_MAX;
	size_t closest = 0;

	for (size_t i = 0; i < proof->view->n_nodes; i++) {
		if (!refusals[i])
			return (struct shk_misfit){0};
	}
	for (size_t i = 0; i < proof->view->n_nodes; i++) {
		int n = distance(claim, proof->candidates[i].node, refusals[i]);

		if (n < least) {
			least = n;
			closest = i;
		}
	}
	refusal = find_refusal(proof, set, closest);
	return (struct shk_misfit){.text = NEVER "its pod ",
				   .rest =
				       shk_arena_printf(proof->texts, " gets %s%s", refusal.code,
							tell_example(proof, refusal)),
				   .set = set,
				   .has_no_node = true};
}

/* Finds the first node that only these reasons close to the set. */
static struct shk_refusal find_closed_node(struct proof *proof, size_t set, uint64_t reasons)
{
	for (size_t i = 0; i < proof->view->n_nodes; i++) {
		uint64_t refusals = proof->packing.refusals[set][i];

		if (refusals && !(refusals & ~reasons))
			return find_refusal(proof, set, i);
	}
	return (struct shk_refusal){0};
}

/* The sentence begins with the text, and goes on to name a member and the node that refuses it. */
static struct shk_misfit name_closed_node(const struct proof *proof, const char *text, size_t set,
					  struct shk_refusal closed)
{
	return (struct shk_misfit){.text = text,
				   .rest = shk_arena_printf(proof->texts, " (%s)%s", closed.code,
							    tell_example(proof, closed)),
				   .set = set};
}

/* --- sums ------------------------------------------------------------------------------------- */

/* Each member counts on the node that charges least. An unknown charge counts as none. */
static int64_t least_need(struct proof *proof, const struct shk_measure *measure)
{
	int64_t sum = 0;

	for (size_t set = 0; set < proof->question->n_sets; set++) {
		const struct shk_like_members *members = &proof->question->sets[set];
		struct shk_estimate estimate =
		    shk_estimate_new(members->claim, proof->packing.arena);
		int64_t least = INT64_MAX;

		for (size_t i = 0; i < proof->view->n_nodes && least > 0; i++) {
			if (proof->packing.refusals[set][i])
				continue;
			shk_estimate_on(&estimate, proof->candidates[i].node);
			least = shk_estimate_price(&estimate)
				    ? shk_min(least, shk_measure_take(measure, &estimate.alloc))
				    : 0;
		}
		if (least > 0 && shk_muldiv(least, (int64_t)members->n, 1, 1, &least))
			sum = shk_add_saturated(sum, least);
	}
	return sum;
}

static const char *print(const struct proof *proof, int64_t parts)
{
	char text[32];

	return shk_arena_strdup(proof->texts, shk_parts_print(parts, text, sizeof text));
}

/* With a MigPool, the nodes have the resources of all layouts at once, so the sum is too high. */
static const char *tell_cluster_size(struct proof *proof, bool has_parts)
{
	const struct shk_measure measure = shk_measure_read("gpuEquivalents");
	int64_t capacity = shk_books_capacity(proof->view->books, "gpuEquivalents");
	int64_t need = least_need(proof, &measure);

	if (need <= capacity || proof->has_unknown_node ||
	    proof->view->tenancy->documents->n_mig_pools > 0)
		return NULL;
	return shk_arena_printf(proof->texts, "needs at least %s GPUs, but the cluster has %s",
				print(proof, need),
				has_parts ? "too few whole ones" : print(proof, capacity));
}

static bool has_one_priority(const struct shk_misfit_question *question)
{
	for (size_t set = 1; set < question->n_sets; set++) {
		if (question->sets[set].claim->priority != question->sets->claim->priority)
			return false;
	}
	return true;
}

static const char *tell_limit(struct proof *proof, const struct shk_limits *limits,
			      const struct shk_limit *limit)
{
	const struct shk_asker *who = &limits->asker;
	int64_t need = least_need(proof, &limit->measure);

	if (!limit->unlimited && need > limit->ceiling)
		return shk_arena_printf(
		    proof->texts, "needs at least %s %s, but the ceiling of %s %s is %s",
		    print(proof, need), limit->unit,
		    limit->is_of_subtenant ? "subtenant" : "tenant",
		    (limit->is_of_subtenant ? who->subtenant : who->tenant)->name,
		    print(proof, limit->ceiling));
	if (limits->may_borrow || !limit->has_guaranteed || need <= limit->guaranteed ||
	    !has_one_priority(proof->question))
		return NULL;
	return shk_arena_printf(proof->texts,
				"needs at least %s %s, but its PriorityBand %s may not borrow. The "
				"guarantee of tenant %s is %s",
				print(proof, need), limit->unit,
				shk_tenancy_band(proof->view->tenancy, who->priority)->name,
				who->tenant->name, print(proof, limit->guaranteed));
}

static const char *tell_sums(struct proof *proof, bool has_parts)
{
	const struct shk_claim *claim = proof->question->sets->claim;
	const struct shk_identity who =
	    shk_pod_identify(proof->view, claim->pod, proof->packing.arena);
	const struct shk_asker asker = {
	    .tenant = who.tenant, .subtenant = who.subtenant, .priority = claim->priority};
	const char *text = tell_cluster_size(proof, has_parts);
	struct shk_limits limits;

	shk_limits_build_own(proof->view,
			     &(struct shk_moment){.now_s = proof->question->cluster->now_s}, &asker,
			     proof->packing.arena, &limits);
	for (size_t i = 0; i < limits.n && !text; i++)
		text = tell_limit(proof, &limits, &limits.items[i]);
	return text;
}

/* The sums count whole GPUs for a member that could have slices or replicas by selecting them. */
static struct shk_misfit find_excess(struct proof *proof)
{
	struct shk_refusal parts = {0};
	const char *text;
	size_t set = 0;

	while (set < proof->question->n_sets && !parts.code)
		parts = find_closed_node(proof, set++, SHK_REASON_BIT(NOT_WHOLE_GPUS));
	text = tell_sums(proof, parts.code != NULL);
	if (!text || !parts.code)
		return (struct shk_misfit){.text = text};
	return name_closed_node(proof, shk_arena_printf(proof->texts, "%s" NOT_ALL, text), set - 1,
				parts);
}

/* --- the members together --------------------------------------------------------------------- */

static const char *tell_quota(enum shk_reason limit)
{
	if (limit == SHK_REASON_QUOTA_CEILING)
		return "its pods do not fit within the tenant's ceiling";
	if (limit == SHK_REASON_SUBTENANT_CEILING)
		return "its pods do not fit within the subtenant's ceiling";
	if (limit == SHK_REASON_BAND_MAY_NOT_BORROW)
		return "its PriorityBand may not borrow";
	if (limit == SHK_REASON_RESERVED_FOR_BAND)
		return "GPUs are reserved for a higher priority band";
	return "GPUs are kept for other tenants' guarantees";
}

/* Returns NULL if the nodes that suit the members only have too few GPUs. */
static const char *tell_condition(const struct proof *proof)
{
	const struct shk_packing *packing = &proof->packing;

	if (packing->limit)
		return tell_quota(packing->limit);
	if (packing->shortage.code)
		return shk_arena_printf(proof->texts, "together its pods get %s%s",
					packing->shortage.code,
					tell_example(proof, packing->shortage));
	if (proof->question->topology)
		return shk_arena_printf(proof->texts,
					"its pods do not fit on nodes with one value of %s",
					proof->question->topology);
	return NULL;
}

/* It also names what closes other nodes to one of these sets. Taints, NodePools and slices come
 * first, because the pod's owner does not see them in the manifest. If there is another cause, a
 * selector is probably meant as it is. */
static struct shk_misfit tell_crowd(struct proof *proof, size_t first, size_t end)
{
	const uint64_t causes[] = {
	    SHK_REASON_BIT(NODE_TAINTED) | SHK_REASON_BIT(NODE_POOL_NOT_ALLOWED),
	    SHK_REASON_BIT(NOT_WHOLE_GPUS), ~SHK_REASON_BIT(RESOURCE_NOT_OFFERED)};
	const char *condition = tell_condition(proof);
	const char *text = condition ? shk_arena_printf(proof->texts, NEVER "%s" NOT_ALL, condition)
				     : NEVER "too few nodes suit its pod ";

	for (size_t i = 0; i < (condition ? 2 : sizeof causes / sizeof causes[0]); i++) {
		for (size_t set = first; set < end; set++) {
			const struct shk_refusal closed = find_closed_node(proof, set, causes[i]);

			if (closed.code)
				return name_closed_node(proof, text, set, closed);
		}
	}
	if (!condition)
		condition = shk_arena_printf(proof->texts, "the nodes cannot hold all its %zu pods",
					     proof->question->n_members);
	return (struct shk_misfit){.text = shk_arena_printf(proof->texts, NEVER "%s", condition)};
}

/* Which DRA devices an earlier member has taken, and its priority, can matter to a later one. */
static bool is_search_exact(const struct shk_misfit_question *question)
{
	for (size_t set = 0; set < question->n_sets && question->n_sets > 1; set++) {
		if (question->sets[set].claim->n_requests > 0)
			return false;
	}
	return has_one_priority(question);
}

static void forget_refusals(struct shk_packing *packing)
{
	packing->limit = SHK_UNDECIDED;
	packing->shortage.code = NULL;
}

static struct shk_misfit find_crowd(struct proof *proof)
{
	const struct shk_misfit_question *question = proof->question;
	struct shk_packing *packing = &proof->packing;

	for (size_t set = 0; set < question->n_sets; set++) {
		forget_refusals(packing);
		if (shk_packing_count_room(packing, set) < question->sets[set].n &&
		    !packing->depends_on_order)
			return tell_crowd(proof, set, set + 1);
	}
	forget_refusals(packing);
	if (shk_packing_lacks_devices(packing) ||
	    (is_search_exact(question) &&
	     shk_packing_search(packing, SEARCH_WORK) == SHK_PACKING_NO_FIT &&
	     !packing->depends_on_order))
		return tell_crowd(proof, 0, question->n_sets);
	return (struct shk_misfit){0};
}

/* --- the proofs in order ---------------------------------------------------------------------- */

static void number_domains(struct proof *proof)
{
	const char *topology = proof->question->topology;
	struct shk_packing *packing = &proof->packing;
	struct shk_map numbers;

	shk_map_init(&numbers, packing->arena, 0);
	packing->domains = SHK_NEW_ARRAY(packing->arena, proof->view->n_nodes, uint32_t);
	for (size_t i = 0; i < proof->view->n_nodes; i++) {
		const char *value = topology ? shk_node_label(proof->view->nodes[i], topology) : "";

		packing->domains[i] = value ? 1 + shk_map_number(&numbers, value) : 0;
	}
	packing->n_domains = numbers.n;
}

/* Other pods may hold the devices of a pod's ResourceClaims, and its peers would count those. */
static void count_peers(struct proof *proof, size_t set)
{
	struct shk_pod_index *pods = proof->question->cluster->draft.pods;
	const struct shk_pod *pod = proof->question->sets[set].claim->pod;

	if (pod->n_claims > 0 || !shk_pod_has_peers(proof->view, pod))
		return;
	proof->packing.work += shk_peers_cost(pods, pod);
	proof->packing.peers[set] = shk_peers_new(pods, pod, proof->packing.arena);
}

static struct shk_misfit prove(struct proof *proof)
{
	struct shk_misfit misfit = {0};

	for (size_t set = 0; set < proof->question->n_sets && !misfit.text; set++) {
		count_peers(proof, set);
		if (!find_refusals(proof, set))
			return misfit;
		misfit = find_member_without_node(proof, set);
	}
	if (misfit.text)
		return misfit;
	number_domains(proof);
	/* Most groups fit at the first try, which spares the proofs. */
	if (shk_packing_search(&proof->packing, 0) == SHK_PACKING_FITS)
		return misfit;
	misfit = find_excess(proof);
	if (misfit.text || proof->has_unknown_node)
		return misfit;
	misfit = find_crowd(proof);
	misfit.is_kept = proof->packing.limit == SHK_REASON_QUOTA_BORROW_UNAVAILABLE;
	return misfit;
}

struct shk_misfit shk_misfit_find(const struct shk_misfit_question *question, int64_t *work)
{
	struct shk_draft *draft = &question->cluster->draft;
	struct shk_arena scratch = {0};
	struct proof proof = {
	    .question = question,
	    .view = &draft->view,
	    .texts = draft->arena,
	    .packing = {.question = question,
			.arena = &scratch,
			.peers = SHK_NEW_ARRAY(&scratch, question->n_sets, struct shk_peers *),
			.refusals = SHK_NEW_ARRAY(&scratch, question->n_sets, uint64_t *)},
	    .candidates = shk_view_candidates(&draft->view, &scratch)};
	const struct shk_misfit misfit = prove(&proof);

	/* Otherwise the peers of each later group would replay these changes. */
	draft->pods->log.n = draft->pods->anti_affinity_log.n = 0;
	shk_arena_fini(&scratch);
	*work += proof.packing.work;
	return misfit;
}
