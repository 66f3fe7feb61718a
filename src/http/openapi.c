#include "openapi.h"

#include <stdio.h>
#include <string.h>

#include <microhttpd.h>

#include "handlers.h"
#include "operations.h"
#include "parameters.h"
#include "router.h"
#include "shikiri/base/version.h"
#include "shikiri/wire/json.h"

#define SCHEMAS "#/components/schemas/"
#define BEARER  "bearerToken"

/* "#/components/schemas/" and the name, as the only member of an object. */
static void put_ref(struct shk_json *json, const char *key, const char *name, const char *suffix)
{
	struct shk_buf ref = {0};

	shk_buf_printf(&ref, SCHEMAS "%s%s", name, suffix);
	SHK_JSON_TEMPLATE(json, key, "{'$ref':?}", ref.data);
	shk_buf_fini(&ref);
}

/* --- bodies --------------------------------------------------------------------------------- */

static const char *const media_types[][2] = {
    [SHK_BODY_NONE] = {NULL},
    [SHK_BODY_VERB] = {"application/json"},
    [SHK_BODY_JSON] = {"application/json"},
    [SHK_BODY_DOCUMENT] = {"application/json", "application/yaml"},
    [SHK_BODY_PATCH] = {"application/merge-patch+json"},
};

/* What a document has to say for itself; the path says the rest. */
static void put_body_schema(const struct shk_route *route, struct shk_json *json)
{
	shk_json_object(json, "schema");
	shk_json_string(json, "type", "object");
	if (route->schema && route->body == SHK_BODY_DOCUMENT) {
		shk_json_object(json, "properties");
		put_ref(json, "metadata", "Metadata", "");
		put_ref(json, "spec", route->schema, "Spec");
		shk_json_object_end(json);
		SHK_JSON_TEMPLATE(json, "required", "[?]", "spec");
	} else {
		/* Without this, generators take the object to be empty. */
		shk_json_bool(json, "additionalProperties", true);
	}
	shk_json_object_end(json);
}

static void put_body(const struct shk_route *route, const struct shk_operation *operation,
		     struct shk_json *json)
{
	const char *const *types = media_types[route->body];

	if (!types[0])
		return;
	shk_json_object(json, "requestBody");
	shk_json_string(json, "description", operation->body);
	shk_json_bool(json, "required", !operation->is_body_optional);
	shk_json_object(json, "content");
	for (size_t i = 0; i < 2 && types[i]; i++) {
		shk_json_object(json, types[i]);
		put_body_schema(route, json);
		if (operation->example)
			shk_json_raw(json, "example", operation->example,
				     strlen(operation->example));
		shk_json_object_end(json);
	}
	shk_json_object_end(json);
	shk_json_object_end(json);
}

/* --- answers -------------------------------------------------------------------------------- */

static void put_list_schema(const char *item, struct shk_json *json)
{
	shk_json_object(json, "schema");
	shk_json_string(json, "type", "object");
	shk_json_object(json, "properties");
	shk_json_object(json, "items");
	shk_json_string(json, "type", "array");
	put_ref(json, "items", item, "");
	shk_json_object_end(json);
	put_ref(json, "metadata", "ListMetadata", "");
	shk_json_object_end(json);
	shk_json_object_end(json);
}

static void put_content(const struct shk_route *route, const struct shk_operation *operation,
			struct shk_json *json)
{
	shk_json_object(json, "content");
	for (size_t i = 0; i < 2 && operation->media_types[i]; i++) {
		shk_json_object(json, operation->media_types[i]);
		if (shk_route_knows(route, "continue"))
			put_list_schema(operation->schema, json);
		else
			put_ref(json, "schema", operation->schema, "");
		shk_json_object_end(json);
	}
	shk_json_object_end(json);
}

static void put_response(const struct shk_route *route, const struct shk_operation *operation,
			 unsigned status, struct shk_json *json)
{
	char key[12];

	(void)snprintf(key, sizeof key, "%u", status);
	shk_json_object(json, key);
	shk_json_string(json, "description", MHD_get_reason_phrase_for(status));
	if (operation->has_etag)
		SHK_JSON_TEMPLATE(json, "headers",
				  "{'ETag':{'description':?,'schema':{'type':'string'}}}",
				  "The version, for If-Match or If-None-Match.");
	if (operation->media_types[0] && status != MHD_HTTP_NOT_MODIFIED)
		put_content(route, operation, json);
	shk_json_object_end(json);
}

static void put_answers(const struct shk_route *route, const struct shk_operation *operation,
			struct shk_json *json)
{
	shk_json_object(json, "responses");
	for (size_t i = 0; i < 2 && operation->statuses[i]; i++)
		put_response(route, operation, operation->statuses[i], json);
	SHK_JSON_TEMPLATE(json, "default", "{'description':?,'content':{?:{'schema':{'$ref':?}}}}",
			  "An error, as problem details", SHK_PROBLEM_TYPE, SCHEMAS "Problem");
	shk_json_object_end(json);
}

/* --- routes --------------------------------------------------------------------------------- */

static void put_security(const struct shk_route *route, struct shk_json *json)
{
	shk_json_array(json, "security");
	if (route->auth != SHK_AUTH_OPEN && route->auth != SHK_AUTH_VISITOR)
		SHK_JSON_TEMPLATE(json, NULL, "{?:[]}", BEARER);
	shk_json_array_end(json);
}

static void put_operation(const struct shk_route *route, const struct shk_operation *operation,
			  struct shk_json *json)
{
	char method[8] = "";

	for (size_t i = 0; i + 1 < sizeof method && route->method[i]; i++)
		method[i] = (char)(route->method[i] | 0x20);
	shk_json_object(json, method);
	shk_json_string(json, "operationId", operation->id);
	shk_json_string(json, "summary", operation->summary);
	SHK_JSON_TEMPLATE(json, "tags", "[?]", shk_tags[operation->tag].name);
	put_security(route, json);
	shk_parameters_write(route, operation, json);
	put_body(route, operation, json);
	put_answers(route, operation, json);
	shk_json_object_end(json);
}

/* Methods of one path stand together here, wherever they stand in the table. */
static void put_path(const char *pattern, const struct shk_operation **unwritten,
		     struct shk_json *json)
{
	shk_json_object(json, pattern);
	for (size_t i = 0; i < shk_n_routes; i++) {
		if (!unwritten[i] || strcmp(shk_routes[i].pattern, pattern) != 0)
			continue;
		put_operation(&shk_routes[i], unwritten[i], json);
		unwritten[i] = NULL;
	}
	shk_json_object_end(json);
}

static void put_paths(bool has_snapshot, struct shk_json *json)
{
	struct shk_arena arena = {0};
	const struct shk_operation **unwritten =
	    SHK_NEW_ARRAY(&arena, shk_n_routes, const struct shk_operation *);

	for (size_t i = 0; i < shk_n_routes; i++) {
		bool is_served = has_snapshot || !shk_routes[i].snapshot_only;

		unwritten[i] = is_served ? shk_operation_find(&shk_routes[i], &arena) : NULL;
	}
	shk_json_object(json, "paths");
	for (enum shk_tag tag = 0; tag < SHK_TAG_COUNT; tag++) {
		for (size_t i = 0; i < shk_n_routes; i++) {
			if (unwritten[i] && unwritten[i]->tag == tag)
				put_path(shk_routes[i].pattern, unwritten, json);
		}
	}
	shk_json_object_end(json);
	shk_arena_fini(&arena);
}

static void put_tags(struct shk_json *json)
{
	shk_json_array(json, "tags");
	for (size_t i = 0; i < SHK_TAG_COUNT; i++)
		SHK_JSON_TEMPLATE(json, NULL, "{'name':?,'description':?}", shk_tags[i].name,
				  shk_tags[i].description);
	shk_json_array_end(json);
}

void shk_openapi_write(bool has_snapshot, struct shk_buf *out)
{
	static const char about[] =
	    "The admin API of shikiri, a kube-scheduler extender that shares GPUs between tenants. "
	    "Later releases may add fields, verdicts and codes.";
	static const char token[] = "A Kubernetes token, or one of --token-file. It is not needed "
				    "with an accepted client certificate, or with --auth none.";
	struct shk_json json;

	shk_json_begin(&json, out);
	shk_json_object(&json, NULL);
	shk_json_string(&json, "openapi", "3.1.0");
	SHK_JSON_TEMPLATE(&json, "info", "{'title':'shikiri','version':?,'description':?}",
			  shk_version, about);
	SHK_JSON_TEMPLATE(&json, "servers", "[{'url':?}]", "/");
	put_tags(&json);
	put_paths(has_snapshot, &json);
	shk_json_object(&json, "components");
	SHK_JSON_TEMPLATE(&json, "securitySchemes",
			  "{?:{'type':'http','scheme':'bearer','description':?}}", BEARER, token);
	shk_json_raw(&json, "schemas", shk_schemas, strlen(shk_schemas));
	shk_json_object_end(&json);
	shk_json_object_end(&json);
}

void shk_handle_openapi(struct shk_exchange *x)
{
	shk_openapi_write(shk_service_is_snapshot(x->service), shk_reply_json(x, 200));
}
