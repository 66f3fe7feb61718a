/* client.h - what the thread of the client owns: streams of facts, and requests.
 *
 * streams.c and exchange.c are its two halves; kube.c is the loop around them. */
#ifndef SHIKIRI_SRC_KUBE_CLIENT_H
#define SHIKIRI_SRC_KUBE_CLIENT_H

#include "shikiri/wire/watch.h"

#include "absence.h"
#include "latency.h"
#include "pace.h"
#include "queue.h"
#include "reflector.h"
#include "transport.h"

/* --- streams: lists and watches -------------------------------------------------------------- */

struct stream {
	enum shk_kube_kind kind;
	struct reflector *reflector;
	struct call call;
	const struct shk_kube_sink *sink;
	struct shk_facts *facts; /* not handed over yet */
	bool is_blocked;         /* the sink had no room: nothing is read */
	bool is_paused;          /* and libcurl holds bytes back for it */
	int64_t offer_ms;        /* when blocked: when to offer again */
	int status;              /* of HTTP; 0 before the head came */
	int retry_after_s;
	size_t error_bytes; /* of a body that comes with an error status */
	char failure[256];
	bool was_listed; /* and handed over */
	uint64_t resync; /* the last one that it has begun */
};

/* --- exchanges: requests under way ------------------------------------------------------------ */

/* One request from its first attempt to its end. Between attempts call.easy is NULL. */
struct exchange {
	struct exchange *next;
	struct shk_kube *kube;
	struct request *request;
	struct message message;
	struct call call;
	struct shk_answer_reader *answer; /* of the last attempt */
	size_t sent;                      /* bytes of the body that libcurl took */
	bool body_taken;
	bool fresh_token;
	unsigned attempts;
	int retry_after_s;
	int64_t first_ms;              /* of the first attempt */
	int64_t began_ms;              /* of the last attempt */
	int64_t retry_ms;              /* when call.easy is NULL */
	enum shk_kube_outcome outcome; /* if there is no further attempt */
	int status;
	char failure[256];
};

struct client {
	struct shk_kube *kube; /* which contains it */
	struct shk_kube_sink sink;
	CURLM *multi;
	int sockets; /* epoll's: those that the multi waits for, and wakeup */
	int wakeup;  /* an eventfd; any thread */
	struct credentials *credentials;
	struct transport transport;
	struct stream streams[SHK_KUBE_MOST_KINDS];
	size_t n_streams;
	_Atomic int64_t most_age_ms; /* of news; any thread */
	_Atomic unsigned outdated;   /* a bit for each kind that is to be listed anew; likewise */
	struct queue queue;          /* any thread puts in, ours takes out */
	struct exchange *exchanges;
	size_t n_binds; /* of them */
	size_t n_reviews;
	size_t n_others;
	size_t most_binds;
	struct absence absence;
	struct latency latency; /* of all requests but reviews */
	struct pace review_pace;
	struct pace pace;   /* of all but these and binds */
	char instance[129]; /* of us, in events */

	/* Any thread. */
	_Atomic uint64_t resync;
	_Atomic int64_t leads_until_ms;
	_Atomic uint64_t term;
	_Atomic uint64_t ledger_term;
};

struct client *client_of(struct shk_kube *kube);
/* Why the request must not leave now, or NULL. */
const char *leader_why_unsent(struct shk_kube *kube, const struct shk_kube_request *request);

/* Begin, go on, and end what is due; when to be called again at the latest. */
void streams_init(struct client *client, int64_t now_ms);
int64_t streams_tick(struct client *client, int64_t now_ms);
/* Those that wait for the server's return needn't any longer. */
void streams_hurry(struct client *client, int64_t now_ms);
/* The transfer of a stream is over; false: it is none of them. */
bool streams_ended(struct client *client, const CURL *easy, CURLcode code, int64_t now_ms);
void streams_fini(struct client *client);

int64_t exchanges_tick(struct client *client, int64_t now_ms);
/* As in shk_kube_health. */
int64_t exchanges_delay_ms(const struct client *client, int64_t now_ms);
void exchanges_hurry(struct client *client, int64_t now_ms);
bool exchanges_ended(struct client *client, const CURL *easy, CURLcode code, int64_t now_ms);
/* Ends what waits and what is under way. */
void exchanges_fini(struct client *client);

#endif
