#include "shikiri/base/watchdog.h"

#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

void shk_pipe_open(int ret_ends[2])
{
	if (pipe(ret_ends) != 0 || fcntl(ret_ends[0], F_SETFD, FD_CLOEXEC) != 0 ||
	    fcntl(ret_ends[1], F_SETFD, FD_CLOEXEC) != 0)
		abort();
}

/* Its own session keeps the terminal's signals, such as Ctrl-C, from the shell. */
[[noreturn]] static void exec_shell(int input, const char *command, const char *argument)
{
	char *const environment[] = {NULL};
	int nothing = open("/dev/null", O_WRONLY | O_CLOEXEC);

	if (setsid() >= 0 && dup2(input, STDIN_FILENO) >= 0 &&
	    fcntl(STDIN_FILENO, F_SETFD, 0) == 0 && dup2(nothing, STDOUT_FILENO) >= 0 &&
	    dup2(nothing, STDERR_FILENO) >= 0)
		(void)execle("/bin/sh", "sh", "-c", "read -r line; eval \"$0\"", command, argument,
			     (char *)NULL, environment);
	_exit(126);
}

void shk_watchdog_start(const char *command, const char *argument,
			struct shk_watchdog *ret_watchdog)
{
	int ends[2];

	shk_pipe_open(ends);
	*ret_watchdog = (struct shk_watchdog){.pid = fork(), .pipe = ends[1]};
	if (ret_watchdog->pid < 0)
		abort();
	if (ret_watchdog->pid == 0)
		exec_shell(ends[0], command, argument);
	(void)close(ends[0]);
}

void shk_watchdog_cancel(const struct shk_watchdog *watchdog)
{
	if (watchdog->pid == 0)
		return;
	(void)kill(watchdog->pid, SIGKILL);
	(void)waitpid(watchdog->pid, NULL, 0);
	(void)close(watchdog->pipe);
}
