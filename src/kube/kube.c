#include "shikiri/kube/kube.h"

#include <assert.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "shikiri/base/clock.h"
#include "shikiri/base/thread.h"

#include "client.h"

#define DEFAULT_BINDS 32
#define LONGEST_WAIT  1000 /* ms; health is as old as this at most */

struct shk_kube {
	pthread_t thread;
	atomic_bool is_stopping;
	char *user_agent;
	struct client client; /* of the thread, but for its queue and wakeup */

	pthread_mutex_t lock; /* of what follows */
	struct shk_kube_health health;
	int64_t health_ms; /* when it was so */
};

struct client *client_of(struct shk_kube *kube)
{
	return &kube->client;
}

/* --- health ---------------------------------------------------------------------------------- */

static void gather_health(const struct client *client, int64_t now_ms,
			  struct shk_kube_health *health)
{
	const char *error = credentials_fault(client->credentials);
	int64_t since_ms = client->absence.since_ms;

	health->away_ms = since_ms > 0 ? now_ms - since_ms : 0;
	health->delay_ms = exchanges_delay_ms(client, now_ms);
	health->last_ms = client->latency.last_ms;
	health->n_custom = (int)client->n_streams - SHK_KUBE_KIND_COUNT;
	for (size_t i = 0; i < client->n_streams; i++) {
		const struct stream *stream = &client->streams[i];
		const char *complaint = reflector_error(stream->reflector);

		reflector_health(stream->reflector, now_ms, &health->kinds[i]);
		health->kinds[i].listed = stream->was_listed;
		(void)snprintf(health->kinds[i].error, sizeof health->kinds[i].error, "%.255s",
			       complaint);
		if (i >= SHK_KUBE_NEEDED_COUNT)
			continue; /* whoever misses those says so himself */
		health->failures += reflector_failures(stream->reflector);
		if (complaint[0])
			error = complaint;
	}
	(void)snprintf(health->error, sizeof health->error, "%.255s", error);
}

static void publish_health(struct shk_kube *kube, int64_t now_ms)
{
	struct shk_kube_health health = {.failures = 0};

	gather_health(&kube->client, now_ms, &health);
	(void)pthread_mutex_lock(&kube->lock);
	kube->health = health;
	kube->health_ms = now_ms;
	(void)pthread_mutex_unlock(&kube->lock);
}

/* Ages go on while the thread doesn't: facts that nobody renews aren't fresh. */
void shk_kube_health(struct shk_kube *kube, struct shk_kube_health *ret_health)
{
	int64_t since_ms;

	(void)pthread_mutex_lock(&kube->lock);
	*ret_health = kube->health;
	since_ms = shk_clock_boot_ms() - kube->health_ms;
	(void)pthread_mutex_unlock(&kube->lock);
	since_ms = since_ms > 0 ? since_ms : 0;
	ret_health->away_ms += ret_health->away_ms > 0 ? since_ms : 0;
	for (size_t i = 0; i < SHK_KUBE_KIND_COUNT; i++)
		ret_health->kinds[i].age_ms += since_ms;
}

/* --- sockets --------------------------------------------------------------------------------- */

/* libcurl tells what it waits for, so that a turn costs nothing for a transfer that is quiet. */
static int listen_to(CURL *, curl_socket_t socket, int what, void *context, void *)
{
	const struct client *client = context;
	struct epoll_event event = {.data.fd = socket};

	if (what == CURL_POLL_REMOVE) {
		(void)epoll_ctl(client->sockets, EPOLL_CTL_DEL, socket, NULL);
		return 0;
	}
	event.events |= (what & CURL_POLL_IN) ? EPOLLIN : 0U;
	event.events |= (what & CURL_POLL_OUT) ? EPOLLOUT : 0U;
	if (epoll_ctl(client->sockets, EPOLL_CTL_ADD, socket, &event) != 0)
		(void)epoll_ctl(client->sockets, EPOLL_CTL_MOD, socket, &event);
	return 0;
}

static void transfer(const struct client *client, int wait_ms)
{
	struct epoll_event events[64];
	long curl_ms = -1;
	int running;
	int n;

	(void)curl_multi_timeout(client->multi, &curl_ms);
	if (curl_ms >= 0 && curl_ms < wait_ms)
		wait_ms = (int)curl_ms;
	n = epoll_wait(client->sockets, events, sizeof events / sizeof events[0], wait_ms);
	/* 0: libcurl looks what the socket has to say. It passes over wakeup, which isn't its. */
	for (int i = 0; i < n; i++)
		(void)curl_multi_socket_action(client->multi, events[i].data.fd, 0, &running);
	(void)curl_multi_socket_action(client->multi, CURL_SOCKET_TIMEOUT, 0, &running);
}

/* --- the loop -------------------------------------------------------------------------------- */

static void end_transfers(struct client *client)
{
	int left;

	for (CURLMsg *message = curl_multi_info_read(client->multi, &left); message;
	     message = curl_multi_info_read(client->multi, &left)) {
		CURL *easy = message->easy_handle;
		CURLcode code = message->data.result; /* message goes with its handle */
		int64_t now_ms = shk_clock_boot_ms();

		if (!streams_ended(client, easy, code, now_ms))
			(void)exchanges_ended(client, easy, code, now_ms);
	}
}

static int wait_ms(const struct client *client, int64_t next_ms, int64_t now_ms)
{
	int64_t due_ms = credentials_due_ms(client->credentials);
	int64_t first_ms = next_ms < due_ms ? next_ms : due_ms;

	if (first_ms <= now_ms) /* INT64_MIN: at any time */
		return 0;
	return first_ms - now_ms < LONGEST_WAIT ? (int)(first_ms - now_ms) : LONGEST_WAIT;
}

static void turn(struct shk_kube *kube)
{
	struct client *client = &kube->client;
	int64_t now_ms = shk_clock_boot_ms();
	int64_t streams_ms;
	int64_t exchanges_ms;

	credentials_tick(client->credentials, now_ms);
	/* Requests first: who waits for one shows best whether the server is there. */
	exchanges_ms = exchanges_tick(client, now_ms);
	streams_ms = streams_tick(client, now_ms);
	if (absence_ended(&client->absence)) {
		streams_hurry(client, now_ms);
		exchanges_hurry(client, now_ms);
		streams_ms = now_ms;
	}
	publish_health(kube, now_ms);
	transfer(client,
		 wait_ms(client, streams_ms < exchanges_ms ? streams_ms : exchanges_ms, now_ms));
	end_transfers(client);
}

static void *run(void *context)
{
	struct shk_kube *kube = context;

	shk_thread_set_name("kube");
	while (!atomic_load(&kube->is_stopping))
		turn(kube);
	exchanges_fini(&kube->client);
	return NULL;
}

/* --- life ------------------------------------------------------------------------------------ */

static pthread_once_t curl_once = PTHREAD_ONCE_INIT;

static void init_curl(void)
{
	CURLcode code = curl_global_init(CURL_GLOBAL_DEFAULT);

	assert(code == CURLE_OK);
}

static void init_sockets(struct client *client)
{
	struct epoll_event waking = {.events = EPOLLIN | EPOLLET}; /* by edges: nobody reads it */

	client->multi = curl_multi_init();
	client->sockets = epoll_create1(EPOLL_CLOEXEC);
	client->wakeup = waking.data.fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	if (!client->multi ||
	    epoll_ctl(client->sockets, EPOLL_CTL_ADD, client->wakeup, &waking) != 0)
		abort();
	(void)curl_multi_setopt(client->multi, CURLMOPT_SOCKETFUNCTION, listen_to);
	(void)curl_multi_setopt(client->multi, CURLMOPT_SOCKETDATA, client);
}

static void init_client(struct client *client, const struct shk_kube_options *options,
			struct credentials *credentials, int64_t now_ms)
{
	client->sink = options->sink;
	client->n_streams = options->watches_custom ? SHK_KUBE_GPU_QUOTAS : SHK_KUBE_KIND_COUNT;
	if (options->watches_gpu_quotas)
		client->n_streams = SHK_KUBE_MOST_KINDS;
	client->credentials = credentials;
	client->most_age_ms = REFLECTOR_MOST_AGE_MS;
	client->most_binds = options->binds_in_flight ? options->binds_in_flight : DEFAULT_BINDS;
	client->leads_until_ms = options->needs_lease ? 0 : INT64_MAX;
	client->term = client->ledger_term = options->needs_lease ? 0 : 1;
	init_sockets(client);
	if (gethostname(client->instance, sizeof client->instance) != 0)
		(void)snprintf(client->instance, sizeof client->instance, "shikirid");
	client->instance[sizeof client->instance - 1] = '\0';
	queue_init(&client->queue);
	streams_init(client, now_ms);
}

static void release(struct shk_kube *kube)
{
	struct client *client = &kube->client;

	streams_fini(client);
	queue_fini(&client->queue);
	(void)curl_multi_cleanup(client->multi);
	(void)close(client->sockets);
	(void)close(client->wakeup);
	transport_fini(&client->transport);
	credentials_close(client->credentials);
	(void)pthread_mutex_destroy(&kube->lock);
	free(kube->user_agent);
	free(kube);
}

/* Signals are for the thread that waits for them. */
static bool start_thread(struct shk_kube *kube)
{
	sigset_t all;
	sigset_t before;
	int code;

	(void)sigfillset(&all);
	(void)pthread_sigmask(SIG_SETMASK, &all, &before);
	code = pthread_create(&kube->thread, NULL, run, kube);
	(void)pthread_sigmask(SIG_SETMASK, &before, NULL);
	return code == 0;
}

enum shk_status shk_kube_start(const struct shk_kube_options *options, struct shk_kube **ret_kube,
			       struct shk_error *err)
{
	int64_t now_ms = shk_clock_boot_ms();
	struct credentials *credentials;
	struct shk_kube *kube;
	enum shk_status status = credentials_open(options->config, now_ms, &credentials, err);

	if (status)
		return status;
	(void)pthread_once(&curl_once, init_curl);
	kube = calloc(1, sizeof *kube);
	if (!kube)
		abort();
	kube->user_agent = strdup(options->user_agent);
	(void)pthread_mutex_init(&kube->lock, NULL);
	kube->client.kube = kube;
	init_client(&kube->client, options, credentials, now_ms);
	transport_init(&kube->client.transport, options->config, credentials, kube->user_agent);
	publish_health(kube, now_ms);
	if (!start_thread(kube)) {
		release(kube);
		return shk_error_set(err, SHK_E_UNAVAILABLE,
				     "cannot start the API server client thread");
	}
	*ret_kube = kube;
	return SHK_OK;
}

void shk_kube_stop(struct shk_kube *kube)
{
	if (!kube)
		return;
	atomic_store(&kube->is_stopping, true);
	(void)eventfd_write(kube->client.wakeup, 1);
	(void)pthread_join(kube->thread, NULL);
}

void shk_kube_free(struct shk_kube *kube)
{
	if (kube)
		release(kube);
}

void shk_kube_limit_age(struct shk_kube *kube, int64_t age_ms)
{
	if (atomic_exchange(&kube->client.most_age_ms, age_ms) != age_ms)
		(void)eventfd_write(kube->client.wakeup, 1);
}

void shk_kube_list_again(struct shk_kube *kube, enum shk_kube_kind kind)
{
	(void)atomic_fetch_or(&kube->client.outdated, 1U << kind);
	(void)eventfd_write(kube->client.wakeup, 1);
}

uint64_t shk_kube_resync(struct shk_kube *kube)
{
	uint64_t number = atomic_fetch_add(&kube->client.resync, 1) + 1;

	(void)eventfd_write(kube->client.wakeup, 1);
	return number;
}

bool shk_kube_send(struct shk_kube *kube, const struct shk_kube_request *ask)
{
	struct request *request;

	if (atomic_load(&kube->is_stopping))
		return false;
	request = request_copy(ask);
	if (!queue_push(&kube->client.queue, request)) {
		request_free(request);
		return false;
	}
	(void)eventfd_write(kube->client.wakeup, 1);
	return true;
}
