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

/* This is the answer of a decision, reclaim, the queue or the MIG planner to one change. */
struct shk_trial {
	bool has_passed;
	const char *node; /* Only a decision names the best node, and counts those that passed. */
	size_t n_nodes;
};

struct shk_unblockers {
	struct shk_unblocker items[SHK_UNBLOCKERS];
	size_t n;
};

/* This is the only way to add a fix. It drops one whose trial failed, or that has no room. */
void shk_unblockers_add(struct shk_unblockers *list, struct shk_trial trial,
			struct shk_unblocker fix);

#endif
