#include "shikiri/base/sort.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#define MOST 200

struct item {
	uint64_t key;
	const char *name;
	uint64_t rest;
};

static int by_key(const void *a, const void *b)
{
	const struct item *x = a;
	const struct item *y = b;

	return x->key < y->key ? -1 : x->key > y->key;
}

/* Every key of 0..n-1 once, in an order that seed makes. */
static void shuffle(struct item *items, size_t n, uint64_t seed)
{
	for (size_t i = 0; i < n; i++) {
		size_t other;

		seed = seed * UINT64_C(6364136223846793005) + 1442695040888963407;
		other = (size_t)(seed >> 33) % (i + 1);
		items[i] = items[other];
		items[other] = (struct item){i, "name", i * i};
	}
}

static void any_length_in_any_order_ends_in_order(void **)
{
	struct item items[MOST];

	for (size_t n = 0; n < MOST; n++) {
		shuffle(items, n, n);
		shk_sort(items, n, n, sizeof items[0], by_key);
		for (size_t i = 0; i < n; i++) {
			assert_int_equal(items[i].key, i);
			assert_int_equal(items[i].rest, i * i);
		}
	}
}

static void the_first_are_in_order_and_nothing_is_lost(void **)
{
	struct item items[MOST];
	bool is_there[MOST] = {false};

	shuffle(items, MOST, 1);
	shk_sort(items, MOST, 10, sizeof items[0], by_key);
	for (size_t i = 0; i < 10; i++)
		assert_int_equal(items[i].key, i);
	for (size_t i = 0; i < MOST; i++)
		is_there[items[i].key] = true;
	for (size_t i = 0; i < MOST; i++)
		assert_true(is_there[i]);
}

static void equal_items_are_kept(void **)
{
	struct item items[] = {{2, "a", 0}, {1, "b", 0}, {2, "c", 0}, {1, "d", 0}};

	shk_sort(items, 4, 9, sizeof items[0], by_key);
	assert_true(items[0].key == 1 && items[1].key == 1 && items[2].key == 2);
	assert_int_equal(items[0].name[0] + items[1].name[0], 'b' + 'd');
}

static void a_merge_sort_keeps_equal_items_in_order(void **)
{
	struct item items[MOST];
	struct item spare[MOST];

	for (size_t n = 0; n < MOST; n++) {
		shuffle(items, n, n);
		for (size_t i = 0; i < n; i++)
			items[i] = (struct item){items[i].key / 2, "name", i};
		shk_merge_sort(items, n, sizeof items[0], by_key, spare);
		for (size_t i = 0; i < n; i++) {
			assert_int_equal(items[i].key, i / 2);
			assert_true(i % 2 == 0 || items[i - 1].rest < items[i].rest);
		}
	}
}

static size_t n_comparisons;

static int by_key_counted(const void *a, const void *b)
{
	n_comparisons++;
	return by_key(a, b);
}

static void a_merge_sort_is_linear_if_one_item_is_out_of_order(void **)
{
	struct item items[MOST];
	struct item spare[MOST];

	for (size_t i = 0; i < MOST; i++)
		items[i] = (struct item){i > 0 ? i : MOST, "name", 0};
	shk_merge_sort(items, MOST, sizeof items[0], by_key_counted, spare);
	assert_int_equal(items[MOST - 1].key, MOST);
	assert_in_range(n_comparisons, MOST - 1, 4 * MOST);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(any_length_in_any_order_ends_in_order),
	    cmocka_unit_test(the_first_are_in_order_and_nothing_is_lost),
	    cmocka_unit_test(equal_items_are_kept),
	    cmocka_unit_test(a_merge_sort_keeps_equal_items_in_order),
	    cmocka_unit_test(a_merge_sort_is_linear_if_one_item_is_out_of_order),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
