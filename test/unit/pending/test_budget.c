/* test_budget.c - what pods with ResourceClaims and selectors cost a plan. */
#include "queue_sim.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#define UUID      "device.attributes['gpu.nvidia.com'].uuid"
#define MOST_WORK 700000 /* node checks: a few of the costly selectors below */

static void open_cluster(struct qsim *sim, bool has_dra)
{
	const struct qsim_tenant tenants[] = {{.guaranteed = 1}, {.guaranteed = 1}};

	qsim_init(sim, NULL, tenants, 2);
	sim->has_dra = has_dra;
	qsim_add_nodes(sim, 8, QSIM_WHOLE, 8);
}

static const char *costly(struct qsim *sim, int number, bool matches)
{
	return shk_arena_printf(&sim->arena,
				"%s" UUID ".matches('.*(aaaa%04d|bbbbbbbb|cccccccc|dddddddd).*')",
				matches ? "!" : "", number);
}

static const struct qsim_job *submit(struct qsim *sim, size_t tenant, const char *selector)
{
	return qsim_submit(sim,
			   &(struct qsim_request){
			       .tenant = tenant, .devices = 1, .n_pods = 1, .selector = selector});
}

static int64_t plan(struct qsim *sim)
{
	qsim_publish(sim);
	qsim_plan(sim);
	return sim->plan->work;
}

static bool has_turn(const struct qsim *sim, const struct qsim_job *job)
{
	return shk_pending_member(sim->plan, job->pods->pod.uid)->turn != NULL;
}

static void like_claims_cost_one_search(void **)
{
	int64_t work[2];

	for (int has_dra = 0; has_dra < 2; has_dra++) {
		struct qsim sim;

		open_cluster(&sim, has_dra);
		for (int i = 0; i < 500; i++)
			(void)submit(&sim, 0, NULL);
		work[has_dra] = plan(&sim);
		qsim_fini(&sim);
	}
	assert_in_range(work[1], 1, work[0] + work[0] / 10);
}

static void like_pods_evaluate_their_selector_once(void **)
{
	const struct qsim_job *last = NULL;
	struct qsim sim;

	open_cluster(&sim, true);
	for (int i = 0; i < 60; i++)
		last = submit(&sim, 0, costly(&sim, 0, true));
	assert_in_range(plan(&sim), 1, MOST_WORK / 5);
	assert_true(has_turn(&sim, last));
	qsim_fini(&sim);
}

static void different_selectors_delay_only_each_other(void **)
{
	const struct qsim_job *jobs[42];
	struct qsim sim;

	open_cluster(&sim, true);
	for (int i = 0; i < 40; i++)
		jobs[i] = submit(&sim, 0, costly(&sim, i, true));
	jobs[40] = submit(&sim, 0, NULL);
	jobs[41] = submit(&sim, 1, costly(&sim, 41, true));
	assert_in_range(plan(&sim), 1, MOST_WORK);
	assert_true(sim.plan->n_skipped > 0);
	assert_true(has_turn(&sim, jobs[0]) && has_turn(&sim, jobs[1]));
	assert_true(has_turn(&sim, jobs[40]) && has_turn(&sim, jobs[41]));
	qsim_fini(&sim);
}

static void selectors_that_match_nothing_hide_no_later_pod(void **)
{
	const struct qsim_job *last = NULL;
	struct qsim sim;
	int n_plans = 0;

	open_cluster(&sim, true);
	(void)submit(&sim, 1, NULL);
	for (int i = 0; i < 24; i++)
		last = submit(&sim, 0, costly(&sim, i, i == 23));
	do {
		assert_in_range(plan(&sim), 1, MOST_WORK);
	} while (++n_plans < 10 && !has_turn(&sim, last));
	assert_in_range(n_plans, 2, 9);
	qsim_fini(&sim);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(like_claims_cost_one_search),
	    cmocka_unit_test(like_pods_evaluate_their_selector_once),
	    cmocka_unit_test(different_selectors_delay_only_each_other),
	    cmocka_unit_test(selectors_that_match_nothing_hide_no_later_pod),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
