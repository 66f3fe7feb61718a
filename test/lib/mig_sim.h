/* mig_sim.h - plays kube-scheduler and MIG Manager, minute by minute, to the real decision core,
 * planner and state machine. Nodes have H100s. */
#ifndef SHIKIRI_TEST_MIG_SIM_H
#define SHIKIRI_TEST_MIG_SIM_H

#include "shikiri/advice/repartition.h"

#define SIM_TICK_S 60
#define SIM_HOUR_S INT64_C(3600)
#define SIM_DAY_S  (24 * SIM_HOUR_S)

enum sim_layout { SIM_SMALL, SIM_LARGE, SIM_WHOLE, SIM_SHARED, SIM_LAYOUTS };

/* What one GPU offers under each layout. */
extern const struct shk_amount sim_offers[SIM_LAYOUTS];

struct sim_class {
	enum sim_layout layout;
	int64_t count;
	int64_t priority;
	double gpus; /* what a running pod adds to the result */
	double mean_life_s;
	double load;        /* average demand, as a share of the cluster */
	double swing;       /* amplitude of its daily sine wave */
	bool has_long_tail; /* exponential lifetimes; else 0.5 to 1.5 times the mean */
};

struct sim_pod {
	struct shk_pod pod;
	struct shk_need need;
	struct shk_alloc alloc;
	const struct sim_class *class_;
	int64_t left_s;
	size_t node;
};

struct sim_pods {
	struct sim_pod **items;
	size_t n;
	size_t cap;
};

struct sim_node {
	struct shk_node_facts facts;
	const struct shk_mig_layout *next; /* that MIG Manager is applying, or NULL */
	int64_t relabeled_s;
	int n_changes;
};

struct sim {
	struct shk_arena arena;
	struct shk_arena tick; /* draft and plans */
	struct shk_policy policy;
	struct shk_documents documents; /* one MigPool; none keeps layouts fixed */
	struct shk_mig_pool pool;
	struct shk_mig_layout layouts[SIM_LAYOUTS];
	struct shk_tenancy tenancy;
	struct shk_draft draft;
	struct sim_node *nodes;
	size_t n_nodes;
	int64_t gpus_per_node;
	struct shk_repartitions records;
	struct sim_pods pending;
	struct sim_pods running;
	bool is_ideal; /* ignores nodes: a pod starts if the cluster has enough free GPUs */
	unsigned seed;
	int64_t now_s;

	double gpu_hours;
	double waited_s;
	size_t n_created;
	int n_changes;
};

/* n_nodes: by layout. Pods of the namespace "broke" have no quota. */
void sim_init(struct sim *sim, const size_t n_nodes[SIM_LAYOUTS], int64_t gpus_per_node);
/* Gives the tenant of the namespace "owner" its only guarantee, in whole units, with no ceiling. */
void sim_guarantee(struct sim *sim, const char *unit, int64_t guaranteed, int64_t lendable);
void sim_fini(struct sim *sim);
struct sim_pod *sim_create_pod(struct sim *sim, const struct sim_class *class_);
/* Rebuilds the draft. Valid until the next call or tick. */
struct shk_repartition_input sim_input(struct sim *sim);
void sim_tick(struct sim *sim);
/* One day of Poisson arrivals. Returns gpu_hours as a percentage of the cluster. */
double sim_run_day(struct sim *sim, const struct sim_class *classes, size_t n);

#endif
