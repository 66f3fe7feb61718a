#include "elector.h"

#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "shikiri/base/clock.h"
#include "shikiri/base/lock.h"
#include "shikiri/base/log.h"
#include "shikiri/base/metrics.h"
#include "shikiri/base/names.h"
#include "shikiri/base/patrol.h"
#include "shikiri/base/uuid.h"
#include "shikiri/kube/lease.h"

#define PAUSE_MS   50
#define RELEASE_MS 2000

struct shk_elector {
	_Atomic int64_t elected_s; /* wall clock; read by any thread */
	struct shk_elector_options options;
	struct shk_arena arena;
	struct shk_patrol *patrol;
	pthread_mutex_t lock;
	struct shk_elector_status status; /* changed only by the thread, under the lock */

	/* The thread's own. */
	struct shk_election election;
	struct shk_lease_client client;
	struct shk_endpoint endpoint;
	int64_t next_ms;
	bool was_leader;
	bool was_healthy;
	bool was_unrecorded;
};

static void announce(struct shk_elector *elector)
{
	const struct shk_elector_options *options = &elector->options;
	bool is_leader;

	shk_leader_set_lease(options->kube, elector->election.term, elector->election.until_ms);
	is_leader = shk_leader_is_elected(options->kube);
	if (is_leader == elector->was_leader)
		return;
	elector->was_leader = is_leader;
	if (is_leader) {
		shk_metric_count(SHK_C_LEADER_ACQUISITIONS, 0);
		atomic_store(&elector->elected_s, shk_clock_wall_s());
	}
	shk_log(is_leader ? SHK_LOG_INFO : SHK_LOG_WARN,
		is_leader ? "became leader" : "lost leadership", "lease", options->config->lease,
		"identity", elector->election.identity, NULL);
	shk_news_tell(options->news, SHK_TOPIC_ALL);
}

static enum shk_status observe(struct shk_elector *elector, struct shk_error *err)
{
	struct shk_lease lease;
	enum shk_status status = shk_lease_get(&elector->client, &lease, err);

	if (status && status != SHK_E_NOT_FOUND)
		return status;
	shk_election_observe(&elector->election, status ? NULL : &lease, shk_clock_boot_ms());
	shk_connector_expect(elector->options.connector, elector->election.observed.ledger_id);
	return SHK_OK;
}

/* A new ledger is recorded at once, not at the next renewal. */
static bool has_unrecorded_ledger(const struct shk_elector *elector)
{
	char id[SHK_LEDGER_ID_SIZE] = "";

	shk_connector_ledger_id(elector->options.connector, elector->election.term, id);
	return id[0] && strcmp(id, elector->election.observed.ledger_id) != 0;
}

static enum shk_status run_round(struct shk_elector *elector, struct shk_error *err)
{
	enum shk_status status = observe(elector, err);
	int64_t now_ms = shk_clock_boot_ms();
	struct shk_lease lease;
	bool writes = !status && shk_election_propose(&elector->election, elector->was_healthy,
						      now_ms, &lease);

	announce(elector);
	if (!writes)
		return status;
	shk_connector_ledger_id(elector->options.connector, elector->election.term,
				lease.ledger_id);
	status = shk_lease_put(&elector->client, &lease, err);
	if (status)
		return status;
	shk_election_confirm(&elector->election, &lease, now_ms, shk_clock_boot_ms());
	shk_connector_expect(elector->options.connector, lease.ledger_id);
	announce(elector);
	if (!elector->endpoint.service)
		return SHK_OK;
	return shk_lease_publish(&elector->client, elector->options.kube, &elector->endpoint, err);
}

static void report(struct shk_elector *elector, const struct shk_error *err)
{
	if (err->status && strcmp(err->text, elector->status.error.text) != 0)
		shk_log(SHK_LOG_WARN, "leader election request failed, retrying", "error",
			err->text, NULL);
	shk_lock(&elector->lock);
	memcpy(elector->status.holder, elector->election.observed.holder, SHK_IDENTITY_SIZE);
	elector->status.error = *err;
	shk_unlock(&elector->lock);
}

static int64_t look(void *context)
{
	struct shk_elector *elector = context;
	int64_t retry_ms = shk_election_retry_ms(&elector->election);
	int64_t now_ms = shk_clock_boot_ms();
	struct shk_error err;
	bool is_healthy = shk_connector_health(elector->options.connector, &err) == SHK_OK;
	bool is_unrecorded = has_unrecorded_ledger(elector);
	bool has_news =
	    (is_healthy && !elector->was_healthy) || (is_unrecorded && !elector->was_unrecorded);
	enum shk_status status;

	elector->was_unrecorded = is_unrecorded;
	if (now_ms < elector->next_ms && !has_news)
		return now_ms;
	elector->was_healthy = is_healthy;
	status = run_round(elector, &err);
	/* A standby reads more often, to notice a released Lease soon. */
	elector->next_ms = now_ms + (elector->was_leader && !status ? retry_ms : retry_ms / 4);
	if (status == SHK_OK || status == SHK_E_CONFLICT)
		err = (struct shk_error){.status = SHK_OK};
	report(elector, &err);
	return now_ms;
}

struct shk_elector *shk_elector_new(const struct shk_elector_options *options)
{
	const struct shk_config *config = options->config;
	struct shk_elector *elector;
	char host[256] = "shikirid";
	char uuid[37];
	size_t slash;

	if (!config->lease)
		return NULL;
	elector = calloc(1, sizeof *elector);
	if (!elector || pthread_mutex_init(&elector->lock, NULL) != 0)
		abort();
	(void)gethostname(host, sizeof host - 1);
	shk_uuid(uuid);
	slash = strcspn(config->lease, "/");
	elector->options = *options;
	elector->endpoint = (struct shk_endpoint){
	    .service = config->endpoint_slice,
	    .address = config->advertise_address,
	    .pod = shk_arena_strdup(&elector->arena, config->pod_name ? config->pod_name : host),
	};
	elector->election = (struct shk_election){
	    .identity = shk_arena_printf(&elector->arena, "%s_%s", elector->endpoint.pod, uuid),
	    .duration_ms = config->lease_duration_ms,
	};
	elector->client = (struct shk_lease_client){
	    .config = shk_feed_config(options->feed),
	    .namespace_ = shk_arena_strndup(&elector->arena, config->lease, slash),
	    .name = config->lease + slash + 1,
	    .timeout_ms = (long)(config->lease_duration_ms / 3),
	};
	(void)shk_error_set(&elector->status.error, SHK_E_UNAVAILABLE,
			    "the Lease has not been read yet");
	return elector;
}

void shk_elector_start(struct shk_elector *elector, uint16_t extender_port, uint16_t admin_port)
{
	if (!elector)
		return;
	elector->endpoint.extender_port = extender_port;
	elector->endpoint.admin_port = admin_port;
	elector->patrol = shk_patrol_new("elector", elector->options.news, PAUSE_MS, look, elector);
}

static void release(struct shk_elector *elector)
{
	struct shk_lease lease;
	struct shk_error err;
	enum shk_status status;

	shk_leader_set_lease(elector->options.kube, 0, 0);
	elector->client.timeout_ms = RELEASE_MS;
	/* First, so that it cannot race with a successor. kube-scheduler would wait for its timeout
	 * at a dead address, once for each pod. */
	if (elector->endpoint.service &&
	    shk_lease_withdraw(&elector->client, &elector->endpoint, &err))
		shk_log(SHK_LOG_WARN, "cannot remove this replica from the EndpointSlice", "error",
			err.text, NULL);
	status = observe(elector, &err);
	/* A Lease that an uninstall has deleted stays deleted. */
	if (!shk_election_release(&elector->election, &lease) ||
	    (!status && !elector->client.object))
		return;
	if (status || shk_lease_put(&elector->client, &lease, &err))
		shk_log(SHK_LOG_WARN, "cannot release the Lease, it will expire", "error", err.text,
			NULL);
	else
		shk_log(SHK_LOG_INFO, "released the Lease", NULL);
}

void shk_elector_free(struct shk_elector *elector)
{
	if (!elector)
		return;
	if (elector->patrol) {
		shk_patrol_free(elector->patrol);
		release(elector);
	}
	shk_value_free(elector->client.object);
	shk_arena_fini(&elector->arena);
	(void)pthread_mutex_destroy(&elector->lock);
	free(elector);
}

struct shk_elector_status shk_elector_status(struct shk_elector *elector)
{
	struct shk_elector_status status = {.holder = ""};

	if (elector) {
		shk_lock(&elector->lock);
		status = elector->status;
		shk_unlock(&elector->lock);
	}
	return status;
}

const char *shk_elector_other_leader(struct shk_elector *elector, struct shk_arena *arena)
{
	const struct shk_elector_status status = shk_elector_status(elector);
	const struct shk_sv pod = {status.holder, strcspn(status.holder, "_")};

	if (!elector || !shk_name_is_subdomain(pod) || shk_sv_is(pod, elector->endpoint.pod))
		return NULL;
	return shk_arena_strndup(arena, pod.data, pod.len);
}

int64_t shk_elector_elected_s(struct shk_elector *elector)
{
	return atomic_load(&elector->elected_s);
}
