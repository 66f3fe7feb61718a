#include "copy_ledger.h"

#include <stdio.h>
#include <string.h>

#include "process.h"
#include "shikiri/base/clock.h"
#include "shikiri/ledger/copy.h"

#define USAGE       "shikirid copy-ledger SOURCE TARGET"
#define PROGRESS_MS 10000 /* between two lines */

/* The signals are blocked, so that the copy can clean up. */
static bool is_interrupted(void)
{
	sigset_t pending;

	return sigpending(&pending) == 0 &&
	       (sigismember(&pending, SIGINT) == 1 || sigismember(&pending, SIGTERM) == 1);
}

static void print_progress(enum shk_copy_step step, uint64_t rows)
{
	static const char *const names[] = {[SHK_COPY_VERIFY] = "verifying the source",
					    [SHK_COPY_WRITE] = "copying",
					    [SHK_COPY_COMPARE] = "comparing the copy"};
	static int64_t next_ms[SHK_COPY_COMPARE + 1];
	int64_t now_ms = shk_clock_boot_ms();

	if (now_ms < next_ms[step])
		return;
	next_ms[step] = now_ms + PROGRESS_MS;
	(void)fprintf(stderr, "step %d of %d, %s: %llu rows so far\n", (int)step, SHK_COPY_COMPARE,
		      names[step], (unsigned long long)rows);
}

enum shk_status shikirid_copy_ledger(int argc, char **argv, struct shk_error *err)
{
	sigset_t blocked;
	uint64_t rows = 0;

	if (argc == 1 && (strcmp(argv[0], "--help") == 0 || strcmp(argv[0], "-h") == 0)) {
		(void)puts("Copy a ledger that no shikirid is using, and verify the copy.\n\n"
			   "Usage: " USAGE "\n\n"
			   "Each is a SQLite file or a postgresql:// URI. TARGET must be empty.");
		return SHK_OK;
	}
	if (argc != 2 || argv[0][0] == '-' || argv[1][0] == '-')
		return shk_error_set(err, SHK_E_INPUT, "usage: " USAGE);
	const struct shk_ledger_copy request = {.source = argv[0],
						.target = argv[1],
						.now_s = shk_clock_wall_s(),
						.is_cancelled = is_interrupted,
						.on_progress = print_progress};

	shikirid_setup_process(&blocked);
	if (shk_ledger_copy(&request, &rows, err))
		return err->status;
	(void)printf("copied and verified the ledger (%llu journal rows)\n",
		     (unsigned long long)rows);
	return SHK_OK;
}
