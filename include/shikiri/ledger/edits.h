/* edits.h - the bytes that the admins of tenants have added to the ledger in the last day. */
#ifndef SHIKIRI_LEDGER_EDITS_H
#define SHIKIRI_LEDGER_EDITS_H

#include "shikiri/ledger/ledger.h"

struct shk_ledger_edit {
	const char *tenant;
	const char *actor;
	int64_t bytes;
};

enum shk_status shk_ledger_edit_add(struct shk_ledger *ledger, const struct shk_ledger_edit *edit,
				    struct shk_error *err) SHK_MUST_CHECK;
/* How long until the edit and all others of its tenant or its actor have at most max_bytes in 24
 * hours; 0 if they do now. They are counted by the hour, so an edit counts for up to 25. */
enum shk_status shk_ledger_edit_wait(struct shk_ledger *ledger, const struct shk_ledger_edit *edit,
				     int64_t max_bytes, int64_t now_s, int64_t *ret_wait_s,
				     struct shk_error *err) SHK_MUST_CHECK;

#endif
