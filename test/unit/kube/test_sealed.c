/* The temporary files of systems without memfd_create, and the watchdog that removes them. */
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include <cmocka.h>

#include "shikiri/base/file.h"

#include "sealed.h"

static void test_only_the_owner_reads_it_until_it_is_closed(void **)
{
	struct shk_error err = {0};
	struct shk_buf text = {0};
	struct sealed sealed = {.fd = -1};
	struct stat info = {0};

	assert_int_equal(sealed_open(shk_sv("a key"), &sealed, &err), SHK_OK);
	assert_int_equal(lstat(sealed.path, &info), 0);
	assert_true(S_ISREG(info.st_mode));
	assert_int_equal(info.st_mode & 0777, 0600);
	assert_int_equal(shk_file_read(sealed.path, 100, &text, &err), SHK_OK);
	assert_string_equal(text.data, "a key");
	sealed_close(&sealed);
	assert_int_equal(access(sealed.path, F_OK), -1);
	assert_int_equal(waitpid(-1, NULL, WNOHANG), -1);
	shk_buf_fini(&text);
}

static void test_a_killed_process_leaves_no_file(void **)
{
	const struct timespec pause = {.tv_nsec = 10000000};
	struct shk_error err = {0};
	struct sealed sealed = {.fd = -1};
	int ends[2];
	pid_t pid;

	shk_pipe_open(ends);
	pid = fork();
	if (pid == 0) {
		if (sealed_open(shk_sv("a key"), &sealed, &err) == SHK_OK)
			(void)!write(ends[1], sealed.path, sizeof sealed.path);
		(void)raise(SIGKILL);
	}
	(void)close(ends[1]);
	assert_int_equal(read(ends[0], sealed.path, sizeof sealed.path), sizeof sealed.path);
	(void)close(ends[0]);
	assert_int_equal(waitpid(pid, NULL, 0), pid);
	for (int i = 0; i < 6000 && access(sealed.path, F_OK) == 0; i++)
		(void)nanosleep(&pause, NULL);
	assert_int_equal(access(sealed.path, F_OK), -1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_only_the_owner_reads_it_until_it_is_closed),
	    cmocka_unit_test(test_a_killed_process_leaves_no_file),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
