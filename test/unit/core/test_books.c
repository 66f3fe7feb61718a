#include "town.h"

#include <stdio.h>
#include <string.h>

#include "shikiri/core/books.h"

static void capacity_counts_sound_nodes_only(void **)
{
	struct town town;

	town_open(&town);
	town_cards(&town, "n1", 8);
	town_mig(&town, "n2", "1g.10gb", 7);
	town_shared(&town, "n3", 2, 4);
	town_label(&town, town_cards(&town, "fenced", 8), "mig.config.state", "pending");
	town_label(&town, town_cards(&town, "odd", 8), "gpu.count", "3");
	town_offer(&town, town_cards(&town, "sick", 8), GPU, 8, 6);
	town_offer(&town, town_cards(&town, "strange", 1), "nvidia.com/pgpu", 4, 4);
	town_settle(&town);
	assert_int_equal(shk_books_capacity(&town.draft.books, "gpuEquivalents"),
			 UNITS(8 + 1 + 2 + 6 + 1));
	assert_int_equal(shk_books_capacity(&town.draft.books, GPU), UNITS(8 + 6 + 1));
	assert_int_equal(shk_books_capacity(&town.draft.books, SHARED), UNITS(8));
	assert_int_equal(shk_books_capacity(&town.draft.books, "nvidia.com/pgpu"), 0);
	town_close(&town);
}

static void adding_and_taking_away_leaves_nothing(void **)
{
	const struct shk_amount two = {GPU, 2, SHK_POOL_CARD};
	struct shk_alloc alloc = {
	    .tenant = "a",
	    .resources = {&two, 1},
	    .quota_class = SHK_CLASS_BORROWED,
	    .charge = {{UNITS(2), UNITS(14), 0, 0}, {true, true, false, false}}};
	struct shk_arena arena;
	struct shk_books books;
	struct shk_books copy;

	shk_arena_init(&arena, 0);
	shk_books_init(&books, &arena);
	shk_books_alloc(&books, &alloc, +1);
	shk_books_copy(&copy, &arena, &books);
	shk_books_alloc(&books, &alloc, -1);
	assert_int_equal(shk_books_get(&books, "a", "gpuEquivalents").used, 0);
	assert_int_equal(shk_books_get(&books, "a", "gpuEquivalents").borrowed, 0);
	assert_int_equal(shk_books_tenant(&books, "a")->n_allocs, 0);
	assert_int_equal(shk_books_get(&copy, "a", "gpuEquivalents").used, UNITS(2));
	assert_int_equal(shk_books_get(&copy, "a", "gpuEquivalents").borrowed, UNITS(2));
	assert_int_equal(shk_books_get(&copy, "a", GPU).used, UNITS(2));
	assert_int_equal(shk_books_get(&copy, "a", "memoryGiB").used, 0);
	assert_int_equal(shk_books_get(&copy, "b", GPU).used, 0);
	assert_int_equal(shk_books_get(&copy, "a", "no-such-unit").used, 0);
	shk_books_copy(&copy, &arena, &books);
	assert_int_equal(copy.n_names, SHK_UNIT_COUNT);
	assert_int_equal(copy.n_tenants, 0);
	shk_arena_fini(&arena);
}

/* Each sum may reach what is just below the top, and no more is booked on it. */
static void what_cannot_be_counted_is_named(void **)
{
	const int64_t most = INT64_MAX / SHK_PARTS;
	struct shk_amount amount = {GPU, most + 1, SHK_POOL_CARD};
	struct shk_alloc alloc = {
	    .tenant = "a",
	    .resources = {&amount, 1},
	    .charge = {{0, INT64_MAX - 1, 0, INT64_MAX}, {true, true, true, false}}};
	struct shk_arena arena;
	struct shk_books books;

	shk_arena_init(&arena, 0);
	shk_books_init(&books, &arena);
	assert_string_equal(shk_books_overflow(&books, &alloc), GPU);
	amount.count = most;
	assert_null(shk_books_overflow(&books, &alloc));
	shk_books_alloc(&books, &alloc, +1);
	assert_string_equal(shk_books_overflow(&books, &alloc), "computeSlices");
	alloc.charge.parts[SHK_UNIT_COMPUTE_SLICES] = 0;
	assert_string_equal(shk_books_overflow(&books, &alloc), GPU);
	alloc.tenant = "b";
	assert_null(shk_books_overflow(&books, &alloc));
	shk_arena_fini(&arena);
}

static void many_tenants_and_units_grow_the_books(void **)
{
	struct shk_arena arena;
	struct shk_books books;
	char tenant[50][16];
	char resource[50][40];

	shk_arena_init(&arena, 0);
	shk_books_init(&books, &arena);
	for (int i = 0; i < 50; i++) {
		struct shk_amount one = {resource[i], i + 1, SHK_POOL_CARD};
		struct shk_alloc alloc = {.tenant = tenant[i], .resources = {&one, 1}};

		(void)snprintf(tenant[i], sizeof(tenant[i]), "t%d", i);
		(void)snprintf(resource[i], sizeof(resource[i]), "nvidia.com/mig-%dg.10gb", i);
		shk_books_alloc(&books, &alloc, +1);
	}
	for (int i = 0; i < 50; i++)
		assert_int_equal(shk_books_get(&books, tenant[i], resource[i]).used, UNITS(i + 1));
	shk_arena_fini(&arena);
}

/* Units that were met in one order and used in another. */
static void accounts_come_in_any_order(void **)
{
	struct shk_arena arena;
	struct shk_books books;
	struct shk_books copy;

	shk_arena_init(&arena, 0);
	shk_books_init(&books, &arena);
	for (int i = 0; i < 2 * 40; i++) {
		int number = i < 40 ? i : 79 - i;
		char resource[32];
		struct shk_amount some = {.resource = resource, .count = number + 1};
		struct shk_alloc alloc = {.tenant = i < 40 ? "a" : "b", .resources = {&some, 1}};

		(void)snprintf(resource, sizeof(resource), "nvidia.com/mig-1g.%dgb", number);
		shk_books_alloc(&books, &alloc, +1);
		if (number % 2 == 0)
			shk_books_alloc(&books, &alloc, -1);
	}
	shk_books_copy(&copy, &arena, &books);
	assert_int_equal(copy.n_names, SHK_UNIT_COUNT + 20 + 1);
	for (int i = 0; i < 40; i++) {
		char resource[32];
		int64_t used = i % 2 == 0 ? 0 : UNITS(i + 1);

		(void)snprintf(resource, sizeof(resource), "nvidia.com/mig-1g.%dgb", i);
		assert_int_equal(shk_books_get(&copy, "a", resource).used, used);
		assert_int_equal(shk_books_get(&copy, "b", resource).used, used);
	}
	shk_arena_fini(&arena);
}

static void each_model_has_its_own_sum(void **)
{
	struct town town;

	town_open(&town);
	town_label(&town, town_cards(&town, "n1", 8), "gpu.product", "NVIDIA-A100-SXM4-80GB");
	town_label(&town, town_cards(&town, "n2", 4), "gpu.product", "NVIDIA-H100-NVL");
	town_cards(&town, "n3", 2);
	town_settle(&town);
	assert_int_equal(shk_books_capacity(&town.draft.books, GPU), UNITS(14));
	assert_int_equal(shk_books_capacity(&town.draft.books, GPU "/H100"), UNITS(6));
	assert_int_equal(shk_books_capacity(&town.draft.books, "gpuEquivalents/NVL"), UNITS(4));
	assert_int_equal(shk_books_capacity(&town.draft.books, "gpuEquivalents/L4"), 0);
	town_adopt(&town, town_pod(&town, "u1", "a", GPU, 1), "n1");
	town_adopt(&town, town_pod(&town, "u2", "a", GPU, 2), "n2");
	town_adopt(&town, town_pod(&town, "u3", "a", GPU, 1), "n3");
	town_adopt(&town, town_pod(&town, "u4", "a", GPU, 1), "gone");
	assert_int_equal(shk_books_get(&town.draft.books, SHK_TENANT_UNKNOWN, GPU).used, UNITS(5));
	assert_int_equal(shk_books_get(&town.draft.books, SHK_TENANT_UNKNOWN, GPU "/H100").used,
			 UNITS(3));
	town_close(&town);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(capacity_counts_sound_nodes_only),
	    cmocka_unit_test(adding_and_taking_away_leaves_nothing),
	    cmocka_unit_test(what_cannot_be_counted_is_named),
	    cmocka_unit_test(many_tenants_and_units_grow_the_books),
	    cmocka_unit_test(accounts_come_in_any_order),
	    cmocka_unit_test(each_model_has_its_own_sum),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
