#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "shikiri/base/encoding.h"

#define BYTES(text) {text, sizeof(text) - 1}

static void test_conversion(void **)
{
	static const struct {
		struct shk_sv text;
		const char *expected; /* NULL: invalid in line 2 */
	} cases[] = {
	    {BYTES(""), ""},
	    {BYTES("\xFF"), "\xFF"},
	    {BYTES("\xEF\xBB\xBF"), ""},
	    {BYTES("\xEF\xBB\xBFx"), "x"},
	    {BYTES("\xFF\xFE"), ""},
	    {BYTES("\xFF\xFEx\0\xFC\0\xAC\x20\x3D\xD8\0\xDE"), "x\u00FC\u20AC\U0001F600"},
	    {BYTES("\xFE\xFF\0x\0\xFC\x20\xAC\xD8\x3D\xDE\0"), "x\u00FC\u20AC\U0001F600"},
	    {BYTES("\xFF\xFE\n\0x"), NULL},
	    {BYTES("\xFF\xFE\n\0\0\0"), NULL},
	    {BYTES("\xFF\xFE\n\0\x3D\xD8"), NULL},
	    {BYTES("\xFF\xFE\n\0\0\xDEx\0"), NULL},
	};

	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		struct shk_buf text = {0};
		struct shk_error err;

		shk_buf_add(&text, cases[i].text.data, cases[i].text.len);
		assert_int_equal(shk_encoding_to_utf8(&text, &err),
				 cases[i].expected ? SHK_OK : SHK_E_INPUT);
		if (cases[i].expected)
			assert_string_equal(text.data, cases[i].expected);
		else
			assert_non_null(strstr(err.text, "line 2: not valid UTF-16"));
		shk_buf_fini(&text);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(test_conversion)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
