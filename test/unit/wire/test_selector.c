#include "wire.h"

#include "shikiri/wire/selector.h"

static const struct shk_pair pairs[] = {{"team", "vision"}, {"tier", ""}, {"x.io/a", "b"}};
static const struct shk_labels labels = {pairs, N(pairs)};

static void selects_as_kubernetes_does(void **)
{
	static const struct {
		const char *text;
		size_t n;
		bool matches;
	} cases[] = {
	    {"team=vision", 1, true},
	    {"team==vision", 1, true},
	    {"team = vision , x.io/a=b", 2, true},
	    {"team=audio", 1, false},
	    {"team!=audio", 1, true},
	    {"team!=vision", 1, false},
	    {"old!=vision", 1, true},
	    {"team", 1, true},
	    {"!team", 1, false},
	    {"!old,team", 2, true},
	    {"tier=", 1, true},
	    {"tier=,team=vision", 2, true},
	    {"team in (audio, vision)", 1, true},
	    {"team in (audio)", 1, false},
	    {"team notin (audio),tier in ()", 2, true},
	    {"old notin (a,b)", 1, true},
	};
	struct shk_arena arena = {0};
	struct shk_selector selector;
	struct shk_error err;

	for (size_t i = 0; i < N(cases); i++) {
		expect_ok(shk_selector_parse(shk_sv(cases[i].text), &arena, &selector, &err), &err,
			  cases[i].text);
		assert_int_equal(selector.n, cases[i].n);
		if (shk_selector_matches(&selector, &labels) != cases[i].matches)
			fail_msg("%s", cases[i].text);
	}
	expect_ok(shk_selector_parse(shk_sv(" "), &arena, &selector, &err), &err, "blank");
	assert_int_equal(selector.n, 0);
	shk_arena_fini(&arena);
}

static void what_is_no_selector_is_refused(void **)
{
	static const char *const cases[][2] = {
	    {",", "a label key"},  {"a,", "a label key"},     {"a b", "a comma"},
	    {"=b", "a label key"}, {"a=b=c", "a comma"},      {"a=-", "a label value"},
	    {"a in b", "a list"},  {"a in (b", "the end of"}, {"a in (b c)", "the end of"},
	    {"a>1", "a comma"},    {"!a=b", "a comma"},       {"a in (b))", "a comma"},
	    {"/a", "a label key"}, {"!", "a label key"},
	};
	struct shk_arena arena = {0};
	struct shk_selector selector;
	struct shk_error err;

	for (size_t i = 0; i < N(cases); i++)
		expect_error(shk_selector_parse(shk_sv(cases[i][0]), &arena, &selector, &err), &err,
			     SHK_E_INPUT, "", cases[i][1], cases[i][0]);
	shk_arena_fini(&arena);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(selects_as_kubernetes_does),
	    cmocka_unit_test(what_is_no_selector_is_refused),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
