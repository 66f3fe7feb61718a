#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "../../../src/app/waiting.h"
#include "shikiri/base/clock.h"

#define TTL 30000

static const struct shk_amount one_gpu = {.resource = "nvidia.com/gpu", .count = 1};

static struct shk_hold hold(const char *uid, const char *tenant)
{
	return (struct shk_hold){
	    .uid = uid,
	    .tenant = tenant,
	    .domain = tenant,
	    .resources = {&one_gpu, 1},
	    .node = "n1",
	    .pool_resource = "nvidia.com/gpu",
	};
}

static const struct shk_hold *live_holds(struct shk_waitlist *list, int64_t now_ms,
					 struct shk_arena *arena, size_t *ret_n)
{
	static const struct shk_edition empty;
	const struct shk_moment moment = shk_waitlist_moment(list, &empty, now_ms, arena);

	*ret_n = moment.n_holds;
	return moment.holds;
}

static size_t count(struct shk_waitlist *list, int64_t now_ms)
{
	struct shk_arena arena;
	size_t n;

	shk_arena_init(&arena, 0);
	(void)live_holds(list, now_ms, &arena, &n);
	shk_arena_fini(&arena);
	return n;
}

static bool put(struct shk_waitlist *list, const char *uid, int64_t now_ms)
{
	struct shk_hold made = hold(uid, "vision");

	return shk_waitlist_hold(list, &made, made.tenant, TTL, now_ms);
}

static void lives_for_its_time_and_no_longer(void **)
{
	struct shk_waitlist *list = shk_waitlist_new();

	assert_true(put(list, "u1", 0));
	assert_int_equal(count(list, TTL - 1), 1);
	assert_int_equal(count(list, TTL), 0);
	shk_waitlist_free(list);
}

static void tells_when_the_next_one_ends(void **)
{
	struct shk_waitlist *list = shk_waitlist_new();

	assert_true(put(list, "u1", 5));
	assert_true(put(list, "u2", 1));
	assert_int_equal(shk_waitlist_next_end_ms(list, 5), TTL + 1);
	assert_int_equal(shk_waitlist_next_end_ms(list, TTL + 1), TTL + 5);
	assert_int_equal(shk_waitlist_next_end_ms(list, TTL + 5), INT64_MAX);
	shk_waitlist_free(list);
}

static void moves_and_is_not_prolonged(void **)
{
	struct shk_waitlist *list = shk_waitlist_new();
	struct shk_hold moved = hold("u1", "vision");
	const struct shk_hold *live;
	struct shk_arena arena;
	size_t n;

	shk_arena_init(&arena, 0);
	assert_true(put(list, "u1", 0));
	moved.node = "n2";
	assert_true(shk_waitlist_hold(list, &moved, moved.tenant, TTL, TTL - 1));
	live = live_holds(list, TTL - 1, &arena, &n);
	assert_int_equal(n, 1);
	assert_string_equal(live[0].node, "n2");
	assert_int_equal(count(list, TTL), 0);
	shk_arena_fini(&arena);
	shk_waitlist_free(list);
}

static void lapsed_gets_no_new_one_for_as_long_again(void **)
{
	struct shk_waitlist *list = shk_waitlist_new();

	assert_true(put(list, "u1", 0));
	assert_false(put(list, "u1", TTL));
	shk_waitlist_refused(list, "u1", TTL + 1); /* the mark stays */
	assert_false(put(list, "u1", 2 * TTL - 1));
	assert_int_equal(count(list, 2 * TTL - 1), 0);
	assert_true(put(list, "u1", 2 * TTL));
	assert_int_equal(count(list, 2 * TTL), 1);
	shk_waitlist_free(list);
}

static void refused_and_bound_end_it(void **)
{
	struct shk_waitlist *list = shk_waitlist_new();

	assert_true(put(list, "u1", 0));
	shk_waitlist_refused(list, "u1", 1);
	assert_int_equal(count(list, 1), 0);
	assert_true(put(list, "u1", 2));
	shk_waitlist_end(list, "u1");
	shk_waitlist_end(list, "never there");
	assert_int_equal(count(list, 2), 0);
	shk_waitlist_free(list);
}

static void is_capped_per_tenant_and_in_all(void **)
{
	struct shk_waitlist *list = shk_waitlist_new();
	char uid[32];
	char tenant[32];
	size_t n_tenants = SHK_HOLDS_MAX / SHK_HOLDS_PER_TENANT;

	for (size_t t = 0; t <= n_tenants; t++) {
		(void)snprintf(tenant, sizeof tenant, "t%zu", t);
		for (size_t i = 0; i <= SHK_HOLDS_PER_TENANT; i++) {
			struct shk_hold made = hold(uid, tenant);

			(void)snprintf(uid, sizeof uid, "%zu-%zu", t, i);
			assert_int_equal(shk_waitlist_hold(list, &made, made.tenant, TTL, 0),
					 t < n_tenants && i < SHK_HOLDS_PER_TENANT);
		}
	}
	assert_int_equal(count(list, 0), SHK_HOLDS_MAX);
	assert_true(put(list, "u1", 2 * TTL));
	assert_int_equal(count(list, 2 * TTL), 1);
	shk_waitlist_free(list);
}

static void copies_are_sorted_and_whole(void **)
{
	struct shk_waitlist *list = shk_waitlist_new();
	const struct shk_hold *live;
	struct shk_arena arena;
	size_t n;

	shk_arena_init(&arena, 0);
	assert_true(put(list, "u2", 0));
	assert_true(put(list, "u3", 0));
	assert_true(put(list, "u1", 0));
	live = live_holds(list, 0, &arena, &n);
	shk_waitlist_free(list);
	assert_int_equal(n, 3);
	assert_string_equal(live[0].uid, "u1");
	assert_string_equal(live[2].uid, "u3");
	assert_string_equal(live[1].tenant, "vision");
	assert_string_equal(live[1].resources.items[0].resource, "nvidia.com/gpu");
	assert_int_equal(live[1].resources.items[0].count, 1);
	shk_arena_fini(&arena);
}

/* "u1@n2 u4@n1 " */
static const char *name_all(const struct shk_moment *moment, struct shk_arena *arena)
{
	const char *names = "";

	for (size_t i = 0; i < moment->n_holds; i++)
		names = shk_arena_printf(arena, "%s%s@%s ", names, moment->holds[i].uid,
					 moment->holds[i].node);
	return names;
}

/* One of 16 pods passes filter on one of 4 nodes, is refused, or goes. */
static void do_something(struct shk_waitlist *list, uint32_t *seed)
{
	char uid[8] = "";
	char node[8];
	struct shk_hold made = hold(uid, "vision");

	*seed = *seed * 1103515245 + 12345;
	(void)snprintf(uid, sizeof uid, "u%u", *seed >> 16 & 15);
	(void)snprintf(node, sizeof node, "n%u", *seed >> 20 & 3);
	made.node = node;
	if ((*seed >> 24 & 7) == 0)
		shk_waitlist_end(list, uid);
	else if ((*seed >> 24 & 7) == 1)
		shk_waitlist_refused(list, uid, shk_clock_boot_ms());
	else
		(void)shk_waitlist_hold(list, &made, made.tenant, TTL, shk_clock_boot_ms());
}

#define STEPS 300

static void a_moment_can_be_had_again(void **)
{
	static const struct shk_edition nothing_kept;
	struct shk_waitlist *list = shk_waitlist_new();
	struct shk_instant instants[STEPS];
	const char *then[STEPS];
	struct shk_arena arena;
	uint32_t seed = 7;

	shk_arena_init(&arena, 0);
	for (size_t i = 0; i < STEPS; i++) {
		struct shk_moment moment =
		    shk_waitlist_moment_noted(list, &nothing_kept, &arena, &instants[i]);

		then[i] = name_all(&moment, &arena);
		do_something(list, &seed);
	}
	shk_waitlist_forget(list, instants[STEPS / 2].change);
	for (size_t i = STEPS / 2; i < STEPS; i++) {
		struct shk_moment moment =
		    shk_waitlist_moment_again(list, &nothing_kept, &instants[i], &arena);

		assert_string_equal(name_all(&moment, &arena), then[i]);
		assert_int_equal(moment.now_s, instants[i].now_s);
	}
	shk_arena_fini(&arena);
	shk_waitlist_free(list);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(lives_for_its_time_and_no_longer),
	    cmocka_unit_test(tells_when_the_next_one_ends),
	    cmocka_unit_test(moves_and_is_not_prolonged),
	    cmocka_unit_test(lapsed_gets_no_new_one_for_as_long_again),
	    cmocka_unit_test(refused_and_bound_end_it),
	    cmocka_unit_test(is_capped_per_tenant_and_in_all),
	    cmocka_unit_test(copies_are_sorted_and_whole),
	    cmocka_unit_test(a_moment_can_be_had_again),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
