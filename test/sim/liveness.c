/* liveness.c - what must not last. README.md lists what each property excuses.
 *
 * The oracles look at the world every few seconds. Each has a timer that runs while its condition
 * holds, and that a fault restarts. */
#include <string.h>

#include "backfill.h"
#include "daemon.h"
#include "rules.h"

#define SOON_MS      (35 * SECOND)
#define RETRIED_MS   (400 * SECOND) /* kube-scheduler's flush, or the longest backoff of a turn */
#define RECLAIMED_MS (75 * SECOND)
#define OUTWAITED_MS (900 * SECOND)
#define KEPT_MS      (60 * SECOND) /* a nomination, after kube-scheduler has withdrawn it */
#define MAX_RECLAIMS 16

/* One look at the world. */
struct sample {
	struct layout layout; /* the nodes of nominations and reclaim plans are open */
	struct entry entries[MAX_PODS];
	unsigned promised[MAX_PODS]; /* to each entry, by a nomination or a reclaim plan */
	unsigned earned[MAX_PODS];   /* the part of its reservation that others have to respect */
	bool is_possible[MAX_PODS];  /* it could start in an empty cluster */
	int held[MAX_PODS];          /* its part of layout.held, as a waiting lender */
	int n;
	bool is_served[MAX_PODS]; /* by slot: a MIG layout change is for the pod */
	bool has_opaque;
};

static struct sample sample;

bool lasts(int *since_ms, bool holds, int for_ms)
{
	if (!holds) {
		*since_ms = 0;
		return false;
	}
	if (!*since_ms || *since_ms <= world.disturbed_ms)
		*since_ms = world.now_ms;
	if (world.now_ms - *since_ms > for_ms)
		return true;
	world.has_open_timer = true;
	return false;
}

static int entry_charge(const struct entry *entry)
{
	int sum = 0;

	for (int i = 0; i < entry->n; i++)
		sum += plain_charge(entry->pods[i]);
	return sum;
}

/* --- reservations ----------------------------------------------------------------------------- */

static bool fits_without(const struct entry *entry, unsigned nodes, int how)
{
	return entry_fits_drained(&sample.layout, entry, nodes, how);
}

static bool may_reserve(const struct entry *entry)
{
	static const struct layout empty;

	if (entry->has_started ||
	    world.now_ms + 2 * SECOND > entry->pods[0]->created_ms + RESERVE_AFTER)
		return true;
	for (int node = 0; node < world.n_nodes; node++) {
		for (int i = 0; i < entry->n && entry->reserved & bit(node); i++) {
			if (may_be_covered(&empty, entry->pods[i], node))
				return true;
		}
	}
	return false;
}

/* GPUs may idle for a pod that really ends. One that does not may cost queue.reserveAfter, or
 * nothing if it says that it is a service. Only a job's word is taken for good. */
static bool is_worth_waiting_for(const struct pod *pod)
{
	const struct workload_spec *spec = pod->spec;

	if (spec->duration_s || spec->deadline_s || pod->deleted_ms)
		return true;
	if (restarts_always(spec))
		return false;
	if ((!spec->owner && (spec->controller == JOB || spec->controller == STREAM)) ||
	    is_grouped(spec) || !pod->bound_ms)
		return true;
	if (world.now_ms >= pod->bound_ms + RESERVE_AFTER)
		return false;
	world.has_open_timer = true; /* the scene has to show what happens after that */
	return true;
}

/* A lender beside free nodes, which would take kept GPUs even after those pods had ended. */
static bool is_stuck_lender(const struct entry *entry)
{
	struct layout layout;

	if (world.scene->evicts || !entry->pods[0]->is_entitled ||
	    !entry_fits(&sample.layout, entry, NO_QUOTA))
		return false;
	layout_copy(&layout, &sample.layout);
	for (int i = layout.n - 1; i >= 0; i--) {
		if (is_worth_waiting_for(layout.items[i].pod))
			layout_remove(&layout, i);
	}
	return surely_takes_kept(&layout, entry->spec->tenant, entry_charge(entry));
}

/* A group that has started reserves for the members that the gate has let through. */
static bool has_earned(int at)
{
	struct entry entry = sample.entries[at];

	for (int i = entry.n - 1; i >= 0 && entry.has_started; i--) {
		if (entry.pods[i]->is_gated)
			entry.pods[i] = entry.pods[--entry.n];
	}
	return entry.reserved && entry.n > 0 && fits_without(&entry, ~0U, 0) &&
	       may_reserve(&entry) && !is_stuck_lender(&entry) &&
	       fits_without(&entry, entry.reserved | sample.promised[at], NO_QUOTA);
}

/* A nomination keeps its node while a pod terminates there, and then only for a while. */
static unsigned find_nominated(struct pod *pod)
{
	bool is_unmet = pod->nominated != NO_NODE;
	bool may_pass = is_unmet && pod->refused_ms && !is_dead_nomination(pod);

	if (may_pass && pod->n_withdrawals >= 2 && pod->lost_ms >= world.restarted_ms)
		return bit(pod->nominated);
	FOR_PODS(other)
		is_unmet = is_unmet && !(other->node == pod->nominated && other->deleted_ms);
	return lasts(&pod->unmet_ms, is_unmet, may_pass ? REFUSED_MS : SOON_MS)
		   ? 0
		   : bit(pod->nominated);
}

static void note_reclaims(void)
{
	static struct reclaim reclaims[MAX_RECLAIMS];
	int n = world.scene->evicts ? daemon_reclaims(reclaims, MAX_RECLAIMS) : 0;

	for (int i = 0; i < sample.n; i++) {
		const struct entry *entry = &sample.entries[i];

		sample.promised[i] = 0;
		for (int k = 0; k < entry->n; k++) {
			sample.promised[i] |= find_nominated(entry->pods[k]);
			if (world.now_ms < entry->pods[k]->withdrawn_ms + KEPT_MS)
				sample.promised[i] |= entry->pods[k]->withdrawn;
			if (world.now_ms < entry->pods[k]->awaited_ms + KEPT_MS)
				sample.promised[i] |= entry->pods[k]->awaited;
			for (int at = 0; at < n; at++)
				sample.promised[i] |=
				    reclaims[at].pod == entry->pods[k] ? bit(reclaims[at].node) : 0;
		}
		for (int k = 0; k < entry->n && sample.promised[i]; k++)
			sample.layout.held += plain_charge(entry->pods[k]);
	}
}

/* Nobody borrows the GPUs that a lender needs while it waits beside those that others keep. */
static void hold_for_lenders(void)
{
	int held = 0;

	for (int i = 0; i < sample.n; i++) {
		const struct entry *entry = &sample.entries[i];
		bool waits =
		    entry->is_complete && entry_fits(&sample.layout, entry, COVERED | VISIBLY) &&
		    !entry_fits(&sample.layout, entry, SURELY | VISIBLY) && !is_stuck_lender(entry);

		sample.held[i] = waits ? entry_charge(entry) : 0;
		held += sample.held[i];
	}
	sample.layout.held += held;
}

static void take_sample(void)
{
	daemon_explain();
	note_guarantees(true);
	layout_now(&sample.layout, true);
	sample.n = list_entries(sample.entries);
	sample.has_opaque = false;
	note_reclaims();
	hold_for_lenders();
	for (int i = 0; i < sample.n; i++) {
		const struct entry *entry = &sample.entries[i];

		sample.has_opaque = sample.has_opaque || entry->is_opaque;
		sample.is_possible[i] = fits_without(entry, ~0U, 0);
		sample.earned[i] = has_earned(i) ? entry->reserved : 0;
	}
}

/* The nodes that other entries' nominations and reclaim plans may keep from this one. */
static unsigned find_promised(int at)
{
	unsigned nodes = 0;

	for (int i = 0; i < sample.n; i++) {
		if (i == at || !sample.promised[i])
			continue;
		if (pods_repel(sample.entries[i].pods[0], sample.entries[at].pods[0]))
			return ~0U;
		nodes |= sample.promised[i];
	}
	return nodes;
}

/* Those, and their reservations. */
static unsigned find_taken(int at, bool counts_futile)
{
	unsigned nodes = find_promised(at);

	for (int i = 0; i < sample.n; i++) {
		if (i != at)
			nodes |= counts_futile ? sample.entries[i].reserved : sample.earned[i];
	}
	return nodes;
}

/* The same for an entry that wants to start now, which may backfill. */
static unsigned find_closed(int at)
{
	unsigned nodes = find_promised(at);

	for (int i = 0; i < sample.n; i++) {
		if (i != at)
			nodes |=
			    sample.earned[i] & ~backfill_nodes(&sample.layout, &sample.entries[i],
							       &sample.entries[at]);
	}
	return nodes;
}

static bool fits_outside(const struct layout *from, const struct entry *entry, unsigned nodes,
			 int how)
{
	struct layout layout;

	layout_copy(&layout, from);
	layout.closed |= nodes;
	return entry_fits(&layout, entry, how | SURELY);
}

/* --- the tenant's own quota ------------------------------------------------------------------- */

/* The gate cannot tell that such a group fits nowhere, or the group is then split. */
static bool is_intricate(const struct workload_spec *spec)
{
	return is_grouped(spec) && (spec->topology || is_inferred(spec));
}

static bool exceeds_subtenant(const struct entry *entry)
{
	return entry_charge(entry) > subtenant_headroom(&sample.layout, entry->spec);
}

static bool may_keep_quota(int at, const struct entry *from)
{
	const struct entry *entry = &sample.entries[at];

	if (sample.promised[at])
		return true;
	if (exceeds_subtenant(entry) && !entry->has_started &&
	    !(from->pods[0]->is_gated && !entry->pods[0]->is_gated))
		return false;
	return (sample.is_possible[at] || (from->pods[0]->is_gated && !entry->pods[0]->is_gated &&
					   is_intricate(entry->spec))) &&
	       !fits_outside(&sample.layout, entry, find_taken(at, false), 0);
}

/* A subtenant's quota is used in advance only by promised and by ungated pods. */
static bool shares_subtenant_quota(int at)
{
	const struct entry *entry = &sample.entries[at];
	int wanted = entry_charge(entry);

	for (int i = 0; i < sample.n; i++) {
		const struct entry *other = &sample.entries[i];

		if (i != at && share_subtenant(other->spec, entry->spec) &&
		    (sample.promised[i] || (entry->pods[0]->is_gated && !other->pods[0]->is_gated &&
					    may_keep_quota(i, entry))))
			wanted += entry_charge(other);
	}
	return wanted > subtenant_headroom(&sample.layout, entry->spec);
}

/* What the tenant's other entries, which lack room or quota now, may need of its quota. */
struct need {
	bool takes_guarantee;
	bool takes_ceiling;
	int charge; /* in GPU-equivalents */
};

static struct need find_need(int at)
{
	const struct entry *entry = &sample.entries[at];
	int tenant = entry->spec->tenant;
	struct need need = {.takes_ceiling = shares_subtenant_quota(at)};
	int wanted[MAX_LIMITS] = {0};

	for (int i = 0; i < sample.n; i++) {
		const struct entry *other = &sample.entries[i];

		if (i == at || other->spec->tenant != tenant || !may_keep_quota(i, entry))
			continue;
		need.charge += entry_charge(other);
		for (int k = 0; k < MAX_LIMITS; k++)
			wanted[k] += entry_most_charge(other, k);
	}
	for (int k = 0; k < MAX_LIMITS; k++) {
		int sum = limit_usage(&sample.layout, tenant, k) + wanted[k] +
			  entry_most_charge(entry, k);

		if (wanted[k] > 0 && limit_guarantee(tenant, k) > 0 &&
		    sum > limit_guarantee(tenant, k))
			need.takes_guarantee = true;
		if (wanted[k] > 0 && sum > limit_ceiling(tenant, k))
			need.takes_ceiling = true;
	}
	return need;
}

/* Behind an entry that needs the guarantee, a pod may borrow what another tenant could if that
 * entry already ran. */
static bool lacks_quota(int at, unsigned closed)
{
	const struct need need = find_need(at);
	struct layout layout;

	if (need.takes_ceiling || !need.takes_guarantee)
		return need.takes_ceiling;
	layout_copy(&layout, &sample.layout);
	layout.held += need.charge;
	return !fits_outside(&layout, &sample.entries[at], closed, BORROWING);
}

/* --- what a reservation has yielded ------------------------------------------------------------
 */

static int count_entered(int reserver, int resource)
{
	const struct entry *entry = &sample.entries[reserver];
	int charge = 0;

	FOR_PODS(pod) {
		if (pod->phase == RUNNING && sample.earned[reserver] & bit(pod->node) &&
		    pod->spec->resource == resource && pod->spec->tenant != entry->spec->tenant &&
		    !has_no_guarantee(pod, pod->node) && !is_surely_borrowed(pod) &&
		    pod->bound_ms > entry->created_ms + RESERVE_AFTER &&
		    world.now_ms < pod->bound_ms + RESERVE_AFTER)
			charge += plain_charge(pod);
	}
	return earlier(charge, entry_charge(entry));
}

/* A borrower leaves as many GPUs free as guaranteed pods have lately taken on reserved nodes. */
static bool gives_back(int at, unsigned closed)
{
	const struct entry *entry = &sample.entries[at];
	struct layout layout;
	int yielded = 0;

	for (int i = 0; i < sample.n; i++) {
		if (i != at && sample.entries[i].spec->priority >= entry->spec->priority)
			yielded += count_entered(i, entry->spec->resource);
	}
	if (yielded == 0 || (!find_need(at).takes_guarantee &&
			     fits_outside(&sample.layout, entry, closed, COVERED)))
		return false;
	layout_copy(&layout, &sample.layout);
	layout.held += yielded;
	world.has_open_timer = true; /* The scene has to show that this ends. */
	return !fits_outside(&layout, entry, closed, BORROWING);
}

/* --- nothing waits that could start ----------------------------------------------------------- */

/* The gate takes such a pod for one that is about to start. */
static bool is_gated_behind_opaque(const struct entry *entry)
{
	FOR_PODS(pod) {
		if (pod->spec->tenant == entry->spec->tenant && is_waiting(pod) && !pod->is_gated &&
		    pod_is_opaque(pod))
			return entry->pods[0]->is_gated;
	}
	return false;
}

static bool has_opaque_entry(int tenant)
{
	for (int i = 0; i < sample.n; i++) {
		if (sample.entries[i].is_opaque && sample.entries[i].spec->tenant == tenant)
			return true;
	}
	return false;
}

static void check_idle(int at)
{
	const struct entry *entry = &sample.entries[at];
	bool could_start = entry->is_complete && !(entry->n > 1 && sample.promised[at]) &&
			   fits_outside(&sample.layout, entry, find_closed(at), 0) &&
			   !lacks_quota(at, find_closed(at)) && !gives_back(at, find_closed(at)) &&
			   !is_gated_behind_opaque(entry);
	const char *kind = entry->pods[0]->is_gated ? "needless-gate" : "needless-wait";

	if (lasts(&entry->timers->is_behind_lapses,
		  could_start && sample.has_opaque && !has_opaque_entry(entry->spec->tenant),
		  SOON_MS))
		violate("lapse-delay", entry->pods[0],
			"has waited for another tenant's turns since %d s",
			entry->timers->is_behind_lapses / SECOND);
	if (!lasts(&entry->timers->could_start, could_start,
		   sample.has_opaque ? RETRIED_MS : SOON_MS))
		return;
	if (!fits_outside(&sample.layout, entry, find_taken(at, true), 0))
		kind = "futile-reservation";
	if (!fits_outside(&sample.layout, entry, find_taken(at, false), 0))
		kind = "not-backfilled";
	violate(kind, entry->pods[0], "could have started since %d s",
		entry->timers->could_start / SECOND);
}

/* In a cluster in which nothing changes, a reservation has to let others in from time to time. */
static void check_reservation(int at)
{
	const struct entry *entry = &sample.entries[at];
	int *since_ms = &entry->timers->blocks_others;
	bool blocks = false;

	for (int i = 0; i < sample.n && sample.earned[at] && !entry->has_started; i++) {
		const struct entry *other = &sample.entries[i];

		blocks =
		    blocks || (i != at && other->is_complete && !other->is_opaque &&
			       !lacks_quota(i, 0) && fits_outside(&sample.layout, other, 0, 0) &&
			       !fits_outside(&sample.layout, other, sample.earned[at], 0));
	}
	if (*since_ms && *since_ms < later(world.changed_ms, entry->reserved_ms))
		*since_ms = 0;
	blocks = blocks && world.now_ms < world.changed_ms + 2 * RESERVE_AFTER;
	if (lasts(since_ms, blocks, RESERVE_AFTER + SOON_MS))
		violate("endless-reservation", entry->pods[0], "has kept others waiting since %d s",
			*since_ms / SECOND);
}

static bool awaits_group(const struct entry *lender, int workload)
{
	FOR_PODS(pod) {
		if (pod->workload == workload && is_running(pod) &&
		    (lender->reserved & bit(pod->node) ||
		     (has_no_guarantee(pod, pod->node) &&
		      entry_fits(&sample.layout, lender, NO_QUOTA))))
			return lender->pods[0]->is_entitled;
	}
	return false;
}

/* A group's replacement could start but for the reservations of lenders that wait for the group. */
static void check_mutual_wait(int at)
{
	const struct entry *entry = &sample.entries[at];
	bool holds = !world.scene->evicts && !sample.has_opaque && entry->has_started &&
		     entry->is_complete && !is_inferred(entry->spec) && !entry->pods[0]->is_gated &&
		     find_taken(at, true) && !find_promised(at);
	struct layout layout;

	for (const struct entry *other = sample.entries; other < sample.entries + sample.n && holds;
	     other++)
		holds = other == entry || !other->reserved ||
			(other->spec->tenant != entry->spec->tenant &&
			 awaits_group(other, entry->workload));
	layout_copy(&layout, &sample.layout);
	layout.held = 0;
	if (lasts(&entry->timers->awaits_lender, holds && entry_fits(&layout, entry, SURELY),
		  SOON_MS))
		violate("mutual-wait", entry->pods[0],
			"waits for a lender that waits for its group");
}

/* --- a guaranteed entry starts ---------------------------------------------------------------- */

static bool fills_guarantee_before(const struct pod *a, const struct pod *b)
{
	if (band_of(a)->forbids_borrowing != band_of(b)->forbids_borrowing)
		return band_of(a)->forbids_borrowing;
	if (a->spec->priority != b->spec->priority)
		return a->spec->priority > b->spec->priority;
	return a->bound_ms + SECOND < b->bound_ms;
}

/* The pods that come before it fill the guarantee exactly. */
bool is_surely_borrowed(const struct pod *pod)
{
	int tenant = pod->spec->tenant;
	const struct limit_spec *limits = world.tenants[tenant].limits;
	int before = 0;

	if (limits[1].exists || limit_guarantee(tenant, 0) < 0 ||
	    !limit_charge(limits, pod, pod->node))
		return false;
	FOR_PODS(other) {
		if (other->spec->tenant == tenant && other->may_have_passed &&
		    other->phase == RUNNING)
			return limit_guarantee(tenant, 0) == 0;
		if (other->spec->tenant == tenant && is_running(other) &&
		    fills_guarantee_before(other, pod))
			before += limit_charge(limits, other, other->node);
	}
	return limit_guarantee(tenant, 0) == 0 ||
	       (before == limit_guarantee(tenant, 0) && !is_grouped(pod->spec));
}

static bool is_evictable(const struct pod *pod)
{
	return is_running(pod) && pod->spec->resource != NO_GPU && !pod->spec->has_budget &&
	       !band_of(pod)->is_unreclaimable && !is_young(pod, 2 * SECOND);
}

static bool may_be_reclaimed(const struct entry *entry, const struct pod *pod)
{
	return is_evictable(pod) && !pod->spec->hangs && !pod->spec->refuses_eviction &&
	       pod->spec->tenant != entry->spec->tenant && is_surely_borrowed(pod);
}

static bool may_be_preempted(const struct entry *entry, const struct pod *pod)
{
	return is_evictable(pod) && !pod->spec->hangs &&
	       pod->spec->priority < entry->spec->priority &&
	       (pod->spec->tenant == entry->spec->tenant || is_surely_borrowed(pod));
}

static bool yields_to_colleague(const struct entry *entry, const struct pod *pod)
{
	return pod->spec->tenant == entry->spec->tenant && !pod->spec->refuses_eviction &&
	       may_be_preempted(entry, pod);
}

/* A reservation may run out on a stream's long pods each time. */
static bool ends_by_itself(const struct entry *, const struct pod *pod)
{
	if (pod->spec->controller == STREAM &&
	    (pod->spec->duration_s + pod->spec->replicas * pod->spec->skew_s) * SECOND >=
		RESERVE_AFTER)
		return false;
	return pod->due_ms != NEVER && pod->node != NO_NODE && !world.nodes[pod->node].lost_ms;
}

/* A higher priority waits for its tenant's jobs of a lower one, and for other tenants' jobs. */
static bool makes_way(const struct entry *entry, const struct pod *pod)
{
	return ends_by_itself(entry, pod) && !restarts_always(pod->spec) &&
	       (pod->spec->tenant != entry->spec->tenant ||
		pod->spec->priority < entry->spec->priority);
}

static bool fits_after(int at, bool (*leaves)(const struct entry *entry, const struct pod *pod),
		       unsigned closed, int how)
{
	const struct entry *entry = &sample.entries[at];
	struct layout layout;
	bool has_victim = false;

	layout_copy(&layout, &sample.layout);
	layout.held -= sample.held[at];
	for (int i = 0; i < layout.n; i++) {
		layout.items[i].is_victim = leaves(entry, layout.items[i].pod);
		has_victim = has_victim || layout.items[i].is_victim;
	}
	return has_victim && fits_outside(&layout, entry, closed | find_taken(at, false), how);
}

/* No entry of its tenant that could be ahead of it waits. */
static bool is_first_of_tenant(int at)
{
	const struct entry *entry = &sample.entries[at];

	for (int i = 0; i < sample.n; i++) {
		const struct entry *other = &sample.entries[i];

		if (i != at && other->spec->tenant == entry->spec->tenant &&
		    sample.is_possible[i] &&
		    (other->spec->priority > entry->spec->priority ||
		     !share_subtenant(other->spec, entry->spec) || other->has_started ||
		     other->reserved || sample.promised[i] ||
		     other->created_ms / SECOND <= entry->created_ms / SECOND))
			return false;
	}
	return true;
}

/* Its tenant waits for only this workload, and one eviction by fair share would start the pod. */
static bool could_share(int at)
{
	const struct entry *entry = &sample.entries[at];
	static struct layout layout; /* too large for the stack */

	for (int i = 0; i < sample.n; i++) {
		if (sample.entries[i].spec->tenant == entry->spec->tenant
			? sample.entries[i].workload != entry->workload || sample.promised[i]
			: world.refused_ms) /* that entry may be waiting to try again */
			return false;
	}
	if (is_grouped(entry->spec) || fits_outside(&sample.layout, entry, 0, 0) ||
	    fits_outside(&sample.layout, entry, 0, COVERED | ONLY_QUOTA))
		return false;
	for (int i = 0; i < sample.layout.n; i++) {
		const struct pod *victim = sample.layout.items[i].pod;

		if (!is_evictable(victim) || victim->spec->hangs ||
		    victim->spec->refuses_eviction || is_grouped(victim->spec) ||
		    !is_surely_fair(entry->pods[0], victim))
			continue;
		layout_copy(&layout, &sample.layout);
		layout.items[i].is_victim = true;
		if (fits_outside(&layout, entry, find_taken(at, true) | ~bit(victim->node), 0))
			return true;
	}
	return false;
}

/* Victims that refuse or hang, and pods that will soon be gone, are reasons to take longer. */
static int reclaim_bound_ms(const struct entry *entry)
{
	int bound_ms =
	    RECLAIMED_MS + world.tenants[entry->spec->tenant].n_failed_plans * 60 * SECOND;

	FOR_PODS(pod) {
		if (pod->deleted_ms && !pod_is_overdue(pod) && !world.nodes[pod->node].lost_ms)
			entry->timers->could_reclaim = 0;
		if (pod->spec->refuses_eviction || (pod->spec->hangs && pod->disruption))
			bound_ms = OUTWAITED_MS;
	}
	return sample.has_opaque ? OUTWAITED_MS : bound_ms;
}

/* After a reservation has run out, the entry may go without one for a while. A pod that has
 * preempted keeps its node without one. */
static bool has_to_reserve(int at)
{
	const struct entry *entry = &sample.entries[at];
	unsigned uncovered = 0;

	for (int node = 0; node < world.n_nodes; node++)
		uncovered |=
		    is_surely_covered(&sample.layout, entry->pods[0], node) ? 0 : bit(node);
	return !entry->reserved && !entry->pods[0]->was_served &&
	       (!entry->reserved_ms ||
		entry->reserved_ms < entry->created_ms + RESERVE_AFTER - SOON_MS) &&
	       !find_taken(at, true) && !entry_fits(&sample.layout, entry, NO_QUOTA) &&
	       fits_outside(&sample.layout, entry, 0, COVERED | ONLY_QUOTA) &&
	       fits_after(at, ends_by_itself, uncovered, COVERED);
}

/* shikiri cannot know that a pod never ends. A group's reservation that waits for one moves on as a
 * whole, and gives up the GPUs that it had. */
static bool group_awaits_endless_pod(const struct entry *entry)
{
	FOR_PODS(pod) {
		if (entry->reserved & bit(pod->node) && pod->due_ms == NEVER && is_running(pod) &&
		    pod->spec->controller <= JOB && pod->spec->resource != NO_GPU)
			return entry->n > 1;
	}
	return false;
}

static const struct pod *sole_victim;

static bool yields_alone(const struct entry *entry, const struct pod *pod)
{
	return pod == sole_victim && !is_grouped(pod->spec) && yields_to_colleague(entry, pod);
}

/* The pod exceeds a ceiling on every node, and would fit without its tenant's lower priorities.
 * Where the tenant is above one already, one of those must be enough. */
static bool could_free_ceiling(int at)
{
	const struct entry *entry = &sample.entries[at];
	unsigned above = 0;

	for (int node = 0; node < world.n_nodes; node++) {
		if (is_within_ceilings(&sample.layout, entry->pods[0], node))
			return false;
		above |= is_above_ceiling(&sample.layout, entry->pods[0], node) ? bit(node) : 0;
	}
	if (entry->n > 1 || find_taken(at, true))
		return false;
	FOR_PODS(pod) {
		sole_victim = pod;
		if (above && fits_after(at, yields_alone, 0, 0))
			return true;
	}
	return fits_after(at, yields_to_colleague, above, 0);
}

static void check_starvation(int at)
{
	const struct entry *entry = &sample.entries[at];
	const struct pod *pod = entry->pods[0];
	struct timers *timers = entry->timers;
	bool is_known = sample.is_possible[at] && !entry->is_opaque && !pod->is_gated &&
			!has_split_pod(entry->spec->tenant);
	bool is_owed = is_known && !sample.promised[at] && is_first_of_tenant(at) &&
		       !fits_outside(&sample.layout, entry, 0, 0);
	bool could_reclaim =
	    is_owed && world.scene->evicts && (!pod->was_served || pod->refused_ms) &&
	    (fits_after(at, may_be_reclaimed, 0, COVERED) || could_free_ceiling(at));
	bool could_preempt = is_owed && entry->n == 1 && entry->spec->priority > 0 &&
			     !has_resource_claim(entry->spec) && !find_taken(at, true) &&
			     fits_after(at, may_be_preempted, 0, 0) &&
			     fits_outside(&sample.layout, entry, 0, ONLY_QUOTA);
	bool is_next = is_known && !exceeds_subtenant(entry) && is_first_of_tenant(at);
	bool has_quota = is_next && fits_after(at, ends_by_itself, 0, COVERED) &&
			 (fits_outside(&sample.layout, entry, 0, COVERED | ONLY_QUOTA) ||
			  !entry_fits(&sample.layout, entry, ONLY_QUOTA));
	bool could_outwait = has_quota || (is_next && fits_after(at, makes_way, 0, COVERED));

	if (lasts(&timers->could_reclaim, could_reclaim,
		  could_reclaim ? reclaim_bound_ms(entry) : 0))
		violate("not-reclaimed", pod, "could have reclaimed since %d s",
			timers->could_reclaim / SECOND);
	if (lasts(&timers->could_preempt, could_preempt, RETRIED_MS))
		violate("not-preempted", pod, "could have preempted since %d s",
			timers->could_preempt / SECOND);
	if (lasts(&timers->could_reserve, is_owed && has_quota && has_to_reserve(at), SOON_MS))
		violate("not-reserved", pod, "could have reserved since %d s",
			timers->could_reserve / SECOND);
	if (lasts(&timers->could_outwait, could_outwait && !group_awaits_endless_pod(entry),
		  OUTWAITED_MS))
		violate("starved", pod, "has been passed since %d s",
			timers->could_outwait / SECOND);
	world.is_waiting_for_stream =
	    world.is_waiting_for_stream || (could_outwait && entry->created_ms < STREAMS_MS &&
					    timers->could_outwait < 2 * STREAMS_MS);
}

static void check_fair_share(int at)
{
	const struct entry *entry = &sample.entries[at];
	const struct pod *pod = entry->pods[0];
	bool holds = world.scene->evicts && world.scene->shares_fairly && sample.is_possible[at] &&
		     !entry->is_opaque && !pod->is_gated && !pod->was_served && could_share(at);

	FOR_PODS(other)
		holds = holds && !(other->deleted_ms && !pod_is_overdue(other));
	if (lasts(&entry->timers->could_share, holds, holds ? reclaim_bound_ms(entry) : 0))
		violate("not-shared", pod, "could have evicted by fair share since %d s",
			entry->timers->could_share / SECOND);
}

/* A pod that may be ahead of a waiting entry has started, so that entry's wait begins again. */
void liveness_note_bind(const struct pod *pod, bool is_covered)
{
	FOR_PODS(other) {
		bool is_own = other->spec->tenant == pod->spec->tenant;

		if (other->spec->priority + share_subtenant(other->spec, pod->spec) >
			pod->spec->priority ||
		    !(is_covered || is_own))
			continue;
		other->timers.could_reclaim = 0;
		world.workloads[other->workload].timers.could_reclaim = 0;
		/* Other tenants' pods of its priority may not keep passing a guaranteed entry. */
		if (!is_own && other->is_entitled && other->spec->priority == pod->spec->priority)
			continue;
		other->timers.could_outwait = 0;
		world.workloads[other->workload].timers.could_outwait = 0;
	}
}

/* --- explanations and quiet ------------------------------------------------------------------- */

static void check_explanations(void)
{
	for (int i = 0; i < sample.n; i++) {
		const struct entry *entry = &sample.entries[i];

		for (int k = 0; k < entry->n; k++) {
			struct pod *pod = entry->pods[k];

			if (lasts(&pod->fits_ms, strcmp(pod->code, "Fits") == 0,
				  entry->is_opaque ? RETRIED_MS : 2 * SOON_MS))
				violate("false-fits", pod, "is said to fit since %d s",
					pod->fits_ms / SECOND);
			if (lasts(&pod->repartition_ms,
				  sample.is_served[pod - world.pods] && !entry->is_complete &&
				      !entry->has_started,
				  SOON_MS))
				violate("futile-repartition", pod, "is in an incomplete group");
		}
	}
}

void count_call(struct pod *pod)
{
	int quiet_ms = world.now_ms - later(world.changed_ms, world.disturbed_ms);

	if (quiet_ms > 0 && ++pod->n_calls > 40 + quiet_ms / (15 * SECOND))
		violate("restless", pod, "was nudged or filtered %d times in %d s without a change",
			pod->n_calls, quiet_ms / SECOND);
}

static void forget_started_groups(void)
{
	bool waits[MAX_WORKLOADS] = {0};

	FOR_PODS(pod)
		waits[pod->workload] = waits[pod->workload] || is_waiting(pod);
	for (int i = 0; i < MAX_WORKLOADS; i++) {
		if (!waits[i])
			world.workloads[i].timers = (struct timers){0};
	}
}

void liveness_step(void)
{
	if (world.now_ms < world.sample_ms)
		return;
	world.sample_ms =
	    world.now_ms + earlier(later(world.now_ms - world.changed_ms, 6 * SECOND), 15 * SECOND);
	world.has_open_timer = world.is_waiting_for_stream = false;
	forget_started_groups();
	check_debts();
	memset(sample.is_served, 0, sizeof sample.is_served);
	if (daemon_is_up() && world.scene->has_mig_pool)
		daemon_repartitions(sample.is_served);
	if (is_busy() || !daemon_is_up() || list_entries(sample.entries) == 0)
		return;
	take_sample();
	for (int i = 0; i < sample.n; i++) {
		check_idle(i);
		check_reservation(i);
		check_mutual_wait(i);
		check_starvation(i);
		check_backfill(&sample.layout, &sample.entries[i]);
		check_fair_share(i);
	}
	check_explanations();
	check_hung_groups();
}
