/* ledger_record.h - keeps the ID of a SQLite ledger on a Lease, so that a lost volume is noticed.
 *
 * Used once, at startup. With leader election, the elector keeps the ID on its own Lease. */
#ifndef SHIKIRI_APP_LEDGER_RECORD_H
#define SHIKIRI_APP_LEDGER_RECORD_H

#include "boot.h"
#include "shikiri/kube/config.h"

/* shk_boot, but only with the ledger that --ledger-id-lease records. Records it if none is. */
enum shk_status shk_ledger_record_boot(const struct shk_config *config,
				       const struct shk_kube_config *api, struct shk_boot *ret_boot,
				       struct shk_error *err) SHK_MUST_CHECK;

#endif
