#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "../../../src/app/schedulers.h"
#include "../../../src/app/waiting.h"

static void ask(struct shk_waitlist *list, const char *uid, const char *tenant)
{
	const struct shk_node_set none = {0};

	shk_waitlist_asked(list, uid, tenant, &none, SHK_REASON_CARDS_BUSY, 1);
}

static struct shk_waiting look_up(struct shk_waitlist *list, const char *uid,
				  struct shk_arena *arena)
{
	struct shk_waiting waiting;

	shk_waitlist_get(list, uid, arena, &waiting);
	return waiting;
}

static void a_tenant_fills_its_own_room_only(void **)
{
	struct shk_waitlist *list = shk_waitlist_new();
	struct shk_arena arena;
	char uid[16];
	int n = 0;

	shk_arena_init(&arena, 0);
	do {
		(void)snprintf(uid, sizeof uid, "u%d", n++);
		ask(list, uid, "a");
	} while (n < 100000 && look_up(list, uid, &arena).attempts.rejected_ms > 0);
	assert_in_range(n, 1000, 99999);
	assert_false(shk_waitlist_takes(list, uid, "a"));
	assert_true(shk_waitlist_takes(list, "u1", "a") && shk_waitlist_takes(list, "other", "b"));
	ask(list, "other", "b");
	assert_true(look_up(list, "other", &arena).attempts.rejected_ms > 0);
	shk_waitlist_end(list, "u1");
	ask(list, uid, "a");
	assert_true(look_up(list, uid, &arena).attempts.rejected_ms > 0);
	shk_arena_fini(&arena);
	shk_waitlist_free(list);
}

static void the_last_question_counts(void **)
{
	struct shk_waitlist *list = shk_waitlist_new();
	struct shk_node_set nodes;
	struct shk_waiting waiting;
	struct shk_arena arena;

	shk_arena_init(&arena, 0);
	nodes = shk_node_set_new(&arena, 70);
	shk_node_set_add(&nodes, 69);
	shk_waitlist_asked(list, "u", "a", &nodes, SHK_FITS, 5);
	waiting = look_up(list, "u", &arena);
	assert_int_equal(waiting.attempts.rejected_ms, 0);
	assert_true(shk_node_set_has(&waiting.nodes, 69));
	assert_false(shk_node_set_has(&waiting.nodes, 68));
	assert_false(shk_node_set_has(&waiting.nodes, 1000));
	nodes = shk_node_set_new(&arena, 3);
	shk_waitlist_asked(list, "u", "a", &nodes, SHK_FITS, 6);
	waiting = look_up(list, "u", &arena);
	assert_false(shk_node_set_has(&waiting.nodes, 69));
	assert_int_equal(look_up(list, "other", &arena).nodes.n_words, 0);
	shk_arena_fini(&arena);
	shk_waitlist_free(list);
}

static void nudges_and_rejections_are_recorded(void **)
{
	const struct shk_node_set none = {0};
	struct shk_waitlist *list = shk_waitlist_new();

	shk_waitlist_nudged(list, "u", "a", 1000);
	shk_waitlist_asked(list, "u", "a", &none, SHK_FITS, 1100);
	assert_int_equal(shk_waitlist_attempts(list, "u").nudged_ms, 1000);
	assert_int_equal(shk_waitlist_attempts(list, "u").rejected_ms, 0);
	shk_waitlist_asked(list, "u", "a", &none, SHK_REASON_QUEUED, 1200);
	assert_true(shk_waitlist_attempts(list, "u").was_queued);
	shk_waitlist_asked(list, "u", "a", &none, SHK_REASON_CARDS_BUSY, 1300);
	assert_int_equal(shk_waitlist_attempts(list, "u").rejected_ms, 1300);
	assert_false(shk_waitlist_attempts(list, "u").was_queued);
	assert_int_equal(shk_waitlist_attempts(list, "other").nudged_ms, 0);
	shk_waitlist_free(list);
}

static void everybody_is_ours_until_somebody_calls(void **)
{
	struct shk_schedulers *schedulers = shk_schedulers_new();

	assert_true(shk_schedulers_has(schedulers, "anybody"));
	shk_schedulers_learn(schedulers, NULL);
	assert_true(shk_schedulers_has(schedulers, "anybody"));
	shk_schedulers_learn(schedulers, "shikiri-scheduler");
	shk_schedulers_learn(schedulers, "shikiri-scheduler");
	assert_true(shk_schedulers_has(schedulers, "shikiri-scheduler"));
	assert_false(shk_schedulers_has(schedulers, "anybody"));
	assert_false(shk_schedulers_has(schedulers, NULL));
	shk_schedulers_free(schedulers);
}

static void names_are_bounded(void **)
{
	struct shk_schedulers *schedulers = shk_schedulers_new();
	char name[300];

	for (int i = 0; i < 100; i++) {
		(void)snprintf(name, sizeof name, "s%d", i);
		shk_schedulers_learn(schedulers, name);
	}
	assert_true(shk_schedulers_has(schedulers, "s0"));
	assert_false(shk_schedulers_has(schedulers, "s99"));
	(void)snprintf(name, sizeof name, "%0299d", 0);
	shk_schedulers_learn(schedulers, name);
	assert_false(shk_schedulers_has(schedulers, name));
	shk_schedulers_free(schedulers);
}

static void pods_of_nobody_s_namespaces_share_no_room(void **)
{
	const struct shk_tenant vision = {.name = "vision"};
	const struct shk_identity mapped = {
	    .tenant = &vision, .tenant_name = "vision", .domain = "research"};
	const struct shk_identity unmapped = {.tenant_name = "default", .domain = "namespace a"};

	assert_string_equal(shk_waitlist_group(&mapped), "vision");
	assert_string_equal(shk_waitlist_group(&unmapped), "namespace a");
}

static void the_latest_changes_are_remembered(void **)
{
	struct shk_waitlist *list = shk_waitlist_new();
	struct shk_saying sayings[SHK_SAYINGS];

	shk_waitlist_said(list, "u1", SHK_REASON_CARDS_BUSY, "x", 1); /* nobody asked about it */
	assert_int_equal(shk_waitlist_sayings(list, "u1", sayings), 0);
	ask(list, "u1", "a");
	for (int64_t at_s = 1; at_s < 10; at_s++)
		shk_waitlist_said(list, "u1", SHK_REASON_CARDS_BUSY, at_s < 5 ? "x" : NULL, at_s);
	assert_int_equal(shk_waitlist_sayings(list, "u1", sayings), 2);
	assert_string_equal(sayings[0].subject, "x");
	assert_int_equal(sayings[0].at_s, 1);
	assert_string_equal(sayings[1].subject, "");
	assert_int_equal(sayings[1].at_s, 5);
	for (int64_t at_s = 10; at_s < 30; at_s++)
		shk_waitlist_said(list, "u1", at_s % 2 ? SHK_FITS : SHK_REASON_HELD, NULL, at_s);
	assert_int_equal(shk_waitlist_sayings(list, "u1", sayings), SHK_SAYINGS);
	assert_int_equal(sayings[SHK_SAYINGS - 1].at_s, 29);
	assert_int_equal(sayings[0].at_s, 30 - (int)SHK_SAYINGS);
	shk_waitlist_free(list);
}

static void assert_waited(struct shk_waitlist *list, int64_t now_s, int64_t waited_s,
			  enum shk_reason held_by)
{
	const struct shk_wait wait = shk_waitlist_waited(list, "u1", now_s);

	assert_int_equal(wait.waited_s, waited_s);
	assert_int_equal(wait.held_by, held_by);
}

static void what_refused_a_pod_longest_held_it(void **)
{
	struct shk_waitlist *list = shk_waitlist_new();

	assert_waited(list, 100, 0, SHK_UNDECIDED);
	ask(list, "u1", "a");
	assert_waited(list, 100, 0, SHK_UNDECIDED);
	shk_waitlist_said(list, "u1", SHK_REASON_SHARED_DISGUISED, "x", 10);
	assert_waited(list, 100, 0, SHK_UNDECIDED);
	shk_waitlist_said(list, "u1", SHK_REASON_CARDS_BUSY, "x", 100);
	shk_waitlist_said(list, "u1", SHK_REASON_QUOTA_CEILING, "y", 110);
	shk_waitlist_said(list, "u1", SHK_REASON_QUOTA_CEILING, "z", 116);
	assert_waited(list, 118, 18, SHK_REASON_CARDS_BUSY);
	assert_waited(list, 122, 22, SHK_REASON_QUOTA_CEILING);
	shk_waitlist_said(list, "u1", SHK_FITS, NULL, 122);
	assert_waited(list, 200, 22, SHK_REASON_QUOTA_CEILING); /* it is the scheduler's turn */
	shk_waitlist_said(list, "u1", SHK_REASON_HELD, NULL, 200);
	assert_waited(list, 150, 22, SHK_REASON_QUOTA_CEILING); /* the clock was set back, */
	assert_waited(list, INT64_C(2000000000), 22, SHK_REASON_QUOTA_CEILING); /* and ahead */
	shk_waitlist_end(list, "u1");
	assert_waited(list, 300, 0, SHK_UNDECIDED);
	shk_waitlist_free(list);
}

static void a_pod_that_was_put_off_is_taken_once_it_is_due(void **)
{
	struct shk_waitlist *list = shk_waitlist_new();
	struct shk_arena arena = {0};

	shk_waitlist_put_off(list, "again", 10, 5);
	shk_waitlist_put_off(list, "due", 20, 5);
	shk_waitlist_put_off(list, "again", 30, 5);
	assert_int_equal(shk_waitlist_next_retry_ms(list, 20), 26);
	assert_int_equal(shk_waitlist_next_retry_ms(list, 26), 36);
	assert_string_equal(shk_waitlist_take_put_off(list, 35, NULL, NULL, &arena), "due");
	assert_null(shk_waitlist_take_put_off(list, 35, NULL, NULL, &arena));
	assert_int_equal(shk_waitlist_count_put_off(list, 0), 1);
	assert_string_equal(shk_waitlist_take_put_off(list, 36, NULL, NULL, &arena), "again");
	shk_waitlist_put_off(list, "long", 40, SHK_PUT_OFF_MS);
	assert_int_equal(shk_waitlist_next_retry_ms(list, 0), INT64_MAX);
	shk_arena_fini(&arena);
	shk_waitlist_free(list);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(pods_of_nobody_s_namespaces_share_no_room),
	    cmocka_unit_test(a_tenant_fills_its_own_room_only),
	    cmocka_unit_test(the_last_question_counts),
	    cmocka_unit_test(nudges_and_rejections_are_recorded),
	    cmocka_unit_test(the_latest_changes_are_remembered),
	    cmocka_unit_test(what_refused_a_pod_longest_held_it),
	    cmocka_unit_test(everybody_is_ours_until_somebody_calls),
	    cmocka_unit_test(names_are_bounded),
	    cmocka_unit_test(a_pod_that_was_put_off_is_taken_once_it_is_due),
	};

	return cmocka_run_group_tests_name("waiting", tests, NULL, NULL);
}
