/* full_sites.h - simulated sites that stay full for days, with the default timers. */
#ifndef SHIKIRI_TEST_BENCH_FULL_SITES_H
#define SHIKIRI_TEST_BENCH_FULL_SITES_H

#include "../trace/trace.h"

#define TEAMS   4
#define GUEST   TEAMS /* This tenant has no guarantee. */
#define TENANTS (TEAMS + 1)

/* A Pending job's tier follows from its tenant's running jobs and older Pending ones. */
enum tier { TIER_KEPT, TIER_GUARANTEED, TIER_BORROWING, TIER_COUNT };

/* A job that has not started counts with its wait until the scene's end. */
struct outcome {
	int64_t n_large;
	int64_t n_unstarted; /* This and the next two are about the large jobs. */
	double waits_h;
	double longest_h;
	double idle_gpu_h;
	int64_t n_evictions;
	double others_h[TIER_COUNT]; /* This is the longest wait of any other job in each tier. */
};

struct site;

struct scene {
	const char *name;
	void (*play)(struct site *site);
	int hours;             /* The measurement lasts so long. */
	int pod_h;             /* This is the mean run time of a sweep's pods. */
	int kept_percent;      /* The teams do not lend so much of their guarantees. */
	size_t n_closed_teams; /* The last so many teams neither lend nor borrow. */
	int priority;          /* The large job has this priority, and the sweeps have 0. */
	int n_old_pods;        /* So many pods of the large job's team run for three days. */
	enum qsim_kind kind;
	bool only_reports;   /* Reclaim evicts nothing. */
	bool is_exponential; /* Otherwise run times are 0.5 to 1.5 times their mean. */
	bool has_borrowed;   /* The large job's team did so before. */
	bool lacks_node;     /* The guarantees exceed the cluster by a node. */
	bool has_group;
	bool has_two_jobs;
	bool has_two_models;
	bool has_node_pool;
	bool has_subtenants;
	bool has_restart;
	bool never_preempts;  /* The large job has preemptionPolicy: Never. */
	bool has_services;    /* Its team also runs a service and notebooks, which outrank it. */
	bool fills_guarantee; /* The sweep of the large job's team does so when the job arrives. */
};

struct site {
	const struct scene *scene;
	struct qsim sim;
	struct reclaimer reclaimer;
	unsigned seed;
	unsigned streams[TENANTS]; /* A tenant's random numbers do not depend on the others. */
	int64_t sweeps[TENANTS];   /* A sweep has at most so many running and Pending pods. */
	struct qsim_list large;
	size_t first_other; /* The waits of the tenants before this one are not measured. */
	bool is_measured;
	struct outcome *outcome;
};

/* --- scenes.c --- */

extern const struct scene scenes[];
extern const size_t n_scenes;

/* Returns NULL if no scene has that name. */
const struct scene *scene_find(const char *name);

/* --- site.c --- */

/* Plays the scene once, and adds the result to the outcome. */
void site_play(const struct scene *scene, unsigned seed, struct outcome *outcome);
/* A scene begins with this call, and then adds nodes. Each team is guaranteed so many GPUs. */
void site_open(struct site *site, size_t n_teams, int64_t gpus);
/* Returns a number from 0 up to, but not including, 1. */
double site_draw(struct site *site, size_t tenant);
struct qsim_request site_request(struct site *site, size_t tenant, int64_t devices, double hours);
void site_submit(struct site *site, size_t tenant, int64_t devices, double hours);
void site_submit_large(struct site *site, struct qsim_request request);
void site_run(struct site *site, double hours);

#endif
