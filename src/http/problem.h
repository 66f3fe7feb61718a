/* problem.h - errors of the admin API as application/problem+json (RFC 9457), one table. */
#ifndef SHIKIRI_SRC_HTTP_PROBLEM_H
#define SHIKIRI_SRC_HTTP_PROBLEM_H

#include "shikiri/base/error.h"
#include "shikiri/base/str.h"

/* X(symbol, code, name in the type URN, status, title) */
#define SHK_PROBLEMS(X)                                                                            \
	X(BAD_REQUEST, "BadRequest", "bad-request", 400, "Bad request")                            \
	X(UNKNOWN_PARAMETER, "UnknownParameter", "unknown-parameter", 400,                         \
	  "Unknown query parameter")                                                               \
	X(UNREADABLE, "UnreadableBody", "unreadable-body", 400, "Malformed request body")          \
	X(UNAUTHENTICATED, "Unauthenticated", "unauthenticated", 401, "Authentication required")   \
	X(FORBIDDEN, "Forbidden", "forbidden", 403, "Permission denied")                           \
	X(NOT_FOUND, "NotFound", "not-found", 404, "Object or path not found")                     \
	X(METHOD_NOT_ALLOWED, "MethodNotAllowed", "method-not-allowed", 405, "Method not allowed") \
	X(CONFLICT, "Conflict", "conflict", 409, "Conflict with the object's current state")       \
	X(PRECONDITION_FAILED, "PreconditionFailed", "precondition-failed", 412,                   \
	  "Precondition failed")                                                                   \
	X(PRECONDITION_REQUIRED, "PreconditionRequired", "precondition-required", 428,             \
	  "If-Match header required")                                                              \
	X(LENGTH_REQUIRED, "LengthRequired", "length-required", 411,                               \
	  "Content-Length header required")                                                        \
	X(TOO_LARGE, "TooLarge", "too-large", 413, "Request body too large")                       \
	X(MEDIA_TYPE, "UnsupportedMediaType", "unsupported-media-type", 415,                       \
	  "Unsupported media type")                                                                \
	X(INVALID, "InvalidDocument", "invalid-document", 422, "Validation failed")                \
	X(TOO_MANY, "TooManyRequests", "too-many-requests", 429, "Too many requests")              \
	X(INTERNAL, "InternalError", "internal-error", 500, "Internal server error")               \
	X(NOT_IMPLEMENTED, "NotImplemented", "not-implemented", 501, "Not implemented")            \
	X(UNAVAILABLE, "Unavailable", "unavailable", 503, "Temporarily unavailable")               \
	X(NOT_READY, "NotReady", "not-ready", 503, "Cluster state unavailable")                    \
	X(REVIEW_UNAVAILABLE, "ReviewUnavailable", "review-unavailable", 503,                      \
	  "Token or access review unavailable")

enum shk_problem {
	SHK_PROBLEM_NONE = 0,
#define X(symbol, ...) SHK_PROBLEM_##symbol,
	SHK_PROBLEMS(X)
#undef X
	    SHK_PROBLEM_COUNT,
};

#define SHK_PROBLEM_TYPE "application/problem+json"

unsigned shk_problem_status(enum shk_problem problem);
/* Which problem an HTTP status is, for refusals that know only that. */
enum shk_problem shk_problem_of_status(unsigned status);
/* Which problem a failed call is. Bad input with a JSON pointer could be read: 422. */
enum shk_problem shk_problem_of_error(const struct shk_error *err);
/* Seconds after which trying again makes sense; 0: it doesn't. */
int shk_problem_retry_after(enum shk_problem problem);

/* pointer may be NULL or empty: then there is no "errors". */
void shk_problem_write(struct shk_buf *out, enum shk_problem problem, const char *detail,
		       const char *pointer, const char *request_id);

#endif
