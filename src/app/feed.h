/* feed.h - the API server's client on one side, the state thread on the other.
 *
 * Facts and replies become commands of the state thread; its requests and events go to the client.
 * In advise mode nothing that writes is sent, whoever asks. */
#ifndef SHIKIRI_APP_FEED_H
#define SHIKIRI_APP_FEED_H

#include "reclaims.h"
#include "reviews.h"
#include "shikiri/app/config.h"
#include "shikiri/kube/leader.h"
#include "shikiri/state/queue.h"

struct shk_evicter;
struct shk_feed; /* opaque */

/* Who takes what the API server says; all borrowed. */
struct shk_feed_readers {
	struct shk_queue *queue;       /* facts, and replies to the state thread */
	struct shk_reclaims *reclaims; /* replies about evictions for waiting pods */
	struct shk_evicter *evicter;   /* and about those that people asked for */
	struct shk_reviews *reviews;   /* replies about people */
};

/* Reads how the API server is reached; nothing is sent yet. config must outlive it. */
enum shk_status shk_feed_new(const struct shk_config *config, struct shk_feed **ret_feed,
			     struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_feed_start(struct shk_feed *feed, const struct shk_feed_readers *readers,
			       struct shk_error *err) SHK_MUST_CHECK;
/* Requests that are open get their replies before this returns. Accepts NULL. */
void shk_feed_stop(struct shk_feed *feed);
/* Stopped, or never started, and nobody uses it any more. Accepts NULL. */
void shk_feed_free(struct shk_feed *feed);

/* The client itself, once it was started; NULL for an emulated cluster. */
struct shk_kube *shk_feed_kube(const struct shk_feed *feed);
/* Where the API server is, as long as the feed lives. */
const struct shk_kube_config *shk_feed_config(const struct shk_feed *feed);
const char *shk_feed_user_agent(const struct shk_feed *feed);

/* Any thread from here on; NULL stands for an emulated cluster. */

#define SHK_FEED_BATCHES ((size_t)64)

enum shk_feed_inbox { SHK_INBOX_DOCUMENTS, SHK_INBOX_GPU_QUOTAS, SHK_INBOX_COUNT };

/* Hands over the facts about such custom resources, oldest first. Each batch is of one kind and is
 * not empty. Returns their number. feed is not NULL. */
size_t shk_feed_take_resources(struct shk_feed *feed, enum shk_feed_inbox which,
			       struct shk_facts *ret_batches[SHK_FEED_BATCHES]);

/* context is the feed. false: it can't be sent, and there will be no reply. */
bool shk_feed_send(void *context, const struct shk_kube_request *request);
/* False for a while after the API server has refused a nomination. feed is not NULL. */
bool shk_feed_may_nominate(struct shk_feed *feed, int64_t now_ms);
/* The pod is to be evicted, or only tried; likewise. */
bool shk_feed_evict(struct shk_feed *feed, const struct shk_kube_request *eviction);
/* An event on the pod, if there is room: nothing waits for it. */
bool shk_feed_event(struct shk_feed *feed, const struct shk_kube_request *event);
/* shk_kube_node_patch, or UNAVAILABLE if the daemon may not act. feed is not NULL. */
enum shk_status shk_feed_patch_node(struct shk_feed *feed, const struct shk_node_facts *node,
				    bool unschedulable, const struct shk_pair *label,
				    struct shk_error *err) SHK_MUST_CHECK;

#endif
