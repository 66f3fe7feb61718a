/* gate_round.h - one run of the quota gate's decision, and its pods (private). */
#ifndef SHIKIRI_PENDING_GATE_ROUND_H
#define SHIKIRI_PENDING_GATE_ROUND_H

#include "gate_trial.h"
#include "least_charge.h"
#include "repellers.h"
#include "shikiri/pending/gate.h"

struct waiter {
	const struct shk_pod *pod;
	struct shk_identity identity;
	struct shk_claim claim;
	struct group *group;        /* or NULL */
	struct account *subaccount; /* of its subtenant, or NULL */
	double share;               /* of that subtenant, at its position */
	struct waiter *next_member; /* in queue order */
	struct shk_alloc least;     /* its least charge, once it has been asked for */
	const char *node;           /* in the trial */
	bool is_ungated;
	bool completes_group; /* some of its members are ungated, or it has started */
	bool is_stuck;        /* it is ungated, and cannot run on the current nodes */
	bool is_judged;
	bool is_released; /* in this round */
};

struct group {
	int64_t n_pending;    /* its Pending members that are ungated or wait only for our gate */
	int64_t n_ungated;    /* of those */
	struct waiter *first; /* of the members that have no verdict */
	int64_t n_waiting;    /* how many of those have come up in the order */
	struct shk_pod_list ungated; /* those that have been tried alone */
	bool is_stuck;               /* its ungated members cannot run together */
};

/* Ungated single pods that are alike. */
struct gate_line {
	int64_t n;
	bool is_blocked; /* one of them has found no node */
};

/* One run of the decision. */
struct round {
	const struct shk_edition *edition;
	const struct shk_view *view;
	int64_t now_s;
	struct shk_arena *arena;
	struct waiter *waiters;
	size_t n;
	struct shk_group_census *census;
	struct least_charges charges;
	struct gate_trial trial;
	struct shk_map can_run;  /* by the class of an ungated pod */
	int64_t n_tenants;       /* of the waiters */
	int64_t lowest_priority; /* of the allocations */
	struct shk_map tenants;  /* name -> index into first_alloc */
	uint32_t *first_alloc;   /* lists of allocations by tenant or subtenant: a link + 1, or 0 */
	uint32_t *next_alloc;    /* by link: two for each allocation */
	struct shk_object **allocs;
	struct shk_map payers; /* key of a ResourceClaim -> index into paid_by */
	uint32_t *paid_by;     /* the number of an entry */
	size_t cap_paid_by;
	bool *is_admitted; /* by the number of an entry */
	uint32_t entry;    /* the current one */
	struct repellers repellers;
	struct shk_map line_by_key;
	struct gate_line *lines;
	size_t cap_lines;
	struct shk_gate_verdicts verdicts;
};

/* Lists the Pending pods with their groups, by tenant and then in the order of judgement. */
void gate_list_waiters(struct round *round, struct shk_object *const *unassigned, size_t n,
		       const struct shk_index *released);
/* Another gate may hold a pod for long, so the pod uses no quota until only ours is left. */
enum shk_gated_by gate_own_obstacle(const struct round *round, const struct waiter *waiter);
/* How many more members the pod's group needs. At most 0: the pod is an entry of its own. */
int64_t gate_members_needed(const struct round *round, const struct waiter *waiter);
/* Valid until the next call. NULL: queue.gateDepth does not apply to the pod. */
struct gate_line *gate_line_of(struct round *round, const struct waiter *waiter);

#endif
