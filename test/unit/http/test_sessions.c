/* Who is signed in, for how long, and that nobody pushes out everybody. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdio.h>

#include "sessions.h"

#define FAR ((int64_t)1000000)

static struct shk_login token_of(const char *user)
{
	return (struct shk_login){
	    .how = "token", .token = "secret", .person = {.user = user}, .until_ms = FAR};
}

static bool is_there(struct shk_sessions *sessions, const char *name, int64_t now_ms)
{
	struct shk_arena arena = {0};
	struct shk_login login;
	bool is_found = shk_sessions_find(sessions, name, now_ms, &arena, &login);

	shk_arena_fini(&arena);
	return is_found;
}

static void what_was_shown_is_kept(void **)
{
	const char *const groups[] = {"a", "b"};
	const struct shk_login token = token_of("ann");
	const struct shk_login certificate = {
	    .how = "cert",
	    .person = {.user = "ben", .groups = groups, .n_groups = 2},
	    .until_ms = 500,
	};
	struct shk_sessions *sessions = shk_sessions_new();
	char names[2][SHK_SESSION_NAME_SIZE];
	struct shk_arena arena = {0};
	struct shk_login login;

	shk_sessions_add(sessions, &token, FAR, 0, names[0]);
	shk_sessions_add(sessions, &certificate, FAR, 0, names[1]);
	assert_string_not_equal(names[0], names[1]);
	assert_true(shk_sessions_find(sessions, names[0], 1, &arena, &login));
	assert_string_equal(login.token, "secret");
	assert_int_equal(login.until_ms, FAR);
	assert_true(shk_sessions_find(sessions, names[1], 1, &arena, &login));
	assert_null(login.token);
	assert_string_equal(login.how, "cert");
	assert_string_equal(login.person.user, "ben");
	assert_string_equal(login.person.groups[1], "b");
	assert_false(is_there(sessions, "", 1));
	shk_arena_fini(&arena);
	shk_sessions_free(sessions);
}

static void whatever_ends_first_is_the_end(void **)
{
	struct shk_sessions *sessions = shk_sessions_new();
	struct shk_login login = token_of("ann");
	char names[2][SHK_SESSION_NAME_SIZE];

	shk_sessions_add(sessions, &login, 100, 0, names[0]);
	login.until_ms = 50;
	shk_sessions_add(sessions, &login, 100, 0, names[1]);
	assert_true(is_there(sessions, names[1], 49));
	assert_false(is_there(sessions, names[1], 50));
	assert_true(is_there(sessions, names[0], 99));
	shk_sessions_sweep(sessions, 100);
	assert_false(is_there(sessions, names[0], 0));
	shk_sessions_free(sessions);
}

static void what_was_ended_ends_once(void **)
{
	struct shk_sessions *sessions = shk_sessions_new();
	const struct shk_login login = token_of("ann");
	char name[SHK_SESSION_NAME_SIZE];

	shk_sessions_add(sessions, &login, FAR, 0, name);
	assert_true(shk_sessions_end(sessions, name, 1));
	assert_false(shk_sessions_end(sessions, name, 1));
	assert_false(is_there(sessions, name, 1));
	shk_sessions_free(sessions);
}

static void one_person_pushes_out_himself(void **)
{
	struct shk_sessions *sessions = shk_sessions_new();
	const struct shk_login ann = token_of("ann");
	const struct shk_login ben = token_of("ben");
	char names[17][SHK_SESSION_NAME_SIZE];
	char other[SHK_SESSION_NAME_SIZE];

	shk_sessions_add(sessions, &ben, FAR, 0, other);
	for (int i = 0; i < 17; i++)
		shk_sessions_add(sessions, &ann, FAR, 0, names[i]);
	assert_false(is_there(sessions, names[0], 1));
	for (int i = 1; i < 17; i++)
		assert_true(is_there(sessions, names[i], 1));
	assert_true(is_there(sessions, other, 1));
	shk_sessions_free(sessions);
}

/* Whoever may make one in a namespace makes any number. */
static void service_accounts_push_out_their_own(void **)
{
	struct shk_sessions *sessions = shk_sessions_new();
	const struct shk_login ann = token_of("ann");
	const struct shk_login other = token_of("system:serviceaccount:b:bot-0");
	char names[2][SHK_SESSION_NAME_SIZE];
	char first[SHK_SESSION_NAME_SIZE] = "";

	shk_sessions_add(sessions, &ann, FAR, 0, names[0]);
	shk_sessions_add(sessions, &other, FAR, 0, names[1]);
	for (int i = 0; i < 2000; i++) {
		char user[48];
		char name[SHK_SESSION_NAME_SIZE];

		(void)snprintf(user, sizeof user, "system:serviceaccount:a:bot-%d", i);
		shk_sessions_add(sessions,
				 &(struct shk_login){.how = "token",
						     .token = "secret",
						     .person = {.user = user},
						     .until_ms = FAR},
				 FAR, 0, i == 0 ? first : name);
	}
	assert_false(is_there(sessions, first, 1));
	assert_true(is_there(sessions, names[0], 1));
	assert_true(is_there(sessions, names[1], 1));
	shk_sessions_free(sessions);
}

static void the_oldest_of_a_thousand_goes(void **)
{
	struct shk_sessions *sessions = shk_sessions_new();
	static char names[1001][SHK_SESSION_NAME_SIZE];
	char user[24];

	for (int i = 0; i < 1001; i++) {
		(void)snprintf(user, sizeof user, "user-%d", i);

		const struct shk_login login = token_of(user);

		shk_sessions_add(sessions, &login, FAR, 0, names[i]);
	}
	assert_false(is_there(sessions, names[0], 1));
	assert_true(is_there(sessions, names[1], 1));
	assert_true(is_there(sessions, names[1000], 1));
	shk_sessions_free(sessions);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(what_was_shown_is_kept),
	    cmocka_unit_test(whatever_ends_first_is_the_end),
	    cmocka_unit_test(what_was_ended_ends_once),
	    cmocka_unit_test(one_person_pushes_out_himself),
	    cmocka_unit_test(service_accounts_push_out_their_own),
	    cmocka_unit_test(the_oldest_of_a_thousand_goes),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
