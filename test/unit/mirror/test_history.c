/* test_history.c - recent evictions and ended workloads. */
#include "../state/fixture.h"
#include "shikiri/mirror/history.h"

#define THEN INT64_C(1800000000)

struct rig {
	struct fixture f;
	struct shk_world world;
	struct shk_arena arena;
};

static int set_up(void **state)
{
	static struct rig rig;

	fixture_init(&rig.f);
	fixture_cards(&rig.f, "n1", 8);
	fixture_boot(&rig.f);
	shk_world_begin(&rig.world, rig.f.boot.state->current);
	*state = &rig;
	return 0;
}

static int tear_down(void **state)
{
	struct rig *rig = *state;

	shk_arena_fini(&rig->arena);
	shk_world_drop(&rig->world);
	fixture_fini(&rig->f);
	return 0;
}

/* A pod of Job/train with one part of a GPU. Times count from THEN. */
static void end(struct rig *rig, const char *namespace_, const char *name, struct shk_period ran,
		enum shk_end_reason reason)
{
	const struct shk_ended_pod pod = {.namespace_ = namespace_,
					  .name = name,
					  .workload = "Job/train",
					  .tenant = "vision",
					  .node = "n1",
					  .parts = 1,
					  .created_s = THEN + ran.from_s,
					  .bound_s = THEN + ran.from_s,
					  .ended_s = THEN + ran.to_s,
					  .reason = reason};

	shk_world_pod_ended(&rig->world, &pod, pod.ended_s);
}

static const struct shk_ended_workload *only_workload(struct rig *rig)
{
	size_t n;
	const struct shk_ended_workload *const *all =
	    shk_edition_ended_workloads(rig->world.next, THEN, &rig->arena, &n);

	assert_int_equal(n, 1);
	return all[0];
}

static void an_eviction_explains_its_wave_only(void **state)
{
	struct rig *rig = *state;

	end(rig, "v", "a", (struct shk_period){0, 50}, SHK_END_FAILED);
	end(rig, "v", "b", (struct shk_period){1, 60}, SHK_END_PREEMPTED);
	end(rig, "v", "c", (struct shk_period){1, 70}, SHK_END_DELETED);
	assert_string_equal(only_workload(rig)->pod.name, "b");
	end(rig, "v", "d", (struct shk_period){80, 90}, SHK_END_COMPLETED);
	assert_string_equal(only_workload(rig)->pod.name, "d");
	assert_int_equal(only_workload(rig)->n_pods, 4);
	assert_int_equal(only_workload(rig)->parts, 3);
	assert_int_equal(only_workload(rig)->bound_s, THEN);
	assert_int_equal(shk_edition_evictions(rig->world.next, "v").n, 1);
}

static void a_replacement_may_complete_what_its_victim_began(void **state)
{
	struct rig *rig = *state;

	end(rig, "v", "victim", (struct shk_period){0, 50}, SHK_END_PREEMPTED);
	end(rig, "v", "peer", (struct shk_period){0, 55}, SHK_END_COMPLETED);
	end(rig, "v", "earlier", (struct shk_period){10, 40}, SHK_END_COMPLETED);
	end(rig, "v", "deleted", (struct shk_period){30, 58}, SHK_END_DELETED);
	assert_string_equal(only_workload(rig)->pod.name, "victim");
	end(rig, "v", "replacement", (struct shk_period){30, 60}, SHK_END_COMPLETED);
	assert_string_equal(only_workload(rig)->pod.name, "replacement");
}

static void only_a_retry_completes_what_has_failed(void **state)
{
	static const struct {
		struct {
			int64_t created_s;
			struct shk_period ran;
			enum shk_end_reason reason;
		} pods[3];
		enum shk_end_reason expected;
	} rows[] = {
	    /* A sibling runs beside the pod that fails, or has waited for its GPU. */
	    {{{0, {0, 50}, SHK_END_FAILED}, {1, {1, 60}, SHK_END_COMPLETED}}, SHK_END_FAILED},
	    {{{0, {0, 50}, SHK_END_FAILED}, {1, {50, 90}, SHK_END_COMPLETED}}, SHK_END_FAILED},
	    {{{0, {0, 50}, SHK_END_DEADLINE}, {1, {1, 60}, SHK_END_COMPLETED}}, SHK_END_DEADLINE},
	    /* A retry completes alone, before the sibling, or after it. */
	    {{{0, {0, 50}, SHK_END_FAILED}, {50, {50, 90}, SHK_END_COMPLETED}}, SHK_END_COMPLETED},
	    {{{0, {0, 50}, SHK_END_FAILED},
	      {60, {60, 70}, SHK_END_COMPLETED},
	      {1, {1, 90}, SHK_END_COMPLETED}},
	     SHK_END_COMPLETED},
	    {{{0, {0, 50}, SHK_END_FAILED},
	      {1, {50, 70}, SHK_END_COMPLETED},
	      {60, {60, 90}, SHK_END_COMPLETED}},
	     SHK_END_COMPLETED},
	    /* The first pod is retried, and then its sibling fails for good. */
	    {{{0, {0, 50}, SHK_END_FAILED},
	      {1, {1, 70}, SHK_END_FAILED},
	      {60, {60, 90}, SHK_END_COMPLETED}},
	     SHK_END_FAILED},
	    /* A sibling that has waited is deleted. */
	    {{{0, {0, 50}, SHK_END_FAILED}, {1, {60, 90}, SHK_END_DELETED}}, SHK_END_DELETED},
	};
	struct rig *rig = *state;

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		shk_world_history_clear(&rig->world);
		for (size_t k = 0; k < 3 && rows[i].pods[k].reason; k++) {
			const struct shk_ended_pod pod = {
			    .namespace_ = "v",
			    .name = "p",
			    .workload = "Job/train",
			    .tenant = "vision",
			    .node = "n1",
			    .created_s = THEN + rows[i].pods[k].created_s,
			    .bound_s = THEN + rows[i].pods[k].ran.from_s,
			    .ended_s = THEN + rows[i].pods[k].ran.to_s,
			    .reason = rows[i].pods[k].reason};

			shk_world_pod_ended(&rig->world, &pod, pod.ended_s);
		}
		assert_int_equal(only_workload(rig)->pod.reason, rows[i].expected);
	}
}

static void one_namespace_displaces_only_its_own(void **state)
{
	struct rig *rig = *state;

	end(rig, "quiet", "p", (struct shk_period){0, 1}, SHK_END_IDLE);
	for (int64_t i = 1; i <= 150; i++)
		end(rig, "busy", "p", (struct shk_period){0, i}, SHK_END_EVICTED);
	assert_int_equal(shk_edition_evictions(rig->world.next, "busy").n, SHK_HISTORY_MOST);
	assert_int_equal(shk_edition_evictions(rig->world.next, "busy").items[0]->ended_s,
			 THEN + 150);
	assert_int_equal(shk_edition_evictions(rig->world.next, "quiet").n, 1);
	assert_int_equal(shk_edition_evictions(rig->world.next, "other").n, 0);
	assert_int_equal(shk_edition_all_evictions(
			     rig->world.next, THEN + SHK_HISTORY_EVICTIONS_S + 150, &rig->arena)
			     .n,
			 1);
}

static void deleted_namespaces_are_forgotten(void **state)
{
	struct rig *rig = *state;

	for (int64_t day = 0; day < 500; day++)
		end(rig, shk_arena_printf(&rig->arena, "ci-%d", (int)day), "p",
		    (struct shk_period){0, day * SHK_DAY_S}, SHK_END_EVICTED);
	assert_in_range(rig->world.next->evictions.n, 8, 64);
	assert_in_range(rig->world.next->ended_workloads.n, 2, 64);
}

static void ends_may_come_out_of_order(void **state)
{
	struct rig *rig = *state;

	end(rig, "v", "late", (struct shk_period){0, 90}, SHK_END_PREEMPTED);
	end(rig, "v", "early", (struct shk_period){0, 50}, SHK_END_PREEMPTED);
	assert_int_equal(only_workload(rig)->ended_s, THEN + 90);
	assert_string_equal(shk_edition_evictions(rig->world.next, "v").items[0]->name, "late");
}

/* The pod is created and bound at ran.from_s. */
static void end_of(struct rig *rig, struct shk_workload_id id, struct shk_period ran)
{
	const struct shk_ended_pod pod = {.namespace_ = "v",
					  .name = "p",
					  .workload = "Job/train",
					  .workload_id = id,
					  .tenant = "vision",
					  .node = "n1",
					  .bound_s = THEN + ran.from_s,
					  .ended_s = THEN + ran.to_s,
					  .reason = SHK_END_DELETED};

	shk_world_pod_ended(&rig->world, &pod, pod.ended_s);
}

static void namesakes_are_replaced_or_marked(void **state)
{
	static const struct {
		struct shk_workload_id first;
		struct shk_workload_id second;
		int64_t n_pods;
		bool has_all_runs;
	} rows[] = {
	    {{1, true}, {1, true}, 2, false}, {{1, false}, {1, false}, 2, false},
	    {{1, true}, {2, true}, 1, false}, {{1, false}, {2, true}, 2, true},
	    {{1, true}, {2, false}, 2, true}, {{0, true}, {2, true}, 2, true},
	    {{1, true}, {0, true}, 2, true},  {{0, false}, {0, false}, 2, true},
	};
	struct rig *rig = *state;

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		shk_world_history_clear(&rig->world);
		end_of(rig, rows[i].first, (struct shk_period){0, 10});
		assert_false(only_workload(rig)->has_all_runs);
		end_of(rig, rows[i].second, (struct shk_period){20, 30});
		assert_int_equal(only_workload(rig)->n_pods, rows[i].n_pods);
		assert_int_equal(only_workload(rig)->has_all_runs, rows[i].has_all_runs);
	}
}

static void a_late_pod_of_the_old_namesake_changes_nothing(void **state)
{
	struct rig *rig = *state;

	end_of(rig, (struct shk_workload_id){2, true}, (struct shk_period){20, 30});
	end_of(rig, (struct shk_workload_id){1, true}, (struct shk_period){0, 40});
	assert_int_equal(only_workload(rig)->n_pods, 1);
	assert_int_equal(only_workload(rig)->ended_s, THEN + 30);
}

static void a_mark_stays_until_a_known_namesake_ends(void **state)
{
	struct rig *rig = *state;

	end_of(rig, (struct shk_workload_id){1, true}, (struct shk_period){0, 10});
	end_of(rig, (struct shk_workload_id){0, false}, (struct shk_period){0, 20});
	end_of(rig, (struct shk_workload_id){1, true}, (struct shk_period){0, 30});
	assert_true(only_workload(rig)->has_all_runs);
	end_of(rig, (struct shk_workload_id){0, false}, (struct shk_period){0, 40});
	end_of(rig, (struct shk_workload_id){2, true}, (struct shk_period){50, 60});
	assert_false(only_workload(rig)->has_all_runs);
	assert_int_equal(only_workload(rig)->n_pods, 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_setup_teardown(namesakes_are_replaced_or_marked, set_up, tear_down),
	    cmocka_unit_test_setup_teardown(a_late_pod_of_the_old_namesake_changes_nothing, set_up,
					    tear_down),
	    cmocka_unit_test_setup_teardown(a_mark_stays_until_a_known_namesake_ends, set_up,
					    tear_down),
	    cmocka_unit_test_setup_teardown(ends_may_come_out_of_order, set_up, tear_down),
	    cmocka_unit_test_setup_teardown(an_eviction_explains_its_wave_only, set_up, tear_down),
	    cmocka_unit_test_setup_teardown(a_replacement_may_complete_what_its_victim_began,
					    set_up, tear_down),
	    cmocka_unit_test_setup_teardown(only_a_retry_completes_what_has_failed, set_up,
					    tear_down),
	    cmocka_unit_test_setup_teardown(one_namespace_displaces_only_its_own, set_up,
					    tear_down),
	    cmocka_unit_test_setup_teardown(deleted_namespaces_are_forgotten, set_up, tear_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
