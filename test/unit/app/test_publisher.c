/* test_publisher.c - when a Pending pod gets an event, and whose write comes next. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "../../../src/app/publisher/pending_events.h"

#define BUSY    1
#define CEILING 2
#define FITS    3

/* Checks every second in [from_s, to_s), and lists the times of the events. */
static void expect_events(struct shk_event_history *history, uint64_t cause, int64_t from_s,
			  int64_t to_s, const char *expected)
{
	struct shk_buf times = {0};

	shk_buf_puts(&times, "");
	for (int64_t now_s = from_s; now_s < to_s; now_s++) {
		if (!shk_event_history_is_open(history, now_s) ||
		    !shk_event_history_see(history, cause, now_s))
			continue;
		shk_event_history_sent(history, now_s);
		shk_buf_printf(&times, "%s%lld", times.len ? " " : "", (long long)now_s);
	}
	assert_string_equal(times.data, expected);
	shk_buf_fini(&times);
}

static void an_event_comes_after_ten_seconds_and_every_half_hour(void **)
{
	struct shk_event_history history = shk_event_history_new(1000, 500);

	expect_events(&history, BUSY, 1000, 7000, "1010 2800 4600 6400");
}

static void a_new_cause_is_sent_at_most_once_a_minute(void **)
{
	struct shk_event_history history = shk_event_history_new(1000, 500);

	expect_events(&history, BUSY, 1000, 1020, "1010");
	expect_events(&history, CEILING, 1020, 1080, "1071");
	expect_events(&history, BUSY, 1080, 1300, "1132");
	expect_events(&history, FITS, 1300, 1301, ""); /* it lasts for one check */
	expect_events(&history, BUSY, 1301, 1400, "");
}

static void a_restart_neither_repeats_an_event_nor_postpones_one(void **)
{
	struct shk_event_history history = shk_event_history_new(1000, 2000);

	expect_events(&history, FITS, 2000, 2005, "");
	expect_events(&history, BUSY, 2005, 3000, "2800");
	history = shk_event_history_new(1000, 3000);
	expect_events(&history, BUSY, 3000, 3100, "");
	expect_events(&history, CEILING, 3100, 3200, "3101");
	history = shk_event_history_new(2995, 3000); /* its first was not due yet */
	expect_events(&history, BUSY, 3000, 3100, "3005");
}

/* Serves n items in each round, and lists their namespaces, whose first letter is the tenant. */
static void expect_served(struct shk_rotation *rotation, size_t n, const char *expected)
{
	struct shk_rotation_item items[] = {
	    {.tenant = "a", .namespace_ = "a1"}, {.tenant = "a", .namespace_ = "a1"},
	    {.tenant = "a", .namespace_ = "a1"}, {.tenant = "a", .namespace_ = "a2"},
	    {.tenant = "b", .namespace_ = "b1"}, {.tenant = "c", .namespace_ = "c1"}};
	struct shk_buf names = {0};

	shk_rotation_sort(rotation, items, sizeof items / sizeof items[0]);
	for (size_t i = 0; i < n; i++) {
		shk_rotation_serve(rotation, &items[i]);
		shk_buf_printf(&names, "%s%s", i ? " " : "", items[i].namespace_);
	}
	assert_string_equal(names.data, expected);
	shk_buf_fini(&names);
}

static void tenants_take_turns_and_so_do_their_namespaces(void **)
{
	struct shk_rotation rotation = {.n_served = 0};

	expect_served(&rotation, 2, "a1 b1");
	expect_served(&rotation, 2, "c1 a2");
	expect_served(&rotation, 6, "b1 c1 a1 a2 a1 a1");
	shk_rotation_fini(&rotation);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(an_event_comes_after_ten_seconds_and_every_half_hour),
	    cmocka_unit_test(a_new_cause_is_sent_at_most_once_a_minute),
	    cmocka_unit_test(a_restart_neither_repeats_an_event_nor_postpones_one),
	    cmocka_unit_test(tenants_take_turns_and_so_do_their_namespaces),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
