#include "respond.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "followers.h"
#include "router.h"
#include "server.h"
#include "shikiri/base/clock.h"
#include "shikiri/base/log.h"
#include "shikiri/base/metrics.h"

#define FILE_BLOCK_BYTES ((size_t)64 << 10)

static void reply_released(void *context)
{
	struct shk_exchange *x = context;

	shk_spares_drop(&x->server->spares, x);
}

static void add_header(struct MHD_Response *response, const char *name, const char *value)
{
	if (value)
		(void)MHD_add_response_header(response, name, value); /* no memory: goes without */
}

/* What a browser keeps to, whatever comes from there. */
static const struct shk_header page_headers[] = {
    {"Content-Security-Policy",
     "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
     "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
     "require-trusted-types-for 'script'"},
    {"Referrer-Policy", "no-referrer"},
    {"Cross-Origin-Opener-Policy", "same-origin"},
    {"Cross-Origin-Resource-Policy", "same-origin"},
};

static void add_more(struct MHD_Response *response, const struct shk_exchange *x)
{
	const struct shk_header *more = x->reply.more;

	for (size_t i = 0; i < SHK_MAX_REPLY_MORE && more[i].name; i++)
		add_header(response, more[i].name, more[i].value);
	if (!shk_str_starts(x->path, SHK_PAGE))
		return;
	for (size_t i = 0; i < sizeof page_headers / sizeof page_headers[0]; i++)
		add_header(response, page_headers[i].name, page_headers[i].value);
}

static void add_headers(struct MHD_Response *response, const struct shk_exchange *x)
{
	const struct shk_reply *reply = &x->reply;
	char seconds[16];

	add_header(response, "Content-Type", reply->type);
	add_header(response, "X-Request-Id", x->request_id);
	add_header(response, "X-Content-Type-Options", "nosniff");
	add_header(response, "Cache-Control", reply->cache ? reply->cache : "no-store");
	add_header(response, "Allow", reply->allow);
	add_header(response, "ETag", reply->etag);
	add_header(response, "WWW-Authenticate", reply->status == 401 ? "Bearer" : NULL);
	add_header(response, "Dry-Run", reply->dry_run ? "All" : NULL);
	add_header(response, "Shikiri-Unchanged", reply->is_unchanged ? "true" : NULL);
	add_more(response, x);
	if (reply->retry_after_s > 0) {
		(void)snprintf(seconds, sizeof seconds, "%d", reply->retry_after_s);
		add_header(response, "Retry-After", seconds);
	}
	/* A standby's client reaches the leader by connecting again. */
	if (reply->close || atomic_load(&x->server->is_stopping) ||
	    shk_service_is_standby(x->server->options.service))
		add_header(response, "Connection", "close");
}

/* What was said before has been taken. */
static ssize_t go_on(void *context, uint64_t, char *room, size_t size)
{
	struct shk_exchange *x = context;
	struct shk_buf *out = &x->reply.body;

	shk_buf_clear(out);
	if (shk_service_is_standby(x->service) || !shk_follower_speak(x->follower, out) ||
	    out->len > size)
		return MHD_CONTENT_READER_END_OF_STREAM;
	shk_conn_await(x->conn, SHK_CONN_EVENTS);
	if (out->len > 0)
		memcpy(room, out->data, out->len);
	x->reply_bytes += out->len;
	return (ssize_t)out->len; /* none: the connection is suspended */
}

/* A file may take any time, as long as the client keeps reading. */
static ssize_t read_block(void *context, uint64_t position, char *block, size_t size)
{
	struct shk_exchange *x = context;
	ssize_t n = pread(fileno(x->reply.file), block, size, (off_t)position);

	if (n <= 0)
		return MHD_CONTENT_READER_END_WITH_ERROR;
	shk_conn_await(x->conn, SHK_CONN_REPLY);
	x->reply_bytes += (size_t)n;
	return n;
}

static struct MHD_Response *make_file_response(struct shk_exchange *x)
{
	struct stat info;

	if (fstat(fileno(x->reply.file), &info) != 0)
		return NULL;
	return MHD_create_response_from_callback((uint64_t)info.st_size, FILE_BLOCK_BYTES,
						 read_block, x, reply_released);
}

static struct MHD_Response *make_response(struct shk_exchange *x)
{
	struct shk_buf *body = &x->reply.body;

	if (x->reply.file)
		return make_file_response(x);
	if (x->follower)
		return MHD_create_response_from_callback(MHD_SIZE_UNKNOWN, SHK_FOLLOWER_ROOM, go_on,
							 x, reply_released);
	x->reply_bytes = body->len;
	return MHD_create_response_from_buffer_with_free_callback_cls(
	    body->len, body->len > 0 ? body->data : NULL, reply_released, x);
}

enum MHD_Result shk_respond(struct shk_exchange *x)
{
	struct MHD_Response *response = make_response(x);
	enum MHD_Result result;

	if (!response)
		return MHD_NO;
	x->holders++;
	add_headers(response, x);
	x->stage = SHK_STAGE_ANSWERED;
	shk_conn_await(x->conn, SHK_CONN_REPLY);
	result = MHD_queue_response(x->connection, x->reply.status, response);
	MHD_destroy_response(response);
	return result;
}

/* For a reply that the library made by itself (431, a bad Content-Length, ...). */
static unsigned reply_status(const struct shk_exchange *x)
{
	const union MHD_ConnectionInfo *info;

	if (x->reply.status != 0)
		return x->reply.status;
	info = MHD_get_connection_info(x->connection, MHD_CONNECTION_INFO_HTTP_STATUS);
	return info ? info->http_status : 0;
}

void shk_log_request(const struct shk_exchange *x, bool is_complete)
{
	enum shk_log_level level = x->route && x->route->is_quiet ? SHK_LOG_DEBUG : SHK_LOG_INFO;
	char status[12];
	char bytes[24];
	char microseconds[24];

	if (!shk_log_enabled(level))
		return;
	(void)snprintf(status, sizeof status, "%u", reply_status(x));
	(void)snprintf(bytes, sizeof bytes, "%zu", x->reply_bytes);
	(void)snprintf(microseconds, sizeof microseconds, "%" PRId64,
		       x->started_us ? shk_clock_boot_us() - x->started_us : 0);
	shk_log(level, "request", "request_id", x->request_id[0] ? x->request_id : NULL, "listener",
		shk_listener_name(x->server->options.listener), "method",
		x->head.method[0] ? x->head.method : NULL, "path", x->path, "#status", status,
		"#dur_us", microseconds, "#bytes", bytes, "peer", x->peer, "pod", x->pod, "uid",
		x->pod_uid, "err", x->error, "ended", is_complete ? NULL : "early", NULL);
}

void shk_count_refusal(const struct shk_exchange *x)
{
	unsigned status = reply_status(x);

	if (status == 413 || status == 414 || status == 431)
		shk_metric_count(SHK_C_HTTP_REJECTED, SHK_REJECTED_TOO_LARGE);
	else if (status >= 400)
		shk_metric_count(SHK_C_HTTP_REJECTED, SHK_REJECTED_FRAMING);
}
