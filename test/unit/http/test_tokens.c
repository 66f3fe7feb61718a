/* The file of static tokens: what may stand in it, and whose a token is. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "shikiri/base/log.h"
#include "tokens.h"

/* Of "alpha" and "beta". */
#define ALPHA "8ed3f6ad685b959ead7022518e1af76cd816f8e8ec7ccdda1ed4018e8f2223f8"
#define BETA  "f44e64e75f3948e9f73f8dfa94721c4ce8cbb4f265c4790c702b2d41cfbf2753"

static char path[] = "/tmp/shikiri-tokens-XXXXXX";

static void write_file(const char *text)
{
	FILE *file = fopen(path, "we");

	assert_non_null(file);
	assert_true(fputs(text, file) >= 0);
	assert_int_equal(fclose(file), 0);
}

static int make_file(void **)
{
	int fd = mkstemp(path);

	shk_log_setup(SHK_LOG_ERROR, true);
	return fd < 0 ? -1 : close(fd);
}

static int remove_file(void **)
{
	return unlink(path);
}

static void tokens_name_their_owners(void **)
{
	struct shk_tokens *tokens;
	struct shk_person person;
	struct shk_arena arena;
	struct shk_error err;

	shk_arena_init(&arena, 0);
	write_file("# people\n\n" ALPHA ",ann,\"vision, vision-leads\"\r\n" BETA ",ben");
	assert_int_equal(shk_tokens_open(path, &tokens, &err), SHK_OK);
	assert_true(shk_tokens_find(tokens, "alpha", &arena, &person));
	assert_string_equal(person.user, "ann");
	assert_int_equal(person.n_groups, 2);
	assert_string_equal(person.groups[1], "vision-leads");
	assert_true(shk_tokens_find(tokens, "beta", &arena, &person));
	assert_string_equal(person.user, "ben");
	assert_int_equal(person.n_groups, 0);
	assert_false(shk_tokens_find(tokens, "alphabet", &arena, &person));
	assert_false(shk_tokens_find(tokens, "", &arena, &person));
	assert_false(shk_tokens_find(tokens, ALPHA, &arena, &person));
	shk_tokens_free(tokens);
	shk_arena_fini(&arena);
}

static void a_bad_file_leaves_the_old_one_in_force(void **)
{
	struct shk_tokens *tokens;
	struct shk_person person;
	struct shk_arena arena;
	struct shk_error err;

	shk_arena_init(&arena, 0);
	write_file(ALPHA ",ann\n");
	assert_int_equal(shk_tokens_open(path, &tokens, &err), SHK_OK);
	write_file("alpha,ann\n");
	shk_tokens_reload(tokens);
	assert_true(shk_tokens_find(tokens, "alpha", &arena, &person));
	write_file(BETA ",ann\n");
	shk_tokens_reload(tokens);
	assert_false(shk_tokens_find(tokens, "alpha", &arena, &person));
	assert_true(shk_tokens_find(tokens, "beta", &arena, &person));
	shk_tokens_free(tokens);
	shk_arena_fini(&arena);
}

static void faults_name_their_line(void **)
{
	static const struct {
		const char *text;
		const char *sentence;
	} rows[] = {
	    {"secret,ann\n", "line 1: the first field"},
	    {ALPHA "0,ann\n", "line 1: the first field"},
	    {"\n" ALPHA "\n", "line 2: the second field"},
	    {ALPHA ",\"ann\",x\n", "line 1: the second field"},
	    {ALPHA ",ann,\"x\n", "line 1: the third field"},
	    {ALPHA ",ann,x,,y\n", "line 1: the third field"},
	    {ALPHA ",ann,\"x\"y\"\n", "line 1: the third field"},
	};
	struct shk_tokens *tokens;
	struct shk_error err;

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		write_file(rows[i].text);
		assert_int_equal(shk_tokens_open(path, &tokens, &err), SHK_E_CONFIG);
		assert_non_null(strstr(err.text, rows[i].sentence));
	}
	assert_int_equal(shk_tokens_open("/no/such/file", &tokens, &err), SHK_E_NOT_FOUND);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(tokens_name_their_owners),
	    cmocka_unit_test(a_bad_file_leaves_the_old_one_in_force),
	    cmocka_unit_test(faults_name_their_line),
	};

	return cmocka_run_group_tests(tests, make_file, remove_file);
}
