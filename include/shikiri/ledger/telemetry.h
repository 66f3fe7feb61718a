/* telemetry.h - GPU health and daily activity in the ledger. The rules of ledger.h apply. */
#ifndef SHIKIRI_LEDGER_TELEMETRY_H
#define SHIKIRI_LEDGER_TELEMETRY_H

#include "shikiri/core/activity.h"
#include "shikiri/core/gpu_health.h"
#include "shikiri/ledger/ledger.h"

/* Replaces the node's row. A record without findings deletes it. */
enum shk_status shk_ledger_health_put(struct shk_ledger *ledger,
				      const struct shk_gpu_health *health,
				      struct shk_error *err) SHK_MUST_CHECK;
typedef void shk_health_visitor(void *context, const struct shk_gpu_health *health);
enum shk_status shk_ledger_health_each(struct shk_ledger *ledger, shk_health_visitor *visit,
				       void *context, struct shk_error *err) SHK_MUST_CHECK;

/* Adds to the daily sums, and deletes some that are older than the journal. No decision depends
 * on them, so they are neither journaled nor hashed. */
enum shk_status shk_ledger_activity_add(struct shk_ledger *ledger, const struct shk_activity *rows,
					size_t n, struct shk_error *err) SHK_MUST_CHECK;

/* Visits the daily sums of a period in the order of their keys, so that the days of one key follow
 * each other. One that lies partly outside is prorated. */
struct shk_activity_scan {
	struct shk_period period;
	enum shk_activity_kind last_kind; /* later kinds are not read */
	void (*visit)(void *context, const struct shk_activity *row);
	void *context;
	bool is_done;
	size_t bytes; /* of the rows that are read ahead */

	/* The position; zero at first. */
	struct shk_arena arena;
	struct shk_activity_cursor **cursors; /* one for each day; the last has the least key */
	size_t n_cursors;
	size_t cap_cursors;
	int64_t next_day;
	bool has_all_days;
};

enum shk_status shk_ledger_activity_step(struct shk_ledger *ledger, struct shk_activity_scan *scan,
					 size_t max_rows, struct shk_error *err) SHK_MUST_CHECK;
/* Needed only if the scan has neither ended nor failed. */
void shk_activity_scan_fini(struct shk_activity_scan *scan);

#endif
