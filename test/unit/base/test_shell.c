/* test_shell.c - arguments of printed commands. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "shikiri/base/shell.h"

static void test_words(void **)
{
	char long_text[258] = "";
	const char *const cases[][2] = {
	    {"oci://example.org/a-1.2", "oci://example.org/a-1.2"},
	    {"my dir", "'my dir'"},
	    {"$(id);`id`", "'$(id);`id`'"},
	    {">=1.*", "'>=1.*'"},
	    {"it's", "'it'\\''s'"},
	    {"a\\", "'a'\\\\''"},
	    {"--post-renderer=x", "X"},
	    {"a\nb", "X"},
	    {"", "X"},
	    {NULL, "X"},
	    {long_text, "X"},
	};
	struct shk_arena arena = {0};

	memset(long_text, 'a', sizeof long_text - 1);
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++)
		assert_string_equal(shk_shell_word(&arena, cases[i][0], "X"), cases[i][1]);
	shk_arena_fini(&arena);
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(test_words)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
