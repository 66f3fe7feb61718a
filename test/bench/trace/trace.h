/* trace.h - a job trace, and its replay through the queue and reclaim. */
#ifndef SHIKIRI_TEST_BENCH_TRACE_H
#define SHIKIRI_TEST_BENCH_TRACE_H

#include "queue_sim.h"

#define NODE_GPUS 8
#define DAY_S     INT64_C(86400)

struct trace_job {
	int64_t submitted_s;
	int64_t duration_s;
	int64_t gpus;
	size_t tenant;
};

struct trace {
	struct shk_arena arena;
	struct qsim_tenant tenants[QSIM_TENANTS_MAX];
	size_t n_tenants;
	int64_t gpus;           /* the sum of the guarantees */
	struct trace_job *jobs; /* in the order of the files */
	size_t n_jobs;
	size_t cap_jobs;
};

struct trace_source {
	const char *directory;
	const char *tenants; /* a path; NULL: tenants.csv in the directory */
	int64_t first_day;
	int64_t n_days;
	int64_t lend_every; /* the first tenant lends, and then every so many tenants */
};

enum mode {
	MODE_RANDOM,
	MODE_OLDEST,
	MODE_QUEUE,
	MODE_EVICT,
	MODE_PRIVATE,
	MODE_SURPLUS,
	MODE_COUNT
};

struct setup {
	enum mode mode;
	int64_t declaring_percent;    /* of the jobs have a deadline */
	int64_t evictions_per_minute; /* 0: the policy's default */
	int64_t seed;
	int64_t rack_nodes; /* 0: nodes have neither racks nor zones */
	int64_t zone_racks;
	int64_t prefers_topology; /* 0 or 1 */
};

enum measure {
	MEASURE_MEAN_MIN,
	MEASURE_ENTITLED_LARGE_MEAN_MIN,
	MEASURE_ENTITLED_LONGEST_H,
	MEASURE_BORROWER_LARGE_MEAN_MIN,
	MEASURE_BORROWER_LONGEST_H,
	MEASURE_IDLE_PERCENT,
	MEASURE_LOST_PERCENT,
	MEASURE_UNFINISHED,
	MEASURE_GROUPS, /* this and the rest are reported only with racks */
	MEASURE_ONE_ZONE_PERCENT,
	MEASURE_ONE_RACK_PERCENT,
	MEASURE_GROUP_MEAN_MIN,
	MEASURE_WAITED_GROUPS,
	MEASURE_WAITED_ONE_RACK_PERCENT,
	MEASURE_WAITED_MEAN_MIN,
	MEASURE_PLAN_US,
	MEASURE_COUNT,
};

struct measures {
	double values[MEASURE_COUNT];
};

/* --- read.c --- */

/* Into a zeroed trace, whose arena the caller frees. On failure it has printed why. */
bool trace_read(const struct trace_source *source, struct trace *trace);

/* --- replay.c --- */

struct measures trace_replay(const struct trace *trace, struct setup setup);

/* --- reclaimer.c --- */

struct reclaimer {
	struct shk_reclaims *reclaims;
	uint64_t round;
	uint64_t version; /* of the edition in the latest round */
	int64_t next_ms;  /* of the next round, unless the cluster changes */
	bool is_busy;     /* a plan is being carried out */
	void (*evict)(struct qsim *sim, struct qsim_job *job);
};

/* Drives the product's reclaim as shikirid's thread does. Returns when to call it again. */
int64_t reclaimer_advance(struct reclaimer *reclaimer, struct qsim *sim);

#endif
