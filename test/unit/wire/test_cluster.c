#include "wire.h"

#include "shikiri/wire/cluster.h"

#define POD(ns, name, uid)                                                                         \
	"{\"apiVersion\":\"v1\",\"kind\":\"Pod\",\"metadata\":{\"name\":\"" name                   \
	"\",\"namespace\":\"" ns "\",\"uid\":\"" uid "\"},\"spec\":{\"containers\":[]}}"
#define NODE(name, uid)                                                                            \
	"{\"apiVersion\":\"v1\",\"kind\":\"Node\",\"metadata\":{\"name\":\"" name                  \
	"\",\"uid\":\"" uid "\"}}"
#define LIST(items) "{\"apiVersion\":\"v1\",\"kind\":\"List\",\"items\":[" items "]}"

struct scene {
	struct shk_arena arena;
	struct shk_error err;
	struct shk_cluster cluster;
};

static int set_up(void **state)
{
	struct scene *scene = calloc(1, sizeof *scene);

	assert_non_null(scene);
	*state = scene;
	return 0;
}

static int tear_down(void **state)
{
	struct scene *scene = *state;

	shk_arena_fini(&scene->arena);
	free(scene);
	return 0;
}

static void read_text(struct scene *scene, const char *text)
{
	expect_ok(shk_cluster_read(shk_sv(text), &scene->arena, &scene->cluster, &scene->err),
		  &scene->err, text);
}

static void test_every_kind(void **state)
{
	struct scene *scene = *state;
	const struct shk_cluster *c = &scene->cluster;

	read_text(
	    scene,
	    LIST(POD("vision", "llm-0", "u1") "," NODE(
		"n1",
		"u2") ","
		      "{\"kind\":\"Namespace\",\"metadata\":{\"name\":\"vision\","
		      "\"labels\":{\"team\":\"v\"}}},"
		      "{\"apiVersion\":\"scheduling.k8s.io/v1\",\"kind\":\"PriorityClass\","
		      "\"metadata\":{\"name\":\"high\"},\"value\":1000,\"globalDefault\":true},"
		      "{\"kind\":\"ResourceQuota\",\"metadata\":{\"name\":\"q\",\"namespace\":"
		      "\"vision\"},"
		      "\"spec\":{\"hard\":{\"requests.nvidia.com/"
		      "gpu\":\"4\",\"pods\":10,\"x\":1.5}}},"
		      "{\"apiVersion\":\"policy/"
		      "v1\",\"kind\":\"PodDisruptionBudget\",\"metadata\":{"
		      "\"name\":\"b\",\"namespace\":\"vision\"},\"status\":{\"disruptionsAllowed\":"
		      "2}},"
		      "{\"kind\":\"ConfigMap\",\"metadata\":7},"
		      "{\"apiVersion\":\"example.com/v1\",\"kind\":\"Pod\",\"metadata\":7}"));
	assert_int_equal(c->n_pods, 1);
	assert_string_equal(c->pods[0].name, "llm-0");
	assert_int_equal(c->n_nodes, 1);
	assert_int_equal(c->n_namespaces, 1);
	assert_string_equal(shk_labels_get(&c->namespaces[0].labels, "team"), "v");
	assert_int_equal(c->n_priority_classes, 1);
	assert_int_equal(c->priority_classes[0].value, 1000);
	assert_true(c->priority_classes[0].global_default);
	assert_int_equal(c->n_budgets, 1);
	assert_int_equal(c->budgets[0].allowed, 2);
	assert_int_equal(c->n_resource_quotas, 1);
	assert_string_equal(shk_labels_get(&c->resource_quotas[0].hard, "pods"), "10");
	assert_string_equal(shk_labels_get(&c->resource_quotas[0].hard, "x"), "1.5");
	assert_string_equal(shk_labels_get(&c->resource_quotas[0].hard, "requests.nvidia.com/gpu"),
			    "4");
	assert_false(c->resource_quotas[0].is_scoped);
}

static void test_scoped_quotas(void **)
{
	static const struct {
		const char *spec;
		bool is_scoped;
	} cases[] = {
	    {"{}", false},
	    {"{\"scopes\":[],\"scopeSelector\":{}}", false},
	    {"{\"scopes\":[\"BestEffort\"]}", true},
	    {"{\"scopeSelector\":{\"matchExpressions\":[]},\"scopes\":null}", true},
	};

	for (size_t i = 0; i < N(cases); i++) {
		struct scene scene = {0};
		char text[256];

		(void)snprintf(text, sizeof text,
			       "{\"kind\":\"ResourceQuota\",\"metadata\":{\"name\":\"q\","
			       "\"namespace\":\"a\"},\"spec\":%s}",
			       cases[i].spec);
		read_text(&scene, text);
		assert_int_equal(scene.cluster.resource_quotas[0].is_scoped, cases[i].is_scoped);
		shk_arena_fini(&scene.arena);
	}
}

static void test_forms(void **)
{
	static const struct {
		const char *text;
		size_t n_pods;
		size_t n_nodes;
	} cases[] = {
	    {LIST(""), 0, 0},
	    {"{\"kind\":\"List\",\"items\":null}", 0, 0},
	    {"{\"kind\":\"List\"}", 0, 0},
	    {"{\"items\":[" POD("a", "p", "u") "],\"kind\":\"List\"}", 1, 0},
	    {"{\"items\":[{\"metadata\":{\"name\":\"n\"}}],\"kind\":\"NodeList\","
	     "\"apiVersion\":\"v1\"}",
	     0, 1},
	    {"{\"kind\":\"PodList\",\"items\":[{\"metadata\":{\"name\":\"p\","
	     "\"namespace\":\"a\",\"uid\":\"u\"}}]}",
	     1, 0},
	    {POD("a", "p", "u"), 1, 0},
	    {NODE("n", "u"), 0, 1},
	    {"{\"kind\":\"ConfigMap\"}", 0, 0},
	    {"{\"kind\":\"SecretList\",\"items\":[{\"metadata\":1}]}", 0, 0},
	    {LIST(LIST(NODE("n", "u")) "," POD("a", "p", "u")), 1, 1},
	    {LIST(LIST(LIST(LIST(LIST(NODE("n", "u")))))), 0, 1},
	    {"kind: List\nitems:\n- kind: Node\n  metadata: {name: n}\n", 0, 1},
	    {"kind: Node\nmetadata: {name: n}\n---\nkind: Pod\nmetadata: {name: p, namespace: a, "
	     "uid: u}\n",
	     1, 1},
	    {"kind: NodeList\nitems: [{metadata: {name: n}}]\n", 0, 1},
	    {"kind: List\nitems:\n- kind: List\n  items: [{kind: Node, metadata: {name: n}}]\n", 0,
	     1},
	    {"kind: List\nitems:\n", 0, 0},
	    {"kind: ConfigMap\n", 0, 0},
	    {"", 0, 0},
	};

	for (size_t i = 0; i < N(cases); i++) {
		struct scene scene = {0};

		read_text(&scene, cases[i].text);
		if (scene.cluster.n_pods != cases[i].n_pods ||
		    scene.cluster.n_nodes != cases[i].n_nodes)
			fail_msg("%s: %zu pods, %zu nodes", cases[i].text, scene.cluster.n_pods,
				 scene.cluster.n_nodes);
		shk_arena_fini(&scene.arena);
	}
}

static void test_files_merge(void **state)
{
	struct scene *scene = *state;
	struct shk_cluster before;

	read_text(scene, LIST(POD("a", "p", "u1") "," NODE("n", "u9")));
	read_text(scene, LIST(POD("a", "q", "u2") ",{\"kind\":\"Namespace\",\"metadata\":"
						  "{\"name\":\"a\"}}"));
	read_text(scene, POD("b", "p", "u3"));
	assert_int_equal(scene->cluster.n_pods, 3);
	assert_string_equal(scene->cluster.pods[0].uid, "u1");
	assert_string_equal(scene->cluster.pods[2].uid, "u3");
	assert_int_equal(scene->cluster.n_nodes, 1);
	before = scene->cluster;
	expect_error(shk_cluster_read(shk_sv(LIST(NODE("m", "u5") "," POD("a", "p", "u4"))),
				      &scene->arena, &scene->cluster, &scene->err),
		     &scene->err, SHK_E_INPUT, "", "Pod a/p: appears twice", "the same name");
	expect_error(shk_cluster_read(shk_sv(POD("c", "p", "u3")), &scene->arena, &scene->cluster,
				      &scene->err),
		     &scene->err, SHK_E_INPUT, "", "Pod c/p: another Pod has the same UID u3",
		     "the same uid");
	expect_error(shk_cluster_read(shk_sv("kind: Namespace\nmetadata: {name: a}"), &scene->arena,
				      &scene->cluster, &scene->err),
		     &scene->err, SHK_E_INPUT, "", "Namespace a: appears twice", "a namespace");
	assert_memory_equal(&before, &scene->cluster, sizeof before);
}

static void test_duplicates_of_the_other_kinds(void **state)
{
	static const struct {
		const char *item;
		const char *words;
	} cases[] = {
	    {"{\"kind\":\"Node\",\"metadata\":{\"name\":\"n\"}}", "Node n: appears twice"},
	    {"{\"kind\":\"PriorityClass\",\"metadata\":{\"name\":\"n\"},\"value\":1}",
	     "PriorityClass n: appears twice"},
	    {"{\"kind\":\"ResourceQuota\",\"metadata\":{\"name\":\"n\",\"namespace\":\"a\"}}",
	     "ResourceQuota a/n: appears twice"},
	    {"{\"kind\":\"PodDisruptionBudget\",\"metadata\":{\"name\":\"n\",\"namespace\":\"a\"}}",
	     "PodDisruptionBudget a/n: appears twice"},
	};
	struct scene *scene = *state;

	for (size_t i = 0; i < N(cases); i++) {
		const char *text = shk_arena_printf(
		    &scene->arena, "{\"kind\":\"List\",\"items\":[%s]}", cases[i].item);

		read_text(scene, text);
		expect_error(
		    shk_cluster_read(shk_sv(text), &scene->arena, &scene->cluster, &scene->err),
		    &scene->err, SHK_E_INPUT, "", cases[i].words, text);
	}
}

static void test_refusals(void **)
{
	static const struct {
		const char *text;
		const char *pointer;
		const char *words;
	} cases[] = {
	    {"[]", "", "not an object"},
	    {"[{}]", "", "not an object"},
	    {"{}", "/kind", "missing"},
	    {"{\"kind\":5}", "/kind", "missing"},
	    {"{\"kind\":\"List\",\"items\":{}}", "/items", "not a list"},
	    {"{\"kind\":\"List\",\"items\":[1]}", "/items", "item 0 is not an object"},
	    {"{\"kind\":\"List\",\"items\":[{}]}", "/items", "item 0 has no kind"},
	    {"{\"kind\":\"List\",\"items\":[x]}", "line 1 column 25", "a value expected"},
	    {"{\"kind\":\"List\",\"items\":[{\"a\":1 \"b\":2}]}", "line 1 column 32",
	     "',' or '}' expected"},
	    {"{\"kind\":\"List\",\"items\":[", "line 1 column 25", "the text ends"},
	    {"{\"kind\":\"List\"} x", "line 1 column 17", "the end of the text expected"},
	    {"{\"kind\":\"List\",\"kind\":\"List\"}", "line 1 column 16", "duplicate key"},
	    {LIST("{\"kind\":\"Pod\",\"metadata\":{\"name\":\"llm-0\",\"namespace\":\"vision\","
		  "\"uid\":\"u\"},\"spec\":{\"containers\":[{\"resources\":7}]}}"),
	     "Pod vision/llm-0: /spec/containers/0/resources", "not an object"},
	    {LIST("{\"kind\":\"Pod\",\"metadata\":{\"name\":\"p\",\"namespace\":\"a\"}}"),
	     "Pod a/p: /metadata/uid", "missing"},
	    {LIST("{\"kind\":\"Pod\",\"metadata\":{\"name\":\"p\",\"uid\":\"u\"}}"),
	     "Pod p: /metadata/namespace", "missing"},
	    {LIST("{\"kind\":\"Pod\"}"), "Pod (no name): /metadata/name", "missing"},
	    {LIST("{\"kind\":\"Node\",\"metadata\":{\"name\":7}}"),
	     "Node (no name): /metadata/name", "not a string"},
	    {LIST("{\"kind\":\"Namespace\",\"metadata\":{\"name\":\"a.b\"}}"),
	     "Namespace a.b: /metadata/name", "not a DNS label"},
	    {LIST("{\"kind\":\"Namespace\"}"), "Namespace (no name): /metadata", "missing"},
	    {LIST("{\"kind\":\"Namespace\",\"metadata\":{}}"),
	     "Namespace (no name): /metadata/name", "missing"},
	    {LIST("{\"kind\":\"PriorityClass\",\"metadata\":{\"name\":\"c\"}}"),
	     "PriorityClass c: /value", "missing"},
	    {LIST("{\"kind\":\"PriorityClass\",\"metadata\":{},\"value\":1}"),
	     "PriorityClass (no name): /metadata/name", "missing"},
	    {LIST("{\"kind\":\"PodDisruptionBudget\",\"metadata\":{\"name\":\"b\",\"namespace\":"
		  "\"n\"},\"spec\":{\"selector\":[]}}"),
	     "PodDisruptionBudget n/b: /spec/selector", "not an object"},
	    {LIST("{\"kind\":\"ResourceQuota\",\"metadata\":{\"name\":\"q\"}}"),
	     "ResourceQuota q: /metadata/namespace", "missing"},
	    {LIST("{\"kind\":\"ResourceQuota\",\"metadata\":{\"name\":\"q\","
		  "\"namespace\":\"a\"},\"spec\":{\"hard\":{\"x\":true}}}"),
	     "ResourceQuota a/q: /spec/hard/x", "not a quantity"},
	    {LIST("{\"kind\":\"ResourceQuota\",\"metadata\":{\"name\":\"q\","
		  "\"namespace\":\"a\"},\"spec\":{\"hard\":[]}}"),
	     "ResourceQuota a/q: /spec/hard", "not an object"},
	    {"kind: List\nitems: 5\n", "/items", "not a list"},
	    {"kind: List\nitems: [5]\n", "", "not an object"},
	    {"a: 1\n", "/kind", "missing"},
	    {"kind:\u00A0List\nitems: []\n", "line 2", "no-break space"},
	    {"items:\n- " NODE("n", "u") "\n", "/kind", "missing"},
	    {"items:\n- " NODE("n", "u") "\n- [\n", "line 4", "not valid YAML"},
	    {LIST(NODE("n", "u")) LIST(NODE("n", "u")), "", "appears twice"},
	    {"text\n", "", "not an object"},
	    {"a: [\n", "line 2", "not valid YAML"},
	};

	for (size_t i = 0; i < N(cases); i++) {
		struct scene scene = {0};
		enum shk_status status = shk_cluster_read(shk_sv(cases[i].text), &scene.arena,
							  &scene.cluster, &scene.err);

		expect_error(status, &scene.err, SHK_E_INPUT, cases[i].pointer, cases[i].words,
			     cases[i].text);
		shk_arena_fini(&scene.arena);
	}
}

static void expect_limit(struct scene *scene, struct shk_buf *text, const char *words)
{
	expect_error(shk_cluster_read(buf_sv(text), &scene->arena, &scene->cluster, &scene->err),
		     &scene->err, SHK_E_LIMIT, "", words, words);
	shk_buf_clear(text);
}

static void test_limits(void **state)
{
	struct scene *scene = *state;
	struct shk_buf text = {0};

	repeat(&text, "{\"kind\":\"List\",\"items\":[", 6);
	repeat(&text, "]}", 6);
	expect_limit(scene, &text, "lists nested");
	shk_buf_puts(&text, "kind: List\nitems: [");
	repeat(&text, "{kind: List, items: [", 5);
	repeat(&text, "]}", 5);
	shk_buf_puts(&text, "]");
	expect_limit(scene, &text, "lists nested");
	shk_buf_puts(&text,
		     "{\"kind\":\"List\",\"items\":[{\"kind\":\"Pod\",\"spec\":{\"volumes\":[0");
	repeat(&text, ",0", 400000);
	shk_buf_puts(&text, "]}}]}");
	expect_limit(scene, &text, "more than 400000 values and keys");
	shk_buf_puts(&text,
		     "{\"kind\":\"List\",\"items\":[{\"kind\":\"Pod\",\"spec\":{\"volumes\":");
	repeat(&text, "[", 64);
	repeat(&text, "]", 64);
	shk_buf_puts(&text, "}}]}");
	expect_limit(scene, &text, "nested more than 64 deep");
	shk_buf_puts(&text, "{\"kind\":");
	shk_buf_reserve(&text, (size_t)256 << 20);
	memset(text.data + text.len, ' ', (size_t)256 << 20);
	text.len += (size_t)256 << 20;
	expect_limit(scene, &text, "more than 268435456 bytes");
	shk_buf_fini(&text);
}

/* Each item has the bound on tokens for itself. */
static void test_many_items(void **state)
{
	enum { MANY = 3000 };
	struct scene *scene = *state;
	struct shk_buf text = {0};

	shk_buf_puts(&text, "{\"apiVersion\":\"v1\",\"items\":[");
	for (size_t i = 0; i < MANY; i++) {
		shk_buf_printf(&text,
			       "%s{\"kind\":\"Pod\",\"metadata\":{\"name\":\"p-%zu\","
			       "\"namespace\":\"a\",\"uid\":\"u-%zu\",\"managedFields\":[",
			       i > 0 ? "," : "", i, i);
		repeat(&text, "0,", 200);
		shk_buf_puts(&text, "0]}}");
	}
	shk_buf_puts(&text, "],\"kind\":\"List\"}");
	read_text(scene, text.data);
	assert_int_equal(scene->cluster.n_pods, MANY);
	assert_string_equal(scene->cluster.pods[MANY - 1].name, "p-2999");
	shk_buf_fini(&text);
}

/* More values than one object may have, with the kind after the items as kubectl prints it. */
static void test_large_snapshots(void **)
{
	enum { MANY = 2100 };
	static const struct {
		const char *before, *item, *after;
	} forms[] = {
	    {"apiVersion: v1\nitems:\n", "- kind: Node\n  ", "kind: List\n"},
	    {"apiVersion: v1\nitems:\n", "- ", "kind: NodeList\n"},
	    {"---\n---\nkind: Foo\n---\nkind: NodeList\nitems:\n", "- ", ""},
	    {"", "---\n  kind: Node\n  ", ""},
	};

	for (size_t f = 0; f < N(forms); f++) {
		struct scene scene = {0};
		struct shk_buf text = {0};

		shk_buf_puts(&text, forms[f].before);
		for (size_t i = 0; i < MANY; i++) {
			shk_buf_printf(&text, "%smetadata: {name: n%zu, x: [", forms[f].item, i);
			repeat(&text, "0,", 200);
			shk_buf_puts(&text, "0]}\n");
		}
		shk_buf_puts(&text, forms[f].after);
		read_text(&scene, text.data);
		assert_int_equal(scene.cluster.n_nodes, MANY);
		assert_string_equal(scene.cluster.nodes[MANY - 1].name, "n2099");
		shk_buf_fini(&text);
		shk_arena_fini(&scene.arena);
	}
}

static void test_objects_are_counted_not_their_keys(void **state)
{
	struct scene *scene = *state;
	struct shk_buf text = {0};

	shk_buf_puts(&text, "{\"kind\":\"FooList\",\"items\":[");
	repeat(&text, "{},", 999999);
	size_t len = text.len;

	shk_buf_puts(&text, "{}]}");
	read_text(scene, text.data);
	text.len = len;
	shk_buf_puts(&text, "{},{}]}");
	expect_limit(scene, &text, "more than 1000000 objects");
	shk_buf_fini(&text);
}

#define YAML_NODES(name) "apiVersion: v1\nitems:\n- metadata: {name: " name "}\nkind: NodeList\n"
#define YAML_PODS                                                                                  \
	"apiVersion: v1\nitems:\n- metadata: {name: p, namespace: a, uid: u}\nkind: PodList\n"

static void test_concatenated_lists(void **)
{
	static const char *const texts[] = {
	    LIST(NODE("n", "1")) LIST(POD("a", "p", "u")),
	    "\n" LIST(NODE("n", "1")) "\n" LIST("") "\r\n" POD("a", "p", "u") "\n",
	    LIST(NODE("n", "1")) "\n---\n" YAML_PODS,
	    YAML_NODES("\"n\"") "---\n" YAML_PODS,
	    YAML_PODS "metadata: {}\n" YAML_NODES("\"n\""),
	    "apiVersion: null\nitems: [" NODE("n", "1") "," POD("a", "p", "u") "]\nkind: List",
	    "x: &k NodeList\nitems: [{metadata: {name: a}}]\nkind: *k\n---\n" YAML_PODS,
	    "items: [{metadata: {name: a}}]\n<<: {kind: NodeList}\n---\n" YAML_PODS,
	    "items: [" NODE("x", "2") "]\nkind: Foo\n---\n" YAML_NODES("a") YAML_PODS,
	};

	for (size_t i = 0; i < N(texts); i++) {
		struct scene scene = {0};

		read_text(&scene, texts[i]);
		if (scene.cluster.n_nodes != 1 || scene.cluster.n_pods != 1)
			fail_msg("%s", texts[i]);
		shk_arena_fini(&scene.arena);
	}
}

static void expect_yaml_limit(struct scene *scene, struct shk_buf *text, const char *words)
{
	assert_int_equal(
	    shk_cluster_read(buf_sv(text), &scene->arena, &scene->cluster, &scene->err),
	    SHK_E_LIMIT);
	assert_non_null(strstr(scene->err.text, words));
	shk_buf_clear(text);
}

/* Each item stays within the limits of one object. */
static void test_aliases_are_bounded_across_items(void **state)
{
	struct scene *scene = *state;
	struct shk_buf text = {0};

	shk_buf_puts(&text, "kind: FooList\nitems:\n- &a {x: [0");
	repeat(&text, ",0", 1000);
	shk_buf_puts(&text, "]}\n");
	repeat(&text, "- *a\n", 1000);
	expect_yaml_limit(scene, &text, "aliases expand the file too much");
	shk_buf_puts(&text, "kind: FooList\nitems:\n- &a {x: ");
	repeat(&text, "x", 100000);
	shk_buf_puts(&text, "}\n");
	repeat(&text, "- *a\n", 1000);
	expect_yaml_limit(scene, &text, "aliases expand the file too much");
	shk_buf_puts(&text, "kind: FooList\npad: ");
	repeat(&text, "x", 300000);
	shk_buf_puts(&text, "\nitems:\n- &a {x: [0");
	repeat(&text, ",0", 1000);
	shk_buf_puts(&text, "]}\n");
	for (size_t i = 0; i < 2100; i++)
		shk_buf_printf(&text, "- &a%zu {x: *a}\n", i);
	expect_yaml_limit(scene, &text, "anchors hold more than");
	shk_buf_puts(&text, "items: ");
	repeat(&text, "[", 1000000);
	expect_yaml_limit(scene, &text, "nested more than 64 deep");
	shk_buf_fini(&text);
}

static void test_many_files_take_linear_memory(void **state)
{
	enum { MANY = 2000 };
	struct scene *scene = *state;
	char text[64];

	for (size_t i = 0; i < MANY; i++) {
		(void)snprintf(text, sizeof text, "{kind: Node, metadata: {name: n%zu}}", i);
		read_text(scene, text);
	}
	assert_int_equal(scene->cluster.n_nodes, MANY);
	assert_string_equal(scene->cluster.nodes[0].name, "n0");
	assert_in_range(scene->arena.used / MANY, 0, 4096);
}

/* Deep, long and many, but where nobody reads. */
static void test_what_nobody_reads(void **state)
{
	struct scene *scene = *state;
	struct shk_buf text = {0};

	shk_buf_puts(&text, "{\"kind\":\"List\",\"items\":[{\"kind\":\"Node\",\"metadata\":"
			    "{\"name\":\"n\",\"a\":");
	repeat(&text, "[", 500);
	repeat(&text, "]", 500);
	shk_buf_puts(&text, ",\"b\":[0");
	repeat(&text, ",0", 400000);
	shk_buf_puts(&text, "],\"c\":\"");
	repeat(&text, "\\u003c", 1000000);
	shk_buf_puts(&text, "\"}}]}");
	read_text(scene, text.data);
	assert_int_equal(scene->cluster.n_nodes, 1);
	shk_buf_fini(&text);
}

static void test_skipped_kinds_are_named_once(void **state)
{
	struct scene *scene = *state;

	read_text(scene, LIST(NODE("n", "u")));
	assert_null(scene->cluster.warning);
	read_text(scene, LIST("{\"kind\":\"Nodd\"},{\"kind\":\"Nodd\"},"
			      "{\"kind\":\"PodsList\"}"));
	assert_true(shk_str_ends(scene->cluster.warning, ": \"Nodd\", \"PodsList\""));
	read_text(scene, "{apiVersion: v1, kind: PriorityClass}");
	assert_true(shk_str_ends(scene->cluster.warning, ": \"v1 PriorityClass\""));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_setup_teardown(test_every_kind, set_up, tear_down),
	    cmocka_unit_test(test_scoped_quotas),
	    cmocka_unit_test(test_forms),
	    cmocka_unit_test_setup_teardown(test_skipped_kinds_are_named_once, set_up, tear_down),
	    cmocka_unit_test_setup_teardown(test_files_merge, set_up, tear_down),
	    cmocka_unit_test_setup_teardown(test_duplicates_of_the_other_kinds, set_up, tear_down),
	    cmocka_unit_test(test_refusals),
	    cmocka_unit_test_setup_teardown(test_limits, set_up, tear_down),
	    cmocka_unit_test_setup_teardown(test_many_items, set_up, tear_down),
	    cmocka_unit_test(test_large_snapshots),
	    cmocka_unit_test_setup_teardown(test_objects_are_counted_not_their_keys, set_up,
					    tear_down),
	    cmocka_unit_test(test_concatenated_lists),
	    cmocka_unit_test_setup_teardown(test_aliases_are_bounded_across_items, set_up,
					    tear_down),
	    cmocka_unit_test_setup_teardown(test_many_files_take_linear_memory, set_up, tear_down),
	    cmocka_unit_test_setup_teardown(test_what_nobody_reads, set_up, tear_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
