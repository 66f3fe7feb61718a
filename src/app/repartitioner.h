/* repartitioner.h - the thread that applies MIG layout changes.
 *
 * Without --repartition apply it only ends the changes that an earlier process left running, and
 * makes the plans that are too slow for requests. */
#ifndef SHIKIRI_APP_REPARTITIONER_H
#define SHIKIRI_APP_REPARTITIONER_H

#include "evicter.h"
#include "repartitions.h"

struct shk_repartitioner; /* opaque */

struct shk_repartitioner_options {
	const struct shk_config *config; /* borrowed, all of them */
	struct shk_news *news;
	struct shk_loop *loop;
	struct shk_feed *feed; /* NULL: the cluster is emulated */
	struct shk_kube *kube; /* likewise */
	struct shk_schedulers *schedulers;
	struct shk_planner *planner;
	struct shk_evicter *evicter;
	struct shk_reclaims *reclaims;
	struct shk_repartition_cache *cache;
};

/* Free it before the feed and the state thread stop. */
struct shk_repartitioner *shk_repartitioner_new(const struct shk_repartitioner_options *options);
void shk_repartitioner_free(struct shk_repartitioner *repartitioner); /* accepts NULL */

#endif
