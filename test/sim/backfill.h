/* backfill.h - the properties of backfill, which liveness.c samples. */
#ifndef SHIKIRI_TEST_SIM_BACKFILL_H
#define SHIKIRI_TEST_SIM_BACKFILL_H

#include "rules.h"

/* The reserved nodes that surely are open to the entry. */
unsigned backfill_nodes(const struct layout *layout, const struct entry *reserver,
			const struct entry *entry);
void check_backfill(const struct layout *layout, const struct entry *entry);

#endif
