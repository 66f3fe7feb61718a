#include "live.h"

#include <stdio.h>
#include <string.h>

#include "../../../src/state/classes.h"
#include "shikiri/base/units.h"
#include "shikiri/mirror/world.h"

/* Vision is guaranteed 2 cards, and each pod has one. */
static int set_up(void **state)
{
	static const char *const uids[] = {"p1", "p2", "p3", "p4"};
	struct live *l;

	(void)live_set_up(state);
	l = *state;
	for (size_t i = 0; i < 4; i++)
		live_pod(l, SHK_FACT_PUT, uids[i], GPU, "n1", "Running");
	live_deliver(l);
	return 0;
}

/* "ggbb": who is guaranteed and who borrows; "-" is gone. */
static const char *classes_of(const struct live *l)
{
	static char said[5];

	for (size_t i = 0; i < 4; i++) {
		const char uid[] = {'p', (char)('1' + i), '\0'};
		const struct shk_alloc *alloc = fixture_alloc(&l->f, uid);

		said[i] = "-gb"[alloc ? alloc->quota_class : SHK_CLASS_NONE];
	}
	return said;
}

static void a_place_in_the_guarantee_goes_to_the_next(void **state)
{
	struct live *l = *state;

	assert_string_equal(classes_of(l), "ggbb");
	l->f.env.now_s += 60;
	live_pod(l, SHK_FACT_PUT, "p1", GPU, "n1", "Succeeded");
	live_deliver(l);
	assert_string_equal(classes_of(l), "-ggb");
	assert_int_equal(fixture_alloc(&l->f, "p3")->counted_s, l->f.env.now_s);
	assert_int_equal(fixture_alloc(&l->f, "p4")->counted_s, l->f.env.now_s - 60);
	assert_int_equal(l->f.boot.state->current->unclassed.n, 0);
}

/* Thousands may change at once, and others want their turn. */
static void who_isnt_done_with_stays_due(void **state)
{
	struct live *l = *state;
	const struct shk_class_change *changes;
	struct shk_arena arena;
	struct shk_world world;

	shk_arena_init(&arena, 0);
	shk_world_begin(&world, l->f.boot.state->current);
	shk_world_alloc_class(&world, "p1", SHK_CLASS_BORROWED, world.now_s);
	shk_world_alloc_class(&world, "p4", SHK_CLASS_GUARANTEED, world.now_s);
	shk_world_unclassed(&world, "vision");
	assert_int_equal(shk_classes_changes(&world, 0, 1, &arena, &changes), 1);
	assert_string_equal(changes[0].uid, "p1");
	assert_int_equal(world.next->unclassed.n, 1);
	assert_int_equal(shk_classes_changes(&world, 0, 2, &arena, &changes), 2);
	assert_string_equal(changes[1].uid, "p4");
	assert_int_equal(changes[1].quota_class, SHK_CLASS_BORROWED);
	assert_int_equal(world.next->unclassed.n, 0);
	shk_world_drop(&world);
	shk_arena_fini(&arena);
}

static void a_ledger_that_fails_keeps_them_as_they_were(void **state)
{
	struct live *l = *state;
	struct shk_error err;

	l->f.env.commit = fixture_commit_fails;
	live_pod(l, SHK_FACT_PUT, "p1", GPU, "n1", "Succeeded");
	live_deliver(l);
	assert_string_equal(classes_of(l), "ggbb");
	assert_false(shk_classes_are_due(l->f.boot.state, l->f.env.now_s));
	l->f.env.commit = shk_ledger_commit;
	assert_int_equal(shk_state_recover(l->f.boot.state, &l->f.env, &err), SHK_OK);
	live_tick(l, 0);
	assert_string_equal(classes_of(l), "-ggb");
}

static void the_end_of_a_grant_makes_them_due(void **state)
{
	struct live *l = *state;
	struct shk_state *now = l->f.boot.state;
	int64_t end_s = 1800000010; /* 2027-01-15T08:00:10Z */

	fixture_apply(
	    &l->f,
	    "apiVersion: shikiri.dev/v1\nkind: Grant\nmetadata: {name: g}\nspec: {tenant: "
	    "vision, unit: gpuEquivalents, guaranteed: \"1\", ceiling: \"1\", "
	    "until: \"2027-01-15T08:00:10Z\", reason: demo}\n",
	    false, false);
	assert_string_equal(classes_of(l), "gggb");
	assert_false(shk_classes_are_due(now, end_s - 1));
	assert_true(shk_classes_are_due(now, end_s));
	l->f.env.now_s = end_s;
	live_run(l, shk_command_new(SHK_COMMAND_CLASSES, NULL, NULL));
	assert_string_equal(classes_of(l), "ggbb");
	assert_false(shk_classes_are_due(now, end_s + 1));
}

/* --- deferred allocations ------------------------------------------------------------------- */

/* A Pending pod of one card, created now. Pods whose uid begins with a are of another tenant. */
static void pend(struct live *l, const char *uid, const char *spec)
{
	char json[512];
	char when[32];

	(void)snprintf(json, sizeof json,
		       "{\"metadata\":{\"name\":\"%s\",\"namespace\":\"%s\",\"uid\":\"%s\","
		       "\"resourceVersion\":\"1\",\"creationTimestamp\":\"%s\"},\"spec\":{%s"
		       "\"containers\":[{\"name\":\"c\",\"resources\":{\"limits\":{\"" GPU
		       "\":\"1\"}}}]},"
		       "\"status\":{\"phase\":\"Pending\"}}",
		       uid, uid[0] == 'a' ? "a" : "v", uid,
		       shk_time_print(l->f.env.now_s, when, sizeof when), spec);
	live_raw(l, SHK_KUBE_PODS, SHK_FACT_PUT, json);
	live_deliver(l);
}

static void bind_deferred(struct live *l, const char *uid)
{
	struct shk_command *command = fixture_bind_command("v", uid, uid, "n1");

	command->is_deferred = true;
	live_run(l, command);
}

static void start(struct live *l, const char *uid, bool is_deferred)
{
	if (is_deferred)
		bind_deferred(l, uid);
	else
		assert_null(live_bind(l, uid, "n1"));
	live_reply(l, SHK_KUBE_OK, NULL);
	l->f.env.now_s++;
}

static void remove_pod(struct live *l, const char *uid)
{
	live_pod(l, SHK_FACT_GONE, uid, GPU, NULL, NULL);
	live_deliver(l);
}

/* p1 is Pending, and p2 and p3 borrow behind it. */
static int set_up_deferred(void **state)
{
	struct live *l;

	(void)live_set_up(state);
	l = *state;
	fixture_apply(
	    &l->f,
	    "apiVersion: shikiri.dev/v1\nkind: Tenant\nmetadata: {name: vision}\nspec: "
	    "{namespaces: [v], quota: {gpuEquivalents: {guaranteed: \"2\", ceiling: \"9\"}}}\n",
	    false, false);
	pend(l, "p1", "");
	pend(l, "p2", "");
	pend(l, "p3", "");
	start(l, "p2", true);
	start(l, "p3", true);
	assert_string_equal(classes_of(l), "-bb-");
	return 0;
}

static void a_deferral_ends_when_the_entry_is_deleted(void **state)
{
	struct live *l = *state;

	l->f.env.now_s -= 60;
	pend(l, "a1", "");
	pend(l, "gated", "\"schedulingGates\":[{\"name\":\"g\"}],");
	l->f.env.now_s += 60;
	remove_pod(l, "p1");
	assert_string_equal(classes_of(l), "-gg-");
	assert_int_equal(l->f.boot.state->current->n_deferred, 0);
}

static void a_deferral_ends_if_there_is_room_behind_the_entry(void **state)
{
	struct live *l = *state;

	start(l, "p1", false);
	assert_string_equal(classes_of(l), "ggb-");
	assert_int_equal(l->f.boot.state->current->n_deferred, 1);
	assert_true(fixture_alloc(&l->f, "p3")->is_deferred);
}

static void later_pods_do_not_prolong_a_deferral(void **state)
{
	struct live *l = *state;

	pend(l, "p4", "");
	pend(l, "p5", "");
	start(l, "p4", false);
	assert_string_equal(classes_of(l), "-bbg");
	remove_pod(l, "p1");
	assert_string_equal(classes_of(l), "-ggb");
}

static void no_deferral_ends_before_the_pods_are_known(void **state)
{
	struct live *l = *state;
	const struct shk_class_change *changes;
	struct shk_arena arena;
	struct shk_world world;

	shk_arena_init(&arena, 0);
	shk_world_begin(&world, l->f.boot.state->current);
	shk_world_pod_gone(&world, shk_edition_pod(world.next, "p1"));
	world.next->is_known = false;
	assert_int_equal(shk_classes_changes(&world, 0, 9, &arena, &changes), 0);
	world.next->is_known = true;
	shk_world_unclassed(&world, "vision");
	assert_int_equal(shk_classes_changes(&world, 0, 9, &arena, &changes), 2);
	shk_world_drop(&world);
	shk_arena_fini(&arena);
}

static void a_deferred_pod_that_cannot_borrow_is_refused(void **state)
{
	struct live *l = *state;

	fixture_apply(&l->f,
		      "apiVersion: shikiri.dev/v1\nkind: Tenant\nmetadata: {name: audio}\n"
		      "spec: {namespaces: [a], quota: {gpuEquivalents: {guaranteed: \"5\"}}}\n",
		      false, false);
	pend(l, "p4", "");
	bind_deferred(l, "p4");
	assert_true(shk_str_starts(l->text, "QuotaBorrowUnavailable"));
	start(l, "p4", false);
	assert_string_equal(classes_of(l), "-bbg");
}

static void a_bind_that_reads_the_pod_first_stays_deferred(void **state)
{
	struct live *l = *state;
	char json[1024];

	bind_deferred(l, "p4");
	assert_string_equal(live_row(l, "p4"), "");
	live_reply(l, SHK_KUBE_OK, live_pod_json("p4", NULL, NULL, "2", json));
	assert_string_equal(classes_of(l), "-bbb");
	assert_true(fixture_alloc(&l->f, "p4")->is_deferred);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_setup_teardown(a_place_in_the_guarantee_goes_to_the_next, set_up,
					    live_tear_down),
	    cmocka_unit_test_setup_teardown(who_isnt_done_with_stays_due, set_up, live_tear_down),
	    cmocka_unit_test_setup_teardown(a_ledger_that_fails_keeps_them_as_they_were, set_up,
					    live_tear_down),
	    cmocka_unit_test_setup_teardown(the_end_of_a_grant_makes_them_due, set_up,
					    live_tear_down),
	    cmocka_unit_test_setup_teardown(a_deferral_ends_when_the_entry_is_deleted,
					    set_up_deferred, live_tear_down),
	    cmocka_unit_test_setup_teardown(a_deferral_ends_if_there_is_room_behind_the_entry,
					    set_up_deferred, live_tear_down),
	    cmocka_unit_test_setup_teardown(later_pods_do_not_prolong_a_deferral, set_up_deferred,
					    live_tear_down),
	    cmocka_unit_test_setup_teardown(no_deferral_ends_before_the_pods_are_known,
					    set_up_deferred, live_tear_down),
	    cmocka_unit_test_setup_teardown(a_deferred_pod_that_cannot_borrow_is_refused,
					    set_up_deferred, live_tear_down),
	    cmocka_unit_test_setup_teardown(a_bind_that_reads_the_pod_first_stays_deferred,
					    set_up_deferred, live_tear_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
