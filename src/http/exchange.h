/* exchange.h - one request and its answer, as the handlers see them.
 *
 * Handlers know nothing of the library below. One either fills the reply, or calls
 * shk_exchange_wait and gives the answer struct to a command of the service; then finish runs
 * with the result, on the connection's thread again. Everything of an exchange happens on that
 * one thread. Memory: the arena lives as long as the exchange. */
#ifndef SHIKIRI_SRC_HTTP_EXCHANGE_H
#define SHIKIRI_SRC_HTTP_EXCHANGE_H

#include "guard.h"
#include "problem.h"
#include "rights.h"
#include "shikiri/app/service.h"
#include "shikiri/base/arena.h"
#include "shikiri/base/str.h"

struct MHD_Connection;
struct shk_conn;
struct shk_follower;
struct shk_route;
struct shk_server;
struct shk_waiting;
struct shk_exchange;

#define SHK_MAX_PATH_PARAMS 4
#define SHK_REQUEST_ID_SIZE 65
#define SHK_MAX_REPLY_MORE  2

enum shk_listener { SHK_LISTENER_UNSET = 0, SHK_LISTENER_EXTENDER, SHK_LISTENER_ADMIN };

enum shk_stage {
	SHK_STAGE_NEW = 0,  /* the request line was read */
	SHK_STAGE_ASKING,   /* suspended until more is known of the caller */
	SHK_STAGE_BODY,     /* admitted; the body is coming */
	SHK_STAGE_REFUSED,  /* the reply is there, the body is thrown away */
	SHK_STAGE_WAITING,  /* suspended until the service answers */
	SHK_STAGE_ANSWERED, /* the reply was handed over */
};

struct shk_reply {
	unsigned status;
	const char *type; /* media type */
	const char *allow;
	const char *etag;
	const char *cache;                          /* NULL: nobody may keep it */
	struct shk_header more[SHK_MAX_REPLY_MORE]; /* up to one without a name */
	int retry_after_s;                          /* 0: none */
	bool dry_run;
	bool is_unchanged;
	bool close; /* the connection can't be used any further */
	struct shk_buf body;
	FILE *file; /* sent instead of body; closed with the exchange */
};

typedef void (*shk_finish)(struct shk_exchange *x, struct shk_answer *answer);

struct shk_exchange {
	struct shk_exchange *next; /* among the spares */
	unsigned holders;          /* the request, and the response that borrows the reply */

	struct shk_server *server;
	struct shk_service *service;
	struct MHD_Connection *connection;
	struct shk_conn *conn; /* NULL when the library couldn't tell */
	enum shk_stage stage;
	struct shk_waiting *waiting;
	shk_finish finish;
	const void *context;                   /* of whoever waits, for its finish */
	void (*again)(struct shk_exchange *x); /* goes on once more is known of the caller */

	struct shk_arena arena;
	struct shk_head head;
	const char *uri_end; /* where the library received it; only its address matters */
	const char *path;    /* decoded; the raw one until it was checked */
	const struct shk_param *query;
	size_t n_query;
	struct shk_param path_params[SHK_MAX_PATH_PARAMS];
	size_t n_path_params;
	const struct shk_route *route;
	char request_id[SHK_REQUEST_ID_SIZE];
	const char *peer;
	struct shk_person person; /* who calls; zeroed: nobody was asked */
	const char *how;          /* he is known, as --auth calls it */
	const uint8_t *authority; /* that vouched for his certificate */
	const char *token;        /* NULL: by a certificate, or not at all */
	int64_t known_until_ms;   /* at the latest, however he signs in with that */
	const char *link_id;      /* of the sign-in link behind the request, or NULL */
	struct shk_rights rights;
	unsigned n_questions;   /* that had to be asked about him */
	bool has_failed_review; /* so admission uses cached approvals only */
	bool is_search_pending; /* for the caller's tenants, which is why */
	bool is_counted;        /* among his requests */
	bool has_length;
	uint64_t length;   /* of the body, as stated */
	uint64_t reserved; /* taken from the listener's budget */
	struct shk_buf body;

	struct shk_reply reply;
	struct shk_follower *follower; /* whose events the reply goes on with; NULL: it is whole */
	size_t reply_bytes;
	size_t report_bytes; /* its part of the server's */
	bool is_active;      /* counted among those that a drain waits for */
	bool is_stopping;

	int64_t started_us; /* the header was complete */
	int64_t ready_us;   /* the body was complete */
	const char *pod;    /* "namespace/name", for the log */
	const char *pod_uid;
	const char *error; /* for the log */
};

/* NULL when absent. */
const char *shk_exchange_header(const struct shk_exchange *x, const char *name);
const char *shk_exchange_query(const struct shk_exchange *x, const char *name);
/* Whether the query asks for that value, or leaves it open. */
bool shk_exchange_asks_for(const struct shk_exchange *x, const char *name, const char *value);
const char *shk_exchange_param(const struct shk_exchange *x, const char *name); /* of the path */
struct shk_sv shk_exchange_body(const struct shk_exchange *x);
/* application/yaml and its older names. */
bool shk_exchange_is_yaml(const struct shk_exchange *x);
bool shk_exchange_wants_yaml(const struct shk_exchange *x);
/* ?name=true|false; anything else becomes a problem and false. */
bool shk_exchange_flag(struct shk_exchange *x, const char *name, bool *ret_value);
/* ?dryRun=All */
bool shk_exchange_dry_run(struct shk_exchange *x, bool *ret_value);
/* Reads ?unchangedSince as shk_apply_input's unseen_version. */
bool shk_exchange_unseen_version(struct shk_exchange *x, uint64_t *ret_version);
struct shk_caller shk_exchange_caller(struct shk_exchange *x);
/* Whether the caller may know of that tenant's; NULL: of what is nobody's. */
bool shk_exchange_sees(const struct shk_exchange *x, const char *tenant);

/* Starts a JSON reply and returns the empty body to fill. */
struct shk_buf *shk_reply_json(struct shk_exchange *x, unsigned status);
struct shk_buf *shk_reply_text(struct shk_exchange *x, unsigned status, const char *type);
void shk_reply_problem(struct shk_exchange *x, enum shk_problem problem, const char *fmt, ...)
    SHK_PRINTF(3, 4);
/* One more header. value is borrowed until the exchange ends. */
void shk_reply_header(struct shk_exchange *x, const char *name, const char *value);
/* One more member for the JSON object that the reply is. value is JSON. */
void shk_reply_add(struct shk_exchange *x, const char *key, const struct shk_buf *value);
/* The problem that a failed call means, with its pointer. */
void shk_reply_error(struct shk_exchange *x, const struct shk_error *err);
/* The ETag of a stored document, for If-Match. A GET is never 304: the status beside the document
 * changes without it. */
void shk_reply_etag(struct shk_exchange *x, uint64_t resource_version);
/* The body of an answer becomes the reply's: 200, or 201 when something was created; a dry run says
 * that it was one. A failed
 * one becomes a problem, as does NULL, by which a finish is told that the edge stops. */
void shk_reply_answer(struct shk_exchange *x, struct shk_answer *answer);

/* Suspends the exchange. NULL when the edge stops: then finish was called with NULL. */
struct shk_answer *shk_exchange_wait(struct shk_exchange *x, shk_finish finish);
/* The same while the exchange is admitted: unless heard leaves a reply, that begins anew. */
struct shk_answer *shk_exchange_ask(struct shk_exchange *x, shk_finish heard);

#endif
