/* scenes.c - what is submitted on each site. A sweep is a backlog of pods of one device each. */
#include "full_sites.h"

#include <math.h>
#include <string.h>

#define ENDLESS    1000
#define A100       "NVIDIA-A100-SXM4-80GB"
#define MOMENT_H   0.02
#define HOURLY_H   (50.0 / 60)
#define FEW_NODES  4
#define MIXED_LOAD 0.9

/* --- a large job beside four sweeps ----------------------------------------------------------- */

/* Each team is guaranteed two nodes. Returns the number of devices on a node. */
static int64_t open_eight_nodes(struct site *site)
{
	const struct scene *scene = site->scene;
	int64_t gpus = scene->kind == QSIM_WHOLE ? NODE_GPUS : 1;

	site_open(site, TEAMS, 2 * gpus);
	site->sim.rack_nodes = scene->has_node_pool ? 2 : 0;
	qsim_add_nodes(&site->sim, 4, scene->kind, gpus);
	site->sim.product = scene->has_two_models ? A100 : NULL;
	qsim_add_nodes(&site->sim, scene->lacks_node ? 3 : 4, scene->kind, gpus);
	return site->sim.nodes->devices;
}

/* By day, the service grows from one replica to four, and about four notebooks start. */
static void submit_services(struct site *site, int hour)
{
	int of_day = (int)((site->seed + (unsigned)hour) % 24);
	struct qsim_request replica =
	    site_request(site, 0, 1, hour == 0 ? ENDLESS : 28 - 2 * of_day);
	struct qsim_request notebook = site_request(site, 0, 1, 1 + 4 * site_draw(site, 0));

	replica.owner = "Deployment";
	replica.restarts_always = true;
	replica.priority = 100;
	notebook.owner = "Notebook";
	notebook.restarts_always = true;
	notebook.priority = 50;
	if (hour == 0 || of_day == 7 || of_day == 9 || of_day == 11)
		(void)qsim_submit(&site->sim, &replica);
	if (of_day >= 8 && of_day < 18 && site_draw(site, 0) < 0.4)
		(void)qsim_submit(&site->sim, &notebook);
}

static void run_hours(struct site *site)
{
	for (int hour = 0; hour < site->scene->hours; hour++) {
		if (hour == 5 && site->scene->has_restart)
			qsim_restart(&site->sim);
		if (site->scene->has_services)
			submit_services(site, hour);
		site_run(site, 1);
	}
}

/* Until its job arrives, a team leaves room for it in its guarantee. */
static void play_sweeps(struct site *site)
{
	const struct scene *scene = site->scene;
	int64_t devices = open_eight_nodes(site);
	struct qsim_request job = site_request(site, 0, devices, ENDLESS);

	job.n_pods = scene->has_group ? 2 : 1;
	job.product = site->sim.product;
	job.priority = scene->priority;
	job.never_preempts = scene->never_preempts;
	site->first_other = scene->has_two_jobs ? 2 : 1;
	for (int i = 0; i < 3 * devices && scene->has_borrowed; i++)
		site_submit(site, 0, 1, 1);
	for (int i = 0; i < scene->n_old_pods; i++)
		site_submit(site, 0, 1, 72);
	site_run(site, MOMENT_H);
	for (size_t i = 0; i < TEAMS; i++)
		site->sweeps[i] = i >= site->first_other || scene->fills_guarantee
				      ? ENDLESS
				      : (2 - (int64_t)job.n_pods) * devices;
	for (int i = 0; i < 12; i++)
		site_run(site, MOMENT_H / 2);
	site_run(site, 3 * scene->pod_h);
	site->is_measured = true;
	for (; job.tenant < site->first_other; job.tenant++)
		site_submit_large(site, job);
	site_run(site, MOMENT_H / 2);
	for (size_t i = 0; i < TEAMS; i++)
		site->sweeps[i] = ENDLESS;
	run_hours(site);
}

/* --- a large job beside pods that run for days ------------------------------------------------ */

static size_t pick_other_team(size_t i)
{
	return 1 + i % (TEAMS - 1);
}

static void open_four_nodes(struct site *site)
{
	site_open(site, TEAMS, NODE_GPUS);
	qsim_add_nodes(&site->sim, FEW_NODES, QSIM_WHOLE, NODE_GPUS);
	site->first_other = 1;
}

static void submit_and_run(struct site *site, size_t tenant, int64_t gpus, double hours)
{
	site_submit(site, tenant, gpus, hours);
	site_run(site, MOMENT_H);
}

static void submit_job(struct site *site)
{
	site->is_measured = true;
	site_submit_large(site, site_request(site, 0, NODE_GPUS, 24));
	site_run(site, 0.5);
}

/* Each node gets a guaranteed pod of three days, so no rule can start the job sooner. */
static void block_job_for_days(struct site *site)
{
	open_four_nodes(site);
	for (size_t i = 0; i < FEW_NODES; i++) {
		submit_and_run(site, pick_other_team(i), 2, 72);
		submit_and_run(site, site->scene->has_borrowed ? 0 : GUEST, NODE_GPUS - 2, 3);
	}
	site_run(site, 4);
	submit_job(site);
}

static void submit_hourly(struct site *site, size_t tenant)
{
	for (int hour = 0; hour < site->scene->hours; hour++) {
		site_run(site, 1);
		if (hour < site->scene->hours - 12)
			site_submit(site, tenant, 1, HOURLY_H);
	}
}

/* Pods of 60 hours enter the reserved node, and need no GPUs for a successor. */
static void play_hourly_borrower(struct site *site)
{
	block_job_for_days(site);
	for (size_t i = 0; i < FEW_NODES; i++)
		submit_and_run(site, pick_other_team(i), 4, 60);
	submit_and_run(site, GUEST, 2, 70);
	submit_hourly(site, GUEST);
}

/* Borrowers fill the other nodes, so a guaranteed pod fits only on the reserved one. */
static void play_hourly_lender(struct site *site)
{
	block_job_for_days(site);
	for (int i = 0; i < 9; i++)
		submit_and_run(site, GUEST, 2, 70);
	submit_hourly(site, 1);
}

/* The reservation has to find the node whose guaranteed pod ends first. */
static void play_uneven_days(struct site *site)
{
	const struct qsim_job *job;

	open_four_nodes(site);
	for (size_t i = 0; i < FEW_NODES; i++) {
		submit_and_run(site, pick_other_team(i), 2, 24 + 216 * site_draw(site, 1));
		for (int k = 0; k < NODE_GPUS - 2; k++)
			site_submit(site, GUEST, 1, 1 + 3 * site_draw(site, GUEST));
		site_run(site, MOMENT_H);
	}
	site->sweeps[GUEST] = ENDLESS;
	site_run(site, 1);
	submit_job(site);
	job = site->large.items[0];
	for (int hour = 0; hour < site->scene->hours && job->started_ms == 0; hour++)
		site_run(site, 1);
}

/* --- jobs of all sizes, without a sweep ------------------------------------------------------- */

/* Returns whether a job arrives in this half hour, if such jobs are that share of a team's load. */
static bool arrives(struct site *site, size_t team, double share, double mean_gpu_h)
{
	double gpu_h = MIXED_LOAD * (double)site->sim.tenants[team].guaranteed / 2;

	return site_draw(site, team) < gpu_h * share / mean_gpu_h;
}

static void submit_mix(struct site *site, size_t team)
{
	int64_t gpus = site_draw(site, team) < 0.5 ? 2 : 4;

	if (arrives(site, team, 0.55, NODE_GPUS * 30))
		site_submit_large(
		    site, site_request(site, team, NODE_GPUS, 12 + 36 * site_draw(site, team)));
	if (arrives(site, team, 0.25, 3 * 30))
		site_submit(site, team, gpus, 4 + 52 * site_draw(site, team));
	if (arrives(site, team, 0.2, 4))
		site_submit(site, team, 1, -4 * log(1 - site_draw(site, team)));
}

static void play_mixed(struct site *site)
{
	site_open(site, 3, 16);
	qsim_add_nodes(&site->sim, 6, QSIM_WHOLE, NODE_GPUS);
	site->is_measured = true;
	for (int i = 0; i < 2 * site->scene->hours; i++) {
		for (size_t team = 0; team < 3; team++)
			submit_mix(site, team);
		if (site_draw(site, GUEST) < 0.4)
			site_submit(site, GUEST, 1, -2 * log(1 - site_draw(site, GUEST)));
		site_run(site, 0.5);
	}
}

/* --- the table -------------------------------------------------------------------------------- */

#define SWEEPS(total_h, mean_h) play_sweeps, .hours = (total_h), .pod_h = (mean_h)
#define USUAL                   SWEEPS(24, 2), .kept_percent = 50
#define PRIORITY                USUAL, .fills_guarantee = true, .priority = 25

const struct scene scenes[] = {
    {"sweeps", USUAL},
    {"report", USUAL, .only_reports = true},
    {"all-lent", SWEEPS(24, 2)},
    {"little-lent", SWEEPS(24, 2), .kept_percent = 75},
    {"none-lent", SWEEPS(24, 2), .kept_percent = 100},
    {"group", USUAL, .has_group = true},
    {"closed", USUAL, .n_closed_teams = 2},
    {"closed-report", USUAL, .n_closed_teams = 2, .only_reports = true},
    {"group-report", USUAL, .has_group = true, .only_reports = true},
    {"lost-node", USUAL, .lacks_node = true, .has_borrowed = true},
    {"two-models", USUAL, .has_two_models = true},
    {"node-pool", USUAL, .has_node_pool = true},
    {"mig", USUAL, .kind = QSIM_MIG},
    {"subtenants", USUAL, .has_subtenants = true},
    {"two-jobs", USUAL, .has_two_jobs = true},
    {"restart", USUAL, .has_restart = true},
    {"own-sweep", USUAL, .fills_guarantee = true},
    {"priority", PRIORITY},
    {"priority-report", PRIORITY, .only_reports = true},
    {"priority-never", PRIORITY, .never_preempts = true},
    {"priority-services", PRIORITY, .has_services = true},
    {"priority-subtenants", PRIORITY, .has_subtenants = true},
    {"priority-group", PRIORITY, .has_group = true},
    {"priority-mig", PRIORITY, .kind = QSIM_MIG},
    {"priority-old", PRIORITY, .never_preempts = true, .n_old_pods = 12},
    {"12h-exponential", SWEEPS(120, 12), .kept_percent = 50, .is_exponential = true},
    {"12h-closed", SWEEPS(120, 12), .kept_percent = 50, .n_closed_teams = 2},
    {"24h", SWEEPS(240, 24), .kept_percent = 50},
    {"hourly-borrower", play_hourly_borrower, .hours = 80},
    {"hourly-lender", play_hourly_lender, .hours = 80, .only_reports = true, .has_borrowed = true},
    {"uneven-days", play_uneven_days, .hours = 250, .pod_h = 4, .only_reports = true},
    {"mixed", play_mixed, .hours = 240},
};
const size_t n_scenes = sizeof scenes / sizeof *scenes;

const struct scene *scene_find(const char *name)
{
	for (size_t i = 0; i < n_scenes; i++) {
		if (strcmp(scenes[i].name, name) == 0)
			return &scenes[i];
	}
	return NULL;
}
