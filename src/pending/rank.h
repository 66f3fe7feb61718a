/* rank.h - the order within one tenant, which the queue and the quota gate share (private). */
#ifndef SHIKIRI_PENDING_RANK_H
#define SHIKIRI_PENDING_RANK_H

#include <string.h>

#include "shikiri/base/sort.h"
#include "shikiri/core/request.h"

struct rank {
	int64_t priority;
	int64_t since_s;
	const char *name; /* these two break ties */
	const char *namespace_;
};

static inline struct rank rank_of_claim(const struct shk_claim *claim)
{
	const struct shk_pod *pod = claim->pod;

	return (struct rank){claim->priority, pod->created_s, pod->name, pod->namespace_};
}

/* Below 0 if a comes first. */
static inline int compare_ranks(struct rank a, struct rank b)
{
	int order = shk_compare(b.priority, a.priority);

	if (order == 0)
		order = shk_compare(a.since_s, b.since_s);
	if (order == 0)
		order = strcmp(a.name, b.name);
	return order != 0 ? order : strcmp(a.namespace_, b.namespace_);
}

#endif
