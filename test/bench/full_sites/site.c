/* site.c - keeps the sweeps of a site going, and measures the site. */
#include "full_sites.h"

#include <math.h>
#include <stdlib.h>

#include "../../../src/app/reclaims.h"
#include "shikiri/base/units.h"

#define STEP_MS INT64_C(30000)
#define BACKLOG 4 /* A sweep has so many Pending pods. */

static double to_hours(int64_t ms)
{
	return (double)ms / (double)QSIM_HOUR_MS;
}

static int64_t count_steps(double hours)
{
	return llround(hours / to_hours(STEP_MS));
}

/* --- jobs ------------------------------------------------------------------------------------- */

double site_draw(struct site *site, size_t tenant)
{
	return rand_r(&site->streams[tenant]) / (RAND_MAX + 1.0);
}

/* The context of a job that is not large holds its wait in each tier. */
struct qsim_request site_request(struct site *site, size_t tenant, int64_t devices, double hours)
{
	static const char *const users[] = {"first", "second", "third"};

	return (struct qsim_request){
	    .tenant = tenant,
	    .kind = site->scene->kind,
	    .devices = devices,
	    .n_pods = 1,
	    .subtenant = site->scene->has_subtenants ? users[site->sim.pods.n % 3] : NULL,
	    .duration_ms = STEP_MS * (1 + count_steps(hours)),
	    .context = SHK_NEW_ARRAY(&site->sim.arena, TIER_COUNT, double)};
}

void site_submit(struct site *site, size_t tenant, int64_t devices, double hours)
{
	const struct qsim_request request = site_request(site, tenant, devices, hours);

	(void)qsim_submit(&site->sim, &request);
}

void site_submit_large(struct site *site, struct qsim_request request)
{
	request.context = NULL;
	qsim_list_add(&site->sim, &site->large, qsim_submit(&site->sim, &request));
}

static int64_t count_used(const struct qsim *sim, size_t tenant)
{
	int64_t n = 0;

	for (size_t i = 0; i < sim->running.n; i++) {
		const struct qsim_job *job = sim->running.items[i];

		if (job->request.tenant == tenant)
			n += job->request.devices * (int64_t)job->request.n_pods;
	}
	return n;
}

static void refill_sweep(struct site *site, size_t tenant)
{
	int64_t n = shk_min(BACKLOG, site->sweeps[tenant] - count_used(&site->sim, tenant));

	for (size_t i = 0; i < site->sim.pending.n; i++) {
		const struct qsim_pod *pod = site->sim.pending.items[i];

		n -= pod->job->request.tenant == tenant && pod->job->request.devices == 1;
	}
	for (; n > 0; n--) {
		double drawn = site_draw(site, tenant);

		site_submit(site, tenant, 1,
			    site->scene->pod_h *
				(site->scene->is_exponential ? -log(1 - drawn) : 0.5 + drawn));
	}
}

static void refill(struct site *site)
{
	for (size_t tenant = 0; tenant < TENANTS; tenant++)
		refill_sweep(site, tenant);
}

static void on_end(struct qsim *sim, const struct qsim_job *)
{
	refill(sim->context);
}

/* An evicted job stops within its grace period, and does not return. */
static void evict(struct qsim *sim, struct qsim_job *job)
{
	struct site *site = sim->context;

	site->outcome->n_evictions += site->is_measured;
	job->request.duration_ms =
	    shk_min(job->request.duration_ms, sim->now_ms + QSIM_GRACE_S * 1000 - job->started_ms);
}

static int64_t on_round(struct qsim *sim)
{
	struct site *site = sim->context;

	return sim->may_evict ? reclaimer_advance(&site->reclaimer, sim) : INT64_MAX;
}

/* --- measures --------------------------------------------------------------------------------- */

/* Returns TIER_COUNT if the job waits for its own tenant's ceiling. */
static enum tier find_tier(const struct qsim *sim, const struct qsim_pod *pod)
{
	const struct qsim_request *request = &pod->job->request;
	const struct qsim_tenant *tenant = &sim->tenants[request->tenant];
	int64_t per_gpu = qsim_devices_per_gpu[request->kind];
	int64_t n = count_used(sim, request->tenant);

	for (size_t i = 0; i < sim->pending.n; i++) {
		const struct qsim_pod *other = sim->pending.items[i];

		if (other->job->request.tenant == request->tenant &&
		    shk_str_compare(&other->pod.uid, &pod->pod.uid) <= 0)
			n += other->job->request.devices;
	}
	if (n <= (tenant->guaranteed - tenant->lendable) * per_gpu)
		return TIER_KEPT;
	if (n <= tenant->guaranteed * per_gpu)
		return TIER_GUARANTEED;
	return n <= tenant->ceiling * per_gpu ? TIER_BORROWING : TIER_COUNT;
}

static void on_rest(struct qsim *sim, int64_t for_ms)
{
	struct site *site = sim->context;
	struct outcome *outcome = site->outcome;

	if (!site->is_measured)
		return;
	for (const struct qsim_node *node = sim->nodes; node < sim->nodes + sim->n_nodes; node++)
		outcome->idle_gpu_h += to_hours(for_ms) * (double)(node->devices - node->used) /
				       (double)qsim_devices_per_gpu[node->kind];
	for (size_t i = 0; i < sim->pending.n; i++) {
		const struct qsim_pod *pod = sim->pending.items[i];
		double *waits_h = pod->job->request.context;
		enum tier tier = find_tier(sim, pod);

		if (!waits_h || pod->job->request.tenant < site->first_other || tier == TIER_COUNT)
			continue;
		waits_h[tier] += to_hours(for_ms);
		outcome->others_h[tier] = fmax(outcome->others_h[tier], waits_h[tier]);
	}
}

static void count_large(const struct site *site, const struct qsim_job *job)
{
	struct outcome *outcome = site->outcome;
	double wait_h =
	    to_hours((job->started_ms ? job->started_ms : site->sim.now_ms) - job->submitted_ms);

	outcome->n_large++;
	outcome->n_unstarted += job->started_ms == 0;
	outcome->waits_h += wait_h;
	outcome->longest_h = fmax(outcome->longest_h, wait_h);
}

/* --- a run ------------------------------------------------------------------------------------ */

void site_open(struct site *site, size_t n_teams, int64_t gpus)
{
	const struct scene *scene = site->scene;
	struct qsim_tenant tenants[TENANTS] = {
	    [GUEST] = {.ceiling = 64, .quota = "gpuEquivalents: {ceiling: 64}"}};
	struct qsim *sim = &site->sim;
	struct shk_policy policy;

	for (size_t i = 0; i < n_teams; i++) {
		bool is_closed = i + scene->n_closed_teams >= n_teams;

		tenants[i] = (struct qsim_tenant){
		    .guaranteed = gpus,
		    .lendable = is_closed ? 0 : gpus - gpus * scene->kept_percent / 100,
		    .ceiling = is_closed ? gpus : 32,
		    .has_subtenants = scene->has_subtenants,
		    .owns_first_rack = scene->has_node_pool && i != 1};
	}
	shk_policy_default(&policy);
	policy.reclaim_per_minute = 60;
	qsim_init(sim, &policy, tenants, TENANTS);
	sim->seed = site->seed;
	sim->max_retries = 4;
	sim->step_ms = STEP_MS;
	sim->refresh_ms = 10 * QSIM_MINUTE_MS;
	sim->may_evict = !scene->only_reports;
	sim->on_round = on_round;
	sim->on_end = on_end;
	sim->on_rest = on_rest;
	sim->context = site;
}

void site_run(struct site *site, double hours)
{
	refill(site);
	site->reclaimer.next_ms = 0; /* A job may have arrived. */
	qsim_run(&site->sim, (site->sim.now_ms / STEP_MS + count_steps(hours)) * STEP_MS);
}

void site_play(const struct scene *scene, unsigned seed, struct outcome *outcome)
{
	struct site site = {.scene = scene,
			    .reclaimer = {.reclaims = shk_reclaims_new(), .evict = evict},
			    .seed = seed,
			    .outcome = outcome};

	for (size_t i = 0; i < TENANTS; i++)
		site.streams[i] = (unsigned)rand_r(&seed);
	scene->play(&site);
	for (size_t i = 0; i < site.large.n; i++)
		count_large(&site, site.large.items[i]);
	shk_reclaims_free(site.reclaimer.reclaims);
	qsim_fini(&site.sim);
}
