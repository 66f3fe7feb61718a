/* ungater.h - the thread that removes the quota gate from pods (pending/gate.h).
 *
 * It first marks a pod in its status, and removes the gate once the watch shows the mark. The next
 * leader therefore knows each pod whose patch may be in flight, and counts it as ungated. */
#ifndef SHIKIRI_APP_UNGATER_H
#define SHIKIRI_APP_UNGATER_H

#include "feed.h"
#include "shikiri/state/loop.h"

struct shk_ungater_options {
	struct shk_news *news;
	struct shk_loop *loop;
	struct shk_feed *feed;
};

struct shk_ungater; /* opaque */

struct shk_ungater *shk_ungater_new(const struct shk_ungater_options *options);
void shk_ungater_free(struct shk_ungater *ungater); /* accepts NULL */

#endif
