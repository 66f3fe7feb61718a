#include "unread.h"

#include <string.h>

#include "handlers.h"
#include "operations.h"
#include "shikiri/base/encoding.h"
#include "shikiri/wire/value.h"

/* Some clients send null or an empty object if they have no body. */
static bool is_empty(struct shk_buf *body)
{
	struct shk_value *value = NULL;
	struct shk_buf text = {0};
	struct shk_error err;
	bool says_nothing;

	if (shk_encoding_to_utf8(body, &err) != SHK_OK)
		return false;
	if (body->len == 0 || strspn(body->data, " \t\r\n") == body->len)
		return true;
	if (shk_value_parse((struct shk_sv){body->data, body->len}, &shk_scan_document, &value,
			    &err) != SHK_OK)
		return false;
	shk_value_print(value, &text);
	says_nothing = shk_str_equals(text.data, "null") || shk_str_equals(text.data, "{}");
	shk_buf_fini(&text);
	shk_value_free(value);
	return says_nothing;
}

/* Any write meets "If-Match: *", and a creation meets "If-None-Match: *". */
static bool has_condition(const struct shk_exchange *x)
{
	const char *match = shk_exchange_header(x, "If-Match");
	const char *none_match = shk_exchange_header(x, "If-None-Match");
	bool creates = x->route->handle == shk_handle_object_create;

	return (match && !shk_str_equals(match, "*")) ||
	       (none_match && !(creates && shk_str_equals(none_match, "*")));
}

static bool checks_conditions(struct shk_exchange *x)
{
	const struct shk_operation *operation = shk_operation_find(x->route, &x->arena);

	return operation && operation->headers && strstr(operation->headers, "If-Match");
}

bool shk_unread_check(struct shk_exchange *x)
{
	if (x->route->listener != SHK_LISTENER_ADMIN || shk_str_equals(x->route->method, "GET"))
		return true;
	if (x->route->body == SHK_BODY_NONE && !is_empty(&x->body)) {
		shk_reply_problem(
		    x, SHK_PROBLEM_BAD_REQUEST,
		    "this request takes no body: send its options as query parameters");
		return false;
	}
	if (has_condition(x) && !checks_conditions(x)) {
		shk_reply_problem(
		    x, SHK_PROBLEM_BAD_REQUEST,
		    "this request cannot check an ETag: send the condition with PUT or "
		    "PATCH of one document");
		return false;
	}
	return true;
}
