#include "shikiri/base/subprocess.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "shikiri/base/arena.h"
#include "shikiri/base/clock.h"

#define CHUNK ((size_t)64 << 10)

extern char **environ;

/* Input and stderr are temporary files, so that only one pipe has to be served. */
struct streams {
	FILE *input;
	FILE *errors;
	int output[2];
};

/* Returns 0 or an errno value. */
static int spawn(const char *const *argv, const struct streams *streams, pid_t *ret_pid)
{
	posix_spawn_file_actions_t actions;
	struct shk_arena arena = {0};
	size_t n = 1;
	char **copy;
	int code;

	while (argv[n])
		n++;
	copy = SHK_NEW_ARRAY(&arena, n + 1, char *);
	for (size_t i = 0; i < n; i++)
		copy[i] = shk_arena_strdup(&arena, argv[i]);
	if (posix_spawn_file_actions_init(&actions) ||
	    posix_spawn_file_actions_adddup2(&actions, fileno(streams->input), STDIN_FILENO) ||
	    posix_spawn_file_actions_adddup2(&actions, streams->output[1], STDOUT_FILENO) ||
	    posix_spawn_file_actions_adddup2(&actions, fileno(streams->errors), STDERR_FILENO) ||
	    posix_spawn_file_actions_addclose(&actions, streams->output[0]))
		abort();
	code = posix_spawnp(ret_pid, argv[0], &actions, NULL, copy, environ);
	(void)posix_spawn_file_actions_destroy(&actions);
	shk_arena_fini(&arena);
	return code;
}

static enum shk_status read_output(const struct shk_subprocess *call, int fd, struct shk_buf *out,
				   struct shk_error *err)
{
	int64_t deadline_ms = shk_clock_boot_ms() + call->timeout_ms;

	while (out->len <= call->max_bytes) {
		struct pollfd wanted = {.fd = fd, .events = POLLIN};
		int64_t left_ms = deadline_ms - shk_clock_boot_ms();
		ssize_t n;

		if (left_ms <= 0)
			return shk_error_set(err, SHK_E_LIMIT, "%s took more than %lld s",
					     call->argv[0], (long long)(call->timeout_ms / 1000));
		if (poll(&wanted, 1, (int)left_ms) <= 0)
			continue;
		shk_buf_reserve(out, CHUNK + 1);
		n = read(fd, out->data + out->len, CHUNK);
		out->len += n > 0 ? (size_t)n : 0;
		out->data[out->len] = '\0';
		if (n <= 0)
			return SHK_OK;
	}
	return shk_error_set(err, SHK_E_LIMIT, "larger than %zu MiB", call->max_bytes >> 20);
}

static enum shk_status report_failure(const char *program, FILE *errors, struct shk_error *err)
{
	char text[sizeof err->text];
	ssize_t n = pread(fileno(errors), text, sizeof text - 1, 0);
	size_t len = n > 0 ? (size_t)n : 0;

	while (len > 0 && text[len - 1] == '\n')
		len--;
	text[len] = '\0';
	if (len == 0)
		return shk_error_set(err, SHK_E_INPUT, "%s failed", program);
	return shk_error_set(err, SHK_E_INPUT, "%s", text);
}

static enum shk_status run(const struct shk_subprocess *call, const struct streams *streams,
			   struct shk_buf *out, struct shk_error *err)
{
	enum shk_status status;
	int exit_status = -1;
	pid_t pid = 0;
	int code = spawn(call->argv, streams, &pid);

	(void)close(streams->output[1]);
	if (code == ENOENT)
		return shk_error_set(err, SHK_E_NOT_FOUND, "%s is not in PATH", call->argv[0]);
	if (code)
		return shk_error_set(err, SHK_E_IO, "cannot start %s", call->argv[0]);
	status = read_output(call, streams->output[0], out, err);
	if (status)
		(void)kill(pid, SIGKILL);
	do
		code = waitpid(pid, &exit_status, 0) < 0 ? errno : 0;
	while (code == EINTR);
	if (status || exit_status == 0)
		return status;
	return report_failure(call->argv[0], streams->errors, err);
}

static bool store_input(struct shk_sv input, FILE *file)
{
	return (input.len == 0 || fwrite(input.data, 1, input.len, file) == input.len) &&
	       fflush(file) == 0 && lseek(fileno(file), 0, SEEK_SET) == 0;
}

enum shk_status shk_subprocess_run(const struct shk_subprocess *call, struct shk_buf *out,
				   struct shk_error *err)
{
	struct streams streams = {.input = tmpfile(), .errors = tmpfile()};
	enum shk_status status;

	if (streams.input && streams.errors && store_input(call->input, streams.input) &&
	    pipe(streams.output) == 0) {
		status = run(call, &streams, out, err);
		(void)close(streams.output[0]);
	} else {
		status = shk_error_set(err, SHK_E_IO, "cannot write a temporary file for %s",
				       call->argv[0]);
	}
	if (streams.input)
		(void)fclose(streams.input);
	if (streams.errors)
		(void)fclose(streams.errors);
	return status;
}
