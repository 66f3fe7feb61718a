/* uses.h - visits what ended allocations used, one interval at a time. */
#ifndef SHIKIRI_LEDGER_USES_H
#define SHIKIRI_LEDGER_USES_H

#include "shikiri/ledger/ledger.h"

/* An interval in which one allocation had one quota class and one charge. */
struct shk_ledger_use {
	const char *tenant;
	const char *subtenant; /* or NULL */
	bool is_borrowed;
	struct shk_period period;
	int64_t parts; /* GPU-equivalents */
};

/* Must not call the ledger. The use is valid during the call. */
typedef void shk_ledger_use_visitor(void *context, const struct shk_ledger_use *use);

/* Visits the intervals from since_s on, except those that were compacted into daily totals.
 * Call it outside of batches. */
enum shk_status shk_ledger_uses_visit(struct shk_ledger *ledger, int64_t since_s,
				      shk_ledger_use_visitor *visit, void *context,
				      struct shk_error *err) SHK_MUST_CHECK;

#endif
