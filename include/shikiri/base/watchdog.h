/* watchdog.h - a shell command that cleans up when this process ends, even by SIGKILL.
 *
 * The shell waits for the end of a pipe that only this process writes to. Without /bin/sh, as in
 * the container image, nothing runs. No other thread may start a program during _start. */
#ifndef SHIKIRI_BASE_WATCHDOG_H
#define SHIKIRI_BASE_WATCHDOG_H

#include <sys/types.h>

struct shk_watchdog {
	pid_t pid; /* 0: none */
	int pipe;
};

/* The command gets the argument as "$1", and no environment. */
void shk_watchdog_start(const char *command, const char *argument,
			struct shk_watchdog *ret_watchdog);
/* The command does not run. Accepts a zeroed watchdog. */
void shk_watchdog_cancel(const struct shk_watchdog *watchdog);

/* pipe(), but other programs inherit neither end. Aborts on failure. */
void shk_pipe_open(int ret_ends[2]);

#endif
