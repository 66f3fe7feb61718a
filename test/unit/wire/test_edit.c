#include "wire.h"

#include "shikiri/wire/edit.h"

#define TENANT(spec)                                                                               \
	"{\"apiVersion\":\"shikiri.dev/v1\",\"kind\":\"Tenant\",\"metadata\":{\"name\":"           \
	"\"vision\"},\"spec\":{" spec "}}"

#define NAMESPACES "\"namespaces\":[\"a\",\"b\"]"
#define QUOTA      "\"quota\":{\"gpuEquivalents\":{\"ceiling\":\"20\",\"guaranteed\":\"12\"}}"

struct scene {
	struct shk_arena arena;
	struct shk_error err;
	struct shk_edit edit;
};

static int set_up(void **state)
{
	struct scene *scene = calloc(1, sizeof *scene);
	const struct shk_document *before;
	size_t n;

	assert_non_null(scene);
	assert_int_equal(shk_documents_decode(shk_sv(TENANT(NAMESPACES "," QUOTA)), &scene->arena,
					      &before, &n, &scene->err),
			 SHK_OK);
	scene->edit =
	    (struct shk_edit){.kind = SHK_DOCUMENT_TENANT, .name = "vision", .before = before};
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

struct example {
	const char *text;
	const char *after; /* canonical */
};

static void merges(void **state)
{
	static const struct example examples[] = {
	    {"{}", TENANT(NAMESPACES "," QUOTA)},
	    {"{\"spec\":{\"suspended\":true}}", TENANT(NAMESPACES "," QUOTA ",\"suspended\":true")},
	    {"{\"spec\":{\"quota\":null}}", TENANT(NAMESPACES)},
	    {"{\"spec\":{\"never\":null}}", TENANT(NAMESPACES "," QUOTA)},
	    {"{\"spec\":{\"namespaces\":[\"c\"]}}", TENANT("\"namespaces\":[\"c\"]," QUOTA)},
	    {"{\"spec\":{\"quota\":{\"gpuEquivalents\":{\"guaranteed\":null}}}}",
	     TENANT(NAMESPACES ",\"quota\":{\"gpuEquivalents\":{\"ceiling\":\"20\"}}")},
	    /* An object takes the place of nothing, and its nulls go. */
	    {"{\"spec\":{\"quota\":{\"memoryGiB\":{\"ceiling\":\"9\",\"lendable\":null}}}}",
	     TENANT(NAMESPACES ",\"quota\":{\"gpuEquivalents\":{\"ceiling\":\"20\",\"guaranteed\":"
			       "\"12\"},\"memoryGiB\":{\"ceiling\":\"9\"}}")},
	    {"{\"status\":{\"used\":{}},\"metadata\":{\"resourceVersion\":\"1\"}}",
	     TENANT(NAMESPACES "," QUOTA)},
	};
	struct scene *scene = *state;

	for (size_t i = 0; i < N(examples); i++) {
		const struct shk_document *after;

		expect_ok(shk_edit_merge(&scene->edit, shk_sv(examples[i].text), &scene->arena,
					 &after, &scene->err),
			  &scene->err, examples[i].text);
		assert_string_equal(after->canonical, examples[i].after);
	}
}

static void what_get_shows_can_be_sent_back(void **state)
{
	static const struct example examples[] = {
	    {TENANT(NAMESPACES), TENANT(NAMESPACES)},
	    {"{\"metadata\":{\"name\":\"vision\",\"uid\":\"u\",\"resourceVersion\":\"7\"},\"spec\":"
	     "{"
	     "},\"status\":{\"used\":{}},\"warnings\":[\"w\"]}",
	     TENANT("")},
	    {"spec:\n  suspended: true\n", TENANT("\"suspended\":true")},
	};
	struct scene *scene = *state;

	for (size_t i = 0; i < N(examples); i++) {
		const struct shk_document *after;

		expect_ok(shk_edit_replace(&scene->edit, shk_sv(examples[i].text), &scene->arena,
					   &after, &scene->err),
			  &scene->err, examples[i].text);
		assert_string_equal(after->canonical, examples[i].after);
	}
}

static void a_quota_is_a_part_of_its_tenant(void **state)
{
	struct scene *scene = *state;
	const struct shk_document *after;

	scene->edit.only_quota = true;
	expect_ok(shk_edit_replace(&scene->edit,
				   shk_sv("{\"metadata\":{\"name\":\"vision\"},\"spec\":{"
					  "\"memoryGiB\":{\"ceiling\":\"9\"}},\"status\":{}}"),
				   &scene->arena, &after, &scene->err),
		  &scene->err, "replace");
	assert_string_equal(after->canonical,
			    TENANT(NAMESPACES ",\"quota\":{\"memoryGiB\":{\"ceiling\":\"9\"}}"));
	expect_ok(shk_edit_merge(&scene->edit,
				 shk_sv("{\"spec\":{\"gpuEquivalents\":{\"guaranteed\":\"13\"}}}"),
				 &scene->arena, &after, &scene->err),
		  &scene->err, "merge");
	assert_string_equal(after->canonical,
			    TENANT(NAMESPACES ",\"quota\":{\"gpuEquivalents\":{\"ceiling\":\"20\","
					      "\"guaranteed\":\"13\"}}"));
}

static void a_tenant_without_quota_can_get_one(void **state)
{
	struct scene *scene = *state;
	const struct shk_document *bare;
	const struct shk_document *after;

	expect_ok(
	    shk_edit_replace(&scene->edit, shk_sv(TENANT("")), &scene->arena, &bare, &scene->err),
	    &scene->err, "bare");
	scene->edit.before = bare;
	scene->edit.only_quota = true;
	expect_ok(shk_edit_merge(&scene->edit,
				 shk_sv("{\"spec\":{\"memoryGiB\":{\"ceiling\":\"9\"}}}"),
				 &scene->arena, &after, &scene->err),
		  &scene->err, "merge");
	assert_string_equal(after->canonical,
			    TENANT("\"quota\":{\"memoryGiB\":{\"ceiling\":\"9\"}}"));
}

static void what_is_wrong_has_its_place(void **state)
{
	static const struct {
		const char *text;
		bool is_patch;
		bool only_quota;
		const char *pointer;
		const char *words;
	} cases[] = {
	    {"[]", true, false, "", "a merge patch must be an object"},
	    {"{", true, false, "line 1 column 2", "not valid JSON"},
	    {"{\"metadata\":{\"name\":\"audio\"}}", true, false, "/metadata/name", "not vision"},
	    {"{\"metadata\":{\"name\":\"audio\"},\"spec\":{}}", false, false, "/metadata/name",
	     "not vision"},
	    {"{\"kind\":\"Grant\",\"spec\":{}}", false, false, "/kind", "not Tenant"},
	    {"{\"spec\":{\"colour\":1}}", true, false, "/spec/colour", "unknown"},
	    {"{\"spec\":null}", true, false, "/spec", "missing"},
	    {"{\"metadata\":3,\"spec\":{}}", false, false, "/metadata", "not an object"},
	    {"[]", false, false, "", ""},
	    {"{\"spec\":{\"gpus\":{\"ceiling\":\"1\"}}}", false, true, "/spec/gpus",
	     "unknown unit"},
	    {"{\"spec\":{\"gpuEquivalents\":{\"ceiling\":\"x\"}}}", true, true,
	     "/spec/gpuEquivalents/ceiling", "not a decimal"},
	    {"{\"metadata\":{\"name\":\"audio\"},\"spec\":{}}", false, true, "/metadata/name",
	     "not vision"},
	    {"{\"quota\":{}}", false, true, "/quota", "unknown"},
	};
	struct scene *scene = *state;

	for (size_t i = 0; i < N(cases); i++) {
		const struct shk_document *after;
		struct shk_sv text = shk_sv(cases[i].text);

		scene->edit.only_quota = cases[i].only_quota;
		expect_error(
		    cases[i].is_patch
			? shk_edit_merge(&scene->edit, text, &scene->arena, &after, &scene->err)
			: shk_edit_replace(&scene->edit, text, &scene->arena, &after, &scene->err),
		    &scene->err, SHK_E_INPUT, cases[i].pointer, cases[i].words, cases[i].text);
	}
}

static void some_edits_only_tune(void **state)
{
	static const struct {
		const char *patch;
		bool only_tunes;
	} examples[] = {
	    {"{}", true},
	    {"{\"spec\":{\"displayName\":\"Eyes\",\"members\":{\"users\":[\"ann\"]}}}", true},
	    {"{\"spec\":{\"quota\":{\"gpuEquivalents\":{\"ceiling\":\"13\",\"guaranteed\":\"1\"}}}"
	     "}",
	     true},
	    {"{\"spec\":{\"quota\":{\"gpuEquivalents\":{\"ceiling\":\"20.1\"}}}}", false},
	    {"{\"spec\":{\"quota\":{\"gpuEquivalents\":{\"ceiling\":\"unlimited\"}}}}", false},
	    {"{\"spec\":{\"quota\":{\"gpuEquivalents\":{\"guaranteed\":\"13\"}}}}", false},
	    {"{\"spec\":{\"quota\":{\"gpuEquivalents\":{\"guaranteed\":null}}}}", false},
	    {"{\"spec\":{\"quota\":{\"gpuEquivalents\":{\"lendable\":\"1\"}}}}", false},
	    {"{\"spec\":{\"quota\":{\"gpuEquivalents\":null}}}", false},
	    {"{\"spec\":{\"quota\":{\"memoryGiB\":{\"guaranteed\":\"1\"}}}}", false},
	    {"{\"spec\":{\"quota\":null}}", false},
	    {"{\"spec\":{\"weight\":\"2\"}}", false},
	    {"{\"spec\":{\"weight\":\"0.5\"}}", false},
	    {"{\"spec\":{\"namespaces\":[\"a\",\"b\",\"c\"]}}", false},
	    {"{\"spec\":{\"admins\":{\"users\":[\"ann\"]}}}", false},
	    {"{\"spec\":{\"trustDomain\":\"others\"}}", false},
	    {"{\"spec\":{\"suspended\":true}}", false},
	    {"{\"metadata\":{\"labels\":{\"a\":\"b\"}}}", false},
	};
	struct scene *scene = *state;

	for (size_t i = 0; i < N(examples); i++) {
		const struct shk_document *after;

		expect_ok(shk_edit_merge(&scene->edit, shk_sv(examples[i].patch), &scene->arena,
					 &after, &scene->err),
			  &scene->err, examples[i].patch);
		if (shk_edit_only_tunes(scene->edit.before, after) != examples[i].only_tunes)
			fail_msg("%s", examples[i].patch);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_setup_teardown(merges, set_up, tear_down),
	    cmocka_unit_test_setup_teardown(what_get_shows_can_be_sent_back, set_up, tear_down),
	    cmocka_unit_test_setup_teardown(a_quota_is_a_part_of_its_tenant, set_up, tear_down),
	    cmocka_unit_test_setup_teardown(a_tenant_without_quota_can_get_one, set_up, tear_down),
	    cmocka_unit_test_setup_teardown(what_is_wrong_has_its_place, set_up, tear_down),
	    cmocka_unit_test_setup_teardown(some_edits_only_tune, set_up, tear_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
