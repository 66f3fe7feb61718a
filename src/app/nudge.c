#include "nudge.h"

#include <stdlib.h>
#include <string.h>

#include "shikiri/base/hash.h"
#include "shikiri/base/metrics.h"
#include "shikiri/core/draft.h"

/* --- who waits ------------------------------------------------------------------------------- */

/* What a tenant may still have of this round, and the cluster as its pods would leave it: those of
 * others may never come. */
struct share {
	int64_t n_touches;
	int64_t n_looks;
	struct shk_draft *draft; /* NULL: as it is */
};

struct placed {
	const struct shk_pod *pod;
	const struct shk_alloc *alloc;
};

struct round {
	const struct shk_edition *edition;
	const struct shk_nudge_env *env;
	struct shk_arena arena;
	struct shk_waiters waiters;
	size_t n_left;          /* for the next round */
	struct share *shares;   /* by group */
	uint64_t *since;        /* by node: when its scheduler saw it change last */
	struct shk_map refused; /* classes */
	struct placed placed[SHK_NUDGES_AT_ONCE];
	size_t n_placed;
	struct shk_draft *ahead; /* the cluster with those of a higher priority in it; NULL: none */
	size_t n_ahead;          /* of the placed ones */
	size_t n_touched;
};

/* The scheduler is at work and has not tried this pod yet, so the pod is in its active queue. A
 * nudge would cost a write and could conflict with the Binding. */
static bool is_queued(const struct round *round, const struct shk_pod *pod,
		      const struct shk_waiting *waiting)
{
	return !waiting->was_asked_about && !pod->scheduler_says &&
	       shk_schedulers_are_busy(round->env->schedulers);
}

/* A pod that was woken in vain is woken less often. */
static bool may_touch(void *context, const struct shk_pod *pod, const struct shk_waiting *waiting)
{
	struct round *round = context;
	unsigned doublings =
	    waiting->n_nudges < SHK_NUDGE_DOUBLINGS ? waiting->n_nudges : SHK_NUDGE_DOUBLINGS;

	if (waiting->nudged_change == round->edition->loosened)
		return false;
	if (!is_queued(round, pod, waiting) &&
	    (waiting->n_nudges == 0 ||
	     round->env->now_ms - waiting->nudged_ms >= SHK_NUDGE_AGAIN_MS << (doublings - 1)))
		return true;
	round->n_left++;
	return false;
}

static void find_waiters(struct round *round)
{
	const struct shk_waiters_ask ask = {
	    .edition = round->edition,
	    .waitlist = round->env->waitlist,
	    .schedulers = round->env->schedulers,
	    .looker = SHK_LOOKER_NUDGER,
	    .now_s = round->env->moment->now_s,
	    .takes = may_touch,
	    .context = round,
	};

	shk_waiters_find(&ask, &round->arena, &round->waiters);
	round->n_left += round->waiters.n_later;
}

static void share_out(struct round *round)
{
	size_t n = round->waiters.n_groups;

	round->shares = SHK_NEW_ARRAY(&round->arena, n, struct share);
	for (size_t i = 0; i < n; i++) {
		round->shares[i].n_touches = (int64_t)((SHK_NUDGES_AT_ONCE + n - 1) / n);
		round->shares[i].n_looks = (int64_t)(SHK_LOOKS_AT_ONCE / n);
	}
}

/* --- where it may go -------------------------------------------------------------------------- */

static void list_changes(struct round *round)
{
	size_t n = round->edition->directory->n;

	round->since = SHK_NEW_ARRAY(&round->arena, n, uint64_t);
	for (size_t i = 0; i < n; i++)
		round->since[i] = shk_edition_node(round->edition, i)->base->facts->since;
}

/* Selectors, taints and volumes are the scheduler's: the nodes that it asked about, those that it
 * hasn't seen as they are now, and all when it never asked. */
static struct shk_node_set nodes_for(struct round *round, const struct shk_waiting *waiting)
{
	const struct shk_directory *directory = round->edition->directory;
	struct shk_node_set set = shk_node_set_new(&round->arena, directory->n_slots);

	for (size_t i = 0; i < directory->n; i++) {
		uint32_t slot = directory->slots[i];

		if (!waiting->was_asked_about || shk_node_set_has(&waiting->nodes, slot) ||
		    round->since[i] > waiting->change)
			shk_node_set_add(&set, slot);
	}
	return set;
}

static struct shk_candidate *list_candidates(const struct round *round, const struct shk_view *view,
					     const struct shk_node_set *set,
					     struct shk_arena *arena, size_t *ret_n)
{
	const struct shk_directory *directory = round->edition->directory;
	struct shk_candidate *candidates = SHK_NEW_ARRAY(arena, directory->n, struct shk_candidate);
	size_t n = 0;

	for (size_t i = 0; i < directory->n; i++) {
		if (shk_node_set_has(set, directory->slots[i]))
			candidates[n++] = (struct shk_candidate){.name = directory->names[i],
								 .node = view->nodes[i]};
	}
	*ret_n = n;
	return candidates;
}

/* Pods that differ in nothing that a decision looks at share their refusals: what is placed within
 * a round only takes room away. */
static const char *class_of(const struct shk_waiter *waiter, const struct shk_node_set *nodes,
			    struct shk_arena *arena)
{
	const struct shk_pod *pod = &waiter->pod->pod;
	const struct shk_claim *claim = &waiter->claim;
	char set[SHK_SHA256_HEX];
	struct shk_buf key = {0};
	const char *kept;

	shk_sha256_hex(nodes->words, nodes->n_words * sizeof *nodes->words, set);
	shk_buf_printf(&key, "%s|%s|%lld|%d|%d|%d", set, pod->namespace_,
		       (long long)claim->priority, (int)pod->isolation, pod->accept_shared,
		       claim->valid);
	for (size_t i = 0; i < claim->resources.n; i++)
		shk_buf_printf(&key, "|%s=%lld/%lld", claim->resources.items[i].resource,
			       (long long)claim->resources.items[i].count,
			       (long long)claim->terms[i].in_container);
	if (claim->bad_name)
		shk_buf_printf(&key, "|%s", claim->bad_name);
	if (pod->n_claims > 0) /* too much depends on them */
		shk_buf_printf(&key, "|%s", pod->uid);
	kept = shk_arena_strdup(arena, key.data);
	shk_buf_fini(&key);
	return kept;
}

/* --- a round --------------------------------------------------------------------------------- */

/* false: nothing more can be sent just now. */
static bool touch(struct round *round, const struct shk_waiter *waiter)
{
	const struct shk_pod *pod = &waiter->pod->pod;
	uint64_t change = round->edition->loosened;
	const struct shk_kube_request request = {
	    .verb = SHK_KUBE_TOUCH_POD,
	    .namespace_ = pod->namespace_,
	    .name = pod->name,
	    .uid = pod->uid,
	    .reason = "MayPass",
	    .message =
		shk_arena_printf(&round->arena, "the pod may fit now: retry scheduling (%llu.%lld)",
				 (unsigned long long)change, (long long)round->env->now_ms),
	    .deadline_ms = round->env->now_ms + 5000,
	};

	if (!round->env->touch(round->env->context, &request))
		return false;
	shk_waitlist_nudged(round->env->waitlist, pod->uid, waiter->group_name, change,
			    round->env->now_ms);
	shk_metric_count(SHK_C_NUDGES, 0);
	round->shares[waiter->group].n_touches--;
	round->n_touched++;
	return true;
}

static void place(struct round *round, const struct shk_waiter *waiter,
		  const struct shk_candidate *candidates, const struct shk_decision *decision)
{
	struct share *share = &round->shares[waiter->group];
	const struct shk_question question = {.claim = &waiter->claim, .candidates = candidates};

	if (!share->draft) {
		share->draft = SHK_NEW(&round->arena, struct shk_draft);
		shk_draft_begin(share->draft, &round->edition->view, &round->arena);
	}
	round->placed[round->n_placed++] = (struct placed){
	    &waiter->pod->pod, shk_draft_place(share->draft, &question, decision,
					       decision->order[0], round->env->moment->now_s)};
}

/* The candidates of a decision that lets the pod pass; NULL: none does. */
static const struct shk_candidate *find_place(struct round *round, const struct shk_waiter *waiter,
					      const struct shk_node_set *nodes,
					      const struct shk_view *view,
					      struct shk_arena *scratch,
					      struct shk_decision *ret_decision)
{
	struct shk_question question = {.claim = &waiter->claim, .n_ranked = 1};

	shk_edition_bars(round->edition, waiter->pod->pod.uid, &question);
	question.candidates = list_candidates(round, view, nodes, scratch, &question.n);
	round->shares[waiter->group].n_looks -= (int64_t)question.n;
	shk_decide(view, round->env->moment, &question, scratch, ret_decision);
	return ret_decision->n_feasible > 0 ? question.candidates : NULL;
}

/* Two that are woken at once may come in any order, and who comes first has the place. So it is
 * left for a round to those of a higher priority, whosever they are; only once, as they may never
 * come. NULL: there are none. */
static const struct shk_view *view_behind(struct round *round, const struct shk_waiter *waiter)
{
	if (waiter->waiting.gave_way)
		return NULL;
	while (round->n_ahead < round->n_placed &&
	       round->placed[round->n_ahead].alloc->priority > waiter->claim.priority) {
		const struct placed *placed = &round->placed[round->n_ahead++];

		if (!round->ahead) {
			round->ahead = SHK_NEW(&round->arena, struct shk_draft);
			shk_draft_begin(round->ahead, &round->edition->view, &round->arena);
		}
		shk_draft_add_pod(round->ahead, placed->pod, placed->alloc->node, placed->alloc);
	}
	return round->ahead ? &round->ahead->view : NULL;
}

enum outcome { REFUSED, PASSES, GIVES_WAY };

/* Decides on the tenant's draft; a pod that passes is placed there. */
static enum outcome decide(struct round *round, const struct shk_waiter *waiter,
			   const struct shk_node_set *nodes)
{
	const struct shk_draft *draft = round->shares[waiter->group].draft;
	const struct shk_view *view = draft ? &draft->view : &round->edition->view;
	const struct shk_view *behind = view_behind(round, waiter);
	const struct shk_candidate *candidates;
	enum outcome outcome = PASSES;
	struct shk_decision decision;
	struct shk_decision later;
	struct shk_arena scratch; /* verdicts on thousands of nodes, each time */

	shk_arena_init(&scratch, 0);
	candidates = find_place(round, waiter, nodes, view, &scratch, &decision);
	if (!candidates)
		outcome = REFUSED;
	else if (behind && !find_place(round, waiter, nodes, behind, &scratch, &later))
		outcome = GIVES_WAY;
	else
		place(round, waiter, candidates, &decision);
	shk_arena_fini(&scratch);
	return outcome;
}

static void look_at_all(struct round *round)
{
	for (size_t i = 0; i < round->waiters.n && round->n_placed < SHK_NUDGES_AT_ONCE; i++) {
		const struct shk_waiter *waiter = &round->waiters.items[i];
		const struct share *share = &round->shares[waiter->group];
		struct shk_node_set nodes;
		const char *class_;

		if (share->n_touches <= 0 || share->n_looks <= 0) {
			round->n_left++;
			continue;
		}
		nodes = nodes_for(round, &waiter->waiting);
		class_ = class_of(waiter, &nodes, &round->arena);
		shk_waitlist_looked(round->env->waitlist, waiter->pod->pod.uid, SHK_LOOKER_NUDGER,
				    round->env->round);
		if (shk_map_find(&round->refused, class_, NULL))
			continue;
		switch (decide(round, waiter, &nodes)) {
		case REFUSED:
			(void)shk_map_add(&round->refused, class_, 0); /* it wasn't there */
			break;
		case GIVES_WAY:
			shk_waitlist_gave_way(round->env->waitlist, waiter->pod->pod.uid,
					      waiter->group_name);
			round->n_left++;
			break;
		case PASSES:
			if (!touch(round, waiter))
				return;
			break;
		}
	}
}

size_t shk_nudge_round(const struct shk_edition *edition, const struct shk_nudge_env *env)
{
	const struct shk_view *view = &edition->view;
	struct round round = {.edition = edition, .env = env};

	if (view->not_ready)
		return 0;
	shk_arena_init(&round.arena, (size_t)64 << 10);
	find_waiters(&round);
	if (round.waiters.n > 0) {
		share_out(&round);
		list_changes(&round);
		shk_map_init(&round.refused, &round.arena, 0);
		look_at_all(&round);
	}
	shk_arena_fini(&round.arena);
	return round.n_touched + round.n_left;
}
