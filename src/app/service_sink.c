/* service_sink.c - what the state thread tells, and whom it concerns. */
#include "notes.h"
#include "service_priv.h"
#include "shikiri/base/clock.h"
#include "shikiri/base/log.h"

static bool send(void *context, const struct shk_kube_request *request)
{
	const struct shk_service *service = context;

	return shk_feed_send(service->feed, request);
}

static void ended(void *context, const char *uid)
{
	const struct shk_service *service = context;

	shk_waitlist_end(service->waitlist, uid);
}

static const char *result_of(const struct shk_command *bind)
{
	if (bind->result.body.len == 0)
		return "bound";
	return bind->code ? bind->code : shk_reason_row(bind->reason)->code;
}

static void decided(void *context, const struct shk_command *bind)
{
	const struct shk_service *service = context;
	enum shk_reason reason = bind->code ? SHK_UNDECIDED : bind->reason;

	shk_decisions_count(service->decisions, SHK_DECIDED_BIND,
			    bind->result.body.len == 0 ? SHK_FITS : reason);
	if (bind->result.body.len == 0)
		shk_reclaims_note_bound(service->reclaims, bind->bind.uid);
	if (shk_str_equals(bind->code, shk_bind_refusal_code(SHK_BIND_API_REFUSED)))
		shk_waitlist_denied(service->waitlist, bind->bind.uid, shk_clock_boot_ms());
	shk_log(SHK_LOG_INFO, "bind", "request_id", bind->caller.request_id, "namespace",
		bind->bind.namespace_, "pod", bind->bind.name, "uid", bind->bind.uid, "node",
		bind->bind.node, "result", result_of(bind), NULL);
}

static void noted(void *context, const struct shk_note *notes, size_t n)
{
	const struct shk_service *service = context;

	shk_notes_tell(notes, n, service->feed);
}

struct shk_state_sink shk_service_sink(struct shk_service *service)
{
	return (struct shk_state_sink){service, send,  ended,
				       decided, noted, shk_service_read_files};
}
