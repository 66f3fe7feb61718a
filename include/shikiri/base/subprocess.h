/* subprocess.h - runs a program on given input, and captures its output and its complaint. */
#ifndef SHIKIRI_BASE_SUBPROCESS_H
#define SHIKIRI_BASE_SUBPROCESS_H

#include "shikiri/base/str.h"

struct shk_subprocess {
	const char *const *argv; /* ends with NULL; argv[0] is looked up in PATH */
	struct shk_sv input;
	size_t max_bytes; /* of its output */
	int64_t timeout_ms;
};

/* Fills the empty buffer out, which the caller frees in any case. Fails with NOT_FOUND if the
 * program is not installed, LIMIT for too much output or time, INPUT with the program's stderr if
 * it exits with an error, and otherwise IO. Call it before other threads start programs. */
enum shk_status shk_subprocess_run(const struct shk_subprocess *call, struct shk_buf *out,
				   struct shk_error *err) SHK_MUST_CHECK;

#endif
