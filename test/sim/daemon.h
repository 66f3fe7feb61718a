/* daemon.h - shikirid, through the interface that its HTTP handlers use. */
#ifndef SHIKIRI_TEST_SIM_DAEMON_H
#define SHIKIRI_TEST_SIM_DAEMON_H

#include "world.h"

/* A node on which a pod could preempt, and its victims there. */
struct candidate {
	struct pod *victims[NODE_CPUS];
	int n;
	int n_protected; /* by a PodDisruptionBudget */
	bool has_room;   /* only the extender rejected it: 1.38 sends it without victims */
};

/* A plan of reclaim that is being carried out. */
struct reclaim {
	struct pod *pod;
	int node;
	struct candidate evicts;
};

/* Once, for all scenes. It is in memory, and stays open while the daemon is down. */
void daemon_open_ledger(void);
void daemon_start(void);
void daemon_stop(void);
bool daemon_is_up(void);
void daemon_apply_documents(void);
void daemon_replace_documents(void); /* which also deletes the others */

/* Return the nodes that pass. reasons gets the text for each other one, until the next call. */
unsigned daemon_filter(const struct pod *pod, unsigned nodes, const char **reasons);
void daemon_prioritize(const struct pod *pod, unsigned nodes, int *scores);
void daemon_preempt(const struct pod *pod, struct candidate *by_node);
/* Ends in scheduler_bind_ended. */
void daemon_bind(const struct pod *pod, int node);

/* Sets code and reserved of the Pending pods. */
void daemon_explain(void);
/* All that `shikirictl explain pod` tells an administrator. */
void daemon_explain_fully(const struct pod *pod, struct shk_buf *out);
/* How many of the workload's pods would start. */
int daemon_dry_run(int workload);
/* What a GPUQuota would show for the tenant and resource of the spec, on one GPU model, which the
 * spec then selects. -1: no node has that resource. */
int daemon_available(struct workload_spec *spec);
/* Writes one of the fixes that have pods end. false: explain offers none. */
bool daemon_fix(const struct pod *pod, int choice, struct shk_buf *advice, struct shk_buf *command);
/* A pod of the entry that reserves the node, or NULL. */
const struct pod *daemon_reserver(int node);
int daemon_reclaims(struct reclaim *reclaims, int most);
/* Whether a MIG layout change is planned or under way for the pod. Also sets is_changing of the
 * nodes and awaited of the pods. */
void daemon_repartitions(bool is_served[MAX_PODS]);

#endif
