/* elector.h - the thread that runs the leader election and publishes the leader's endpoint.
 *
 * It shares no queue or connection with binds, and never waits for the database. */
#ifndef SHIKIRI_APP_ELECTOR_H
#define SHIKIRI_APP_ELECTOR_H

#include "feed.h"
#include "shikiri/base/news.h"
#include "shikiri/kube/election.h"
#include "shikiri/state/connector.h"

struct shk_elector; /* opaque */

struct shk_elector_options {
	const struct shk_config *config; /* borrowed, all of them */
	struct shk_news *news;
	struct shk_feed *feed;
	struct shk_kube *kube;
	struct shk_connector *connector;
};

/* NULL without --lease. The other functions accept that. */
struct shk_elector *shk_elector_new(const struct shk_elector_options *options);
void shk_elector_start(struct shk_elector *elector, uint16_t extender_port, uint16_t admin_port);
/* Releases the Lease. The daemon must have stopped writing. */
void shk_elector_free(struct shk_elector *elector);

struct shk_elector_status {
	char holder[SHK_IDENTITY_SIZE]; /* as last seen; "": none */
	struct shk_error error;         /* of the last round */
};

/* Any thread. */
struct shk_elector_status shk_elector_status(struct shk_elector *elector);
/* The pod that holds the Lease, in arena. NULL if that is this one, or unknown. */
const char *shk_elector_other_leader(struct shk_elector *elector, struct shk_arena *arena);
/* When this replica last became the leader, by the wall clock; 0: never. Any thread. */
int64_t shk_elector_elected_s(struct shk_elector *elector);

#endif
