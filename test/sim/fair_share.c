/* fair_share.c - bounds on what a tenant borrows, and the evictions that they allow. */
#include "daemon.h"
#include "rules.h"

#define NOTICE_MS (3 * SECOND)

static int weight(int tenant)
{
	return 1 + world.scene->tenants[tenant].extra_weight;
}

static bool has_guarantee(int tenant)
{
	for (int k = 0; k < MAX_LIMITS; k++) {
		if (limit_guarantee(tenant, k) >= 0)
			return true;
	}
	return false;
}

static bool surely_borrows(const struct pod *pod)
{
	return !has_guarantee(pod->spec->tenant) || is_surely_borrowed(pod);
}

static int least_borrowed(int tenant)
{
	int sum = 0;

	FOR_PODS(pod) {
		if (pod->spec->tenant == tenant && is_running(pod) && surely_borrows(pod))
			sum += plain_charge(pod);
	}
	return sum;
}

/* A pod that is stuck keeps its charge. */
static int most_borrowed(int tenant)
{
	int sum = 0;

	FOR_PODS(pod) {
		if (pod->spec->tenant == tenant && pod->node != NO_NODE && pod->phase <= RUNNING &&
		    (!pod->deleted_ms || pod->is_removed || pod_is_overdue(pod) ||
		     world.nodes[pod->node].lost_ms))
			sum += plain_charge(pod);
	}
	return sum;
}

bool is_surely_fair(const struct pod *pod, const struct pod *victim)
{
	int own = pod->spec->tenant;
	int other = victim->spec->tenant;

	return own != other && victim->spec->priority <= pod->spec->priority &&
	       surely_borrows(victim) &&
	       (least_borrowed(other) - plain_charge(victim)) * weight(own) >=
		   (most_borrowed(own) + plain_charge(pod)) * weight(other);
}

/* Not even if the tenant had no other pod. */
static bool must_borrow(const struct reclaim *reclaim)
{
	static const struct layout empty;

	return !may_be_covered(&empty, reclaim->pod, reclaim->node);
}

/* What the tenant will surely borrow once the pods of these plans run. */
static int least_planned(int tenant, const struct reclaim *reclaims, int n)
{
	int sum = least_borrowed(tenant);

	for (const struct reclaim *reclaim = reclaims; reclaim < reclaims + n; reclaim++) {
		if (reclaim->pod->spec->tenant == tenant && is_waiting(reclaim->pod) &&
		    must_borrow(reclaim))
			sum += plain_charge(reclaim->pod);
		for (int i = 0; i < reclaim->evicts.n; i++) {
			const struct pod *victim = reclaim->evicts.victims[i];

			if (victim->spec->tenant == tenant && is_running(victim))
				sum -= plain_charge(victim);
		}
	}
	return sum;
}

/* The tenant's pods that are nominated, or for which others were evicted, may count too. */
static int most_planned(int tenant)
{
	int sum = most_borrowed(tenant);

	FOR_PODS(pod) {
		if (pod->spec->tenant == tenant && pod->node == NO_NODE &&
		    (pod->was_served || pod->assumed != NO_NODE))
			sum += plain_charge(pod);
	}
	return sum;
}

/* A group's plans take a step longer, so it may be about to evict the tenant's pods. */
static bool has_waiting_group(int tenant)
{
	FOR_PODS(pod) {
		if (pod->spec->tenant != tenant && is_waiting(pod) && is_grouped(pod->spec))
			return true;
	}
	return false;
}

void check_share(const struct pod *victim, const struct reclaim *reclaims, int n)
{
	const struct pod *pod = reclaims[n - 1].pod;
	int own = pod->spec->tenant;
	int other = victim->spec->tenant;

	if (victim->spec->resource == NO_GPU || !is_running(victim) ||
	    victim->spec->priority < pod->spec->priority || !must_borrow(&reclaims[n - 1]) ||
	    world.disturbed_ms + NOTICE_MS >= world.now_ms || world.refused_ms)
		return;
	/* A share counts a grant until the state thread, which polls slowly here, has removed it.
	 */
	if (world.tenants[own].grant_end_ms &&
	    world.tenants[own].grant_end_ms + 11 * SECOND > world.now_ms &&
	    world.tenants[own].grant_end_ms <= world.now_ms)
		return;
	if (!world.scene->shares_fairly || own == other ||
	    victim->spec->priority > pod->spec->priority)
		violate("unfair-eviction", pod, "would borrow, but evicts %s", victim->name);
	else if (!has_waiting_group(own) &&
		 (most_planned(other) - plain_charge(victim)) * weight(own) <
		     least_planned(own, reclaims, n) * weight(other))
		violate("unfair-eviction", pod, "evicts %s, whose tenant then borrows less",
			victim->name);
}
