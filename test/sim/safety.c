/* safety.c - what must hold at every bind and eviction. README.md lists what each excuses. */
#include <string.h>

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

void layout_without(struct layout *layout, const struct pod *pod)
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
	return pod->nominated != NO_NODE || pod->was_served || pod->awaited;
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

/* A member that borrows never goes before a guarantee, and a late one only soon after its group's
 * start. */
static bool goes_first(const struct entry *entry, const struct pod *pod,
		       const struct layout *before)
{
	int started_ms = world.workloads[entry->workload].started_ms;

	return entry->has_started &&
	       (!entry->spec->late_s || world.now_ms < started_ms + GROUP_TIMEOUT / 2) &&
	       (!pod->was_covered || entry_fits(before, entry, SURELY | COVERED));
}

static void check_replacement(const struct entry *entry, const struct pod *pod,
			      const struct layout *before, const struct layout *after)
{
	if (goes_first(entry, pod, before) && entry->is_complete && !entry->is_opaque &&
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
		    usage_before(layout, entry->pods[0], k) + charge > limit_guarantee(tenant, k))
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
static bool has_elder(const struct entry *entry, bool counts_alike)
{
	for (const struct entry *other = entries; other < entries + n_entries; other++) {
		if (other != entry && other->spec->tenant == entry->spec->tenant &&
		    (counts_alike || other->workload != entry->workload) &&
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
	return entry->reserved && !entry->is_opaque && !has_elder(entry, true) &&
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

/* A later pod may pass the entry only as a borrower, and has to leave it room below the ceiling. */
static void check_borrowing(const struct entry *entry, struct pod *pod, int node,
			    const struct layout *before)
{
	struct layout after;

	layout_copy(&after, before);
	layout_add(&after, pod, node);
	if (band_of(pod)->forbids_borrowing || find_deprived(before, pod, node) >= 0 ||
	    (entry_fits(before, entry, ONLY_QUOTA) && !entry_fits(&after, entry, ONLY_QUOTA)))
		violate("guarantee-taken", entry->pods[0], "is pushed out of its guarantee by %s",
			pod->name);
	pod->passed_id = entry->pods[0]->id;
	pod->passed_workload = entry->workload;
}

static bool is_passed(const struct entry *entry, const struct pod *pod, const struct layout *before,
		      const struct layout *after)
{
	return surely_reserves(entry) && !before->closed &&
	       share_subtenant(entry->spec, pod->spec) &&
	       entry->spec->priority >= pod->spec->priority &&
	       entry->created_ms + NOTICE_MS < pod->created_ms && entry->pods[0]->is_entitled &&
	       has_guarantee_for(before, entry) && !has_guarantee_for(after, entry) &&
	       plain_charge(entry->pods[0]) * entry->n <= subtenant_headroom(before, entry->spec) &&
	       !awaits_service(entry) && !has_served_pod(pod->spec->tenant) &&
	       !entry_fits(after, entry, 0);
}

/* The pod is a late or a lost member of a group that has started. */
static void check_late_member(const struct entry *entry, const struct pod *pod,
			      const struct layout *before, const struct layout *after)
{
	if (entry->is_complete && !entry->is_opaque && !entry->pods[0]->is_gated &&
	    entry->spec->tenant != pod->spec->tenant && !has_elder(entry, false) &&
	    !is_behind_nominee(entry) && !has_freed_since(pod->assumed_ms) &&
	    entry_fits(before, entry, SURELY | COVERED) && !entry_fits(after, entry, 0))
		violate("lender-passed", entry->pods[0], "loses its capacity to the late member %s",
			pod->name);
}

static bool is_late_borrower(const struct pod *pod)
{
	FOR_PODS(member) {
		if (member->workload == pod->workload && is_running(member) &&
		    member->bound_ms < pod->created_ms)
			return !pod->was_covered;
	}
	return false;
}

static void check_order(struct pod *pod, int node, const struct layout *before)
{
	struct layout after;

	n_entries = list_entries(entries);
	layout_copy(&after, before);
	layout_add(&after, pod, node);
	for (const struct entry *entry = entries; entry < entries + n_entries; entry++) {
		if (holds_pod(entry, pod) || entry->created_ms + NOTICE_MS > world.now_ms)
			continue;
		if (has_started(pod)) {
			if (is_late_borrower(pod))
				check_late_member(entry, pod, before, &after);
			continue;
		}
		check_replacement(entry, pod, before, &after);
		if (is_passed(entry, pod, before, &after))
			check_borrowing(entry, pod, node, before);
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

static bool may_be_ahead(const struct pod *other, const struct pod *pod)
{
	return other->spec->priority > pod->spec->priority || other->reserved ||
	       other->was_served || has_started(other) ||
	       !share_subtenant(other->spec, pod->spec) ||
	       other->created_ms / SECOND <= pod->created_ms / SECOND;
}

/* Its tenant's guarantee has no room for it beside the Pending pods that may be ahead of it. */
static bool may_pass(const struct layout *layout, const struct pod *pod, int node)
{
	int tenant = pod->spec->tenant;

	for (int k = 0; k < MAX_LIMITS; k++) {
		const struct limit_spec *limit = &world.tenants[tenant].limits[k];
		int wanted = 0;

		FOR_PODS(other) {
			const struct entry alone = {.pods = {other}, .n = 1, .spec = other->spec};

			if (other->spec->tenant == tenant && is_unbound(other) &&
			    other->workload != pod->workload && may_be_ahead(other, pod))
				wanted += entry_most_charge(&alone, k);
		}
		if (wanted > 0 && limit_guarantee(tenant, k) > 0 &&
		    limit_usage(layout, tenant, k) + wanted + limit_charge(limit, pod, node) >
			limit_guarantee(tenant, k))
			return true;
	}
	return false;
}

/* The pods that have passed an entry of their tenant borrow, and leave the guarantee unused. */
static bool may_fill_guarantee(const struct layout *now, const struct pod *pod, int node)
{
	static struct layout layout; /* too large for the stack */

	layout_copy(&layout, now);
	for (int i = 0; i < layout.n; i++)
		layout.items[i].is_charged &= !layout.items[i].pod->may_have_passed;
	return may_be_covered(&layout, pod, node);
}

void check_bind(struct pod *pod, int node)
{
	static struct layout layout; /* too large for the stack */
	bool is_covered;

	layout_now(&layout, false);
	for (int i = layout.n - 1; i >= 0; i--) {
		if (is_unbound(layout.items[i].pod))
			layout_remove(&layout, i);
	}
	is_covered = pod->was_covered = may_be_covered(&layout, pod, node);
	pod->may_have_passed = may_pass(&layout, pod, node);
	if (!is_isolated(&layout, pod, node))
		violate("isolation", pod, "shares n%d with another trust domain", node);
	if (has_resource_claim(pod->spec) && world.now_ms < world.refuses_dra_ms &&
	    pod->created_ms > world.refused_dra_ms)
		violate("unchecked-claim", pod, "is bound to n%d while a DRA kind is refused",
			node);
	check_whole_gpus(pod, node, "is bound to");
	if (!may_use_node(pod->spec->tenant, node))
		violate("node-pool", pod, "may not use n%d", node);
	if (is_calm_since(world.now_ms) && !is_within_ceilings(&layout, pod, node))
		violate("ceiling", pod, "exceeds a ceiling on n%d", node);
	if (is_calm_since(world.now_ms) && !may_fill_guarantee(&layout, pod, node) &&
	    !world.scene->protects_same_unit)
		check_kept(pod, node, &layout);
	if (!is_busy() && is_calm_since(world.now_ms) && !has_claim_to_capacity(pod)) {
		layout_now(&layout, true);
		layout_without(&layout, pod);
		check_order(pod, node, &layout);
	}
	if (is_grouped(pod->spec) && !may_start_in_part(pod))
		check_group(pod, node);
	check_rejected(pod, node);
	note_guarantees(false);
	settle_debts(pod, is_covered);
	liveness_note_bind(pod, is_covered);
}

/* The event counts from the group's first bind, or from the creation of a replacement. */
/* Whatever the load, an entry keeps its turn until kube-scheduler has come to it. */
void check_lapse(const struct pod *pod)
{
	if (pod->attempt_ms <= world.now_ms && !pod_is_opaque(pod) &&
	    world.faulted_ms + NOTICE_MS < world.now_ms)
		violate("early-lapse", pod,
			"loses its turn while it waits in the scheduler's queue");
}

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

/* Whole pods fill a guarantee, so they leave less of it unused than the largest one needs. If the
 * pods that stay use no more than that, the tenant's guaranteed usage has fallen. */
static bool lowers_guaranteed_usage(const struct layout *layout, const struct pod *victim)
{
	int tenant = victim->spec->tenant;
	const struct limit_spec *limits = world.tenants[tenant].limits;
	int before = 0;
	int after = 0;
	int largest = 0;

	for (const struct occupant *item = layout->items; item < layout->items + layout->n;
	     item++) {
		const struct pod *pod = item->pod;
		int charge =
		    pod->spec->tenant == tenant ? limit_charge(limits, pod, item->node) : 0;

		if (charge && (pod->may_have_passed || pod->node == NO_NODE ||
			       world.nodes[item->node].lost_ms))
			return false;
		before += charge;
		after +=
		    pod == victim || (pod->disruption && pod->deleted_ms + WATCH_MS > world.now_ms)
			? 0
			: charge;
		largest = later(largest, charge);
	}
	return !limits[1].exists && limit_charge(limits, victim, victim->node) &&
	       before > limit_guarantee(tenant, 0) && after + largest <= limit_guarantee(tenant, 0);
}

/* Its tenant then borrows, although the guarantee covers it. */
static bool was_passed(const struct pod *pod)
{
	FOR_PODS(other) {
		if (other->passed_id && other->passed_workload == pod->workload &&
		    is_running(other))
			return true;
	}
	return false;
}

/* shikiri may not have seen the end of the tenant's other pods yet. */
static void check_victim(const struct pod *victim, const struct pod *pod)
{
	struct layout layout;

	if (victim->spec->resource == NO_GPU || victim->deleted_ms || is_unbound(victim))
		return;
	if (band_of(victim)->is_unreclaimable || is_young(victim, -2 * SECOND))
		violate("protected-victim", pod, "evicts %s, which its band or a move protects",
			victim->name);
	if ((victim->spec->tenant == pod->spec->tenant &&
	     victim->spec->priority < pod->spec->priority) ||
	    !is_calm_since(world.now_ms) ||
	    world.tenants[victim->spec->tenant].freed_ms + NOTICE_MS >= world.now_ms)
		return;
	layout_now(&layout, true);
	if (victim->spec->tenant != pod->spec->tenant && lowers_guaranteed_usage(&layout, victim))
		violate("protected-victim", pod,
			"evicts %s, whose tenant then uses less of its guarantee", victim->name);
	layout_without(&layout, victim);
	if (!victim->may_have_passed && is_surely_covered(&layout, victim, victim->node) &&
	    !(world.scene->reclaims_surplus && was_passed(victim)))
		violate("protected-victim", pod, "evicts %s, which is within its guarantee",
			victim->name);
}

static bool is_same_entry(const struct pod *a, const struct pod *b)
{
	return a == b || (is_grouped(a->spec) && a->workload == b->workload);
}

/* It can only borrow, and nothing is set aside for it. */
static bool has_no_claim(const struct pod *pod)
{
	static const struct layout empty;

	for (int node = 0; node < world.n_nodes; node++) {
		if (may_be_covered(&empty, pod, node))
			return false;
	}
	return is_waiting(pod) && pod->spec->priority == 0 && !has_claim_to_capacity(pod) &&
	       !has_started(pod) && pod->turn_node == NO_NODE && !world.scene->shares_fairly &&
	       pod->created_ms + RESERVE_AFTER - NOTICE_MS > world.now_ms;
}

/* A creationTimestamp has whole seconds, so the queue orders the pods of one second by name. */
static bool may_be_older(const struct pod *other, const struct pod *pod)
{
	return other->id < pod->id || (other->created_ms / SECOND == pod->created_ms / SECOND &&
				       strcmp(other->name, pod->name) < 0);
}

/* Whether another Pending pod may have a claim to what the pod would use. */
static bool has_rival(const struct pod *pod)
{
	FOR_PODS(other) {
		if (!is_same_entry(other, pod) && is_unbound(other) && !has_no_claim(other) &&
		    (other->workload != pod->workload || may_be_older(other, pod) ||
		     other->was_served))
			return true;
	}
	return false;
}

/* Removes the entry's other victims. A group is spared or evicted as a whole. */
static void spare_only(struct layout *layout, const struct pod *victim, const struct pod *pod,
		       const struct reclaim *reclaims, int n)
{
	for (const struct reclaim *plan = reclaims; plan < reclaims + n; plan++) {
		if (!is_same_entry(plan->pod, pod))
			continue;
		for (int i = 0; i < plan->evicts.n; i++) {
			const struct pod *other = plan->evicts.victims[i];

			if (!is_same_entry(other, victim))
				layout_without(layout, other);
		}
	}
}

static void check_need(const struct pod *pod, const struct pod *victim,
		       const struct reclaim *reclaims, int n)
{
	const struct entry *entry = entries;
	struct layout layout;

	if (has_rival(pod) || !is_waiting(pod) || !is_calm_since(world.now_ms) ||
	    has_freed_since(world.now_ms - SECOND / 2) || world.workloads[pod->workload].was_split)
		return;
	n_entries = list_entries(entries);
	while (entry < entries + n_entries - 1 && !holds_pod(entry, pod))
		entry++;
	layout_now(&layout, true);
	spare_only(&layout, victim, pod, reclaims, n);
	if (!entry->is_opaque && entry_fits(&layout, entry, SURELY))
		violate("needless-eviction", pod, "evicts %s on n%d, but fits beside it",
			victim->name, victim->node);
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

static void check_excess(const struct pod *pod, int node, const struct pod *victim)
{
	struct layout layout;

	if (is_grouped(pod->spec) || has_rival(pod) || victim->deleted_ms ||
	    victim->spec->resource == NO_GPU || !is_calm_since(world.now_ms))
		return;
	layout_now(&layout, false);
	FOR_PODS(other) {
		if (other->deleted_ms || other == victim)
			layout_without(&layout, other);
	}
	if (is_above_ceiling(&layout, pod, node))
		violate("excess-evicted", pod, "evicts %s, and is still above a ceiling",
			victim->name);
}

void check_preemption(struct pod *preemptor, int node, struct pod *const *victims, int n)
{
	bool evicts = false;

	for (int i = 0; i < n; i++) {
		check_victim(victims[i], preemptor);
		check_excess(preemptor, node, victims[i]);
		evicts = evicts || !victims[i]->deleted_ms;
	}
	check_reservations(preemptor, node);
	preemptor->was_served = true;
	if (evicts)
		add_debt(preemptor, node, true);
}

static bool has_min_runtime(void)
{
	FOR_PODS(pod) {
		if (band_of(pod)->min_runtime_s)
			return true;
	}
	return false;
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
	    world.tenants[pod->spec->tenant].n_failed_plans == 0 && !world.scene->reclaim_after_s &&
	    !has_min_runtime() && world.now_ms > pod->created_ms + NOTICE_MS)
		violate("slow-reclaim", pod, "waited %d ms for its first eviction",
			world.now_ms - pod->created_ms);
}

/* The eviction may be for any pod that lacks its MIG profile on the node. The one with the best
 * right is taken. */
static void check_drain(const struct pod *victim)
{
	const struct pod *best = NULL;

	FOR_PODS(pod) {
		if (!is_unbound(pod) || pod->spec->resource == victim->spec->resource ||
		    !may_offer(victim->node, pod->spec->resource))
			continue;
		pod->was_served = true;
		if (!best || (pod->spec->tenant == victim->spec->tenant &&
			      pod->spec->priority > victim->spec->priority))
			best = pod;
	}
	if (best)
		check_victim(victim, best);
}

static void check_rank(const struct pod *victim, const struct pod *pod)
{
	if (victim->spec->tenant == pod->spec->tenant &&
	    victim->spec->priority > pod->spec->priority)
		violate("protected-victim", pod, "evicts %s, its tenant's pod of a higher priority",
			victim->name);
}

void check_eviction(const struct pod *victim)
{
	static struct reclaim reclaims[MAX_RECLAIMS];
	int n = daemon_reclaims(reclaims, MAX_RECLAIMS);
	bool is_planned = false;

	for (const struct reclaim *reclaim = reclaims; reclaim < reclaims + n; reclaim++) {
		for (int i = 0; i < reclaim->evicts.n; i++) {
			if (reclaim->evicts.victims[i] != victim || !is_unbound(reclaim->pod))
				continue;
			trace("reclaim for %s on n%d", reclaim->pod->name, reclaim->node);
			check_victim(victim, reclaim->pod);
			check_rank(victim, reclaim->pod);
			check_excess(reclaim->pod, reclaim->node, victim);
			check_delay(reclaim->pod);
			check_share(victim, reclaims, (int)(reclaim - reclaims) + 1);
			check_need(reclaim->pod, victim, reclaims, n);
			is_planned = true;
			add_debt(reclaim->pod, reclaim->node, false);
		}
	}
	if (!is_planned && world.scene->applies_layouts)
		check_drain(victim);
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
	if (is_excused ||
	    (pod_is_opaque(pod) && ++pod->n_vain_evictions <= later(5, world.n_nodes)))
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
