/* reclaim.c - a reservation whose blockers may be evicted: the nodes and victims for an entry.
 *
 * The victims are removed from the forecast, and each member must then pass every check there. */
#include "planning.h"

#include "shikiri/base/units.h"
#include "shikiri/core/fit.h"
#include "shikiri/core/surplus.h"
#include "shikiri/mirror/cooldowns.h"
#include "shikiri/pending/recheck.h"

#define CHECKS_PER_LOOK  100  /* node checks in the time of one node's search for victims */
#define MEMBERS_PER_LOOK 4    /* likewise, members of a victim's group */
#define LEAST_LOOKS      16   /* for each member */
#define STRIDE           7919 /* a prime, so that successive rounds start everywhere */

struct search {
	struct planning *p;
	const struct entry *entry;
	const struct shk_reclaim_input *input;
	struct forecast *forecast;
	struct shk_arena arena; /* of one member */
	struct shk_place *places;
	size_t first_plan;
	size_t n_changes;   /* of the forecast, before the search */
	int64_t n_looks;    /* so far */
	double fair_share;  /* as in shk_need_ask */
	bool has_met_group; /* among the possible victims */
	bool has_met_kept;  /* only GPUs that others keep stood in the way on some node */
	bool splits_groups;
	bool takes_surplus;
	struct shk_evictions presumed; /* groups that are evicted before any member is placed */
	bool is_personal;              /* a pod like it might get another result */
};

static int64_t half_budget(const struct planning *p)
{
	return SHK_RECLAIM_LOOKS / 2 / (int64_t)p->state->n_tenants + 1;
}

static size_t looks_per_member(const struct search *search)
{
	return (size_t)half_budget(search->p) / search->entry->pub.n_members + LEAST_LOOKS;
}

/* --- possible victims ------------------------------------------------------------------------- */

/* Evicting it could keep a pod out for which others were evicted. */
static bool is_followed(const struct search *search, const struct shk_pod *pod)
{
	const struct shk_pod_list *followers = &search->forecast->followers;

	for (size_t i = 0; i < followers->n; i++) {
		if (shk_pod_needs_peer(search->p->view, followers->items[i], pod))
			return true;
	}
	return false;
}

/* A pod without a node is only expected there, and one that is being deleted is stuck. */
static bool may_evict(const struct search *search, const struct shk_pod *pod)
{
	return pod->node_name && !pod->deleting && !is_followed(search, pod) &&
	       !shk_pods_share_group(pod, search->entry->members->pod) &&
	       !shk_map_find(&search->input->spared, pod->uid, NULL);
}

/* Accepts NULL. */
static bool may_evict_group(struct search *search, const struct shk_running_group *group)
{
	for (size_t i = 0; group && i < group->n; i++) {
		search->n_looks += i % MEMBERS_PER_LOOK == MEMBERS_PER_LOOK - 1;
		if (!may_evict(search, group->members[i].pod))
			return false;
	}
	return true;
}

static struct shk_site site_of(void *context, const struct shk_node *node)
{
	struct search *search = context;
	struct shk_occupant *pods =
	    SHK_NEW_ARRAY(&search->arena, node->n_residents, struct shk_occupant);
	struct shk_site site = {.node = node, .pods = pods};

	search->n_looks++;
	for (size_t i = 0; i < node->n_residents; i++) {
		const struct shk_alloc *alloc = node->residents[i].alloc;
		const struct shk_pod_object *pod =
		    shk_edition_pod(search->p->input->edition, alloc->uid);
		const struct shk_running_group *group =
		    pod ? shk_running_group_of(search->forecast->groups, &pod->pod) : NULL;

		search->has_met_group |= group != NULL;
		if (pod && may_evict(search, &pod->pod) && may_evict_group(search, group))
			pods[site.n++] = (struct shk_occupant){
			    .pod = &pod->pod,
			    .alloc = alloc,
			    .is_idle =
				!group && search->input->is_idle(search->input->context, alloc)};
	}
	return site;
}

/* --- the nodes -------------------------------------------------------------------------------- */

static bool is_barred(const struct search *search, const struct shk_pod *pod, const char *node)
{
	const struct shk_map *barred = &search->input->barred;

	return barred->n > 0 &&
	       shk_map_find(barred, shk_arena_printf(&search->p->scratch, "%s/%s", pod->uid, node),
			    NULL);
}

/* kube-scheduler calls filter only with nodes that pass its own checks. So a pod with needs that we
 * cannot evaluate evicts only there. */
static struct shk_node_list list_nodes(void *context, const struct shk_member *member)
{
	struct search *search = context;
	size_t n = search->p->view->n_nodes;
	struct shk_question question;
	const struct shk_decision decision =
	    shk_class_decide(search->p, &search->forecast->draft, member, NULL, n, &question);
	const struct shk_node_set *offered = shk_refusals_offered(search->p, member);
	bool needs_offer = (search->entry->pub.is_refused && !member->claim->has_constraints) ||
			   shk_member_is_unevaluated(search->p, member);
	struct shk_node_list nodes = {.items = SHK_NEW_ARRAY(&search->p->arena, n, uint32_t)};
	size_t first = n > looks_per_member(search) ? search->input->round * STRIDE % n : 0;

	search->is_personal |= needs_offer;
	search->n_looks +=
	    ((int64_t)n + shk_peers_cost(search->forecast->draft.pods, member->pod)) /
		CHECKS_PER_LOOK +
	    1;
	for (size_t i = 0; i < n; i++) {
		size_t at = (first + i) % n;

		if (!shk_reason_is_curable(decision.verdicts[at].reason) ||
		    shk_is_withheld(&question, at) ||
		    (needs_offer &&
		     !shk_node_set_has(offered, search->p->input->edition->directory->slots[at])))
			continue;
		if (is_barred(search, member->pod, question.candidates[at].name))
			search->is_personal = true;
		else
			nodes.items[nodes.n++] = (uint32_t)at;
	}
	return nodes;
}

static struct shk_urgent *open_urgent(struct search *search, const struct shk_member *member,
				      struct shk_peers *peers)
{
	struct shk_need_ask *ask = SHK_NEW(&search->arena, struct shk_need_ask);

	*ask = (struct shk_need_ask){
	    .view = &search->forecast->draft.view,
	    .moment = &search->p->moment,
	    .claim = member->claim,
	    .peers = peers,
	    .groups = search->forecast->groups,
	    .budgets = search->forecast->budgets,
	    .n_budgets = search->forecast->n_budgets,
	    .takes_back = true,
	    .is_borrower = !search->entry->pub.is_entitled,
	    .takes_surplus = search->takes_surplus,
	    .ignores_lending = search->p->ignores_lending,
	    .splits_groups = search->splits_groups,
	    .fair_share = search->fair_share,
	    .only_lent = shk_priority_preempts_nothing(search->p->view, member->claim->priority),
	};
	return shk_urgent_new(ask, &search->arena);
}

/* A pod that shows as borrowed may already stand in for an earlier victim, so all victims count. */
static bool spares_guarantees(struct search *search, const struct shk_evictions *evictions)
{
	const struct shk_alloc **victims;
	struct shk_arena scratch = {0};
	size_t n = 0;
	bool covers;

	if (!search->p->view->policy->reclaims_surplus)
		return true;
	victims = SHK_NEW_ARRAY(&scratch, evictions->n, const struct shk_alloc *);
	for (size_t i = 0; i < evictions->n; i++) {
		if (shk_toll_needs_borrowing(evictions->items[i].toll))
			victims[n++] = evictions->items[i].who->alloc;
	}
	search->n_looks += (int64_t)search->p->input->edition->allocs.n / CHECKS_PER_LOOK;
	covers = shk_surplus_covers(&search->forecast->draft.view, search->p->moment.now_s, victims,
				    n, &scratch);
	shk_arena_fini(&scratch);
	return covers;
}

/* Returns the node that takes the member as it is, or else where the victims cost least; or -1. */
static int64_t find_node(struct search *search, const struct shk_member *member,
			 const struct shk_node_list *nodes, struct shk_evictions *ret_evictions)
{
	const uint32_t *items = &nodes->items[nodes->first];
	struct shk_question question;
	const struct shk_decision decision = shk_class_decide(
	    search->p, &search->forecast->draft, member, items, nodes->n - nodes->first, &question);
	struct shk_urgent *urgent = open_urgent(search, member, question.peers);
	int64_t best = -1;

	search->n_looks += (int64_t)decision.n / CHECKS_PER_LOOK;
	for (size_t i = 0; i < decision.n; i++) {
		if (decision.verdicts[i].reason == SHK_FITS &&
		    shk_peers_admit(question.peers, question.candidates[i].node))
			return items[i];
		search->has_met_kept |= decision.verdicts[i].reason == SHK_REASON_RECLAIM_ELSEWHERE;
	}
	for (size_t i = 0; i < decision.n && i < looks_per_member(search); i++) {
		struct shk_site site = site_of(search, question.candidates[i].node);
		struct shk_evictions evictions;

		site.need = shk_node_lacks(site.node, &member->pod->load);
		if (!shk_urgent_clear(urgent, &site, &evictions) || evictions.n_protected > 0 ||
		    (best >= 0 && shk_evictions_compare(&evictions, ret_evictions) >= 0) ||
		    !spares_guarantees(search, &evictions))
			continue;
		best = items[i];
		*ret_evictions = evictions;
	}
	search->has_met_kept |= shk_urgent_has_met_kept(urgent);
	return best;
}

/* --- the plans -------------------------------------------------------------------------------- */

/* Takes the victims off the forecast, with their groups, and adds them to the plan. */
static void evict(struct search *search, const struct shk_evictions *evictions, int64_t priority,
		  struct shk_reclaim_plan *plan)
{
	struct shk_draft *draft = &search->forecast->draft;
	size_t first = draft->n_changes;
	enum shk_toll beyond_priority =
	    search->entry->pub.is_entitled ? SHK_TOLL_BORROWED : SHK_TOLL_FAIR_SHARE;
	struct shk_reclaim_victim *victims;

	shk_evictions_apply(evictions, NULL, true, draft);
	victims = SHK_NEW_ARRAY(&search->p->arena, plan->n_victims + draft->n_changes - first,
				struct shk_reclaim_victim);
	for (size_t i = 0; i < plan->n_victims; i++)
		victims[i] = plan->victims[i];
	plan->victims = victims;
	for (size_t i = 0; first + i < draft->n_changes; i++) {
		const struct shk_draft_change *change = &draft->changes[first + i];
		const struct shk_alloc *alloc = change->alloc;
		enum shk_toll with_group =
		    alloc->priority < priority ? SHK_TOLL_CHEAPER : beyond_priority;

		victims[plan->n_victims++] = (struct shk_reclaim_victim){
		    .uid = alloc->uid,
		    .namespace_ = alloc->namespace_,
		    .name = alloc->name,
		    .tenant = alloc->tenant,
		    .why = i < evictions->n ? evictions->items[i].toll : with_group,
		    .grace_s = alloc->grace_s,
		    .is_grouped =
			shk_running_group_of(search->forecast->groups, change->pod) != NULL,
		};
	}
}

/* A lender that would take GPUs that others keep also evicts borrowers on other nodes. */
static int64_t make_room(struct search *search, const struct shk_member *member,
			 const struct shk_node_list *nodes, struct shk_reclaim_plan *plan)
{
	struct planning *p = search->p;
	struct remote_search remote = {
	    .site_of = site_of, .context = search, .arena = &search->arena};
	struct shk_evictions evictions = {0};
	bool needs_more = false;
	int64_t node;

	search->has_met_kept = false;
	node = find_node(search, member, nodes, &evictions);
	if (node < 0 && search->has_met_kept && search->entry->pub.is_entitled) {
		p->ignores_lending = needs_more = true;
		node = find_node(search, member, nodes, &evictions);
		p->ignores_lending = false;
	}
	if (node >= 0)
		evict(search, &evictions, member->claim->priority, plan);
	if (node < 0 || !needs_more)
		return node;
	remote.urgent = open_urgent(search, member, NULL);
	if (!shk_remote_victims_find(p, member, (uint32_t)node, &remote, &evictions) ||
	    !spares_guarantees(search, &evictions))
		return -1;
	evict(search, &evictions, member->claim->priority, plan);
	return node;
}

/* A group that evicts by its guarantee stays within it, or its victims could evict it in turn. */
static bool place_member(void *context, size_t index, struct shk_node_list *nodes)
{
	struct search *search = context;
	struct planning *p = search->p;
	const struct shk_entry *entry = &search->entry->pub;
	const struct shk_member *member = &entry->members[index];
	struct shk_reclaim_plan *plan = &p->state->reclaims[p->plan->n_reclaims];
	const struct shk_alloc *alloc;
	int64_t node;

	*plan = (struct shk_reclaim_plan){
	    .uid = member->pod->uid,
	    .namespace_ = member->pod->namespace_,
	    .name = member->pod->name,
	    .tenant = entry->tenant,
	    .since_s = p->moment.now_s,
	    .set = entry->group
		       ? search->input->round * SHK_RECLAIMS_AT_ONCE + search->first_plan + 1
		       : 0,
	};
	shk_arena_reset(&search->arena);
	if (p->plan->n_reclaims == search->first_plan)
		evict(search, &search->presumed, member->claim->priority, plan);
	node = make_room(search, member, nodes, plan);
	if (node < 0)
		return false;
	plan->node = p->view->nodes[node]->base->facts->name;
	p->plan->n_reclaims++;
	alloc = shk_forecast_place(p, member, (uint32_t)node);
	search->places[index] = (struct shk_place){member->pod, alloc};
	return alloc &&
	       (!entry->group || !entry->is_entitled || alloc->quota_class != SHK_CLASS_BORROWED);
}

static void undo_members(void *context)
{
	struct search *search = context;

	shk_forecast_undo(search->p, search->n_changes);
	search->p->plan->n_reclaims = search->first_plan;
}

/* -1 if PodDisruptionBudgets or fair shares do not allow all the victims together. */
static int64_t count_victims(void *context)
{
	struct search *search = context;
	struct planning *p = search->p;
	const struct shk_reclaim_plans plans = {&p->state->reclaims[search->first_plan],
						p->plan->n_reclaims - search->first_plan};
	struct shk_running_group all = {0};

	if (!shk_reclaim_plans_are_fair(&search->forecast->draft.view, plans))
		return -1;
	for (size_t i = search->first_plan; i < p->plan->n_reclaims; i++) {
		const struct shk_reclaim_plan *plan = &p->state->reclaims[i];

		for (size_t k = 0; k < plan->n_victims; k++) {
			all.members = shk_arena_grow(&search->arena, all.members, all.n, &all.cap,
						     sizeof *all.members);
			all.members[all.n++].pod =
			    &shk_edition_pod(p->input->edition, plan->victims[k].uid)->pod;
		}
	}
	return shk_running_group_is_protected(&all, search->forecast->budgets,
					      search->forecast->n_budgets, &search->arena)
		   ? -1
		   : (int64_t)all.n;
}

static bool place_all(struct search *search)
{
	const struct shk_gang gang = {.view = &search->forecast->draft.view,
				      .removes_pods = true,
				      .place = place_member,
				      .undo = undo_members,
				      .cost = count_victims,
				      .context = search};

	return shk_entry_search(search->p, search->entry, gang, list_nodes) == SHK_GANG_PLACED;
}

/* The victims so far that are members of groups. */
static struct shk_evictions list_grouped(struct search *search, size_t n_victims)
{
	struct planning *p = search->p;
	struct shk_eviction *items = SHK_NEW_ARRAY(&p->arena, n_victims, struct shk_eviction);
	struct shk_occupant *pods = SHK_NEW_ARRAY(&p->arena, n_victims, struct shk_occupant);
	size_t n = 0;

	for (size_t i = search->first_plan; i < p->plan->n_reclaims; i++) {
		const struct shk_reclaim_plan *plan = &p->state->reclaims[i];

		for (const struct shk_reclaim_victim *one = plan->victims;
		     one < plan->victims + plan->n_victims; one++) {
			pods[n] = (struct shk_occupant){
			    .pod = &shk_edition_pod(p->input->edition, one->uid)->pod,
			    .alloc = shk_edition_holding(p->input->edition, one->uid)};
			items[n] = (struct shk_eviction){.who = &pods[n], .toll = one->why};
			n += one->is_grouped && pods[n].alloc;
		}
	}
	return (struct shk_evictions){.items = items, .n = n};
}

/* Members choose their victims one by one. A group that a later member evicts may free so much that
 * the earlier members need no victims of their own. */
static bool spare_victims(struct search *search)
{
	int64_t n_victims = count_victims(search);

	if (search->entry->pub.n_members == 1 || n_victims <= 0)
		return true;
	search->presumed = list_grouped(search, (size_t)n_victims);
	if (search->presumed.n == 0 || search->presumed.n == (size_t)n_victims)
		return true;
	undo_members(search);
	if (place_all(search) && count_victims(search) < n_victims)
		return true;
	undo_members(search);
	search->presumed.n = 0;
	return place_all(search);
}

/* Evicting part of a group comes next to last, and evicting guaranteed pods last. */
static bool find_victims(struct search *search)
{
	bool is_placed = place_all(search);

	if (!is_placed && search->has_met_group) {
		search->splits_groups = true;
		is_placed = place_all(search);
	}
	if (!is_placed && search->p->view->policy->reclaims_surplus &&
	    search->entry->pub.is_entitled) {
		search->takes_surplus = true;
		is_placed = place_all(search);
	}
	return is_placed && spare_victims(search);
}

/* --- who may evict ---------------------------------------------------------------------------- */

static bool may_reclaim(struct planning *p, const struct shk_member *member)
{
	const struct shk_edition *edition = p->input->edition;
	const struct shk_reclaim_input *input = p->input->reclaim;
	const struct shk_pod *pod = member->pod;
	int64_t after_s = p->view->policy->reclaim_after_ms / 1000;
	int64_t age_s = p->moment.now_s - pod->created_s;

	/* A filter call is not enough: kube-scheduler may be about to preempt for the pod. */
	if (age_s >= 0 && age_s * 1000 < UNTRIED_MS && !pod->is_unschedulable)
		return false;
	return !pod->never_preempts && (after_s == 0 || age_s >= after_s) &&
	       p->moment.now_s >= shk_edition_cooldown_end_s(edition, pod) &&
	       !shk_edition_nomination(edition, pod->uid) &&
	       !shk_map_find(&input->served, pod->uid, NULL);
}

/* Half of a tenant's looks go to its first entries. The other half start at another entry in each
 * round, so that entries without victims cannot hide those behind them. NULL: none are left. */
static int64_t *find_budget(const struct planning *p, const struct entry *entry)
{
	struct tenant *tenant = entry->tenant;
	size_t first = p->input->reclaim->round * STRIDE % tenant->n;

	if (tenant->n_reclaims * p->state->n_tenants >= SHK_RECLAIMS_AT_ONCE ||
	    entry->pub.n_members > SHK_RECLAIMS_AT_ONCE - p->plan->n_reclaims)
		return NULL;
	if (tenant->n_looks[0] < half_budget(p))
		return &tenant->n_looks[0];
	return entry >= &tenant->entries[first] && tenant->n_looks[1] < half_budget(p)
		   ? &tenant->n_looks[1]
		   : NULL;
}

static struct forecast *open_forecast(struct planning *p)
{
	struct forecast *forecast = shk_forecast_update(p);

	if (forecast->groups)
		return forecast;
	forecast->groups = shk_running_groups_new(forecast->draft.pods, &p->arena);
	forecast->budgets = shk_edition_budgets(p->input->edition, &p->arena, &forecast->n_budgets);
	p->plan->reclaims = p->state->reclaims =
	    SHK_NEW_ARRAY(&p->state->arena, SHK_RECLAIMS_AT_ONCE, struct shk_reclaim_plan);
	return forecast;
}

/* The forecast has the tenant's turns and plans so far, but not its nominated pods. */
static double find_fair_share(const struct planning *p, const struct entry *entry)
{
	int64_t parts = entry->parts;

	if (!p->view->policy->reclaim_fair_share || entry->pub.is_entitled)
		return 0;
	for (size_t i = 0; i < p->moment.n_holds; i++) {
		const struct shk_hold *hold = &p->moment.holds[i];

		if (shk_str_equals(hold->tenant, entry->pub.tenant))
			parts =
			    shk_add_saturated(parts, hold->charge.parts[SHK_UNIT_GPU_EQUIVALENTS]);
	}
	return shk_present_share(&p->forecast->draft.view, entry->pub.tenant, parts);
}

/* A nomination counts against free GPUs and quota before its victims have gone. That could take
 * them from the last members of a group that is being bound. */
static bool awaits_group(const struct planning *p)
{
	return p->state->starts_group ||
	       (p->input->previous && p->input->previous->state->starts_group);
}

/* A plan that cannot begin yet is only shown. Later entries may take its victims. */
static void keep_plans(struct search *search)
{
	struct planning *p = search->p;

	for (size_t i = search->first_plan; i < p->plan->n_reclaims; i++)
		p->state->reclaims[i] =
		    shk_reclaim_plan_copy(&p->state->reclaims[i], &p->state->arena);
	if (p->plan->n_reclaims > search->first_plan &&
	    shk_map_find(&search->input->resting, search->entry->pub.tenant, NULL)) {
		shk_forecast_undo(p, search->n_changes);
		return;
	}
	for (size_t i = 0; i < search->entry->pub.n_members; i++)
		shk_reserve_apply(&p->draft, &search->places[i]);
}

bool shk_reclaim_for(struct planning *p, struct entry *entry)
{
	struct pod_class *class_ = class_of(p, entry->members);
	int64_t *n_looks = p->input->reclaim && !awaits_group(p) ? find_budget(p, entry) : NULL;
	struct search search = {
	    .p = p, .entry = entry, .input = p->input->reclaim, .first_plan = p->plan->n_reclaims};
	bool is_found = n_looks && !class_->has_no_victims;

	for (size_t i = 0; i < entry->pub.n_members && is_found; i++)
		is_found = may_reclaim(p, &entry->members[i]);
	if (!is_found)
		return false;
	search.forecast = open_forecast(p);
	search.n_changes = search.forecast->draft.n_changes;
	search.places = SHK_NEW_ARRAY(&p->arena, entry->pub.n_members, struct shk_place);
	search.fair_share = find_fair_share(p, entry);
	is_found = find_victims(&search);
	if (is_found && search.fair_share > 0) /* so that the tenants below their share alternate */
		entry->tenant->share.borrowed += (double)entry->parts / (double)SHK_PARTS;
	if (is_found && count_victims(&search) == 0)
		p->plan->n_reclaims = search.first_plan;
	if (is_found)
		keep_plans(&search);
	class_->has_no_victims = !is_found && !entry->pub.group && !search.is_personal;
	entry->tenant->n_reclaims += p->plan->n_reclaims - search.first_plan;
	*n_looks += search.n_looks;
	shk_arena_fini(&search.arena);
	return is_found;
}
