#include "history.h"

#include <assert.h>
#include <string.h>

#include "daemon.h"
#include "rules.h"

#define MAX_PLANS 64

struct history history;

/* A busy scene guarantees single resources, and has its ceilings in gpuEquivalents. */
static struct quota read_quota(int tenant)
{
	struct quota quota = {.ceiling = INT_MAX};

	for (int k = 0; k < MAX_LIMITS; k++) {
		const struct limit_spec *limit = &world.tenants[tenant].limits[k];

		if (limit->exists && limit->unit < UNIT_GPU) {
			quota.ceiling = limit_ceiling(tenant, k);
		} else if (limit->exists) {
			quota.guaranteed[limit->unit - UNIT_GPU] =
			    limit_guarantee(tenant, k) / PARTS;
			quota.unlent[limit->unit - UNIT_GPU] =
			    earlier(limit->unlent, limit->guaranteed) + limit_grant(tenant, k);
		}
	}
	return quota;
}

void history_note(struct pod *pod, bool is_gone)
{
	if (!is_busy() || pod->spec->resource == NO_GPU)
		return;
	if (!pod->life) {
		assert(history.n_lives < MAX_LIVES);
		pod->life = &history.lives[history.n_lives++];
		*pod->life = (struct life){
		    .spec = pod->spec,
		    .created_ms = world.now_ms,
		    .doomed_ms = NEVER,
		    .gone_ms = NEVER,
		    .guaranteed = read_quota(pod->spec->tenant).guaranteed[pod->spec->resource]};
		memcpy(pod->life->name, pod->name, sizeof pod->name);
	}
	pod->life->node = pod->node;
	pod->life->bound_ms = pod->node == NO_NODE ? NEVER : pod->assumed_ms;
	pod->life->deleted_ms = pod->deleted_ms ? pod->deleted_ms : NEVER;
	if (is_gone || pod->phase > RUNNING)
		pod->life->gone_ms = earlier(pod->life->gone_ms, world.now_ms);
}

static struct round *open_round(bool is_preemption)
{
	struct round *round = &history.rounds[history.n_rounds++];

	assert(history.n_rounds < MAX_LIVES);
	*round = (struct round){.at_ms = world.now_ms, .is_preemption = is_preemption};
	for (int i = 0; i < world.n_nodes; i++) {
		const struct node *node = &world.nodes[i];
		const struct pod *owner = daemon_reserver(i);

		round->reserved_by[i] = owner ? owner->life : NULL;
		if (node->is_cordoned || node->taint || node->lost_ms || node->lacks_devices ||
		    node->lacks_labels)
			round->closed |= bit(i);
	}
	for (int i = 0; i < MAX_TENANTS; i++)
		round->quotas[i] = read_quota(i);
	return round;
}

static void add_pod(struct round *round, struct pod *pod, int node)
{
	pod->was_served = true;
	assert(round->n_pods < MAX_MEMBERS);
	round->nodes[round->n_pods] = node;
	round->pods[round->n_pods++] = pod->life;
}

/* If all victims were leaving already, the round only records whose room that is. */
void history_note_preemption(struct pod *pod, int node, struct pod *const *victims, int n)
{
	struct round *round = open_round(true);

	add_pod(round, pod, node);
	for (int i = 0; i < n; i++) {
		if (victims[i]->life && is_running(victims[i]))
			victims[i]->life->evicted_in = round;
	}
}

/* The plan that has the victim. Its pod may have been deleted: NULL. */
static const struct reclaim *find_plan(const struct reclaim *plans, int n, const struct pod *victim)
{
	for (const struct reclaim *plan = plans; plan < plans + n; plan++) {
		for (int i = 0; i < plan->evicts.n; i++) {
			if (plan->evicts.victims[i] == victim)
				return plan;
		}
	}
	return NULL;
}

/* Only shikirid can say for which pod it evicts, as it does in its log. */
void history_note_reclaim(const struct pod *victim)
{
	static struct reclaim plans[MAX_PLANS];
	int n = daemon_reclaims(plans, MAX_PLANS);
	const struct reclaim *own = find_plan(plans, n, victim);
	struct round *round;

	if (!is_running(victim))
		return;
	trace("reclaim for %s on n%d", own ? own->pod->name : "no pod", own ? own->node : NO_NODE);
	for (int i = history.n_rounds - 1;
	     own && i >= 0 && history.rounds[i].at_ms + SECOND / 2 > world.now_ms; i--) {
		round = &history.rounds[i];
		if (!round->is_preemption && round->n_pods > 0 &&
		    share_entry(round->pods[0], own->pod->life)) {
			victim->life->evicted_in = round;
			return;
		}
	}
	round = open_round(false);
	victim->life->evicted_in = round;
	for (int i = 0; own && i < n; i++) {
		if (share_entry(plans[i].pod->life, own->pod->life))
			add_pod(round, plans[i].pod, plans[i].node);
	}
	/* The plans of a group's other members may be a step behind. */
	FOR_PODS(pod) {
		bool is_missing =
		    own && is_waiting(pod) && pod->life && share_entry(pod->life, own->pod->life);

		for (int i = 0; i < round->n_pods; i++)
			is_missing = is_missing && round->pods[i] != pod->life;
		if (is_missing)
			add_pod(round, pod, NO_NODE);
	}
}

static int entry_size(const struct life *life, int at_ms)
{
	int n = is_grouped(life->spec) ? life->spec->replicas : 1;

	FOR_LIVES(member)
	n -= share_entry(member, life) && runs_at(member, at_ms);
	return n * life->spec->amount;
}

bool history_is_entitled(const struct life *life, int at_ms, int guaranteed)
{
	int left = guaranteed;

	FOR_LIVES(other)
	{
		if (share_guarantee(other, life) && runs_at(other, at_ms))
			left -= other->spec->amount;
	}
	FOR_LIVES(other)
	{
		if (share_guarantee(other, life) && waits_at(other, at_ms) &&
		    !share_entry(other, life) &&
		    other->spec->priority + (other < life) > life->spec->priority &&
		    entry_size(other, at_ms) <= left)
			left -= other->spec->amount;
	}
	return entry_size(life, at_ms) <= left;
}
