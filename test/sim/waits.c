/* waits.c - a pod within its guarantee starts if evicting eligible borrowers would start it.
 *
 * The rules are the manual's, for single pods of whole GPUs. At rest, every terminating pod is
 * stuck. shikirid supplies only the reserved nodes, and the code that labels a failure. */
#include "waits.h"

#include <string.h>

#include "daemon.h"
#include "history.h"
#include "rules.h"

#define REST_MS         (320 * SECOND) /* kube-scheduler retries every pod within this time. */
#define LONGEST_WAIT_MS (900 * SECOND)

/* Pods fill a guarantee by priority, and then by arrival. A stuck pod keeps its place. */
static bool is_borrower(const struct life *life)
{
	int used = life->spec->amount;

	FOR_LIVES(other)
	{
		if (share_guarantee(other, life) && holds_at(other, world.now_ms) &&
		    other->spec->priority + (other->bound_ms < life->bound_ms) >
			life->spec->priority)
			used += other->spec->amount;
	}
	return used > life->guaranteed;
}

static bool is_ahead(const struct pod *other, const struct pod *pod)
{
	if (other->spec->priority != pod->spec->priority)
		return other->spec->priority > pod->spec->priority;
	if (other->created_ms / SECOND != pod->created_ms / SECOND)
		return other->created_ms < pod->created_ms;
	return strcmp(other->name, pod->name) < 0;
}

/* Stuck pods hold their quota, and so do the tenant's entries ahead that fit in the guarantee. An
 * entry that keeps quota does not count the pods that have passed it, because those borrow. */
static bool is_within_guarantee(const struct pod *pod, bool keeps_quota)
{
	int used = pod->amount;

	FOR_PODS(other) {
		bool has_passed =
		    keeps_quota && other->may_have_passed && other->bound_ms > pod->created_ms;

		if (!share_guarantee(other->life, pod->life) || has_passed)
			continue;
		if (!is_waiting(other) ||
		    (is_ahead(other, pod) && is_within_guarantee(other, true)))
			used += other->amount;
	}
	return used <= pod->life->guaranteed;
}

/* Nobody can know that a running pod will hang, so it is as eligible as any other. */
static bool is_eligible(const struct pod *victim, const struct pod *pod, int node)
{
	bool is_preemptible = victim->node == node && victim->spec->priority < pod->spec->priority;

	return is_running(victim) && is_borrower(victim->life) &&
	       (world.scene->evicts || is_preemptible);
}

/* A pod whose victims hang looks for others only twice. Then it keeps its nomination. */
static bool has_given_up(const struct pod *pod)
{
	return pod->nominated != NO_NODE && pod->n_withdrawals >= 2;
}

static bool could_start_on(const struct pod *pod, int node)
{
	static struct layout layout; /* It is too large for the stack. */
	bool may_evict;

	layout_now(&layout, false);
	/* kube-scheduler preempts only on a node that lacks room. */
	may_evict = world.scene->evicts || find_obstacle(&layout, pod, node, 0);
	FOR_PODS(other) {
		if (may_evict && is_eligible(other, pod, node))
			layout_without(&layout, other);
		if (has_given_up(other) && other->spec->priority >= pod->spec->priority)
			layout_add(&layout, other, other->nominated);
	}
	return !find_obstacle(&layout, pod, node, 0) && find_deprived(&layout, pod, node) < 0;
}

/* The queue keeps a node for a guaranteed pod of a higher priority, because shikirid cannot know
 * that the Jobs there never end. */
static bool is_reserved_against(const struct pod *pod, int node)
{
	const struct pod *owner = daemon_reserver(node);
	int left = node_capacity(node, GPU);

	FOR_PODS(other)
		left -= other->node == node && other->deleted_ms ? other->amount : 0;
	return owner && owner->amount <= left && owner->spec->priority > pod->spec->priority &&
	       is_within_guarantee(owner, true);
}

static const struct pod *find_owed_pod(void)
{
	FOR_PODS(pod) {
		if (!is_waiting(pod) || has_given_up(pod) || !is_within_guarantee(pod, false))
			continue;
		for (int node = 0; node < world.n_nodes; node++) {
			if (could_start_on(pod, node) && !is_reserved_against(pod, node))
				return pod;
		}
	}
	return NULL;
}

bool waits_are_final(void)
{
	bool has_pending = false;

	FOR_PODS(pod)
		has_pending = has_pending || pod->node == NO_NODE;
	if (!has_pending)
		return !cluster_has_more_pods();
	return cluster_is_settled() &&
	       world.now_ms > world.changed_ms + (find_owed_pod() ? LONGEST_WAIT_MS : REST_MS);
}

void waits_judge(void)
{
	const struct pod *pod = find_owed_pod();

	if (!pod)
		return;
	daemon_explain();
	violate("endless-wait", pod,
		"is within its guarantee, and at most borrowers are in its way");
}
