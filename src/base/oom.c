#include "shikiri/base/oom.h"

#include <errno.h>
#include <signal.h>
#include <string.h>
#include <sysexits.h>
#include <unistd.h>

static const char *message;
static size_t message_len;

/* abort() signals its own thread, whose errno is still that of the failed allocation. One handler
 * thus covers every caller, also where a library allocated. */
static void on_abort(int number)
{
	if (errno == ENOMEM) {
		ssize_t written = write(STDERR_FILENO, message, message_len);

		(void)written; /* there is nowhere else to report to */
		_exit(EX_OSERR);
	}
	(void)raise(number); /* with the default action */
}

void shk_oom_report(const char *line)
{
	struct sigaction action = {.sa_handler = on_abort, .sa_flags = (int)SA_RESETHAND};

	message = line;
	message_len = strlen(line);
	(void)sigemptyset(&action.sa_mask);
	(void)sigaction(SIGABRT, &action, NULL); /* fails only for invalid arguments */
}
