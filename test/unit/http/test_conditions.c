#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "conditions.h"

#define HOLDS    SHK_PROBLEM_NONE
#define FAILED   SHK_PROBLEM_PRECONDITION_FAILED
#define REQUIRED SHK_PROBLEM_PRECONDITION_REQUIRED

static void judges(void **)
{
	static const struct {
		const char *if_match;
		const char *if_none_match;
		const char *etag;
		enum shk_problem problem;
	} cases[] = {
	    {NULL, NULL, NULL, HOLDS},
	    {NULL, NULL, "\"7\"", REQUIRED},
	    {"\"7\"", NULL, "\"7\"", HOLDS},
	    {"\"7\"", NULL, "\"8\"", FAILED},
	    {"\"7\"", NULL, NULL, FAILED},
	    {"*", NULL, "\"7\"", HOLDS},
	    {"*", NULL, NULL, FAILED},
	    {"\"1\",\"7\" , \"8\"", NULL, "\"7\"", HOLDS},
	    {"\"1\", \"77\"", NULL, "\"7\"", FAILED},
	    {"W/\"7\"", NULL, "\"7\"", FAILED}, /* weak tags are never the same */
	    {"7", NULL, "\"7\"", FAILED},
	    {"", NULL, "\"7\"", FAILED},
	    {" ,, ", NULL, "\"7\"", FAILED},
	    {NULL, "*", NULL, HOLDS},
	    {NULL, "*", "\"7\"", FAILED},
	    {NULL, "\"7\"", "\"7\"", FAILED},
	    {NULL, "\"8\"", "\"7\"", REQUIRED},
	    {"\"7\"", "\"8\"", "\"7\"", HOLDS},
	    {"\"7\"", "*", "\"7\"", FAILED},
	};

	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++)
		assert_int_equal(
		    shk_conditions_judge(cases[i].if_match, cases[i].if_none_match, cases[i].etag),
		    cases[i].problem);
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(judges)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
