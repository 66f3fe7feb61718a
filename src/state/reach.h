/* reach.h - whether the API server can be read, for the log. */
#ifndef SHIKIRI_STATE_REACH_H
#define SHIKIRI_STATE_REACH_H

#include "shikiri/core/policy.h"
#include "shikiri/kube/kube.h"

struct shk_reach {
	int64_t told_ms; /* when the log heard last that all isn't well; 0: it is */
	int64_t looked_ms;
	bool is_failing[SHK_KUBE_MOST_KINDS]; /* as last logged; optional watches only */
	uint64_t drivers; /* a hash of those whose devices are wanted; 0: not looked yet */
};

/* Writes to the log when the API server can't be read any more, again now and then while that
 * lasts, and when it is over; passes on how old news may get, and whose devices are wanted. Looks
 * once a second, however often it is called. kube NULL: an emulated cluster. */
void shk_reach_look(struct shk_reach *reach, struct shk_kube *kube, const struct shk_policy *policy,
		    int64_t now_ms);

#endif
