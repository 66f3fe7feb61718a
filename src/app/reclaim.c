#include "reclaim.h"

#include <stdlib.h>
#include <string.h>

#include "shikiri/core/draft.h"
#include "shikiri/core/fit.h"
#include "shikiri/core/pod_group.h"
#include "shikiri/core/victims.h"
#include "shikiri/mirror/cooldowns.h"

#define SOON_S           INT64_C(60)
#define NEW_S            INT64_C(5) /* kube-scheduler may not have tried a younger pod yet */
#define MEMBERS_PER_LOOK 4    /* checking so many members of a victim's group costs one look */
#define STRIDE           7919 /* a prime, so that turns of several pods meet all nodes */

/* --- a round ---------------------------------------------------------------------------------- */

/* What a tenant may still have of this round. */
struct share {
	int64_t n_looks;    /* nodes searched for victims */
	int64_t n_verdicts; /* on nodes as they are */
	int64_t n_plans;
	size_t n_entries; /* for which pods may be evicted */
	size_t n_seen;    /* of these */
	const char *tenant;
};

/* A member of an entry, as the round's edition has it. */
struct waiter {
	const struct shk_pod *pod;
	struct share *share;
	struct shk_claim claim;
	struct shk_waiting waiting;
};

struct round {
	const struct shk_edition *edition;
	const struct shk_reclaim_env *env;
	struct shk_arena arena;
	struct shk_map tenants; /* name -> index into shares */
	struct share *shares;
	struct share **share_of;       /* by entry; NULL: no pod is evicted for it */
	struct shk_draft draft;        /* the cluster as all earlier plans would leave it */
	struct shk_pod_list followers; /* Pending pods on the draft that have pod affinity */
	const struct shk_running_groups *groups;
	const struct shk_budget *const *budgets;
	size_t n_budgets;
	struct shk_reclaim_plan *plans;
	size_t n;
};

/* A pod for which somebody is evicted already has only to wait. */
static bool may_reclaim(const struct round *round, const struct shk_pod *pod)
{
	int64_t after_ms = round->edition->view.policy->reclaim_after_ms;

	return !pod->never_preempts &&
	       (after_ms == 0 || round->env->moment->now_s - pod->created_s >= after_ms / 1000) &&
	       round->env->moment->now_s >= shk_edition_cooldown_end_s(round->edition, pod) &&
	       !shk_edition_nomination(round->edition, pod->uid) &&
	       !shk_reclaims_is_under_way(round->env->reclaims, pod->uid);
}

/* NULL if the pod has stopped waiting since the queue was planned. */
static const struct shk_pod *find_pending(const struct round *round, const char *uid)
{
	const struct shk_pod_object *object = shk_edition_pod(round->edition, uid);

	return object && shk_pod_object_waits(object, &round->edition->view) &&
		       !shk_edition_alloc(round->edition, uid)
		   ? &object->pod
		   : NULL;
}

static bool is_new(struct round *round, const struct shk_pod *pod)
{
	int64_t age_s = round->env->moment->now_s - pod->created_s;
	struct shk_waiting waiting;

	if (age_s < 0 || age_s >= NEW_S)
		return false;
	shk_waitlist_get(round->env->waitlist, pod->uid, &round->arena, &waiting);
	return !waiting.was_asked_about;
}

static bool may_get_plan(struct round *round, const struct shk_entry *entry)
{
	if (entry->state == SHK_ENTRY_INCOMPLETE || entry->state == SHK_ENTRY_INVALID)
		return false;
	for (size_t i = 0; i < entry->n_members; i++) {
		const struct shk_pod *pod = find_pending(round, entry->members[i].pod->uid);

		if (!pod || is_new(round, pod) || !may_reclaim(round, pod))
			return false;
	}
	return true;
}

/* NULL if the pod belongs to no tenant. */
static struct share *join_share(struct round *round, const struct shk_pod *pod)
{
	const struct shk_view *view = &round->edition->view;
	const struct shk_identity identity = shk_tenancy_identify(
	    view->tenancy, view->policy, pod->namespace_, pod->uid, &round->arena);
	const char *tenant = shk_waitlist_group(&identity);
	uint32_t at = (uint32_t)round->tenants.n;

	if (identity.reason != SHK_FITS)
		return NULL;
	if (!shk_map_add(&round->tenants, tenant, at))
		(void)shk_map_find(&round->tenants, tenant, &at);
	round->shares[at].tenant = tenant;
	round->shares[at].n_entries++;
	return &round->shares[at];
}

static void add_half(const struct round *round, struct share *share)
{
	share->n_looks += (int64_t)(SHK_RECLAIM_LOOKS / 2 / round->tenants.n);
	share->n_verdicts += (int64_t)(SHK_RECLAIM_VERDICTS / 2 / round->tenants.n);
}

static void share_out(struct round *round)
{
	const struct shk_pending_plan *queue = round->env->queue;

	shk_map_init(&round->tenants, &round->arena, 0);
	round->shares = SHK_NEW_ARRAY(&round->arena, queue->n_entries, struct share);
	round->share_of = SHK_NEW_ARRAY(&round->arena, queue->n_entries, struct share *);
	for (size_t i = 0; i < queue->n_entries; i++) {
		if (may_get_plan(round, queue->entries[i]))
			round->share_of[i] = join_share(round, queue->entries[i]->members->pod);
	}
	for (size_t i = 0, n = round->tenants.n; i < n; i++) {
		round->shares[i].n_plans =
		    n < SHK_RECLAIMS_AT_ONCE ? (int64_t)(SHK_RECLAIMS_AT_ONCE / n) : 1;
		add_half(round, &round->shares[i]);
	}
}

/* Half of a share goes to the tenant's first entries. The other half starts at another entry in
 * each round, so that entries without a plan cannot hide those behind them for ever. */
static bool has_share_left(const struct round *round, struct share *share)
{
	if (share->n_seen++ == round->env->round * STRIDE % share->n_entries)
		add_half(round, share);
	return share->n_looks > 0 && share->n_verdicts > 0 && share->n_plans > 0;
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
	const struct waiter *waiter;
	struct shk_arena arena; /* verdicts on thousands of nodes, each time */
	struct shk_peers *peers;
	const uint32_t *domains; /* by node; NULL: every node will do */
	uint32_t domain;
	bool is_in_set;
	bool only_terminating; /* may be victims */
	bool has_met_group;    /* among the possible victims */
	bool splits_groups;
	struct shk_candidate *candidates;
	size_t n;
};

/* What the scheduler would say of each node, as far as we see it. */
static void list_candidates(struct search *search)
{
	const struct shk_view *view = &search->round->draft.view;
	const struct shk_pod *pod = search->waiter->pod;
	const struct shk_reclaim_env *env = search->round->env;

	search->candidates = SHK_NEW_ARRAY(&search->arena, view->n_nodes, struct shk_candidate);
	for (size_t i = 0; i < view->n_nodes; i++) {
		const struct shk_node_facts *facts = view->nodes[i]->base->facts;

		if (shk_placement_suits(pod->placement, facts) &&
		    (!search->domains || search->domains[i] == search->domain) &&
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
	       (pod->deleting || !shk_pods_share_group(pod, search->waiter->pod)) &&
	       !shk_reclaims_spares(env->reclaims, pod->uid, env->now_ms);
}

/* Accepts NULL. Charges the tenant's share for the work. */
static bool may_evict_group(const struct search *search, const struct shk_running_group *group)
{
	for (size_t i = 0; group && i < group->n; i++) {
		if (i % MEMBERS_PER_LOOK == MEMBERS_PER_LOOK - 1)
			search->waiter->share->n_looks--;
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

	site.need = shk_node_lacks(node, &search->waiter->pod->load);
	for (size_t i = 0; i < node->n_residents; i++) {
		const struct shk_alloc *alloc = node->residents[i].alloc;
		const struct shk_pod_object *pod =
		    shk_edition_pod(search->round->edition, alloc->uid);
		const struct shk_running_group *group =
		    pod ? shk_running_group_of(search->round->groups, &pod->pod) : NULL;

		search->has_met_group |= group != NULL;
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
	    .splits_groups = search->splits_groups,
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
	struct share *share = search->waiter->share;
	size_t first = first_look(search, share->n_looks);
	bool needs_offer = shk_fit_unevaluated(ask.view, ask.claim->pod) != NULL;
	const struct shk_node *best = NULL;

	for (size_t i = 0; i < search->n && share->n_looks > 0; i++) {
		size_t at = (first + i) % search->n;
		struct shk_evictions evictions;
		struct shk_site site;

		if ((!shk_reason_is_curable(decision->verdicts[at].reason) &&
		     decision->verdicts[at].reason != SHK_REASON_INSUFFICIENT_RESOURCES) ||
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

/* Waiting for pods that terminate slowly costs no running pod. Evicting part of a group is
 * the last resort. */
static const struct shk_node *find_cheapest(struct search *search,
					    const struct shk_decision *decision,
					    struct shk_evictions *ret_evictions)
{
	const struct shk_node *node;

	search->only_terminating = true;
	node = find_place(search, decision, ret_evictions);
	search->only_terminating = false;
	if (!node)
		node = find_place(search, decision, ret_evictions);
	search->splits_groups = !node && search->has_met_group;
	return search->splits_groups ? find_place(search, decision, ret_evictions) : node;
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

static void note_plan(struct round *round, const struct waiter *waiter, const struct shk_node *node,
		      const struct shk_evictions *evictions)
{
	const struct shk_pod *pod = waiter->pod;
	const struct victims victims = remove_victims(round, evictions, waiter->claim.priority);

	round->plans[round->n++] = (struct shk_reclaim_plan){
	    .uid = pod->uid,
	    .namespace_ = pod->namespace_,
	    .name = pod->name,
	    .tenant = waiter->share->tenant,
	    .node = node->base->facts->name,
	    .victims = victims.items,
	    .n_victims = victims.n,
	    .since_s = round->env->moment->now_s,
	};
}

/* Later pods see the place taken. NULL: the pod does not fit. */
static const struct shk_alloc *place(struct round *round, const struct waiter *waiter,
				     const char *node)
{
	struct shk_candidate candidate = {.name = node};
	struct shk_question question = {.claim = &waiter->claim, .candidates = &candidate, .n = 1};
	struct shk_decision decision;

	candidate.node = shk_view_node(&round->draft.view, node);
	shk_decide(&round->draft.view, round->env->moment, &question, &round->arena, &decision);
	if (decision.n_feasible == 0)
		return NULL;
	note_follower(round, waiter->pod);
	return shk_draft_place(&round->draft, &question, &decision, 0, round->env->moment->now_s);
}

/* A node that takes the pod with nobody gone, or NULL. */
static const struct shk_node *find_free(const struct search *search,
					const struct shk_decision *decision)
{
	for (size_t i = 0; i < search->n; i++) {
		if (decision->verdicts[i].reason == SHK_FITS &&
		    shk_node_has_room(search->candidates[i].node, &search->waiter->pod->load) &&
		    shk_peers_admit(search->peers, search->candidates[i].node))
			return search->candidates[i].node;
	}
	return NULL;
}

/* Adds a plan if one helps. In a set, a pod that fits already gets one without victims. Returns the
 * pod's allocation on the draft, or NULL. */
static const struct shk_alloc *plan_pod(struct search search)
{
	struct round *round = search.round;
	const struct waiter *waiter = search.waiter;
	struct shk_question question = {.claim = &waiter->claim, .n_ranked = 1};
	struct shk_evictions evictions = {0};
	const struct shk_alloc *alloc = NULL;
	struct shk_decision decision;
	const struct shk_node *node;

	if (waiter->claim.is_choosy) /* others would go for devices that it may not take */
		return NULL;
	shk_arena_init(&search.arena, 0);
	search.peers = shk_peers_new(round->draft.pods, waiter->pod, &search.arena);
	list_candidates(&search);
	question.peers = search.peers;
	question.candidates = search.candidates;
	question.n = search.n;
	shk_decide(&round->draft.view, round->env->moment, &question, &search.arena, &decision);
	node = find_free(&search, &decision);
	if (!node)
		node = find_cheapest(&search, &decision, &evictions);
	if (node && (evictions.n > 0 || search.is_in_set)) {
		note_plan(round, waiter, node, &evictions);
		alloc = place(round, waiter, node->base->facts->name);
	}
	shk_arena_fini(&search.arena);
	return alloc;
}

/* --- a pod group ------------------------------------------------------------------------------ */

/* The Pending members that a group needs, which get a plan each or none. */
struct set {
	struct round *round;
	struct waiter *members;
	size_t n;
	struct shk_topology topology; /* without a label: no domains */
	size_t first_plan;
	size_t n_followers;
	size_t n_placed;
	bool borrows;
};

/* Drops the set's plans, and restores the draft. */
static void undo(struct set *set)
{
	struct round *round = set->round;

	while (round->n > set->first_plan) {
		const struct shk_reclaim_plan *plan = &round->plans[--round->n];

		if (round->n - set->first_plan < set->n_placed)
			shk_draft_remove_pod(&round->draft,
					     &shk_edition_pod(round->edition, plan->uid)->pod,
					     plan->node);
		for (size_t i = 0; i < plan->n_victims; i++) {
			const struct shk_alloc *alloc =
			    shk_edition_holding(round->edition, plan->victims[i].uid);

			shk_draft_add_pod(&round->draft,
					  &shk_edition_pod(round->edition, alloc->uid)->pod,
					  alloc->node, alloc);
		}
	}
	round->followers.n = set->n_followers;
	set->n_placed = 0;
	set->borrows = false;
}

/* SIZE_MAX if they may not all be evicted. A group that exceeds its guarantee evicts only
 * lower-priority pods, or its victims would preempt it in turn. */
static size_t count_victims(const struct set *set)
{
	struct round *round = set->round;
	struct shk_running_group all = {0};

	for (size_t i = set->first_plan; i < round->n; i++) {
		for (size_t k = 0; k < round->plans[i].n_victims; k++) {
			const struct shk_pod *pod =
			    &shk_edition_pod(round->edition, round->plans[i].victims[k].uid)->pod;

			if (set->borrows && shk_pod_priority(pod, &round->edition->view) >=
						set->members[i - set->first_plan].claim.priority)
				return SIZE_MAX;
			all.members = shk_arena_grow(&round->arena, all.members, all.n, &all.cap,
						     sizeof *all.members);
			all.members[all.n++].pod = pod;
		}
	}
	return shk_running_group_is_protected(&all, round->budgets, round->n_budgets, &round->arena)
		   ? SIZE_MAX
		   : all.n;
}

/* Returns the number of victims, or SIZE_MAX if the group does not fit. The members divide the
 * tenant's remaining looks. */
static size_t plan_members(struct set *set, uint32_t domain)
{
	struct round *round = set->round;
	struct share *share = set->members->share;

	for (; set->n_placed < set->n; set->n_placed++) {
		const struct waiter *member = &set->members[set->n_placed];
		int64_t n_kept =
		    share->n_looks - share->n_looks / (int64_t)(set->n - set->n_placed);
		const struct shk_alloc *alloc;

		share->n_verdicts -= (int64_t)round->draft.view.n_nodes +
				     shk_peers_cost(round->draft.pods, member->pod);
		share->n_looks -= n_kept;
		alloc = plan_pod((struct search){.round = round,
						 .waiter = member,
						 .domains = set->topology.domains,
						 .domain = domain,
						 .is_in_set = true});
		share->n_looks += n_kept;
		if (!alloc)
			return SIZE_MAX;
		set->borrows = set->borrows || alloc->quota_class == SHK_CLASS_BORROWED;
	}
	return count_victims(set);
}

/* The value of the topology label that costs the fewest victims, or SHK_NO_DOMAIN. */
static uint32_t choose_domain(struct set *set, const struct shk_pod *pod)
{
	struct round *round = set->round;
	const struct shk_running_group *started = shk_running_group_find(round->groups, pod);
	struct share *share = set->members->share;
	int64_t n_looks = share->n_looks;
	uint32_t best = SHK_NO_DOMAIN;
	size_t fewest = SIZE_MAX;

	set->topology = shk_pod_index_topology(round->draft.pods, pod->group->topology);
	if (!set->topology.domains)
		return SHK_NO_DOMAIN;
	if (started->n > 0)
		return set->topology
		    .domains[shk_edition_node_index(round->edition, started->members->alloc->node)];
	for (size_t i = 0; i < set->topology.n_domains && share->n_verdicts > 0; i++) {
		uint32_t domain =
		    (uint32_t)((i + round->env->round * STRIDE) % set->topology.n_domains);
		size_t n = plan_members(set, domain);

		undo(set);
		if (n < fewest || (n == fewest && n != SIZE_MAX && domain < best)) {
			fewest = n;
			best = domain;
		}
	}
	if (best != SHK_NO_DOMAIN && share->n_looks < n_looks / 2)
		share->n_looks = n_looks / 2; /* to plan in that domain again */
	return best;
}

static void plan_group(struct round *round, const struct shk_entry *entry, struct waiter *members)
{
	const struct shk_pod *pod = members->pod;
	struct set set = {.round = round,
			  .members = members,
			  .n = entry->n_members,
			  .first_plan = round->n,
			  .n_followers = round->followers.n};
	uint32_t domain;
	size_t n_victims;

	if (!pod->group || set.n > SHK_RECLAIMS_AT_ONCE - round->n ||
	    (int64_t)shk_running_group_find(round->groups, pod)->n < entry->n_started)
		return;
	domain = pod->group->topology ? choose_domain(&set, pod) : 0;
	if (domain == SHK_NO_DOMAIN)
		return;
	n_victims = plan_members(&set, domain);
	if (n_victims == 0 || n_victims == SIZE_MAX)
		undo(&set);
	for (size_t i = set.first_plan; i < round->n; i++)
		round->plans[i].set = round->env->round * SHK_RECLAIMS_AT_ONCE + set.first_plan + 1;
}

/* --- the queue -------------------------------------------------------------------------------- */

/* The queue can give a turn on a node where a running pod's anti-affinity keeps the pod out. */
static bool has_usable_turn(struct round *round, const struct shk_entry *entry, struct share *share)
{
	bool is_usable = entry->state == SHK_ENTRY_TURN;

	for (size_t i = 0; i < entry->n_members && is_usable; i++) {
		const struct shk_member *member = &entry->members[i];
		const struct shk_node *node = shk_view_node(&round->draft.view, member->turn->node);
		struct shk_arena arena = {0};

		if (!node || member->pod->rules) /* the queue has checked a pod with rules */
			continue;
		share->n_verdicts -= shk_peers_cost(round->draft.pods, member->pod);
		is_usable =
		    shk_peers_admit(shk_peers_new(round->draft.pods, member->pod, &arena), node);
		shk_arena_fini(&arena);
	}
	return is_usable;
}

/* false: the entry got no plan. */
static bool plan_entry(struct round *round, const struct shk_entry *entry, struct share *share)
{
	struct waiter *members = SHK_NEW_ARRAY(&round->arena, entry->n_members, struct waiter);
	size_t n_before = round->n;

	for (size_t i = 0; i < entry->n_members; i++) {
		const struct shk_pod *pod =
		    &shk_edition_pod(round->edition, entry->members[i].pod->uid)->pod;

		members[i] = (struct waiter){.pod = pod, .share = share};
		shk_claim_build(&round->edition->view, pod, &round->arena, &members[i].claim);
		shk_waitlist_get(round->env->waitlist, pod->uid, &round->arena,
				 &members[i].waiting);
	}
	share->n_verdicts -=
	    (int64_t)round->edition->view.n_nodes + shk_peers_cost(round->draft.pods, members->pod);
	if (entry->group)
		plan_group(round, entry, members);
	else
		(void)plan_pod((struct search){.round = round, .waiter = members});
	share->n_plans -= (int64_t)(round->n - n_before);
	return round->n > n_before;
}

static int by_uid(const void *uid, const void *hold)
{
	return strcmp(uid, ((const struct shk_hold *)hold)->uid);
}

/* The moment counts the devices of a pod that has a hold or a nomination. */
static bool is_held(const struct shk_moment *moment, const char *uid)
{
	return moment->n_holds > 0 &&
	       bsearch(uid, moment->holds, moment->n_holds, sizeof *moment->holds, by_uid);
}

/* Later entries must leave the entry its turn or reservation. A reservation charges no quota. */
static void set_aside(struct round *round, const struct shk_entry *entry)
{
	for (size_t i = 0; i < entry->n_members; i++) {
		const struct shk_member *member = &entry->members[i];
		const struct shk_alloc *alloc = shk_member_place(member);
		const struct shk_pod *pod = alloc ? find_pending(round, member->pod->uid) : NULL;

		if (!pod || is_held(round->env->moment, pod->uid) ||
		    !shk_view_node(&round->draft.view, alloc->node))
			continue;
		if (alloc == member->turn) {
			shk_draft_add_pod(&round->draft, pod, alloc->node, alloc);
			note_follower(round, pod);
		} else {
			shk_draft_alloc(&round->draft, alloc, &pod->load);
			shk_books_alloc(&round->draft.books, alloc, -1);
		}
	}
}

static void walk_queue(struct round *round)
{
	const struct shk_pending_plan *queue = round->env->queue;

	for (size_t i = 0; i < queue->n_entries && round->n < SHK_RECLAIMS_AT_ONCE; i++) {
		struct share *share = round->share_of[i];

		if (!share || !has_share_left(round, share) ||
		    has_usable_turn(round, queue->entries[i], share) ||
		    !plan_entry(round, queue->entries[i], share))
			set_aside(round, queue->entries[i]);
	}
}

void shk_reclaim_round(const struct shk_edition *edition, const struct shk_reclaim_env *env)
{
	struct round round = {.edition = edition, .env = env};

	shk_arena_init(&round.arena, 0);
	share_out(&round);
	if (round.tenants.n > 0) {
		round.budgets = shk_edition_budgets(edition, &round.arena, &round.n_budgets);
		round.plans =
		    SHK_NEW_ARRAY(&round.arena, SHK_RECLAIMS_AT_ONCE, struct shk_reclaim_plan);
		begin_draft(&round);
		walk_queue(&round);
	}
	shk_reclaims_plan(env->reclaims, round.plans, round.n, env->now_ms);
	shk_arena_fini(&round.arena);
}
