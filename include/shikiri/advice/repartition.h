/* repartition.h - plans MIG layout changes for Pending pods, and decides each step of one. Pure. */
#ifndef SHIKIRI_ADVICE_REPARTITION_H
#define SHIKIRI_ADVICE_REPARTITION_H

#include "shikiri/core/repartition.h"
#include "shikiri/core/toll.h"
#include "shikiri/core/view.h"

struct shk_pending_pod {
	const struct shk_pod *pod;
	bool is_foreign;       /* of another scheduler: keeps capacity, but causes no change */
	uint32_t position;     /* in the queue, which orders pods of one priority; 0: none */
	int64_t n_together;    /* how many Pending members its group needs; 0: it starts alone */
	const char *kept_node; /* set aside for it within its guarantee, and not to be changed */
};

/* The beginning of a layout change that a node still shows, whoever began it. */
struct shk_mig_start {
	const struct shk_node_facts *before;
	int64_t since_s;
};

struct shk_repartition_input {
	const struct shk_view *view;
	int64_t now_s;
	const struct shk_pending_pod *pods; /* and all assigned ones */
	size_t n_pods;
	struct shk_repartitions records;    /* the last change of each node */
	const struct shk_mig_start *starts; /* A snapshot has none. */
	size_t n_starts;
	bool may_evict;
};

/* The changes that Pending pods need, the most important first. A running change is included, with
 * its step, while it is needed. The result is in arena and borrows from the input. */
struct shk_repartitions shk_repartition_plan(const struct shk_repartition_input *input,
					     struct shk_arena *arena);

/* The pod of that tenant (may be NULL) and priority, for which a drain would evict. */
struct shk_payee shk_repartition_preemptor(const struct shk_view *view, int64_t now_s,
					   const struct shk_tenant *tenant, int64_t priority,
					   bool is_entitled);

/* NULL if the list has no change of that node. */
const struct shk_repartition *shk_repartition_find(const struct shk_repartitions *list,
						   const char *node);
/* Whether any change is past draining and not finished. */
bool shk_repartition_is_busy(const struct shk_repartitions *records);
/* The plan to start now, or NULL. */
const struct shk_repartition *shk_repartition_choose(const struct shk_repartitions *plans,
						     const struct shk_repartitions *records);

struct shk_repartition_observation {
	int64_t now_s;
	const struct shk_repartition *plan; /* NULL: the change is no longer needed */
	const struct shk_node_base *node;   /* without shikiri's own fences; NULL: deleted */
	bool has_gpu_pods;
	bool has_foreign_cordon; /* another client has set spec.unschedulable */
	bool is_busy;            /* shk_repartition_is_busy */
	bool is_denied;          /* the API server has refused this step's patch */
};

enum shk_repartition_action {
	SHK_ACTION_WAIT,
	SHK_ACTION_STORE, /* the record has changed */
	SHK_ACTION_CORDON,
	SHK_ACTION_UNCORDON,
	SHK_ACTION_RELABEL,
	SHK_ACTION_REVERT,
};

/* Changes the record only if it returns SHK_ACTION_STORE. */
enum shk_repartition_action shk_repartition_advance(struct shk_repartition *record,
						    const struct shk_repartition_observation *seen);

#endif
