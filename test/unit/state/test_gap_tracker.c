/* test_gap_tracker.c - when gaps begin and end, and what the ledger notes. */
#include "live.h"

#include "../../../src/state/gap_tracker.h"
#include "../../../src/state/gaps.h"
#include "shikiri/ledger/gaps.h"

static const struct shk_kube_kind_health working;
static const struct shk_kube_kind_health interrupted = {.is_interrupted = true};
static struct shk_gap_tracker tracker;

/* Lets time pass, and returns the age of the ledger's note after the next look. */
static int64_t look_after(struct live *l, int64_t seconds, const struct shk_kube_kind_health *pods)
{
	struct shk_env *env = &l->f.env;
	struct shk_error err;

	env->now_s += seconds;
	env->now_ms += seconds * 1000;
	shk_gap_tracker_look(&tracker, l->f.boot.state, pods, env);
	assert_int_equal(shk_gap_tracker_note(&tracker, l->f.boot.state, false, env, &err), SHK_OK);
	return env->now_s - shk_ledger_seen_s(env->ledger);
}

static int set_up(void **state)
{
	tracker = (struct shk_gap_tracker){0};
	return live_set_up(state) || look_after(*state, 1, &working) != 0;
}

static void an_idle_note_is_as_old_as_the_last_news(void **state)
{
	struct live *l = *state;
	uint64_t seq = shk_ledger_seq(l->f.env.ledger);

	assert_int_equal(look_after(l, 59, &working), 59);
	assert_int_equal(look_after(l, 1, &(struct shk_kube_kind_health){.age_ms = 20000}), 20);
	assert_int_equal(shk_ledger_seq(l->f.env.ledger), seq);
}

static void a_longer_outage_takes_longer_to_catch_up(void **state)
{
	assert_int_equal(look_after(*state, 1, &interrupted), 1);
	assert_int_equal(look_after(*state, 2, &working), 3);
	assert_int_equal(look_after(*state, 1, &working), 0);

	assert_int_equal(look_after(*state, 50, &interrupted), 50);
	assert_int_equal(look_after(*state, 1, &working), 51);
	assert_int_equal(look_after(*state, 1, &interrupted), 52);
	assert_int_equal(look_after(*state, 27, &working), 79);
	assert_int_equal(look_after(*state, 1, &working), 0);
}

static void silence_and_a_frozen_process_are_gaps(void **state)
{
	struct live *l = *state;

	assert_int_equal(look_after(l, 600, &working), 600);
	assert_int_equal(look_after(l, 30, &working), 0);
	assert_false(l->f.env.is_in_gap);
	assert_int_equal(look_after(l, 1, &(struct shk_kube_kind_health){.age_ms = 91000}), 1);
	assert_true(l->f.env.is_in_gap);
}

static void the_note_follows_a_corrected_clock_and_a_shutdown(void **state)
{
	struct live *l = *state;
	struct shk_error err;

	l->f.env.now_s -= SHK_DAY_S;
	assert_int_equal(look_after(l, 1, &working), 0);
	assert_int_equal(look_after(l, 5, &working), 5);
	assert_int_equal(shk_gap_tracker_note(&tracker, l->f.boot.state, true, &l->f.env, &err),
			 SHK_OK);
	assert_int_equal(look_after(l, 0, &working), 0);
}

static void a_gap_lasts_until_the_pods_that_a_list_lacks_are_settled(void **state)
{
	struct live *l = *state;

	live_pod(l, SHK_FACT_PUT, "p1", GPU, "n1", "Running");
	live_deliver(l);
	shk_live_miss(l->f.boot.state->live, "p1"); /* as if the batch had been full */
	assert_int_equal(look_after(l, 5, &working), 5);
	assert_true(l->f.env.is_in_gap);
	live_tick(l, 1000);
	assert_int_equal(look_after(l, 1, &working), 0);
	assert_false(l->f.env.is_in_gap);
}

static enum shk_status fail_to_write(struct shk_ledger *, struct shk_error *err)
{
	return shk_error_set(err, SHK_E_FULL, "the disk is full");
}

static void a_note_that_fails_leaves_the_ledger_usable(void **state)
{
	struct live *l = *state;
	struct shk_error err;

	l->f.env.commit = fail_to_write;
	assert_int_equal(shk_gap_tracker_note(&tracker, l->f.boot.state, true, &l->f.env, &err),
			 SHK_E_FULL);
	l->f.env.commit = shk_ledger_commit;
	assert_int_equal(look_after(l, 1, &working), 0);
}

static void a_vanished_pods_charge_stays_closed_after_the_gap(void **state)
{
	struct live *l = *state;
	const struct shk_alloc alloc = {
	    .node = "n1", .is_force_deleted = true, .closed_s = l->f.env.now_s - 100};

	assert_int_equal(shk_closure_due_s(l->f.boot.state->current, &l->f.env, &alloc),
			 alloc.closed_s);
}

static void only_a_pod_that_finished_within_the_gap_is_billed_afterwards(void **state)
{
	struct live *l = *state;
	struct shk_pod pod;

	live_pod(l, SHK_FACT_PUT, "p1", GPU, "n1", "Running");
	live_deliver(l);
	assert_int_equal(look_after(l, 50, &interrupted), 50);
	pod = shk_edition_pod(l->f.boot.state->current, "p1")->pod;
	pod.phase = SHK_PHASE_SUCCEEDED;
	pod.finished_s = l->f.env.now_s - 49;
	assert_true(shk_gap_has_finished(&l->f.env, fixture_view(&l->f), &pod));
	pod.finished_s--;
	assert_false(shk_gap_has_finished(&l->f.env, fixture_view(&l->f), &pod));
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, live_tear_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(an_idle_note_is_as_old_as_the_last_news),
	    TEST(a_longer_outage_takes_longer_to_catch_up),
	    TEST(a_gap_lasts_until_the_pods_that_a_list_lacks_are_settled),
	    TEST(a_note_that_fails_leaves_the_ledger_usable),
	    TEST(a_vanished_pods_charge_stays_closed_after_the_gap),
	    TEST(only_a_pod_that_finished_within_the_gap_is_billed_afterwards),
	    TEST(silence_and_a_frozen_process_are_gaps),
	    TEST(the_note_follows_a_corrected_clock_and_a_shutdown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
