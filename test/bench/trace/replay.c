/* replay.c - one replay of a trace, from an empty cluster until the last job has ended. */
#include "trace.h"

#include <math.h>
#include <stdlib.h>

#include "../../../src/app/reclaims.h"
#include "shikiri/base/sort.h"
#include "shikiri/base/units.h"

#define STEP_S        30  /* submission times and durations are rounded up to this */
#define JITTER_S      120 /* the most by which a seed delays an arrival */
#define OVERESTIMATE  10  /* the most by which a deadline multiplies the true duration */
#define CHECKPOINT_MS QSIM_HOUR_MS
#define ALL_TENANTS   QSIM_TENANTS_MAX

struct job {
	const struct trace_job *row;
	int64_t arrival_s;
	int64_t deadline_s; /* 0: it declares none */
	int64_t submitted_ms;
	int64_t first_wait_ms; /* -1: it has not started yet */
	int64_t left_ms;       /* of its work, from its last checkpoint */
	bool is_entitled;
};

struct waits {
	double sum_h;
	double longest_h;
	double n;
};

/* Multi-node jobs, at their first start. */
struct groups {
	struct waits waits;
	double n_in_one_rack;
	double n_in_one_zone;
};

struct replay {
	const struct trace *trace;
	struct setup setup;
	struct job *jobs; /* by arrival */
	struct reclaimer reclaimer;
	int64_t asked_gpus[QSIM_TENANTS_MAX]; /* by running and waiting jobs */
	struct waits all;
	struct waits by_class[2]; /* these two by is_entitled */
	struct waits large[2];
	struct groups groups;
	struct groups waited_groups; /* for a step or longer */
	double n_plans;
	double planning_us;
	double work_gpu_h;
	double idle_gpu_h; /* free under a reservation */
	double lost_gpu_h;
};

static double hours(int64_t ms)
{
	return (double)ms / (double)QSIM_HOUR_MS;
}

static int64_t in_steps_ms(int64_t seconds)
{
	return (seconds + STEP_S - 1) / STEP_S * STEP_S * 1000;
}

/* --- what a seed varies ----------------------------------------------------------------------- */

/* From 0 to below 1. */
static double draw(unsigned *state)
{
	return rand_r(state) / (RAND_MAX + 1.0);
}

static int by_arrival(const void *a, const void *b)
{
	const struct job *x = a;
	const struct job *y = b;
	int order = shk_compare(x->arrival_s, y->arrival_s);

	return order != 0 ? order : shk_compare(x->row - y->row, 0);
}

/* Every job takes the same draws in every mode. */
static struct job *draw_jobs(const struct trace *trace, struct setup setup, struct shk_arena *arena)
{
	struct job *jobs = SHK_NEW_ARRAY(arena, trace->n_jobs, struct job);
	unsigned state = ~(unsigned)setup.seed;

	for (size_t i = 0; i < trace->n_jobs; i++) {
		const struct trace_job *row = &trace->jobs[i];
		int64_t duration_ms = in_steps_ms(row->duration_s);
		double delay_s = JITTER_S * draw(&state);
		double deadline_s = (double)duration_ms / 1000 * pow(OVERESTIMATE, draw(&state));
		bool declares = 100 * draw(&state) < (double)setup.declaring_percent;

		jobs[i] = (struct job){.row = row,
				       .arrival_s = row->submitted_s + (int64_t)delay_s,
				       .deadline_s = declares ? (int64_t)deadline_s : 0,
				       .first_wait_ms = -1,
				       .left_ms = duration_ms};
	}
	qsort(jobs, trace->n_jobs, sizeof *jobs, by_arrival);
	return jobs;
}

/* --- a job's life ----------------------------------------------------------------------------- */

static void create_pods(struct qsim *sim, struct job *job)
{
	int64_t gpus = job->row->gpus;

	(void)qsim_submit(sim, &(struct qsim_request){
				   .tenant = job->row->tenant,
				   .devices = gpus < NODE_GPUS ? gpus : NODE_GPUS,
				   .n_pods = (size_t)((gpus + NODE_GPUS - 1) / NODE_GPUS),
				   .duration_ms = job->left_ms,
				   .deadline_s = job->deadline_s,
				   .context = job,
			       });
}

static void submit(struct qsim *sim, struct job *job)
{
	struct replay *replay = sim->context;
	size_t tenant = job->row->tenant;

	qsim_run(sim, in_steps_ms(job->arrival_s));
	replay->asked_gpus[tenant] += job->row->gpus;
	job->is_entitled = replay->asked_gpus[tenant] <= sim->tenants[tenant].guaranteed;
	job->submitted_ms = sim->now_ms;
	create_pods(sim, job);
}

/* All its pods end after their grace period. */
static void evict(struct qsim *sim, struct qsim_job *pods)
{
	int64_t ran_ms = sim->now_ms + QSIM_GRACE_S * 1000 - pods->started_ms;

	if (pods->started_ms == 0 && !pods->has_ended)
		qsim_end(sim, pods);
	else if (ran_ms < pods->request.duration_ms)
		pods->request.duration_ms = ran_ms;
}

static void add_wait(struct waits *waits, int64_t wait_ms)
{
	waits->sum_h += hours(wait_ms);
	waits->longest_h = fmax(waits->longest_h, hours(wait_ms));
	waits->n++;
}

/* An entitled job's wait ends at its first start. Any other wait includes what evictions cost. */
static void count_finished(struct replay *replay, const struct job *job, int64_t end_ms)
{
	int64_t duration_ms = in_steps_ms(job->row->duration_s);
	int64_t delay_ms = end_ms - job->submitted_ms - duration_ms;
	int64_t wait_ms = job->is_entitled ? job->first_wait_ms : delay_ms;

	replay->asked_gpus[job->row->tenant] -= job->row->gpus;
	replay->work_gpu_h += (double)job->row->gpus * hours(duration_ms);
	add_wait(&replay->all, delay_ms);
	add_wait(&replay->by_class[job->is_entitled], wait_ms);
	if (job->row->gpus >= NODE_GPUS)
		add_wait(&replay->large[job->is_entitled], wait_ms);
}

static bool is_in_one_domain(const struct qsim *sim, const struct qsim_job *pods, size_t size)
{
	for (size_t i = 1; i < pods->request.n_pods; i++) {
		if ((size_t)(pods->pods[i].node - sim->nodes) / size !=
		    (size_t)(pods->pods[0].node - sim->nodes) / size)
			return false;
	}
	return true;
}

static void add_group(const struct qsim *sim, const struct qsim_job *pods, struct groups *groups)
{
	add_wait(&groups->waits, ((const struct job *)pods->request.context)->first_wait_ms);
	groups->n_in_one_rack += is_in_one_domain(sim, pods, sim->rack_nodes);
	groups->n_in_one_zone += is_in_one_domain(sim, pods, sim->zone_nodes);
}

static void count_first_start(const struct qsim *sim, const struct qsim_job *pods)
{
	struct replay *replay = sim->context;
	struct job *job = pods->request.context;

	job->first_wait_ms = pods->started_ms - job->submitted_ms;
	if (pods->request.n_pods == 1 || sim->rack_nodes == 0)
		return;
	add_group(sim, pods, &replay->groups);
	if (job->first_wait_ms >= sim->step_ms)
		add_group(sim, pods, &replay->waited_groups);
}

/* An evicted job gets new pods, and resumes from its last checkpoint. */
static void on_end(struct qsim *sim, const struct qsim_job *pods)
{
	struct replay *replay = sim->context;
	struct job *job = pods->request.context;
	int64_t ran_ms = pods->started_ms > 0 ? pods->request.duration_ms : 0;

	if (job->first_wait_ms < 0 && pods->started_ms > 0)
		count_first_start(sim, pods);
	if (ran_ms == job->left_ms) {
		count_finished(replay, job, pods->started_ms + ran_ms);
		return;
	}
	replay->lost_gpu_h += (double)job->row->gpus * hours(ran_ms % CHECKPOINT_MS);
	job->left_ms -= ran_ms - ran_ms % CHECKPOINT_MS;
	create_pods(sim, job);
}

/* --- the cluster ------------------------------------------------------------------------------ */

static void on_rest(struct qsim *sim, int64_t for_ms)
{
	struct replay *replay = sim->context;

	for (size_t i = 0; i < sim->plan->n_entries; i++) {
		const struct shk_reservation *one = &sim->plan->entries[i]->reservation;

		replay->idle_gpu_h += hours(for_ms) *
				      (double)(one->idle_parts + one->yielded_parts) /
				      (double)SHK_PARTS;
	}
}

static int64_t on_round(struct qsim *sim)
{
	return reclaimer_advance(&((struct replay *)sim->context)->reclaimer, sim);
}

static void open_cluster(struct qsim *sim, struct replay *replay, int64_t gpus)
{
	enum mode mode = replay->setup.mode;
	struct shk_policy policy;

	shk_policy_default(&policy);
	policy.queue.is_off = mode != MODE_QUEUE && mode != MODE_EVICT && mode != MODE_SURPLUS;
	policy.reclaims_surplus = mode == MODE_SURPLUS;
	if (replay->setup.evictions_per_minute > 0)
		policy.reclaim_per_minute = replay->setup.evictions_per_minute;
	if (!replay->setup.prefers_topology)
		policy.n_topology_levels = 0;
	qsim_init(sim, &policy, replay->trace->tenants, replay->trace->n_tenants);
	sim->rack_nodes = (size_t)replay->setup.rack_nodes;
	sim->zone_nodes = sim->rack_nodes * (size_t)replay->setup.zone_racks;
	qsim_add_nodes(sim, (size_t)(gpus / NODE_GPUS), QSIM_WHOLE, NODE_GPUS);
	sim->seed = (unsigned)replay->setup.seed;
	sim->retries_oldest_first = mode == MODE_OLDEST;
	sim->max_retries = policy.queue.is_off ? 0 : 4;
	sim->step_ms = STEP_S * INT64_C(1000);
	sim->refresh_ms = 10 * QSIM_MINUTE_MS;
	sim->may_evict = mode == MODE_EVICT || mode == MODE_SURPLUS;
	sim->on_end = on_end;
	sim->on_rest = on_rest;
	sim->on_round = sim->may_evict ? on_round : NULL;
	sim->context = replay;
}

/* Jobs that are larger than the cluster are left out, and so count as unfinished. */
static void run_cluster(struct replay *replay, size_t tenant, int64_t gpus)
{
	struct qsim sim;

	open_cluster(&sim, replay, gpus);
	for (struct job *job = replay->jobs; job < replay->jobs + replay->trace->n_jobs; job++) {
		if ((tenant == ALL_TENANTS || tenant == job->row->tenant) && job->row->gpus <= gpus)
			submit(&sim, job);
	}
	for (int day = 0; day < 2 * 366 && sim.pending.n + sim.running.n > 0; day++)
		qsim_run(&sim, sim.now_ms + 24 * QSIM_HOUR_MS);
	replay->n_plans += (double)sim.n_plans;
	replay->planning_us += (double)sim.planning_us;
	qsim_fini(&sim);
}

static double ratio(double part, double whole)
{
	return whole > 0 ? part / whole : 0;
}

static double mean_min(const struct waits *waits)
{
	return 60 * ratio(waits->sum_h, waits->n);
}

struct measures trace_replay(const struct trace *trace, struct setup setup)
{
	struct shk_arena arena = {0};
	struct replay replay = {.trace = trace,
				.setup = setup,
				.jobs = draw_jobs(trace, setup, &arena),
				.reclaimer = {.reclaims = shk_reclaims_new(), .evict = evict}};

	if (setup.mode != MODE_PRIVATE)
		run_cluster(&replay, ALL_TENANTS, trace->gpus);
	for (size_t i = 0; i < trace->n_tenants && setup.mode == MODE_PRIVATE; i++)
		run_cluster(&replay, i, trace->tenants[i].guaranteed);
	shk_reclaims_free(replay.reclaimer.reclaims);
	shk_arena_fini(&arena);
	return (struct measures){{
	    [MEASURE_MEAN_MIN] = mean_min(&replay.all),
	    [MEASURE_ENTITLED_LARGE_MEAN_MIN] = mean_min(&replay.large[true]),
	    [MEASURE_ENTITLED_LONGEST_H] = replay.by_class[true].longest_h,
	    [MEASURE_BORROWER_LARGE_MEAN_MIN] = mean_min(&replay.large[false]),
	    [MEASURE_BORROWER_LONGEST_H] = replay.by_class[false].longest_h,
	    [MEASURE_IDLE_PERCENT] = 100 * ratio(replay.idle_gpu_h, replay.work_gpu_h),
	    [MEASURE_LOST_PERCENT] = 100 * ratio(replay.lost_gpu_h, replay.work_gpu_h),
	    [MEASURE_UNFINISHED] = (double)trace->n_jobs - replay.all.n,
	    [MEASURE_GROUPS] = replay.groups.waits.n,
	    [MEASURE_ONE_ZONE_PERCENT] =
		100 * ratio(replay.groups.n_in_one_zone, replay.groups.waits.n),
	    [MEASURE_ONE_RACK_PERCENT] =
		100 * ratio(replay.groups.n_in_one_rack, replay.groups.waits.n),
	    [MEASURE_GROUP_MEAN_MIN] = mean_min(&replay.groups.waits),
	    [MEASURE_WAITED_GROUPS] = replay.waited_groups.waits.n,
	    [MEASURE_WAITED_ONE_RACK_PERCENT] =
		100 * ratio(replay.waited_groups.n_in_one_rack, replay.waited_groups.waits.n),
	    [MEASURE_WAITED_MEAN_MIN] = mean_min(&replay.waited_groups.waits),
	    [MEASURE_PLAN_US] = ratio(replay.planning_us, replay.n_plans),
	}};
}
