/* program.h - other programs, for as long as they are needed and no longer.
 *
 * They share our stderr, and our stdin if it is a terminal: a login may ask there. When we end, in
 * whatever way, so do they. */
#ifndef SHIKIRICTL_PROGRAM_H
#define SHIKIRICTL_PROGRAM_H

#include <stdint.h>
#include <sys/types.h>

#include "shikiri/base/str.h"
#include "shikiri/base/watchdog.h"

/* How cli_program_run ended if not by the program's own exit status. */
enum { CLI_PROGRAM_MISSING = 127, CLI_PROGRAM_CUT = 256 };

struct cli_program {
	pid_t pid;
	int out; /* what it prints */
	struct shk_watchdog watchdog;
};

/* argv[0] is looked for in PATH. environment: "NAME=value" beside our own, then NULL; or NULL. */
void cli_program_start(const char *const *argv, const char *const *environment,
		       struct cli_program *ret_program);
/* Appends what it prints up to the end, or to the first newline. False: it took longer than until
 * deadline_ms of the boot clock, or it was too much. */
bool cli_program_read(const struct cli_program *program, bool one_line, int64_t deadline_ms,
		      struct shk_buf *out);
/* Discards pending output, waiting up to wait_ms for some. False: the program closed its stdout. */
bool cli_program_drain(const struct cli_program *program, int wait_ms);
void cli_program_stop(const struct cli_program *program);

/* One that goes on without us, and says nothing to anybody. */
void cli_program_launch(const char *const *argv);

/* From its start to its end: appends all that it prints and returns its exit status. */
int cli_program_run(const char *const *argv, const char *const *environment, int64_t within_ms,
		    struct shk_buf *out);
/* The same for a program whose failure is expected: its stderr is discarded. */
int cli_program_run_quietly(const char *const *argv, int64_t within_ms, struct shk_buf *out);

#endif
