/* test_yaml.c - YAML as kubectl reads it, and the lines that errors name. */
#include "wire.h"

#include "shikiri/wire/cluster.h"
#include "shikiri/wire/value.h"

static void test_kubectl_dialect(void **)
{
	static const char *const cases[][2] = {
	    {"[&a {p: 1}, *a, &a 2, *a]", "[[{\"p\":1},{\"p\":1},2,2]]"},
	    {"{<<: {p: 1, q: 1}, p: 2}", "[{\"p\":2,\"q\":1}]"},
	    {"{p: 2, <<: {p: 1}}", "[{\"p\":1}]"},
	    {"{!!merge <<: [{p: 1}, {p: 2, q: 2}]}", "[{\"p\":1,\"q\":2}]"},
	    {"[&a {p: 1}, {<<: *a, p: null}]", "[[{\"p\":1},{}]]"},
	    {"{'<<': 1}", "[{\"<<\":1}]"},
	    {"{&k p: &v q, *v : *k}", "[{\"p\":\"q\",\"q\":\"p\"}]"},
	    {"1\n---\n\uFEFFp: 1\nq: 2", "[1,{\"p\":1,\"q\":2}]"},
	    {"{p: 1, p: 2}", "[{\"p\":2}]"},
	    {"{<<: {kind: A}, kind: B}", "[{\"kind\":\"B\"}]"},
	    {"p: {kind: A, kind: B}", "[{\"p\":{\"kind\":\"B\"}}]"},
	    {"kind: Config\nkind: Config", "[{\"kind\":\"Config\"}]"},
	    {"!!seq [!!str 1, !!int '2', !x 3, !!bool yes]", "[[\"1\",2,\"3\",true]]"},
	    {"9223372036854776000", "[9.22337203685478e18]"},
	    {"---\n# empty\n---\np: 1\n...\n---\n", "[{\"p\":1}]"},
	    {"{\"p\":1}\n{\"p\":2}", "[{\"p\":1},{\"p\":2}]"},
	    {"{\"p\":1}\nnull\n{\"p\":2}\nnull", "[{\"p\":1},null,{\"p\":2},null]"},
	    {"{\"p\":0,\"p\":1}\n---\np: 2", "[{\"p\":1},{\"p\":2}]"},
	};

	for (size_t i = 0; i < N(cases); i++) {
		struct shk_value *value = NULL;
		struct shk_buf json = {0};
		struct shk_error err;

		expect_ok(shk_value_parse_manifests(shk_sv(cases[i][0]), &value, &err), &err,
			  cases[i][0]);
		shk_value_print(value, &json);
		assert_string_equal(json.data, cases[i][1]);
		shk_buf_fini(&json);
		shk_value_free(value);
	}
}

static void expect_refusal(const char *text, enum shk_status status, const char *line,
			   const char *words)
{
	struct shk_value *value = NULL;
	struct shk_error err;

	expect_error(shk_value_parse_manifests(shk_sv(text), &value, &err), &err, status, line,
		     words, words);
}

static void test_invalid_text(void **)
{
	expect_refusal("p: 1\nq: *a", SHK_E_INPUT, "line 2", "*a has no anchor");
	expect_refusal("&a [*a]", SHK_E_INPUT, "line 1", "contains itself");
	expect_refusal("kind: A\np: 1\n'kind': A", SHK_E_INPUT, "line 3", "--- missing");
	expect_refusal("kind: List\nitems: []\nkind: List", SHK_E_INPUT, "line 3", "--- missing");
	expect_refusal("<<: 1", SHK_E_INPUT, "line 1", "needs an object");
	expect_refusal("p: &a []\n*a : 1", SHK_E_INPUT, "line 2", "be a key");
	expect_refusal("p: {{ .Values.p }}", SHK_E_INPUT, "line 1", "render it first");
	expect_refusal("{{- if .Values.p }}", SHK_E_INPUT, "line 1", "render it first");
	expect_refusal("p:\n\tq: 1", SHK_E_INPUT, "line 2", "not tabs");
	expect_refusal("#\np:\u00A0x\nq: 1", SHK_E_INPUT, "line 3", "no-break space");
	expect_refusal("p: 1\nq: \xFC", SHK_E_INPUT, "line 2", "UTF-8");
}

/* Each level is a list of width aliases of the level before it. */
static void expect_limit(size_t leaf_bytes, int levels, int width, const char *words)
{
	struct shk_buf text = {0};

	shk_buf_puts(&text, "[&a0 ");
	repeat(&text, "x", leaf_bytes);
	for (int i = 0; i < levels; i++) {
		shk_buf_printf(&text, ", &a%d [", i + 1);
		for (int k = 0; k < width; k++)
			shk_buf_printf(&text, "*a%d, ", i);
		shk_buf_puts(&text, "]");
	}
	shk_buf_puts(&text, "]");
	expect_refusal(text.data, SHK_E_LIMIT, "line 1", words);
	shk_buf_fini(&text);
}

static void test_alias_expansion_is_bounded(void **)
{
	expect_limit(1, 30, 9, "limit of 400000 values");
	expect_limit(10000, 4, 9, "limit of 16777216 bytes");
	expect_limit(1, 64, 1, "more than 64 deep");
}

static void test_errors_name_the_line(void **)
{
	static const char *const cases[][2] = {
	    {"---\n---\nkind: X\n---\nkind: Node\nx: [[1], {}]\nmetadata:\n  name: 5", "(line 8)"},
	    {"kind: NodeList\nitems:\n- metadata: {name: a}\n- metadata: {}\n", "(line 4)"},
	    {"kind: Node\nmetadata:\n  labels:\n    a: b\n    a/b~: []\n", "(line 5)"},
	    {"x: &m {name: 5}\nkind: Node\nmetadata: *m\n", "(line 3)"},
	    {"{\"kind\":\"NodeList\",\"items\":[\n{\"metadata\":\n{\"name\":5}}]}", "(line 3)"},
	};

	for (size_t i = 0; i < N(cases); i++) {
		struct shk_arena arena = {0};
		struct shk_cluster cluster = {0};
		struct shk_error err;

		assert_int_equal(shk_cluster_read(shk_sv(cases[i][0]), &arena, &cluster, &err),
				 SHK_E_INPUT);
		if (!shk_str_ends(err.text, cases[i][1]))
			fail_msg("%s: %s", cases[i][0], err.text);
		shk_arena_fini(&arena);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_kubectl_dialect),
	    cmocka_unit_test(test_invalid_text),
	    cmocka_unit_test(test_alias_expansion_is_bounded),
	    cmocka_unit_test(test_errors_name_the_line),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
