#include "request.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "shikiri/base/clock.h"
#include "shikiri/base/names.h"
#include "shikiri/base/units.h"
#include "shikiri/wire/json.h"

#define MAX_TEXT ((size_t)1000) /* an event's note may have 1,024 bytes */
#define MAX_WORD ((size_t)128)  /* reason, and the name of an instance */
#define MAX_STEM 200            /* of a name that the server completes */

/* --- copies -------------------------------------------------------------------------------- */

/* At most max bytes, and no torn character at the end. */
static const char *copy_text(struct shk_arena *arena, const char *text, size_t max)
{
	size_t len = text ? strlen(text) : 0;

	if (len > max) {
		len = max;
		while (len > 0 && ((unsigned char)text[len] & 0xC0) == 0x80)
			len--;
	}
	return text ? shk_arena_strndup(arena, text, len) : NULL;
}

static struct shk_labels copy_labels(struct shk_arena *arena, const struct shk_labels *labels)
{
	struct shk_pair *items = SHK_NEW_ARRAY(arena, labels->n, struct shk_pair);

	for (size_t i = 0; i < labels->n; i++) {
		items[i].key = shk_arena_strdup(arena, labels->items[i].key);
		items[i].value = shk_arena_strdup(arena, labels->items[i].value);
	}
	return (struct shk_labels){.items = items, .n = labels->n};
}

struct request *request_copy(const struct shk_kube_request *ask)
{
	struct request *request = calloc(1, sizeof *request);
	struct shk_arena *arena;

	if (!request)
		abort();
	arena = &request->arena;
	shk_arena_init(arena, 1024);
	request->queued_ms = shk_clock_boot_ms();
	request->ask = *ask;
	request->ask.namespace_ = shk_arena_strdup(arena, ask->namespace_);
	request->ask.name = shk_arena_strdup(arena, ask->name);
	request->ask.uid = shk_arena_strdup(arena, ask->uid);
	request->ask.resource_version = shk_arena_strdup(arena, ask->resource_version);
	request->ask.node = shk_arena_strdup(arena, ask->node);
	request->ask.annotations = copy_labels(arena, &ask->annotations);
	request->ask.reason = copy_text(arena, ask->reason, MAX_WORD);
	request->ask.message = copy_text(arena, ask->message, MAX_TEXT);
	request->ask.path = shk_arena_strdup(arena, ask->path);
	request->ask.text = shk_arena_strdup(arena, ask->text);
	request->ask.api_version = shk_arena_strdup(arena, ask->api_version);
	request->ask.kind = shk_arena_strdup(arena, ask->kind);
	return request;
}

void request_free(struct request *request)
{
	if (!request)
		return;
	shk_arena_fini(&request->arena);
	free(request);
}

/* --- what may be sent ---------------------------------------------------------------------- */

static bool is_version(const char *text)
{
	return !text || shk_name_is_uid(shk_sv(text));
}

static bool has_reason(const struct shk_kube_request *ask)
{
	return ask->reason && ask->reason[0] && ask->message;
}

static const char *pod_fault(const struct shk_kube_request *ask)
{
	if (!shk_name_is_label(shk_sv(ask->namespace_)))
		return "not sent: invalid namespace name";
	if (!shk_name_is_subdomain(shk_sv(ask->name)))
		return "not sent: invalid pod name";
	return NULL;
}

static const char *version_fault(const struct shk_kube_request *ask)
{
	return ask->resource_version && is_version(ask->resource_version)
		   ? NULL
		   : "not sent: invalid resourceVersion";
}

static const char *nomination_fault(const struct shk_kube_request *ask)
{
	if (ask->verb == SHK_KUBE_NOMINATE && !shk_name_is_subdomain(shk_sv(ask->node)))
		return "not sent: invalid node name";
	return version_fault(ask);
}

const char *request_fault(const struct shk_kube_request *ask)
{
	const char *fault;
	bool is_known = ask->verb > SHK_KUBE_NOTHING && ask->verb <= SHK_KUBE_EVENT;

	if (!is_known)
		return "not sent: no such verb";
	if (ask->verb == SHK_KUBE_REVIEW || shk_kube_is_for_status(ask->verb))
		return ask->path && ask->text ? NULL : "not sent: it lacks a path and a body";
	fault = pod_fault(ask);
	if (fault || shk_kube_reads(ask->verb))
		return fault;
	if (ask->verb == SHK_KUBE_FREE_CLAIM || ask->verb == SHK_KUBE_FORGET_CLAIM)
		return version_fault(ask);
	if (!shk_name_is_uid(shk_sv(ask->uid)))
		return "not sent: the pod's uid is missing or invalid";
	if (ask->verb == SHK_KUBE_EVICT || ask->verb == SHK_KUBE_UNGATE)
		return NULL;
	if (shk_kube_is_nomination(ask->verb))
		return nomination_fault(ask);
	if (ask->verb != SHK_KUBE_BIND)
		return has_reason(ask) ? NULL : "not sent: it lacks a reason and a message";
	if (!shk_name_is_subdomain(shk_sv(ask->node)))
		return "not sent: invalid node name";
	return is_version(ask->resource_version) ? NULL : "not sent: invalid pod resourceVersion";
}

/* --- over the wire ------------------------------------------------------------------------- */

/* Names were checked: none of their characters means anything in a URL. */
static const char *pod_path(const struct shk_kube_request *ask, const char *below,
			    struct shk_arena *arena)
{
	return shk_arena_printf(arena, "/api/v1/namespaces/%s/pods/%s%s", ask->namespace_,
				ask->name, below);
}

static void write_binding(const struct shk_kube_request *ask, struct shk_json *json)
{
	shk_json_object(json, NULL);
	shk_json_string(json, "apiVersion", "v1");
	shk_json_string(json, "kind", "Binding");
	shk_json_object(json, "metadata");
	shk_json_string(json, "name", ask->name);
	shk_json_string(json, "namespace", ask->namespace_);
	shk_json_string(json, "uid", ask->uid);
	if (ask->resource_version)
		shk_json_string(json, "resourceVersion", ask->resource_version);
	if (ask->annotations.n > 0) {
		shk_json_object(json, "annotations");
		for (size_t i = 0; i < ask->annotations.n; i++)
			shk_json_string(json, ask->annotations.items[i].key,
					ask->annotations.items[i].value);
		shk_json_object_end(json);
	}
	shk_json_object_end(json);
	SHK_JSON_TEMPLATE(json, "target", "{'apiVersion':'v1','kind':'Node','name':?}", ask->node);
	shk_json_object_end(json);
}

/* The uid is a precondition: a pod made anew under the name is left alone. */
static void write_eviction(const struct shk_kube_request *ask, struct shk_json *json)
{
	shk_json_object(json, NULL);
	shk_json_string(json, "apiVersion", "policy/v1");
	shk_json_string(json, "kind", "Eviction");
	SHK_JSON_TEMPLATE(json, "metadata", "{'name':?,'namespace':?}", ask->name, ask->namespace_);
	shk_json_object(json, "deleteOptions");
	SHK_JSON_TEMPLATE(json, "preconditions", "{'uid':?}", ask->uid);
	if (ask->is_dry_run)
		SHK_JSON_TEMPLATE(json, "dryRun", "[?]", "All");
	shk_json_object_end(json);
	shk_json_object_end(json);
}

/* Here it is one, too. */
static void write_touch(const struct shk_kube_request *ask, int64_t wall_s, struct shk_json *json)
{
	char now[32];

	SHK_JSON_TEMPLATE(json, NULL,
			  "{'metadata':{'uid':?},"
			  "'status':{'conditions':[{'type':'shikiri.dev/Nudged','status':'True',"
			  "'reason':?,'message':?,'lastTransitionTime':?}]}}",
			  ask->uid, ask->reason, ask->message,
			  shk_time_print(wall_s, now, sizeof now));
}

/* The version is a precondition, so that no nomination of kube-scheduler's is replaced. */
static void write_nomination(const struct shk_kube_request *ask, int64_t wall_s,
			     struct shk_json *json)
{
	char now[32];

	shk_json_object(json, NULL);
	SHK_JSON_TEMPLATE(json, "metadata", "{'uid':?,'resourceVersion':?}", ask->uid,
			  ask->resource_version);
	if (ask->verb == SHK_KUBE_NOMINATE)
		SHK_JSON_TEMPLATE(json, "status",
				  "{'nominatedNodeName':?,'conditions':[{'type':?,'status':'True',"
				  "'reason':'Turn','message':?,'lastTransitionTime':?}]}",
				  ask->node, SHK_NOMINATED, ask->node,
				  shk_time_print(wall_s, now, sizeof now));
	else if (ask->node)
		SHK_JSON_TEMPLATE(
		    json, "status",
		    "{'nominatedNodeName':null,'conditions':[{'$patch':'delete','type':?}]}",
		    SHK_NOMINATED);
	else
		SHK_JSON_TEMPLATE(json, "status", "{'conditions':[{'$patch':'delete','type':?}]}",
				  SHK_NOMINATED);
	shk_json_object_end(json);
}

/* Gates merge by name, so the pod's other gates stay. */
static void write_ungate(const struct shk_kube_request *ask, struct shk_json *json)
{
	SHK_JSON_TEMPLATE(json, NULL,
			  "{'metadata':{'uid':?},"
			  "'spec':{'schedulingGates':[{'$patch':'delete','name':?}]}}",
			  ask->uid, SHK_QUOTA_GATE);
}

/* A MicroTime is a time whose fraction has to be there. */
static void write_micro_time(struct shk_json *json, const char *key, int64_t wall_s)
{
	char whole[32];
	char text[48];

	(void)shk_time_print(wall_s, whole, sizeof whole);
	(void)snprintf(text, sizeof text, "%.*s.000000Z", (int)strcspn(whole, "Z"), whole);
	shk_json_string(json, key, text);
}

static void write_regarding(const struct shk_kube_request *ask, struct shk_json *json)
{
	const char *core_kind = ask->is_about_node ? "Node" : "Pod";

	shk_json_object(json, "regarding");
	shk_json_string(json, "apiVersion", ask->kind ? ask->api_version : "v1");
	shk_json_string(json, "kind", ask->kind ? ask->kind : core_kind);
	if (!ask->is_about_node)
		shk_json_string(json, "namespace", ask->namespace_);
	shk_json_string(json, "name", ask->name);
	shk_json_string(json, "uid", ask->uid);
	shk_json_object_end(json);
}

static void write_event(const struct shk_kube_request *ask, const char *instance, int64_t wall_s,
			struct shk_arena *arena, struct shk_json *json)
{
	shk_json_object(json, NULL);
	shk_json_string(json, "apiVersion", "events.k8s.io/v1");
	shk_json_string(json, "kind", "Event");
	SHK_JSON_TEMPLATE(json, "metadata", "{'generateName':?,'namespace':?}",
			  shk_arena_printf(arena, "%.*s-", MAX_STEM, ask->name), ask->namespace_);
	write_micro_time(json, "eventTime", wall_s);
	shk_json_string(json, "reportingController", "shikiri.dev/extender");
	shk_json_string(json, "reportingInstance", copy_text(arena, instance, MAX_WORD));
	shk_json_string(json, "action", "Scheduling");
	shk_json_string(json, "reason", ask->reason);
	write_regarding(ask, json);
	shk_json_string(json, "note", ask->message);
	shk_json_string(json, "type", ask->warning ? "Warning" : "Normal");
	shk_json_object_end(json);
}

static const char *claim_path(const struct shk_kube_request *ask, const char *below,
			      struct shk_arena *arena)
{
	return shk_arena_printf(arena, "/apis/resource.k8s.io/v1/namespaces/%s/resourceclaims/%s%s",
				ask->namespace_, ask->name, below);
}

/* The version is a precondition: by now somebody may use what it was given. */
static void write_without(const struct shk_kube_request *ask, const char *key,
			  struct shk_json *json)
{
	SHK_JSON_TEMPLATE(json, NULL, "{'metadata':{'resourceVersion':?},'status':{?:null}}",
			  ask->resource_version, key);
}

/* The request brings its own path and body. */
static void build_verbatim(const struct shk_kube_request *ask, struct message *message)
{
	static const struct {
		const char *method;
		const char *content_type;
	} forms[] = {
	    [SHK_KUBE_REVIEW] = {"POST", "application/json"},
	    [SHK_KUBE_STATUS] = {"PATCH", "application/merge-patch+json"},
	    [SHK_KUBE_APPLY] = {"PATCH", "application/apply-patch+yaml"},
	    [SHK_KUBE_DELETE] = {"DELETE", "application/json"},
	};

	message->method = forms[ask->verb].method;
	message->path = ask->path;
	message->content_type = forms[ask->verb].content_type;
	shk_buf_puts(&message->body, ask->text);
}

void message_build(const struct shk_kube_request *ask, const char *instance, int64_t wall_s,
		   struct shk_arena *arena, struct message *ret_message)
{
	static const char json_type[] = "application/json";
	struct message message = {.method = "GET", .path = pod_path(ask, "", arena)};
	struct shk_json json;

	shk_json_begin(&json, &message.body);
	switch (ask->verb) {
	case SHK_KUBE_NOTHING:
	case SHK_KUBE_GET_POD:
	case SHK_KUBE_READ_POD:
		break;
	case SHK_KUBE_READ_CLAIM:
		message.path = claim_path(ask, "", arena);
		break;
	case SHK_KUBE_REVIEW:
	case SHK_KUBE_STATUS:
	case SHK_KUBE_APPLY:
	case SHK_KUBE_DELETE:
		build_verbatim(ask, &message);
		break;
	case SHK_KUBE_BIND:
		message = (struct message){"POST", pod_path(ask, "/binding", arena), json_type,
					   message.body};
		write_binding(ask, &json);
		break;
	case SHK_KUBE_EVICT:
		message = (struct message){"POST", pod_path(ask, "/eviction", arena), json_type,
					   message.body};
		write_eviction(ask, &json);
		break;
	case SHK_KUBE_UNGATE:
		message = (struct message){"PATCH", message.path,
					   "application/strategic-merge-patch+json", message.body};
		write_ungate(ask, &json);
		break;
	case SHK_KUBE_MARK_POD:
	case SHK_KUBE_TOUCH_POD:
	case SHK_KUBE_NOMINATE:
	case SHK_KUBE_WITHDRAW:
		message = (struct message){"PATCH", pod_path(ask, "/status", arena),
					   "application/strategic-merge-patch+json", message.body};
		if (shk_kube_is_nomination(ask->verb))
			write_nomination(ask, wall_s, &json);
		else
			write_touch(ask, wall_s, &json);
		break;
	case SHK_KUBE_FREE_CLAIM:
		message = (struct message){"PATCH", claim_path(ask, "/status", arena),
					   "application/merge-patch+json", message.body};
		write_without(ask, "allocation", &json);
		break;
	case SHK_KUBE_FORGET_CLAIM:
		message = (struct message){"PATCH", pod_path(ask, "/status", arena),
					   "application/merge-patch+json", message.body};
		write_without(ask, "extendedResourceClaimStatus", &json);
		break;
	case SHK_KUBE_EVENT:
		message = (struct message){"POST",
					   shk_arena_printf(arena,
							    "/apis/events.k8s.io/v1/namespaces/%s/"
							    "events",
							    ask->namespace_),
					   json_type, message.body};
		write_event(ask, instance, wall_s, arena, &json);
		break;
	}
	*ret_message = message;
}

void message_fini(struct message *message)
{
	shk_buf_fini(&message->body);
}
