/* test_repartition.c - the stored record of a layout change. */
#include "wire.h"

#include "shikiri/wire/repartition.h"

static void rejects_text_after_the_record(void **)
{
	struct shk_arena arena = {0};
	const char *text = "{\"node\":\"gpu-1\",\"from\":\"whole\",\"to\":\"small\","
			   "\"fromResources\":{\"nvidia.com/gpu\":1},"
			   "\"toResources\":{\"nvidia.com/mig-1g.10gb\":7}}";
	struct shk_repartition change;
	struct shk_error err;

	expect_ok(shk_repartition_decode(shk_sv(text), &arena, &change, &err), &err, text);
	assert_string_equal(change.node, "gpu-1");
	text = shk_arena_printf(&arena, "%s\n%s", text, text);
	expect_error(shk_repartition_decode(shk_sv(text), &arena, &change, &err), &err, SHK_E_INPUT,
		     "line 2 column 1", "the end of the text", text);
	shk_arena_fini(&arena);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(rejects_text_after_the_record),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
