/* election.h - leader election on a Lease, as a state machine without I/O or clock.
 *
 * As in client-go, a candidate never compares the Lease's timestamps with its own clock. It waits
 * until it has seen no change for the Lease's duration, while the holder stops after two thirds
 * of that. Every write is conditional on the resourceVersion that was read.
 *
 * One addition: a holder without a ledger marks the Lease as degraded. It keeps binding pods
 * without GPUs, and any candidate that can reach the ledger may take the Lease early. */
#ifndef SHIKIRI_KUBE_ELECTION_H
#define SHIKIRI_KUBE_ELECTION_H

#include <stdint.h>

#define SHK_IDENTITY_SIZE  320
#define SHK_LEDGER_ID_SIZE 64

struct shk_lease {
	char holder[SHK_IDENTITY_SIZE]; /* "": released */
	char renew_time[48];            /* only compared for equality */
	int64_t duration_ms;
	int64_t transitions;
	bool is_degraded;
	char ledger_id[SHK_LEDGER_ID_SIZE]; /* outlasts holders, and a deletion; "": none */
};

/* Set the first two fields and zero the rest. Times are on the boot clock. */
struct shk_election {
	const char *identity;
	int64_t duration_ms;

	struct shk_lease observed;
	int64_t observed_ms;  /* when it last changed */
	int64_t unhealthy_ms; /* when the ledger was last unreachable */
	int64_t until_ms;     /* this candidate leads until then */
	uint64_t term;        /* as shk_leader_term, but it does not expire by itself */
	uint64_t n_terms;
};

int64_t shk_election_retry_ms(const struct shk_election *election);

/* Takes the result of a read, with the time of the response. lease is NULL if there is none. */
void shk_election_observe(struct shk_election *election, const struct shk_lease *lease,
			  int64_t now_ms);
/* Whether to write ret_lease over the one just observed; the caller adds renew_time. This may end
 * the term, which must take effect before the write is sent. */
bool shk_election_propose(struct shk_election *election, bool is_healthy, int64_t now_ms,
			  struct shk_lease *ret_lease);
/* The API server accepted the lease that was proposed at proposed_ms. */
void shk_election_confirm(struct shk_election *election, const struct shk_lease *lease,
			  int64_t proposed_ms, int64_t now_ms);
/* Stops leading. Returns whether to write ret_lease, so that a successor need not wait. */
bool shk_election_release(struct shk_election *election, struct shk_lease *ret_lease);

#endif
