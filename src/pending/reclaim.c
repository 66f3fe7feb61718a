/* reclaim.c - a reservation whose blockers may be evicted: the nodes and victims for an entry.
 *
 * The victims are removed from the forecast, and each member must then pass every check there. */
#include "planning.h"

#include "shikiri/base/units.h"
#include "shikiri/core/fit.h"
#include "shikiri/core/victims.h"
#include "shikiri/mirror/cooldowns.h"
#include "shikiri/pending/recheck.h"

#define NEW_S            INT64_C(5) /* kube-scheduler may not have tried a younger pod yet */
#define CHECKS_PER_LOOK  100        /* node checks in the time of one node's search for victims */
#define MEMBERS_PER_LOOK 4          /* likewise, members of a victim's group */
#define LEAST_LOOKS      16         /* for each member */
#define STRIDE           7919       /* a prime, so that successive rounds start everywhere */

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
	bool splits_groups;
	bool is_personal; /* a pod like it might get another result */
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

static struct shk_site site_of(struct search *search, const struct shk_member *member,
			       const struct shk_node *node)
{
	struct shk_occupant *pods =
	    SHK_NEW_ARRAY(&search->arena, node->n_residents, struct shk_occupant);
	struct shk_site site = {
	    .node = node, .pods = pods, .need = shk_node_lacks(node, &member->pod->load)};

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
	bool needs_offer =
	    search->entry->pub.is_refused || shk_fit_unevaluated(search->p->view, member->pod);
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

/* Returns the node that takes the member as it is, or else where the victims cost least; or -1. */
static int64_t find_node(struct search *search, const struct shk_member *member,
			 const struct shk_node_list *nodes, struct shk_evictions *ret_evictions)
{
	const uint32_t *items = &nodes->items[nodes->first];
	struct shk_question question;
	const struct shk_decision decision = shk_class_decide(
	    search->p, &search->forecast->draft, member, items, nodes->n - nodes->first, &question);
	const struct shk_need_ask ask = {
	    .view = &search->forecast->draft.view,
	    .moment = &search->p->moment,
	    .claim = member->claim,
	    .peers = question.peers,
	    .groups = search->forecast->groups,
	    .budgets = search->forecast->budgets,
	    .n_budgets = search->forecast->n_budgets,
	    .takes_back = true,
	    .is_borrower = !search->entry->pub.is_entitled,
	    .splits_groups = search->splits_groups,
	    .fair_share = search->fair_share,
	    .only_lent = shk_priority_preempts_nothing(search->p->view, member->claim->priority),
	};
	struct shk_urgent *urgent = shk_urgent_new(&ask, &search->arena);
	int64_t best = -1;

	search->n_looks += (int64_t)decision.n / CHECKS_PER_LOOK;
	for (size_t i = 0; i < decision.n; i++) {
		if (decision.verdicts[i].reason == SHK_FITS &&
		    shk_peers_admit(ask.peers, question.candidates[i].node))
			return items[i];
	}
	for (size_t i = 0; i < decision.n && i < looks_per_member(search); i++) {
		const struct shk_site site = site_of(search, member, question.candidates[i].node);
		struct shk_evictions evictions;

		search->n_looks++;
		if (!shk_urgent_clear(urgent, &site, &evictions) || evictions.n_protected > 0 ||
		    (best >= 0 && shk_evictions_compare(&evictions, ret_evictions) >= 0))
			continue;
		best = items[i];
		*ret_evictions = evictions;
	}
	return best;
}

/* --- the plans -------------------------------------------------------------------------------- */

static void remove_victims(struct search *search, const struct shk_evictions *evictions,
			   int64_t priority, struct shk_reclaim_plan *plan)
{
	struct shk_draft *draft = &search->forecast->draft;
	size_t first = draft->n_changes;
	enum shk_toll beyond_priority =
	    search->entry->pub.is_entitled ? SHK_TOLL_BORROWED : SHK_TOLL_FAIR_SHARE;
	struct shk_reclaim_victim *victims;

	shk_evictions_apply(evictions, plan->node, true, draft);
	plan->n_victims = draft->n_changes - first;
	plan->victims = victims =
	    SHK_NEW_ARRAY(draft->arena, plan->n_victims, struct shk_reclaim_victim);
	for (size_t i = 0; i < plan->n_victims; i++) {
		const struct shk_draft_change *change = &draft->changes[first + i];
		const struct shk_alloc *alloc = change->alloc;
		enum shk_toll with_group =
		    alloc->priority < priority ? SHK_TOLL_CHEAPER : beyond_priority;

		victims[i] = (struct shk_reclaim_victim){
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

/* A group that evicts by its guarantee stays within it, or its victims could evict it in turn. */
static bool place_member(void *context, size_t index, struct shk_node_list *nodes)
{
	struct search *search = context;
	struct planning *p = search->p;
	const struct shk_entry *entry = &search->entry->pub;
	const struct shk_member *member = &entry->members[index];
	struct shk_reclaim_plan *plan = &p->state->reclaims[p->plan->n_reclaims];
	struct shk_evictions evictions = {0};
	const struct shk_alloc *alloc;
	int64_t node;

	shk_arena_reset(&search->arena);
	node = find_node(search, member, nodes, &evictions);
	if (node < 0)
		return false;
	*plan = (struct shk_reclaim_plan){
	    .uid = member->pod->uid,
	    .namespace_ = member->pod->namespace_,
	    .name = member->pod->name,
	    .tenant = entry->tenant,
	    .node = p->view->nodes[node]->base->facts->name,
	    .since_s = p->moment.now_s,
	    .set = entry->group
		       ? search->input->round * SHK_RECLAIMS_AT_ONCE + search->first_plan + 1
		       : 0,
	};
	remove_victims(search, &evictions, member->claim->priority, plan);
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

/* Evicting part of a group is the last resort. */
static bool find_victims(struct search *search)
{
	const struct shk_gang gang = {.view = &search->forecast->draft.view,
				      .removes_pods = true,
				      .place = place_member,
				      .undo = undo_members,
				      .cost = count_victims,
				      .context = search};

	if (shk_entry_search(search->p, search->entry, gang, list_nodes) == SHK_GANG_PLACED)
		return true;
	search->splits_groups = true;
	return search->has_met_group &&
	       shk_entry_search(search->p, search->entry, gang, list_nodes) == SHK_GANG_PLACED;
}

/* --- who may evict ---------------------------------------------------------------------------- */

/* For a choosy pod, others would be evicted from devices that it may not take. */
static bool may_reclaim(struct planning *p, const struct shk_member *member)
{
	const struct shk_edition *edition = p->input->edition;
	const struct shk_reclaim_input *input = p->input->reclaim;
	const struct shk_pod *pod = member->pod;
	int64_t after_s = p->view->policy->reclaim_after_ms / 1000;
	int64_t age_s = p->moment.now_s - pod->created_s;

	/* A filter call is not enough: kube-scheduler may be about to preempt for the pod. */
	if (age_s >= 0 && age_s < NEW_S && !pod->is_unschedulable)
		return false;
	return !pod->never_preempts && !member->claim->is_choosy &&
	       (after_s == 0 || age_s >= after_s) &&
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
	for (size_t i = 0; i < entry->pub.n_members && is_found; i++)
		shk_reserve_apply(&p->draft, &search.places[i]);
	class_->has_no_victims = !is_found && !entry->pub.group && !search.is_personal;
	entry->tenant->n_reclaims += p->plan->n_reclaims - search.first_plan;
	*n_looks += search.n_looks;
	shk_arena_fini(&search.arena);
	return is_found;
}
