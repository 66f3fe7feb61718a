#include "reclaim.h"

#include <string.h>

#include "shikiri/core/draft.h"
#include "shikiri/core/fit.h"
#include "shikiri/core/victims.h"
#include "shikiri/mirror/cooldowns.h"

#define SOON_S           INT64_C(60)
#define MEMBERS_PER_LOOK 4    /* checking so many members of a victim's group costs one look */
#define STRIDE           7919 /* a prime, so that turns of several pods meet all nodes */

/* --- a round ---------------------------------------------------------------------------------- */

/* What a tenant may still have of this round. */
struct share {
	int64_t n_looks;    /* nodes searched for victims */
	int64_t n_verdicts; /* on nodes as they are */
	int64_t n_plans;
};

struct round {
	const struct shk_edition *edition;
	const struct shk_reclaim_env *env;
	struct shk_arena arena;
	struct shk_waiters waiters;
	struct share *shares;          /* by group */
	struct shk_draft draft;        /* the cluster as all earlier plans would leave it */
	struct shk_pod_list followers; /* Pending pods on the draft that have pod affinity */
	const struct shk_running_groups *groups;
	const struct shk_budget *const *budgets;
	size_t n_budgets;
	struct shk_reclaim_plan *plans;
	size_t n;
};

/* A pod for which somebody is evicted already has only to wait. */
static bool is_owed(void *context, const struct shk_pod *pod, const struct shk_waiting *waiting)
{
	const struct round *round = context;
	int64_t after_ms = round->edition->view.policy->reclaim_after_ms;

	(void)waiting;
	return !pod->never_preempts &&
	       (after_ms == 0 || round->env->moment->now_s - pod->created_s >= after_ms / 1000) &&
	       round->env->moment->now_s >= shk_edition_cooldown_end_s(round->edition, pod) &&
	       !shk_edition_nomination(round->edition, pod->uid) &&
	       !shk_reclaims_is_under_way(round->env->reclaims, pod->uid);
}

static void find_waiters(struct round *round)
{
	const struct shk_waiters_ask ask = {
	    .edition = round->edition,
	    .waitlist = round->env->waitlist,
	    .schedulers = round->env->schedulers,
	    .looker = SHK_LOOKER_RECLAIMER,
	    .now_s = round->env->moment->now_s,
	    .takes = is_owed,
	    .context = round,
	};

	shk_waiters_find(&ask, &round->arena, &round->waiters);
}

static void share_out(struct round *round)
{
	size_t n = round->waiters.n_groups;

	round->shares = SHK_NEW_ARRAY(&round->arena, n, struct share);
	for (size_t i = 0; i < n; i++)
		round->shares[i] = (struct share){
		    .n_looks = (int64_t)(SHK_RECLAIM_LOOKS / n),
		    .n_verdicts = (int64_t)(SHK_RECLAIM_VERDICTS / n),
		    .n_plans = n < SHK_RECLAIMS_AT_ONCE ? (int64_t)(SHK_RECLAIMS_AT_ONCE / n) : 1,
		};
}

/* A pod that takes long to terminate counts as running, and can be a victim like any other. */
static bool is_leaving(const struct round *round, const struct shk_pod *pod)
{
	const struct shk_alloc *alloc = shk_edition_holding(round->edition, pod->uid);

	return (pod->deleting && (alloc ? alloc->grace_s : pod->grace_s) <= SOON_S) ||
	       (alloc && shk_reclaims_evicts(round->env->reclaims, pod->uid));
}

static void note_follower(struct round *round, const struct shk_pod *pod)
{
	struct shk_pod_list *list = &round->followers;

	if (!pod->rules || pod->rules->affinity.n == 0)
		return;
	list->items =
	    shk_arena_grow(&round->arena, list->items, list->n, &list->cap, sizeof(void *));
	list->items[list->n++] = pod;
}

/* A pod that is being bound or is nominated. Its allocation or hold counts its devices already. */
static void expect(struct round *round, const struct shk_pod *pod)
{
	const struct shk_alloc *alloc = shk_edition_holding(round->edition, pod->uid);
	const char *node = alloc ? alloc->node : shk_edition_nomination(round->edition, pod->uid);

	if (!node && !pod->deleting && !shk_pod_is_ended(pod))
		node = pod->nominated_node; /* the edition follows only GPU pods */
	if (!node)
		return;
	shk_draft_add_pod(&round->draft, pod, node, NULL);
	note_follower(round, pod);
}

static void release_force_deleted(struct round *round)
{
	size_t n;
	const struct shk_alloc *const *allocs =
	    shk_edition_holdings(round->edition, &round->arena, &n);

	for (size_t i = 0; i < n; i++) {
		int64_t until_s = shk_edition_until(round->edition, allocs[i]->uid);
		bool ends_soon = until_s > 0 && until_s - round->env->moment->now_s <= SOON_S;

		if (!shk_edition_pod(round->edition, allocs[i]->uid) &&
		    (ends_soon || allocs[i]->grace_s <= SOON_S ||
		     shk_reclaims_evicts(round->env->reclaims, allocs[i]->uid)))
			shk_draft_release(&round->draft, allocs[i]);
	}
}

/* The cluster as it will soon be without further evictions. */
static void begin_draft(struct round *round)
{
	const struct shk_pod *const *pods = shk_edition_pods(round->edition, &round->arena);
	size_t n = round->edition->pods.n;

	shk_draft_begin(&round->draft, &round->edition->view, &round->arena);
	round->draft.pods = shk_pod_index_new(&round->draft.view, pods, n, &round->arena);
	release_force_deleted(round);
	for (size_t i = 0; i < n; i++) {
		if (!pods[i]->node_name)
			expect(round, pods[i]);
		else if (shk_pod_is_placed(pods[i]) && is_leaving(round, pods[i]))
			shk_draft_remove_pod(&round->draft, pods[i], pods[i]->node_name);
	}
	round->groups = shk_running_groups_new(round->draft.pods, &round->arena);
}

/* --- one pod ---------------------------------------------------------------------------------- */

struct search {
	struct round *round;
	const struct shk_waiter *waiter;
	struct shk_arena arena; /* verdicts on thousands of nodes, each time */
	struct shk_peers *peers;
	bool only_terminating; /* may be victims */
	struct shk_candidate *candidates;
	size_t n;
};

/* What the scheduler would say of each node, as far as we see it. */
static void list_candidates(struct search *search)
{
	const struct shk_view *view = &search->round->draft.view;
	const struct shk_pod *pod = &search->waiter->pod->pod;
	const struct shk_reclaim_env *env = search->round->env;

	search->candidates = SHK_NEW_ARRAY(&search->arena, view->n_nodes, struct shk_candidate);
	for (size_t i = 0; i < view->n_nodes; i++) {
		const struct shk_node_facts *facts = view->nodes[i]->base->facts;

		if (shk_placement_suits(pod->placement, facts) &&
		    shk_running_group_is_whole_with(search->round->groups, pod, view->nodes[i]) &&
		    !shk_reclaims_bars(env->reclaims, pod->uid, facts->name, env->now_ms))
			search->candidates[search->n++] =
			    (struct shk_candidate){facts->name, view->nodes[i]};
	}
}

/* Evicting it could keep a pod out for which others were evicted. */
static bool is_followed(const struct round *round, const struct shk_pod *pod)
{
	for (size_t i = 0; i < round->followers.n; i++) {
		if (shk_pod_needs_peer(&round->draft.view, round->followers.items[i], pod))
			return true;
	}
	return false;
}

/* kube-scheduler calls filter only with nodes that pass its own checks, such as those of volumes.
 */
static bool was_offered(const struct search *search, const char *node)
{
	const struct shk_edition *edition = search->round->edition;

	return shk_node_set_has(&search->waiter->waiting.nodes,
				edition->directory->slots[shk_edition_node_index(edition, node)]);
}

static bool may_evict(const struct search *search, const struct shk_pod *pod)
{
	const struct shk_reclaim_env *env = search->round->env;

	return pod->node_name && (pod->deleting || !search->only_terminating) &&
	       !is_followed(search->round, pod) &&
	       (pod->deleting || !shk_pods_share_group(pod, &search->waiter->pod->pod)) &&
	       !shk_reclaims_spares(env->reclaims, pod->uid, env->now_ms);
}

/* Accepts NULL. Charges the tenant's share for the work. */
static bool may_evict_group(const struct search *search, const struct shk_running_group *group)
{
	for (size_t i = 0; group && i < group->n; i++) {
		if (i % MEMBERS_PER_LOOK == MEMBERS_PER_LOOK - 1)
			search->round->shares[search->waiter->group].n_looks--;
		if (!may_evict(search, group->members[i].pod))
			return false;
	}
	return true;
}

/* Whom to ask for the place of each holder on the node. */
static struct shk_site site_of(struct search *search, const struct shk_node *node)
{
	struct shk_occupant *pods =
	    SHK_NEW_ARRAY(&search->arena, node->n_residents, struct shk_occupant);
	struct shk_site site = {.node = node, .pods = pods};
	const struct shk_reclaim_env *env = search->round->env;

	site.need = shk_node_lacks(node, &search->waiter->pod->pod.load);
	for (size_t i = 0; i < node->n_residents; i++) {
		const struct shk_alloc *alloc = node->residents[i].alloc;
		const struct shk_pod_object *pod =
		    shk_edition_pod(search->round->edition, alloc->uid);
		const struct shk_running_group *group =
		    pod ? shk_running_group_of(search->round->groups, &pod->pod) : NULL;

		/* Not one whom an earlier plan puts here. */
		if (pod && may_evict(search, &pod->pod) && may_evict_group(search, group))
			pods[site.n++] = (struct shk_occupant){
			    .pod = &pod->pod,
			    .alloc = alloc,
			    .is_idle =
				!group && shk_idle_is_reclaimable(&env->idle, alloc, env->now_ms)};
	}
	return site;
}

/* Where not all can be searched in one round, each begins somewhere else. */
static size_t first_look(const struct search *search, int64_t n_looks)
{
	return (size_t)n_looks >= search->n ? 0 : search->round->env->round * STRIDE % search->n;
}

static struct shk_need_ask need_of(const struct search *search)
{
	const struct round *round = search->round;

	return (struct shk_need_ask){
	    .view = &round->draft.view,
	    .moment = round->env->moment,
	    .claim = &search->waiter->claim,
	    .peers = search->peers,
	    .groups = round->groups,
	    .budgets = round->budgets,
	    .n_budgets = round->n_budgets,
	    .takes_back = true,
	    .only_lent =
		shk_priority_preempts_nothing(&round->draft.view, search->waiter->claim.priority),
	};
}

/* The node where it costs least, or NULL. */
static const struct shk_node *find_place(struct search *search, const struct shk_decision *decision,
					 struct shk_evictions *ret_evictions)
{
	const struct shk_need_ask ask = need_of(search);
	struct shk_urgent *urgent = shk_urgent_new(&ask, &search->arena);
	struct share *share = &search->round->shares[search->waiter->group];
	size_t first = first_look(search, share->n_looks);
	bool needs_offer = shk_fit_unevaluated(ask.view, ask.claim->pod) != NULL;
	const struct shk_node *best = NULL;

	for (size_t i = 0; i < search->n && share->n_looks > 0; i++) {
		size_t at = (first + i) % search->n;
		struct shk_evictions evictions;
		struct shk_site site;

		if (!shk_reason_is_curable(decision->verdicts[at].reason) ||
		    (needs_offer && !was_offered(search, search->candidates[at].name)))
			continue;
		site = site_of(search, search->candidates[at].node);
		if (site.n == 0 && search->only_terminating)
			continue;
		share->n_looks--;
		if (!shk_urgent_clear(urgent, &site, &evictions) || evictions.n_protected > 0 ||
		    (best && shk_evictions_compare(&evictions, ret_evictions) >= 0))
			continue;
		best = site.node;
		*ret_evictions = evictions;
	}
	return best;
}

/* Waiting for pods that terminate slowly costs no running pod. */
static const struct shk_node *find_cheapest(struct search *search,
					    const struct shk_decision *decision,
					    struct shk_evictions *ret_evictions)
{
	const struct shk_node *node;

	search->only_terminating = true;
	node = find_place(search, decision, ret_evictions);
	search->only_terminating = false;
	return node ? node : find_place(search, decision, ret_evictions);
}

/* --- a plan ----------------------------------------------------------------------------------- */

struct victims {
	struct shk_reclaim_victim *items;
	size_t n;
	struct shk_map uids;
};

/* Takes the pod off the draft, unless it is a victim already. */
static void add_victim(struct round *round, struct victims *victims,
		       const struct shk_running_member *victim, enum shk_toll why)
{
	const struct shk_alloc *alloc = victim->alloc;

	if (!shk_map_add(&victims->uids, alloc->uid, 0))
		return;
	victims->items[victims->n++] = (struct shk_reclaim_victim){
	    .uid = alloc->uid,
	    .namespace_ = alloc->namespace_,
	    .name = alloc->name,
	    .tenant = alloc->tenant,
	    .why = why,
	    .grace_s = alloc->grace_s,
	    .is_grouped = shk_running_group_of(round->groups, victim->pod) != NULL,
	};
	shk_draft_remove_pod(&round->draft, victim->pod, alloc->node);
}

/* The victims on the node, then the other members of their groups. */
static struct victims remove_victims(struct round *round, const struct shk_evictions *evictions,
				     int64_t priority)
{
	struct victims victims = {.items = SHK_NEW_ARRAY(&round->arena,
							 evictions->n + evictions->n_grouped,
							 struct shk_reclaim_victim)};

	shk_map_init(&victims.uids, &round->arena, 0);
	for (size_t i = 0; i < evictions->n; i++) {
		const struct shk_occupant *who = evictions->items[i].who;

		add_victim(round, &victims, &(struct shk_running_member){who->pod, who->alloc},
			   evictions->items[i].toll);
	}
	for (size_t i = 0; i < evictions->n; i++) {
		const struct shk_running_group *group = evictions->items[i].group;

		for (size_t k = 0; group && k < group->n; k++)
			add_victim(round, &victims, &group->members[k],
				   group->members[k].alloc->priority < priority
				       ? SHK_TOLL_CHEAPER
				       : SHK_TOLL_BORROWED);
	}
	return victims;
}

static void note_plan(struct round *round, const struct shk_waiter *waiter,
		      const struct shk_node *node, const struct shk_evictions *evictions)
{
	const struct shk_pod *pod = &waiter->pod->pod;
	const struct victims victims = remove_victims(round, evictions, waiter->claim.priority);

	round->plans[round->n++] = (struct shk_reclaim_plan){
	    .uid = pod->uid,
	    .namespace_ = pod->namespace_,
	    .name = pod->name,
	    .tenant = waiter->group_name,
	    .node = node->base->facts->name,
	    .victims = victims.items,
	    .n_victims = victims.n,
	    .since_s = round->env->moment->now_s,
	};
}

/* Later pods see the place taken. */
static void place(struct round *round, const struct shk_waiter *waiter, const char *node)
{
	struct shk_candidate candidate = {.name = node};
	struct shk_question question = {.claim = &waiter->claim, .candidates = &candidate, .n = 1};
	struct shk_decision decision;

	candidate.node = shk_view_node(&round->draft.view, node);
	shk_decide(&round->draft.view, round->env->moment, &question, &round->arena, &decision);
	if (decision.n_feasible == 0)
		return;
	(void)shk_draft_place(&round->draft, &question, &decision, 0, round->env->moment->now_s);
	note_follower(round, &waiter->pod->pod);
}

/* Who would pass with nobody gone has only to be bound. */
static bool passes(const struct search *search, const struct shk_decision *decision)
{
	for (size_t i = 0; i < search->n; i++) {
		if (decision->verdicts[i].reason == SHK_FITS &&
		    shk_node_has_room(search->candidates[i].node, &search->waiter->pod->pod.load) &&
		    shk_peers_admit(search->peers, search->candidates[i].node))
			return true;
	}
	return false;
}

static void look_at(struct round *round, const struct shk_waiter *waiter)
{
	struct search search = {.round = round, .waiter = waiter};
	struct shk_question question = {.claim = &waiter->claim, .n_ranked = 1};
	struct shk_evictions evictions;
	struct shk_decision decision;
	const struct shk_node *node;

	if (waiter->claim.is_choosy) /* others would go for devices that it may not take */
		return;
	if (!shk_running_group_is_whole_with(round->groups, &waiter->pod->pod, NULL))
		return;
	shk_arena_init(&search.arena, 0);
	search.peers = shk_peers_new(round->draft.pods, &waiter->pod->pod, &search.arena);
	list_candidates(&search);
	question.peers = search.peers;
	question.candidates = search.candidates;
	question.n = search.n;
	shk_decide(&round->draft.view, round->env->moment, &question, &search.arena, &decision);
	node = passes(&search, &decision) ? NULL : find_cheapest(&search, &decision, &evictions);
	if (node) {
		round->shares[waiter->group].n_plans--;
		note_plan(round, waiter, node, &evictions);
		place(round, waiter, node->base->facts->name);
	}
	shk_arena_fini(&search.arena);
}

void shk_reclaim_round(const struct shk_edition *edition, const struct shk_reclaim_env *env)
{
	struct round round = {.edition = edition, .env = env};

	shk_arena_init(&round.arena, 0);
	find_waiters(&round);
	share_out(&round);
	if (round.waiters.n > 0) {
		round.budgets = shk_edition_budgets(edition, &round.arena, &round.n_budgets);
		round.plans =
		    SHK_NEW_ARRAY(&round.arena, SHK_RECLAIMS_AT_ONCE, struct shk_reclaim_plan);
		begin_draft(&round);
	}
	for (size_t i = 0; i < round.waiters.n && round.n < SHK_RECLAIMS_AT_ONCE; i++) {
		const struct shk_waiter *waiter = &round.waiters.items[i];
		struct share *share = &round.shares[waiter->group];

		if (share->n_looks <= 0 || share->n_verdicts <= 0 || share->n_plans <= 0)
			continue;
		share->n_verdicts -= (int64_t)edition->view.n_nodes +
				     shk_peers_cost(round.draft.pods, &waiter->pod->pod);
		shk_waitlist_looked(env->waitlist, waiter->pod->pod.uid, SHK_LOOKER_RECLAIMER,
				    env->round);
		look_at(&round, waiter);
	}
	shk_reclaims_plan(env->reclaims, round.plans, round.n, env->now_ms);
	shk_arena_fini(&round.arena);
}
