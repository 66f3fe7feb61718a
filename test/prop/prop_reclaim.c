/* prop_reclaim.c - nothing is evicted in circles: seeded histories of the real queue and reclaim.
 * Jobs never finish, and an evicted job comes back Pending. Once arrivals stop, evictions must. */
#include "../../src/app/reclaim.h"
#include "queue_sim.h"
#include "random_town.h"

#define TENANTS    3
#define JOBS       24
#define STEP_MS    INT64_C(2000)
#define ROUND_MS   INT64_C(10000)
#define PER_MINUTE 30
#define QUIET_MS   (5 * QSIM_MINUTE_MS)  /* without an eviction: they have stopped */
#define LONGEST_MS (30 * QSIM_MINUTE_MS) /* after the last arrival */

struct history {
	struct qsim sim;
	struct shk_reclaims *reclaims;
	uint64_t round;
	int64_t changed_ms; /* the last arrival or eviction */
	bool escalates;     /* a planted fault: an evicted job comes back with a higher priority */
};

struct counts {
	size_t n_evicted; /* jobs */
	size_t n_groups;  /* of these */
	size_t n_for_groups;
};

/* --- the reclaimer and the API server ------------------------------------------------------- */

static void plan_round(struct history *history)
{
	struct qsim *sim = &history->sim;
	const struct shk_moment moment = qsim_moment(sim);
	const struct shk_pending_input input = {.edition = sim->edition,
						.moment = &moment,
						.now_ms = sim->now_ms,
						.previous = sim->plan,
						.may_evict = true};

	shk_reclaim_round(input, (struct shk_reclaim_env){.reclaims = history->reclaims,
							  .round = ++history->round,
							  .now_ms = sim->now_ms});
	shk_reclaims_begin(history->reclaims, PER_MINUTE, sim->now_ms);
}

/* Without a node, the nomination ends. */
static void nominate(struct qsim *sim, const char *uid, const char *node)
{
	const struct shk_nomination_object owed = {
	    .uid = uid, .node = node, .origin = SHK_NOMINATION_OWED};
	const struct qsim_pod *pod = qsim_pod(sim, uid);

	if (!node && shk_edition_owed(sim->edition, uid))
		shk_world_nomination_end(qsim_world(sim), uid);
	else if (node && !pod->is_bound && !pod->job->has_ended)
		shk_world_nominate(qsim_world(sim), &owed);
}

/* The job's controller replaces all its pods when it loses one. */
static void evict(struct history *history, const struct shk_reclaim_act *act, struct counts *counts)
{
	struct qsim *sim = &history->sim;
	struct qsim_job *job = qsim_pod(sim, act->victim->uid)->job;
	struct qsim_request request = job->request;

	if (job->has_ended)
		return;
	qsim_end(sim, job);
	request.priority += history->escalates ? 100 : 0;
	(void)qsim_submit(sim, &request);
	history->changed_ms = sim->now_ms;
	counts->n_evicted++;
	counts->n_groups += request.n_pods > 1;
	counts->n_for_groups += act->plan->set != 0;
}

static void act_on_plans(struct history *history, struct counts *counts)
{
	struct qsim *sim = &history->sim;
	struct shk_arena arena = {0};
	size_t n;
	const struct shk_reclaim_act *acts = shk_reclaims_step(
	    history->reclaims, sim->edition, sim->now_ms, qsim_wall_s(sim), &arena, &n);

	for (const struct shk_reclaim_act *act = acts; n > 0; act++, n--) {
		if (act->kind == SHK_ACT_CLAIM || act->kind == SHK_ACT_YIELD)
			nominate(sim, act->plan->uid,
				 act->kind == SHK_ACT_CLAIM ? act->plan->node : NULL);
		if (act->kind == SHK_ACT_EVICT)
			evict(history, act, counts);
		if (act->id > 0)
			shk_reclaims_answered(history->reclaims, act->id, SHK_KUBE_OK, sim->now_ms);
		qsim_publish(sim);
	}
	shk_arena_fini(&arena);
}

static void run_round(struct history *history, struct counts *counts)
{
	struct qsim *sim = &history->sim;

	for (int64_t ms = 0; ms < ROUND_MS; ms += STEP_MS) {
		qsim_run(sim, sim->now_ms + STEP_MS);
		if (ms == 0)
			plan_round(history);
		act_on_plans(history, counts);
	}
}

/* --- a history ------------------------------------------------------------------------------ */

static void open_cluster(struct qsim *sim, struct dice *dice)
{
	const int64_t n_nodes = 2 + pick(dice, 3);
	struct qsim_tenant tenants[TENANTS] = {0};

	for (size_t i = 0; i < TENANTS; i++) {
		tenants[i].guaranteed = pick(dice, n_nodes * 8 / TENANTS + 1);
		tenants[i].lendable = tenants[i].guaranteed / (chance(dice, 75) ? 1 : 2);
		tenants[i].weight = 1 + pick(dice, 3);
	}
	qsim_init(sim, NULL, tenants, TENANTS);
	qsim_add_nodes(sim, (size_t)n_nodes, QSIM_WHOLE, 8);
	sim->seed = (unsigned)pick(dice, INT32_MAX);
	sim->noise.stale_plan = (int)pick(dice, 70);
	sim->noise.slow_bind = (int)pick(dice, 60);
	sim->noise.lost_nudge = (int)pick(dice, 15);
	sim->refresh_ms = QSIM_MINUTE_MS;
	sim->may_evict = true;
}

/* The tenants arrive one after another, so that the first ones borrow what the later ones need. */
static void submit_all(struct history *history, struct dice *dice, struct counts *counts)
{
	static const int64_t sizes[] = {1, 1, 2, 2, 4, 8};

	for (size_t i = 0; i < JOBS; i++) {
		struct qsim_request request = {.duration_ms = 1000 * QSIM_HOUR_MS};

		request.tenant =
		    chance(dice, 75) ? i * TENANTS / JOBS : (size_t)pick(dice, TENANTS);
		request.devices = sizes[pick(dice, 6)];
		request.priority = chance(dice, 40) ? 10 * pick(dice, 4) : 0;
		request.n_pods = chance(dice, 30) ? (size_t)(2 + pick(dice, 2)) : 1;
		(void)qsim_submit(&history->sim, &request);
		history->changed_ms = history->sim.now_ms;
		if (chance(dice, 60))
			run_round(history, counts);
	}
}

static bool evictions_stop(uint64_t seed, bool escalates, struct counts *counts)
{
	struct dice dice = {seed * UINT64_C(0x9E3779B97F4A7C15) + 1};
	struct history history = {.reclaims = shk_reclaims_new(), .escalates = escalates};
	struct qsim *sim = &history.sim;
	int64_t until_ms;
	bool is_quiet = false;

	open_cluster(sim, &dice);
	submit_all(&history, &dice, counts);
	for (until_ms = sim->now_ms + LONGEST_MS; !is_quiet && sim->now_ms < until_ms;) {
		run_round(&history, counts);
		is_quiet = sim->now_ms - history.changed_ms >= QUIET_MS;
	}
	shk_reclaims_free(history.reclaims);
	qsim_fini(sim);
	return is_quiet;
}

/* --- the tests ------------------------------------------------------------------------------ */

static void nothing_is_evicted_in_circles(void **)
{
	uint64_t first = number_from("SHK_PROP_SEED", 1);
	uint64_t n = (number_from("SHK_PROP_CASES", 2000) + 99) / 100; /* a history is long */
	struct counts counts = {0};
	size_t n_broken = 0;

	for (uint64_t seed = first; seed < first + n; seed++) {
		if (evictions_stop(seed, false, &counts))
			continue;
		print_error("seed %llu: evictions do not stop\n", (unsigned long long)seed);
		n_broken++;
	}
	print_message("%llu histories, %zu jobs evicted: %zu were groups, %zu for groups\n",
		      (unsigned long long)n, counts.n_evicted, counts.n_groups,
		      counts.n_for_groups);
	assert_int_equal(n_broken, 0);
	assert_true(n < 20 || (counts.n_groups > 0 && counts.n_for_groups > 0));
}

static void a_planted_circle_is_caught(void **)
{
	struct counts counts = {0};
	uint64_t seed = 1;

	while (seed <= 50 && evictions_stop(seed, true, &counts))
		seed++;
	assert_in_range(seed, 1, 50);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(nothing_is_evicted_in_circles),
	    cmocka_unit_test(a_planted_circle_is_caught),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
