/* prop_queue.c - seeded histories on the real planner and checks, with stale editions and plans,
 * slow binds, lost nudges, lapsed turns and restarts. The properties do their own accounting. */
#include "queue_sim.h"
#include "random_town.h"

#define GPU_PARTS    28 /* so that a MIG slice and a replica are whole numbers */
#define JOBS         40
#define PATIENCE_MS  (10 * QSIM_MINUTE_MS) /* for lost nudges and backoff */
#define FAULTY_SEEDS 50

enum property {
	QUOTA,
	ISOLATION,
	EVERY_JOB_STARTS,
	NO_IDLE_GPU,
	ENTITLED_FIRST,
	WHOLE_GROUPS,
	PROPERTIES
};

static const char *const property_names[PROPERTIES] = {
    "quota holds",
    "isolation holds",
    "every job that could fit starts",
    "no GPU stays free while a pod that fits waits",
    "no borrower takes the GPUs that an entitled pod fits",
    "groups start whole",
};

struct watch {
	int64_t idle_ms;    /* for how long on end the job's pod has had a free place */
	int64_t partial_ms; /* for how long the group has been partly bound */
	bool is_excused;    /* its turn may count on GPUs whose hold was lost in a restart */
};

struct history {
	struct qsim sim;
	struct watch watches[JOBS];
	struct qsim_job *jobs[JOBS];
	size_t n_jobs;
	unsigned broken; /* bit 1 << property */
	int64_t first_broken_ms;
	bool has_reserved;
	bool has_lost_holds; /* and their binds may still be in flight */
};

static void require(struct qsim *sim, bool holds, enum property property)
{
	struct history *history = sim->context;

	if (holds)
		return;
	if (!history->broken)
		history->first_broken_ms = sim->now_ms;
	history->broken |= 1U << property;
}

/* --- accounting ----------------------------------------------------------------------------- */

static int64_t parts_of(const struct qsim_request *request)
{
	return request->devices * GPU_PARTS / qsim_devices_per_gpu[request->kind];
}

enum scope { BOUND, PLACED /* also binds in flight */, SUBMITTED /* also Pending pods */ };

static int64_t usage_of(const struct qsim *sim, size_t tenant, enum scope scope)
{
	int64_t parts = 0;

	for (size_t i = 0; i < sim->pods.n; i++) {
		const struct qsim_pod *pod = sim->pods.items[i];

		if (pod->job->request.tenant == tenant && !pod->job->has_ended &&
		    (pod->is_bound || (scope == PLACED && pod->node) || scope == SUBMITTED))
			parts += parts_of(&pod->job->request);
	}
	return parts;
}

static int64_t capacity_of(const struct qsim *sim)
{
	int64_t parts = 0;

	for (size_t i = 0; i < sim->n_nodes; i++)
		parts +=
		    sim->nodes[i].devices * GPU_PARTS / qsim_devices_per_gpu[sim->nodes[i].kind];
	return parts;
}

/* Whether the tenant may use that much more, as docs/reference/quota.md states it. */
static bool is_within_quota(const struct qsim *sim, size_t tenant, int64_t more)
{
	const struct qsim_tenant *own = &sim->tenants[tenant];
	int64_t used = usage_of(sim, tenant, BOUND) + more;
	int64_t room = capacity_of(sim);

	for (size_t i = 0; i < sim->n_tenants; i++) {
		int64_t unlent =
		    (sim->tenants[i].guaranteed - sim->tenants[i].lendable) * GPU_PARTS;
		int64_t other = usage_of(sim, i, BOUND);

		if (i != tenant)
			room -= other > unlent ? other : unlent;
	}
	return (own->ceiling == 0 || used <= own->ceiling * GPU_PARTS) &&
	       (used <= own->guaranteed * GPU_PARTS || used <= room);
}

static bool is_isolated(const struct qsim *sim, size_t tenant, const struct qsim_node *node)
{
	for (size_t i = 0; node->kind == QSIM_SHARED && i < sim->pods.n; i++) {
		const struct qsim_pod *pod = sim->pods.items[i];

		if (pod->is_bound && pod->node == node && !pod->job->has_ended &&
		    sim->tenants[pod->job->request.tenant].domain != sim->tenants[tenant].domain)
			return false;
	}
	return true;
}

/* How many of the job's pods the node has room for. */
static int64_t room_on(const struct qsim *sim, const struct qsim_request *request,
		       const struct qsim_node *node)
{
	if (node->kind != request->kind || !is_isolated(sim, request->tenant, node))
		return 0;
	return (node->devices - node->used) / request->devices;
}

static int64_t room_for(const struct qsim *sim, const struct qsim_request *request)
{
	int64_t n = 0;

	for (size_t i = 0; i < sim->n_nodes; i++)
		n += room_on(sim, request, &sim->nodes[i]);
	return n;
}

static bool could_start(const struct qsim *sim, const struct qsim_job *job)
{
	const struct qsim_request *request = &job->request;
	int64_t missing = (int64_t)(request->n_pods - job->n_bound);

	return missing > 0 && !request->is_unplaceable && room_for(sim, request) >= missing &&
	       is_within_quota(sim, request->tenant, missing * parts_of(request));
}

/* --- the properties ------------------------------------------------------------------------- */

static void check_bind(struct qsim *sim, const struct qsim_pod *pod)
{
	require(sim, is_within_quota(sim, pod->job->request.tenant, 0), QUOTA);
	require(sim, is_isolated(sim, pod->job->request.tenant, pod->node), ISOLATION);
}

/* A single pod that the plan knows as entitled, and whose turn has not lapsed. */
static bool is_owed(const struct qsim *sim, const struct qsim_pod *pod)
{
	const struct shk_member *member = shk_pending_member(sim->plan, pod->pod.uid);
	const struct qsim_request *request = &pod->job->request;

	return member && member->entry->is_entitled && member->entry->state != SHK_ENTRY_BACKOFF &&
	       request->n_pods == 1 && !request->is_unplaceable &&
	       usage_of(sim, request->tenant, member->turn ? PLACED : SUBMITTED) +
		       (member->turn ? parts_of(request) : 0) <=
		   sim->tenants[request->tenant].guaranteed * GPU_PARTS;
}

static void excuse(struct history *history, const struct qsim_job *job)
{
	history->has_lost_holds &= history->sim.binding.n > 0;
	for (size_t i = 0; i < history->n_jobs; i++)
		history->watches[i].is_excused |=
		    history->has_lost_holds && history->jobs[i] == job;
}

/* A pod that takes whole GPUs for a tenant beyond its guarantee, and was not entitled when the plan
 * was made, must leave each entitled pod some place. A started group keeps its own. */
static void check_pass(struct qsim *sim, const struct qsim_pod *pod, const struct qsim_node *node)
{
	const struct shk_member *member = shk_pending_member(sim->plan, pod->pod.uid);
	const struct qsim_request *request = &pod->job->request;
	struct qsim_node after = *node;

	excuse(sim->context, pod->job);
	if (node->kind != QSIM_WHOLE || request->n_pods > 1 || sim->binding.n > 0 ||
	    (member && member->entry->is_entitled) ||
	    usage_of(sim, request->tenant, PLACED) + parts_of(request) <=
		sim->tenants[request->tenant].guaranteed * GPU_PARTS)
		return;
	after.used += request->devices;
	for (size_t i = 0; i < sim->pending.n && !sim->world.next; i++) {
		const struct qsim_pod *other = sim->pending.items[i];
		const struct qsim_request *asked = &other->job->request;
		int64_t room = room_on(sim, asked, node);

		if (room > 0 && room_on(sim, asked, &after) == 0 && is_owed(sim, other))
			require(sim, room_for(sim, asked) > room, ENTITLED_FIRST);
	}
}

static bool has_reservation(const struct shk_pending_plan *plan)
{
	for (size_t i = 0; i < plan->n_entries; i++) {
		if (plan->entries[i]->reservation.n > 0)
			return true;
	}
	return false;
}

static void check_rest(struct qsim *sim, int64_t for_ms)
{
	struct history *history = sim->context;
	bool is_reserved = has_reservation(sim->plan);

	history->has_reserved |= is_reserved;
	for (size_t i = 0; i < history->n_jobs; i++) {
		const struct qsim_job *job = history->jobs[i];
		struct watch *watch = &history->watches[i];

		if (job->started_ms || job->has_ended)
			continue;
		watch->idle_ms =
		    !is_reserved && could_start(sim, job) ? watch->idle_ms + for_ms : 0;
		watch->partial_ms += job->n_bound > 0 ? for_ms : 0;
		require(sim, watch->idle_ms <= PATIENCE_MS, NO_IDLE_GPU);
		require(sim, watch->partial_ms <= PATIENCE_MS || watch->is_excused, WHOLE_GROUPS);
	}
}

/* --- a history ------------------------------------------------------------------------------ */

static void open_cluster(struct qsim *sim, struct dice *dice)
{
	const int64_t n_whole = 2 + pick(dice, 3);
	struct qsim_tenant tenants[3] = {0};

	for (size_t i = 0; i < 3; i++) {
		int64_t guaranteed = pick(dice, n_whole * 8 / 3 + 1);

		tenants[i].guaranteed = guaranteed;
		tenants[i].lendable = chance(dice, 75) ? guaranteed : guaranteed / 2;
		tenants[i].ceiling = chance(dice, 30) ? guaranteed + 1 + pick(dice, 8) : 0;
		tenants[i].weight = 1 + pick(dice, 3);
		tenants[i].domain = (int)pick(dice, 2);
	}
	qsim_init(sim, NULL, tenants, 3);
	qsim_add_nodes(sim, (size_t)n_whole, QSIM_WHOLE, 8);
	qsim_add_nodes(sim, 1, QSIM_MIG, 1);
	qsim_add_nodes(sim, 2, QSIM_SHARED, 1);
	sim->seed = (unsigned)pick(dice, INT32_MAX);
	if (chance(dice, 75))
		sim->noise = (struct qsim_noise){.stale_edition = (int)pick(dice, 50),
						 .stale_plan = (int)pick(dice, 70),
						 .slow_bind = (int)pick(dice, 60),
						 .lost_nudge = (int)pick(dice, 15)};
	sim->refresh_ms = 5 * QSIM_MINUTE_MS;
	sim->on_pass = check_pass;
	sim->on_bind = check_bind;
	sim->on_rest = check_rest;
}

static struct qsim_request random_request(struct dice *dice)
{
	static const int64_t sizes[] = {1, 1, 2, 2, 4, 8};
	struct qsim_request request = {.n_pods = 1};

	request.tenant = (size_t)pick(dice, 3);
	request.kind = chance(dice, 70) ? QSIM_WHOLE : (enum qsim_kind)(1 + pick(dice, 2));
	request.devices = request.kind == QSIM_WHOLE ? sizes[pick(dice, 6)] : 1 + pick(dice, 3);
	request.priority = chance(dice, 20) ? 100 : 0;
	request.duration_ms = (1 + pick(dice, 60)) * QSIM_MINUTE_MS;
	if (chance(dice, 20))
		request.n_pods = (size_t)(2 + pick(dice, 3));
	else
		request.is_unplaceable = chance(dice, 4);
	return request;
}

static void submit_all(struct history *history, struct dice *dice)
{
	struct qsim *sim = &history->sim;

	while (history->n_jobs < JOBS) {
		const struct qsim_request request = random_request(dice);

		history->jobs[history->n_jobs++] = qsim_submit(sim, &request);
		qsim_run(sim, sim->now_ms + pick(dice, chance(dice, 50) ? 30 : 5 * QSIM_MINUTE_MS));
		if (chance(dice, 5)) {
			history->has_lost_holds = sim->binding.n > 0;
			qsim_restart(sim);
		}
	}
}

/* The pods that kube-scheduler refuses are deleted after an hour. No job runs for longer. */
static void drain(struct history *history)
{
	struct qsim *sim = &history->sim;
	size_t n_pending;

	qsim_run(sim, sim->now_ms + QSIM_HOUR_MS);
	for (size_t i = 0; i < JOBS; i++) {
		if (history->jobs[i]->request.is_unplaceable)
			qsim_end(sim, history->jobs[i]);
	}
	do {
		n_pending = sim->pending.n;
		qsim_run(sim, sim->now_ms + QSIM_HOUR_MS + PATIENCE_MS);
	} while (sim->pending.n < n_pending);
	for (size_t i = 0; i < JOBS; i++)
		require(sim, !could_start(sim, history->jobs[i]), EVERY_JOB_STARTS);
}

/* Afterwards only the counts and findings are valid. */
static void play(struct history *history, uint64_t seed, enum qsim_fault fault)
{
	struct dice dice = {seed * UINT64_C(0x9E3779B97F4A7C15) + 1};

	*history = (struct history){0};
	open_cluster(&history->sim, &dice);
	history->sim.context = history;
	history->sim.fault = fault;
	submit_all(history, &dice);
	drain(history);
	qsim_fini(&history->sim);
}

/* --- the tests ------------------------------------------------------------------------------ */

static void every_property_holds(void **)
{
	uint64_t first = number_from("SHK_PROP_SEED", 1);
	uint64_t n = (number_from("SHK_PROP_CASES", 2000) + 199) / 200; /* a history is long */
	size_t n_reserving = 0;
	size_t n_broken = 0;
	int64_t n_lapsed = 0;
	struct history history;

	for (uint64_t seed = first; seed < first + n; seed++) {
		play(&history, seed, QSIM_NO_FAULT);
		for (unsigned i = 0; i < PROPERTIES; i++) {
			if (history.broken & 1U << i)
				print_error("seed %llu, from %lld ms: not true that %s\n",
					    (unsigned long long)seed,
					    (long long)history.first_broken_ms, property_names[i]);
		}
		n_broken += history.broken != 0;
		n_reserving += history.has_reserved;
		n_lapsed += history.sim.n_lapsed;
	}
	print_message("%llu histories, %zu with reservations, %lld lapsed turns\n",
		      (unsigned long long)n, n_reserving, (long long)n_lapsed);
	assert_int_equal(n_broken, 0);
	assert_true(n < 5 || (n_reserving > 0 && n_lapsed > 0));
}

static bool is_caught(enum qsim_fault fault, enum property property)
{
	struct history history;

	for (uint64_t seed = 1; seed <= FAULTY_SEEDS; seed++) {
		play(&history, seed, fault);
		if (history.broken & 1U << property)
			return true;
	}
	return false;
}

static void planted_faults_are_caught(void **)
{
	assert_true(is_caught(QSIM_FAULT_NO_CHECKS, QUOTA));
	assert_true(is_caught(QSIM_FAULT_NO_CHECKS, ISOLATION));
	assert_true(is_caught(QSIM_FAULT_NO_WITHHOLD, ENTITLED_FIRST));
	assert_true(is_caught(QSIM_FAULT_NO_NUDGES, NO_IDLE_GPU));
	assert_true(is_caught(QSIM_FAULT_NO_NUDGES, EVERY_JOB_STARTS));
	assert_true(is_caught(QSIM_FAULT_NO_GROUPS, WHOLE_GROUPS));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(every_property_holds),
	    cmocka_unit_test(planted_faults_are_caught),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
