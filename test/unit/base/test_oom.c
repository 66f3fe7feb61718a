#include <errno.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <sysexits.h>
#include <unistd.h>

#include <cmocka.h>

#include "shikiri/base/oom.h"

#define SAID_SIZE 32

/* Aborts in a child with this errno, and returns its wait status. */
static int abort_child(int error, char said[SAID_SIZE])
{
	int ends[2];
	int status = 0;

	assert_int_equal(pipe(ends), 0);
	pid_t pid = fork();

	if (pid == 0) {
		(void)setrlimit(RLIMIT_CORE, &(struct rlimit){0});
		(void)dup2(ends[1], STDERR_FILENO);
		shk_oom_report("out of memory\n");
		errno = error;
		abort();
	}
	(void)close(ends[1]);
	assert_int_equal(waitpid(pid, &status, 0), pid);
	assert_true(read(ends[0], said, SAID_SIZE - 1) >= 0);
	(void)close(ends[0]);
	return status;
}

static void test_failed_allocation_is_reported(void **)
{
	char said[SAID_SIZE] = "";
	int status = abort_child(ENOMEM, said);

#ifdef __SANITIZE_THREAD__
	skip(); /* TSan overwrites errno before it calls a signal handler */
#endif
	assert_true(WIFEXITED(status) && WEXITSTATUS(status) == EX_OSERR);
	assert_string_equal(said, "out of memory\n");
}

static void test_other_aborts_are_unchanged(void **)
{
	char said[SAID_SIZE] = "";
	int status = abort_child(EINVAL, said);

	assert_true(WIFSIGNALED(status) && WTERMSIG(status) == SIGABRT);
	assert_string_equal(said, "");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_failed_allocation_is_reported),
	    cmocka_unit_test(test_other_aborts_are_unchanged),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
