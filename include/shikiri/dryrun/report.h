/* report.h - a dry run's result as JSON. The admin API and the offline CLI write the same bytes. */
#ifndef SHIKIRI_DRYRUN_REPORT_H
#define SHIKIRI_DRYRUN_REPORT_H

#include "shikiri/base/str.h"
#include "shikiri/dryrun/plan.h"

struct shk_report_basis {
	uint64_t ledger_seq;
	const char *policy_hash;
	int64_t inventory_age_ms;
};

/* verdict, summary, basis, pods with their nodes, quota, caveats. With all_reasons a refused node
 * also has "codes", everything that speaks against it in the order of the checks. */
void shk_report_plan(const struct shk_plan *plan, const struct shk_report_basis *basis,
		     struct shk_buf *out);

#endif
