#include "shikiri/kube/election.h"

#include <stdio.h>
#include <string.h>

int64_t shk_election_retry_ms(const struct shk_election *election)
{
	return election->duration_ms * 2 / 15;
}

static bool is_holder(const struct shk_election *election)
{
	return strcmp(election->observed.holder, election->identity) == 0;
}

void shk_election_observe(struct shk_election *election, const struct shk_lease *lease,
			  int64_t now_ms)
{
	struct shk_lease seen = lease ? *lease : election->observed;

	/* The holder of a deleted Lease may have renewed it just before, and still leads. */
	if (!lease) {
		seen.renew_time[0] = '\0';
		seen.is_degraded = false;
	}
	if (strcmp(seen.holder, election->observed.holder) != 0 ||
	    strcmp(seen.renew_time, election->observed.renew_time) != 0)
		election->observed_ms = now_ms;
	election->observed = seen;
	if (!is_holder(election))
		election->until_ms = 0;
}

static bool may_acquire(const struct shk_election *election, int64_t now_ms)
{
	const struct shk_lease *lease = &election->observed;

	if (lease->holder[0] == '\0' || now_ms - election->observed_ms >= lease->duration_ms)
		return true;
	/* After an outage of the database itself, the holder gets time to reconnect. */
	return lease->is_degraded &&
	       now_ms - election->unhealthy_ms >= 3 * shk_election_retry_ms(election);
}

bool shk_election_propose(struct shk_election *election, bool is_healthy, int64_t now_ms,
			  struct shk_lease *ret_lease)
{
	bool was_held = election->observed.duration_ms > 0;

	if (!is_healthy) {
		election->unhealthy_ms = now_ms;
		election->term = 0;
	}
	if (!is_holder(election) && !may_acquire(election, now_ms))
		return false;
	*ret_lease = (struct shk_lease){
	    .duration_ms = election->duration_ms,
	    .transitions = election->observed.transitions + (was_held && !is_holder(election)),
	    .is_degraded = !is_healthy,
	};
	(void)snprintf(ret_lease->holder, sizeof ret_lease->holder, "%s", election->identity);
	memcpy(ret_lease->ledger_id, election->observed.ledger_id, SHK_LEDGER_ID_SIZE);
	return true;
}

void shk_election_confirm(struct shk_election *election, const struct shk_lease *lease,
			  int64_t proposed_ms, int64_t now_ms)
{
	if (!lease->is_degraded && (election->term == 0 || now_ms >= election->until_ms))
		election->term = ++election->n_terms;
	election->until_ms = proposed_ms + election->duration_ms * 2 / 3;
	shk_election_observe(election, lease, now_ms);
}

bool shk_election_release(struct shk_election *election, struct shk_lease *ret_lease)
{
	election->until_ms = 0;
	*ret_lease =
	    (struct shk_lease){.duration_ms = 1000, .transitions = election->observed.transitions};
	memcpy(ret_lease->ledger_id, election->observed.ledger_id, SHK_LEDGER_ID_SIZE);
	return is_holder(election);
}
