/* site.h - a site of time-sliced nodes, on which each team is a trust domain. Times are in steps.
 */
#ifndef SHIKIRI_TEST_BENCH_SHARING_SITE_H
#define SHIKIRI_TEST_BENCH_SHARING_SITE_H

#include "queue_sim.h"

#define HOUR_STEPS 6
#define DAY_STEPS  (24 * HOUR_STEPS)

enum kind { KIND_NOTEBOOK, KIND_SERVICE, KIND_JOB, KIND_COUNT };

/* A pod wants one replica from its start until its end, whether or not it gets one. */
struct pod {
	int start;
	int end;
	int team;
	enum kind kind;
	struct node *node; /* This is NULL while the pod is Pending. */
	struct qsim_job *job;
};

struct node {
	int used;
	int n_services;
	int team; /* This team placed the latest pod there, or was given the node. */
	bool is_cordoned;
};

struct workload {
	int seed;
	int n_nodes;
	int node_gpus;
	int node_replicas;
	int n_teams;
	int first_counted;
	int n_steps;
	int n_pods;
	const struct pod *pods; /* They are sorted by their start. */
};

enum placer {
	PLACER_WHOLE_GPUS,
	PLACER_NO_ISOLATION,
	PLACER_FIXED_NODES,
	PLACER_LEAST_ALLOCATED,
	PLACER_MOST_ALLOCATED,
	PLACER_LIMIT,
	PLACER_SHIKIRI,
};

struct setup {
	const char *name;
	enum placer placer;
	bool has_guarantees;
	bool has_daily_task;
	bool has_service_affinity; /* A service prefers the nodes of its team's services. */
};

struct site {
	const struct workload *workload;
	const struct setup *setup;
	struct qsim sim; /* The models use only its arena and its random numbers. */
	struct node *nodes;
	struct pod **pods; /* These run or are Pending. The oldest is first. */
	int n_pods;
	int wanted[QSIM_TENANTS_MAX];
	int running[QSIM_TENANTS_MAX];
	int now;
};

/* --- site.c --- */

void site_init(struct site *site, const struct workload *workload, const struct setup *setup);
void site_fini(struct site *site);
/* Moves the clock to that step, and deletes the pods that have ended. */
void site_advance(struct site *site, int step);
void site_submit(struct site *site, const struct pod *like);
/* Starts the Pending pods that fit. It aborts if a pool that must be isolated gets two teams. */
void site_schedule(struct site *site);
/* Frees the pools that `doctor` would name, if only services run there. Returns the restarts. */
int site_run_daily_task(struct site *site);

/* --- models.c --- */

/* Gives each team one node, and the rest in proportion to its true mean demand. */
void model_divide_nodes(struct site *site);
/* Returns the node on which kube-scheduler alone would start the pod, or NULL. */
struct node *model_choose_node(struct site *site, const struct pod *pod);
/* Sets what each team would run if pods could move freely, and each team got one node first. */
void model_serve_limit(struct site *site);

#endif
