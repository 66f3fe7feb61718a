/* start.h - the first edition: rules, the ledger's documents, and a cluster that was read from
 * files or will be told of by the API server. */
#ifndef SHIKIRI_STATE_START_H
#define SHIKIRI_STATE_START_H

#include "shikiri/ledger/ledger.h"
#include "shikiri/mirror/edition.h"
#include "shikiri/state/command.h"
#include "shikiri/wire/cluster.h"

struct shk_state; /* state.h */

struct shk_start {
	const struct shk_policy *policy; /* NULL: the one set by request, or the built-in one */
	struct shk_apply_input apply;
	const struct shk_cluster *cluster; /* NULL: nobody has told of it yet */
	bool only_advises;                 /* binds are refused */
	bool reads_resources;              /* --custom-resources */
};

/* What ledger and cluster made of each other. */
struct shk_reconcile_report {
	size_t kept;      /* rows that agree */
	size_t assigned;  /* of these: pending in the cluster, bound by the ledger */
	size_t ended;     /* rows whose pod is gone, ended or elsewhere */
	size_t adopted;   /* placed GPU pods without a row */
	size_t uncounted; /* placed GPU pods that can't be counted */
};

/* For the on_migration of a ledger's options. */
void shk_state_log_migration(const char *step);

/* ledger stays the caller's. If it is NULL, the state starts with its ledger down. */
enum shk_status shk_state_start(const struct shk_start *start, struct shk_ledger *ledger,
				struct shk_state **ret_state,
				struct shk_reconcile_report *ret_report,
				struct shk_error *err) SHK_MUST_CHECK;
/* Valid until the state changes. */
const struct shk_edition *shk_state_edition(const struct shk_state *state);
void shk_state_free(struct shk_state *state); /* accepts NULL */

#endif
