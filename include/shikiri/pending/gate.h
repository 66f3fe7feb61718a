/* gate.h - the quota gate: which gated pods their tenant's limits allow. Pure.
 *
 * A lack of free GPUs holds no pod, because such a pod must reach the autoscaler. Only
 * queue.gateDepth changes that. */
#ifndef SHIKIRI_PENDING_GATE_H
#define SHIKIRI_PENDING_GATE_H

#include "shikiri/mirror/edition.h"

enum shk_gated_by {
	SHK_GATED_BY_NOTHING = 0, /* the gate is to be removed */
	SHK_GATED_BY_OTHER_GATE,
	SHK_GATED_BY_CLAIM, /* a ResourceClaim that does not exist yet, or may not be read */
	SHK_GATED_BY_GROUP, /* its pod group lacks members */
	SHK_GATED_BY_SUSPENSION,
	SHK_GATED_BY_BUDGET,
	SHK_GATED_BY_CEILING,
	SHK_GATED_BY_KEPT,  /* the GPUs that it would get are kept for other tenants' guarantees */
	SHK_GATED_BY_DEPTH, /* queue.gateDepth pods like it are waiting */
};

struct shk_gate_verdict {
	const struct shk_pod *pod;
	const char *tenant;
	const char *subtenant; /* if the budget or ceiling is a subtenant's; else NULL */
	enum shk_gated_by by;
	const char *unit;              /* of the budget or ceiling */
	int64_t ceiling;               /* these three in parts */
	int64_t used;                  /* by allocations and ungated Pending pods */
	int64_t asked;                 /* by the pod or its group, at least */
	int64_t depth;                 /* queue.gateDepth */
	const struct shk_pod *pending; /* the largest ungated pod, if it would fit without those */
	const char *dra_refusal;       /* This is the view's. */
};

struct shk_gate_verdicts {
	struct shk_gate_verdict *items; /* by tenant, and then in queue order */
	size_t n;
	struct shk_map by_uid;
};

/* One verdict for each pod that has the gate. Pods that are marked is_ungating, or whose uid is in
 * released (may be NULL), count as ungated and get none. The result borrows from the edition. */
struct shk_gate_verdicts shk_gate_decide(const struct shk_edition *edition, int64_t now_s,
					 const struct shk_index *released, struct shk_arena *arena);

/* Why the pod stays gated, in a sentence. NULL if it has no verdict, or waits for another gate.
 * Only with sees_tenant may it name a pod of another of the tenant's namespaces. */
const char *shk_gate_explain(const struct shk_gate_verdicts *verdicts, const char *uid,
			     bool sees_tenant, struct shk_arena *arena);

#endif
