/* rank.h - the order within one tenant, which the queue and the quota gate share (private). */
#ifndef SHIKIRI_PENDING_RANK_H
#define SHIKIRI_PENDING_RANK_H

#include <string.h>

#include "shikiri/base/sort.h"
#include "shikiri/core/model.h"

struct rank {
	int64_t priority;
	int64_t since_s;
	const struct shk_pod *pod; /* its name breaks ties */
};

/* Below 0 if a comes first. */
static inline int compare_ranks(struct rank a, struct rank b)
{
	int order = shk_compare(b.priority, a.priority);

	if (order == 0)
		order = shk_compare(a.since_s, b.since_s);
	if (order == 0)
		order = strcmp(a.pod->name, b.pod->name);
	return order != 0 ? order : strcmp(a.pod->namespace_, b.pod->namespace_);
}

#endif
