/* unblocker.h - an action that would let a Pending pod start. */
#ifndef SHIKIRI_ADVICE_UNBLOCKER_H
#define SHIKIRI_ADVICE_UNBLOCKER_H

#include <stddef.h>

#define SHK_UNBLOCKERS ((size_t)5)

enum shk_help {
	SHK_HELP_WAIT_FOR,    /* pods of the own tenant */
	SHK_HELP_REPARTITION, /* The MIG planner has a change for the pod. */
	SHK_HELP_CHANGE,      /* of the pod */
	SHK_HELP_GRANT,
	SHK_HELP_PREEMPT,
	SHK_HELP_ADMIN, /* what only an administrator can do */
	SHK_HELP_COUNT,
};

const char *shk_help_name(enum shk_help help); /* "waitFor" */

/* Something that would let the pod pass: it was tried. */
struct shk_unblocker {
	enum shk_help help;
	const char *text;
	const char *command; /* one line to paste */
};

#endif
