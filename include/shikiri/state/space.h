/* space.h - will the ledger have room to go on? Owned by the state thread. */
#ifndef SHIKIRI_STATE_SPACE_H
#define SHIKIRI_STATE_SPACE_H

#include "shikiri/ledger/ledger.h"

struct shk_space {
	int64_t free_bytes;        /* on the volume and in the file; INT64_MAX in memory */
	int64_t days;              /* until that is full at the pace of the last week */
	bool is_low;               /* the volume is nearly full, or a backup will soon not fit */
	int64_t recommended_bytes; /* the volume's size for the whole retention, in whole GiB */
};

/* keep_s is the retention. What is low stays so until its margins are half as large again. */
void shk_space_assess(struct shk_space *space, const struct shk_ledger_room *room, int64_t keep_s);
/* Measures, and logs when it gets low or isn't any more. What can't be measured stays. */
void shk_space_look(struct shk_space *space, struct shk_ledger *ledger, int64_t now_s,
		    int64_t keep_s);

#endif
