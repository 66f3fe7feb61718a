#include "feed.h"

#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>

#include "evicter.h"
#include "shikiri/base/clock.h"
#include "shikiri/base/failpoint.h"
#include "shikiri/base/lock.h"
#include "shikiri/base/log.h"
#include "shikiri/base/version.h"
#include "shikiri/kube/node.h"
#include "shikiri/mirror/object.h"

#define EVENT_MS          INT64_C(30000) /* an event that can't be sent by then says nothing new */
#define EVICT_MS          INT64_C(10000)
#define TELL_AGAIN_MS     INT64_C(60000)
#define NOMINATE_AGAIN_MS INT64_C(600000) /* after a refusal */

struct inbox {
	struct shk_facts *batches[SHK_FEED_BATCHES];
	size_t n;
};

struct shk_feed {
	const struct shk_config *config; /* borrowed */
	struct shk_kube_config kube_config;
	struct shk_kube *kube;
	struct shk_feed_readers readers;
	char user_agent[64];
	int64_t refused_ms; /* the client's thread: when it told of a refused eviction; 0: never */
	_Atomic int64_t nominates_ms; /* no pod is nominated before */

	pthread_mutex_t lock; /* of what follows */
	struct inbox inboxes[SHK_INBOX_COUNT];
};

enum shk_status shk_feed_new(const struct shk_config *config, struct shk_feed **ret_feed,
			     struct shk_error *err)
{
	const struct shk_kube_source source = {
	    .kubeconfig = config->kubeconfig,
	    .context = config->context,
	    .insecure_dev = config->insecure_dev,
	};
	struct shk_feed *feed = calloc(1, sizeof *feed);
	enum shk_status status;

	if (!feed)
		abort();
	status = shk_kube_config_load(&source, &feed->kube_config, err);
	if (status) {
		free(feed);
		return status;
	}
	if (pthread_mutex_init(&feed->lock, NULL) != 0)
		abort();
	feed->config = config;
	(void)snprintf(feed->user_agent, sizeof feed->user_agent, "shikirid/%s", shk_version);
	*ret_feed = feed;
	return SHK_OK;
}

static bool keep_resources(struct shk_feed *feed, struct shk_facts *facts)
{
	bool is_gpu_quota = shk_kube_is_gpu_quota(facts->items[0].kind);
	struct inbox *inbox =
	    &feed->inboxes[is_gpu_quota ? SHK_INBOX_GPU_QUOTAS : SHK_INBOX_DOCUMENTS];
	bool has_room;

	shk_lock(&feed->lock);
	has_room = inbox->n < SHK_FEED_BATCHES;
	if (has_room)
		inbox->batches[inbox->n++] = facts;
	shk_unlock(&feed->lock);
	return has_room;
}

size_t shk_feed_take_resources(struct shk_feed *feed, enum shk_feed_inbox which,
			       struct shk_facts *ret_batches[SHK_FEED_BATCHES])
{
	struct inbox *inbox = &feed->inboxes[which];
	size_t n;

	shk_lock(&feed->lock);
	for (n = 0; n < inbox->n; n++)
		ret_batches[n] = inbox->batches[n];
	inbox->n = 0;
	shk_unlock(&feed->lock);
	return n;
}

static bool take_facts(void *context, struct shk_facts *facts)
{
	struct shk_feed *feed = context;
	struct shk_command *command;
	enum shk_queue_result result;

	if (facts->n > 0 && shk_kube_is_custom(facts->items[0].kind))
		return keep_resources(feed, facts);
	command = shk_command_new(SHK_COMMAND_FACTS, NULL, NULL);
	command->facts = facts;
	result = shk_queue_put(feed->readers.queue, command);
	if (result == SHK_QUEUE_IS_FULL)
		command->facts = NULL; /* offered again */
	if (result != SHK_QUEUE_TAKEN)
		shk_command_free(command);
	return result != SHK_QUEUE_IS_FULL;
}

/* A lack of the right, mostly, and then every one is refused. */
static void tell_refused(struct shk_feed *feed, const struct shk_kube_reply *reply, int64_t now_ms,
			 const char *what)
{
	if (reply->outcome != SHK_KUBE_REFUSED ||
	    (feed->refused_ms > 0 && now_ms - feed->refused_ms < TELL_AGAIN_MS))
		return;
	feed->refused_ms = now_ms;
	shk_log(SHK_LOG_WARN, what, "error", reply->message, NULL);
}

static void take_reply(void *context, const struct shk_kube_reply *reply)
{
	struct shk_feed *feed = context;
	int64_t now_ms = shk_clock_boot_ms();
	struct shk_command *command;

	if (reply->verb == SHK_KUBE_EVENT)
		return; /* nobody waits for it */
	if (reply->verb == SHK_KUBE_EVICT) {
		if (shk_evicter_answered(feed->readers.evicter, reply))
			return;
		shk_reclaims_answered(feed->readers.reclaims, reply->id, reply->outcome, now_ms);
		tell_refused(feed, reply, now_ms,
			     "eviction forbidden by the API server, cannot reclaim GPUs");
		return;
	}
	if (reply->verb == SHK_KUBE_FREE_CLAIM) { /* the watch tells the rest */
		tell_refused(feed, reply, now_ms,
			     "the API server refuses to deallocate the ResourceClaim of a rejected "
			     "pod, its devices stay allocated");
		return;
	}
	if (shk_kube_is_nomination(reply->verb)) { /* likewise */
		if (reply->outcome == SHK_KUBE_REFUSED)
			atomic_store(&feed->nominates_ms, now_ms + NOMINATE_AGAIN_MS);
		tell_refused(feed, reply, now_ms,
			     "the API server refuses to change a pod's nominated node, upgrade the "
			     "admission policies");
		return;
	}
	if (shk_kube_is_for_gate(reply->verb)) { /* likewise */
		tell_refused(feed, reply, now_ms,
			     "the API server refuses to remove the quota gate");
		return;
	}
	if (shk_kube_is_for_status(reply->verb)) { /* likewise */
		tell_refused(feed, reply, now_ms,
			     "the API server refuses the status of a custom resource");
		return;
	}
	if (reply->verb == SHK_KUBE_REVIEW) {
		shk_reviews_answered(feed->readers.reviews, reply, shk_clock_boot_ms());
		return;
	}
	if (reply->verb == SHK_KUBE_BIND)
		shk_failpoint("bind-sent");
	command = shk_command_new(SHK_COMMAND_REPLY, NULL, NULL);
	command->reply = *reply;
	command->reply.message = shk_arena_strdup(&command->arena, reply->message);
	if (reply->pod && reply->pod->uid && reply->pod->namespace_)
		command->reply.pod = shk_pod_copy(reply->pod, &command->arena);
	else
		command->reply.pod = NULL;
	command->reply.claim = shk_claim_copy(reply->claim, &command->arena);
	shk_queue_reply(feed->readers.queue, command);
}

enum shk_status shk_feed_start(struct shk_feed *feed, const struct shk_feed_readers *readers,
			       struct shk_error *err)
{
	const struct shk_kube_options options = {
	    .config = &feed->kube_config,
	    .sink = {.context = feed, .facts = take_facts, .done = take_reply},
	    .user_agent = feed->user_agent,
	    .needs_lease = feed->config->lease != NULL,
	    .watches_custom = feed->config->custom_resources,
	    .watches_gpu_quotas = feed->config->namespace_status,
	};

	feed->readers = *readers;
	return shk_kube_start(&options, &feed->kube, err);
}

void shk_feed_stop(struct shk_feed *feed)
{
	if (feed)
		shk_kube_stop(feed->kube);
}

void shk_feed_free(struct shk_feed *feed)
{
	if (!feed)
		return;
	shk_kube_free(feed->kube);
	shk_kube_config_fini(&feed->kube_config);
	for (size_t which = 0; which < SHK_INBOX_COUNT; which++) {
		for (size_t i = 0; i < feed->inboxes[which].n; i++)
			shk_facts_free(feed->inboxes[which].batches[i]);
	}
	(void)pthread_mutex_destroy(&feed->lock);
	free(feed);
}

const struct shk_kube_config *shk_feed_config(const struct shk_feed *feed)
{
	return &feed->kube_config;
}

const char *shk_feed_user_agent(const struct shk_feed *feed)
{
	return feed->user_agent;
}

static bool writes(const struct shk_kube_request *request)
{
	return request->verb != SHK_KUBE_REVIEW && !shk_kube_reads(request->verb);
}

bool shk_feed_send(void *context, const struct shk_kube_request *request)
{
	struct shk_feed *feed = context;

	if (!feed || !feed->kube || (feed->config->mode == SHK_MODE_ADVISE && writes(request)))
		return false;
	return shk_kube_send(feed->kube, request);
}

bool shk_feed_may_nominate(struct shk_feed *feed, int64_t now_ms)
{
	return now_ms >= atomic_load(&feed->nominates_ms);
}

bool shk_feed_evict(struct shk_feed *feed, const struct shk_kube_request *eviction)
{
	struct shk_kube_request request = *eviction;

	request.verb = SHK_KUBE_EVICT;
	request.deadline_ms = shk_clock_boot_ms() + EVICT_MS;
	return shk_feed_send(feed, &request);
}

bool shk_feed_event(struct shk_feed *feed, const struct shk_kube_request *event)
{
	struct shk_kube_request request = *event;

	request.verb = SHK_KUBE_EVENT;
	request.deadline_ms = shk_clock_boot_ms() + EVENT_MS;
	return shk_feed_send(feed, &request);
}

enum shk_status shk_feed_patch_node(struct shk_feed *feed, const struct shk_node_facts *node,
				    bool unschedulable, const struct shk_pair *label,
				    struct shk_error *err)
{
	const char *cause = shk_leader_why_paused(feed->kube, NULL);

	if (cause)
		return shk_error_set(err, SHK_E_UNAVAILABLE, "%s", cause);
	return shk_kube_node_patch(&feed->kube_config, node, unschedulable, label, err);
}

struct shk_kube *shk_feed_kube(const struct shk_feed *feed)
{
	return feed ? feed->kube : NULL;
}
