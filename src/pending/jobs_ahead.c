#include "shikiri/pending/jobs_ahead.h"

#include <string.h>

#include "planning.h"
#include "shikiri/core/fit.h"
#include "shikiri/core/low_ceiling.h"
#include "shikiri/core/pod_class.h"
#include "shikiri/core/selector_cache.h"
#include "shikiri/core/subtenants.h"
#include "shikiri/core/workload.h"

#define MOST_JOBS     ((size_t)1000)
#define MOST_WORK     ((size_t)100000) /* node checks */
#define DECISION_WORK ((size_t)100)    /* the fixed cost of a decision */
#define NOT_COUNTED   UINT32_MAX

/* Of one class of pods. The sets hold indexes of the view's nodes. */
struct demand {
	const struct shk_vector *resources;
	const char *payer;           /* its subtenant if that has limits, or else its tenant */
	struct shk_node_set wanted;  /* where it could run once other pods have ended */
	struct shk_node_set allowed; /* of those, where its own limits let it start */
	size_t n_compared;           /* the first jobs */
	uint32_t n_rivals;           /* among those */
};

struct shk_jobs_ahead {
	const struct shk_pending_plan *plan;
	const struct shk_view *view;
	struct shk_moment moment;
	struct shk_arena *arena;
	struct shk_map classes; /* key -> index into demands */
	struct demand *demands[MOST_WORK / DECISION_WORK];
	struct shk_map names;                 /* "NAMESPACE/Kind/name" -> index into jobs */
	const struct demand *jobs[MOST_JOBS]; /* in queue order, each by its first pod */
	uint32_t *counts;                     /* by entry */
	size_t n_read;
	size_t work;
};

static bool is_own_limit(enum shk_reason reason)
{
	return reason == SHK_REASON_QUOTA_CEILING || reason == SHK_REASON_SUBTENANT_CEILING ||
	       reason == SHK_REASON_BAND_MAY_NOT_BORROW;
}

static void find_nodes(const struct shk_jobs_ahead *ahead, const struct shk_claim *claim,
		       struct demand *demand, struct shk_arena *scratch)
{
	const struct shk_view *view = ahead->view;
	struct shk_candidate *candidates =
	    SHK_NEW_ARRAY(scratch, view->n_nodes, struct shk_candidate);
	uint32_t *indexes = SHK_NEW_ARRAY(scratch, view->n_nodes, uint32_t);
	struct shk_question question = {
	    .claim = claim, .candidates = candidates, .n_ranked = 1, .ignores_reclaim = true};
	struct shk_decision decision;

	for (uint32_t i = 0; i < view->n_nodes; i++) {
		const struct shk_node *node = view->nodes[i];

		if (!shk_node_could_hold(node, claim) || !shk_fit_is_eligible(claim, node))
			continue;
		indexes[question.n] = i;
		candidates[question.n++] = (struct shk_candidate){node->base->facts->name, node};
	}
	shk_decide(view, &ahead->moment, &question, scratch, &decision);
	for (size_t i = 0; i < question.n; i++) {
		enum shk_reason reason = decision.verdicts[i].reason;

		if (reason != SHK_FITS && !shk_reason_is_curable(reason))
			continue;
		shk_node_set_add(&demand->wanted, indexes[i]);
		if (!is_own_limit(reason))
			shk_node_set_add(&demand->allowed, indexes[i]);
	}
}

static int64_t count_like_first(const struct shk_entry *entry)
{
	int64_t n = 1;

	for (size_t i = 1; i < entry->n_members; i++)
		n += shk_low_ceiling_counts(entry->members->claim, entry->members[i].claim);
	return n;
}

static struct demand *open_demand(struct shk_jobs_ahead *ahead, const struct shk_entry *entry,
				  struct shk_arena *scratch)
{
	const struct shk_view *view = ahead->view;
	const struct shk_claim *claim = entry->members->claim;
	const struct shk_tenant *subtenant = shk_pod_identify(view, claim->pod, scratch).subtenant;
	const char *payer =
	    subtenant && shk_subtenant_has_limits(subtenant) ? subtenant->name : entry->tenant;
	int64_t n = count_like_first(entry);
	const char *key = shk_arena_printf(scratch, "%s %lld %s", payer, (long long)n,
					   shk_pod_class_key(claim, false, scratch));
	struct shk_claim matched = *claim;
	struct demand *demand;
	uint32_t at;

	if (shk_map_find(&ahead->classes, key, &at))
		return ahead->demands[at];
	demand = SHK_NEW(ahead->arena, struct demand);
	*demand = (struct demand){.resources = &claim->resources,
				  .payer = shk_arena_strdup(ahead->arena, payer),
				  .wanted = shk_node_set_new(ahead->arena, view->n_nodes),
				  .allowed = shk_node_set_new(ahead->arena, view->n_nodes)};
	matched.matcher = shk_matcher_new_shared(scratch);
	if (!shk_low_ceiling_find(view, &matched, n, ahead->moment.now_s, scratch).unit)
		find_nodes(ahead, &matched, demand, scratch);
	ahead->work +=
	    view->n_nodes + DECISION_WORK + (size_t)shk_matcher_take_work(matched.matcher);
	ahead->demands[shk_map_number(&ahead->classes, shk_arena_strdup(ahead->arena, key))] =
	    demand;
	return demand;
}

static bool competes(const struct demand *earlier, const struct demand *own)
{
	const struct shk_node_set *nodes =
	    strcmp(earlier->payer, own->payer) == 0 ? &earlier->wanted : &earlier->allowed;
	bool shares_resource = false;

	for (size_t i = 0; i < own->resources->n; i++)
		shares_resource |=
		    shk_vector_get(earlier->resources, own->resources->items[i].resource) > 0;
	for (size_t i = 0; shares_resource && i < nodes->n_words; i++) {
		if (nodes->words[i] & own->wanted.words[i])
			return true;
	}
	return false;
}

/* Returns the entry's count, and adds its job for the entries behind it. */
static uint32_t read_entry(struct shk_jobs_ahead *ahead, const struct shk_entry *entry,
			   struct shk_arena *scratch)
{
	const struct shk_pod *pod = entry->members->pod;
	struct demand *demand;
	const char *name;
	uint32_t at;

	if (entry->state < SHK_ENTRY_BLOCKED || ahead->names.n == MOST_JOBS ||
	    ahead->work >= MOST_WORK)
		return NOT_COUNTED;
	demand = open_demand(ahead, entry, scratch);
	if (shk_node_set_count(&demand->wanted) == 0)
		return NOT_COUNTED;
	while (demand->n_compared < ahead->names.n)
		demand->n_rivals += competes(ahead->jobs[demand->n_compared++], demand);
	name = shk_arena_printf(scratch, "%s/%s", pod->namespace_, shk_pod_workload(pod, scratch));
	if (shk_map_find(&ahead->names, name, &at))
		return demand->n_rivals - competes(ahead->jobs[at], demand);
	ahead->jobs[shk_map_number(&ahead->names, shk_arena_strdup(ahead->arena, name))] = demand;
	return demand->n_rivals;
}

struct shk_jobs_ahead *shk_jobs_ahead_new(const struct shk_pending_plan *plan, int64_t now_s,
					  struct shk_arena *arena)
{
	struct shk_jobs_ahead *ahead = SHK_NEW(arena, struct shk_jobs_ahead);

	ahead->plan = plan;
	ahead->view = &plan->edition->view;
	ahead->moment.now_s = now_s;
	ahead->arena = arena;
	ahead->counts = SHK_NEW_ARRAY(arena, plan->n_entries, uint32_t);
	shk_map_init(&ahead->classes, arena, 0);
	shk_map_init(&ahead->names, arena, 0);
	return ahead;
}

bool shk_jobs_ahead_count(struct shk_jobs_ahead *ahead, const struct shk_entry *entry,
			  uint32_t *ret_n)
{
	struct shk_arena scratch = {0};

	for (; ahead->n_read < entry->position; ahead->n_read++) {
		ahead->counts[ahead->n_read] =
		    read_entry(ahead, ahead->plan->entries[ahead->n_read], &scratch);
		shk_arena_reset(&scratch);
	}
	shk_arena_fini(&scratch);
	if (ahead->counts[entry->position - 1] == NOT_COUNTED)
		return false;
	*ret_n = ahead->counts[entry->position - 1];
	return true;
}
