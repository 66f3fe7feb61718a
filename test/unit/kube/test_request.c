#include "kube.h"

#include "queue.h"
#include "request.h"

static const struct shk_pair pairs[] = {{"shikiri.dev/allocation", "v1;\"1\""}};

static struct shk_kube_request bind_of(void)
{
	return (struct shk_kube_request){
	    .verb = SHK_KUBE_BIND,
	    .id = 7,
	    .namespace_ = "vision",
	    .name = "llm-0",
	    .uid = "u-1",
	    .resource_version = "42",
	    .node = "gpu-1",
	    .annotations = {.items = pairs, .n = 1},
	    .reason = "Freed",
	    .message = "a slot is free",
	    .deadline_ms = 100,
	};
}

static void check_message(const struct message *message, const char *method, const char *path,
			  const char *type, const char *body)
{
	assert_string_equal(message->method, method);
	assert_string_equal(message->path, path);
	if (!type) {
		assert_null(message->content_type);
		assert_int_equal(message->body.len, 0);
		return;
	}
	assert_string_equal(message->content_type, type);
	assert_string_equal(message->body.data, body);
}

static void test_binding(void **)
{
	struct shk_kube_request ask = bind_of();
	struct shk_arena arena = {0};
	struct message message;

	message_build(&ask, "", 0, &arena, &message);
	check_message(
	    &message, "POST", "/api/v1/namespaces/vision/pods/llm-0/binding", "application/json",
	    "{\"apiVersion\":\"v1\",\"kind\":\"Binding\",\"metadata\":{\"name\":\"llm-0\","
	    "\"namespace\":\"vision\",\"uid\":\"u-1\",\"resourceVersion\":\"42\","
	    "\"annotations\":{\"shikiri.dev/allocation\":\"v1;\\\"1\\\"\"}},"
	    "\"target\":{\"apiVersion\":\"v1\",\"kind\":\"Node\",\"name\":\"gpu-1\"}}");
	message_fini(&message);
	ask.resource_version = NULL;
	ask.annotations.n = 0;
	message_build(&ask, "", 0, &arena, &message);
	check_message(
	    &message, "POST", "/api/v1/namespaces/vision/pods/llm-0/binding", "application/json",
	    "{\"apiVersion\":\"v1\",\"kind\":\"Binding\",\"metadata\":{\"name\":\"llm-0\","
	    "\"namespace\":\"vision\",\"uid\":\"u-1\"},"
	    "\"target\":{\"apiVersion\":\"v1\",\"kind\":\"Node\",\"name\":\"gpu-1\"}}");
	message_fini(&message);
	shk_arena_fini(&arena);
}

static void test_get_and_touch(void **)
{
	struct shk_kube_request ask = bind_of();
	struct shk_arena arena = {0};
	struct message message;

	ask.verb = SHK_KUBE_GET_POD;
	message_build(&ask, "", 0, &arena, &message);
	check_message(&message, "GET", "/api/v1/namespaces/vision/pods/llm-0", NULL, NULL);
	message_fini(&message);
	ask.verb = SHK_KUBE_TOUCH_POD;
	message_build(&ask, "", 0, &arena, &message);
	check_message(&message, "PATCH", "/api/v1/namespaces/vision/pods/llm-0/status",
		      "application/strategic-merge-patch+json",
		      "{\"metadata\":{\"uid\":\"u-1\"},\"status\":{\"conditions\":[{\"type\":"
		      "\"shikiri.dev/"
		      "Nudged\",\"status\":\"True\",\"reason\":\"Freed\",\"message\":\"a slot is "
		      "free\",\"lastTransitionTime\":\"1970-01-01T00:00:00Z\"}]}}");
	message_fini(&message);
	shk_arena_fini(&arena);
}

/* Versions are preconditions, and nothing else is changed. */
static void test_claims(void **)
{
	static const struct {
		enum shk_kube_verb verb;
		const char *path;
		const char *body;
	} rows[] = {
	    {SHK_KUBE_FREE_CLAIM,
	     "/apis/resource.k8s.io/v1/namespaces/vision/resourceclaims/llm-0/status",
	     "{\"metadata\":{\"resourceVersion\":\"7\"},\"status\":{\"allocation\":null}}"},
	    {SHK_KUBE_FORGET_CLAIM, "/api/v1/namespaces/vision/pods/llm-0/status",
	     "{\"metadata\":{\"resourceVersion\":\"7\"},\"status\":{"
	     "\"extendedResourceClaimStatus\":null}}"},
	};
	struct shk_arena arena = {0};

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct shk_kube_request ask = bind_of();
		struct message message;

		ask.verb = rows[i].verb;
		ask.resource_version = "7";
		assert_null(request_fault(&ask));
		message_build(&ask, "", 0, &arena, &message);
		check_message(&message, "PATCH", rows[i].path, "application/merge-patch+json",
			      rows[i].body);
		message_fini(&message);
		ask.resource_version = NULL;
		assert_non_null(request_fault(&ask));
	}
	shk_arena_fini(&arena);
}

static void test_nominations(void **)
{
	static const struct {
		enum shk_kube_verb verb;
		const char *node;
		const char *status;
	} rows[] = {
	    {SHK_KUBE_NOMINATE, "n1",
	     "{\"nominatedNodeName\":\"n1\",\"conditions\":[{\"type\":\"shikiri.dev/Nominated\","
	     "\"status\":\"True\",\"reason\":\"Turn\",\"message\":\"n1\","
	     "\"lastTransitionTime\":\"1970-01-01T00:00:00Z\"}]}"},
	    {SHK_KUBE_WITHDRAW, "n1",
	     "{\"nominatedNodeName\":null,\"conditions\":[{\"$patch\":\"delete\","
	     "\"type\":\"shikiri.dev/Nominated\"}]}"},
	    {SHK_KUBE_WITHDRAW, NULL,
	     "{\"conditions\":[{\"$patch\":\"delete\",\"type\":\"shikiri.dev/Nominated\"}]}"},
	};
	struct shk_arena arena = {0};

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct shk_kube_request ask = bind_of();
		struct message message;

		ask.verb = rows[i].verb;
		ask.node = rows[i].node;
		ask.resource_version = "7";
		assert_null(request_fault(&ask));
		message_build(&ask, "", 0, &arena, &message);
		check_message(
		    &message, "PATCH", "/api/v1/namespaces/vision/pods/llm-0/status",
		    "application/strategic-merge-patch+json",
		    shk_arena_printf(
			&arena,
			"{\"metadata\":{\"uid\":\"%s\",\"resourceVersion\":\"7\"},\"status\":%s}",
			ask.uid, rows[i].status));
		message_fini(&message);
		ask.resource_version = NULL;
		assert_non_null(request_fault(&ask));
	}
	shk_arena_fini(&arena);
}

static void test_eviction(void **)
{
	struct shk_kube_request ask = bind_of();
	struct shk_arena arena = {0};
	struct message message;

	ask.verb = SHK_KUBE_EVICT;
	message_build(&ask, "", 0, &arena, &message);
	check_message(&message, "POST", "/api/v1/namespaces/vision/pods/llm-0/eviction",
		      "application/json",
		      "{\"apiVersion\":\"policy/v1\",\"kind\":\"Eviction\",\"metadata\":{"
		      "\"name\":\"llm-0\",\"namespace\":\"vision\"},\"deleteOptions\":{"
		      "\"preconditions\":{\"uid\":\"u-1\"}}}");
	message_fini(&message);
	ask.is_dry_run = true;
	message_build(&ask, "", 0, &arena, &message);
	assert_non_null(strstr(message.body.data, "{\"uid\":\"u-1\"},\"dryRun\":[\"All\"]}}"));
	message_fini(&message);
	shk_arena_fini(&arena);
}

static void test_reviews(void **)
{
	struct shk_kube_request ask = {.verb = SHK_KUBE_REVIEW, .path = "/apis/x", .text = "{}"};
	struct shk_arena arena = {0};
	struct message message;

	assert_null(request_fault(&ask));
	message_build(&ask, "", 0, &arena, &message);
	check_message(&message, "POST", "/apis/x", "application/json", "{}");
	message_fini(&message);
	ask.text = NULL;
	assert_non_null(request_fault(&ask));
	shk_arena_fini(&arena);
}

static void test_events(void **)
{
	struct shk_kube_request ask = bind_of();
	struct shk_arena arena = {0};
	struct message message;
	char name[254] = "";

	ask.verb = SHK_KUBE_EVENT;
	ask.warning = true;
	message_build(&ask, "host-1", 0, &arena, &message);
	check_message(&message, "POST", "/apis/events.k8s.io/v1/namespaces/vision/events",
		      "application/json",
		      "{\"apiVersion\":\"events.k8s.io/v1\",\"kind\":\"Event\",\"metadata\":{"
		      "\"generateName\":\"llm-0-\",\"namespace\":\"vision\"},"
		      "\"eventTime\":\"1970-01-01T00:00:00.000000Z\","
		      "\"reportingController\":\"shikiri.dev/extender\","
		      "\"reportingInstance\":\"host-1\",\"action\":\"Scheduling\","
		      "\"reason\":\"Freed\",\"regarding\":{\"apiVersion\":\"v1\",\"kind\":\"Pod\","
		      "\"namespace\":\"vision\",\"name\":\"llm-0\",\"uid\":\"u-1\"},"
		      "\"note\":\"a slot is free\",\"type\":\"Warning\"}");
	message_fini(&message);
	memset(name, 'p', 253);
	ask.name = name;
	message_build(&ask, "host-1", 0, &arena, &message);
	assert_int_equal(strcspn(strstr(message.body.data, "ppp"), "\""), 201);
	message_fini(&message);
	shk_arena_fini(&arena);
}

static void test_names_are_checked(void **)
{
	static const char *const bad[] = {"",      "..",    "a/b",  "a?b", "A",
					  "a%2fb", "../..", "a\nb", "a b", NULL};
	struct shk_kube_request good = bind_of();

	assert_null(request_fault(&good));
	for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++) {
		struct shk_kube_request ask = good;

		ask.namespace_ = bad[i];
		assert_non_null(request_fault(&ask));
		ask = good;
		ask.name = bad[i];
		assert_non_null(request_fault(&ask));
		ask = good;
		ask.node = bad[i];
		assert_non_null(request_fault(&ask));
	}
}

static void test_what_each_verb_needs(void **)
{
	struct shk_kube_request ask = bind_of();

	ask.resource_version = "";
	assert_non_null(request_fault(&ask));
	ask.resource_version = NULL;
	assert_null(request_fault(&ask));
	ask.uid = NULL;
	assert_non_null(request_fault(&ask));
	ask.verb = SHK_KUBE_GET_POD;
	assert_null(request_fault(&ask));
	ask.verb = SHK_KUBE_EVICT;
	assert_non_null(request_fault(&ask));
	ask.verb = SHK_KUBE_TOUCH_POD;
	assert_non_null(request_fault(&ask));
	ask.uid = "u-1";
	assert_null(request_fault(&ask));
	ask.verb = SHK_KUBE_EVICT;
	ask.reason = NULL;
	assert_null(request_fault(&ask));
	ask.verb = SHK_KUBE_EVENT;
	ask.reason = "";
	assert_non_null(request_fault(&ask));
	ask.verb = SHK_KUBE_NOTHING;
	assert_non_null(request_fault(&ask));
	ask.verb = (enum shk_kube_verb)99;
	assert_non_null(request_fault(&ask));
}

static void test_copies_are_cut(void **)
{
	struct shk_kube_request ask = bind_of();
	struct request *request;
	char text[2048];

	memset(text, 'x', sizeof text);
	memcpy(text + 999, "\xC3\xBC", 2);
	text[sizeof text - 1] = '\0';
	ask.message = text;
	request = request_copy(&ask);
	assert_int_equal(strlen(request->ask.message), 999);
	assert_ptr_not_equal(request->ask.name, ask.name);
	assert_string_equal(request->ask.annotations.items[0].value, pairs[0].value);
	request_free(request);
}

static void test_queue_is_bounded(void **)
{
	struct shk_kube_request ask = bind_of();
	struct queue queue;
	struct request *request;
	size_t events = 0;
	size_t reviews = 0;
	size_t others = 0;

	queue_init(&queue);
	ask.verb = SHK_KUBE_EVENT;
	for (request = request_copy(&ask); queue_push(&queue, request); events++)
		request = request_copy(&ask);
	request_free(request);
	ask.verb = SHK_KUBE_REVIEW;
	for (request = request_copy(&ask); queue_push(&queue, request); reviews++)
		request = request_copy(&ask);
	request_free(request);
	ask.verb = SHK_KUBE_GET_POD;
	for (request = request_copy(&ask); queue_push(&queue, request); others++)
		request = request_copy(&ask);
	request_free(request);
	assert_int_equal(events, 512);
	assert_int_equal(reviews, 512);
	assert_int_equal(others, 4096);
	queue_fini(&queue);
}

static void test_queue_gives_up_the_late(void **)
{
	static const int64_t deadlines[] = {300, 100, 200};
	struct shk_kube_request ask = bind_of();
	struct queue queue;
	struct request *request;

	queue_init(&queue);
	assert_null(queue_pop_late(&queue, INT64_MAX));
	for (size_t i = 0; i < 3; i++) {
		ask.deadline_ms = deadlines[i];
		ask.id = i;
		assert_true(queue_push(&queue, request_copy(&ask)));
	}
	assert_int_equal(queue_first_deadline_ms(&queue), 100);
	assert_null(queue_pop_late(&queue, 99));
	request = queue_pop_late(&queue, 100);
	assert_int_equal(request->ask.id, 1);
	request_free(request);
	request = queue_pop(&queue, SHK_KUBE_BIND);
	assert_int_equal(request->ask.id, 0);
	request_free(request);
	ask.id = 9;
	assert_true(queue_push(&queue, request_copy(&ask)));
	request = queue_pop(&queue, SHK_KUBE_BIND);
	assert_int_equal(request->ask.id, 2);
	request_free(request);
	request = queue_pop(&queue, SHK_KUBE_BIND);
	assert_int_equal(request->ask.id, 9);
	request_free(request);
	assert_false(queue_has(&queue, SHK_KUBE_BIND));
	queue_fini(&queue);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_binding),
	    cmocka_unit_test(test_get_and_touch),
	    cmocka_unit_test(test_eviction),
	    cmocka_unit_test(test_claims),
	    cmocka_unit_test(test_nominations),
	    cmocka_unit_test(test_reviews),
	    cmocka_unit_test(test_events),
	    cmocka_unit_test(test_names_are_checked),
	    cmocka_unit_test(test_what_each_verb_needs),
	    cmocka_unit_test(test_copies_are_cut),
	    cmocka_unit_test(test_queue_is_bounded),
	    cmocka_unit_test(test_queue_gives_up_the_late),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
