#include "parameters.h"

#include <string.h>

#include "handlers.h"

#define STRING  "{\"type\":\"string\"}"
#define BOOLEAN "{\"type\":\"boolean\"}"

/* The first row that matches a parameter describes it. */
static const struct parameter {
	const char *name;    /* That of a path parameter is in braces. */
	shk_handler handler; /* If set, the row is for only this handler. */
	const char *schema;  /* NULL stands for any string. */
	const char *text;
} parameters[] = {
    {.name = "{band}", .text = "The name of the PriorityBand."},
    {.name = "{decision}", .text = "The decision's `id`."},
    {.name = "{domain}", .text = "The name of the TrustDomain."},
    {.name = "{facts}", .text = "The name of the NodeFacts document."},
    {.name = "{file}", .text = "The name of the file, such as `app.js`."},
    {.name = "{grant}", .text = "The name of the Grant."},
    {.name = "{id}", .text = "The `id` that was returned with the link."},
    {.name = "{name}", .text = "The name of the pod."},
    {.name = "{namespace}", .text = "The name of the namespace."},
    {.name = "{node}", .text = "The name of the node."},
    {.name = "{pool}", .text = "The name of the document."},
    {.name = "{tenant}", .text = "The name of the tenant."},
    {.name = "{uid}", .text = "The UID of the pod."},

    {.name = "after",
     .handler = shk_handle_events,
     .text = "Resumes after the event with this ID."},
    {.name = "after",
     .text = "Covers only the nodes that changed since the event with this ID. If the response has "
	     "no `metadata.nodes`, it covers all nodes."},
    {.name = "by",
     .text = "Groups the rows by a comma-separated list of tenant, subtenant, namespace, model, "
	     "profile, class, nodePool, workload, pod and day. The default is tenant."},
    {.name = "code", .text = "Selects the decisions with this reason code."},
    {.name = "continue", .text = "The `metadata.continue` of the previous page."},
    {.name = "dryRun",
     .schema = "{\"type\":\"string\",\"enum\":[\"All\"]}",
     .text = "Previews the request, and changes nothing."},
    {.name = "from",
     .text = "The start of the period, as a date in UTC or an RFC 3339 time. The default is the "
	     "start of the month in which the period ends."},
    {.name = "labelSelector", .text = "Selects by labels, in the syntax of Kubernetes."},
    {.name = "limit",
     .schema = "{\"type\":\"integer\",\"minimum\":1,\"maximum\":1000}",
     .text = "The most items on one page. A page may have fewer, so follow `metadata.continue` "
	     "until it is empty."},
    {.name = "namespace",
     .handler = shk_handle_dry_runs,
     .text = "The namespace of the manifests that name none."},
    {.name = "namespace", .text = "Selects only this namespace."},
    {.name = "node", .text = "Selects only the pods on this node."},
    {.name = "pending",
     .schema = BOOLEAN,
     .text = "If true, selects the workloads that have a Pending pod."},
    {.name = "pod", .text = "Selects one pod, by `namespace/name` or by UID."},
    {.name = "prune",
     .schema = BOOLEAN,
     .text = "If true, deletes the documents that are not in the body, unless a custom resource "
	     "owns them."},
    {.name = "reason", .text = "Why you make this change, for the audit log."},
    {.name = "recent",
     .schema = BOOLEAN,
     .text = "If true, checks only what `shikirictl doctor` does."},
    {.name = "since", .text = "Omits the entries before this date in UTC or RFC 3339 time."},
    {.name = "state",
     .handler = shk_handle_workloads,
     .text = "Selects one state: Pending, Running or Ended."},
    {.name = "state",
     .handler = shk_handle_allocations,
     .text = "Selects one state: reserved, unknown, bound or foreign."},
    {.name = "stuck", .text = "Selects the stuck pods with this cause: overdue or nodeNotReady."},
    {.name = "tenant", .text = "Selects only this tenant."},
    {.name = "to",
     .text = "The end of the period, as an RFC 3339 time, or a date in UTC that the period "
	     "excludes. The default is now."},
    {.name = "unchangedSince",
     .text = "The highest `resourceVersion` that you have read. The status is 409 if a document "
	     "in the body is newer or absent. A Grant may be absent, but no Grant of its tenant "
	     "and unit may be newer."},
    {.name = "user", .text = "Selects only this user's changes."},
    {.name = "verbose", .text = "With any value, lists the checks even if all pass."},

    {.name = "If-Match",
     .text = "The `ETag` of the version to change, or `*` for any version. If the object exists, a "
	     "missing header returns 428, and a stale one 412."},
    {.name = "If-None-Match",
     .handler = shk_handle_page_file,
     .text = "The `ETag` of a cached copy. The status is 304 if it is current."},
    {.name = "If-None-Match",
     .text = "With `*`, only creates, and returns 412 if the document exists."},
    {.name = "Last-Event-ID",
     .text = "Resumes after the event with this ID, and overrides `after`."},
};

/* A parameter without a row gets no text, which the unit test reports. */
static struct parameter find_parameter(shk_handler handler, struct shk_sv name)
{
	for (size_t i = 0; i < sizeof parameters / sizeof parameters[0]; i++) {
		if (shk_sv_is(name, parameters[i].name) &&
		    (!parameters[i].handler || parameters[i].handler == handler))
			return parameters[i];
	}
	return (struct parameter){0};
}

static void put_parameter(const struct shk_operation *operation, const char *in, struct shk_sv key,
			  struct shk_json *json)
{
	const struct parameter parameter = find_parameter(operation->handler, key);
	const char *schema = parameter.schema ? parameter.schema : STRING;
	bool is_in_path = key.data[0] == '{';
	struct shk_buf name = {0};

	if (is_in_path)
		key = (struct shk_sv){key.data + 1, key.len - 2};
	shk_buf_add(&name, key.data, key.len);
	shk_json_object(json, NULL);
	shk_json_string(json, "name", name.data);
	shk_json_string(json, "in", in);
	shk_json_string(json, "description", parameter.text);
	shk_json_bool(json, "required",
		      is_in_path || shk_str_equals(name.data, operation->required));
	shk_json_raw(json, "schema", schema, strlen(schema));
	shk_json_object_end(json);
	shk_buf_fini(&name);
}

static void put_list(const struct shk_operation *operation, const char *in, const char *names,
		     struct shk_json *json)
{
	for (const char *at = names ? names : ""; *at;) {
		size_t len = strcspn(at, "|");

		put_parameter(operation, in, (struct shk_sv){at, len}, json);
		at += len + (at[len] == '|');
	}
}

void shk_parameters_write(const struct shk_route *route, const struct shk_operation *operation,
			  struct shk_json *json)
{
	shk_json_array(json, "parameters");
	for (const char *at = strchr(route->pattern, '{'); at; at = strchr(at + 1, '{'))
		put_parameter(operation, "path", (struct shk_sv){at, strcspn(at, "}") + 1}, json);
	put_list(operation, "query", route->query, json);
	put_list(operation, "header", operation->headers, json);
	shk_json_array_end(json);
}
