#include "shikiri/kube/lease.h"

#include <stdio.h>
#include <string.h>

#include "shikiri/base/clock.h"
#include "shikiri/base/units.h"
#include "shikiri/kube/leader.h"
#include "shikiri/kube/object.h"
#include "shikiri/wire/json.h"

#define LEDGER_ANNOTATION "shikiri.dev/ledger"
#define ID_ANNOTATION     "shikiri.dev/ledger-id"
#define EMPTY_LEASE       "{\"apiVersion\":\"coordination.k8s.io/v1\",\"kind\":\"Lease\"}"
#define SERVICE_LABEL     "kubernetes.io/service-name"
#define MANAGER_LABEL     "endpointslice.kubernetes.io/managed-by"

struct kind {
	const char *api_version;
	const char *name;
	const char *resource;
};

static const struct kind lease_kind = {"coordination.k8s.io/v1", "Lease", "leases"};
static const struct kind slice_kind = {"discovery.k8s.io/v1", "EndpointSlice", "endpointslices"};

/* Without a body it reads. With one it updates *object, or creates it if that is NULL. */
static enum shk_status send_request(const struct shk_lease_client *client, const struct kind *kind,
				    const char *name, const char *body, struct shk_value **object,
				    struct shk_error *err)
{
	bool creates = body && !*object;
	struct shk_arena arena = {0};
	const struct shk_kube_object_request request = {
	    .path = shk_arena_printf(&arena, "/apis/%s/namespaces/%s/%s%s%s", kind->api_version,
				     client->namespace_, kind->resource, creates ? "" : "/",
				     creates ? "" : name),
	    .description =
		shk_arena_printf(&arena, "%s %s/%s", kind->name, client->namespace_, name),
	    .create = creates ? body : NULL,
	    .update = creates ? NULL : body,
	    .user_agent = "shikirid/leader-election",
	    .timeout_ms = client->timeout_ms,
	};
	enum shk_status status;

	shk_value_free(*object);
	*object = NULL;
	status = shk_kube_object_send(client->config, &request, object, err);
	/* An update without a version would be unconditional. */
	if (!status && !*shk_value_string_at(*object, "metadata.resourceVersion"))
		status = shk_error_set(err, SHK_E_UNAVAILABLE, "the API server sent no valid %s",
				       request.description);
	shk_arena_fini(&arena);
	return status;
}

/* Opens an object with the members of from, such as Helm's labels. except ends with NULL. */
static void begin_copy(struct shk_json *json, const char *key, const struct shk_value *from,
		       const char *const *except)
{
	struct shk_arena arena = {0};
	struct shk_buf text = {0};
	const char *const *keys = NULL;
	size_t n = shk_value_keys(from, &arena, &keys);

	shk_json_object(json, key);
	for (size_t i = 0; i < n; i++) {
		const char *const *skipped = except;

		while (*skipped && strcmp(*skipped, keys[i]) != 0)
			skipped++;
		if (*skipped)
			continue;
		shk_buf_clear(&text);
		shk_value_print(shk_value_get(from, keys[i]), &text);
		shk_json_raw(json, keys[i], text.data, text.len);
	}
	shk_buf_fini(&text);
	shk_arena_fini(&arena);
}

static void begin_kind(struct shk_json *json, const struct kind *kind)
{
	shk_json_object(json, NULL);
	shk_json_string(json, "apiVersion", kind->api_version);
	shk_json_string(json, "kind", kind->name);
}

/* --- Lease --- */

static int64_t count_at(const struct shk_value *object, const char *path)
{
	int64_t value = shk_value_int(shk_value_path(object, path), 0);

	if (value < 0)
		return 0;
	return value < INT32_MAX ? value : INT32_MAX - 1;
}

enum shk_status shk_lease_get(struct shk_lease_client *client, struct shk_lease *ret_lease,
			      struct shk_error *err)
{
	enum shk_status status =
	    send_request(client, &lease_kind, client->name, NULL, &client->object, err);
	const struct shk_value *object = client->object;
	const struct shk_value *annotations = shk_value_path(object, "metadata.annotations");
	const char *id = shk_value_string(shk_value_get(annotations, ID_ANNOTATION));

	if (status)
		return status;
	*ret_lease = (struct shk_lease){
	    .duration_ms = count_at(object, "spec.leaseDurationSeconds") * 1000,
	    .transitions = count_at(object, "spec.leaseTransitions"),
	    .is_degraded = shk_value_get(annotations, LEDGER_ANNOTATION) != NULL,
	};
	(void)snprintf(ret_lease->ledger_id, sizeof ret_lease->ledger_id, "%s", id ? id : "");
	(void)snprintf(ret_lease->holder, sizeof ret_lease->holder, "%s",
		       shk_value_string_at(object, "spec.holderIdentity"));
	(void)snprintf(ret_lease->renew_time, sizeof ret_lease->renew_time, "%s",
		       shk_value_string_at(object, "spec.renewTime"));
	return SHK_OK;
}

static void encode_lease(const struct shk_lease_client *client, const struct shk_lease *lease,
			 struct shk_buf *out)
{
	const struct shk_value *old = client->object;
	const char *acquired = shk_value_string_at(old, "spec.acquireTime");
	bool renews = strcmp(shk_value_string_at(old, "spec.holderIdentity"), lease->holder) == 0;
	struct shk_json json;

	shk_json_begin(&json, out);
	begin_kind(&json, &lease_kind);
	begin_copy(&json, "metadata", shk_value_get(old, "metadata"),
		   (const char *[]){"name", "annotations", "managedFields", NULL});
	shk_json_string(&json, "name", client->name);
	begin_copy(&json, "annotations", shk_value_path(old, "metadata.annotations"),
		   (const char *[]){LEDGER_ANNOTATION, ID_ANNOTATION, NULL});
	if (lease->ledger_id[0])
		shk_json_string(&json, ID_ANNOTATION, lease->ledger_id);
	if (lease->is_degraded)
		shk_json_string(&json, LEDGER_ANNOTATION, "unavailable");
	shk_json_object_end(&json);
	shk_json_object_end(&json);
	shk_json_object(&json, "spec");
	shk_json_string(&json, "holderIdentity", lease->holder);
	shk_json_int(&json, "leaseDurationSeconds", lease->duration_ms / 1000);
	shk_json_string(&json, "acquireTime", renews && *acquired ? acquired : lease->renew_time);
	shk_json_string(&json, "renewTime", lease->renew_time);
	shk_json_int(&json, "leaseTransitions", lease->transitions);
	shk_json_object_end(&json);
	shk_json_object_end(&json);
}

enum shk_status shk_lease_put(struct shk_lease_client *client, struct shk_lease *lease,
			      struct shk_error *err)
{
	int64_t now_us = shk_clock_wall_us();
	struct shk_buf body = {0};
	enum shk_status status;
	char seconds[32];

	(void)snprintf(lease->renew_time, sizeof lease->renew_time, "%.19s.%06dZ",
		       shk_time_print(now_us / 1000000, seconds, sizeof seconds),
		       (int)(now_us % 1000000));
	encode_lease(client, lease, &body);
	status = send_request(client, &lease_kind, client->name, body.data, &client->object, err);
	shk_buf_fini(&body);
	return status;
}

enum shk_status shk_lease_record_ledger(struct shk_lease_client *client, const char *id,
					struct shk_error *err)
{
	struct shk_buf body = {0};
	struct shk_json json;
	enum shk_status status;

	/* An update also creates a Lease, and only then can RBAC limit the creation to one name. */
	if (!client->object &&
	    shk_value_parse(shk_sv(EMPTY_LEASE), &shk_scan_document, &client->object, err))
		return err->status;

	const struct shk_value *old = client->object;

	shk_json_begin(&json, &body);
	begin_copy(&json, NULL, old, (const char *[]){"metadata", NULL});
	begin_copy(&json, "metadata", shk_value_get(old, "metadata"),
		   (const char *[]){"name", "annotations", "managedFields", NULL});
	shk_json_string(&json, "name", client->name);
	begin_copy(&json, "annotations", shk_value_path(old, "metadata.annotations"),
		   (const char *[]){ID_ANNOTATION, NULL});
	shk_json_string(&json, ID_ANNOTATION, id);
	shk_json_object_end(&json);
	shk_json_object_end(&json);
	shk_json_object_end(&json);
	status = send_request(client, &lease_kind, client->name, body.data, &client->object, err);
	shk_buf_fini(&body);
	return status;
}

enum shk_status shk_lease_check_ledger(const char *lease, const char *recorded, const char *found,
				       struct shk_error *err)
{
	int slash = (int)strcspn(lease, "/");

	if (!recorded[0] || strcmp(recorded, found) == 0)
		return SHK_OK;
	return shk_error_set(err, found[0] ? SHK_E_CONFLICT : SHK_E_NOT_FOUND,
			     "found %s%s, but the Lease records ledger %s; restore it, or %s with: "
			     "kubectl -n %.*s annotate lease %s " ID_ANNOTATION "-",
			     found[0] ? "ledger " : "no ledger", found, recorded,
			     found[0] ? "accept this one" : "start with an empty one", slash, lease,
			     lease + slash + 1);
}

/* --- EndpointSlice --- */

static void put_slice_metadata(struct shk_json *json, const struct shk_lease_client *client,
			       const char *service, const struct shk_value *old)
{
	begin_copy(json, "metadata", shk_value_get(old, "metadata"),
		   (const char *[]){"name", "labels", "ownerReferences", "managedFields", NULL});
	shk_json_string(json, "name", service);
	begin_copy(json, "labels", shk_value_path(old, "metadata.labels"),
		   (const char *[]){SERVICE_LABEL, MANAGER_LABEL, NULL});
	shk_json_string(json, SERVICE_LABEL, service);
	shk_json_string(json, MANAGER_LABEL, "shikiri.dev");
	shk_json_object_end(json);
	SHK_JSON_TEMPLATE(json, "ownerReferences", "[{'apiVersion':?,'kind':?,'name':?,'uid':?}]",
			  lease_kind.api_version, lease_kind.name, client->name,
			  shk_value_string_at(client->object, "metadata.uid"));
	shk_json_object_end(json);
}

static void put_port(struct shk_json *json, const char *name, uint16_t port)
{
	shk_json_object(json, NULL);
	shk_json_string(json, "name", name);
	shk_json_string(json, "protocol", "TCP");
	shk_json_int(json, "port", port);
	shk_json_object_end(json);
}

static void encode_slice(const struct shk_lease_client *client, const struct shk_endpoint *endpoint,
			 const struct shk_value *old, struct shk_buf *out)
{
	struct shk_json json;

	shk_json_begin(&json, out);
	begin_kind(&json, &slice_kind);
	put_slice_metadata(&json, client, endpoint->service, old);
	shk_json_string(&json, "addressType", strchr(endpoint->address, ':') ? "IPv6" : "IPv4");
	SHK_JSON_TEMPLATE(&json, "endpoints",
			  "[{'addresses':[?],'conditions':{'ready':true},"
			  "'targetRef':{'kind':'Pod','namespace':?,'name':?}}]",
			  endpoint->address, client->namespace_, endpoint->pod);
	shk_json_array(&json, "ports");
	put_port(&json, "extender", endpoint->extender_port);
	put_port(&json, "admin", endpoint->admin_port);
	shk_json_array_end(&json);
	shk_json_object_end(&json);
}

/* paths ends with NULL. */
static const char *print_fields(const struct shk_value *slice, const char *const *paths,
				struct shk_buf *out)
{
	for (; *paths; paths++) {
		if (shk_value_path(slice, *paths))
			shk_value_print(shk_value_path(slice, *paths), out);
		shk_buf_putc(out, '\n');
	}
	return out->data;
}

static bool has_fields(const struct shk_value *slice, const char *wanted_text,
		       const char *const *paths)
{
	struct shk_value *wanted = NULL;
	struct shk_buf a = {0};
	struct shk_buf b = {0};
	struct shk_error unused;
	bool is_same =
	    !shk_value_parse(shk_sv(wanted_text), &shk_scan_document, &wanted, &unused) &&
	    strcmp(print_fields(slice, paths, &a), print_fields(wanted, paths, &b)) == 0;

	shk_value_free(wanted);
	shk_buf_fini(&a);
	shk_buf_fini(&b);
	return is_same;
}

enum shk_status shk_lease_publish(const struct shk_lease_client *client, struct shk_kube *kube,
				  const struct shk_endpoint *endpoint, struct shk_error *err)
{
	static const char *const managed[] = {"metadata.labels", "metadata.ownerReferences",
					      "endpoints", "ports", NULL};
	struct shk_value *slice = NULL;
	struct shk_buf body = {0};
	enum shk_status status =
	    send_request(client, &slice_kind, endpoint->service, NULL, &slice, err);

	if (status == SHK_OK || status == SHK_E_NOT_FOUND) {
		encode_slice(client, endpoint, slice, &body);
		if (!has_fields(slice, body.data, managed) && shk_leader_is_elected(kube))
			status = send_request(client, &slice_kind, endpoint->service, body.data,
					      &slice, err);
	}
	shk_value_free(slice);
	shk_buf_fini(&body);
	return status;
}

enum shk_status shk_lease_withdraw(const struct shk_lease_client *client,
				   const struct shk_endpoint *endpoint, struct shk_error *err)
{
	struct shk_value *slice = NULL;
	struct shk_buf body = {0};
	struct shk_json json;
	enum shk_status status =
	    send_request(client, &slice_kind, endpoint->service, NULL, &slice, err);

	encode_slice(client, endpoint, slice, &body);
	if (!status && has_fields(slice, body.data, (const char *[]){"endpoints", "ports", NULL})) {
		shk_buf_clear(&body);
		shk_json_begin(&json, &body);
		begin_copy(&json, NULL, slice, (const char *[]){"endpoints", NULL});
		shk_json_raw(&json, "endpoints", "[]", 2);
		shk_json_object_end(&json);
		status =
		    send_request(client, &slice_kind, endpoint->service, body.data, &slice, err);
	}
	shk_value_free(slice);
	shk_buf_fini(&body);
	/* It is gone, or a successor has written it. */
	return status == SHK_E_NOT_FOUND || status == SHK_E_CONFLICT ? SHK_OK : status;
}
