/* test_long_reservations.c - a guaranteed entry that has reserved for queue.reserveAfter. */
#include "queue_sim.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#include "shikiri/base/units.h"

#define HOURS(n)              ((n)*QSIM_HOUR_MS)
#define POD(who, n, ...)      ((struct qsim_request){.tenant = (who), .devices = (n), __VA_ARGS__})
#define ONE(who, n)           POD(who, n, .n_pods = 1)
#define RANKED(who, n, value) POD(who, n, .n_pods = 1, .priority = (value))

enum { OWNER, RIVAL, FILLER, GUEST, TENANT_COUNT };
enum { RESERVED, ELSEWHERE, THIRD, IN_POOL, OTHER_MODEL, SLICED };

static struct qsim sim;
static struct qsim_job *job;
static struct qsim_job *residents[4]; /* Each has one GPU on the reserved node. */

static void replan(int64_t after_ms)
{
	sim.now_ms += after_ms;
	qsim_publish(&sim);
	qsim_plan(&sim);
}

static struct qsim_job *submit(struct qsim_request request)
{
	struct qsim_job *one = qsim_submit(&sim, &request);

	replan(0);
	return one;
}

static struct qsim_job *start(struct qsim_request request, size_t node)
{
	struct qsim_job *one = qsim_submit(&sim, &request);

	qsim_list_remove(&sim.pending, one->pods);
	assert_true(qsim_bind(&sim, one->pods, &sim.nodes[node]));
	replan(0);
	return one;
}

static void end(struct qsim_job *one, int64_t after_ms)
{
	replan(after_ms);
	qsim_end(&sim, one);
	replan(0);
}

static const struct shk_entry *entry_of(const struct qsim_job *one)
{
	return shk_pending_member(sim.plan, one->pods->pod.uid)->entry;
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
static int set_up(void **state)
{
	const struct qsim_tenant tenants[] = {
	    [OWNER] = {.guaranteed = 10, .lendable = 10},
	    [RIVAL] = {.guaranteed = 10, .lendable = 10},
	    [FILLER] = {.guaranteed = 99, .lendable = 99},
	    [GUEST] = {.quota = "gpuEquivalents: {ceiling: 99}", .owns_first_rack = true}};

	(void)state;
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

static int tear_down(void **state)
{
	(void)state;
	qsim_fini(&sim);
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

static void it_then_precedes_guaranteed_pods_of_its_priority(void **state)
{
	(void)state;
	reserve(ONE(OWNER, 8), 0);
	assert_true(gets_turn(ONE(RIVAL, 1)));
	assert_int_equal(probe(ONE(RIVAL, 1)).position, 1);
	replan(1000);
	assert_int_equal(probe(ONE(RIVAL, 1)).behind, SHK_BEHIND_RESERVATION);
	assert_int_equal(probe(ONE(RIVAL, 1)).position, 2);
	assert_true(gets_turn(RANKED(RIVAL, 1, 1)));
}

static void its_tenants_other_entries_gain_nothing(void **state)
{
	const struct qsim_job *older = submit(POD(OWNER, 8, .n_pods = 2));

	(void)state;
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

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(it_then_precedes_guaranteed_pods_of_its_priority),
	    TEST(its_tenants_other_entries_gain_nothing),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
