/* audit.c - the five promises about evictions. README.md states them. Nothing here calls shikiri.
 */
#include "audit.h"

#include "history.h"
#include "rules.h"
#include "waits.h"

#define QUIET_MS        (400 * SECOND)  /* without an eviction, before a scene is judged */
#define ENDLESS_MS      (600 * SECOND)  /* after arrivals stop */
#define SLOW_ENDLESS_MS (3600 * SECOND) /* It applies instead if pods stop slowly or hang. */
#define LEAVING_MS      (120 * SECOND)
#define USED_MS         (40 * SECOND)
#define CHURN_MS        (5 * SECOND)
#define WATCH_MS        100 /* until shikirid can know of an event */
#define MOST_DEVICES    8   /* of a node */
#define STARTED         300 /* the rank of a started group's missing members */
#define ENTITLED        400 /* a rank above every priority */

/* --- a guarantee is safe ---------------------------------------------------------------------- */

/* Whether it started while its tenant's Pending pods needed the rest of the guarantee. */
static bool has_passed_entry(const struct life *life, int guaranteed)
{
	int wanted = life->spec->amount;
	bool has_waiting = false;

	FOR_LIVES(other)
	{
		bool waits = waits_at(other, life->bound_ms) && !share_entry(other, life);

		if (other == life || !share_guarantee(other, life))
			continue;
		has_waiting = has_waiting || (waits && other->spec->amount <= guaranteed);
		wanted += waits || holds_at(other, life->bound_ms) ? other->spec->amount : 0;
	}
	return has_waiting && wanted > guaranteed;
}

/* docs/reference/quota.md has the order, and queue.md the place of a pod that has passed an entry.
 */
static bool is_guaranteed(const struct life *life, int at_ms, int guaranteed)
{
	bool is_last = has_passed_entry(life, guaranteed);
	int used = life->spec->amount;

	FOR_LIVES(other)
	{
		bool is_older = is_last || other->bound_ms <= life->bound_ms;

		if (other == life || other->spec->tenant != life->spec->tenant)
			continue;
		if (is_last && waits_at(other, at_ms) &&
		    other->created_ms / SECOND <= life->bound_ms / SECOND)
			return false;
		if (share_guarantee(other, life) &&
		    (runs_at(other, at_ms) || is_overdue_at(other, at_ms)) &&
		    other->spec->priority + is_older > life->spec->priority)
			used += other->spec->amount;
	}
	return used <= guaranteed;
}

static bool breaks_guarantee(const struct life *victim)
{
	const struct round *round = victim->evicted_in;
	int guaranteed = round->quotas[victim->spec->tenant].guaranteed[victim->spec->resource];

	return round->pods[0]->spec->tenant != victim->spec->tenant &&
	       is_guaranteed(victim, round->at_ms - 1, guaranteed) &&
	       is_guaranteed(victim, round->at_ms - WATCH_MS, guaranteed);
}

/* --- where a pod could start ------------------------------------------------------------------ */

/* Each node has one resource, and each tenant is a trust domain. */
struct site {
	const struct round *round;
	unsigned closed;                  /* nodes */
	int used[MAX_NODES][MAX_TENANTS]; /* devices */
};

static void occupy(struct site *site, const struct life *life, int node, int sign)
{
	site->used[node][life->spec->tenant] += sign * life->spec->amount;
}

/* For that tenant, or with -1 for a tenant without pods. */
static int count_free(const struct site *site, int node, int resource, int tenant)
{
	int left = site->closed & bit(node) ? 0 : node_capacity(node, resource);

	for (int i = 0; i < MAX_TENANTS; i++) {
		if (resource == SHARED && i != tenant && site->used[node][i] > 0)
			return 0;
		left -= site->used[node][i];
	}
	return later(0, left);
}

static int count_all_free(const struct site *site, int resource, int tenant)
{
	int sum = 0;

	for (int node = 0; node < world.n_nodes; node++)
		sum += count_free(site, node, resource, tenant);
	return sum;
}

static int count_used(const struct site *site, int tenant, int resource)
{
	int sum = 0;

	for (int node = 0; node < world.n_nodes; node++)
		sum += node_capacity(node, resource) ? site->used[node][tenant] : 0;
	return sum;
}

/* With the new pods on the site. A tenant's own shared pools serve what it keeps first. */
static bool quota_allows(const struct site *site, int tenant, int resource)
{
	const struct quota *quotas = site->round->quotas;
	int open = count_all_free(site, resource, -1);
	int parts = 0;
	int kept = 0;

	for (int i = 0; i < RESOURCE_COUNT; i++)
		parts += count_used(site, tenant, i) *
			 device_charge(&(struct limit_spec){.exists = 1}, i, 0);
	for (int i = 0; i < MAX_TENANTS; i++)
		kept += later(0, quotas[i].unlent[resource] - count_used(site, i, resource) -
				     (count_all_free(site, resource, i) - open));
	return parts <= quotas[tenant].ceiling &&
	       (kept <= open ||
		count_used(site, tenant, resource) <= quotas[tenant].unlent[resource]);
}

/* Puts so many pods like this one on the site, each on the fullest node that will do; or none. */
static bool place(struct site *site, const struct life *life, int n)
{
	const struct workload_spec *spec = life->spec;

	if (n == 0)
		return quota_allows(site, spec->tenant, spec->resource);
	for (int i = 0; i < MOST_DEVICES * world.n_nodes; i++) {
		int node = i % world.n_nodes;

		if (count_free(site, node, spec->resource, spec->tenant) !=
			spec->amount + i / world.n_nodes ||
		    !is_selected(spec->selector, node) || (unsigned)spec->hidden_nodes & bit(node))
			continue;
		occupy(site, life, node, +1);
		if (place(site, life, n - 1))
			return true;
		occupy(site, life, node, -1);
	}
	return false;
}

/* --- a victim is needed ----------------------------------------------------------------------- */

/* Which other entries take room first. The history does not show whether one has kept quota. */
enum queue { NO_QUEUE, PLAIN_QUEUE, WITH_KEPT_QUOTA };

/* A group counts as one victim, and so does a shared pool that is emptied. */
static bool are_one_victim(const struct life *a, const struct life *b)
{
	const struct round *round = a->evicted_in;

	return round == b->evicted_in &&
	       (share_entry(a, b) ||
		(a->spec->resource == SHARED && a->node == b->node && round->n_pods > 0 &&
		 a->spec->tenant != round->pods[0]->spec->tenant));
}

/* Or gone. shikirid knows of an eviction at once, and of any other end when the watch shows it.
 * A rollout's new pod has the room of the old pods that it came to replace, even if no watch has
 * shown their deletion. */
static bool is_leaving(const struct life *life, const struct round *round)
{
	if (life->doomed_ms <= round->pods[0]->created_ms && life->spec == round->pods[0]->spec)
		return life->gone_ms - round->at_ms <= LEAVING_MS;
	return (life->evicted_in
		    ? life->evicted_in < round
		    : earlier(life->deleted_ms, life->gone_ms) <= round->at_ms - WATCH_MS) &&
	       life->gone_ms - round->at_ms <= LEAVING_MS;
}

static bool has_passed_entitled(const struct life *life)
{
	int at_ms = life->bound_ms - 1;

	FOR_LIVES(other)
	{
		if (share_guarantee(other, life) && waits_at(other, at_ms) &&
		    history_is_entitled(other, at_ms, other->guaranteed))
			return !history_is_entitled(life, at_ms, life->guaranteed);
	}
	return false;
}

/* By the first two rules of the queue. Pods that borrow behind an entry leave the guarantee unused.
 */
static int rank(const struct life *life, const struct round *round, enum queue queue)
{
	int guaranteed = round->quotas[life->spec->tenant].guaranteed[life->spec->resource];
	int priority = life->spec->priority;

	FOR_LIVES(other)
	{
		if (share_entry(other, life) && runs_at(other, round->at_ms))
			priority = STARTED;
		if (queue == WITH_KEPT_QUOTA && share_guarantee(other, life) &&
		    runs_at(other, round->at_ms) && has_passed_entitled(other))
			guaranteed += other->spec->amount;
	}
	return ENTITLED * history_is_entitled(life, round->at_ms, guaranteed) + priority;
}

static bool is_rival(const struct life *life, const struct round *round)
{
	return waits_at(life, round->at_ms) && !share_entry(life, round->pods[0]);
}

/* The latest first, because it may have taken an earlier pod's node. */
static void add_successors(struct site *site, bool *is_placed)
{
	for (const struct round *round = site->round; round-- > history.rounds;) {
		for (int i = 0; i < round->n_pods; i++) {
			const struct life *life = round->pods[i];
			int node = round->nodes[i] == NO_NODE ? life->node : round->nodes[i];

			if (!is_rival(life, site->round) || is_placed[life - history.lives])
				continue;
			if (node != NO_NODE && count_free(site, node, life->spec->resource,
							  life->spec->tenant) >= life->spec->amount)
				occupy(site, life, node, +1);
			else if (!place(site, life, 1))
				continue;
			is_placed[life - history.lives] = true;
		}
	}
}

/* An entry that does not fit takes nothing, except the nodes that it reserves within its guarantee.
 */
static void add_entry(struct site *site, const struct life *life, bool is_entitled, bool *is_placed)
{
	const struct round *round = site->round;
	int n = 0;

	FOR_LIVES(member)
	{
		if (!share_entry(member, life) || !is_rival(member, round))
			continue;
		is_placed[member - history.lives] = true;
		n++;
	}
	if (place(site, life, n) || !is_entitled)
		return;
	for (int node = 0; node < world.n_nodes; node++) {
		if (round->reserved_by[node] && share_entry(round->reserved_by[node], life))
			site->closed |= bit(node);
	}
}

/* Between tenants of one rank, fair share decides, so either may be ahead. */
static void add_entries_ahead(struct site *site, enum queue queue, bool *is_placed)
{
	const struct round *round = site->round;
	const struct life *own = round->pods[0];
	static int ranks[MAX_LIVES];
	int own_rank = rank(own, round, queue);

	FOR_LIVES(life)
	ranks[life - history.lives] = is_rival(life, round) ? rank(life, round, queue) : -1;
	for (int at = 2 * ENTITLED; at >= own_rank; at -= 100) {
		FOR_LIVES(life)
		{
			if (!is_placed[life - history.lives] && ranks[life - history.lives] == at &&
			    (at > own_rank || life->spec->tenant != own->spec->tenant ||
			     life->created_ms / SECOND <= own->created_ms / SECOND))
				add_entry(site, life, at >= ENTITLED, is_placed);
		}
	}
}

/* What each tenant would use of each node that has the resource. */
static void trace_site(const struct site *site)
{
	const struct workload_spec *spec = site->round->pods[0]->spec;
	struct shk_buf line = {0};

	for (int node = 0; node < world.n_nodes; node++) {
		const int *used = site->used[node];

		if (node_capacity(node, spec->resource))
			shk_buf_printf(&line, " n%d%s %d+%d+%d+%d", node,
				       site->closed & bit(node) ? " closed" : "", used[0], used[1],
				       used[2], used[3]);
	}
	trace("audit: t%d has room for %d beside%s", spec->tenant, spec->amount, line.data);
	shk_buf_fini(&line);
}

static bool could_start_beside(const struct life *victim, enum queue queue)
{
	const struct round *round = victim->evicted_in;
	struct site site = {.round = round, .closed = round->closed};
	bool is_placed[MAX_LIVES] = {0};

	FOR_LIVES(life)
	{
		if (life->bound_ms <= round->at_ms && !is_leaving(life, round))
			occupy(&site, life, life->node, +1);
	}
	add_successors(&site, is_placed);
	if (queue != NO_QUEUE)
		add_entries_ahead(&site, queue, is_placed);
	FOR_LIVES(life)
	{
		if (life->evicted_in == round && !are_one_victim(victim, life))
			occupy(&site, life, life->node, -1);
	}
	for (int i = 0; i < round->n_pods; i++)
		site.closed &= ~bit(round->nodes[i]) | round->closed;
	if (!place(&(struct site[]){site}[0], round->pods[0], round->n_pods))
		return false;
	trace_site(&site);
	return true;
}

/* --- all promises ----------------------------------------------------------------------------- */

static bool is_used(const struct round *round)
{
	int free_ms = 0;

	FOR_LIVES(life)
	free_ms = life->evicted_in == round ? later(free_ms, life->gone_ms) : free_ms;
	for (int i = 0; i < round->n_pods; i++) {
		if (earlier(round->pods[i]->bound_ms, round->pods[i]->gone_ms) - USED_MS > free_ms)
			return false;
	}
	return true;
}

static bool is_churn(const struct life *victim)
{
	const struct round *round = victim->evicted_in;

	return round->at_ms - victim->bound_ms <= CHURN_MS &&
	       waits_at(round->pods[0], victim->bound_ms);
}

static bool holds_for_any(const struct life *victim, bool (*holds)(const struct life *victim))
{
	FOR_LIVES(life)
	{
		if (are_one_victim(victim, life) && holds(life))
			return true;
	}
	return false;
}

static enum finding judge(const struct life *victim)
{
	const struct round *round = victim->evicted_in;

	if (round->n_pods == 0) /* its pod had been deleted */
		return NEEDLESS_VICTIM;
	if (holds_for_any(victim, breaks_guarantee))
		return GUARANTEED_VICTIM;
	if (!waits_at(round->pods[0], round->at_ms) ||
	    (could_start_beside(victim, PLAIN_QUEUE) &&
	     could_start_beside(victim, WITH_KEPT_QUOTA)))
		return NEEDLESS_VICTIM;
	if (!is_used(round))
		return UNUSED_VICTIM;
	if (holds_for_any(victim, is_churn))
		return CHURN;
	return could_start_beside(victim, NO_QUEUE) ? CONTESTED : SOUND;
}

static int last_eviction_ms(void)
{
	int last_ms = 0;

	FOR_LIVES(life)
	last_ms = life->evicted_in ? later(last_ms, life->deleted_ms) : last_ms;
	return last_ms;
}

static bool is_endless(void)
{
	return last_eviction_ms() > world.scene->calm_s * SECOND +
					(world.scene->runs_to_rest ? SLOW_ENDLESS_MS : ENDLESS_MS);
}

bool audit_is_due(void)
{
	if (world.scene->runs_to_rest)
		return is_endless() || waits_are_final();
	return is_endless() || world.now_ms > later(last_eviction_ms() + QUIET_MS,
						    later(world.scene->end_s * SECOND,
							  world.scene->calm_s * SECOND + QUIET_MS));
}

static void count(const struct life *victim, enum finding finding)
{
	static const char *const kinds[FINDING_COUNT] = {"endless-evictions",
							 "guaranteed-victim",
							 "needless-victim",
							 "unused-victim",
							 "churn",
							 "contested",
							 "sound"};
	const struct round *round = victim->evicted_in;
	const char *how = round->is_preemption ? "preempts" : "reclaims";
	const char *name = round->n_pods > 0 ? round->pods[0]->name : "no pod";

	world.verdict.audit.counts[finding]++;
	trace("audit %s: at %.3f, %s %s %s", kinds[finding], round->at_ms / 1000.0, name, how,
	      victim->name);
	if (finding < (settings.is_strict ? CONTESTED : NEEDLESS_VICTIM))
		violate(kinds[finding], NULL, "loses %s at %d s, which %s %s", victim->name,
			round->at_ms / SECOND, name, how);
}

/* A loop counts only until the scene's end, or it would outweigh all other evictions. */
void audit_judge(void)
{
	bool loops = is_endless();

	if (loops)
		violate("endless-evictions", NULL, "still evicts pods");
	else if (world.scene->runs_to_rest)
		waits_judge();
	FOR_LIVES(life)
	{
		const struct life *first = history.lives;

		if (!life->evicted_in || (loops && life->deleted_ms > world.scene->end_s * SECOND))
			continue;
		while (!are_one_victim(life, first))
			first++;
		if (first == life)
			count(life, loops && life->deleted_ms > world.scene->calm_s * SECOND
					? ENDLESS
					: judge(life));
	}
	audit_measure();
}
