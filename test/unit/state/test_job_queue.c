/* test_job_queue.c - the order in which long reads get their slices. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "../../../src/state/jobs.h"

#define MIB ((size_t)1 << 20)

static struct shk_jobs jobs;
static struct shk_buf slices;

static enum shk_status note_slice(struct shk_job *job, struct shk_ledger *, bool *ret_done,
				  struct shk_error *)
{
	shk_buf_puts(&slices, job->command->caller.request_id);
	*ret_done = false;
	return SHK_OK;
}

static void add(const char *user, const char *name, size_t bytes, struct shk_answer *answer)
{
	const struct shk_caller caller = {.actor = user, .request_id = name};
	struct shk_command *command = shk_command_new(SHK_COMMAND_USAGE, &caller, answer);

	command->usage = shk_usage_new(&command->arena, &(struct shk_usage_query){.tenant = NULL});
	command->usage->bytes = bytes;
	shk_jobs_add(&jobs, command, note_slice);
}

static void assert_slices(const char *expected)
{
	shk_buf_clear(&slices);
	for (const char *at = expected; *at; at++)
		shk_jobs_step(&jobs, NULL);
	assert_string_equal(slices.data, expected);
}

static int tear_down(void **)
{
	shk_jobs_cancel(&jobs, "stopping");
	shk_buf_fini(&slices);
	return 0;
}

static void callers_take_turns(void **)
{
	add("busy", "a", 0, NULL);
	add("busy", "b", 0, NULL);
	add("other", "X", 0, NULL);
	assert_slices("aXbXaXbX");
}

static void one_caller_cannot_fill_the_queue(void **)
{
	for (int i = 0; i < 40; i++)
		add("busy", "a", 0, NULL);
	add("other", "X", 0, NULL);
	assert_int_equal(jobs.n, 17);
	assert_slices("aXaX");
}

static void without_memory_only_the_largest_and_the_small_go_on(void **)
{
	add("a", "a", 40 * MIB, NULL);
	add("b", "b", 100 * MIB, NULL);
	assert_slices("abab");
	add("c", "c", 30 * MIB, NULL);
	add("d", "d", MIB / 2, NULL);
	assert_slices("bdbd");
}

static void ignore(struct shk_answer *)
{
}

static bool has_gone(const struct shk_answer *)
{
	return true;
}

static void an_abandoned_job_ends(void **)
{
	struct shk_answer answer = {.done = ignore, .is_abandoned = has_gone};

	add("a", "a", 0, &answer);
	add("b", "b", 0, NULL);
	jobs.first->next_look_ms = 0;
	assert_slices("bb");
	assert_int_equal(answer.status, SHK_E_UNAVAILABLE);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_teardown(callers_take_turns, tear_down),
	    cmocka_unit_test_teardown(one_caller_cannot_fill_the_queue, tear_down),
	    cmocka_unit_test_teardown(without_memory_only_the_largest_and_the_small_go_on,
				      tear_down),
	    cmocka_unit_test_teardown(an_abandoned_job_ends, tear_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
