/* test_priorities.c - a job keeps its guarantee from its tenant's pods of a lower priority. */
#include "scene.h"

#define SMALL(...) POD(TEAM, 1, .n_pods = 1, __VA_ARGS__)
#define JOB(...)   POD(TEAM, 4, .n_pods = 1, .priority = 10, __VA_ARGS__)
#define A100       "NVIDIA-A100-SXM4-80GB"

enum { TEAM, OTHER, TENANT_COUNT };

/* The other tenant keeps so much that the team cannot borrow. */
static const struct qsim_tenant tight[] = {{.guaranteed = 4, .lendable = 4}, {.guaranteed = 99}};
static const struct qsim_tenant roomy[] = {{.guaranteed = 4, .lendable = 4}, {.guaranteed = 1}};
static const struct qsim_tenant unlent[] = {{.guaranteed = 4}, {.guaranteed = 12, .lendable = 12}};
static const struct qsim_tenant twice[] = {{.guaranteed = 8, .lendable = 8}, {.guaranteed = 99}};

/* A job fits only on the first n_large nodes. The four after them have three GPUs each. */
static void open_site(const struct qsim_tenant *tenants, size_t n_large)
{
	qsim_init(&sim, NULL, tenants, TENANT_COUNT);
	qsim_add_nodes(&sim, n_large, QSIM_WHOLE, 4);
	qsim_add_nodes(&sim, 4, QSIM_WHOLE, 3);
}

static struct qsim_job *submit_and_wait(struct qsim_request request)
{
	struct qsim_job *job = submit(request);

	replan(HOURS(6));
	return job;
}

/* One small pod is enough to keep the job out of the guarantee. */
static struct qsim_job *wait_behind(const struct qsim_tenant *tenants, struct qsim_request resident)
{
	open_site(tenants, 1);
	start(resident, 0);
	start(ONE(TEAM, 1), 1);
	return submit_and_wait(JOB());
}

static bool is_within(struct qsim_request request)
{
	return entry_of(submit(request))->is_entitled;
}

static const struct shk_alloc *turn_of(struct qsim_request request)
{
	const struct shk_alloc *turn = entry_of(submit(request))->members->turn;

	assert_non_null(turn);
	return turn;
}

static void it_keeps_the_guarantee_once_it_has_waited(void **)
{
	struct qsim_job *job;
	struct qsim_job *small;

	open_site(tight, 1);
	start(ONE(TEAM, 1), 0);
	job = submit(JOB(.never_preempts = true));
	replan(HOURS(6) - 1000);
	small = submit(SMALL());
	assert_int_equal(entry_of(small)->state, SHK_ENTRY_TURN);
	replan(1000);
	assert_true(entry_of(job)->keeps_by_priority);
	assert_int_equal(entry_of(small)->state, SHK_ENTRY_BLOCKED);
	assert_int_equal(entry_of(small)->behind, SHK_BEHIND_KEPT_QUOTA);
	assert_true(entry_of(small)->is_outranked);
}

static void it_holds_back_neither_its_own_priority_nor_a_service(void **)
{
	wait_behind(tight, ONE(OTHER, 1));
	assert_false(is_within(SMALL()));
	assert_non_null(entry_of(submit(SMALL(.restarts_always = true)))->members->turn);
	assert_non_null(entry_of(submit(SMALL(.priority = 10)))->members->turn);
}

static void a_started_group_gets_its_missing_member(void **)
{
	struct qsim_job *group;

	wait_behind(roomy, ONE(OTHER, 1));
	start(ONE(OTHER, 3), 2);
	start(ONE(TEAM, 2), 3);
	group = start(POD(TEAM, 1, .n_pods = 2), 1);
	assert_false(shk_pending_member(sim.plan, group->pods[1].pod.uid)->turn->is_deferred);
}

static void a_pod_that_is_held_back_may_borrow(void **)
{
	wait_behind(roomy, ONE(OTHER, 1));
	assert_true(turn_of(SMALL())->is_deferred);
}

/* Beside what the team keeps, this leaves one GPU to borrow. */
static void expect_one_borrower(int64_t n_on_last_node)
{
	start(ONE(OTHER, 3), 2);
	start(ONE(OTHER, 3), 3);
	start(ONE(OTHER, n_on_last_node), 4);
	assert_true(turn_of(SMALL())->is_deferred);
	assert_null(entry_of(submit(SMALL()))->members->turn);
}

static void it_may_not_borrow_what_its_tenant_keeps(void **)
{
	wait_behind(unlent, ONE(OTHER, 4));
	expect_one_borrower(1);
}

static void nor_may_a_pod_behind_a_guaranteed_entry(void **)
{
	open_site(unlent, 1);
	start(ONE(OTHER, 2), 0);
	assert_true(is_within(ONE(TEAM, 4)));
	expect_one_borrower(3);
	assert_string_equal(turn_of(SMALL(.deadline_s = 60))->node, sim.nodes[0].name);
}

/* Neither the node pool nor the other nodes have more free GPUs than the team keeps. */
static void what_its_tenant_keeps_counts_once_beside_a_node_pool(void **)
{
	static const struct qsim_tenant tenants[] = {{.guaranteed = 4, .owns_first_rack = true},
						     {.guaranteed = 4}};

	qsim_init(&sim, NULL, tenants, TENANT_COUNT);
	sim.rack_nodes = 2;
	qsim_add_nodes(&sim, 3, QSIM_WHOLE, 2);
	qsim_add_nodes(&sim, 1, QSIM_WHOLE, 4);
	start(ONE(OTHER, 4), 3);
	assert_true(is_within(ONE(TEAM, 4)));
	assert_true(turn_of(ONE(TEAM, 2))->is_deferred);
	assert_null(entry_of(submit(SMALL()))->members->turn);
}

static void it_does_not_wait_for_another_tenants_service(void **)
{
	wait_behind(tight,
		    POD(OTHER, 1, .n_pods = 1, .owner = "RayCluster", .restarts_always = true));
	assert_true(is_within(SMALL()));
}

static void it_does_not_wait_for_its_own_service(void **)
{
	open_site(twice, 1);
	start(POD(TEAM, 4, .n_pods = 1, .owner = "RayCluster", .restarts_always = true), 0);
	start(ONE(TEAM, 1), 1);
	submit_and_wait(JOB(.owner = "RayCluster", .restarts_always = true));
	assert_true(is_within(SMALL()));
}

static void it_does_not_count_on_the_quota_of_a_service(void **)
{
	open_site(roomy, 1);
	start(ONE(OTHER, 1), 0);
	start(SMALL(.restarts_always = true), 1);
	submit_and_wait(JOB());
	assert_true(is_within(SMALL()));
}

static void it_does_not_wait_for_its_own_job_of_that_priority(void **)
{
	wait_behind(twice, JOB());
	assert_true(is_within(SMALL()));
}

static void it_waits_for_another_tenants_job_for_a_day(void **)
{
	const struct qsim_job *job = wait_behind(tight, RANKED(OTHER, 1, 10));

	qsim_end(&sim, qsim_pod(&sim, "p0000001")->job);
	start(ONE(TEAM, 1), 1);
	replan(HOURS(18) - 1000);
	assert_true(entry_of(job)->keeps_by_priority);
	replan(1000);
	assert_true(is_within(SMALL()));
}

static void it_reserves_a_node_that_will_drain(void **)
{
	struct qsim_job *job;

	open_site(twice, 2);
	start(POD(OTHER, 1, .n_pods = 1, .owner = "Notebook", .restarts_always = true), 0);
	start(ONE(OTHER, 3), 1);
	start(ONE(TEAM, 1), 2);
	job = qsim_submit(&sim, &JOB());
	replan(HOURS(6));
	assert_string_equal(entry_of(job)->reservation.nodes[0], sim.nodes[1].name);
}

static void a_driver_gets_its_worker_after_a_day(void **)
{
	struct qsim_job *worker;

	open_site(tight, 1);
	start(ONE(TEAM, 1), 1);
	submit_and_wait(JOB());
	worker = submit(SMALL());
	assert_null(entry_of(worker)->members->turn);
	replan(HOURS(18));
	assert_non_null(entry_of(worker)->members->turn);
}

static void it_keeps_nothing_if_no_node_could_hold_it(void **)
{
	open_site(tight, 0);
	start(ONE(TEAM, 1), 1);
	submit_and_wait(JOB());
	submit_and_wait(
	    POD(TEAM, 2, .n_pods = 2, .priority = 10, .topology = "kubernetes.io/hostname"));
	assert_true(is_within(SMALL()));
}

static void it_keeps_nothing_after_a_lapsed_turn(void **)
{
	struct qsim_job *job;

	open_site(tight, 1);
	job = submit(JOB(.is_unplaceable = true));
	qsim_run(&sim, sim.now_ms + QSIM_MINUTE_MS);
	start(ONE(TEAM, 1), 0);
	replan(HOURS(7));
	replan(HOURS(7));
	assert_true(entry_of(job)->has_lapsed);
	assert_false(entry_of(job)->is_refused);
	assert_true(is_within(SMALL()));
}

static bool is_within_beside_two_jobs(size_t n_large)
{
	open_site(twice, n_large);
	for (size_t i = 0; i < n_large; i++)
		start(ONE(OTHER, 4), i);
	start(ONE(TEAM, 1), n_large);
	submit(JOB());
	submit_and_wait(JOB());
	return entry_of(submit(SMALL()))->members->turn != NULL;
}

static void jobs_for_two_nodes_add_up(void **)
{
	assert_false(is_within_beside_two_jobs(2));
}

static void jobs_for_one_node_count_once(void **)
{
	assert_true(is_within_beside_two_jobs(1));
}

static void jobs_keep_no_more_than_the_guarantee(void **)
{
	open_site(tight, 2);
	start(ONE(TEAM, 1), 2);
	submit(JOB());
	assert_false(entry_of(submit_and_wait(JOB()))->keeps_by_priority);
}

static void a_group_beyond_the_guarantee_keeps_nothing(void **)
{
	open_site(roomy, 2);
	start(ONE(OTHER, 1), 0);
	start(ONE(TEAM, 1), 2);
	submit_and_wait(POD(TEAM, 4, .n_pods = 2, .priority = 10));
	assert_true(is_within(SMALL()));
}

static void a_job_within_its_guarantee_counts_once(void **)
{
	open_site(twice, 1);
	start(ONE(OTHER, 1), 0);
	assert_false(entry_of(submit_and_wait(JOB()))->keeps_by_priority);
	assert_true(is_within(ONE(TEAM, 3)));
}

/* The job's node is empty, but the other tenant would lack the GPU that a guest has borrowed. */
static void it_does_not_wait_for_a_borrowed_service_elsewhere(void **)
{
	const struct qsim_tenant tenants[] = {tight[TEAM], {.guaranteed = 3}, {0}};

	qsim_init(&sim, NULL, tenants, TENANT_COUNT + 1);
	qsim_add_nodes(&sim, 1, QSIM_WHOLE, 4);
	qsim_add_nodes(&sim, 1, QSIM_WHOLE, 3);
	start(POD(TENANT_COUNT, 1, .n_pods = 1, .restarts_always = true), 1);
	start(ONE(TEAM, 1), 1);
	submit_and_wait(JOB());
	assert_true(is_within(SMALL()));
}

static void it_stays_on_a_node_whose_last_pod_is_old(void **)
{
	struct qsim_job *job;
	struct qsim_job *second;

	open_site(tight, 2);
	start(ONE(OTHER, 1), 0);
	second = start(ONE(OTHER, 2), 0);
	replan(HOURS(17));
	start(ONE(OTHER, 4), 1);
	job = submit(JOB());
	submit(SMALL());
	qsim_end(&sim, second);
	replan(HOURS(5));
	replan(HOURS(2));
	assert_true(entry_of(job)->keeps_by_priority);
	assert_string_equal(entry_of(job)->reservation.nodes[0], sim.nodes[0].name);
}

static void it_keeps_nothing_while_a_higher_priority_reserves_its_node(void **)
{
	const struct qsim_job *job = wait_behind(tight, ONE(OTHER, 4));

	submit(RANKED(OTHER, 4, 10));
	replan(0);
	assert_true(entry_of(job)->keeps_by_priority);
	submit(RANKED(OTHER, 4, 20));
	assert_true(is_within(SMALL()));
}

static void it_keeps_nothing_for_an_unknown_selector(void **)
{
	qsim_init(&sim, NULL, tight, TENANT_COUNT);
	sim.has_dra = true;
	qsim_add_nodes(&sim, 1, QSIM_WHOLE, 4);
	start(ONE(OTHER, 1), 0);
	submit_and_wait(JOB(.selector = "[1].map(x, x).sum() == 1"));
	assert_true(is_within(SMALL()));
}

static void it_still_keeps_the_ceiling_from_its_own_priority(void **)
{
	wait_behind((struct qsim_tenant[]){{.guaranteed = 4, .ceiling = 4}, {.guaranteed = 1}},
		    ONE(OTHER, 1));
	assert_null(entry_of(submit(SMALL(.priority = 10)))->members->turn);
}

#define TWO_MODELS(ceiling)                                                                        \
	"nvidia.com/gpu/H100: {guaranteed: 4, ceiling: 8}, "                                       \
	"nvidia.com/gpu/A100: {guaranteed: 2, ceiling: 8}, gpuEquivalents: {ceiling: " #ceiling    \
	"}"

static void open_two_models(const char *quota, int64_t a100s)
{
	qsim_init(&sim, NULL, (struct qsim_tenant[]){{.quota = quota}, {0}}, TENANT_COUNT);
	qsim_add_nodes(&sim, 1, QSIM_WHOLE, 4);
	sim.product = A100;
	qsim_add_nodes(&sim, 1, QSIM_WHOLE, a100s);
	start(ONE(TEAM, 2), 0);
}

static void another_models_guarantee_stays_open(void **)
{
	open_two_models(TWO_MODELS(99), 2);
	assert_true(entry_of(submit_and_wait(JOB()))->keeps_by_priority);
	assert_false(entry_of(submit(POD(TEAM, 2, .n_pods = 1, .product = A100)))
			 ->members->turn->is_deferred);
	assert_false(entry_of(submit(SMALL(.product = A100)))->is_outranked);
}

static void a_ceiling_over_two_models_is_not_kept_sooner(void **)
{
	open_two_models(TWO_MODELS(6), 2);
	submit(JOB());
	replan(HOURS(6) - 1000);
	assert_non_null(entry_of(submit(SMALL(.product = A100)))->members->turn);
}

static void a_reservation_on_another_model_does_not_free_the_guarantee(void **)
{
	struct qsim_job *job;

	open_two_models(TWO_MODELS(99), 4);
	replan(HOURS(1));
	start(ONE(OTHER, 1), 1);
	job = submit_and_wait(JOB());
	assert_string_equal(entry_of(job)->reservation.nodes[0], sim.nodes[1].name);
	assert_null(entry_of(submit(SMALL(.product = sim.nodes[0].product)))->members->turn);
}

/* The job needs every device of the only node. */
static void it_holds_for_every_kind_of_device(void **)
{
	for (enum qsim_kind kind = QSIM_WHOLE; kind < QSIM_KINDS; kind++) {
		if (kind != QSIM_WHOLE)
			qsim_fini(&sim);
		qsim_init(&sim, NULL, (struct qsim_tenant[]){{.guaranteed = 4}, {0}}, TENANT_COUNT);
		sim.has_dra = kind == QSIM_WHOLE;
		qsim_add_nodes(&sim, 1, kind, 4);
		start(SMALL(.kind = kind), 0);
		submit_and_wait(
		    POD(TEAM, sim.nodes->devices, .n_pods = 1, .priority = 10, .kind = kind));
		assert_true(entry_of(submit(SMALL(.kind = kind)))->is_outranked);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_teardown(it_keeps_the_guarantee_once_it_has_waited, tear_down),
	    cmocka_unit_test_teardown(it_holds_back_neither_its_own_priority_nor_a_service,
				      tear_down),
	    cmocka_unit_test_teardown(a_started_group_gets_its_missing_member, tear_down),
	    cmocka_unit_test_teardown(a_pod_that_is_held_back_may_borrow, tear_down),
	    cmocka_unit_test_teardown(it_may_not_borrow_what_its_tenant_keeps, tear_down),
	    cmocka_unit_test_teardown(nor_may_a_pod_behind_a_guaranteed_entry, tear_down),
	    cmocka_unit_test_teardown(what_its_tenant_keeps_counts_once_beside_a_node_pool,
				      tear_down),
	    cmocka_unit_test_teardown(it_does_not_wait_for_another_tenants_service, tear_down),
	    cmocka_unit_test_teardown(it_does_not_wait_for_its_own_service, tear_down),
	    cmocka_unit_test_teardown(it_does_not_count_on_the_quota_of_a_service, tear_down),
	    cmocka_unit_test_teardown(it_does_not_wait_for_its_own_job_of_that_priority, tear_down),
	    cmocka_unit_test_teardown(it_waits_for_another_tenants_job_for_a_day, tear_down),
	    cmocka_unit_test_teardown(it_reserves_a_node_that_will_drain, tear_down),
	    cmocka_unit_test_teardown(a_driver_gets_its_worker_after_a_day, tear_down),
	    cmocka_unit_test_teardown(it_keeps_nothing_if_no_node_could_hold_it, tear_down),
	    cmocka_unit_test_teardown(it_keeps_nothing_after_a_lapsed_turn, tear_down),
	    cmocka_unit_test_teardown(jobs_for_two_nodes_add_up, tear_down),
	    cmocka_unit_test_teardown(jobs_for_one_node_count_once, tear_down),
	    cmocka_unit_test_teardown(jobs_keep_no_more_than_the_guarantee, tear_down),
	    cmocka_unit_test_teardown(a_group_beyond_the_guarantee_keeps_nothing, tear_down),
	    cmocka_unit_test_teardown(a_job_within_its_guarantee_counts_once, tear_down),
	    cmocka_unit_test_teardown(it_does_not_wait_for_a_borrowed_service_elsewhere, tear_down),
	    cmocka_unit_test_teardown(it_stays_on_a_node_whose_last_pod_is_old, tear_down),
	    cmocka_unit_test_teardown(it_keeps_nothing_while_a_higher_priority_reserves_its_node,
				      tear_down),
	    cmocka_unit_test_teardown(it_keeps_nothing_for_an_unknown_selector, tear_down),
	    cmocka_unit_test_teardown(it_still_keeps_the_ceiling_from_its_own_priority, tear_down),
	    cmocka_unit_test_teardown(another_models_guarantee_stays_open, tear_down),
	    cmocka_unit_test_teardown(a_ceiling_over_two_models_is_not_kept_sooner, tear_down),
	    cmocka_unit_test_teardown(a_reservation_on_another_model_does_not_free_the_guarantee,
				      tear_down),
	    cmocka_unit_test_teardown(it_holds_for_every_kind_of_device, tear_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
