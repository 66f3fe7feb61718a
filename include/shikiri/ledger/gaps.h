/* gaps.h - when the ledger did not record the cluster. This is kept outside the journal. */
#ifndef SHIKIRI_LEDGER_GAPS_H
#define SHIKIRI_LEDGER_GAPS_H

#include "shikiri/ledger/ledger.h"

#define SHK_LONG_GAP_S INT64_C(300) /* only longer gaps are stored and reported */

/* When the ledger was created; 0 if that is unknown. */
int64_t shk_ledger_began_s(const struct shk_ledger *ledger);
/* Until when the cluster is known to be recorded; 0 if that was never noted. */
int64_t shk_ledger_seen_s(const struct shk_ledger *ledger);

/* These two need an open transaction. */
enum shk_status shk_ledger_seen_put(struct shk_ledger *ledger, int64_t seen_s,
				    struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_ledger_gap_add(struct shk_ledger *ledger, struct shk_period gap,
				   struct shk_error *err) SHK_MUST_CHECK;

typedef void shk_gap_visitor(void *context, struct shk_period gap);

/* Visits the stored gaps that overlap the period, oldest first. */
enum shk_status shk_ledger_gaps_visit(struct shk_ledger *ledger, struct shk_period period,
				      shk_gap_visitor *visit, void *context,
				      struct shk_error *err) SHK_MUST_CHECK;

#endif
