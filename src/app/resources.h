/* resources.h - the thread that puts custom resources in force and reports their status. */
#ifndef SHIKIRI_APP_RESOURCES_H
#define SHIKIRI_APP_RESOURCES_H

#include "feed.h"
#include "planner.h"
#include "shikiri/wire/json.h"

struct shk_resources; /* opaque */

struct shk_resources_options {
	struct shk_news *news; /* borrowed, all of them */
	struct shk_loop *loop;
	struct shk_feed *feed;
	struct shk_planner *planner;
	bool lenders_wait; /* --reclaim is not evict */
};

struct shk_resources *shk_resources_new(const struct shk_resources_options *options);
void shk_resources_free(struct shk_resources *resources); /* accepts NULL */

/* Adds the warnings about custom resources to an open object, unless
 * resources is NULL. Any thread. */
void shk_resources_warnings(struct shk_resources *resources, struct shk_json *json);
/* Returns whether the tenant outlives its resource. Any thread may ask, and resources may be NULL.
 */
bool shk_resources_is_deleted(struct shk_resources *resources, const char *tenant);

#endif
