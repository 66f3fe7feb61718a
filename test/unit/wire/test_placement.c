#include "town.h"
#include "wire.h"

#include "shikiri/core/placement.h"
#include "shikiri/wire/cluster.h"

#undef GPU
#define GPU "\"containers\":[{\"resources\":{\"limits\":{\"nvidia.com/gpu\":1}}}]"
#define TERMS(inside)                                                                              \
	"\"affinity\":{\"nodeAffinity\":{"                                                         \
	"\"requiredDuringSchedulingIgnoredDuringExecution\":{\"nodeSelectorTerms\":" inside "}}}"
#define EXPRESSION(inside) TERMS("[{\"matchExpressions\":[{" inside "}]}]")

struct scene {
	struct shk_arena arena;
	struct shk_error err;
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

static struct shk_pod pod_of(struct scene *scene, const char *labels, const char *spec)
{
	const char *text = shk_arena_printf(
	    &scene->arena, "{\"metadata\":{\"name\":\"p\",\"labels\":%s},\"spec\":{%s}}", labels,
	    spec);
	struct shk_pod pod;

	expect_ok(shk_pod_decode(shk_sv(text), &scene->arena, &pod, &scene->err), &scene->err,
		  text);
	return pod;
}

/* A list or map of n times the unit, each with its number in the place of '#'. */
static const char *many(struct scene *scene, char opening, const char *unit, size_t n, char closing)
{
	struct shk_buf text = {0};
	const char *copy;

	shk_buf_putc(&text, opening);
	for (size_t i = 0; i < n; i++) {
		shk_buf_puts(&text, i > 0 ? "," : "");
		for (const char *at = unit; *at; at++) {
			if (*at == '#')
				shk_buf_printf(&text, "%zu", i);
			else
				shk_buf_putc(&text, *at);
		}
	}
	shk_buf_putc(&text, closing);
	copy = shk_arena_strdup(&scene->arena, text.data);
	shk_buf_fini(&text);
	return copy;
}

static void labels_are_kept_for_every_pod(void **state)
{
	struct scene *scene = *state;
	struct shk_pod pod = pod_of(scene, "{\"b\":\"2\",\"a\":\"1\"}", GPU);

	assert_int_equal(pod.labels.n, 2);
	assert_string_equal(pod.labels.items[0].key, "a");
	assert_string_equal(shk_labels_get(&pod.labels, "b"), "2");
	assert_int_equal(pod_of(scene, "{\"a\":\"1\"}", "").labels.n, 1);
	assert_int_equal(pod_of(scene, "null", GPU).labels.n, 0);
	assert_int_equal(pod_of(scene, "[1]", GPU).labels.n, 0);
	assert_int_equal(pod_of(scene, "{\"a\":1}", GPU).labels.n, 0);
	assert_int_equal(pod_of(scene, many(scene, '{', "\"a#\":\"\"", 64, '}'), GPU).labels.n, 64);
	assert_int_equal(pod_of(scene, many(scene, '{', "\"a#\":\"\"", 65, '}'), GPU).labels.n, 0);
}

/* Whether a pod with GPUs and this in its spec may go to one node. */
static void each_rule_is_read_as_the_scheduler_does(void **state)
{
	static const struct shk_pair labels[] = {{"cards", "8"}, {"pool", "a100"}};
	static const struct shk_taint taint = {"gpu", "yes", "NoSchedule"};
	static const struct {
		const char *spec;
		bool is_tainted;
		bool suits;
	} cases[] = {
	    {"", false, true},
	    {"", true, false},
	    {",\"nodeSelector\":{\"pool\":\"a100\"}", false, true},
	    {",\"nodeSelector\":{\"pool\":\"a100\",\"cards\":\"4\"}", false, false},
	    {",\"affinity\":{\"podAffinity\":{\"x\":1},\"nodeAffinity\":{"
	     "\"preferredDuringSchedulingIgnoredDuringExecution\":[{}]}}",
	     false, true},
	    {"," EXPRESSION("\"key\":\"pool\",\"operator\":\"In\",\"values\":[\"x\",\"a100\"]"),
	     false, true},
	    {"," EXPRESSION("\"key\":\"pool\",\"operator\":\"In\",\"values\":[\"x\",\"x\"]"), false,
	     false},
	    {"," EXPRESSION("\"key\":\"pool\",\"operator\":\"NotIn\",\"values\":[\"a100\"]"), false,
	     false},
	    {"," EXPRESSION("\"key\":\"rack\",\"operator\":\"NotIn\",\"values\":[\"a100\"]"), false,
	     true},
	    {"," EXPRESSION("\"key\":\"pool\",\"operator\":\"Exists\""), false, true},
	    {"," EXPRESSION("\"key\":\"pool\",\"operator\":\"DoesNotExist\",\"values\":null"),
	     false, false},
	    {"," EXPRESSION("\"key\":\"cards\",\"operator\":\"Gt\",\"values\":[\"7\"]"), false,
	     true},
	    {"," EXPRESSION("\"key\":\"cards\",\"operator\":\"Lt\",\"values\":[\"8\"]"), false,
	     false},
	    {"," TERMS("[{\"matchFields\":[{\"key\":\"metadata.name\",\"operator\":\"In\","
		       "\"values\":[\"n1\"]}]}]"),
	     false, true},
	    {"," TERMS("[]"), false, false},
	    {"," TERMS("[{}]"), false, false},
	    {",\"tolerations\":[{\"key\":\"gpu\",\"value\":\"yes\"}]", true, true},
	    {",\"tolerations\":[{\"key\":\"gpu\",\"operator\":\"Equal\",\"value\":\"no\"}]", true,
	     false},
	    {",\"tolerations\":[{\"key\":\"gpu\",\"operator\":\"Exists\",\"effect\":\"\"}]", true,
	     true},
	    {",\"tolerations\":[{\"operator\":\"Exists\"}]", true, true},
	};
	struct shk_node_facts node = {
	    .name = "n1", .labels = {labels, N(labels)}, .taints = &taint};

	for (size_t i = 0; i < N(cases); i++) {
		struct scene *scene = *state;
		struct shk_pod pod =
		    pod_of(scene, "{}", shk_arena_printf(&scene->arena, GPU "%s", cases[i].spec));

		node.n_taints = cases[i].is_tainted;
		if (town_suits(pod.placement, &node) != cases[i].suits)
			fail_msg("case %zu: %s", i, cases[i].spec);
		assert_true(!pod.placement || !pod.placement->is_unclear);
	}
}

static void who_asks_for_nothing_has_none(void **state)
{
	struct scene *scene = *state;

	assert_null(pod_of(scene, "{}", GPU).placement);
	assert_null(pod_of(scene, "{}",
			   GPU ",\"nodeSelector\":{},\"affinity\":null,"
			       "\"tolerations\":[]")
			.placement);
	assert_null(
	    pod_of(scene, "{}", "\"nodeName\":\"n\",\"nodeSelector\":{\"a\":\"b\"}").placement);
	assert_non_null(
	    pod_of(scene, "{}", GPU ",\"nodeName\":\"\",\"nodeSelector\":{\"a\":\"b\"}").placement);
}

static void what_is_odd_is_unclear_and_no_error(void **state)
{
	static const char *const specs[] = {
	    "\"nodeSelector\":[]",
	    "\"nodeSelector\":{\"a\":1}",
	    "\"affinity\":7",
	    "\"affinity\":{\"nodeAffinity\":{"
	    "\"requiredDuringSchedulingIgnoredDuringExecution\":{}}}",
	    TERMS("{}"),
	    TERMS("[1]"),
	    TERMS("[{\"matchFields\":[{\"key\":\"metadata.uid\",\"operator\":\"Exists\"}]}]"),
	    EXPRESSION("\"operator\":\"Exists\""),
	    EXPRESSION("\"key\":\"a\""),
	    EXPRESSION("\"key\":\"a\",\"operator\":\"Near\""),
	    EXPRESSION("\"key\":\"a\",\"operator\":\"In\""),
	    EXPRESSION("\"key\":\"a\",\"operator\":\"In\",\"values\":\"b\""),
	    EXPRESSION("\"key\":\"a\",\"operator\":\"In\",\"values\":[1]"),
	    EXPRESSION("\"key\":\"a\",\"operator\":\"Exists\",\"values\":[\"b\"]"),
	    EXPRESSION("\"key\":\"a\",\"operator\":\"Gt\",\"values\":[\"1\",\"2\"]"),
	    "\"tolerations\":{}",
	    "\"tolerations\":[{\"key\":\"a\",\"operator\":\"Gt\",\"value\":\"1\"}]",
	    "\"tolerations\":[{\"key\":1}]",
	};

	for (size_t i = 0; i < N(specs); i++) {
		struct scene *scene = *state;
		struct shk_pod pod =
		    pod_of(scene, "{}", shk_arena_printf(&scene->arena, GPU ",%s", specs[i]));

		if (!pod.placement || !pod.placement->is_unclear)
			fail_msg("%s is clear", specs[i]);
		assert_int_equal(pod.needs[0].count, 1);
	}
}

/* The API server takes half a million of the shortest ones. */
static void so_much_is_unclear_and_no_error(void **state)
{
	static const struct {
		const char *before, *unit, *behind;
	} cases[] = {
	    {"\"tolerations\":", "{\"operator\":\"Exists\"}", ""},
	    {"\"affinity\":{\"nodeAffinity\":{\"requiredDuringSchedulingIgnoredDuringExecution\":{"
	     "\"nodeSelectorTerms\":",
	     "{}", "}}}"},
	    {"\"affinity\":{\"nodeAffinity\":{\"requiredDuringSchedulingIgnoredDuringExecution\":{"
	     "\"nodeSelectorTerms\":[{\"matchExpressions\":[{\"key\":\"a\",\"operator\":\"In\","
	     "\"values\":",
	     "\"\"", "}]}]}}}"},
	};
	static const struct {
		size_t n;
		bool is_unclear;
	} lengths[] = {{64, false}, {65, true}, {500000, true}};
	struct scene *scene = *state;

	for (size_t i = 0; i < N(cases) * N(lengths); i++) {
		size_t at = i % N(lengths);
		const char *list = many(scene, '[', cases[i / N(lengths)].unit, lengths[at].n, ']');
		struct shk_pod pod = pod_of(scene, "{}",
					    shk_arena_printf(&scene->arena, GPU ",%s%s%s",
							     cases[i / N(lengths)].before, list,
							     cases[i / N(lengths)].behind));

		assert_int_equal(pod.placement->is_unclear, lengths[at].is_unclear);
	}
}

/* Each list is short, but every node is held against all of them. */
static void so_much_in_all_is_unclear(void **state)
{
	struct scene *scene = *state;
	const char *values = many(scene, '[', "\"\"", 63, ']');
	const char *term = shk_arena_printf(&scene->arena,
					    "{\"matchExpressions\":[{\"key\":\"a\",\"operator\":"
					    "\"In\",\"values\":%s}]}",
					    values);

	for (size_t n = 16; n <= 17; n++) {
		const char *terms = many(scene, '[', term, n, ']');
		struct shk_pod pod = pod_of(
		    scene, "{}",
		    shk_arena_printf(&scene->arena,
				     GPU ",\"affinity\":{\"nodeAffinity\":{"
					 "\"requiredDuringSchedulingIgnoredDuringExecution\":"
					 "{\"nodeSelectorTerms\":%s}}}",
				     terms));

		assert_int_equal(pod.placement->is_unclear, n > 16);
	}
}

#define SAYS(message) "[{\"type\":\"PodScheduled\",\"message\":\"" message "\"}]"

static const char *saying_of(struct scene *scene, const char *spec, const char *conditions)
{
	const char *text = shk_arena_printf(
	    &scene->arena,
	    "{\"metadata\":{\"name\":\"p\"},\"spec\":{%s},\"status\":{\"conditions\":%s}}", spec,
	    conditions);
	struct shk_pod pod;

	expect_ok(shk_pod_decode(shk_sv(text), &scene->arena, &pod, &scene->err), &scene->err,
		  text);
	return pod.scheduler_says;
}

static void what_the_scheduler_says_is_kept_while_a_pod_waits(void **state)
{
	struct scene *scene = *state;
	char filler[300] = {0};
	const char *cut;

	assert_string_equal(saying_of(scene, GPU,
				      "[{\"type\":\"shikiri.dev/Nudged\",\"message\":\"x\"},"
				      "{\"type\":\"PodScheduled\",\"message\":\"0/9 nodes\"}]"),
			    "0/9 nodes");
	assert_null(saying_of(scene, GPU, SAYS("")));
	assert_null(saying_of(scene, GPU, "[{\"type\":\"PodScheduled\"}]"));
	assert_null(saying_of(scene, GPU, "{}"));
	assert_null(saying_of(scene, GPU, "[{\"type\":1}]"));
	assert_null(saying_of(scene, "", SAYS("0/9 nodes")));
	assert_null(saying_of(scene, GPU ",\"nodeName\":\"n\"", SAYS("0/9 nodes")));
	memset(filler, 'x', 299);
	cut = saying_of(scene, GPU, shk_arena_printf(&scene->arena, SAYS("%s\u00e9!"), filler));
	assert_string_equal(cut, filler); /* no half of a character */
}

static void a_pod_with_only_a_resource_claim_keeps_its_constraints(void **state)
{
	const char *spec = "\"resourceClaims\":[{\"name\":\"g\",\"resourceClaimName\":\"c\"}],"
			   "\"nodeSelector\":{\"a\":\"b\"},\"tolerations\":[{\"key\":\"k\"}]";
	struct shk_pod pod = pod_of(*state, "{\"app\":\"web\"}", spec);

	assert_int_equal(pod.labels.n, 1);
	assert_non_null(pod.placement);
	assert_int_equal(pod.placement->selector.n, 1);
	assert_int_equal(pod.placement->n_tolerations, 1);
	assert_string_equal(saying_of(*state, spec, SAYS("0/9 nodes")), "0/9 nodes");
}

#define PREFERS(kind, terms)                                                                       \
	"\"affinity\":{\"" kind "\":{\"preferredDuringSchedulingIgnoredDuringExecution\":" terms   \
	"}}"
#define SPREADS(when) "\"topologySpreadConstraints\":[{\"whenUnsatisfiable\":\"" when "\"}]"

static void preferences_are_read_or_left_to_the_scheduler(void **state)
{
	static const struct shk_node_facts node = {.name = "n"};
	static const struct {
		const char *spec;
		int64_t unmet;
		bool is_left;
	} cases[] = {
	    {GPU "," PREFERS("podAffinity", "[{}]"), 0, true},
	    {GPU "," PREFERS("podAntiAffinity", "[{}]"), 0, true},
	    {GPU "," PREFERS("podAntiAffinity", "[]"), 0, false},
	    {GPU "," PREFERS("podAntiAffinity", "1"), 0, true},
	    {GPU "," SPREADS("ScheduleAnyway"), 0, true},
	    {GPU "," SPREADS("DoNotSchedule"), 0, false},
	    {GPU "," PREFERS("nodeAffinity", "[{\"weight\":101}]"), 0, true},
	    {GPU "," PREFERS("nodeAffinity", "[{\"weight\":7,\"preference\":{\"matchExpressions\":["
					     "{\"key\":\"a\",\"operator\":\"Exists\"}]}}]"),
	     7, false},
	};

	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		const struct shk_placement *placement =
		    pod_of(*state, "{}", cases[i].spec).placement;

		assert_true(town_suits(placement, &node));
		assert_int_equal(shk_placement_unmet_weight(placement, &node), cases[i].unmet);
		assert_int_equal(placement && placement->has_other_preferences, cases[i].is_left);
	}
}

static void bound_pods_keep_their_pinning(void **state)
{
#define BOUND GPU ",\"nodeName\":\"n\","
	static const struct {
		const char *spec;
		enum shk_pinning pinning;
	} cases[] = {
	    {BOUND "\"nodeSelector\":{\"nvidia.com/gpu.product\":\"a\"}", SHK_PINNED_TO_MODEL},
	    {BOUND "\"nodeSelector\":{\"topology.kubernetes.io/zone\":\"a\"}", SHK_PINNED_NOT},
	    {BOUND EXPRESSION("\"key\":\"nvidia.com/gpu.product\",\"operator\":\"Exists\""),
	     SHK_PINNED_NOT},
	    {BOUND EXPRESSION("\"key\":\"fast\",\"operator\":\"Exists\""), SHK_PINNED_PERHAPS},
	};

	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++)
		assert_int_equal(pod_of(*state, "{}", cases[i].spec).pinning, cases[i].pinning);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_setup_teardown(preferences_are_read_or_left_to_the_scheduler, set_up,
					    tear_down),
	    cmocka_unit_test_setup_teardown(bound_pods_keep_their_pinning, set_up, tear_down),
	    cmocka_unit_test_setup_teardown(a_pod_with_only_a_resource_claim_keeps_its_constraints,
					    set_up, tear_down),
	    cmocka_unit_test_setup_teardown(labels_are_kept_for_every_pod, set_up, tear_down),
	    cmocka_unit_test_setup_teardown(each_rule_is_read_as_the_scheduler_does, set_up,
					    tear_down),
	    cmocka_unit_test_setup_teardown(who_asks_for_nothing_has_none, set_up, tear_down),
	    cmocka_unit_test_setup_teardown(what_is_odd_is_unclear_and_no_error, set_up, tear_down),
	    cmocka_unit_test_setup_teardown(so_much_is_unclear_and_no_error, set_up, tear_down),
	    cmocka_unit_test_setup_teardown(so_much_in_all_is_unclear, set_up, tear_down),
	    cmocka_unit_test_setup_teardown(what_the_scheduler_says_is_kept_while_a_pod_waits,
					    set_up, tear_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
