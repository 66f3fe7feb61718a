/* reclaim.h - takes back for waiting pods what they are owed: places that others only borrow, or
 * that may be taken from cheaper ones.
 *
 * A scheduler counts before it asks: a node full of lent cards it never offers for eviction. So
 * after each change those who wait are looked at here, and for each one the cheapest way to a place
 * is planned. --reclaim says whether that is only shown or also done. */
#ifndef SHIKIRI_APP_RECLAIM_H
#define SHIKIRI_APP_RECLAIM_H

#include "feed.h"
#include "idle_reclaim.h"
#include "monitor.h"
#include "planner.h"
#include "reclaims.h"
#include "shikiri/state/loop.h"

struct shk_reclaim_env {
	struct shk_reclaims *reclaims; /* borrowed */
	struct shk_idle_pods idle;
	uint64_t round; /* 1, 2, ... */
	int64_t now_ms;
};

/* Lets the queue plan that input with evictions, and hands them to env.reclaims. */
void shk_reclaim_round(struct shk_pending_input input, struct shk_reclaim_env env);

/* --- the thread that does it ----------------------------------------------------------------- */

struct shk_reclaimer; /* opaque */

struct shk_reclaimer_options {
	const struct shk_config *config; /* borrowed, all of them */
	struct shk_news *news;
	struct shk_loop *loop;
	struct shk_monitor *monitor;
	struct shk_feed *feed; /* NULL: the cluster is emulated */
	struct shk_planner *planner;
	struct shk_reclaims *reclaims;
};

struct shk_reclaimer *shk_reclaimer_new(const struct shk_reclaimer_options *options);
void shk_reclaimer_free(struct shk_reclaimer *reclaimer); /* accepts NULL */

#endif
