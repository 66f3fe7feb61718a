/* activity.h - measured and wasted GPU time, and the MIG profile that a workload needs. Pure. */
#ifndef SHIKIRI_CORE_ACTIVITY_H
#define SHIKIRI_CORE_ACTIVITY_H

#include "shikiri/base/hours.h"
#include "shikiri/base/map.h"
#include "shikiri/core/model.h"

/* The ledger stores these numbers. Each comment ends with the row's subject. */
enum shk_activity_kind {
	SHK_ACTIVITY_MEASURED = 0, /* allocated, with known activity: the quota class */
	SHK_ACTIVITY_IDLE = 1,     /* the workload, "Deployment/serve" */
	SHK_ACTIVITY_SIZED = 2,    /* working on one device, so possibly oversized: the workload */
	SHK_ACTIVITY_FRAGMENTED = 3, /* free but unusable, and no tenant's: a reason code */
	SHK_ACTIVITY_PENDING = 4,    /* requested while enough was free: a reason code */
	SHK_ACTIVITY_RESERVED = 5,   /* free under the tenant's reservation: "Queued" */
	SHK_ACTIVITY_KEPT = 6, /* The tenant's guarantee keeps it from a Pending pod: the unit. */
	SHK_ACTIVITY_KIND_COUNT,
};

/* The kind and the strings, none of them NULL, are the key. */
struct shk_activity {
	enum shk_activity_kind kind;
	const char *tenant;
	const char *namespace_;
	const char *model;
	const char *profile;
	const char *subject;
	struct shk_period span; /* never empty */
	int64_t gpu_us;         /* GPU-equivalents times microseconds */
	int64_t active_us;      /* the same, weighted by activity */
	int64_t cost_us;        /* hourly price times microseconds */
	int64_t peak_mib;
};

/* Sets span, gpu_us and cost_us for a charge that lasted ms until to_s. */
void shk_activity_charge(struct shk_activity *row, const struct shk_charge *charge, int64_t ms,
			 int64_t to_s);
struct shk_activity shk_activity_copy(const struct shk_activity *row, struct shk_arena *arena);
/* Compares the keys, in the order of their fields. */
int shk_activity_compare(const struct shk_activity *a, const struct shk_activity *b);
void shk_activity_join(struct shk_activity *sum, const struct shk_activity *row);
/* An amount as decimal hours. buf >= 32. */
const char *shk_activity_hours(int64_t us, char *buf, size_t size);
/* The smallest MIG profile that holds the peak memory and the mean activity plus 20 %, and the
 * fraction of the allocation that it saves. NULL if none is smaller than the allocation. */
const char *shk_activity_right_size(const struct shk_activity *row, double *ret_saved);

/* Sums by key. */
struct shk_activities {
	struct shk_arena *arena;
	struct shk_map index;
	struct shk_activity *items;
	size_t n;
	size_t cap;
};

void shk_activities_init(struct shk_activities *sums, struct shk_arena *arena);
void shk_activities_add(struct shk_activities *sums, const struct shk_activity *row); /* copies */

#endif
