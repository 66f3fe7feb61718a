#include "shikiri/kube/object.h"

#include <string.h>

#include "transport.h"

#define MOST_BYTES ((size_t)64 << 20) /* the pods of a node */

static size_t take(char *data, size_t size, size_t n, void *context)
{
	struct shk_buf *body = context;

	if (size * n > MOST_BYTES - body->len)
		return 0;
	shk_buf_add(body, data, size * n);
	return size * n;
}

struct method {
	const char *name;
	const char *verb;
	const char *content_type;
	const char *body;
};

static struct method method_of(const struct shk_kube_object_request *request)
{
	if (request->deletes)
		return (struct method){"DELETE", "delete", "application/json", "{}"};
	if (request->merge_patch)
		return (struct method){"PATCH", "patch", "application/merge-patch+json",
				       request->merge_patch};
	if (request->create)
		return (struct method){"POST", "create", "application/json", request->create};
	if (request->update)
		return (struct method){"PUT", "update", "application/json", request->update};
	return (struct method){"GET", "read", NULL, NULL};
}

/* RBAC is only one cause of a refusal, so the message of the server's Status is quoted. */
static enum shk_status refused(const struct shk_kube_object_request *request, long http,
			       const struct shk_buf *body, struct shk_error *err)
{
	enum shk_status status = http == 401 || http == 403 ? SHK_E_PERMISSION : SHK_E_UNAVAILABLE;
	struct shk_value *reply = NULL;
	const char *message = "";

	if (body->len > 0 && !shk_value_parse((struct shk_sv){body->data, body->len},
					      &shk_scan_document, &reply, err))
		message = shk_value_string_at(reply, "message");
	int len = (int)strcspn(message, "\r\n");

	if (status == SHK_E_PERMISSION)
		(void)shk_error_set(err, status, "no permission to %s the %s%s%.*s",
				    method_of(request).verb, request->description, len ? ": " : "",
				    len, message);
	else
		(void)shk_error_set(err, status, "the API server answered %ld for the %s%s%.*s",
				    http, request->description, len ? ": " : "", len, message);
	shk_value_free(reply);
	return status;
}

static enum shk_status perform(const struct transport *transport,
			       const struct shk_kube_object_request *request, struct shk_buf *body,
			       struct shk_error *err)
{
	const struct method method = method_of(request);
	struct call call;
	CURLcode code;
	long http = 0;

	call_open(&call, transport, request->path, method.content_type);
	if (method.body) {
		(void)curl_easy_setopt(call.easy, CURLOPT_POSTFIELDS, method.body);
		(void)curl_easy_setopt(call.easy, CURLOPT_CUSTOMREQUEST, method.name);
	}
	(void)curl_easy_setopt(call.easy, CURLOPT_TIMEOUT_MS, request->timeout_ms);
	(void)curl_easy_setopt(call.easy, CURLOPT_WRITEFUNCTION, take);
	(void)curl_easy_setopt(call.easy, CURLOPT_WRITEDATA, body);
	code = curl_easy_perform(call.easy);
	(void)curl_easy_getinfo(call.easy, CURLINFO_RESPONSE_CODE, &http);
	if (code != CURLE_OK)
		(void)shk_error_set(err, SHK_E_UNAVAILABLE, "%.300s", call_error(&call, code));
	call_close(&call, NULL);
	if (code != CURLE_OK)
		return SHK_E_UNAVAILABLE;
	if (http == 409 && !request->merge_patch)
		return shk_error_set(err, SHK_E_CONFLICT, "the %s was changed concurrently",
				     request->description);
	if (http == 404 && request->create)
		return shk_error_set(err, SHK_E_NOT_FOUND, "the namespace of the %s does not exist",
				     request->description);
	switch (http) {
	case 200:
	case 201:
		return SHK_OK;
	case 404:
		return shk_error_set(err, SHK_E_NOT_FOUND, "there is no %s", request->description);
	default:
		return refused(request, http, body, err);
	}
}

enum shk_status shk_kube_object_exchange(const struct shk_kube_config *config,
					 const struct shk_kube_object_request *request,
					 struct shk_buf *body, struct shk_error *err)
{
	struct credentials *credentials;
	struct transport transport;
	enum shk_status status = credentials_open(config, 0, &credentials, err);

	if (status)
		return status;
	transport_init(&transport, config, credentials, request->user_agent);
	status = perform(&transport, request, body, err);
	transport_fini(&transport);
	credentials_close(credentials);
	return status;
}

enum shk_status shk_kube_object_send(const struct shk_kube_config *config,
				     const struct shk_kube_object_request *request,
				     struct shk_value **ret_object, struct shk_error *err)
{
	struct shk_buf body = {0};
	enum shk_status status = shk_kube_object_exchange(config, request, &body, err);

	if (!status)
		status = shk_value_parse((struct shk_sv){body.data, body.len}, &shk_scan_document,
					 ret_object, err);
	shk_buf_fini(&body);
	return status;
}
