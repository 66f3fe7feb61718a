/* test_long_reservations.c - a guaranteed entry that has reserved for queue.reserveAfter. */
#include "scene.h"

enum { OWNER, RIVAL, FILLER, GUEST, TENANT_COUNT };
enum { RESERVED, ELSEWHERE, THIRD };

static struct qsim_job *job;
static struct qsim_job *residents[4]; /* Each has one GPU on the reserved node. */

static void end(struct qsim_job *one, int64_t after_ms)
{
	replan(after_ms);
	qsim_end(&sim, one);
	replan(0);
}

/* The pod is deleted again, so the entry's pointers are not valid. */
static struct shk_entry probe(struct qsim_request request)
{
	struct qsim_job *one = submit(request);
	const struct shk_entry entry = *entry_of(one);

	end(one, 0);
	return entry;
}

static bool gets_turn(struct qsim_request request)
{
	return probe(request).state == SHK_ENTRY_TURN;
}

/* The owner has borrowed, so it is last by fair share. Only the first node has free GPUs. */
static int set_up(void **)
{
	const struct qsim_tenant tenants[] = {
	    [OWNER] = {.guaranteed = 10, .lendable = 10},
	    [RIVAL] = {.guaranteed = 10, .lendable = 10},
	    [FILLER] = {.guaranteed = 99, .lendable = 99},
	    [GUEST] = {.quota = "gpuEquivalents: {ceiling: 99}", .owns_first_rack = true}};

	qsim_init(&sim, NULL, tenants, TENANT_COUNT);
	qsim_add_nodes(&sim, 3, QSIM_WHOLE, 8);
	job = start(ONE(OWNER, 8), RESERVED);
	end(start(ONE(OWNER, 8), ELSEWHERE), HOURS(1));
	end(job, 0);
	for (size_t i = 0; i < 4; i++)
		residents[i] = start(ONE(FILLER, 1), RESERVED);
	(void)start(ONE(FILLER, 8), THIRD);
	return 0;
}

/* The reservation gains its fifth GPU after five hours, and is a second short of six. */
static void reserve(struct qsim_request request, int64_t n_free_elsewhere)
{
	(void)start(ONE(FILLER, 8 - n_free_elsewhere), ELSEWHERE);
	job = submit(request);
	end(residents[0], HOURS(5));
	replan(HOURS(1) - 1000);
	assert_string_equal(entry_of(job)->reservation.nodes[0], sim.nodes[RESERVED].name);
}

/* --- the order -------------------------------------------------------------------------------- */

static void it_then_precedes_guaranteed_pods_of_its_priority(void **)
{
	reserve(ONE(OWNER, 8), 0);
	assert_true(gets_turn(ONE(RIVAL, 1)));
	assert_int_equal(probe(ONE(RIVAL, 1)).position, 1);
	replan(1000);
	assert_int_equal(probe(ONE(RIVAL, 1)).behind, SHK_BEHIND_RESERVATION);
	assert_int_equal(probe(ONE(RIVAL, 1)).position, 2);
	assert_true(gets_turn(RANKED(RIVAL, 1, 1)));
}

static void its_tenants_other_entries_gain_nothing(void **)
{
	const struct qsim_job *older = submit(POD(OWNER, 8, .n_pods = 2));

	reserve(ONE(OWNER, 8), 0);
	replan(1000);
	assert_false(entry_of(older)->is_entitled);
	assert_false(gets_turn(ONE(RIVAL, 1)));
	assert_int_equal(probe(ONE(GUEST, 8)).position, 2);
	(void)submit(ONE(OWNER, 1));
	assert_int_equal(probe(ONE(RIVAL, 1)).position, 2);
	(void)submit(RANKED(OWNER, 1, 1));
	assert_int_equal(probe(RANKED(RIVAL, 1, 1)).position, 1);
}

static void it_precedes_nobody_while_it_reserves_nothing(void **)
{
	reserve(ONE(OWNER, 8), 0);
	qsim_cordon(&sim, &sim.nodes[ELSEWHERE], true);
	qsim_cordon(&sim, &sim.nodes[THIRD], true);
	replan(HOURS(6));
	assert_int_equal(entry_of(job)->reservation.n, 0);
	assert_int_equal(probe(ONE(RIVAL, 1)).position, 1);
}

/* --- yielded GPUs ----------------------------------------------------------------------------- */

static int64_t count_yielded(void)
{
	return entry_of(job)->reservation.yielded_parts / SHK_PARTS;
}

static void enter(int64_t n)
{
	replan(2000);
	(void)start(ONE(RIVAL, n), RESERVED);
}

static void borrowers_leave_as_many_gpus_as_have_entered(void **)
{
	reserve(ONE(OWNER, 8), 3);
	enter(1);
	assert_int_equal(count_yielded(), 1);
	assert_int_equal(entry_of(job)->reservation.idle_parts, 4 * SHK_PARTS);
	assert_true(gets_turn(ONE(GUEST, 2)));
	assert_true(probe(ONE(GUEST, 3)).is_behind_yield);
	assert_true(probe(POD(GUEST, 1, .n_pods = 3)).is_behind_yield);
	assert_true(probe(ONE(OWNER, 3)).is_behind_yield);
	assert_int_equal(probe(ONE(OWNER, 3)).behind, SHK_BEHIND_RESERVATION);
	assert_false(probe(ONE(GUEST, 4)).is_behind_yield);
	assert_true(gets_turn(RANKED(GUEST, 3, 1)));
	assert_true(gets_turn(RANKED(RIVAL, 3, -1)));
}

static void a_pod_counts_only_if_it_entered_late_and_not_for_long(void **)
{
	reserve(ONE(OWNER, 8), 2);
	(void)start(ONE(RIVAL, 1), RESERVED);
	enter(1);
	assert_int_equal(count_yielded(), 1);
	end(residents[1], HOURS(1));
	replan(HOURS(5) - 1000);
	assert_int_equal(count_yielded(), 1);
	replan(1000);
	assert_true(gets_turn(ONE(GUEST, 2)));
}

static void a_pod_that_was_there_before_the_reservation_has_not_entered(void **)
{
	(void)start(ONE(FILLER, 7), ELSEWHERE);
	for (size_t i = 0; i < sim.n_nodes; i++)
		qsim_cordon(&sim, &sim.nodes[i], true);
	job = submit(ONE(OWNER, 8));
	replan(HOURS(7));
	qsim_cordon(&sim, &sim.nodes[RESERVED], false);
	qsim_cordon(&sim, &sim.nodes[ELSEWHERE], false);
	(void)bind_new(ONE(RIVAL, 1), RESERVED);
	replan(1000);
	assert_int_equal(count_yielded(), 0);
	enter(1);
	assert_int_equal(count_yielded(), 1);
}

static void only_other_tenants_guaranteed_pods_count(void **)
{
	reserve(ONE(OWNER, 8), 2);
	replan(2000);
	(void)start(ONE(OWNER, 1), RESERVED);
	(void)start(ONE(GUEST, 1), RESERVED);
	assert_true(gets_turn(ONE(GUEST, 2)));
}

static void borrowers_leave_no_more_than_the_reservation_lacks(void **)
{
	reserve(ONE(OWNER, 6), 2);
	enter(2);
	assert_int_equal(count_yielded(), 2);
	end(residents[1], 0);
	end(residents[2], 0);
	assert_int_equal(count_yielded(), 1);
}

static void a_pod_counts_once_for_all_members_on_its_node(void **)
{
	reserve(POD(OWNER, 2, .n_pods = 4, .topology = "kubernetes.io/hostname"), 3);
	enter(1);
	assert_int_equal(count_yielded(), 1);
}

static void borrowers_may_take_other_devices(void **)
{
	const char *const other = "NVIDIA-A100-SXM4-80GB";

	reserve(ONE(OWNER, 8), 1);
	enter(1);
	qsim_add_nodes(&sim, 1, QSIM_MIG, 4);
	assert_true(gets_turn(POD(GUEST, 28, .n_pods = 1, .kind = QSIM_MIG)));
	assert_true(gets_turn(POD(OWNER, 28, .n_pods = 1, .kind = QSIM_MIG)));
	assert_false(gets_turn(ONE(GUEST, 1)));
	sim.product = other;
	qsim_add_nodes(&sim, 1, QSIM_WHOLE, 1);
	assert_true(gets_turn(POD(GUEST, 1, .n_pods = 1, .product = other)));
	sim.product = NULL;
	sim.rack_nodes = 99;
	qsim_add_nodes(&sim, 1, QSIM_WHOLE, 2);
	assert_true(gets_turn(ONE(GUEST, 2)));
	assert_int_equal(count_yielded(), 1);
}

static void each_borrower_gets_its_own_cause(void **)
{
	reserve(ONE(OWNER, 8), 1);
	enter(1);
	assert_true(entry_of(submit(ONE(GUEST, 1)))->is_behind_yield);
	assert_true(probe(ONE(GUEST, 1)).is_behind_yield);
	assert_false(probe(POD(GUEST, 1, .n_pods = 2)).is_behind_yield);
}

static void filter_holds_a_borrower_back_too(void **)
{
	const struct qsim_job *borrower;

	reserve(ONE(OWNER, 8), 1);
	enter(1);
	borrower = submit(ONE(GUEST, 1));
	qsim_run(&sim, sim.now_ms + 1000);
	assert_true(borrower->pods->attempts.was_queued);
	assert_int_equal(borrower->started_ms, 0);
}

static void no_pod_is_evicted_for_a_yielded_gpu(void **)
{
	struct shk_reclaim_input reclaim = {.round = 1};
	struct shk_map *maps[] = {&reclaim.served, &reclaim.victims, &reclaim.spared,
				  &reclaim.resting, &reclaim.barred};
	struct shk_pending_input input;
	struct shk_pending_plan *plan;
	struct shk_moment moment;

	for (size_t i = 0; i < sizeof maps / sizeof(void *); i++)
		shk_map_init(maps[i], &sim.arena, 0);
	for (int i = 0; i < 2; i++)
		(void)start(RANKED(GUEST, 1, -1), ELSEWHERE);
	reserve(ONE(OWNER, 8), 3);
	enter(2);
	replan(QSIM_MINUTE_MS);
	(void)submit(ONE(GUEST, 2));
	replan(QSIM_MINUTE_MS);
	assert_int_equal(count_yielded(), 1);
	moment = qsim_moment(&sim);
	input = qsim_input(&sim, &moment);
	input.reclaim = &reclaim;
	plan = shk_pending_plan_new(&input);
	assert_int_equal(plan->n_reclaims, 1);
	assert_int_equal(plan->reclaims->n_victims, 1);
	shk_pending_plan_unref(plan);
}

/* --- patience --------------------------------------------------------------------------------- */

static void assert_moves_after(int64_t after_ms)
{
	const char *node = shk_arena_strdup(&sim.arena, entry_of(job)->reservation.nodes[0]);

	replan(after_ms - 1);
	assert_string_equal(entry_of(job)->reservation.nodes[0], node);
	replan(1);
	assert_string_not_equal(entry_of(job)->reservation.nodes[0], node);
}

static void it_waits_as_long_again_as_it_has_gained_since_its_move(void **)
{
	reserve(ONE(OWNER, 8), 0);
	end(residents[1], HOURS(4) + 1000);
	(void)start(ONE(RIVAL, 1), RESERVED);
	assert_moves_after(HOURS(10));
	assert_moves_after(HOURS(6));
}

static void it_does_not_wait_longer_for_a_pod_that_may_never_end(void **)
{
	(void)start(POD(FILLER, 1, .n_pods = 1, .owner = "VirtualMachineInstance"), RESERVED);
	reserve(ONE(OWNER, 8), 0);
	end(residents[1], HOURS(4));
	assert_moves_after(HOURS(6));
}

static void winning_a_gpu_back_adds_no_patience(void **)
{
	reserve(ONE(OWNER, 8), 0);
	for (int i = 0; i < 3; i++)
		end(start(ONE(RIVAL, 1), RESERVED), HOURS(4));
	assert_moves_after(HOURS(6));
}

static void its_patience_does_not_follow_it_to_a_fuller_node(void **)
{
	reserve(ONE(OWNER, 8), 0);
	end(residents[1], HOURS(4));
	qsim_cordon(&sim, &sim.nodes[RESERVED], true);
	replan(0);
	assert_moves_after(HOURS(6));
}

static void its_patience_follows_it_to_an_emptier_node(void **)
{
	struct qsim_job *large = start(ONE(FILLER, 7), ELSEWHERE);

	reserve(ONE(OWNER, 8), 7);
	end(large, HOURS(4) + 1000);
	assert_string_equal(entry_of(job)->reservation.nodes[0], sim.nodes[ELSEWHERE].name);
	assert_moves_after(HOURS(10));
}

static void a_borrower_does_not_wait_longer(void **)
{
	for (int i = 0; i < 8; i++)
		(void)start(ONE(FILLER, 1), ELSEWHERE);
	qsim_cordon(&sim, &sim.nodes[THIRD], true);
	job = submit(ONE(GUEST, 8));
	replan(HOURS(6));
	end(residents[0], HOURS(5));
	end(residents[1], HOURS(5));
	assert_string_equal(entry_of(job)->reservation.nodes[0], sim.nodes[RESERVED].name);
	assert_moves_after(HOURS(6));
}

/* --- kept quota ------------------------------------------------------------------------------- */

static void nominate(const struct qsim_job *one, size_t node)
{
	const struct shk_nomination_object nomination = {
	    .uid = one->pods->pod.uid, .node = sim.nodes[node].name, .origin = SHK_NOMINATION_OWED};

	shk_world_nominate(qsim_world(&sim), &nomination);
	replan(0);
}

/* The pod goes first, as it would once its victims have ended. */
static struct qsim_job *submit_nominated(struct qsim_request request, size_t node)
{
	struct qsim_job *one = submit(request);

	nominate(one, node);
	assert_int_equal(entry_of(one)->position, 1);
	assert_int_equal(entry_of(one)->state, SHK_ENTRY_TURN);
	return one;
}

static bool is_deferred(struct qsim_request request)
{
	const struct qsim_job *one = submit(request);

	assert_int_equal(entry_of(one)->state, SHK_ENTRY_TURN);
	return shk_pending_defers(sim.plan, one->pods->pod.uid);
}

static void it_keeps_its_guarantee_during_another_pods_turn(void **)
{
	const struct qsim_request small = POD(OWNER, 1, .n_pods = 1, .duration_ms = HOURS(1));

	reserve(ONE(OWNER, 8), 3);
	(void)submit_nominated(small, ELSEWHERE);
	assert_false(is_deferred(small));
	assert_true(is_deferred(small));
	qsim_run(&sim, sim.now_ms + 60000);
	assert_int_equal(sim.nodes[ELSEWHERE].used, 8);
	assert_true(entry_of(job)->is_entitled);
}

#define ONE_A100 "nvidia.com/gpu/A100: {guaranteed: 1, ceiling: 8}"

/* The job reserves H100s, and a nominated pod has a turn on its tenant's one guaranteed A100. */
static void assert_turn_keeps_other_model(const char *quota)
{
	const struct qsim_tenant tenants[] = {[OWNER] = {.quota = quota},
					      [RIVAL] = {.guaranteed = 1}};
	const struct qsim_request small =
	    POD(OWNER, 1, .n_pods = 1, .product = "NVIDIA-A100-SXM4-80GB");

	qsim_fini(&sim);
	qsim_init(&sim, NULL, tenants, 2);
	qsim_add_nodes(&sim, 1, QSIM_WHOLE, 8);
	sim.product = small.product;
	qsim_add_nodes(&sim, 1, QSIM_WHOLE, 4);
	(void)start(ONE(RIVAL, 1), RESERVED);
	job = submit(ONE(OWNER, 8));
	if (!entry_of(job)->is_entitled)
		replan(HOURS(6));
	(void)submit_nominated(small, ELSEWHERE);
	assert_true(is_deferred(small));
	assert_int_equal(entry_of(job)->reservation.n, 1);
}

static void that_turn_still_keeps_its_guarantee_of_another_model(void **)
{
	assert_turn_keeps_other_model(
	    "nvidia.com/gpu/H100: {guaranteed: 8, lendable: 8}, " ONE_A100);
}

static void later_pods_also_borrow_during_that_turn_if_the_job_borrows(void **)
{
	assert_turn_keeps_other_model("nvidia.com/gpu/H100: {ceiling: 8}, " ONE_A100);
}

/* The later pod waits for its victims, and then another tenant takes the job's reservation. */
static void a_later_waiting_pod_does_not_replace_it_as_the_keeper(void **)
{
	struct qsim_job *later;

	(void)start(ONE(FILLER, 4), RESERVED);
	reserve(ONE(OWNER, 8), 0);
	later = submit(ONE(OWNER, 2));
	nominate(later, THIRD);
	assert_int_equal(entry_of(later)->state, SHK_ENTRY_BLOCKED);
	(void)submit(RANKED(RIVAL, 8, 1));
	assert_int_equal(entry_of(job)->reservation.n, 0);
	end(later, 0);
	qsim_add_nodes(&sim, 1, QSIM_WHOLE, 3);
	assert_true(is_deferred(ONE(OWNER, 3)));
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(it_then_precedes_guaranteed_pods_of_its_priority),
	    TEST(its_tenants_other_entries_gain_nothing),
	    TEST(it_precedes_nobody_while_it_reserves_nothing),
	    TEST(borrowers_leave_as_many_gpus_as_have_entered),
	    TEST(a_pod_counts_only_if_it_entered_late_and_not_for_long),
	    TEST(a_pod_that_was_there_before_the_reservation_has_not_entered),
	    TEST(only_other_tenants_guaranteed_pods_count),
	    TEST(borrowers_leave_no_more_than_the_reservation_lacks),
	    TEST(a_pod_counts_once_for_all_members_on_its_node),
	    TEST(borrowers_may_take_other_devices),
	    TEST(each_borrower_gets_its_own_cause),
	    TEST(filter_holds_a_borrower_back_too),
	    TEST(no_pod_is_evicted_for_a_yielded_gpu),
	    TEST(it_waits_as_long_again_as_it_has_gained_since_its_move),
	    TEST(it_does_not_wait_longer_for_a_pod_that_may_never_end),
	    TEST(winning_a_gpu_back_adds_no_patience),
	    TEST(its_patience_does_not_follow_it_to_a_fuller_node),
	    TEST(its_patience_follows_it_to_an_emptier_node),
	    TEST(a_borrower_does_not_wait_longer),
	    TEST(it_keeps_its_guarantee_during_another_pods_turn),
	    TEST(that_turn_still_keeps_its_guarantee_of_another_model),
	    TEST(later_pods_also_borrow_during_that_turn_if_the_job_borrows),
	    TEST(a_later_waiting_pod_does_not_replace_it_as_the_keeper),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
