#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "backoff.h"
#include "shikiri/kube/election.h"

#define DURATION_MS 15000
#define REPLICAS    3

/* A read and a write that take no time. A NULL lease does not exist. */
static bool try_at(struct shk_election *election, struct shk_lease *lease, bool is_healthy,
		   int64_t now_ms)
{
	struct shk_lease next;

	shk_election_observe(election, lease, now_ms);
	if (!shk_election_propose(election, is_healthy, now_ms, &next))
		return false;
	(void)snprintf(next.renew_time, sizeof next.renew_time, "%lld", (long long)now_ms);
	shk_election_confirm(election, &next, now_ms, now_ms);
	if (lease)
		*lease = next;
	return true;
}

struct pair {
	struct shk_election a;
	struct shk_election b;
	struct shk_lease lease;
};

static struct pair a_leads(void)
{
	struct pair p = {.a = {.identity = "a", .duration_ms = DURATION_MS},
			 .b = {.identity = "b", .duration_ms = DURATION_MS}};

	assert_true(try_at(&p.a, &p.lease, true, 0));
	return p;
}

static void a_lease_expires_by_its_own_duration_after_it_was_seen(void **)
{
	struct pair p = a_leads();

	p.b.duration_ms = 3000;
	assert_int_equal(p.lease.transitions, 0);
	assert_false(try_at(&p.b, &p.lease, true, 100000));
	assert_false(try_at(&p.b, &p.lease, true, 114999));
	assert_true(try_at(&p.b, &p.lease, true, 115000));
	assert_int_equal(p.lease.transitions, 1);
}

static void only_a_renewal_in_time_continues_the_term(void **)
{
	struct pair p = a_leads();

	assert_true(try_at(&p.a, &p.lease, true, 9999));
	assert_int_equal(p.a.term, 1);
	assert_true(try_at(&p.a, &p.lease, true, 19999));
	assert_int_equal(p.a.term, 2);
	assert_int_equal(p.lease.transitions, 0);
}

static void only_the_holder_releases(void **)
{
	struct pair p = a_leads();
	struct shk_lease unused;

	assert_false(try_at(&p.b, &p.lease, true, 1));
	assert_false(shk_election_release(&p.b, &unused));
	assert_true(shk_election_release(&p.a, &p.lease));
	assert_true(try_at(&p.b, &p.lease, true, 2));
	assert_int_equal(p.lease.transitions, 1);
}

static void a_deleted_lease_stays_with_its_holder(void **)
{
	struct pair p = a_leads();

	assert_false(try_at(&p.b, &p.lease, true, 0));
	assert_false(try_at(&p.b, NULL, true, 1000));
	assert_true(try_at(&p.a, NULL, true, 2000));
	assert_false(try_at(&p.b, NULL, true, 15999));
	assert_true(try_at(&p.b, NULL, true, 16000));
}

static void a_degraded_holder_yields_only_to_a_healthy_candidate(void **)
{
	struct pair p = a_leads();

	assert_true(try_at(&p.a, &p.lease, false, 7000));
	assert_int_equal(p.a.term, 0);
	assert_false(try_at(&p.b, &p.lease, false, 7000));
	assert_false(try_at(&p.b, &p.lease, true, 12999));
	assert_true(try_at(&p.b, &p.lease, true, 13000));
	assert_false(try_at(&p.a, &p.lease, true, 14000));
	assert_int_equal(p.a.until_ms, 0);
}

/* --- simulation: delays, freezes, lost responses and ledger outages --- */

enum phase { READ, PROPOSE, WRITE, CONFIRM };

struct replica {
	struct shk_election election;
	enum phase phase;
	struct shk_lease lease;
	int version;
	int64_t offset_ms; /* of its clock */
	int64_t proposed_ms;
	int64_t wakes_ms;
	bool is_healthy;
};

struct simulation {
	struct backoff dice;
	struct replica replicas[REPLICAS];
	struct shk_lease lease;
	int version;
	int64_t now_ms;
	bool has_faults;
};

static bool fails(struct simulation *sim, int one_in)
{
	return sim->has_faults && backoff_random(&sim->dice, 1, one_in) == 1;
}

static enum phase step(struct simulation *sim, struct replica *r)
{
	int64_t now_ms = sim->now_ms + r->offset_ms;

	switch (r->phase) {
	case READ:
		r->lease = sim->lease;
		r->version = sim->version;
		return PROPOSE;
	case PROPOSE:
		r->proposed_ms = now_ms;
		shk_election_observe(&r->election, &r->lease, now_ms);
		return shk_election_propose(&r->election, r->is_healthy, now_ms, &r->lease) ? WRITE
											    : READ;
	case WRITE:
		if (r->version != sim->version)
			return READ;
		(void)snprintf(r->lease.renew_time, sizeof r->lease.renew_time, "%d",
			       ++sim->version);
		sim->lease = r->lease;
		return CONFIRM;
	case CONFIRM:
		shk_election_confirm(&r->election, &r->lease, r->proposed_ms, now_ms);
	}
	return READ;
}

/* Returns how many replicas may write the ledger at the end. */
static int simulate(struct simulation *sim, int64_t until_ms)
{
	int n_writers = 0;

	for (; sim->now_ms < until_ms; sim->now_ms += 250) {
		n_writers = 0;
		for (struct replica *r = sim->replicas; r < sim->replicas + REPLICAS; r++) {
			if (fails(sim, 150))
				r->wakes_ms = sim->now_ms + backoff_random(&sim->dice, 0, 30000);
			if (fails(sim, 200))
				r->is_healthy = !r->is_healthy;
			if (sim->now_ms >= r->wakes_ms)
				r->phase = fails(sim, 8) ? READ : step(sim, r);
			n_writers += r->election.term != 0 &&
				     sim->now_ms + r->offset_ms < r->election.until_ms;
		}
		assert_in_range(n_writers, 0, 1);
	}
	return n_writers;
}

static void terms_never_overlap_and_a_healthy_replica_wins(void **)
{
	static const char *const names[REPLICAS] = {"a", "b", "c"};
	int64_t transitions = 0;

	for (uint64_t seed = 0; seed < 200; seed++) {
		struct simulation sim = {.dice.random = seed, .has_faults = true};

		for (int i = 0; i < REPLICAS; i++)
			sim.replicas[i] = (struct replica){
			    .election = {.identity = names[i], .duration_ms = DURATION_MS},
			    .offset_ms = backoff_random(&sim.dice, 0, 1000000),
			};
		(void)simulate(&sim, 600000);
		sim.has_faults = false;
		sim.replicas[0].is_healthy = true;
		sim.replicas[0].wakes_ms = sim.replicas[1].wakes_ms = 0;
		sim.replicas[2].wakes_ms = INT64_MAX;
		assert_int_equal(simulate(&sim, 620000), 1);
		transitions += sim.lease.transitions;
	}
	assert_true(transitions > 1000);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_lease_expires_by_its_own_duration_after_it_was_seen),
	    cmocka_unit_test(only_a_renewal_in_time_continues_the_term),
	    cmocka_unit_test(only_the_holder_releases),
	    cmocka_unit_test(a_deleted_lease_stays_with_its_holder),
	    cmocka_unit_test(a_degraded_holder_yields_only_to_a_healthy_candidate),
	    cmocka_unit_test(terms_never_overlap_and_a_healthy_replica_wins),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
