/* The document against the table that it is written from. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <ctype.h>
#include <string.h>

#include "openapi.h"
#include "router.h"
#include "shikiri/wire/value.h"

static const struct shk_scan_limits limits = {
    .max_bytes = (size_t)1 << 20,
    .max_depth = 64,
    .max_depth_unread = 64,
    .max_tokens = (size_t)1 << 20,
};

static struct shk_value *read_document(bool has_snapshot)
{
	struct shk_buf text = {0};
	struct shk_value *document;
	struct shk_error err;

	shk_openapi_write(has_snapshot, &text);
	if (shk_value_parse((struct shk_sv){text.data, text.len}, &limits, &document, &err))
		fail_msg("%s: %s", err.pointer, err.text);
	shk_buf_fini(&text);
	return document;
}

static size_t count_words(const char *list)
{
	size_t n = list && *list;

	for (const char *at = list ? list : ""; *at; at++)
		n += *at == '|';
	return n;
}

static size_t count_names(const char *pattern)
{
	size_t n = 0;

	for (const char *at = pattern; *at; at++)
		n += *at == '{';
	return n;
}

/* A schema that answers name but that isn't there would make the document useless. */
static void expect_schema(const struct shk_value *document, const struct shk_route *route)
{
	const struct shk_value *schemas = shk_value_path(document, "components.schemas");

	if (route->schema && !shk_value_get(schemas, route->schema))
		fail_msg("no schema %s for %s", route->schema, route->pattern);
}

static void expect_text(const struct shk_value *object, const char *path,
			const struct shk_route *route)
{
	const char *text = shk_value_string(shk_value_path(object, path));

	if (!text || !*text)
		fail_msg("%s %s lacks a %s", route->method, route->pattern, path);
}

static void expect_parameters(const struct shk_value *parameters, const struct shk_route *route)
{
	size_t n_in_url = 0;

	for (size_t i = 0; i < shk_value_size(parameters); i++) {
		const struct shk_value *parameter = shk_value_at(parameters, i);

		expect_text(parameter, "description", route);
		n_in_url +=
		    !shk_str_equals(shk_value_string(shk_value_get(parameter, "in")), "header");
	}
	assert_int_equal(n_in_url, count_names(route->pattern) + count_words(route->query));
}

static void expect_operation(const struct shk_value *document, const struct shk_route *route)
{
	const struct shk_value *path =
	    shk_value_get(shk_value_get(document, "paths"), route->pattern);
	const struct shk_value *operation;
	char method[8] = "";

	for (size_t i = 0; route->method[i]; i++)
		method[i] = (char)tolower(route->method[i]);
	operation = shk_value_get(path, method);
	if (!operation)
		fail_msg("%s %s has no row in operations.c", route->method, route->pattern);
	if (shk_value_size(shk_value_get(operation, "responses")) < 2)
		fail_msg("%s %s has no status", route->method, route->pattern);
	expect_text(operation, "operationId", route);
	expect_text(operation, "summary", route);
	expect_parameters(shk_value_get(operation, "parameters"), route);
	if (route->body != SHK_BODY_NONE)
		expect_text(operation, "requestBody.description", route);
	assert_int_equal(shk_value_get(operation, "requestBody") != NULL,
			 route->body != SHK_BODY_NONE);
}

static size_t count_operations(const struct shk_value *document)
{
	const struct shk_value *paths = shk_value_get(document, "paths");
	struct shk_arena arena = {0};
	const char *const *keys;
	size_t n_paths = shk_value_keys(paths, &arena, &keys);
	size_t n = 0;

	for (size_t i = 0; i < n_paths; i++)
		n += shk_value_size(shk_value_get(paths, keys[i]));
	shk_arena_fini(&arena);
	return n;
}

static void every_route_is_told_once(void **)
{
	for (int has_snapshot = 0; has_snapshot <= 1; has_snapshot++) {
		struct shk_value *document = read_document(has_snapshot);
		size_t n = 0;

		for (size_t i = 0; i < shk_n_routes; i++) {
			if (shk_routes[i].listener != SHK_LISTENER_ADMIN ||
			    (shk_routes[i].snapshot_only && !has_snapshot))
				continue;
			expect_operation(document, &shk_routes[i]);
			expect_schema(document, &shk_routes[i]);
			n++;
		}
		assert_int_equal(count_operations(document), n);
		shk_value_free(document);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(every_route_is_told_once)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
