/* connector.h - connects to a PostgreSQL ledger on its own thread.
 *
 * Connecting can take seconds, during which the state thread must still bind pods without GPUs.
 * While the state thread has no ledger, a standby probes the database and a leader opens it. */
#ifndef SHIKIRI_STATE_CONNECTOR_H
#define SHIKIRI_STATE_CONNECTOR_H

#include "shikiri/kube/election.h"
#include "shikiri/kube/kube.h"
#include "shikiri/ledger/ledger.h"

struct shk_connector; /* opaque */

struct shk_connector_options {
	const char *uri;       /* borrowed */
	struct shk_kube *kube; /* borrowed; NULL: the cluster is emulated */
	const char *lease;     /* borrowed NAMESPACE/NAME, or NULL */
};

/* ledger is the one that the state thread starts with. If it is NULL, probed is the result of the
 * attempt to reach the database. */
struct shk_connector *shk_connector_new(const struct shk_connector_options *options,
					const struct shk_ledger *ledger,
					const struct shk_error *probed);
void shk_connector_free(struct shk_connector *connector); /* accepts NULL */

struct shk_connection {
	struct shk_ledger *ledger;
	uint64_t term;   /* in which it was opened */
	bool is_resumed; /* this daemon was its last writer, and nothing is missing */
};

/* Hands over a newly opened ledger, if there is one. */
bool shk_connector_take(struct shk_connector *connector, struct shk_connection *ret_connection);
/* Takes the ledger back and closes it. seq is the last that is known to be committed. failure is
 * why it could not be used, or NULL. */
void shk_connector_return(struct shk_connector *connector, struct shk_ledger *ledger, uint64_t seq,
			  const struct shk_error *failure);

/* Takes the ledger ID that the Lease records, before a term begins. Only that ledger is opened.
 * If the ID is removed, any ledger is accepted, and an empty database gets a new one. */
void shk_connector_expect(struct shk_connector *connector, const char *ledger_id);
/* Overwrites ledger_id with that of the open ledger, if one was opened in this term. */
void shk_connector_ledger_id(struct shk_connector *connector, uint64_t term,
			     char ledger_id[SHK_LEDGER_ID_SIZE]);

/* Why this daemon cannot use the database; SHK_OK if it can, or connector is NULL. Any thread. */
enum shk_status shk_connector_health(struct shk_connector *connector, struct shk_error *err);

#endif
