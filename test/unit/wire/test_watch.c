/* test_watch.c - lists, watches and answers in pieces. */
#include "wire.h"

#include "shikiri/wire/cluster.h"
#include "shikiri/wire/watch.h"

static const size_t pieces[] = {1, 2, 3, 7, 63, 64, 65, 100, 1000, 1 << 20};

/* Memory of exactly its size, so that reading past its end is noticed. */
static char *copy_piece(struct shk_sv text, size_t at, size_t step, struct shk_sv *ret_piece)
{
	size_t len = text.len - at < step ? text.len - at : step;
	char *piece = malloc(len);

	assert_non_null(piece);
	memcpy(piece, text.data + at, len);
	*ret_piece = (struct shk_sv){piece, len};
	return piece;
}

/* --- lists ---------------------------------------------------------------------------------- */

/* Items one after the other, each in angle brackets, with its fault behind it. */
static enum shk_status collect(void *context, const struct shk_sifted *item, struct shk_error *err)
{
	struct shk_buf *out = context;

	if (shk_sv_is(item->text, "\"stop\""))
		return shk_error_set(err, SHK_E_BUSY, "stopped");
	shk_buf_printf(out, "<%.*s>%s", (int)item->text.len, item->text.data,
		       item->fault ? item->fault : "");
	return SHK_OK;
}

struct reading {
	struct shk_buf items;
	struct shk_list_reader *reader;
	struct shk_list_end end;
	struct shk_error err;
};

static void reading_fini(struct reading *reading)
{
	shk_list_reader_free(reading->reader);
	shk_buf_fini(&reading->items);
}

static enum shk_status read_list(struct reading *reading, struct shk_sv text, size_t step)
{
	enum shk_status status = SHK_OK;

	*reading = (struct reading){0};
	reading->reader = shk_list_reader_new(&shk_pod_shape, collect, &reading->items);
	shk_buf_puts(&reading->items, "");
	for (size_t at = 0; !status && at < text.len; at += step) {
		struct shk_sv piece;
		char *memory = copy_piece(text, at, step, &piece);

		status = shk_list_reader_feed(reading->reader, piece, &reading->err);
		free(memory);
	}
	if (!status)
		status = shk_list_reader_end(reading->reader, &reading->end, &reading->err);
	return status;
}

static void test_lists(void **)
{
	static const struct {
		const char *text;
		const char *items;
		const char *version;
		const char *token;
	} cases[] = {
	    {"{\"items\":[],\"metadata\":{}}", "", "", ""},
	    {"{\"items\":null,\"metadata\":{\"resourceVersion\":\"9\"}}", "", "9", ""},
	    {"{\"kind\":\"PodList\",\"apiVersion\":\"v1\",\"metadata\":{\"resourceVersion\":\"77\","
	     "\"continue\":\"abc\",\"remainingItemCount\":3},\"items\":[{\"kind\":\"a\"},{\"b\":[{}"
	     "]}]}"
	     "\n",
	     "<{\"kind\":\"a\"}><{}>", "77", "abc"},
	    {" { \"items\" : [ {} , [ 1 , 2 ] , \"x\\\\\\\"]\" , 17 , null ] , "
	     "\"metadata\" : { \"resourceVersion\" : \"1\" } } ",
	     "<{}><[ 1 , 2 ]><\"x\\\\\\\"]\"><17><null>", "1", ""},
	    {"{\"metadata\":{\"continue\":null},\"x\":{\"y\":[[]]},\"items\":[1]}", "<1>", "", ""},
	};

	for (size_t i = 0; i < N(cases) * N(pieces); i++) {
		size_t row = i / N(pieces);
		struct reading reading;

		expect_ok(read_list(&reading, shk_sv(cases[row].text), pieces[i % N(pieces)]),
			  &reading.err, cases[row].text);
		assert_string_equal(reading.items.data, cases[row].items);
		assert_string_equal(reading.end.resource_version, cases[row].version);
		assert_string_equal(reading.end.continue_token, cases[row].token);
		reading_fini(&reading);
	}
}

/* What is left of an object, whatever stands in the rest of it. */
static void test_what_nobody_reads_is_passed_over(void **)
{
	static const struct {
		const char *item;
		const char *left;
	} cases[] = {
	    {"{\"metadata\":{\"name\":\"p\",\"managedFields\":[{\"a\":1,\"a\":2}],\"uid\":\"u\"}}",
	     "{\"metadata\":{\"name\":\"p\",\"uid\":\"u\"}}"},
	    {"{\"x\":1,\"metadata\":{\"x\":[],\"name\":\"p\"},\"x\":2}",
	     "{\"metadata\":{\"name\":\"p\"}}"},
	    {"{\"metadata\":{\"finalizers\":[1e999,1234567890123456789012345678901234567890]}}",
	     "{\"metadata\":{}}"},
	    {"{\"a\":\"{[}]\\\"{{{{{{{{{{{{{{{{{{{{{{{{{{{{{{{{{{{{{{{{{{{{{{{{{{{{{{{{\",\"kind\":"
	     "\"Pod\","
	     "\"b\":{\"c\":\"]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]\"}}",
	     "{\"kind\":\"Pod\"}"},
	    {"{\"a\":\"\\\\\",\"b\":\"\\\\\\\"\",\"c\":\"\\u0000\\ud800\",\"kind\":\"\\\\\\\"\"}",
	     "{\"kind\":\"\\\\\\\"\"}"},
	    {"{\"spec\":{\"containers\":[{\"name\":\"a\",\"args\":[\"\",\"\"],\"env\":[{}]},{"
	     "\"image\":"
	     "\"x\"}],\"nodeName\":\"n\"}}",
	     "{\"spec\":{\"containers\":[{\"name\":\"a\",\"env\":[]},{}],\"nodeName\":\"n\"}}"},
	    {"{\"spec\":{\"containers\":[{\"env\":[{\"name\":\"A\"},{\"name\":\"PET_NNODES\"},7]}]}"
	     "}",
	     "{\"spec\":{\"containers\":[{\"env\":[{\"name\":\"PET_NNODES\"}]}]}}"},
	    {"{\"k\\u0069nd\":[\"is kept\"],\"\\u0069\":0}",
	     "{\"k\\u0069nd\":[\"is kept\"],\"\\u0069\":0}"},
	    {"{\"spec\":[{\"a\":1}],\"status\":7,\"metadata\":null}",
	     "{\"spec\":[{\"a\":1}],\"status\":7,\"metadata\":null}"},
	    {"{\"kind\":\"a\\\\u0000\\u0000\"}", "{\"kind\":\"a\\\\u0000\\uFFFD\"}"},
	};

	for (size_t i = 0; i < N(cases) * N(pieces); i++) {
		size_t row = i / N(pieces);
		struct shk_buf text = {0};
		struct shk_buf left = {0};
		struct reading reading;

		shk_buf_printf(&text, "{\"items\":[%s,%s],\"metadata\":{}}", cases[row].item,
			       cases[row].item);
		shk_buf_printf(&left, "<%s><%s>", cases[row].left, cases[row].left);
		expect_ok(read_list(&reading, buf_sv(&text), pieces[i % N(pieces)]), &reading.err,
			  cases[row].item);
		assert_string_equal(reading.items.data, left.data);
		reading_fini(&reading);
		shk_buf_fini(&text);
		shk_buf_fini(&left);
	}
}

/* Nothing is too much for a reader; what is much is told. */
static void test_limits_are_told(void **)
{
	static const struct {
		const char *before, *repeated, *behind;
		size_t n;
		const char *fault;
	} cases[] = {
	    {"\"", "x", "\"", 1048562, ""},
	    {"\"", "x", "\"", 1048563, "longer than 1 MiB"},
	    {"\"", "\\u003c", "\"", 1500000, "longer than 1 MiB"},
	    {"[\"\"", ",\"\"", "]", 400000, "longer than 1 MiB"},
	    {"", "[", "", 510, ""},
	    {"", "[", "", 511, "nested more than 512 deep"},
	    {"", "{\"k\":[", "", 100000, "nested more than 512 deep"},
	};

	for (size_t i = 0; i < N(cases); i++) {
		struct shk_buf text = {0};
		struct reading reading;

		shk_buf_puts(&text, "{\"items\":[{\"a\":{\"b\":");
		shk_buf_puts(&text, cases[i].before);
		repeat(&text, cases[i].repeated, cases[i].n);
		shk_buf_puts(&text, cases[i].behind);
		if (!cases[i].behind[0])
			repeat(&text, strchr(cases[i].repeated, '{') ? "]}" : "]", cases[i].n);
		shk_buf_puts(&text, "}},{}],\"metadata\":{}}");
		expect_ok(read_list(&reading, buf_sv(&text), 16384), &reading.err, cases[i].fault);
		assert_int_equal(strncmp(reading.items.data, "<{}>", 4), 0);
		assert_int_equal(
		    strncmp(reading.items.data + 4, cases[i].fault, strlen(cases[i].fault)), 0);
		assert_string_equal(reading.items.data + 4 + strlen(cases[i].fault), "<{}>");
		reading_fini(&reading);
		shk_buf_fini(&text);
	}
}

static void test_no_lists(void **)
{
	static const struct {
		const char *text;
		const char *pointer;
		const char *words;
	} cases[] = {
	    {"", "", "ends too soon"},
	    {"[]", "", "not valid JSON"},
	    {"{}", "", "missing"},
	    {"{\"items\":[]}", "", "missing"},
	    {"{\"metadata\":{}}", "", "missing"},
	    {"{\"items\":[],\"metadata\":{}", "", "ends too soon"},
	    {"{\"items\":[{\"a\":\"", "", "ends too soon"},
	    {"{\"items\":[],\"metadata\":{}}x", "", "not valid JSON"},
	    {"{\"items\":[],\"metadata\":{}}{", "", "not valid JSON"},
	    {"{\"items\":[,],\"metadata\":{}}", "", "not valid JSON"},
	    {"{\"items\":[1,],\"metadata\":{}}", "", "not valid JSON"},
	    {"{\"items\":[1 2],\"metadata\":{}}", "", "not valid JSON"},
	    {"{\"items\":[],}", "", "not valid JSON"},
	    {"{,\"items\":[]}", "", "not valid JSON"},
	    {"{\"items\" []}", "", "not valid JSON"},
	    {"{\"items\":}", "", "not valid JSON"},
	    {"{\"items\":]", "", "not valid JSON"},
	    {"{items:[]}", "", "not valid JSON"},
	    {"{\"items\":{},\"metadata\":{}}", "/items", "not a list"},
	    {"{\"items\":[],\"items\":[],\"metadata\":{}}", "line 1 column 13", "duplicate key"},
	    {"{\"metadata\":{\"continue\":1},\"items\":[]}", "/metadata/continue", "not a string"},
	    {"{\"metadata\":[],\"items\":[]}", "/metadata", "not an object"},
	    {"{\"metadata\":{\"continue\":\"\x01\"},\"items\":[]}", "line 1 column 25",
	     "control character"},
	};

	for (size_t i = 0; i < N(cases) * N(pieces); i++) {
		size_t row = i / N(pieces);
		struct reading reading;

		expect_error(read_list(&reading, shk_sv(cases[row].text), pieces[i % N(pieces)]),
			     &reading.err, SHK_E_INPUT, cases[row].pointer, cases[row].words,
			     cases[row].text);
		reading_fini(&reading);
	}
}

static void test_a_taker_ends_the_reading(void **)
{
	struct reading reading;

	expect_error(read_list(&reading, shk_sv("{\"items\":[1,\"stop\",2]"), 4), &reading.err,
		     SHK_E_BUSY, "", "stopped", "stop");
	assert_string_equal(reading.items.data, "<1>");
	reading_fini(&reading);
}

static void test_list_limits(void **)
{
	static const struct {
		const char *before;
		const char *repeated;
		size_t n;
		const char *behind;
		const char *words; /* NULL: still fine */
	} cases[] = {
	    {"{\"metadata\":{\"continue\":\"", "x", SHK_LIST_MAX_CONTINUE, "\"},\"items\":[]}",
	     NULL},
	    {"{\"metadata\":{\"continue\":\"", "x", SHK_LIST_MAX_CONTINUE + 1, "\"},\"items\":[]}",
	     "more than 65536 bytes"},
	    {"{\"metadata\":{\"resourceVersion\":\"", "1", SHK_MAX_VERSION + 1, "\"},\"items\":[]}",
	     "more than 256 bytes"},
	    {"{\"items\":[0", ",1", SHK_LIST_MAX_ITEMS - 1, "],\"metadata\":{}}", NULL},
	    {"{\"items\":[0", ",1", SHK_LIST_MAX_ITEMS, "],\"metadata\":{}}",
	     "more than 1000000 items"},
	};

	for (size_t i = 0; i < N(cases); i++) {
		struct shk_buf text = {0};
		struct reading reading;

		shk_buf_puts(&text, cases[i].before);
		repeat(&text, cases[i].repeated, cases[i].n);
		shk_buf_puts(&text, cases[i].behind);

		enum shk_status status = read_list(&reading, buf_sv(&text), 16384);

		if (cases[i].words)
			expect_error(status, &reading.err, SHK_E_LIMIT, "", cases[i].words,
				     cases[i].words);
		else
			expect_ok(status, &reading.err, cases[i].before);
		reading_fini(&reading);
		shk_buf_fini(&text);
	}
}

/* --- watches -------------------------------------------------------------------------------- */

static enum shk_status collect_event(void *context, const struct shk_event *event,
				     struct shk_error *err)
{
	static const char letters[] = {
	    [SHK_EVENT_UNKNOWN] = '?', [SHK_EVENT_ADDED] = 'A',    [SHK_EVENT_MODIFIED] = 'M',
	    [SHK_EVENT_DELETED] = 'D', [SHK_EVENT_BOOKMARK] = 'B', [SHK_EVENT_ERROR] = 'E',
	};
	struct shk_buf *out = context;

	if (event->type == SHK_EVENT_ERROR)
		return shk_error_set(err, SHK_E_BUSY, "stopped");
	shk_buf_printf(out, "%c<%.*s>%s", letters[event->type], (int)event->object.text.len,
		       event->object.text.data ? event->object.text.data : "",
		       event->object.fault ? event->object.fault : "");
	return SHK_OK;
}

static enum shk_status read_watch(struct shk_buf *out, struct shk_sv text, size_t step)
{
	struct shk_watch_reader *reader = shk_watch_reader_new(&shk_pod_shape, collect_event, out);
	enum shk_status status = SHK_OK;
	struct shk_error err;

	shk_buf_puts(out, "");
	for (size_t at = 0; !status && at < text.len; at += step) {
		struct shk_sv piece;
		char *memory = copy_piece(text, at, step, &piece);

		status = shk_watch_reader_feed(reader, piece, &err);
		free(memory);
	}
	shk_watch_reader_free(reader);
	return status;
}

#define PLAIN "{\"type\":\"ADDED\",\"object\":{\"kind\":\"Pod\"}}"

/* Each between two others, which it doesn't disturb. */
static void test_events(void **)
{
	static const struct {
		const char *line;
		const char *event;
	} cases[] = {
	    {PLAIN, "A<{\"kind\":\"Pod\"}>"},
	    {"{\"object\": { \"a\" : 1 } ,\"type\":\"MODIFIED\"}", "M<{}>"},
	    {" {\"x\":[1],\"type\":\"DELETED\",\"object\":{}} ", "D<{}>"},
	    {"{\"type\":\"BOOKMARK\",\"object\":{}}\r", "B<{}>"},
	    {"{\"type\":\"\\u0041DDED\",\"object\":{\"code\":4,\"details\":{\"x\":1},\"data\":1}}",
	     "A<{\"code\":4,\"details\":{\"x\":1}}>"},
	    {"{\"type\":\"added\",\"object\":{}}", "?<>an event of no known type"},
	    {"{\"type\":1,\"object\":{}}", "?<>an event of no known type"},
	    {"{\"object\":{}}", "?<>an event of no known type"},
	    {"", "?<>an event that is not an object"},
	    {"[]", "?<>not valid JSON"},
	    {"hello", "?<>not valid JSON"},
	    {"{}", "?<>an event without an object"},
	    {"{\"type\":\"ADDED\"}", "?<>an event without an object"},
	    {"{\"type\":\"ADDED\",\"object\":[]}", "?<>an event without an object"},
	    {"{\"type\":\"ADDED\",\"object\":{}",
	     "?<>not valid JSON: the text ends where a key in quotes belongs"},
	    {"{\"type\":\"ADDED\",\"object\":{\"a\":\"",
	     "?<>not valid JSON: the text ends where ',' or '}' belongs"},
	    {PLAIN "}", "?<>not valid JSON"},
	    {PLAIN PLAIN, "?<>not valid JSON"},
	    {"{\"type\":\"ADDED\",\"type\":\"ADDED\",\"object\":{}}", "?<>duplicate key \"type\""},
	};

	for (size_t i = 0; i < N(cases) * N(pieces); i++) {
		size_t row = i / N(pieces);
		struct shk_buf text = {0};
		struct shk_buf seen = {0};
		struct shk_buf expected = {0};

		shk_buf_printf(&text, PLAIN "\n%s\n" PLAIN "\n{\"type", cases[row].line);
		shk_buf_printf(&expected, "%s%s%s", cases[0].event, cases[row].event,
			       cases[0].event);
		assert_int_equal(read_watch(&seen, buf_sv(&text), pieces[i % N(pieces)]), SHK_OK);
		assert_string_equal(seen.data, expected.data);
		shk_buf_fini(&text);
		shk_buf_fini(&seen);
		shk_buf_fini(&expected);
	}
}

static void test_a_line_of_any_length(void **)
{
	struct shk_buf text = {0};
	struct shk_buf seen = {0};

	shk_buf_puts(&text, "{\"type\":\"ADDED\",\"object\":{\"metadata\":{\"managedFields\":\"");
	repeat(&text, "\\u003c", 3000000);
	shk_buf_puts(&text, "\",\"name\":\"p\"}}}\n" PLAIN "\n");
	assert_int_equal(read_watch(&seen, buf_sv(&text), 16384), SHK_OK);
	assert_string_equal(seen.data, "A<{\"metadata\":{\"name\":\"p\"}}>longer than 1 MiB"
				       "A<{\"kind\":\"Pod\"}>");
	shk_buf_fini(&text);
	shk_buf_fini(&seen);
}

static void test_a_taker_ends_the_watch(void **)
{
	struct shk_buf seen = {0};

	assert_int_equal(
	    read_watch(&seen, shk_sv(PLAIN "\n{\"type\":\"ERROR\",\"object\":{}}\n" PLAIN "\n"),
		       1000),
	    SHK_E_BUSY);
	assert_string_equal(seen.data, "A<{\"kind\":\"Pod\"}>");
	shk_buf_fini(&seen);
}

/* --- answers -------------------------------------------------------------------------------- */

static void test_answers(void **)
{
	static const struct {
		const char *text;
		const char *left;
	} cases[] = {
	    {"{\"kind\":\"Pod\",\"spec\":{\"a\":[],\"nodeName\":\"n\"}}\n",
	     "{\"kind\":\"Pod\",\"spec\":{\"nodeName\":\"n\"}}"},
	    {"{\"kind\":\"Status\",\"status\":\"Failure\",\"code\":409,\"x\":1,\"message\":\"no\"}",
	     "{\"kind\":\"Status\",\"status\":\"Failure\",\"code\":409,\"message\":\"no\"}"},
	    {"", ""},
	    {"{}x", ""},
	    {"}", ""},
	};

	for (size_t i = 0; i < N(cases) * N(pieces); i++) {
		size_t row = i / N(pieces);
		struct shk_answer_reader *reader = shk_answer_reader_new(&shk_pod_shape);
		struct shk_sv text = shk_sv(cases[row].text);

		for (size_t at = 0; at < text.len; at += pieces[i % N(pieces)]) {
			struct shk_sv piece;
			char *memory = copy_piece(text, at, pieces[i % N(pieces)], &piece);

			shk_answer_reader_feed(reader, piece);
			free(memory);
		}
		assert_true(shk_sv_is(shk_answer_reader_text(reader), cases[row].left));
		shk_answer_reader_free(reader);
	}
}

/* --- small parts ---------------------------------------------------------------------------- */

static void test_who_an_object_is(void **)
{
	struct shk_arena arena = {0};
	struct shk_object_id id;
	struct shk_error err;

	expect_ok(shk_object_id_read(shk_sv("{\"kind\":\"Pod\",\"metadata\":{\"name\":\"p\","
					    "\"namespace\":\"n\",\"uid\":\"u\",\"labels\":7,"
					    "\"resourceVersion\":\"5\"},\"spec\":false}"),
				     &arena, &id, &err),
		  &err, "id");
	assert_string_equal(id.kind, "Pod");
	assert_string_equal(id.name, "p");
	assert_string_equal(id.namespace_, "n");
	assert_string_equal(id.uid, "u");
	assert_string_equal(id.resource_version, "5");
	assert_null(id.node);
	expect_ok(
	    shk_object_id_read(shk_sv("{\"metadata\":{\"labels\":[1e999],\"name\":"
				      "\"p\"},\"spec\":{\"nodeName\":\"n\",\"priority\":1e999},"
				      "\"status\":{\"phase\":\"Failed\"}}"),
			       &arena, &id, &err),
	    &err, "id");
	assert_string_equal(id.node, "n");
	assert_string_equal(id.phase, "Failed");
	assert_int_equal(shk_object_id_read(shk_sv("[{}]"), &arena, &id, &err), SHK_E_INPUT);
	assert_int_equal(shk_object_id_read(shk_sv("{"), &arena, &id, &err), SHK_E_INPUT);
	shk_arena_fini(&arena);
}

static void test_statuses(void **)
{
	static const struct {
		const char *text;
		struct shk_api_status status;
	} cases[] = {
	    {"{}", {.reason = "", .message = "", .retry_after_s = -1}},
	    {"7", {.reason = "", .message = "", .retry_after_s = -1}},
	    {"{\"code\":410,\"reason\":\"Expired\",\"message\":\"too old\",\"details\":{"
	     "\"retryAfterSeconds\":3}}",
	     {.code = 410, .reason = "Expired", .message = "too old", .retry_after_s = 3}},
	    {"{\"code\":504,\"details\":{\"causes\":[{\"reason\":\"x\"},7,"
	     "{\"reason\":\"ResourceVersionTooLarge\"}],\"retryAfterSeconds\":-5}}",
	     {.code = 504, .reason = "", .message = "", .is_too_large = true, .retry_after_s = -1}},
	    {"{\"message\":\"no\",\"details\":{\"causes\":[{\"reason\":\"DisruptionBudget\"}]}}",
	     {.reason = "", .message = "no", .names_budget = true, .retry_after_s = -1}},
	    {"{\"message\":\"the pod's disruption budget\"}",
	     {.reason = "",
	      .message = "the pod's disruption budget",
	      .names_budget = true,
	      .retry_after_s = -1}},
	    {"{\"code\":99999999999,\"reason\":1}",
	     {.reason = "", .message = "", .retry_after_s = -1}},
	};
	struct shk_arena arena = {0};

	for (size_t i = 0; i < N(cases); i++) {
		struct shk_api_status status;
		struct shk_error err;

		expect_ok(shk_api_status_read(shk_sv(cases[i].text), &arena, &status, &err), &err,
			  cases[i].text);
		assert_int_equal(status.code, cases[i].status.code);
		assert_string_equal(status.reason, cases[i].status.reason);
		assert_string_equal(status.message, cases[i].status.message);
		assert_int_equal(status.is_too_large, cases[i].status.is_too_large);
		assert_int_equal(status.names_budget, cases[i].status.names_budget);
		assert_int_equal(status.retry_after_s, cases[i].status.retry_after_s);
	}
	shk_arena_fini(&arena);
}

static void test_small_kinds(void **)
{
	struct shk_arena arena = {0};
	struct shk_namespace namespace_;
	struct shk_priority_class class_;
	struct shk_error err;

	expect_ok(shk_namespace_decode(shk_sv("{\"kind\":\"Namespace\",\"metadata\":{\"name\":"
					      "\"a\",\"labels\":{\"k\":\"v\"}}}"),
				       &arena, &namespace_, &err),
		  &err, "namespace");
	assert_string_equal(namespace_.name, "a");
	assert_int_equal(namespace_.labels.n, 1);
	expect_error(
	    shk_namespace_decode(shk_sv("{\"kind\":\"Pod\",\"metadata\":{\"name\":\"a\"}}"), &arena,
				 &namespace_, &err),
	    &err, SHK_E_INPUT, "/kind", "not Namespace", "another kind");
	expect_ok(
	    shk_priority_class_decode(shk_sv("{\"metadata\":{\"name\":\"high\"},\"value\":7}"),
				      &arena, &class_, &err),
	    &err, "class");
	assert_string_equal(class_.name, "high");
	assert_int_equal(class_.value, 7);
	expect_error(shk_priority_class_decode(shk_sv("{\"metadata\":{\"name\":\"high\"}}"), &arena,
					       &class_, &err),
		     &err, SHK_E_INPUT, "/value", "missing", "no value");
	shk_arena_fini(&arena);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_lists),
	    cmocka_unit_test(test_what_nobody_reads_is_passed_over),
	    cmocka_unit_test(test_limits_are_told),
	    cmocka_unit_test(test_no_lists),
	    cmocka_unit_test(test_a_taker_ends_the_reading),
	    cmocka_unit_test(test_list_limits),
	    cmocka_unit_test(test_events),
	    cmocka_unit_test(test_a_line_of_any_length),
	    cmocka_unit_test(test_a_taker_ends_the_watch),
	    cmocka_unit_test(test_answers),
	    cmocka_unit_test(test_who_an_object_is),
	    cmocka_unit_test(test_statuses),
	    cmocka_unit_test(test_small_kinds),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
