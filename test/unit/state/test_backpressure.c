/* How many Bindings may be under way, and how long a bind waits for a slow API server. */
#include "fixture.h"

#include <stdio.h>

#include "../../../src/state/bindings.h"

#define TIMEOUT_MS INT64_C(4000)

static struct shk_bindings bindings;
static struct shk_bindings_env env;

static bool take_request(void *, const struct shk_kube_request *)
{
	return true;
}

static int set_up(void **)
{
	bindings = (struct shk_bindings){0};
	env =
	    (struct shk_bindings_env){.now_ms = 1, .timeout_ms = TIMEOUT_MS, .send = take_request};
	return 0;
}

static int tear_down(void **)
{
	struct shk_command *answered = NULL;

	shk_bindings_fini(&bindings, &(struct shk_bind_end){.text = ""}, &answered);
	shk_command_answer_all(answered);
	return 0;
}

static void apply(int pod, enum shk_op_kind kind, struct shk_command *command)
{
	char uid[16];
	const struct shk_op op = {.kind = kind,
				  .args = {.uid = uid},
				  .command = command,
				  .phase = SHK_BINDING_POSTING,
				  .end.text = ""};
	struct shk_command *answered = NULL;

	(void)snprintf(uid, sizeof uid, "%d", pod);
	shk_bindings_apply(&bindings, &op, 1, &env, &answered);
	shk_command_answer_all(answered);
}

/* Posts Bindings until there is a backlog. They all end after that time. Returns their number. */
static int post_window(int64_t took_ms)
{
	int n = 0;

	while (!shk_bindings_have_backlog(&bindings))
		apply(n++, SHK_OP_SEND, NULL);
	env.now_ms += took_ms;
	for (int i = 0; i < n; i++)
		apply(i, SHK_OP_END, NULL);
	return n;
}

static bool is_released(int64_t now_ms)
{
	struct shk_command *answered = NULL;
	bool is_answered;

	shk_bindings_release(&bindings, now_ms, &answered);
	is_answered = answered != NULL;
	shk_command_answer_all(answered);
	return is_answered;
}

static void the_window_follows_the_api_server(void **)
{
	assert_int_equal(post_window(TIMEOUT_MS - 1), 32);
	assert_int_equal(post_window(TIMEOUT_MS), 32);
	assert_int_equal(post_window(TIMEOUT_MS), 4);
	assert_int_equal(post_window(1), 4);
	assert_int_equal(post_window(1), 8);
	assert_int_equal(post_window(1), 16);
	assert_int_equal(post_window(1), 32);
	assert_int_equal(post_window(1), 32);
}

/* An uncertain Binding may rest for long, and must not stop the scheduler meanwhile. */
static void filter_waits_for_room_or_its_timeout(void **)
{
	for (int i = 0; i < 32; i++)
		apply(i, SHK_OP_SEND, NULL);
	shk_bindings_hold(&bindings, shk_command_new(SHK_COMMAND_AWAIT_BINDS, NULL, NULL), 100);
	shk_bindings_hold(&bindings, shk_command_new(SHK_COMMAND_AWAIT_BINDS, NULL, NULL), 200);
	assert_false(is_released(99));
	assert_true(is_released(100));
	assert_false(is_released(101));
	apply(0, SHK_OP_REST, NULL);
	assert_true(is_released(102));
}

static void a_bind_waits_longer_but_not_for_the_schedulers_timeout(void **)
{
	static const int64_t cases[][3] = {
	    {4000, 0, 4000},     {4000, 1000, 5000},    {4000, 60000, 8000},
	    {7000, 60000, 9000}, {20000, 60000, 20000},
	};

	for (int i = 0; i < (int)(sizeof cases / sizeof cases[0]); i++) {
		struct shk_command *command = shk_command_new(SHK_COMMAND_BIND, NULL, NULL);

		env.timeout_ms = cases[i][0];
		env.slack_ms = cases[i][1];
		apply(i, SHK_OP_SEND, command);
		assert_int_equal(command->until_ms - env.now_ms, cases[i][2]);
	}
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(the_window_follows_the_api_server),
	    TEST(filter_waits_for_room_or_its_timeout),
	    TEST(a_bind_waits_longer_but_not_for_the_schedulers_timeout),
	};

	return cmocka_run_group_tests_name("state backpressure", tests, NULL, NULL);
}
