/* router.h - which handler answers a request: one static table.
 *
 * The table is also what the documentation is checked against. */
#ifndef SHIKIRI_SRC_HTTP_ROUTER_H
#define SHIKIRI_SRC_HTTP_ROUTER_H

#include "exchange.h"

/* Before all paths of the admin API. */
#define SHK_API "/apis/shikiri.dev/v1"

/* Before all paths of the web page. */
#define SHK_PAGE "/ui/"

/* Who may call. Zero is nobody. */
enum shk_auth {
	SHK_AUTH_UNSET = 0,
	SHK_AUTH_OPEN,      /* probes */
	SHK_AUTH_VISITOR,   /* anybody, by a name that is ours */
	SHK_AUTH_SCHEDULER, /* whoever the extender listener let in */
	SHK_AUTH_KNOWN,  /* --auth, as all that follow; the handler shows what the caller may see */
	SHK_AUTH_READER, /* who may read everything */
	SHK_AUTH_TUNER,  /* who may, or leads the tenant of the path: the handler judges his edit */
	SHK_AUTH_ADMIN,  /* who may do everything */
};

enum shk_body_kind {
	SHK_BODY_NONE = 0, /* It must be empty, null or {}. */
	SHK_BODY_VERB,     /* whatever its type says; --max-body */
	SHK_BODY_JSON,
	SHK_BODY_DOCUMENT, /* JSON or YAML */
	SHK_BODY_PATCH,    /* a merge patch */
};

typedef void (*shk_handler)(struct shk_exchange *x);

struct shk_route {
	enum shk_listener listener;
	const char *method; /* GET serves HEAD too */
	/* "/a/{name}:action". {name} takes one segment without ':'; {uid} any segment. */
	const char *pattern;
	shk_handler handle;
	enum shk_auth auth;
	const char *query; /* names that are known, separated by '|'; NULL: none, "*": all */
	enum shk_body_kind body;
	size_t max_body;
	bool snapshot_only;
	bool needs_cluster; /* says what only the cluster knows: 503 while that can't be had */
	bool is_quiet;      /* logged at debug: somebody asks every few seconds */
	const char *schema; /* what it answers, in /openapi.json; of documents: the kind */
};

extern const struct shk_route shk_routes[];
extern const size_t shk_n_routes;

enum shk_routed { SHK_ROUTED_NOWHERE = 0, SHK_ROUTED_NO_METHOD, SHK_ROUTED };

struct shk_found {
	const struct shk_route *route; /* SHK_ROUTED */
	const char *allow;             /* SHK_ROUTED_NO_METHOD: "GET, HEAD" */
	struct shk_param params[SHK_MAX_PATH_PARAMS];
	size_t n_params;
};

/* path is decoded and checked. What has to be made lives in arena. */
enum shk_routed shk_route_find(enum shk_listener listener, const char *method, const char *path,
			       struct shk_arena *arena, struct shk_found *ret_found);

/* Does a list like "limit|continue" hold name? */
bool shk_route_knows(const struct shk_route *route, const char *name);

#endif
