/* explanation.h - why a pod waits, or why it is where it is, and what would help. */
#ifndef SHIKIRI_APP_EXPLANATION_H
#define SHIKIRI_APP_EXPLANATION_H

#include <stddef.h>
#include <stdint.h>

#include "shikiri/advice/unblocker.h"
#include "shikiri/app/scoring.h"

struct shk_code_count {
	const char *code;
	int64_t n; /* nodes */
};

struct shk_verdict_then {
	int64_t at_s;
	const char *code;
	const char *text;
};

/* A Pending pod's place in the queue. */
struct shk_queue_status {
	uint32_t position;   /* from 1, across the cluster; 0: it is not in the queue */
	uint32_t jobs_ahead; /* that want the same GPUs */
	bool has_jobs_ahead; /* they were counted */
	const char *group;   /* NULL: it declares none */
	const char *behind;  /* why other pods come first, as the API names it; or NULL */
	const char *message; /* that and the state of its group and reservation; may be NULL */
	const char *const *reserved_nodes;
	size_t n_reserved_nodes;
};

struct shk_explanation {
	const char *namespace_;
	const char *name;
	const char *key;       /* "<namespace>/<name>" */
	const char *tenant;    /* as allocations have it */
	const char *subtenant; /* likewise; only in the list of Pending pods */
	int64_t priority;
	const char *headline; /* with its detail: see shk_headline_split */
	const char *code;     /* of the reasons, or Fits, OtherScheduler, PodGated, NotAsked, */
	const char *state;    /* BoundByOthers, Placed, Ended, NotReady; state: the pod's phase */
	int64_t since_s;      /* 0: not known */
	enum shk_end_reason terminating; /* This is NONE unless a deleted pod holds GPUs. */
	int64_t deadline_s;              /* The grace period of that pod ends then. */
	struct shk_queue_status queue;
	const struct shk_code_count *nodes;
	size_t n_nodes;
	const struct shk_verdict_then *timeline; /* the oldest first */
	size_t n_timeline;
	struct shk_unblockers unblockers; /* the least effort first */
	const char *caveat;               /* It says what they cannot promise, or is NULL. */
	const char *const *elsewhere;     /* what others say of it, or would */
	size_t n_elsewhere;
	const struct shk_scoring *scoring; /* now, or of a bound pod's last filter; may be NULL */
};

/* Who asks. */
struct shk_reader {
	bool (*sees)(const void *context, const char *tenant); /* NULL: what is nobody's */
	const void *context;
	int64_t looks; /* at nodes, that it may still cost: headlines are short from then on */
};

#endif
