/* safety.c - what must hold at every bind and eviction. README.md lists what each excuses. */
#include "daemon.h"
#include "rules.h"

#define NOTICE_MS    (3 * SECOND)  /* shikiri has this long to learn of a change */
#define START_MS     (40 * SECOND) /* from the last victim's end, or a group's first bind */
#define WATCH_MS     100           /* until it sees a nomination */
#define MAX_RECLAIMS 16

static struct entry entries[MAX_PODS];
static int n_entries;

static bool is_calm_since(int since_ms)
{
	return world.disturbed_ms + NOTICE_MS < since_ms;
}

/* What may be borrowed shrinks when a tenant that keeps its guarantee loses a pod. */
static bool has_keeper_just_freed(void)
{
	for (int i = 0; i < MAX_TENANTS; i++) {
		if (keeps_guarantee(i) && world.tenants[i].freed_ms + WATCH_MS > world.now_ms)
			return true;
	}
	return false;
}

static bool is_keeper_leaving(void)
{
	FOR_PODS(pod) {
		if (pod->deleted_ms && keeps_guarantee(pod->spec->tenant))
			return true;
	}
	return false;
}

static bool holds_pod(const struct entry *entry, const struct pod *pod)
{
	return entry->workload == pod->workload && (is_grouped(pod->spec) || entry->pods[0] == pod);
}

static void layout_without(struct layout *layout, const struct pod *pod)
{
	for (int i = layout->n - 1; i >= 0; i--) {
		if (layout->items[i].pod == pod)
			layout_remove(layout, i);
	}
}

/* --- binds ------------------------------------------------------------------------------------ */

static int count_members(int workload, bool (*counts)(const struct pod *pod))
{
	int n = 0;

	FOR_PODS(pod)
		n += pod->workload == workload && counts(pod);
	return n;
}

static bool is_unbound(const struct pod *pod)
{
	return pod->node == NO_NODE;
}

static bool has_started(const struct pod *pod)
{
	return is_grouped(pod->spec) && (world.workloads[pod->workload].n_succeeded > 0 ||
					 count_members(pod->workload, is_running) > 0);
}

static void check_group(const struct pod *pod, int node)
{
	struct workload *workload = &world.workloads[pod->workload];
	int n_unbound = count_members(pod->workload, is_unbound);
	bool is_intact = !workload->hit_ms || workload->hit_ms + NOTICE_MS < world.now_ms;

	if (!has_started(pod) && is_intact && is_calm_since(world.now_ms)) {
		if (n_unbound < pod->spec->replicas + pod->spec->absent_members)
			violate("partial-group", pod, "starts before all members exist");
		workload->whole_ms = world.now_ms;
	}
	if (n_unbound == 1)
		workload->whole_ms = 0;
	/* Such workers follow their leader, and a new leader may go anywhere. */
	if (pod->spec->has_leader && has_affinity(pod->spec))
		return;
	FOR_PODS(member) {
		if (member->workload == pod->workload && is_running(member) &&
		    is_calm_since(world.now_ms) &&
		    !share_domain(pod->spec->topology, node, member->node))
			violate("split-group", pod, "is in another domain than %s", member->name);
	}
}

static bool has_claim_to_capacity(const struct pod *pod)
{
	return pod->nominated != NO_NODE || pod->was_served || has_started(pod);
}

/* A nomination holds GPUs and quota that no layout shows. */
static bool is_behind_nominee(const struct entry *entry)
{
	FOR_PODS(pod) {
		if (is_unbound(pod) && (pod->nominated != NO_NODE || pod->was_served) &&
		    pod->workload != entry->workload)
			return true;
	}
	return false;
}

/* A JobSet has no size once it was split, or has had no running or Pending member. */
static bool may_be_forgotten(const struct entry *entry)
{
	return entry->spec->grouping == AS_JOB_SET &&
	       (world.workloads[entry->workload].was_split ||
		count_members(entry->workload, is_running) == 0);
}

static bool has_freed_since(int since_ms)
{
	for (int i = 0; i < MAX_TENANTS; i++) {
		if (world.tenants[i].freed_ms > since_ms)
			return true;
	}
	return false;
}

static void check_replacement(const struct entry *entry, const struct pod *pod,
			      const struct layout *before, const struct layout *after)
{
	if (entry->has_started && entry->is_complete && !entry->is_opaque &&
	    !entry->pods[0]->is_gated && world.now_ms < entry->created_ms + GROUP_TIMEOUT / 2 &&
	    entry->pods[0]->created_ms + GROUP_TIMEOUT / 2 > world.now_ms &&
	    entry->pods[0]->nominated == NO_NODE && !has_freed_since(pod->assumed_ms - WATCH_MS) &&
	    !is_behind_nominee(entry) && !may_be_forgotten(entry) &&
	    entry_fits(before, entry, SURELY) && !entry_fits(after, entry, 0))
		violate("replacement-passed", entry->pods[0], "loses its capacity to %s",
			pod->name);
}

/* On the first of its reserved nodes. */
static bool has_guarantee_for(const struct layout *layout, const struct entry *entry)
{
	int tenant = entry->spec->tenant;
	int node = 0;

	while (!(entry->reserved & bit(node)))
		node++;
	for (int k = 0; k < MAX_LIMITS; k++) {
		int charge = 0;

		for (int i = 0; i < entry->n; i++)
			charge +=
			    limit_charge(&world.tenants[tenant].limits[k], entry->pods[i], node);
		if (charge > 0 && limit_guarantee(tenant, k) >= 0 &&
		    limit_usage(layout, tenant, k) + charge > limit_guarantee(tenant, k))
			return false;
	}
	return may_be_covered(layout, entry->pods[0], node);
}

void note_guarantees(bool was_explained)
{
	struct layout layout;

	n_entries = list_entries(entries);
	layout_now(&layout, true);
	for (const struct entry *entry = entries; entry < entries + n_entries; entry++)
		entry->pods[0]->is_entitled = (was_explained || entry->pods[0]->is_entitled) &&
					      entry->reserved && has_guarantee_for(&layout, entry);
}

/* Of its tenant. That one may use up the guarantee, so that this one reserves as a borrower. */
static bool has_elder(const struct entry *entry)
{
	for (const struct entry *other = entries; other < entries + n_entries; other++) {
		if (other != entry && other->spec->tenant == entry->spec->tenant &&
		    (other->spec->priority > entry->spec->priority ||
		     !share_subtenant(other->spec, entry->spec) ||
		     other->created_ms / SECOND <= entry->created_ms / SECOND))
			return true;
	}
	return false;
}

/* No fault, lapse, eviction or anti-affinity can have ended its reservation since it was explained.
 */
static bool surely_reserves(const struct entry *entry)
{
	FOR_PODS(pod) {
		if (entry->reserved & bit(pod->nominated) ||
		    (pod->bound_ms > entry->reserved_ms && pods_repel(pod, entry->pods[0])))
			return false;
	}
	return entry->reserved && !entry->is_opaque && !has_elder(entry) &&
	       !entry->pods[0]->was_served &&
	       entry->pods[0]->reserving_ms + RESERVE_AFTER / 2 > world.now_ms &&
	       is_calm_since(entry->reserved_ms);
}

static bool awaits_service(const struct entry *entry)
{
	FOR_PODS(pod) {
		if (entry->reserved & bit(pod->node) &&
		    (pod->spec->controller == DEPLOYMENT || pod->spec->controller == STATEFUL_SET ||
		     pod_is_overdue(pod)))
			return true;
	}
	return false;
}

/* A tenant's quota is kept for one entry at a time. */
static bool has_served_pod(int tenant)
{
	FOR_PODS(pod) {
		if (pod->spec->tenant == tenant && is_unbound(pod) && pod->was_served)
			return true;
	}
	return false;
}

static void check_kept_quota(const struct entry *entry, const struct pod *pod,
			     const struct layout *before, const struct layout *after)
{
	if (surely_reserves(entry) && !before->closed && share_subtenant(entry->spec, pod->spec) &&
	    entry->spec->priority >= pod->spec->priority &&
	    entry->created_ms + NOTICE_MS < pod->created_ms && entry->pods[0]->is_entitled &&
	    has_guarantee_for(before, entry) && !has_guarantee_for(after, entry) &&
	    plain_charge(entry->pods[0]) * entry->n <= subtenant_headroom(before, entry->spec) &&
	    !awaits_service(entry) && !has_served_pod(pod->spec->tenant) &&
	    !entry_fits(after, entry, 0))
		violate("guarantee-taken", entry->pods[0], "is pushed out of its guarantee by %s",
			pod->name);
}

static void check_order(const struct pod *pod, int node, const struct layout *before)
{
	struct layout after;

	n_entries = list_entries(entries);
	layout_copy(&after, before);
	layout_add(&after, pod, node);
	for (const struct entry *entry = entries; entry < entries + n_entries; entry++) {
		if (holds_pod(entry, pod) || entry->created_ms + NOTICE_MS > world.now_ms)
			continue;
		check_replacement(entry, pod, before, &after);
		check_kept_quota(entry, pod, before, &after);
	}
}

/* Reclaim holds the GPUs that it frees against all pods, but not what may be borrowed. A nomination
 * is weaker. */
static bool may_overtake(const struct pod *pod, bool is_covered, const struct pod *owed,
			 const struct debt *debt)
{
	if (pod->spec->priority > owed->spec->priority || pods_repel(pod, owed) || has_started(pod))
		return true;
	if (debt->may_borrow && (is_covered || is_keeper_leaving()))
		return true;
	if (pod->nominated != NO_NODE && pod->spec->priority == owed->spec->priority)
		return true;
	return debt->is_preemption && (is_covered || world.now_ms < debt->evicted_ms + WATCH_MS ||
				       pod->spec->priority == owed->spec->priority);
}

static void settle_debts(const struct pod *pod, bool is_covered)
{
	for (struct debt *debt = world.debts; debt < world.debts + MAX_PODS; debt++) {
		const struct pod *owed = debt->pod_id ? pod_by_id(debt->pod_id) : NULL;

		if (owed == pod)
			debt->pod_id = 0;
		else if (owed && may_overtake(pod, is_covered, owed, debt))
			debt->is_excused = true;
	}
}

/* shikiri may have committed another pod first, whose Binding comes later, and may still charge a
 * force-deleted pod. And a pod that has had others evicted may start while some still terminate. */
static void check_kept(const struct pod *pod, int node, const struct layout *now)
{
	int tenant = find_deprived(now, pod, node);
	struct layout layout;

	for (int is_doubtful = 0; is_doubtful < 2 && tenant >= 0; is_doubtful++) {
		layout_now(&layout, is_doubtful);
		layout_without(&layout, pod);
		for (int i = 0; i < layout.n && pod->was_served; i++)
			layout.items[i].is_victim = layout.items[i].pod->disruption != NULL;
		tenant = find_deprived(&layout, pod, node);
	}
	if (tenant >= 0)
		violate("kept-guarantee", pod, "takes on n%d what t%d keeps", node, tenant);
}

void check_bind(struct pod *pod, int node)
{
	struct layout layout;
	bool is_covered;

	layout_now(&layout, false);
	for (int i = layout.n - 1; i >= 0; i--) {
		if (is_unbound(layout.items[i].pod))
			layout_remove(&layout, i);
	}
	is_covered = pod->was_covered = may_be_covered(&layout, pod, node);
	if (!is_isolated(&layout, pod, node))
		violate("isolation", pod, "shares n%d with another trust domain", node);
	if (!may_use_node(pod->spec->tenant, node))
		violate("node-pool", pod, "may not use n%d", node);
	if (is_calm_since(world.now_ms) && !is_within_ceilings(&layout, pod, node))
		violate("ceiling", pod, "exceeds a ceiling on n%d", node);
	if (is_calm_since(world.now_ms) && !is_covered)
		check_kept(pod, node, &layout);
	if (is_calm_since(world.now_ms) && !has_claim_to_capacity(pod)) {
		layout_now(&layout, true);
		layout_without(&layout, pod);
		check_order(pod, node, &layout);
	}
	if (is_grouped(pod->spec) && !may_start_in_part(pod))
		check_group(pod, node);
	note_guarantees(false);
	settle_debts(pod, is_covered);
	liveness_note_bind(pod, is_covered);
}

/* The event counts from the group's first bind, or from the creation of a replacement. */
void check_stall(const struct pod *pod)
{
	int since_ms = world.now_ms;

	FOR_PODS(member) {
		if (member->workload == pod->workload && is_unbound(member))
			since_ms = earlier(since_ms, member->created_ms);
	}
	if (is_unbound(pod) && since_ms + GROUP_TIMEOUT / 2 > world.now_ms &&
	    is_calm_since(since_ms + 5 * SECOND))
		violate("false-stall", pod, "is called stalled after %d s",
			(world.now_ms - since_ms) / SECOND);
}

/* --- evictions -------------------------------------------------------------------------------- */

static void add_debt(struct pod *pod, int node, bool is_preemption)
{
	struct debt *slot = NULL;
	struct layout layout;

	for (struct debt *debt = world.debts + MAX_PODS - 1; debt >= world.debts; debt--) {
		if (debt->pod_id == pod->id && debt->node == node) {
			slot = debt;
			break;
		}
		slot = debt->pod_id ? slot : debt;
	}
	if (!slot)
		return;
	layout_now(&layout, true);
	*slot = (struct debt){.pod_id = pod->id,
			      .workload = pod->workload,
			      .node = node,
			      .evicted_ms = world.now_ms,
			      .may_borrow = !is_surely_covered(&layout, pod, node),
			      .is_preemption = is_preemption};
	slot->is_excused = slot->may_borrow && has_keeper_just_freed();
	FOR_PODS(member) {
		if (member == pod || (is_grouped(pod->spec) && member->workload == pod->workload))
			member->was_served = true;
	}
}

/* shikiri may not have seen the end of the tenant's other pods yet. */
static void check_victim(const struct pod *victim, const struct pod *pod)
{
	struct layout layout;

	if (victim->spec->resource == NO_GPU || victim->deleted_ms || is_unbound(victim) ||
	    (victim->spec->tenant == pod->spec->tenant &&
	     victim->spec->priority < pod->spec->priority))
		return;
	layout_now(&layout, true);
	layout_without(&layout, victim);
	if (is_calm_since(world.now_ms) && is_surely_covered(&layout, victim, victim->node) &&
	    world.tenants[victim->spec->tenant].freed_ms + NOTICE_MS < world.now_ms)
		violate("protected-victim", pod, "evicts %s, which is within its guarantee",
			victim->name);
}

/* Whether another Pending pod may have a claim to what the pod would use. */
static bool has_rival(const struct pod *pod)
{
	FOR_PODS(other) {
		if (other != pod && is_unbound(other) &&
		    (other->workload != pod->workload || other->id < pod->id || other->was_served ||
		     is_grouped(pod->spec)))
			return true;
	}
	return false;
}

static void check_need(struct pod *pod, int node, const struct candidate *plan,
		       const struct pod *victim)
{
	const struct entry entry = {
	    .pods = {pod}, .n = 1, .workload = pod->workload, .spec = pod->spec};
	struct layout layout;

	if (has_rival(pod) || is_grouped(pod->spec) || pod_is_opaque(pod) ||
	    is_grouped(victim->spec) || !is_calm_since(world.now_ms) ||
	    has_freed_since(world.now_ms - SECOND / 2))
		return;
	layout_now(&layout, true);
	/* The other victims may free borrowable quota for another node, but a plan has one node. */
	if (!entry_fits(&layout, &entry, SURELY))
		layout.closed |= ~bit(node);
	for (int i = 0; i < plan->n; i++) {
		if (plan->victims[i] != victim)
			layout_without(&layout, plan->victims[i]);
	}
	if (entry_fits(&layout, &entry, SURELY))
		violate("needless-eviction", pod, "evicts %s on n%d, but fits beside it",
			victim->name, node);
}

static void check_reservations(const struct pod *pod, int node)
{
	struct layout layout;
	struct layout drained = {.closed = ~bit(node)};

	layout_now(&layout, false);
	if (may_be_covered(&drained, pod, node) || has_started(pod))
		return;
	layout_add(&drained, pod, node);
	daemon_explain();
	n_entries = list_entries(entries);
	for (const struct entry *entry = entries; entry < entries + n_entries; entry++) {
		if (entry->n == 1 && entry->reserved == bit(node) && surely_reserves(entry) &&
		    entry->spec->tenant != pod->spec->tenant && has_guarantee_for(&layout, entry) &&
		    !entry_fits(&drained, entry, NO_QUOTA))
			violate("reservation-preempted", entry->pods[0],
				"loses n%d to the borrower %s", node, pod->name);
	}
}

void check_preemption(struct pod *preemptor, int node, struct pod *const *victims, int n)
{
	bool evicts = false;

	for (int i = 0; i < n; i++) {
		check_victim(victims[i], preemptor);
		evicts = evicts || !victims[i]->deleted_ms;
	}
	check_reservations(preemptor, node);
	preemptor->was_served = true;
	if (evicts)
		add_debt(preemptor, node, true);
}

/* The pod is the only Pending one, and nothing has happened since its creation. */
static void check_delay(const struct pod *pod)
{
	FOR_PODS(other) {
		if (other != pod && (other->deleted_ms || is_unbound(other)))
			return;
	}
	if (world.changed_ms <= pod->created_ms && !world.disturbed_ms && !world.refused_ms &&
	    !pod_is_opaque(pod) && !is_inferred(pod->spec) &&
	    world.tenants[pod->spec->tenant].n_failed_plans == 0 &&
	    world.now_ms > pod->created_ms + NOTICE_MS)
		violate("slow-reclaim", pod, "waited %d ms for its first eviction",
			world.now_ms - pod->created_ms);
}

void check_eviction(const struct pod *victim)
{
	static struct reclaim reclaims[MAX_RECLAIMS];
	int n = daemon_reclaims(reclaims, MAX_RECLAIMS);

	for (const struct reclaim *reclaim = reclaims; reclaim < reclaims + n; reclaim++) {
		for (int i = 0; i < reclaim->evicts.n; i++) {
			if (reclaim->evicts.victims[i] != victim || !is_unbound(reclaim->pod))
				continue;
			trace("reclaim for %s on n%d", reclaim->pod->name, reclaim->node);
			check_victim(victim, reclaim->pod);
			check_delay(reclaim->pod);
			check_share(victim, reclaims, (int)(reclaim - reclaims) + 1);
			check_need(reclaim->pod, reclaim->node, &reclaim->evicts, victim);
			add_debt(reclaim->pod, reclaim->node, false);
		}
	}
}

void note_refused_eviction(void)
{
	world.refused_ms = world.now_ms;
}

/* The victims, and the pods that were leaving with them. */
static bool awaits_termination(const struct debt *debt)
{
	FOR_PODS(pod) {
		if (pod->deleted_ms && !world.nodes[pod->node].lost_ms &&
		    pod->deleted_ms + (pod->spec->grace_s + 5) * SECOND + OVERDUE_AFTER >
			debt->evicted_ms)
			return true;
	}
	return false;
}

static void end_debt(struct debt *debt, struct pod *pod)
{
	bool is_excused = !pod || debt->is_excused || world.refused_ms >= debt->evicted_ms ||
			  !is_calm_since(debt->evicted_ms) ||
			  world.workloads[debt->workload].hit_ms >= debt->evicted_ms;

	FOR_PODS(member)
		is_excused =
		    is_excused || (member->workload == debt->workload &&
				   world.workloads[debt->workload].was_split && member != pod &&
				   member->created_ms + SECOND >= debt->evicted_ms);
	debt->pod_id = 0;
	if (!debt->is_preemption &&
	    world.workloads[debt->workload].failed_ms + 5 * SECOND < world.now_ms) {
		world.workloads[debt->workload].failed_ms = world.now_ms;
		world.tenants[world.scene->workloads[debt->workload].tenant].n_failed_plans++;
	}
	if (is_excused || (pod_is_opaque(pod) && ++pod->n_vain_evictions <= MAX_NODES))
		return;
	violate(debt->is_preemption ? "vain-preemption" : "vain-reclaim", pod,
		"does not start after the evictions on n%d at %d s", debt->node,
		debt->evicted_ms / SECOND);
}

static void check_whole_starts(void)
{
	FOR_PODS(pod) {
		struct workload *workload = &world.workloads[pod->workload];

		/* kube-scheduler offers a worker no node until its leader is bound. */
		if (!workload->whole_ms || !is_unbound(pod) ||
		    (pod->spec->has_leader && !is_leader(pod) && pod_is_opaque(pod)))
			continue;
		if (!is_calm_since(workload->whole_ms) || workload->hit_ms >= workload->whole_ms)
			workload->whole_ms = 0;
		else if (world.now_ms > workload->whole_ms + START_MS / 2)
			violate("partial-group", pod, "stays Pending after its group has started");
		else
			world.has_open_timer = true;
	}
}

void check_debts(void)
{
	check_whole_starts();
	for (struct debt *debt = world.debts; debt < world.debts + MAX_PODS; debt++) {
		struct pod *pod = debt->pod_id ? pod_by_id(debt->pod_id) : NULL;

		if (!debt->pod_id)
			continue;
		if (pod && !debt->cleared_ms && awaits_termination(debt))
			continue;
		debt->cleared_ms = debt->cleared_ms ? debt->cleared_ms : world.now_ms;
		if (!pod || world.now_ms > debt->cleared_ms + START_MS)
			end_debt(debt, pod);
		else
			world.has_open_timer = true;
	}
}
