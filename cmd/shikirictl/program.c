#define _XOPEN_SOURCE 700 /* putenv */
#include "program.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "shikiri/base/clock.h"

#define MOST_OUTPUT (1u << 20)
#define LOOK_MS     5
#define MERCY_MS    1000 /* between SIGTERM and SIGKILL */

/* A copy for the child, whose exec wants it writable. NULL gives an empty one. */
static char **copy_of(const char *const *texts)
{
	size_t n = 0;
	char **copy;

	while (texts && texts[n])
		n++;
	copy = calloc(n + 1, sizeof *copy);
	for (size_t i = 0; copy && i < n; i++)
		copy[i] = strdup(texts[i]);
	if (!copy)
		abort();
	return copy;
}

/* In the child. */
[[noreturn]] static void become(const char *const *argv, const char *const *environment, int out)
{
	int nothing = isatty(STDIN_FILENO) ? STDIN_FILENO : open("/dev/null", O_RDONLY | O_CLOEXEC);

	if (dup2(nothing, STDIN_FILENO) < 0 || dup2(out, STDOUT_FILENO) < 0)
		_exit(126);
	for (char **line = copy_of(environment); *line; line++)
		(void)putenv(*line); /* NOLINT(concurrency-mt-unsafe): one thread */
	(void)execvp(argv[0], copy_of(argv));
	_exit(errno == ENOENT ? CLI_PROGRAM_MISSING : 126);
}

static void start(const char *const *argv, const char *const *environment, bool is_quiet,
		  struct cli_program *ret_program)
{
	int ends[2];
	char pid[24];

	shk_pipe_open(ends);
	*ret_program = (struct cli_program){.pid = fork(), .out = ends[0]};
	if (ret_program->pid < 0)
		abort();
	if (ret_program->pid == 0 && is_quiet && !freopen("/dev/null", "w", stderr))
		_exit(126);
	if (ret_program->pid == 0)
		become(argv, environment, ends[1]);
	(void)close(ends[1]);
	(void)snprintf(pid, sizeof pid, "%ld", (long)ret_program->pid);
	shk_watchdog_start("kill \"$1\"", pid, &ret_program->watchdog);
}

void cli_program_start(const char *const *argv, const char *const *environment,
		       struct cli_program *ret_program)
{
	start(argv, environment, false, ret_program);
}

static bool is_readable(int fd, int64_t deadline_ms)
{
	struct pollfd wanted = {.fd = fd, .events = POLLIN};
	int64_t left_ms = deadline_ms - shk_clock_boot_ms();

	return left_ms > 0 && poll(&wanted, 1, (int)left_ms) > 0;
}

bool cli_program_read(const struct cli_program *program, bool one_line, int64_t deadline_ms,
		      struct shk_buf *out)
{
	char chunk[4096];

	while (out->len < MOST_OUTPUT && is_readable(program->out, deadline_ms)) {
		ssize_t n = read(program->out, chunk, sizeof chunk);

		if (n <= 0)
			return true;
		shk_buf_add(out, chunk, (size_t)n);
		if (one_line && memchr(chunk, '\n', (size_t)n))
			return true;
	}
	return false;
}

bool cli_program_drain(const struct cli_program *program, int wait_ms)
{
	struct pollfd wanted = {.fd = program->out, .events = POLLIN};
	char chunk[4096];

	for (size_t i = 0; i < MOST_OUTPUT / sizeof chunk; i++) {
		if (poll(&wanted, 1, i == 0 ? wait_ms : 0) <= 0)
			break;
		if (read(program->out, chunk, sizeof chunk) <= 0)
			return false;
	}
	return true;
}

/* Whether it has ended by then; if so, it is no more. */
static bool has_ended(pid_t pid, int64_t deadline_ms, int *ret_status)
{
	while (waitpid(pid, ret_status, WNOHANG) == 0) {
		if (shk_clock_boot_ms() >= deadline_ms)
			return false;
		(void)poll(NULL, 0, LOOK_MS);
	}
	return true;
}

void cli_program_stop(const struct cli_program *program)
{
	int status = 0;

	(void)kill(program->pid, SIGTERM);
	if (!has_ended(program->pid, shk_clock_boot_ms() + MERCY_MS, &status)) {
		(void)kill(program->pid, SIGKILL);
		(void)waitpid(program->pid, &status, 0);
	}
	shk_watchdog_cancel(&program->watchdog);
	(void)close(program->out);
}

[[noreturn]] static void become_nobodys(const char *const *argv)
{
	int nothing = open("/dev/null", O_RDWR | O_CLOEXEC);

	for (int fd = STDIN_FILENO; fd <= STDERR_FILENO; fd++) {
		if (dup2(nothing, fd) < 0)
			_exit(126);
	}
	(void)execvp(argv[0], copy_of(argv));
	_exit(CLI_PROGRAM_MISSING);
}

/* Its parent ends at once, so that nobody has to wait for it. */
void cli_program_launch(const char *const *argv)
{
	pid_t pid = fork();
	int status = 0;

	if (pid < 0)
		abort();
	if (pid == 0) {
		if (setsid() < 0 || fork() != 0)
			_exit(0);
		become_nobodys(argv);
	}
	(void)waitpid(pid, &status, 0);
}

static int run(const char *const *argv, const char *const *environment, bool is_quiet,
	       int64_t within_ms, struct shk_buf *out)
{
	int64_t deadline_ms = shk_clock_boot_ms() + within_ms;
	struct cli_program program;
	int status = 0;

	start(argv, environment, is_quiet, &program);
	if (!cli_program_read(&program, false, deadline_ms, out) ||
	    !has_ended(program.pid, deadline_ms, &status)) {
		cli_program_stop(&program);
		return CLI_PROGRAM_CUT;
	}
	shk_watchdog_cancel(&program.watchdog);
	(void)close(program.out);
	return WIFEXITED(status) ? WEXITSTATUS(status) : CLI_PROGRAM_CUT;
}

int cli_program_run(const char *const *argv, const char *const *environment, int64_t within_ms,
		    struct shk_buf *out)
{
	return run(argv, environment, false, within_ms, out);
}

int cli_program_run_quietly(const char *const *argv, int64_t within_ms, struct shk_buf *out)
{
	return run(argv, NULL, true, within_ms, out);
}
