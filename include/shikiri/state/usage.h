/* usage.h - who used how much in a period: live allocations, which the caller adds, and ended ones,
 * which the state thread reads in the ledger. One owner at a time. */
#ifndef SHIKIRI_STATE_USAGE_H
#define SHIKIRI_STATE_USAGE_H

#include "shikiri/base/map.h"
#include "shikiri/ledger/telemetry.h"
#include "shikiri/state/query.h"
#include "shikiri/mirror/edition.h"
#include "shikiri/wire/json.h"

/* Of pods that waited mostly for one reason. */
struct shk_usage_wait {
	const char *code;
	struct shk_hours waited;
};

struct shk_usage_row {
	const char *keys[SHK_USAGE_KEY_COUNT]; /* NULL: not asked for */
	struct shk_hours used[SHK_UNIT_COUNT];
	struct shk_hours waited;      /* by pods, until they were bound */
	struct shk_usage_wait *waits; /* the same by code, in its order */
	size_t n_waits;
	size_t cap_waits;
	struct shk_activity measured; /* only its amounts */
};

struct shk_mig_offers;

struct shk_usage {
	struct shk_arena *arena;
	struct shk_usage_query query;
	uint64_t seq; /* the last journal row that the live allocations know of */
	struct shk_map index;
	struct shk_usage_row *rows;
	size_t n_rows;
	size_t cap_rows;
	struct shk_usage_row total;
	struct shk_map noted_models; /* in unpriced, or free of charge by the policy */
	const char **unpriced;       /* models with use that cost leaves out */
	size_t n_unpriced;
	size_t cap_unpriced;
	struct shk_activity_scan scan; /* adds measured time to the rows, or fills waste */
	struct shk_activities waste;
	struct shk_mig_offers *mig_offers; /* for the waste report */
	bool is_counted;                   /* nothing is added any more, and rows are sorted */
	size_t n_written;
	struct shk_json json;
};

/* In arena, with the query copied. */
struct shk_usage *shk_usage_new(struct shk_arena *arena, const struct shk_usage_query *query);
/* What is live in the edition, and has used something up to now. */
void shk_usage_live(struct shk_usage *usage, const struct shk_edition *edition, int64_t now_s);
void shk_usage_add(struct shk_usage *usage, const struct shk_ledger_account *account);
void shk_usage_sort(struct shk_usage *usage);
/* The next so many rows as JSON; false once all of it is there. */
bool shk_usage_write(struct shk_usage *usage, size_t max, struct shk_buf *out);

#endif
