/* commands.h - what each kind of command is: a row of one table. */
#ifndef SHIKIRI_STATE_COMMANDS_H
#define SHIKIRI_STATE_COMMANDS_H

#include "jobs.h"
#include "step.h"

struct shk_command_sort {
	/* Its part of the transaction; NULL: none. */
	enum shk_status (*run)(struct shk_step *step, struct shk_command *command,
			       struct shk_error *err);
	bool is_news;      /* it has happened, and can't be refused or forgotten */
	bool writes;       /* always: it is refused while the ledger can't be written */
	bool uses_reserve; /* it can lead to compaction, so it also runs on a full volume */
	/* What goes on after that, between other transactions; NULL: nothing. */
	shk_job_slice *slice;
};

const struct shk_command_sort *shk_command_sort(const struct shk_command *command);

#endif
