#include "openapi.h"

#include <stdio.h>
#include <string.h>

#include <microhttpd.h>

#include "handlers.h"
#include "responses.h"
#include "router.h"
#include "shikiri/base/version.h"
#include "shikiri/wire/json.h"

#define SCHEMAS "#/components/schemas/"

/* "#/components/schemas/" and the name, as the only member of an object. */
static void put_ref(struct shk_json *json, const char *key, const char *name, const char *suffix)
{
	struct shk_buf ref = {0};

	shk_buf_printf(&ref, SCHEMAS "%s%s", name, suffix);
	SHK_JSON_TEMPLATE(json, key, "{'$ref':?}", ref.data);
	shk_buf_fini(&ref);
}

/* --- parameters ----------------------------------------------------------------------------- */

/* Those that aren't any text. */
static const struct parameter {
	const char *name;
	const char *schema;
} parameters[] = {
    {"dryRun", "{\"enum\":[\"All\"]}"},
    {"limit", "{\"type\":\"integer\",\"minimum\":1,\"maximum\":1000}"},
    {"recent", "{\"type\":\"boolean\"}"},
    {"pending", "{\"type\":\"boolean\"}"},
    {"prune", "{\"type\":\"boolean\"}"},
};

static const char *schema_of(const char *name)
{
	for (size_t i = 0; i < sizeof parameters / sizeof parameters[0]; i++) {
		if (strcmp(parameters[i].name, name) == 0)
			return parameters[i].schema;
	}
	return "{\"type\":\"string\"}";
}

static void put_parameter(struct shk_json *json, const char *in, const char *name, size_t len)
{
	struct shk_buf text = {0};
	const char *schema;

	shk_buf_add(&text, name, len);
	schema = schema_of(text.data);
	shk_json_object(json, NULL);
	shk_json_string(json, "name", text.data);
	shk_json_string(json, "in", in);
	shk_json_bool(json, "required", strcmp(in, "path") == 0);
	shk_json_raw(json, "schema", schema, strlen(schema));
	shk_json_object_end(json);
	shk_buf_fini(&text);
}

/* An edit of what is there. */
static bool has_version(const struct shk_route *route)
{
	return route->schema && strcmp(route->method, "GET") != 0 &&
	       strcmp(route->method, "POST") != 0;
}

static void put_parameters(const struct shk_route *route, struct shk_json *json)
{
	shk_json_array(json, "parameters");
	for (const char *at = strchr(route->pattern, '{'); at; at = strchr(at + 1, '{'))
		put_parameter(json, "path", at + 1, strcspn(at + 1, "}"));
	for (const char *at = route->query ? route->query : ""; *at;) {
		size_t len = strcspn(at, "|");

		put_parameter(json, "query", at, len);
		at += len + (at[len] == '|');
	}
	if (has_version(route))
		put_parameter(json, "header", "If-Match", strlen("If-Match"));
	shk_json_array_end(json);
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
	}
	shk_json_object_end(json);
}

static void put_body(const struct shk_route *route, struct shk_json *json)
{
	const char *const *types = media_types[route->body];

	if (!types[0])
		return;
	shk_json_object(json, "requestBody");
	shk_json_bool(json, "required", true);
	shk_json_object(json, "content");
	for (size_t i = 0; i < 2 && types[i]; i++) {
		shk_json_object(json, types[i]);
		put_body_schema(route, json);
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

static void put_content(const struct shk_route *route, const struct shk_response *response,
			struct shk_json *json)
{
	const char *schema = response->schema ? response->schema : route->schema;

	shk_json_object(json, "content");
	for (size_t i = 0; i < 2 && response->media_types[i]; i++) {
		shk_json_object(json, response->media_types[i]);
		if (shk_route_knows(route, "continue"))
			put_list_schema(schema, json);
		else
			put_ref(json, "schema", schema, "");
		shk_json_object_end(json);
	}
	shk_json_object_end(json);
}

static void put_response(const struct shk_route *route, const struct shk_response *response,
			 struct shk_json *json)
{
	char status[12];

	(void)snprintf(status, sizeof status, "%u", response->status);
	shk_json_object(json, status);
	shk_json_string(json, "description", MHD_get_reason_phrase_for(response->status));
	if (response->media_types[0])
		put_content(route, response, json);
	shk_json_object_end(json);
}

static void put_answers(const struct shk_route *route, struct shk_json *json)
{
	shk_json_object(json, "responses");
	for (size_t i = 0; i < shk_n_responses; i++) {
		if (shk_responses[i].handler == route->handle)
			put_response(route, &shk_responses[i], json);
	}
	SHK_JSON_TEMPLATE(json, "default", "{'description':?,'content':{?:{'schema':{'$ref':?}}}}",
			  "An error, as problem details", SHK_PROBLEM_TYPE, SCHEMAS "Problem");
	shk_json_object_end(json);
}

/* --- routes --------------------------------------------------------------------------------- */

static void put_operation(const struct shk_route *route, struct shk_json *json)
{
	char method[8] = "";

	for (size_t i = 0; i + 1 < sizeof method && route->method[i]; i++)
		method[i] = (char)(route->method[i] | 0x20);
	shk_json_object(json, method);
	put_parameters(route, json);
	put_body(route, json);
	put_answers(route, json);
	shk_json_object_end(json);
}

/* Methods of one path stand together here, wherever they stand in the table. */
static void put_path(size_t first, struct shk_json *json)
{
	const char *pattern = shk_routes[first].pattern;

	for (size_t i = 0; i < first; i++) {
		if (strcmp(shk_routes[i].pattern, pattern) == 0)
			return;
	}
	shk_json_object(json, pattern);
	for (size_t i = first; i < shk_n_routes; i++) {
		if (strcmp(shk_routes[i].pattern, pattern) == 0)
			put_operation(&shk_routes[i], json);
	}
	shk_json_object_end(json);
}

void shk_openapi_write(bool has_snapshot, struct shk_buf *out)
{
	struct shk_json json;

	shk_json_begin(&json, out);
	shk_json_object(&json, NULL);
	shk_json_string(&json, "openapi", "3.1.0");
	SHK_JSON_TEMPLATE(&json, "info", "{'title':'shikiri','version':?}", shk_version);
	shk_json_object(&json, "paths");
	for (size_t i = 0; i < shk_n_routes; i++) {
		if (shk_routes[i].listener == SHK_LISTENER_ADMIN &&
		    (has_snapshot || !shk_routes[i].snapshot_only))
			put_path(i, &json);
	}
	shk_json_object_end(&json);
	shk_json_object(&json, "components");
	shk_json_raw(&json, "schemas", shk_schemas, strlen(shk_schemas));
	shk_json_object_end(&json);
	shk_json_object_end(&json);
}

void shk_handle_openapi(struct shk_exchange *x)
{
	shk_openapi_write(shk_service_is_snapshot(x->service), shk_reply_json(x, 200));
}
