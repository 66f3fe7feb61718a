#include "admit.h"

#include <inttypes.h>
#include <string.h>
#include <strings.h>

#include "callers.h"
#include "permits.h"
#include "router.h"
#include "server.h"
#include "shikiri/base/metrics.h"

#define SMALL_BODY     ((size_t)64 << 10)
#define ROOM_FOR_SMALL ((size_t)4 << 20)

static bool reject(enum shk_rejected why)
{
	shk_metric_count(SHK_C_HTTP_REJECTED, why);
	return false;
}

/* What follows on the connection can't be told from this request any more. */
static bool refuse(struct shk_exchange *x, const struct shk_refusal *refusal)
{
	shk_reply_problem(x, shk_problem_of_status(refusal->status), "%s", refusal->detail);
	x->reply.close = true;
	return reject(refusal->why);
}

static bool check_wire(struct shk_exchange *x)
{
	struct shk_framing framing;
	struct shk_refusal refusal;

	if (!shk_guard_framing(&x->head, &framing, &refusal) ||
	    !shk_guard_path(x->head.uri, &x->arena, &x->path, &refusal) ||
	    !shk_guard_query(x->head.uri, &x->arena, &x->query, &x->n_query, &refusal))
		return refuse(x, &refusal);
	x->length = framing.length;
	x->has_length = framing.has_length;
	return true;
}

static const char *describe_routes(enum shk_listener listener)
{
	if (listener == SHK_LISTENER_ADMIN)
		return "this listener serves the API under " SHK_API
		       "/, its description at /openapi.json and the dashboard at " SHK_PAGE;
	return "this listener serves the extender verbs under /scheduler/v1/, and everything else "
	       "is at the address of --admin-listen";
}

static bool find_route(struct shk_exchange *x)
{
	struct shk_found found;

	switch (shk_route_find(x->server->options.listener, x->head.method, x->path, &x->arena,
			       &found)) {
	case SHK_ROUTED_NOWHERE:
		break;
	case SHK_ROUTED_NO_METHOD:
		shk_reply_problem(x, SHK_PROBLEM_METHOD_NOT_ALLOWED, "this path allows %s",
				  found.allow);
		x->reply.allow = found.allow;
		return reject(SHK_REJECTED_METHOD);
	case SHK_ROUTED:
		if (found.route->snapshot_only && !shk_service_is_snapshot(x->service))
			break;
		x->route = found.route;
		x->n_path_params = found.n_params;
		memcpy(x->path_params, found.params, sizeof found.params);
		return true;
	}
	shk_reply_problem(x, SHK_PROBLEM_NOT_FOUND, "there is no such path; %s",
			  describe_routes(x->server->options.listener));
	return false;
}

/* Where a body isn't looked at, one that isn't announced isn't there. */
static bool check_length(struct shk_exchange *x)
{
	const struct shk_refusal refusal = {
	    .status = 411,
	    .why = SHK_REJECTED_FRAMING,
	    .detail = "send a Content-Length",
	};

	return x->has_length || x->route->body == SHK_BODY_NONE || refuse(x, &refusal);
}

static bool check_query(struct shk_exchange *x)
{
	for (size_t i = 0; i < x->n_query; i++) {
		if (shk_route_knows(x->route, x->query[i].name))
			continue;
		shk_reply_problem(x, SHK_PROBLEM_UNKNOWN_PARAMETER, "unknown parameter \"%s\"",
				  x->query[i].name);
		return false;
	}
	return true;
}

/* A browser states where a page that writes comes from; ours come from this very address. */
static bool is_foreign_page(const struct shk_exchange *x)
{
	const char *origin = shk_exchange_header(x, "Origin");
	const char *host = shk_exchange_header(x, "Host");

	if (!origin || strcmp(x->head.method, "GET") == 0 || strcmp(x->head.method, "HEAD") == 0)
		return false;

	const char *named = strstr(origin, "://");

	return !named || !host || strcasecmp(named + 3, host) != 0;
}

/* Where everybody is let in, a page may be, too, whose own name leads here by now. */
static bool check_name(struct shk_exchange *x)
{
	if (!shk_service_admits_anyone(x->service) ||
	    shk_guard_is_loopback(shk_exchange_header(x, "Host")))
		return true;
	shk_reply_problem(x, SHK_PROBLEM_FORBIDDEN,
			  "with --auth none the Host header must be localhost, 127.0.0.1 or [::1]");
	return false;
}

/* Whether the caller may do that to everything; else the reply says what he lacks. */
static bool check_role(struct shk_exchange *x, unsigned may, const char *role)
{
	if ((x->rights.everywhere & may) == may)
		return true;
	shk_reply_problem(x, SHK_PROBLEM_FORBIDDEN, "this requires the role %s, which %s lacks",
			  role, x->person.user);
	return false;
}

static bool check_tuner(struct shk_exchange *x)
{
	if (shk_rights_on(&x->rights, shk_exchange_param(x, "tenant")) & SHK_MAY_TUNE)
		return true;
	shk_reply_problem(x, SHK_PROBLEM_FORBIDDEN,
			  "this requires the role admin or tenant admin, which %s lacks",
			  x->person.user);
	return false;
}

static bool check_page(struct shk_exchange *x)
{
	if (!is_foreign_page(x))
		return true;
	shk_reply_problem(x, SHK_PROBLEM_FORBIDDEN, "cross-origin writes are not allowed");
	return false;
}

static bool check_known(struct shk_exchange *x)
{
	return check_name(x) && shk_callers_identify(x) && check_page(x);
}

/* Lists stay empty and other tenants stay absent, but the reply says why, as Kubernetes warns. */
static bool check_member(struct shk_exchange *x)
{
	if (!check_known(x))
		return false;
	if (shk_str_starts(x->route->pattern, SHK_API) && !shk_permits_are_in_body(x) &&
	    !shk_permits_cover(x))
		shk_reply_header(x, "Warning", "299 - \"" SHK_NO_ACCESS "\"");
	return true;
}

static bool check_caller(struct shk_exchange *x)
{
	switch (x->route->auth) {
	case SHK_AUTH_OPEN:
	case SHK_AUTH_SCHEDULER:
		return true;
	case SHK_AUTH_VISITOR:
		return check_name(x) && check_page(x);
	case SHK_AUTH_KNOWN:
		return check_member(x);
	case SHK_AUTH_READER:
		return check_known(x) && check_role(x, SHK_MAY_READ, "auditor");
	case SHK_AUTH_TUNER:
		return check_known(x) && check_tuner(x);
	case SHK_AUTH_ADMIN:
		return check_known(x) && check_role(x, SHK_MAY_ALL, "admin");
	case SHK_AUTH_UNSET:
		break;
	}
	shk_reply_problem(x, SHK_PROBLEM_FORBIDDEN, "no role may call this endpoint");
	return false;
}

/* Other patches mean something else by the same text. */
static bool check_patch_type(struct shk_exchange *x, const char *type)
{
	static const char merge_patch[] = "application/merge-patch+json";
	size_t len = sizeof merge_patch - 1;

	if (strncasecmp(type, merge_patch, len) == 0 && strchr("; \t", type[len]))
		return true;
	shk_reply_problem(x, SHK_PROBLEM_MEDIA_TYPE, "send %s", merge_patch);
	return false;
}

static bool check_media_type(struct shk_exchange *x)
{
	const char *type = shk_exchange_header(x, "Content-Type");

	if (x->route->body == SHK_BODY_VERB || x->length == 0 || !type)
		return true;
	if (x->route->body == SHK_BODY_PATCH)
		return check_patch_type(x, type);
	if (strncasecmp(type, "application/json", 16) == 0 && strchr("; \t", type[16]))
		return true;
	if (x->route->body == SHK_BODY_DOCUMENT && shk_exchange_is_yaml(x))
		return true;
	shk_reply_problem(x, SHK_PROBLEM_MEDIA_TYPE, "send application/json%s",
			  x->route->body == SHK_BODY_DOCUMENT ? " or application/yaml" : "");
	return false;
}

static bool check_size(struct shk_exchange *x)
{
	size_t limit =
	    x->route->body == SHK_BODY_VERB ? x->server->options.max_body : x->route->max_body;

	if (x->length <= limit)
		return true;
	shk_reply_problem(x, SHK_PROBLEM_TOO_LARGE,
			  "the body has %" PRIu64 " bytes, the limit is %zu", x->length, limit);
	x->reply.close = true;
	return reject(SHK_REJECTED_TOO_LARGE);
}

/* Sessions are in the memory of the daemon that serves the API. */
static bool needs_leader(const struct shk_route *route)
{
	return shk_str_starts(route->pattern, SHK_API) ||
	       shk_str_starts(route->pattern, SHK_PAGE "links") ||
	       shk_str_starts(route->pattern, SHK_PAGE "session");
}

/* Before the caller is checked: tenant membership is in the ledger too. */
static bool check_ledger(struct shk_exchange *x)
{
	const char *cause =
	    needs_leader(x->route) ? shk_service_why_unloaded(x->service, &x->arena) : NULL;
	const char *leader = cause ? shk_service_other_leader(x->service, &x->arena) : NULL;

	if (leader)
		cause = shk_arena_printf(&x->arena, "%s; %s holds the Lease", cause, leader);
	if (cause)
		shk_reply_problem(x, SHK_PROBLEM_NOT_READY, "%s", cause);
	if (leader)
		shk_reply_header(x, "Shikiri-Leader", leader);
	return !cause;
}

static bool check_cluster(struct shk_exchange *x)
{
	const char *cause =
	    x->route->needs_cluster ? shk_service_why_unknown(x->service, &x->arena) : NULL;

	if (cause)
		shk_reply_problem(x, SHK_PROBLEM_NOT_READY, "%s", cause);
	return !cause;
}

/* Small bodies have some room of their own, so that a few large ones that dawdle can't keep binds
 * out. */
static bool reserve(struct shk_exchange *x)
{
	size_t before = atomic_fetch_add(&x->server->reserved, x->length);
	size_t budget = x->server->options.budget;

	if (x->length <= SMALL_BODY)
		budget += ROOM_FOR_SMALL;
	x->reserved = x->length;
	if (before + x->length <= budget)
		return true;
	shk_admit_release(x);
	shk_reply_problem(x, SHK_PROBLEM_UNAVAILABLE, "too many large requests at once");
	x->reply.close = true;
	return reject(SHK_REJECTED_OVERLOAD);
}

bool shk_admit(struct shk_exchange *x)
{
	return check_wire(x) && find_route(x) && check_length(x) && check_ledger(x) &&
	       check_caller(x) && check_query(x) && check_media_type(x) && check_size(x) &&
	       check_cluster(x) && reserve(x);
}

void shk_admit_release(struct shk_exchange *x)
{
	atomic_fetch_sub(&x->server->reserved, x->reserved);
	x->reserved = 0;
}
