/* history.h - what happened to each pod of a busy scene, for the audit. */
#ifndef SHIKIRI_TEST_SIM_HISTORY_H
#define SHIKIRI_TEST_SIM_HISTORY_H

#include "world.h"

#define MAX_LIVES 8192

/* One pod. What has not happened is NEVER. */
struct life {
	const struct workload_spec *spec;
	char name[24];
	int node;
	int created_ms;
	int bound_ms;  /* when kube-scheduler chose the node */
	int doomed_ms; /* The Deployment controller has then decided to replace it. */
	int deleted_ms;
	int gone_ms;
	int guaranteed;                 /* its tenant's devices of its resource, at its creation */
	const struct round *evicted_in; /* or NULL */
};

/* In devices. */
struct quota {
	int guaranteed[RESOURCE_COUNT];
	int unlent[RESOURCE_COUNT];
	int ceiling; /* in 56ths of a GPU */
};

/* The evictions for one pod or group at one moment, and the site at that moment. */
struct round {
	const struct life *pods[MAX_MEMBERS];
	int nodes[MAX_MEMBERS]; /* that were freed for them */
	int n_pods;
	int at_ms;
	bool is_preemption;
	unsigned closed; /* nodes */
	const struct life *reserved_by[MAX_NODES];
	struct quota quotas[MAX_TENANTS];
};

struct history {
	struct life lives[MAX_LIVES]; /* in the order of creation */
	int n_lives;
	struct round rounds[MAX_LIVES];
	int n_rounds;
};

extern struct history history;

#define FOR_LIVES(name)                                                                            \
	for (const struct life *(name) = history.lives; (name) < history.lives + history.n_lives;  \
	     (name)++)

static inline bool waits_at(const struct life *life, int at_ms)
{
	return life->created_ms <= at_ms && at_ms < earlier(life->bound_ms, life->gone_ms);
}

/* Also while it terminates. */
static inline bool holds_at(const struct life *life, int at_ms)
{
	return life->bound_ms <= at_ms && at_ms < life->gone_ms;
}

static inline bool runs_at(const struct life *life, int at_ms)
{
	return holds_at(life, at_ms) && at_ms < life->deleted_ms;
}

static inline bool is_overdue_at(const struct life *life, int at_ms)
{
	return holds_at(life, at_ms) &&
	       at_ms - allowed_stop_s(life->spec) * SECOND - OVERDUE_AFTER > life->deleted_ms;
}

static inline bool share_guarantee(const struct life *a, const struct life *b)
{
	return a->spec->tenant == b->spec->tenant && a->spec->resource == b->spec->resource;
}

static inline bool share_entry(const struct life *a, const struct life *b)
{
	return a == b || (a->spec == b->spec && is_grouped(a->spec));
}

/* At each event of the pod. */
void history_note(struct pod *pod, bool is_gone);
void history_note_preemption(struct pod *pod, int node, struct pod *const *victims, int n);
void history_note_reclaim(const struct pod *victim);
/* Whether the Pending pod fits in so many devices, beside its tenant's pods that run or are ahead.
 */
bool history_is_entitled(const struct life *life, int at_ms, int guaranteed);

#endif
