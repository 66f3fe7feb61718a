/* reclaim.h - takes back for waiting pods what they are owed: places that others only borrow, or
 * that may be taken from cheaper ones.
 *
 * A scheduler counts before it asks: a node full of lent cards it never offers for eviction. So
 * every ten seconds those who wait are looked at here, and for each one the cheapest way to a place
 * is planned. --reclaim says whether that is only shown or also done. */
#ifndef SHIKIRI_APP_RECLAIM_H
#define SHIKIRI_APP_RECLAIM_H

#include "feed.h"
#include "idle_reclaim.h"
#include "monitor.h"
#include "planner.h"
#include "reclaims.h"
#include "shikiri/state/loop.h"

#define SHK_RECLAIM_LOOKS    ((size_t)10000)   /* nodes searched for victims in a round */
#define SHK_RECLAIM_VERDICTS ((size_t)1000000) /* on nodes as they are, likewise */

struct shk_reclaim_env {
	struct shk_waitlist *waitlist;        /* borrowed, all of them */
	const struct shk_pending_plan *queue; /* may be of an older edition */
	struct shk_reclaims *reclaims;
	const struct shk_moment *moment;
	struct shk_idle_pods idle;
	uint64_t round; /* 1, 2, ... */
	int64_t now_ms;
};

/* Plans what would be taken back now. */
void shk_reclaim_round(const struct shk_edition *edition, const struct shk_reclaim_env *env);

/* --- the thread that does it ----------------------------------------------------------------- */

struct shk_reclaimer; /* opaque */

struct shk_reclaimer_options {
	const struct shk_config *config; /* borrowed, all of them */
	struct shk_news *news;
	struct shk_loop *loop;
	struct shk_monitor *monitor;
	struct shk_feed *feed; /* NULL: the cluster is emulated */
	struct shk_planner *planner;
	struct shk_waitlist *waitlist;
	struct shk_reclaims *reclaims;
};

struct shk_reclaimer *shk_reclaimer_new(const struct shk_reclaimer_options *options);
void shk_reclaimer_free(struct shk_reclaimer *reclaimer); /* accepts NULL */

#endif
